//! Room temperatures: a sensor's day, and how homes are spread around their targets.

use std::ops::{Add, RangeInclusive};

use crate::statistics::mean;

/// The room temperature that a home needs even while its heating is suspended, m°C.
pub const FROST_GUARD: i32 = 5_000;
/// From so many mK above the target a home is cool, on target, warm and hot.
const CLASSES: [i64; 4] = [-2_000, -1_000, 2_000, 4_000];

/// One day of a room sensor, m°C.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RoomDay {
    pub mean: i32,
    pub target: i32,
}

impl RoomDay {
    pub const USUAL_TARGET: i32 = 20_000;
    /// Colder and warmer values are those of a broken sensor, or of one that is in no room.
    pub const PLAUSIBLE: RangeInclusive<i64> = 1_000..=45_000;

    /// `None` without a plausible temperature.
    pub fn of(temperatures: impl IntoIterator<Item = i64>, target: i32) -> Option<Self> {
        let plausible = temperatures.into_iter().filter(|temperature| Self::PLAUSIBLE.contains(temperature));
        Some(Self { mean: mean(plausible.map(|temperature| temperature as f64))?.round() as i32, target })
    }
}

/// Adds up over homes and days.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RoomSums {
    /// The days of homes that are cold, cool, on target, warm and hot.
    pub classes: [i64; CLASSES.len() + 1],
    /// m°C, once for each of them.
    pub temperature: i64,
    pub target: i64,
}

impl RoomSums {
    pub(crate) fn of(RoomDay { mean, target }: RoomDay) -> Self {
        Self::of_home(mean.into(), target.into())
    }

    fn of_home(temperature: i64, target: i64) -> Self {
        let class = CLASSES.partition_point(|from| *from <= temperature - target);
        Self { classes: std::array::from_fn(|number| i64::from(number == class)), temperature, target }
    }

    pub fn home_days(&self) -> i64 {
        self.classes.iter().sum()
    }

    /// The mean temperature and the mean target.
    pub fn means(&self) -> Option<(i64, i64)> {
        self.temperature.checked_div(self.home_days()).zip(self.target.checked_div(self.home_days()))
    }

    /// One day of all sensors of a home, so that a home with many counts no more than others.
    pub(crate) fn as_one_home(&self) -> Self {
        self.means().map(|(temperature, target)| Self::of_home(temperature, target)).unwrap_or_default()
    }
}

impl Add for RoomSums {
    type Output = Self;

    fn add(mut self, other: Self) -> Self {
        self.classes.iter_mut().zip(other.classes).for_each(|(sum, more)| *sum += more);
        Self { temperature: self.temperature + other.temperature, target: self.target + other.target, ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sensor(temperatures: &[i64]) -> RoomSums {
        RoomDay::of(temperatures.iter().copied(), 20_000).map(RoomSums::of).unwrap_or_default()
    }

    #[test]
    fn a_home_counts_once_with_the_mean_of_its_sensors() {
        let home = (sensor(&[15_000, 17_000]) + sensor(&[23_000, 85_000]) + sensor(&[0])).as_one_home();
        assert_eq!((home.classes, home.means()), ([0, 0, 1, 0, 0], Some((19_500, 20_000))));
        let limits = [17_999, 18_000, 19_000, 21_999, 22_000, 24_000].map(|temperature| sensor(&[temperature]));
        assert_eq!(limits.into_iter().fold(RoomSums::default(), Add::add).classes, [1, 1, 2, 1, 1]);
    }
}
