//! What a meter answers to one read, in exact integers of fixed units, so that equal displays give equal rows.
//!
//! | quantity                      | fixed unit | why this one                                            |
//! |-------------------------------|------------|---------------------------------------------------------|
//! | energy, cooling energy        | J          | the only unit in which Wh and J families are both whole |
//! | volume                        | mL         | the finest step EN 13757-3 can say (10^-6 m3)           |
//! | power                         | mW         | the finest step EN 13757-3 can say                      |
//! | flow                          | mL/h       | m3/h, m3/min and m3/s are whole multiples               |
//! | temperatures, difference      | m°C, mK    | the finest step EN 13757-3 can say                      |
//! | operating time, on time       | s          |                                                         |
//!
//! A doubt is stored beside the values, never a reason to drop them.

use serde::Deserialize;

use super::{CivilTime, DueDate, Extra, ExtraQuantity, Quality, Shape};

/// What a meter measures. The fixed unit of each is in the module's table.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Quantity {
    /// Heat energy, J.
    Energy,
    /// Cooling energy, J.
    CoolingEnergy,
    /// Volume, mL.
    Volume,
    /// Thermal power, mW.
    Power,
    /// Volume flow, mL/h.
    Flow,
    /// Flow (supply) temperature, m°C.
    SupplyTemp,
    /// Return temperature, m°C.
    ReturnTemp,
    /// Temperature difference, mK.
    TempDifference,
    /// Time in operation, s.
    OperatingTime,
    /// Time powered, s.
    OnTime,
    /// The meter's own error flags, bits as sent.
    ErrorFlags,
}

impl Quantity {
    /// Every quantity, in the order of the table's columns.
    pub const ALL: [Self; 11] = [
        Self::Energy,
        Self::CoolingEnergy,
        Self::Volume,
        Self::Power,
        Self::Flow,
        Self::SupplyTemp,
        Self::ReturnTemp,
        Self::TempDifference,
        Self::OperatingTime,
        Self::OnTime,
        Self::ErrorFlags,
    ];

    /// The name used in profiles, tables and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Energy => "energy",
            Self::CoolingEnergy => "cooling_energy",
            Self::Volume => "volume",
            Self::Power => "power",
            Self::Flow => "flow",
            Self::SupplyTemp => "supply_temp",
            Self::ReturnTemp => "return_temp",
            Self::TempDifference => "temp_difference",
            Self::OperatingTime => "operating_time",
            Self::OnTime => "on_time",
            Self::ErrorFlags => "error_flags",
        }
    }

    /// The fixed unit of the integers that carry this quantity.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::Energy | Self::CoolingEnergy => "J",
            Self::Volume => "mL",
            Self::Power => "mW",
            Self::Flow => "mL/h",
            Self::SupplyTemp | Self::ReturnTemp => "m°C",
            Self::TempDifference => "mK",
            Self::OperatingTime | Self::OnTime => "s",
            Self::ErrorFlags => "",
        }
    }

    /// What a heat, cold or water meter can show, in the quantity's fixed unit.
    pub const fn plausible(self) -> std::ops::RangeInclusive<i64> {
        match self {
            // 10^10 kWh, or 10^10 m3, is more than a city uses in a lifetime.
            Self::Energy | Self::CoolingEnergy => 0..=36_000_000_000_000_000,
            Self::Volume => 0..=10_000_000_000_000_000,
            // 1 GW is more than the main of a power station carries. It is negative where a meter counts heat and cold.
            Self::Power => -1_000_000_000_000..=1_000_000_000_000,
            // 20,000 m3/h fills a main of 1.4 m at 3.6 m/s. Water runs backwards through a leaking check valve, or through
            // a meter that is built in the wrong way round: in a house, not in a city's main.
            Self::Flow => -1_000_000_000..=20_000_000_000,
            // Sensors of EN 1434 end at 180 °C, those for superheated water at 200 °C. A broken one shows 327 or 999.
            Self::SupplyTemp | Self::ReturnTemp => -50_000..=250_000,
            Self::TempDifference => -250_000..=250_000,
            // A century.
            Self::OperatingTime | Self::OnTime => 0..=3_155_760_000,
            Self::ErrorFlags => i64::MIN..=i64::MAX,
        }
    }
}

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
}

impl ValveState {
    /// The name used in tables and on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Closed => "closed",
            Self::Fault => "fault",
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

    /// The same of a quantity that has no column.
    pub fn extra(&self, quantity: ExtraQuantity) -> Option<i64> {
        self.extras.iter().find(|extra| extra.quantity == quantity).map(|extra| extra.value)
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
