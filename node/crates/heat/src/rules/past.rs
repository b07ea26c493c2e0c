//! A meter's day beside its own earlier days.
//!
//! A radiator cools its water by an amount that follows from the supply temperature and the flow, whatever the thermostat is set
//! to. People change the flow. A cooling that leaves this relation thus points to the meter or the pipes.

use std::ops::Range;

use super::window::{Load, REFERENCE_DAYS, Window};
use crate::finding::Kind;
use crate::physics::{self, KELVIN};
use crate::regression::{Point, Prior, Regression};
use crate::statistics::median;
use crate::summary::DaySummary;

/// The newest days are no reference: a fault may be growing in them.
pub(super) const RECENT_DAYS: usize = 6;
/// A day is judged if the steps of the displays scatter it by at most this share.
const ROUNDING_MAX: f64 = 0.3;
/// The standard deviation of the difference of two rounded values, in steps.
const ROUNDED: f64 = 0.41;
/// How well a day is known at best: as a logarithm, and its supply beside the neighbours' and beside the weather in mK.
const LOG_NOISE: f64 = 0.015;
const SUPPLY_NOISE: f64 = 0.2 * KELVIN;
const CURVE_NOISE: f64 = KELVIN;
/// A meter that counts no energy has a logarithm too: its cooling is taken as so many mK.
const COOLING_MIN: f64 = 0.3 * KELVIN;

/// Of the cooling, in logarithms: by the supply above the room, and by the neighbours' heat, which opens more radiators.
const BY_SUPPLY: Prior = Prior { slope: 1.05, deviation: 0.15 };
const BY_LOAD: Prior = Prior { slope: 0.3, deviation: 0.2 };
/// A meter's own few samples say little of the day's supply.
const BY_SAMPLED_SUPPLY: Prior = Prior { slope: 0.3, deviation: 0.3 };
/// Without neighbours the volume stands for the load too, which offsets it.
const BY_VOLUME_ALONE: Prior = Prior { slope: -0.15, deviation: 0.2 };
/// Of the supply, by the inverse of the volume: slow water loses more on its way.
const LOSS: Prior = Prior { slope: -0.7 * KELVIN, deviation: KELVIN };
/// A trickle cannot cool without end, so the inverse counts up to this multiple of the usual one.
const SLOWNESS_MAX: f64 = 4.0;

/// A figure of each day, and what it would have been had the meter stayed as it was.
pub(super) struct Fit<const N: usize> {
    points: Vec<Option<Point<N>>>,
    /// `None` with too few earlier days.
    regression: Option<Regression<N>>,
}

impl<const N: usize> Fit<N> {
    pub fn value(&self, day: usize) -> Option<f64> {
        Some(self.point(day)?.value)
    }

    pub fn residual(&self, day: usize) -> Option<f64> {
        Some(self.regression.as_ref()?.residual(&self.point(day)?))
    }

    pub fn expected(&self, day: usize) -> Option<f64> {
        Some(self.value(day)? - self.residual(day)?)
    }

    /// Of the mean residual of `days`.
    pub fn deviation(&self, days: &[usize]) -> Option<f64> {
        self.regression.as_ref()?.deviation(&Vec::from_iter(days.iter().filter_map(|day| self.point(*day))))
    }

    fn point(&self, day: usize) -> Option<Point<N>> {
        *self.points.get(day)?
    }
}

pub(super) struct OwnPast<'a> {
    window: &'a Window<'a>,
    reference: Range<usize>,
    by: Load,
    has_weather: bool,
}

impl<'a> OwnPast<'a> {
    /// From the last repair up to the open finding of `kind`, if there is one.
    pub fn of(window: &'a Window<'a>, kind: Kind) -> Self {
        let end = window.len().saturating_sub(RECENT_DAYS.max(window.days_open(kind) + 1));
        let first = (0..end).find(|day| Some(window.date(*day)) > window.meter.faulty_until).unwrap_or(end);
        let has_weather = (0..window.len()).any(|day| window.outdoor(day).is_some());
        Self { window, reference: first..end, by: window.best_load(), has_weather }
    }

    /// The logarithm of the registers' cooling in mK.
    pub fn cooling(&self) -> Fit<3> {
        let window = self.window;
        let coolings = window.series(|_, day| physics::cooling(day.counted_energy? as f64, day.counted_volume? as f64));
        let usual = self.usual(&coolings);
        let points = window.series(|number, day| {
            let rounding = rounding(window, day, usual?)?;
            let load = if self.by == Load::Neighbours { self.load(number)? } else { 1.0 };
            let at = [window.cooling_max(number)?, volume(day)?, load].map(f64::ln);
            Some(Point { at, value: (*coolings.get(number)?)?.max(COOLING_MIN).ln(), rounding })
        });
        let used =
            self.usual(&window.series(|number, _| Some((*coolings.get(number)?)? / window.cooling_max(number)?)));
        let is_sampled = !window.neighbours.share_supply && window.is_sparse(self.reference.clone());
        let by_supply = if is_sampled { BY_SAMPLED_SUPPLY } else { BY_SUPPLY };
        let by_volume = used.filter(|_| self.by == Load::Neighbours).map_or(BY_VOLUME_ALONE, by_volume);
        self.fit(points, [by_supply, by_volume, BY_LOAD], LOG_NOISE)
    }

    /// The logarithm of counted over implied energy.
    pub fn ratio(&self) -> Fit<1> {
        let points = self.window.series(|_, day| {
            let cooling = |energy: Option<i64>| physics::cooling(energy? as f64, day.counted_volume? as f64);
            let (counted, implied) = (cooling(day.counted_energy)?, cooling(day.implied_energy)?);
            let value = (counted.max(COOLING_MIN) / implied.max(COOLING_MIN)).ln();
            Some(Point { at: [volume(day)?.ln()], value, rounding: rounding(self.window, day, counted.max(implied))? })
        });
        self.fit(points, [Prior { slope: 0.0, deviation: 0.1 }], LOG_NOISE)
    }

    /// By the neighbours' supply, m°C.
    pub fn supply(&self) -> Fit<2> {
        self.supply_by(Prior { slope: 1.0, deviation: 0.1 }, SUPPLY_NOISE, |day| self.window.supply_around(day))
    }

    /// By the outdoor temperature, m°C.
    pub fn supply_by_weather(&self) -> Fit<2> {
        let outdoor = |day| Some(self.window.outdoor(day).unwrap_or(0.0) * KELVIN);
        self.supply_by(Prior { slope: -1.0, deviation: 1.0 }, CURVE_NOISE, outdoor)
    }

    fn supply_by(&self, prior: Prior, noise_min: f64, cause: impl Fn(usize) -> Option<f64>) -> Fit<2> {
        let usual = self.usual(&self.window.series(|_, day| volume(day)));
        let points = self.window.series(|number, day| {
            let slowness = (usual? / volume(day)?).min(SLOWNESS_MAX);
            Some(Point { at: [cause(number)?, slowness], value: day.supply?.into(), rounding: 0.0 })
        });
        self.fit(points, [prior, LOSS], noise_min)
    }

    /// The volume as a multiple of what it used to be beside the neighbours', or in such weather.
    pub fn volume(&self) -> Vec<Option<f64>> {
        let load = |number| self.window.neighbours.on(number).volume_index.or_else(|| self.load(number));
        self.relative(self.window.series(|number, day| Some(day.daily_volume()? / load(number)?)))
    }

    /// The same of the energy.
    pub fn energy(&self) -> Vec<Option<f64>> {
        self.relative(self.window.series(|number, day| Some(day.measured_energy()? / self.load(number)?)))
    }

    /// Without neighbours and weather, all days are taken to be alike.
    fn load(&self, day: usize) -> Option<f64> {
        if self.by == Load::Weather && !self.has_weather { Some(1.0) } else { self.window.load(self.by, day) }
    }

    /// The median of the reference days, unless they are too few.
    pub fn usual(&self, series: &[Option<f64>]) -> Option<f64> {
        self.earlier(series).and_then(median)
    }

    /// As multiples of the usual day that had any.
    fn relative(&self, series: Vec<Option<f64>>) -> Vec<Option<f64>> {
        let usual = self.usual(&Vec::from_iter(series.iter().map(|value| value.filter(|value| *value > 0.0))));
        series.into_iter().map(|value| Some(value? / usual?)).collect()
    }

    fn fit<const N: usize>(&self, points: Vec<Option<Point<N>>>, priors: [Prior; N], noise_min: f64) -> Fit<N> {
        let regression = self.earlier(&points).and_then(|earlier| Regression::of(&earlier, priors, noise_min));
        Fit { points, regression }
    }

    /// Those of the reference days, unless they are too few.
    fn earlier<T: Copy>(&self, series: &[Option<T>]) -> Option<Vec<T>> {
        let earlier = Vec::from_iter(series.get(self.reference.clone())?.iter().flatten().copied());
        Some(earlier).filter(|earlier| earlier.len() >= REFERENCE_DAYS)
    }
}

/// How the cooling follows the volume, in logarithms, if it is the share `used` of the most that it can be. Water that is nearly
/// as cool as the room cannot get cooler. A valve that only opens and shuts flattens the slope of a radiator.
fn by_volume(used: f64) -> Prior {
    let used = used.clamp(0.05, 0.9);
    let of_radiator = (1.0 - used) * (1.0 - used).ln() / used;
    Prior { slope: 0.85 * of_radiator, deviation: 0.05 - 0.3 * of_radiator }
}

fn volume(day: &DaySummary) -> Option<f64> {
    day.daily_volume().filter(|volume| *volume > 0.0)
}

/// The share of a day with this `cooling` by which the steps of the two displays scatter it, unless that is too much.
fn rounding(window: &Window<'_>, day: &DaySummary, cooling: f64) -> Option<f64> {
    let volume = day.counted_volume? as f64;
    let steps = (window.energy_step / physics::energy(volume, cooling)).hypot(window.volume_step / volume);
    Some(ROUNDED * steps).filter(|rounding| *rounding <= ROUNDING_MAX)
}
