//! Named points at fixed offsets: numbers that are shown, and are no quantity.

use serde::Deserialize;

use super::coding::Coding;
use super::condition::beyond;
use metering_model::amount::{Amount, Unit};
use metering_model::meter::{MOST_POINTS, PointDescription, PointValue};
use metering_model::scale::Scale;

/// One named number of some bytes.
#[derive(Debug, Clone, Deserialize)]
#[serde(from = "Keys")]
pub(crate) struct Point {
    pub(crate) description: PointDescription,
    pub(crate) at: u8,
    pub(crate) coding: Coding,
    scale: Scale,
    /// The number by which the device says that it has no such sensor.
    absent: Option<i64>,
}

/// A point as its file has it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Keys {
    name: String,
    #[serde(default)]
    unit: String,
    at: u8,
    #[serde(rename = "type")]
    coding: Coding,
    #[serde(default)]
    scale: Scale,
    absent: Option<i64>,
}

impl From<Keys> for Point {
    fn from(Keys { name, unit, at, coding, scale, absent }: Keys) -> Self {
        Self { description: PointDescription { name, unit, states: None }, at, coding, scale, absent }
    }
}

impl Point {
    /// Its value in `bytes`.
    pub(crate) fn read(&self, bytes: &[u8]) -> PointValue {
        let number = self.coding.number(bytes, self.at).filter(|number| Some(*number) != self.absent);
        self.description.with(number.and_then(|number| Amount::decimal(number, 0, Unit::Plain).times(self.scale)))
    }
}

/// Why `points` cannot be read from `length` bytes.
pub(crate) fn fault(points: &[Point], length: u8) -> Option<String> {
    if points.len() > MOST_POINTS {
        return Some(format!("{} points: write at most {MOST_POINTS}", points.len()));
    }
    points.iter().enumerate().find_map(|(before, point)| {
        let name = &point.description.name;
        let is_second = points.iter().take(before).any(|earlier| earlier.description.name == *name);
        let text = is_second
            .then(|| "a name stands once: rename one of the two".to_owned())
            .or_else(|| point.description.fault())
            .or_else(|| beyond(usize::from(point.at) + point.coding.length() - 1, length))
            .or_else(|| point.coding.absent_fault(point.absent))?;
        Some(format!("point {name:?}: {text}"))
    })
}
