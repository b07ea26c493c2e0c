//! A node's certificate and key, and the authorities that it trusts: on the disk, and in use.
//!
//! ```text
//!   DATA_DIR/certificates/node.pem           the node's certificate, the authority that signed it, the node's key
//!   DATA_DIR/certificates/authorities.pem    the authorities that the cluster trusts
//! ```

use std::fs;
use std::io::Write as _;
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, ServerConfig, SupportedProtocolVersion};

use super::authority::KeyAndCertificate;
use super::certificate::{self, Facts};
use super::{TlsError, provider, read_certificates, trusted};

const DIR: &str = "certificates";
const NODE: &str = "node.pem";
const AUTHORITIES: &str = "authorities.pem";
/// Names the authorities in errors.
const AUTHORITY: &str = "the authority's certificate";
const END_OF_CERTIFICATE: &str = "-----END CERTIFICATE-----";

/// Clones share what is in use.
#[derive(Debug, Clone)]
pub struct Credentials {
    dir: PathBuf,
    present: Arc<RwLock<Arc<Present>>>,
}

/// What new connections use.
#[derive(Debug)]
pub struct Present {
    pub client: Arc<ClientConfig>,
    pub server: Arc<ServerConfig>,
    /// Also with TLS 1.2, and so not for nodes.
    pub for_gateways: Arc<ServerConfig>,
    pub certificate: Facts,
    /// The fingerprint of the authority that signed the certificate.
    pub signed_by: [u8; 32],
    /// Those that are trusted, PEM.
    pub authorities: String,
}

impl Credentials {
    /// Writes the first credentials of a node, or others in their place. `signed_by` is the certificate of the authority that
    /// signed them, `authorities` are those to trust; PEM.
    pub fn write(data_dir: &Path, own: &KeyAndCertificate, signed_by: &str, authorities: &str) -> Result<(), TlsError> {
        let dir = data_dir.join(DIR);
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source| TlsError::File { path, source }
        };
        fs::DirBuilder::new().recursive(true).mode(0o700).create(&dir).map_err(failed(&dir))?;
        // The authorities first: with the old ones the node would refuse its own new certificate.
        write_secret(&dir.join(AUTHORITIES), authorities).map_err(failed(&dir.join(AUTHORITIES)))?;
        let all = [own.certificate.as_str(), signed_by, own.key.0.as_str()].map(str::trim_end).join("\n") + "\n";
        write_secret(&dir.join(NODE), &all).map_err(failed(&dir.join(NODE)))
    }

    pub fn load(data_dir: &Path) -> Result<Self, TlsError> {
        let present = Arc::new(RwLock::new(Arc::new(Present::load(&data_dir.join(DIR))?)));
        Ok(Self { dir: data_dir.to_owned(), present })
    }

    #[cfg(any(test, feature = "testing"))]
    pub fn in_memory(own: &KeyAndCertificate, signed_by: &str, authorities: &str) -> Self {
        let all = [own.certificate.as_str(), signed_by, own.key.0.as_str()].join("\n");
        let present = Present::of("a test", &all, authorities.to_owned()).expect("sound credentials");
        Self { dir: PathBuf::new(), present: Arc::new(RwLock::new(Arc::new(present))) }
    }

    pub fn present(&self) -> Arc<Present> {
        Arc::clone(&self.present.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Writes new credentials, and uses them for new connections. Those that are open stay as they are.
    pub fn replace(&self, own: &KeyAndCertificate, signed_by: &str, authorities: &str) -> Result<(), TlsError> {
        Self::write(&self.dir, own, signed_by, authorities)?;
        let present = Arc::new(Present::load(&self.dir.join(DIR))?);
        *self.present.write().unwrap_or_else(PoisonError::into_inner) = present;
        Ok(())
    }
}

impl Present {
    /// Whether a connection that was accepted with `earlier` would still be: no authority was removed since.
    pub fn trusts_all_of(&self, earlier: &Self) -> bool {
        let mut before = earlier.authorities.split_inclusive(END_OF_CERTIFICATE);
        before.all(|authority| self.authorities.contains(authority.trim()))
    }

    fn load(dir: &Path) -> Result<Self, TlsError> {
        let read = |name: &str| {
            let path = dir.join(name);
            fs::read_to_string(&path).map_err(|source| TlsError::File { path, source })
        };
        let (own, authorities) = (read(NODE)?, read(AUTHORITIES)?);
        Self::of(&dir.join(NODE).display().to_string(), &own, authorities)
    }

    /// `own` is PEM as in the file; `thing` names it in errors.
    fn of(thing: &str, own: &str, authorities: String) -> Result<Self, TlsError> {
        let unusable = |error: &dyn std::fmt::Display| TlsError::unusable(thing, error);
        let chain = read_certificates(thing, own)?;
        let key = PrivateKeyDer::from_pem_slice(own.as_bytes()).map_err(|error| unusable(&error))?;
        let facts = chain.first().and_then(certificate::read).ok_or_else(|| unusable(&"holds no certificate"))?;
        let signed_by = chain.get(1).map(certificate::fingerprint).unwrap_or_default();
        Ok(Self {
            client: client(&authorities, Some((chain.clone(), key.clone_key())))?,
            for_gateways: without_client_certificates(&[&TLS13, &TLS12], chain.clone(), key.clone_key())
                .map_err(|error| unusable(&error))?,
            server: server(&authorities, chain, key).map_err(|error| unusable(&error))?,
            certificate: facts,
            signed_by,
            authorities,
        })
    }
}

type OwnCertificate = (Vec<CertificateDer<'static>>, PrivateKeyDer<'static>);

/// Connections to nodes whose certificates one of `authorities` signed. A console shows no certificate of its own.
pub fn client(authorities: &str, own: Option<OwnCertificate>) -> Result<Arc<ClientConfig>, TlsError> {
    let unusable = |error: rustls::Error| TlsError::unusable("the certificate", error);
    let config = ClientConfig::builder_with_provider(provider()).with_protocol_versions(&[&TLS13]).map_err(unusable)?;
    let config = config.with_root_certificates(trusted(AUTHORITY, authorities)?);
    let mut config = match own {
        Some((chain, key)) => config.with_client_auth_cert(chain, key).map_err(unusable)?,
        None => config.with_no_client_auth(),
    };
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(Arc::new(config))
}

/// Nodes show a certificate, which one of `authorities` has to have signed; people do not.
fn server(
    authorities: &str,
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Arc<ServerConfig>, TlsError> {
    let unusable = |error: &dyn std::fmt::Display| TlsError::unusable("the certificate", error);
    let callers = WebPkiClientVerifier::builder_with_provider(trusted(AUTHORITY, authorities)?, provider());
    let callers = callers.allow_unauthenticated().build().map_err(|error| unusable(&error))?;
    let config = ServerConfig::builder_with_provider(provider()).with_protocol_versions(&[&TLS13]);
    let config = config.map_err(|error| unusable(&error))?.with_client_cert_verifier(callers);
    let mut config = config.with_single_cert(chain, key).map_err(|error| unusable(&error))?;
    config.alpn_protocols = http_versions();
    Ok(Arc::new(config))
}

/// No client of such a server counts as a node.
pub(super) fn without_client_certificates(
    versions: &[&'static SupportedProtocolVersion],
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<Arc<ServerConfig>, rustls::Error> {
    let config = ServerConfig::builder_with_provider(provider()).with_protocol_versions(versions)?;
    let mut config = config.with_no_client_auth().with_single_cert(chain, key)?;
    config.alpn_protocols = http_versions();
    Ok(Arc::new(config))
}

fn http_versions() -> Vec<Vec<u8>> {
    vec![b"h2".to_vec(), b"http/1.1".to_vec()]
}

/// Writes a file that only its owner can read: all of it or nothing.
pub fn write_secret(path: &Path, text: &str) -> std::io::Result<()> {
    let draft = path.with_extension("tmp");
    let mut file = fs::OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&draft)?;
    // One that existed may have been open to others.
    file.set_permissions(std::os::unix::fs::PermissionsExt::from_mode(0o600))?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    fs::rename(&draft, path)?;
    std::path::absolute(path)?.parent().map_or(Ok(()), |dir| fs::File::open(dir)?.sync_all())
}
