//! The values of a pushed message that has no M-Bus records, gathered into a reading.

use crate::ambiguity;
use crate::decoded::Decoded;
use crate::decoded::Values;
use crate::gather::Gathering;
use crate::main_register;
use crate::target::Target;
use metering_model::amount::{Amount, Fixed};
use metering_model::meter::Extra;
use metering_model::meter::{Measurement, Quality, Quantity, Reading};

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
        let Some(Fixed { value, rounded }) = fixed.filter(|fixed| target.keeps(fixed.value)) else {
            if !target.is_accessory() {
                self.gathering.doubt(Quality::INVALID_VALUE);
            }
            return;
        };
        match target {
            Target::Meter(quantity) if self.measurements.iter().all(|one| one.quantity != quantity) => {
                self.measurements.push(Measurement { quantity, value });
            }
            Target::Extra(quantity) if self.extras.iter().all(|one| one.quantity != quantity) => {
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
