//! The table `flag_bitmap`: a bitmap index of the readings with each quality flag, and of missed slots with a frame.
//!
//! A bit is set before its row is written, and may stay when the row changes. So the index may name too many rows, but from its
//! first day on never too few.

mod maintenance;
pub mod old_keys;
mod search;

use std::collections::BTreeMap;

pub use maintenance::{forget_old_flags, index_older_flags, rebuild};
use mysql_async::Value;
use protocol::api::peer::SpoolRecord;
use protocol::api::peer::spool_record::Content;
use protocol::meter::Quality;
pub use search::Candidates;
use sql::connection::{DatabaseError, Delete, Insert, OnDuplicate, Session, if_table_exists};
use sql::schema::progress;

use crate::meter_sets::MeterBits;
use crate::rollup::PlantZone;

/// The number of a bit of [`Quality`], or one of the following.
type Flag = u8;
const ANY_DOUBT: Flag = 32;
const FRAME: Flag = 33;
const DOUBTS: u32 = !Quality::HARMLESS.0;

const SET: Insert = Insert {
    table: "flag_bitmap",
    columns: &["bits", "flag", "word", "slot", "kind"],
    on_duplicate: OnDuplicate::Assign("bits = flag_bitmap.bits | {new:bits}"),
};
const CLEAR: &str =
    "UPDATE flag_bitmap SET bits = bits & ~CAST(? AS UNSIGNED) WHERE flag = ? AND word = ? AND slot = ? AND kind = ?";
const DELETE: Delete = Delete { table: SET.table, key: &["flag", "word", "slot", "kind"], condition: "" };

#[derive(Debug, Clone, Copy)]
pub struct RowKey {
    pub meter: u64,
    /// Unix ms.
    pub slot: u64,
    pub kind: i32,
}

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

/// In key order, so that two writers do not deadlock.
#[derive(Debug, Default)]
struct Bitmaps(BTreeMap<(Flag, u64, u64, i32), u64>);

impl Bitmaps {
    fn add(&mut self, flags: Vec<Flag>, meters: MeterBits, (slot, kind): (u64, i32)) {
        for flag in flags {
            *self.0.entry((flag, meters.word, slot, kind)).or_default() |= meters.bits;
        }
    }

    /// With the columns of [`SET`]. A record with an invalid key is left out: it becomes no row either.
    fn into_rows(self, session: &Session) -> Vec<Vec<Value>> {
        let rows = self.0.into_iter().filter_map(|((flag, word, slot, kind), bits)| {
            Some(vec![
                bits.into(),
                flag.into(),
                word.into(),
                session.moment(slot).ok()?,
                u8::try_from(kind).ok()?.into(),
            ])
        });
        rows.collect()
    }
}

/// Comes before `records` are committed.
pub async fn note(session: &mut Session, records: &[&SpoolRecord]) -> Result<(), DatabaseError> {
    let mut bitmaps = Bitmaps::default();
    for record in records {
        bitmaps.add(flags_of(record), MeterBits::single(record.meter), (record.slot, record.kind));
    }
    let rows = bitmaps.into_rows(session);
    if if_table_exists(SET.insert(session, rows).await)?.is_none() {
        old_keys::note(session, records).await?;
    }
    Ok(())
}

/// Clears the flags that the first of each pair has lost by becoming the second. No writer may be about to replace these rows.
pub async fn clear_lost(session: &mut Session, changes: Vec<[&SpoolRecord; 2]>) -> Result<(), DatabaseError> {
    let mut bitmaps = Bitmaps::default();
    for [before, after] in changes {
        let (mut lost, kept) = (flags_of(before), flags_of(after));
        lost.retain(|flag| !kept.contains(flag));
        bitmaps.add(lost, MeterBits::single(before.meter), (before.slot, before.kind));
    }
    clear(session, bitmaps).await
}

/// For missed slots that a reading has replaced.
pub async fn clear_frames(session: &mut Session, keys: Vec<RowKey>) -> Result<(), DatabaseError> {
    let mut bitmaps = Bitmaps::default();
    for RowKey { meter, slot, kind } in keys {
        bitmaps.add(vec![FRAME], MeterBits::single(meter), (slot, kind));
    }
    clear(session, bitmaps).await
}

async fn clear(session: &mut Session, bitmaps: Bitmaps) -> Result<(), DatabaseError> {
    let rows = bitmaps.into_rows(session);
    let keys = rows.iter().map(|row| row.iter().skip(1).cloned().collect()).collect();
    if !rows.is_empty() && if_table_exists(session.execute_for_each(CLEAR, rows).await)?.is_some() {
        Delete { condition: " AND bits = 0", ..DELETE }.delete(session, keys).await?;
    }
    Ok(())
}
