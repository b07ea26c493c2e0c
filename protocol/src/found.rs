//! The values of a pushed message that has no M-Bus records, gathered into a reading.

use crate::ambiguity;
use crate::amount::{Amount, Dimension, Fixed};
use crate::decoded::Decoded;
use crate::gather::Gathering;
use crate::main_register;
use crate::meter::{Declaration, Measurement, Quality, Quantity, Reading, Role};
use crate::wmbus::{Extra, ExtraQuantity, Values};

/// The quantity of a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Target {
    Meter(Quantity),
    Room(ExtraQuantity),
}

impl Target {
    /// The quantities that a field can have.
    pub(crate) fn all() -> Vec<Self> {
        let is_sent = |it: &ExtraQuantity| matches!(it.declaration().role, Role::Register | Role::Present);
        let of_rooms = ExtraQuantity::DECLARED.into_iter().filter(is_sent).map(Self::Room);
        Quantity::DECLARED.into_iter().map(Self::Meter).chain(of_rooms).collect()
    }

    pub(crate) const fn declaration(self) -> &'static Declaration {
        match self {
            Self::Meter(quantity) => quantity.declaration(),
            Self::Room(quantity) => quantity.declaration(),
        }
    }

    pub(crate) const fn name(self) -> &'static str {
        self.declaration().name
    }

    /// An amount in the fixed unit of this quantity. One without a dimension is in the unit that is shown.
    pub(crate) fn fixed(self, amount: Amount) -> Option<Fixed> {
        let measure = self.declaration().measure;
        let places = if measure.dimension == Dimension::Plain { measure.shown.size.ilog10() } else { 0 };
        amount.scaled(places.cast_signed(), amount.unit()).fixed()
    }

    const fn is_accessory(self) -> bool {
        matches!(self, Self::Meter(quantity) if quantity.is_accessory())
    }

    /// Whether a value is kept. An impossible one of a quantity with a column is, and gets its flag later.
    fn can_show(self, value: i64) -> bool {
        self.declaration().has_column() || self.declaration().plausible.contains(&value)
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
            if !target.is_accessory() {
                self.gathering.doubt(Quality::INVALID_VALUE);
            }
            return;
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
            points: Vec::new(),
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
