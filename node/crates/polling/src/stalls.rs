//! Notices that this node did not run for a while: it was paused, swapped out or starved of CPU. Slots that passed meanwhile
//! were not missed for lack of time on their line, and a response that arrived meanwhile is older than it seems.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use plant_state::UnixMillis;

const TICK: Duration = Duration::from_millis(100);
/// A longer time without a tick is a stall, ms.
const STALL_MS: u64 = 500;

/// The stalls of this node. Clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct Stalls(Arc<Mutex<Ticks>>);

#[derive(Debug, Default)]
struct Ticks {
    last: Option<UnixMillis>,
    stall_ended: Option<UnixMillis>,
    stalled: StalledTime,
}

/// The sum of a node's stalls up to some moment, ms. The first [`STALL_MS`] of a stall do not count: the node may have run in them.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct StalledTime(u64);

impl Ticks {
    /// Returns the stalled time up to `now`, including a stall that no tick has ended yet.
    fn stalled_until(&self, now: UnixMillis) -> StalledTime {
        let since_last_tick = self.last.map_or(0, |last| now.0.saturating_sub(last.0));
        StalledTime(self.stalled.0 + since_last_tick.saturating_sub(STALL_MS))
    }

    /// Returns `now`, less the stalled time that has been added since it was `earlier`.
    fn without_stalls_since(&self, earlier: StalledTime, now: UnixMillis) -> UnixMillis {
        let stalled_ms = self.stalled_until(now).0.saturating_sub(earlier.0);
        UnixMillis(now.0.saturating_sub(stalled_ms))
    }
}

impl Stalls {
    pub(super) async fn watch(&self) {
        loop {
            self.tick(cluster_now());
            tokio::time::sleep(TICK).await;
        }
    }

    fn tick(&self, now: UnixMillis) {
        let stall_ended = self.last_ended(now);
        let mut ticks = self.ticks();
        *ticks = Ticks { last: Some(now), stall_ended, stalled: ticks.stalled_until(now) };
    }

    /// Returns how long the node has been stalled so far.
    pub(super) fn stalled_time(&self) -> StalledTime {
        self.ticks().stalled_until(cluster_now())
    }

    /// Returns the cluster time, less the stalls since [`Self::stalled_time`] returned `earlier`. It is never before that call.
    pub(super) fn now_without_stalls_since(&self, earlier: StalledTime) -> UnixMillis {
        // The clock is read under the lock, so that no tick can count a stall that began after it was read.
        let ticks = self.ticks();
        ticks.without_stalls_since(earlier, cluster_now())
    }

    /// When the last stall ended. After one, a line may run before the next tick does.
    pub(super) fn last_ended(&self, now: UnixMillis) -> Option<UnixMillis> {
        let ticks = self.ticks();
        if ticks.last.is_some_and(|last| last.plus(STALL_MS) < now) { Some(now) } else { ticks.stall_ended }
    }

    fn ticks(&self) -> MutexGuard<'_, Ticks> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_stall_is_known_before_the_next_tick_and_after_it() {
        let stalls = Stalls::default();
        stalls.tick(UnixMillis(1_000));
        stalls.tick(UnixMillis(1_100));
        assert_eq!(stalls.last_ended(UnixMillis(1_600)), None);
        assert_eq!(stalls.last_ended(UnixMillis(4_000)), Some(UnixMillis(4_000)));
        stalls.tick(UnixMillis(4_001));
        stalls.tick(UnixMillis(4_101));
        assert_eq!(stalls.last_ended(UnixMillis(4_150)), Some(UnixMillis(4_001)));
    }

    #[test]
    fn a_stall_is_deducted_before_the_next_tick_and_after_it_but_not_from_a_later_request() {
        let stalls = Stalls::default();
        let answered_at = |asked, now| stalls.ticks().without_stalls_since(asked, UnixMillis(now)).0;
        stalls.tick(UnixMillis(1_000));
        let before = stalls.ticks().stalled_until(UnixMillis(1_050));
        assert_eq!(answered_at(before, 1_400), 1_400);
        assert_eq!(answered_at(before, 12_000), 1_500);
        let after = stalls.ticks().stalled_until(UnixMillis(12_001));
        stalls.tick(UnixMillis(12_001));
        assert_eq!(answered_at(before, 12_002), 1_501);
        assert_eq!(answered_at(after, 12_300), 12_300);
    }

    proptest! {
        #[test]
        fn the_time_of_a_response_is_after_its_request_and_soon_after_the_first_stall_began(
            asked_after_tick in 0_u64..5_000,
            stall in 0_u64..100_000,
            ticks_after_stall in 0_u64..5,
        ) {
            const FIRST_TICK: u64 = 1_000;
            const TICK_MS: u64 = 100;
            let stalls = Stalls::default();
            stalls.tick(UnixMillis(FIRST_TICK));
            let asked_at = UnixMillis(FIRST_TICK + asked_after_tick);
            let stalled = stalls.ticks().stalled_until(asked_at);
            let resumed_at = asked_at.plus(stall);
            for tick in 0..ticks_after_stall {
                stalls.tick(resumed_at.plus(tick * TICK_MS));
            }
            let running_ms = ticks_after_stall * TICK_MS;
            let now = resumed_at.plus(running_ms);
            let answered_at = stalls.ticks().without_stalls_since(stalled, now);
            prop_assert!((asked_at..=now).contains(&answered_at));
            prop_assert!(answered_at <= asked_at.plus(STALL_MS + running_ms));
        }
    }
}
