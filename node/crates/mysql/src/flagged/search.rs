//! Pages through the rows that the index names for one flag, newest first. Moments are Unix ms.

use std::collections::BTreeMap;

use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell, only};

use super::{Flag, RowKey};
use crate::meter_sets::MeterBits;
use crate::read::places::list;

/// Keys of a page, at least. A page ends with a whole word, so it must be able to hold that word's rows of all kinds.
const PAGE_MIN: usize = 300;
/// In the year 9999.
const LAST_MOMENT: u64 = 253_402_000_000_000;

#[derive(Debug)]
pub struct Candidates {
    /// With parameters for the beginning of the search and for the cursor.
    sql: String,
    from: u64,
    /// The slot and the word before which the next page begins. `None`: there is none.
    cursor: Option<(u64, u64)>,
    page: usize,
}

impl Candidates {
    /// `wanted` is how many rows the caller needs.
    pub async fn of(
        session: &mut Session,
        (flag, meters): (Flag, Option<&[u64]>),
        (from, to): (u64, Option<u64>),
        wanted: usize,
    ) -> Result<Self, DatabaseError> {
        let (mut index, mut bits, mut of_meters) = ("by_slot", "bits".to_owned(), String::new());
        let to = to.unwrap_or(LAST_MOMENT);
        let mut has_any = from < to;
        if let Some((words, masks)) = meters.filter(|_| has_any).map(masks_of) {
            let in_plant = count(session, flag, (from, to), words.len()).await?;
            has_any = in_plant > 0;
            // A rare flag has fewer bitmaps than the server would plan ranges. `+ 0` keeps it from planning them.
            let word;
            (index, word) = if in_plant < words.len() { ("by_slot", "word + 0") } else { ("PRIMARY", "word") };
            let words = list(&words);
            // INTERVAL is a binary search.
            bits = format!("bits & CAST(ELT(INTERVAL(word, {words}), {}) AS UNSIGNED)", list(&masks));
            of_meters = format!(" AND {word} IN ({words}) AND {bits} <> 0");
        }
        let page = wanted.max(PAGE_MIN);
        let sql = format!(
            "SELECT word, {bits}, {}, kind FROM flag_bitmap FORCE INDEX ({index}) WHERE flag = {flag}{of_meters} \
             AND slot >= ? AND slot <= ? AND (slot, word) < (?, ?) ORDER BY slot DESC, word DESC LIMIT {}",
            as_ms("slot"),
            page + 1
        );
        Ok(Self { sql, from, cursor: has_any.then_some((to, 0)), page })
    }

    /// In no order within the page. Empty at the end.
    pub async fn next(&mut self, session: &mut Session) -> Result<Vec<RowKey>, DatabaseError> {
        let mut keys = Vec::new();
        let Some((slot, word)) = self.cursor.take() else { return Ok(keys) };
        let values = vec![session.moment(self.from)?, session.moment(slot)?, session.moment(slot)?, word.into()];
        let read = |row: &Row| Some((cell::<u64>(row, "slot_ms")?, MeterBits::of(row)?, cell(row, "kind")?));
        let bitmaps = session.select(&self.sql, values, read).await?;
        let mut words = bitmaps.chunk_by(|one, next| (one.0, one.1.word) == (next.0, next.1.word));
        let is_cut = bitmaps.len() > self.page;
        if is_cut {
            // It may lack a kind.
            words.next_back();
        }
        for kinds in words {
            if keys.len() >= self.page {
                return Ok(keys);
            }
            for &(slot, meters, kind) in kinds {
                keys.extend(meters.ids().map(|meter| RowKey { meter, slot, kind }));
                self.cursor = Some((slot, meters.word));
            }
        }
        self.cursor = self.cursor.filter(|_| is_cut);
        Ok(keys)
    }
}

/// The bitmaps of all meters in this time, up to `most`.
async fn count(session: &mut Session, flag: Flag, (from, to): (u64, u64), most: usize) -> Result<usize, DatabaseError> {
    let sql = "SELECT COUNT(*) FROM (SELECT 1 FROM flag_bitmap FORCE INDEX (by_slot) WHERE flag = ? AND slot >= ? AND slot < ? LIMIT ?) b";
    let values = vec![flag.into(), session.moment(from)?, session.moment(to)?, most.into()];
    Ok(session.select(sql, values, only).await?.pop().unwrap_or(most))
}

/// The words of these meters in order, and their bits in each.
fn masks_of(meters: &[u64]) -> (Vec<u64>, Vec<u64>) {
    let mut masks = BTreeMap::<u64, u64>::new();
    for MeterBits { word, bits } in meters.iter().copied().map(MeterBits::single) {
        *masks.entry(word).or_default() |= bits;
    }
    masks.into_iter().unzip()
}
