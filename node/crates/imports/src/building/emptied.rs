//! Compares a table with the one that its sender has seen, so that an emptied cell is not taken for "stays as it is".

use std::collections::HashMap;

use api_messages::admin::{Flat, GetBuildingReply};
use message_codes::coded;

use super::rows::{Faults, Row};

/// A meter that the seen table has in a listed flat, or as the main meter.
#[derive(Debug)]
pub(super) struct SeenMeter {
    pub name: String,
    /// The first row of its flat; 0 for the main meter.
    pub row: u32,
}

/// Refuses the floor areas that were emptied and the marks "read by hand" that were removed. Returns the meters that were seen.
pub(super) fn check(seen: &GetBuildingReply, rows: &[Row<'_>], faults: &mut Faults) -> Vec<SeenMeter> {
    let first_rows: HashMap<_, _> = rows.iter().rev().map(|row| (number(row.flat), row)).collect();
    let rows_of_meters: HashMap<_, _> = rows.iter().map(|row| (row.flat.meter.trim(), row)).collect();
    let mut meters = vec![SeenMeter { name: seen.main_meter.clone(), row: 0 }];
    for flat in &seen.flats {
        let Some(row) = first_rows.get(&number(flat)) else { continue };
        if !flat.area.is_empty() && row.flat.area.trim().is_empty() {
            faults.error(row.number, "area", coded!(error::FlatAreaEmptied { flat: flat.household, area: flat.area }));
        }
        if let Some(row) = rows_of_meters.get(flat.meter.as_str()).filter(|row| flat.by_hand && !row.flat.by_hand) {
            faults.error(row.number, "meter", coded!(error::FlatMeterIsByHand { meter: flat.meter }));
        }
        meters.push(SeenMeter { name: flat.meter.clone(), row: row.number });
    }
    meters.retain(|meter| !meter.name.is_empty());
    meters
}

fn number(flat: &Flat) -> (&str, &str) {
    (flat.unit.trim(), flat.household.trim())
}
