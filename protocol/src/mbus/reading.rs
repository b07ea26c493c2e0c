//! Records to a reading, as a profile says.
//!
//! ```text
//!   Payload, Payload ..  +  Profile  -->  measurements, clock, valve, doubts
//! ```
//!
//! Only the records of the columns become values; dated earlier ones become history. Any other register is a doubt.

use super::column::Medium;
use super::history;
use super::payload::Payload;
use super::profile::{Profile, Valve};
use super::record::{Place, Record};
use super::unread;
use super::value::Value;
use super::vif::Meaning;
use crate::decoded::Decoded;
use crate::gather::Gathering;
use crate::main_register;
use crate::meter::{CivilTime, Quality, Quantity, Reading, ValveState};

/// The reading in the telegrams of one answer; `asked` stands for the identity where the meter gave none.
pub(crate) fn assemble(telegrams: &[Payload<'_>], profile: &Profile, asked: String, raw: Vec<u8>) -> Decoded {
    let mut records: Vec<&Record<'_>> =
        Vec::with_capacity(telegrams.iter().map(|telegram| telegram.records.len()).sum());
    records.extend(telegrams.iter().flat_map(|telegram| &telegram.records));
    let mut gathering = Gathering::default();
    telegrams.iter().for_each(|telegram| gathering.doubt(telegram.status.quality()));
    let header = telegrams.iter().find_map(|telegram| telegram.header);
    let (medium, columns) = (Medium::of(header), profile.columns_for(header, &records));
    for column in &columns {
        column.records(telegrams).for_each(|record| column.gather(record, &mut gathering));
    }
    let unread = unread::registers(telegrams, &columns, &profile.skips);
    if !unread.is_empty() {
        gathering.doubt(Quality::UNREAD_REGISTER);
    }
    let meter_time = clock(&records, &mut gathering);
    let valve = profile.valve.as_ref().and_then(|valve| valve_state(&records, valve));
    let identity = telegrams.iter().find_map(Payload::identity).unwrap_or(asked);
    let history = history::frozen(&records, &columns, profile.set_day);
    let shape = gathering.shape(&profile.name);
    let (measurements, quality) = gathering.finish();
    let is_valve =
        medium == Medium::Other && profile.valve.as_ref().is_some_and(|valve| valve_record(&records, valve).is_some());
    let reads = |quantity| columns.iter().any(|column| column.quantity == quantity);
    let lacks_main_register = !is_valve && main_register::is_missing(expected(medium), reads, &measurements);
    let profile = profile.name.clone();
    let reading = Reading {
        identity,
        profile,
        measurements,
        meter_time,
        valve,
        valve_percent: None,
        quality,
        shape,
        history,
        raw,
        lacks_main_register,
    };
    Decoded { reading, unread }
}

/// One of these is the main register. A device of another medium may be a sensor.
const fn expected(medium: Medium) -> &'static [Quantity] {
    use Quantity::{CoolingEnergy, Energy, Flow, Power, ReturnTemp, SupplyTemp, Volume};
    match medium {
        Medium::Heat | Medium::Electricity => &[Energy],
        Medium::Cooling | Medium::Combined => main_register::ENERGIES,
        Medium::Fluid => &[Volume],
        Medium::Other => &[Energy, CoolingEnergy, Volume, Power, Flow, SupplyTemp, ReturnTemp],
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
