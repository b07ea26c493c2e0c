//! A subscription by MQTT 3.1.1, with a persistent session: the broker keeps messages of QoS 1 until they are acknowledged, also while
//! the line has no owner. Its next owner has the same client identifier, and gets them.

use std::io;
use std::path::Path;
use std::time::Duration;

use futures::{FutureExt as _, SinkExt as _, StreamExt as _};
use plant_state::listener::Broker;
use rumqttc::mqttbytes::v4::{
    Codec, Connect, ConnectReturnCode, Packet, PubAck, Publish, Subscribe, SubscribeReasonCode,
};
use rumqttc::mqttbytes::{self, QoS};
use security::tls::service::{self, Encryption, ServiceStream};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_util::codec::Framed;

use crate::TimeSource;

/// A larger message ends the connection, and a broker would send it again and again.
const PACKET_BYTES_MAX: usize = 16 << 20;
/// Messages that are delivered together, at most, and their bytes beyond which no more are added.
const BATCH_MAX: usize = 1_000;
const BATCH_BYTES_MAX: usize = 1 << 20;
const KEEP_ALIVE_S: u16 = 30;
const PING_EVERY: Duration = Duration::from_secs(10);
/// For the broker to answer, or to take a packet.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, thiserror::Error)]
pub enum BrokerError {
    #[error(transparent)]
    Io(#[from] io::Error),
    #[error("{0}")]
    Refuses(&'static str),
}

impl From<mqttbytes::Error> for BrokerError {
    fn from(error: mqttbytes::Error) -> Self {
        Self::Io(if let mqttbytes::Error::Io(error) = error { error } else { io::Error::other(error) })
    }
}

/// Who subscribes to what.
#[derive(Debug, Clone, Copy)]
pub struct Subscriber<'a> {
    pub broker: &'a Broker,
    pub topic: &'a str,
    pub client_id: &'a str,
    pub password: Option<&'a str>,
    pub authority: Option<&'a Path>,
    /// With the client's chain and its key.
    pub certificate: Option<&'a Path>,
}

/// A message of the broker.
#[derive(Debug)]
pub struct Published {
    pub topic: String,
    pub payload: Vec<u8>,
    pub time_source: TimeSource,
    /// Of a message that waits for its acknowledgement.
    packet_id: Option<u16>,
}

#[derive(Debug)]
pub struct Subscription {
    connection: Framed<ServiceStream, Codec>,
    /// Messages that were received, and not yet handed on.
    received: Vec<Published>,
    is_confirmed: bool,
    next_ping: Instant,
    awaits_answer: bool,
    last_packet_id: u16,
}

impl Subscription {
    pub async fn open(subscriber: Subscriber<'_>) -> Result<Self, BrokerError> {
        let Subscriber { broker, authority, certificate, .. } = subscriber;
        let encryption = broker.is_encrypted.then(|| Encryption::new(authority, certificate));
        let encryption = encryption.transpose().map_err(io::Error::other)?;
        let mut this = match (Self::log_in(subscriber, encryption.as_ref()).await, encryption) {
            (Err(BrokerError::Io(error)), Some(encryption)) if encryption.is_certificate_refused(&error) => {
                return Err(certificate_refused(certificate));
            }
            (logged_in, _) => logged_in?,
        };
        let subscribe = Subscribe { pkid: 1, ..Subscribe::new(subscriber.topic, QoS::AtLeastOnce) };
        this.send([Packet::Subscribe(subscribe)]).await?;
        while !this.is_confirmed && this.received.is_empty() {
            let packet = timeout(ANSWER_TIMEOUT, this.connection.next()).await.map_err(|_| silent())?;
            this.take(packet)?;
        }
        Ok(this)
    }

    async fn log_in(subscriber: Subscriber<'_>, encryption: Option<&Encryption>) -> Result<Self, BrokerError> {
        let Subscriber { broker, client_id, password, .. } = subscriber;
        let stream = service::connect(&broker.host, broker.port, encryption);
        let stream = timeout(ANSWER_TIMEOUT, stream).await.map_err(|_| silent())??;
        let codec = Codec { max_incoming_size: PACKET_BYTES_MAX, max_outgoing_size: PACKET_BYTES_MAX };
        let mut this = Self {
            connection: Framed::new(stream, codec),
            received: Vec::new(),
            is_confirmed: false,
            next_ping: Instant::now() + PING_EVERY,
            awaits_answer: false,
            last_packet_id: 1,
        };
        let mut connect = Connect { keep_alive: KEEP_ALIVE_S, clean_session: false, ..Connect::new(client_id) };
        if let Some(user) = &broker.user {
            connect.set_login(user, password.unwrap_or_default());
        }
        this.send([Packet::Connect(connect)]).await?;
        let answer = timeout(ANSWER_TIMEOUT, this.connection.next()).await.map_err(|_| silent())?;
        accepted(answer.transpose()?.as_ref())?;
        Ok(this)
    }

    /// Waits for messages, or until [`Self::ping`] is due: then there are none. It may be cancelled.
    pub async fn receive(&mut self) -> Result<Vec<Published>, BrokerError> {
        while self.received.is_empty() {
            let Ok(packet) = timeout_at(self.next_ping, self.connection.next()).await else { break };
            self.take(packet)?;
        }
        while self.received.len() < BATCH_MAX
            && self.received.iter().map(|message| message.payload.len()).sum::<usize>() < BATCH_BYTES_MAX
            && let Some(Some(packet)) = self.connection.next().now_or_never()
        {
            self.take(Some(packet))?;
        }
        Ok(std::mem::take(&mut self.received))
    }

    /// Keeps the connection alive, and fails if the broker has said nothing since the last time.
    pub async fn ping(&mut self) -> Result<(), BrokerError> {
        if Instant::now() < self.next_ping {
            return Ok(());
        }
        if std::mem::replace(&mut self.awaits_answer, true) {
            return Err(silent().into());
        }
        self.next_ping = Instant::now() + PING_EVERY;
        self.send([Packet::PingReq]).await
    }

    /// Tells the broker that it may forget `messages`.
    pub async fn acknowledge(&mut self, messages: &[Published]) -> Result<(), BrokerError> {
        let packets: Vec<_> =
            messages.iter().filter_map(|it| it.packet_id).map(|id| Packet::PubAck(PubAck::new(id))).collect();
        self.send(packets).await
    }

    pub async fn publish(&mut self, topic: &str, payload: String) -> Result<(), BrokerError> {
        self.last_packet_id = self.last_packet_id.checked_add(1).unwrap_or(2);
        self.send([Packet::Publish(Publish {
            pkid: self.last_packet_id,
            ..Publish::new(topic, QoS::AtLeastOnce, payload)
        })])
        .await
    }

    async fn send(&mut self, packets: impl IntoIterator<Item = Packet>) -> Result<(), BrokerError> {
        let sent = async {
            for packet in packets {
                self.connection.feed(packet).await?;
            }
            self.connection.flush().await
        };
        Ok(timeout(ANSWER_TIMEOUT, sent).await.map_err(|_| silent())??)
    }

    fn take(&mut self, packet: Option<Result<Packet, mqttbytes::Error>>) -> Result<(), BrokerError> {
        self.awaits_answer = false;
        match packet.ok_or_else(|| io::Error::new(io::ErrorKind::UnexpectedEof, "closed by the broker"))?? {
            Packet::Publish(Publish { qos, retain, topic, pkid, payload, .. }) => {
                let packet_id = (qos != QoS::AtMostOnce).then_some(pkid);
                let time_source =
                    if retain || packet_id.is_some() { TimeSource::Stated } else { TimeSource::StatedOrArrival };
                self.received.push(Published { topic, payload: payload.into(), time_source, packet_id });
            }
            Packet::SubAck(answer) if answer.return_codes.contains(&SubscribeReasonCode::Failure) => {
                return Err(BrokerError::Refuses("the broker refuses the subscription: let the user read this topic"));
            }
            Packet::SubAck(_) => self.is_confirmed = true,
            _ => {}
        }
        Ok(())
    }
}

fn accepted(answer: Option<&Packet>) -> Result<(), BrokerError> {
    let Some(Packet::ConnAck(answer)) = answer else {
        return Err(BrokerError::Refuses(
            "it does not answer as an MQTT broker does: check the port, and mqtt:// against mqtts://",
        ));
    };
    Err(BrokerError::Refuses(match answer.code {
        ConnectReturnCode::Success => return Ok(()),
        ConnectReturnCode::BadUserNamePassword | ConnectReturnCode::NotAuthorized => {
            "the broker refuses the login: correct the user in the endpoint, and set its password with `hearth radio password`"
        }
        ConnectReturnCode::BadClientId => {
            "the broker refuses the client identifier: let it admit any of 23 letters and digits"
        }
        ConnectReturnCode::ServiceUnavailable => "the broker is not available now",
        ConnectReturnCode::RefusedProtocolVersion => "the broker does not take MQTT 3.1.1: enable that version",
    }))
}

const fn certificate_refused(certificate: Option<&Path>) -> BrokerError {
    BrokerError::Refuses(match certificate {
        None => "the broker demands a client certificate: add the option certificate=/PATH to the endpoint",
        Some(_) => {
            "the broker refuses the client certificate: give one that has not expired, from an authority that it trusts"
        }
    })
}

fn silent() -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, format!("the broker does not answer within {ANSWER_TIMEOUT:?}"))
}
