//! Raises the cluster's feature level once every member has reported that it reads the new formats. Below the level of the last
//! release nothing is served, so there it does not wait for a dead member.

use std::time::Duration;

use base::clock::Moment;
use cluster::Cluster;
use cluster::heartbeat_table::NodeSilence;
use message_codes::coded;
use plant_state::Entry;
use plant_state::level::FeatureLevel;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

const CHECK_EVERY: Duration = Duration::from_millis(100);
/// An older report says nothing: the node may be restarting with an earlier release.
const REPORT_LIFE: Duration = Duration::from_secs(1);

pub(super) async fn run(cluster: Cluster, leader_status: LeaderStatus, dead_after: Duration, stop: CancellationToken) {
    stop.run_until_cancelled(reach(FeatureLevel::NEWEST, &cluster, &leader_status, dead_after)).await;
    stop.cancelled().await;
}

/// Returns once the cluster is at `level`, or above it. A member that is silent for `dead_after` is dead.
pub(super) async fn reach(level: FeatureLevel, cluster: &Cluster, leader_status: &LeaderStatus, dead_after: Duration) {
    while cluster.state().state.level < level {
        tokio::time::sleep(CHECK_EVERY).await;
        raise(cluster, leader_status, dead_after).await;
    }
}

async fn raise(cluster: &Cluster, leader_status: &LeaderStatus, dead_after: Duration) {
    let state = cluster.state().state;
    let members = state.membership.members.keys().copied();
    let Some((_, silences)) = cluster.heartbeats().silences(members, Moment::now()) else { return };
    let counted = silences.values().filter(|node| state.level >= FeatureLevel::LAST_RELEASE || node.span < dead_after);
    let lowest = counted.map(level_of).min();
    let Some(level) = lowest.filter(|level| *level > state.level && *level >= FeatureLevel::LAST_RELEASE) else {
        return;
    };
    match cluster.propose(Entry::RaiseLevel { level, nodes: silences.into_keys().collect() }).await {
        Ok(_) => {
            let text = format!("the cluster is at feature level {level}");
            leader_status.event(coded!(event::FeatureLevelRaised { level }), text);
        }
        Err(error) => tracing::debug!(%error, "the feature level was not raised: retrying"),
    }
}

fn level_of(node: &NodeSilence) -> FeatureLevel {
    let report = node.report.as_ref().filter(|report| node.span < REPORT_LIFE && !report.stopping);
    report.map_or(FeatureLevel::LOWEST, |report| FeatureLevel::reported(report.feature_level))
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    #[test]
    fn a_node_that_reports_nothing_or_is_silent_or_stopping_has_the_lowest_level() {
        let level = |feature_level, stopping, silent_s| {
            let report = Some(NodeReport { feature_level, stopping, ..NodeReport::default() });
            level_of(&NodeSilence { span: Duration::from_secs(silent_s), report }).0
        };
        assert_eq!([level(3, false, 0), level(0, false, 0), level(3, true, 0), level(3, false, 2)], [3, 2, 2, 2]);
    }
}
