//! The values of a pushed message that has no M-Bus records, gathered into a reading.

use std::ops::RangeInclusive;

use crate::ambiguity;
use crate::amount::{Amount, Fixed};
use crate::decoded::Decoded;
use crate::gather::Gathering;
use crate::main_register;
use crate::meter::{Measurement, Quality, Quantity, Reading};
use crate::wmbus::{Extra, ExtraQuantity, Values};

/// The quantities of rooms and radiators that a field can have, and what a sensor can show. Broken ones send more or less.
pub(crate) const OF_ROOMS: [(ExtraQuantity, RangeInclusive<i64>); 6] = [
    (ExtraQuantity::RoomTemp, -60_000..=125_000),
    (ExtraQuantity::RadiatorTemp, -60_000..=150_000),
    (ExtraQuantity::Humidity, 0..=100_000),
    (ExtraQuantity::TargetTemp, 0..=100_000),
    (ExtraQuantity::ValvePercent, 0..=100),
    (ExtraQuantity::AllocatorUnits, 0..=i64::MAX),
];

/// The quantity of a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Target {
    Meter(Quantity),
    Room(ExtraQuantity),
}

impl Target {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Meter(quantity) => quantity.name(),
            Self::Room(quantity) => quantity.name(),
        }
    }

    /// An amount in the fixed unit of this quantity.
    pub(crate) fn fixed(self, amount: Amount) -> Option<Fixed> {
        let is_in_thousandths = matches!(self, Self::Room(ExtraQuantity::Humidity | ExtraQuantity::AllocatorUnits));
        amount.scaled(if is_in_thousandths { 3 } else { 0 }, amount.unit()).fixed()
    }

    fn can_show(self, value: i64) -> bool {
        OF_ROOMS.iter().all(|(quantity, range)| self != Self::Room(*quantity) || range.contains(&value))
    }
}

/// The values of a message so far. The first valid one of a quantity stays.
#[derive(Debug, Default)]
pub(crate) struct Found {
    /// The meter's id, or empty.
    pub(crate) id: String,
    gathering: Gathering,
    measurements: Vec<Measurement>,
    extras: Vec<Extra>,
    ambiguous: Vec<Target>,
}

impl Found {
    /// Adds a value in its fixed unit; `None` if it is invalid.
    pub(crate) fn add(&mut self, target: Target, fixed: Option<Fixed>) {
        let Some(Fixed { value, rounded }) = fixed.filter(|fixed| target.can_show(fixed.value)) else {
            return self.gathering.doubt(Quality::INVALID_VALUE);
        };
        match target {
            Target::Meter(quantity) if self.measurements.iter().all(|one| one.quantity != quantity) => {
                self.measurements.push(Measurement { quantity, value });
            }
            Target::Room(quantity) if self.extras.iter().all(|one| one.quantity != quantity) => {
                self.extras.push(Extra { quantity, value });
            }
            _ => return,
        }
        if rounded {
            self.gathering.doubt(Quality::ROUNDED);
        }
    }

    /// Adds an amount whose unit and step are those of the meter's register.
    pub(crate) fn put(&mut self, quantity: Quantity, amount: Amount) {
        self.gathering.put(quantity, Some(amount));
    }

    /// Notes that the message has `target` several times, with values that differ.
    pub(crate) fn note_ambiguous(&mut self, target: Target) {
        self.ambiguous.push(target);
    }

    /// Adds a doubt.
    pub(crate) fn doubt(&mut self, doubt: Quality) {
        self.gathering.doubt(doubt);
    }

    /// The values by a `profile` that `reads` some quantities of meters.
    pub(crate) fn finish(self, profile: &str, reads: impl Fn(Quantity) -> bool) -> Values {
        let shape = self.gathering.shape(profile);
        let (mut measurements, quality) = self.gathering.finish();
        measurements.extend(self.measurements);
        measurements.sort_by_key(|one| one.quantity);
        let lacks_main_register = main_register::is_missing(main_register::ENERGIES, reads, &measurements)
            || measurements.is_empty() && self.extras.is_empty();
        let mut reading = Reading {
            identity: self.id,
            profile: profile.to_owned(),
            measurements,
            extras: self.extras,
            due: None,
            meter_time: None,
            valve: None,
            valve_percent: None,
            quality,
            shape,
            history: Vec::new(),
            raw: Vec::new(),
            lacks_main_register,
        };
        self.ambiguous.into_iter().for_each(|target| ambiguity::flag(&mut reading, target));
        Decoded { reading, unread: Vec::new() }.into()
    }
}
