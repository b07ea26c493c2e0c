//! What else has seen the heat of a home: its building's main meter, and its room sensors.

use super::devices::PlaceDevices;
use super::loss::Loss;

#[derive(Clone, Copy)]
pub(super) struct Witnesses<'a> {
    pub loss: Option<&'a Loss>,
    pub home: Option<&'a PlaceDevices<'a>>,
}

impl Witnesses<'_> {
    /// K above its target.
    pub fn room(&self, day: usize) -> Option<f64> {
        Some(self.home?.room(day)?.above_target())
    }
}
