//! What the status of the cluster is made of for a user with an area: the lines and meters of the area, and their problems. Nodes,
//! the database and the time concern everybody.

use api_messages::admin::NodeReport;
use api_messages::peer::{HeldLine, LeaderViewReply};
use metering_model::meter::{LineId, MeterId};
use plant_state::State;

use super::silent_meters::NodeReply;

/// Of `visible`, whose lines and meters are those of the area, also only the owners of these lines.
pub fn restrict_assignment(visible: &mut State) {
    let (lines, all) = (&visible.registry.lines, &visible.assignment.lines);
    visible.assignment.lines = lines.keys().filter_map(|line| Some((*line, all.get(line)?.clone()))).collect();
}

pub fn restrict_leader_view(view: &mut LeaderViewReply) {
    view.nodes.iter_mut().filter_map(|heard| heard.report.as_mut()).for_each(restrict_report);
    view.mixed_account_count = 0;
    view.mixed_accounts.clear();
}

/// Leaves out how many of a node's lines are down and of its meters silent: most of them may be outside the area. Leaves out units,
/// too: their lines may be anybody's, and only somebody without an area can give them others.
pub fn restrict_report(report: &mut NodeReport) {
    (report.lines_down, report.meters) = (0, None);
    report.unknown_units.clear();
    report.contested_units.clear();
}

/// Leaves out what nodes reply about other lines and meters, and those that they only counted: they may be anybody's.
pub fn restrict_reply(visible: &State, node: NodeReply) -> NodeReply {
    let mut reply = node.reply.unwrap_or_default();
    reply.silent_left = 0;
    reply.lines = reply.lines.into_iter().filter_map(|held| visible_part(visible, held)).collect();
    NodeReply { reply: Ok(reply), ..node }
}

fn visible_part(visible: &State, mut held: HeldLine) -> Option<HeldLine> {
    let line = LineId(held.line);
    visible.registry.lines.get(&line)?;
    let are_listed = !held.meters.is_empty();
    held.meters.retain(|silent| visible.registry.meters.contains_key(&MeterId(silent.meter)));
    let most = if are_listed { held.meters.len() } else { visible.registry.meters_of(line).count() };
    if let Some(condition) = &mut held.condition {
        condition.silent = condition.silent.min(u32::try_from(most).unwrap_or(u32::MAX));
    }
    Some(held)
}

#[cfg(test)]
mod tests {
    use api_messages::admin::{MeterCounts, UnknownUnit};

    use super::*;

    #[test]
    fn a_node_tells_nothing_about_lines_and_meters_outside_the_area() {
        let meters = Some(MeterCounts { known: 90, silent: 7, ..MeterCounts::default() });
        let (lines_down, exchanges) = (3, 50);
        let unknown_units = vec![UnknownUnit::default()];
        let mut report = NodeReport { meters, lines_down, exchanges, unknown_units, ..NodeReport::default() };
        restrict_report(&mut report);
        assert_eq!(report, NodeReport { exchanges, ..NodeReport::default() });
    }
}
