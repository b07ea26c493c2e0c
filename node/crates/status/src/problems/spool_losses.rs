//! Records that spools have lost (docs/operate/troubleshooting.md#a-damaged-spool).

use api_messages::admin::Problem;
use message_codes::coded;
use message_codes::counted;
use plant_state::spools::SpoolLoss;

use super::critical;
use crate::ClusterView;

const CHECK: &str = "see the node's log, and check its disk (smartctl, dmesg)";

pub(super) fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    let state = &view.applied.state;
    let remedy =
        format!("{CHECK}; have the senders repeat what they still have; then run `hearth database acknowledge spool`");
    state.spools.losses.iter().map(|(node, loss)| problem(node.0, loss, &remedy)).collect()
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
