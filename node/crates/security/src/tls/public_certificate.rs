//! A certificate of another authority, such as Let's Encrypt, for clients that do not know the cluster's. Nobody is trusted because of it.

use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use base::metrics::Metrics;
use protocol::api::admin as api;
use rustls::ServerConfig;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::server::ParsedCertificate;
use rustls::version::{TLS12, TLS13};
use tokio::task::spawn_blocking;

use super::credentials::without_client_certificates;
use super::{TlsError, read_certificates};

const READ_EVERY: Duration = Duration::from_secs(2);

/// Clones share what is in use.
#[derive(Debug, Clone)]
pub struct PublicCertificate {
    files: Files,
    present: Arc<RwLock<Arc<Loaded>>>,
}

#[derive(Debug, Clone)]
struct Files {
    certificate: PathBuf,
    key: PathBuf,
}

#[derive(Debug)]
pub(super) struct Loaded {
    pub server: Arc<ServerConfig>,
    /// Also with TLS 1.2.
    pub for_gateways: Arc<ServerConfig>,
    chain: Vec<CertificateDer<'static>>,
    /// Unix ms.
    begins_at: u64,
    ends_at: u64,
}

impl PublicCertificate {
    /// Without a `key` file, the key is in that of the `certificate`.
    pub fn load(certificate: &Path, key: Option<&Path>) -> Result<Self, TlsError> {
        let files = Files { certificate: certificate.to_owned(), key: key.unwrap_or(certificate).to_owned() };
        let present = Arc::new(RwLock::new(Arc::new(files.load()?)));
        Ok(Self { files, present })
    }

    pub(super) fn present(&self) -> Arc<Loaded> {
        Arc::clone(&self.present.read().unwrap_or_else(PoisonError::into_inner))
    }

    /// Uses a renewed certificate for new connections. While the files cannot be used, the earlier one stays.
    pub async fn follow_files(self, metrics: Metrics) {
        loop {
            let files = self.files.clone();
            let error = match spawn_blocking(move || files.load()).await {
                Ok(Ok(loaded)) => {
                    self.replace(loaded);
                    String::new()
                }
                Ok(Err(error)) => error.to_string(),
                Err(error) => error.to_string(),
            };
            let present = self.present();
            metrics.set_public_certificate(api::PublicCertificate {
                begins_at: present.begins_at,
                ends_at: present.ends_at,
                error,
            });
            tokio::time::sleep(READ_EVERY).await;
        }
    }

    fn replace(&self, loaded: Loaded) {
        if loaded.chain != self.present().chain {
            tracing::info!(file = %self.files.certificate.display(), "the renewed public certificate is in use");
            *self.present.write().unwrap_or_else(PoisonError::into_inner) = Arc::new(loaded);
        }
    }
}

impl Files {
    fn load(&self) -> Result<Loaded, TlsError> {
        let read = |path: &Path| {
            base::encoding::read_file(path).map_err(|source| TlsError::File { path: path.to_owned(), source })
        };
        let name = self.certificate.display().to_string();
        let chain = read_certificates(&name, &read(&self.certificate)?)?;
        let key = PrivateKeyDer::from_pem_slice(read(&self.key)?.as_bytes());
        let key = key.map_err(|_| {
            TlsError::unusable(self.key.display().to_string(), "holds no private key without a passphrase")
        })?;
        let first = chain.first().and_then(|first| x509_parser::parse_x509_certificate(first).ok());
        let validity = first
            .ok_or_else(|| TlsError::unusable(&name, "its first certificate cannot be read"))?
            .1
            .validity()
            .clone();
        let unix_ms = |time: x509_parser::time::ASN1Time| u64::try_from(time.timestamp()).unwrap_or(0) * 1_000;
        let server = |versions: &[&'static rustls::SupportedProtocolVersion]| {
            let config = without_client_certificates(versions, chain.clone(), key.clone_key());
            config.map_err(|error| {
                TlsError::unusable(
                    &name,
                    format!("its first certificate does not fit the key in {} ({error})", self.key.display()),
                )
            })
        };
        Ok(Loaded {
            server: server(&[&TLS13])?,
            for_gateways: server(&[&TLS13, &TLS12])?,
            begins_at: unix_ms(validity.not_before),
            ends_at: unix_ms(validity.not_after),
            chain,
        })
    }
}

impl Loaded {
    pub(super) fn is_valid_for(&self, name: &str) -> bool {
        let certificate = self.chain.first().and_then(|first| ParsedCertificate::try_from(first).ok());
        let name = ServerName::try_from(name).ok();
        certificate.zip(name).is_some_and(|(certificate, name)| verify_server_name(&certificate, &name).is_ok())
    }
}
