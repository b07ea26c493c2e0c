//! How tests are let into their clusters: by the file that `hearth init` writes. All clusters of a test process share it.

use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Request, Status};

/// Names the file to `hearth`.
pub const VARIABLE: &str = "HEARTH_CONTEXTS";

/// An encrypted connection on which every request shows a token.
pub type Console = InterceptedService<Channel, ShowToken>;

#[derive(Clone)]
pub struct ShowToken(Option<MetadataValue<Ascii>>);

impl Interceptor for ShowToken {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        if let Some(token) = &self.0 {
            request.metadata_mut().insert("authorization", token.clone());
        }
        Ok(request)
    }
}

/// An encrypted connection from the address `source`, on which nothing was said yet. `protocol`: what will be spoken.
pub async fn encrypted(
    source: IpAddr,
    data_dir: &Path,
    address: &str,
    protocol: &[u8],
) -> std::io::Result<TlsStream<TcpStream>> {
    let mut trusted = RootCertStore::empty();
    let authorities = std::fs::read(data_dir.join("certificates/authorities.pem"))?;
    trusted.add_parsable_certificates(CertificateDer::pem_slice_iter(&authorities).flatten());
    let config = ClientConfig::builder_with_provider(security::tls::provider());
    let config = config.with_safe_default_protocol_versions().expect("versions");
    let mut config = config.with_root_certificates(trusted).with_no_client_auth();
    config.alpn_protocols = vec![protocol.to_vec()];
    let name = ServerName::try_from("localhost").expect("a name");
    let socket = TcpSocket::new_v4()?;
    socket.bind((source, 0).into())?;
    let stream = socket.connect(address.parse().expect("an address")).await?;
    TlsConnector::from(Arc::new(config)).connect(name, stream).await
}

/// What a node answers to a browser, head and all. `headers`: each with its end of line.
pub async fn request(
    data_dir: &Path,
    address: &str,
    (method, path): (&str, &str),
    headers: &str,
    body: &str,
) -> std::io::Result<String> {
    let mut stream = encrypted([127, 0, 0, 1].into(), data_dir, address, b"http/1.1").await?;
    let length = body.len();
    let head =
        format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: {length}\r\nConnection: close\r\n");
    stream.write_all(format!("{head}{headers}\r\n{body}").as_bytes()).await?;
    let mut answer = Vec::new();
    // A server may close without saying so in TLS: what came is the answer all the same.
    let _ = stream.read_to_end(&mut answer).await;
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

pub fn contexts() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("contexts-{}.toml", std::process::id()))
}

fn table(path: &Path) -> toml::Table {
    std::fs::read_to_string(path).expect("the file can be read").parse().expect("TOML")
}

/// Connects as the first administrator of the cluster to which the node with `data_dir` belongs.
pub fn console(data_dir: &Path, address: &str) -> Console {
    console_of(data_dir, address, &token(data_dir))
}

/// The token of the first administrator of the cluster to which the node with `data_dir` belongs.
pub fn token(data_dir: &Path) -> String {
    let cluster = cluster_id(data_dir);
    let contexts = table(&contexts());
    let contexts = contexts["context"].as_table().expect("contexts");
    let context = contexts.values().find(|context| context["cluster"].as_str() == Some(&cluster));
    context.expect("a context of this cluster")["token"].as_str().expect("a token").to_owned()
}

pub fn cluster_id(data_dir: &Path) -> String {
    table(&data_dir.join("identity.toml"))["cluster_id"].as_str().expect("an id").to_owned()
}

fn certificate(data_dir: &Path, name: &str) -> String {
    std::fs::read_to_string(data_dir.join("certificates").join(name)).expect("a certificate")
}

fn endpoint(data_dir: &Path, address: &str, identity: Option<Identity>) -> Endpoint {
    let tls = ClientTlsConfig::new()
        .ca_certificate(Certificate::from_pem(certificate(data_dir, "authorities.pem")))
        .domain_name(format!("{}.hearth.internal", cluster_id(data_dir)));
    let tls = identity.into_iter().fold(tls, ClientTlsConfig::identity);
    Endpoint::from_shared(format!("https://{address}")).expect("an address").tls_config(tls).expect("an authority")
}

/// Connects with the certificate of the node with `data_dir`.
pub fn as_node(data_dir: &Path, address: &str) -> Channel {
    let own = certificate(data_dir, "node.pem");
    endpoint(data_dir, address, Some(Identity::from_pem(&own, &own))).connect_lazy()
}

/// Connects as somebody with this token; empty: as somebody unknown.
pub fn console_of(data_dir: &Path, address: &str, token: &str) -> Console {
    let token = (!token.is_empty()).then(|| format!("Bearer {token}").parse().expect("a token"));
    InterceptedService::new(endpoint(data_dir, address, None).connect_lazy(), ShowToken(token))
}
