//! Closing slots: those that are over, and that nobody accounted for, get a row in `missed`; then the horizon moves
//! past them.
//!
//! ```text
//!   horizon     next slots' ends        limit
//!   ---|---------------|-----------------|-->      1  due, over by then, neither read nor missed: missed from now on
//!      `------------------> one transaction        2  where a reading was written meanwhile: the missed row is deleted
//!                                                  3  the horizon moves
//! ```

use mysql_async::{Row, Value};
use raft_store::planted::Bug;

use super::{Ledger, LedgerError};
use crate::connection::{Insert, OnDuplicate, cell, if_table_exists, millis};
use crate::write::MISSED_BUT_READ;

/// How far a sweep may go. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SweepLimits {
    /// Slots that were over by then may be closed.
    pub limit: u64,
    /// When each node was last heard whose spool nobody waits for any longer.
    pub lost: Vec<u64>,
    /// How long after the end of a slot its record may arrive, ms.
    pub grace: u64,
    /// Slots that began before this moment had their outcome in a database that has lost it since.
    pub rolled_back: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SweepResult {
    /// Where the horizon is now, Unix ms.
    pub horizon: u64,
    /// Slots that are missed from now on: meter, and when the slot began, Unix ms.
    pub missed: Vec<(u64, u64)>,
}

/// Their node is 0: no node missed them.
const MISSED: Insert = Insert {
    table: "missed",
    columns: &["meter_id", "slot", "kind", "reason", "detail", "attempts", "at", "node_id", "line_id", "epoch"],
    on_duplicate: OnDuplicate::Keep,
};

/// How far a sweep came that takes several transactions: behind this horizon it looked at the meters before this one.
#[derive(Clone, Copy, Default)]
struct SweepPosition {
    horizon: u64,
    meter: u64,
}

#[derive(Default)]
struct PartResult {
    horizon: u64,
    missed: Vec<(u64, u64)>,
    /// Where the next transaction goes on; `None` once the horizon was moved.
    next: Option<SweepPosition>,
}

impl Ledger {
    /// Closes the slots that end at the next few moments within `limits`, and moves the horizon past them.
    pub async fn sweep(&mut self, known: u64, limits: &SweepLimits) -> Result<SweepResult, LedgerError> {
        let (mut result, mut next) = (SweepResult::default(), Some(SweepPosition::default()));
        while let Some(position) = next {
            self.session.begin().await?;
            let part = self.sweep_part(known, limits, position).await;
            let part = self.session.end_transaction(part).await?;
            result.horizon = part.horizon;
            result.missed.extend(part.missed);
            next = part.next;
        }
        Ok(result)
    }

    async fn sweep_part(
        &mut self,
        known: u64,
        limits: &SweepLimits,
        position: SweepPosition,
    ) -> Result<PartResult, LedgerError> {
        let horizon = self.lock(known).await?.horizon;
        if limits.limit <= horizon {
            return Ok(PartResult { horizon, ..PartResult::default() });
        }
        // Where another leader moved the horizon meanwhile, no meter was looked at yet behind it.
        let first_meter = if position.horizon == horizon { position.meter } else { 0 };
        let next_horizon = self.next_horizon(horizon, limits.limit).await?;
        let unaccounted = self.unaccounted_slots(horizon, next_horizon, first_meter).await?;
        self.insert_missed(&unaccounted, limits).await?;
        let missed = unaccounted.iter().filter_map(|row| Some((cell(row, 0)?, cell(row, 3)?))).collect();
        if unaccounted.len() >= self.settings.batch_rows {
            let meter = unaccounted.last().and_then(|row| cell(row, 0)).unwrap_or_default();
            return Ok(PartResult { horizon, missed, next: Some(SweepPosition { horizon, meter }) });
        }
        let to = self.session.moment(next_horizon)?;
        self.session.execute_with("UPDATE ledger_horizon SET horizon = ? WHERE id = 1", vec![to]).await?;
        Ok(PartResult { horizon: next_horizon, missed, next: None })
    }

    /// The last of the next few moments at which slots end; `limit` where none does before it.
    async fn next_horizon(&mut self, horizon: u64, limit: u64) -> Result<u64, LedgerError> {
        let sql = format!(
            "SELECT MAX(t.ends_ms) FROM (SELECT {} AS ends_ms FROM schedule_slot s \
             WHERE s.ends > ? AND s.ends <= ? ORDER BY s.ends LIMIT {}) t",
            millis("s.ends"),
            self.settings.moments_per_sweep
        );
        let span = vec![self.session.moment(horizon)?, self.session.moment(limit)?];
        let rows = self.session.query(&sql, span).await?;
        Ok(rows.first().and_then(|row| cell::<Option<u64>>(row, 0)).flatten().unwrap_or(limit))
    }

    /// Slots that ended after `from` and by `to`, were due, and have neither a reading nor a missed row. The query goes
    /// from the slots to the meters that were due then, and only looks up what is there.
    async fn unaccounted_slots(&mut self, from: u64, to: u64, first_meter: u64) -> Result<Vec<Row>, LedgerError> {
        let sql = format!(
            "SELECT STRAIGHT_JOIN d.meter_id, s.slot, d.line_id, {}, {}, {} \
             FROM schedule_slot s \
             JOIN duty d ON d.schedule_id = s.schedule_id AND d.due_from <= s.slot \
               AND (d.due_until IS NULL OR s.slot < d.due_until) \
             LEFT JOIN reading r ON r.meter_id = d.meter_id AND r.slot = s.slot AND r.kind = 1 \
             LEFT JOIN missed x ON x.meter_id = d.meter_id AND x.slot = s.slot AND x.kind = 1 \
             WHERE s.ends > ? AND s.ends <= ? AND r.meter_id IS NULL AND x.meter_id IS NULL AND d.meter_id >= ? \
             ORDER BY d.meter_id, s.slot LIMIT {}",
            millis("s.slot"),
            millis("s.ends"),
            millis("d.due_until"),
            self.settings.batch_rows
        );
        let values = vec![self.session.moment(from)?, self.session.moment(to)?, first_meter.into()];
        Ok(self.session.query(&sql, values).await?)
    }

    async fn insert_missed(&mut self, unaccounted: &[Row], limits: &SweepLimits) -> Result<(), LedgerError> {
        if unaccounted.is_empty() || Bug::MissedNotRecorded.is_planted() {
            return Ok(());
        }
        let now = self.session.moment(base::clock::cluster_now().0)?;
        let rows: Option<Vec<_>> = unaccounted.iter().map(|row| missed_row(row, limits, &now)).collect();
        let rows = rows.ok_or_else(|| self.unexpected("schedule_slot"))?;
        let keys = rows.iter().map(|row| row.iter().take(3).cloned().collect()).collect();
        MISSED.insert(&mut self.session, rows).await?;
        // A reading may have been committed since the slots were looked at.
        Ok(MISSED_BUT_READ.delete(&mut self.session, keys).await?)
    }

    /// How many due slots that ended after `from` and by `to`, Unix ms, have neither a reading nor a missed row.
    pub async fn count_unaccounted(&mut self, from: u64, to: u64) -> Result<u64, LedgerError> {
        let sql = "SELECT COUNT(*) FROM slot_ledger WHERE outcome = 'unaccounted' AND ends > ? AND ends <= ?";
        let span = vec![self.session.moment(from)?, self.session.moment(to)?];
        let rows = self.session.query(sql, span).await?;
        rows.first().and_then(|row| cell(row, 0)).ok_or_else(|| self.unexpected("slot_ledger").into())
    }

    /// Deletes some of the slots and duties that were over before `before`, Unix ms, and of the days whose readings
    /// were dropped. Returns where the ledger begins.
    pub async fn prune(&mut self, known: u64, before: u64) -> Result<u64, LedgerError> {
        let before = before.max(self.first_day().await?);
        let (moment, limit) = (self.session.moment(before)?, self.settings.slots_per_look);
        let statements = [
            "UPDATE ledger_horizon SET begins = GREATEST(begins, ?) WHERE id = 1".to_owned(),
            format!("DELETE FROM schedule_slot WHERE slot < ? LIMIT {limit}"),
            format!("DELETE FROM duty WHERE due_until < ? LIMIT {limit}"),
        ];
        self.session.begin().await?;
        let pruned = async {
            let state = self.lock(known).await?;
            // Slots that are not closed yet stay.
            if before < state.horizon {
                for sql in statements {
                    self.session.execute_with(&sql, vec![moment.clone()]).await?;
                }
            }
            Ok(state.begins)
        };
        let pruned: Result<u64, LedgerError> = pruned.await;
        let begins = self.session.end_transaction(pruned).await?;
        // Nothing reads these rows any more, so they need no lock.
        let tallies = format!("DELETE FROM slot_tally WHERE day < DATE(?) LIMIT {limit}");
        self.session.execute_with(&tallies, vec![self.session.moment(begins)?]).await?;
        let totals = format!("DELETE FROM slot_total WHERE begins < DATE(?) LIMIT {limit}");
        if_table_exists(self.session.execute_with(&totals, vec![self.session.moment(begins)?]).await)?;
        Ok(begins)
    }

    /// The first day for which both `reading` and `missed` have a partition, Unix ms; 0 where that cannot be told.
    async fn first_day(&mut self) -> Result<u64, LedgerError> {
        let sql = "SELECT CAST(MAX(first_day) AS CHAR) FROM (SELECT MIN(partition_name) AS first_day \
                   FROM information_schema.partitions WHERE table_schema = DATABASE() \
                   AND table_name IN ('reading', 'missed') AND partition_name LIKE 'p2%' GROUP BY table_name) t";
        let rows = self.session.query(sql, ()).await?;
        let name = rows.first().and_then(|row| cell::<Option<String>>(row, 0)).flatten().unwrap_or_default();
        let day = jiff::civil::Date::strptime("p%Y%m%d", &name).ok();
        let begins = day.and_then(|day| jiff::tz::Offset::UTC.to_timestamp(day.at(0, 0, 0, 0)).ok());
        Ok(begins.map_or(0, |begins| u64::try_from(begins.as_millisecond()).unwrap_or(0)))
    }
}

/// The row of `missed` for a row of [`Ledger::unaccounted_slots`].
fn missed_row(row: &Row, limits: &SweepLimits, now: &Value) -> Option<Vec<Value>> {
    let (reason, detail) = reason(cell(row, 3)?, cell(row, 4)?, cell(row, 5)?, limits);
    let mut values = vec![row.as_ref(0)?.clone(), row.as_ref(1)?.clone(), Value::UInt(1)];
    values.extend([reason.into(), detail.into(), Value::UInt(0), now.clone(), Value::UInt(0)]);
    values.extend([row.as_ref(2)?.clone(), Value::UInt(0)]);
    Some(values)
}

/// Why nobody accounted for a slot from `begin` to `end`, as far as that can be told, with a detail.
fn reason(begin: u64, end: u64, due_until: Option<u64>, limits: &SweepLimits) -> (&'static str, &'static str) {
    if begin < limits.rolled_back {
        return (
            "database-rollback",
            "the database went back to an earlier state, and no spool had the record any more",
        );
    }
    let is_lost_with = |heard: &u64| begin <= *heard && end.saturating_add(limits.grace) > *heard;
    if limits.lost.iter().any(is_lost_with) {
        return ("node-lost", "a node is gone that may have read it; its spool still counts");
    }
    if due_until.is_some_and(|until| until < end) {
        return ("duty-ended", "the meter was switched off, moved, removed or scheduled anew before the slot was over");
    }
    (
        if Bug::WrongReason.is_planted() { "no-answer" } else { "no-owner" },
        "nobody had the line from its beginning to its end",
    )
}
