//! Calls a node over an encrypted connection, and goes on only if the node that answers has the expected certificate.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::version::TLS13;
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, RootCertStore, SignatureScheme};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::client::TlsStream;
use tonic::codegen::{Service, http::Uri};

use super::certificate::NodeName;
use super::credentials::Credentials;
use super::{TlsError, certificate, provider};

/// For the two sides to agree on a connection.
const HANDSHAKE_LIMIT: Duration = Duration::from_secs(5);

/// Whom a connection trusts.
#[derive(Clone)]
pub enum Trust {
    /// Nodes of the cluster, as `credentials` say when the connection is made.
    Node(Credentials),
    /// Always the same.
    Console(Arc<ClientConfig>),
}

/// Makes connections for a gRPC channel.
#[derive(Clone)]
pub struct Connector {
    tcp: HttpConnector,
    trust: Trust,
    server: String,
}

impl Connector {
    /// `server` is the name that the certificate has to have.
    pub const fn new(tcp: HttpConnector, trust: Trust, server: String) -> Self {
        Self { tcp, trust, server }
    }
}

#[derive(Debug, thiserror::Error)]
pub enum ConnectError {
    #[error(transparent)]
    Tcp(Box<dyn std::error::Error + Send + Sync>),
    #[error("no encrypted connection within {HANDSHAKE_LIMIT:?}")]
    Slow,
    #[error("{0}")]
    Refused(String),
    #[error("{0}")]
    Io(#[source] std::io::Error),
}

impl Service<Uri> for Connector {
    type Response = TokioIo<TlsStream<TcpStream>>;
    type Error = ConnectError;
    type Future = Pin<Box<dyn Future<Output = Result<Self::Response, ConnectError>> + Send>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), ConnectError>> {
        self.tcp.poll_ready(context).map_err(|error| ConnectError::Tcp(error.into()))
    }

    fn call(&mut self, to: Uri) -> Self::Future {
        let connecting = self.tcp.call(to);
        let config = match &self.trust {
            Trust::Node(credentials) => Arc::clone(&credentials.present().client),
            Trust::Console(config) => Arc::clone(config),
        };
        let server = ServerName::try_from(self.server.clone());
        Box::pin(async move {
            let server = server.map_err(|error| ConnectError::Refused(error.to_string()))?;
            let stream = connecting.await.map_err(|error| ConnectError::Tcp(error.into()))?.into_inner();
            let handshake = tokio_rustls::TlsConnector::from(config).connect(server, stream);
            let stream = timeout(HANDSHAKE_LIMIT, handshake).await.map_err(|_| ConnectError::Slow)?;
            stream.map(TokioIo::new).map_err(explain)
        })
    }
}

/// Says in words why the other side is not trusted.
fn explain(error: std::io::Error) -> ConnectError {
    let cause = error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>());
    let text = match cause {
        Some(rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer)) => {
            "its certificate is from an authority that is not trusted here: it belongs to another cluster, or the authority was \
             replaced. Then log in again, or use a new token"
                .to_owned()
        }
        Some(rustls::Error::InvalidCertificate(
            CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
        )) => "its certificate is for another node, or for a node of another cluster".to_owned(),
        Some(rustls::Error::InvalidCertificate(
            CertificateError::Expired
            | CertificateError::ExpiredContext { .. }
            | CertificateError::NotValidYet
            | CertificateError::NotValidYetContext { .. },
        )) => "its certificate is not valid at this time: see that the clocks of both machines are right".to_owned(),
        Some(rustls::Error::InvalidMessage(_)) => "it does not speak TLS: no hearth node listens there".to_owned(),
        Some(other) => other.to_string(),
        None => return ConnectError::Io(error),
    };
    ConnectError::Refused(text)
}

/// Trusts whatever node shows a certificate that the authority with this fingerprint signed. So a newcomer, who knows only the
/// fingerprint, knows whom it talks to.
pub fn trust_fingerprint(fingerprint: [u8; 32]) -> Result<Trust, TlsError> {
    let unusable = |error: rustls::Error| TlsError::unusable("the fingerprint", error);
    let config = ClientConfig::builder_with_provider(provider()).with_protocol_versions(&[&TLS13]).map_err(unusable)?;
    let config = config.dangerous().with_custom_certificate_verifier(Arc::new(Check::SignedBy(fingerprint)));
    let mut config = config.with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(Trust::Console(Arc::new(config)))
}

/// Checks the certificate of whoever answers.
#[derive(Debug)]
enum Check {
    /// The authority with this fingerprint has to have signed it.
    SignedBy([u8; 32]),
    /// Nothing is checked, because nothing is said on the connection.
    Nothing,
}

impl ServerCertVerifier for Check {
    fn verify_server_cert(
        &self,
        node: &CertificateDer<'_>,
        others: &[CertificateDer<'_>],
        server: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        let Self::SignedBy(fingerprint) = self else { return Ok(ServerCertVerified::assertion()) };
        let authority = others.iter().find(|other| certificate::fingerprint(other) == *fingerprint);
        let authority = authority.ok_or(rustls::Error::InvalidCertificate(CertificateError::UnknownIssuer))?;
        let mut trusted = RootCertStore::empty();
        trusted.add(authority.clone().into_owned())?;
        let verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(trusted), provider()).build();
        let verifier = verifier.map_err(|error| rustls::Error::General(error.to_string()))?;
        verifier.verify_server_cert(node, others, server, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Err(only_new())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        node: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_signature(message, node, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        provider().signature_verification_algorithms.supported_schemes()
    }
}

/// Who answers at an address, if it is a node of some cluster.
#[derive(Debug, Clone)]
pub struct Answering {
    pub name: NodeName,
    /// The certificate of the authority that signed the node's, PEM. Nobody has checked whether it is the right one.
    pub authority: String,
    pub fingerprint: [u8; 32],
}

/// Asks for the certificate of whoever answers at `address`, and trusts it in nothing.
pub async fn probe(address: &str) -> Result<Answering, ConnectError> {
    let asked = async {
        let stream = TcpStream::connect(address).await.map_err(ConnectError::Io)?;
        let config = ClientConfig::builder_with_provider(provider()).with_protocol_versions(&[&TLS13]);
        let config = config.map_err(|error| ConnectError::Refused(error.to_string()))?;
        let config =
            config.dangerous().with_custom_certificate_verifier(Arc::new(Check::Nothing)).with_no_client_auth();
        let server = ServerName::try_from("any.hearth.internal").expect("it is a name");
        let stream =
            tokio_rustls::TlsConnector::from(Arc::new(config)).connect(server, stream).await.map_err(explain)?;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let name = chain.first().and_then(certificate::read).and_then(|facts| facts.node);
        let no_node = || ConnectError::Refused("no hearth node listens there".to_owned());
        let (name, authority) = name.zip(chain.get(1)).ok_or_else(no_node)?;
        Ok(Answering { name, authority: certificate::pem(authority), fingerprint: certificate::fingerprint(authority) })
    };
    timeout(HANDSHAKE_LIMIT, asked).await.map_err(|_| ConnectError::Slow)?
}

fn only_new() -> rustls::Error {
    rustls::Error::General("only TLS 1.3 is spoken here".to_owned())
}

fn verify_signature(
    message: &[u8],
    node: &CertificateDer<'_>,
    signature: &DigitallySignedStruct,
) -> Result<HandshakeSignatureValid, rustls::Error> {
    let algorithms = provider().signature_verification_algorithms;
    rustls::crypto::verify_tls13_signature(message, node, signature, &algorithms)
}
