//! A building as one table, with a row for each flat: what it has now, and what saving it would change.

mod emptied;
mod homes;
mod meters;
mod rows;
mod shown;
#[cfg(test)]
mod tests;

use std::collections::HashMap;

use api_messages::admin::{GetBuildingReply, SetBuildingRequest};
use billing::{BUILDING, HouseholdEntry, Place};
use message_codes::Message;
use message_codes::coded;
pub use meters::{MeterChanges, serials_to_look_up};
pub use rows::{Faults, Known};
pub use shown::shown;

/// What saving a table would change. It holds only without errors.
pub struct BuildingPlan {
    /// Each with its row.
    pub entries: Vec<(u32, HouseholdEntry)>,
    pub meters: MeterChanges,
    pub faults: Faults,
}

/// The place of a request, which has to be a building.
pub fn building(labels: &HashMap<String, String>) -> Result<Place, Message> {
    let given = Place::of(labels);
    if given.label("building").is_none_or(|name| name.trim().is_empty()) {
        return Err(coded!(error::BillingFieldMissing { field: "building" }));
    }
    let place = billing::parse_place(labels)?;
    super::fields::labels(place.labels())?;
    if let Some((label, _)) = place.levels().last().filter(|_| place.depth() > BUILDING) {
        return Err(coded!(error::BuildingPlaceTooNarrow { label }));
    }
    Ok(place)
}

impl BuildingPlan {
    /// Works out what `request` changes. With the table that its sender has `seen`, an emptied cell counts as a change. The error is
    /// about the request as a whole.
    pub fn new(
        building: &Place,
        request: &SetBuildingRequest,
        seen: Option<&GetBuildingReply>,
        known: &Known<'_>,
    ) -> Result<Self, Message> {
        lists::billing_import::flats::check_length(request.flats.len())?;
        let from = billing::optional_day("from", &request.from)?;
        let mut faults = Faults::default();
        let rows = rows::rows(building, &request.flats, &mut faults);
        let entries = homes::entries(&rows, from, known, &mut faults);
        let cells = seen.map(|seen| emptied::check(seen, &rows, &mut faults)).unwrap_or_default();
        let table = meters::Table { building, main_meter: &request.main_meter, rows: &rows, from, seen: &cells };
        let meters = meters::changes(&table, known, &mut faults);
        Ok(Self { entries, meters, faults })
    }
}
