//! Looking at billing runs, and ending a draft: it is issued or discarded.

use billing::{Counter, Days, Unit};
use mysql::{BillingStore, RowFilter, StatementFilter};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use raft_store::state::plant::Selector;
use tonic::Status;

use super::shared::{failed, page};
use crate::admin::Admin;
use crate::bills::{Calculator, share_a_cap, show_in};

/// A reading so long after midnight is still the value at that boundary.
const BOUNDARY_MS: u64 = 3_600_000;
const STATEMENT_FILTERS: [(&str, StatementFilter); 3] =
    [("", StatementFilter::All), ("problems", StatementFilter::Problems), ("changed", StatementFilter::Changed)];

/// With an area it may have more terms than a request may.
fn selector(run: &api::Run) -> Selector {
    let terms = run.selector.split(',').filter_map(|term| term.split_once('='));
    terms.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect()
}

pub(super) fn check_open(run: &api::Run) -> Result<(), Status> {
    match run.state.as_str() {
        "issued" => Err(coded!(error::RunIssued { run: run.id }).failed_precondition()),
        "discarded" => Err(coded!(error::RunDiscarded { run: run.id }).failed_precondition()),
        _ => Ok(()),
    }
}

/// Whether it has all its rows and statements.
pub(super) fn check_complete(run: &api::Run) -> Result<(), Status> {
    match run.state.as_str() {
        "drafting" => Err(coded!(error::RunUnfinished { run: run.id }).failed_precondition()),
        "issued" => Ok(()),
        _ => check_open(run),
    }
}

pub(super) fn check_correctable(run: &api::Run) -> Result<(), Status> {
    match (run.state.as_str(), run.corrected_by) {
        ("issued", 0) => Ok(()),
        ("issued", by) => Err(coded!(error::RunCorrectedAlready { run: run.id, by }).failed_precondition()),
        _ => Err(coded!(error::RunNotIssued { run: run.id }).failed_precondition()),
    }
}

/// `energy` is the unit that was asked for.
pub(super) fn show_run_row(whole: &mut api::RunRow, energy: Unit) {
    let Some(row) = &mut whole.row else { return };
    let unit = Counter::named(&row.counter).map_or(energy, |counter| energy.showing(counter));
    show_in(row, unit);
    whole.previous_used_in_unit = unit.text(whole.previous_used);
    whole.readings.iter_mut().for_each(|reading| reading.value_in_unit = unit.text(Some(reading.value)));
}

impl Admin {
    pub(super) async fn visible_run(&self, store: &mut BillingStore, id: u64) -> Result<api::Run, Status> {
        let run = store.run(id).await.map_err(failed)?.filter(|run| self.covers(&selector(run)));
        run.ok_or_else(|| coded!(error::RunMissing { run: id }).not_found())
    }

    /// Begins a transaction.
    pub(super) async fn locked_run(&self, store: &mut BillingStore, id: u64) -> Result<api::Run, Status> {
        store.lock_runs(Some(id)).await.map_err(failed)?;
        self.visible_run(store, id).await
    }

    pub(super) async fn calculator_of(&self, store: &mut BillingStore, run: &api::Run) -> Result<Calculator, Status> {
        self.calculator(store, Days::parse(&run.from, &run.to).map_err(Message::failed_precondition)?, selector(run))
            .await
    }

    pub(super) async fn runs(&self) -> Result<api::ListRunsReply, Status> {
        let mut runs = self.billing_store().await?.runs().await.map_err(failed)?;
        runs.retain(|run| self.covers(&selector(run)));
        Ok(api::ListRunsReply { runs })
    }

    pub(super) async fn one_run(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        self.visible_run(&mut *self.billing_store().await?, request.run).await
    }

    pub(super) async fn run_rows(&self, request: api::ListRunRowsRequest) -> Result<api::ListRunRowsReply, Status> {
        let by_status = vee::Status::ALL.map(|status| (status.name(), RowFilter::Status(status.name())));
        let filters: Vec<_> =
            [("", RowFilter::All)].into_iter().chain(by_status).chain([("changed", RowFilter::Changed)]).collect();
        let filter = billing::choice("status", &request.status, &filters).map_err(Message::invalid_argument)?;
        let unit = Unit::named(&request.unit, Counter::Energy).map_err(Message::invalid_argument)?;
        let mut store = self.billing_store().await?;
        let run = self.visible_run(&mut store, request.run).await?;
        check_complete(&run)?;
        let (mut rows, total) = store
            .find_rows(run.id, filter, &request.search, page(request.offset, request.limit))
            .await
            .map_err(failed)?;
        for row in &mut rows {
            row.readings.clear();
            show_run_row(row, unit);
        }
        Ok(api::ListRunRowsReply { rows, total })
    }

    pub(super) async fn statements(
        &self,
        request: api::ListStatementsRequest,
    ) -> Result<api::ListStatementsReply, Status> {
        let filter = billing::choice("only", &request.only, &STATEMENT_FILTERS).map_err(Message::invalid_argument)?;
        let mut store = self.billing_store().await?;
        let run = self.visible_run(&mut store, request.run).await?;
        check_complete(&run)?;
        let (statements, total) = store
            .find_statements(run.id, filter, &request.search, page(request.offset, request.limit))
            .await
            .map_err(failed)?;
        Ok(api::ListStatementsReply { statements, total })
    }

    pub(super) async fn balances(&self, request: api::ListBalancesRequest) -> Result<api::ListBalancesReply, Status> {
        let mut store = self.billing_store().await?;
        let run = self.visible_run(&mut store, request.run).await?;
        check_complete(&run)?;
        let found = store.find_balances(run.id, &request.search, page(request.offset, request.limit)).await;
        found.map(|(balances, total)| api::ListBalancesReply { balances, total }).map_err(failed)
    }

    pub(super) async fn issue(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        // All of them, so that two runs for the same days are not issued at once.
        store.lock_runs(None).await.map_err(failed)?;
        let run = self.visible_run(&mut store, request.run).await?;
        check_open(&run).and_then(|()| check_complete(&run))?;
        if request.version != 0 && request.version != run.version {
            return Err(coded!(error::RunChanged { run: run.id }).aborted());
        }
        if run.corrects != 0 {
            check_correctable(&self.visible_run(&mut store, run.corrects).await?)?;
        }
        self.check_inventory(&run, request.bill_again).map_err(Message::failed_precondition)?;
        if let Some(obstacle) = obstacle(&mut store, &run).await.map_err(failed)? {
            return Err(obstacle.failed_precondition());
        }
        let issued_at = store.now().await.map_err(failed)?;
        let run = api::Run { state: "issued".to_owned(), issued_by: self.caller.name(), issued_at, ..run };
        store.update_run(&run).await.map_err(failed)?;
        let statements = run.totals.as_ref().map_or(0, |totals| totals.statements);
        let act = coded!(act::BillingRunIssued { run: run.id, from: run.from, to: run.to, statements });
        self.commit(&mut store, act, Some(&run)).await?;
        Ok(run)
    }

    /// What the database cannot know against issuing `run`.
    fn check_inventory(&self, run: &api::Run, bills_again: bool) -> Result<(), Message> {
        let inventory = &self.cluster.state().state.inventory;
        if inventory.runs.contains_key(&run.id) {
            return Err(coded!(error::RunNumberUsed { run: run.id }));
        }
        let mut lost = inventory.runs.iter().filter(|(_, other)| other.is_lost && !bills_again);
        if let Some((other, lost)) = lost.find(|(_, other)| other.from < run.to && run.from < other.to) {
            return Err(coded!(error::RunDaysWereBilled { other, from: lost.from, to: lost.to }));
        }
        let end = self.zone().bounds(Days::parse(&run.from, &run.to)?.to).0;
        let waiting = inventory.undelivered.iter().find(|(_, records)| records.since.0 < end + BOUNDARY_MS);
        waiting.map_or(Ok(()), |(node, _)| Err(coded!(error::RunReadingsUndelivered { node })))
    }

    /// If it is interrupted, repeating it deletes the rest.
    pub(super) async fn discard(&self, request: api::RunRequest) -> Result<api::Run, Status> {
        let mut store = self.billing_store().await?;
        let mut run = self.locked_run(&mut store, request.run).await?;
        if run.state == "discarded" {
            store.commit().await.map_err(failed)?;
        } else {
            check_open(&run)?;
            run = api::Run {
                state: "discarded".to_owned(),
                version: run.version + 1,
                totals: Some(Default::default()),
                ..run
            };
            store.update_run(&run).await.map_err(failed)?;
            self.record_and_commit(&mut store, coded!(act::BillingRunDiscarded { run: run.id })).await?;
        }
        while store.delete_some_contents(run.id).await.map_err(failed)? {}
        Ok(run)
    }
}

/// Why a draft cannot be issued.
async fn obstacle(store: &mut BillingStore, run: &api::Run) -> Result<Option<Message>, mysql::DatabaseError> {
    let api::RunTotals { rows, statements, held, problems, .. } = run.totals.clone().unwrap_or_default();
    let (tariffs, mut has_new_cap) = (store.tariffs().await?, false);
    for other in store.runs().await? {
        has_new_cap |= other.issued_at > run.drafted_at && share_a_cap(&tariffs, run, &other);
        let counts = other.state == "issued" && other.corrected_by == 0 && other.id != run.corrects;
        if counts
            && !raft_store::planted::Bug::BillOverlap.is_planted()
            && other.from < run.to
            && run.from < other.to
            && let Some(what) = store.overlap(run.id, other.id).await?
        {
            return Ok(Some(coded!(error::RunOverlaps { what, other: other.id })));
        }
    }
    Ok(if has_new_cap || store.is_stale(run).await? {
        Some(coded!(error::RunStale { run: run.id }))
    } else if held + problems > 0 {
        Some(coded!(error::RunNotReviewed { run: run.id, held, problems }))
    } else {
        (rows + statements == 0).then(|| coded!(error::RunEmpty { run: run.id }))
    })
}
