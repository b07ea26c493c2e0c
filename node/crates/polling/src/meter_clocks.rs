//! The time zone that most meters' clocks show, found in their answers.
//!
//! ```text
//!   10:00 UTC   clocks of 970 of 1,000 meters: 18:00   their zone is 8 h ahead of UTC, whatever zone the plant has
//! ```
//!
//! Such a clock is right in its own zone. Its readings are not marked, and the status proposes the zone.

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, PoisonError};

use base::metrics::Metrics;
use base::timetable::Zone;
use intake::validate::meant;
use metering_model::meter::{CivilTime, MeterId};
use plant_state::UnixMillis;

/// All zones are ahead of or behind UTC by a multiple of this: a quarter of an hour.
const STEP_MS: i64 = 15 * 60 * 1_000;
/// The furthest zones are 14 h ahead and 12 h behind.
const STEPS: std::ops::RangeInclusive<i64> = -12 * 4..=14 * 4;
/// The only zones that are not whole or half hours from UTC: 5:45, 8:45 and 12:45.
const ODD_STEPS: [i64; 3] = [23, 35, 51];
/// A few meters say nothing about the others.
const METERS_MIN: usize = 10;

/// By how many quarters of an hour a clock is ahead of UTC.
type Steps = i64;

/// What the clocks of this node's meters showed last; clones share it.
#[derive(Debug, Clone)]
pub(super) struct MeterClocks {
    table: Arc<Mutex<ClockTable>>,
    metrics: Metrics,
}

#[derive(Debug, Default)]
struct ClockTable {
    meters: HashMap<MeterId, Steps>,
    /// How many meters there are of each.
    counts: BTreeMap<Steps, usize>,
}

impl MeterClocks {
    pub(super) fn new(metrics: Metrics) -> Self {
        Self { table: Arc::default(), metrics }
    }

    /// Notes what the clock of `meter` showed at `at`. Returns how far most clocks are ahead of UTC, ms; `None` if there are no such
    /// most, or few meters.
    pub(super) fn note(&self, meter: MeterId, shown: CivilTime, at: UnixMillis) -> Option<i64> {
        let most = {
            let mut table = self.table.lock().unwrap_or_else(PoisonError::into_inner);
            table.set(meter, steps_ahead(shown, at));
            table.most()
        };
        let (steps, meters) = most.unwrap_or_default();
        self.metrics.set_meter_clocks(steps * STEP_MS / 60_000, meters as u64);
        most.map(|(steps, _)| steps * STEP_MS)
    }

    /// Meters that this node reads no more.
    pub(super) fn forget(&self, meters: impl Iterator<Item = MeterId>) {
        let mut table = self.table.lock().unwrap_or_else(PoisonError::into_inner);
        meters.for_each(|meter| table.set(meter, None));
    }
}

impl ClockTable {
    fn set(&mut self, meter: MeterId, steps: Option<Steps>) {
        let before = match steps {
            Some(steps) => self.meters.insert(meter, steps),
            None => self.meters.remove(&meter),
        };
        if let Some(count) = before.and_then(|before| self.counts.get_mut(&before)) {
            *count -= 1;
        }
        if let Some(steps) = steps {
            *self.counts.entry(steps).or_default() += 1;
        }
    }

    /// What more than half of the clocks show, and how many these are.
    fn most(&self) -> Option<(Steps, usize)> {
        let (steps, meters) = self.counts.iter().max_by_key(|(_, count)| **count)?;
        let are_most = self.meters.len() >= METERS_MIN && *meters * 2 > self.meters.len();
        are_most.then_some((*steps, *meters))
    }
}

/// `None` if the clock is that of no time zone.
fn steps_ahead(shown: CivilTime, at: UnixMillis) -> Option<Steps> {
    let [Some(shown), _] = meant(shown, &Zone::utc()) else { return None };
    let ahead = shown.cast_signed().checked_sub_unsigned(at.0)?;
    let steps = (ahead + ahead.signum() * STEP_MS / 2) / STEP_MS;
    (STEPS.contains(&steps) && (steps % 2 == 0 || ODD_STEPS.contains(&steps))).then_some(steps)
}

#[cfg(test)]
mod tests {
    use intake::validate::shown;

    use super::*;

    const NOW: u64 = 1_767_225_600_000;
    const HOUR: i64 = 3_600_000;

    fn clocks() -> MeterClocks {
        MeterClocks::new(Metrics::default())
    }

    fn note(clocks: &MeterClocks, meter: u64, ahead_ms: i64) -> Option<i64> {
        let time = shown(NOW.saturating_add_signed(ahead_ms), &Zone::utc()).expect("a time");
        clocks.note(MeterId(meter), time, UnixMillis(NOW))
    }

    #[test]
    fn the_zone_of_most_clocks_is_seen_though_they_are_some_minutes_off() {
        let clocks = clocks();
        let seen: Vec<_> = (0..12).map(|meter| note(&clocks, meter, 8 * HOUR + meter.cast_signed() * 20_000)).collect();
        let (few, enough) = seen.split_at(METERS_MIN - 1);
        assert_eq!(few, [None; METERS_MIN - 1], "a few meters say nothing of the others");
        assert_eq!(enough, [Some(8 * HOUR); 3]);
        let report = clocks.metrics.report();
        assert_eq!((report.clocks_ahead_minutes, report.clocks_alike), (480, 12));
        assert_eq!(note(&clocks, 3, 40 * HOUR), Some(8 * HOUR), "one clock that is wrong changes nothing");
    }

    #[test]
    fn clocks_that_differ_have_no_common_zone_and_a_corrected_one_counts_once() {
        let clocks = clocks();
        for meter in 0..20 {
            note(&clocks, meter, if meter < 10 { HOUR } else { -HOUR });
        }
        assert_eq!(note(&clocks, 0, HOUR), None);
        assert_eq!(note(&clocks, 19, HOUR), Some(HOUR), "11 of 20");
        assert_eq!(note(&clocks, 19, -HOUR), None);
        assert_eq!(clocks.metrics.report().clocks_alike, 0);
        clocks.forget((10..20).map(MeterId));
        assert_eq!(note(&clocks, 0, HOUR), Some(HOUR), "the others are on other nodes");
    }
}
