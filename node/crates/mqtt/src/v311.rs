//! Publishes by MQTT 3.1.1. A broker may acknowledge a message that it denies (MQTT-3.3.5-2): only reading it back shows that it
//! was published.

use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use rumqttc::mqttbytes::QoS;
use rumqttc::mqttbytes::v4::{Codec, Connect, ConnectReturnCode, Packet, Publish, Subscribe};
use security::tls::service::ServiceStream;
use tokio::time::timeout;
use tokio_util::codec::Framed;

use crate::terms::{Broker, KEEP_ALIVE_S, Message, MqttError, PACKET_BYTES_MAX};

/// For a message to come back after its acknowledgement.
const READ_BACK_LIMIT: Duration = Duration::from_secs(2);
/// This version cannot ask the broker for its limit. It is Mosquitto's default.
const IN_FLIGHT: usize = 20;

pub(crate) struct Connection(Framed<ServiceStream, Codec>);

impl Connection {
    pub(crate) async fn log_in(broker: &Broker, stream: ServiceStream) -> Result<Self, MqttError> {
        let limit = PACKET_BYTES_MAX as usize;
        let mut packets = Framed::new(stream, Codec { max_incoming_size: limit, max_outgoing_size: limit });
        let mut connect = Connect { keep_alive: KEEP_ALIVE_S, ..Connect::new(broker.client_id()) };
        if let Some(login) = &broker.login {
            connect.set_login(&login.user, &login.password);
        }
        packets.send(Packet::Connect(connect)).await.map_err(MqttError::broken)?;
        let words = match packets.next().await.transpose().map_err(MqttError::broken)? {
            Some(Packet::ConnAck(answer)) => match answer.code {
                ConnectReturnCode::Success => return Ok(Self(packets)),
                ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => {
                    return Err(MqttError::LoginRefused);
                }
                ConnectReturnCode::BadClientId => return Err(MqttError::IdRefused),
                ConnectReturnCode::ServiceUnavailable => return Err(MqttError::Unavailable),
                ConnectReturnCode::RefusedProtocolVersion => "the broker takes neither MQTT 5 nor 3.1.1",
            },
            Some(_) => "it speaks, but not as an MQTT broker does",
            None => "the broker closed the connection: is it encrypted (mqtts://)?",
        };
        Err(MqttError::Other(words.to_owned()))
    }

    /// Returns whether the `awaited` one came back. A user who may not subscribe gets none.
    pub(crate) async fn publish(&mut self, messages: &[Message], awaited: Option<&Message>) -> Result<bool, MqttError> {
        let packets = &mut self.0;
        if let Some(message) = awaited {
            let subscribe = Subscribe { pkid: u16::MAX, ..Subscribe::new(&message.topic, QoS::AtMostOnce) };
            packets.send(Packet::Subscribe(subscribe)).await.map_err(MqttError::broken)?;
        }
        let is_awaited = |packet: &Packet| matches!((packet, awaited), (Packet::Publish(back), Some(sent)) if back.payload == sent.payload);
        let mut came_back = false;
        for messages in messages.chunks(IN_FLIGHT) {
            for (pkid, Message { topic, is_retained, payload }) in (1..u16::MAX).zip(messages) {
                let publish =
                    Publish { retain: *is_retained, pkid, ..Publish::new(topic, QoS::AtLeastOnce, payload.clone()) };
                packets.feed(Packet::Publish(publish)).await.map_err(MqttError::broken)?;
            }
            packets.flush().await.map_err(MqttError::broken)?;
            let mut waiting = messages.len();
            while waiting > 0 {
                let packet = packets.next().await.ok_or(MqttError::Unconfirmed)?.map_err(MqttError::broken)?;
                waiting -= usize::from(matches!(packet, Packet::PubAck(_)));
                came_back |= is_awaited(&packet);
            }
        }
        if awaited.is_some() && !came_back {
            let found = packets.any(|packet| std::future::ready(packet.is_ok_and(|packet| is_awaited(&packet))));
            came_back = timeout(READ_BACK_LIMIT, found).await.unwrap_or(false);
        }
        Ok(came_back)
    }

    pub(crate) async fn close(mut self) {
        let _ = self.0.send(Packet::Disconnect).await;
    }
}
