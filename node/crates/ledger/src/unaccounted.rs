//! Finds the due slots that have neither a reading nor a row in `missed`: schedule after schedule, some meters at a time.

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, cell};

use crate::duty_pages::{DutyPage, DutyPages};

const ENDED_SLOTS: &str = "FROM schedule_slot WHERE ends > ? AND ends <= ?";

#[derive(Debug)]
pub struct UnaccountedSlots {
    /// The start and end of the span, as the values of [`ENDED_SLOTS`].
    span: Vec<Value>,
    /// The pages of each schedule that has some left.
    schedules: Vec<DutyPages>,
}

impl UnaccountedSlots {
    /// Prepares the search among the slots that ended after `from` and by `to`, in Unix ms.
    pub async fn find(
        session: &mut Session,
        (from, to): (u64, u64),
        slots_per_page: usize,
    ) -> Result<Self, DatabaseError> {
        let span = vec![session.moment(from)?, session.moment(to)?];
        let sql = format!("SELECT schedule_id, COUNT(*) AS slots {ENDED_SLOTS} GROUP BY schedule_id");
        let pages = |row: &Row| {
            Some(DutyPages::new(
                Some(cell(row, "schedule_id")?),
                0..=u64::MAX,
                slots_per_page.checked_div(cell(row, "slots")?)?,
            ))
        };
        let schedules = session.query(&sql, span.clone()).await?.iter().map(pages).collect::<Option<_>>();
        Ok(Self { span, schedules: schedules.ok_or_else(|| session.unexpected("table", "schedule_slot"))? })
    }

    pub const fn is_done(&self) -> bool {
        self.schedules.is_empty()
    }

    /// Selects `columns` of the duties `d` and the slots `s` of the next page.
    pub async fn next(&mut self, session: &mut Session, columns: &str) -> Result<Vec<Row>, DatabaseError> {
        let Some(pages) = self.schedules.last_mut() else { return Ok(Vec::new()) };
        let page = pages.next(session).await?;
        self.schedules.pop_if(|pages| pages.is_done());
        let Some(DutyPage { table, condition }) = page else { return Ok(Vec::new()) };
        // The limit keeps the slots a small table of their own.
        let sql = format!(
            "SELECT STRAIGHT_JOIN {columns} FROM {table} \
             JOIN (SELECT * {ENDED_SLOTS} LIMIT {}) s ON s.schedule_id = d.schedule_id \
               AND d.due_from <= s.slot AND (d.due_until IS NULL OR s.slot < d.due_until) \
             LEFT JOIN reading r FORCE INDEX (PRIMARY) ON r.meter_id = d.meter_id AND r.slot = s.slot AND r.kind = 1 \
             LEFT JOIN missed x FORCE INDEX (PRIMARY) ON x.meter_id = d.meter_id AND x.slot = s.slot AND x.kind = 1 \
             WHERE {condition} AND r.meter_id IS NULL AND x.meter_id IS NULL",
            u32::MAX
        );
        session.query(&sql, self.span.clone()).await
    }
}
