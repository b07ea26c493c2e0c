//! Who this node is, on disk: `identity.toml` in its data directory, written once by `init` or `join`.
//!
//! ```text
//!   version = 1
//!   cluster_id = "8c0e.."
//!   cluster_name = "north"
//!   node = 3
//!   founder = false
//!   # check 1d2f3a4b          crc32c of all lines before
//! ```

use std::fs::{self, File};
use std::io::Write as _;
use std::path::{Path, PathBuf};

use metering_model::meter::NodeId;
use serde::{Deserialize, Serialize};

use crate::config::ClusterName;

pub const FILE: &str = "identity.toml";
/// The folder in which `hearth convert` prepares the new files. Their identity is the last to leave it.
pub const CONVERTING: &str = "converting";
const VERSION: i64 = 1;
/// Begins the last line, a TOML comment; the crc32c of all lines before follows, in hexadecimal.
const CHECKSUM: &str = "# check ";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Identity {
    /// No other cluster has this id.
    pub cluster_id: String,
    pub cluster_name: String,
    pub node: u64,
    /// This node was the first of the cluster.
    pub founder: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum IdentityError {
    #[error("{path} does not exist: make the first node with `hearth init`, or enter a cluster with `hearth join`")]
    Absent { path: PathBuf },
    #[error(
        "{path} says this is node {node} of cluster {cluster}: choose another data_dir, or remove it if that node is gone for good"
    )]
    Taken { path: PathBuf, node: u64, cluster: String },
    #[error("{path}: {reason}: restore it from a backup, or remove data_dir and join again as a new node")]
    Damaged { path: PathBuf, reason: String },
    /// Another release wrote it.
    #[error("{path} is of version {version}, and this release knows {VERSION}: start the release that wrote it")]
    Version { path: PathBuf, version: i64 },
    #[error(
        "{path} is of release 0.1.0: stop all nodes, then run `hearth convert --config FILE`, which keeps all data (docs/operate/upgrade.md)"
    )]
    Format1 { path: PathBuf, identity: Identity },
    #[error("the conversion of {dir} was interrupted: run `hearth convert` again, as before")]
    Converting { dir: PathBuf },
    #[error("{path}: {source}")]
    Io { path: PathBuf, source: std::io::Error },
}

impl Identity {
    pub const fn node_id(&self) -> NodeId {
        NodeId(self.node)
    }

    pub fn cluster(&self) -> ClusterName {
        ClusterName { id: self.cluster_id.clone(), name: self.cluster_name.clone() }
    }

    pub fn load(dir: &Path) -> Result<Self, IdentityError> {
        let path = dir.join(FILE);
        let text = match fs::read_to_string(&path) {
            Ok(text) => text,
            Err(source) if source.kind() != std::io::ErrorKind::NotFound => {
                return Err(IdentityError::Io { path, source });
            }
            Err(_) if dir.join(CONVERTING).join(FILE).exists() => {
                return Err(IdentityError::Converting { dir: dir.to_owned() });
            }
            Err(_) => return Err(IdentityError::Absent { path }),
        };
        Self::parse(path, &text)
    }

    fn parse(path: PathBuf, text: &str) -> Result<Self, IdentityError> {
        // Format 1 has the same keys, but neither a version nor a checksum.
        if let (false, Ok(identity)) = (text.contains(CHECKSUM), toml::from_str(text)) {
            return Err(IdentityError::Format1 { path, identity });
        }
        let is_whole = text.rsplit_once(CHECKSUM).is_some_and(|(before, check)| check.trim_end() == checksum(before));
        if !is_whole {
            return Err(IdentityError::Damaged { path, reason: "it is not as it was written".to_owned() });
        }
        let parsed = text.parse().and_then(|mut table: toml::Table| match table.remove("version") {
            Some(toml::Value::Integer(version)) if version != VERSION => Ok(Err(version)),
            _ => table.try_into().map(Ok),
        });
        match parsed {
            Ok(Ok(identity)) => Ok(identity),
            Ok(Err(version)) => Err(IdentityError::Version { path, version }),
            Err(error) => Err(IdentityError::Damaged { path, reason: error.message().to_owned() }),
        }
    }

    /// Refuses a data directory that belongs to a node already.
    pub fn refuse_taken(dir: &Path) -> Result<(), IdentityError> {
        match Self::load(dir) {
            Err(IdentityError::Absent { .. }) => Ok(()),
            Err(error) => Err(error),
            Ok(Self { node, cluster_id, .. }) => {
                Err(IdentityError::Taken { path: dir.join(FILE), node, cluster: cluster_id })
            }
        }
    }

    /// Makes `dir` the data directory of this node.
    pub fn create(&self, dir: &Path) -> Result<(), IdentityError> {
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source| IdentityError::Io { path, source }
        };
        fs::create_dir_all(dir).map_err(failed(dir))?;
        Self::refuse_taken(dir)?;
        let text = toml::to_string(self).expect("three words and a number are valid TOML");
        let text = format!("version = {VERSION}\n{text}");
        let text = format!("{text}{CHECKSUM}{}\n", checksum(&text));
        let whole = dir.join(FILE);
        let draft = dir.join(format!("{FILE}.tmp"));
        let written = File::create(&draft).and_then(|mut file| {
            file.write_all(text.as_bytes())?;
            file.sync_all()
        });
        written.map_err(failed(&draft))?;
        fs::rename(&draft, &whole).map_err(failed(&whole))?;
        File::open(dir).and_then(|folder| folder.sync_all()).map_err(failed(dir))
    }
}

fn checksum(text: &str) -> String {
    format!("{:08x}", crc32c::crc32c(text.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn identity() -> Identity {
        Identity { cluster_id: "c1".to_owned(), cluster_name: "north".to_owned(), node: 3, founder: false }
    }

    #[test]
    fn an_identity_that_was_created_is_loaded_again() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        identity().create(dir.path()).expect("created");
        assert_eq!(Identity::load(dir.path()).expect("loaded"), identity());
    }

    #[test]
    fn a_data_directory_never_gets_another_node() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        identity().create(dir.path()).expect("created");
        let other = Identity { node: 4, ..identity() };
        let error = other.create(dir.path()).expect_err("it is taken").to_string();
        assert!(error.contains("node 3 of cluster c1"), "{error}");
        assert_eq!(Identity::load(dir.path()).expect("loaded"), identity());
    }

    #[test]
    fn a_missing_or_damaged_identity_is_named_with_a_remedy() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let absent = Identity::load(dir.path()).expect_err("there is none").to_string();
        assert!(absent.contains("hearth init") && absent.contains("hearth join"), "{absent}");
        fs::write(dir.path().join(FILE), "cluster_id = 7").expect("written");
        let damaged = Identity::load(dir.path()).expect_err("it is damaged").to_string();
        assert!(damaged.contains(FILE) && damaged.contains("join again"), "{damaged}");
    }

    #[test]
    fn a_file_of_a_later_version_is_refused_by_its_number() {
        let text = "version = 2\nnode = 3\n";
        let later = format!("{text}{CHECKSUM}{}\n", checksum(text));
        let error = Identity::parse(PathBuf::from(FILE), &later).expect_err("from the future").to_string();
        assert!(error.contains("is of version 2") && error.contains("start the release"), "{error}");
    }

    #[test]
    fn no_flipped_bit_makes_a_node_take_itself_for_another() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let identity =
            Identity { cluster_id: "c0ffee".to_owned(), cluster_name: "north".to_owned(), node: 1, founder: true };
        identity.create(dir.path()).expect("created");
        let (path, mut refused) = (dir.path().join(FILE), 0);
        let sound = fs::read(&path).expect("written");
        for place in 0..sound.len() * 8 {
            let damaged = sound
                .iter()
                .enumerate()
                .map(|(at, byte)| if at == place / 8 { byte ^ (1 << (place % 8)) } else { *byte });
            fs::write(&path, damaged.collect::<Vec<_>>()).expect("written");
            match Identity::load(dir.path()) {
                Ok(found) => assert_eq!(found, identity, "bit {place}"),
                Err(error) => refused += usize::from(error.to_string().contains(FILE)),
            }
        }
        assert!(refused > sound.len() * 7, "{refused}");
    }
}
