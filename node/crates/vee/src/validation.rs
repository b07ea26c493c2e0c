//! Tells false readings from lasting changes of a register, by looking at what follows them.
//!
//! ```text
//!   readings of one device --> runs that continue one another --> a run continues an earlier one: those between are outliers
//!                                                             --> it does not: rollover, reset, unit change or jump
//! ```

use crate::history::{Event, History, Point, Reading, Source, Tail};
use crate::plausibility::{Limits, Plausibility};
use crate::serial::is_same_device;
use crate::{DAY, HOUR};

/// The meter is taken to have used nothing during an exchange or a reset that took no longer than this.
const BRIEF: u64 = HOUR;
/// A register is frozen once it has stood still for this long with an error.
const FROZEN_AFTER: u64 = DAY;
/// Higher values that keep counting for longer are no spike.
const SPIKE_MAX: u64 = 7 * DAY;
/// Runs that are searched for the one that continues an earlier one.
const LOOK_AHEAD: usize = 64;

impl History {
    /// `readings` are of one register of one meter, in any order. Of several with the same time, the first counts.
    pub fn validate(mut readings: Vec<Reading>, limits: Limits) -> Self {
        readings.sort_by_key(|reading| reading.at);
        readings.dedup_by_key(|reading| reading.at);
        let ambiguous = readings.iter().filter(|reading| reading.is_ambiguous).map(|reading| reading.at);
        let mut history = Self { ambiguous: ambiguous.collect(), ..Self::default() };
        for device in devices(&readings) {
            let mut validator = Validator { plausible: Plausibility::of(device, limits), scale: 1.0, history };
            validator.add_device(device);
            history = validator.history;
        }
        history
    }
}

/// A reading without a serial number belongs to the device before it.
fn devices<'r>(readings: &'r [Reading]) -> Vec<&'r [Reading]> {
    let (mut devices, mut rest) = (Vec::new(), readings);
    while !rest.is_empty() {
        let installed = rest.iter().skip(1).position(|it| matches!(it.source, Source::Installed | Source::Restart));
        let (same, _) = rest.split_at(installed.map_or(rest.len(), |place| place + 1));
        // In full where one reading has it so: two makers may use the same number.
        let mut named = "";
        let is_other = |reading: &'r Reading| {
            let is_same = is_same_device(named, &reading.device);
            if is_same && reading.device.len() > named.len() {
                named = &reading.device;
            }
            !is_same
        };
        let (device, others) = rest.split_at(same.iter().position(is_other).unwrap_or(same.len()));
        devices.push(device);
        rest = others;
    }
    devices
}

struct Validator {
    plausible: Plausibility,
    /// What the device's rises are multiplied by since its unit changed.
    scale: f64,
    history: History,
}

fn is_zero(run: &[Reading]) -> bool {
    run.iter().all(|reading| reading.value == 0)
}

fn is_counting(run: &[Reading]) -> bool {
    run.chunk_by(|one, next| one.value == next.value).count() > 2
}

impl Validator {
    fn add_device(&mut self, readings: &[Reading]) {
        let continues = |earlier: &Reading, later: &Reading| {
            (earlier.value == 0) == (later.value == 0) && self.plausible.continues(earlier, later)
        };
        let runs: Vec<&[Reading]> = readings.chunk_by(continues).collect();
        // Values are in a fixed unit: a change of unit is harmless if the register goes on as before.
        let is_harmless = |earlier: &Reading, later: &Reading| earlier.value != 0 && continues(earlier, later);
        let pairs = readings.iter().zip(readings.iter().skip(1));
        let doubtful = pairs.filter(|(earlier, later)| later.unit_changed && !is_harmless(earlier, later));
        self.history.unit_changes.extend(doubtful.map(|(_, later)| later.at));
        let mut runs = self.without_false_start(&runs);
        let mut last: Option<&Reading> = None;
        while let Some((run, later)) = runs.split_first() {
            let Some(first) = run.first() else { return };
            let Some(earlier) = last else {
                self.begin_device(first);
                (last, runs) = (self.add_run(run), later);
                continue;
            };
            let Some(skipped) = self.resumption(earlier, runs) else {
                if runs.iter().all(|run| run.len() == 1 || is_zero(run)) && !self.explains(earlier, runs) {
                    self.history.tail = Some(Tail::Unconfirmed);
                    return;
                }
                if self.is_outlier_before_change(run, later) {
                    self.history.outliers.extend(run.iter().map(|reading| reading.at));
                } else {
                    self.add_change(earlier, first);
                    last = self.add_run(run);
                }
                runs = later;
                continue;
            };
            let (outliers, resumed) = runs.split_at(skipped);
            let Some((run, later)) = resumed.split_first() else { return };
            self.add_resumption(earlier, outliers, run);
            (last, runs) = (self.add_run(run), later);
        }
    }

    /// Zeros or one wild value at the very beginning have no earlier reading to be measured against.
    fn without_false_start<'a, 'r>(&mut self, mut runs: &'a [&'r [Reading]]) -> &'a [&'r [Reading]] {
        while let [run, next, ..] = runs
            && let Some((last, first)) = run.last().zip(next.first())
            && (is_zero(run) || run.len() == 1 && last.value > first.value && !is_zero(next))
            && run.iter().all(|reading| reading.source != Source::Restart)
            && !self.plausible.continues(last, first)
            && self.plausible.rollover(last, first).is_none()
        {
            self.history.outliers.extend(run.iter().map(|reading| reading.at));
            runs = runs.get(1..).unwrap_or_default();
        }
        runs
    }

    /// The place of the first run that continues `earlier`. The search ends at a run that continues one of those before it: then
    /// the register has changed for good.
    fn resumption(&self, earlier: &Reading, runs: &[&[Reading]]) -> Option<usize> {
        for (place, run) in runs.iter().enumerate().take(LOOK_AHEAD) {
            let first = run.first()?;
            let mut skipped = runs.iter().take(place).filter_map(|run| run.last());
            if skipped.any(|last| last.value != 0 && self.plausible.continues(last, first)) {
                return None;
            }
            if self.plausible.continues(earlier, first) {
                return Some(place);
            }
        }
        None
    }

    /// A rollover needs no later reading to confirm it.
    fn explains(&self, earlier: &Reading, runs: &[&[Reading]]) -> bool {
        let first = runs.first().and_then(|run| run.first());
        first.is_some_and(|first| first.value != 0 && self.plausible.rollover(earlier, first).is_some())
    }

    /// Zeros or one value that the following run does not continue, either.
    fn is_outlier_before_change(&self, run: &[Reading], later: &[&[Reading]]) -> bool {
        let mut following = later.iter().take(LOOK_AHEAD).filter_map(|run| run.first());
        let is_continued = |last| following.any(|first| first.value != 0 && self.plausible.continues(last, first));
        !later.is_empty() && (run.len() == 1 || is_zero(run)) && !run.last().is_some_and(is_continued)
    }

    fn begin_device(&mut self, first: &Reading) {
        let Some(before) = self.history.points.last().map(|point| point.reading.clone()) else {
            return self.push(first, None, 0, true);
        };
        let is_brief = self.history.tail.is_none() && first.at - before.at <= BRIEF;
        if self.history.tail == Some(Tail::Unconfirmed) {
            self.history.unconfirmed.push(before.at);
        }
        if first.source == Source::Restart {
            return self.push(first, Some(Event::DueDate), 0, is_brief);
        }
        // A new device that began at zero has counted its first value since the exchange.
        let from_zero = first.value <= self.plausible.likely(&before, first) && first.value < before.value;
        self.push(first, Some(Event::Exchange), if from_zero && !is_brief { first.value } else { 0 }, is_brief);
    }

    fn add_resumption(&mut self, earlier: &Reading, outliers: &[&[Reading]], run: &[Reading]) {
        self.history.outliers.extend(outliers.iter().flat_map(|run| run.iter().map(|reading| reading.at)));
        let counts = |run: &&[Reading]| {
            let is_other =
                |(first, last): (&Reading, &Reading)| first.value < earlier.value || last.at - first.at > SPIKE_MAX;
            run.first().zip(run.last()).is_some_and(is_other) && is_counting(run)
        };
        let Some(first) = run.first() else { return };
        if outliers.iter().any(counts) {
            self.push(first, Some(Event::OtherRegister), self.rise(earlier, first), false);
        } else {
            self.push(first, None, self.rise(earlier, first), true);
        }
    }

    fn add_change(&mut self, earlier: &Reading, first: &Reading) {
        let is_brief = first.at - earlier.at <= BRIEF;
        if let Some(counted) = self.plausible.rollover(earlier, first) {
            self.push(first, Some(Event::Rollover), (counted as f64 * self.scale) as i64, true);
        } else if let Some(factor) = self.unit_factor(earlier, first) {
            let rise = first.value as f64 / factor - earlier.value as f64;
            self.push(first, Some(Event::UnitChange), (rise * self.scale) as i64, true);
            self.scale /= factor;
            self.history.unit_changes.push(first.at);
        } else if first.unit_changed {
            self.push(first, Some(Event::UnitChange), 0, false);
        } else if first.value < earlier.value && first.value <= self.plausible.likely(earlier, first) {
            self.push(first, Some(Event::Reset), first.value, is_brief);
        } else if self.may_catch_up(earlier, first) {
            self.push(first, None, self.rise(earlier, first), true);
        } else {
            self.push(first, Some(Event::Jump), 0, is_brief);
        }
    }

    /// Whether the rise to `later` ends a standstill with an error, and is likely for all that time.
    fn may_catch_up(&self, earlier: &Reading, later: &Reading) -> bool {
        let before = self.history.points.last().filter(|_| self.history.tail == Some(Tail::Frozen));
        let rise = later.value.saturating_sub(earlier.value);
        before.is_some_and(|before| (1..=self.plausible.likely(&before.reading, later)).contains(&rise))
    }

    /// The power of ten by which `later` continues `earlier`, at the usual rate or not much more.
    fn unit_factor(&self, earlier: &Reading, later: &Reading) -> Option<f64> {
        let factor = 10_f64.powf((later.value as f64 / earlier.value as f64).log10().round());
        let value = (later.value as f64 / factor) as i64;
        let is_close = (earlier.value..=earlier.value.saturating_add(earlier.value / 20)).contains(&value);
        let continues =
            value >= earlier.value && self.plausible.continues(earlier, &Reading { value, ..later.clone() });
        (factor.is_normal() && factor != 1.0 && continues && (is_close || later.unit_changed)).then_some(factor)
    }

    /// Adds all but the first reading. Returns the last.
    fn add_run<'r>(&mut self, run: &'r [Reading]) -> Option<&'r Reading> {
        let (mut earlier, rest) = run.split_first()?;
        for still in rest.chunk_by(|one, next| one.value == next.value && one.has_error == next.has_error) {
            let is_frozen = |(first, last): (&Reading, &Reading)| {
                let since = if first.value == earlier.value { earlier.at } else { first.at };
                last.has_error && last.at - since >= FROZEN_AFTER
            };
            if still.first().zip(still.last()).is_some_and(is_frozen) {
                self.history.tail = Some(Tail::Frozen);
                continue;
            }
            for reading in still {
                self.push(reading, None, self.rise(earlier, reading), true);
                earlier = reading;
            }
        }
        run.last()
    }

    fn rise(&self, earlier: &Reading, later: &Reading) -> i64 {
        let rise = later.value.saturating_sub(earlier.value);
        if self.scale == 1.0 { rise } else { (rise as f64 * self.scale).round() as i64 }
    }

    fn push(&mut self, reading: &Reading, event: Option<Event>, step: i64, is_known: bool) {
        let was_frozen = self.history.tail.take() == Some(Tail::Frozen);
        let (event, is_known) = if was_frozen { (event.or(Some(Event::Frozen)), false) } else { (event, is_known) };
        let (counted, unknown) = self.history.points.last().map_or((0, 0), |last| (last.counted, last.unknown_steps));
        let (counted, unknown_steps) = (counted.saturating_add(step), unknown + u32::from(!is_known));
        self.history.points.push(Point { reading: reading.clone(), event, step, is_known, counted, unknown_steps });
    }
}
