//! The registers E8 and E9 of Kamstrup's heat meters, which sum volume times temperature. Their rise over that of the volume is a mean
//! temperature.
//!
//! They have no unit of their own: one step is 100 °C times the step of the volume register.

use super::header::{self, Header};
use super::record::{Place, Record};
use super::value::Value;
use super::vif::{Extension, Meaning};
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{Extra, ExtraQuantity};

const REGISTERS: [(u8, ExtraQuantity); 2] =
    [(0x07, ExtraQuantity::SupplyTempVolume), (0x08, ExtraQuantity::ReturnTempVolume)];
/// From mL times hundreds of °C to L·°C.
const MILLILITRE_STEPS: i64 = 10;

pub(super) fn find(header: Option<Header>, records: &[&Record<'_>]) -> Vec<Extra> {
    let is_kamstrup = header.is_some_and(|header| header.manufacturer == header::manufacturer(*b"KAM"));
    let Some(step) = is_kamstrup.then(|| volume_step(records)).flatten() else { return Vec::new() };
    let register = |(code, quantity): (u8, ExtraQuantity)| {
        let is_it = |record: &&&Record<'_>| {
            record.meaning == Meaning::Other
                && record.place == Place::CURRENT
                && record.extension == Extension::NONE.with(code)
        };
        let Value::Number(count) = records.iter().find(is_it)?.value else { return None };
        let count = count.scaled(0, Unit::Plain).fixed()?.value;
        (count >= 0).then_some(Extra { quantity, value: count.checked_mul(step)? / MILLILITRE_STEPS })
    };
    REGISTERS.into_iter().filter_map(register).collect()
}

/// mL
fn volume_step(records: &[&Record<'_>]) -> Option<i64> {
    let Value::Number(volume) = records.iter().find(|record| record.is(Meaning::Volume, Place::CURRENT))?.value else {
        return None;
    };
    Some(Amount::decimal(1, volume.exponent(), volume.unit()).fixed()?.value)
}
