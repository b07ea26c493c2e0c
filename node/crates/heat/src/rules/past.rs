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
const RECENT_DAYS: usize = 6;
/// A day is judged if the steps of the displays are at most this share of it.
const ROUNDING_MAX: f64 = 0.15;

/// What physics says of the two slopes, and how well a day is known at best.
type Model = ([Prior; 2], f64);

/// In logarithms: of the supply above the room, and of the volume.
const COOLING: Model = ([Prior { slope: 1.0, deviation: 0.15 }, Prior { slope: -0.25, deviation: 0.15 }], 0.02);
/// Slow water loses more on its way.
const LOSS: Prior = Prior { slope: KELVIN, deviation: 2.0 * KELVIN };
const SUPPLY: Model = ([Prior { slope: 1.0, deviation: 0.1 }, LOSS], 0.3 * KELVIN);
const HEATING_CURVE: Model = ([Prior { slope: -1.0, deviation: 1.0 }, LOSS], KELVIN);

/// What a day would have been, had the meter stayed as it was.
#[derive(Debug, Clone, Copy)]
pub(super) struct Expected {
    pub value: f64,
    pub expected: f64,
    /// By how many standard deviations they differ, with its sign.
    pub distance: f64,
}

impl Expected {
    pub fn difference(self) -> f64 {
        self.value - self.expected
    }

    pub fn ratio(self) -> f64 {
        self.value / self.expected
    }
}

pub(super) struct Past<'a> {
    window: &'a Window<'a>,
    reference: Range<usize>,
    by: Load,
    has_weather: bool,
}

impl<'a> Past<'a> {
    /// From the last repair up to the open finding of `kind`, if there is one.
    pub fn of(window: &'a Window<'a>, kind: Kind) -> Self {
        let end = window.len().saturating_sub(RECENT_DAYS.max(window.days_open(kind) + 1));
        let first = (0..end).find(|day| Some(window.date(*day)) > window.meter.faulty_until).unwrap_or(end);
        let has_weather = (0..window.len()).any(|day| window.outdoor(day).is_some());
        Self { window, reference: first..end, by: window.best_load(), has_weather }
    }

    /// From the registers, mK.
    pub fn cooling(&self) -> Vec<Option<Expected>> {
        let window = self.window;
        let points = window.series(|number, day| {
            let (energy, volume) = (day.counted_energy? as f64, day.counted_volume? as f64);
            let cooling = physics::cooling(energy, volume).filter(|_| rounding(window, day) <= Some(ROUNDING_MAX))?;
            Some(([window.cooling_max(number)?.ln(), log_volume(day)?], cooling.ln()))
        });
        self.expected(&points, COOLING, |day| rounding(window, day).unwrap_or(0.0) / 2.0, f64::exp)
    }

    /// By the neighbours' supply, m°C.
    pub fn supply(&self) -> Vec<Option<Expected>> {
        self.supply_by(SUPPLY, |day| self.window.supply_around(day))
    }

    /// By the outdoor temperature, m°C.
    pub fn supply_by_weather(&self) -> Vec<Option<Expected>> {
        self.supply_by(HEATING_CURVE, |day| Some(self.window.outdoor(day).unwrap_or(0.0) * KELVIN))
    }

    fn supply_by(&self, model: Model, cause: impl Fn(usize) -> Option<f64>) -> Vec<Option<Expected>> {
        let points = self.window.series(|number, day| Some(([cause(number)?, log_volume(day)?], day.supply?.into())));
        self.expected(&points, model, |_| 0.0, |supply| supply)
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
        let earlier = Vec::from_iter(series.get(self.reference.clone()).into_iter().flatten().flatten().copied());
        Some(earlier).filter(|earlier| earlier.len() >= REFERENCE_DAYS).and_then(median)
    }

    fn relative(&self, series: Vec<Option<f64>>) -> Vec<Option<f64>> {
        let usual = self.usual(&series).filter(|usual| *usual > 0.0);
        series.into_iter().map(|value| Some(value? / usual?)).collect()
    }

    fn expected(
        &self,
        points: &[Option<Point>],
        (priors, noise_min): Model,
        rounding: impl Fn(&DaySummary) -> f64,
        shown: fn(f64) -> f64,
    ) -> Vec<Option<Expected>> {
        let earlier = Vec::from_iter(points.get(self.reference.clone()).into_iter().flatten().flatten().copied());
        let fit = Regression::of(&earlier, priors, noise_min).filter(|_| earlier.len() >= REFERENCE_DAYS);
        self.window.series(|number, day| {
            let (at, value) = (*points.get(number)?)?;
            let (expected, deviation) = fit?.at(at);
            let distance = (value - expected) / deviation.hypot(rounding(day));
            Some(Expected { value: shown(value), expected: shown(expected), distance })
        })
    }
}

fn log_volume(day: &DaySummary) -> Option<f64> {
    day.daily_volume().filter(|volume| *volume > 0.0).map(f64::ln)
}

/// The share of a day that the steps of the two displays make up.
fn rounding(window: &Window<'_>, day: &DaySummary) -> Option<f64> {
    Some((window.energy_step / day.counted_energy? as f64).hypot(window.volume_step / day.counted_volume? as f64))
}
