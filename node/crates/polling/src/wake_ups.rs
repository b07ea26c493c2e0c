//! Watches what all lines depend on, and wakes them when it changes. One task looks, so that no line has to.
//!
//! ```text
//!   lease, pressure of the spool, cluster's time, missing freezes --every LOOK_EVERY--> something changed --> all lines wake up
//! ```

use std::time::Duration;

use base::clock::cluster_now;
use spool::SpoolLevel;
use tokio::time::{Instant, Interval, MissedTickBehavior, interval};

use super::{LineContext, millis};

const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The cluster's time was corrected if it moved by this much more or less than the time that passed, ms.
const CLOCK_STEP_MS: u64 = 200;

/// Whether this node may speak on its lines.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LeaseState {
    Valid,
    Ended,
    /// The leader may have given the lines to other nodes.
    GivenAway,
}

/// What was seen at one look.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Observation {
    lease: LeaseState,
    spool_level: SpoolLevel,
    /// The version of the wanted freezes.
    wanted_freezes: u64,
    /// When the watch began, counted back from the cluster's time now. It differs only if that time was corrected.
    clock_began: u64,
}

#[derive(Debug)]
pub(super) struct WakeUps {
    ticks: Interval,
    began: Instant,
    last: Option<Observation>,
}

impl WakeUps {
    pub(super) fn new() -> Self {
        let mut ticks = interval(LOOK_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        Self { ticks, began: Instant::now(), last: None }
    }

    /// Waits until something changed. Cancel-safe.
    pub(super) async fn changed(&mut self, context: &LineContext) {
        loop {
            self.ticks.tick().await;
            let now = self.observe(context);
            if self.last.replace(now) != Some(now) {
                return;
            }
        }
    }

    fn observe(&self, context: &LineContext) -> Observation {
        let clock_began = cluster_now().0.saturating_sub(millis(self.began.elapsed()));
        let before = self.last.map(|last| last.clock_began);
        Observation {
            lease: lease_state(context),
            spool_level: context.spool.pressure().level,
            wanted_freezes: context.wanted_freezes.version(),
            // A clock that is only led slowly to another time wakes nobody.
            clock_began: before.filter(|before| before.abs_diff(clock_began) < CLOCK_STEP_MS).unwrap_or(clock_began),
        }
    }
}

fn lease_state(context: &LineContext) -> LeaseState {
    let settings = &context.config.lease;
    if !context.lease.remaining().is_zero() {
        LeaseState::Valid
    } else if context.lease.ended_for() < settings.given_away_after() {
        LeaseState::Ended
    } else {
        LeaseState::GivenAway
    }
}
