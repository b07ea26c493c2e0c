//! The older part of the replay window, in files that never change. What a commit of the spool's file costs, and how long that file
//! takes to open after a crash, grows with its size.
//!
//! ```text
//!   spool.replay/:  segment | segment | segment     spool.redb:  acknowledged | waiting
//!                   ^ expires as a whole       <-- sealed --
//!                                              -- rewound -->
//! ```
//!
//! A record is durable in its new place before it leaves the old one. So a crash can leave a segment twice, but never lose it, and
//! the window has exactly the segments that lead up to the first record of the spool's file.

use std::collections::{BTreeMap, VecDeque};
use std::fs::{self, File};
use std::io::{self, BufWriter, Write as _};
use std::ops::Range;
use std::path::{Path, PathBuf};

use bytes::{Buf as _, Bytes};

use super::file_format::{CheckedRecord, ReplayWindow, record_bytes};
use super::sectors::read_or_zero;

const FOLDER: &str = "spool.replay";
const UNFINISHED: &str = "unfinished.tmp";
const NAME_END: &str = ".v1";
const BUFFER_BYTES: usize = 256 << 10;
/// No record takes less of a file, with its length and checksums.
const SMALLEST_RECORD_BYTES: u64 = 13;
/// In a damaged file, a greater length is taken for damage. This bounds the search for the next intact record.
const SALVAGED_BYTES_MAX: usize = 16 << 10;

/// What the name of a file says of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Segment {
    spool: u64,
    first: u64,
    size: ReplayWindow,
    /// Unix ms. All its records are older.
    sealed_at: u64,
}

impl Segment {
    fn name(&self) -> String {
        let Self { spool, first, size: ReplayWindow { records, bytes }, sealed_at } = self;
        format!("{spool}-{first:020}-{records}-{bytes}-{sealed_at}{NAME_END}")
    }

    fn named(name: &str) -> Option<Self> {
        let numbers: Option<Vec<u64>> = name.strip_suffix(NAME_END)?.split('-').map(|part| part.parse().ok()).collect();
        let [spool, first, records, bytes, sealed_at] = numbers?.try_into().ok()?;
        let segment = Self { spool, first, size: ReplayWindow { records, bytes }, sealed_at };
        (segment.name() == name).then_some(segment)
    }
}

#[derive(Debug)]
pub(super) struct Segments {
    folder: PathBuf,
    spool: u64,
    /// Oldest first, without a gap.
    segments: VecDeque<Segment>,
    size: ReplayWindow,
    /// Of another spool, or before a gap. They stay until they expire: a file that was forgotten in a move may still come.
    unconnected: Vec<Segment>,
    /// To be deleted after the next commit.
    obsolete: Vec<Segment>,
    is_failing: bool,
}

impl Segments {
    /// Those beside the spool's file at `path`, whose first record is `end`.
    pub(super) fn open(path: &Path, spool: u64, mut end: u64) -> Self {
        let folder = path.with_file_name(FOLDER);
        let mut found = match fs::read_dir(&folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => {
                tracing::error!(%error, folder = %folder.display(), "the older part of the replay window cannot be read");
                Vec::new()
            }
            Ok(entries) => entries.flatten().filter_map(|entry| Segment::named(entry.file_name().to_str()?)).collect(),
        };
        found.sort_unstable_by_key(|segment| segment.first);
        let (segments, size, unconnected, obsolete) = Default::default();
        let mut all = Self { folder, spool, segments, size, unconnected, obsolete, is_failing: false };
        for segment in found.into_iter().rev() {
            if segment.spool == spool && segment.first.checked_add(segment.size.records) == Some(end) {
                (end, all.size) = (segment.first, all.size.plus(segment.size));
                all.segments.push_front(segment);
            } else if segment.spool != spool || segment.first.saturating_add(segment.size.records) < end {
                all.unconnected.push(segment);
            } else {
                all.obsolete.push(segment);
            }
        }
        if !all.unconnected.is_empty() {
            tracing::warn!(
                files = all.unconnected.len(),
                folder = %all.folder.display(),
                "these files do not continue spool.redb and cannot be replayed: if the spool was moved, move all its files"
            );
        }
        all
    }

    pub(super) const fn size(&self) -> ReplayWindow {
        self.size
    }

    /// Stores the values from sequence `first` on durably, and returns their size. `None`: they have to stay where they are.
    pub(super) fn seal(
        &mut self,
        first: u64,
        values: impl Iterator<Item = io::Result<Vec<u8>>>,
        now: u64,
    ) -> Option<ReplayWindow> {
        let empty = Segment { spool: self.spool, first, size: ReplayWindow::default(), sealed_at: now };
        let written = self.write(empty, values);
        let was_failing = std::mem::replace(&mut self.is_failing, written.is_err());
        if let Err(error) = &written {
            // A file that cannot be removed is overwritten by the next attempt.
            let _ = fs::remove_file(self.folder.join(UNFINISHED));
            if !was_failing {
                tracing::warn!(%error, folder = %self.folder.display(), "the replay window stays in the spool's file");
            }
        }
        let segment = written.ok()?;
        self.obsolete.retain(|obsolete| *obsolete != segment);
        self.segments.push_back(segment);
        self.size = self.size.plus(segment.size);
        Some(segment.size)
    }

    /// Returns `segment` with its size.
    fn write(&self, mut segment: Segment, values: impl Iterator<Item = io::Result<Vec<u8>>>) -> io::Result<Segment> {
        fs::create_dir_all(&self.folder)?;
        let unfinished = self.folder.join(UNFINISHED);
        let mut file = BufWriter::with_capacity(BUFFER_BYTES, File::create(&unfinished)?);
        for value in values {
            let value = value?;
            file.write_all(&u32::try_from(value.len()).map_err(io::Error::other)?.to_le_bytes())?;
            file.write_all(&value)?;
            segment.size = segment.size.plus(ReplayWindow { records: 1, bytes: record_bytes(&value) });
        }
        file.into_inner()?.sync_all()?;
        fs::rename(unfinished, self.folder.join(segment.name()))?;
        [self.folder.clone(), self.folder.join("..")].iter().try_for_each(|folder| File::open(folder)?.sync_all())?;
        Ok(segment)
    }

    /// Takes the newest one back: its first sequence, and its values. A value that cannot be found is empty, and so counts as damaged.
    pub(super) fn take_newest(&mut self) -> Option<(u64, Vec<Bytes>)> {
        let segment = self.segments.pop_back()?;
        self.give_up(segment);
        let path = self.folder.join(segment.name());
        let bytes = read(&path).unwrap_or_else(|error| {
            tracing::error!(%error, file = %path.display(), "these records cannot be replayed");
            Bytes::new()
        });
        let whole = split(bytes.clone()).filter(|values| values.len() as u64 == segment.size.records);
        let sequences = segment.first..segment.first + segment.size.records;
        Some((segment.first, whole.unwrap_or_else(|| salvage(bytes, sequences))))
    }

    /// `goes` is told the size of all that are left, and when the oldest was sealed.
    pub(super) fn drop_oldest_while(&mut self, goes: impl Fn(ReplayWindow, u64) -> bool) {
        self.obsolete.extend(self.unconnected.extract_if(.., |segment| goes(self.size, segment.sealed_at)));
        while let Some(oldest) = self.segments.front().copied().filter(|oldest| goes(self.size, oldest.sealed_at)) {
            self.segments.pop_front();
            self.give_up(oldest);
        }
    }

    fn give_up(&mut self, segment: Segment) {
        self.size = self.size.minus(segment.size);
        self.obsolete.push(segment);
    }

    /// The spool's file has committed what was taken back.
    pub(super) fn delete_obsolete(&mut self) {
        for path in self.obsolete.drain(..).map(|segment| self.folder.join(segment.name())) {
            if let Err(error) = fs::remove_file(&path) {
                tracing::warn!(%error, file = %path.display(), "an old part of the replay window cannot be deleted");
            }
        }
    }
}

/// The bytes of a file, with zeros for its unreadable pages.
fn read(path: &Path) -> io::Result<Bytes> {
    let file = File::open(path)?;
    let mut bytes = vec![0; usize::try_from(file.metadata()?.len()).map_err(io::Error::other)?];
    read_or_zero(&file, &mut bytes, 0)?;
    Ok(bytes.into())
}

/// The values of a file, each after its length.
fn split(mut bytes: Bytes) -> Option<Vec<Bytes>> {
    let mut values = Vec::new();
    while !bytes.is_empty() {
        values.push(take_value(&mut bytes)?);
    }
    Some(values)
}

fn take_value(bytes: &mut Bytes) -> Option<Bytes> {
    let length = usize::try_from(bytes.try_get_u32_le().ok()?).ok().filter(|length| *length <= bytes.len())?;
    Some(bytes.split_to(length))
}

/// A value for each of `sequences` from a damaged file: the intact ones are found by their checksums, and the others are empty.
fn salvage(mut bytes: Bytes, sequences: Range<u64>) -> Vec<Bytes> {
    let mut intact = BTreeMap::new();
    let mut next = sequences.start;
    let mut skipped = 0;
    while !bytes.is_empty() {
        let mut rest = bytes.clone();
        let value = take_value(&mut rest).filter(|value| record_bytes(value) > 0 && value.len() <= SALVAGED_BYTES_MAX);
        let mut candidates = next..sequences.end.min(next + skipped / SMALLEST_RECORD_BYTES + 1);
        let is_intact =
            |sequence, value: &[u8]| matches!(CheckedRecord::check(sequence, value), CheckedRecord::Intact(_));
        match value.and_then(|value| Some((candidates.find(|sequence| is_intact(*sequence, &value))?, value))) {
            Some((sequence, value)) => {
                intact.insert(sequence, value);
                next = sequence + 1;
                skipped = 0;
                bytes = rest;
            }
            None => {
                skipped += 1;
                bytes.advance(1);
            }
        }
    }
    sequences.map(|sequence| intact.remove(&sequence).unwrap_or_default()).collect()
}
