//! What a home's meter can be checked against: its building's main meter, and its room sensors.

use super::devices::PlaceDevices;
use super::loss::Loss;
use super::shift::level_before;
use crate::input::WINDOW_DAYS;
use crate::statistics::mean;

#[derive(Clone, Copy)]
pub(super) struct CrossChecks<'a> {
    pub loss: Option<&'a Loss>,
    pub home: Option<&'a PlaceDevices<'a>>,
}

impl CrossChecks<'_> {
    /// K above its target.
    pub fn room(&self, day: usize) -> Option<f64> {
        Some(self.home?.room(day)?.above_target())
    }

    /// By how many K the room has been warmer after day `first` than just before it. People do that, and no fault of a meter.
    pub fn warming(&self, first: usize) -> Option<f64> {
        let room = |day| self.room(day);
        Some(mean((first + 1..WINDOW_DAYS).filter_map(room))? - level_before(&[first], room)?)
    }
}
