//! Publishes by MQTT 3.1.1. A broker may acknowledge a message that it denies (MQTT-3.3.5-2): only reading it back shows that it
//! was published.

use std::time::Duration;

use base::config::Mqtt;
use futures::{SinkExt as _, StreamExt as _};
use rumqttc::mqttbytes::QoS;
use rumqttc::mqttbytes::v4::{Codec, Connect, ConnectReturnCode, Packet, Publish, Subscribe};
use tokio::time::timeout;
use tokio_util::codec::Framed;

use super::{
    ID_REFUSED, LOGIN_REFUSED, Message, PACKET_BYTES_MAX, Stream, UNAVAILABLE, broken, client_id, unconfirmed,
};
use crate::notify::Receipt;

/// For a message to come back after its acknowledgement.
const READ_BACK_LIMIT: Duration = Duration::from_secs(2);

/// With `reads_back`, the answer says whether the first message came back. A user who may not subscribe gets none.
pub(super) async fn publish(
    settings: &Mqtt,
    stream: Stream,
    messages: &[Message],
    reads_back: bool,
) -> Result<Receipt, String> {
    let mut connection = log_in(settings, stream).await?;
    let awaited = messages.first().filter(|_| reads_back);
    if let Some(message) = awaited {
        let subscribe = Subscribe { pkid: u16::MAX, ..Subscribe::new(&message.topic, QoS::AtMostOnce) };
        connection.send(Packet::Subscribe(subscribe)).await.map_err(broken)?;
    }
    for (pkid, Message { topic, is_retained, payload }) in (1..u16::MAX).zip(messages) {
        let publish = Publish { retain: *is_retained, pkid, ..Publish::new(topic, QoS::AtLeastOnce, payload.clone()) };
        connection.send(Packet::Publish(publish)).await.map_err(broken)?;
    }
    let is_awaited = |packet: &Packet| matches!((packet, awaited), (Packet::Publish(back), Some(sent)) if back.payload == sent.payload);
    let (mut waiting, mut came_back) = (messages.len(), false);
    while waiting > 0 {
        let packet = connection.next().await.ok_or_else(|| unconfirmed(settings))?.map_err(broken)?;
        waiting -= usize::from(matches!(packet, Packet::PubAck(_)));
        came_back |= is_awaited(&packet);
    }
    if reads_back && !came_back {
        let found = (&mut connection).any(|packet| std::future::ready(packet.is_ok_and(|packet| is_awaited(&packet))));
        came_back = timeout(READ_BACK_LIMIT, found).await.unwrap_or(false);
    }
    // Everything is confirmed: a connection that breaks now harms nobody.
    let _ = connection.send(Packet::Disconnect).await;
    let answer = if came_back {
        "MQTT 3.1.1, read back".to_owned()
    } else {
        format!(
            "MQTT 3.1.1, NOT read back: the broker may have dropped it; let the user publish and subscribe below {}",
            settings.topic
        )
    };
    Ok(Receipt { answer, refused: String::new() })
}

async fn log_in(settings: &Mqtt, stream: Stream) -> Result<Framed<Stream, Codec>, String> {
    let limit = PACKET_BYTES_MAX as usize;
    let mut connection = Framed::new(stream, Codec { max_incoming_size: limit, max_outgoing_size: limit });
    let mut connect = Connect::new(client_id(settings));
    if let (Some(user), Some(password)) = (&settings.user, settings.password.get()) {
        connect.set_login(user, password);
    }
    connection.send(Packet::Connect(connect)).await.map_err(broken)?;
    let words = match connection.next().await.transpose().map_err(broken)? {
        Some(Packet::ConnAck(answer)) => match answer.code {
            ConnectReturnCode::Success => return Ok(connection),
            ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => LOGIN_REFUSED,
            ConnectReturnCode::BadClientId => ID_REFUSED,
            ConnectReturnCode::ServiceUnavailable => UNAVAILABLE,
            ConnectReturnCode::RefusedProtocolVersion => "the broker takes neither MQTT 5 nor 3.1.1",
        },
        Some(_) => "it speaks, but not as an MQTT broker does",
        None => "the broker closed the connection: is it encrypted (mqtts://)?",
    };
    Err(words.to_owned())
}
