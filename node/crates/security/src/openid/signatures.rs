//! Checks signatures for `jsonwebtoken`, with the cryptography that the rest of hearth uses.

use jsonwebtoken::crypto::{CryptoProvider, JwtVerifier, KeyUtils};
use jsonwebtoken::errors::{ErrorKind, Result, new_error};
use jsonwebtoken::signature::{Error, Verifier};
use jsonwebtoken::{Algorithm, DecodingKey, DecodingKeyKind};
use ring::signature as keys;

/// It signs nothing, and takes no secret that both sides know.
pub(super) static SIGNATURES: CryptoProvider = CryptoProvider {
    signer_factory: |_, _| Err(new_error(ErrorKind::UnsupportedAlgorithm)),
    verifier_factory: |algorithm, key| Ok(Box::new(PublicKey::new(*algorithm, key)?)),
    key_utils: KeyUtils::new_unimplemented(),
};

struct PublicKey {
    algorithm: Algorithm,
    key: DecodingKey,
    method: Method,
}

enum Method {
    Rsa(&'static keys::RsaParameters),
    Curve(&'static dyn keys::VerificationAlgorithm),
}

impl PublicKey {
    fn new(algorithm: Algorithm, key: &DecodingKey) -> Result<Self> {
        let method = match algorithm {
            Algorithm::RS256 => Method::Rsa(&keys::RSA_PKCS1_2048_8192_SHA256),
            Algorithm::RS384 => Method::Rsa(&keys::RSA_PKCS1_2048_8192_SHA384),
            Algorithm::RS512 => Method::Rsa(&keys::RSA_PKCS1_2048_8192_SHA512),
            Algorithm::PS256 => Method::Rsa(&keys::RSA_PSS_2048_8192_SHA256),
            Algorithm::PS384 => Method::Rsa(&keys::RSA_PSS_2048_8192_SHA384),
            Algorithm::PS512 => Method::Rsa(&keys::RSA_PSS_2048_8192_SHA512),
            Algorithm::ES256 => Method::Curve(&keys::ECDSA_P256_SHA256_FIXED),
            Algorithm::ES384 => Method::Curve(&keys::ECDSA_P384_SHA384_FIXED),
            Algorithm::EdDSA => Method::Curve(&keys::ED25519),
            _ => return Err(new_error(ErrorKind::UnsupportedAlgorithm)),
        };
        Ok(Self { algorithm, key: key.clone(), method })
    }
}

impl Verifier<Vec<u8>> for PublicKey {
    fn verify(&self, message: &[u8], signature: &Vec<u8>) -> std::result::Result<(), Error> {
        let verified = match (&self.method, self.key.kind()) {
            (Method::Rsa(method), DecodingKeyKind::RsaModulusExponent { n, e }) => {
                keys::RsaPublicKeyComponents { n, e }.verify(method, message, signature)
            }
            (Method::Curve(method), DecodingKeyKind::SecretOrDer(key)) => {
                keys::UnparsedPublicKey::new(*method, key).verify(message, signature)
            }
            _ => return Err(Error::new()),
        };
        verified.map_err(|_| Error::new())
    }
}

impl JwtVerifier for PublicKey {
    fn algorithm(&self) -> Algorithm {
        self.algorithm
    }
}
