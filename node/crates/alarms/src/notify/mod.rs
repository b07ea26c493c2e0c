//! Tells alarms to people and programs, each over its own channel.
//!
//! ```text
//!   Notice --> webhook: POST with JSON or a chat's message   accepted: 2xx, and no refusal in the body
//!          --> email:   several in one message               accepted: 250
//!          --> mqtt:    QoS 1, retained by alarm             accepted: PUBACK without a refusal
//! ```
//!
//! Sending answers only after the receiver has accepted. Who calls it repeats what was not accepted, so a notice can come twice:
//! its number says so.

mod chat;
mod email;
mod mqtt;
mod text;
mod webhook;

use std::sync::Arc;
use std::time::Duration;

use base::config::{Config, LeastSeverity};
use plant_state::alarms::{Event, Severity};
use tokio::sync::Mutex;
use tokio::time::timeout;

/// For one message to be accepted.
const SEND_LIMIT: Duration = Duration::from_secs(20);

/// Something that happened to an alarm, as it is told.
#[derive(Debug, Clone)]
pub struct Notice {
    /// Together with the number no other notice has it.
    pub cluster_id: String,
    pub cluster_name: String,
    /// Of the event; 0 if a node sends it by itself.
    pub number: u64,
    pub event: Event,
    /// Sent because somebody tries the channel.
    pub is_test: bool,
    /// The address of the web console.
    pub console: Option<String>,
    /// The plant's, in which people read its times.
    pub zone: String,
}

impl Notice {
    /// Whether its alarm is in the replicated state. Tests are not, nor are the alarms that a node sends by itself.
    const fn is_listed(&self) -> bool {
        !self.is_test && self.number > 0
    }

    /// The same for each delivery of this notice, and for no other notice.
    fn id(&self) -> String {
        match self.event.alarm.trouble.parameters.get("node").filter(|_| self.number == 0) {
            Some(node) => format!("{}-node{node}-{}", self.cluster_id, self.event.at),
            None => format!("{}-{}", self.cluster_id, self.number),
        }
    }
}

/// What a receiver said when it accepted.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Receipt {
    /// Its answer, for whoever tests the channel.
    pub answer: String,
    /// The mail recipients or MQTT topics that were refused while others were not, and why.
    pub refused: String,
}

/// A receiver that is set up.
#[derive(Debug, Clone)]
pub struct Channel {
    kind: Kind,
    config: Arc<Config>,
    mail: Arc<Mutex<email::Mailer>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Kind {
    Webhook,
    Email,
    Mqtt,
}

impl Channel {
    /// All that the settings name.
    pub fn all(config: &Arc<Config>) -> Vec<Self> {
        let kinds = [Kind::Webhook, Kind::Email, Kind::Mqtt].into_iter();
        let is_on = |kind: &Kind| config.alarms.channels().contains(&kind.name());
        kinds.filter(is_on).map(|kind| Self { kind, config: Arc::clone(config), mail: Arc::default() }).collect()
    }

    pub const fn name(&self) -> &'static str {
        self.kind.name()
    }

    /// Where it goes, without secrets.
    pub fn receiver(&self) -> String {
        let alarms = &self.config.alarms;
        match self.kind {
            Kind::Webhook => webhook::receiver(&alarms.webhook),
            Kind::Email => alarms.email.to.join(", "),
            Kind::Mqtt => mqtt::receiver(&alarms.mqtt),
        }
    }

    pub fn tells(&self, severity: Severity) -> bool {
        let alarms = &self.config.alarms;
        let least = match self.kind {
            Kind::Webhook => alarms.webhook.severity,
            Kind::Email => alarms.email.severity,
            Kind::Mqtt => alarms.mqtt.severity,
        };
        least == LeastSeverity::Warning || severity == Severity::Critical
    }

    /// How many notices go as one message.
    pub fn at_once(&self) -> usize {
        match self.kind {
            Kind::Webhook => chat::at_once(self.config.alarms.webhook.format()),
            Kind::Email => email::AT_ONCE,
            Kind::Mqtt => 20,
        }
    }

    /// From one message to the next.
    pub fn pause(&self) -> Duration {
        match self.kind {
            Kind::Email => self.config.alarms.mail_every,
            Kind::Webhook => chat::pause(self.config.alarms.webhook.format()),
            Kind::Mqtt => Duration::ZERO,
        }
    }

    /// Returns once the receiver has accepted all of them. The error says why it did not, and what to do.
    pub async fn send(&self, notices: &[Notice]) -> Result<Receipt, String> {
        let alarms = &self.config.alarms;
        let sent = async {
            match self.kind {
                Kind::Webhook => webhook::send(&alarms.webhook, notices).await,
                Kind::Email => email::send(&alarms.email, notices, &mut *self.mail.lock().await).await,
                Kind::Mqtt => mqtt::send(&alarms.mqtt, notices).await,
            }
        };
        let no_answer = |_| Err(format!("no answer within {} s", SEND_LIMIT.as_secs()));
        timeout(SEND_LIMIT, sent).await.unwrap_or_else(no_answer)
    }
}

impl Kind {
    const fn name(self) -> &'static str {
        match self {
            Self::Webhook => "webhook",
            Self::Email => "email",
            Self::Mqtt => "mqtt",
        }
    }
}

#[cfg(test)]
pub mod testing {
    use plant_state::UnixMillis;
    use plant_state::alarms::{Alarm, EventKind};
    pub use status::testing::trouble;

    use super::*;

    /// Line L7 of station S1 is silent.
    pub fn notice(number: u64, kind: EventKind) -> Notice {
        let at = UnixMillis(1_767_225_720_000);
        let alarm = Alarm { trouble: trouble(), opened_at: at, end: None, acknowledged: None, is_told: true };
        Notice {
            cluster_id: "c0ffee".to_owned(),
            cluster_name: "north".to_owned(),
            number,
            event: Event { at, kind, number: 17, alarm },
            is_test: false,
            console: Some("https://hearth.example.com:7400/".to_owned()),
            zone: "UTC".to_owned(),
        }
    }
}
