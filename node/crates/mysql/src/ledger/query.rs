//! Queries of the console about the ledger. They run on a connection of their own that writes nothing, and each
//! statement ends within `statement_timeout`.

use base::config;
use mysql_async::{Row, Value};
use protocol::meter::Quality;
use sql::connection::{DatabaseError, ExpectedCheckpoint, Session, SharedConnection, as_ms, cell, millis, moment};

use super::counted_days::{CountedDays, DayRange};
use crate::begun_slots::BegunSlots;
use crate::selection::{self, MeterCondition};

/// Something that due slots can be grouped by.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Group {
    pub name: &'static str,
    /// An expression over `v`, which has the ids of meter, line, schedule and node, and over meter `m`, line `l` and
    /// schedule `c`.
    pub sql: &'static str,
}

pub const GROUPS: [Group; 12] = [
    Group { name: "region", sql: "COALESCE(m.region, '')" },
    Group { name: "station", sql: "COALESCE(m.station, '')" },
    Group { name: "community", sql: "COALESCE(m.community, '')" },
    Group { name: "building", sql: "COALESCE(m.building, '')" },
    Group { name: "line", sql: "COALESCE(l.name, CONCAT('#', v.line_id))" },
    Group { name: "model", sql: "v.model" },
    Group { name: "meter", sql: "COALESCE(m.name, CONCAT('#', v.meter_id))" },
    Group { name: "node", sql: "COALESCE(CAST(NULLIF(v.node_id, 0) AS CHAR), '')" },
    Group { name: "schedule", sql: "COALESCE(c.expression, '')" },
    Group { name: "reason", sql: "COALESCE(v.reason, '')" },
    Group { name: "hour", sql: "DATE_FORMAT(FROM_DAYS(v.hour DIV 24) + INTERVAL v.hour % 24 HOUR, '%Y-%m-%d %H:00')" },
    Group { name: "day", sql: "DATE_FORMAT(FROM_DAYS(v.day), '%Y-%m-%d')" },
];

/// Which slots a query is about.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SlotFilter {
    /// Slots that begin from this moment on, Unix ms.
    pub from: u64,
    /// And before this one, Unix ms.
    pub to: u64,
    /// Only slots of meters for which all of these hold.
    pub only: Vec<MeterCondition>,
}

impl SlotFilter {
    /// Conditions for [`Self::only`] over meter `m` and line `l`, each with places for its values.
    pub fn conditions(&self) -> String {
        self.only.iter().map(|condition| format!(" AND {}", condition.sql())).collect()
    }

    /// Whether a condition is about the table of meters.
    pub fn names_meters(&self) -> bool {
        self.only.iter().any(|condition| !condition.is_about_lines())
    }

    pub fn values(&self) -> impl Iterator<Item = Value> {
        self.only.iter().flat_map(MeterCondition::values)
    }
}

/// The slots of one meter that were not read for one reason. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct UnreadRow {
    pub meter_id: u64,
    /// Its name; empty where the meter was removed.
    pub meter: String,
    pub line: String,
    pub reason: String,
    /// How many slots there are.
    pub slots: u64,
    pub first: u64,
    pub last: u64,
    /// The last slot for which the meter was ever read; 0 where there is none.
    pub last_read: u64,
}

/// What became of one slot of one meter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerSlot {
    pub meter: u64,
    /// When it began, Unix ms.
    pub slot: u64,
    /// `on-time`, `late`, `backfilled` or `missed`.
    pub outcome: String,
}

/// Asks the database about the ledger; clones share one connection.
#[derive(Debug, Clone)]
pub struct LedgerQuery {
    connection: SharedConnection,
}

impl LedgerQuery {
    /// Connects with its first query.
    pub fn new(config: &config::Mysql, settings: &config::Ledger) -> Self {
        let config = config::Mysql { statement_timeout: settings.statement_timeout, ..config.clone() };
        Self { connection: SharedConnection::new(config) }
    }

    /// Refuses servers that lack the cluster's last checkpoint.
    pub fn expecting(self, expected: ExpectedCheckpoint) -> Self {
        Self { connection: self.connection.expecting(expected) }
    }

    /// Meters with slots that were not read, by meter and reason: at most `limit`, beginning after `after`.
    pub async fn unread(
        &self,
        filter: &SlotFilter,
        after: Option<(u64, String)>,
        limit: u32,
    ) -> Result<Vec<UnreadRow>, DatabaseError> {
        self.in_snapshot(async |session| unread(session, filter, after, limit).await).await
    }

    /// The slots that begin from one moment on and before another, Unix ms, and are read or marked as missed; of the meters
    /// whose ids are in `meters`, without its end.
    pub async fn ended_slots(
        &self,
        (from, to): (u64, u64),
        meters: (u64, u64),
    ) -> Result<Vec<LedgerSlot>, DatabaseError> {
        let columns = format!(
            "d.meter_id, {}, CASE WHEN r.meter_id IS NULL THEN 'missed' WHEN (r.quality & {}) <> 0 THEN 'backfilled' \
             WHEN r.read_at <= s.on_time_until THEN 'on-time' ELSE 'late' END AS outcome",
            as_ms("s.slot"),
            Quality::BACKFILLED.0
        );
        let query = async |session: &mut Session| {
            let slot = |row: &Row| {
                Some(LedgerSlot {
                    meter: cell(row, "meter_id")?,
                    slot: cell(row, "slot_ms")?,
                    outcome: cell(row, "outcome")?,
                })
            };
            let mut slots = BegunSlots::find(session, from..to, meters.0..=meters.1.saturating_sub(1)).await?;
            let mut ended = Vec::new();
            while let Some(rows) =
                slots.next(session, &columns, "AND COALESCE(r.meter_id, x.meter_id) IS NOT NULL").await?
            {
                for row in &rows {
                    ended.push(slot(row).ok_or_else(|| session.unexpected("table", "duty"))?);
                }
            }
            Ok(ended)
        };
        self.connection.run(query).await
    }

    /// Whether there is a meter or line for which the condition holds, or was one.
    pub async fn is_known(&self, condition: &MeterCondition) -> Result<bool, DatabaseError> {
        self.connection.run(async |session| selection::is_known(session, condition).await).await
    }

    /// Where the ledger begins, and up to when slots are accounted for, Unix ms; zeros where it has not begun.
    pub async fn horizon(&self) -> Result<(u64, u64), DatabaseError> {
        let sql = format!("SELECT {}, {} FROM ledger_horizon WHERE id = 1", as_ms("begins"), as_ms("horizon"));
        let query = async |session: &mut Session| {
            let rows = session.query(&sql, ()).await?;
            let horizon = |row: &Row| Some((cell(row, "begins_ms")?, cell(row, "horizon_ms")?));
            let horizon = rows.first().map_or(Some((0, 0)), horizon);
            horizon.ok_or_else(|| session.unexpected("table", "ledger_horizon"))
        };
        self.connection.run(query).await
    }

    /// Runs several statements that all see the same moment of the database.
    pub async fn in_snapshot<T>(
        &self,
        query: impl AsyncFnOnce(&mut Session) -> Result<T, DatabaseError>,
    ) -> Result<T, DatabaseError> {
        let query = async |session: &mut Session| {
            session.begin_with("WITH CONSISTENT SNAPSHOT, READ ONLY", session.settings.statement_timeout).await?;
            let found = query(session).await;
            session.end_transaction(found).await
        };
        self.connection.run(query).await
    }
}

/// Unread slots of one kind, as a SELECT.
struct UnreadPart {
    sql: String,
    values: Vec<Value>,
}

/// Looks at no slot that was read, but for those behind the horizon. Days that are counted come from `slot_tally`, all
/// others from `missed`.
async fn unread(
    session: &mut Session,
    filter: &SlotFilter,
    after: Option<(u64, String)>,
    limit: u32,
) -> Result<Vec<UnreadRow>, DatabaseError> {
    let days = CountedDays::of(session, (filter.from, filter.to), None).await?;
    let first = after.as_ref().map_or(0, |(meter, _)| *meter);
    let mut parts: Vec<_> = days.counted.iter().map(|range| tallied(&range.tallies(&days.outdated), first)).collect();
    parts.extend(days.outdated.iter().map(|day| missed((day.from, day.to), first).of_outdated_meters(day)));
    parts.extend(days.uncounted.iter().flat_map(|span| [missed(*span, first), waiting(*span, first)]));
    let union = parts.iter().map(|part| part.sql.clone()).reduce(|all, part| format!("{all} UNION ALL {part}"));
    let Some(union) = union else { return Ok(Vec::new()) };
    let mut values: Vec<Value> = parts.into_iter().flat_map(|part| part.values).collect();
    values.extend(filter.values());
    let after = match after {
        None => "",
        Some((meter, reason)) => {
            values.extend([meter.into(), meter.into(), reason.into()]);
            " AND (v.meter_id > ? OR v.meter_id = ? AND v.reason > ?)"
        }
    };
    let sql = format!(
        "SELECT t.meter_id, t.meter, t.line, t.reason, t.slots, {} AS first_ms, {} AS last_ms, COALESCE({}, 0) AS read_ms FROM (\
         SELECT v.meter_id, COALESCE(MAX(m.name), '') AS meter, COALESCE(MAX(l.name), '') AS line, v.reason, \
         CAST(SUM(v.slots) AS UNSIGNED) AS slots, MIN(v.first) AS first, MAX(v.last) AS last FROM ({union}) v \
         LEFT JOIN meter m ON m.meter_id = v.meter_id LEFT JOIN line l ON l.line_id = v.line_id \
         LEFT JOIN schedule c ON c.schedule_id = v.schedule_id WHERE v.slots > 0{}{after} \
         GROUP BY v.meter_id, v.reason ORDER BY v.meter_id, v.reason LIMIT {limit}) t \
         LEFT JOIN reading_latest n ON n.meter_id = t.meter_id ORDER BY t.meter_id, t.reason",
        millis("t.first"),
        millis("t.last"),
        millis("n.slot"),
        filter.conditions()
    );
    let rows = session.query(&sql, values).await?;
    let rows: Option<_> = rows.iter().map(unread_row).collect();
    rows.ok_or_else(|| session.unexpected("table", "slot_ledger"))
}

const DUTY_COLUMNS: &str = "d.meter_id, d.line_id, d.model, d.schedule_id";

impl UnreadPart {
    /// Only of meters whose tally of `day` is outdated.
    fn of_outdated_meters(self, day: &DayRange) -> Self {
        let outdated = day.outdated_tallies();
        let condition = format!("EXISTS (SELECT 1 FROM rollup_due u WHERE {outdated} AND u.meter_id = x.meter_id)");
        Self { sql: format!("{} AND {condition}", self.sql), ..self }
    }
}

fn tallied(condition: &str, first_meter: u64) -> UnreadPart {
    let sql = format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, t.node_id, t.reason, t.missed AS slots, t.first_slot AS first, t.last_slot AS last \
         FROM slot_tally t JOIN duty d ON d.meter_id = t.meter_id AND d.due_from = t.due_from \
         WHERE {condition} AND t.missed > 0 AND t.meter_id >= ?"
    );
    UnreadPart { sql, values: vec![first_meter.into()] }
}

fn missed(span: (u64, u64), first_meter: u64) -> UnreadPart {
    let sql = format!(
        "SELECT STRAIGHT_JOIN {DUTY_COLUMNS}, x.node_id, x.reason, 1 AS slots, x.slot AS first, x.slot AS last \
         FROM missed x FORCE INDEX (by_slot) \
         JOIN duty d ON d.meter_id = x.meter_id AND d.due_from <= x.slot \
         AND (d.due_until IS NULL OR x.slot < d.due_until) \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot \
         LEFT JOIN reading r ON r.meter_id = x.meter_id AND r.slot = x.slot AND r.kind = 1 \
         WHERE x.slot >= ? AND x.slot < ? AND x.slot <= UTC_TIMESTAMP(3) AND x.kind = 1 AND x.meter_id >= ? \
         AND r.meter_id IS NULL"
    );
    UnreadPart { sql, values: span_values(span, first_meter) }
}

/// Slots that are over, and whose record a spool may still have.
fn waiting(span: (u64, u64), first_meter: u64) -> UnreadPart {
    let sql = "SELECT v.meter_id, v.line_id, v.model, v.schedule_id, v.node_id, v.outcome AS reason, 1 AS slots, \
               v.slot AS first, v.slot AS last \
               FROM slot_ledger v WHERE v.slot >= ? AND v.slot < ? AND v.meter_id >= ? \
               AND v.ends > (SELECT horizon FROM ledger_horizon WHERE id = 1) AND v.ends <= UTC_TIMESTAMP(3) \
               AND v.outcome = 'waiting'";
    UnreadPart { sql: sql.to_owned(), values: span_values(span, first_meter) }
}

fn span_values((from, to): (u64, u64), first_meter: u64) -> Vec<Value> {
    let moment = |millis| moment("slot", millis).unwrap_or(Value::NULL);
    vec![moment(from), moment(to), first_meter.into()]
}

fn unread_row(row: &Row) -> Option<UnreadRow> {
    Some(UnreadRow {
        meter_id: cell(row, "meter_id")?,
        meter: cell(row, "meter")?,
        line: cell(row, "line")?,
        reason: cell(row, "reason")?,
        slots: cell(row, "slots")?,
        first: cell(row, "first_ms")?,
        last: cell(row, "last_ms")?,
        last_read: cell(row, "read_ms")?,
    })
}
