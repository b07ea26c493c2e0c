//! Register profiles: which register of a model is which quantity, how its valve is moved and read.
//!
//! ```text
//!   Profile --> plan (what to read together), columns of a Reading, writes
//! ```
//!
//! There is no generic profile: Modbus does not say what its registers mean.

use serde::{Deserialize, Deserializer, de};

use super::indirect::{CodeRegister, ScaledUnit};
use super::payload::{Request, Table};
use super::point::{self, Point};
use super::register::{Kind, Named, Order, Scale};
use crate::gather::dimension;
use crate::named::{self, columns, quantity, valve};
use metering_model::amount::{Dimension, Unit};
use metering_model::meter::{Action, Quantity, ValveState};

/// The most signs of a valve.
const MOST_SIGNS: usize = 16;

/// The profile of one model.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Profile {
    /// Its name, unique.
    pub name: String,
    /// The most registers the model gives at once.
    #[serde(default = "standard_most")]
    pub most: u16,
    /// The most registers nobody wants that are read along to join two reads.
    #[serde(default)]
    pub gap: u16,
    /// Which register is which quantity.
    #[serde(rename = "column", default, deserialize_with = "columns")]
    pub columns: Vec<Column>,
    /// Its named points.
    #[serde(rename = "point", default, deserialize_with = "point::listed")]
    pub points: Vec<Point>,
    /// The valve, where the model has one.
    pub valve: Option<Valve>,
}

const fn standard_most() -> u16 {
    125
}

/// One quantity of a model.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Column {
    /// The quantity.
    #[serde(deserialize_with = "quantity")]
    pub quantity: Quantity,
    /// The table that holds it.
    pub table: Table,
    /// Its first address on the wire: "register 40001" is 0.
    pub address: u16,
    /// Its type.
    #[serde(rename = "type")]
    pub kind: Kind,
    /// The order of its bytes.
    #[serde(default)]
    pub order: Order,
    /// What one step is.
    #[serde(default)]
    pub scale: Scale,
    /// The unit of a step; the quantity's dimension must be the unit's.
    pub unit: Option<Named>,
    /// The register that names the unit, in place of `unit`.
    pub unit_register: Option<CodeRegister<ScaledUnit>>,
    /// The register that names a further factor.
    pub scale_register: Option<CodeRegister<Scale>>,
    /// The address of an `f32` in the same order of bytes that is added to the whole number.
    pub fraction: Option<u16>,
    /// Further numbers that are added, where a total is split over registers.
    #[serde(default)]
    pub plus: Vec<Part>,
    /// The raw number that says there is no value.
    pub absent: Option<u64>,
}

/// A part of a total: in the table, the order of bytes and the unit of its column.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Part {
    /// Its first address on the wire.
    pub address: u16,
    /// Its type.
    #[serde(rename = "type")]
    pub kind: Kind,
    /// What one step is.
    #[serde(default)]
    pub scale: Scale,
}

impl Column {
    /// First address and width of everything that it reads.
    pub(super) fn spans(&self) -> impl Iterator<Item = (u16, u16)> {
        let codes = [
            self.unit_register.as_ref().map(|unit| unit.address),
            self.scale_register.as_ref().map(|scale| scale.address),
        ];
        let fraction = self.fraction.map(|address| (address, Kind::F32.width()));
        std::iter::once((self.address, self.kind.width()))
            .chain(fraction)
            .chain(self.plus.iter().map(|part| (part.address, part.kind.width())))
            .chain(codes.into_iter().flatten().map(|address| (address, 1)))
    }
}

impl named::Column for Column {
    fn quantity(&self) -> Quantity {
        self.quantity
    }

    fn measures(&self) -> (Option<Dimension>, String) {
        let units: Vec<Unit> = match (self.unit, &self.unit_register) {
            (Some(Named(_, unit)), None) => vec![unit],
            (None, Some(register)) => register.codes.values().map(|ScaledUnit(_, Named(_, unit))| *unit).collect(),
            _ => return (None, "a number without exactly one of unit and unit_register".to_owned()),
        };
        if self.fraction.is_some() && matches!(self.kind, Kind::F32 | Kind::F64) {
            return (None, "a float with a fraction".to_owned());
        }
        let numbers: Vec<_> = self.spans().take(1 + usize::from(self.fraction.is_some()) + self.plus.len()).collect();
        let overlap = |(nth, (start, width)): (usize, &(u16, u16))| {
            let covers = |start: u16, width: u16, address: u16| address.checked_sub(start).is_some_and(|at| at < width);
            numbers
                .iter()
                .take(nth)
                .any(|(first, count)| covers(*start, *width, *first) || covers(*first, *count, *start))
        };
        if !self.plus.is_empty() && (self.table.is_bits() || numbers.iter().enumerate().any(overlap)) {
            return (None, "a sum of bits, or of parts that share a register,".to_owned());
        }
        let unfit = units.iter().find(|unit| unit.dimension() != dimension(self.quantity));
        let unit = unfit.or(units.first()).copied().unwrap_or(Unit::Plain);
        // A bit is no amount of anything.
        let dimension = (!self.table.is_bits() || self.kind == Kind::U16).then(|| unit.dimension());
        (dimension, format!("a number in \"{}\"", unit.base().0))
    }
}

/// A valve.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Valve {
    /// The table that moves it: coils or holding.
    pub table: Table,
    /// What is written.
    pub address: u16,
    /// The number that opens it.
    pub open: u16,
    /// The number that closes it.
    pub close: u16,
    /// Where it says how far it is open; absent: it can only be opened and closed.
    pub position: Option<Position>,
    /// What tells its state; the first that applies does. A valve between its ends says nothing.
    #[serde(rename = "sign", deserialize_with = "signs")]
    pub signs: Vec<Sign>,
}

/// The register that says how far a valve is open. What is written to open it by degrees lies between `close` and `open` of the
/// valve, in proportion.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Position {
    /// The table.
    pub table: Table,
    /// The address.
    pub address: u16,
    /// Its number when fully open.
    pub open: u16,
    /// Its number when closed.
    #[serde(default)]
    pub close: u16,
}

impl Position {
    /// How far the valve is open, per cent, rounded; `None` beyond its ends.
    pub fn percent(&self, number: u16) -> Option<u8> {
        let (open, close, number) = (i64::from(self.open), i64::from(self.close), i64::from(number));
        let span = open - close;
        let percent = ((number - close) * 200 + span).checked_div(2 * span)?;
        u8::try_from(percent).ok().filter(|percent| *percent <= 100)
    }
}

/// What tells the state of a valve: a register or bit whose masked number lies between two others.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Sign {
    /// The state it tells.
    #[serde(deserialize_with = "valve")]
    pub state: ValveState,
    /// The table.
    pub table: Table,
    /// The address.
    pub address: u16,
    /// The bits looked at.
    #[serde(default = "all_bits")]
    pub mask: u16,
    /// The least number that applies.
    pub least: u16,
    /// The greatest number that applies.
    pub most: u16,
}

fn signs<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Sign>, D::Error> {
    let signs = Vec::<Sign>::deserialize(from)?;
    match signs.len() {
        0..=MOST_SIGNS => Ok(signs),
        many => Err(de::Error::custom(format_args!("{many} signs: write at most {MOST_SIGNS}"))),
    }
}

const fn all_bits() -> u16 {
    0xFFFF
}

impl Profile {
    /// What no model can have, with the remedy.
    pub fn fault(&self) -> Option<String> {
        let spans = || self.columns.iter().flat_map(Column::spans);
        let ends = spans().map(|(address, width)| u32::from(address) + u32::from(width));
        if self.columns.is_empty() && self.valve.is_none() && self.points.iter().all(|point| point.is_optional) {
            return Some(
                "no [[column]], no [valve] and no [[point]] that is not optional: write what is to be read".to_owned(),
            );
        }
        let widths = spans().map(|(_, width)| width).chain(self.points.iter().map(|point| point.kind.width()));
        let widest = widths.max().unwrap_or(1);
        if self.most < widest {
            let most = self.most;
            return Some(format!("most = {most}: write how many registers the model gives at once, at least {widest}"));
        }
        if let Some(end) = ends.max().filter(|end| *end > 0x1_0000) {
            return Some(format!("a column ends at register {}: the last one is 65535", end - 1));
        }
        let position = self.valve.as_ref().and_then(|valve| valve.position);
        if position.is_some_and(|position| position.open == position.close || position.table.is_bits()) {
            return Some(
                "[valve.position] open and close are the same, or one bit: write a register and its ends".to_owned(),
            );
        }
        let is_written = |valve: &Valve| matches!(valve.table, Table::Coils | Table::Holding);
        let valve = self.valve.as_ref().filter(|valve| !is_written(valve));
        valve.map(|_| "[valve] table cannot be written: write coils or holding".to_owned())
    }

    /// The write that does `action`; `None` where the model has no such valve, or nothing is to be written.
    pub fn write(&self, action: &Action) -> Option<Request> {
        let valve = self.valve.as_ref()?;
        let value = match action {
            Action::ValveOpen => valve.open,
            Action::ValveClose => valve.close,
            Action::ValvePercent(percent) if valve.position.is_some() => valve.between(*percent),
            _ => return None,
        };
        Some(match valve.table.is_bits() {
            true => Request::WriteCoil { address: valve.address, on: value != 0 },
            false => Request::WriteRegister { address: valve.address, value },
        })
    }
}

impl Valve {
    /// The number that opens it by so many per cent.
    fn between(&self, percent: u8) -> u16 {
        let (open, close) = (i64::from(self.open), i64::from(self.close));
        let number = close + (open - close) * i64::from(percent) / 100;
        u16::try_from(number).unwrap_or(self.close)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Profile {
        toml::from_str(text).expect("parses")
    }

    fn column(quantity: &str, table: &str, kind: &str, unit: &str) -> String {
        let place = format!("table = '{table}', address = 65535, type = '{kind}', unit = '{unit}'");
        format!("name = 'p'\ncolumn = [{{ quantity = '{quantity}', {place} }}]")
    }

    #[test]
    fn a_column_has_a_unit_of_its_quantity_and_a_bit_is_no_long_number() {
        let refused = |text: &str| toml::from_str::<Profile>(text).expect_err("refused").message().to_owned();
        assert!(refused(&column("energy", "holding", "u16", "m3")).contains("column 1 (energy)"));
        assert!(refused(&column("energy", "holding", "u16", "cal")).contains("write one of Wh, kWh"));
        assert!(refused(&column("error_flags", "coils", "u32", "")).contains("column 1 (error_flags)"));
        assert!(parse(&column("error_flags", "coils", "u16", "")).fault().is_none());
    }

    #[test]
    fn what_no_model_can_have_is_said_with_the_remedy() {
        let fault = |text: &str| parse(text).fault().unwrap_or_default();
        assert!(fault("name = 'p'").contains("[[column]]"));
        assert!(fault(&(column("volume", "holding", "u16", "L") + "\nmost = 0")).contains("at least 1"));
        assert!(fault(&(column("volume", "holding", "u32", "L") + "\nmost = 1")).contains("at least 2"));
        assert!(fault(&column("volume", "holding", "u32", "L")).contains("the last one is 65535"));
        let valve = "[valve]\ntable = 'inputs'\naddress = 1\nopen = 1\nclose = 0\nsign = []";
        assert!(fault(&format!("name = 'p'\n{valve}")).contains("coils or holding"));
    }
}
