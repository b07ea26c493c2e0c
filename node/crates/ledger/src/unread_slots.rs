//! The statement that adds up unread slots by meter and reason.
//!
//! Days that are counted come from `slot_tally`, all others from `missed`. No slot that was read is looked at, but for those behind
//! the horizon.

use jiff::ToSpan as _;
use mysql_async::Value;
use sql::connection::{DatabaseError, Session};

use super::counted_days::{CountedDays, DayRange};

const DUTY_COLUMNS: &str = "d.meter_id, d.line_id";
const IS_DUE: &str = "d.due_from <= s.slot AND (d.due_until IS NULL OR s.slot < d.due_until)";

#[derive(Debug, Default)]
pub struct UnreadSlots {
    /// The queries whose rows are added up. Each selects `meter_id`, `line_id`, `reason`, `slots`, `first` and `last`.
    pub parts: Vec<String>,
    pub values: Vec<Value>,
}

impl UnreadSlots {
    /// Adds the parts that select the missed slots of `days`. `meters` is a condition for an id.
    pub fn add_missed(&mut self, session: &Session, days: &CountedDays, meters: &str) -> Result<(), DatabaseError> {
        self.parts.extend(days.counted.iter().map(|range| counted(range, &days.outdated, meters)));
        for day in &days.outdated {
            let request =
                format!("SELECT 1 FROM rollup_due u WHERE {} AND u.meter_id = x.meter_id", day.outdated_meters());
            self.add(session, format!("{} AND EXISTS ({request})", missed(meters)), (day.from, day.to))?;
        }
        days.uncounted.iter().try_for_each(|span| self.add(session, missed(meters), *span))
    }

    pub fn add_waiting(&mut self, session: &Session, days: &CountedDays, meters: &str) -> Result<(), DatabaseError> {
        days.uncounted.iter().try_for_each(|span| self.add(session, waiting(meters), *span))
    }

    fn add(&mut self, session: &Session, part: String, (from, to): (u64, u64)) -> Result<(), DatabaseError> {
        self.values.extend([session.moment(from)?, session.moment(to)?]);
        self.parts.push(part);
        Ok(())
    }

    /// Returns the query that adds up the parts by meter and reason, with the same columns. There must be at least one part. `tail` has
    /// joins and a condition for their rows `v`.
    pub fn counts(&self, tail: &str) -> String {
        format!(
            "SELECT v.meter_id, MAX(v.line_id) AS line_id, v.reason, CAST(SUM(v.slots) AS UNSIGNED) AS slots, \
             MIN(v.first) AS first, MAX(v.last) AS last FROM ({}) v {tail} GROUP BY v.meter_id, v.reason",
            self.parts.join(" UNION ALL ")
        )
    }
}

fn counted(range: &DayRange, outdated: &[DayRange], meters: &str) -> String {
    // The key begins with the day: a range of meters is found only for days that are named one by one.
    let each = range.days.0.series(1.day()).take_while(|day| *day <= range.days.1);
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, t.reason, t.missed AS slots, t.first_slot AS first, t.last_slot AS last \
         FROM slot_tally t JOIN duty d ON d.meter_id = t.meter_id AND d.due_from = t.due_from \
         WHERE t.day IN ({}) AND t.meter_id {meters} AND t.missed > 0 AND {}",
        Vec::from_iter(each.map(|day| format!("'{day}'"))).join(", "),
        range.day_counts(outdated)
    )
}

/// Returns the query for the missed slots of `meters` that have no reading. Values: from, to.
fn missed(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, x.reason, 1 AS slots, x.slot AS first, x.slot AS last \
         FROM missed x FORCE INDEX (PRIMARY) JOIN duty d FORCE INDEX (PRIMARY) ON d.meter_id = x.meter_id \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot AND {IS_DUE} \
         LEFT JOIN reading r ON r.meter_id = x.meter_id AND r.slot = x.slot AND r.kind = 1 \
         WHERE x.slot >= ? AND x.slot < ? AND x.slot <= UTC_TIMESTAMP(3) AND x.kind = 1 AND x.meter_id {meters} \
         AND r.meter_id IS NULL"
    )
}

/// Returns the query for the slots of `meters` that ended between the horizon and now, and are neither read nor missed. Values: from, to.
/// The limit keeps the slots a small table of their own.
fn waiting(meters: &str) -> String {
    format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, 'waiting' AS reason, 1 AS slots, s.slot AS first, s.slot AS last \
         FROM duty d FORCE INDEX (PRIMARY) JOIN (SELECT * FROM schedule_slot WHERE slot >= ? AND slot < ? \
           AND ends > (SELECT horizon FROM ledger_horizon WHERE id = 1) AND ends <= UTC_TIMESTAMP(3) LIMIT {}) s \
           ON s.schedule_id = d.schedule_id AND {IS_DUE} \
         LEFT JOIN reading r ON r.meter_id = d.meter_id AND r.slot = s.slot AND r.kind = 1 \
         LEFT JOIN missed x ON x.meter_id = d.meter_id AND x.slot = s.slot AND x.kind = 1 \
         WHERE d.meter_id {meters} AND r.meter_id IS NULL AND x.meter_id IS NULL",
        u32::MAX
    )
}
