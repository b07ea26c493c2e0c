//! What a rule knows of one meter. Days are numbered from the oldest.

use jiff::ToSpan as _;
use jiff::civil::Date;

use super::check::Check;
use crate::finding::{Finding, Kind};
use crate::input::{Meter, Period};
use crate::neighbours::Neighbours;
use crate::physics::{CUBIC_METRE, KELVIN, KWH, ROOM};
use crate::statistics::{mean, median};
use crate::summary::DaySummary;
use crate::throughput::Throughput;

/// What is usual for a meter is taken from at least so many days.
pub(super) const REFERENCE_DAYS: usize = 7;
/// The newest days are no reference: a fault may be growing in them.
pub(super) const RECENT_DAYS: usize = 6;
/// The standard deviation of the difference of two rounded values, in steps.
pub(super) const ROUNDED: f64 = 0.41;
/// On colder days every building is heated, °C.
const COLD: f64 = 12.0;
/// Use rises with the degrees below this: a heating limit of 18 °C, and 2 K for hot water and losses.
const NO_LOAD: f64 = 20.0;
/// Neighbours that use less than this share of their mean have stopped heating.
const LOAD_MIN: f64 = 0.2;
/// A home that takes less than these shares of its neighbours' heat and water is hardly heated.
const IDLE_HEAT: f64 = 0.15;
const IDLE_WATER: f64 = 0.6;

#[derive(Debug, Clone)]
pub(super) struct Window<'a> {
    pub meter: &'a Meter<'a>,
    pub neighbours: &'a Neighbours,
    pub last: Date,
    /// One step of each register's display.
    pub energy_step: f64,
    pub volume_step: f64,
    /// Other meters are below it.
    pub is_main: bool,
    outdoor: &'a [Option<i32>],
    days: Vec<Option<&'a DaySummary>>,
    throughputs: Vec<Option<Throughput>>,
}

/// What a meter's use should be in proportion to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Load {
    Neighbours,
    Weather,
}

impl<'a> Window<'a> {
    pub fn new(period: &Period<'a>, meter: &'a Meter<'a>, neighbours: &'a Neighbours, is_main: bool) -> Self {
        let days = || meter.days.iter().flatten();
        let energy = step(days().filter_map(|day| day.counted_energy), &[1, 3_600], 1_000.0 * KWH);
        let volume = step(days().filter_map(|day| day.counted_volume), &[1], 10.0 * CUBIC_METRE);
        Self {
            meter,
            neighbours,
            last: period.last,
            // A register that has not moved is taken to be a coarse one.
            energy_step: energy.unwrap_or(10.0 * KWH),
            volume_step: volume.unwrap_or(0.1 * CUBIC_METRE),
            is_main,
            outdoor: period.outdoor,
            days: meter.days.iter().map(Option::as_ref).collect(),
            throughputs: Throughput::of_days(meter.days),
        }
    }

    pub fn len(&self) -> usize {
        self.days.len()
    }

    pub fn day(&self, day: usize) -> Option<&'a DaySummary> {
        *self.days.get(day)?
    }

    pub fn throughput(&self, day: usize) -> Option<Throughput> {
        self.day(day).and(*self.throughputs.get(day)?)
    }

    /// Of a day that is not [idle](Self::is_idle).
    pub fn heated(&self, day: usize) -> Option<Throughput> {
        self.throughput(day).filter(|_| !self.is_idle(day))
    }

    pub fn date(&self, day: usize) -> Date {
        self.last.saturating_sub((self.len().saturating_sub(day + 1) as i64).days())
    }

    pub fn hide(&mut self, hidden: impl Iterator<Item = bool>) {
        self.days.iter_mut().zip(hidden).filter(|(_, is_hidden)| *is_hidden).for_each(|(day, _)| *day = None);
    }

    /// A figure of each day.
    pub fn series<T>(&self, figure: impl Fn(usize, &DaySummary) -> Option<T>) -> Vec<Option<T>> {
        self.days.iter().enumerate().map(|(number, day)| figure(number, (*day)?)).collect()
    }

    pub fn checks(&self, check: impl Fn(usize, &DaySummary) -> Option<Check>) -> Vec<Check> {
        self.series(check).into_iter().map(Option::unwrap_or_default).collect()
    }

    pub fn open(&self, kind: Kind) -> Option<&'a Finding> {
        self.meter.open.iter().find(|finding| finding.kind == kind)
    }

    /// Whether a rule has anything to judge: an open finding of its `kind`, or a day that may be bad. Most meters have neither.
    pub fn is_suspect(&self, kind: Kind, may_be_bad: impl Fn(usize, &DaySummary) -> bool) -> bool {
        self.open(kind).is_some()
            || (0..self.len()).any(|number| self.day(number).is_some_and(|day| may_be_bad(number, day)))
    }

    /// It has neighbours on the same water, and no meter below it.
    pub fn is_of_flat(&self) -> bool {
        self.neighbours.share_supply && !self.is_main
    }

    /// With the first day that showed it; 0 without such a finding.
    pub fn days_open(&self, kind: Kind) -> usize {
        self.open(kind).and_then(|open| usize::try_from((self.last - open.since).get_days() + 1).ok()).unwrap_or(0)
    }

    /// The number of the first day that is recent, or of the open finding of `kind`, which may have begun on the day before.
    pub fn reference_end(&self, kind: Kind) -> usize {
        self.len().saturating_sub(RECENT_DAYS.max(self.days_open(kind) + 1))
    }

    /// The median of its building, m°C.
    pub fn supply_around(&self, day: usize) -> Option<f64> {
        self.neighbours.on(day).supply.filter(|_| self.neighbours.share_supply)
    }

    /// The most that its water can be cooled, mK.
    pub fn cooling_max(&self, day: usize) -> Option<f64> {
        let supply = self.supply_around(day).or_else(|| Some(self.day(day)?.supply?.into()))?;
        Some(supply - ROOM).filter(|most| *most > 2.0 * KELVIN)
    }

    /// °C.
    pub fn outdoor(&self, day: usize) -> Option<f64> {
        let mean = self.outdoor.get((self.outdoor.len() + day).checked_sub(self.len())?)?;
        mean.map(|mean| f64::from(mean) / KELVIN)
    }

    /// Most of `days` have too few readings to give their mean temperatures.
    pub fn is_sparse(&self, days: impl IntoIterator<Item = usize>) -> bool {
        mean(days.into_iter().filter_map(|day| Some(f64::from(self.day(day)?.is_sparse())))) > Some(0.5)
    }

    /// Its little water is for taps, or only keeps a pipe warm, and is not cooled as by radiators.
    pub fn is_idle(&self, day: usize) -> bool {
        let around = self.neighbours.on(day);
        self.throughput(day).zip(around.energy.zip(around.volume)).is_some_and(|(own, (energy, volume))| {
            self.neighbours.share_supply
                && own.energy < IDLE_HEAT * energy - self.energy_step / 2.0
                && own.volume < IDLE_WATER * volume
        })
    }

    pub fn is_mild(&self, day: usize) -> bool {
        self.outdoor(day).is_some_and(|outdoor| outdoor >= COLD)
    }

    /// The neighbours if they have figures for most of the window: they also show when the plant is off.
    pub fn best_load(&self) -> Load {
        if (0..self.len()).filter_map(|day| self.neighbours.on(day).load).count() * 2 >= self.len() {
            Load::Neighbours
        } else {
            Load::Weather
        }
    }

    /// `None` if it is not known, or too low to expect any use.
    pub fn load(&self, by: Load, day: usize) -> Option<f64> {
        match by {
            Load::Neighbours => self.neighbours.on(day).load.filter(|load| *load >= LOAD_MIN),
            Load::Weather => self.outdoor(day).filter(|outdoor| *outdoor < COLD).map(|outdoor| NO_LOAD - outdoor),
        }
    }

    /// The values of `series` that show what is usual: those before the open finding, or else before the newest ones that are
    /// far from the median of the older ones. `None` if they are too few.
    pub fn reference(&self, kind: Kind, series: &[Option<f64>], is_far: impl Fn(f64, f64) -> bool) -> Option<Vec<f64>> {
        self.usual_values(kind, series, is_far).filter(|values| values.len() >= REFERENCE_DAYS)
    }

    /// The same, however few.
    pub fn usual_values(
        &self,
        kind: Kind,
        series: &[Option<f64>],
        is_far: impl Fn(f64, f64) -> bool,
    ) -> Option<Vec<f64>> {
        let before = series.iter().take(self.len().saturating_sub(self.days_open(kind)));
        let mut values: Vec<f64> = before.flatten().copied().collect();
        let middle = median(values.iter().take((values.len() * 3).div_ceil(4)).copied())?;
        while values.pop_if(|value| is_far(*value, middle)).is_some() {}
        Some(values)
    }
}

/// The greatest of `units` times a power of ten that divides all rises.
fn step(rises: impl Iterator<Item = i64>, units: &[i64], coarsest: f64) -> Option<f64> {
    let divisor = Some(rises.fold(0, greatest_common_divisor)).filter(|divisor| *divisor > 0)?;
    let steps = units.iter().flat_map(|unit| {
        let steps = std::iter::successors(Some(*unit), |step| step.checked_mul(10));
        steps.take_while(|step| divisor % step == 0 && *step as f64 <= coarsest)
    });
    steps.max().map(|step| step as f64)
}

fn greatest_common_divisor(one: i64, other: i64) -> i64 {
    if other <= 0 { one } else { greatest_common_divisor(other, one % other) }
}
