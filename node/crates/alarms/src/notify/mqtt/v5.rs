//! Publishes by MQTT 5, whose acknowledgements have a reason code.

use std::time::Duration;

use base::config::Mqtt;
use futures::{SinkExt as _, StreamExt as _};
use rumqttc::v5::mqttbytes::QoS;
use rumqttc::v5::mqttbytes::v5::{
    Codec, Connect, ConnectReturnCode, Disconnect, DisconnectReasonCode, Login, Packet, PubAck, PubAckReason, Publish,
};
use tokio::time::timeout;
use tokio_util::codec::Framed;

use super::{
    ID_REFUSED, LOGIN_REFUSED, Message, PACKET_BYTES_MAX, Stream, UNAVAILABLE, broken, client_id, unconfirmed,
};
use crate::notify::Receipt;

/// An older broker may ignore a version that it does not know.
const CONNACK_LIMIT: Duration = Duration::from_secs(5);
const KEEP_ALIVE_S: u16 = 60;

type Connection = Framed<Stream, Codec>;

/// `None`: the broker does not speak this version.
pub(super) async fn publish(settings: &Mqtt, stream: Stream, messages: &[Message]) -> Result<Option<Receipt>, String> {
    let mut connection =
        Framed::new(stream, Codec { max_incoming_size: Some(PACKET_BYTES_MAX), max_outgoing_size: None });
    let connect =
        Connect { keep_alive: KEEP_ALIVE_S, client_id: client_id(settings), clean_start: true, properties: None };
    let login = settings.user.as_ref().zip(settings.password.get()).map(|(user, password)| Login::new(user, password));
    connection.send(Packet::Connect(connect, None, login)).await.map_err(broken)?;
    let Ok(Some(Ok(Packet::ConnAck(answer)))) = timeout(CONNACK_LIMIT, connection.next()).await else {
        return Ok(None);
    };
    match answer.code {
        ConnectReturnCode::Success => {}
        ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => {
            return Err(LOGIN_REFUSED.to_owned());
        }
        ConnectReturnCode::ClientIdentifierNotValid => return Err(ID_REFUSED.to_owned()),
        ConnectReturnCode::ServerUnavailable | ConnectReturnCode::ServerBusy => return Err(UNAVAILABLE.to_owned()),
        _ => return Ok(None),
    }
    let in_flight = answer.properties.as_ref().and_then(|offered| offered.receive_max).unwrap_or(u16::MAX).max(1);
    let retains = answer.properties.as_ref().and_then(|offered| offered.retain_available) != Some(0);
    let mut receipt = Receipt { answer: "MQTT 5".to_owned(), refused: String::new() };
    for messages in messages.chunks(in_flight.into()) {
        for (pkid, Message { topic, is_retained, payload }) in (1..=u16::MAX).zip(messages) {
            let publish = Publish::new(topic, QoS::AtLeastOnce, payload.clone(), None);
            connection
                .send(Packet::Publish(Publish { retain: *is_retained && retains, pkid, ..publish }))
                .await
                .map_err(broken)?;
        }
        for _ in messages {
            let PubAck { pkid, reason, .. } = acknowledgement(settings, &mut connection).await?;
            let message = usize::from(pkid).checked_sub(1).and_then(|at| messages.get(at));
            let message = message.ok_or("the broker confirms a message that was not sent")?;
            match reason {
                PubAckReason::Success | PubAckReason::NoMatchingSubscribers => {}
                // The events go on.
                PubAckReason::NotAuthorized if message.is_retained => {
                    receipt.refused = format!("{}/alarm/+ (not authorized)", settings.topic);
                }
                PubAckReason::NotAuthorized => {
                    return Err(format!(
                        "the broker denies {}: let the user publish below {}",
                        message.topic, settings.topic
                    ));
                }
                reason => return Err(format!("the broker refuses {}: {reason:?}", message.topic)),
            }
        }
    }
    // Everything is confirmed: a connection that breaks now harms nobody.
    let _ = connection.send(Packet::Disconnect(Disconnect::new(DisconnectReasonCode::NormalDisconnection))).await;
    Ok(Some(receipt))
}

async fn acknowledgement(settings: &Mqtt, connection: &mut Connection) -> Result<PubAck, String> {
    loop {
        match connection.next().await.transpose().map_err(broken)? {
            Some(Packet::PubAck(acknowledgement)) => return Ok(acknowledgement),
            Some(Packet::Disconnect(end)) if end.reason_code != DisconnectReasonCode::NotAuthorized => {
                return Err(format!("the broker ends the connection: {:?}", end.reason_code));
            }
            Some(Packet::Disconnect(_)) | None => return Err(unconfirmed(settings)),
            Some(_) => {}
        }
    }
}
