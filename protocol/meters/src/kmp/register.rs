//! The registers in the data of the command GetRegister.
//!
//! ```text
//!   request   count | id id | ..
//!   reply     id id unit length exponent value.. | ..        a register that the meter lacks is left out
//!
//!   exponent  bit 7: the value is negative, bit 6: the exponent is, bits 5 to 0: the power of ten
//! ```

use std::fmt;

use crate::bytes::Cursor;
use metering_model::amount::{Amount, Unit};

/// The ids of the registers that hearth asks for.
#[allow(missing_docs, reason = "`name` says what each is")]
pub mod id {
    pub const HEAT_ENERGY: u16 = 60;
    pub const COOLING_ENERGY: u16 = 63;
    pub const VOLUME: u16 = 68;
    pub const FLOW: u16 = 74;
    pub const POWER: u16 = 80;
    pub const INLET_TEMP: u16 = 86;
    pub const OUTLET_TEMP: u16 = 87;
    pub const TEMP_DIFFERENCE: u16 = 89;
    pub const INFO_CODE: u16 = 99;
    pub const INFO_BITS: u16 = 369;
    pub const SERIAL_NUMBER: u16 = 1001;
    pub const TIME: u16 = 1002;
    pub const DATE: u16 = 1003;
    pub const HOURS: u16 = 1004;

    /// What a register holds; `None` for one that is not asked for.
    pub const fn name(id: u16) -> Option<&'static str> {
        Some(match id {
            HEAT_ENERGY => "heat energy E1",
            COOLING_ENERGY => "cooling energy E3",
            VOLUME => "volume V1",
            FLOW => "flow V1",
            POWER => "power",
            INLET_TEMP => "temperature t1",
            OUTLET_TEMP => "temperature t2",
            TEMP_DIFFERENCE => "difference t1-t2",
            INFO_CODE => "info code",
            INFO_BITS => "info bits",
            SERIAL_NUMBER => "serial number",
            TIME => "time",
            DATE => "date",
            HOURS => "hour counter",
            _ => return None,
        })
    }
}

/// Bytes of a register before its value.
pub const HEAD_BYTES: usize = 5;

/// One register of a reply.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Register {
    /// Which one.
    pub id: u16,
    /// The code of its unit.
    pub unit: u8,
    /// Both signs, and the power of ten.
    pub exponent: u8,
    /// The highest byte first.
    pub value: Vec<u8>,
}

impl Register {
    /// The value as a number without a unit; `None` if it has no bytes, or more than a number has.
    pub fn number(&self) -> Option<Amount> {
        let magnitude = self.whole()?;
        let power = i32::from(self.exponent & 0x3F);
        let mantissa = if self.exponent & 0x80 == 0 { magnitude } else { -magnitude };
        let exponent = if self.exponent & 0x40 == 0 { power } else { -power };
        Some(Amount::decimal(mantissa, exponent, Unit::Plain))
    }

    /// The bytes of the value as a whole number, as codes, dates and serial numbers are.
    pub fn whole(&self) -> Option<i64> {
        let next = |number: i64, byte: &u8| number.checked_mul(256)?.checked_add((*byte).into());
        self.value.iter().try_fold(0, next).filter(|_| !self.value.is_empty())
    }

    /// The value with its unit; `None` also if no quantity has such a unit.
    pub fn amount(&self) -> Option<Amount> {
        let (_, unit, exponent) = unit(self.unit)?;
        Some(self.number()?.scaled(exponent, unit))
    }

    /// The symbol of its unit, if a quantity has it.
    pub fn symbol(&self) -> Option<&'static str> {
        unit(self.unit).map(|(symbol, ..)| symbol)
    }
}

/// The value and its unit, as in `12.345 MWh`.
impl fmt::Display for Register {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.number() {
            Some(number) => f.write_str(&number.exact())?,
            None => f.write_str("no number")?,
        }
        self.symbol().map_or(Ok(()), |symbol| write!(f, " {symbol}"))
    }
}

/// The symbol of a unit's code, and ten to which power of which unit it is.
const fn unit(code: u8) -> Option<(&'static str, Unit, i32)> {
    Some(match code {
        1 => ("Wh", Unit::WattHour, 0),
        2 => ("kWh", Unit::WattHour, 3),
        3 => ("MWh", Unit::WattHour, 6),
        4 => ("GWh", Unit::WattHour, 9),
        5 => ("J", Unit::Joule, 0),
        6 => ("kJ", Unit::Joule, 3),
        7 => ("MJ", Unit::Joule, 6),
        8 => ("GJ", Unit::Joule, 9),
        9 => ("cal", Unit::Calorie, 0),
        10 => ("kcal", Unit::Calorie, 3),
        11 => ("Mcal", Unit::Calorie, 6),
        12 => ("Gcal", Unit::Calorie, 9),
        21 => ("W", Unit::Watt, 0),
        22 => ("kW", Unit::Watt, 3),
        23 => ("MW", Unit::Watt, 6),
        24 => ("GW", Unit::Watt, 9),
        37 => ("°C", Unit::Celsius, 0),
        38 => ("K", Unit::Kelvin, 0),
        39 => ("l", Unit::CubicMetre, -3),
        40 => ("m³", Unit::CubicMetre, 0),
        41 => ("l/h", Unit::CubicMetrePerHour, -3),
        42 => ("m³/h", Unit::CubicMetrePerHour, 0),
        46 => ("h", Unit::Hour, 0),
        55 => ("m³ x 10", Unit::CubicMetre, 1),
        57 => ("GJ x 10", Unit::Joule, 10),
        58 => ("min", Unit::Minute, 0),
        60 => ("s", Unit::Second, 0),
        62 => ("d", Unit::Day, 0),
        _ => return None,
    })
}

/// The data of a request for these registers.
pub fn request(ids: &[u16]) -> Vec<u8> {
    std::iter::once(ids.len() as u8).chain(ids.iter().flat_map(|id| id.to_be_bytes())).collect()
}

/// The ids in the data of a request; `None` if they are not as many as it says.
pub fn requested(data: &[u8]) -> Option<Vec<u16>> {
    let (count, ids) = data.split_first()?;
    let (pairs, rest) = ids.as_chunks();
    (pairs.len() == usize::from(*count) && rest.is_empty())
        .then(|| pairs.iter().copied().map(u16::from_be_bytes).collect())
}

/// The registers in the data of a reply; `None` if the last is cut off.
pub fn replied(data: &[u8]) -> Option<Vec<Register>> {
    let mut cursor = Cursor::new(data);
    let mut registers = Vec::new();
    while !cursor.rest().is_empty() {
        let [high, low, unit, length, exponent] = *cursor.take(HEAD_BYTES)? else { return None };
        let value = cursor.take(length.into())?.to_vec();
        registers.push(Register { id: u16::from_be_bytes([high, low]), unit, exponent, value });
    }
    Some(registers)
}
