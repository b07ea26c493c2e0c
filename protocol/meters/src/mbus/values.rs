//! The values of an answer or a message: its current ones, or else the newest that it has a date for.
//!
//! ```text
//!   42 6C  31.12.25   44 06  6900 kWh           the due date
//!   82 01 6C  02.11.26   84 01 06  8000 kWh     yesterday      -->  8000 kWh, measured at 2026-11-03 00:00
//! ```
//!
//! A date alone names the end of its day, as "31 December" does, unless the profile says otherwise. The first of a month names its
//! beginning, except at Techem, whose meters send every day's end.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use super::column::Medium;
use super::due::is_empty_marker;
use super::header::manufacturer;
use super::history::{self, is_date};
use super::load_profile;
use super::payload::Payload;
use super::profile::Profile;
use super::reading::assemble;
use super::record::Record;
use super::skip;
use super::vif::Meaning;
use crate::decoded::Values;
use metering_model::meter::{CivilTime, ExtraQuantity, Frozen, Measurement, Quality, Quantity, Reading, SetDay};

/// What `telegrams` mean, however they came.
pub(crate) fn of(telegrams: &[Payload<'_>], profile: &Profile) -> Values {
    let telegrams = &*skip::applied(telegrams, &profile.skips);
    let current = assemble(telegrams, profile);
    if !current.reading.lacks_main_register {
        return current.into();
    }
    newest_dated(telegrams, profile, &current.reading).unwrap_or_else(|| current.into())
}

/// A meter that sends a current register, even an invalid one, is not read by its dated values. Nor is an allocator by those of its
/// due date, at which it starts again from zero.
fn newest_dated(telegrams: &[Payload<'_>], profile: &Profile, now: &Reading) -> Option<Values> {
    let records: Vec<_> = telegrams.iter().flat_map(|telegram| &telegram.records).collect();
    if records.iter().any(|record| is_current_register(record)) {
        return None;
    }
    let set_day = profile.set_day.or_else(|| telegrams.iter().any(is_techems).then_some(SetDay::Ends));
    let restart = now.due.filter(|_| now.extra(ExtraQuantity::DueAllocatorUnits).is_some());
    let restart = restart.and_then(|due| moment(&records, due.storage, set_day, now.meter_time));
    let storages: BTreeSet<u64> = records.iter().filter(|it| is_date(it)).map(|it| it.place.storage).collect();
    let mut dated = Vec::new();
    for storage in storages {
        let Some(at) = moment(&records, storage, set_day, now.meter_time) else { continue };
        let is_value =
            |record: &&&Record<'_>| record.place.storage == storage && !is_date(record) && !is_empty_marker(record);
        dated.push((at, records.iter().filter(is_value).map(|record| **record).collect()));
        dated.extend(load_profile::end(&records, storage, at).map(|(at, record)| (at, vec![record])));
    }
    dated.sort_by_key(|(at, _)| Reverse(*at));
    dated.into_iter().take_while(|(at, _)| Some(*at) > restart).find_map(|(at, records)| {
        let mut decoded = assemble(&[as_current(telegrams, records)?], profile);
        is_sound(&decoded.reading).then(|| {
            keep(&mut decoded.reading, now);
            Values { decoded, measured_at: Some(at) }
        })
    })
}

/// Techem's radio modules name the water meter below them by its own maker, and by the version FE.
fn is_techems(telegram: &Payload<'_>) -> bool {
    telegram.header.is_some_and(|header| {
        let is_below_module = header.version == 0xFE && Medium::of(Some(header)) == Medium::Fluid;
        is_below_module || header.manufacturer == manufacturer(*b"TCH")
    })
}

fn is_current_register(record: &Record<'_>) -> bool {
    let is_register = matches!(record.meaning, Meaning::Energy | Meaning::Volume | Meaning::AllocatorUnits);
    is_register && record.place.storage == 0
}

/// When the values of a storage number were true. That is never after the meter's own `clock`.
fn moment(
    records: &[&Record<'_>],
    storage: u64,
    set_day: Option<SetDay>,
    clock: Option<CivilTime>,
) -> Option<CivilTime> {
    let by = |set_day| history::moment(records, history::at(storage), Some(set_day));
    let begins = by(SetDay::Begins)?;
    let ends = by(SetDay::Ends)?;
    let has_come = |at: &CivilTime| clock.is_none_or(|clock| *at <= clock);
    let at = match set_day {
        Some(SetDay::Begins) => begins,
        None if begins.day == 1 || !has_come(&ends) => begins,
        Some(SetDay::Ends) | None => ends,
    };
    Some(at).filter(has_come)
}

/// A telegram of the meter that sent `telegrams`, with `records` as its current ones.
fn as_current<'a>(telegrams: &[Payload<'a>], mut records: Vec<Record<'a>>) -> Option<Payload<'a>> {
    records.iter_mut().for_each(|record| record.place.storage = 0);
    Some(Payload { records, ..*telegrams.first()? })
}

/// Whether it has a register to bill by. A negative one is another way to say "empty".
fn is_sound(reading: &Reading) -> bool {
    let is_counter = |measurement: &&Measurement| Frozen::COUNTERS.contains(&measurement.quantity);
    let counters: Vec<_> = reading.measurements.iter().filter(is_counter).collect();
    let has_register = !counters.is_empty() || reading.extra(ExtraQuantity::AllocatorUnits).is_some();
    has_register && !reading.lacks_main_register && counters.iter().all(|counter| counter.value >= 0)
}

/// Gives the reading of an earlier moment what only the whole answer, which is read as `now`, tells.
fn keep(reading: &mut Reading, now: &Reading) {
    let is_due = |quantity| {
        use ExtraQuantity::{DueAllocatorUnits, DueCoolingEnergy, DueEnergy, DueVolume};
        matches!(quantity, DueEnergy | DueCoolingEnergy | DueVolume | DueAllocatorUnits)
    };
    reading.extras.extend(now.extras.iter().filter(|extra| is_due(extra.quantity)));
    reading.due = now.due;
    reading.meter_time = now.meter_time;
    reading.history.clone_from(&now.history);
    if reading.value(Quantity::ErrorFlags).is_none() {
        reading.measurements.extend(now.measurements.iter().filter(|one| one.quantity == Quantity::ErrorFlags));
    }
    let of_device = Quality::CLOCK_OFF.with(Quality::METER_ERROR).with(Quality::LOW_BATTERY);
    reading.quality = reading.quality.with(Quality(now.quality.0 & of_device.0));
}
