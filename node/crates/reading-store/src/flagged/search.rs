//! Pages through the rows that the index names for one flag, newest first. Moments are Unix ms.

use std::ops::Range;

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use super::{Flag, FlaggedDays};
use crate::growing_spans::SLOT_MS;
use crate::meter_sets::MeterBits;
use crate::slot_key::SlotKey;

/// Keys of a page, at least. A page ends with a whole word, so it must be able to hold that word's rows of all kinds.
const PAGE_MIN: usize = 300;

#[derive(Debug)]
pub struct Candidates {
    flag: Flag,
    wanted: usize,
    /// The beginning of the statement for what is `left`.
    select: String,
    /// Spans, the newest last: the first moment, and the slot and the word before which the next page begins.
    left: Vec<(u64, (u64, u64))>,
    /// Those before what is left. `None` for all meters.
    days: Option<FlaggedDays>,
}

impl Candidates {
    /// `wanted` is how many rows the caller needs.
    pub fn of(flag: Flag, meters: Option<&[u64]>, span: Range<u64>, wanted: usize) -> Self {
        Self {
            flag,
            wanted,
            select: format!(
                "SELECT word, bits, {}, kind FROM flag_bitmap FORCE INDEX (by_slot) WHERE TRUE",
                as_ms("slot")
            ),
            left: Vec::from_iter(meters.is_none().then_some((span.start, (span.end, 0)))),
            days: meters.map(|meters| FlaggedDays::of(vec![flag], meters, span)),
        }
    }

    /// In no order. Empty at the end.
    pub async fn next(&mut self, session: &mut Session) -> Result<Vec<SlotKey>, DatabaseError> {
        let mut keys = Vec::new();
        while keys.len() < self.wanted {
            if let Some((from, cursor)) = self.left.pop() {
                let cursor = self.page(session, (from, cursor), &mut keys).await?;
                self.left.extend(cursor.map(|cursor| (from, cursor)));
            } else if let Some(days) = &mut self.days
                && let Some((day, masks)) = days.next(session).await?
            {
                self.select = masks.select();
                self.left.extend(masks.spans(day, SLOT_MS).into_iter().map(|span| (span.start, (span.end, 0))));
            } else {
                break;
            }
        }
        Ok(keys)
    }

    /// Adds to `keys`, and returns the cursor of the span's next page.
    async fn page(
        &self,
        session: &mut Session,
        (from, mut cursor): (u64, (u64, u64)),
        keys: &mut Vec<SlotKey>,
    ) -> Result<Option<(u64, u64)>, DatabaseError> {
        let (Self { select, flag, .. }, page) = (self, self.wanted.max(PAGE_MIN));
        let sql = format!(
            "{select} AND flag = {flag} AND slot >= ? AND slot <= ? AND (slot, word) < (?, ?) ORDER BY slot DESC, word DESC LIMIT {}",
            page + 1
        );
        let values = vec![session.moment(from)?, session.moment(cursor.0)?, session.moment(cursor.0)?, cursor.1.into()];
        let read = |row: &Row| Some((cell::<u64>(row, "slot_ms")?, MeterBits::of(row)?, cell(row, "kind")?));
        let bitmaps = session.select(&sql, values, read).await?;
        let mut words = bitmaps.chunk_by(|one, next| (one.0, one.1.word) == (next.0, next.1.word));
        let is_cut = bitmaps.len() > page;
        if is_cut {
            // It may lack a kind.
            words.next_back();
        }
        for kinds in words {
            if keys.len() >= page {
                return Ok(Some(cursor));
            }
            for &(slot, meters, kind) in kinds {
                keys.extend(meters.ids().map(|meter| SlotKey { meter, slot, kind }));
                cursor = (slot, meters.word);
            }
        }
        Ok(is_cut.then_some(cursor))
    }
}
