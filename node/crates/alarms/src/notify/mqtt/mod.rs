//! Notices as MQTT messages (QoS 1):
//!
//! ```text
//!   TOPIC/event         every notice
//!   TOPIC/alarm/17      retained: the alarm as it is now; deleted when it has ended
//! ```
//!
//! Version 5 is tried first: only there does a broker say that it denies a message.

mod v311;
mod v5;

use std::fmt::Display;

use base::config::Mqtt;
use security::tls::service::{self, ServiceStream as Stream};
use tokio::net::TcpStream;
use tokio_util::either::Either;

use super::{Notice, Receipt, text};

const PACKET_BYTES_MAX: u32 = 1 << 20;
const LOGIN_REFUSED: &str = "the broker refuses the login: correct alarms.mqtt.user and password_file, or client_id";
const ID_REFUSED: &str = "the broker refuses the client identifier: set alarms.mqtt.client_id";
const UNAVAILABLE: &str = "the broker is not available now";

#[derive(Debug, PartialEq, Eq)]
struct Message {
    topic: String,
    is_retained: bool,
    payload: String,
}

pub(super) fn receiver(settings: &Mqtt) -> String {
    let broker = settings.host_and_port().map(|(host, port, _)| format!("{host}:{port}")).unwrap_or_default();
    format!("{broker} {}", settings.topic)
}

pub(super) async fn send(settings: &Mqtt, notices: &[Notice]) -> Result<Receipt, String> {
    let messages: Vec<_> = notices.iter().flat_map(|notice| messages(settings, notice)).collect();
    if let Some(receipt) = v5::publish(settings, connect(settings).await?, &messages).await? {
        return Ok(receipt);
    }
    // A broker may hang up on a user who is not allowed to subscribe.
    if notices.iter().all(|notice| notice.is_test)
        && let Ok(receipt) = v311::publish(settings, connect(settings).await?, &messages, true).await
    {
        return Ok(receipt);
    }
    v311::publish(settings, connect(settings).await?, &messages, false).await
}

async fn connect(settings: &Mqtt) -> Result<Stream, String> {
    let (host, port, is_encrypted) = settings.host_and_port().ok_or("alarms.mqtt.broker is no address")?;
    let stream = TcpStream::connect((host.as_str(), port)).await;
    let stream = stream.map_err(|error| format!("{host}:{port}: {error}"))?;
    if !is_encrypted {
        return Ok(Either::Left(stream));
    }
    let stream = service::encrypt(stream, &host, settings.authority_file.as_deref()).await;
    stream.map_err(|error| format!("{host}:{port}: {error}: correct alarms.mqtt.authority_file"))
}

fn messages(settings: &Mqtt, notice: &Notice) -> Vec<Message> {
    let message = text::message(notice);
    let event =
        Message { topic: format!("{}/event", settings.topic), is_retained: false, payload: message.to_string() };
    let alarm = message.get("alarm").filter(|_| notice.event.alarm.end.is_none());
    let payload = alarm.map(ToString::to_string).unwrap_or_default();
    let of_alarm =
        Message { topic: format!("{}/alarm/{}", settings.topic, notice.event.number), is_retained: true, payload };
    if notice.is_listed() { vec![event, of_alarm] } else { vec![event] }
}

/// Every broker has to take up to 23 letters and digits (MQTT-3.1.3-5). Two connections with one identifier end each other.
fn client_id(settings: &Mqtt) -> String {
    settings.client_id.clone().unwrap_or_else(|| format!("hearth{:016x}", getrandom::u64().unwrap_or_default()))
}

fn broken(error: impl Display) -> String {
    format!("the connection broke: {error}")
}

fn unconfirmed(settings: &Mqtt) -> String {
    format!(
        "the broker closed the connection before it confirmed: see that the user may publish below {}",
        settings.topic
    )
}

#[cfg(test)]
mod tests {
    use raft_store::state::UnixMillis;
    use raft_store::state::alarms::{End, EventKind};

    use super::*;
    use crate::notify::testing::notice;

    #[test]
    fn the_retained_message_of_an_alarm_is_deleted_when_it_ends() {
        let settings = Mqtt::default();
        let mut notice = notice(5, EventKind::Opened);
        let retained = |notice: &Notice| messages(&settings, notice).pop().expect("the alarm's own message");
        let Message { topic, is_retained, payload: open } = retained(&notice);
        assert_eq!((topic.as_str(), is_retained, open.is_empty()), ("hearth/alarm/17", true, false));
        notice.event.alarm.end = Some(End { at: UnixMillis(1), part_of: String::new() });
        assert_eq!(retained(&notice), Message { topic, is_retained, payload: String::new() });
    }
}
