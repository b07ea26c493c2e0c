//! Encrypted connections, for nodes and for people.
//!
//! ```text
//!   authority --signs--> certificate of a node: "node 3 of cluster 8c0e.."
//!                              |
//!                         credentials --> port        serves; knows which node calls
//!                              +--------> connector   calls; goes on only if the right node answers
//! ```
//!
//! The authority is in the replicated state, so that every node can renew its certificate by itself.

pub mod authority;
pub mod browser_certificate;
pub mod certificate;
pub mod certificate_request;
pub mod company_authority;
pub mod connector;
pub mod credentials;
pub mod handshake;
mod pem;
pub mod port;
pub mod public_certificate;
pub mod service;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
mod unread_answers;

use std::path::Path;
use std::sync::Arc;

pub use pem::{TlsError, read_certificates};
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::{ClientConfig, RootCertStore};

/// Connections to services that are no nodes. The file `authorities` has those that may have signed their certificates; without one
/// it is the public authorities.
pub fn to_services(authorities: Option<&Path>) -> Result<ClientConfig, TlsError> {
    let trusted = match authorities {
        Some(path) => {
            let text = base::encoding::read_file(path);
            let text = text.map_err(|source| TlsError::File { path: path.to_owned(), source })?;
            trusted(&path.display().to_string(), &text)?
        }
        None => Arc::new(RootCertStore { roots: webpki_roots::TLS_SERVER_ROOTS.to_vec() }),
    };
    let config = ClientConfig::builder_with_provider(provider()).with_safe_default_protocol_versions();
    let config = config.map_err(|error| TlsError::unusable("the encryption", error))?;
    Ok(config.with_root_certificates(trusted).with_no_client_auth())
}

/// The cryptography of all TLS connections.
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(aws_lc_rs::default_provider())
}

/// `thing` names the authorities in errors.
fn trusted(thing: &str, authorities: &str) -> Result<Arc<RootCertStore>, TlsError> {
    let mut store = RootCertStore::empty();
    for certificate in read_certificates(thing, authorities)? {
        store.add(certificate).map_err(|error| TlsError::unusable(thing, error))?;
    }
    Ok(Arc::new(store))
}
