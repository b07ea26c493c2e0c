//! Notices as MQTT messages (QoS 1):
//!
//! ```text
//!   TOPIC/event         every notice
//!   TOPIC/alarm/17      retained: the alarm as it is now; deleted when it has ended
//! ```

use ::mqtt::{Broker, Login, Message, MqttError, Publisher};
use base::config::Mqtt;

use super::{Notice, Receipt, text};

pub(super) fn receiver(settings: &Mqtt) -> String {
    let broker = settings.host_and_port().map(|(host, port, _)| format!("{host}:{port}")).unwrap_or_default();
    format!("{broker} {}", settings.topic)
}

pub(super) async fn send(settings: &Mqtt, notices: &[Notice]) -> Result<Receipt, String> {
    let messages: Vec<_> = notices.iter().flat_map(|notice| messages(settings, notice)).collect();
    let topic = &settings.topic;
    let broker = broker(settings)?;
    let with_remedy = |error| with_remedy(&error, topic);
    let mut publisher = Publisher::connect(&broker).await.map_err(with_remedy)?;
    if !publisher.is_version_5() && notices.iter().all(|notice| notice.is_test) {
        if let Ok(came_back) = publisher.publish_and_verify(&messages).await {
            publisher.close().await;
            let answer = if came_back { "MQTT 3.1.1, read back".to_owned() } else { not_read_back(topic) };
            return Ok(Receipt { answer, refused: String::new() });
        }
        // A broker may hang up on a user who is not allowed to subscribe.
        publisher = Publisher::connect(&broker).await.map_err(with_remedy)?;
    }
    let denied = publisher.publish(&messages).await.map_err(with_remedy)?;
    let answer = if publisher.is_version_5() { "MQTT 5".to_owned() } else { not_read_back(topic) };
    publisher.close().await;
    if let Some(event) = denied.iter().find(|message| !message.is_retained) {
        return Err(format!("the broker denies {}: let the user publish below {topic}", event.topic));
    }
    let refused = if denied.is_empty() { String::new() } else { format!("{topic}/alarm/+ (not authorized)") };
    Ok(Receipt { answer, refused })
}

fn broker(settings: &Mqtt) -> Result<Broker, String> {
    let (host, port, is_encrypted) = settings.host_and_port().ok_or("alarms.mqtt.broker is no address")?;
    let password = settings.password.get().unwrap_or_default().to_owned();
    let login = settings.user.clone().map(|user| Login { user, password });
    let certificate_file = settings.certificate_file.clone();
    let authority_file = settings.authority_file.clone();
    Ok(Broker {
        host,
        port,
        is_encrypted,
        authority_file,
        certificate_file,
        login,
        client_id: settings.client_id.clone(),
    })
}

fn not_read_back(topic: &str) -> String {
    format!(
        "MQTT 3.1.1, NOT read back: the broker may have dropped it; let the user publish and subscribe below {topic}"
    )
}

fn with_remedy(error: &MqttError, topic: &str) -> String {
    match error {
        MqttError::Encryption(_) => format!("{error}: correct alarms.mqtt.authority_file"),
        MqttError::CertificateMissing => format!("{error}: set alarms.mqtt.certificate_file"),
        MqttError::LoginRefused => format!("{error}: correct alarms.mqtt.user and password_file, or client_id"),
        MqttError::IdRefused => format!("{error}: set alarms.mqtt.client_id"),
        MqttError::Unconfirmed => format!("{error}: see that the user may publish below {topic}"),
        MqttError::CertificateRefused | MqttError::Unavailable | MqttError::Other(_) => error.to_string(),
    }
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

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;
    use plant_state::alarms::{End, EventKind};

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
