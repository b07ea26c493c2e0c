//! Notices that this node did not run for a while: it was paused, swapped out or starved of CPU. Slots that passed meanwhile
//! were not missed for lack of time on their line.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use raft_store::state::UnixMillis;

const TICK: Duration = Duration::from_millis(100);
/// A longer time without a tick is a stall, ms.
const STALL_MS: u64 = 500;

/// Clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct Stalls(Arc<Mutex<Ticks>>);

#[derive(Debug, Default)]
struct Ticks {
    last: Option<UnixMillis>,
    stall_ended: Option<UnixMillis>,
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
        *self.ticks() = Ticks { last: Some(now), stall_ended };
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
}
