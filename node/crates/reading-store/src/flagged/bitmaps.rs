//! Rows of `flag_bitmap`, and how they are set.

use std::collections::BTreeMap;

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Delete, Insert, OnDuplicate, Session, as_ms, cell};

use super::{Flag, IndexedTable};
use crate::meter_sets::MeterBits;
use crate::slot_key::SlotKey;

const SET: Insert = Insert {
    table: "flag_bitmap",
    columns: &["bits", "flag", "word", "slot", "kind"],
    on_duplicate: OnDuplicate::Assign("bits = flag_bitmap.bits | {new:bits}"),
};
pub const DELETE: Delete = Delete { table: SET.table, key: &["flag", "word", "slot", "kind"], condition: "" };

/// Bitmaps that are the union of those of a period.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Summary {
    /// Added to the flag.
    pub offset: Flag,
    pub length_ms: u64,
}

impl Summary {
    pub const DAY: Self = Self { offset: 64, length_ms: 86_400_000 };
    pub const MONTH: Self = Self { offset: 128, length_ms: 32 * Self::DAY.length_ms };
    pub const ALL: [Self; 2] = [Self::DAY, Self::MONTH];

    /// The first moment of the period that has this one.
    pub const fn first(self, moment: u64) -> u64 {
        moment - moment % self.length_ms
    }

    /// The slot of its bitmaps, so that they are pruned with the last that they summarise.
    pub const fn last(self, moment: u64) -> u64 {
        self.first(moment).saturating_add(self.length_ms - 1)
    }
}

/// By flag, word, slot and kind. In key order, so that two writers do not deadlock.
#[derive(Debug, Clone, Default)]
pub struct Bitmaps(pub BTreeMap<(Flag, u64, u64, u8), u64>);

impl Bitmaps {
    pub fn of(rows: impl IntoIterator<Item = (SlotKey, Vec<Flag>)>) -> Self {
        let mut bitmaps = Self::default();
        for (SlotKey { meter, slot, kind }, flags) in rows {
            bitmaps.add(flags, MeterBits::single(meter), (slot, kind));
        }
        bitmaps
    }

    /// Of the rows for which the condition holds.
    pub async fn of_table(
        session: &mut Session,
        table: IndexedTable,
        (condition, values): (&str, Vec<Value>),
    ) -> Result<Self, DatabaseError> {
        let quality = if table == IndexedTable::Reading { "quality" } else { "(raw IS NOT NULL)" };
        let sql = format!(
            "SELECT {}, {}, kind, {quality} AS marks FROM {} t FORCE INDEX (PRIMARY) WHERE {condition} AND {quality} <> 0 \
             GROUP BY word, slot, kind, marks",
            MeterBits::columns("t"),
            as_ms("slot"),
            table.name()
        );
        let read =
            |row: &Row| Some((cell(row, "marks")?, MeterBits::of(row)?, cell(row, "slot_ms").zip(cell(row, "kind"))?));
        let mut bitmaps = Self::default();
        for (quality, meters, slot) in session.select(&sql, values, read).await? {
            bitmaps.add(table.flags(quality), meters, slot);
        }
        Ok(bitmaps)
    }

    fn add(&mut self, flags: impl IntoIterator<Item = Flag>, meters: MeterBits, (slot, kind): (u64, u8)) {
        for flag in flags {
            *self.0.entry((flag, meters.word, slot, kind)).or_default() |= meters.bits;
        }
    }

    pub fn summary(&self, summary: Summary) -> Self {
        let mut union = Self::default();
        for (&(flag, word, slot, _), &bits) in &self.0 {
            union.add([flag + summary.offset], MeterBits { word, bits }, (summary.last(slot), 0));
        }
        union
    }

    pub fn with_summaries(mut self) -> Self {
        for mut summary in Summary::ALL.map(|summary| self.summary(summary)) {
            self.0.append(&mut summary.0);
        }
        self
    }

    /// The bits, then the key. An invalid slot is left out: its record becomes no row either.
    pub fn rows(&self, session: &Session) -> Vec<Vec<Value>> {
        let rows = self.0.iter().filter(|(_, bits)| **bits != 0).filter_map(|(&(flag, word, slot, kind), &bits)| {
            Some(vec![bits.into(), flag.into(), word.into(), session.moment(slot).ok()?, kind.into()])
        });
        rows.collect()
    }

    pub async fn set(&self, session: &mut Session) -> Result<(), DatabaseError> {
        let rows = self.rows(session);
        SET.insert(session, rows).await.map(drop)
    }
}
