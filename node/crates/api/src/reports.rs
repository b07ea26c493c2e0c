//! Reports: what each meter counted in a span, as it is calculated now. Nothing is stored.

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::reports_server::Reports;
use billing::{Counter, Days, Groups, ROW_FIELDS, Unit};
use billing_store::BillingStore;
use consumption::bills::{Calculator, PAGE_METERS};
use message_codes::Message;
use message_codes::coded;
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use plant_state::{State, UnixMillis};
use reading_store::PlantZone;
use tonic::Status;

use super::billing::Store;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::{Admin, selection};

/// Parts of a bill that wait for whoever asked for it.
const QUEUE: usize = 4;
const PART_GROUPS: usize = 2_000;

impl Reports for Admin {
    type BillStream = ClientStream<api::BillPart>;
    type DayStream = ClientStream<api::ListPart>;

    calls! {
        bill(api::BillRequest) -> Self::BillStream = bill_report;
        day(api::DayReportRequest) -> Self::DayStream = day_report;
    }
}

impl Admin {
    async fn bill_report(&self, request: api::BillRequest) -> Result<ClientStream<api::BillPart>, Status> {
        let report = self.report(&request).await?;
        Ok(self.stream(None, QUEUE, self.config.admin.export_patience, move |sender| report.send(sender)))
    }

    pub(super) async fn report(&self, request: &api::BillRequest) -> Result<Report, Status> {
        let state = self.read().await?.state;
        self.require_whole_database()?;
        let period = days(request, &PlantZone::new(&state.plant.calendar.zone)).map_err(Message::invalid_argument)?;
        self.check_over(period)?;
        let counter = Counter::named(&request.counter).map_err(Message::invalid_argument)?;
        let unit = Unit::named(&request.unit, Counter::Energy).map_err(Message::invalid_argument)?.showing(counter);
        let selector = self.billed_meters(&state, &request.selector)?;
        let mut store = self.billing_store().await?;
        check_group(&mut store, &state, &request.by).await?;
        let calculator = self.calculator(&mut store, period, selector).await?;
        let ids = calculator.meter_ids(&mut store).await.map_err(database_error)?;
        Ok(Report { store, calculator, counter, groups: Groups::new(&request.by, unit, counter), ids })
    }
}

/// A bill begins and ends at midnight in the plant's zone.
fn days(request: &api::BillRequest, plant: &PlantZone) -> Result<Days, Message> {
    let api::BillRequest { from, to, .. } = *request;
    if from == 0 || from >= to {
        return Err(coded!(error::BillSpanEmpty { from, to }));
    }
    let day = |moment| {
        let day = Some(plant.day_of(UnixMillis(moment))).filter(|day| plant.bounds(*day).0 == moment);
        day.ok_or_else(|| coded!(error::BillNotAtMidnight { zone: plant.name() }))
    };
    Days::new(day(from)?, day(to)?)
}

async fn check_group(store: &mut BillingStore, state: &State, by: &str) -> Result<(), Status> {
    let is_fixed = by.is_empty() || PLACES.contains(&by) || ROW_FIELDS.contains(&by);
    let could_be_label = || !Selector::METER_FIELDS.contains(&by);
    if is_fixed
        || selection::has_label(state, by)
        || could_be_label() && store.had_label(by).await.map_err(database_error)?
    {
        return Ok(());
    }
    let choices: Vec<_> =
        PLACES.into_iter().chain(ROW_FIELDS).map(str::to_owned).chain(selection::other_labels(state)).collect();
    Err(coded!(error::BillGroupUnknown { by, choices: choices.join(", ") }).invalid_argument())
}

pub(super) struct Report {
    store: Store,
    calculator: Calculator,
    counter: Counter,
    pub(super) groups: Groups,
    /// Of its meters.
    pub(super) ids: Vec<u64>,
}

impl Report {
    /// Only the last part says that it is the last: without it a client takes the bill for incomplete.
    async fn send(mut self, sender: Arc<StreamSender<api::BillPart>>) -> Result<(), Status> {
        let ids = std::mem::take(&mut self.ids);
        let (mut done, total) = (0, ids.len() as u64);
        for page in ids.chunks(PAGE_METERS) {
            let rows = self.rows(page).await.map_err(database_error)?;
            done += page.len() as u64;
            if sender.send(api::BillPart { rows, done, total, ..Default::default() }).await.is_err() {
                return Ok(());
            }
        }
        let (groups, sum) = self.groups.finish();
        for groups in groups.chunks(PART_GROUPS) {
            if sender.send(api::BillPart { groups: groups.to_vec(), done, total, ..Default::default() }).await.is_err()
            {
                return Ok(());
            }
        }
        let _ = sender.send(api::BillPart { done, total, is_last: true, sum: Some(sum), ..Default::default() }).await;
        Ok(())
    }

    pub(super) async fn rows(&mut self, ids: &[u64]) -> Result<Vec<api::BillRow>, reading_store::DatabaseError> {
        let mut meters = self.calculator.meters(&mut self.store, ids).await?;
        meters.retain(|meter| meter.should_have(self.counter));
        let bills = self.calculator.bills(&mut self.store, &Vec::from_iter(&meters), self.counter, &[]).await?;
        Ok(bills.iter().flat_map(|bill| &bill.rows).map(|(row, _)| self.groups.add(row)).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bill_is_of_whole_days() {
        let refused = |from, to| {
            let request = api::BillRequest { from, to, ..Default::default() };
            days(&request, &PlantZone::new("Asia/Shanghai")).err().unwrap_or_default()
        };
        // 2025-12-01 and 2026-01-01, midnight in Shanghai.
        let (december, january) = (1_764_518_400_000, 1_767_196_800_000);
        assert_eq!(refused(december, january), "");
        assert!(refused(january, december).contains("is not before"));
        assert!(refused(december + 3_600_000, january).contains("midnight in Asia/Shanghai"));
    }
}
