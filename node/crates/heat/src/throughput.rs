//! The heat and the water of each day of a meter, also where a reading is missing.

use crate::physics;
use crate::summary::DaySummary;

/// With one reading a day, two that are missing on end leave so many days without their own rise of the registers.
const GAP_DAYS_MAX: usize = 3;

/// J and mL in 24 hours.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Throughput {
    pub energy: f64,
    pub volume: f64,
    /// It is the day's share of a gap, whose sum alone was measured.
    pub is_shared: bool,
}

impl Throughput {
    /// mK.
    pub fn cooling(self) -> Option<f64> {
        physics::cooling(self.energy, self.volume)
    }

    /// A gap counts once readings have closed it: until then its days are guesses.
    pub fn of_days(days: &[Option<DaySummary>]) -> Vec<Option<Self>> {
        let is_read = |day: &Option<DaySummary>| day.is_some_and(|day| day.is_whole());
        let is_in_short_gap = |number: usize| {
            let (before, after) = days.split_at(number);
            let sides = before.iter().rev().position(is_read).zip(after.iter().position(is_read));
            sides.is_some_and(|(before, after)| before + after <= GAP_DAYS_MAX)
        };
        let of_day = |number: usize, day: &DaySummary| {
            if day.is_whole() {
                return Some(Self { energy: day.daily_energy()?, volume: day.daily_volume()?, is_shared: false });
            }
            let shared = Self { energy: day.energy? as f64, volume: day.volume? as f64, is_shared: true };
            (shared.energy >= 0.0 && shared.volume >= 0.0 && is_in_short_gap(number)).then_some(shared)
        };
        days.iter().enumerate().map(|(number, day)| of_day(number, day.as_ref()?)).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_short_gap_between_readings_has_figures() {
        let estimated = DaySummary { energy: Some(8), volume: Some(2), ..DaySummary::default() };
        let read =
            DaySummary { counted_energy: Some(9), counted_volume: Some(3), observed_minutes: 24 * 60, ..estimated };
        let days = Vec::from_iter("-r---r----r-".chars().map(|day| Some(if day == 'r' { read } else { estimated })));
        let energies =
            Vec::from_iter(Throughput::of_days(&days).iter().map(|day| day.map_or(0, |day| day.energy as i64)));
        assert_eq!(energies, [0, 9, 8, 8, 8, 9, 0, 0, 0, 0, 9, 0]);
    }
}
