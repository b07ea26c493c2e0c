//! Clears the bits of flags that rows have lost, in a transaction of its own after theirs.
//!
//! It first clears all bits in question, which locks their bitmaps, and only then reads which of them still hold. So it either sees
//! what another writer has set, or that writer waits and sets it afterwards.

use api_messages::peer::SpoolRecord;
use sql::connection::{DatabaseError, Delete, Session, only};

use super::bitmaps::{Bitmaps, DELETE, Summary};
use super::maintenance::archived_before;
use super::{FRAME, IndexedTable, flags_of};
use crate::plant_zone::PlantZone;
use crate::slot_key::SlotKey;

const CLEAR: &str =
    "UPDATE flag_bitmap SET bits = bits & ~CAST(? AS UNSIGNED) WHERE flag = ? AND word = ? AND slot = ? AND kind = ?";
const UNION: &str =
    "SELECT BIT_OR(bits) FROM flag_bitmap FORCE INDEX (PRIMARY) WHERE flag = ? AND word = ? AND slot BETWEEN ? AND ?";

/// For readings of one meter in key order, of which the first of each pair has become the second.
pub async fn clear_lost(session: &mut Session, changes: Vec<[&SpoolRecord; 2]>) -> Result<(), DatabaseError> {
    let lost = changes.iter().filter_map(|[before, after]| {
        let (mut lost, kept) = (flags_of(before), flags_of(after));
        lost.retain(|flag| !kept.contains(flag));
        Some((SlotKey::of(before)?, lost))
    });
    let ends = changes.first().zip(changes.last()).map(|([first, _], [last, _])| [*first, *last]);
    let mut lost = Bitmaps::of(lost);
    // The summary of an archived day cannot be made again.
    if let Some(day) = archived_before(session).await? {
        let (first, _) = PlantZone::utc().bounds(day);
        lost.0.retain(|&(_, _, slot, _), _| slot >= first);
    }
    clear(session, lost, ends).await
}

/// For missed slots that a reading has replaced.
pub async fn clear_frames(session: &mut Session, keys: Vec<SlotKey>) -> Result<(), DatabaseError> {
    let lost = Bitmaps::of(keys.into_iter().map(|key| (key, vec![FRAME])));
    clear(session, lost, None).await
}

/// `readings` are the first and the last of those that the writer may have replaced meanwhile.
async fn clear(session: &mut Session, lost: Bitmaps, readings: Option<[&SpoolRecord; 2]>) -> Result<(), DatabaseError> {
    if lost.0.is_empty() {
        return Ok(());
    }
    session.begin().await?;
    let cleared = clear_and_restore(session, &lost, readings).await;
    match session.end_transaction(cleared).await {
        // A bit too many only costs time.
        Err(DatabaseError::Retry(_)) => Ok(()),
        result => result,
    }
}

async fn clear_and_restore(
    session: &mut Session,
    lost: &Bitmaps,
    readings: Option<[&SpoolRecord; 2]>,
) -> Result<(), DatabaseError> {
    let rows = lost.clone().with_summaries().rows(session);
    let keys = rows.iter().map(|row| row.iter().skip(1).cloned().collect()).collect();
    session.execute_for_each(CLEAR, rows).await?;
    if let Some([first, last]) = readings {
        let values = vec![first.meter.into(), session.moment(first.slot)?, session.moment(last.slot)?];
        let condition = ("meter_id = ? AND slot BETWEEN ? AND ?", values);
        let mut stored = Bitmaps::of_table(session, IndexedTable::Reading, condition).await?;
        stored.0.retain(|key, _| lost.0.contains_key(key));
        stored.set(session).await?;
    }
    for (summary, offset_below) in [(Summary::DAY, 0), (Summary::MONTH, Summary::DAY.offset)] {
        let mut unions = lost.summary(summary);
        for (&(flag, word, last, _), bits) in &mut unions.0 {
            let (below, first) = (flag - summary.offset + offset_below, session.moment(summary.first(last))?);
            let values = vec![below.into(), word.into(), first, session.moment(last)?];
            *bits &= session.select(UNION, values, only).await?.pop().unwrap_or(u64::MAX);
        }
        unions.set(session).await?;
    }
    Delete { condition: " AND bits = 0", ..DELETE }.delete(session, keys).await
}
