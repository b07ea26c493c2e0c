//! Which record of an M-Bus telegram is which quantity: by the rules of EN 13757-3, or as a profile says.

use std::num::NonZeroU8;

use serde::{Deserialize, Deserializer};

use super::header::{self, Header};
use super::occurrence::{Occurrence, occurrences};
use super::payload::Payload;
use super::record::{Function, Place, Record};
use super::value::Value;
use super::vif::{Extension, Meaning};
use crate::gather::Gathering;
use crate::named::{self, quantity, word};
use metering_model::amount::Dimension;
use metering_model::meter::Quantity;
use metering_model::scale::{Correction, Scale};

/// One quantity of an M-Bus model.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Column {
    /// The quantity.
    #[serde(deserialize_with = "quantity")]
    pub quantity: Quantity,
    /// The record that holds it, ...
    #[serde(deserialize_with = "meaning")]
    pub record: Meaning,
    /// ... under this storage number, ...
    #[serde(default)]
    pub storage: u64,
    /// ... tariff, ...
    #[serde(default)]
    pub tariff: u32,
    /// ... subunit ...
    #[serde(default)]
    pub subunit: u16,
    /// ... and function.
    #[serde(default = "instantaneous", deserialize_with = "function")]
    pub function: Function,
    /// Whether it is the record that sums negative contributions only (VIFE 3C).
    #[serde(default)]
    pub backward: bool,
    /// The VIFEs that tell it from the plain record.
    #[serde(default)]
    pub extension: Extension,
    /// What the meter's maker may write in their place.
    #[serde(skip)]
    makers_extension: Option<Extension>,
    /// Which of several such records in a telegram it is, from 1; absent: they have to agree.
    pub occurrence: Option<NonZeroU8>,
    /// Which telegram of an answer has it, from 1; absent: any.
    pub telegram: Option<NonZeroU8>,
    /// Whether the maker uses records with an error code in their VIFE for something else.
    #[serde(default)]
    pub skip_errors: bool,
    /// What is multiplied where the maker errs.
    #[serde(default)]
    pub scale: Scale,
    /// What is added where the maker errs, in the quantity's fixed unit.
    #[serde(default)]
    pub offset: i64,
}

/// The standard's records of everything but energy. It does not say which pipe a pressure is of: a single sensor is that of the supply.
const STANDARD: [(Quantity, Meaning); 10] = [
    (Quantity::Volume, Meaning::Volume),
    (Quantity::Power, Meaning::Power),
    (Quantity::Flow, Meaning::Flow),
    (Quantity::SupplyTemp, Meaning::FlowTemp),
    (Quantity::ReturnTemp, Meaning::ReturnTemp),
    (Quantity::TempDifference, Meaning::TempDifference),
    (Quantity::OperatingTime, Meaning::OperatingTime),
    (Quantity::OnTime, Meaning::OnTime),
    (Quantity::ErrorFlags, Meaning::ErrorFlags),
    (Quantity::SupplyPressure, Meaning::Pressure),
];

/// Kamstrup sends its cooling energy E3 as the backward energy, or with this extension of its own.
const KAMSTRUP_COOLING: Extension = Extension::NONE.with(0xFF).with(0x02);

/// What a meter measures, by the medium in its header (EN 13757-3, table "device type identification").
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Medium {
    Heat,
    Cooling,
    Combined,
    Electricity,
    /// Water, gas or oil.
    Fluid,
    /// A heat cost allocator.
    Allocator,
    /// Anything else, or no header.
    Other,
}

impl Medium {
    pub(crate) const fn of(header: Option<Header>) -> Self {
        let Some(header) = header else { return Self::Other };
        match header.medium {
            0x04 | 0x0C => Self::Heat,
            0x0A | 0x0B => Self::Cooling,
            0x0D => Self::Combined,
            0x08 => Self::Allocator,
            0x02 => Self::Electricity,
            0x01 | 0x03 | 0x06 | 0x07 | 0x15..=0x17 | 0x28 => Self::Fluid,
            _ => Self::Other,
        }
    }
}

/// The columns that the standard gives a meter with this header and these records. Backward energy is cooling. The plain energy
/// is heat, except in a cooling meter that has no other.
pub(super) fn standard(header: Option<Header>, records: &[&Record<'_>]) -> impl Iterator<Item = Column> + use<> {
    let backward =
        Column { backward: true, ..Column::plain(Quantity::CoolingEnergy, Meaning::Energy) }.of_maker(header);
    let heat = Column::plain(Quantity::Energy, Meaning::Energy);
    let energies = match Medium::of(header) {
        Medium::Cooling if !records.iter().any(|record| backward.holds(record, 0)) => {
            [None, Some(Column::plain(Quantity::CoolingEnergy, Meaning::Energy))]
        }
        Medium::Electricity => [Some(heat), None],
        _ => [Some(heat), Some(backward)],
    };
    energies.into_iter().flatten().chain(STANDARD.map(|(quantity, record)| Column::plain(quantity, record)))
}

impl Column {
    fn plain(quantity: Quantity, record: Meaning) -> Self {
        let Place { function, storage, tariff, subunit } = Place::CURRENT;
        let (backward, occurrence, skip_errors, scale) = (false, None, false, Scale::default());
        Self {
            quantity,
            record,
            storage,
            tariff,
            subunit,
            function,
            backward,
            extension: Extension::NONE,
            makers_extension: None,
            occurrence,
            telegram: None,
            skip_errors,
            scale,
            offset: 0,
        }
    }

    /// The same for the meter with this header.
    pub(super) fn of_maker(self, header: Option<Header>) -> Self {
        let is_kamstrup = header.is_some_and(|header| header.manufacturer == header::manufacturer(*b"KAM"));
        let is_cooling = self.backward && self.quantity == Quantity::CoolingEnergy;
        Self { makers_extension: (is_kamstrup && is_cooling).then_some(KAMSTRUP_COOLING), ..self }
    }

    /// Its records in `telegrams`, in their order.
    pub(super) fn records<'r, 'a>(&'r self, telegrams: &'r [Payload<'a>]) -> impl Iterator<Item = &'r Record<'a>> {
        let held = occurrences(telegrams, |record| self.holds(record, self.storage));
        held.filter(|it| self.means(it)).map(|it| it.record)
    }

    /// Whether it means this one of the records that it holds.
    pub(super) fn means(&self, occurrence: &Occurrence<'_, '_>) -> bool {
        occurrence.is_at(self.telegram, self.occurrence)
    }

    /// Whether `record` has its value under the storage number `storage`.
    pub(super) fn holds(&self, record: &Record<'_>, storage: u64) -> bool {
        let place = Place { storage, tariff: self.tariff, subunit: self.subunit, function: self.function };
        let extension = if self.backward { Extension::BACKWARD } else { self.extension };
        (record.meaning, record.place) == (self.record, place)
            && (record.extension == extension || Some(record.extension) == self.makers_extension)
            && !(self.skip_errors && record.notes.iter().any(super::vif::Note::is_error))
    }

    /// Whether `record` has the value that it had during an error, which is no reading. Hours during errors and an error word
    /// are values of their own.
    pub(super) fn holds_during_error(&self, record: &Record<'_>) -> bool {
        let is_own = matches!(self.quantity, Quantity::OperatingTime | Quantity::OnTime | Quantity::ErrorFlags);
        !is_own
            && !self.quantity.is_accessory()
            && Self { function: Function::DuringError, ..*self }.holds(record, self.storage)
    }

    /// Puts the value of one of its records into a reading.
    pub(super) fn gather(&self, record: &Record<'_>, gathering: &mut Gathering) {
        match &record.value {
            // An extension may have made it a count or a duration.
            Value::Number(amount) if Some(amount.unit().dimension()) == dimension(self.record) => {
                let correction = Correction { scale: self.scale, offset: self.offset };
                gathering.put_corrected(self.quantity, Some(*amount), &correction);
            }
            Value::Invalid => gathering.put(self.quantity, None),
            Value::Number(_) | Value::Time(_) | Value::Text(_) | Value::Bytes(_) | Value::Nothing => {}
        }
    }
}

impl named::Column for Column {
    fn quantity(&self) -> Quantity {
        self.quantity
    }

    fn measures(&self) -> (Option<Dimension>, String) {
        if self.backward && self.extension != Extension::NONE {
            return (None, "a record with both backward and extension".to_owned());
        }
        (dimension(self.record), format!("record \"{}\"", self.record.name()))
    }
}

/// What a record measures; nothing where it holds no amount.
pub(super) const fn dimension(record: Meaning) -> Option<Dimension> {
    Some(match record {
        Meaning::Energy => Dimension::Energy,
        Meaning::Volume => Dimension::Volume,
        Meaning::Power => Dimension::Power,
        Meaning::Flow => Dimension::Flow,
        Meaning::FlowTemp | Meaning::ReturnTemp | Meaning::ExternalTemp => Dimension::Temperature,
        Meaning::Pressure => Dimension::Pressure,
        Meaning::TempDifference => Dimension::Difference,
        Meaning::OnTime | Meaning::OperatingTime => Dimension::Duration,
        Meaning::ErrorFlags => Dimension::Plain,
        _ => return None,
    })
}

pub(super) const fn instantaneous() -> Function {
    Function::Instantaneous
}

pub(super) const fn function_name(function: Function) -> &'static str {
    match function {
        Function::Instantaneous => "instantaneous",
        Function::Maximum => "maximum",
        Function::Minimum => "minimum",
        Function::DuringError => "error",
    }
}

pub(super) fn function<'de, D: Deserializer<'de>>(from: D) -> Result<Function, D::Error> {
    let all = [Function::Instantaneous, Function::Maximum, Function::Minimum, Function::DuringError];
    word(from, "function", &all, function_name)
}

pub(super) fn meaning<'de, D: Deserializer<'de>>(from: D) -> Result<Meaning, D::Error> {
    word(from, "record", &Meaning::NAMED, Meaning::name)
}
