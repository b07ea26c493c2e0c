//! What stands under an identifier: data in standard order, both ways, and in any other layout.
//!
//! ```text
//!   bytes in some layout --layout--> bytes in standard order --Body::decode--> Heat | Water | Total | Prices
//!
//!   Heat     settled 4+u | energy 4+u | power 4+u | flow 4+u | volume 4+u | supply 3 | return 3 | hours 3 | clock 7 | status 2
//!            xxxxxx.xx                              xxxx.xxxx  xxxxxx.xx    xxxx.xx
//!   Water    volume 4+u | volume at the settlement day 4+u | clock 7 | status 2          xxxxxx.xx
//!   Total    value 4+u                                                                   xxxxxx.xx
//!   Prices   price 1 3 | up to 3 | price 2 3 | up to 3 | price 3 3                       prices xxxx.xx, amounts whole
//! ```
//!
//! What is not decimal, or has a unit of another dimension, is an error, never a value.

use super::digits::{self, BodyFault};
use super::layout::{Layout, Part, add_offset};
use crate::bytes::Cursor;
use metering_model::amount::{Amount, Dimension, Unit};
use metering_model::meter::CivilTime;

pub use super::digits::Shown;
pub use super::status::Status;

/// Decimals of energy, power, volume and temperatures (xxxxxx.xx).
pub const DECIMALS: i32 = 2;
/// Decimals of the flow (xxxx.xxxx).
pub const FLOW_DECIMALS: i32 = 4;

/// The hottest water a heat meter is made for, hundredths of a degree.
const HOTTEST: u32 = 20_000;

/// Data under an identifier.
pub trait Body: Copy + PartialEq {
    /// Their parts in order.
    const SHAPE: &'static [Part];

    /// Whether data without a clock that tells their layout are taken for the standard's.
    const DEFAULTS_TO_STANDARD: bool = false;

    /// The bytes in standard order.
    fn encode(&self) -> Vec<u8>;

    /// The data in bytes of standard order.
    fn decode(bytes: &[u8]) -> Result<Self, BodyFault>;

    /// The meter's clock, where the data have one.
    fn clock(&self) -> Option<CivilTime> {
        None
    }

    /// Whether no value is beyond what such a meter is made for.
    fn is_plausible(&self) -> bool {
        true
    }
}

/// How many bytes data of this kind have.
pub(crate) fn length<B: Body>() -> usize {
    B::SHAPE.iter().map(|part| part.length()).sum()
}

/// The data in a layout, with the offset of E; `None` for D, which is a maker's.
pub fn write<B: Body>(body: &B, layout: Layout) -> Option<Vec<u8>> {
    let arranged = layout.lay_out(&body.encode(), B::SHAPE)?;
    match layout {
        Layout::A | Layout::B | Layout::C => Some(arranged),
        Layout::E => Some(add_offset(&arranged)),
        Layout::D => None,
    }
}

/// The current data (DI 901F) of a heat meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Heat {
    /// Heat at the settlement day, or cooling energy: the maker decides. Hundredths of the unit.
    pub settled: Shown,
    /// Heat energy, hundredths of the unit.
    pub energy: Shown,
    /// Thermal power, hundredths of the unit.
    pub power: Shown,
    /// Flow, ten-thousandths of the unit.
    pub flow: Shown,
    /// Volume, hundredths of the unit.
    pub volume: Shown,
    /// Supply temperature, hundredths of a degree; `None` where marked invalid.
    pub supply_temp: Option<u32>,
    /// Return temperature, hundredths of a degree; `None` where marked invalid.
    pub return_temp: Option<u32>,
    /// Hours in operation; `None` where marked invalid.
    pub hours: Option<u32>,
    /// The meter's clock; `None` where it shows no date.
    pub clock: Option<CivilTime>,
    /// Status.
    pub status: Status,
}

impl Body for Heat {
    const SHAPE: &'static [Part] = &[
        Part::Value,
        Part::Value,
        Part::Value,
        Part::Value,
        Part::Value,
        Part::Short,
        Part::Short,
        Part::Short,
        Part::Clock,
        Part::Status,
    ];

    fn encode(&self) -> Vec<u8> {
        Self::encode(self)
    }

    fn decode(bytes: &[u8]) -> Result<Self, BodyFault> {
        Self::decode(bytes)
    }

    fn clock(&self) -> Option<CivilTime> {
        self.clock
    }

    fn is_plausible(&self) -> bool {
        [self.supply_temp, self.return_temp].into_iter().flatten().all(|hundredths| hundredths <= HOTTEST)
    }
}

impl Heat {
    /// The 43 bytes of layout A. Digits that do not fit their place go out as invalid (FF), as meters do.
    pub fn encode(&self) -> Vec<u8> {
        let values = [self.settled, self.energy, self.power, self.flow, self.volume].map(|shown| shown.encode());
        let shorts = [self.supply_temp, self.return_temp, self.hours].map(digits::encode::<3>);
        [&values.concat(), &shorts.concat(), &digits::encode_clock(self.clock)[..], &self.status.0].concat()
    }

    /// The current data in 43 bytes of layout A.
    pub fn decode(bytes: &[u8]) -> Result<Self, BodyFault> {
        let mut cursor = Cursor::new(bytes);
        let settled = Shown::decode(&mut cursor, Dimension::Energy)?;
        let energy = Shown::decode(&mut cursor, Dimension::Energy)?;
        let power = Shown::decode(&mut cursor, Dimension::Power)?;
        let flow = Shown::decode(&mut cursor, Dimension::Flow)?;
        let volume = Shown::decode(&mut cursor, Dimension::Volume)?;
        let mut short = || digits::decode(cursor.array::<3>().ok_or(BodyFault::Short)?);
        let (supply_temp, return_temp, hours) = (short()?, short()?, short()?);
        let clock = digits::decode_clock(cursor.array().ok_or(BodyFault::Short)?);
        let status = Status(cursor.array().ok_or(BodyFault::Short)?);
        Ok(Self { settled, energy, power, flow, volume, supply_temp, return_temp, hours, clock, status })
    }

    /// Supply and return temperature, as amounts.
    pub fn temperatures(&self) -> [Option<Amount>; 2] {
        [self.supply_temp, self.return_temp]
            .map(|digits| digits.map(|digits| Amount::decimal(digits.into(), -DECIMALS, Unit::Celsius)))
    }
}

/// The current data (DI 901F) of a water or gas meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Water {
    /// Volume, hundredths of the unit.
    pub volume: Shown,
    /// Volume at the settlement day, hundredths of the unit.
    pub settled: Shown,
    /// The meter's clock; `None` where it shows no date.
    pub clock: Option<CivilTime>,
    /// Status.
    pub status: Status,
}

impl Body for Water {
    const SHAPE: &'static [Part] = &[Part::Value, Part::Value, Part::Clock, Part::Status];
    const DEFAULTS_TO_STANDARD: bool = true;

    fn encode(&self) -> Vec<u8> {
        let volumes = [self.volume, self.settled].map(|shown| shown.encode());
        [&volumes.concat(), &digits::encode_clock(self.clock)[..], &self.status.0].concat()
    }

    fn decode(bytes: &[u8]) -> Result<Self, BodyFault> {
        let mut cursor = Cursor::new(bytes);
        let volume = Shown::decode(&mut cursor, Dimension::Volume)?;
        let settled = Shown::decode(&mut cursor, Dimension::Volume)?;
        let clock = digits::decode_clock(cursor.array().ok_or(BodyFault::Short)?);
        let status = Status(cursor.array().ok_or(BodyFault::Short)?);
        Ok(Self { volume, settled, clock, status })
    }

    fn clock(&self) -> Option<CivilTime> {
        self.clock
    }
}

/// The total of a past month (DI D120 .. D12B): heat, or volume, at its settlement day, in hundredths of its unit. Without a clock
/// nothing in these bytes tells layout A from C.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Total(pub Shown);

impl Body for Total {
    const SHAPE: &'static [Part] = &[Part::Value];

    fn encode(&self) -> Vec<u8> {
        self.0.encode().to_vec()
    }

    fn decode(bytes: &[u8]) -> Result<Self, BodyFault> {
        let shown = Shown::decode_any(&mut Cursor::new(bytes))?;
        let is_total = matches!(shown.unit.dimension(), Dimension::Energy | Dimension::Volume);
        is_total.then_some(Self(shown)).ok_or(BodyFault::Unit(shown.unit.code()))
    }
}

/// The prices a meter charges by (DI 8102): three, and the amounts up to which the first two hold; `None` where marked invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Prices {
    /// Price, and up to which amount it holds. Price in hundredths, amount in whole units of the meter.
    pub steps: [(Option<u32>, Option<u32>); 2],
    /// The price beyond, in hundredths.
    pub last: Option<u32>,
}

impl Body for Prices {
    const SHAPE: &'static [Part] = &[Part::Short, Part::Short, Part::Short, Part::Short, Part::Short];

    fn encode(&self) -> Vec<u8> {
        let [(first, up_to), (second, then_up_to)] = self.steps;
        [first, up_to, second, then_up_to, self.last].map(digits::encode::<3>).concat()
    }

    fn decode(bytes: &[u8]) -> Result<Self, BodyFault> {
        let mut cursor = Cursor::new(bytes);
        let mut short = || digits::decode(cursor.array::<3>().ok_or(BodyFault::Short)?);
        Ok(Self { steps: [(short()?, short()?), (short()?, short()?)], last: short()? })
    }
}
