//! Closing slots: those that are over, and that nobody accounted for, get a row in `missed`; then the horizon moves
//! past them.
//!
//! ```text
//!   horizon     next slots' ends        limit
//!   ---|---------------|-----------------|-->      1  due, over by then, neither read nor missed: missed from now on
//!      `---------------> one sweep                 2  where a reading was written meanwhile: the missed row is deleted
//!                                                  3  the horizon moves
//! ```
//!
//! A transaction takes steps 1 and 2 for one page of meters. That of the last page takes step 3.

use std::collections::BTreeSet;
use std::sync::Arc;

use meter_protocols::MissReason;
use mysql_async::{Row, Value};
use plant_state::planted::Bug;
use sql::connection::{NamedRow, OnDuplicate, Table, as_ms, cell, millis, only};
use sql::row;

use super::{Ledger, LedgerError};
use crate::coverage::GatewayCoverage;
use crate::duty_pages::ROWS_PER_QUERY;
use crate::unaccounted::UnaccountedSlots;
use reading_store::MISSED_BUT_READ;

/// The limits of a sweep, and the facts that explain its missed slots. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct SweepLimits {
    /// The furthest that the horizon may move: slots that were over by then may be closed.
    pub limit: u64,
    /// The moment at which each lost node was last heard. Nobody waits for its spool any longer.
    pub lost: Vec<u64>,
    /// The time after the end of a slot in which its record may still arrive, in ms.
    pub grace: u64,
    /// The end of what a rollback has lost: slots that began before it had their outcome in a database that has lost it since.
    pub rolled_back: u64,
    /// The lines whose meters push.
    pub sources: BTreeSet<u64>,
    pub gateways: Arc<GatewayCoverage>,
}

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SweepResult {
    /// The horizon after the sweep, in Unix ms.
    pub horizon: u64,
    /// The slots that the sweep has marked as missed: the meter, and the slot's beginning in Unix ms.
    pub missed: Vec<(u64, u64)>,
}

const HOUR_MS: u64 = 3_600_000;
/// The table `missed`. The rows of a sweep have node 0: no node missed them.
const MISSED: Table = Table { name: "missed", on_duplicate: OnDuplicate::Keep };

/// A sweep that is under way. Moments are Unix ms.
#[derive(Debug)]
pub(super) struct Sweep {
    horizon: u64,
    next_horizon: u64,
    left: UnaccountedSlots,
}

impl Ledger {
    /// Closes the slots that end at the next few moments within `limits`, and moves the horizon past them. Returns early once
    /// `batch_rows` are missed; the next call goes on from there.
    pub async fn sweep(&mut self, known: u64, limits: &SweepLimits) -> Result<SweepResult, LedgerError> {
        let mut missed = Vec::new();
        loop {
            self.session.begin().await?;
            let page = self.sweep_page(known, limits).await;
            // Kept only after the commit: a page that was rolled back must not count as done.
            let (page, unfinished) = self.session.end_transaction(page).await?;
            self.unfinished = unfinished;
            missed.extend(page.missed);
            if self.unfinished.is_none() || missed.len() >= self.settings.batch_rows {
                return Ok(SweepResult { horizon: page.horizon, missed });
            }
        }
    }

    async fn sweep_page(
        &mut self,
        known: u64,
        limits: &SweepLimits,
    ) -> Result<(SweepResult, Option<Sweep>), LedgerError> {
        let unfinished = self.unfinished.take();
        let horizon = self.lock(known).await?.horizon;
        if limits.limit <= horizon {
            return Ok((SweepResult { horizon, missed: Vec::new() }, None));
        }
        // Another leader may have moved the horizon, and a node that returns with old records moves the limit back.
        let mut sweep = match unfinished.filter(|sweep| sweep.horizon == horizon && sweep.next_horizon <= limits.limit)
        {
            Some(sweep) => sweep,
            None => self.begin_sweep(horizon, limits.limit).await?,
        };
        let mut unaccounted = sweep.left.next(&mut self.session, &slot_columns()).await?;
        let key = |row: &Row| cell::<u64>(row, "meter_id").zip(cell::<u64>(row, "slot_ms"));
        // The order in which the writer locks rows.
        unaccounted.sort_by_cached_key(key);
        self.insert_missed(&unaccounted, limits).await?;
        let missed = unaccounted.iter().filter_map(key).collect();
        if !sweep.left.is_done() {
            return Ok((SweepResult { horizon, missed }, Some(sweep)));
        }
        let to = self.session.moment(sweep.next_horizon)?;
        self.session.execute_with("UPDATE ledger_horizon SET horizon = ? WHERE id = 1", vec![to]).await?;
        Ok((SweepResult { horizon: sweep.next_horizon, missed }, None))
    }

    async fn begin_sweep(&mut self, horizon: u64, limit: u64) -> Result<Sweep, LedgerError> {
        let next_horizon = self.next_horizon(horizon, limit).await?;
        let left = UnaccountedSlots::find(&mut self.session, (horizon, next_horizon), self.settings.batch_rows).await?;
        Ok(Sweep { horizon, next_horizon, left })
    }

    /// Returns the last of the next few moments at which slots end, or `limit` if none ends before it.
    async fn next_horizon(&mut self, horizon: u64, limit: u64) -> Result<u64, LedgerError> {
        let sql = format!(
            "SELECT MAX(t.ends_ms) FROM (SELECT {} AS ends_ms FROM schedule_slot s \
             WHERE s.ends > ? AND s.ends <= ? ORDER BY s.ends LIMIT {}) t",
            millis("s.ends"),
            self.settings.moments_per_sweep
        );
        let span = vec![self.session.moment(horizon)?, self.session.moment(limit)?];
        let rows = self.session.query(&sql, span).await?;
        Ok(rows.first().and_then(only::<Option<u64>>).flatten().unwrap_or(limit))
    }

    async fn insert_missed(&mut self, unaccounted: &[Row], limits: &SweepLimits) -> Result<(), LedgerError> {
        if unaccounted.is_empty() || Bug::MissedNotRecorded.is_planted() {
            return Ok(());
        }
        let now = self.session.moment(base::clock::cluster_now().0)?;
        let rows: Option<Vec<_>> = unaccounted.iter().map(|row| missed_row(row, limits, &now)).collect();
        let rows = rows.ok_or_else(|| self.unexpected("schedule_slot"))?;
        let keys = rows.iter().map(|(_, values)| values.iter().take(3).cloned().collect()).collect();
        MISSED.insert(&mut self.session, rows).await?;
        // A reading may have been committed since the slots were looked at.
        Ok(MISSED_BUT_READ.delete(&mut self.session, keys).await?)
    }

    /// Counts the due slots that ended after `from` and by `to`, in Unix ms, and have neither a reading nor a missed row.
    pub async fn count_unaccounted(&mut self, from: u64, to: u64) -> Result<u64, LedgerError> {
        let mut left = UnaccountedSlots::find(&mut self.session, (from, to), ROWS_PER_QUERY).await?;
        let mut count = 0;
        while !left.is_done() {
            let rows = left.next(&mut self.session, "COUNT(*)").await?;
            count += rows.first().and_then(only::<u64>).ok_or_else(|| self.unexpected("duty"))?;
        }
        Ok(count)
    }

    /// Deletes some of the slots and duties that were over before `before`, Unix ms, and of the days whose readings were dropped. Returns
    /// where the ledger began before this call.
    pub async fn prune(&mut self, known: u64, before: u64) -> Result<u64, LedgerError> {
        // Whole hours, so that the counts of those that are left stay valid.
        let before = (before - before % HOUR_MS).max(self.first_day().await?);
        let moment = self.session.moment(before)?;
        let limit = self.settings.slots_per_look;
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
        for (table, column) in [("slot_tally", "day"), ("slot_total", "begins"), ("slot_pack", "ends")] {
            let sql = format!("DELETE FROM {table} WHERE {column} < DATE(?) LIMIT {limit}");
            self.session.execute_with(&sql, vec![self.session.moment(begins)?]).await?;
        }
        Ok(begins)
    }

    /// Returns the first day for which both `reading` and `missed` have a partition, Unix ms; 0 where that cannot be told.
    async fn first_day(&mut self) -> Result<u64, LedgerError> {
        let sql = "SELECT CAST(MAX(first_day) AS CHAR) FROM (SELECT MIN(partition_name) AS first_day \
                   FROM information_schema.partitions WHERE table_schema = DATABASE() \
                   AND table_name IN ('reading', 'missed') AND partition_name LIKE 'p2%' GROUP BY table_name) t";
        let rows = self.session.query(sql, ()).await?;
        let name = rows.first().and_then(only::<Option<String>>).flatten().unwrap_or_default();
        let day = jiff::civil::Date::strptime("p%Y%m%d", &name).ok();
        let begins = day.and_then(|day| jiff::tz::Offset::UTC.to_timestamp(day.at(0, 0, 0, 0)).ok());
        Ok(begins.map_or(0, |begins| u64::try_from(begins.as_millisecond()).unwrap_or(0)))
    }
}

fn slot_columns() -> String {
    format!("d.meter_id, s.slot, d.line_id, {}", ["s.slot", "s.ends", "d.due_until"].map(as_ms).join(", "))
}

/// Builds the row of `missed` from a row of [`slot_columns`].
fn missed_row(row: &Row, limits: &SweepLimits, now: &Value) -> Option<NamedRow> {
    let begin = cell(row, "slot_ms")?;
    let line = cell(row, "line_id")?;
    let (reason, detail) = match reason(begin, cell(row, "ends_ms")?, cell(row, "due_until_ms")?, limits) {
        (MissReason::NoOwner, _) if limits.sources.contains(&line) => {
            unheard(cell(row, "meter_id")?, line, begin, limits)
        }
        other => other,
    };
    let same = |name| cell::<Value>(row, name);
    Some(row! {
        meter_id: same("meter_id")?, slot: same("slot")?, kind: 1, reason: reason.name(), detail,
        attempts: 0, at: now, node_id: 0, line_id: same("line_id")?, epoch: 0,
    })
}

/// Returns why a slot of a meter that pushes was missed, with a detail. Nobody polls such a meter, so its line's owner has no part in its
/// slots.
fn unheard(meter: u64, source: u64, begin: u64, limits: &SweepLimits) -> (MissReason, &'static str) {
    let reason = limits.gateways.get(&source).map_or(MissReason::NotHeard, |gateways| gateways.reason(meter, begin));
    let detail = match reason {
        MissReason::Unreadable => "its source has delivered messages that were refused: see `hearth line show`",
        MissReason::GatewaySilent => "nothing has arrived from its gateways since the slot began",
        _ => "no message of the meter has arrived",
    };
    (reason, detail)
}

/// Returns why nobody accounted for a slot from `begin` to `end`, as far as that can be told, with a detail.
fn reason(begin: u64, end: u64, due_until: Option<u64>, limits: &SweepLimits) -> (MissReason, &'static str) {
    if begin < limits.rolled_back {
        return (
            MissReason::DatabaseRollback,
            "the database went back to an earlier state, and no spool had the record any more",
        );
    }
    let is_lost_with = |heard: &u64| begin <= *heard && end.saturating_add(limits.grace) > *heard;
    if limits.lost.iter().any(is_lost_with) {
        return (MissReason::NodeLost, "a node is gone that may have read it; its spool still counts");
    }
    if due_until.is_some_and(|until| until < end) {
        return (
            MissReason::DutyEnded,
            "the meter was switched off, moved, removed or scheduled anew before the slot was over",
        );
    }
    (
        if Bug::WrongReason.is_planted() { MissReason::NO_ANSWER } else { MissReason::NoOwner },
        "nobody had the line from its beginning to its end",
    )
}
