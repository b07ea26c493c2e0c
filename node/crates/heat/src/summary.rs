//! One day of one meter, in a few integers: all that figures and rules need of its readings.
//!
//! ```text
//!   readings   o     o     o     o     o     o        the day has the intervals that end in it
//!   day           |=======================|
//!   intervals  [-----|-----|-----|-----]
//! ```

use crate::physics::{self, KELVIN};
use crate::rooms::RoomDay;
use crate::statistics::{mean, quantile};
use crate::used::Used;
use crate::{DAILY, HOUR, MINUTE};

/// A reading at most this far after midnight can still end the day.
const AT_BOUNDARY: u64 = HOUR;
/// The temperatures at the ends of a longer interval may be those of standing water.
const BRIEF: u64 = 3 * HOUR;
/// Sensors of a pair differ by less, mK.
const REVERSED_BELOW: f64 = -KELVIN;
/// Colder water is chilled water, whose return is rightly the warmer side, m°C.
const HEATING_WATER: f64 = 25.0 * KELVIN;
/// A valve that is closed in so many intervals on end has not opened between the readings.
const CLOSED_INTERVALS: usize = 6;
/// A leak passes less than this share of the water that its valve does while it is at work.
const LEAK_MAX: f64 = 0.5;
/// The temperatures of a leak explain at least this share of its heat. Those of standing water draw together, and explain less.
const EXPLAINED: f64 = 0.85;
/// This share of a day's readings has less than its base flow.
const BELOW_BASE: f64 = 0.15;

/// What a meter showed at one moment, not validated.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Sample {
    pub at: u64,
    pub energy: Option<i64>,
    pub volume: Option<i64>,
    /// mL/h.
    pub flow: Option<i64>,
    pub supply: Option<i64>,
    pub return_: Option<i64>,
    /// The meter has a valve, and read it as closed.
    pub is_closed: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct DaySummary {
    /// Validated, from midnight to midnight.
    pub energy: Option<i64>,
    pub estimated_energy: i64,
    pub volume: Option<i64>,
    pub estimated_volume: i64,
    /// Weighted by flow; `None` if no water flowed.
    pub supply: Option<i32>,
    pub return_: Option<i32>,
    /// Of the reading with the warmest supply, if none is of flowing water.
    pub still_supply: Option<i32>,
    pub still_return: Option<i32>,
    /// mL/h: the flow that most of its readings reach. Unlike the volume, it shows pauses and no taps.
    pub base_flow: Option<i64>,
    /// How far the registers rose in the intervals; `None` if one fell.
    pub counted_energy: Option<i64>,
    pub counted_volume: Option<i64>,
    /// The energy that volume and temperatures give for the intervals.
    pub implied_energy: Option<i64>,
    /// The volume in `closed_minutes`.
    pub closed_volume: i64,
    pub intervals: u16,
    /// The length of all intervals, and of those with flow.
    pub observed_minutes: u16,
    pub flow_minutes: u16,
    /// With flow, and the return warmer than the supply.
    pub reversed_minutes: u16,
    pub closed_minutes: u16,
    /// A room sensor has this alone.
    pub room: Option<RoomDay>,
}

impl DaySummary {
    /// `samples` are in the order of time, and should reach from 26 hours before `day` to one hour after it.
    pub fn of(day: (u64, u64), energy: Option<Used>, volume: Option<Used>, samples: &[Sample]) -> Self {
        let intervals = intervals(day, samples);
        let flowing = || intervals.iter().filter(|interval| interval.has_flow());
        let closed = closed(&intervals);
        let temperatures = weighted_temperatures(&intervals);
        let still =
            intervals.iter().filter(|_| temperatures.is_none()).filter_map(|interval| interval.end.temperatures());
        let still = still.max_by(|one, other| one.0.total_cmp(&other.0));
        Self {
            room: None,
            base_flow: quantile(intervals.iter().filter_map(Interval::flow), BELOW_BASE).map(|flow| flow as i64),
            still_supply: still.map(|(supply, _)| supply.round() as i32),
            still_return: still.map(|(_, return_)| return_.round() as i32),
            energy: energy.map(|used| used.amount),
            estimated_energy: energy.map_or(0, |used| used.estimated),
            volume: volume.map(|used| used.amount),
            estimated_volume: volume.map_or(0, |used| used.estimated),
            supply: temperatures.map(|(supply, _)| supply.round() as i32),
            return_: temperatures.map(|(_, return_)| return_.round() as i32),
            counted_energy: total(&intervals, Interval::energy),
            counted_volume: total(&intervals, Interval::volume),
            implied_energy: total(&intervals, |interval| interval.implied_energy(temperatures)),
            closed_volume: closed.iter().filter_map(|interval| interval.volume()).fold(0, i64::saturating_add),
            intervals: u16::try_from(intervals.len()).unwrap_or(u16::MAX),
            observed_minutes: minutes(intervals.iter()),
            flow_minutes: minutes(flowing()),
            reversed_minutes: minutes(flowing().filter(|interval| interval.is_reversed())),
            closed_minutes: minutes(closed.into_iter()),
        }
    }

    /// Its readings cover most of it.
    pub(crate) const fn is_whole(&self) -> bool {
        self.observed_minutes >= 16 * 60
    }

    /// Its readings are too few to give its mean temperatures.
    pub(crate) const fn is_sparse(&self) -> bool {
        self.intervals < 8
    }

    /// J in 24 hours, between its own readings. Unlike the validated energy, that of the newest day needs no estimate.
    pub(crate) fn daily_energy(&self) -> Option<f64> {
        self.in_24_hours(self.counted_energy?)
    }

    /// The same in mL.
    pub(crate) fn daily_volume(&self) -> Option<f64> {
        self.in_24_hours(self.counted_volume?)
    }

    /// mL in 24 hours of its base flow.
    pub(crate) fn daily_base_volume(&self) -> Option<f64> {
        Some(self.base_flow? as f64 * 24.0)
    }

    fn in_24_hours(&self, amount: i64) -> Option<f64> {
        self.is_whole().then(|| amount as f64 * 24.0 * 60.0 / f64::from(self.observed_minutes))
    }

    pub(crate) const fn is_mostly_closed(&self) -> bool {
        self.closed_minutes > self.observed_minutes / 2
    }

    /// Supply minus return, mK.
    pub(crate) fn difference(&self) -> Option<f64> {
        Some(f64::from(self.supply?) - f64::from(self.return_?))
    }

    /// The energy, unless more than a tenth of it is estimated or the meter was not read.
    pub(crate) fn measured_energy(&self) -> Option<f64> {
        let is_measured = |energy: &i64| self.estimated_energy <= energy / 10 && self.intervals > 0;
        // An estimate of zero has no estimated part.
        let is_held = self.energy == Some(0) && self.counted_energy > Some(0);
        self.energy.filter(|energy| is_measured(energy) && !is_held).map(|energy| energy as f64)
    }
}

impl Sample {
    /// Gateways send zeros for a meter that they have not heard.
    fn is_blank(&self) -> bool {
        self.energy.unwrap_or(0) == 0 && self.volume.unwrap_or(0) == 0
    }

    fn temperatures(&self) -> Option<(f64, f64)> {
        Some((self.supply? as f64, self.return_? as f64))
    }

    fn has_flow(&self) -> bool {
        self.flow.is_some_and(|flow| flow > 0)
    }
}

fn intervals((from, to): (u64, u64), samples: &[Sample]) -> Vec<Interval<'_>> {
    let first = samples.partition_point(|sample| sample.at < from.saturating_sub(DAILY));
    let near = samples.iter().skip(first).take_while(|sample| sample.at <= to.saturating_add(AT_BOUNDARY));
    let near: Vec<&Sample> = near.filter(|sample| !sample.is_blank()).collect();
    let (from, to) = (boundary(&near, from), boundary(&near, to));
    let all = near.iter().zip(near.iter().skip(1)).map(|(begin, end)| Interval { begin, end });
    all.filter(|interval| from < interval.end.at && interval.end.at <= to && interval.length() <= DAILY).collect()
}

/// The reading that stands for midnight is often taken a little later.
fn boundary(samples: &[&Sample], midnight: u64) -> u64 {
    let close = samples.iter().map(|sample| sample.at).filter(|at| at.abs_diff(midnight) <= AT_BOUNDARY);
    close.min_by_key(|at| at.abs_diff(midnight)).unwrap_or(midnight)
}

/// Those in which the valve has not opened.
fn closed<'a, 'b>(intervals: &'b [Interval<'a>]) -> Vec<&'b Interval<'a>> {
    if intervals.len() >= CLOSED_INTERVALS && intervals.iter().all(Interval::has_closed_ends) {
        return intervals.iter().collect();
    }
    let at_work = mean_flow(intervals.iter().filter(|interval| !interval.has_closed_ends()));
    let of_run = |run: &'b [Interval<'a>]| {
        let has_rested = run.len() >= CLOSED_INTERVALS
            && mean_flow(run.iter()) < at_work.map(|flow| LEAK_MAX * flow)
            && !has_cooled(run);
        run.iter().filter(move |interval| interval.is_closed() && (has_rested || !interval.may_hide_cycle()))
    };
    intervals.chunk_by(|one, next| one.has_closed_ends() == next.has_closed_ends()).flat_map(of_run).collect()
}

/// The temperatures of a `run` explain too little of its heat to be those of flowing water.
fn has_cooled(run: &[Interval<'_>]) -> bool {
    let sides = total(run, |interval| interval.implied_energy(None)).zip(total(run, Interval::energy));
    sides.is_some_and(|(implied, counted)| (implied as f64) < EXPLAINED * counted as f64)
}

/// By the register, mL/ms.
fn mean_flow<'a>(intervals: impl Iterator<Item = &'a Interval<'a>>) -> Option<f64> {
    mean(intervals.filter_map(|interval| Some(interval.volume()? as f64 / interval.length().max(1) as f64)))
}

fn total<'a>(intervals: &[Interval<'a>], amount: impl Fn(&Interval<'a>) -> Option<i64>) -> Option<i64> {
    intervals.first()?;
    intervals.iter().try_fold(0_i64, |sum, interval| sum.checked_add(amount(interval)?))
}

fn minutes<'a>(intervals: impl Iterator<Item = &'a Interval<'a>>) -> u16 {
    u16::try_from((intervals.map(Interval::length).sum::<u64>() + MINUTE / 2) / MINUTE).unwrap_or(u16::MAX)
}

fn weighted_temperatures(intervals: &[Interval<'_>]) -> Option<(f64, f64)> {
    weighted(intervals.iter().filter_map(|interval| Some((interval.weight()?, interval.temperatures()?))))
}

fn weighted(pairs: impl Iterator<Item = (f64, (f64, f64))>) -> Option<(f64, f64)> {
    let (weight, supply, return_) = pairs.fold((0.0, 0.0, 0.0), |sums, (weight, (supply, return_))| {
        (sums.0 + weight, sums.1 + weight * supply, sums.2 + weight * return_)
    });
    (weight > 0.0).then(|| (supply / weight, return_ / weight))
}

/// From one reading to the next.
struct Interval<'a> {
    begin: &'a Sample,
    end: &'a Sample,
}

impl Interval<'_> {
    fn length(&self) -> u64 {
        self.end.at.saturating_sub(self.begin.at)
    }

    fn ends(&self) -> impl Iterator<Item = &Sample> {
        [self.begin, self.end].into_iter()
    }

    fn energy(&self) -> Option<i64> {
        self.end.energy?.checked_sub(self.begin.energy?).filter(|rise| *rise >= 0)
    }

    fn volume(&self) -> Option<i64> {
        self.end.volume?.checked_sub(self.begin.volume?).filter(|rise| *rise >= 0)
    }

    /// mL/h at its end. The register of a brief one stands in for the flow of a meter that sends none.
    fn flow(&self) -> Option<f64> {
        let volume = self.volume().filter(|_| self.length() <= BRIEF);
        let by_register = volume.map(|volume| volume as f64 * HOUR as f64 / self.length().max(1) as f64);
        self.end.flow.map(|flow| flow.max(0) as f64).or(by_register)
    }

    /// Energy stands in for the volume of a meter that sends none.
    fn weight(&self) -> Option<f64> {
        if self.end.volume.is_some() { self.volume() } else { self.energy() }.map(|rise| rise as f64)
    }

    fn has_flow(&self) -> bool {
        self.weight().is_some_and(|weight| weight > 0.0) || self.ends().all(Sample::has_flow)
    }

    /// Standing water cools down, so each end counts by its flow where that is known.
    fn temperatures(&self) -> Option<(f64, f64)> {
        let by_flow = self.ends().filter_map(|end| Some((end.flow?.max(0) as f64, end.temperatures()?)));
        let unknown = self.ends().filter(|end| end.flow.is_none());
        weighted(by_flow).or_else(|| weighted(unknown.filter_map(|end| Some((1.0, end.temperatures()?)))))
    }

    /// Water that passed between two readings without flow is taken to have had the temperatures `of_day`.
    fn implied_energy(&self, of_day: Option<(f64, f64)>) -> Option<i64> {
        let volume = self.volume()?;
        let (supply, return_) = self.temperatures().or(of_day).or((volume == 0).then_some((0.0, 0.0)))?;
        Some(physics::energy(volume as f64, (supply - return_).max(0.0)) as i64)
    }

    fn is_reversed(&self) -> bool {
        let is_telling = self.length() <= BRIEF || self.ends().any(Sample::has_flow) || self.energy() == Some(0);
        let is_reversed = |(supply, return_)| supply - return_ < REVERSED_BELOW && return_ > HEATING_WATER;
        is_telling && self.temperatures().is_some_and(is_reversed)
    }

    fn has_closed_ends(&self) -> bool {
        self.ends().all(|end| end.is_closed)
    }

    /// A thermostat may have opened the valve between two readings: then water passed, but it stands at the ends.
    fn is_closed(&self) -> bool {
        let has_opened = self.volume() != Some(0) && self.ends().any(|end| self.stands_at(end));
        self.has_closed_ends() && !has_opened
    }

    /// Water has passed, and no flow tells whether the valve has opened for it.
    fn may_hide_cycle(&self) -> bool {
        self.length() <= BRIEF && self.volume() > Some(0) && self.ends().any(|end| end.flow.is_none())
    }

    /// Without a flow, the temperatures of a long interval tell.
    fn stands_at(&self, end: &Sample) -> bool {
        let has_cooled = |(supply, return_): (f64, f64)| {
            let implied = physics::energy(self.volume().unwrap_or(0) as f64, supply - return_);
            supply < HEATING_WATER || implied < EXPLAINED * self.energy().unwrap_or(0) as f64
        };
        end.flow.map_or_else(|| self.length() > BRIEF && end.temperatures().is_some_and(has_cooled), |flow| flow == 0)
    }
}
