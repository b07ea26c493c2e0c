//! The columns of import files, and how lines and meters are written in them.
//!
//! What is written here, the command line's import reads back unchanged.

use std::collections::HashMap;

use api_messages::admin::{LineSpec, MeterSpec};
use plant_state::registry::PLACES;

#[rustfmt::skip]
pub const LINE_COLUMNS: [&str; 16] = [
    "name", "endpoint", "baud", "parity", "extra_answer_ms", "repeats", "requires", "schedule",
    "region", "station", "community", "building", "unit", "household", "labels", "stop_bits",
];
#[rustfmt::skip]
pub const METER_COLUMNS: [&str; 17] = [
    "name", "line", "dialect", "address", "profile", "interval_s", "offset_s", "disabled", "schedule", "identity",
    "region", "station", "community", "building", "unit", "household", "labels",
];

/// In the order of [`LINE_COLUMNS`].
pub fn line_cells(line: &LineSpec) -> Vec<String> {
    let own = [
        line.name.clone(),
        line.endpoint.clone(),
        number(line.baud),
        line.parity.clone(),
        number(line.extra_answer_ms),
        line.repeats.map(|repeats| repeats.to_string()).unwrap_or_default(),
        pairs(&line.requires, |_| true),
        line.schedule.clone(),
    ];
    own.into_iter().chain(label_cells(&line.labels)).chain([number(line.stop_bits)]).collect()
}

/// In the order of [`METER_COLUMNS`].
pub fn meter_cells(meter: &MeterSpec) -> Vec<String> {
    let own = [
        meter.name.clone(),
        meter.line.clone(),
        meter.dialect.clone(),
        meter.address.clone(),
        meter.profile.clone(),
        number(meter.interval_s),
        number(meter.offset_s),
        if meter.disabled { "true".to_owned() } else { String::new() },
        meter.schedule.clone(),
        meter.identity.clone(),
    ];
    own.into_iter().chain(label_cells(&meter.labels)).collect()
}

/// Empty for 0, which is the default.
fn number(number: u32) -> String {
    if number == 0 { String::new() } else { number.to_string() }
}

/// A cell for each place, and one for all other labels.
fn label_cells(labels: &HashMap<String, String>) -> impl Iterator<Item = String> {
    let places = PLACES.map(|place| labels.get(place).cloned().unwrap_or_default());
    places.into_iter().chain([pairs(labels, |name| !PLACES.contains(&name))])
}

/// `name=value;name=value`, sorted.
fn pairs(labels: &HashMap<String, String>, is_written: impl Fn(&str) -> bool) -> String {
    let written = labels.iter().filter(|(name, _)| is_written(name));
    let mut pairs: Vec<_> = written.map(|(name, value)| format!("{name}={value}")).collect();
    pairs.sort();
    pairs.join(";")
}
