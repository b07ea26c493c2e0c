//! The counters that a meter has stored at a date, by the names of wmbusmeters' drivers.

use super::Fields;
use super::names::{Rule, given};
use crate::heard::Time;
use crate::json_text;
use crate::target::Target;
use metering_model::amount::Fixed;
use metering_model::meter::{CivilTime, DueDate, Extra, ExtraQuantity, Quantity, Reading};
use metering_model::meter::{Parts, TimePoint};

/// The fields of one date, each with spaces between its names.
struct Names {
    dates: &'static str,
    stems: &'static str,
    /// The stems of cooling, in a meter that also counts heat.
    cooling: &'static str,
}

const fn names(dates: &'static str, stems: &'static str) -> Names {
    Names { dates, stems, cooling: "" }
}

/// A driver that has several means the first as the due date, and a later one as a month's end.
const NAMES: [Names; 15] = [
    names("target_year_date", "target_year"),
    names("last_year_date", "last_year last_year_energy_consumption"),
    names("due_date", "due due_date due_energy_consumption"),
    Names {
        cooling: "cooling_at_set_date",
        ..names("set_date set_datetime", "consumption_at_set_date total_at_set_date energy_at_set_date")
    },
    names("at_date at_datetime", "total_at_date total_energy_consumption_at_date"),
    names("key_date key_datetime", "key_date key_datetime"),
    names("reporting_date", "consumption_at_reporting_date energy_consumption_at_reporting_date"),
    names("meter_year_period_end_date meter_year_period_start_date", "volume_year_period"),
    Names {
        cooling: "target_cooling_energy target_energy_backward",
        ..names(
            "target_date target_datetime prev_date",
            "target target_energy target_energy_consumption target_heat_energy target_volume target_water",
        )
    },
    names("previous_date", "previous prev"),
    Names { cooling: "total_energy_cooling_period", ..names("period_date", "total_energy_period") },
    names("set_date_1 set_date_1_date", "consumption_at_set_date_1"),
    names("set_date_8 what_date", "consumption_at_set_date_8 what_date"),
    names("last_month_date last_month_measure_date", "last_month_total last_month_energy_consumption"),
    names("due_17_date due_date_17", "due_17_date due_date_17"),
];
/// Its `target_m3` is the use in a month.
const WITHOUT_DUE_VALUE: &str = "mkradio3a";
/// Techem's meters send every day's end, also on the first of a month.
const OF_TECHEM: [&str; 2] = ["vario", "mkradio"];
/// Zenner's mark of an empty storage, which wmbusmeters reads as 80,000 m³; mL.
const EMPTY: i64 = 80_000_000_000;
/// The year that wmbusmeters writes for "every year".
const EVERY_YEAR: u16 = 2127;

/// The counters of one date.
pub(super) struct Set {
    date: Option<TimePoint>,
    /// When they were true, if the date tells.
    pub(super) moment: Option<CivilTime>,
    pub(super) counters: Vec<(Target, Fixed)>,
}

impl Set {
    pub(super) fn add_as_due(&self, reading: &mut Reading) {
        let extra = |(target, fixed): &(Target, Fixed)| Some(Extra { quantity: due_of(*target)?, value: fixed.value });
        reading.extras.extend(self.counters.iter().filter_map(extra));
        // The fields do not tell the storage number, which mostly is 1.
        reading.due = Some(DueDate { storage: 1, date: self.date });
    }
}

/// The quantity that a counter has at the due date.
pub(super) const fn due_of(target: Target) -> Option<ExtraQuantity> {
    match target {
        Target::Meter(Quantity::Energy) => Some(ExtraQuantity::DueEnergy),
        Target::Meter(Quantity::CoolingEnergy) => Some(ExtraQuantity::DueCoolingEnergy),
        Target::Meter(Quantity::Volume) => Some(ExtraQuantity::DueVolume),
        Target::Extra(ExtraQuantity::AllocatorUnits) => Some(ExtraQuantity::DueAllocatorUnits),
        _ => None,
    }
}

/// Each set that has a counter of these `rules` and no invalid date, that of the due date first.
pub(super) fn sets(fields: &Fields<'_>, rules: &[&Rule]) -> Vec<Set> {
    NAMES.iter().filter(|_| fields.driver != WITHOUT_DUE_VALUE).filter_map(|names| set(names, fields, rules)).collect()
}

fn set(names: &Names, fields: &Fields<'_>, rules: &[&Rule]) -> Option<Set> {
    let counters = counters(names, fields, rules);
    let date = match names.dates.split(' ').find_map(|name| fields.members.get(name)) {
        Some(text) => Some(date(json_text::unquoted(text.get())?)?),
        None => None,
    };
    // A due date of every year does not tell whether it has come: until then its values are zero.
    let is_yearly = date.is_some_and(|date| date.year.is_none());
    let has_come = counters.iter().any(|(_, fixed)| !is_yearly || fixed.value != 0);
    let is_techem = OF_TECHEM.iter().any(|family| fields.driver.starts_with(family));
    has_come.then(|| Set { date, moment: date.and_then(|date| moment(date, is_techem)), counters })
}

/// None is negative: that is another way to say "empty".
fn counters(names: &Names, fields: &Fields<'_>, rules: &[&Rule]) -> Vec<(Target, Fixed)> {
    let counts_heat = rules.iter().any(|(target, ..)| *target == Target::Meter(Quantity::Energy));
    let mut counters = Vec::new();
    for (target, _, units) in rules.iter().filter(|(target, ..)| due_of(*target).is_some()) {
        let is_cooling = counts_heat && *target == Target::Meter(Quantity::CoolingEnergy);
        let first = given(&fields.members, if is_cooling { names.cooling } else { names.stems }, units).next();
        let fixed =
            first.and_then(|(text, exponent, unit)| target.fixed(json_text::number(text)?.scaled(exponent, unit)));
        counters.extend(fixed.filter(|fixed| fixed.value >= 0 && fixed.value != EMPTY).map(|fixed| (*target, fixed)));
    }
    counters.dedup();
    counters
}

/// Of `2025-12-31` or `2025-12-31 23:59`. An empty date comes as one that does not exist, or as one of 1999 or 2128.
fn date(text: &str) -> Option<TimePoint> {
    let whole = format!("{text}{}", "0000-00-00 00:00:00".get(text.len()..)?);
    let Time::Local(time) = Time::parse(&whole)? else { return None };
    let year = match time.year {
        2000..2100 => Some(time.year),
        EVERY_YEAR => None,
        _ => return None,
    };
    let day =
        TimePoint { parts: Parts::Date, year, month: Some(time.month), day: Some(time.day), ..TimePoint::default() };
    let timed = TimePoint { parts: Parts::DateTime, hour: Some(time.hour), minute: Some(time.minute), ..day };
    Some(if text.contains(':') { timed } else { day })
}

/// As in a telegram, a date alone names the end of its day, and the first of a month its beginning.
fn moment(date: TimePoint, is_techem: bool) -> Option<CivilTime> {
    let time = TimePoint { hour: date.hour.or(Some(0)), minute: date.minute.or(Some(0)), ..date }.civil()?;
    let is_end = match date.parts {
        Parts::Date => is_techem || time.day != 1,
        _ => time.hour == 23 && time.minute == 59,
    };
    if is_end { time.day_end() } else { Some(time) }
}
