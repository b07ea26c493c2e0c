//! The reading in the readout of a heat meter.

use super::data_set::DataSet;
use super::message::{self, Message};
use crate::decoded::Decoded;
use crate::main_register::ENERGIES;
use crate::optical::Registers;
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{CivilTime, Dialect, Quality, Quantity};

/// By M-Bus, an Ultraheat sends its operating hours as on time.
const STORED: [(&str, Quantity); 3] =
    [("6.8", Quantity::Energy), ("6.26", Quantity::Volume), ("6.31", Quantity::OnTime)];
const CLOCK: &str = "9.36";
const ERRORS: [&str; 2] = ["F", "F.F"];
/// The serial number; failing that, a number that the owner has given.
const IDENTITIES: [&str; 3] = ["9.20", "0.0", "9.21"];
/// Each with the codes below it, such as 6.36.1: maximum power, hours with a fault, maximum flow, measuring period, dates, the
/// maker's settings, maximum temperatures, bus addresses, display, pulse outputs, place and size of the flow sensor, hours with
/// flow, pulse values.
#[rustfmt::skip]
const SKIPPED: [&str; 19] = [
    "6.6", "6.32", "6.33", "6.35", "6.36",
    "9.0", "9.1", "9.2", "9.4", "9.6", "9.7", "9.17", "9.18", "9.19", "9.22", "9.24", "9.25", "9.31", "9.34",
];

/// Decodes a readout; or says why it cannot.
pub(crate) fn of_stored(raw: &[u8]) -> Result<Decoded, String> {
    let (Message::Readout(readout), _) = message::parse(raw).map_err(|fault| fault.to_string())? else {
        return Err("no EN 61107 readout".to_owned());
    };
    let mut registers = Registers::default();
    readout.data_sets.iter().for_each(|data_set| store(data_set, &mut registers));
    let number = |code: &str| readout.data_sets.iter().find(|data_set| data_set.code == code && !data_set.is_blank());
    let identity = IDENTITIES.into_iter().find_map(number);
    registers.identity = identity.map(|data_set| identity_of(&data_set.content)).unwrap_or_default();
    Ok(registers.finish(Dialect::En61107, ENERGIES, raw))
}

fn quantity(code: &str) -> Option<Quantity> {
    STORED.iter().find(|(stored, _)| *stored == code).map(|(_, quantity)| *quantity)
}

fn store(data_set: &DataSet, registers: &mut Registers) {
    let code = data_set.code.as_str();
    if let Some(quantity) = quantity(code) {
        registers.put(quantity, data_set.amount());
    } else if ERRORS.contains(&code) {
        store_error(&data_set.content, registers);
    } else if code == CLOCK && !data_set.content.is_empty() {
        registers.meter_time = clock(&data_set.content);
        if registers.meter_time.is_none() {
            registers.doubt(Quality::CLOCK_OFF);
        }
    } else if !is_skipped(code) && !data_set.is_blank() {
        registers.leave_unread(data_set.to_string());
    }
}

fn is_skipped(code: &str) -> bool {
    let is_of_due_date = code.contains(['*', '&']);
    let is_below =
        |skipped: &&str| code.strip_prefix(skipped).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'));
    is_of_due_date || IDENTITIES.contains(&code) || SKIPPED.iter().any(is_below)
}

/// Whatever is not zero is an error, also a list of several, which is no number.
fn store_error(content: &str, registers: &mut Registers) {
    if let Ok(number) = content.parse::<u32>() {
        registers.put(Quantity::ErrorFlags, Some(Amount::whole(number.into(), Unit::Plain)));
    }
    if content.bytes().any(|byte| byte != b'0') {
        registers.doubt(Quality::METER_ERROR);
    }
}

/// A number has eight digits or more, as on the meter's plate.
fn identity_of(content: &str) -> String {
    const CHARACTERS_MAX: usize = 32;
    let number = content.trim().parse::<u64>();
    number.map_or_else(|_| content.trim().chars().take(CHARACTERS_MAX).collect(), |number| format!("{number:08}"))
}

/// Of `2026-11-01&23:59:00`.
fn clock(content: &str) -> Option<CivilTime> {
    let mut parts = content.split(['-', '&', ':']);
    let year = parts.next()?.parse().ok()?;
    let rest: Vec<u8> = parts.map(|part| part.parse().ok()).collect::<Option<_>>()?;
    let ([month, day, hour, minute] | [month, day, hour, minute, _]) = *rest.as_slice() else { return None };
    let second = rest.get(4).copied().unwrap_or(0);
    Some(CivilTime { year, month, day, hour, minute, second }).filter(CivilTime::is_possible)
}
