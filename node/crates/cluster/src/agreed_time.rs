//! The cluster's time, as the leader works it out from the wall clocks of the voters.
//!
//! Each heartbeat says what the sender's wall clock shows, and what the sender takes for the cluster's time. Where a
//! majority of the voters' clocks agree, their median is right:
//!
//! ```text
//!   wall clocks of 3 voters      12:00:00  12:00:01  13:00:00     two agree; the third is off by an hour
//!                                12:00:00  13:00:00  (none)       no majority: the cluster's time runs on as it was
//! ```
//!
//! The cluster's time never jumps: if a majority of clocks is set, it is led there by running faster or slower. It
//! names slots ([`base::clock::cluster_now`]) and guards nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::clock::{Moment, SteeredClock, cluster_clock, set_cluster_clock};
use metering_model::meter::NodeId;
use plant_state::UnixMillis;

/// The leader's table of the nodes' clocks; clones share it.
#[derive(Debug, Clone, Default)]
pub struct AgreedTime {
    clocks: Arc<Mutex<Clocks>>,
}

/// What a heartbeat says of the sender's clocks. The sender read both at one moment.
#[derive(Debug, Clone, Copy)]
pub struct ClockReading {
    pub node: NodeId,
    /// Its wall clock; 0: the machine has just started, and the clock may still be set.
    pub wall: UnixMillis,
    /// What it takes for the cluster's time; 0: it does not know it yet.
    pub cluster: UnixMillis,
}

#[derive(Debug, Clone)]
pub struct ClockRules {
    /// Only their clocks count.
    pub voters: BTreeSet<NodeId>,
    /// Clocks agree that are no further than this from their median.
    pub limit: Duration,
    /// A clock counts for so long after it was last reported.
    pub fresh: Duration,
    /// The cluster's time may jump: it has named no slot yet.
    pub may_set: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockState {
    /// The cluster's time; `None`: no majority has agreed on one yet.
    pub clock: Option<SteeredClock>,
    /// How far the node's wall clock is ahead of the majority's, ms.
    pub ahead_ms: i64,
}

impl AgreedTime {
    /// Takes a node's clocks into account and adjusts the cluster's time. Returns how far the node's wall clock is
    /// ahead, ms; `None`: no majority has agreed on a time yet.
    pub fn update(&self, reading: ClockReading, rules: &ClockRules) -> Option<i64> {
        let mut clocks = self.clocks.lock().unwrap_or_else(PoisonError::into_inner);
        let state = clocks.update(reading, rules, cluster_clock(), Moment::now());
        set_cluster_clock(state.clock?);
        Some(state.ahead_ms)
    }
}

#[derive(Debug, Default)]
struct Clocks {
    /// When each clock was last reported, and what it would have shown when the leader's machine started: a number that
    /// changes only when somebody sets the clock.
    reported: BTreeMap<NodeId, (Moment, i64)>,
}

impl Clocks {
    fn update(
        &mut self,
        reading: ClockReading,
        rules: &ClockRules,
        clock: Option<SteeredClock>,
        now: Moment,
    ) -> ClockState {
        let at_start = |time: UnixMillis| signed(time) - running_ms(now);
        let knows = reading.cluster.0 > 0;
        // The difference of the sender's two clocks does not contain the time that the heartbeat took.
        let wall = match clock.filter(|_| knows) {
            Some(clock) => at_start(clock.at(now)) + signed(reading.wall) - signed(reading.cluster),
            None => at_start(reading.wall),
        };
        if reading.wall.0 > 0 {
            self.reported.insert(reading.node, (now, wall));
        }
        let agreed = self.agreed(rules, now);
        let clock = match (clock, agreed) {
            // A leader that has just started learns the time from whoever knows it.
            (None, _) if knows => Some(SteeredClock::showing(reading.cluster, now)),
            (None, None) => None,
            (Some(clock), Some(agreed)) if !rules.may_set => Some(clock.steered(agreed - at_start(clock.at(now)), now)),
            (_, Some(agreed)) => Some(SteeredClock::showing(unsigned(agreed + running_ms(now)), now)),
            (Some(clock), None) => Some(clock.steered(0, now)),
        };
        let expected = agreed.or_else(|| clock.map(|clock| at_start(clock.at(now))));
        let ahead_ms = expected.filter(|_| reading.wall.0 > 0).map_or(0, |expected| wall - expected);
        ClockState { clock, ahead_ms }
    }

    /// The median of the voters' clocks, if a majority of them is near it.
    fn agreed(&self, rules: &ClockRules, now: Moment) -> Option<i64> {
        let counts = |node: &NodeId| self.reported.get(node).filter(|(at, _)| now.since(*at) < rules.fresh);
        let mut clocks: Vec<i64> = rules.voters.iter().filter_map(counts).map(|(_, clock)| *clock).collect();
        clocks.sort_unstable();
        let median = *clocks.get(clocks.len().checked_sub(1)? / 2)?;
        let near = clocks.iter().filter(|clock| u128::from(clock.abs_diff(median)) <= rules.limit.as_millis()).count();
        (near > rules.voters.len() / 2).then_some(median)
    }
}

/// Times from outside may be any number. Cut like this, a few of them can be added without overflow.
fn signed(time: UnixMillis) -> i64 {
    i64::try_from(time.0).unwrap_or(i64::MAX).min(i64::MAX / 8)
}

fn unsigned(time: i64) -> UnixMillis {
    UnixMillis(u64::try_from(time).unwrap_or(0))
}

/// Since the leader's machine started.
fn running_ms(now: Moment) -> i64 {
    i64::try_from(now.since(Moment::default()).as_millis()).unwrap_or(i64::MAX / 8)
}

#[cfg(test)]
#[allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const START: u64 = 1_800_000_000_000;
    const HOUR: i64 = 3_600_000;
    /// From heartbeat to heartbeat of a node, ms.
    const BEAT: u64 = 500;

    /// Nodes with wrong wall clocks, and the leader that they report to.
    struct Nodes {
        clocks: Clocks,
        rules: ClockRules,
        /// The cluster's time, as all of them know it.
        clock: Option<SteeredClock>,
        /// How far each wall clock is ahead, ms.
        off: Vec<i64>,
        /// Since the leader's machine started, ms.
        now: u64,
    }

    impl Nodes {
        fn new(off: &[i64]) -> Self {
            let voters = (1..=off.len() as u64).map(NodeId).collect();
            let (limit, fresh) = (Duration::from_secs(30), Duration::from_secs(5));
            let rules = ClockRules { voters, limit, fresh, may_set: false };
            Self { clocks: Clocks::default(), rules, clock: None, off: off.to_vec(), now: 1_000_000 }
        }

        fn moment(&self) -> Moment {
            Moment::from_nanos(self.now * 1_000_000)
        }

        fn true_time(&self) -> u64 {
            START + self.now
        }

        /// A heartbeat of one node. Returns how far the leader takes its clock to be ahead, ms.
        fn beat(&mut self, place: usize) -> i64 {
            let wall = UnixMillis(self.true_time().saturating_add_signed(self.off[place]));
            let cluster = self.clock.map_or(UnixMillis(0), |clock| clock.at(self.moment()));
            let reading = ClockReading { node: NodeId(place as u64 + 1), wall, cluster };
            let state = self.clocks.update(reading, &self.rules, self.clock, self.moment());
            self.clock = state.clock;
            state.ahead_ms
        }

        /// All nodes send heartbeats for so long. Returns how far the leader takes each clock to be ahead at the end,
        /// ms.
        fn run(&mut self, span_ms: u64) -> Vec<i64> {
            let mut ahead = Vec::new();
            for _ in 0..(span_ms / BEAT).max(1) {
                self.now += BEAT;
                ahead = (0..self.off.len()).map(|place| self.beat(place)).collect();
            }
            ahead
        }

        /// How far the cluster's time is off, ms.
        fn error(&self) -> Option<i64> {
            let clock = self.clock?;
            Some(i64::try_from(clock.at(self.moment()).0).unwrap() - i64::try_from(self.true_time()).unwrap())
        }
    }

    #[test]
    fn one_wrong_clock_of_three_is_outvoted_and_only_its_node_is_called_wrong() {
        for wrong in 0..3 {
            let mut off = [0; 3];
            off[wrong] = HOUR;
            let mut nodes = Nodes::new(&off);
            assert_eq!(nodes.run(10_000), off);
            assert_eq!(nodes.error(), Some(0), "the clock of node {} is off", wrong + 1);
        }
    }

    #[test]
    fn the_time_is_unknown_until_a_majority_agrees_on_one() {
        let mut nodes = Nodes::new(&[HOUR, 0, 0]);
        nodes.beat(0);
        assert_eq!(nodes.error(), None, "one of three has reported");
        nodes.beat(1);
        assert_eq!(nodes.error(), None, "two differ, and nobody can tell who is right");
        nodes.beat(2);
        assert_eq!(nodes.error(), Some(0));
    }

    #[test]
    fn of_two_nodes_the_one_whose_clock_was_set_is_called_wrong_and_the_time_runs_on() {
        let mut nodes = Nodes::new(&[0, 0]);
        nodes.run(5_000);
        nodes.off = vec![0, -HOUR];
        assert_eq!(nodes.run(60_000), [0, -HOUR]);
        assert_eq!(nodes.error(), Some(0));
    }

    #[test]
    fn a_majority_whose_clocks_were_set_is_followed_slowly_and_not_called_wrong() {
        let mut nodes = Nodes::new(&[0, 0, 0]);
        nodes.run(5_000);
        nodes.off = vec![60_000, 60_000, 0];
        assert_eq!(nodes.run(60_000), [0, 0, -60_000]);
        let made_up = nodes.error().unwrap();
        assert!(made_up.abs_diff(15_000) <= BEAT, "a minute is made up in four: {made_up} ms after one");
        nodes.run(200_000);
        assert_eq!(nodes.error(), Some(60_000));
    }

    #[test]
    fn a_time_that_has_named_no_slot_yet_may_jump() {
        let mut nodes = Nodes::new(&[HOUR]);
        nodes.run(5_000);
        nodes.off = vec![HOUR, 0, 0];
        nodes.rules.voters = [1, 2, 3].map(NodeId).into();
        nodes.rules.may_set = true;
        assert_eq!(nodes.run(1_000), [HOUR, 0, 0]);
        assert_eq!(nodes.error(), Some(0), "the first node was off by an hour, those that joined it are right");
    }

    #[test]
    fn a_new_leader_goes_on_with_the_time_it_knows_and_a_restarted_one_learns_it() {
        let mut nodes = Nodes::new(&[0, 0, 0]);
        nodes.run(5_000);
        nodes.clocks = Clocks::default();
        nodes.off = vec![20_000, -20_000, 25_000];
        nodes.beat(0);
        assert_eq!(nodes.error(), Some(0), "an election does not change the time");
        let time = nodes.clock.expect("a time").at(nodes.moment());
        let reading = ClockReading { node: NodeId(2), wall: UnixMillis(7), cluster: time };
        let state = Clocks::default().update(reading, &nodes.rules, None, nodes.moment());
        assert_eq!(state.clock.map(|clock| clock.at(nodes.moment())), Some(time), "the wall clock does not matter");
    }

    #[test]
    fn the_clock_of_a_machine_that_has_just_started_does_not_count() {
        let mut nodes = Nodes::new(&[0]);
        let reading = ClockReading { node: NodeId(1), wall: UnixMillis(0), cluster: UnixMillis(0) };
        let state = nodes.clocks.update(reading, &nodes.rules, None, nodes.moment());
        assert_eq!(state, ClockState { clock: None, ahead_ms: 0 });
    }

    proptest! {
        #[test]
        fn clocks_of_a_minority_never_change_the_time(
            steps in prop::collection::vec((0..5_usize, any::<i32>(), 1..50_u64), 1..40),
        ) {
            let mut nodes = Nodes::new(&[0; 5]);
            nodes.run(BEAT);
            for (place, off, beats) in steps {
                nodes.off = vec![0; 5];
                nodes.off[place] = i64::from(off);
                nodes.off[(place + 1) % 5] = -i64::from(off) / 3;
                nodes.run(beats * BEAT);
                prop_assert_eq!(nodes.error(), Some(0));
            }
        }

        #[test]
        fn whatever_clocks_do_the_time_runs_at_most_a_quarter_faster_or_slower(
            steps in prop::collection::vec(prop::collection::vec(-10 * HOUR..10 * HOUR, 3), 1..40),
        ) {
            let mut nodes = Nodes::new(&[0; 3]);
            nodes.run(BEAT);
            for off in steps {
                let before = nodes.clock.expect("a time").at(nodes.moment()).0;
                nodes.off = off;
                nodes.run(BEAT);
                let shown = nodes.clock.expect("a time").at(nodes.moment()).0 - before;
                prop_assert!(shown.abs_diff(BEAT) <= BEAT / 4 + 1, "{shown} ms within {BEAT} ms");
            }
        }

        #[test]
        fn numbers_that_are_no_times_do_no_harm(wall: u64, cluster: u64, now: u64, known: bool) {
            let nodes = Nodes::new(&[0]);
            let clock = known.then(|| SteeredClock::showing(UnixMillis(START), Moment::default()));
            let reading = ClockReading { node: NodeId(1), wall: UnixMillis(wall), cluster: UnixMillis(cluster) };
            Clocks::default().update(reading, &nodes.rules, clock, Moment::from_nanos(now));
        }
    }
}
