//! The JSON format of Elvaco's CMi41xx modules: `{"E":12345.678,"U":"MWh","ID":87654321}`. Numbers may stand in quotes.

use super::Refusal;
use crate::decoded::Values;
use crate::found::Found;
use crate::json_text::{self, unquoted};
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{Quality, Quantity};

/// No register has more digits.
const MOST_DIGITS: usize = 15;
const MEMBERS: [&str; 3] = ["E", "U", "ID"];

pub(super) fn read(profile: &str, text: &[u8]) -> Result<Values, Refusal> {
    let members = str::from_utf8(text).ok().and_then(|text| json_text::members(text).ok());
    let members = members.ok_or(Refusal::Json("JSON text"))?;
    let member = |name: &str| members.get(name).map(|json| unquoted(json.get()).unwrap_or(json.get()));
    let (exponent, unit) = member("U").and_then(unit).ok_or(Refusal::Json("unit U"))?;
    let energy = member("E").and_then(register).ok_or(Refusal::Json("energy E"))?;
    let id: u64 = member("ID").and_then(|id| id.parse().ok()).ok_or(Refusal::Json("meter id ID"))?;
    let others = members.iter().filter(|(name, _)| !MEMBERS.contains(&name.as_str()));
    let numbers = others.filter(|(_, json)| json_text::number(json.get()).is_some_and(|number| !number.is_zero()));
    let unread: Vec<_> = numbers.map(|(name, json)| format!("{name:?} {json}")).collect();

    let mut found = Found::default();
    found.put(Quantity::Energy, energy.scaled(exponent, unit));
    found.id = format!("{id:08}");
    if !unread.is_empty() {
        found.doubt(Quality::UNREAD_REGISTER);
    }
    let mut values = found.finish(profile, |quantity| quantity == Quantity::Energy);
    values.decoded.unread = unread;
    Ok(values)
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

/// A number as a display shows it, without a sign or an exponent.
fn register(text: &str) -> Option<Amount> {
    let digits = text.bytes().filter(|sign| *sign != b'.');
    let is_plain = digits.clone().all(|sign| sign.is_ascii_digit()) && digits.count() <= MOST_DIGITS;
    json_text::number(text).filter(|_| is_plain)
}
