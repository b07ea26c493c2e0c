//! The tables `line`, `meter` and `command`: copies of the replicated state, for people who query the database, and for the names of
//! what was removed.

use std::collections::{BTreeMap, BTreeSet};

use billing::Labels;
use jiff::civil::Date;
use mysql_async::Value;
use plant_state::command::{Phase, Start};
use plant_state::command_replay::DetachedCommand;
use plant_state::plant::Plant;
use plant_state::registry::{Line, LineSpec, Meter, PLACES, Parity, Registry, StopBits};
use roaring::RoaringTreemap;
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, Table, only};
use sql::row;

use super::meter_history::keep_former_labels;
use crate::heat_requests::{Request, request};
use crate::meter_sets::list;

/// The columns that come from the labels of a line or a meter.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PlantLabels {
    /// The values of the labels [`PLACES`]; empty where there is none.
    pub places: [String; PLACES.len()],
    /// All other labels as a JSON object; `None` where there are none.
    pub others: Option<String>,
}

/// A row of `line`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct LineRow {
    pub id: u64,
    pub name: String,
    pub endpoint: String,
    pub baud: u32,
    /// See [`parity_cell`].
    pub parity: String,
    pub extra_answer_ms: u32,
    pub repeats: u8,
    /// The labels that a node needs, as a JSON object; `None` where there are none.
    pub requires: Option<String>,
    /// The schedule of meters that have no other; empty where there is none.
    pub schedule: String,
    pub labels: PlantLabels,
}

/// A row of `meter`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MeterRow {
    pub id: u64,
    pub name: String,
    /// The id of its line.
    pub line: u64,
    pub dialect: String,
    pub address: String,
    /// Seconds from slot to slot, where the schedule is one interval all year; else 0.
    pub interval_s: u32,
    /// Seconds after the interval's boundary.
    pub offset_s: u32,
    pub enabled: bool,
    /// Empty where the meter's answer says which profile it has.
    pub profile: String,
    /// The identity it must have in its answers; empty where any will do.
    pub identity: String,
    /// The schedule it is read by, wherever that is set.
    pub schedule: String,
    /// Its own labels and those of its line.
    pub labels: PlantLabels,
}

/// A row of `command`: one that has ended. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandRow {
    pub id: u64,
    pub meter: u64,
    /// The meter's line when the command was requested.
    pub line: u64,
    pub action: String,
    /// What stands behind the name of the action, if anything does.
    pub argument: String,
    /// Its idempotency key.
    pub key: String,
    pub requested_at: u64,
    pub deadline: u64,
    pub ended_at: u64,
    /// How it ended.
    pub state: String,
    pub detail: String,
    /// Every start, oldest first: moment, node, epoch.
    pub starts: Vec<(u64, u64, u64)>,
    /// The first command of those that were asked for together; 0: this one alone.
    pub batch: u64,
    pub asked_by: String,
}

/// Changes of the registry.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct RegistryChanges {
    /// New and changed lines.
    pub lines: Vec<LineRow>,
    /// New and changed meters.
    pub meters: Vec<MeterRow>,
    pub lines_gone: BTreeSet<u64>,
    pub meters_gone: BTreeSet<u64>,
    /// The plant's day, from which changed labels hold. `None`: the former ones are not kept.
    pub today: Option<Date>,
}

const LINES: Table = Table { name: "line", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
const METERS: Table = Table { name: "meter", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
// What ended never ends otherwise.
const COMMANDS: Table = Table { name: "command", on_duplicate: OnDuplicate::Keep };
/// Rows in one transaction. Group Replication and Galera limit the size of a transaction.
const TRANSACTION_ROWS: usize = 1_000;
const IDS_AT_ONCE: usize = 50_000;

/// Brings the tables `line` and `meter` to what `changes` say, lines before their meters. It commits in parts, and may be repeated.
pub async fn update_registry(session: &mut Session, changes: &RegistryChanges) -> Result<(), DatabaseError> {
    let RegistryChanges { lines_gone, meters_gone, .. } = changes;
    mark_removed(session, "meter", meters_gone).await?;
    // Their findings close.
    request(session, meters_gone.iter().map(|meter| Request::meter(*meter, changes.today))).await?;
    mark_removed(session, "line", lines_gone).await?;
    for lines in changes.lines.chunks(TRANSACTION_ROWS) {
        session.begin().await?;
        let written = LINES.insert(session, lines.iter().map(LineRow::values).collect()).await;
        session.end_transaction(written).await?;
    }
    for meters in changes.meters.chunks(TRANSACTION_ROWS) {
        session.begin().await?;
        let written = write_meters(session, meters, changes.today).await;
        session.end_transaction(written).await?;
    }
    Ok(())
}

/// Writes `meters` in the open transaction. With `today`, it keeps the labels that they had until then.
async fn write_meters(session: &mut Session, meters: &[MeterRow], today: Option<Date>) -> Result<(), DatabaseError> {
    let mut requests = Vec::new();
    if let Some(today) = today {
        let next: BTreeMap<_, _> = meters.iter().map(|meter| (meter.id, labels(meter))).collect();
        // A rename that has not committed yet holds these rows. Before its end, their new labels would look like a move.
        session.execute(&format!("SELECT 1 FROM meter WHERE meter_id IN ({}) FOR UPDATE", list(next.keys()))).await?;
        requests = keep_former_labels(session, &next, today).await?;
    }
    METERS.insert(session, meters.iter().map(MeterRow::values).collect()).await?;
    request(session, requests).await
}

/// What was removed stays in the tables: its readings keep its name and place.
async fn mark_removed(session: &mut Session, table: &str, ids: &BTreeSet<u64>) -> Result<(), DatabaseError> {
    let ids: Vec<_> = ids.iter().map(u64::to_string).collect();
    for ids in ids.chunks(TRANSACTION_ROWS) {
        let ids = ids.join(",");
        let sql = format!(
            "UPDATE {table} SET removed_at = UTC_TIMESTAMP(3) WHERE {table}_id IN ({ids}) AND removed_at IS NULL"
        );
        session.execute(&sql).await?;
    }
    Ok(())
}

/// The ids in `table`, which is `line` or `meter`, of what is not marked as removed.
pub async fn registered_ids(session: &mut Session, table: &'static str) -> Result<RoaringTreemap, DatabaseError> {
    let sql = format!(
        "SELECT {table}_id FROM {table} WHERE removed_at IS NULL AND {table}_id > ? ORDER BY {table}_id LIMIT {IDS_AT_ONCE}"
    );
    let mut ids = RoaringTreemap::new();
    loop {
        let rows: Vec<u64> = session.select(&sql, vec![ids.max().unwrap_or(0).into()], only).await?;
        ids.extend(&rows);
        if rows.len() < IDS_AT_ONCE {
            return Ok(ids);
        }
    }
}

/// Stores commands that have ended. Storing a command again changes nothing.
pub async fn write_commands(session: &mut Session, commands: &[CommandRow]) -> Result<(), DatabaseError> {
    let rows = commands.iter().map(|command| command.values(session)).collect::<Result<_, _>>()?;
    COMMANDS.insert(session, rows).await
}

impl PlantLabels {
    /// `value_of` gives the value of each label in [`PLACES`]. Where `labels` have a name twice, the last one counts.
    fn new<'a>(value_of: impl Fn(&str) -> Option<&'a str>, labels: impl Iterator<Item = (&'a str, &'a str)>) -> Self {
        let others: BTreeMap<_, _> = labels.filter(|(name, _)| !PLACES.contains(name)).collect();
        let others = if others.is_empty() { None } else { serde_json::to_string(&others).ok() };
        Self { places: PLACES.map(|name| value_of(name).unwrap_or_default().to_owned()), others }
    }
}

/// The column `parity`, which also tells of a second stop bit: `none`, or `none,2`.
pub fn parity_cell(parity: Parity, stop_bits: StopBits) -> String {
    match stop_bits {
        StopBits::One => parity.name().to_owned(),
        StopBits::Two => format!("{},2", parity.name()),
    }
}

impl LineRow {
    pub fn of(line: &Line) -> Self {
        let LineSpec { labels, schedule, .. } = &line.spec;
        Self {
            id: line.id.0,
            name: line.spec.name.clone(),
            endpoint: line.spec.endpoint.to_string(),
            baud: line.spec.baud,
            parity: parity_cell(line.spec.parity, line.spec.stop_bits),
            extra_answer_ms: line.spec.extra_answer_ms,
            repeats: line.spec.repeats,
            requires: serde_json::to_string(&line.spec.requires).ok().filter(|_| !line.spec.requires.is_empty()),
            schedule: schedule.as_ref().map(ToString::to_string).unwrap_or_default(),
            labels: PlantLabels::new(
                |place| labels.get(place).map(String::as_str),
                labels.iter().map(|(name, value)| (&**name, &**value)),
            ),
        }
    }

    fn values(&self) -> NamedRow {
        let Self { id, name, endpoint, baud, parity, extra_answer_ms, repeats, requires, schedule, labels } = self;
        let [region, station, community, building, unit, household] = &labels.places;
        row! {
            line_id: id, name, endpoint, baud, parity, schedule, extra_answer_ms, repeats, requires,
            region, station, community, building, unit, household, labels: &labels.others, removed_at: Value::NULL,
        }
    }
}

impl MeterRow {
    pub fn of(plant: &Plant, registry: &Registry, meter: &Meter) -> Self {
        let (schedule, _) = plant.schedule_of(registry, meter);
        let (interval_s, offset_s) = schedule.interval().unwrap_or((0, 0));
        Self {
            id: meter.id.0,
            name: meter.name.clone(),
            line: meter.line.0,
            dialect: meter.address.dialect().name().to_owned(),
            address: meter.address.to_string(),
            interval_s,
            offset_s,
            enabled: meter.enabled,
            profile: meter.profile.clone().unwrap_or_default(),
            identity: meter.identity.clone().unwrap_or_default(),
            schedule: schedule.to_string(),
            labels: PlantLabels::new(|place| registry.label(meter, place), registry.labels(meter)),
        }
    }

    fn values(&self) -> NamedRow {
        let Self { id, name, line, dialect, address, interval_s, offset_s, profile, identity, schedule, .. } = self;
        let [region, station, community, building, unit, household] = &self.labels.places;
        row! {
            meter_id: id, name, line_id: line, dialect, address, interval_s, offset_s, enabled: u8::from(self.enabled),
            profile, identity, schedule, region, station, community, building, unit, household,
            labels: &self.labels.others, removed_at: Value::NULL,
        }
    }
}

impl CommandRow {
    /// `None` while the command is open.
    pub fn of(DetachedCommand { command, batch, asked_by }: &DetachedCommand) -> Option<Self> {
        let Phase::Ended { at, outcome } = &command.phase else { return None };
        let start = |start: &Start| (start.at.0, start.node.0, start.epoch.0);
        Some(Self {
            id: command.id.0,
            meter: command.request.meter.0,
            line: command.line.0,
            action: command.request.action.name().to_owned(),
            argument: command.request.action.argument(),
            key: command.request.key.clone(),
            requested_at: command.requested_at.0,
            deadline: command.request.deadline.0,
            ended_at: at.0,
            state: outcome.name().to_owned(),
            detail: outcome.detail(),
            starts: command.starts.iter().map(start).collect(),
            batch: batch.map_or(0, |first| first.0),
            asked_by: asked_by.clone(),
        })
    }

    fn values(&self, session: &Session) -> Result<NamedRow, DatabaseError> {
        let start = |(at, node, epoch): &(u64, u64, u64)| serde_json::json!({"at": at, "node": node, "epoch": epoch});
        let starts = serde_json::Value::Array(self.starts.iter().map(start).collect());
        let Self { action, state, detail, argument, asked_by, .. } = self;
        Ok(row! {
            command_id: self.id, meter_id: self.meter, line_id: self.line, action, idempotency_key: &self.key,
            requested_at: session.moment(self.requested_at)?, deadline: session.moment(self.deadline)?,
            ended_at: session.moment(self.ended_at)?, state, detail, starts: starts.to_string(), argument,
            batch_id: self.batch, asked_by,
        })
    }
}

fn labels(meter: &MeterRow) -> Labels {
    let others = meter.labels.others.as_deref().and_then(|json| serde_json::from_str(json).ok());
    let mut labels: Labels = others.unwrap_or_default();
    labels.extend(metering_model::place::PlacePath(meter.labels.places.clone()).labels());
    labels
}
