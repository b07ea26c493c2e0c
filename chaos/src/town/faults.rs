//! The faults that are planted into the town's buildings.

use crate::field::load::{Amounts, Scale};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fault {
    /// A home's meter counts nothing.
    Stuck,
    /// An open bypass in the cellar doubles the building's flow.
    Bypass,
    /// A fifth of the flow passes a home's closed valve.
    LeakingValve,
    /// A home's sensors change places, and its meter counts no more energy.
    Swapped,
    /// 30 % more heat leaves the building's pipes, by no meter.
    Tapped,
    /// A home's meter counts 70 % of the energy.
    Miscounting,
    /// A home takes twice the heat.
    OpenWindows,
    /// A home takes 2.2 times the water for the same heat.
    Unbalanced,
    /// A meter's calibration runs out in three weeks.
    Calibration,
}

impl Fault {
    pub const ALL: [Self; 9] = [
        Self::Stuck,
        Self::Bypass,
        Self::LeakingValve,
        Self::Swapped,
        Self::Tapped,
        Self::Miscounting,
        Self::OpenWindows,
        Self::Unbalanced,
        Self::Calibration,
    ];

    /// The kind of finding that hearth should report.
    pub const fn finding(self) -> &'static str {
        match self {
            Self::Stuck => "stuck-meter",
            Self::Bypass | Self::Unbalanced => "poor-cooling",
            Self::LeakingValve => "valve-leak",
            Self::Swapped => "swapped-sensors",
            Self::Tapped => "imbalance",
            Self::Miscounting => "energy-mismatch",
            Self::OpenWindows => "unusual-use",
            Self::Calibration => "calibration-due",
        }
    }

    /// A flat may have guests, so its use has to last before it is unusual.
    pub(super) const fn days_earlier(self) -> f64 {
        if matches!(self, Self::OpenWindows) { 9.0 } else { 0.0 }
    }

    pub(super) const fn is_at_main_meter(self) -> bool {
        matches!(self, Self::Bypass | Self::Tapped)
    }

    /// What it does to a home's consumption.
    pub(super) const fn consumed(self, from: f64) -> Scale {
        match self {
            Self::LeakingValve => Scale::change(from, Amounts { heat: 0.2, water: 0.2 }),
            Self::OpenWindows => Scale::change(from, Amounts { heat: 2.0, water: 2.0 }),
            Self::Unbalanced => Scale::change(from, Amounts { heat: 1.0, water: 2.2 }),
            _ => Scale::NEUTRAL,
        }
    }

    /// What it does to the count of a home's meter.
    pub(super) const fn counted(self, from: f64) -> Scale {
        match self {
            Self::Stuck => Scale::change(from, Amounts::NONE),
            Self::Swapped => Scale::change(from, Amounts { heat: 0.0, water: 1.0 }),
            Self::Miscounting => Scale::change(from, Amounts { heat: 0.7, water: 1.0 }),
            _ => Scale::NEUTRAL,
        }
    }

    /// What it adds at the main meter, as a share of the homes' consumption.
    pub(super) const fn added(self, from: f64) -> Option<Scale> {
        let after = match self {
            Self::Bypass => Amounts { heat: 0.0, water: 1.0 },
            Self::Tapped => Amounts { heat: 0.3, water: 0.3 },
            _ => return None,
        };
        Some(Scale { before: Amounts::NONE, from, after })
    }
}
