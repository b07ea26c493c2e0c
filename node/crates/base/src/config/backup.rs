//! Settings of automatic backups.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::WrongSetting;
use super::days;
use super::storage::Password;

settings! {
    /// Automatic backups of the replicated state, which every node writes (docs/operate/recovery.md).
    pub struct Backup {
        /// The folder for them, best on another disk. A relative path starts at `node.data_dir`. Nodes may share a folder.
        dir: PathBuf = PathBuf::from("backups"),
        /// The time from one backup to the next.
        every: Duration as "humantime_serde" = days(1),
        /// How many of its backups the node keeps; 0 turns automatic backups off.
        keep: usize = 7,
        /// A file with the passphrase that encrypts them. Without one they are not encrypted.
        passphrase_file: Option<PathBuf> = None,
    }
    fixed {
        /// From `passphrase_file`.
        passphrase: Password = Password::default(),
    }
}

impl Backup {
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.every < Duration::from_secs(1) {
            let remedy = "has to be at least 1s; backup.keep = 0 turns backups off";
            return Err(WrongSetting::span("backup.every", self.every, remedy));
        }
        Ok(())
    }

    pub(super) fn read_passphrase(&mut self) -> Result<(), WrongSetting> {
        const KEY: &str = "backup.passphrase_file";
        let Some(path) = &self.passphrase_file else { return Ok(()) };
        self.passphrase = Password::read(KEY, path)?;
        match self.passphrase.get() {
            Some("") => Err(WrongSetting::new(KEY, path.display(), "is empty: write the passphrase into it")),
            _ => Ok(()),
        }
    }
}
