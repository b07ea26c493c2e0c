//! How far a register may move between two readings. It is judged by the meter's own consumption before and after.

use crate::history::Reading;
use crate::{DAY, HOUR};

/// Steps on each side whose median is the usual rate.
const NEARBY_STEPS: usize = 7;
/// A register may move so many times faster than it usually does.
const USUAL_FACTOR: f64 = 10.0;
const LIKELY_FACTOR: f64 = 3.0;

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
    /// When each rise ended, and its rate per hour.
    rises: Vec<(u64, f64)>,
    /// The rate that one rise in ten exceeds, and two at least: that of the busy hours, or of the cold days.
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
        let steps: Vec<_> = counting.iter().zip(counting.iter().skip(1)).collect();
        let rise = |nth: usize| steps.get(nth).map(|(earlier, later)| later.value.saturating_sub(earlier.value));
        let mut rises = Vec::new();
        for (nth, (earlier, later)) in steps.iter().enumerate() {
            let (own, beside) = (rise(nth).unwrap_or(0), [nth.checked_sub(1).and_then(rise), rise(nth + 1)]);
            let per_hour = own as f64 / hours(earlier, later);
            // A rise that stands alone may be the jump or the spike that is to be found.
            let has_peer = beside.into_iter().flatten().any(|other| other as f64 * USUAL_FACTOR >= own as f64);
            if own > 0 && (has_peer || per_hour <= limits.floor_per_hour as f64) {
                rises.push((later.at, per_hour));
            }
        }
        let all = || (0..steps.len()).filter_map(rise);
        let resolution = all().filter(|rise| (1..=limits.coarsest_step).contains(rise)).min().unwrap_or(0);
        let stood_still = all().any(|rise| rise == 0);
        let mut rates: Vec<f64> = rises.iter().map(|(_, rate)| *rate).collect();
        rates.sort_by(|one, other| other.total_cmp(one));
        let high_per_hour = rates.get((rates.len() / 10).max(2)).copied().unwrap_or(0.0);
        Self { limits, rises, high_per_hour, resolution, stood_still }
    }

    /// The greater of the median rates before `earlier` and after `later`: the heating season may begin or end between them.
    pub(crate) fn usual_per_hour(&self, earlier: &Reading, later: &Reading) -> Option<f64> {
        let (before, _) = self.rises.split_at(self.rises.partition_point(|(at, _)| *at <= earlier.at));
        let (_, after) = self.rises.split_at(self.rises.partition_point(|(at, _)| *at <= later.at));
        let sides = [median(before.iter().rev()), median(after.iter())];
        sides.into_iter().flatten().reduce(f64::max).or(self.stood_still.then_some(0.0))
    }

    /// The greatest plausible rise. Only the meter's connection limits it while its habits are unknown.
    fn most(&self, earlier: &Reading, later: &Reading) -> i64 {
        let Limits { floor_per_hour, max_per_hour, .. } = self.limits;
        let usual =
            self.usual_per_hour(earlier, later).map_or(f64::MAX, |usual| usual.max(self.high_per_hour) * USUAL_FACTOR);
        let per_hour = usual.max(floor_per_hour as f64).min(max_per_hour as f64);
        ((per_hour * hours(earlier, later)) as i64).max(self.limits.coarsest_step)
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
        let tolerated = self.usual_per_hour(earlier, later).unwrap_or(0.0) as i64;
        later.value != 0 && rise.saturating_neg() <= tolerated.max(self.resolution)
    }

    /// The most that the meter has probably used between the two. Tighter than `most`, because it decides what is billed where the
    /// register's difference says nothing.
    pub(crate) fn likely(&self, earlier: &Reading, later: &Reading) -> i64 {
        let span = hours(earlier, later).max((DAY / HOUR) as f64);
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

/// The lower one of two.
fn median<'a>(rises: impl Iterator<Item = &'a (u64, f64)>) -> Option<f64> {
    let mut rates: Vec<f64> = rises.take(NEARBY_STEPS).map(|(_, rate)| *rate).collect();
    rates.sort_by(f64::total_cmp);
    rates.get(rates.len().checked_sub(1)? / 2).copied()
}
