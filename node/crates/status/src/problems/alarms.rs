//! Alarms that reach nobody.

use api_messages::admin::{AlarmChannel, Problem};
use message_codes::coded;

use super::warning;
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
