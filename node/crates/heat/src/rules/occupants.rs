//! How far people may have moved the cooling of a home on its newest days, with no fault of its meter.

use super::fit::Fit;
use super::past::OwnPast;
use super::shift::{Shift, level_before};
use super::window::{Load, RECENT_DAYS, Window};
use crate::physics::KELVIN;
use crate::statistics::{deviation, mean};

/// Scales of the logarithm of the cooling. People set the room warmer or cooler, mK.
const ROOM_SET: f64 = 0.1 * KELVIN;
/// They open and close radiators: this share of them. The cooling follows as far as it does the water.
const RADIATORS: f64 = 0.015;
/// How far that is without temperatures.
const USUAL_SLOPE: f64 = -0.6;
/// The same heat then takes more water or less: this share of a change of the water that is opposite to the cooling's.
const OPPOSITE: f64 = 0.07;
/// The past may not reach to a day with much more or less water: this share of the greatest change.
const UNSTEADY: f64 = 0.05;
/// People do again what they have done: these shares of the furthest that an earlier day's cooling was off to the same side, and
/// of what it was off by just before.
const AS_BEFORE: f64 = 0.145;
const RESTLESS: f64 = 0.23;
/// What they do passes, and a fault stays: this share of what the newest day lacks of the shift.
const FADING: f64 = 0.55;
/// When the heating ends, only taps are left, and water and cooling fall together. Without neighbours to show that, this share of the
/// water's fall counts.
const SEASON_END: f64 = 0.32;
/// Taps and trickles take about this share of a neighbour's water, and weigh more in a home that takes less.
const TAPS: f64 = 0.008;

/// The water of a home scatters by at least this logarithm, and has changed if it has moved by so many standard deviations.
const WATER_NOISE: f64 = 0.05;
const WATER_CHANGED: f64 = 2.0;
/// The odds of people grow with that distance as the tail of Student's distribution falls, by this power.
const BY_WATER: f64 = 1.65;

pub(super) struct OccupantBehaviour<'a> {
    window: &'a Window<'a>,
    /// The logarithm of each day's volume over the usual one, and its standard deviation on the older days.
    water: Vec<Option<f64>>,
    water_noise: f64,
    /// The [slope](OwnPast::radiator_slope) of its radiators.
    slope: f64,
}

impl<'a> OccupantBehaviour<'a> {
    pub fn of(window: &'a Window<'a>, past: &OwnPast<'_>) -> Self {
        let water = Vec::from_iter(past.volume().into_iter().map(|volume| Some(volume.filter(|it| *it > 0.0)?.ln())));
        let older = Vec::from_iter(water.iter().rev().skip(RECENT_DAYS).flatten().copied());
        let slope = past.radiator_slope().unwrap_or(USUAL_SLOPE);
        Self { window, water_noise: deviation(&older).hypot(WATER_NOISE), water, slope }
    }

    /// The `shift` of the `cooling` on `days`, with the scales of what they may have done.
    pub fn widen(&self, shift: Shift, cooling: &Fit<3>, days: &[usize]) -> Shift {
        let (window, side) = (self.window, shift.size.signum());
        let is_falling_alone = window.best_load() == Load::Weather && side < 0.0;
        let (level, step) = self.change_of_water(days);
        let opposite = |change: f64| (change * -side).max(0.0);
        let share = |day: &usize| Some(window.throughput(*day)?.volume / window.neighbours.on(*day).volume?);
        let share = mean(days.iter().filter_map(share)).filter(|_| window.neighbours.share_supply);
        let earlier = (0..window.len().saturating_sub(RECENT_DAYS)).take_while(|day| !days.contains(day));
        let earlier = earlier.filter_map(|day| cooling.residual(day));
        let newest = days.last().and_then(|day| cooling.residual(*day)).unwrap_or(shift.size);
        let expected = mean(days.iter().filter_map(|day| cooling.expected(*day))).map_or(f64::MAX, f64::exp);
        shift.widened(&[
            ROOM_SET / expected,
            RADIATORS * self.slope,
            OPPOSITE * opposite(level).hypot(opposite(step)),
            UNSTEADY * days.iter().filter_map(|day| self.water(*day)).map(f64::abs).fold(0.0, f64::max),
            AS_BEFORE * earlier.map(|off| off * side).fold(0.0, f64::max),
            RESTLESS * level_before(days, |day| cooling.residual(day)).unwrap_or(0.0),
            FADING * ((shift.size - newest) * side).max(0.0),
            if is_falling_alone { SEASON_END * level.min(0.0) } else { 0.0 },
            TAPS / share.unwrap_or(1.0),
        ])
    }

    /// The logarithm of how much likelier the water of `days` is by their doing than with a miscount, which leaves it as it was.
    pub fn evidence(&self, days: &[usize]) -> f64 {
        let (level, step) = self.change_of_water(days);
        BY_WATER * (level.hypot(step) / (WATER_CHANGED * self.water_noise)).powi(2).ln_1p()
    }

    /// On `days`: from its usual level, and from that just before them.
    fn change_of_water(&self, days: &[usize]) -> (f64, f64) {
        let level = mean(days.iter().filter_map(|day| self.water(*day))).unwrap_or(0.0);
        (level, level - level_before(days, |day| self.water(day)).unwrap_or(0.0))
    }

    fn water(&self, day: usize) -> Option<f64> {
        *self.water.get(day)?
    }
}
