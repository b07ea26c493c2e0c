//! The data of a release before the last one is brought to the present feature level before anything is served.
//!
//! ```text
//!   all nodes start on such data --> a leader is elected --> it raises the level --> calls, polling and its other tasks begin
//!   a running member is older than the last release --> this node stops, and says so
//! ```

use std::time::Duration;

use api_messages::admin::NodeHealth;
use api_messages::peer::HeardNode;
use metering_model::meter::NodeId;
use plant_state::level::FeatureLevel;
use raft_store::runtime::sleep;

use crate::Cluster;

const ASK_EVERY: Duration = Duration::from_millis(200);

/// A running member with which this release cannot form a cluster.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "node {node} runs hearth {version} at feature level {level}, and a rolling upgrade starts from level {}: upgrade to the release \
     of that level first, or stop all nodes and start them with this one (docs/operate/upgrade.md)",
    FeatureLevel::LAST_RELEASE
)]
pub struct OlderNode {
    node: u64,
    version: String,
    level: FeatureLevel,
}

impl OlderNode {
    fn of(heard: &HeardNode) -> Option<Self> {
        let report = heard.report.as_ref().filter(|_| heard.health() != NodeHealth::Dead)?;
        let level = FeatureLevel::reported(report.feature_level);
        (level < FeatureLevel::LAST_RELEASE).then(|| Self { node: heard.node, version: report.version.clone(), level })
    }
}

impl Cluster {
    /// Whether this node's state is at the level of the last release, or above it.
    pub fn is_upgraded(&self) -> bool {
        self.state().state.level >= FeatureLevel::LAST_RELEASE
    }

    /// Returns once the state [is upgraded](Self::is_upgraded).
    pub async fn upgraded(&self) {
        let mut applied = self.applied();
        if applied.wait_for(|applied| applied.state.level >= FeatureLevel::LAST_RELEASE).await.is_err() {
            // The consensus has ended, and the node is stopping.
            std::future::pending::<()>().await;
        }
    }

    /// Returns a running member that keeps the state from being upgraded. It does not return once the state is upgraded.
    pub async fn older_node(&self) -> OlderNode {
        while !self.is_upgraded() {
            let nodes = self.leader_view().await.map(|view| view.nodes).unwrap_or_default();
            // The leader may remember what this node reported before its upgrade.
            let mut others = nodes.iter().filter(|heard| NodeId(heard.node) != self.node());
            if let Some(older) = others.find_map(OlderNode::of) {
                return older;
            }
            sleep(ASK_EVERY).await;
        }
        std::future::pending().await
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    #[test]
    fn a_running_node_below_the_last_release_is_named_with_the_remedy() {
        let older = |feature_level, health: NodeHealth| {
            let report = Some(NodeReport { feature_level, version: "0.4.0".to_owned(), ..NodeReport::default() });
            OlderNode::of(&HeardNode { node: 2, report, health: health.into(), ..HeardNode::default() })
        };
        let text = older(7, NodeHealth::Alive).expect("too old").to_string();
        assert!(text.starts_with("node 2 runs hearth 0.4.0 at feature level 7") && text.contains("stop all nodes"));
        assert!(older(0, NodeHealth::Alive).is_some());
        assert_eq!([older(8, NodeHealth::Alive), older(7, NodeHealth::Dead)], [None, None]);
    }
}
