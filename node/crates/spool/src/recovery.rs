//! What happens to a damaged spool file: it is renamed, and every record in it that is intact goes into a new file.
//!
//! ```text
//!   spool.redb --damaged--> spool-damaged-1.redb --intact records--> new spool.redb
//!                                     `--then--> spool-recovered-1.redb, for people to look at
//! ```
//!
//! The indexes in the file may be what is damaged, so they are not used. The file is read page by page, and every record whose
//! checksum holds and that was not acknowledged is taken. Where the file no longer says what was acknowledged, the database may
//! get some records once more, which changes nothing there.
//!
//! Free pages keep older versions of table `meta`, and the newest version may be the damaged one. So no record is left out for being
//! newer than that table says.

use std::collections::{BTreeMap, HashMap};
use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use base::clock::cluster_now;

use super::file_format::{CheckedRecord, Meta, RecordHead, replacement};
use super::mark::Mark;
use super::sectors::{PAGE, is_unreadable, read_or_zero};
use super::store::{ChangeResult, RecordKind, Store, StoreChange};

const DAMAGED: &str = "spool-damaged-";
const RECOVERED: &str = "spool-recovered-";
/// Recovered files that stay for people to look at.
const RECOVERED_FILES_KEPT: usize = 1;
/// Bytes of a record and its page, at most: `spool.pull_bytes` bounds a record.
const MAX_PAGE: usize = 64 << 20;
const RECORDS_PER_COMMIT: usize = 5_000;
/// Names in table `meta`, at most, also of later versions.
const MAX_NAMES: usize = 32;
/// Damaged records whose slots are marked as missed, at most.
const MAX_MISSED_SLOTS: usize = 100_000;

/// What became of the records in a damaged file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RecoveryResult {
    pub(super) recovered: u64,
    /// Records that were not acknowledged and are not intact. Without the file's mark, this is an estimate.
    pub(super) lost: u64,
}

/// Renames the damaged file at `path`, so that the next start recovers its records.
pub(super) fn set_aside(path: &Path) -> io::Result<()> {
    let free = (1_u32..).map(|number| path.with_file_name(format!("{DAMAGED}{number}.redb"))).find(|to| !to.exists());
    match fs::rename(path, free.unwrap_or_default()) {
        // Another thread of this node was faster.
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        renamed => renamed,
    }
}

/// The files in `dir` that were set aside, oldest first.
pub(super) fn damaged_files(dir: &Path) -> io::Result<Vec<PathBuf>> {
    files_named(dir, DAMAGED)
}

/// Renames the `damaged` files of `dir` once their records are recovered, and deletes older ones.
pub(super) fn keep_as_recovered(dir: &Path, damaged: &[PathBuf]) -> io::Result<()> {
    let old = files_named(dir, RECOVERED).unwrap_or_default();
    let renamed: Vec<_> = damaged.iter().map(|path| recovered_name(path)).collect();
    damaged.iter().zip(&renamed).try_for_each(|(from, to)| fs::rename(from, to))?;
    if !renamed.is_empty() {
        // A file that came back after a power cut would be counted again.
        File::open(dir)?.sync_all()?;
    }
    let all = old.iter().filter(|path| !renamed.contains(path)).chain(&renamed);
    for path in all.rev().skip(RECOVERED_FILES_KEPT) {
        // A file that cannot be removed only takes room.
        let _ = fs::remove_file(path);
    }
    Ok(())
}

/// Files of `dir` whose names begin with `prefix`, oldest first.
fn files_named(dir: &Path, prefix: &str) -> io::Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_name().to_string_lossy().starts_with(prefix) {
            files.push((entry.metadata().and_then(|file| file.modified()).ok(), entry.path()));
        }
    }
    files.sort();
    Ok(files.into_iter().map(|(_, path)| path).collect())
}

fn recovered_name(path: &Path) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy().replace(DAMAGED, RECOVERED);
    path.with_file_name(name)
}

/// What the newest intact versions of table `meta` say. An acknowledgement raises `first` and a rewind lowers it, so versions with
/// the same `next` cannot be put in order.
#[derive(Debug, Clone, Copy, Default)]
struct Backlog {
    spool: u64,
    lowest_first: u64,
    highest_first: u64,
    next: u64,
}

/// A file that was set aside.
pub(super) struct DamagedFile {
    /// `None` if the disk gives nothing of it.
    file: Option<Box<dyn FileExt>>,
    length: u64,
    /// All zero if no version of table `meta` is intact.
    backlog: Backlog,
}

impl DamagedFile {
    pub(super) fn open(path: &Path) -> io::Result<Self> {
        match File::open(path).and_then(|file| Ok((file.metadata()?.len(), file))) {
            Ok((length, file)) => Self::of(Box::new(file), length),
            Err(error) if is_unreadable(&error) => Ok(Self { file: None, length: 0, backlog: Backlog::default() }),
            Err(error) => Err(error),
        }
    }

    pub(super) fn of(file: Box<dyn FileExt>, length: u64) -> io::Result<Self> {
        let damaged = Self { file: Some(file), length, backlog: Backlog::default() };
        let mut newest = Backlog::default();
        damaged.for_each_page(|page| {
            let Some(Meta { spool, first, next, .. }) = meta_of_page(page) else { return Ok(()) };
            if next > newest.next {
                newest = Backlog { spool, lowest_first: first, highest_first: first, next };
            } else if next == newest.next {
                newest.lowest_first = newest.lowest_first.min(first);
                newest.highest_first = newest.highest_first.max(first);
            }
            Ok(())
        })?;
        Ok(Self { backlog: newest, ..damaged })
    }

    /// Whether it is the file of `spool`, or no longer says whose it is.
    pub(super) fn may_be_of(&self, spool: u64) -> bool {
        [0, spool].contains(&self.backlog.spool)
    }

    /// Appends its intact records to `store`. `mark` is its high-water mark, if that is left.
    pub(super) fn recover(&self, store: &mut Store, mark: Option<&Mark>) -> io::Result<RecoveryResult> {
        let mut backlog = self.backlog;
        // The table may be from before a rewind.
        backlog.lowest_first = mark.map_or(backlog.lowest_first, |mark| backlog.lowest_first.min(mark.waiting.start));
        Recovery { store, backlog, found: SequenceSet::default(), seen: None, damaged: BTreeMap::new() }
            .read_file(self, mark)
    }

    fn for_each_page(&self, mut take: impl FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        let Some(file) = &self.file else { return Ok(()) };
        let mut page = Vec::new();
        (0..self.length).step_by(PAGE).try_for_each(|at| {
            read_page(file.as_ref(), at, self.length, &mut page)?;
            take(&page)
        })
    }
}

/// Reads one damaged file.
struct Recovery<'s> {
    store: &'s mut Store,
    backlog: Backlog,
    /// Of the intact records.
    found: SequenceSet,
    /// From the lowest to the highest sequence of the records whose head is intact.
    seen: Option<Range<u64>>,
    damaged: BTreeMap<u64, RecordHead>,
}

impl Recovery<'_> {
    fn read_file(&mut self, file: &DamagedFile, mark: Option<&Mark>) -> io::Result<RecoveryResult> {
        let mut intact = Vec::new();
        let mut recovered = 0;
        file.for_each_page(|page| {
            for (sequence, value) in values_of_page(page) {
                intact.extend(self.new_intact_record(sequence, value));
            }
            if intact.len() >= RECORDS_PER_COMMIT {
                recovered += self.append(&std::mem::take(&mut intact))?;
            }
            Ok(())
        })?;
        recovered += self.append(&intact)?;
        // An old page may have the intact copy of a record that is damaged elsewhere.
        let damaged = std::mem::take(&mut self.damaged).into_iter();
        let damaged = damaged.filter(|(sequence, _)| !self.found.contains(*sequence));
        let missed: Vec<_> = damaged.map(|(_, head)| replacement(Some(head), cluster_now().0).to_vec()).collect();
        self.append(&missed)?;
        let without_room = self.found.count_from(0) - recovered;
        let not_found = match mark {
            // A release without a mark may have written to the file since.
            Some(mark) => self.lacking(mark.waiting.start..mark.waiting.end.max(self.backlog.next)),
            None => self.estimate_lacking(),
        };
        Ok(RecoveryResult { recovered, lost: not_found + without_room })
    }

    /// How many of these records were not found intact.
    fn lacking(&self, Range { start, end }: Range<u64>) -> u64 {
        let found = self.found.count_from(start).saturating_sub(self.found.count_from(end));
        end.saturating_sub(start).saturating_sub(found)
    }

    /// How many records of the backlog were not found intact, as far as the file itself tells.
    fn estimate_lacking(&self) -> u64 {
        let Backlog { highest_first, next, .. } = self.backlog;
        match &self.seen {
            // Table `meta` is outdated. Only the records say where the backlog began and ended, and the last one may be unreadable.
            Some(seen) if seen.end > next => self.lacking(seen.start.max(highest_first)..seen.end) + 1,
            None if next == 0 => 1,
            _ => self.lacking(highest_first..next),
        }
    }

    /// The record, if it is intact, was not acknowledged and was not found before.
    fn new_intact_record(&mut self, sequence: u64, value: &[u8]) -> Option<Vec<u8>> {
        if sequence < self.backlog.lowest_first {
            return None;
        }
        let checked = CheckedRecord::check(sequence, value);
        if checked != CheckedRecord::Damaged(None) {
            let seen = self.seen.get_or_insert(sequence..sequence);
            *seen = seen.start.min(sequence)..seen.end.max(sequence + 1);
        }
        match checked {
            CheckedRecord::Intact(record) => self.found.insert(sequence).then(|| record.to_vec()),
            CheckedRecord::Damaged(Some(head)) if self.damaged.len() < MAX_MISSED_SLOTS => {
                self.damaged.insert(sequence, head);
                None
            }
            CheckedRecord::Damaged(_) => None,
        }
    }

    /// Stores `records` in the new file, as far as there is room; how many that were.
    fn append(&mut self, records: &[Vec<u8>]) -> io::Result<u64> {
        let mut appended = 0;
        for records in records.chunks(RECORDS_PER_COMMIT) {
            let changes = records.iter().map(|record| StoreChange::Append(record, RecordKind::MissedSlot));
            let results = self.store.commit(&changes.collect::<Vec<_>>()).map_err(io::Error::other)?;
            appended += results.iter().filter(|result| matches!(result, ChangeResult::Appended(_))).count() as u64;
        }
        Ok(appended)
    }
}

// A leaf page of redb with n entries. Either keys or values differ in length, and their ends are listed:
//
//   0   1   2        4                      4 + 4n
//   +---+---+--------+----------------------+------+--------+
//   | 1 | . | n, u16 | where each ends, u32 | keys | values |
//   +---+---+--------+----------------------+------+--------+

/// The page at `at`, with the pages behind it that its last record goes on in.
fn read_page(file: &dyn FileExt, at: u64, length: u64, page: &mut Vec<u8>) -> io::Result<()> {
    let rest = usize::try_from(length - at).unwrap_or(usize::MAX);
    page.resize(PAGE.min(rest), 0);
    read_or_zero(file, page, at)?;
    let end = entries(page).checked_sub(1).and_then(|last| end_of(page, last)).unwrap_or(0);
    if end > page.len() && end <= MAX_PAGE.min(rest) {
        page.resize(end, 0);
        read_or_zero(file, page, at)?;
    }
    Ok(())
}

/// The numbers on a page of table `meta`: its keys differ in length, its values do not.
fn meta_of_page(page: &[u8]) -> Option<Meta> {
    let count = Some(entries(page)).filter(|count| (1..=MAX_NAMES).contains(count))?;
    let values = end_of(page, count - 1)?;
    let number = |number: usize| {
        let from = if number == 0 { 4 + 4 * count } else { end_of(page, number - 1)? };
        let name = std::str::from_utf8(page.get(from..end_of(page, number)?)?).ok()?;
        let value = page.get(values.checked_add(8 * number)?..)?.first_chunk()?;
        Some((name.to_owned(), u64::from_le_bytes(*value)))
    };
    Meta::from_numbers(&(0..count).map(number).collect::<Option<Vec<_>>>()?)
}

/// Sequences and values on a page of table `records`: its values differ in length, its keys do not.
fn values_of_page(page: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    let count = entries(page);
    let keys = 4 + 4 * count;
    (0..count).filter_map(move |number| {
        let key = page.get(keys + 8 * number..)?.first_chunk().map(|key| u64::from_le_bytes(*key))?;
        let from = if number == 0 { keys + 8 * count } else { end_of(page, number - 1)? };
        Some((key, page.get(from..end_of(page, number)?)?))
    })
}

fn entries(page: &[u8]) -> usize {
    match page {
        [1, _, low, high, ..] => usize::from(u16::from_le_bytes([*low, *high])),
        _ => 0,
    }
}

/// Where the key or value with this number ends.
fn end_of(page: &[u8], number: usize) -> Option<usize> {
    let end = page.get(4 + 4 * number..)?.first_chunk().map(|end| u32::from_le_bytes(*end))?;
    usize::try_from(end).ok()
}

/// A bit for each sequence: there may be a hundred million.
#[derive(Default)]
struct SequenceSet(HashMap<u64, u64>);

impl SequenceSet {
    /// Whether it is new.
    fn insert(&mut self, sequence: u64) -> bool {
        let (bits, bit) = (self.0.entry(sequence / 64).or_default(), 1 << (sequence % 64));
        let is_new = *bits & bit == 0;
        *bits |= bit;
        is_new
    }

    /// How many are at least `first`.
    fn count_from(&self, first: u64) -> u64 {
        let count = |(word, bits): (&u64, &u64)| {
            let below_first = u32::try_from(first.saturating_sub(word * 64)).unwrap_or(u32::MAX);
            u64::from(bits.checked_shr(below_first).unwrap_or(0).count_ones())
        };
        self.0.iter().map(count).sum()
    }

    fn contains(&self, sequence: u64) -> bool {
        self.0.get(&(sequence / 64)).is_some_and(|bits| bits & (1 << (sequence % 64)) != 0)
    }
}
