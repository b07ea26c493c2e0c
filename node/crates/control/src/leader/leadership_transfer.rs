//! A leader whose wall clock is off hands its leadership to a voter whose clock is right. Where there is none, it goes on
//! leading.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use base::clock::Moment;
use base::config::{self, Config};
use cluster::Cluster;
use cluster::consensus::Votes;
use cluster::heartbeat_table::NodeSilence;
use cluster::ticks::Ticks;
use message_codes::coded;
use metering_model::meter::NodeId;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

/// How often the leader checks its clock. A voter that does not take the leadership is asked again after as long.
const CHECK_EVERY: Duration = Duration::from_secs(5);

pub(super) async fn run(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    let mut ticks = Ticks::every(CHECK_EVERY);
    while ticks.next(&stop).await {
        let votes = cluster.consensus().votes();
        let Some((_, silences)) = cluster.heartbeats().silences(votes.voters.iter().copied(), Moment::now()) else {
            continue;
        };
        let Some(to) = successor(cluster.node(), &votes, &silences, (&config.lease, &config.membership)) else {
            continue;
        };
        let coded = coded!(event::LeaderClockOff { node: cluster.node(), to });
        let text = format!("node {} hands its leadership to node {to}: its clock is off", cluster.node());
        leader_status.event(coded, text);
        // In a task of its own, because this one is stopped as soon as the leadership ends.
        let transfer = tokio::spawn({
            let cluster = cluster.clone();
            async move { cluster.hand_over_leadership(Some(to)).await }
        });
        tokio::select! {
            () = stop.cancelled() => return,
            ended = transfer => if let Ok(Err(error)) = ended {
                tracing::warn!(%error, "leadership not handed over: it is tried again");
            }
        }
    }
}

/// The voter that is to lead instead: heard from lately, its clock right, and nearest to the end of the log.
fn successor(
    leader: NodeId,
    votes: &Votes,
    silences: &BTreeMap<NodeId, NodeSilence>,
    (lease, membership): (&config::Lease, &config::Membership),
) -> Option<NodeId> {
    let offset = |node: &NodeId| Some(silences.get(node)?.report.as_ref()?.clock_offset_ms.unsigned_abs());
    let is_off = |node: &NodeId| offset(node).map(|ms| u128::from(ms) > lease.clock_limit.as_millis());
    if is_off(&leader) != Some(true) {
        return None;
    }
    let is_fit = |node: &&NodeId| {
        let heard = silences.get(*node).is_some_and(|silence| silence.span < lease.length);
        let follows = votes.lag(**node).is_some_and(|lag| lag <= membership.caught_up_entries);
        **node != leader && is_off(node) == Some(false) && heard && follows
    };
    votes.voters.iter().filter(is_fit).min_by_key(|node| votes.lag(**node)).copied()
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    /// Of three voters the first leads. For each: how many seconds its clock is off, and how many it has been silent.
    fn successor_of(nodes: [(i64, u64); 3]) -> Option<u64> {
        let silence = |(off_s, silent_s): (i64, u64)| NodeSilence {
            span: Duration::from_secs(silent_s),
            report: Some(NodeReport { clock_offset_ms: off_s * 1_000, ..NodeReport::default() }),
        };
        let silences: BTreeMap<_, _> = (1..).map(NodeId).zip(nodes.map(silence)).collect();
        let votes = Votes {
            voters: silences.keys().copied().collect(),
            last: 10,
            followed: BTreeMap::from([(NodeId(2), 8), (NodeId(3), 9)]),
            ..Votes::default()
        };
        successor(NodeId(1), &votes, &silences, (&config::Lease::default(), &config::Membership::default()))
            .map(|node| node.0)
    }

    #[test]
    fn a_leader_gives_way_only_where_its_clock_is_off_and_only_to_a_living_voter_whose_clock_is_right() {
        assert_eq!(successor_of([(30, 0), (0, 0), (0, 0)]), None);
        assert_eq!(successor_of([(-31, 0), (0, 0), (0, 0)]), Some(3), "it lacks the fewest entries");
        assert_eq!(successor_of([(31, 0), (0, 0), (0, 9)]), Some(2), "node 3 is silent");
        assert_eq!(successor_of([(31, 0), (99, 0), (-99, 0)]), None);
    }
}
