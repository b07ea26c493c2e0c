//! Finds a gateway whose clock is off by whole hours, by how late the newest message of each delivery is.
//!
//! ```text
//!   lag of the newest message, delivery by delivery
//!   0  0  0  0                   on time
//!   0  (silence)  3h  2h  1h  0  a backlog: it fills a silence, and catches up
//!   1h 1h 1h 1h                  a clock in another zone
//! ```
//!
//! One late message may be either. It counts as a wrong clock unless something speaks for a backlog, and always once the lag has
//! lasted. No time is changed, since that would be a guess too. Moments are Unix ms, and spans ms.

use crate::clocks::TOLERANCE_MS;
use crate::timing::AHEAD_MAX_MS;

/// What is known of a clock holds for so long.
pub const CLOCK_KNOWN_MS: u64 = 24 * HOUR_MS;
const HOUR_MS: u64 = 3_600_000;
/// No wrong zone puts a clock further off.
const OFFSET_MAX_MS: u64 = 24 * HOUR_MS + TOLERANCE_MS;
/// Deliveries that follow each other within this time may be one backlog. A lag that lasts so long is none.
const STEADY_MS: u64 = 5 * 60_000;

/// The times that one gateway has stated in one delivery.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Stated {
    oldest: u64,
    newest: u64,
    /// The latest one that is not of the newest transmission; 0 if there is none.
    before_newest: u64,
}

impl Stated {
    pub(crate) const fn at(moment: u64) -> Self {
        Self { oldest: moment, newest: moment, before_newest: 0 }
    }

    pub(crate) fn add(&mut self, moment: u64) {
        if moment != self.newest {
            self.before_newest = self.before_newest.max(moment.min(self.newest));
        }
        self.oldest = self.oldest.min(moment);
        self.newest = self.newest.max(moment);
    }

    /// Whether they are a few of many hours: the newest of those does not tell when the delivery was made.
    const fn is_sparse_history(self) -> bool {
        self.newest - self.oldest + TOLERANCE_MS >= HOUR_MS && self.newest - self.before_newest > STEADY_MS
    }
}

/// What one gateway's deliveries have shown.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Lag {
    last_arrival: u64,
    /// When it last delivered on time; 0: never.
    on_time_at: u64,
    /// The longest lag of the deliveries that have followed each other closely.
    peak_ms: u64,
    /// The whole hours by which its last deliveries were all late, and since when.
    steady: Option<(u64, u64)>,
    /// When its clock was last judged, and how far it was ahead; 0 if it was right.
    pub(crate) judged_at: u64,
    pub(crate) ahead_ms: i64,
}

impl Lag {
    /// Takes a delivery, and returns whether its times are in doubt. `zone_ms`: how far the line's zone is ahead of UTC.
    pub(crate) fn delivered(&mut self, stated: Stated, now: u64, zone_ms: i64) -> bool {
        let lag_ms = now.saturating_sub(stated.newest);
        let lead_ms = stated.newest.saturating_sub(now);
        let is_burst = now.saturating_sub(self.last_arrival) <= STEADY_MS;
        self.peak_ms = if is_burst { self.peak_ms.max(lag_ms) } else { lag_ms };
        self.last_arrival = now;
        let catches_up = self.peak_ms > lag_ms + 2 * TOLERANCE_MS;
        let offset_ms = zone_difference(lag_ms, zone_ms);
        self.steady =
            offset_ms.map(|offset| self.steady.filter(|(known, _)| *known == offset).unwrap_or((offset, now)));
        let is_disproved = self.ahead_ms < 0 && lag_ms + TOLERANCE_MS < self.ahead_ms.unsigned_abs();
        if is_disproved || now >= self.judged_at + CLOCK_KNOWN_MS && self.ahead_ms != 0 {
            self.judge(0, now);
        }
        if (AHEAD_MAX_MS + 1..=OFFSET_MAX_MS).contains(&lead_ms) {
            self.judge(lead_ms.cast_signed(), now);
        } else if let Some((offset_ms, since)) = self.steady {
            let fills_silence = self.on_time_at > 0 && stated.newest + TOLERANCE_MS >= self.on_time_at;
            let is_backlog = catches_up || fills_silence || stated.is_sparse_history();
            if !is_backlog || now.saturating_sub(since) >= STEADY_MS {
                self.judge(-offset_ms.cast_signed(), now);
            }
        } else if lag_ms.max(lead_ms) <= TOLERANCE_MS && !(catches_up && self.ahead_ms > 0) {
            // The backlog of a clock that is ahead only seems on time as it passes the present.
            self.on_time_at = now;
            self.peak_ms = 0;
            self.judge(0, now);
        }
        if self.ahead_ms > 0 && lead_ms > 0 {
            self.peak_ms = 0;
        }
        self.ahead_ms != 0
    }

    const fn judge(&mut self, ahead_ms: i64, now: u64) {
        self.judged_at = now;
        self.ahead_ms = ahead_ms;
    }
}

/// The whole hours that `lag_ms` comes to; or the offset of the line's zone, which need not be whole hours.
fn zone_difference(lag_ms: u64, zone_ms: i64) -> Option<u64> {
    let hours_ms = (lag_ms + HOUR_MS / 2) / HOUR_MS * HOUR_MS;
    let fits = |offset_ms: &u64| (1..=OFFSET_MAX_MS).contains(offset_ms) && offset_ms.abs_diff(lag_ms) <= TOLERANCE_MS;
    [hours_ms, zone_ms.unsigned_abs()].into_iter().find(fits)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MINUTE_MS: u64 = 60_000;
    const START: u64 = 1_000 * HOUR_MS;

    /// Delivers one message at each of these minutes, late by so many minutes. Returns which are in doubt.
    fn doubted<const N: usize>(deliveries: [(u64, i64); N]) -> [bool; N] {
        let mut lag = Lag::default();
        deliveries.map(|(minute, late)| {
            let now = START + minute * MINUTE_MS;
            lag.delivered(Stated::at(now.saturating_add_signed(-late * 60_000)), now, 330 * 60_000)
        })
    }

    #[test]
    fn a_clock_that_is_behind_by_whole_hours_is_doubted_from_its_first_message_until_it_is_set() {
        assert_eq!(doubted([(0, 60), (1, 61), (30, 200), (31, 60), (40, 0)]), [true, true, true, true, false]);
        assert_eq!(doubted([(0, 480)]), [true]);
        assert_eq!(doubted([(0, 330)]), [true], "it writes UTC in India");
        assert_eq!(doubted([(0, 0), (1, 60)]), [false, true], "it has missed the change to summer time");
    }

    #[test]
    fn a_backlog_is_not_doubted_unless_it_never_catches_up() {
        assert_eq!(doubted([(0, 0), (200, 180), (200, 120), (200, 60), (200, 0)]), [false; 5]);
        assert_eq!(doubted([(0, 190), (0, 120), (1, 60), (1, 20)]), [false; 4]);
        assert_eq!(doubted([(0, 0), (200, 60), (202, 60), (205, 60)]), [false, false, false, true]);
        assert_eq!(doubted([(0, 180), (0, 120), (0, 60)]), [true, false, false], "the first alone cannot be told");
    }

    #[test]
    fn a_clock_that_is_ahead_is_doubted_also_in_its_backlog_until_it_is_set() {
        assert_eq!(doubted([(0, -60), (200, 100), (200, 0), (200, -60), (201, 0)]), [true, true, true, true, false]);
        assert_eq!(doubted([(0, -60), (1_500, 100)]), [true, false], "a day later nothing is known");
    }

    #[test]
    fn an_upload_of_many_hours_is_judged_only_if_it_has_messages_up_to_its_end() {
        let is_doubted = |every_minutes: usize| {
            let mut stated = Stated::at(START - HOUR_MS);
            (60..600).step_by(every_minutes).for_each(|late| stated.add(START - late * MINUTE_MS));
            Lag::default().delivered(stated, START, 0)
        };
        assert_eq!([1, 15, 60].map(is_doubted), [true, false, false]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_right_clock_is_never_doubted_however_long_its_outages(
            outages in prop::collection::vec((1_u64..3_000, 1_usize..90, 1_u64..20_000), 1..6),
        ) {
            let mut lag = Lag::default();
            let mut now = START;
            for (outage_minutes, minutes_each, pause_ms) in outages {
                prop_assert!(!lag.delivered(Stated::at(now), now, 0));
                let silent_from = now;
                now += outage_minutes * MINUTE_MS;
                for minute in (0..outage_minutes).step_by(minutes_each) {
                    prop_assert!(!lag.delivered(Stated::at(silent_from + minute * MINUTE_MS), now, 0));
                    now += pause_ms;
                }
            }
        }
    }
}
