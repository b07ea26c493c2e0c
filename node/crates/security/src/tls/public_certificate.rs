//! A certificate of another authority, such as Let's Encrypt, for clients that do not know the cluster's. Nobody is trusted because of it.

use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::Duration;

use api_messages::admin as api;
use base::metrics::Metrics;
use rustls::ServerConfig;
use rustls::client::verify_server_name;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::version::{TLS12, TLS13};
use tokio::task::spawn_blocking;
use x509_parser::extensions::GeneralName;

use super::credentials::without_client_certificates;
use super::{TlsError, read_certificates};

const READ_EVERY: Duration = Duration::from_secs(2);

/// Clones share what is in use.
#[derive(Debug, Clone)]
pub struct PublicCertificate {
    files: Files,
    /// `None` until the files could be used.
    present: Arc<RwLock<Option<Arc<Loaded>>>>,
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
    /// The DNS names that it is for, in lower case.
    names: Vec<String>,
    /// Unix ms.
    begins_at: u64,
    ends_at: u64,
}

impl PublicCertificate {
    /// Without a `key` file, the key is in that of the `certificate`. If they cannot be used, [`Self::follow_files`] reports it.
    pub fn load(certificate: &Path, key: Option<&Path>) -> Self {
        let files = Files { certificate: certificate.to_owned(), key: key.unwrap_or(certificate).to_owned() };
        let public = Self { files, present: Arc::default() };
        if let Err(error) = public.read_files() {
            tracing::warn!(%error, "the public certificate cannot be used: clients are shown the cluster's");
        }
        public
    }

    pub(super) fn present(&self) -> Option<Arc<Loaded>> {
        self.present.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Uses a renewed certificate for new connections. While the files cannot be used, the earlier one stays.
    pub async fn follow_files(self, metrics: Metrics) {
        loop {
            let public = self.clone();
            let error = match spawn_blocking(move || public.read_files()).await {
                Ok(Ok(())) => String::new(),
                Ok(Err(error)) => error.to_string(),
                Err(error) => error.to_string(),
            };
            let (begins_at, ends_at) = self.present().map_or((0, 0), |present| (present.begins_at, present.ends_at));
            metrics.set_public_certificate(api::PublicCertificate { begins_at, ends_at, error });
            tokio::time::sleep(READ_EVERY).await;
        }
    }

    /// Puts the certificate of the files into use, unless it would serve clients worse than the present one.
    fn read_files(&self) -> Result<(), TlsError> {
        let loaded = self.files.load()?;
        let present = self.present();
        if present.as_ref().is_some_and(|present| present.chain == loaded.chain) {
            return Ok(());
        }
        let file = self.files.certificate.display().to_string();
        if let Some(flaw) = loaded.flaw_beside(present.as_deref()) {
            return Err(TlsError::unusable(file, flaw));
        }
        tracing::info!(file, "the public certificate is in use");
        *self.present.write().unwrap_or_else(PoisonError::into_inner) = Some(Arc::new(loaded));
        Ok(())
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
        let (_, first) = first.ok_or_else(|| TlsError::unusable(&name, "its first certificate cannot be read"))?;
        let validity = first.validity().clone();
        let alternatives = first.subject_alternative_name().ok().flatten().map(|it| it.value.general_names.as_slice());
        let names = Vec::from_iter(alternatives.unwrap_or_default().iter().filter_map(|name| match name {
            GeneralName::DNSName(name) => Some(name.to_ascii_lowercase()),
            _ => None,
        }));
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
            names,
            chain,
        })
    }
}

impl Loaded {
    /// Why it is not to take the place of the `present` one.
    fn flaw_beside(&self, present: Option<&Self>) -> Option<String> {
        let now = UnixTime::now().as_secs() * 1_000;
        if now < self.begins_at {
            return Some("its certificate is not valid yet".to_owned());
        }
        let present = present.filter(|present| now < present.ends_at)?;
        if self.ends_at <= now {
            return Some("its certificate has expired".to_owned());
        }
        let is_related = present.names.is_empty() || self.serves_a_name_of(present) || present.serves_a_name_of(self);
        let names = present.names.join(", ");
        (!is_related).then(|| format!("its certificate is not for {names}; if that is meant, restart the node"))
    }

    fn serves_a_name_of(&self, other: &Self) -> bool {
        other.names.iter().any(|name| self.names.contains(name) || self.is_valid_for(name))
    }

    pub(super) fn is_valid_for(&self, name: &str) -> bool {
        let certificate = self.chain.first().and_then(|first| ParsedCertificate::try_from(first).ok());
        let name = ServerName::try_from(name).ok();
        certificate.zip(name).is_some_and(|(certificate, name)| verify_server_name(&certificate, &name).is_ok())
    }
}
