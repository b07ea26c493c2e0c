//! How far a register may move between two readings. It is judged by the meter's own consumption before and after.

use crate::history::Reading;
use crate::{DAY, HOUR};

/// Steps on each side whose median is the usual rate.
const NEARBY_STEPS: usize = 7;
/// A register may move so many times faster than it usually does.
const USUAL_FACTOR: f64 = 10.0;
const LIKELY_FACTOR: f64 = 3.0;
/// A large rise is a habit if the register makes so many others like it within this time before or after it.
const RECURRENCES: usize = 2;
const RECURS_WITHIN: u64 = 15 * DAY;
/// Any register may fall back by this part of what is always plausible in an hour.
const IDLE_FALL_DIVISOR: i64 = 10;
const STALE_MAX: u64 = 7 * DAY;
const DAY_HOURS: f64 = (DAY / HOUR) as f64;

/// What a register can do, in its fixed unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// A rise of this much in an hour is always plausible.
    pub floor_per_hour: i64,
    /// A greater one never is.
    pub max_per_hour: i64,
    /// One step of the coarsest display: a rise of this much is plausible in any time.
    pub coarsest_step: i64,
    /// A register rolls over at one of these times a power of ten.
    pub units: &'static [i64],
}

pub(crate) struct Plausibility {
    limits: Limits,
    /// Those that show the meter's habits.
    rises: Vec<Step>,
    /// When the register showed a new value.
    moved: Vec<u64>,
    /// The rate of the busy hours, or of the cold days: what one rise in ten exceeds, and two at least, or that of recurring large rises.
    high_per_hour: f64,
    /// The smallest rise: at least one step of the display.
    resolution: i64,
    stood_still: bool,
}

pub(crate) fn hours(earlier: &Reading, later: &Reading) -> f64 {
    later.at.saturating_sub(earlier.at).max(HOUR) as f64 / HOUR as f64
}

impl Plausibility {
    /// `readings` are of one device.
    pub(crate) fn of(readings: &[Reading], limits: Limits) -> Self {
        let counting: Vec<&Reading> = readings.iter().filter(|reading| reading.value != 0).collect();
        let steps: Vec<Step> = counting.iter().zip(counting.iter().skip(1)).map(Step::between).collect();
        let (mut rises, mut recurring) = (Vec::new(), Vec::new());
        for (nth, step) in steps.iter().enumerate().filter(|(_, step)| step.rise > 0) {
            let is_small = step.per_hour() <= limits.floor_per_hour as f64;
            let recurs = !is_small && step.recurs(&steps, nth);
            // A rise that stands alone may be the jump or the spike that is to be found.
            let mut beside = [nth.checked_sub(1), Some(nth + 1)].into_iter().filter_map(|nth| steps.get(nth?));
            if is_small || recurs || beside.any(|other| other.rise as f64 * USUAL_FACTOR >= step.rise as f64) {
                rises.push(*step);
            }
            recurring.extend(recurs.then_some(step));
        }
        let all = || steps.iter().map(|step| step.rise);
        let resolution = all().filter(|rise| (1..=limits.coarsest_step).contains(rise)).min().unwrap_or(0);
        let stood_still = all().any(|rise| rise == 0);
        let moved = steps.iter().filter(|step| step.rise != 0).map(|step| step.end).collect();
        let mut rates: Vec<f64> = rises.iter().map(Step::per_hour).collect();
        rates.sort_by(|one, other| other.total_cmp(one));
        let busy = rates.get((rates.len() / 10).max(2)).copied().unwrap_or(0.0);
        let high_per_hour = busy.max(median(recurring.into_iter()).unwrap_or(0.0));
        Self { limits, rises, moved, high_per_hour, resolution, stood_still }
    }

    /// The greater of the median rates before `earlier` and after `later`: the heating season may begin or end between them.
    pub(crate) fn usual_per_hour(&self, earlier: &Reading, later: &Reading) -> Option<f64> {
        let (before, _) = self.rises.split_at(self.rises.partition_point(|step| step.end <= earlier.at));
        let (_, after) = self.rises.split_at(self.rises.partition_point(|step| step.end <= later.at));
        let sides = [median(before.iter().rev().take(NEARBY_STEPS)), median(after.iter().take(NEARBY_STEPS))];
        sides.into_iter().flatten().reduce(f64::max).or(self.stood_still.then_some(0.0))
    }

    /// The greatest plausible rise. Only the meter's connection limits it while its habits are unknown.
    fn most(&self, earlier: &Reading, later: &Reading) -> i64 {
        let Limits { floor_per_hour, max_per_hour, .. } = self.limits;
        let usual = self.usual_per_hour(earlier, later);
        let per_hour = usual.map_or(f64::MAX, |usual| usual.max(self.high_per_hour) * USUAL_FACTOR);
        let per_hour = per_hour.max(floor_per_hour as f64).min(max_per_hour as f64);
        let stale = usual.unwrap_or(0.0) * LIKELY_FACTOR * self.still_hours(earlier);
        ((per_hour * hours(earlier, later) + stale) as i64).max(self.limits.coarsest_step)
    }

    /// For how long the register had shown this value, up to a week. A gateway may repeat an old value, and then catch up.
    fn still_hours(&self, reading: &Reading) -> f64 {
        let moved = self.moved.split_at(self.moved.partition_point(|at| *at <= reading.at)).0.last();
        moved.map_or(0.0, |moved| (reading.at - moved).min(STALE_MAX) as f64 / HOUR as f64)
    }

    /// Whether `later` continues `earlier`. A register may fall back by what it counts in an hour, or by a step of its display.
    pub(crate) fn continues(&self, earlier: &Reading, later: &Reading) -> bool {
        if later.unit_changed && later.value / 5 > earlier.value {
            return false;
        }
        let rise = later.value.saturating_sub(earlier.value);
        if rise >= 0 {
            let is_small = rise as f64 <= self.limits.floor_per_hour as f64 * hours(earlier, later);
            return is_small || rise <= self.most(earlier, later);
        }
        let usual = self.usual_per_hour(earlier, later).unwrap_or(0.0) as i64;
        let idle = (self.limits.floor_per_hour / IDLE_FALL_DIVISOR).min(later.value);
        later.value != 0 && rise.saturating_neg() <= usual.max(self.resolution).max(idle)
    }

    /// The most that the meter has probably used between the two. Tighter than `most`, because it decides what is billed where the
    /// register's difference says nothing.
    pub(crate) fn likely(&self, earlier: &Reading, later: &Reading) -> i64 {
        let span = hours(earlier, later).max(DAY_HOURS);
        (self.usual_per_hour(earlier, later).unwrap_or(0.0) * span * LIKELY_FACTOR) as i64
    }

    /// The consumption, if the register has rolled over between the two.
    pub(crate) fn rollover(&self, earlier: &Reading, later: &Reading) -> Option<i64> {
        let most = self.likely(earlier, later);
        let ends = self.limits.units.iter().filter_map(|unit| {
            let mut ends = std::iter::successors(Some(*unit), |end| end.checked_mul(10));
            ends.find(|end| *end > earlier.value)
        });
        // No register ends below ten of the coarsest steps.
        let is_close = |end: &i64| earlier.value >= end / 10 * 9 && end / 10 >= self.limits.coarsest_step;
        let counted = ends.filter(is_close).map(|end| (end - earlier.value).saturating_add(later.value));
        counted.filter(|counted| (0..=most).contains(counted)).min()
    }
}

/// From one reading to the next.
#[derive(Debug, Clone, Copy)]
struct Step {
    end: u64,
    hours: f64,
    rise: i64,
}

impl Step {
    fn between((earlier, later): (&&Reading, &&Reading)) -> Self {
        Self { end: later.at, hours: hours(earlier, later), rise: later.value.saturating_sub(earlier.value) }
    }

    fn per_hour(&self) -> f64 {
        self.rise as f64 / self.hours
    }

    /// Whether this step, the `nth` of `steps`, has its like nearby. So it is where heat is drawn only by day or on some days. The
    /// search ends where the register falls, since spikes recur, too.
    fn recurs(&self, steps: &[Self], nth: usize) -> bool {
        let is_near = |other: &&Self| other.end.abs_diff(self.end) <= RECURS_WITHIN && other.rise > -self.rise / 10;
        let (before, after) = steps.split_at(nth);
        let near = before.iter().rev().take_while(is_near).chain(after.iter().skip(1).take_while(is_near));
        near.filter(|other| other.rise as f64 * LIKELY_FACTOR >= self.rise as f64).nth(RECURRENCES - 1).is_some()
    }
}

/// The median rate, or the lower one of two. Each step counts by its length up to a day, so a quiet hour does not outweigh a busy day.
fn median<'a>(steps: impl Iterator<Item = &'a Step>) -> Option<f64> {
    let mut rates: Vec<_> = steps.map(|step| (step.per_hour(), step.hours.min(DAY_HOURS))).collect();
    rates.sort_by(|one, other| one.0.total_cmp(&other.0));
    let mut left = rates.iter().map(|(_, hours)| hours).sum::<f64>() / 2.0;
    let mut rates = rates.into_iter().skip_while(|(_, hours)| {
        left -= hours;
        left > 0.0
    });
    rates.next().map(|(rate, _)| rate)
}
