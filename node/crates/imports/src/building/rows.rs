//! The rows of a building's table with their places, and what is wrong with them.

use std::collections::HashMap;

use api_messages::admin::{Flat, RowError};
use billing::{Households, Place};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use plant_state::State;

use crate::faults::row_error;
use crate::fields;

/// What a table is compared with.
pub struct Known<'a> {
    /// As the caller sees it.
    pub state: &'a State,
    pub catalogue: &'a Catalogue,
    /// Of the building.
    pub households: &'a Households,
    pub today: Date,
    /// The caller has an area, and so cannot add a line.
    pub has_area: bool,
    /// The serial numbers of the table that only the database knows, each with its meter.
    pub serials: &'a [(u64, String)],
}

/// By the row of the request, which is 0 for its other fields, and the field.
#[derive(Debug, Default)]
pub struct Faults {
    pub errors: Vec<RowError>,
    pub warnings: Vec<RowError>,
}

impl Faults {
    pub fn error(&mut self, row: u32, column: &str, message: Message) {
        self.errors.push(row_error(row, column, message));
    }

    pub fn warn(&mut self, row: u32, column: &str, message: Message) {
        self.warnings.push(row_error(row, column, message));
    }

    /// The value, or `None` after an error.
    pub(super) fn check<T>(&mut self, row: u32, column: &str, value: Result<T, Message>) -> Option<T> {
        value.map_err(|message| self.error(row, column, message)).ok()
    }
}

pub(super) struct Row<'a> {
    pub number: u32,
    pub place: Place,
    pub flat: &'a Flat,
}

/// Those that are not empty and have a place.
pub(super) fn rows<'a>(building: &Place, flats: &'a [Flat], faults: &mut Faults) -> Vec<Row<'a>> {
    let filled = (1..).zip(flats).filter(|(_, flat)| has_values(flat) || is_filled(&flat.household) || has_meter(flat));
    filled
        .filter_map(|(number, flat)| Some(Row { number, place: place(building, number, flat, faults)?, flat }))
        .collect()
}

fn is_filled(text: &str) -> bool {
    !text.trim().is_empty()
}

pub(super) fn has_meter(flat: &Flat) -> bool {
    is_filled(&flat.meter) || flat.by_hand
}

/// Whether it says anything of the household.
pub(super) fn has_values(flat: &Flat) -> bool {
    [flat.area.as_str(), flat.name(), flat.account()].into_iter().any(is_filled)
}

fn place(building: &Place, row: u32, flat: &Flat, faults: &mut Faults) -> Option<Place> {
    if !is_filled(&flat.household) {
        faults.error(row, "household", coded!(error::FlatNumberMissing));
        return None;
    }
    let mut labels = building.labels();
    for (label, value) in [("unit", &flat.unit), ("household", &flat.household)] {
        let given = HashMap::from([(label.to_owned(), value.trim().to_owned())]);
        labels.extend(faults.check(row, label, fields::labels(given))?);
    }
    Some(Place::of(labels))
}
