//! Tells the events of alarms over one channel, in their order. How far it is stands in the replicated state, and moves on only after
//! the receiver has accepted: so every event is told at least once, whichever node leads.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::AlarmChannel;
use base::backoff::Backoff;
use base::clock::cluster_now;
use base::config::Config;
use cluster::{Applied, Cluster};
use plant_state::Entry;
use plant_state::alarms::{AlarmChange, Alarms, Event};
use status::leader_status::LeaderStatus;
use tokio::time::{Instant, sleep, sleep_until};

use crate::notify::{Channel, Notice};

const RETRY_MIN: Duration = Duration::from_secs(1);

pub(super) struct Sender {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    channel: Channel,
    /// The last event that the receiver accepted; the replicated state may not say so yet.
    accepted: u64,
    failing_since: u64,
    /// Whom the last message did not reach.
    refused: String,
}

/// What is to be told next.
#[derive(Debug, Default, PartialEq, Eq)]
struct NextMessage {
    events: Vec<(u64, Event)>,
    /// With these all events up to this one are told.
    upto: u64,
    /// Events that were never told, and are not kept any more.
    lost: u64,
}

impl Sender {
    pub(super) const fn new(
        cluster: Cluster,
        leader_status: LeaderStatus,
        config: Arc<Config>,
        channel: Channel,
    ) -> Self {
        Self { cluster, leader_status, config, channel, accepted: 0, failing_since: 0, refused: String::new() }
    }

    /// Until it is dropped.
    pub(super) async fn run(mut self) {
        let mut applied = self.cluster.applied();
        let mut backoff = Backoff::new(RETRY_MIN, self.config.alarms.retry_max);
        let mut next_at = Instant::now();
        loop {
            let state = applied.borrow_and_update().clone();
            let Some(next) = next(&state.state.alarms, &self.channel, self.accepted) else {
                self.report(&state, "");
                if applied.changed().await.is_err() {
                    return;
                }
                continue;
            };
            if next.events.is_empty() {
                self.sent(next.upto).await;
                continue;
            }
            sleep_until(next_at).await;
            // Others may have come meanwhile, which go along.
            let newest = applied.borrow_and_update().clone();
            let next = self::next(&newest.state.alarms, &self.channel, self.accepted).unwrap_or(next);
            let notices: Vec<_> = next.events.iter().map(|event| self.notice(&newest, event)).collect();
            let (channel, receiver) = (self.channel.name(), self.channel.receiver());
            match self.channel.send(&notices).await {
                Ok(receipt) => self.refused = receipt.refused,
                Err(error) => {
                    tracing::warn!(channel, receiver, error, "alarms are not told: it is tried again");
                    self.report(&newest, &error);
                    sleep(backoff.next_pause()).await;
                    continue;
                }
            }
            if !self.refused.is_empty() {
                tracing::warn!(channel, refused = self.refused, "an alarm did not reach all recipients");
            }
            if next.lost > 0 {
                tracing::warn!(
                    channel,
                    numbers = next.lost,
                    "the numbers of alarm events have a gap: the receiver was away for too long, a reminder was replaced, or the cluster was restored"
                );
            }
            backoff.reset();
            next_at = Instant::now() + self.channel.pause();
            self.sent(next.upto).await;
        }
    }

    async fn sent(&mut self, upto: u64) {
        self.accepted = upto;
        self.failing_since = 0;
        let sent = AlarmChange::Sent { channel: self.channel.name().to_owned(), upto };
        let entry = Entry::ChangeAlarms { at: cluster_now(), term: None, changes: vec![sent] };
        if let Err(error) = self.cluster.propose(entry).await {
            tracing::debug!(%error, channel = self.channel.name(), "the next leader may tell an alarm again");
        }
    }

    fn notice(&self, applied: &Applied, (number, event): &(u64, Event)) -> Notice {
        let membership = &applied.state.membership;
        Notice {
            cluster_id: membership.cluster_id.clone(),
            cluster_name: membership.cluster_name.clone(),
            number: *number,
            event: event.clone(),
            is_test: false,
            console: self.config.alarms.console.clone(),
            zone: applied.state.plant.calendar.zone.clone(),
        }
    }

    /// For the status. An empty `error`: it works.
    fn report(&mut self, applied: &Applied, error: &str) {
        if !error.is_empty() && self.failing_since == 0 {
            self.failing_since = cluster_now().0;
        }
        let waiting = applied.state.alarms.events.range(self.accepted + 1..).count() as u64;
        self.leader_status.set_alarm_channel(AlarmChannel {
            name: self.channel.name().to_owned(),
            receiver: self.channel.receiver(),
            error: error.to_owned(),
            failing_since: self.failing_since,
            waiting,
            refused: self.refused.clone(),
        });
    }
}

/// `None`: everything is told.
fn next(alarms: &Alarms, channel: &Channel, accepted: u64) -> Option<NextMessage> {
    // A channel that the state does not know yet is told what happens from then on.
    let told = alarms.channels.get(channel.name()).copied()?.max(accepted);
    let first = alarms.events.get_min().map_or(told + 1, |(number, _)| *number);
    let mut next = NextMessage { events: Vec::new(), upto: told, lost: first.saturating_sub(told + 1) };
    for (number, event) in alarms.events.range(told + 1..) {
        if next.events.len() == channel.at_once() {
            break;
        }
        next.upto = *number;
        if channel.tells(event.alarm.trouble.severity) {
            next.events.push((*number, event.clone()));
        }
    }
    (next.upto > told).then_some(next)
}

#[cfg(test)]
mod tests {
    use plant_state::alarms::{EventKind, Severity};

    use super::*;
    use crate::notify::testing::notice;

    /// Three events, of which the second is a warning.
    fn alarms() -> Alarms {
        let event = |number| {
            let mut event = notice(number, EventKind::Opened).event;
            event.alarm.trouble.severity = if number == 2 { Severity::Warning } else { Severity::Critical };
            (number, event)
        };
        let (channels, events) = ([("webhook".to_owned(), 0_u64)].into_iter().collect(), (1..=3).map(event).collect());
        Alarms { channels, events, last_event: 3, ..Alarms::default() }
    }

    fn webhook(severity: &str) -> Channel {
        let settings = format!("[alarms.webhook]\nurl = \"http://127.0.0.1:1/\"\nseverity = \"{severity}\"");
        let config: Config = toml::from_str(&settings).expect("valid settings");
        Channel::all(&Arc::new(config)).pop().expect("it is set up")
    }

    #[test]
    fn events_are_told_one_after_the_other_and_those_that_are_not_bad_enough_are_passed_over() {
        let told = |severity, accepted| {
            let next = next(&alarms(), &webhook(severity), accepted)?;
            Some((next.events.into_iter().map(|(number, _)| number).collect::<Vec<_>>(), next.upto))
        };
        assert_eq!([told("warning", 0), told("warning", 1)], [Some((vec![1], 1)), Some((vec![2], 2))]);
        assert_eq!([told("critical", 1), told("critical", 3)], [Some((vec![3], 3)), None]);
    }

    #[test]
    fn events_that_were_given_up_are_counted() {
        let mut alarms = alarms();
        alarms.events.remove(&1);
        assert_eq!(next(&alarms, &webhook("warning"), 0).map(|next| (next.lost, next.upto)), Some((1, 2)));
    }
}
