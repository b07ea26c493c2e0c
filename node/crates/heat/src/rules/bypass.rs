//! A bypass that has opened: the water rises in a step, and the heat does not. A thermostat opens gradually, or for more heat.

use super::check::USUAL_DAYS;
use crate::statistics::{median, quantile};

/// A bypass multiplies the water by at least this, from one day to the next but one.
const BYPASS_WATER: f64 = 1.4;
/// A radiator that gets more water gives more heat: more than this factor times that of the water to this power.
const RADIATOR: (f64, f64) = (1.1, 0.2);
/// The same beside a few days, which scatter more than the usual day.
const RADIATOR_LATELY: (f64, f64) = (1.1, 0.3);
/// It leaves at most this share of the cooling. People who close radiators leave more.
const BYPASS_COOLING: f64 = 0.6;
/// People who come home turn back to water that they took before. A bypass exceeds this quantile of it by this factor.
const KNOWN_WATER: (f64, f64) = (0.95, 1.2);
/// A step is measured from so many days before it.
const BEFORE_DAYS: usize = 3;

/// A day, as multiples of what is usual.
#[derive(Debug, Clone, Copy)]
pub(super) struct RelativeDay {
    pub cooling: f64,
    pub water: f64,
    pub heat: f64,
    /// mL, whatever the neighbours take.
    pub volume: f64,
}

impl RelativeDay {
    fn is_bypass(self, (factor, power): (f64, f64)) -> bool {
        self.cooling <= BYPASS_COOLING && self.heat <= factor * self.water.powf(power)
    }

    fn median(days: &[Self]) -> Option<Self> {
        let of = |figure: fn(&Self) -> f64| median(days.iter().map(figure));
        let (cooling, volume) = (of(|it| it.cooling)?, of(|it| it.volume)?);
        Some(Self { cooling, water: of(|it| it.water)?, heat: of(|it| it.heat)?, volume })
    }

    fn over(self, other: Self) -> Self {
        Self {
            cooling: self.cooling / other.cooling,
            water: self.water / other.water,
            heat: self.heat / other.heat,
            volume: self.volume / other.volume,
        }
    }
}

/// On the last of `days`.
pub(super) fn is_open(days: &[Option<RelativeDay>]) -> bool {
    days.last().copied().flatten().is_some_and(|last| last.is_bypass(RADIATOR)) && is_step(days)
}

/// Whether the newest days of poor cooling began as a bypass does, beside the days just before them.
fn is_step(days: &[Option<RelativeDay>]) -> bool {
    let newest = || days.iter().rev().flatten().copied();
    let run = Vec::from_iter(newest().take_while(|day| day.cooling <= BYPASS_COOLING));
    // The day on which a bypass opens is partly of it.
    let earlier = || newest().skip(run.len() + 1);
    let before = Vec::from_iter(earlier().take(BEFORE_DAYS));
    let most = quantile(earlier().map(|day| day.water), KNOWN_WATER.0).unwrap_or(0.0);
    // Its first days together, because a household's use scatters.
    let first = Vec::from_iter(run.iter().rev().take(USUAL_DAYS + 1).copied());
    RelativeDay::median(&first).zip(RelativeDay::median(&before)).is_some_and(|(first, before)| {
        let step = first.over(before);
        step.is_bypass(RADIATOR_LATELY) && step.volume >= BYPASS_WATER && first.water >= KNOWN_WATER.1 * most
    })
}
