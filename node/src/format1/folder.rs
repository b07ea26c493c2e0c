//! Exchanges the files of a data directory, so that an interruption at any point loses nothing.
//!
//! ```text
//!   1  the new files are made in converting/            interrupted: the old release still starts; begin again
//!   2  the old identity moves to format1/               from here on no release starts; go on with 3
//!   3  old files move to format1/, new ones move in
//!   4  the new identity moves in                        the new release starts
//! ```

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use base::identity::{CONVERTING, FILE as IDENTITY};

/// Where the files of format 1 are kept, within the data directory.
pub const ORIGINAL: &str = "format1";

/// Makes the empty folder for the new files.
pub fn prepare(data_dir: &Path) -> Result<PathBuf> {
    let (new, original) = (data_dir.join(CONVERTING), data_dir.join(ORIGINAL));
    let is_taken = original.read_dir().is_ok_and(|mut files| files.next().is_some());
    ensure!(!is_taken, "{} has the files of an earlier conversion: move it elsewhere", original.display());
    let emptied = if new.exists() { fs::remove_dir_all(&new) } else { Ok(()) };
    let made = emptied.and_then(|()| fs::create_dir(&new)).and_then(|()| fs::create_dir_all(original));
    made.with_context(|| new.display().to_string())?;
    Ok(new)
}

/// Steps 2 to 4, or what is left of them.
pub fn exchange(data_dir: &Path) -> Result<()> {
    for (from, to) in renames(data_dir)? {
        fs::rename(&from, &to).with_context(|| format!("{} cannot be moved to {}", from.display(), to.display()))?;
        for folder in [to.parent(), from.parent()].into_iter().flatten() {
            File::open(folder)?.sync_all()?;
        }
    }
    Ok(fs::remove_dir(data_dir.join(CONVERTING))?)
}

pub(super) fn renames(data_dir: &Path) -> Result<Vec<(PathBuf, PathBuf)>> {
    let (new, original) = (data_dir.join(CONVERTING), data_dir.join(ORIGINAL));
    let mut names = new.read_dir()?.map(|file| Ok(file?.file_name())).collect::<Result<Vec<_>>>()?;
    names.sort_by_key(|name| name != IDENTITY);
    let old = names.iter().map(|name| (data_dir.join(name), original.join(name))).filter(|(file, _)| file.exists());
    Ok(old.chain(names.iter().rev().map(|name| (new.join(name), data_dir.join(name)))).collect())
}
