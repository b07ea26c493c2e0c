//! Which record of an M-Bus telegram is which quantity: by the rules of EN 13757-3, or as a profile says.

use std::num::NonZeroU8;

use serde::{Deserialize, Deserializer};

use super::record::{Function, Place, Record};
use super::value::Value;
use super::vif::Meaning;
use crate::amount::Dimension;
use crate::gather::Gathering;
use crate::meter::Quantity;
use crate::named::{self, quantity, word};
use crate::scale::{Correction, Scale};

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
    /// Which of several such records in a telegram it is, from 1; absent: the first that is valid.
    pub occurrence: Option<NonZeroU8>,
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

/// The standard's records of everything but energy.
const STANDARD: [(Quantity, Meaning); 9] = [
    (Quantity::Volume, Meaning::Volume),
    (Quantity::Power, Meaning::Power),
    (Quantity::Flow, Meaning::Flow),
    (Quantity::SupplyTemp, Meaning::FlowTemp),
    (Quantity::ReturnTemp, Meaning::ReturnTemp),
    (Quantity::TempDifference, Meaning::TempDifference),
    (Quantity::OperatingTime, Meaning::OperatingTime),
    (Quantity::OnTime, Meaning::OnTime),
    (Quantity::ErrorFlags, Meaning::ErrorFlags),
];

/// What a meter measures, by the medium in its header (EN 13757-3, table "device type identification").
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Medium {
    Heat,
    Cooling,
    Combined,
    Electricity,
    /// Water, gas or oil.
    Fluid,
    /// Anything else, or no header.
    Other,
}

impl Medium {
    pub(super) const fn of(code: u8) -> Self {
        match code {
            0x04 | 0x0C => Self::Heat,
            0x0A | 0x0B => Self::Cooling,
            0x0D => Self::Combined,
            0x02 => Self::Electricity,
            0x01 | 0x03 | 0x06 | 0x07 | 0x15..=0x17 | 0x28 => Self::Fluid,
            _ => Self::Other,
        }
    }
}

/// The columns that the standard gives a meter of `medium` with these records. Backward energy is cooling. The plain energy
/// is heat, except in a cooling meter that has no other.
pub(super) fn standard(medium: Medium, records: &[&Record<'_>]) -> impl Iterator<Item = Column> + use<> {
    let backward = Column { backward: true, ..Column::plain(Quantity::CoolingEnergy, Meaning::Energy) };
    let heat = Column::plain(Quantity::Energy, Meaning::Energy);
    let energies = match medium {
        Medium::Cooling if !records.iter().any(|record| backward.holds(record, 0)) => {
            [None, Some(Column { backward: false, ..backward })]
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
            occurrence,
            skip_errors,
            scale,
            offset: 0,
        }
    }

    /// Whether `record` has its value under the storage number `storage`.
    pub(super) fn holds(&self, record: &Record<'_>, storage: u64) -> bool {
        let place = Place { storage, tariff: self.tariff, subunit: self.subunit, function: self.function };
        let is_kind =
            if self.backward { record.is_backward(self.record, place) } else { record.is(self.record, place) };
        is_kind && !(self.skip_errors && record.notes.iter().any(super::vif::Note::is_error))
    }

    /// Puts the value of one of its records into a reading.
    pub(super) fn gather(&self, record: &Record<'_>, gathering: &mut Gathering) {
        match &record.value {
            Value::Number(amount) => {
                let correction = Correction { scale: self.scale, offset: self.offset };
                gathering.put_corrected(self.quantity, Some(*amount), &correction);
            }
            Value::Invalid => gathering.put(self.quantity, None),
            Value::Time(_) | Value::Text(_) | Value::Bytes(_) | Value::Nothing => {}
        }
    }
}

impl named::Column for Column {
    fn quantity(&self) -> Quantity {
        self.quantity
    }

    fn measures(&self) -> (Option<Dimension>, String) {
        (dimension(self.record), format!("record \"{}\"", self.record.name()))
    }
}

/// What a record measures; nothing where it holds no amount.
const fn dimension(record: Meaning) -> Option<Dimension> {
    Some(match record {
        Meaning::Energy => Dimension::Energy,
        Meaning::Volume => Dimension::Volume,
        Meaning::Power => Dimension::Power,
        Meaning::Flow => Dimension::Flow,
        Meaning::FlowTemp | Meaning::ReturnTemp => Dimension::Temperature,
        Meaning::TempDifference => Dimension::Difference,
        Meaning::OnTime | Meaning::OperatingTime => Dimension::Duration,
        Meaning::ErrorFlags => Dimension::Plain,
        _ => return None,
    })
}

const fn instantaneous() -> Function {
    Function::Instantaneous
}

const fn function_name(function: Function) -> &'static str {
    match function {
        Function::Instantaneous => "instantaneous",
        Function::Maximum => "maximum",
        Function::Minimum => "minimum",
        Function::DuringError => "error",
    }
}

fn function<'de, D: Deserializer<'de>>(from: D) -> Result<Function, D::Error> {
    let all = [Function::Instantaneous, Function::Maximum, Function::Minimum, Function::DuringError];
    word(from, "function", &all, function_name)
}

pub(super) fn meaning<'de, D: Deserializer<'de>>(from: D) -> Result<Meaning, D::Error> {
    word(from, "record", &Meaning::NAMED, Meaning::name)
}
