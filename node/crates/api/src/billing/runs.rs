//! Looking at billing runs, and ending a draft: it is issued or discarded.

use api_messages::admin as api;
use billing::{Balance, Counter, Days, Run, RunState, Unit};
use billing_store::{BillingStore, RowFilter, RunQuery, StatementFilter};
use consumption::RunError;
use consumption::bills::Calculator;
use consumption::runs::check_issue;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::shared::{failed, page, run_failed};
use crate::Admin;
use crate::sorting::order;

const STATEMENT_FILTERS: [(&str, StatementFilter); 3] =
    [("", StatementFilter::All), ("problems", StatementFilter::Problems), ("changed", StatementFilter::Changed)];

impl Admin {
    pub(super) async fn visible_run(&self, store: &mut BillingStore, id: u64) -> Result<Run, Status> {
        let run = store.run(id).await.map_err(failed)?.filter(|run| self.covers(&run.selector()));
        run.ok_or_else(|| coded!(error::RunMissing { run: id }).not_found())
    }

    /// One that has all its rows and statements.
    pub(super) async fn complete_run(&self, store: &mut BillingStore, id: u64) -> Result<Run, Status> {
        let run = self.visible_run(store, id).await?;
        run.check_complete().map(|()| run).map_err(Message::failed_precondition)
    }

    /// Begins a transaction.
    pub(super) async fn locked_run(&self, store: &mut BillingStore, id: u64) -> Result<Run, Status> {
        store.lock_runs(Some(id)).await.map_err(failed)?;
        self.visible_run(store, id).await
    }

    pub(super) async fn calculator_of(&self, store: &mut BillingStore, run: &Run) -> Result<Calculator, Status> {
        self.calculator(store, run.period, run.selector()).await
    }

    pub(super) async fn runs(&self, _: api::ListRunsRequest) -> Result<api::ListRunsReply, Status> {
        let mut runs = self.billing_store().await?.runs().await.map_err(failed)?;
        runs.retain(|run| self.covers(&run.selector()));
        Ok(api::ListRunsReply { runs: runs.into_iter().map(Into::into).collect() })
    }

    pub(super) async fn one_run(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        self.visible_run(&mut *self.billing_store().await?, request.run).await.map(Into::into)
    }

    pub(super) async fn run_rows(&self, request: api::ListRunRowsRequest) -> Result<api::ListRunRowsReply, Status> {
        let by_status = vee::Status::ALL.map(|status| (status.name(), RowFilter::Status(status.name())));
        let filters: Vec<_> =
            [("", RowFilter::All)].into_iter().chain(by_status).chain([("changed", RowFilter::Changed)]).collect();
        let filter = billing::choice("status", &request.status, &filters).map_err(Message::invalid_argument)?;
        let unit = Unit::named(&request.unit, Counter::Energy).map_err(Message::invalid_argument)?;
        let mut store = self.billing_store().await?;
        let run = self.complete_run(&mut store, request.run).await?;
        let order = order(&request.sort, billing_store::ROW_COLUMNS)?;
        let page = page(request.offset, request.limit);
        let found = store.find_rows(RunQuery { run: &run, search: &request.search, order, page }, filter).await;
        Ok(found.map_err(failed)?.reply(unit))
    }

    pub(super) async fn statements(
        &self,
        request: api::ListStatementsRequest,
    ) -> Result<api::ListStatementsReply, Status> {
        let filter = billing::choice("only", &request.only, &STATEMENT_FILTERS).map_err(Message::invalid_argument)?;
        let mut store = self.billing_store().await?;
        let run = self.complete_run(&mut store, request.run).await?;
        let order = order(&request.sort, billing_store::STATEMENT_COLUMNS)?;
        let page = page(request.offset, request.limit);
        let found = store.find_statements(RunQuery { run: &run, search: &request.search, order, page }, filter).await;
        Ok(found.map_err(failed)?.reply())
    }

    pub(super) async fn balances(&self, request: api::ListBalancesRequest) -> Result<api::ListBalancesReply, Status> {
        let mut store = self.billing_store().await?;
        let run = self.complete_run(&mut store, request.run).await?;
        let order = order(&request.sort, billing_store::BALANCE_COLUMNS)?;
        let page = page(request.offset, request.limit);
        let found = store.find_balances(RunQuery { run: &run, search: &request.search, order, page }).await;
        let (balances, total) = found.map_err(failed)?;
        Ok(api::ListBalancesReply { balances: balances.iter().map(Balance::message).collect(), total })
    }

    pub(super) async fn issue(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        // All of them, so that two runs for the same days are not issued at once.
        store.lock_runs(None).await.map_err(failed)?;
        let run = self.complete_run(&mut store, request.run).await?;
        run.check_open().map_err(Message::failed_precondition)?;
        if request.version != 0 && request.version != run.version {
            return Err(coded!(error::RunChanged { run: run.id }).aborted());
        }
        if let Some(why) = self.refusal(&mut store, &run, request.bill_again).await? {
            return Err(why.failed_precondition());
        }
        let issued_at = store.now().await.map_err(failed)?;
        let run = Run { state: RunState::Issued, issued_by: self.caller.name(), issued_at, ..run };
        store.update_run(&run).await.map_err(failed)?;
        let Days { from, to } = run.period;
        let statements = run.totals.statements;
        self.commit(&mut store, coded!(act::BillingRunIssued { run: run.id, from, to, statements }), Some(&run))
            .await?;
        Ok(run.into())
    }

    pub(super) async fn refusal_of_run(&self, request: api::RunRequest) -> Result<api::CheckRunReply, Status> {
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let run = self.complete_run(&mut store, request.run).await?;
        let refusal = match run.check_open() {
            Ok(()) => self.refusal(&mut store, &run, request.bill_again).await?,
            Err(why) => Some(why),
        };
        Ok(api::CheckRunReply { refusal: refusal.map(Into::into) })
    }

    /// Why a draft cannot be issued.
    async fn refusal(&self, store: &mut BillingStore, run: &Run, bills_again: bool) -> Result<Option<Message>, Status> {
        if run.corrects != 0
            && let Err(why) = self.visible_run(store, run.corrects).await?.check_correctable()
        {
            return Ok(Some(why));
        }
        let calculator = self.calculator_of(store, run).await?;
        match check_issue(store, &self.cluster.state().state, &calculator, run, bills_again).await {
            Err(RunError::Refused(why)) => Ok(Some(why)),
            checked => checked.map(|()| None).map_err(run_failed),
        }
    }

    /// If it is interrupted, repeating it deletes the rest.
    pub(super) async fn discard(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        let mut store = self.billing_store().await?;
        let mut run = self.locked_run(&mut store, request.run).await?;
        if run.state == RunState::Discarded {
            store.commit().await.map_err(failed)?;
        } else {
            run.check_open().map_err(Message::failed_precondition)?;
            run = Run { state: RunState::Discarded, version: run.version + 1, totals: Default::default(), ..run };
            store.update_run(&run).await.map_err(failed)?;
            self.record_and_commit(&mut store, coded!(act::BillingRunDiscarded { run: run.id })).await?;
        }
        while store.delete_some_contents(run.id).await.map_err(failed)? {}
        Ok(run.into())
    }
}
