//! The reading in the replies of a KMP meter. A request among them is one that the meter did not answer.

use std::ops::RangeInclusive;

use super::frame::{self, Frame};
use super::register::{self, Register, id};
use crate::decoded::Decoded;
use crate::main_register::ENERGIES;
use crate::optical::Registers;
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{CivilTime, Dialect, Frozen, Quality, Quantity};

const STORED: [(u16, Quantity); 9] = [
    (id::HEAT_ENERGY, Quantity::Energy),
    (id::COOLING_ENERGY, Quantity::CoolingEnergy),
    (id::VOLUME, Quantity::Volume),
    (id::FLOW, Quantity::Flow),
    (id::POWER, Quantity::Power),
    (id::INLET_TEMP, Quantity::SupplyTemp),
    (id::OUTLET_TEMP, Quantity::ReturnTemp),
    (id::TEMP_DIFFERENCE, Quantity::TempDifference),
    // By M-Bus, a MULTICAL sends its hour counter as on time.
    (id::HOURS, Quantity::OnTime),
];
/// The maxima, minima and means of the year and the month, with their dates.
const SKIPPED: RangeInclusive<u16> = 123..=150;
/// Among the info bits.
const LOW_BATTERY: i64 = 1 << 1;

/// Decodes the frames of one dialogue; or says why it cannot.
pub(crate) fn of_stored(raw: &[u8]) -> Result<Decoded, String> {
    let frames: Vec<Frame> = frame::all(raw).map(|(_, frame)| frame).collect();
    let replies = frames.iter().filter(|frame| frame.is_from_meter && frame.command == frame::GET_REGISTER);
    let replies: Option<Vec<_>> = replies.map(|reply| register::replied(&reply.data)).collect();
    let replies = replies.ok_or("a register is cut off")?;
    if replies.is_empty() {
        return Err("no KMP reply with registers".to_owned());
    }
    let replied = replies.concat();
    let find = |id| replied.iter().find(|register| register.id == id);
    let whole = |id| find(id).and_then(Register::whole);

    let mut registers = Registers::default();
    for (number, reply) in replies.iter().enumerate() {
        registers.reply = number;
        reply.iter().for_each(|register| store(register, &mut registers));
    }
    store_errors(whole(id::INFO_BITS), whole(id::INFO_CODE), &mut registers);
    let serial_number =
        whole(id::SERIAL_NUMBER).or_else(|| frames.iter().find_map(Frame::serial_number).map(i64::from));
    registers.identity = serial_number.map(|number| format!("{number:08}")).unwrap_or_default();
    if let Some((date, time)) = whole(id::DATE).zip(whole(id::TIME)) {
        registers.meter_time = clock(date, time);
        if registers.meter_time.is_none() {
            registers.doubt(Quality::CLOCK_OFF);
        }
    }
    if frames.last().is_some_and(|frame| !frame.is_from_meter) {
        registers.doubt(Quality::INCOMPLETE);
    }
    let is_water_meter = find(id::HEAT_ENERGY).or(find(id::COOLING_ENERGY)).or(find(id::POWER)).is_none();
    let main = if is_water_meter { &Frozen::COUNTERS } else { ENERGIES };
    Ok(registers.finish(Dialect::Kmp, main, raw))
}

fn store(register: &Register, registers: &mut Registers) {
    if let Some((_, quantity)) = STORED.iter().find(|(id, _)| *id == register.id) {
        registers.put(*quantity, register.amount());
    } else if id::name(register.id).is_none() && !SKIPPED.contains(&register.id) {
        registers.leave_unread(format!("register {}: {register}", register.id));
    }
}

/// Newer models have info bits, older ones an info code whose bits mean other things.
fn store_errors(bits: Option<i64>, code: Option<i64>, registers: &mut Registers) {
    let (flags, low_battery) = match (bits, code) {
        (Some(bits @ 1..), _) | (Some(bits), None) => (bits, bits & LOW_BATTERY),
        (_, Some(code)) => (code, 0),
        _ => return,
    };
    registers.put(Quantity::ErrorFlags, Some(Amount::whole(flags.into(), Unit::Plain)));
    if low_battery != 0 {
        registers.doubt(Quality::LOW_BATTERY);
    }
    if flags != low_battery {
        registers.doubt(Quality::METER_ERROR);
    }
}

/// Of the decimal numbers YYMMDD and hhmmss.
fn clock(date: i64, time: i64) -> Option<CivilTime> {
    let pairs =
        |number: i64| Some([u8::try_from(number / 10_000).ok()?, (number / 100 % 100) as u8, (number % 100) as u8]);
    let [year, month, day] = pairs(date)?;
    let [hour, minute, second] = pairs(time)?;
    Some(CivilTime { year: 2000 + u16::from(year), month, day, hour, minute, second }).filter(CivilTime::is_possible)
}
