//! The due slots that begin within a span, each with its reading or its row in `missed`, a page of meters at a time.
//!
//! The view `slot_ledger` has the same rows. But asked for some meters, the server may read the duties of all for every slot.

use std::ops::{Range, RangeInclusive};

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, only};

use crate::duty_pages::{DutyPage, DutyPages, ROWS_PER_QUERY};

const SLOTS: &str = "FROM schedule_slot WHERE slot >= ? AND slot < ?";

#[derive(Debug)]
pub struct BegunSlots {
    /// The start and end of the span, as the values of [`SLOTS`].
    span: [Value; 2],
    /// The pages of duties that are left; `None` if no slot begins within the span.
    pages: Option<DutyPages>,
}

impl BegunSlots {
    /// Prepares the pages of `meters` for the slots that begin within `span`, in Unix ms.
    pub async fn find(
        session: &mut Session,
        span: Range<u64>,
        meters: RangeInclusive<u64>,
    ) -> Result<Self, DatabaseError> {
        let span = [session.moment(span.start)?, session.moment(span.end)?];
        let sql = format!("SELECT COUNT(*) {SLOTS} GROUP BY schedule_id ORDER BY 1 DESC LIMIT 1");
        let slots_per_duty = session.query(&sql, span.to_vec()).await?.first().and_then(only::<usize>);
        Ok(Self { span, pages: slots_per_duty.map(|slots| DutyPages::new(None, meters, ROWS_PER_QUERY / slots)) })
    }

    /// Selects `columns` of the duties `d`, slots `s`, readings `r` and missed slots `x` of the next page. `tail` follows the
    /// statement's condition.
    pub async fn next(
        &mut self,
        session: &mut Session,
        columns: &str,
        tail: &str,
    ) -> Result<Option<Vec<Row>>, DatabaseError> {
        let Some(pages) = &mut self.pages else { return Ok(None) };
        let Some(DutyPage { table, condition }) = pages.next(session).await? else { return Ok(None) };
        let sql = format!("SELECT STRAIGHT_JOIN {columns} FROM {table} {} WHERE {condition} {tail}", slot_joins());
        let values: Vec<Value> = self.span.iter().cycle().take(6).cloned().collect();
        session.query(&sql, values).await.map(Some)
    }
}

/// Returns the SQL that joins the slots `s`, readings `r` and missed slots `x` to the duties `d`. Its values are the span, three times.
pub fn slot_joins() -> String {
    // The limit keeps the slots a small table of their own. The bounds of `r` and `x` leave out the partitions of other days.
    format!(
        "JOIN (SELECT * {SLOTS} LIMIT {}) s ON s.schedule_id = d.schedule_id \
           AND d.due_from <= s.slot AND (d.due_until IS NULL OR s.slot < d.due_until) \
         LEFT JOIN reading r FORCE INDEX (PRIMARY) ON r.meter_id = d.meter_id AND r.slot = s.slot AND r.kind = 1 \
           AND r.slot >= ? AND r.slot < ? \
         LEFT JOIN missed x FORCE INDEX (PRIMARY) ON r.meter_id IS NULL AND x.meter_id = d.meter_id AND x.slot = s.slot \
           AND x.kind = 1 AND x.slot >= ? AND x.slot < ?",
        u32::MAX
    )
}
