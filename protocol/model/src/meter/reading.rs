//! What a meter answers to one read, in exact integers of fixed units, so that equal displays give equal rows.
//!
//! A doubt is stored beside the values, never a reason to drop them.

use serde::Deserialize;

use super::{CivilTime, DueDate, Extra, ExtraQuantity, PointValue, Quality, Quantity, Shape};

/// One value: an exact integer in the quantity's fixed unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Measurement {
    /// What was measured.
    pub quantity: Quantity,
    /// How much, in [`Quantity::unit`].
    pub value: i64,
}

impl Measurement {
    /// Whether such a meter can show it.
    pub fn is_plausible(&self) -> bool {
        self.quantity.plausible().contains(&self.value)
    }
}

/// Where a valve says it stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ValveState {
    /// Fully open.
    Open,
    /// Fully closed.
    Closed,
    /// The meter reports the valve as faulty.
    Fault,
    /// On its way from one end to the other.
    Moving,
}

impl ValveState {
    /// The name used in tables and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Closed => "closed",
            Self::Fault => "fault",
            Self::Moving => "moving",
        }
    }
}

/// What a meter answered to one read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Reading {
    /// The address or identity the meter gave in its answer, as people write it.
    pub identity: String,
    /// The profile it was read by.
    pub profile: String,
    /// The values, at most one per quantity.
    pub measurements: Vec<Measurement>,
    /// The values of allocators, room sensors, valves and due dates, at most one per quantity.
    pub extras: Vec<Extra>,
    /// The named points of a controller, in the order of its profile.
    pub points: Vec<PointValue>,
    /// When the values of the due date were stored, if there are any.
    pub due: Option<DueDate>,
    /// The meter's own clock.
    pub meter_time: Option<CivilTime>,
    /// The valve, where there is one.
    pub valve: Option<ValveState>,
    /// How far the valve is open, per cent, where the meter says so.
    pub valve_percent: Option<u8>,
    /// Doubts.
    pub quality: Quality,
    /// In what form the counters came.
    pub shape: Shape,
    /// What the meter kept of earlier moments, where the answer says so.
    pub history: Vec<Frozen>,
    /// The frame or frames as they came, for disputes.
    pub raw: Vec<u8>,
    /// Whether the register that such a meter is read for is absent or invalid.
    pub lacks_main_register: bool,
}

impl Reading {
    /// The value of `quantity` in its fixed unit, if the meter gave one.
    pub fn value(&self, quantity: Quantity) -> Option<i64> {
        self.measurements.iter().find(|m| m.quantity == quantity).map(|m| m.value)
    }

    /// The same of an extra quantity.
    pub fn extra(&self, quantity: ExtraQuantity) -> Option<i64> {
        self.extras.iter().find(|extra| extra.quantity == quantity).map(|extra| extra.value)
    }

    /// The flags that follow from its values alone, whatever the protocol.
    pub fn flags_of_values(&self) -> Quality {
        let mut flags = Quality::default();
        if !self.measurements.iter().all(Measurement::is_plausible) {
            flags = flags.with(Quality::IMPLAUSIBLE);
        }
        let of_water = [Quantity::SupplyTemp, Quantity::ReturnTemp].map(|quantity| self.value(quantity));
        let mut temperatures = of_water.into_iter().flatten().chain(self.extra(ExtraQuantity::RadiatorTemp));
        if temperatures.any(|temperature| super::sensor::PLACEHOLDERS.contains(&temperature)) {
            flags = flags.with(Quality::BROKEN_SENSOR);
        }
        flags
    }

    /// The name, the number and the fixed unit of each value.
    pub fn values(&self) -> impl Iterator<Item = (&'static str, i64, &'static str)> {
        let measured = self.measurements.iter().map(|one| (one.quantity.name(), one.value, one.quantity.unit()));
        measured.chain(self.extras.iter().map(|one| (one.quantity.name(), one.value, one.quantity.unit())))
    }

    /// The reading of an earlier moment: the values that were `kept`, and everything else from this answer, which has them.
    #[must_use]
    pub fn backfilled(&self, kept: &Frozen) -> Self {
        Self {
            measurements: kept.measurements.clone(),
            extras: Vec::new(),
            points: Vec::new(),
            due: None,
            meter_time: Some(kept.at),
            valve: None,
            valve_percent: None,
            quality: kept.quality.with(Quality::BACKFILLED),
            shape: Shape::default(),
            history: Vec::new(),
            ..self.clone()
        }
    }
}

/// The counters of one moment, as the meter kept them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frozen {
    /// The moment by the meter's clock; the end of a day is the midnight that begins the next.
    pub at: CivilTime,
    /// Counters in fixed units, at most one per quantity, at least one.
    pub measurements: Vec<Measurement>,
    /// Doubts about these values.
    pub quality: Quality,
}

/// At which end of a day that has no time of day a model keeps its values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SetDay {
    /// At the midnight that begins it.
    Begins,
    /// At the midnight that ends it.
    Ends,
}

/// What a meter that has to be asked for its history keeps.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kept {
    /// A value of each month.
    Months,
    /// A value of each day, and so of each month.
    Days,
}

impl SetDay {
    /// The midnight at that end of the day of `time`, if the calendar has it.
    pub fn of(self, time: &CivilTime) -> Option<CivilTime> {
        let midnight = CivilTime { hour: 0, minute: 0, second: 0, ..*time };
        match self {
            Self::Begins => midnight.is_possible().then_some(midnight),
            Self::Ends => midnight.day_end(),
        }
    }
}

impl Frozen {
    /// What of a meter's history means something without the rest of its moment: what it counts.
    pub const COUNTERS: [Quantity; 3] = [Quantity::Energy, Quantity::CoolingEnergy, Quantity::Volume];
}
