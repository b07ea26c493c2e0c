//! Encrypted connections.
//!
//! ```text
//!   mysql.tls = true     the server has to show a certificate of a configured authority before anything is sent to it
//!   mysql.tls = false    clear text
//!   neither              TLS with any certificate if the server can do it, else clear text
//! ```

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::Path;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::config;
use mysql_async::{ClientIdentity, Conn, DriverError, Error, IoError, Opts, OptsBuilder, SslOpts};
use tokio::time::Instant;

/// How long a server that could not do TLS is not asked for it again. The server counts each such attempt as an aborted connection,
/// and blocks a host after `max_connect_errors` of them without a login between.
const ASKED_AGAIN_AFTER: Duration = Duration::from_secs(600);
const ACCESS_DENIED: u16 = 1045;

/// By host and port: when it was found that a server cannot do TLS.
type WithoutTls = BTreeMap<(String, u16), Instant>;

/// How well a connection is protected from others on the network.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transport {
    /// Encrypted, to a server whose certificate was checked.
    Verified,
    /// Encrypted, to whoever answered.
    Encrypted,
    /// Not encrypted, through a socket or the loopback.
    Local,
    /// Not encrypted, through the network.
    ClearText,
}

/// A file of the settings that cannot be used.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{setting} = {path}: {cause}: {remedy}")]
pub struct TlsFileError {
    setting: &'static str,
    path: String,
    cause: String,
    remedy: &'static str,
}

const NAME_CERTIFICATES: &str = "name a PEM file with one or more certificates";
const NAME_KEY: &str = "name a PEM file with a private key";

/// mysql_async 0.37 skips a wrong name only if the text of the error has this word. rustls no longer writes it, but does
/// write the expected name, and checks the name last.
const ANY_HOST: &str = "NotValidForName";

/// Connects as `mysql.tls` says. Without `true`, the options of an endpoint's own URL count.
pub(super) async fn connect(opts: Opts, config: &config::Mysql) -> Result<(Conn, Transport), Error> {
    let opts = match config.tls {
        Some(true) if !super::socket::is_builtin(&opts) => {
            OptsBuilder::from_opts(opts).ssl_opts(verifying(config)).into()
        }
        None if opts.ssl_opts().is_none() && opts.socket().is_none() => return connect_as_offered(opts).await,
        _ => opts,
    };
    open(opts).await
}

async fn open(opts: Opts) -> Result<(Conn, Transport), Error> {
    let transport = transport(&opts);
    Ok((Conn::new(opts).await?, transport))
}

async fn connect_as_offered(opts: Opts) -> Result<(Conn, Transport), Error> {
    let server = (opts.ip_or_hostname().to_owned(), opts.tcp_port());
    let is_without_tls = without_tls().get(&server).is_some_and(|since| since.elapsed() < ASKED_AGAIN_AFTER);
    if !is_without_tls {
        match open(OptsBuilder::from_opts(opts.clone()).ssl_opts(unverified(&opts)).into()).await {
            Err(error) if is_tls_failure(&error) => without_tls().insert(server.clone(), Instant::now()),
            opened => return opened,
        };
    }
    let opened = open(opts).await;
    // A server that is away may come back with a certificate.
    if opened.as_ref().is_err_and(|error| !matches!(error, Error::Server(error) if error.code == ACCESS_DENIED)) {
        without_tls().remove(&server);
    }
    opened
}

fn without_tls() -> MutexGuard<'static, WithoutTls> {
    static SERVERS: Mutex<WithoutTls> = Mutex::new(BTreeMap::new());
    SERVERS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Whether the server offers no TLS, or none that this side speaks.
fn is_tls_failure(error: &Error) -> bool {
    match error {
        Error::Driver(DriverError::NoClientSslFlagFromServer) | Error::Io(IoError::Tls(_)) => true,
        Error::Io(IoError::Io(error)) => error.kind() == std::io::ErrorKind::InvalidData,
        _ => false,
    }
}

fn transport(opts: &Opts) -> Transport {
    let host = host(opts);
    let is_loopback = host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
    match opts.ssl_opts() {
        _ if opts.socket().is_some() => Transport::Local,
        Some(tls) if tls.accept_invalid_certs() => Transport::Encrypted,
        Some(_) => Transport::Verified,
        None if is_loopback => Transport::Local,
        None => Transport::ClearText,
    }
}

/// Without the brackets of an IPv6 address.
fn host(opts: &Opts) -> &str {
    opts.ip_or_hostname().trim_matches(['[', ']'])
}

fn unverified(opts: &Opts) -> SslOpts {
    SslOpts::default()
        .with_danger_accept_invalid_certs(true)
        .with_danger_tls_hostname_override(Some(host(opts).to_owned()))
}

fn verifying(config: &config::Mysql) -> SslOpts {
    let has_own_authority = config.tls_ca.is_some();
    let authorities = config.tls_ca.iter().map(|path| path.clone().into()).collect();
    let identity = config.tls_certificate.clone().zip(config.tls_key.clone());
    SslOpts::default()
        .with_disable_built_in_roots(has_own_authority)
        .with_root_certs(authorities)
        .with_danger_skip_domain_validation(!config.tls_verify_host)
        .with_danger_tls_hostname_override((!config.tls_verify_host).then_some(ANY_HOST))
        .with_client_identity(identity.map(|(chain, key)| ClientIdentity::new(chain.into(), key.into())))
}

/// Refuses files that are missing or hold something else, before anything is started.
pub fn check(config: &config::Mysql) -> Result<(), TlsFileError> {
    let certificate = "-----BEGIN CERTIFICATE-----";
    let files = [
        ("mysql.tls_ca", &config.tls_ca, certificate, NAME_CERTIFICATES),
        ("mysql.tls_certificate", &config.tls_certificate, certificate, NAME_CERTIFICATES),
        ("mysql.tls_key", &config.tls_key, "PRIVATE KEY-----", NAME_KEY),
    ];
    for (setting, path, expected, remedy) in files {
        if let Some(path) = path {
            check_file(path, expected).map_err(|cause| TlsFileError {
                setting,
                path: path.display().to_string(),
                cause,
                remedy,
            })?;
        }
    }
    Ok(())
}

fn check_file(path: &Path, expected: &str) -> Result<(), String> {
    let bytes = base::bounded::read_file(path, base::bounded::TEXT_BYTES_MAX).map_err(|error| error.to_string())?;
    let text = String::from_utf8_lossy(&bytes);
    if text.contains(expected) { Ok(()) } else { Err(format!("holds no line {expected}")) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_socket_and_the_loopback_are_local() {
        let of = |rest: &str| transport(&Opts::from_url(&format!("mysql://me@{rest}")).expect("a URL"));
        for local in ["localhost/x", "127.0.0.1/x", "127.8.0.1:3307/x", "[::1]/x", "db/x?socket=/run/db"] {
            assert_eq!(of(local), Transport::Local, "{local}");
        }
        for remote in ["db/x", "10.0.0.1/x", "[fd00::1]/x", "localhost.example/x"] {
            assert_eq!(of(remote), Transport::ClearText, "{remote}");
        }
        assert_eq!(of("db/x?require_ssl=true"), Transport::Verified);
    }
}
