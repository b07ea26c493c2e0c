//! How far the analysis has come, requests for it, and the plant's unit.

use analysis::earliest_day;
use api_messages::admin as api;
use billing::{Counter, Unit};
use heat_store::HeatStore;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use reading_store::MeterCondition;
use reading_store::heat_requests::Request;
use tonic::Status;

use super::failed;
use crate::Admin;

const UNITS: [&str; 3] = ["kWh", "MWh", "GJ"];

pub(super) fn named_unit(name: &str) -> Result<Unit, Status> {
    let name = billing::choice("unit", name, &UNITS.map(|unit| (unit, unit)));
    name.and_then(|name| Unit::named(name, Counter::Energy)).map_err(Message::invalid_argument)
}

/// The plant's for an empty name.
pub(super) async fn unit(store: &mut HeatStore, name: &str) -> Result<Unit, Status> {
    if name.is_empty() { store.heat_unit().await.map_err(failed) } else { named_unit(name) }
}

pub(super) async fn analysis(store: &mut HeatStore) -> Result<api::Analysis, Status> {
    // In this order, so that 0 never comes with the days of before the last request.
    let waiting = store.waiting_requests().await.map_err(failed)?;
    let days = store.analysed_days().await.map_err(failed)?;
    let text = |day: Option<Date>| day.map(|day| day.to_string()).unwrap_or_default();
    let is_complete = days.as_ref().is_some_and(|days| days.complete_to == Some(days.requested.to));
    Ok(api::Analysis {
        first_day: text(days.as_ref().map(|days| days.requested.from)),
        last_day: text(days.and_then(|days| days.complete_to?.yesterday().ok())),
        waiting: waiting.max((!is_complete).into()),
    })
}

impl Admin {
    pub(super) async fn request_analysis(&self, request: api::AnalyseRequest) -> Result<api::Analysis, Status> {
        let from = billing::optional_day("from", &request.from).map_err(Message::invalid_argument)?;
        let earliest = earliest_day(self.today());
        let latest = self.today().saturating_sub(1.day());
        if let Some(from) = from.filter(|from| !(earliest..=latest).contains(from)) {
            return Err(coded!(error::AnalysisDayWrong { from, earliest, latest }).invalid_argument());
        }
        let selector = self.billed_meters(&self.read().await?.state, &request.selector)?;
        let mut store = self.heat_store().await?;
        let first_day = analysis(&mut store).await?.first_day;
        let meters = store.meter_ids(&MeterCondition::all_of(&selector), 0).await.map_err(failed)?;
        let since = if from.is_some() { &request.from } else { &first_day };
        let act = coded!(act::AnalysisRequested { meters: meters.len(), from: since });
        store.begin().await.map_err(failed)?;
        let requests = meters.into_iter().map(|meter| Request::meter(meter, from)).collect();
        store.request_analysis(requests).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        analysis(&mut store).await
    }
}
