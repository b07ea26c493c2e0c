//! One month of one meter, from its days and those of the month before: a row of `reading_month`.
//!
//! What was used in a month is the last counter of the month less the last counter of the month before.

use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{NamedRow, OnDuplicate, Table, cell, day_cell};
use sql::row;

pub const MONTHS: Table = Table { name: "reading_month", on_duplicate: OnDuplicate::Replace { key_columns: 2 } };

/// What a month needs of a day.
#[derive(Debug)]
pub struct DayValues {
    day: Date,
    readings: u64,
    /// Energy, cooling energy, volume.
    first: [Option<i64>; 3],
    last: [Option<i64>; 3],
    energy_last_slot: Option<String>,
    power_max: Option<i64>,
    identity: String,
    steps_back: u64,
    doubts: u32,
}

impl DayValues {
    /// Selects the days of `meters` between two dates, in the order of meters and days.
    pub fn query(meters: &str) -> String {
        format!(
            "SELECT meter_id, day, readings, \
             energy_first_joule, cooling_energy_first_joule, volume_first_millilitre, \
             energy_last_joule, cooling_energy_last_joule, volume_last_millilitre, \
             DATE_FORMAT(energy_last_slot, '%Y-%m-%d %H:%i:%s.%f') AS energy_slot, power_max_milliwatt, identity_last, steps_back, doubts \
             FROM reading_day WHERE day >= ? AND day < ? AND meter_id IN ({meters}) ORDER BY meter_id, day"
        )
    }

    /// The meter and its day.
    pub fn from_row(row: &Row) -> Option<(u64, Self)> {
        let day = Self {
            day: day_cell(row, "day")?,
            readings: cell(row, "readings")?,
            first: [
                cell(row, "energy_first_joule")?,
                cell(row, "cooling_energy_first_joule")?,
                cell(row, "volume_first_millilitre")?,
            ],
            last: [
                cell(row, "energy_last_joule")?,
                cell(row, "cooling_energy_last_joule")?,
                cell(row, "volume_last_millilitre")?,
            ],
            energy_last_slot: cell(row, "energy_slot")?,
            power_max: cell(row, "power_max_milliwatt")?,
            identity: cell(row, "identity_last")?,
            steps_back: cell(row, "steps_back")?,
            doubts: cell(row, "doubts")?,
        };
        Some((cell(row, "meter_id")?, day))
    }
}

/// The row of a month; `None` where it has no day. `days` are in their order, and begin with those of the month before.
pub fn row(meter: u64, month: Date, days: &[DayValues]) -> Option<NamedRow> {
    let (before, own) = days.split_at(days.partition_point(|day| day.day < month));
    own.first()?;
    let sum = |value: fn(&DayValues) -> u64| own.iter().map(value).sum::<u64>();
    let register = |days, index| last(days, |day| counter(day.last, index));
    let slot = |days| last(days, |day| day.energy_last_slot.clone());
    let identity = |days| last(days, |day| Some(day.identity.clone()).filter(|identity| !identity.is_empty()));
    let between_days: u64 = (0..3).map(|index| steps_back_between(before, own, index)).sum();
    Some(row! {
        meter_id: meter, month: month.to_string(), days: own.len(), readings: sum(|day| day.readings),
        energy_before_joule: register(before, 0), energy_last_joule: register(own, 0),
        cooling_energy_before_joule: register(before, 1), cooling_energy_last_joule: register(own, 1),
        volume_before_millilitre: register(before, 2), volume_last_millilitre: register(own, 2),
        energy_before_slot: slot(before), energy_last_slot: slot(own),
        power_max_milliwatt: own.iter().filter_map(|day| day.power_max).max(),
        identity_before: identity(before).unwrap_or_default(), identity_last: identity(own).unwrap_or_default(),
        steps_back: sum(|day| day.steps_back) + between_days, doubts: own.iter().fold(0, |doubts, day| doubts | day.doubts),
    })
}

fn counter(counters: [Option<i64>; 3], index: usize) -> Option<i64> {
    counters.get(index).copied().flatten()
}

/// The value of the last day that has one.
fn last<T>(days: &[DayValues], value: impl Fn(&DayValues) -> Option<T>) -> Option<T> {
    days.iter().rev().find_map(value)
}

/// On how many of `own` days a counter begins below the last one before that day.
fn steps_back_between(before: &[DayValues], own: &[DayValues], index: usize) -> u64 {
    let mut known = last(before, |day| counter(day.last, index));
    let mut steps = 0;
    for day in own {
        if let (Some(known), Some(first)) = (known, counter(day.first, index)) {
            steps += u64::from(first < known);
        }
        known = counter(day.last, index).or(known);
    }
    steps
}
