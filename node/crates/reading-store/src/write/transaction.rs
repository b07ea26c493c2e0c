//! Part of a batch in one transaction.
//!
//! ```text
//!   1  readings       as a file where they can meet no other row. Of the others the first one of a slot stays, but
//!                     a polled reading replaces one from the meter's history, and pushed ones follow `pushed_order`
//!   2  missed rows    of slots that have a reading now: looked up by slot, deleted by key
//!   3  missed slots   the first row of a slot stays, but a node's own replaces one of the ledger, and one that keeps
//!                     a telegram replaces one that does not
//!   4  missed rows    of these slots, where a reading was written meanwhile: deleted
//!   5  the feed       gets the keys of the readings
//! ```
//!
//! Readings come before missed slots in every transaction, so that two writers cannot leave both for one slot: an INSERT
//! into `missed` waits for a reading of its slot that is being written, or makes that one wait and is then found by it.
//! The SELECT of step 2 is the first one in the transaction, so that it sees all that was committed until then. It takes no
//! lock.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use meter_protocols::MissReason;
use metering_model::meter::Quality;
use mysql_async::Value;
use plant_state::planted::Bug;
use sql::connection::{
    Cell, DatabaseError, Delete, Insert, OnDuplicate, Session, as_ms, cell, civil_moment, push_literal,
};

use super::load_file::load;
use super::pushed_order;
use super::rows::{MISSED_COLUMNS, READING_COLUMNS, RecordRow};
use crate::slot_key::SlotKey;
use crate::{feed, flagged};

static ASSIGN_OVER_BACKFILLED: LazyLock<String> = LazyLock::new(|| {
    let backfilled = Quality::BACKFILLED.0;
    let condition = format!("reading.quality & {backfilled} AND NOT {{new:quality}} & {backfilled}");
    replace_if(&condition, "reading", READING_COLUMNS, "quality")
});
/// Only pushed readings have the epoch 0. Assignments see each other's results, and the condition compares several columns, so the
/// first assignment notes the decision in the epoch and the last takes it out again.
static ASSIGN_OVER_PUSHED: LazyLock<String> = LazyLock::new(|| {
    const REPLACED: i64 = i64::MAX;
    let decision = format!("epoch = IF(reading.epoch = 0 AND {}, {REPLACED}, reading.epoch)", pushed_order::replaces());
    let assignments = replace_if(&format!("reading.epoch = {REPLACED}"), "reading", READING_COLUMNS, "epoch");
    format!("{decision}, {assignments}")
});
static ASSIGN_OVER_BARE_REASON: LazyLock<String> = LazyLock::new(|| {
    let kept = MissReason::KEPT.map(|reason| format!("'{}'", reason.name())).join(", ");
    replace_if(&format!("missed.reason NOT IN ({kept})"), "missed", MISSED_COLUMNS, "reason")
});
static HEARD_READINGS: LazyLock<Insert> =
    LazyLock::new(|| Insert { on_duplicate: OnDuplicate::Assign(&ASSIGN_OVER_PUSHED), ..*READINGS });
static KEPT_TELEGRAMS: LazyLock<Insert> =
    LazyLock::new(|| Insert { on_duplicate: OnDuplicate::Assign(&ASSIGN_OVER_BARE_REASON), ..MISSED });
static READINGS: LazyLock<Insert> = LazyLock::new(|| Insert {
    table: "reading",
    columns: READING_COLUMNS,
    on_duplicate: OnDuplicate::Assign(&ASSIGN_OVER_BACKFILLED),
});
const MISSED: Insert = Insert {
    table: "missed",
    columns: MISSED_COLUMNS,
    // Node 0 is the ledger. `node_id` is compared by all other assignments, so it has to be the last.
    on_duplicate: OnDuplicate::Assign(
        "reason = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:reason}, missed.reason), \
         detail = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:detail}, missed.detail), \
         attempts = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:attempts}, missed.attempts), \
         at = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:at}, missed.at), \
         line_id = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:line_id}, missed.line_id), \
         epoch = IF(missed.node_id = 0 AND {new:node_id} > 0, {new:epoch}, missed.epoch), \
         node_id = IF(missed.node_id = 0, {new:node_id}, missed.node_id)",
    ),
};
const MISSED_BY_KEY: Delete = Delete { table: "missed", key: &["meter_id", "slot", "kind"], condition: "" };
/// Deletes rows of missed slots only where a reading of the slot exists. The servers would make a join of EXISTS, and might scan.
pub const MISSED_BUT_READ: Delete = Delete {
    condition: " AND (SELECT 1 FROM reading r FORCE INDEX (PRIMARY) \
                WHERE r.meter_id = missed.meter_id AND r.slot = missed.slot AND r.kind = missed.kind) IS NOT NULL",
    ..MISSED_BY_KEY
};
/// The first columns of both tables are their key.
const KEY_COLUMNS: usize = 3;
/// Slots in one query, at most.
const SLOTS_AT_ONCE: usize = 500;

/// Assignments by which a new row replaces the one that is there if `condition` holds. They see each other's results, so the column
/// that it `compares` is the last.
fn replace_if(condition: &str, table: &str, columns: &[&str], compares: &str) -> String {
    let columns = columns.iter().copied().skip(KEY_COLUMNS).filter(|column| *column != compares).chain([compares]);
    let assignments = columns.map(|column| format!("{column} = IF({condition}, {{new:{column}}}, {table}.{column})"));
    assignments.collect::<Vec<_>>().join(", ")
}

/// Commits all of `rows`, which are in key order, or none.
pub async fn commit(session: &mut Session, rows: &[RecordRow<'_>]) -> Result<(), DatabaseError> {
    if rows.is_empty() || (session.insert_method().files && try_commit(session, rows, true).await?) {
        return Ok(());
    }
    try_commit(session, rows, false).await.map(drop)
}

/// Returns whether the rows were committed. Without `by_file` they always are.
async fn try_commit(session: &mut Session, rows: &[RecordRow<'_>], by_file: bool) -> Result<bool, DatabaseError> {
    session.begin().await?;
    let frames = match write_tables(session, rows, by_file).await.transpose() {
        None => return session.roll_back().await.map(|()| false),
        Some(written) => session.end_transaction(written).await?,
    };
    flagged::clear_frames(session, frames).await.map(|()| true)
}

/// Returns the missed slots with a frame that readings have replaced. `None` where a file did more than add rows: then the
/// transaction has to be rolled back.
async fn write_tables(
    session: &mut Session,
    rows: &[RecordRow<'_>],
    by_file: bool,
) -> Result<Option<Vec<SlotKey>>, DatabaseError> {
    let (missed, readings): (Vec<_>, Vec<_>) = rows.iter().partition(|row| row.is_missed);
    let (new, others): (Vec<_>, Vec<_>) = readings.iter().partition(|row| by_file && row.is_new);
    if !load(session, &READINGS, &new).await? {
        return Ok(None);
    }
    let (heard, polled): (Vec<&RecordRow<'_>>, Vec<_>) =
        others.into_iter().partition(|row: &&RecordRow<'_>| row.is_heard());
    READINGS.insert(session, polled).await?;
    HEARD_READINGS.insert(session, heard).await?;
    let but_read = missed_but_read(session, &readings).await?;
    MISSED_BY_KEY.delete(session, key_values(but_read.iter().map(|(key, _)| *key))).await?;
    let keys = key_values(missed.iter().map(|row| row.key));
    let (kept, others): (Vec<_>, Vec<_>) = missed.into_iter().partition(|row| row.keeps_telegram());
    MISSED.insert(session, others).await?;
    KEPT_TELEGRAMS.insert(session, kept).await?;
    MISSED_BUT_READ.delete(session, keys).await?;
    let fed = readings.iter().filter(|row| row.is_new || !Bug::FeedSkipsLate.is_planted());
    feed::append(session, &Vec::from_iter(fed.map(|row| row.key))).await?;
    Ok(Some(but_read.into_iter().filter_map(|(key, has_frame)| has_frame.then_some(key)).collect()))
}

/// The keys of missed rows whose slot has a reading now, among the slots and meters of `readings`, and whether each has a frame.
async fn missed_but_read(
    session: &mut Session,
    readings: &[&RecordRow<'_>],
) -> Result<Vec<(SlotKey, bool)>, DatabaseError> {
    let [Some(first), Some(last)] = [readings.first(), readings.last()] else { return Ok(Vec::new()) };
    let meters = (first.key.meter, last.key.meter);
    let slots: BTreeSet<_> = readings.iter().map(|row| row.key.slot).collect();
    let slots: Vec<_> = slots.into_iter().collect();
    let mut keys = Vec::new();
    for slots in slots.chunks(SLOTS_AT_ONCE) {
        let rows = session.query_text(query_missed_but_read(slots, meters)).await?;
        let key = |row: &_| {
            let key = SlotKey { meter: cell(row, "meter_id")?, slot: cell(row, "slot_ms")?, kind: cell(row, "kind")? };
            Some((key, cell(row, "has_frame")?))
        };
        keys.extend(session.read_all("missed", &rows, key)?);
    }
    Ok(keys)
}

fn query_missed_but_read(slots: &[u64], (first_meter, last_meter): (u64, u64)) -> String {
    let mut list = Vec::new();
    for slot in slots.iter().filter_map(|slot| civil_moment("slot", *slot).ok()) {
        push_literal(&mut list, Cell::Moment(slot));
        list.push(b',');
    }
    list.pop();
    // With the subquery, `by_slot` covers the many rows that have no reading.
    format!(
        "SELECT STRAIGHT_JOIN m.meter_id, {}, m.kind, (SELECT f.raw IS NOT NULL FROM missed f FORCE INDEX (PRIMARY) \
         WHERE f.meter_id = m.meter_id AND f.slot = m.slot AND f.kind = m.kind) AS has_frame \
         FROM missed m FORCE INDEX (by_slot) \
         JOIN reading r ON r.meter_id = m.meter_id AND r.slot = m.slot AND r.kind = m.kind \
         WHERE m.slot IN ({}) AND m.meter_id BETWEEN {first_meter} AND {last_meter}",
        as_ms("m.slot"),
        String::from_utf8_lossy(&list)
    )
}

// The slot of a key that is in a row was a moment before, and is one again.
fn key_values(keys: impl Iterator<Item = SlotKey>) -> Vec<Vec<Value>> {
    keys.filter_map(|key| key.values().ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reading_replaces_every_column_of_a_backfilled_one_but_its_key_and_quality_last() {
        let assigned = ASSIGN_OVER_BACKFILLED.split(" = IF(").filter_map(|part| part.rsplit(", ").next());
        let assigned: Vec<_> = assigned.take(READING_COLUMNS.len() - 3).collect();
        let (last, others) = assigned.split_last().expect("columns");
        assert_eq!((*last, Quality::BACKFILLED.0), ("quality", 4096));
        let wanted: Vec<_> = READING_COLUMNS.iter().skip(3).filter(|column| **column != "quality").copied().collect();
        assert_eq!(others, wanted);
    }
}
