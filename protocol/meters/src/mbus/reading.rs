//! Records to a reading, as a profile says. They mean the same by wire, by radio and over LoRaWAN.
//!
//! ```text
//!   Payload, Payload ..  +  Profile  -->  measurements, extras, due values, clock, valve, doubts
//! ```
//!
//! The records of the columns become values, and so do those of allocators and room sensors; dated earlier ones become history.
//! Any other register is a doubt.

use super::column::{Column, Medium};
use super::payload::Payload;
use super::profile::{Profile, Valve};
use super::record::{Place, Record};
use super::skip::{self, Skip};
use super::value::Value;
use super::vif::Meaning;
use super::{due, equal_records, error_word, history, room, unread};
use crate::decoded::Decoded;
use crate::gather::Gathering;
use crate::main_register;
use metering_model::meter::{CivilTime, ExtraQuantity, Frozen, Measurement, Quality, Quantity, Reading, ValveState};

/// The current values in the telegrams of one answer. The identity is empty where they have none, and so are the raw bytes.
pub(super) fn assemble(telegrams: &[Payload<'_>], profile: &Profile) -> Decoded {
    let telegrams = &*skip::applied(telegrams, &profile.skips);
    let mut records: Vec<&Record<'_>> =
        Vec::with_capacity(telegrams.iter().map(|telegram| telegram.records.len()).sum());
    records.extend(telegrams.iter().flat_map(|telegram| &telegram.records));
    let header = telegrams.iter().find_map(|telegram| telegram.header);
    let medium = Medium::of(header);
    let columns = profile.columns_for(header, &records);
    let mut gathering = gathered(telegrams, &records, &columns);
    let meter_time = clock(&records, &mut gathering);
    let shape = gathering.shape(&profile.name);
    let (measurements, quality) = gathering.finish();
    let is_valve =
        medium == Medium::Other && profile.valve.as_ref().is_some_and(|valve| valve_record(&records, valve).is_some());
    let reads = |quantity| columns.iter().any(|column| column.quantity == quantity);
    let lacks_main_register = !is_valve && main_register::is_missing(expected(medium), reads, &measurements);
    let mut reading = Reading {
        identity: telegrams.iter().find_map(Payload::identity).unwrap_or_default(),
        profile: profile.name.clone(),
        measurements,
        extras: Vec::new(),
        points: Vec::new(),
        due: None,
        meter_time,
        valve: profile.valve.as_ref().and_then(|valve| valve_state(&records, valve)),
        valve_percent: None,
        quality,
        shape,
        history: history::frozen(&records, &columns, profile.set_day),
        raw: Vec::new(),
        lacks_main_register,
    };
    room::add(&mut reading, medium, &records, &columns);
    let word = error_word::flag(&mut reading, header, &records, profile.errors);
    if reads(Quantity::ErrorFlags) && reading.value(Quantity::ErrorFlags).is_none() {
        reading.measurements.extend(word.map(|value| Measurement { quantity: Quantity::ErrorFlags, value }));
    }
    if let Some((date, values)) = due::find(&records, &columns, profile.due) {
        reading.due = Some(date);
        reading.extras.extend(values);
    }
    reading.extras.extend(super::temperature_sums::find(header, &records));
    if reading.lacks_main_register && has_counter_during_error(&records, &columns) {
        reading.quality = reading.quality.with(Quality::METER_ERROR);
    }
    let ambiguous = equal_records::flag(&mut reading, telegrams, &columns, &profile.skips);
    let units = reading.extra(ExtraQuantity::AllocatorUnits);
    let mut unread = unread::registers(telegrams, &columns, &profile.skips, units, &ambiguous);
    if !unread.is_empty() {
        reading.quality = reading.quality.with(Quality::UNREAD_REGISTER);
    }
    unread.extend(ambiguous.iter().map(|it| Skip::of_one(it, telegrams.len()).with_value(it.record)));
    Decoded { reading, unread }
}

/// Whether a counter comes as the value "during error state", which is one way to report an error.
fn has_counter_during_error(records: &[&Record<'_>], columns: &[Column]) -> bool {
    let mut counters = columns.iter().filter(|column| Frozen::COUNTERS.contains(&column.quantity));
    counters.any(|column| records.iter().any(|record| column.holds_during_error(record)))
}

/// The values of the columns, and the doubts of the headers. A value that comes only as that "during error state" is invalid.
fn gathered(telegrams: &[Payload<'_>], records: &[&Record<'_>], columns: &[Column]) -> Gathering {
    let mut gathering = Gathering::default();
    telegrams.iter().for_each(|telegram| gathering.doubt(telegram.status.quality()));
    for column in columns {
        column.records(telegrams).for_each(|record| column.gather(record, &mut gathering));
        if !gathering.has(column.quantity) && records.iter().any(|record| column.holds_during_error(record)) {
            gathering.doubt(Quality::INVALID_VALUE);
        }
    }
    gathering
}

/// One of these is the main register. A device of another medium may be a sensor.
const fn expected(medium: Medium) -> &'static [Quantity] {
    use Quantity::{CoolingEnergy, Energy, Flow, Power, ReturnTemp, SupplyTemp, Volume};
    match medium {
        Medium::Heat | Medium::Electricity => &[Energy],
        Medium::Cooling | Medium::Combined => main_register::ENERGIES,
        Medium::Fluid => &[Volume],
        Medium::Allocator | Medium::Other => &[Energy, CoolingEnergy, Volume, Power, Flow, SupplyTemp, ReturnTemp],
    }
}

/// The meter's clock is its current date with time; one that is invalid is a doubt, a time of day alone is none.
fn clock(records: &[&Record<'_>], gathering: &mut Gathering) -> Option<CivilTime> {
    let record = records.iter().find(|record| record.is(Meaning::DateTime, Place::CURRENT))?;
    let (time, is_whole) = match &record.value {
        Value::Time(point) => (point.civil(), point.is_whole()),
        Value::Invalid => (None, true),
        _ => (None, false),
    };
    if time.is_none() && is_whole {
        gathering.doubt(Quality::CLOCK_OFF);
    }
    time
}

fn valve_record<'r, 'a>(records: &[&'r Record<'a>], valve: &Valve) -> Option<&'r Record<'a>> {
    records.iter().copied().find(|record| record.is(valve.record, Place::CURRENT))
}

fn valve_state(records: &[&Record<'_>], valve: &Valve) -> Option<ValveState> {
    match &valve_record(records, valve)?.value {
        Value::Number(amount) => valve.state(amount.fixed()?.value),
        _ => None,
    }
}
