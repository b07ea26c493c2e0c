//! A reading as a spool record has it.

use api_messages::peer::{SpooledReading, SpooledValue};
use meter_protocols::decoded::Values;
use metering_model::meter::{ExtraQuantity, Reading, ValveState};

pub fn spooled(reading: &Reading) -> SpooledReading {
    let measured =
        reading.measurements.iter().map(|it| SpooledValue { quantity: it.quantity.number(), value: it.value });
    let extra = |(extra, quantity)| Some(SpooledValue { quantity, value: reading.extra(extra)? });
    SpooledReading {
        values: measured.chain(ExtraQuantity::numbered().filter_map(extra)).collect(),
        points: reading.points.iter().cloned().map(Into::into).collect(),
        due_date: reading.due.and_then(|due| due.date).map(|date| date.to_string()).unwrap_or_default(),
        meter_time: reading.meter_time.map(|time| time.to_string()).unwrap_or_default(),
        valve: valve_number(reading.valve),
        quality: reading.quality.0,
        raw: reading.raw.clone(),
        identity: reading.identity.clone(),
        shape: reading.shape.0,
        ..SpooledReading::default()
    }
}

/// The same of a pushed message.
pub fn spooled_values(values: &Values) -> SpooledReading {
    spooled(&values.decoded.reading)
}

/// 0 where the meter names no valve, or no position of it.
const fn valve_number(valve: Option<ValveState>) -> u32 {
    match valve {
        None | Some(ValveState::Moving) => 0,
        Some(ValveState::Open) => 1,
        Some(ValveState::Closed) => 2,
        Some(ValveState::Fault) => 3,
    }
}
