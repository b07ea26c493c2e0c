//! The `[[point]]` sections of a profile: where a controller has each of its named points.

use serde::{Deserialize, Deserializer, de};

use super::payload::Table;
use super::register::{Kind, Order, Scale, decimal};
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{MOST_POINTS, PointDescription, PointValue};

/// One named point of a model.
#[derive(Debug, Clone, Deserialize)]
#[serde(try_from = "Section")]
pub struct Point {
    /// Its name, unit and states.
    pub description: PointDescription,
    /// The table that holds it.
    pub table: Table,
    /// Its first address on the wire.
    pub address: u16,
    /// Its type.
    pub kind: Kind,
    /// Whether some devices of the model refuse to be read there. It then has no value, and the reading counts all the same.
    pub is_optional: bool,
    order: Order,
    scale: Scale,
    /// The bit of the number that it is, from 0 for the least significant.
    bit: Option<u8>,
    /// The bytes that say "no sensor", as a number without sign.
    absent: Option<u64>,
}

/// A point as its file has it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Section {
    name: String,
    table: Table,
    address: u16,
    #[serde(rename = "type")]
    kind: Option<Kind>,
    order: Option<Order>,
    scale: Option<Scale>,
    #[serde(default)]
    unit: String,
    absent: Option<toml::Value>,
    bit: Option<u8>,
    states: Option<Vec<String>>,
    #[serde(default)]
    optional: bool,
}

impl TryFrom<Section> for Point {
    type Error = String;

    fn try_from(section: Section) -> Result<Self, String> {
        section.point().map_err(|fault| format!("point {:?}: {fault}", section.name))
    }
}

impl Section {
    fn point(&self) -> Result<Point, String> {
        let kind = self.kind()?;
        let description = PointDescription { name: self.name.clone(), unit: self.unit.clone(), states: self.states()? };
        if let Some(fault) = description.fault() {
            return Err(fault);
        }
        if u32::from(self.address) + u32::from(kind.width()) > 0x1_0000 {
            return Err(format!(
                "{} registers from address {} end behind the last one, 65535",
                kind.width(),
                self.address
            ));
        }
        Ok(Point {
            description,
            table: self.table,
            address: self.address,
            kind,
            is_optional: self.optional,
            order: self.order.unwrap_or_default(),
            scale: self.scale.unwrap_or_default(),
            bit: self.bit,
            absent: self.absent.as_ref().map(|absent| absent_bytes(absent, kind)).transpose()?,
        })
    }

    fn kind(&self) -> Result<Kind, String> {
        if self.table.is_bits() {
            let has_keys_of_register =
                self.kind.is_some() || self.order.is_some() || self.bit.is_some() || self.absent.is_some();
            let fault = "a coil or a discrete input is one bit: remove type, order, bit and absent";
            return if has_keys_of_register { Err(fault.to_owned()) } else { Ok(Kind::U16) };
        }
        let Some(bit) = self.bit else {
            return self
                .kind
                .ok_or_else(|| "type is missing: write one such as \"i16\" or \"f32\", or a bit".to_owned());
        };
        let kind = self.kind.unwrap_or(Kind::U16);
        let bits = 16 * kind.width();
        match kind {
            Kind::F32 | Kind::F64 | Kind::Bcd16 | Kind::Bcd32 => {
                Err("only a binary integer has bits: correct type".into())
            }
            _ if u16::from(bit) >= bits => Err(format!("bit {bit}: write 0 to {}, or a wider type", bits - 1)),
            _ => Ok(kind),
        }
    }

    fn states(&self) -> Result<Option<[String; 2]>, String> {
        let is_bit = self.table.is_bits() || self.bit.is_some();
        match &self.states {
            Some(_) if !is_bit => Err("states need one bit: write bit = 0 for a register that is 0 or 1".to_owned()),
            None if !is_bit => Ok(None),
            _ if self.scale.is_some() || !self.unit.is_empty() => {
                Err("a bit has no scale and no unit: remove them".into())
            }
            None => Ok(Some(["off", "on"].map(str::to_owned))),
            Some(words) => {
                words.clone().try_into().map(Some).map_err(|_| "states: write two words, for 0 and for 1".into())
            }
        }
    }
}

/// The bytes of the number `absent` in registers of this `kind`. An integer may be written with or without its sign.
fn absent_bytes(absent: &toml::Value, kind: Kind) -> Result<u64, String> {
    let bits = 16 * u32::from(kind.width());
    let float = absent.as_float().or_else(|| absent.as_integer().map(|whole| whole as f64));
    let fits = |whole: &i64| (-(1_i128 << (bits - 1))..1 << bits).contains(&i128::from(*whole));
    let bytes = match kind {
        Kind::F32 => float.map(|float| u64::from((float as f32).to_bits())),
        Kind::F64 => float.map(f64::to_bits),
        _ => absent.as_integer().filter(fits).map(|whole| whole.cast_unsigned() & u64::MAX >> (64 - bits)),
    };
    bytes.ok_or_else(|| {
        format!(
            "absent is no number of type {}: write what the registers hold without a sensor, before the scale",
            kind.name()
        )
    })
}

/// Reads the points of a profile: not too many, and each name once.
pub(super) fn listed<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Point>, D::Error> {
    let points = Vec::<Point>::deserialize(from)?;
    if points.len() > MOST_POINTS {
        let count = points.len();
        return Err(de::Error::custom(format_args!(
            "{count} points: write at most {MOST_POINTS}, and remove those that nobody watches"
        )));
    }
    let names = Vec::from_iter(points.iter().map(|point| &point.description.name));
    match names.iter().enumerate().find(|(before, name)| names.iter().take(*before).any(|earlier| earlier == *name)) {
        Some((_, name)) => Err(de::Error::custom(format_args!("point {name:?} stands twice: rename one of the two"))),
        None => Ok(points),
    }
}

impl Point {
    /// The point in a reading. `register` gives the number at an address of its table, if that was read.
    pub(super) fn value(&self, register: impl Fn(u16) -> Option<u16>) -> PointValue {
        let registers: Option<Vec<u16>> = (0..self.kind.width()).map(|nth| register(self.address + nth)).collect();
        self.description.with(registers.and_then(|registers| self.number(&registers)))
    }

    fn number(&self, registers: &[u16]) -> Option<Amount> {
        let bytes = Some(self.order.number(registers)).filter(|bytes| self.absent != Some(*bytes))?;
        match self.bit {
            Some(bit) => Some(Amount::whole((bytes >> bit & 1).into(), Unit::Plain)),
            None => decimal(registers, self.kind, self.order)?.times(self.scale),
        }
    }
}
