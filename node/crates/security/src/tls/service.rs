//! A connection to a service that is no node, such as an MQTT broker.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use rustls::client::ResolvesClientCert;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{PrivateKeyDer, ServerName};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, ClientConfig, SignatureScheme};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::either::Either;

use super::{TlsError, read_certificates};

pub type ServiceStream = Either<TcpStream, TlsStream<TcpStream>>;

/// The client's side of one encrypted connection.
#[derive(Debug)]
pub struct Encryption {
    config: Arc<ClientConfig>,
    certificate: Arc<ClientCertificate>,
}

/// Notes whether the service asks for it. With TLS 1.3 nothing else tells: the refusal comes after the handshake, if at all.
#[derive(Debug)]
struct ClientCertificate {
    key: Option<Arc<CertifiedKey>>,
    is_asked_for: AtomicBool,
}

impl ResolvesClientCert for ClientCertificate {
    fn resolve(&self, _authorities: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.is_asked_for.store(true, Ordering::Relaxed);
        self.key.clone()
    }

    fn has_certs(&self) -> bool {
        self.key.is_some()
    }
}

impl Encryption {
    /// `authorities` as for [`super::to_services`]. The PEM file `certificate` has the client's chain and its key.
    pub fn new(authorities: Option<&Path>, certificate: Option<&Path>) -> Result<Self, TlsError> {
        let key = certificate.map(read_certified_key).transpose()?.map(Arc::new);
        let certificate = Arc::new(ClientCertificate { key, is_asked_for: AtomicBool::new(false) });
        let mut config = super::to_services(authorities)?;
        config.client_auth_cert_resolver = certificate.clone();
        Ok(Self { config: Arc::new(config), certificate })
    }

    pub async fn begin(&self, stream: TcpStream, host: &str) -> io::Result<ServiceStream> {
        let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
        let stream = TlsConnector::from(Arc::clone(&self.config)).connect(name, stream).await;
        stream.map(Either::Right).map_err(|error| with_remedy(error, host))
    }

    /// Whether the service has asked for the client's certificate.
    pub fn is_asked_for_certificate(&self) -> bool {
        self.certificate.is_asked_for.load(Ordering::Relaxed)
    }

    /// Whether the service has asked for the client's certificate, and has then ended the connection with `error`.
    pub fn is_certificate_refused(&self, error: &io::Error) -> bool {
        let is_ended_by_service = match error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
            Some(error) => matches!(error, rustls::Error::AlertReceived(_)),
            None => error.kind() != io::ErrorKind::TimedOut,
        };
        is_ended_by_service && self.is_asked_for_certificate()
    }
}

fn read_certified_key(path: &Path) -> Result<CertifiedKey, TlsError> {
    let thing = format!("the client certificate {}", path.display());
    let wrong = |reason: String| TlsError::unusable(&thing, reason);
    let text = base::encoding::read_file(path);
    let text = text.map_err(|error| wrong(format!("{error}: give it to the cluster with `hearth config set`")))?;
    let chain = read_certificates(&thing, &text)?;
    let key = PrivateKeyDer::from_pem_slice(text.as_bytes());
    let key = key.map_err(|_| wrong("holds no private key: append the key to it, without a passphrase".to_owned()))?;
    let certified = CertifiedKey::from_der(chain, key, &super::provider());
    certified.map_err(|error| wrong(format!("{error}: put the client's own certificate first, and append its key")))
}

pub async fn connect(host: &str, port: u16, encryption: Option<&Encryption>) -> io::Result<ServiceStream> {
    let stream = TcpStream::connect((host, port)).await?;
    stream.set_nodelay(true)?;
    match encryption {
        Some(encryption) => encryption.begin(stream, host).await,
        None => Ok(Either::Left(stream)),
    }
}

/// Whether `error` says that no trusted authority has signed the service's certificate.
pub fn is_untrusted(error: &io::Error) -> bool {
    matches!(certificate_fault(error), Some(CertificateError::UnknownIssuer | CertificateError::BadSignature))
}

fn certificate_fault(error: &io::Error) -> Option<&CertificateError> {
    match error.get_ref()?.downcast_ref()? {
        rustls::Error::InvalidCertificate(fault) => Some(fault),
        _ => None,
    }
}

/// `error` with its remedy, if that is another certificate for the service at `host`.
fn with_remedy(error: io::Error, host: &str) -> io::Error {
    let remedy = match certificate_fault(&error) {
        Some(CertificateError::Expired | CertificateError::ExpiredContext { .. }) => "renew its certificate".to_owned(),
        Some(CertificateError::NotValidYet | CertificateError::NotValidYetContext { .. }) => {
            "check the clocks of both machines".to_owned()
        }
        // `Other` is a certificate of version 1, which has no alternative names, or that of an authority.
        Some(
            CertificateError::NotValidForName
            | CertificateError::NotValidForNameContext { .. }
            | CertificateError::Other(_),
        ) => format!("issue its certificate again, with {host} as subjectAltName and not as that of an authority"),
        _ => return error,
    };
    io::Error::new(error.kind(), format!("{error}: {remedy}"))
}
