//! The values of allocators, room sensors, valves, due dates and mean temperatures.

use super::ExtraQuantity;
use crate::meter::TimePoint;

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
