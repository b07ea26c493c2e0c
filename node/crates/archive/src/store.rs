//! The folder or bucket of `archive.url`. A file appears whole or not at all, and is durable once it was put.
//!
//! Nothing is written or deleted without the mark of the cluster: a share that is not mounted looks like an empty archive.

use std::collections::BTreeMap;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::config::{self, ArchivePlace};
use bytes::Bytes;
use futures::TryStreamExt as _;
use object_store::aws::{AmazonS3Builder, Checksum};
use object_store::buffered::BufWriter;
use object_store::client::{HttpClient, HttpConnector};
use object_store::local::LocalFileSystem;
use object_store::path::Path;
use object_store::prefix::PrefixStore;
use object_store::{ClientOptions, GetOptions, ObjectMeta, ObjectStore, ObjectStoreExt as _, RetryConfig};
use tokio::io::AsyncWriteExt as _;

/// The file with the id of the cluster.
const MARK: &str = "hearth-cluster";
/// A person may be waiting for an export, and the leader tries again by itself.
const RETRY_FOR: Duration = Duration::from_secs(10);
const RETRIES: usize = 3;
/// For a file of readings, or a part of an upload.
const REQUEST_LIMIT: Duration = Duration::from_secs(120);
/// The least size of a part of an upload.
const PART_BYTES: u64 = 16 << 20;
/// S3 takes 10,000 parts.
const PARTS_MAX: u64 = 9_000;

/// The entity tag of each file that this process has found damaged in a bucket, by its URL.
static DAMAGED_TAGS: Mutex<BTreeMap<String, String>> = Mutex::new(BTreeMap::new());

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    #[error("archive.url is not set on this node")]
    NotSet,
    #[error("archive {url}: it lacks the file {MARK}, so it may not be mounted")]
    Unmarked { url: String },
    #[error("archive {url}: {cause}")]
    Failed { url: String, cause: String },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListedFile {
    pub bytes: u64,
    /// It changes when the file is written again.
    pub version: String,
}

/// Clones share it.
#[derive(Debug, Clone)]
pub struct Store {
    url: String,
    cluster: String,
    /// `None` for a bucket.
    folder: Option<PathBuf>,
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
    pub fn open(settings: &config::Archive, cluster: &str) -> Result<Self, StoreError> {
        let url = settings.url.clone().unwrap_or_default();
        let (files, folder) = match settings.place().ok_or(StoreError::NotSet)? {
            ArchivePlace::Folder(path) => (folder(path), Some(path.to_owned())),
            ArchivePlace::Bucket { name, prefix } => (bucket(settings, name, prefix), None),
        };
        let files = files.map_err(|cause| StoreError::Failed { url: url.clone(), cause })?;
        Ok(Self { url, cluster: cluster.to_owned(), folder, files })
    }

    pub async fn require_mark(&self) -> Result<(), StoreError> {
        let read = async { self.files.get(&Path::from(MARK)).await?.bytes().await };
        match read.await.as_deref().map(String::from_utf8_lossy) {
            Ok(cluster) if cluster.trim() == self.cluster => Ok(()),
            Ok(other) => Err(self.failed(format!("it belongs to cluster {}", other.trim()))),
            Err(error @ object_store::Error::NotFound { .. }) if error.to_string().contains("NoSuchBucket") => {
                Err(self.failed("there is no such bucket: create it, or correct archive.url"))
            }
            Err(object_store::Error::NotFound { .. }) => Err(StoreError::Unmarked { url: self.url.clone() }),
            Err(error) => Err(self.failed(error)),
        }
    }

    /// Refuses the archive of another cluster.
    pub async fn mark(&self) -> Result<(), StoreError> {
        match self.require_mark().await {
            Err(StoreError::Unmarked { .. }) => self.write(MARK, format!("{}\n", self.cluster).into()).await,
            checked => checked,
        }
    }

    pub async fn put(&self, path: &str, bytes: Bytes) -> Result<(), StoreError> {
        self.require_mark().await?;
        self.write(path, bytes).await
    }

    /// Copies the file `source` in parts, so that its size takes no memory. In a folder, only its owner may read the copy.
    pub async fn upload_private(&self, path: &str, source: &std::path::Path) -> Result<(), StoreError> {
        self.require_mark().await?;
        let unreadable = |error| self.failed(format!("{}: {error}", source.display()));
        let mut file = tokio::fs::File::open(source).await.map_err(unreadable)?;
        let part_bytes = PART_BYTES.max(file.metadata().await.map_err(unreadable)?.len() / PARTS_MAX);
        let capacity = usize::try_from(part_bytes).unwrap_or(usize::MAX);
        let mut upload =
            BufWriter::with_capacity(Arc::clone(&self.files), Path::from(path), capacity).with_max_concurrency(1);
        if let Err(error) = tokio::io::copy(&mut file, &mut upload).await {
            // A bucket keeps the parts otherwise. The first error says more than that of the abort.
            let _ = upload.abort().await;
            return Err(self.failed(error));
        }
        upload.shutdown().await.map_err(|error| self.failed(error))?;
        let restrict = |folder: &PathBuf| std::fs::set_permissions(folder.join(path), Permissions::from_mode(0o600));
        self.folder.as_ref().map_or(Ok(()), restrict).map_err(|error| self.failed(format!("{path}: {error}")))
    }

    async fn write(&self, path: &str, bytes: Bytes) -> Result<(), StoreError> {
        self.files.put(&Path::from(path), bytes.into()).await.map(drop).map_err(|error| self.failed(error))
    }

    pub async fn get(&self, path: &str) -> Result<Bytes, StoreError> {
        let read = async { self.files.get(&Path::from(path)).await?.bytes().await };
        read.await.map_err(|error| self.failed(error))
    }

    /// Reads a file that has to have this checksum. A bucket's damaged file is downloaded again only after it has changed, since the
    /// heat analysis and outlets retry without end.
    pub async fn get_sound(&self, path: &str, crc32c: u32) -> Result<Bytes, StoreError> {
        let key = format!("{}/{path}", self.url);
        let damaged_tags = || DAMAGED_TAGS.lock().unwrap_or_else(PoisonError::into_inner);
        let damaged = || self.failed(format!("{path} is damaged, and has to be restored from a copy"));
        let options = GetOptions { if_none_match: damaged_tags().get(&key).cloned(), ..GetOptions::default() };
        let file = match self.files.get_opts(&Path::from(path), options).await {
            Err(object_store::Error::NotModified { .. }) => return Err(damaged()),
            file => file.map_err(|error| self.failed(error))?,
        };
        let tag = file.meta.e_tag.clone().filter(|_| self.is_bucket());
        let bytes = file.bytes().await.map_err(|error| self.failed(error))?;
        if crc32c::crc32c(&bytes) == crc32c {
            damaged_tags().remove(&key);
            return Ok(bytes);
        }
        damaged_tags().extend(tag.map(|tag| (key, tag)));
        Err(damaged())
    }

    /// A file that is not there is no error.
    pub async fn delete(&self, path: &str) -> Result<(), StoreError> {
        self.require_mark().await?;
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

    /// Each file below `folder`, by its path.
    pub async fn list(&self, folder: &str) -> Result<BTreeMap<String, ListedFile>, StoreError> {
        let listed = |file: ObjectMeta| ListedFile {
            bytes: file.size,
            version: format!("{} {}", file.last_modified, file.e_tag.unwrap_or_default()),
        };
        let files = self.files.list(Some(&Path::from(folder))).map_ok(|file| (file.location.to_string(), listed(file)));
        files.try_collect().await.map_err(|error| self.failed(error))
    }

    pub const fn is_bucket(&self) -> bool {
        self.folder.is_none()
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
        // Some services lack it.
        .with_disable_bulk_delete(true)
        .with_virtual_hosted_style_request(settings.virtual_hosted)
        .with_http_connector(Connector(HttpClient::new(client)));
    if settings.object_lock {
        builder = builder.with_checksum_algorithm(Checksum::SHA256);
    }
    if let Some(endpoint) = &settings.endpoint {
        // The library takes an endpoint as it is.
        let host = if settings.virtual_hosted { format!("://{name}.") } else { "://".to_owned() };
        builder = builder.with_endpoint(endpoint.trim_end_matches('/').replacen("://", &host, 1));
    }
    let files = builder.build().map_err(|error| error.to_string())?;
    Ok(Arc::new(PrefixStore::new(files, prefix)))
}
