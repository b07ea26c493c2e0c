//! Which certificate a client is shown: the cluster's, unless it asks for a name of the public one.

use std::io;
use std::sync::Arc;

use rustls::ServerConfig;
use rustls::server::{Acceptor, ClientHello};
use tokio::net::TcpStream;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;

use super::credentials::Present;
use super::public_certificate::PublicCertificate;

/// Who connects to a port.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Clients {
    /// TLS 1.3. Nodes among them show their certificates.
    Any,
    /// TLS 1.2 too. Many name no server, and then get the public certificate.
    Gateways,
}

pub(super) async fn accept(
    stream: TcpStream,
    clients: Clients,
    own: &Present,
    public: Option<&PublicCertificate>,
) -> io::Result<TlsStream<TcpStream>> {
    let begun = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
    let config = choose(&begun.client_hello(), clients, own, public);
    begun.into_stream(config).await
}

fn choose(
    hello: &ClientHello<'_>,
    clients: Clients,
    own: &Present,
    public: Option<&PublicCertificate>,
) -> Arc<ServerConfig> {
    let public = public.and_then(PublicCertificate::present).filter(|public| match hello.server_name() {
        Some(name) => public.is_valid_for(name) && !is_grpc_client_of_cluster(hello, name, own),
        None => clients == Clients::Gateways,
    });
    Arc::clone(match (&public, clients) {
        (Some(public), Clients::Any) => &public.server,
        (Some(public), Clients::Gateways) => &public.for_gateways,
        (None, Clients::Any) => &own.server,
        (None, Clients::Gateways) => &own.for_gateways,
    })
}

/// A gRPC client offers no HTTP/1.1. If the cluster's certificate has the `name`, the client may have trusted that one all along.
fn is_grpc_client_of_cluster(hello: &ClientHello<'_>, name: &str, own: &Present) -> bool {
    let is_grpc = hello.alpn().is_some_and(|mut offered| offered.all(|protocol| !protocol.starts_with(b"http/1")));
    is_grpc && own.certificate.hosts.iter().any(|host| host.eq_ignore_ascii_case(name))
}
