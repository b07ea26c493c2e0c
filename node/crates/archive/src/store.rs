//! The folder or bucket of `archive.url`. A file appears whole or not at all, and is durable once it was put.

use std::sync::Arc;
use std::time::Duration;

use base::config::{self, ArchivePlace};
use bytes::Bytes;
use object_store::aws::AmazonS3Builder;
use object_store::client::{HttpClient, HttpConnector};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ClientOptions, ObjectStore, ObjectStoreExt as _, RetryConfig};

/// A person may be waiting for an export, and the leader tries again by itself.
const RETRY_FOR: Duration = Duration::from_secs(10);
const RETRIES: usize = 3;
/// The backup of a million meters has about 100 MB.
const REQUEST_LIMIT: Duration = Duration::from_secs(120);

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    #[error("archive.url is not set on this node")]
    NotSet,
    #[error("archive {url}: {cause}")]
    Failed { url: String, cause: String },
}

/// Clones share it.
#[derive(Debug, Clone)]
pub struct Store {
    url: String,
    files: Arc<dyn ObjectStore>,
}

/// Connections with hearth's own TLS and certificate authorities.
#[derive(Debug)]
struct Connector(HttpClient);

impl HttpConnector for Connector {
    fn connect(&self, _: &ClientOptions) -> object_store::Result<HttpClient> {
        Ok(self.0.clone())
    }
}

impl Store {
    /// A folder has to exist: one that is missing may be a share that is not mounted.
    pub fn open(settings: &config::Archive) -> Result<Self, StoreError> {
        let url = settings.url.clone().unwrap_or_default();
        let files = match settings.place().ok_or(StoreError::NotSet)? {
            ArchivePlace::Folder(path) => folder(path),
            ArchivePlace::Bucket { name, prefix } => bucket(settings, name, prefix),
        };
        let files = files.map_err(|cause| StoreError::Failed { url: url.clone(), cause })?;
        Ok(Self { url, files })
    }

    pub async fn put(&self, path: &str, bytes: Bytes) -> Result<(), StoreError> {
        self.files.put(&Path::from(path), bytes.into()).await.map(drop).map_err(|error| self.failed(error))
    }

    pub async fn get(&self, path: &str) -> Result<Bytes, StoreError> {
        let read = async { self.files.get(&Path::from(path)).await?.bytes().await };
        read.await.map_err(|error| self.failed(error))
    }

    /// A file that is not there is no error.
    pub async fn delete(&self, path: &str) -> Result<(), StoreError> {
        match self.files.delete(&Path::from(path)).await {
            Ok(()) | Err(object_store::Error::NotFound { .. }) => Ok(()),
            Err(error) => Err(self.failed(error)),
        }
    }

    /// The names of the files directly in `folder`.
    pub async fn names(&self, folder: &str) -> Result<Vec<String>, StoreError> {
        let listed = self.files.list_with_delimiter(Some(&Path::from(folder))).await;
        let files = listed.map_err(|error| self.failed(error))?.objects;
        Ok(files.iter().filter_map(|file| Some(file.location.filename()?.to_owned())).collect())
    }

    /// An error about this archive.
    pub fn failed(&self, cause: impl std::fmt::Display) -> StoreError {
        StoreError::Failed { url: self.url.clone(), cause: cause.to_string() }
    }
}

fn folder(path: &std::path::Path) -> Result<Arc<dyn ObjectStore>, String> {
    if !path.is_dir() {
        return Err("there is no such folder: make or mount it".to_owned());
    }
    let files = LocalFileSystem::new_with_prefix(path).map_err(|error| error.to_string())?;
    Ok(Arc::new(files.with_fsync(true)))
}

fn bucket(settings: &config::Archive, name: &str, prefix: &str) -> Result<Arc<dyn ObjectStore>, String> {
    let client = security::http_client::HttpClient::plain(settings.authority_file.as_deref(), REQUEST_LIMIT);
    let client = client.map_err(|error| error.to_string())?;
    let mut builder = AmazonS3Builder::new()
        .with_bucket_name(name)
        .with_region(&settings.region)
        // Always given, so that no metadata service is asked for keys.
        .with_access_key_id(settings.access_key_id.clone().unwrap_or_default())
        .with_secret_access_key(settings.secret_key.get().unwrap_or_default().trim())
        .with_retry(RetryConfig { max_retries: RETRIES, retry_timeout: RETRY_FOR, ..RetryConfig::default() })
        .with_http_connector(Connector(HttpClient::new(client)));
    if let Some(endpoint) = &settings.endpoint {
        builder = builder.with_endpoint(endpoint.trim_end_matches('/'));
    }
    let files = builder.build().map_err(|error| error.to_string())?;
    Ok(Arc::new(PrefixStore::new(files, prefix)))
}
