//! What the newest days of a meter say of each cause of a [miscount](super::miscount). People change the registers' cooling too, so
//! other figures are weighed, which each cause shifts in its own way:
//!
//! ```text
//!                   cooling   counted over implied   supply beside neighbours'   building's loss
//!   wrong factor       x               x                                               x
//!   supply sensor      x                                        x                      x
//!   return sensor      x                                                               x
//!   people             x
//! ```
//!
//! Their evidence adds up, and its mean is taken over the sizes that the fault may have (a Bayes factor).

use std::cell::OnceCell;

use super::fit::Fit;
use super::loss::Loss;
use super::past::OwnPast;
use super::shift::{Noise, Shift, level_before};
use super::window::{Load, RECENT_DAYS, Window};
use crate::physics::{self, KELVIN};
use crate::statistics::{mean, median};

/// A cooling that is within so many scales of its past is not looked into.
const GLANCE: f64 = 1.9;
/// Without neighbours on the same water, weather and network pass for a drift. Its evidence is less by this logarithm.
const ALONE: f64 = 7.0;

/// The sizes of faults that are worth a visit: the logarithm of a factor, and a drift in mK. So many between them are tried.
const FACTORS: (f64, f64) = (0.15, 1.0);
const DRIFTS: (f64, f64) = (3.0 * KELVIN, 12.0 * KELVIN);
const SIZES: i32 = 8;
/// The least by which the days themselves have to be off: the logarithm of their ratio, and their cooling in mK.
const RATIO_MIN: f64 = 0.07;
pub(super) const DRIFT_MIN: f64 = 1.5 * KELVIN;
/// A drift leaves at least this share of the counted heat. Below it, the meter is stuck.
const LEFT_MIN: f64 = 0.05;

/// Scales of what people do to the cooling. They set the room warmer or cooler, mK.
const ROOM_SET: f64 = 0.16 * KELVIN;
/// With fewer radiators open, the same heat takes more water and cools it less: this share of a change of the water that is
/// opposite to the cooling's, from its usual level and from that just before.
const RADIATORS: f64 = 0.13;
/// No miscount changes the water. So these shares count of any other change, and of the greatest, to which the past may not reach.
const OTHER_USE: f64 = 0.065;
const UNSTEADY: f64 = 0.04;
/// People do again what they have done: these shares of the furthest that an earlier day's cooling was off to the same side, and
/// of what it was off by just before.
const AS_BEFORE: f64 = 0.145;
const RESTLESS: f64 = 0.35;
/// When the heating ends, only taps are left, and water and cooling fall together. Without neighbours to show that, this share of the
/// water's fall counts.
const SEASON_END: f64 = 0.32;
/// Taps and trickles take about this share of a neighbour's water, and weigh more in a home that takes less.
const TAPS: f64 = 0.008;
/// Scales of lasting changes in a sound meter's ratio: at least, and as a share of what its samples are usually off by.
const SAMPLE_BIAS: (f64, f64) = (0.01, 0.3);
/// Few samples are of the same hours every day, and miss what people change at others. This share of the cooling's shift is then a
/// scale of the ratio's.
const UNSEEN: f64 = 0.2;
/// No drift shifts the ratio, but samples of standing water do. This share of its shift is a scale of their supply.
const STANDING: f64 = 0.6;
/// Scales of lasting changes in what the pipes to a home lose in mK, and in the building's loss as a share of the home's heat.
const PIPES: f64 = 0.1 * KELVIN;
const LOSS: f64 = 0.024;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MeterDefect {
    Factor,
    SupplySensor,
    ReturnSensor,
}

/// The figures of a meter beside its own past. Most meters need no more than the cooling, so the others are fitted on demand.
pub(super) struct FittedFigures<'a> {
    window: &'a Window<'a>,
    past: OwnPast<'a>,
    loss: Option<&'a Loss>,
    pub cooling: Fit<3>,
    ratio: OnceCell<Fit<1>>,
    supply: OnceCell<Fit<2>>,
    water: OnceCell<Vec<Option<f64>>>,
}

impl<'a> FittedFigures<'a> {
    pub fn new(window: &'a Window<'a>, past: OwnPast<'a>, loss: Option<&'a Loss>) -> Self {
        let (ratio, supply, water) = Default::default();
        Self { window, cooling: past.cooling(), past, loss, ratio, supply, water }
    }

    pub fn ratio(&self) -> &Fit<1> {
        self.ratio.get_or_init(|| self.past.ratio())
    }

    /// `None` if the cooling of `days` is about as it was.
    pub fn indicators(&self, days: &[usize]) -> Option<Indicators> {
        let window = self.window;
        let expected = mean(days.iter().filter_map(|day| self.cooling.expected(*day)))?.exp();
        let cooling = Shift::of_logarithms(&self.cooling, days, Noise::REGISTERS)?.widened(&[ROOM_SET / expected]);
        if cooling.distance() <= GLANCE {
            return None;
        }
        let heat =
            physics::energy(mean(days.iter().filter_map(|day| Some(window.throughput(*day)?.volume)))?, expected);
        let ratio = ratio_shift(self.ratio(), days);
        let of_samples = ratio.map_or(0.0, |(ratio, _)| STANDING * ratio.size * expected);
        let supply = Shift::of(self.supply.get_or_init(|| self.past.supply()), days, Noise::WILD);
        let unseen = if window.is_sparse(days.iter().copied()) { UNSEEN * cooling.size } else { 0.0 };
        Some(Indicators {
            cooling: self.allowing_for_people(cooling, days),
            ratio: ratio.map(|(shift, whole)| (shift.widened(&[unseen]), whole)),
            supply: supply.map(|shift| shift.widened(&[PIPES, of_samples])),
            loss: self.loss.and_then(|loss| loss.shift(window, days)).map(|shift| shift.widened(&[LOSS * heat])),
            expected: (expected, heat),
        })
    }

    fn allowing_for_people(&self, cooling: Shift, days: &[usize]) -> Shift {
        let (window, side) = (self.window, cooling.size.signum());
        let volumes = self.water.get_or_init(|| self.past.volume());
        let water = |day: usize| Some((*volumes.get(day)?).filter(|volume| *volume > 0.0)?.ln());
        let changes = || days.iter().filter_map(|day| water(*day));
        let change = mean(changes()).unwrap_or(0.0);
        let opposite = |change: f64| (change * -side).max(0.0);
        let fall = if window.best_load() == Load::Weather && side < 0.0 { change.min(0.0) } else { 0.0 };
        let share = |day: &usize| Some(window.throughput(*day)?.volume / window.neighbours.on(*day).volume?);
        let share = mean(days.iter().filter_map(share)).filter(|_| window.neighbours.share_supply);
        let earlier = (0..window.len().saturating_sub(RECENT_DAYS)).take_while(|day| !days.contains(day));
        let earlier = earlier.filter_map(|day| self.cooling.residual(day));
        cooling.widened(&[
            RADIATORS * opposite(change).hypot(opposite(change - level_before(days, water).unwrap_or(0.0))),
            OTHER_USE * opposite(-change),
            UNSTEADY * changes().map(f64::abs).fold(0.0, f64::max),
            SEASON_END * fall,
            TAPS / share.unwrap_or(1.0),
            AS_BEFORE * earlier.map(|off| off * side).fold(0.0, f64::max),
            RESTLESS * level_before(days, |day| self.cooling.residual(day)).unwrap_or(0.0),
        ])
    }
}

/// The shifts of the newest days.
pub(super) struct Indicators {
    /// As a logarithm.
    pub cooling: Shift,
    /// The logarithm of counted over implied energy, with what it is on these days.
    ratio: Option<(Shift, f64)>,
    /// mK.
    supply: Option<Shift>,
    /// J a day.
    loss: Option<Shift>,
    /// What the cooling should have been in mK, and the heat in J a day.
    expected: (f64, f64),
}

impl Indicators {
    /// With the logarithm of its evidence.
    pub fn likeliest(&self, window: &Window<'_>, days: &[usize]) -> Option<(f64, MeterDefect)> {
        let sign = self.cooling.size.signum();
        // A ratio that has come nearer to one is no fault.
        let is_factor = self.ratio.is_some_and(|(shift, whole)| (shift.size * sign).min(whole * sign) > RATIO_MIN);
        // Any of its homes changes the cooling of a main meter. Its drift shows in the building's balance.
        let is_drift = !window.is_main && self.cooling.size.exp_m1().abs() * self.expected.0 >= DRIFT_MIN;
        let is_heating = !days.iter().any(|day| window.is_mild(*day));
        let possible = [
            (MeterDefect::Factor, is_factor),
            (MeterDefect::SupplySensor, is_drift && self.supply.is_some()),
            (MeterDefect::ReturnSensor, is_drift && is_heating),
        ];
        let weigh = |cause| {
            // Either sensor has half of the drifts.
            let of_drift = std::f64::consts::LN_2 + if window.neighbours.share_supply { 0.0 } else { ALONE };
            (self.evidence(cause) - if cause == MeterDefect::Factor { 0.0 } else { of_drift }, cause)
        };
        let possible = possible.into_iter().filter(|(_, is_possible)| *is_possible);
        possible.map(|(cause, _)| weigh(cause)).max_by(|one, other| one.0.total_cmp(&other.0))
    }

    /// The logarithm of its mean over all sizes.
    fn evidence(&self, cause: MeterDefect) -> f64 {
        let (cooling, heat) = self.expected;
        let (least, most) = if cause == MeterDefect::Factor { FACTORS } else { DRIFTS };
        let of_size = |number: i32| {
            let size =
                (least * (most / least).powf(f64::from(number) / f64::from(SIZES - 1))).copysign(self.cooling.size);
            // The share of the heat that is counted too much.
            let error = if cause == MeterDefect::Factor { size.exp_m1() } else { (size / cooling).max(LEFT_MIN - 1.0) };
            let own = match cause {
                MeterDefect::Factor => self.ratio.map(|(ratio, _)| ratio.evidence(size)),
                MeterDefect::SupplySensor => self.supply.map(|supply| supply.evidence(size)),
                MeterDefect::ReturnSensor => None,
            };
            let of_loss = self.loss.map(|loss| loss.evidence(-error * heat));
            (self.cooling.evidence(error.ln_1p()) + own.unwrap_or(0.0) + of_loss.unwrap_or(0.0)).exp()
        };
        mean((0..SIZES).map(of_size)).map_or(f64::MIN, f64::ln)
    }
}

fn ratio_shift(ratio: &Fit<1>, days: &[usize]) -> Option<(Shift, f64)> {
    let shift = Shift::of(ratio, days, Noise::WILD)?;
    let whole = median(days.iter().filter_map(|day| ratio.value(*day)))?;
    Some((
        shift.beyond_earlier_level(ratio, days).widened(&[SAMPLE_BIAS.0, SAMPLE_BIAS.1 * (whole - shift.size)]),
        whole,
    ))
}
