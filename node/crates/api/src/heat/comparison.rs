//! Compares meters and places with each other, and with the year before.

use std::collections::HashMap;

use analysis::comparison::{Comparison, Plan, Values};
use analysis::selection::Selection;
use api_messages::admin as api;
use base::clock::cluster_now;
use billing::Place;
use heat_store::HeatStore;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use tonic::Status;

use super::{failed, progress};
use crate::{Admin, selection};

/// The most days of meters and places that are added up for one subject and year.
const ADDED_DAYS_MAX: usize = 50_000_000;

/// The values of a subject in each year, and where it is.
struct Found {
    values: Vec<Values>,
    place: HashMap<String, String>,
}

impl Admin {
    pub(super) async fn comparison(&self, request: api::CompareRequest) -> Result<api::CompareReply, Status> {
        let state = self.read().await?.state;
        let store = &mut *self.heat_store().await?;
        let analysed_to = self.analysed_to(&progress::analysis(store).await?);
        let plan = Plan::new(&request, self.today(), analysed_to).map_err(Message::invalid_argument)?;
        let unit = progress::unit(store, &request.unit).await?;
        let comparison = Comparison::new(plan, unit, &self.zone(), cluster_now().0);
        let mut series = Vec::new();
        for subject in request.subjects {
            let Found { values, place } = if subject.meter.is_empty() {
                self.compared_place(store, &state, &comparison, &subject.selector).await?
            } else {
                self.compared_meter(store, &plan, &comparison, &subject.meter).await?
            };
            series.push(api::ComparedSeries { subject: Some(subject), place, ..comparison.series(&values) });
        }
        Ok(comparison.reply(series))
    }

    async fn compared_place(
        &self,
        store: &mut HeatStore,
        state: &State,
        comparison: &Comparison,
        selector: &str,
    ) -> Result<Found, Status> {
        let asked = selection::selector(state, selector)?;
        let selected = self.billed_meters(state, selector)?;
        let selection = Selection::of(store, asked.as_ref(), &selected, 0..0).await.map_err(failed)?;
        self.refuse_unknown_place(state, asked.as_ref(), &selection).await?;
        let place = selection.only_place().unwrap_or_default().labels();
        Ok(Found { values: days(store, comparison, &selection).await?, place })
    }

    async fn compared_meter(
        &self,
        store: &mut HeatStore,
        plan: &Plan,
        comparison: &Comparison,
        name: &str,
    ) -> Result<Found, Status> {
        let meter = self.edited_meter(name).await?;
        let stored = store.meters(&[meter]).await.map_err(failed)?;
        let place = stored.first().map(|meter| Place::of(&meter.labels).labels()).unwrap_or_default();
        if !plan.is_hourly() {
            let selection = Selection::of_meter(store, meter).await.map_err(failed)?;
            return Ok(Found { values: days(store, comparison, &selection).await?, place });
        }
        let mut values = Vec::new();
        for year in comparison.years() {
            values.push(Values::of_hours(&self.reader, plan, year, meter).await.map_err(failed)?);
        }
        Ok(Found { values, place })
    }
}

/// The days of a selection in each year.
async fn days(store: &mut HeatStore, comparison: &Comparison, selection: &Selection) -> Result<Vec<Values>, Status> {
    let parts = selection.total_parts();
    let mut values = Vec::new();
    for year in comparison.years() {
        let days = year.period.each().len();
        if parts * days > ADDED_DAYS_MAX {
            return Err(coded!(error::HeatSelectionTooLarge { parts, days }).invalid_argument());
        }
        values.push(Values::of_days(year, selection.total(store, year.period).await.map_err(failed)?));
    }
    Ok(values)
}
