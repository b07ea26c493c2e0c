//! What a rule has found on a meter.

use std::fmt::Display;

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// Cooling against its target.
    PoorCooling,
    /// Supply against return temperature.
    SwappedSensors,
    /// Counted against expected energy.
    StuckMeter,
    /// Counted energy against that which volume and temperatures give.
    EnergyMismatch,
    /// Volume through the closed valve against the tolerated volume.
    ValveLeak,
    /// A main meter's energy against that of the meters below it.
    Imbalance,
    /// Used against expected energy.
    UnusualUse,
    /// The value is the number of days left, and the evidence is the energy that is billed by the meter.
    CalibrationDue,
    /// Cooling against what it used to be.
    SensorDrift,
    /// Room temperature against its target.
    ColdHome,
    /// The median room temperature of a building against its target.
    ColdBuilding,
    OverheatedBuilding,
    /// The coldest against the warmest quarter of a building's homes.
    UnevenBuilding,
    /// The energy of a home whose heating is suspended, against what is tolerated.
    HeatWhileSuspended,
}

/// What the evidence of a finding points to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Indication {
    Calculator,
    FlowSensor,
    SupplySensor,
    ReturnSensor,
    NewBypass,
    CoolWater,
    LittleWater,
    CoolSupply,
    LowFlow,
}

impl Indication {
    const ALL: [Self; 9] = [
        Self::Calculator,
        Self::FlowSensor,
        Self::SupplySensor,
        Self::ReturnSensor,
        Self::NewBypass,
        Self::CoolWater,
        Self::LittleWater,
        Self::CoolSupply,
        Self::LowFlow,
    ];

    /// Its code is stored in the database.
    pub fn sentence(self) -> Message {
        match self {
            Self::Calculator => coded!(indication::Calculator),
            Self::FlowSensor => coded!(indication::FlowSensor),
            Self::SupplySensor => coded!(indication::SupplySensor),
            Self::ReturnSensor => coded!(indication::ReturnSensor),
            Self::NewBypass => coded!(indication::NewBypass),
            Self::CoolWater => coded!(indication::CoolWater),
            Self::LittleWater => coded!(indication::LittleWater),
            Self::CoolSupply => coded!(indication::CoolSupply),
            Self::LowFlow => coded!(indication::LowFlow),
        }
    }

    pub fn named(code: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|indication| indication.sentence().code == code)
    }
}

/// What the evidence of a kind is in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Measure {
    /// J a day.
    Energy,
    /// mL a day.
    Volume,
    /// m°C.
    Temperature,
    /// mK.
    Cooling,
}

impl Kind {
    pub const ALL: [Self; 14] = [
        Self::PoorCooling,
        Self::SwappedSensors,
        Self::StuckMeter,
        Self::EnergyMismatch,
        Self::ValveLeak,
        Self::Imbalance,
        Self::UnusualUse,
        Self::CalibrationDue,
        Self::SensorDrift,
        Self::ColdHome,
        Self::ColdBuilding,
        Self::OverheatedBuilding,
        Self::UnevenBuilding,
        Self::HeatWhileSuspended,
    ];

    /// Stored in the database: it never changes.
    pub const fn name(self) -> &'static str {
        match self {
            Self::PoorCooling => "poor-cooling",
            Self::SwappedSensors => "swapped-sensors",
            Self::StuckMeter => "stuck-meter",
            Self::EnergyMismatch => "energy-mismatch",
            Self::ValveLeak => "valve-leak",
            Self::Imbalance => "imbalance",
            Self::UnusualUse => "unusual-use",
            Self::CalibrationDue => "calibration-due",
            Self::SensorDrift => "sensor-drift",
            Self::ColdHome => "cold-home",
            Self::ColdBuilding => "cold-building",
            Self::OverheatedBuilding => "overheated-building",
            Self::UnevenBuilding => "uneven-building",
            Self::HeatWhileSuspended => "heat-while-suspended",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|kind| kind.name() == name)
    }

    pub const fn measure(self) -> Measure {
        match self {
            Self::PoorCooling | Self::SensorDrift => Measure::Cooling,
            Self::SwappedSensors
            | Self::ColdHome
            | Self::ColdBuilding
            | Self::OverheatedBuilding
            | Self::UnevenBuilding => Measure::Temperature,
            Self::ValveLeak => Measure::Volume,
            Self::StuckMeter
            | Self::EnergyMismatch
            | Self::Imbalance
            | Self::UnusualUse
            | Self::CalibrationDue
            | Self::HeatWhileSuspended => Measure::Energy,
        }
    }

    /// The amounts are rounded, and energy is in `unit`. `day` is for a value that is a number of days.
    pub fn sentence(
        self,
        meter: &str,
        [is, should, water, cost]: [impl Display; 4],
        unit: &str,
        day: impl FnOnce() -> Date,
    ) -> Message {
        match self {
            Self::PoorCooling => coded!(finding::PoorCooling { meter, cooling: is, target: should, water }),
            Self::SwappedSensors => coded!(finding::SwappedSensors { meter, supply: is, back: should }),
            Self::StuckMeter => coded!(finding::StuckMeter { meter, counted: is, usual: should, unit }),
            Self::EnergyMismatch => coded!(finding::EnergyMismatch { meter, counted: is, implied: should, unit }),
            Self::ValveLeak => coded!(finding::ValveLeak { meter, water }),
            Self::Imbalance => coded!(finding::Imbalance { meter, main: is, homes: should, unit }),
            Self::UnusualUse => coded!(finding::UnusualUse { meter, used: is, expected: should, unit }),
            Self::CalibrationDue => {
                coded!(finding::CalibrationDue { meter, day: day() })
            }
            Self::SensorDrift => coded!(finding::SensorDrift { meter, cooling: is, usual: should }),
            Self::ColdHome => coded!(finding::ColdHome { meter, room: is, target: should }),
            Self::ColdBuilding => coded!(finding::ColdBuilding { meter, room: is, target: should }),
            Self::OverheatedBuilding => {
                coded!(finding::OverheatedBuilding { meter, room: is, target: should, wasted: cost, unit })
            }
            Self::UnevenBuilding => coded!(finding::UnevenBuilding { meter, coldest: is, warmest: should }),
            Self::HeatWhileSuspended => coded!(finding::HeatWhileSuspended { meter, used: is, unit }),
        }
    }

    /// Whether the meter's readings contradict physics, so that its rows of a bill are held. A drift is only inferred from its past.
    pub const fn holds_bill(self) -> bool {
        matches!(self, Self::SwappedSensors | Self::StuckMeter | Self::EnergyMismatch)
    }

    /// Whether it says that the meter counts wrongly.
    pub const fn is_meter_fault(self) -> bool {
        self.holds_bill() || matches!(self, Self::SensorDrift)
    }

    /// Whether its days are no reference for later ones: a repair would look like a new fault.
    pub const fn upsets_past(self) -> bool {
        self.is_meter_fault() || matches!(self, Self::PoorCooling)
    }

    /// Whether it is about the rooms of a whole building, whichever meter has it.
    pub const fn is_of_building(self) -> bool {
        matches!(self, Self::ColdBuilding | Self::OverheatedBuilding | Self::UnevenBuilding)
    }

    pub const fn priority(self) -> Priority {
        match self {
            Self::ColdHome | Self::ColdBuilding => Priority::Cold,
            Self::UnusualUse => Priority::Behaviour,
            _ => Priority::Money,
        }
    }
}

/// Findings rank in this order, and within it by their cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Priority {
    /// People are cold.
    Cold,
    /// Heat is wasted or wrongly billed.
    Money,
    /// It may be no more than what people do.
    Behaviour,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Finding {
    pub kind: Kind,
    pub indication: Option<Indication>,
    /// The first day that showed it.
    pub since: Date,
    /// The heat that is wasted or wrongly billed, J a day. Findings of one [`Priority`] are ranked by it.
    pub cost: i64,
    /// The two sides that [`Kind`] names, on the last day that showed it.
    pub value: i64,
    pub expected: i64,
    /// Excess or leaking water, mL a day; zero for the other kinds.
    pub water: i64,
    /// One point for each day of the window.
    pub evidence: Vec<Point>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Point {
    pub day: Date,
    pub value: Option<i64>,
    pub expected: Option<i64>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_code_of_the_catalogue_is_a_kind_with_its_own_sentence() {
        let codes: Vec<_> = message_codes::finding::ALL.iter().map(|known| known.code).collect();
        assert_eq!(codes, Kind::ALL.map(Kind::name), "list both in the same order");
        assert_eq!(codes, Kind::ALL.map(|kind| kind.sentence("m", [0; 4], "kWh", Date::default).code));
    }
}
