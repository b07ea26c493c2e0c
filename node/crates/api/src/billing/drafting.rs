//! Calculating a draft, whole or for one meter.

use std::sync::Arc;

use api_messages::admin as api;
use billing::{Counter, Days, Row, Run, RunState, Unit};
use billing_store::{BillingStore, Change};
use consumption::bills::Draft;
use consumption::runs;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::edits::shown;
use super::shared::{Store, failed, run_failed};
use crate::Admin;
use crate::client_stream::{ClientStream, StreamSender};

/// The longest period of a run, days.
const DAYS_MAX: i32 = 732;
/// Messages of progress that wait for the client.
const QUEUE: usize = 1_024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Action {
    Recalculate,
    Accept,
    Amount,
    Failed,
}
const ACTIONS: [(&str, Action); 4] = [
    ("recalculate", Action::Recalculate),
    ("accept", Action::Accept),
    ("amount", Action::Amount),
    ("failed", Action::Failed),
];

impl Admin {
    pub(super) async fn start_draft(
        &self,
        request: api::DraftRunRequest,
    ) -> Result<ClientStream<api::DraftProgress>, Status> {
        let permit = self.export_permit()?;
        self.cluster.try_flush().await;
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let id = self.run_to_draft(&mut store, &request).await?;
        let run = self.visible_run(&mut store, id).await?;
        run.check_open().map_err(Message::failed_precondition)?;
        runs::check_number(&self.cluster.state().state, &run).map_err(Message::failed_precondition)?;
        let (drafted_by, drafted_at) = (self.caller.name(), store.now().await.map_err(failed)?);
        // What a person has confirmed is not asked again.
        let confirmed = run.totals.doubts.iter().filter(|doubt| !doubt.confirmed_by.is_empty());
        let doubts = confirmed.map(|doubt| api::Doubt { statements: 0, ..doubt.clone() }).collect();
        let totals = api::RunTotals { doubts, ..Default::default() };
        let run = Run { state: RunState::Drafting, version: run.version + 1, drafted_by, drafted_at, totals, ..run };
        store.update_run(&run).await.map_err(failed)?;
        self.record_and_commit(
            &mut store,
            coded!(act::BillingRunDrafted { run: run.id, from: run.period.from, to: run.period.to }),
        )
        .await?;
        let admin = self.clone();
        let task = async move |sender| {
            let _permit = permit;
            admin.draft(store, run, sender).await
        };
        Ok(self.stream(None, QUEUE, self.config.admin.export_patience, task))
    }

    /// Begins a transaction, in which the run is new or locked.
    async fn run_to_draft(&self, store: &mut BillingStore, request: &api::DraftRunRequest) -> Result<u64, Status> {
        let names_period = [&request.from, &request.to, &request.selector].iter().any(|text| !text.is_empty());
        let (period, selector) = match (names_period, request.run, request.corrects) {
            (true, 0, 0) => {
                let selector = self.billed_meters(&self.read().await?.state, &request.selector)?;
                if self.excludes(&selector) {
                    return Err(coded!(error::OutsideArea { what: request.selector, area: self.area_text() })
                        .permission_denied());
                }
                (Days::parse(&request.from, &request.to), selector.to_string())
            }
            (false, 0, corrects @ 1..) => {
                let corrected = self.visible_run(store, corrects).await?;
                corrected.check_correctable().map_err(Message::failed_precondition)?;
                (Ok(corrected.period), corrected.selector)
            }
            (false, run @ 1.., 0) => return store.lock_runs(Some(run)).await.map(|()| run).map_err(failed),
            _ => return Err(coded!(error::RunRequestAmbiguous).invalid_argument()),
        };
        let period = period.map_err(Message::invalid_argument)?;
        self.check_over(period)?;
        if period.count() > DAYS_MAX {
            return Err(coded!(error::BillSpanTooLong { days: period.count(), most: DAYS_MAX }).invalid_argument());
        }
        let number = self.number_run(store).await?;
        store.begin().await.map_err(failed)?;
        store.add_run(number, period, &selector, request.corrects).await.map_err(failed)
    }

    async fn draft(
        &self,
        mut store: Store,
        mut run: Run,
        sender: Arc<StreamSender<api::DraftProgress>>,
    ) -> Result<(), Status> {
        let calculator = self.calculator_of(&mut store, &run).await?;
        let draft = Draft::new(&mut store, calculator, &run).await.map_err(failed)?;
        let (mut second, id, sender) = (self.billing_store().await?, run.id, &sender);
        let progress = move |phase: &str, done, total| api::DraftProgress {
            id,
            phase: phase.to_owned(),
            done: done as u64,
            total: total as u64,
            run: None,
        };
        // A client that is gone ends this task.
        let report = |phase, done, total| async move {
            let _ = sender.send(progress(phase, done, total)).await;
        };
        let buildings =
            runs::calculate([&mut *store, &mut *second], &draft, &mut run, report).await.map_err(run_failed)?;
        let _ = sender
            .send(api::DraftProgress { run: Some(run.into()), ..progress("buildings", buildings, buildings) })
            .await;
        Ok(())
    }

    pub(super) async fn settle(&self, request: api::SettleRowRequest) -> Result<api::Run, Status> {
        let action = billing::choice("action", &request.action, &ACTIONS).map_err(Message::invalid_argument)?;
        let counter = Counter::named(&request.counter).map_err(Message::invalid_argument)?;
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let mut run = self.locked_run(&mut store, request.run).await?;
        run.check_open().and_then(|()| run.check_complete()).map_err(Message::failed_precondition)?;
        let stored = store.rows_of_meters(run.id, &[request.meter_id]).await.map_err(failed)?;
        let stored: Vec<Row> = stored.into_iter().map(|row| row.row).collect();
        let is_asked = |row: &&Row| action == Action::Recalculate || row.counter == counter && row.part == request.part;
        let missing = || {
            coded!(error::RunRowMissing {
                run: run.id,
                part: request.part,
                meter: format!("#{}", request.meter_id),
                counter: counter.name()
            })
        };
        let row = stored.iter().find(is_asked).ok_or_else(|| missing().not_found())?;
        let calculator = self.calculator_of(&mut store, &run).await?;
        let draft = Draft::new(&mut store, calculator, &run).await.map_err(failed)?;
        let act = match action {
            Action::Recalculate => None,
            Action::Accept | Action::Amount | Action::Failed => {
                Some(self.add_settlement(&mut store, &draft, row, action, &request).await?)
            }
        };
        runs::recalculate(&mut store, &draft, &mut run, &stored).await.map_err(run_failed)?;
        match act {
            Some(act) => self.record_and_commit(&mut store, act).await?,
            None => store.commit().await.map_err(failed)?,
        }
        Ok(run.into())
    }

    /// Returns its text for the audit log.
    async fn add_settlement(
        &self,
        store: &mut BillingStore,
        draft: &Draft,
        row: &Row,
        action: Action,
        request: &api::SettleRowRequest,
    ) -> Result<Message, Status> {
        let (author, counter, days) = (self.author_with_reason()?, row.counter, row.days);
        let unit = Unit::named(&request.unit, counter).map_err(Message::invalid_argument)?;
        let amount = match action {
            Action::Amount => Some(unit.parse("amount", &request.amount).map_err(Message::invalid_argument)?),
            Action::Failed if row.takes_share => None,
            Action::Failed => return Err(coded!(error::RowNotShared { meter: row.meter }).failed_precondition()),
            _ => Some(
                row.used.ok_or_else(|| coded!(error::RowWithoutAmount { meter: row.meter }).failed_precondition())?,
            ),
        };
        if let Some(amount) = amount.filter(|amount| request.refuse_far_off && row.is_far_from(*amount)) {
            let usual = row.used.or(row.expected.as_ref().map(|(low, high, _)| low.midpoint(*high))).unwrap_or(0);
            let [amount, calculated] = [amount, usual].map(|value| unit.amount(value));
            return Err(coded!(error::AmountFarOff { amount, calculated, unit: unit.name() }).failed_precondition());
        }
        let unsettled = runs::unsettled(store, draft, (request.run, row), action == Action::Accept).await;
        let (device, part) = unsettled.map_err(run_failed)?;
        let calculated = part.used;
        let before = calculated.map_or_else(|| "nothing".to_owned(), |used| shown(used, unit));
        let (meter, Days { from, to }) = (&row.meter, days);
        let act = match amount.map(|amount| shown(amount, unit)) {
            Some(amount) => coded!(act::RowSettled { meter, from, to, counter: counter.name(), amount, before }),
            None => coded!(act::DeviceDeclaredFailed { meter, from, to, counter: counter.name() }),
        };
        let change = Change::Settlement { days, device, amount, calculated, unread_since: part.unread_since() };
        store.add_edit(row.meter_id, Some(counter), &change, &act, &author).await.map_err(failed)?;
        Ok(act)
    }
}
