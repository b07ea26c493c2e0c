//! What else has changed in a home whose cooling has: the [features](crate::classifier) that a miscount and a bypass share.
//!
//! ```text
//!               water   heat   room   cooling at a given flow
//!   miscount             x               x
//!   bypass       x                       x
//!   people       x       x      x
//! ```

use super::cross_checks::CrossChecks;
use super::fit::Fit;
use super::past::OwnPast;
use super::shift::{Noise, Shift};
use super::step::{Step, average, change, least, log, most, share_of_zeros, unsteadiness};
use super::window::{ROUNDED, Window};
use crate::classifier::{Feature, features};
use crate::physics::{KELVIN, ROOM};
use crate::regression::{Point, Prior};
use crate::summary::DaySummary;

/// K above its target, of a room without a sensor.
const USUAL_ROOM: f64 = 1.0;
/// How well a logarithm is known at best.
const NOISE_MIN: f64 = 0.01;
/// Of the logarithm of the cooling: by that of the supply above the room, and by that of the radiators' effectiveness.
const BY_RADIATORS: [Prior; 2] = [Prior { slope: 1.1, deviation: 0.2 }, Prior { slope: 0.65, deviation: 0.35 }];
/// Of the logarithm of heat or water: by that of the neighbours', and by each K of the room.
const BY_DEMAND: [Prior; 2] = [Prior { slope: 1.0, deviation: 0.3 }, Prior { slope: 0.05, deviation: 0.07 }];

/// A change of the `cooling` on `days`, the newest ones that have a figure.
pub(super) struct CoolingChange<'a> {
    pub window: &'a Window<'a>,
    pub cross_checks: CrossChecks<'a>,
    pub past: &'a OwnPast<'a>,
    pub cooling: &'a Fit<3>,
    pub days: &'a [usize],
}

impl CoolingChange<'_> {
    /// `size` is the logarithm of the change. Other changes are given as multiples of it.
    pub fn features(&self, size: f64) -> Vec<Feature> {
        let of_peers = self.cross_checks.peers.features(self.window, self.days, size);
        [self.course(size), self.water(), self.shifts(size), of_peers].concat()
    }

    pub fn step(&self, figure: &dyn Fn(usize, &DaySummary) -> Option<f64>) -> Step {
        Step::at(self.days.first().copied().unwrap_or(0), &self.window.series(figure))
    }

    /// A fault comes out of quiet days, and stays.
    fn course(&self, size: f64) -> Vec<Feature> {
        let window = self.window;
        let off = self.step(&|number, _| Some(self.cooling.residual(number)? / size));
        let used = self.step(&|number, _| Some(window.heated(number)?.cooling()? / window.cooling_max(number)?));
        let heat = self.step(&|number, _| Some(window.throughput(number)?.energy));
        let room = self.step(&|number, _| self.cross_checks.room(number));
        features! {
            days: self.days.len() as f64,
            is_sparse: window.is_sparse(0..window.len()),
            size: size.abs().ln(),
            distance: Shift::of_logarithms(self.cooling, self.days, Noise::REGISTERS)?.distance().asinh(),
            off_newest: *off.since.last()?,
            off_first: *off.since.first()?,
            off_least: least(&off.settled)?,
            off_change: log(change(&off.since)?),
            off_onset: *off.with_onset.first()?,
            off_before_onset: *off.earlier.last()?,
            off_before: off.before()?,
            off_earlier_most: log(most(&off.earlier)?),
            off_earlier_least: log(-least(&off.earlier)?),
            earlier_days: off.earlier.len() as f64,
            cooling_share: used.level()?,
            cooling_earlier_share: used.quantile(0.5)?,
            energy_step: log(window.energy_step / heat.level()?),
            room_rise: (room.level()? - room.before()?).asinh(),
            room_above_earlier: (room.level()? - room.quantile(0.5)?).asinh(),
        }
    }

    fn water(&self) -> Vec<Feature> {
        let window = self.window;
        let volume = self.step(&|number, _| Some(window.throughput(number)?.volume));
        let base = self.step(&|_, day| day.daily_base_volume());
        let around = self.step(&|number, _| window.neighbours.on(number).volume);
        let index = self.step(&|number, _| window.neighbours.on(number).volume_index);
        features! {
            volume_rise: log(volume.level()? / volume.before()?),
            volume_above_earlier: log(least(&volume.settled)? / volume.quantile(0.9)?),
            volume_change: unsteadiness(&volume.since)?,
            volume_earlier_change: unsteadiness(&volume.earlier)?,
            volume_by_neighbours: log(volume.level()? / around.level()?),
            neighbours_rise: log(index.level()? / index.quantile(0.5)?),
            base_share: log(least(&base.since)? / volume.level()?),
            base_earlier_share: log(base.quantile(0.25)? / volume.quantile(0.5)?),
            base_earlier_pauses: share_of_zeros(&base.earlier)?,
            base_rise: ((average(&base.since)? - average(&base.earlier)?) / volume.quantile(0.5)?).asinh(),
        }
    }

    fn shifts(&self, size: f64) -> Vec<Feature> {
        let window = self.window;
        let [sampled, counted] = self.by_volume();
        let fits = [
            sampled,
            counted,
            self.demand(&|day| Some([window.heated(day)?.energy, window.neighbours.on(day).load?])),
            self.demand(&|day| Some([window.heated(day)?.volume, window.neighbours.on(day).volume_index?])),
        ];
        let [sampled, counted, heat, water] = fits.each_ref().map(|fit| {
            let shift = Shift::of(fit, self.days, Noise::REGISTERS)?;
            let step = self.step(&|number, _| fit.residual(number));
            Some([shift.size / size, shift.along(size), (step.level()? - step.before()?) / size].map(f64::asinh))
        });
        features! {
            sampled_shift: sampled?[0],
            sampled_distance: sampled?[1],
            sampled_step: sampled?[2],
            counted_shift: counted?[0],
            counted_distance: counted?[1],
            counted_step: counted?[2],
            heat_shift: heat?[0],
            heat_distance: heat?[1],
            heat_step: heat?[2],
            water_shift: water?[0],
            water_distance: water?[1],
            water_step: water?[2],
        }
    }

    /// The cooling of the samples, and that of the registers, by what its radiators make of the day's volume.
    pub fn by_volume(&self) -> [Fit<2>; 2] {
        let window = self.window;
        [
            self.radiators(&|number, day| {
                Some([day.difference()?, day.supply?.into(), window.heated(number)?.volume, 0.0])
            }),
            self.radiators(&|number, _| {
                let day = window.heated(number)?;
                let steps = (window.energy_step / day.energy).min(1.0).hypot(window.volume_step / day.volume);
                Some([day.cooling()?, window.cooling_max(number)? + ROOM, day.volume, ROUNDED * steps])
            }),
        ]
    }

    /// K above its target, when it was last known.
    fn room(&self, day: usize) -> f64 {
        (0..=day).rev().find_map(|day| self.cross_checks.room(day)).unwrap_or(USUAL_ROOM)
    }

    /// The logarithm of a cooling, by that of a heat exchanger (effectiveness-NTU). `of_day` gives the cooling, its supply, its
    /// volume and its rounding.
    pub fn radiators(&self, of_day: &dyn Fn(usize, &DaySummary) -> Option<[f64; 4]>) -> Fit<2> {
        let days = self.window.series(|number, day| {
            let [cooling, supply, volume, rounding] = of_day(number, day)?;
            let warmth = supply - ROOM - self.room(number) * KELVIN;
            (warmth > 0.0 && volume > 0.0).then_some([cooling.max(KELVIN), warmth, volume, rounding])
        });
        let conductance =
            |[cooling, warmth, volume, _]: [f64; 4]| -volume * (1.0 - (cooling / warmth).clamp(0.05, 0.95)).ln();
        let usual = self.past.usual(&Vec::from_iter(days.iter().map(|day| day.map(conductance))));
        let point = |[cooling, warmth, volume, rounding]: [f64; 4]| {
            let at = [warmth, -(-usual? / volume).exp_m1()].map(f64::ln);
            Some(Point { at, value: cooling.ln(), rounding, doubt: 0.0 })
        };
        self.past.fit(days.into_iter().map(|day| point(day?)).collect(), BY_RADIATORS, NOISE_MIN)
    }

    /// The logarithm of an amount. `of_day` gives it with the neighbours' index.
    fn demand(&self, of_day: &dyn Fn(usize) -> Option<[f64; 2]>) -> Fit<2> {
        let points = self.window.series(|number, _| {
            let [value, around] = of_day(number).filter(|[own, around]| own.min(*around) > 0.0)?.map(f64::ln);
            Some(Point { at: [around, self.room(number)], value, rounding: 0.0, doubt: 0.0 })
        });
        self.past.fit(points, BY_DEMAND, NOISE_MIN)
    }
}
