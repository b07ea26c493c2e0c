//! Queries of the console about the ledger. They run on a connection of their own that writes nothing, and each
//! statement ends within `statement_timeout`.

use base::config;
use metering_model::meter::Quality;
use mysql_async::{Row, Value};
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, ExpectedCheckpoint, Session, SharedConnection, as_ms, cell};

use crate::begun_slots::BegunSlots;
use reading_store::PlantZone;
use reading_store::selection::{self, MeterCondition};

const FEW_METERS: usize = 1_000;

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

impl Group {
    /// Returns what [`Self::sql`] gives for a slot that `begins` then, in Unix ms; `None` if the name depends on the meter.
    pub(super) fn name_of_slot(&self, begins: u64, zone: &PlantZone, node: u64, reason: &str) -> Option<String> {
        Some(match self.name {
            "hour" => zone.civil(UnixMillis(begins)).strftime("%Y-%m-%d %H:00").to_string(),
            "day" => zone.day_of(UnixMillis(begins)).to_string(),
            "node" if node == 0 => String::new(),
            "node" => node.to_string(),
            "reason" => reason.to_owned(),
            _ => return None,
        })
    }
}

/// Returns whether any of these groups is among `by`.
pub fn is_by(by: &[Group], names: &[&str]) -> bool {
    by.iter().any(|group| names.contains(&group.name))
}

/// Returns the SQL condition that `slot` begins within the duty `d`.
pub fn is_due(slot: &str) -> String {
    format!("d.due_from <= {slot} AND (d.due_until IS NULL OR {slot} < d.due_until)")
}

/// Which slots a query is about.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SlotFilter {
    /// The start of the span in which the slots begin, inclusive, in Unix ms.
    pub from: u64,
    /// The end of that span, exclusive, in Unix ms.
    pub to: u64,
    /// The conditions that the meter of a slot has to meet, all of them.
    pub only: Vec<MeterCondition>,
}

impl SlotFilter {
    /// Returns the SQL conditions for [`Self::only`] over meter `m` and line `l`, each after an `AND` and with placeholders for its values.
    pub fn conditions(&self) -> String {
        self.only.iter().map(|condition| format!(" AND {}", condition.sql())).collect()
    }

    /// Returns whether a condition is about the table of meters.
    pub fn names_meters(&self) -> bool {
        self.only.iter().any(|condition| !condition.is_about_lines())
    }

    pub(super) fn names_lines(&self) -> bool {
        self.only.iter().any(MeterCondition::is_about_lines)
    }

    /// Returns the SQL conditions about the meter `m`, with their values.
    pub(super) fn of_meters(&self) -> (String, Vec<Value>) {
        MeterCondition::together(&Vec::from_iter(self.only.iter().filter(|it| !it.is_about_lines()).cloned()))
    }

    /// Returns the SQL conditions about the line `l`, with their values.
    pub(super) fn of_lines(&self) -> (String, Vec<Value>) {
        MeterCondition::together(&Vec::from_iter(self.only.iter().filter(|it| it.is_about_lines()).cloned()))
    }

    /// Returns the table of duties under `alias`, joined with meter `m` and line `l`. Selected meters come first, so that other duties are
    /// not read.
    pub(super) fn duties(&self, alias: &str) -> String {
        let duty = format!("duty {alias} FORCE INDEX (PRIMARY)");
        let tables =
            if self.names_meters() { format!("meter m JOIN {duty}") } else { format!("{duty} LEFT JOIN meter m") };
        format!("{tables} ON m.meter_id = {alias}.meter_id LEFT JOIN line l ON l.line_id = {alias}.line_id")
    }

    pub fn values(&self) -> impl Iterator<Item = Value> {
        self.only.iter().flat_map(MeterCondition::values)
    }
}

/// What became of one slot of one meter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerSlot {
    pub meter: u64,
    /// The slot's beginning, in Unix ms.
    pub slot: u64,
    /// The outcome: `on-time`, `late`, `backfilled` or `missed`.
    pub outcome: String,
}

/// Asks the database about the ledger; clones share one connection.
#[derive(Debug, Clone)]
pub struct LedgerQuery {
    pub(super) connection: SharedConnection,
    /// The most meters whose open slots are counted on demand, so that their counts are the present ones.
    pub(super) few_meters: usize,
}

impl LedgerQuery {
    /// Creates the client, which connects with its first query.
    pub fn new(config: &config::Mysql, settings: &config::Ledger) -> Self {
        let config = config::Mysql { statement_timeout: settings.statement_timeout, ..config.clone() };
        Self { connection: SharedConnection::new(config), few_meters: settings.count_ahead_meters.min(FEW_METERS) }
    }

    /// Makes the connection refuse servers that lack the cluster's last checkpoint.
    pub fn expecting(self, expected: ExpectedCheckpoint) -> Self {
        Self { connection: self.connection.expecting(expected), ..self }
    }

    /// Returns the slots that begin from `from` on and before `to`, in Unix ms, and are read or marked as missed. `meters` is a range of
    /// ids, without its end.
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

    /// Returns whether there is a meter or line for which the condition holds, or was one.
    pub async fn is_known(&self, condition: &MeterCondition) -> Result<bool, DatabaseError> {
        self.connection.run(async |session| selection::is_known(session, condition).await).await
    }

    /// Returns where the ledger begins, and up to when slots are accounted for, Unix ms; zeros where it has not begun.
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
            session.begin_read_only(session.settings.statement_timeout).await?;
            let found = query(session).await;
            session.end_transaction(found).await
        };
        self.connection.run(query).await
    }
}
