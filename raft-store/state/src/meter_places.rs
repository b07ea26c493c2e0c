//! The places of meters, from their own labels and those of their lines.

use metering_model::meter::LineId;
use metering_model::place::PlaceRef;

use super::registry::{Meter, Registry};

/// Reads the places of many meters. It remembers the place of the last line, which the next meter mostly shares.
#[derive(Debug)]
pub struct MeterPlaces<'r> {
    registry: &'r Registry,
    of_line: Option<(LineId, PlaceRef<'r>)>,
}

impl<'r> MeterPlaces<'r> {
    /// Begins without a line.
    pub const fn new(registry: &'r Registry) -> Self {
        Self { registry, of_line: None }
    }

    /// Returns the place of `meter`.
    pub fn of(&mut self, meter: &'r Meter) -> PlaceRef<'r> {
        self.of_line.take_if(|(line, _)| *line != meter.line);
        let (_, of_line) = self.of_line.get_or_insert_with(|| {
            let labels = self.registry.lines.get(&meter.line).into_iter().flat_map(|line| &line.spec.labels);
            (meter.line, PlaceRef::default().with(labels.map(|(name, value)| (name.as_str(), value.as_str()))))
        });
        of_line.with(meter.labels.iter())
    }
}

impl Registry {
    /// Returns the place of `meter`. [`MeterPlaces`] is faster for many.
    pub fn place_of<'r>(&'r self, meter: &'r Meter) -> PlaceRef<'r> {
        PlaceRef::default().with(self.labels(meter))
    }
}
