//! The high-water marks in `cluster_progress`: how far the cluster had come. A restored cluster compares its state with them.

mod registry;
pub mod shared_ids;

use std::collections::BTreeMap;
use std::time::Duration;

use metering_model::meter::{LineId, MeterId};
use mysql_async::{Row, Value};
use plant_state::plant::Plant;
use plant_state::plant::duty::Duties;
use plant_state::recovery::LastIds;
use plant_state::{State, UnixMillis};
use raft_store::Applied;
use raft_store::codec::{decode_state, encode_state};
pub use registry::{StoredRow, lines_after, meters_after};
use sql::connection::checkpoint::inspect;
use sql::connection::{DatabaseError, Session, cell, millis, only, table_names};

/// The leader writes the marks at least this often.
pub const MARKS_EVERY: Duration = Duration::from_secs(3);
/// Rows in one answer. So many of the largest lines still fit one entry of the log.
const PAGE_ROWS: usize = 100;
/// Small rows in one answer.
const LONG_PAGE_ROWS: usize = 10_000;
const ID_COLUMNS: [&str; 7] =
    ["last_node", "last_line", "last_meter", "last_command", "last_act", "last_alarm", "last_alarm_event"];

/// How far the cluster had come, by everything in the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct HighWaterMarks {
    pub generation: u64,
    /// The highest index of the log that a leader has recorded.
    pub applied: u64,
    /// The same in the ledger, which earlier releases write, too.
    pub ledger_applied: u64,
    pub ids: LastIds,
}

/// Creates the row if there is none.
pub async fn marks(session: &mut Session) -> Result<HighWaterMarks, DatabaseError> {
    session.execute("INSERT IGNORE INTO cluster_progress (id) VALUES (1)").await?;
    let highest = |column: &str, table: &str| format!("COALESCE((SELECT MAX({column}) FROM {table}), 0)");
    let sql = format!(
        "SELECT generation, applied, {} AS ledger_applied, last_node, GREATEST(last_line, {}) AS line, \
         GREATEST(last_meter, {}, {}) AS meter, GREATEST(last_command, {}) AS command, GREATEST(last_act, {}) AS act, \
         last_alarm, last_alarm_event FROM cluster_progress",
        highest("applied", "ledger_horizon"),
        highest("line_id", "line"),
        highest("meter_id", "meter"),
        highest("meter_id", "reading_latest"),
        highest("command_id", "command"),
        highest("act_id", "audit"),
    );
    let marks = |row: Row| {
        let id = |name| cell::<u64>(&row, name);
        let (node, line, meter, command, act) =
            (id("last_node")?, id("line")?, id("meter")?, id("command")?, id("act")?);
        let ids =
            LastIds { node, line, meter, command, act, alarm: id("last_alarm")?, alarm_event: id("last_alarm_event")? };
        Some(HighWaterMarks {
            generation: id("generation")?,
            applied: id("applied")?,
            ledger_applied: id("ledger_applied")?,
            ids,
        })
    };
    session.query_text(sql).await?.pop().and_then(marks).ok_or_else(|| session.unexpected("table", "cluster_progress"))
}

/// Raises the marks to `applied`, unless a later generation has the database. Returns the database's generation. It inserts no row:
/// that would make a dump fail that is being loaded.
pub async fn raise_marks(session: &mut Session, applied: &Applied) -> Result<u64, DatabaseError> {
    let state = &applied.state;
    let LastIds { node, line, meter, command, act, alarm, alarm_event } = state.last_ids();
    let plant = State { plant: Plant { duties: Duties::default(), ..state.plant.clone() }, ..State::default() };
    let plant = encode_state(&plant).map_err(|error| DatabaseError::BadRow(session.fault(error.to_string())))?;
    let ids = ID_COLUMNS.map(|column| format!("{column} = GREATEST({column}, ?)")).join(", ");
    let sql = format!(
        "UPDATE cluster_progress SET plant = ?, {ids}, generation = ?, applied = ?, written_at = UTC_TIMESTAMP(3) \
         WHERE id = 1 AND (generation, applied) <= (?, ?)"
    );
    let position = [state.recovery.generation, applied.index];
    let numbers = [node, line, meter, command, act, alarm, alarm_event].into_iter().chain(position).chain(position);
    session.execute_with(&sql, [Value::Bytes(plant)].into_iter().chain(numbers.map(Value::UInt)).collect()).await?;
    let rows = session.query("SELECT generation FROM cluster_progress WHERE id = 1", ()).await?;
    Ok(rows.first().and_then(only).unwrap_or(0))
}

/// Forgets the indexes of a log that is lost, and gives the database to `generation`.
pub async fn begin_generation(session: &mut Session, generation: u64) -> Result<(), DatabaseError> {
    session.execute("UPDATE ledger_horizon SET applied = 0 WHERE id = 1").await?;
    session
        .execute_with("UPDATE cluster_progress SET generation = ?, applied = 0 WHERE id = 1", vec![generation.into()])
        .await
}

/// The times of `count` audit rows, from number `first` on.
pub async fn act_times(
    session: &mut Session,
    first: u64,
    count: usize,
) -> Result<BTreeMap<u64, UnixMillis>, DatabaseError> {
    let at = millis("at");
    let sql = format!("SELECT act_id AS id, {at} AS at_ms FROM audit WHERE act_id >= ? ORDER BY act_id LIMIT {count}");
    Ok(session.select(&sql, vec![first.into()], id_and_time).await?.into_iter().collect())
}

/// The next acts after number `after` that were done, with their numbers and texts.
pub async fn acts_after(session: &mut Session, after: u64) -> Result<Vec<(u64, String)>, DatabaseError> {
    let sql = format!(
        "SELECT act_id, what FROM audit WHERE act_id > ? AND is_done = 1 ORDER BY act_id LIMIT {LONG_PAGE_ROWS}"
    );
    session.select(&sql, vec![after.into()], |row| cell(row, "act_id").zip(cell(row, "what"))).await
}

/// The bytes of the last reading that a meter has pushed.
#[derive(Debug)]
pub struct LastTelegram {
    pub meter: u64,
    pub line: LineId,
    pub raw: Vec<u8>,
}

/// Of the next meters after `after`. A pushed reading has no epoch.
pub async fn last_telegrams_after(session: &mut Session, after: u64) -> Result<Vec<LastTelegram>, DatabaseError> {
    let sql = format!(
        "SELECT l.meter_id, m.line_id, r.raw FROM reading_latest l STRAIGHT_JOIN meter m ON m.meter_id = l.meter_id \
         STRAIGHT_JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind \
         WHERE l.meter_id > ? AND m.removed_at IS NULL AND r.epoch = 0 AND r.raw IS NOT NULL ORDER BY l.meter_id LIMIT {LONG_PAGE_ROWS}"
    );
    let read = |row: &Row| {
        Some(LastTelegram {
            meter: cell(row, "meter_id")?,
            line: LineId(cell(row, "line_id")?),
            raw: cell(row, "raw")?,
        })
    };
    let rows = session.query_within(session.settings.migrate_timeout, &sql, (after,)).await?;
    session.read_all("reading", &rows, read)
}

/// When the duties of the next meters after `after` last began or ended.
pub async fn duty_changes(session: &mut Session, after: MeterId) -> Result<Vec<(MeterId, UnixMillis)>, DatabaseError> {
    let sql = format!(
        "SELECT meter_id AS id, {} AS at_ms FROM duty WHERE meter_id > ? GROUP BY meter_id ORDER BY meter_id LIMIT {LONG_PAGE_ROWS}",
        millis("MAX(COALESCE(due_until, due_from))")
    );
    Ok(session
        .select(&sql, vec![after.0.into()], id_and_time)
        .await?
        .into_iter()
        .map(|(id, at)| (MeterId(id), at))
        .collect())
}

fn id_and_time(row: &Row) -> Option<(u64, UnixMillis)> {
    Some((cell(row, "id")?, UnixMillis(cell(row, "at_ms")?)))
}

/// What a cluster can be rebuilt from.
#[derive(Debug)]
pub struct Inventory {
    pub lines: u64,
    pub meters: u64,
    pub plant: Plant,
    pub last_node: u64,
    /// When the last checkpoint was written; 0: it has none.
    pub checkpoint_at: UnixMillis,
    /// Since a leader last wrote its marks. `None`: none ever did, and of the plant only the time zone is known.
    pub idle: Option<Duration>,
}

/// Changes nothing, and also reads the tables of a release without marks.
pub async fn inventory(session: &mut Session) -> Result<Inventory, DatabaseError> {
    let sql = "SELECT (SELECT COUNT(*) FROM line WHERE removed_at IS NULL), (SELECT COUNT(*) FROM meter WHERE removed_at IS NULL), \
               COALESCE((SELECT MAX(SUBSTRING_INDEX(calendar, ';', 1)) FROM schedule JOIN duty USING (schedule_id) \
                         WHERE due_until IS NULL AND calendar <> ''), \
                        (SELECT zone FROM keeper_progress WHERE duty = 'rolled' AND zone <> ''))";
    let row = session.query_text(sql.to_owned()).await?.pop().and_then(|row| mysql_async::from_row_opt(row).ok());
    let (lines, meters, zone): (u64, u64, Option<String>) = row.ok_or_else(|| session.unexpected("table", "meter"))?;
    let mut plant = Plant::default();
    plant.calendar.zone = zone.unwrap_or(plant.calendar.zone);
    let checkpoint_at = UnixMillis(inspect(session).await?.checkpoint.at);
    let unmarked = Inventory { lines, meters, plant, last_node: 0, checkpoint_at, idle: None };
    if !table_names(session).await?.iter().any(|table| table == "cluster_progress") {
        return Ok(unmarked);
    }
    let sql = "SELECT plant, last_node, ABS(TIMESTAMPDIFF(MICROSECOND, written_at, UTC_TIMESTAMP(3))) AS idle \
               FROM cluster_progress WHERE plant IS NOT NULL";
    let Some(row) = session.query(sql, ()).await?.pop() else { return Ok(unmarked) };
    let marked = || {
        let (plant, idle) = (decode_state(&cell::<Vec<u8>>(&row, "plant")?).ok()?.plant, cell(&row, "idle")?);
        let idle = Some(Duration::from_micros(idle));
        Some(Inventory { plant, last_node: cell(&row, "last_node")?, idle, ..unmarked })
    };
    marked().ok_or_else(|| session.unexpected("table", "cluster_progress"))
}
