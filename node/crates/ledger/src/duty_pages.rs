//! Cuts the table `duty` into ranges of meters, so that the time of a statement about due slots does not grow with the plant.
//!
//! Looking up a million slots takes seconds. A statement that times out on them would do so at every retry.

use std::ops::RangeInclusive;

use sql::connection::{DatabaseError, Session, only};

/// The number of slots or duties that one query looks at.
pub const ROWS_PER_QUERY: usize = 100_000;

/// The ranges of meters that are left to read, in ascending order.
#[derive(Debug)]
pub struct DutyPages {
    /// The schedule whose duties are read; `None` for all schedules.
    schedule: Option<u64>,
    meters: Option<RangeInclusive<u64>>,
    duties_per_page: usize,
}

/// Some rows `d` of `duty`, in pieces of SQL.
#[derive(Debug)]
pub struct DutyPage {
    pub table: &'static str,
    pub condition: String,
}

impl DutyPages {
    /// Creates the pages for the duties of `meters`. A page exceeds `duties_per_page` only to keep the duties of a meter together.
    pub const fn new(schedule: Option<u64>, meters: RangeInclusive<u64>, duties_per_page: usize) -> Self {
        Self { schedule, meters: Some(meters), duties_per_page }
    }

    pub const fn is_done(&self) -> bool {
        self.meters.is_none()
    }

    pub async fn next(&mut self, session: &mut Session) -> Result<Option<DutyPage>, DatabaseError> {
        let Some((first, end)) = self.meters.clone().map(RangeInclusive::into_inner) else { return Ok(None) };
        let DutyPage { table, condition } = self.page(first, end);
        let skipped = self.duties_per_page.saturating_sub(1);
        let sql = format!("SELECT d.meter_id FROM {table} WHERE {condition} ORDER BY d.meter_id LIMIT {skipped}, 1");
        let last = session.query_text(sql).await?.first().and_then(only).unwrap_or(end);
        self.meters = (last < end).then(|| last + 1..=end);
        Ok(Some(self.page(first, last)))
    }

    fn page(&self, first: u64, last: u64) -> DutyPage {
        let meters = format!("d.meter_id BETWEEN {first} AND {last}");
        match self.schedule {
            None => DutyPage { table: "duty d FORCE INDEX (PRIMARY)", condition: meters },
            Some(schedule) => DutyPage {
                table: "duty d FORCE INDEX (by_schedule)",
                condition: format!("d.schedule_id = {schedule} AND {meters}"),
            },
        }
    }
}
