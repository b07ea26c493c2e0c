//! What the newest days of a meter say of each cause of a [miscount](super::miscount). People change the registers' cooling too, so
//! other figures are weighed, which each cause shifts in its own way:
//!
//! ```text
//!                   cooling   counted over implied   supply beside neighbours'   standing water   building's loss   water
//!   wrong factor       x               x                                                                x
//!   supply sensor      x                                        x                      x                x
//!   return sensor      x                                                               x                x
//!   people             x                                                                                              x
//! ```
//!
//! Their evidence adds up, and its mean is taken over the sizes that the fault may have (a Bayes factor).

use std::cell::OnceCell;

use super::fit::Fit;
use super::loss::Loss;
use super::occupants::OccupantBehaviour;
use super::past::{BY_STILL_SUPPLY, OwnPast};
use super::shift::{Noise, Shift};
use super::window::Window;
use crate::classifier::{Feature, features};
use crate::physics::{self, KELVIN};
use crate::statistics::{mean, median};

/// A cooling that is within so many scales of its past is not looked into.
const GLANCE: f64 = 2.4;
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
/// The same in the surroundings of the pipes, mK.
const SURROUNDINGS: f64 = 0.4 * KELVIN;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum MeterDefect {
    Factor,
    SupplySensor,
    ReturnSensor,
}

/// The figures of a meter beside its own past. Most meters need no more than the cooling, so the others are fitted on demand.
pub(super) struct FittedFigures<'a> {
    window: &'a Window<'a>,
    pub past: OwnPast<'a>,
    loss: Option<&'a Loss>,
    pub cooling: Fit<3>,
    ratio: OnceCell<Fit<1>>,
    supply: OnceCell<Fit<2>>,
    still_return: OnceCell<Fit<1>>,
    people: OnceCell<OccupantBehaviour<'a>>,
}

impl<'a> FittedFigures<'a> {
    pub fn new(window: &'a Window<'a>, past: OwnPast<'a>, loss: Option<&'a Loss>) -> Self {
        let (ratio, supply, still_return, people) = Default::default();
        Self { window, cooling: past.cooling(), past, loss, ratio, supply, still_return, people }
    }

    pub fn ratio(&self) -> &Fit<1> {
        self.ratio.get_or_init(|| self.past.ratio())
    }

    pub fn supply(&self) -> &Fit<2> {
        self.supply.get_or_init(|| self.past.supply())
    }

    /// `None` if the cooling of `days` is about as it was.
    pub fn indicators(&self, days: &[usize]) -> Option<Indicators> {
        let window = self.window;
        let expected = mean(days.iter().filter_map(|day| self.cooling.expected(*day)))?.exp();
        let cooling = Shift::of_logarithms(&self.cooling, days, Noise::REGISTERS)?;
        if cooling.distance() <= GLANCE {
            return None;
        }
        let heat =
            physics::energy(mean(days.iter().filter_map(|day| Some(window.throughput(*day)?.volume)))?, expected);
        let ratio = ratio_shift(self.ratio(), days);
        let of_samples = ratio.map_or(0.0, |(ratio, _)| STANDING * ratio.size * expected);
        let supply = Shift::of(self.supply(), days, Noise::WILD);
        let unseen = if window.is_sparse(days.iter().copied()) { UNSEEN * cooling.size } else { 0.0 };
        let still_return = Shift::of(self.still_return.get_or_init(|| self.past.still_return()), days, Noise::WILD);
        let people = self.people.get_or_init(|| OccupantBehaviour::of(window, &self.past));
        Some(Indicators {
            cooling: people.widen(cooling.beyond_earlier_level(&self.cooling, days), &self.cooling, days),
            still_return: still_return.map(|shift| shift.widened(&[SURROUNDINGS])),
            of_people: people.evidence(days),
            ratio: ratio.map(|(shift, whole)| (shift.widened(&[unseen]), whole)),
            supply: supply.map(|shift| shift.widened(&[PIPES, of_samples])),
            loss: self.loss.and_then(|loss| loss.shift(window, days)).map(|shift| shift.widened(&[LOSS * heat])),
            expected: (expected, heat),
        })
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
    still_return: Option<Shift>,
    /// J a day.
    loss: Option<Shift>,
    /// What the cooling should have been in mK, and the heat in J a day.
    expected: (f64, f64),
    /// The logarithm of the [evidence](OccupantBehaviour::evidence) that people have done it.
    of_people: f64,
}

impl Indicators {
    /// With the logarithm of the evidence of all causes together: whichever it is, the meter needs a visit.
    pub fn likeliest(&self, window: &Window<'_>, days: &[usize]) -> Option<(f64, MeterDefect)> {
        let sign = self.cooling.size.signum();
        // A ratio that has come nearer to one is no fault.
        let is_factor = self.ratio.is_some_and(|(shift, whole)| (shift.size * sign).min(whole * sign) > RATIO_MIN);
        // Any of its homes changes the cooling of a main meter. Its drift shows in the building's balance.
        let is_drift = !window.is_main && self.cooling.size.exp_m1().abs() * self.expected.0 >= DRIFT_MIN;
        let is_heating = !days.iter().any(|day| window.is_mild(*day));
        let may_drift = is_drift && is_heating;
        let possible = [
            (MeterDefect::Factor, is_factor || self.ratio.is_none() && may_drift && window.neighbours.share_supply),
            (MeterDefect::SupplySensor, is_drift && self.supply.or(self.still_return).is_some()),
            (MeterDefect::ReturnSensor, may_drift),
        ];
        let weigh = |cause| {
            // Either sensor has half of the drifts.
            let of_drift = std::f64::consts::LN_2 + if window.neighbours.share_supply { 0.0 } else { ALONE };
            (self.evidence(cause) - if cause == MeterDefect::Factor { 0.0 } else { of_drift }, cause)
        };
        let weighed =
            Vec::from_iter(possible.into_iter().filter(|(_, is_possible)| *is_possible).map(|(cause, _)| weigh(cause)));
        let together = weighed.iter().map(|(evidence, _)| evidence.exp()).sum::<f64>().ln();
        // Only the ratio tells a factor from a drift.
        let named = weighed.into_iter().filter(|(_, cause)| is_factor || *cause != MeterDefect::Factor);
        named.max_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, cause)| (together - self.of_people, cause))
    }

    /// What is counted too much if the whole shift is a fault: mK, and J a day.
    pub fn miscounted(&self) -> [f64; 2] {
        [self.expected.0, self.expected.1].map(|expected| self.cooling.size.exp_m1() * expected)
    }

    /// The logarithm of the evidence of the building's loss for a fault of that size.
    pub fn loss_evidence(&self) -> Option<f64> {
        let [_, heat] = self.miscounted();
        Some(self.loss?.evidence(-heat))
    }

    pub fn features(&self) -> Vec<Feature> {
        let (size, [cooling, _]) = (self.cooling.size, self.miscounted());
        features! {
            is_more: size > 0.0,
            kelvin: (cooling.abs() / KELVIN).ln(),
            distance_beyond_people: self.cooling.distance().asinh(),
            people: self.of_people,
            ratio: self.ratio?.1 * size.signum(),
            ratio_shift: (self.ratio?.0.size / size).asinh(),
            ratio_distance: self.ratio?.0.along(size).asinh(),
            supply_shift: (self.supply?.size * size.signum() / KELVIN).asinh(),
            supply_distance: self.supply?.along(size).asinh(),
            still_distance: self.still_return?.along(size).asinh(),
            loss_distance: self.loss?.along(size).asinh(),
            loss_evidence: self.loss_evidence()?,
            factor_evidence: self.evidence(MeterDefect::Factor),
            supply_evidence: self.evidence(MeterDefect::SupplySensor),
            return_evidence: self.evidence(MeterDefect::ReturnSensor),
        }
    }

    /// The logarithm of its mean over all sizes.
    fn evidence(&self, cause: MeterDefect) -> f64 {
        let (cooling, heat) = self.expected;
        let (least, most) = if cause == MeterDefect::Factor { FACTORS } else { DRIFTS };
        let of = |shift: Option<Shift>, caused| shift.map_or(0.0, |shift| shift.evidence(caused));
        let of_size = |number: i32| {
            let size =
                (least * (most / least).powf(f64::from(number) / f64::from(SIZES - 1))).copysign(self.cooling.size);
            // The share of the heat that is counted too much.
            let error = if cause == MeterDefect::Factor { size.exp_m1() } else { (size / cooling).max(LEFT_MIN - 1.0) };
            let own = match cause {
                MeterDefect::Factor => of(self.ratio.map(|(ratio, _)| ratio), size),
                MeterDefect::SupplySensor => {
                    of(self.supply, size) + of(self.still_return, -BY_STILL_SUPPLY.slope * size)
                }
                MeterDefect::ReturnSensor => of(self.still_return, -size),
            };
            (self.cooling.evidence(error.ln_1p()) + own + of(self.loss, -error * heat)).exp()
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
