//! The statements that count due slots meter by meter. Each groups by ids first and looks up names afterwards.
//!
//! ```text
//!   whole duties     last all the time asked about: each has as many due slots as its schedule
//!   partial duties   begin or end within it: due slots, one by one
//!   day counts       of days that are counted in slot_tally: on time, late, backfilled, missed
//!   readings         of all other days: on time, late, backfilled
//!   missed slots     of all other days: missed
//!   each slot        of a short time, in place of all these
//! ```

use mysql_async::Value;
use sql::connection::{DatabaseError, Session, moment};

use super::clock::LedgerClock;
use super::counted_days::{CountedDays, DayRange};
use super::narrowing::MeterIds;
use super::query::{Group, SlotFilter, is_by, is_due};
use crate::begun_slots::slot_joins;
use crate::slot_outcome::{BACKFILLED, LATE, ON_TIME};
use reading_store::PlantZone;
use reading_store::count_marks::is_in_block;

/// The number of end classes, which say where the end of a slot lies: 0 up to the horizon, 1 between that and now, 2 after now.
pub const END_CLASSES: usize = 3;
const END_CLASS: &str = "CASE WHEN s.ends > ? THEN 2 WHEN s.ends > ? THEN 1 ELSE 0 END";

const DUTIES: &str = "duty d";
/// The longest span that is counted slot by slot, in ms. For so short a time that is faster than reading the whole day of each meter.
const SHORT_MS: u64 = 2 * 3_600_000;
/// The most blocks that one statement counts slot by slot without paging.
const UNPAGED_BLOCKS: usize = 10;

/// A statement that counts slots, in pieces.
#[derive(Debug, Clone, Default)]
pub struct CountStatement {
    /// The table with the duties `d`, which the others are joined to.
    first_table: &'static str,
    /// Expressions for hour, day, node and reason of a slot, and for where its end lies.
    hour: String,
    day: String,
    node: &'static str,
    reason: &'static str,
    end_class: &'static str,
    /// Expressions for due, on time, late, backfilled, missed.
    counts: [&'static str; 5],
    joins: String,
    condition: String,
    /// The values of the placeholders, in the order in which these appear in the pieces.
    values: Vec<Value>,
    /// Whether it runs for a block of meters at a time, and so stays within its time limit in any plant.
    is_paged: bool,
}

/// The moments that all statements compare with.
#[derive(Debug, Clone)]
pub struct CountMoments {
    pub clock: LedgerClock,
    now: Value,
    horizon: Value,
    from: Value,
    to: Value,
    /// The offset of the plant's clocks from UTC between `from` and `to`, in seconds.
    pub ahead: i32,
}

pub async fn statements_for(
    session: &mut Session,
    filter: &SlotFilter,
    moments: &CountMoments,
    by: &[Group],
    span: (u64, u64),
    zone: Option<&PlantZone>,
) -> Result<Vec<CountStatement>, DatabaseError> {
    let begun = (span.0, span.1.min(moments.clock.now + 1));
    if begun.1.saturating_sub(begun.0) <= SHORT_MS {
        return Ok(vec![each_slot(&moments.within(begun))]);
    }
    let days = match is_by(by, &["hour"]) {
        true => CountedDays::none(span),
        false => CountedDays::of(session, span, zone).await?,
    };
    let moments = moments.within(span);
    let mut statements = vec![whole_duties(&moments, by), partial_duties(&moments)];
    statements.extend(days.counted.iter().map(|range| day_counts(range, &days.outdated, filter)));
    for day in &days.outdated {
        let moments = moments.within((day.from, day.to));
        let statements_of_day = [readings(&moments), missed_slots(&moments)];
        statements.extend(statements_of_day.map(|statement| statement.of_outdated_meters(day)));
    }
    for span in days.uncounted {
        let moments = moments.within(span);
        statements.extend([readings(&moments), missed_slots(&moments)]);
    }
    Ok(statements)
}

/// Reads the ledger's clock, and combines it with the span of `filter`. Returns `None` if the ledger has not begun.
pub async fn moments(session: &mut Session, filter: &SlotFilter) -> Result<Option<CountMoments>, DatabaseError> {
    let Some(clock) = LedgerClock::read(session).await? else { return Ok(None) };
    let now = session.moment(clock.now)?;
    let horizon = session.moment(clock.horizon)?;
    let moments = CountMoments { clock, now, horizon, from: Value::NULL, to: Value::NULL, ahead: 0 };
    Ok(Some(moments.within((filter.from, filter.to))))
}

impl CountMoments {
    fn within(&self, (from, to): (u64, u64)) -> Self {
        let moment = |millis| moment("slot", millis).unwrap_or(Value::NULL);
        Self { from: moment(from), to: moment(to), ..self.clone() }
    }

    /// Returns an SQL expression for the number of the local hour in which a slot begins.
    fn hour(&self) -> String {
        let begin = self.begin();
        format!("TO_DAYS({begin}) * 24 + HOUR({begin})")
    }

    /// Returns an SQL expression for the number of the local day on which a slot begins.
    fn day(&self) -> String {
        format!("TO_DAYS({})", self.begin())
    }

    fn begin(&self) -> String {
        format!("s.slot + INTERVAL {} SECOND", self.ahead)
    }
}

/// Returns the SQL condition that `slot` lies in the queried span and has begun. Values: from, to, now.
fn has_begun(slot: &str) -> String {
    format!("{slot} >= ? AND {slot} < ? AND {slot} <= ?")
}

/// The SQL condition that the duty `d` covers a whole span. Values: from, to.
const COVERS: &str = "d.due_from <= ? AND (d.due_until IS NULL OR d.due_until >= ?)";
/// The SQL condition that the duty `d` overlaps a span. Values: to, from.
const OVERLAPS: &str = "d.due_from < ? AND (d.due_until IS NULL OR d.due_until > ?)";

fn values<const N: usize>(values: [&Value; N]) -> Vec<Value> {
    values.into_iter().cloned().collect()
}

fn whole_duties(moments: &CountMoments, by: &[Group]) -> CountStatement {
    let CountMoments { now, horizon, from, to, .. } = moments;
    // Grouping by hours that nobody asked for would make many rows.
    let if_asked = |name, sql: String| if is_by(by, &[name]) { sql } else { "0".to_owned() };
    let hour = if_asked("hour", moments.hour());
    let day = if_asked("day", moments.day());
    CountStatement {
        first_table: DUTIES,
        hour: "s.hour".to_owned(),
        day: "s.day".to_owned(),
        node: "0",
        reason: "''",
        end_class: "s.end_class",
        counts: ["SUM(s.n)", "0", "0", "0", "0"],
        joins: format!(
            "JOIN (SELECT s.schedule_id, {hour} AS hour, {day} AS day, {END_CLASS} AS end_class, COUNT(*) AS n \
             FROM schedule_slot s WHERE {} GROUP BY 1, 2, 3, 4) s ON s.schedule_id = d.schedule_id",
            has_begun("s.slot")
        ),
        condition: COVERS.to_owned(),
        values: values([now, horizon, from, to, now, from, to]),
        is_paged: false,
    }
}

/// Returns the pieces that all statements share which count single slots.
fn of_slots(moments: &CountMoments) -> CountStatement {
    let hour = moments.hour();
    let day = moments.day();
    let first_table = DUTIES;
    CountStatement { first_table, hour, day, node: "0", reason: "''", end_class: END_CLASS, ..Default::default() }
}

fn partial_duties(moments: &CountMoments) -> CountStatement {
    let CountMoments { now, horizon, from, to, .. } = moments;
    CountStatement {
        counts: ["COUNT(*)", "0", "0", "0", "0"],
        joins: "JOIN schedule_slot s ON s.schedule_id = d.schedule_id".to_owned(),
        condition: format!("{OVERLAPS} AND NOT ({COVERS}) AND {} AND {}", has_begun("s.slot"), is_due("s.slot")),
        values: values([now, horizon, to, from, from, to, from, to, now]),
        ..of_slots(moments)
    }
}

fn day_counts(range: &DayRange, outdated: &[DayRange], filter: &SlotFilter) -> CountStatement {
    let (first_table, joins) = if filter.only.is_empty() {
        ("slot_tally t JOIN duty d ON d.meter_id = t.meter_id AND d.due_from = t.due_from", String::new())
    } else {
        // The key begins with the day: the day counts of a meter are found only day by day.
        let days = format!("SELECT t.day FROM slot_tally t WHERE {} GROUP BY t.day", range.day_counts(&[]));
        let same = "t.day = k.day AND t.meter_id = d.meter_id AND t.due_from = d.due_from";
        (DUTIES, format!("CROSS JOIN ({days}) k JOIN slot_tally t ON {same}"))
    };
    CountStatement {
        first_table,
        hour: "0".to_owned(),
        day: "TO_DAYS(t.day)".to_owned(),
        node: "t.node_id",
        reason: "t.reason",
        // All slots of a counted day are closed.
        end_class: "0",
        counts: ["0", "SUM(t.on_time)", "SUM(t.late)", "SUM(t.backfilled)", "SUM(t.missed)"],
        joins,
        condition: range.day_counts(outdated),
        values: Vec::new(),
        is_paged: false,
    }
}

/// Returns the statement that counts readings as on time, late or backfilled. It reads them in the order of their key: looking up each slot
/// takes several times as long.
fn readings(moments: &CountMoments) -> CountStatement {
    let CountMoments { now, horizon, from, to, .. } = moments;
    CountStatement {
        node: "r.node_id",
        counts: ["0", ON_TIME, LATE, BACKFILLED, "0"],
        joins: "JOIN reading r FORCE INDEX (PRIMARY) ON r.meter_id = d.meter_id AND r.kind = 1 \
                JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = r.slot"
            .to_owned(),
        condition: format!("{OVERLAPS} AND {} AND {}", has_begun("r.slot"), is_due("r.slot")),
        values: values([now, horizon, to, from, from, to, now]),
        ..of_slots(moments)
    }
}

fn missed_slots(moments: &CountMoments) -> CountStatement {
    let CountMoments { now, horizon, from, to, .. } = moments;
    CountStatement {
        node: "x.node_id",
        reason: "x.reason",
        counts: ["0", "0", "0", "0", "COUNT(*)"],
        joins: "JOIN missed x FORCE INDEX (PRIMARY) ON x.meter_id = d.meter_id AND x.kind = 1 \
                JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot \
                LEFT JOIN reading r ON r.meter_id = x.meter_id AND r.slot = x.slot AND r.kind = 1"
            .to_owned(),
        condition: format!("{OVERLAPS} AND {} AND {} AND r.meter_id IS NULL", has_begun("x.slot"), is_due("x.slot")),
        values: values([now, horizon, to, from, from, to, now]),
        ..of_slots(moments)
    }
}

/// Returns the statement that looks up each due slot and counts all outcomes. The span must not reach into the future.
fn each_slot(moments: &CountMoments) -> CountStatement {
    let CountMoments { now, horizon, from, to, .. } = moments;
    CountStatement {
        node: "COALESCE(r.node_id, x.node_id, 0)",
        reason: "x.reason",
        counts: ["COUNT(*)", ON_TIME, LATE, BACKFILLED, "COUNT(x.meter_id)"],
        joins: slot_joins(),
        condition: "TRUE".to_owned(),
        values: values([now, horizon, from, to, from, to, from, to]),
        is_paged: true,
        ..of_slots(moments)
    }
}

impl CountStatement {
    /// Restricts the statement to the meters whose count of `day` is outdated.
    fn of_outdated_meters(self, day: &DayRange) -> Self {
        let first_table = "rollup_due u JOIN duty d ON d.meter_id = u.meter_id";
        Self { first_table, condition: format!("{} AND {}", self.condition, day.outdated_meters()), ..self }
    }

    pub async fn of_meters(self, session: &mut Session, meters: &MeterIds) -> Result<Vec<Self>, DatabaseError> {
        if !self.is_paged && matches!(meters, MeterIds::Many(_)) {
            return Ok(vec![self]);
        }
        let part = |ids| Self { condition: format!("{} AND d.meter_id {ids}", self.condition), ..self.clone() };
        Ok(meters.pages(session).await?.into_iter().map(part).collect())
    }

    pub fn of_blocks(self, blocks: &[u64]) -> Self {
        let is_paged = self.is_paged && blocks.len() > UNPAGED_BLOCKS;
        let blocks = Vec::from_iter(blocks.iter().map(|block| format!("d.meter_id {}", is_in_block(*block))));
        Self { condition: format!("{} AND ({})", self.condition, blocks.join(" OR ")), is_paged, ..self }
    }

    /// Returns the complete SQL, with the columns of [`by_name`], and its values.
    pub fn query(self, filter: &SlotFilter, by: &[Group], limit: u32) -> (String, Vec<Value>) {
        let tables = format!("({}) v{}", self.sql_by_id(filter, by), name_joins(by.iter().map(|group| group.sql), "v"));
        (by_name(&tables, by, limit), self.values.into_iter().chain(filter.values()).collect())
    }

    /// Returns the inner query, which groups the counts by ids in place of names.
    fn sql_by_id(&self, filter: &SlotFilter, by: &[Group]) -> String {
        let mut ids: Vec<_> = by.iter().map(|group| self.id(group)).collect();
        ids.sort_unstable();
        ids.dedup();
        let columns: String = ids.iter().map(|(sql, name)| format!("{sql} AS {name}, ")).collect();
        let conditions = filter.conditions();
        let [due, on_time, late, backfilled, missed] = self.counts.map(|count| format!("COALESCE({count}, 0)"));
        format!(
            "SELECT STRAIGHT_JOIN {columns}{} AS end_class, {due} AS due, {on_time} AS on_time, {late} AS late, \
             {backfilled} AS backfilled, {missed} AS missed FROM {} {} WHERE {}{} GROUP BY {}",
            self.end_class,
            self.first_tables(filter),
            self.joins,
            self.condition,
            conditions,
            column_numbers(ids.len() + 1)
        )
    }

    /// Returns the tables that the statement begins with: the duties, and those that `filter` refers to.
    fn first_tables(&self, filter: &SlotFilter) -> String {
        if self.first_table == DUTIES && filter.names_meters() {
            return filter.duties("d");
        }
        format!("{}{}", self.first_table, name_joins([filter.conditions().as_str()], "d"))
    }

    /// Returns the expression for the id by which the name in `group` is looked up, and its column.
    fn id(&self, group: &Group) -> (&str, &'static str) {
        match group.name {
            "line" => ("d.line_id", "line_id"),
            "model" => ("d.model", "model"),
            "schedule" => ("d.schedule_id", "schedule_id"),
            "node" => (self.node, "node_id"),
            "reason" => (self.reason, "reason"),
            "hour" => (&self.hour, "hour"),
            "day" => (&self.day, "day"),
            _ => ("d.meter_id", "meter_id"),
        }
    }
}

/// Returns a query for a name for each of `by`, the end class, and the sums of the counts. The counts are in `v` among the `tables`.
fn by_name(tables: &str, by: &[Group], limit: u32) -> String {
    let names: String = by.iter().map(|group| format!("{} AS by_{}, ", group.sql, group.name)).collect();
    let first_columns = column_numbers(by.len() + 1);
    // There may be a row for each class of ends.
    let limit = u64::from(limit) * END_CLASSES as u64;
    format!(
        "SELECT {names}v.end_class, SUM(v.due) AS due_sum, SUM(v.on_time) AS on_time_sum, \
         SUM(v.late) AS late_sum, SUM(v.backfilled) AS backfilled_sum, SUM(v.missed) AS missed_sum \
         FROM {tables} GROUP BY {first_columns} ORDER BY {first_columns} LIMIT {limit}"
    )
}

/// Joins the tables of names that the expressions use, by the ids in `table`.
pub fn name_joins<'a>(expressions: impl IntoIterator<Item = &'a str>, table: &str) -> String {
    let expressions: Vec<_> = expressions.into_iter().collect();
    let is_used = |alias: &str| expressions.iter().any(|sql| sql.contains(&format!("({alias}.")));
    let joins = [("m", "meter", "meter_id"), ("l", "line", "line_id"), ("c", "schedule", "schedule_id")];
    let joins = joins.iter().filter(|(alias, ..)| is_used(alias));
    joins.map(|(alias, name, id)| format!(" LEFT JOIN {name} {alias} ON {alias}.{id} = {table}.{id}")).collect()
}

/// Returns the numbers of the first `count` columns as a list for SQL, such as `1, 2, 3`.
fn column_numbers(count: usize) -> String {
    (1..=count).map(|number| number.to_string()).collect::<Vec<_>>().join(", ")
}
