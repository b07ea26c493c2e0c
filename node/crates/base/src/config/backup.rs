//! Settings of automatic backups.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::WrongSetting;
use super::days;
use super::storage::Password;

settings! {
    /// Automatic backups of the whole plant (docs/operate/recovery.md).
    pub struct Backup {
        /// The folder for them, best on another disk. A relative path starts at `node.data_dir`. The nodes of a cluster should share one.
        dir: PathBuf = PathBuf::from("backups"),
        /// The longest time from one backup to the next. A large change brings the next one forward.
        every: Duration as "crate::durations" = days(1),
        /// For how many such periods a backup is kept. 0 turns automatic backups off, which is an alarm unless `external` is set.
        keep: usize = 7,
        /// The database server is backed up by other means. Backups then leave the database out.
        external: bool = false,
        /// A file with a passphrase of your own, which encrypts the backups in place of the recovery key.
        passphrase_file: Option<PathBuf> = None,
    }
    fixed {
        /// From `passphrase_file`.
        passphrase: Password = Password::default(),
    }
}

/// The least time by which a backup may be late.
const LATENESS_MIN: Duration = Duration::from_secs(60);

impl Backup {
    /// The age from which the newest backup is overdue; `None` if the whole plant is backed up by other means.
    pub fn max_age(&self) -> Option<Duration> {
        let is_expected = self.keep > 0 || !self.external;
        is_expected.then(|| self.every.saturating_add((self.every / 2).max(LATENESS_MIN)))
    }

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
