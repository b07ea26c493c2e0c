//! Certificates as text.

use std::path::PathBuf;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;

/// A certificate or key that cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("{path}: {source}")]
    File { path: PathBuf, source: std::io::Error },
    #[error("{thing}: {reason}")]
    Unusable { thing: String, reason: String },
    #[error("the system gives no random numbers: {0}")]
    Random(rcgen::Error),
}

impl TlsError {
    #[expect(clippy::needless_pass_by_value, reason = "it stands in map_err")]
    pub fn unusable(thing: impl Into<String>, reason: impl ToString) -> Self {
        Self::Unusable { thing: thing.into(), reason: reason.to_string() }
    }
}

/// The certificates in `pem`; at least one.
pub fn read_certificates(thing: &str, pem: &str) -> Result<Vec<CertificateDer<'static>>, TlsError> {
    let all = CertificateDer::pem_slice_iter(pem.as_bytes()).collect::<Result<Vec<_>, _>>();
    let all = all.map_err(|error| TlsError::unusable(thing, format!("not a PEM file with certificates: {error}")))?;
    if all.is_empty() { Err(TlsError::unusable(thing, "holds no certificate")) } else { Ok(all) }
}
