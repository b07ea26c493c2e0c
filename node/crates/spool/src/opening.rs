//! Opens the spool, holds it against its high-water mark, and counts what it has lost.
//!
//! ```text
//!   spool.redb                                       what is saved              what is lost
//!   as the mark says                                 all
//!   damaged, unreadable, empty, or an older copy     its intact records         the other records of the mark
//!   missing, or another spool                        the other spool            all records of the mark
//!   damaged, and no mark knows it                    its intact records         an estimate
//! ```
//!
//! A damaged file keeps its name until its loss is in the mark, so a crash may count a loss twice, but never drops it.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use base::config;
use plant_state::spools::SpoolTally;

use super::SpoolError;
use super::mark::{self, Mark, MarkFile};
use super::recovery::{self, DamagedFile};
use super::sectors::has_unreadable_part;
use super::store::{FILE, Store};

/// A spool that is ready for records.
pub(super) struct Opened {
    pub(super) store: Store,
    pub(super) mark: MarkFile,
    /// Records that this start has found lost.
    pub(super) lost: u64,
}

/// Records that are lost.
#[derive(Debug, Default)]
struct Loss {
    records: u64,
    /// How many files are in that number only with an estimate.
    estimates: u64,
}

/// Opens the spool in `dir`. In place of a damaged file a new one is made, with what is intact in the old one.
pub(super) fn open(dir: &Path, config: &config::Spool) -> Result<Opened, SpoolError> {
    let path = dir.join(FILE);
    let of_dir = |error: io::Error| SpoolError::unusable(dir, &error);
    let of_mark = |error: io::Error| SpoolError::unusable(&dir.join(mark::FILE), &error);
    fs::create_dir_all(dir).map_err(of_dir)?;
    let mut mark_file = MarkFile::open(dir).map_err(of_mark)?;
    if mark_file.is_none() && !path.exists() && recovery::damaged_files(dir).map_err(of_dir)?.is_empty() {
        // Before the spool, whose file a crash can leave empty: the mark then says that it held nothing.
        mark_file = Some(MarkFile::create(dir, Mark::default()).map_err(of_mark)?);
    }
    let known = mark_file.as_ref().map(|file| file.mark().clone());
    let mut store = open_or_replace(&path, config, known.as_ref())?;
    File::open(dir).and_then(|dir| dir.sync_all()).map_err(of_dir)?;

    let damaged = recovery::damaged_files(dir).map_err(of_dir)?;
    let former = known.as_ref().filter(|known| known.tally.spool != store.spool_id());
    let loss = recover(&damaged, former, &mut store)?;
    let before = known.unwrap_or_default().tally;
    let tally = SpoolTally {
        mark: before.mark,
        spool: store.spool_id(),
        lost: before.lost.saturating_add(loss.records),
        estimates: before.estimates.saturating_add(loss.estimates),
    };
    let now = Mark { tally, waiting: store.contents().waiting() };
    let mark = match mark_file {
        Some(mut file) => file.save(now).map(|()| file),
        None => MarkFile::create(dir, now),
    };
    let mark = mark.map_err(of_mark)?;
    recovery::keep_as_recovered(dir, &damaged).map_err(of_dir)?;
    Ok(Opened { store, mark, lost: loss.records })
}

/// Opens the file at `path`, or sets it aside and makes a new one.
fn open_or_replace(path: &Path, config: &config::Spool, mark: Option<&Mark>) -> Result<Store, SpoolError> {
    let cause = match Store::open(path, config) {
        // It must not go on under its identity either: the leader would pass over the sequences that it gives again.
        Ok(store) if mark.is_some_and(|mark| is_older_copy(&store, mark)) => {
            "it is an older copy, and lacks records that the node has accepted".into()
        }
        Err(SpoolError::Damaged { cause, .. }) => cause,
        // The error may be that of a write, or a passing one, which is no reason to give up the file.
        Err(SpoolError::Unusable { cause, .. }) if has_unreadable_part(path) => cause,
        opened => return opened,
    };
    tracing::error!(file = %path.display(), %cause, "the spool's file is damaged, and is replaced by a new one");
    recovery::set_aside(path).map_err(|error| SpoolError::unusable(path, &error))?;
    Store::open(path, config)
}

fn is_older_copy(store: &Store, mark: &Mark) -> bool {
    store.spool_id() == mark.tally.spool && store.contents().waiting().end < mark.waiting.end
}

/// Moves the intact records of the `damaged` files into `store`. `former` is the mark, if it is of another spool than `store`.
fn recover(damaged: &[impl AsRef<Path>], former: Option<&Mark>, store: &mut Store) -> Result<Loss, SpoolError> {
    let mut loss = Loss::default();
    let mut lost_by_mark = None;
    for path in damaged.iter().map(AsRef::as_ref) {
        let unusable = |error: io::Error| SpoolError::unusable(path, &error);
        let file = DamagedFile::open(path).map_err(unusable)?;
        let mark = former.filter(|mark| file.may_be_of(mark.tally.spool));
        let recovery::RecoveryResult { recovered, lost } = file.recover(store, mark).map_err(unusable)?;
        tracing::error!(recovered, lost, file = %path.display(), "the intact records of a damaged spool file were recovered");
        if mark.is_some() {
            lost_by_mark = Some(lost_by_mark.map_or(lost, |earlier: u64| earlier.min(lost)));
        } else {
            loss.records += lost;
            loss.estimates += 1;
        }
    }
    loss.records += lost_by_mark.unwrap_or_else(|| former.map_or(0, |mark| count_missing(mark, store.path())));
    Ok(loss)
}

/// Counts and logs the records of a spool of which nothing is left at `path`.
fn count_missing(mark: &Mark, path: &Path) -> u64 {
    let lost = mark.waiting.end.saturating_sub(mark.waiting.start);
    if mark.waiting.end > 1 {
        tracing::error!(lost, file = %path.display(), "the spool's file was deleted or replaced: its records are gone");
    }
    lost
}
