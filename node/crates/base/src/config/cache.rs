//! A node's copy of the cluster's settings, in the folder `settings` of its data directory (docs/develop/formats.md).
//!
//! A file of a setting is named by its content, so whoever still has the former settings never reads a mixture.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use sha2::{Digest as _, Sha256};

use super::{ClusterValues, ConfigError, WrongSetting, certificates};

const FOLDER: &str = "settings";
const VALUES: &str = "cluster.json";
/// How many bytes of a file's digest stand in its name.
const DIGEST_BYTES: usize = 8;

pub(super) fn folder(data_dir: &Path) -> PathBuf {
    data_dir.join(FOLDER)
}

/// Returns `None` if the node has never had the cluster's settings.
pub(super) fn read(data_dir: &Path) -> Result<Option<ClusterValues>, ConfigError> {
    let path = folder(data_dir).join(VALUES);
    let bytes = match fs::read(&path) {
        Ok(bytes) => bytes,
        Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            return Ok(None);
        }
        Err(source) => return Err(ConfigError::Unreadable { path, source }),
    };
    let error = "is damaged: delete it, and the node gets the settings from the cluster again".to_owned();
    let values: BTreeMap<String, String> =
        serde_json::from_slice(&bytes).map_err(|_| ConfigError::Malformed { path, error })?;
    Ok(Some(ClusterValues(values)))
}

/// Keeps `values`, whose files are there already, and deletes the files of earlier ones.
pub(super) fn write(data_dir: &Path, values: &ClusterValues) -> Result<(), WrongSetting> {
    let folder = folder(data_dir);
    let json = serde_json::to_vec(&values.0).expect("texts are JSON");
    let written = write_private(&folder, VALUES, &json).and_then(|()| {
        let kept = Vec::from_iter(values.files().map(|(key, text)| file_name(key, text)).chain([VALUES.to_owned()]));
        for entry in fs::read_dir(&folder)? {
            let entry = entry?;
            if !kept.iter().any(|name| entry.file_name() == name.as_str()) {
                fs::remove_file(entry.path())?;
            }
        }
        Ok(())
    });
    written.map_err(|error| unwritable(&folder, &error))
}

/// Returns the path of the file in `folder` that has the `text` of the setting `key`, and writes it if it is missing.
pub(super) fn file(folder: &Path, key: &str, text: &str) -> Result<PathBuf, WrongSetting> {
    let name = file_name(key, text);
    let path = folder.join(&name);
    if !path.exists() {
        write_private(folder, &name, text.as_bytes()).map_err(|error| unwritable(folder, &error))?;
    }
    Ok(path)
}

pub(super) fn file_name(key: &str, text: &str) -> String {
    let key = certificates::path_in(key).map_or(key, |_| certificates::SECTION);
    format!("{key}.{}", data_encoding::HEXLOWER.encode(Sha256::digest(text).split_at(DIGEST_BYTES).0))
}

fn write_private(folder: &Path, name: &str, bytes: &[u8]) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    let draft = folder.join(format!("{name}.draft"));
    let mut file = fs::OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&draft)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    fs::rename(draft, folder.join(name))
}

fn unwritable(folder: &Path, error: &io::Error) -> WrongSetting {
    WrongSetting::new("node.data_dir", folder.display(), format!("cannot be written: {error}"))
}
