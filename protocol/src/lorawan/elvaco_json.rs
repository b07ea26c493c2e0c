//! The JSON format of Elvaco's CMi41xx modules: `{"E":12345.678,"U":"MWh","ID":87654321}`.

use serde_json::Value;

use super::Refusal;
use crate::amount::{Amount, Unit};
use crate::found::Found;
use crate::meter::Quantity;

/// So many decimal digits come out of a double as they went in.
const EXACT: i64 = 10_i64.pow(15);

pub(super) fn read(text: &[u8], found: &mut Found) -> Result<(), Refusal> {
    let json: Value = serde_json::from_slice(text).map_err(|_| Refusal::Json("JSON text"))?;
    let (exponent, unit) = json.get("U").and_then(Value::as_str).and_then(unit).ok_or(Refusal::Json("unit U"))?;
    let (digits, places) = json.get("E").and_then(decimal).ok_or(Refusal::Json("energy E"))?;
    let id = json.get("ID").and_then(Value::as_u64).ok_or(Refusal::Json("meter id ID"))?;
    found.put(Quantity::Energy, Amount::decimal(digits, exponent - places, unit));
    found.id = format!("{id:08}");
    Ok(())
}

/// The power of ten of the prefix, and the unit.
fn unit(name: &str) -> Option<(i32, Unit)> {
    let units = [("Wh", Unit::WattHour), ("J", Unit::Joule), ("Cal", Unit::Calorie)];
    let (prefix, unit) = units.into_iter().find_map(|(end, unit)| Some((name.strip_suffix(end)?, unit)))?;
    (0..)
        .step_by(3)
        .zip(["", "k", "M", "G"])
        .find_map(|(exponent, known)| (known == prefix).then_some((exponent, unit)))
}

/// The digits of a number, and how many of them are behind the point.
fn decimal(number: &Value) -> Option<(i64, i32)> {
    let text = number.as_f64()?.to_string();
    let (whole, fraction) = text.split_once('.').unwrap_or((&text, ""));
    let digits = format!("{whole}{fraction}").parse().ok().filter(|digits| (0..EXACT).contains(digits))?;
    Some((digits, fraction.len().try_into().ok()?))
}
