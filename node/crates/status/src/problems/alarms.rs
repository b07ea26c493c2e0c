//! Alarms that reach nobody, or would reach others if another node led.

use api_messages::admin::{AlarmChannel, Node, Problem, StatusReply};
use message_codes::coded;

use super::{node_text, report, warning};
use crate::ClusterView;

/// Channels that have failed for a while, or that reach only some of their recipients.
pub fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    let limit = view.config.alarms.failing_after;
    let failing_for = |channel: &AlarmChannel| view.now.0.saturating_sub(channel.failing_since) / 1_000;
    let is_failing = |channel: &&AlarmChannel| channel.failing_since > 0 && failing_for(channel) >= limit.as_secs();
    let problem = |channel: &AlarmChannel| {
        let AlarmChannel { name, receiver, error, waiting, .. } = channel;
        let seconds = failing_for(channel);
        let coded = coded!(problem::AlarmsNotSent { channel: name, receiver, error, seconds, events: waiting });
        let what = format!("alarms do not reach {receiver} by {name}, for {} min: {error}", seconds / 60);
        warning(coded, what, "repair it, then try it with `hearth alarm test`; what was not sent waits")
    };
    let channels = view.leader_view.map(|leader_view| leader_view.alarm_channels.as_slice()).unwrap_or_default();
    channels.iter().filter(is_failing).map(problem).chain(channels.iter().filter_map(partly_refused)).collect()
}

fn partly_refused(AlarmChannel { name, refused, .. }: &AlarmChannel) -> Option<Problem> {
    (!refused.is_empty()).then(|| {
        warning(
            coded!(problem::AlarmRecipientsRefused { channel: name, refused }),
            format!("alarms by {name} reach the other recipients, but not {refused}"),
            "correct the recipient or its rights; this ends with the next message that reaches all",
        )
    })
}

/// Nodes that would tell alarms otherwise than the leader does.
pub fn other_settings(reply: &StatusReply) -> Option<Problem> {
    let settings = |node: &Node| report(node).alarm_settings;
    let leader = reply.nodes.iter().find(|node| node.id == reply.leader).map(settings)?;
    // A node that has not reported yet has no fingerprint.
    let is_other = |node: &&Node| !leader.is_empty() && !settings(node).is_empty() && settings(node) != leader;
    let others: Vec<String> = reply.nodes.iter().filter(is_other).map(node_text).collect();
    let others = others.join(", ");
    (!others.is_empty()).then(|| {
        warning(
            coded!(problem::AlarmSettingsDiffer { nodes: others }),
            format!("{others}: the settings of alarms are not those of the leader"),
            "give the section [alarms] and those of its channels the same settings on every node, and restart those that had others",
        )
    })
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    #[test]
    fn nodes_with_other_settings_than_the_leader_are_named_and_older_releases_are_not() {
        let node = |id: u64, settings: &str| {
            let report = NodeReport { alarm_settings: settings.to_owned(), ..Default::default() };
            Node { id, name: format!("n{id}"), report: Some(report), ..Default::default() }
        };
        let reply = |nodes| StatusReply { leader: 2, nodes, ..Default::default() };
        let found = other_settings(&reply(vec![node(1, "a"), node(2, "b"), node(3, ""), node(4, "b")]));
        assert_eq!(found.and_then(|problem| problem.parameters.get("nodes").cloned()).as_deref(), Some("node 1 (n1)"));
        assert_eq!(other_settings(&reply(vec![node(1, "a"), node(2, "a")])), None);
        assert_eq!(other_settings(&reply(vec![node(1, "a"), node(2, "")])), None);
    }
}
