//! What a newcomer asks a certificate for.

use rcgen::{CertificateSigningRequestParams, PublicKey, PublicKeyData as _};
use sha2::{Digest as _, Sha256};

use super::TlsError;

/// A public key. The newcomer has the private one, because it signed the request.
pub struct CertificateRequest(PublicKey);

impl CertificateRequest {
    /// `request`: PKCS #10, PEM. Only the key is used: names and everything else in it are the newcomer's own claims.
    pub fn parse(request: &str) -> Result<Self, TlsError> {
        let request = CertificateSigningRequestParams::from_pem(request);
        let request = request.map_err(|error| TlsError::unusable("the request for a certificate", error))?;
        Ok(Self(request.public_key))
    }

    pub const fn key(&self) -> &PublicKey {
        &self.0
    }

    /// The SHA-256 of the key.
    pub fn fingerprint(&self) -> [u8; 32] {
        Sha256::digest(self.0.der_bytes()).into()
    }
}
