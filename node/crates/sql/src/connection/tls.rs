//! Encrypted connections: with `mysql.tls` the server has to show a certificate signed by one of the configured authorities,
//! before anything is sent to it. With `mysql.tls_verify_host` that has to be for the name in its endpoint.

use std::path::Path;

use base::config;
use mysql_async::{ClientIdentity, SslOpts};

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

/// `None` where connections are not encrypted.
pub fn options(config: &config::Mysql) -> Option<SslOpts> {
    config.tls.then(|| {
        let has_own_authority = config.tls_ca.is_some();
        let authorities = config.tls_ca.iter().map(|path| path.clone().into()).collect();
        let identity = config.tls_certificate.clone().zip(config.tls_key.clone());
        SslOpts::default()
            .with_disable_built_in_roots(has_own_authority)
            .with_root_certs(authorities)
            .with_danger_skip_domain_validation(!config.tls_verify_host)
            .with_danger_tls_hostname_override((!config.tls_verify_host).then_some(ANY_HOST))
            .with_client_identity(identity.map(|(chain, key)| ClientIdentity::new(chain.into(), key.into())))
    })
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
