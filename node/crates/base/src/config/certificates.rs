//! The CA files and client certificates that lines and outlets name. The cluster keeps each under the key `certificates.PATH`.

use std::path::{Path, PathBuf};

use super::{Config, cache};

pub(super) const SECTION: &str = "certificates";

/// Returns the key under which the cluster keeps the file that is named by `path`.
pub fn certificate_key(path: &Path) -> String {
    format!("{SECTION}.{}", path.display())
}

/// Returns the path in such a key.
pub(super) fn path_in(key: &str) -> Option<&Path> {
    let path = key.strip_prefix(SECTION)?.strip_prefix('.')?;
    (path.starts_with('/') && !path.contains(char::is_control)).then(|| Path::new(path))
}

impl Config {
    /// Returns this node's copy of the cluster's file for `path`, if the cluster has one.
    pub fn certificate_copy(&self, path: &Path) -> Option<PathBuf> {
        let key = certificate_key(path);
        Some(self.sources.folder.join(cache::file_name(&key, self.sources.cluster.0.get(&key)?)))
    }

    /// Returns the file to read where a line or an outlet names `path`: the cluster's, or else this machine's.
    pub fn certificate_file(&self, path: &Path) -> PathBuf {
        self.certificate_copy(path).unwrap_or_else(|| path.to_owned())
    }

    /// Returns the paths for which the cluster has a file.
    pub fn certificate_paths(&self) -> impl Iterator<Item = &Path> {
        self.sources.cluster.0.keys().filter_map(|key| path_in(key))
    }
}
