//! A reading as a spool record has it.

use protocol::api::peer::{SpooledReading, SpooledValue};
use protocol::meter::{Quantity, Reading, ValveState};
use protocol::wmbus::{ExtraQuantity, Values};

pub fn spooled(reading: &Reading) -> SpooledReading {
    let number =
        |wanted| Quantity::ALL.iter().zip(1..).find(|(quantity, _)| **quantity == wanted).map_or(0, |(_, n)| n);
    let values = reading.measurements.iter();
    SpooledReading {
        values: values.map(|m| SpooledValue { quantity: number(m.quantity), value: m.value }).collect(),
        meter_time: reading.meter_time.map(|time| time.to_string()).unwrap_or_default(),
        valve: valve_number(reading.valve),
        quality: reading.quality.0,
        raw: reading.raw.clone(),
        identity: reading.identity.clone(),
        shape: reading.shape.0,
        ..SpooledReading::default()
    }
}

/// With the values that only allocators, room sensors, valves and due dates have.
pub fn spooled_values(values: &Values) -> SpooledReading {
    let mut reading = spooled(&values.decoded.reading);
    let extra = |(extra, quantity)| Some(SpooledValue { quantity, value: values.extra(extra)? });
    reading.values.extend(ExtraQuantity::numbered().filter_map(extra));
    reading.due_date = values.due.and_then(|due| due.date).map(|date| date.to_string()).unwrap_or_default();
    reading
}

/// 0 where the meter names no valve.
const fn valve_number(valve: Option<ValveState>) -> u32 {
    match valve {
        None => 0,
        Some(ValveState::Open) => 1,
        Some(ValveState::Closed) => 2,
        Some(ValveState::Fault) => 3,
    }
}
