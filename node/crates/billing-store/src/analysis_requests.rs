//! Requests the heat analysis for what people enter, in their transaction.

use std::collections::BTreeSet;

use billing::Days;
use jiff::civil::Date;
use plant_state::UnixMillis;
use reading_store::PlantZone;
use reading_store::heat_requests::{Request, request};
use sql::connection::{DatabaseError, day_cell};

use crate::edits::Change;
use crate::store::BillingStore;

impl BillingStore {
    pub async fn request_analysis(&mut self, requests: Vec<Request>) -> Result<(), DatabaseError> {
        request(&mut self.session, requests).await
    }

    /// For an edit of `meter` that is made or withdrawn. `edit` is its id.
    pub async fn request_analysis_of_edit(
        &mut self,
        edit: u64,
        meter: u64,
        change: &Change,
        zone: &PlantZone,
    ) -> Result<(), DatabaseError> {
        let (meters, from) = match *change {
            Change::Reading { at, .. }
            | Change::Correction { at, .. }
            | Change::Exchange { at, .. }
            | Change::Void { from: at, .. } => (vec![meter], Some(zone.day_of(UnixMillis(at)))),
            Change::Assignment { .. } => (vec![meter], None),
            Change::Import => (self.imported_meters(edit).await?, None),
            // It is about a row of a bill, and says nothing of single days.
            Change::Settlement { .. } => (Vec::new(), None),
        };
        self.request_analysis(meters.into_iter().map(|meter| Request::meter(meter, from)).collect()).await
    }

    /// Before these outdoor temperatures are stored. Those of days that are not analysed do not matter.
    pub async fn request_analysis_of_weather(&mut self, days: &[(Date, i32)]) -> Result<(), DatabaseError> {
        let read = |row: &_| Some(Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? });
        let analysed =
            self.select_if_there("SELECT from_day, to_day FROM heat_analysis", Vec::new(), read).await?.pop();
        let stored = BTreeSet::from_iter(self.outdoor_days().await?);
        let changed = days.iter().filter(|day| !stored.contains(day)).map(|(day, _)| *day);
        let first = changed.filter(|day| analysed.is_some_and(|days| days.contains(*day))).min();
        self.request_analysis(Vec::from_iter(first.map(|first| Request::all_meters(Some(first))))).await
    }
}
