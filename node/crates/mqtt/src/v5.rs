//! Publishes by MQTT 5, whose acknowledgements have a reason code.

use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use rumqttc::v5::mqttbytes::QoS;
use rumqttc::v5::mqttbytes::v5::{
    Codec, Connect, ConnectReturnCode, Disconnect, DisconnectReasonCode, Login, Packet, PubAck, PubAckReason, Publish,
};
use security::tls::service::ServiceStream;
use tokio::time::timeout;
use tokio_util::codec::Framed;

use crate::terms::{Broker, KEEP_ALIVE_S, Message, MqttError, PACKET_BYTES_MAX};

/// An older broker may ignore a version that it does not know.
const CONNACK_LIMIT: Duration = Duration::from_secs(5);

pub(crate) struct Connection {
    packets: Framed<ServiceStream, Codec>,
    /// Messages that may wait for their acknowledgement.
    in_flight: u16,
    retains: bool,
}

impl Connection {
    /// `None`: the broker does not speak this version.
    pub(crate) async fn log_in(broker: &Broker, stream: ServiceStream) -> Result<Option<Self>, MqttError> {
        let mut packets =
            Framed::new(stream, Codec { max_incoming_size: Some(PACKET_BYTES_MAX), max_outgoing_size: None });
        let connect =
            Connect { keep_alive: KEEP_ALIVE_S, client_id: broker.client_id(), clean_start: true, properties: None };
        let login = broker.login.as_ref().map(|login| Login::new(&login.user, &login.password));
        packets.send(Packet::Connect(connect, None, login)).await.map_err(MqttError::broken)?;
        let Ok(Some(Ok(Packet::ConnAck(answer)))) = timeout(CONNACK_LIMIT, packets.next()).await else {
            return Ok(None);
        };
        match answer.code {
            ConnectReturnCode::Success => {}
            ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => {
                return Err(MqttError::LoginRefused);
            }
            ConnectReturnCode::ClientIdentifierNotValid => return Err(MqttError::IdRefused),
            ConnectReturnCode::ServerUnavailable | ConnectReturnCode::ServerBusy => return Err(MqttError::Unavailable),
            _ => return Ok(None),
        }
        let in_flight = answer.properties.as_ref().and_then(|offered| offered.receive_max).unwrap_or(u16::MAX).max(1);
        let retains = answer.properties.as_ref().and_then(|offered| offered.retain_available) != Some(0);
        Ok(Some(Self { packets, in_flight, retains }))
    }

    /// Returns the messages that the user may not publish.
    pub(crate) async fn publish<'m>(&mut self, messages: &'m [Message]) -> Result<Vec<&'m Message>, MqttError> {
        let mut denied = Vec::new();
        for messages in messages.chunks(self.in_flight.into()) {
            for (pkid, Message { topic, is_retained, payload }) in (1..=u16::MAX).zip(messages) {
                let publish = Publish::new(topic, QoS::AtLeastOnce, payload.clone(), None);
                let publish = Publish { retain: *is_retained && self.retains, pkid, ..publish };
                self.packets.feed(Packet::Publish(publish)).await.map_err(MqttError::broken)?;
            }
            self.packets.flush().await.map_err(MqttError::broken)?;
            for _ in messages {
                let PubAck { pkid, reason, .. } = self.acknowledgement().await?;
                let message = usize::from(pkid).checked_sub(1).and_then(|at| messages.get(at));
                let message = message
                    .ok_or_else(|| MqttError::Other("the broker confirms a message that was not sent".to_owned()))?;
                match reason {
                    PubAckReason::Success | PubAckReason::NoMatchingSubscribers => {}
                    PubAckReason::NotAuthorized => denied.push(message),
                    reason => {
                        return Err(MqttError::Other(format!("the broker refuses {}: {reason:?}", message.topic)));
                    }
                }
            }
        }
        Ok(denied)
    }

    pub(crate) async fn close(mut self) {
        let _ = self.packets.send(Packet::Disconnect(Disconnect::new(DisconnectReasonCode::NormalDisconnection))).await;
    }

    async fn acknowledgement(&mut self) -> Result<PubAck, MqttError> {
        loop {
            match self.packets.next().await.transpose().map_err(MqttError::broken)? {
                Some(Packet::PubAck(acknowledgement)) => return Ok(acknowledgement),
                Some(Packet::Disconnect(end)) if end.reason_code != DisconnectReasonCode::NotAuthorized => {
                    return Err(MqttError::Other(format!("the broker ends the connection: {:?}", end.reason_code)));
                }
                Some(Packet::Disconnect(_)) | None => return Err(MqttError::Unconfirmed),
                Some(_) => {}
            }
        }
    }
}
