//! The clocks of a node.
//!
//! ```text
//!   Moment       time since the start of this machine; nobody can set it      leases, silence, time limits
//!   cluster_now  the time that the nodes agree on                             names slots, and every recorded time
//!   wall_now     the wall clock of this machine                               only compared with those of other nodes
//! ```

use std::cell::Cell;
use std::ops::Add;
use std::sync::LazyLock;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use plant_state::UnixMillis;
use plant_state::planted::Bug;
use rustix::time::{ClockId, clock_gettime};
use tokio::sync::watch;

/// The clocks of a simulated node.
#[derive(Debug, Clone, Copy)]
pub struct SimulatedClocks {
    pub moment: Moment,
    pub wall: UnixMillis,
    pub cluster: Option<SteeredClock>,
}

thread_local! {
    static SIMULATED: Cell<Option<SimulatedClocks>> = const { Cell::new(None) };
}

/// Makes the calling thread see `clocks`; `None` is the real ones. Returns those that it saw before.
pub fn simulate(clocks: Option<SimulatedClocks>) -> Option<SimulatedClocks> {
    SIMULATED.replace(clocks)
}

/// Time since the start of this machine, including the time that it was suspended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub struct Moment(Duration);

impl Moment {
    pub fn now() -> Self {
        if let Some(clocks) = SIMULATED.get() {
            return clocks.moment;
        }
        let time = clock_gettime(ClockId::Boottime);
        let seconds = u64::try_from(time.tv_sec).unwrap_or(0);
        let nanos = u32::try_from(time.tv_nsec).unwrap_or(0);
        Self(Duration::new(seconds, nanos))
    }

    /// Zero if `earlier` is later.
    pub fn since(self, earlier: Self) -> Duration {
        self.0.saturating_sub(earlier.0)
    }

    /// For an atomic.
    pub fn as_nanos(self) -> u64 {
        u64::try_from(self.0.as_nanos()).unwrap_or(u64::MAX)
    }

    pub const fn from_nanos(nanos: u64) -> Self {
        Self(Duration::from_nanos(nanos))
    }
}

impl Add<Duration> for Moment {
    type Output = Self;
    fn add(self, span: Duration) -> Self {
        Self(self.0.saturating_add(span))
    }
}

pub fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

/// The wall clock of this machine. It may be wrong, and may be set at any time. Slots and recorded times come from
/// [`cluster_now`].
pub fn wall_now() -> UnixMillis {
    if let Some(clocks) = SIMULATED.get() {
        return clocks.wall;
    }
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    UnixMillis(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}

/// There is one for the process, because a process is one node.
static CLUSTER: LazyLock<watch::Sender<Option<SteeredClock>>> = LazyLock::new(|| watch::Sender::new(None));

/// The time that the nodes agree on. The wall clock until this node knows it, and in programs that are no node.
pub fn cluster_now() -> UnixMillis {
    cluster_clock().filter(|_| !Bug::WallClockSlots.is_planted()).map_or_else(wall_now, |clock| clock.at(Moment::now()))
}

/// `None`: this node does not know the cluster's time yet.
pub fn cluster_clock() -> Option<SteeredClock> {
    SIMULATED.get().map_or_else(|| *CLUSTER.borrow(), |clocks| clocks.cluster)
}

pub fn set_cluster_clock(clock: SteeredClock) {
    match SIMULATED.get() {
        Some(clocks) => SIMULATED.set(Some(SimulatedClocks { cluster: Some(clock), ..clocks })),
        None => drop(CLUSTER.send_replace(Some(clock))),
    }
}

/// Waits until this node knows the cluster's time.
pub async fn cluster_time_known() {
    // The sender is never dropped.
    let _ = CLUSTER.subscribe().wait_for(Option::is_some).await;
}

/// A difference is corrected by at most one part in so many of the time that passes: an hour takes four hours.
const CATCH_UP_SHARE: i64 = 4;
const NANOS_PER_MS: i64 = 1_000_000;

/// A clock that never jumps. To reach another time it runs faster or slower.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SteeredClock {
    /// `shown` is what it showed at this moment.
    since: Moment,
    /// Unix time in nanoseconds; fits until the year 2262.
    shown: i64,
    /// How far it was behind the time that it has to reach, nanoseconds.
    behind: i64,
}

impl SteeredClock {
    pub fn showing(time: UnixMillis, now: Moment) -> Self {
        let shown = i64::try_from(time.0).unwrap_or(i64::MAX).saturating_mul(NANOS_PER_MS);
        Self { since: now, shown, behind: 0 }
    }

    pub fn at(&self, now: Moment) -> UnixMillis {
        let shown = self.carried_to(now).shown;
        UnixMillis(u64::try_from(shown / NANOS_PER_MS).unwrap_or(0))
    }

    /// How far it is behind the time that it has to reach, ms; negative: ahead of it.
    pub fn behind_ms(&self, now: Moment) -> i64 {
        self.carried_to(now).behind / NANOS_PER_MS
    }

    /// The same clock, which from `now` on has to catch up `behind_ms`.
    pub fn steered(&self, behind_ms: i64, now: Moment) -> Self {
        Self { behind: behind_ms.saturating_mul(NANOS_PER_MS), ..self.carried_to(now) }
    }

    /// Adjusts the clock to the leader's, which showed `time` in an answer that took `round_trip` and has just come.
    /// Changes nothing where this clock may be right.
    pub fn corrected(self, time: UnixMillis, round_trip: Duration, now: Moment) -> Self {
        let latest = time.plus(u64::try_from(round_trip.as_millis()).unwrap_or(u64::MAX).saturating_add(1));
        let shown = self.at(now);
        if (time..=latest).contains(&shown) { self } else { Self::showing(shown.clamp(time, latest), now) }
    }

    /// How long it takes to catch up `behind_ms`.
    pub fn time_to_catch_up(behind_ms: i64) -> Duration {
        Duration::from_millis(behind_ms.unsigned_abs().saturating_mul(CATCH_UP_SHARE.unsigned_abs()))
    }

    fn carried_to(&self, now: Moment) -> Self {
        let passed = i64::try_from(now.since(self.since).as_nanos()).unwrap_or(i64::MAX);
        let most = passed / CATCH_UP_SHARE;
        let caught_up = self.behind.clamp(-most, most);
        let shown = self.shown.saturating_add(passed).saturating_add(caught_up);
        Self { since: now.max(self.since), shown, behind: self.behind - caught_up }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const START: u64 = 1_800_000_000_000;

    fn moment(ms: u64) -> Moment {
        Moment::from_nanos(ms * 1_000_000)
    }

    #[test]
    fn a_clock_that_is_an_hour_behind_is_right_after_four_hours() {
        const HOUR: u64 = 3_600_000;
        let clock = SteeredClock::showing(UnixMillis(START), moment(0)).steered(3_600_000, moment(0));
        assert_eq!(clock.at(moment(HOUR)), UnixMillis(START + HOUR + HOUR / 4));
        assert_eq!(clock.behind_ms(moment(HOUR)), 3_600_000 * 3 / 4);
        assert_eq!(clock.at(moment(4 * HOUR)), UnixMillis(START + 5 * HOUR));
        assert_eq!(clock.at(moment(9 * HOUR)), UnixMillis(START + 10 * HOUR), "then it runs at normal speed");
        assert_eq!(SteeredClock::time_to_catch_up(-3_600_000), Duration::from_secs(4 * 3_600));
    }

    #[test]
    fn the_longer_an_answer_took_the_less_it_corrects() {
        let (clock, now) = (SteeredClock::showing(UnixMillis(START), moment(0)), moment(0));
        let corrected = |time, ms| clock.corrected(UnixMillis(time), Duration::from_millis(ms), now).at(now).0;
        assert_eq!(corrected(START - 300, 800), START, "the answer may have been 300 ms on its way");
        assert_eq!(corrected(START - 300, 20), START - 300 + 21);
        assert_eq!(corrected(START + 300, 800), START + 300, "no answer comes before it is given");
    }

    proptest! {
        #[test]
        fn it_never_jumps_and_never_goes_back(
            steps in prop::collection::vec((0_u64..100_000, -10_000_000_i64..10_000_000), 1..50),
        ) {
            let (mut now, mut clock) = (0, SteeredClock::showing(UnixMillis(START), moment(0)));
            for (passed, behind) in steps {
                let before = clock.at(moment(now)).0;
                now += passed;
                let shown = clock.at(moment(now)).0 - before;
                prop_assert!(shown.abs_diff(passed) <= passed / 4 + 1, "{passed} ms passed and it showed {shown}");
                clock = clock.steered(behind, moment(now));
                prop_assert_eq!(clock.behind_ms(moment(now)), behind);
            }
        }

        #[test]
        fn it_has_caught_up_after_the_time_it_names(behind in -100_000_i64..100_000, looks in 1_u64..200) {
            let span = u64::try_from(SteeredClock::time_to_catch_up(behind).as_millis()).unwrap_or(0);
            let mut clock = SteeredClock::showing(UnixMillis(START), moment(0)).steered(behind, moment(0));
            for look in 1..=looks {
                let now = moment(span * look / looks);
                clock = clock.steered(clock.behind_ms(now), now);
            }
            let wanted = START.saturating_add(span).saturating_add_signed(behind);
            prop_assert!(clock.at(moment(span)).0.abs_diff(wanted) <= looks + 1);
        }
    }
}
