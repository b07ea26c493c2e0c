//! A file of outdoor temperatures, as the mean of each day.

use std::collections::BTreeMap;

use billing::Decimal;
use jiff::civil::{Date, Time};
use jiff::tz::TimeZone;
use protocol::coded;
use protocol::codes::Message;

use super::clock::{Clock, When, zone_name};
use super::columns::WEATHER;
use super::{Format, Import, Options, Origin, Report, Tally, check_heading_units, units};
use crate::table::{Numbers, Row, Table};

const COLUMN: &str = "temperature";
const FORMAT: Format = Format { columns: &WEATHER, values: &[COLUMN], preview: &["day", "temperature_c", "values"] };
/// °C
const LEAST: i32 = -70;
const MOST: i32 = 60;
/// Up to this part of a file, implausible values are faults of a sensor. With more, its unit or its column is wrong.
const IMPLAUSIBLE_PERCENT_MAX: usize = 2;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DayMean {
    /// In the zone of the plant.
    pub day: Date,
    pub milli_celsius: i32,
}

#[derive(Debug, Default)]
struct Sum {
    celsius: Decimal,
    values: u32,
    /// A bit for each hour that has a value.
    hours: u32,
}

/// In the order of their days.
pub fn read(bytes: &[u8], options: &Options, plant: &TimeZone) -> Import<DayMean> {
    FORMAT.read(bytes, options, |table, report| {
        let [.., column] = &WEATHER;
        check_heading_units(table, column, units::is_celsius, "°C")?;
        let clock = Clock::new(table, options)?;
        let values = values(table, &clock, report);
        let is_daily = values.iter().all(|(when, _)| !when.has_offset && when.local.time() == Time::midnight());
        if !is_daily && clock.has_default_zone() && values.iter().any(|(when, _)| !when.has_offset) {
            report.note(Origin::default(), "", coded!(file::TimesLocal { zone: zone_name(&options.zone) }));
        }
        let mut days = BTreeMap::<Date, Sum>::new();
        for (when, celsius) in values {
            let time = if is_daily { when.local } else { plant.to_datetime(when.at) };
            let sum = days.entry(time.date()).or_default();
            *sum = Sum { celsius: sum.celsius + celsius, values: sum.values + 1, hours: sum.hours | 1 << time.hour() };
        }
        Ok(means(&days, report))
    })
}

/// The plausible ones.
fn values(table: &Table, clock: &Clock<'_>, report: &mut Report) -> Vec<(When, Decimal)> {
    let numbers = Numbers::new(table, COLUMN, &[]);
    let (mut values, mut implausible, mut empty) = (Vec::new(), Vec::new(), Tally::NONE);
    for row in table.rows() {
        if !report.check_cells(row) {
            continue;
        }
        match report.check(row, COLUMN, celsius(&numbers, row)) {
            Some(Some(celsius)) if celsius < LEAST.into() || celsius > MOST.into() => implausible.push((row, celsius)),
            Some(Some(celsius)) => match clock.read(row) {
                Ok(when) => values.push((when, celsius)),
                Err((column, message)) => report.error(row, column, message),
            },
            Some(None) => empty.add(row),
            None => {}
        }
    }
    report.note_empty_rows(empty);
    let (least, most, count) = (LEAST, MOST, implausible.len());
    if count * 100 > (count + values.len()) * IMPLAUSIBLE_PERCENT_MAX {
        for (row, text) in implausible {
            report.error(row, COLUMN, coded!(file::TemperatureImplausible { text, least, most }));
        }
    } else if let Some((row, text)) = implausible.first() {
        report.note(*row, COLUMN, coded!(file::TemperaturesIgnored { values: count, text, least, most }));
    }
    values
}

fn celsius(numbers: &Numbers<'_>, row: Row<'_>) -> Result<Option<Decimal>, Message> {
    match numbers.read(row.cell(COLUMN))? {
        Some((_, unit)) if !unit.is_empty() && !units::is_celsius(&unit) => {
            Err(units::unknown(&row.cell(COLUMN).displayed(), COLUMN, "°C"))
        }
        read => Ok(read.map(|(celsius, _)| celsius)),
    }
}

/// The few hours of a day with which a file begins or ends do not give its mean.
fn means(days: &BTreeMap<Date, Sum>, report: &mut Report) -> Vec<DayMean> {
    let mut hours: Vec<_> = days.values().map(|sum| sum.hours.count_ones()).collect();
    hours.sort_unstable();
    let usual = hours.get(hours.len() / 2).copied().unwrap_or_default();
    let (mut means, mut incomplete) = (Vec::new(), Tally::NONE);
    for (day, sum) in days {
        if sum.hours.count_ones() * 2 < usual {
            incomplete.add(day);
            continue;
        }
        let milli = (sum.celsius * Decimal::ONE_THOUSAND / Decimal::from(sum.values)).round();
        let milli_celsius = milli.try_into().expect("every value is plausible");
        report.preview(|| {
            [day.to_string(), (milli / Decimal::ONE_THOUSAND).normalize().to_string(), sum.values.to_string()]
        });
        means.push(DayMean { day: *day, milli_celsius });
    }
    if let Some(day) = incomplete.first {
        report.note(Origin::default(), "", coded!(file::DaysIncomplete { days: incomplete.count, day }));
    }
    means
}
