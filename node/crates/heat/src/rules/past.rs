//! A meter's day beside its own earlier days.
//!
//! A radiator cools its water by an amount that follows from the supply temperature and the flow, whatever the thermostat is set
//! to. People change the flow. A cooling that leaves this relation thus points to the meter or the pipes.

use std::ops::Range;

use super::fit::{self, Fit};
use super::window::{Load, ROUNDED, Window};
use crate::finding::Kind;
use crate::physics::{self, KELVIN};
use crate::regression::{Point, Prior};
use crate::statistics::median;
use crate::summary::DaySummary;
use crate::throughput::Throughput;

/// A day is judged if the steps of the displays scatter it by at most this share.
const ROUNDING_MAX: f64 = 0.3;
/// How well a day is known at best: as a logarithm, and its supply beside the neighbours' and beside the weather in mK.
const LOG_NOISE: f64 = 0.015;
const SUPPLY_NOISE: f64 = 0.2 * KELVIN;
const CURVE_NOISE: f64 = KELVIN;
/// The same of the return of standing water.
const STILL_NOISE: f64 = 0.3 * KELVIN;
/// The cooling of a day within a gap differs by this share from that of the whole gap.
const SHARED_DOUBT: f64 = 0.05;
/// A meter that counts no energy has a logarithm too: its cooling is taken as so many mK.
const COOLING_MIN: f64 = 0.3 * KELVIN;

/// Of the cooling, in logarithms: by that of neighbours on the same water, which shows all that the building shares, and by their
/// volume, where the meter's own is taken as a multiple of it.
const BY_COOLING_AROUND: Prior = Prior { slope: 1.0, deviation: 0.15 };
const BY_VOLUME_AROUND: Prior = Prior { slope: 0.0, deviation: 0.2 };
/// Without such neighbours: by the supply above the room, and by the neighbours' heat, which opens more radiators.
const BY_SUPPLY: Prior = Prior { slope: 1.05, deviation: 0.15 };
const BY_LOAD: Prior = Prior { slope: 0.3, deviation: 0.2 };
/// A meter's own few samples say little of the day's supply.
const BY_SAMPLED_SUPPLY: Prior = Prior { slope: 0.3, deviation: 0.3 };
/// Without neighbours the volume stands for the load too, which offsets it.
const BY_VOLUME_ALONE: Prior = Prior { slope: -0.15, deviation: 0.2 };
/// Of the supply, by the inverse of the volume: slow water loses more on its way.
const LOSS: Prior = Prior { slope: -0.7 * KELVIN, deviation: KELVIN };
/// Flowing water arrives up to so many mK cooler than the neighbours'.
const BRANCH_LOSS: f64 = 2.0 * KELVIN;
/// Standing water cools towards its surroundings in both pipes, so the return keeps a like share of its lesser warmth.
pub(super) const BY_STILL_SUPPLY: Prior = Prior { slope: 0.3, deviation: 0.2 };
/// A trickle cannot cool without end, so the inverse counts up to this multiple of the usual one.
const SLOWNESS_MAX: f64 = 4.0;

pub(super) struct OwnPast<'a> {
    window: &'a Window<'a>,
    reference: Range<usize>,
    by: Load,
    has_weather: bool,
}

impl<'a> OwnPast<'a> {
    /// From the last repair up to the open finding of `kind`, if there is one.
    pub fn of(window: &'a Window<'a>, kind: Kind) -> Self {
        let end = window.reference_end(kind);
        let first = (0..end).find(|day| Some(window.date(*day)) > window.meter.faulty_until).unwrap_or(end);
        let has_weather = (0..window.len()).any(|day| window.outdoor(day).is_some());
        Self { window, reference: first..end, by: window.best_load(), has_weather }
    }

    /// The logarithm of the registers' cooling in mK.
    pub fn cooling(&self) -> Fit<3> {
        let window = self.window;
        let coolings = window.series(|number, _| window.heated(number)?.cooling());
        let usual = self.usual(&coolings);
        let points = window.series(|number, _| {
            let (day, around) = (window.heated(number)?, window.neighbours.on(number));
            let at = if window.neighbours.share_supply {
                [around.cooling_index?, day.volume / around.volume_index?, around.volume_index?]
            } else {
                let load = if self.by == Load::Neighbours { self.load(number)? } else { 1.0 };
                [window.cooling_max(number)?, day.volume, load]
            };
            let value = day.cooling()?.max(COOLING_MIN).ln();
            Some(Point {
                at: at.map(f64::ln),
                value,
                rounding: rounding(window, day, usual?)?,
                doubt: if day.is_shared { SHARED_DOUBT } else { 0.0 },
            })
        });
        let by_volume =
            self.radiator_slope().filter(|_| self.by == Load::Neighbours).map_or(BY_VOLUME_ALONE, by_volume);
        let priors = match window.neighbours.share_supply {
            true => [BY_COOLING_AROUND, by_volume, BY_VOLUME_AROUND],
            false if window.is_sparse(self.reference.clone()) => [BY_SAMPLED_SUPPLY, by_volume, BY_LOAD],
            false => [BY_SUPPLY, by_volume, BY_LOAD],
        };
        self.fit(points, priors, LOG_NOISE)
    }

    /// How the cooling of its radiators follows their water, in logarithms. Water that is nearly as cool as the room cannot get cooler.
    pub fn radiator_slope(&self) -> Option<f64> {
        let used =
            |number, _: &DaySummary| Some(self.window.heated(number)?.cooling()? / self.window.cooling_max(number)?);
        let used = self.usual(&self.window.series(used))?.clamp(0.05, 0.9);
        Some((1.0 - used) * (1.0 - used).ln() / used)
    }

    /// The logarithm of counted over implied energy.
    pub fn ratio(&self) -> Fit<1> {
        let points = self.window.series(|number, day| {
            let cooling = |energy: Option<i64>| physics::cooling(energy? as f64, day.counted_volume? as f64);
            let (counted, implied) = (cooling(day.counted_energy)?, cooling(day.implied_energy)?);
            let value = (counted.max(COOLING_MIN) / implied.max(COOLING_MIN)).ln();
            let doubt = if day.is_sparse() { self.standing(number).unwrap_or(0.0) } else { 0.0 };
            let day = self.window.heated(number).filter(|day| !day.is_shared)?;
            Some(Point {
                at: [day.volume.ln()],
                value,
                rounding: rounding(self.window, day, counted.max(implied))?,
                doubt,
            })
        });
        self.fit(points, [Prior { slope: 0.0, deviation: 0.1 }], LOG_NOISE)
    }

    /// The share of their warmth that the few samples of a day lack beside the neighbours': their water has stood in the pipe.
    fn standing(&self, day: usize) -> Option<f64> {
        let lacking = self.window.supply_around(day)? - f64::from(self.window.day(day)?.supply?) - BRANCH_LOSS;
        Some(lacking.max(0.0) / self.window.cooling_max(day)?)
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
        let volume = |day| Some(self.window.heated(day)?.volume).filter(|volume| *volume > 0.0);
        let usual = self.usual(&self.window.series(|number, _| volume(number)));
        let points = self.window.series(|number, day| {
            let slowness = (usual? / volume(number)?).min(SLOWNESS_MAX);
            Some(Point { at: [cause(number)?, slowness], value: day.supply?.into(), rounding: 0.0, doubt: 0.0 })
        });
        self.fit(points, [prior, LOSS], noise_min)
    }

    /// The return of a heated day's standing water by its supply, m°C.
    pub fn still_return(&self) -> Fit<1> {
        let points = self.window.series(|number, day| {
            self.window.heated(number)?;
            Some(Point { at: [day.still_supply?.into()], value: day.still_return?.into(), rounding: 0.0, doubt: 0.0 })
        });
        self.fit(points, [BY_STILL_SUPPLY], STILL_NOISE)
    }

    /// The volume as a multiple of what it used to be beside the neighbours', or in such weather.
    pub fn volume(&self) -> Vec<Option<f64>> {
        let load = |number| self.window.neighbours.on(number).volume_index.or_else(|| self.load(number));
        self.relative(self.window.series(|number, _| Some(self.window.throughput(number)?.volume / load(number)?)))
    }

    /// The same of the energy.
    pub fn energy(&self) -> Vec<Option<f64>> {
        let energy =
            |number, day: &DaySummary| self.window.throughput(number).map(|it| it.energy).or(day.measured_energy());
        self.relative(self.window.series(|number, day| Some(energy(number, day)? / self.load(number)?)))
    }

    /// Without neighbours and weather, all days are taken to be alike.
    fn load(&self, day: usize) -> Option<f64> {
        if self.by == Load::Weather && !self.has_weather { Some(1.0) } else { self.window.load(self.by, day) }
    }

    /// The median of the reference days, unless they are too few.
    pub fn usual(&self, series: &[Option<f64>]) -> Option<f64> {
        fit::enough(series, self.reference.clone()).and_then(median)
    }

    /// As multiples of the usual day that had any.
    fn relative(&self, series: Vec<Option<f64>>) -> Vec<Option<f64>> {
        let usual = self.usual(&Vec::from_iter(series.iter().map(|value| value.filter(|value| *value > 0.0))));
        series.into_iter().map(|value| Some(value? / usual?)).collect()
    }

    pub fn fit<const N: usize>(&self, points: Vec<Option<Point<N>>>, priors: [Prior; N], noise_min: f64) -> Fit<N> {
        Fit::of(points, self.reference.clone(), priors, noise_min)
    }
}

/// A valve that only opens and shuts flattens the slope of its radiators.
fn by_volume(of_radiators: f64) -> Prior {
    Prior { slope: 0.65 * of_radiators, deviation: 0.1 - 0.3 * of_radiators }
}

/// The share of a day with this `cooling` by which the steps of the two displays scatter it, unless that is too much.
fn rounding(window: &Window<'_>, day: Throughput, cooling: f64) -> Option<f64> {
    let steps = (window.energy_step / physics::energy(day.volume, cooling)).hypot(window.volume_step / day.volume);
    Some(ROUNDED * steps).filter(|rounding| *rounding <= ROUNDING_MAX)
}
