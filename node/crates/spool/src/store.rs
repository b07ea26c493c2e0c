//! The spool's file: one transaction for each batch of changes, and reading records in order.
//!
//! Reading gives every sequence without a gap: a damaged record is given as its replacement, and a missing one is an error.

use std::ops::{ControlFlow, Range};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};

use base::clock::cluster_now;
use base::config;
use bytes::{Bytes, BytesMut};
use plant_state::planted::Bug;
use redb::{Database, DatabaseError, Error, ReadableDatabase, ReadableTable, ReadableTableMetadata};

use super::SpoolError;
use super::capacity::Capacity;
use super::contents::SpoolContents;
use super::error::catch_panic;
use super::file_format::{
    CheckedRecord, META, Meta, RECORDS, Records, VERSION, WINDOW_VERSION, accepted_at, record_bytes, replacement,
    with_checksums,
};
use super::segments::Segments;
use super::window::{RECORDS_PER_STEP, Window};

pub(super) const FILE: &str = "spool.redb";

/// A file up to this length, bytes, is checked as a whole when it is opened: that takes some seconds at most. The records of
/// a longer one, as an outage of days leaves it, are checked when they are read.
const CHECKED_ON_OPEN: u64 = 2 << 30;
/// Records that are read when the file is opened, to see that they can be reached, at most.
const READ_ON_OPEN: u64 = 1_000_000;
/// Bytes of a damaged record that go to the table `rejected`, at most.
const DAMAGED_BYTES: usize = 16 << 10;

/// One change of a batch.
#[derive(Debug)]
pub(super) enum StoreChange<'a> {
    Append(&'a [u8], RecordKind),
    Cursor(CursorChange),
}

impl StoreChange<'_> {
    /// The record that it appends.
    pub(super) const fn record(&self) -> Option<&[u8]> {
        if let Self::Append(record, _) = self { Some(record) } else { None }
    }
}

/// Moves the border between the records that the database has and those that wait for it.
#[derive(Debug, Clone, Copy)]
pub(super) enum CursorChange {
    /// Without `keep` the records are deleted, unless the file has a replay window already.
    Acknowledge { upto: u64, keep: Option<Keep> },
    /// Goes back towards `after` by one step.
    Rewind { after: u64, generation: u64 },
}

/// Asks that acknowledged records stay for the replay window.
#[derive(Debug, Clone, Copy)]
pub struct Keep {
    /// Of the leader's connection to the database.
    pub generation: u64,
    /// The time on which the cluster and the database agree, Unix ms. Without it nothing expires.
    pub agreed_time: Option<u64>,
}

/// Missed slots may use all of `spool.max_bytes`; readings leave them a reserve.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RecordKind {
    Reading,
    MissedSlot,
}

/// What became of one change of a batch that was committed.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ChangeResult {
    Appended(u64),
    CursorMoved,
    Refused(SpoolError),
}

/// The open file.
#[derive(Debug)]
pub(super) struct Store {
    database: Arc<Database>,
    path: PathBuf,
    spool_id: u64,
    capacity: Arc<Capacity>,
    max_bytes: u64,
    window_ms: u64,
    disk_reserve: u64,
    low_disk_min_bytes: u64,
    /// While less than `disk_reserve` is free: what the spool held when it noticed.
    low_disk_bytes: Option<u64>,
    quick_repair_bytes: u64,
    segment_records: u64,
    segments: Segments,
    version: u64,
    /// The last one that the spool was rewound for. What an earlier one acknowledges may be in a database that is gone.
    generation: u64,
    contents: SpoolContents,
}

impl Store {
    /// Opens the file at `path`, or makes it.
    pub(super) fn open(path: &Path, config: &config::Spool) -> Result<Self, SpoolError> {
        let cache = usize::try_from(config.cache_bytes.as_u64()).unwrap_or(usize::MAX);
        let length = std::fs::metadata(path).ok().map(|file| file.len());
        // redb would make a new database of it.
        if length == Some(0) {
            return Err(SpoolError::Damaged { path: path.to_owned(), cause: Arc::from("it is empty") });
        }
        let database = catch_panic(|| {
            match Database::builder()
                .set_cache_size(cache)
                .set_check_integrity_on_open(length <= Some(CHECKED_ON_OPEN))
                .create(path)
            {
                Err(DatabaseError::DatabaseAlreadyOpen) => Ok(None),
                opened => Ok(Some(opened?)),
            }
        });
        let database = database.map_err(|error| SpoolError::of_redb(path, &error))?;
        let database = database.ok_or_else(|| SpoolError::InUse { path: path.to_owned() })?;
        Self::of_database(database, path.to_owned(), config)
    }

    pub(super) fn of_database(database: Database, path: PathBuf, config: &config::Spool) -> Result<Self, SpoolError> {
        let opened = catch_panic(|| read_or_create_meta(&database));
        let (meta, contents) = opened.map_err(|error| SpoolError::of_redb(&path, &error))?;
        if !is_known(meta.version) {
            let cause = format!(
                "version {} is not {VERSION} or {WINDOW_VERSION}: start the release that wrote it",
                meta.version
            );
            return Err(SpoolError::Unusable { path, cause: Arc::from(cause) });
        }
        catch_panic(|| check_readable(&database)).map_err(|error| SpoolError::of_redb(&path, &error))?;
        let first = meta.first.saturating_sub(meta.window.records);
        let segments = Segments::open(&path, meta.spool, first);
        let contents = SpoolContents { sealed: segments.size(), ..contents };
        Ok(Self {
            database: Arc::new(database),
            capacity: Arc::new(Capacity::new(path.clone(), config)),
            path,
            spool_id: meta.spool,
            max_bytes: config.max_bytes.as_u64(),
            window_ms: u64::try_from(config.replay_window.as_millis()).unwrap_or(u64::MAX),
            disk_reserve: config.disk_reserve.as_u64(),
            low_disk_min_bytes: config.low_disk_min_bytes.as_u64(),
            low_disk_bytes: None,
            quick_repair_bytes: config.quick_repair_bytes.as_u64(),
            segment_records: config.segment_records,
            segments,
            version: meta.version,
            generation: 0,
            contents,
        })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    pub(super) const fn spool_id(&self) -> u64 {
        self.spool_id
    }

    pub(super) fn capacity(&self) -> Arc<Capacity> {
        Arc::clone(&self.capacity)
    }

    pub(super) fn database(&self) -> Weak<Database> {
        Arc::downgrade(&self.database)
    }

    pub(super) const fn contents(&self) -> SpoolContents {
        self.contents
    }

    /// Makes `changes` durable together, or none of them. The results are in the same order.
    pub(super) fn commit(&mut self, changes: &[StoreChange<'_>]) -> Result<Vec<ChangeResult>, Error> {
        let mut transaction = self.database.begin_write()?;
        transaction.set_two_phase_commit(true);
        transaction.set_quick_repair(self.contents.bytes + self.contents.window.bytes >= self.quick_repair_bytes);
        if Bug::SpoolNotSynced.is_planted() {
            transaction.set_durability(redb::Durability::None)?;
        }
        let mut after = self.contents;
        let mut results = Vec::with_capacity(changes.len());
        {
            let mut records = transaction.open_table(RECORDS)?;
            for change in changes {
                results.push(self.apply(change, &mut records, &mut after)?);
            }
            if after.window.plus(self.segments.size()).records > 0 {
                let room = if Bug::AckBeforeCommit.is_planted() { 0 } else { self.room().saturating_sub(after.bytes) };
                self.window(&mut records, &mut after).fit(room)?;
            }
            after.sealed = self.segments.size();
            check_no_gaps(&records, &after)?;
            after.oldest_at = oldest_at(&records, &after)?;
            self.meta(&after).save(&mut transaction.open_table(META)?)?;
        }
        if after == self.contents {
            transaction.abort()?;
        } else {
            transaction.commit()?;
        }
        self.contents = after;
        self.segments.delete_obsolete();
        Ok(results)
    }

    const fn meta(&self, contents: &SpoolContents) -> Meta {
        let Range { start: first, end: next } = contents.waiting();
        Meta {
            version: self.version,
            spool: self.spool_id,
            first,
            next,
            bytes: contents.bytes,
            window: contents.window,
        }
    }

    /// Bytes that waiting records and the replay window may take together.
    fn room(&mut self) -> u64 {
        let free = base::disk::free_bytes(&self.path).unwrap_or(u64::MAX);
        let held = self.contents.bytes.saturating_add(self.contents.replayable().bytes);
        // Records and segments go whole, so a limit that followed `held` would fall with each commit.
        self.low_disk_bytes = (free < self.disk_reserve).then(|| self.low_disk_bytes.unwrap_or(held));
        self.low_disk_bytes.map_or(self.max_bytes, |bytes| bytes.max(self.low_disk_min_bytes).min(self.max_bytes))
    }

    fn apply(
        &mut self,
        change: &StoreChange<'_>,
        records: &mut Records<'_>,
        contents: &mut SpoolContents,
    ) -> Result<ChangeResult, Error> {
        match change {
            StoreChange::Append(record, kind) => {
                let limits = self.capacity.limits(&self.contents);
                let max_bytes = match kind {
                    RecordKind::Reading => limits.readings,
                    RecordKind::MissedSlot => limits.all,
                };
                let bytes = contents.bytes.saturating_add(record.len() as u64);
                if bytes > max_bytes {
                    return Ok(ChangeResult::Refused(SpoolError::Full { bytes: contents.bytes, max_bytes }));
                }
                let sequence = contents.last.saturating_add(1);
                records.insert(sequence, with_checksums(sequence, record).as_slice())?;
                let held = contents.records.saturating_add(1);
                *contents = SpoolContents { last: sequence, records: held, bytes, ..*contents };
                Ok(ChangeResult::Appended(sequence))
            }
            StoreChange::Cursor(change) => self.move_cursor(*change, records, contents),
        }
    }

    fn move_cursor(
        &mut self,
        change: CursorChange,
        records: &mut Records<'_>,
        contents: &mut SpoolContents,
    ) -> Result<ChangeResult, Error> {
        let asked = match change {
            CursorChange::Acknowledge { keep, .. } => keep.map_or(0, |keep| keep.generation),
            CursorChange::Rewind { generation, .. } => generation,
        };
        if asked < self.generation {
            return Ok(ChangeResult::Refused(SpoolError::Superseded { asked, own: self.generation }));
        }
        match change {
            CursorChange::Acknowledge { upto, .. } if upto > contents.last => {
                return Ok(ChangeResult::Refused(SpoolError::NeverStored { upto, last: contents.last }));
            }
            CursorChange::Acknowledge { upto, keep: None } if self.version < WINDOW_VERSION => {
                for deleted in records.extract_if(..=upto, |_, _| true)? {
                    contents.bytes = contents.bytes.saturating_sub(record_bytes(deleted?.1.value()));
                    contents.records = contents.records.saturating_sub(1);
                }
            }
            CursorChange::Acknowledge { upto, keep } => {
                self.version = WINDOW_VERSION;
                let (count, bytes) = measure(records, contents.last_acknowledged(), upto)?;
                contents.records = contents.records.saturating_sub(count);
                contents.bytes = contents.bytes.saturating_sub(bytes);
                contents.window.records += count;
                contents.window.bytes += bytes;
                // Only here, so that the window loses nothing by age while the database is away.
                if let Some(now) = keep.and_then(|keep| keep.agreed_time) {
                    let (window_ms, segment_records) = (self.window_ms, self.segment_records);
                    let mut window = self.window(records, contents);
                    window.expire(now, window_ms)?;
                    window.seal(segment_records, now)?;
                }
            }
            CursorChange::Rewind { after, generation } => {
                self.generation = generation;
                let upto = contents.last_acknowledged();
                if after < upto && contents.window.records == 0 {
                    self.window(records, contents).unseal()?;
                }
                let (count, bytes) = measure(records, after.max(upto.saturating_sub(RECORDS_PER_STEP)), upto)?;
                if count > 0 {
                    let waiting_since = if contents.records == 0 { cluster_now().0 } else { contents.oldest_at };
                    contents.rewound_at = contents.rewound_at.max(waiting_since);
                }
                contents.records += count;
                contents.bytes += bytes;
                contents.window.records = contents.window.records.saturating_sub(count);
                contents.window.bytes = contents.window.bytes.saturating_sub(bytes);
            }
        }
        Ok(ChangeResult::CursorMoved)
    }

    const fn window<'a, 't>(
        &'a mut self,
        records: &'a mut Records<'t>,
        contents: &'a mut SpoolContents,
    ) -> Window<'a, 't> {
        Window { records, kept: &mut contents.window, segments: &mut self.segments }
    }
}

const fn is_known(version: u64) -> bool {
    matches!(version, VERSION | WINDOW_VERSION)
}

/// Number and bytes of the records after `after` up to `upto`.
fn measure(records: &Records<'_>, after: u64, upto: u64) -> Result<(u64, u64), Error> {
    let mut rows = records.range(after.min(upto).saturating_add(1)..upto.saturating_add(1))?;
    rows.try_fold((0, 0), |(count, bytes), row| Ok((count + 1, bytes + record_bytes(row?.1.value()))))
}

/// Fails where the table does not begin and end with the records that `contents` counts.
fn check_no_gaps(records: &Records<'_>, contents: &SpoolContents) -> Result<(), Error> {
    let found = (records.first()?.map(|(first, _)| first.value()), records.last()?.map(|(last, _)| last.value()));
    let held = contents.records.saturating_add(contents.window.records);
    let expected = (held > 0).then(|| (contents.last.saturating_sub(held).saturating_add(1), contents.last));
    if records.len()? == held && found == expected.unzip() {
        return Ok(());
    }
    Err(Error::Corrupted(format!("records {found:?} lie where {expected:?} were accepted")))
}

/// When the oldest waiting record was accepted; as before, where that record is damaged.
fn oldest_at(records: &Records<'_>, contents: &SpoolContents) -> Result<u64, Error> {
    let first = contents.last_acknowledged().saturating_add(1);
    Ok(records.get(first)?.map_or(0, |value| accepted_at(first, value.value()).unwrap_or(contents.oldest_at)))
}

/// What the file says of itself. A new file gets its identity here.
fn read_or_create_meta(database: &Database) -> Result<(Meta, SpoolContents), Error> {
    let mut transaction = database.begin_write()?;
    transaction.set_quick_repair(true);
    let opened = {
        let records = transaction.open_table(RECORDS)?;
        let mut table = transaction.open_table(META)?;
        if table.is_empty()? && records.is_empty()? {
            Meta::of_new_file(random_id()?).save(&mut table)?;
        }
        let meta = Meta::load(&table)?;
        let (last, held) = (meta.next.saturating_sub(1), meta.next.saturating_sub(meta.first));
        let mut contents =
            SpoolContents { last, records: held, bytes: meta.bytes, window: meta.window, ..SpoolContents::default() };
        contents.oldest_at = oldest_at(&records, &contents)?;
        if is_known(meta.version) {
            check_no_gaps(&records, &contents)?;
        }
        (meta, contents)
    };
    transaction.commit()?;
    Ok(opened)
}

fn random_id() -> Result<u64, Error> {
    getrandom::u64().map(|random| random.max(1)).map_err(|error| Error::Io(std::io::Error::other(error)))
}

/// One record as it is delivered.
pub(super) struct DeliveredRecord<'v> {
    pub(super) sequence: u64,
    /// Its bytes, or its replacement where it is damaged.
    pub(super) record: &'v [u8],
    /// The bytes that were found in place of a damaged record.
    pub(super) damaged: Option<&'v [u8]>,
}

/// Passes the records after `after` up to `upto` to `take`, in order, until it breaks.
pub(super) fn for_each_record(
    database: &Database,
    after: u64,
    upto: u64,
    mut take: impl FnMut(DeliveredRecord<'_>) -> ControlFlow<()>,
) -> Result<(), Error> {
    let transaction = database.begin_read()?;
    let Meta { first, next, .. } = Meta::load(&transaction.open_table(META)?)?;
    let mut expected = after.saturating_add(1).max(first);
    let end = next.min(upto.saturating_add(1));
    let records = transaction.open_table(RECORDS)?;
    for row in records.range(expected..end.max(expected))? {
        let (sequence, value) = row?;
        let (sequence, value) = (sequence.value(), value.value());
        if sequence != expected {
            return Err(Error::Corrupted(format!("record {sequence} lies where record {expected} was accepted")));
        }
        expected = expected.saturating_add(1);
        let taken = match CheckedRecord::check(sequence, value) {
            CheckedRecord::Intact(record) => take(DeliveredRecord { sequence, record, damaged: None }),
            CheckedRecord::Damaged(head) => {
                let record = replacement(head, cluster_now().0);
                let damaged = value.get(..DAMAGED_BYTES).unwrap_or(value);
                take(DeliveredRecord { sequence, record: &record, damaged: Some(damaged) })
            }
        };
        if taken.is_break() {
            return Ok(());
        }
    }
    if expected < end {
        return Err(Error::Corrupted(format!("record {expected} is gone, and the last one accepted is {}", end - 1)));
    }
    Ok(())
}

/// Fails where one of the first records cannot be reached; what they contain does not matter.
fn check_readable(database: &Database) -> Result<(), Error> {
    let mut left = READ_ON_OPEN;
    for_each_record(database, 0, u64::MAX, |_| {
        left -= 1;
        if left == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })
}

/// Records in the order in which they are delivered, each with its sequence.
#[derive(Debug, Default)]
pub(super) struct ReadRecords {
    pub(super) records: Vec<(u64, Bytes)>,
    /// The bytes that were found in place of damaged records.
    pub(super) damaged: Vec<(u64, Bytes)>,
}

/// Records after sequence `after`, oldest first, within both bounds; but at least one, however large, unless `max_records`
/// is 0.
pub(super) fn read_records(
    database: &Database,
    after: u64,
    max_records: usize,
    max_bytes: u64,
) -> Result<ReadRecords, Error> {
    let (mut lengths, mut all, mut damaged, mut size) = (Vec::new(), BytesMut::new(), Vec::new(), 0_u64);
    if max_records == 0 {
        return Ok(ReadRecords::default());
    }
    for_each_record(database, after, u64::MAX, |DeliveredRecord { sequence, record, damaged: found }| {
        size = size.saturating_add((record.len() + found.map_or(0, <[u8]>::len)) as u64);
        if size > max_bytes && !lengths.is_empty() {
            return ControlFlow::Break(());
        }
        all.extend_from_slice(record);
        lengths.push((sequence, record.len()));
        damaged.extend(found.map(|found| (sequence, Bytes::copy_from_slice(found))));
        if lengths.len() >= max_records { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
    })?;
    // All records share one allocation.
    let mut all = all.freeze();
    let records = lengths.into_iter().map(|(sequence, length)| (sequence, all.split_to(length))).collect();
    Ok(ReadRecords { records, damaged })
}
