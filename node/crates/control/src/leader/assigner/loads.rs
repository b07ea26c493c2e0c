//! The load of each line: how long its bus is busy in an hour.
//!
//! ```text
//!   schedules of its meters --> polls an hour --+
//!                                               x--> load
//!   its owner's measurement --> time per poll --+     not measured yet: the mean of the other lines
//! ```

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::Duration;

use api_messages::peer::conditions_client::ConditionsClient;
use api_messages::peer::{BusTimesReply, BusTimesRequest};
use base::timetable::replanned_lines;
use cluster::Cluster;
use futures::future::join_all;
use metering_model::meter::{LineId, NodeId};
use plant_state::State;
use plant_state::plant::schedule::{Rule, Times};
use raft_store::runtime::{sleep, timeout};
use tokio::sync::mpsc;

/// Milliseconds an hour.
pub type BusTime = u64;

/// No exchange on a serial bus is faster, ms. Less time is mostly that of the node itself, and would follow a line to its next owner.
const POLL_MS_MIN: u64 = 25;
/// A measurement that differs from the last by less than one part in so many is noise.
const NOISE: u64 = 20;
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// Of each node that has answered.
pub type Measurements = Vec<BusTimesReply>;

#[derive(Debug, Default)]
pub struct Loads {
    polls_an_hour: BTreeMap<LineId, u64>,
    /// The state that `polls_an_hour` were worked out from.
    state: State,
    /// A line that moves keeps this until its next owner has measured it.
    poll_ms: HashMap<LineId, u64>,
}

impl Loads {
    pub fn follow(&mut self, state: &State) {
        for line in replanned_lines(&self.state, state) {
            match polls_an_hour(state, line) {
                Some(polls) => drop(self.polls_an_hour.insert(line, polls)),
                None => drop((self.polls_an_hour.remove(&line), self.poll_ms.remove(&line))),
            }
        }
        self.state = state.clone();
    }

    /// Returns whether a load has changed. A provisional measurement does not raise a known load, or the line might move on at once.
    pub fn learn(&mut self, measurements: Measurements) -> bool {
        let mut has_changed = false;
        for BusTimesReply { slot_us, provisional } in measurements {
            let provisional: HashSet<u64> = provisional.into_iter().collect();
            for (line, us) in slot_us {
                let ms = (us / 1_000).max(POLL_MS_MIN);
                let stays =
                    |known: &u64| ms.abs_diff(*known) <= known / NOISE || (ms > *known && provisional.contains(&line));
                if !self.poll_ms.get(&LineId(line)).is_some_and(stays) {
                    self.poll_ms.insert(LineId(line), ms);
                    has_changed = true;
                }
            }
        }
        has_changed
    }

    /// Of the lines on which meters are read.
    pub fn by_line(&self) -> BTreeMap<LineId, BusTime> {
        let sum = self.poll_ms.values().copied().fold(0, u64::saturating_add);
        let mean = sum.checked_div(self.poll_ms.len() as u64).unwrap_or(POLL_MS_MIN);
        let load =
            |(line, polls): (&LineId, &u64)| (*line, polls.saturating_mul(*self.poll_ms.get(line).unwrap_or(&mean)));
        self.polls_an_hour.iter().map(load).collect()
    }
}

/// Asks all nodes for their measurements, again and again. One that does not answer keeps its earlier ones.
pub async fn measure(cluster: Cluster, every: Duration, measurements: mpsc::Sender<Measurements>) {
    let ask = async |node: NodeId| {
        let mut client = ConditionsClient::new(cluster.peer(node).ok()?);
        Some(timeout(ANSWER_TIMEOUT, client.bus_times(BusTimesRequest {})).await.ok()?.ok()?.into_inner())
    };
    loop {
        sleep(every).await;
        let nodes: Vec<NodeId> = cluster.state().state.membership.members.keys().copied().collect();
        let all = join_all(nodes.into_iter().map(&ask)).await.into_iter().flatten().collect();
        if measurements.send(all).await.is_err() {
            return;
        }
    }
}

/// `None` where no meter of the line is polled.
pub fn polls_an_hour(state: &State, line: LineId) -> Option<u64> {
    if state.registry.listener(line).is_some() {
        return None;
    }
    let enabled = state.registry.meters_of(line).filter(|meter| meter.enabled);
    let polls = enabled.map(|meter| {
        let (schedule, _) = state.plant.schedule_of(&state.registry, meter);
        schedule.rules().iter().map(polls_of_rule).sum::<u64>().max(1)
    });
    polls.reduce(u64::saturating_add)
}

/// In an hour, rounded down.
fn polls_of_rule(rule: &Rule) -> u64 {
    match &rule.times {
        Times::Every { interval_s, .. } => 3_600 / u64::from((*interval_s).max(1)),
        Times::Cron(cron) => u64::from(cron.minutes.count_ones() * cron.hours.count_ones() / 24),
        Times::Daily { .. } | Times::Monthly { .. } => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_weighs_what_was_measured_and_an_unmeasured_one_the_mean() {
        let mut loads = Loads { polls_an_hour: (1..=3).map(|line| (LineId(line), 10)).collect(), ..Loads::default() };
        let shown = |loads: &Loads| loads.by_line().into_values().collect::<Vec<_>>();
        assert_eq!(shown(&loads), [250; 3]);
        let measured = |times: &[(u64, u64)], provisional: &[u64]| {
            vec![BusTimesReply { slot_us: times.iter().copied().collect(), provisional: provisional.to_vec() }]
        };
        assert!(loads.learn(measured(&[(1, 900_000), (2, 100_000)], &[1])));
        assert_eq!(shown(&loads), [9_000, 1_000, 5_000]);
        assert!(!loads.learn(measured(&[(1, 930_000)], &[])), "noise is no reason to plan again");
        assert!(loads.learn(measured(&[(3, 800)], &[])));
        assert_eq!(shown(&loads), [9_000, 1_000, 250]);
        assert!(loads.learn(measured(&[(1, 500_000), (2, 300_000), (3, 300_000)], &[1, 2])));
        assert_eq!(shown(&loads), [5_000, 1_000, 3_000], "the first round of a new owner only lowers a load");
    }
}
