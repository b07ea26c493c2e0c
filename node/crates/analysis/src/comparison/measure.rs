//! The quantities that can be compared, and where each is read from.

use billing::Unit;
use heat::Sums;
use heat::present::{self, PresentValues};
use metering_model::meter::{ExtraQuantity, Quantity};
use reading_store::ExportedRow;

use crate::wording::{amount, degrees};

const HOUR_SECONDS: f64 = 3_600.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Measure {
    Energy,
    EnergyPerArea,
    Volume,
    Power,
    Flow,
    Supply,
    Return,
    Difference,
    Room,
}

impl Measure {
    pub const NAMED: [(&str, Self); 9] = [
        ("energy", Self::Energy),
        ("energy_per_area", Self::EnergyPerArea),
        ("volume", Self::Volume),
        ("power", Self::Power),
        ("flow", Self::Flow),
        ("supply_temp", Self::Supply),
        ("return_temp", Self::Return),
        ("temp_difference", Self::Difference),
        ("room_temp", Self::Room),
    ];

    pub const fn is_sum(self) -> bool {
        matches!(self, Self::Energy | Self::EnergyPerArea | Self::Volume)
    }

    pub const fn is_temperature(self) -> bool {
        matches!(self, Self::Supply | Self::Return | Self::Difference | Self::Room)
    }

    pub fn unit(self, energy: Unit) -> &'static str {
        match self {
            Self::Energy => energy.name(),
            Self::EnergyPerArea => "kWh/m²",
            Self::Volume => "m³",
            Self::Power => "kW",
            Self::Flow => "m³/h",
            Self::Supply | Self::Return | Self::Room => "°C",
            Self::Difference => "K",
        }
    }

    /// Its value over days with these sums, which last so many seconds.
    pub fn of_days(self, sums: &Sums, seconds: u64, energy_unit: Unit) -> Option<f64> {
        let figures = sums.figures(seconds);
        let volume = figures.volume.map(|volume| amount(Unit::M3, volume));
        match self {
            Self::Energy => figures.energy.map(|energy| amount(energy_unit, energy)),
            Self::EnergyPerArea => figures.energy_per_area.map(|energy| amount(Unit::KWH, energy)),
            Self::Volume => volume,
            Self::Power => figures.power.map(|milliwatt| present::Quantity::Power.shown(milliwatt)),
            Self::Flow => volume.map(|volume| volume * HOUR_SECONDS / seconds as f64),
            Self::Supply => figures.supply.map(degrees),
            Self::Return => figures.return_.map(degrees),
            Self::Difference => figures.cooling.map(degrees),
            Self::Room => sums.rooms.means().map(|(mean, _)| degrees(mean)),
        }
    }

    /// The share of [`Self::of_days`] that rests on estimates.
    pub fn estimated_share(self, sums: &Sums, seconds: u64) -> f64 {
        let figures = sums.figures(seconds);
        match self {
            Self::Energy | Self::EnergyPerArea | Self::Power => figures.estimated_share,
            Self::Volume | Self::Flow => figures.estimated_volume_share,
            Self::Difference => figures.estimated_share.max(figures.estimated_volume_share),
            Self::Supply | Self::Return | Self::Room => 0.0,
        }
    }

    /// Its value in one reading, if that has a valid one.
    pub fn of_reading(self, row: &ExportedRow) -> Option<f64> {
        let quantity = match self {
            Self::Energy | Self::EnergyPerArea | Self::Volume => return None,
            Self::Power => present::Quantity::Power,
            Self::Flow => present::Quantity::Flow,
            Self::Supply => present::Quantity::SupplyTemp,
            Self::Return => present::Quantity::ReturnTemp,
            Self::Difference => present::Quantity::TempDifference,
            Self::Room => present::Quantity::RoomTemp,
        };
        present_values(row).valid(quantity).map(|value| quantity.shown(value))
    }
}

/// The values of a reading that can be compared.
fn present_values(row: &ExportedRow) -> PresentValues {
    let read = |number: u32| row.numbered_values().find(|it| it.quantity == number).map(|it| it.value);
    PresentValues {
        supply: read(Quantity::SupplyTemp.number()),
        return_: read(Quantity::ReturnTemp.number()),
        difference: read(Quantity::TempDifference.number()),
        power: read(Quantity::Power.number()),
        flow: read(Quantity::Flow.number()),
        room: read(ExtraQuantity::RoomTemp.number()),
        ..PresentValues::default()
    }
}
