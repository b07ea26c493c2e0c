//! The Qalcosonic E3 and E4. Energies are kWh, and volumes litres.
//!
//! ```text
//!   registers    heat cooling? volume
//!   logged       registers | power(3) flow(3) supply(2) return(2)
//!
//!   basic        clock status | registers, 4 times, or 3 times with cooling | period         41 or 45 bytes
//!   basic LT     clock status | logged | operating time | period                             31 or 35
//!   nordic       clock | time logged | time logged; with cooling only one                    48 or 30
//! ```
//!
//! Power and flow are not read: published codecs disagree on whether they are binary or BCD.

use super::{LITRE, LOG_AGES, Message, Numbers, PERIODS};
use crate::decoded::Values;
use crate::lorawan::refusal::Refusal;
use metering_model::meter::Quantity;

/// Joules in a kWh.
const KWH: i64 = 3_600_000;
/// The registers in their order, each with its step in the fixed unit.
type Registers = &'static [(Quantity, i64)];
const HEAT: Registers = &[(Quantity::Energy, KWH), (Quantity::Volume, LITRE)];
const COMBINED: Registers = &[(Quantity::Energy, KWH), (Quantity::CoolingEnergy, KWH), (Quantity::Volume, LITRE)];
/// Bytes of power and flow.
const RATES: usize = 6;

pub(in crate::lorawan) fn read(profile: &str, payload: &[u8]) -> Result<Values, Refusal> {
    let numbers = Numbers(payload);
    let message = match payload.len() {
        41 => basic(numbers, HEAT, 4),
        45 => basic(numbers, COMBINED, 3),
        31 => basic_lt(numbers, HEAT),
        35 => basic_lt(numbers, COMBINED),
        48 => nordic_pair(numbers),
        30 => nordic(numbers, 4, COMBINED),
        length => Err(Refusal::Length(length, vec![30, 31, 35, 41, 45, 48])),
    };
    Ok(message?.finish(profile))
}

fn counters(numbers: Numbers<'_>, at: usize, registers: Registers) -> Vec<(Quantity, i64)> {
    let places = (at..).step_by(4);
    registers.iter().zip(places).map(|((quantity, step), at)| (*quantity, numbers.long(at) * step)).collect()
}

fn logged(numbers: Numbers<'_>, at: usize, registers: Registers) -> Vec<(Quantity, i64)> {
    let temperatures = at + 4 * registers.len() + RATES;
    let mut values = counters(numbers, at, registers);
    values.push((Quantity::SupplyTemp, numbers.temperature(temperatures)));
    values.push((Quantity::ReturnTemp, numbers.temperature(temperatures + 2)));
    values
}

/// The period of the log, with which the payload ends.
fn period(numbers: Numbers<'_>) -> Result<i64, Refusal> {
    let period = numbers.long(numbers.0.len() - 4);
    if PERIODS.contains(&period) { Ok(period) } else { Err(Refusal::Corrupt("its log has no period")) }
}

fn basic(numbers: Numbers<'_>, registers: Registers, times: usize) -> Result<Message, Refusal> {
    period(numbers)?;
    let step = 4 * registers.len();
    if !(5..5 + step).step_by(4).all(|at| numbers.is_descending(at, step, times)) {
        return Err(Refusal::Corrupt("its registers do not continue its log"));
    }
    let values = counters(numbers, 5, registers);
    Ok(Message { clock: numbers.long(0), status: Some(numbers.status(4)), values, ..Message::default() })
}

fn basic_lt(numbers: Numbers<'_>, registers: Registers) -> Result<Message, Refusal> {
    let clock = numbers.long(0);
    let logged_at = Some(clock - clock % period(numbers)?);
    let mut values = logged(numbers, 5, registers);
    values.push((Quantity::OperatingTime, numbers.long(numbers.0.len() - 8)));
    Ok(Message { clock, logged_at, status: Some(numbers.status(4)), values, ..Message::default() })
}

/// The entry of the log that begins `at`.
fn nordic(numbers: Numbers<'_>, at: usize, registers: Registers) -> Result<Message, Refusal> {
    let clock = numbers.long(0);
    let time = numbers.long(at);
    if !LOG_AGES.contains(&(clock - time)) {
        return Err(Refusal::Corrupt("the time of its log does not fit its clock"));
    }
    Ok(Message { clock, logged_at: Some(time), values: logged(numbers, at + 4, registers), ..Message::default() })
}

/// The newer of two entries.
fn nordic_pair(numbers: Numbers<'_>) -> Result<Message, Refusal> {
    let mut entries = [4, 26];
    entries.sort_by_key(|at| numbers.long(*at));
    let [older, newer] = entries;
    let has_grown = |offset| numbers.long(older + offset) <= numbers.long(newer + offset);
    if !(has_grown(4) && has_grown(8)) {
        return Err(Refusal::Corrupt("its registers do not continue its log"));
    }
    nordic(numbers, newer, HEAT)
}
