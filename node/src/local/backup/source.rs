//! The backup that a command reads: a file, or the newest sound one in a folder.

use std::path::{Path, PathBuf};

use anyhow::Context as _;
use base::config::Config;
use client::Global;
use client::failure::Failure;
use control::backup::file::{self, Verified};
use control::backup::rotation::Name;

use super::key::{KeyFile, Unlocked};

#[derive(Debug, clap::Args)]
pub struct Source {
    /// The backup file, or a folder of automatic backups, of which the newest sound one is taken
    file: PathBuf,
    #[command(flatten)]
    key: KeyFile,
}

impl Source {
    /// Reads all of the backup. `config` is that of a node on this machine.
    pub fn verify(&self, config: Option<&Config>) -> Result<(Unlocked, Verified), Failure> {
        if !self.file.is_dir() {
            return self.verify_file(&self.file, config);
        }
        for file in automatic_backups(&self.file)? {
            match self.verify_file(&file, config) {
                Err(why) if !matches!(why, Failure::Usage(_)) => eprintln!("warning: skipping {why}"),
                verified => return verified,
            }
        }
        let folder = self.file.display();
        Err(Failure::Refused(format!(
            "{folder} has no automatic backup that can be read: name another folder, or a file"
        )))
    }

    /// Fetches the key of the cluster that the user is logged in to, if this machine has none for the backup.
    pub fn borrow_key(&self, config: Option<&Config>, global: &Global) {
        let newest = automatic_backups(&self.file).ok().and_then(|files| files.into_iter().next());
        self.key.borrow_if_needed(newest.as_ref().unwrap_or(&self.file), config, global);
    }

    fn verify_file(&self, path: &Path, config: Option<&Config>) -> Result<(Unlocked, Verified), Failure> {
        let unlocked = self.key.unlock(path, config)?;
        let verified = file::verify(unlocked.open()?).with_context(|| path.display().to_string())?;
        Ok((unlocked, verified))
    }
}

/// Returns those in `dir`, the newest first.
fn automatic_backups(dir: &Path) -> anyhow::Result<Vec<PathBuf>> {
    let files = dir.read_dir().with_context(|| dir.display().to_string())?.flatten();
    let mut names: Vec<Name> = files.filter_map(|file| Name::parse(file.file_name().to_str()?)).collect();
    names.sort();
    let is_one_cluster = names.array_windows().all(|[one, next]| one.cluster == next.cluster);
    anyhow::ensure!(is_one_cluster, "{} has the backups of several clusters: name a file", dir.display());
    Ok(names.iter().rev().map(|name| dir.join(name.to_string())).collect())
}
