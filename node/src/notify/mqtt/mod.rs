//! Notices as MQTT messages (3.1.1, QoS 1):
//!
//! ```text
//!   TOPIC/event         every notice
//!   TOPIC/alarm/17      retained: the alarm as it is now; deleted when it has ended
//! ```

use std::sync::Arc;

use futures::{SinkExt as _, StreamExt as _};
use rumqttc::mqttbytes::QoS;
use rumqttc::mqttbytes::v4::{Codec, Connect, ConnectReturnCode, Packet, Publish};
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_util::codec::Framed;

use super::{Notice, text};
use crate::config::Mqtt;
use crate::tls;

const PACKET_BYTES_MAX: usize = 1 << 20;

pub(super) fn receiver(settings: &Mqtt) -> String {
    let broker = settings.host_and_port().map(|(host, port, _)| format!("{host}:{port}")).unwrap_or_default();
    format!("{broker} {}", settings.topic)
}

pub(super) async fn send(settings: &Mqtt, notices: &[Notice]) -> Result<(), String> {
    let (host, port, is_encrypted) = settings.host_and_port().ok_or("alarms.mqtt.broker is no address")?;
    let stream = TcpStream::connect((host.as_str(), port)).await;
    let stream = stream.map_err(|error| format!("{host}:{port}: {error}"))?;
    if !is_encrypted {
        return publish(settings, stream, notices).await;
    }
    let remedy = "correct alarms.mqtt.authority_file";
    let trust = tls::to_services(settings.authority_file.as_deref()).map_err(|error| format!("{error}: {remedy}"))?;
    let name = ServerName::try_from(host.clone()).map_err(|error| format!("{host}: {error}"))?;
    let stream = TlsConnector::from(Arc::new(trust)).connect(name, stream).await;
    let stream = stream.map_err(|error| format!("{host}:{port}: {error}: {remedy}"))?;
    publish(settings, stream, notices).await
}

/// Each message with whether it is retained.
fn messages(settings: &Mqtt, notice: &Notice) -> Vec<(String, bool, String)> {
    let message = text::message(notice);
    let event = (format!("{}/event", settings.topic), false, message.to_string());
    let alarm = message.get("alarm").filter(|_| notice.event.alarm.end.is_none());
    let retained = alarm.map(ToString::to_string).unwrap_or_default();
    let of_alarm = (format!("{}/alarm/{}", settings.topic, notice.event.number), true, retained);
    if notice.is_listed() { vec![event, of_alarm] } else { vec![event] }
}

async fn publish<S: AsyncRead + AsyncWrite + Unpin>(
    settings: &Mqtt,
    stream: S,
    notices: &[Notice],
) -> Result<(), String> {
    let codec = Codec { max_incoming_size: PACKET_BYTES_MAX, max_outgoing_size: PACKET_BYTES_MAX };
    let mut connection = Framed::new(stream, codec);
    let failed = |error| format!("the connection broke: {error}");
    // Without a name of its own the broker gives it one.
    let mut connect = Connect::new("");
    if let (Some(user), Some(password)) = (&settings.user, settings.password.get()) {
        connect.set_login(user, password);
    }
    connection.send(Packet::Connect(connect)).await.map_err(failed)?;
    match connection.next().await {
        Some(Ok(Packet::ConnAck(answer))) if answer.code == ConnectReturnCode::Success => {}
        Some(Ok(Packet::ConnAck(answer))) => return Err(refused(answer.code)),
        Some(Ok(_)) => return Err("it speaks, but not as an MQTT broker does".to_owned()),
        Some(Err(error)) => return Err(failed(error)),
        None => return Err("the broker closed the connection: is it encrypted (mqtts://)?".to_owned()),
    }
    let messages = notices.iter().flat_map(|notice| messages(settings, notice));
    let mut unconfirmed = 0_u16;
    for (topic, retain, payload) in messages {
        unconfirmed += 1;
        let publish = Publish { retain, pkid: unconfirmed, ..Publish::new(topic, QoS::AtLeastOnce, payload) };
        connection.send(Packet::Publish(publish)).await.map_err(failed)?;
    }
    while unconfirmed > 0 {
        match connection.next().await {
            Some(Ok(Packet::PubAck(_))) => unconfirmed -= 1,
            Some(Ok(_)) => {}
            Some(Err(error)) => return Err(failed(error)),
            None => {
                let remedy = format!("see that the user may publish below {}", settings.topic);
                return Err(format!("the broker closed the connection before it confirmed: {remedy}"));
            }
        }
    }
    // Everything is confirmed: a connection that breaks now harms nobody.
    let _ = connection.send(Packet::Disconnect).await;
    Ok(())
}

fn refused(code: ConnectReturnCode) -> String {
    match code {
        ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => {
            "the broker refuses the login: correct alarms.mqtt.user and password_file".to_owned()
        }
        ConnectReturnCode::ServiceUnavailable => "the broker is not available now".to_owned(),
        code => format!("the broker refuses the connection: {code:?}"),
    }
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
        let (topic, is_retained, open) = retained(&notice);
        assert_eq!((topic.as_str(), is_retained, open.is_empty()), ("hearth/alarm/17", true, false));
        notice.event.alarm.end = Some(End { at: UnixMillis(1), part_of: String::new() });
        assert_eq!(retained(&notice), (topic, true, String::new()));
    }
}
