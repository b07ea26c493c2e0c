//! A connection in the newest version that the broker speaks.

use std::time::Duration;

use security::tls::service::{self, Encryption, ServiceStream};

use crate::terms::{Broker, KEEP_ALIVE_S, Message, MqttError};
use crate::{v5, v311};

pub struct Publisher(Version);

enum Version {
    V5(v5::Connection),
    V311(v311::Connection),
}

impl Publisher {
    pub async fn connect(broker: &Broker) -> Result<Self, MqttError> {
        let encryption = || Encryption::new(broker.authority_file.as_deref(), broker.certificate_file.as_deref());
        let encryption =
            broker.is_encrypted.then(encryption).transpose().map_err(|error| MqttError::Other(error.to_string()))?;
        match Self::log_in(broker, encryption.as_ref()).await {
            // With TLS 1.3 the refusal of a certificate comes after the handshake, as the end of the connection.
            Err(MqttError::Other(_)) if encryption.as_ref().is_some_and(Encryption::is_asked_for_certificate) => {
                Err(if broker.certificate_file.is_some() {
                    MqttError::CertificateRefused
                } else {
                    MqttError::CertificateMissing
                })
            }
            logged_in => logged_in,
        }
    }

    async fn log_in(broker: &Broker, encryption: Option<&Encryption>) -> Result<Self, MqttError> {
        if let Some(connection) = v5::Connection::log_in(broker, stream(broker, encryption).await?).await? {
            return Ok(Self(Version::V5(connection)));
        }
        Ok(Self(Version::V311(v311::Connection::log_in(broker, stream(broker, encryption).await?).await?)))
    }

    /// Otherwise the broker may acknowledge a message that it denies.
    pub const fn is_version_5(&self) -> bool {
        matches!(self.0, Version::V5(_))
    }

    /// A connection that has idled for longer may have been closed by the broker.
    pub fn idle_max(&self) -> Duration {
        let keep_alive_s = match &self.0 {
            Version::V5(connection) => connection.keep_alive_s.min(KEEP_ALIVE_S),
            Version::V311(_) => KEEP_ALIVE_S,
        };
        Duration::from_secs(keep_alive_s.into()) * 3 / 4
    }

    /// Waits until all are acknowledged. Returns those that the broker has denied to this user.
    pub async fn publish<'m>(&mut self, messages: &'m [Message]) -> Result<Vec<&'m Message>, MqttError> {
        match &mut self.0 {
            Version::V5(connection) => connection.publish(messages).await,
            Version::V311(connection) => connection.publish(messages, None).await.map(|_| Vec::new()),
        }
    }

    /// Returns whether the first message is known to be published. In version 3.1.1 only a subscription shows that, for which a broker
    /// may close the connection.
    pub async fn publish_and_verify(&mut self, messages: &[Message]) -> Result<bool, MqttError> {
        match &mut self.0 {
            Version::V5(connection) => Ok(connection.publish(messages).await?.first().copied() != messages.first()),
            Version::V311(connection) => connection.publish(messages, messages.first()).await,
        }
    }

    /// Everything is acknowledged, so a connection that breaks now harms nobody.
    pub async fn close(self) {
        match self.0 {
            Version::V5(connection) => connection.close().await,
            Version::V311(connection) => connection.close().await,
        }
    }
}

async fn stream(broker: &Broker, encryption: Option<&Encryption>) -> Result<ServiceStream, MqttError> {
    let Broker { host, port, .. } = broker;
    service::connect(host, *port, encryption).await.map_err(|error| {
        let text = format!("{host}:{port}: {error}");
        if service::is_untrusted(&error) { MqttError::Encryption(text) } else { MqttError::Other(text) }
    })
}
