//! Sums that add up over meters and days, and the figures that are read from them.

use std::iter::Sum;
use std::ops::{Add, AddAssign};

use crate::physics::{self, LITRE};
use crate::rooms::RoomSums;
use crate::summary::DaySummary;

const DAY_SECONDS: f64 = 86_400.0;
/// Areas are in hundredths of a square metre.
const SQUARE_METRE: f64 = 100.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Sums {
    pub energy: i64,
    pub estimated_energy: i64,
    pub volume: i64,
    pub estimated_volume: i64,
    /// The energy of the meters that have a volume.
    pub energy_with_volume: i64,
    /// The litres whose temperatures are known, and those litres times m°C.
    pub weight: i64,
    pub weighted_supply: i64,
    pub weighted_return: i64,
    /// The energy of the places whose floor area is known, and that area in 0.01 m2, once for each day.
    pub energy_with_area: i64,
    pub area_days: i64,
    /// The meters that count, once for each day. Zero: nothing is known.
    pub meter_days: i64,
    pub rooms: RoomSums,
}

/// `None` where the meters do not tell.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Figures {
    pub energy: Option<i64>,
    /// The mean, mW.
    pub power: Option<i64>,
    pub volume: Option<i64>,
    /// Weighted by flow.
    pub supply: Option<i64>,
    pub return_: Option<i64>,
    /// From energy and volume, which miss nothing between two readings. Without a volume, supply minus return.
    pub cooling: Option<i64>,
    /// J/m2 in the whole period.
    pub energy_per_area: Option<i64>,
    /// Of the energy and of the volume, from 0 to 1.
    pub estimated_share: f64,
    pub estimated_volume_share: f64,
}

/// Whether meters with the heat `own` are no main meters: they have half of the heat `below` them, or less. A coarse display shows a
/// day as nothing, or as more than half.
pub(crate) const fn is_beside(own: i64, below: i64) -> bool {
    own > 0 && own <= below / 2
}

impl Sums {
    /// No heat for a day without energy, so that a water meter does not count.
    pub fn of(day: &DaySummary) -> Self {
        let Some(energy) = day.energy else {
            return Self { rooms: day.room.map(RoomSums::of).unwrap_or_default(), ..Self::default() };
        };
        let volume = day.volume.map(|volume| volume as f64);
        let weight = day.difference().and_then(|difference| volume.or(physics::volume(energy as f64, difference)));
        let weight = weight.map_or(0, |volume| (volume / LITRE).ceil().max(0.0) as i64);
        let weighted = |temperature: Option<i32>| weight.saturating_mul(temperature.unwrap_or(0).into());
        Self {
            energy,
            estimated_energy: day.estimated_energy,
            volume: day.volume.unwrap_or(0),
            estimated_volume: day.estimated_volume,
            energy_with_volume: day.volume.map_or(0, |_| energy),
            weight,
            weighted_supply: weighted(day.supply),
            weighted_return: weighted(day.return_),
            meter_days: 1,
            ..Self::default()
        }
    }

    /// One day of a place, from the sums of its `own` meters and those of the places directly `below` it. `area` is in 0.01 m2.
    ///
    /// Own meters are main meters: they have counted the heat below them already. Only on a day for which they have no figure do
    /// the places below count. Where they are [beside](is_beside) those places, both count.
    pub fn of_place(own: Self, below: Self, area: Option<i64>) -> Self {
        let is_beside = is_beside(own.energy, below.energy);
        let sums = if own.meter_days == 0 || is_beside { own + below } else { own };
        let sums = Self { rooms: own.rooms.as_one_home() + below.rooms, ..sums };
        match area.filter(|area| *area > 0 && sums.meter_days > 0 && sums.area_days == 0) {
            Some(area) => Self { energy_with_area: sums.energy, area_days: area, ..sums },
            None => sums,
        }
    }

    /// `seconds` is the length of the days that were added up.
    pub fn figures(&self, seconds: u64) -> Figures {
        if self.meter_days == 0 {
            return Figures::default();
        }
        let ratio = |amount: i64, by: f64| (by > 0.0).then(|| amount as f64 / by);
        let rounded = |value: Option<f64>| value.map(|value| value.round() as i64);
        let [supply, return_] = [self.weighted_supply, self.weighted_return].map(|sum| ratio(sum, self.weight as f64));
        let cooling = physics::cooling(self.energy_with_volume as f64, self.volume as f64);
        let days = (seconds as f64 / DAY_SECONDS).round().max(1.0);
        Figures {
            energy: Some(self.energy),
            power: rounded(ratio(self.energy, seconds as f64 / 1_000.0)),
            volume: (self.volume != 0 || self.energy_with_volume == self.energy).then_some(self.volume),
            supply: rounded(supply),
            return_: rounded(return_),
            cooling: rounded(cooling.or_else(|| Some(supply? - return_?))),
            energy_per_area: rounded(ratio(self.energy_with_area, self.area_days as f64 / days / SQUARE_METRE)),
            estimated_share: ratio(self.estimated_energy, self.energy as f64).unwrap_or(0.0).min(1.0),
            estimated_volume_share: ratio(self.estimated_volume, self.volume as f64).unwrap_or(0.0).min(1.0),
        }
    }
}

impl Add for Sums {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let sum = |field: fn(&Self) -> i64| field(&self).saturating_add(field(&other));
        Self {
            energy: sum(|sums| sums.energy),
            estimated_energy: sum(|sums| sums.estimated_energy),
            volume: sum(|sums| sums.volume),
            estimated_volume: sum(|sums| sums.estimated_volume),
            energy_with_volume: sum(|sums| sums.energy_with_volume),
            weight: sum(|sums| sums.weight),
            weighted_supply: sum(|sums| sums.weighted_supply),
            weighted_return: sum(|sums| sums.weighted_return),
            energy_with_area: sum(|sums| sums.energy_with_area),
            area_days: sum(|sums| sums.area_days),
            meter_days: sum(|sums| sums.meter_days),
            rooms: self.rooms + other.rooms,
        }
    }
}

impl AddAssign for Sums {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl Sum for Sums {
    fn sum<I: Iterator<Item = Self>>(all: I) -> Self {
        all.fold(Self::default(), Add::add)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KWH: i64 = 3_600_000;
    const DAY: u64 = 86_400;

    fn meter(kwh: i64, litres: i64, supply: i32, return_: i32) -> Sums {
        let (energy, volume) = (Some(kwh * KWH), Some(litres * 1_000));
        let (supply, return_) = (Some(supply * 1_000), Some(return_ * 1_000));
        Sums::of(&DaySummary { energy, volume, supply, return_, ..DaySummary::default() })
    }

    #[test]
    fn temperatures_are_weighted_by_flow_and_cooling_comes_from_the_registers() {
        let figures = (meter(103, 3_000, 70, 40) + meter(17, 1_000, 66, 52)).figures(DAY);
        assert_eq!((figures.supply, figures.return_, figures.cooling), (Some(69_000), Some(43_000), Some(26_201)));
        assert_eq!((figures.power, figures.volume), (Some(5_000_000), Some(4_000_000)));
    }

    #[test]
    fn a_main_meter_counts_instead_of_its_homes_while_it_has_a_figure() {
        let homes = meter(40, 1_000, 70, 40) + meter(50, 1_000, 70, 40);
        assert_eq!(Sums::of_place(meter(100, 2_000, 70, 40), homes, None).energy, 100 * KWH);
        assert_eq!(Sums::of_place(Sums::of(&DaySummary::default()), homes, None).energy, 90 * KWH);
        assert_eq!(Sums::of_place(meter(45, 1_000, 70, 40), homes, None).energy, 135 * KWH, "a flat without its label");
    }

    #[test]
    fn energy_per_area_leaves_out_homes_without_an_area_or_a_meter() {
        let home = |own, area| Sums::of_place(own, Sums::default(), area);
        let homes =
            home(meter(40, 0, 0, 0), Some(8_000)) + home(meter(9, 0, 0, 0), None) + home(Sums::default(), Some(7_000));
        let day = Sums::of_place(Sums::default(), homes, Some(15_000));
        assert_eq!((day + day).figures(2 * DAY).energy_per_area, Some(KWH));
    }

    #[test]
    fn a_meter_without_a_volume_has_temperatures_and_a_water_meter_does_not_count() {
        let (energy, supply, return_) = (Some(100 * KWH), Some(80_000), Some(45_000));
        let day = DaySummary { energy, estimated_energy: 25 * KWH, supply, return_, ..DaySummary::default() };
        let water = DaySummary { volume: Some(1_000), ..DaySummary::default() };
        let figures = (Sums::of(&day) + Sums::of(&water)).figures(DAY);
        assert_eq!((figures.volume, figures.cooling, figures.estimated_share), (None, Some(35_000), 0.25));
        assert_eq!(Sums::of(&water).figures(DAY), Figures::default());
    }
}
