//! A TCP connection to a service that is no node, such as an MQTT broker.

use std::io;
use std::path::Path;
use std::sync::Arc;

use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_util::either::Either;

pub type ServiceStream = Either<TcpStream, TlsStream<TcpStream>>;

/// `authorities` as for [`super::to_services`].
pub async fn connect(
    host: &str,
    port: u16,
    is_encrypted: bool,
    authorities: Option<&Path>,
) -> io::Result<ServiceStream> {
    let stream = TcpStream::connect((host, port)).await?;
    stream.set_nodelay(true)?;
    if is_encrypted { encrypt(stream, host, authorities).await } else { Ok(Either::Left(stream)) }
}

pub async fn encrypt(stream: TcpStream, host: &str, authorities: Option<&Path>) -> io::Result<ServiceStream> {
    let trust = super::to_services(authorities).map_err(io::Error::other)?;
    let name = ServerName::try_from(host.to_owned()).map_err(io::Error::other)?;
    TlsConnector::from(Arc::new(trust)).connect(name, stream).await.map(Either::Right)
}
