//! What both versions of the protocol share.

use std::fmt::Display;
use std::path::PathBuf;

pub(crate) const PACKET_BYTES_MAX: u32 = 1 << 20;
/// No pings are sent, so a connection that has idled for this long is closed by the broker.
pub(crate) const KEEP_ALIVE_S: u16 = 60;

#[derive(Clone)]
pub struct Broker {
    pub host: String,
    pub port: u16,
    pub is_encrypted: bool,
    /// `None`: the public authorities.
    pub authority_file: Option<PathBuf>,
    /// A PEM file with the client's chain and its key.
    pub certificate_file: Option<PathBuf>,
    pub login: Option<Login>,
    /// `None`: a random one.
    pub client_id: Option<String>,
}

#[derive(Clone)]
pub struct Login {
    pub user: String,
    /// Empty: none is sent.
    pub password: String,
}

#[derive(Debug, PartialEq, Eq)]
pub struct Message {
    pub topic: String,
    pub is_retained: bool,
    pub payload: String,
}

/// The caller knows which setting to correct.
#[derive(Debug, thiserror::Error)]
pub enum MqttError {
    /// The broker's certificate is not signed by a trusted authority.
    #[error("{0}")]
    Encryption(String),
    #[error("the broker demands a client certificate")]
    CertificateMissing,
    #[error(
        "the broker refuses the client certificate: give one that has not expired, from an authority that it trusts"
    )]
    CertificateRefused,
    #[error("the broker refuses the login")]
    LoginRefused,
    #[error("the broker refuses the client identifier")]
    IdRefused,
    #[error("the broker is not available now")]
    Unavailable,
    #[error("the broker closed the connection before it confirmed")]
    Unconfirmed,
    #[error("{0}")]
    Other(String),
}

impl MqttError {
    pub(crate) fn broken(error: impl Display) -> Self {
        Self::Other(format!("the connection broke: {error}"))
    }
}

impl Broker {
    /// Every broker has to take up to 23 letters and digits (MQTT-3.1.3-5). Two connections with one identifier end each other.
    pub(crate) fn client_id(&self) -> String {
        self.client_id.clone().unwrap_or_else(|| format!("hearth{:016x}", getrandom::u64().unwrap_or_default()))
    }
}
