//! Publishes by MQTT 5, whose acknowledgements have a reason code.

use std::time::Duration;

use futures::{SinkExt as _, StreamExt as _};
use rumqttc::v5::mqttbytes::v5::{
    Codec, Connect, ConnectReturnCode, Disconnect, DisconnectReasonCode, Login, Packet, PingReq, PubAck, PubAckReason,
    Publish,
};
use rumqttc::v5::mqttbytes::{Error, QoS};
use security::tls::service::ServiceStream;
use tokio::time::timeout;
use tokio_util::codec::Framed;

use crate::terms::{Broker, KEEP_ALIVE_S, Message, MqttError, PACKET_BYTES_MAX};

/// An older broker may ignore a version that it does not know.
const CONNACK_LIMIT: Duration = Duration::from_secs(5);
/// The reason code Packet too large. Mosquitto also puts it into an acknowledgement, where the library knows none such.
const TOO_LARGE: u8 = 0x95;

pub(crate) struct Connection {
    packets: Framed<ServiceStream, Codec>,
    /// Messages that may wait for their acknowledgement.
    in_flight: u16,
    retains: bool,
    /// Whether the broker takes QoS 1.
    acknowledges: bool,
    packet_bytes_max: usize,
    pub(crate) keep_alive_s: u16,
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
        let offered = answer.properties.as_ref();
        let packet_bytes_max = offered.and_then(|offered| offered.max_packet_size).unwrap_or(u32::MAX);
        Ok(Some(Self {
            packets,
            in_flight: offered.and_then(|offered| offered.receive_max).unwrap_or(u16::MAX).max(1),
            retains: offered.and_then(|offered| offered.retain_available) != Some(0),
            acknowledges: offered.and_then(|offered| offered.max_qos) != Some(0),
            packet_bytes_max: packet_bytes_max as usize,
            keep_alive_s: offered
                .and_then(|offered| offered.server_keep_alive)
                .filter(|it| *it > 0)
                .unwrap_or(KEEP_ALIVE_S),
        }))
    }

    /// Returns the messages that the user may not publish.
    pub(crate) async fn publish<'m>(&mut self, messages: &'m [Message]) -> Result<Vec<&'m Message>, MqttError> {
        let mut denied = Vec::new();
        for messages in messages.chunks(self.in_flight.into()) {
            for (pkid, message) in (1..=u16::MAX).zip(messages) {
                let packet = self.packet(message, pkid)?;
                self.packets.feed(packet).await.map_err(MqttError::broken)?;
            }
            if !self.acknowledges {
                self.ping().await?;
                continue;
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

    fn packet(&self, message: &Message, pkid: u16) -> Result<Packet, MqttError> {
        let Message { topic, is_retained, payload } = message;
        let (qos, pkid) = if self.acknowledges { (QoS::AtLeastOnce, pkid) } else { (QoS::AtMostOnce, 0) };
        let publish = Publish::new(topic, qos, payload.clone(), None);
        let publish = Publish { retain: *is_retained && self.retains, pkid, ..publish };
        if publish.size() > self.packet_bytes_max {
            return Err(MqttError::Other(format!(
                "the message for {topic} has {} bytes, and the broker takes at most {}: raise its maximum packet size",
                publish.size(),
                self.packet_bytes_max
            )));
        }
        Ok(Packet::Publish(publish))
    }

    /// Returns when the broker has read all that was sent before.
    async fn ping(&mut self) -> Result<(), MqttError> {
        self.packets.send(Packet::PingReq(PingReq)).await.map_err(MqttError::broken)?;
        while !matches!(self.next_packet().await?, Packet::PingResp(_)) {}
        Ok(())
    }

    async fn acknowledgement(&mut self) -> Result<PubAck, MqttError> {
        loop {
            if let Packet::PubAck(acknowledgement) = self.next_packet().await? {
                return Ok(acknowledgement);
            }
        }
    }

    async fn next_packet(&mut self) -> Result<Packet, MqttError> {
        match self.packets.next().await {
            Some(Ok(Packet::Disconnect(end))) if end.reason_code != DisconnectReasonCode::NotAuthorized => {
                Err(MqttError::Other(format!("the broker ends the connection: {:?}", end.reason_code)))
            }
            Some(Ok(Packet::Disconnect(_))) | None => Err(MqttError::Unconfirmed),
            Some(Ok(packet)) => Ok(packet),
            Some(Err(Error::InvalidConnectReturnCode(TOO_LARGE))) => Err(MqttError::Other(
                "the broker refuses a message as too large: raise its limit, which is message_size_limit in Mosquitto"
                    .to_owned(),
            )),
            Some(Err(error)) => Err(MqttError::broken(error)),
        }
    }
}
