//! Calculating a draft, whole or for one meter.
//!
//! A whole draft is written in many transactions. Each first checks the run's version, so that of two calculations only the later
//! one goes on.

use std::collections::BTreeSet;
use std::sync::Arc;

use billing::{Counter, Days, Place, Unit};
use mysql::{BillingStore, Change};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use tonic::Status;

use super::edits::shown;
use super::runs::{check_complete, check_correctable, check_open};
use super::shared::{Store, failed};
use crate::admin::Admin;
use crate::admin::client_stream::{ClientStream, StreamSender};
use crate::bills::{Calculated, Draft, PAGE_METERS, is_as_reviewed};

/// Buildings that are charged together.
const PAGE_BUILDINGS: usize = 25;
/// The longest period of a run, days.
const DAYS_MAX: i32 = 732;
/// Messages of progress that wait for the client.
const QUEUE: usize = 1_024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Action {
    Recalculate,
    Accept,
    Amount,
}
const ACTIONS: [(&str, Action); 3] =
    [("recalculate", Action::Recalculate), ("accept", Action::Accept), ("amount", Action::Amount)];

impl Admin {
    pub(super) async fn start_draft(
        &self,
        request: api::DraftRunRequest,
    ) -> Result<ClientStream<api::DraftProgress>, Status> {
        let permit = self.export_permit()?;
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let id = self.run_to_draft(&mut store, &request).await?;
        let run = self.visible_run(&mut store, id).await?;
        check_open(&run)?;
        let (drafted_by, drafted_at) = (self.caller.name(), store.now().await.map_err(failed)?);
        let run = api::Run {
            state: "drafting".to_owned(),
            version: run.version + 1,
            drafted_by,
            drafted_at,
            totals: None,
            ..run
        };
        store.update_run(&run).await.map_err(failed)?;
        self.record_and_commit(&mut store, coded!(act::BillingRunDrafted { run: run.id, from: run.from, to: run.to }))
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
                (Days::parse(&request.from, &request.to), selector.to_string())
            }
            (false, 0, corrects @ 1..) => {
                let corrected = self.visible_run(store, corrects).await?;
                check_correctable(&corrected)?;
                (Days::parse(&corrected.from, &corrected.to), corrected.selector)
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

    /// Begins a transaction, unless somebody else has taken the run over.
    async fn go_on(&self, store: &mut BillingStore, run: &api::Run) -> Result<(), Status> {
        let is_same = self.locked_run(store, run.id).await?.version == run.version;
        if is_same { Ok(()) } else { Err(coded!(error::RunChanged { run: run.id }).aborted()) }
    }

    async fn draft(
        &self,
        mut store: Store,
        mut run: api::Run,
        sender: Arc<StreamSender<api::DraftProgress>>,
    ) -> Result<(), Status> {
        let (store, id) = (&mut *store, run.id);
        let progress = |phase: &str, done: usize, total: usize| api::DraftProgress {
            id,
            phase: phase.to_owned(),
            done: done.min(total) as u64,
            total: total as u64,
            run: None,
        };
        let calculator = self.calculator_of(store, &run).await?;
        let draft = Draft::new(store, calculator, &run).await.map_err(failed)?;
        let meters = draft.calculator.meter_ids(store).await.map_err(failed)?;
        // A client that is gone ends this task.
        let _ = sender.send(progress("meters", 0, meters.len())).await;
        let mut has_contents = true;
        while has_contents {
            self.go_on(store, &run).await?;
            has_contents = store.delete_some_contents(id).await.map_err(failed)?;
            store.commit().await.map_err(failed)?;
        }
        for (pages, page) in (1..).zip(meters.chunks(PAGE_METERS)) {
            let rows = draft.rows(store, page).await.map_err(failed)?;
            self.go_on(store, &run).await?;
            store.add_rows(id, &rows, run.drafted_at).await.map_err(failed)?;
            store.commit().await.map_err(failed)?;
            let _ = sender.send(progress("meters", pages * PAGE_METERS, meters.len())).await;
        }
        let buildings = draft.buildings(store).await.map_err(failed)?;
        for (pages, page) in (1..).zip(buildings.chunks(PAGE_BUILDINGS)) {
            let charged = draft.charged(store, page, &[]).await.map_err(failed)?;
            self.go_on(store, &run).await?;
            charged.store(store, id).await.map_err(failed)?;
            store.commit().await.map_err(failed)?;
            let _ = sender.send(progress("buildings", pages * PAGE_BUILDINGS, buildings.len())).await;
        }
        self.go_on(store, &run).await?;
        draft.reconcile_networks(store).await.map_err(failed)?;
        (run.totals, run.state) = (Some(store.totals(&run).await.map_err(failed)?), "draft".to_owned());
        store.update_run(&run).await.map_err(failed)?;
        store.commit().await.map_err(failed)?;
        let _ = sender
            .send(api::DraftProgress { run: Some(run), ..progress("buildings", buildings.len(), buildings.len()) })
            .await;
        Ok(())
    }

    pub(super) async fn settle(&self, request: api::SettleRowRequest) -> Result<api::Run, Status> {
        let action = billing::choice("action", &request.action, &ACTIONS).map_err(Message::invalid_argument)?;
        let counter = Counter::named(&request.counter).map_err(Message::invalid_argument)?;
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        let mut run = self.locked_run(&mut store, request.run).await?;
        check_open(&run).and_then(|()| check_complete(&run))?;
        let stored = store.rows_of_meters(run.id, &[request.meter_id]).await.map_err(failed)?;
        let stored: Vec<api::BillRow> = stored.into_iter().filter_map(|row| row.row).collect();
        let is_asked = |row: &&api::BillRow| {
            action == Action::Recalculate || row.counter == counter.name() && row.part == request.part
        };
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
            Action::Accept | Action::Amount => {
                Some(self.add_settlement(&mut store, &draft, (row, counter), action, &request).await?)
            }
        };
        recalculate(&mut store, &draft, run.id, &stored).await.map_err(failed)?;
        (run.totals, run.version) = (Some(store.totals(&run).await.map_err(failed)?), run.version + 1);
        store.update_run(&run).await.map_err(failed)?;
        match act {
            Some(act) => self.record_and_commit(&mut store, act).await?,
            None => store.commit().await.map_err(failed)?,
        }
        Ok(run)
    }

    /// Returns its text for the audit log.
    async fn add_settlement(
        &self,
        store: &mut BillingStore,
        draft: &Draft,
        (row, counter): (&api::BillRow, Counter),
        action: Action,
        request: &api::SettleRowRequest,
    ) -> Result<Message, Status> {
        let author = self.author_with_reason()?;
        let unit = Unit::named(&request.unit, counter).map_err(Message::invalid_argument)?;
        let amount = match action {
            Action::Amount => unit.parse("amount", &request.amount).map_err(Message::invalid_argument)?,
            _ => row.used.ok_or_else(|| coded!(error::RowWithoutAmount { meter: row.meter }).failed_precondition())?,
        };
        // What the readings alone say, now: the stored row may be settled already.
        let meters = draft.calculator.meters(store, &[row.meter_id]).await.map_err(failed)?;
        let bills = draft.calculator.bills(store, &Vec::from_iter(&meters), counter, &[]).await.map_err(failed)?;
        let mut same_days = bills
            .iter()
            .flat_map(|bill| &bill.rows)
            .filter(|(other, _)| (&other.from, &other.to) == (&row.from, &row.to))
            .zip(0..);
        let changed = || coded!(error::RunStale { run: request.run }).failed_precondition();
        let ((current, Calculated { part, is_held }), device) =
            same_days.find(|((other, _), _)| other.part == row.part).ok_or_else(changed)?;
        // Otherwise an estimate that late readings have replaced would be billed in their place.
        if action == Action::Accept && !is_as_reviewed(row.used, current.used, *is_held) {
            return Err(changed());
        }
        let before = part.used.map_or_else(|| "nothing".to_owned(), |used| shown(used, unit));
        let act = coded!(act::RowSettled {
            meter: row.meter,
            from: row.from,
            to: row.to,
            counter: row.counter,
            amount: shown(amount, unit),
            before
        });
        let days = Days::parse(&row.from, &row.to).map_err(Message::failed_precondition)?;
        let change = Change::Settlement { days, device, amount, calculated: part.used };
        store.add_edit((row.meter_id, Some(counter)), &change, &act, &author).await.map_err(failed)?;
        Ok(act)
    }
}

/// Replaces the `stored` rows of one meter, and the statements of its buildings.
async fn recalculate(
    store: &mut BillingStore,
    draft: &Draft,
    run: u64,
    stored: &[api::BillRow],
) -> Result<(), mysql::DatabaseError> {
    let Some(meter) = stored.first().map(|row| row.meter_id) else { return Ok(()) };
    let now = store.now().await?;
    let rows = draft.rows(store, &[meter]).await?;
    store.delete_rows(run, meter).await?;
    store.add_rows(run, &rows, now).await?;
    let places = stored.iter().chain(rows.iter().filter_map(|row| row.row.as_ref()));
    let buildings = Vec::from_iter(places.map(|row| Place::of(&row.labels).building_key()).collect::<BTreeSet<_>>());
    draft.replace(store, &buildings, &[]).await?;
    draft.reconcile_networks(store).await
}
