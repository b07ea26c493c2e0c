//! The quantities of allocators, room sensors, valves, due dates and mean temperatures, which have no column of their own.

use super::Quantity;
use crate::mbus::time::TimePoint;

/// A quantity that is no [`Quantity`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ExtraQuantity {
    /// An allocator's units since its due date, in thousandths.
    AllocatorUnits,
    /// Room temperature, m°C.
    RoomTemp,
    /// Radiator temperature, m°C.
    RadiatorTemp,
    /// Relative humidity, in thousandths of a per cent.
    Humidity,
    /// Heat energy at the due date, J.
    DueEnergy,
    /// Cooling energy at the due date, J.
    DueCoolingEnergy,
    /// Volume at the due date, mL.
    DueVolume,
    /// An allocator's units at the due date, in thousandths.
    DueAllocatorUnits,
    /// The room temperature that a valve is set to, m°C.
    TargetTemp,
    /// How far a valve is open, per cent.
    ValvePercent,
    /// A register that sums volume times supply temperature, L·°C.
    SupplyTempVolume,
    /// The same with the return temperature.
    ReturnTempVolume,
}

impl ExtraQuantity {
    /// Spool records number them in this order, behind [`Quantity::ALL`]. Only append.
    pub const ALL: [Self; 12] = [
        Self::AllocatorUnits,
        Self::RoomTemp,
        Self::RadiatorTemp,
        Self::Humidity,
        Self::DueEnergy,
        Self::DueCoolingEnergy,
        Self::DueVolume,
        Self::DueAllocatorUnits,
        Self::TargetTemp,
        Self::ValvePercent,
        Self::SupplyTempVolume,
        Self::ReturnTempVolume,
    ];

    /// Each with its number in a spool record.
    pub fn numbered() -> impl Iterator<Item = (Self, u32)> {
        Self::ALL.into_iter().zip(Quantity::ALL.len() as u32 + 1..)
    }

    /// The one with this number in a spool record.
    pub fn of_number(number: u32) -> Option<Self> {
        Self::numbered().find(|(_, its)| *its == number).map(|(quantity, _)| quantity)
    }

    /// The name used on the command line, and in the column `extra`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::AllocatorUnits => "allocator_units",
            Self::RoomTemp => "room_temp",
            Self::RadiatorTemp => "radiator_temp",
            Self::Humidity => "humidity",
            Self::DueEnergy => "due_energy",
            Self::DueCoolingEnergy => "due_cooling_energy",
            Self::DueVolume => "due_volume",
            Self::DueAllocatorUnits => "due_allocator_units",
            Self::TargetTemp => "target_temp",
            Self::ValvePercent => "valve_percent",
            Self::SupplyTempVolume => "supply_temp_volume",
            Self::ReturnTempVolume => "return_temp_volume",
        }
    }

    /// The fixed unit of the integers that carry this quantity.
    pub const fn unit(self) -> &'static str {
        match self {
            Self::AllocatorUnits | Self::DueAllocatorUnits => "mHCA",
            Self::RoomTemp | Self::RadiatorTemp | Self::TargetTemp => Quantity::SupplyTemp.unit(),
            Self::Humidity => "m%RH",
            Self::ValvePercent => "%",
            Self::SupplyTempVolume | Self::ReturnTempVolume => "L°C",
            Self::DueEnergy | Self::DueCoolingEnergy => Quantity::Energy.unit(),
            Self::DueVolume => Quantity::Volume.unit(),
        }
    }
}

/// One such value: an exact integer in the quantity's fixed unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Extra {
    /// What was measured.
    pub quantity: ExtraQuantity,
    /// How much, in [`ExtraQuantity::unit`].
    pub value: i64,
}

/// When a meter stored the values of its due date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DueDate {
    /// The storage number.
    pub storage: u64,
    /// The date, if the telegram has one. Some meters send no year.
    pub date: Option<TimePoint>,
}
