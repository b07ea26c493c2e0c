//! Records that spools have lost (docs/operate/troubleshooting.md#a-damaged-spool).

use protocol::api::admin::{Node, Problem, StatusReply};
use protocol::coded;
use protocol::codes::counted;
use raft_store::state::level::FeatureLevel;
use raft_store::state::spools::SpoolLoss;

use super::{critical, report};
use crate::ClusterView;

const CHECK: &str = "see the node's log, and check its disk (smartctl, dmesg)";

pub(super) fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let state = &view.applied.state;
    if state.level < FeatureLevel::SPOOL_LOSSES {
        return reply.nodes.iter().filter_map(since_start).collect();
    }
    let remedy =
        format!("{CHECK}; have the senders repeat what they still have; then run `hearth database acknowledge spool`");
    state.spools.losses.iter().map(|(node, loss)| problem(node.0, loss, &remedy)).collect()
}

/// What a node reports with its heartbeats, while the state cannot hold losses.
fn since_start(node: &Node) -> Option<Problem> {
    let loss = SpoolLoss { name: node.name.clone(), records: report(node).spool_damaged, is_estimate: false };
    let remedy = format!("{CHECK}; the loss can be acknowledged from feature level {} on", FeatureLevel::SPOOL_LOSSES);
    (loss.records > 0).then(|| problem(node.id, &loss, &remedy))
}

fn problem(node: u64, SpoolLoss { name, records, is_estimate }: &SpoolLoss, remedy: &str) -> Problem {
    let happened = format!("the spool of node {node} ({name}) was damaged or missing");
    if !is_estimate {
        let what = format!("{happened}: up to {} lost", counted(*records, "record"));
        return critical(coded!(problem::SpoolDamaged { node, name, records }), what, remedy);
    }
    let estimate = if *records > 0 { format!(", perhaps {records}") } else { String::new() };
    let what = format!("{happened}, and had no high-water mark: an unknown number of records is lost{estimate}");
    critical(coded!(problem::SpoolLost { node, name, records }), what, remedy)
}
