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

use std::collections::VecDeque;
use std::fs::{self, File};
use std::io::{self, BufWriter, Write as _};
use std::path::{Path, PathBuf};

use bytes::{Buf as _, Bytes};

use super::file_format::{ReplayWindow, record_bytes};

const FOLDER: &str = "spool.replay";
const UNFINISHED: &str = "unfinished.tmp";
const NAME_END: &str = ".v1";
const BUFFER_BYTES: usize = 256 << 10;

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
    pub(super) fn open(path: &Path, spool: u64, mut end: u64) -> io::Result<Self> {
        let folder = path.with_file_name(FOLDER);
        let mut found = match fs::read_dir(&folder) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            entries => entries?.flatten().filter_map(|entry| Segment::named(entry.file_name().to_str()?)).collect(),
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
        Ok(all)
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

    /// Takes the newest one back: its first sequence, and its values. Where it cannot be read, the window ends there.
    pub(super) fn take_newest(&mut self) -> Option<(u64, Vec<Bytes>)> {
        let segment = self.segments.pop_back()?;
        self.give_up(segment);
        let path = self.folder.join(segment.name());
        let values = fs::read(&path).and_then(|bytes| {
            let values = split(bytes.into()).filter(|values| values.len() as u64 == segment.size.records);
            values.ok_or_else(|| io::Error::other("its records are not those that its name counts"))
        });
        if let Err(error) = &values {
            tracing::error!(%error, file = %path.display(), "these and older records cannot be replayed");
            self.obsolete.extend(self.segments.drain(..));
            self.size = ReplayWindow::default();
        }
        Some((segment.first, values.ok()?))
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

/// The values of a file, each after its length.
fn split(mut bytes: Bytes) -> Option<Vec<Bytes>> {
    let mut values = Vec::new();
    while !bytes.is_empty() {
        let length = usize::try_from(bytes.try_get_u32_le().ok()?).ok().filter(|length| *length <= bytes.len())?;
        values.push(bytes.split_to(length));
    }
    Some(values)
}
