//! The table `flag_bitmap`: a bitmap index of the readings with each quality flag, and of missed slots with a frame.
//!
//! A bit is set before its row is written, and may stay when the row changes. So the index may name too many rows, but from its
//! first day on never too few.

mod bitmaps;
mod clearing;
mod days;
mod maintenance;
mod search;
pub mod verify;

use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use bitmaps::Bitmaps;
pub use clearing::{clear_frames, clear_lost};
pub use days::FlaggedDays;
pub use maintenance::{ARCHIVE_KEY, archive_summarised_from, forget_old_flags, index_older_flags, rebuild};
use metering_model::meter::Quality;
pub use search::Candidates;
use sql::connection::{DatabaseError, Session};
use sql::schema::progress;

use crate::plant_zone::PlantZone;
use crate::slot_key::SlotKey;

/// The number of a bit of [`Quality`], or one of the following.
type Flag = u8;
const ANY_DOUBT: Flag = 32;
const FRAME: Flag = 33;
const DOUBTS: u32 = !Quality::HARMLESS.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IndexedTable {
    Reading,
    Missed,
}

impl IndexedTable {
    pub const ALL: [Self; 2] = [Self::Reading, Self::Missed];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Reading => "reading",
            Self::Missed => "missed",
        }
    }

    pub fn progress_key(self) -> String {
        format!("{}-flags", self.name())
    }

    /// The moment from which the index names every flagged row, Unix ms.
    pub async fn complete_from(self, session: &mut Session) -> Result<Option<u64>, DatabaseError> {
        Ok(progress(session, &self.progress_key()).await?.map(|first| PlantZone::utc().bounds(first.day).0))
    }

    /// The fewest flags that together have the rows with any of these `marks`.
    pub fn searched_flags(self, Quality(marks): Quality) -> Vec<Flag> {
        let has_all_doubts = marks & DOUBTS == DOUBTS;
        match self {
            Self::Reading if has_all_doubts => bits_of(marks & !DOUBTS).chain([ANY_DOUBT]).collect(),
            Self::Reading => bits_of(marks).collect(),
            Self::Missed => vec![FRAME],
        }
    }

    /// Those under which a row is indexed.
    fn flags(self, quality: u32) -> Vec<Flag> {
        match self {
            Self::Reading => bits_of(quality).chain((quality & DOUBTS != 0).then_some(ANY_DOUBT)).collect(),
            Self::Missed => vec![FRAME],
        }
    }
}

fn bits_of(quality: u32) -> impl Iterator<Item = Flag> {
    (0..ANY_DOUBT).filter(move |bit| (quality >> bit) & 1 != 0)
}

fn flags_of(record: &SpoolRecord) -> Vec<Flag> {
    match &record.content {
        Some(Content::Reading(reading)) if reading.quality != 0 => IndexedTable::Reading.flags(reading.quality),
        Some(Content::Miss(miss)) if !miss.raw.is_empty() => vec![FRAME],
        _ => Vec::new(),
    }
}

/// Comes before `records` are committed.
pub async fn note(session: &mut Session, records: &[&SpoolRecord]) -> Result<(), DatabaseError> {
    let bitmaps = Bitmaps::of(records.iter().filter_map(|record| Some((SlotKey::of(record)?, flags_of(record)))));
    bitmaps.with_summaries().set(session).await
}

/// For readings that the archive has and the database has not seen.
pub async fn note_archived(session: &mut Session, readings: &[archive::Reading]) -> Result<(), DatabaseError> {
    let bitmaps = Bitmaps::of(readings.iter().map(|reading| {
        let (meter, slot, kind) = reading.key();
        (SlotKey { meter, slot, kind }, IndexedTable::Reading.flags(reading.unsigned("quality") as u32))
    }));
    bitmaps.with_summaries().set(session).await
}
