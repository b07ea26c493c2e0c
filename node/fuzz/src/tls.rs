//! The files of the node's `tls` that read what others send.

#[path = "../../crates/security/src/tls/certificate_request.rs"]
pub mod certificate_request;
#[path = "../../crates/security/src/tls/pem.rs"]
mod pem;

pub use pem::{TlsError, read_certificates};
