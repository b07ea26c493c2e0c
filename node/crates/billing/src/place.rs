//! The places that people enter for households and costs.

use std::collections::{BTreeMap, HashMap};

use message_codes::Message;
use message_codes::coded;
use metering_model::labels::PLACES;
pub(crate) use metering_model::place::UNIT;
pub use metering_model::place::{BUILDING, Place, PlaceKey, content_id, push_sort_key};

use crate::input;

pub type Labels = BTreeMap<String, String>;

/// Returns the place that `labels` name. It refuses other labels, and a place without a building or a household.
pub fn parse_place(labels: &HashMap<String, String>) -> Result<Place, Message> {
    labels.keys().try_for_each(|label| Place::check_label(label))?;
    let mut place = Place::of(labels);
    for (name, value) in PLACES.iter().zip(&mut place.0) {
        *value = input::text(name, value)?;
    }
    if place.is_home() || place.has_building() {
        Ok(place)
    } else {
        Err(coded!(error::BillingFieldMissing { field: "household" }))
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;

    pub(crate) fn place(building: &str, unit: &str, household: &str) -> Place {
        metering_model::place::PlacePath(["", "", "Elm", building, unit, household]).owned()
    }
}
