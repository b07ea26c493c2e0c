//! Reads lines and meters back from the tables `line` and `meter`.

use metering_model::meter::{Address, LineId};
use mysql_async::Row;
use plant_state::membership::Labels;
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, PLACES, Parity, Registry, StopBits};
use sql::connection::{DatabaseError, Session, cell};

use super::PAGE_ROWS;
use crate::write::parity_cell;

/// A line or meter that was not removed.
#[derive(Debug)]
pub struct StoredRow<Spec> {
    pub id: u64,
    pub name: String,
    /// `None`: a cell cannot be read, or the meter's line is not registered.
    pub spec: Option<Spec>,
}

/// The next lines after the id `after`.
pub async fn lines_after(session: &mut Session, after: u64) -> Result<Vec<StoredRow<LineSpec>>, DatabaseError> {
    page(session, "line", after, line).await
}

/// The next meters after the id `after`; `registry` has their lines.
pub async fn meters_after(
    session: &mut Session,
    after: u64,
    registry: &Registry,
) -> Result<Vec<StoredRow<MeterSpec>>, DatabaseError> {
    page(session, "meter", after, |row| meter(row, registry)).await
}

async fn page<Spec>(
    session: &mut Session,
    table: &str,
    after: u64,
    spec: impl Fn(&Row) -> Option<Spec>,
) -> Result<Vec<StoredRow<Spec>>, DatabaseError> {
    let key = format!("{table}_id");
    let sql = format!("SELECT * FROM {table} WHERE {key} > ? AND removed_at IS NULL ORDER BY {key} LIMIT {PAGE_ROWS}");
    let stored = |row: &Row| Some(StoredRow { id: cell(row, &key)?, name: cell(row, "name")?, spec: spec(row) });
    let rows = session.query(&sql, (after,)).await?;
    rows.iter().map(stored).collect::<Option<_>>().ok_or_else(|| session.unexpected("table", table))
}

fn line(row: &Row) -> Option<LineSpec> {
    let stored = text(row, "parity")?;
    let with_stop_bits = |parity| [(parity, StopBits::One), (parity, StopBits::Two)];
    let mut known = [Parity::None, Parity::Even, Parity::Odd].into_iter().flat_map(with_stop_bits);
    let (parity, stop_bits) = known.find(|(parity, stop_bits)| parity_cell(*parity, *stop_bits) == stored)?;
    Some(LineSpec {
        name: cell(row, "name")?,
        endpoint: Endpoint::from_display(&text(row, "endpoint")?)?,
        baud: cell(row, "baud")?,
        parity,
        stop_bits,
        extra_answer_ms: cell(row, "extra_answer_ms")?,
        repeats: cell(row, "repeats")?,
        requires: object(row, "requires")?,
        labels: labels(row)?,
        schedule: text(row, "schedule").map(|schedule| schedule.parse()).transpose().ok()?,
    })
}

fn meter(row: &Row, registry: &Registry) -> Option<MeterSpec> {
    let line = &registry.lines.get(&LineId(cell(row, "line_id")?))?.spec;
    let mut labels = labels(row)?;
    // The table repeats the labels of the line.
    labels.retain(|name, value| line.labels.get(name) != Some(value));
    Some(MeterSpec {
        name: cell(row, "name")?,
        line: line.name.clone(),
        address: Address::from_display(text(row, "dialect")?.parse().ok()?, &text(row, "address")?)?,
        profile: text(row, "profile"),
        schedule: schedule(row)?,
        enabled: cell(row, "enabled")?,
        labels,
        identity: text(row, "identity"),
    })
}

fn schedule(row: &Row) -> Option<MeterSchedule> {
    let (rules, interval_s, offset_s) =
        (text(row, "schedule")?.parse().ok()?, cell(row, "interval_s")?, cell(row, "offset_s")?);
    let is_plain = interval_s > 0 && Schedule::every(interval_s, offset_s).unwrap_or_default() == rules;
    Some(if is_plain { MeterSchedule::Interval { interval_s, offset_s } } else { MeterSchedule::Rules(rules) })
}

fn labels(row: &Row) -> Option<Labels> {
    let mut labels = object(row, "labels")?;
    labels.extend(PLACES.into_iter().filter_map(|place| Some((place.to_owned(), text(row, place)?))));
    Some(labels)
}

fn object(row: &Row, column: &str) -> Option<Labels> {
    text(row, column).map_or_else(|| Some(Labels::new()), |json| serde_json::from_str(&json).ok())
}

/// `None` if the cell is empty or NULL.
fn text(row: &Row, column: &str) -> Option<String> {
    cell::<String>(row, column).filter(|text| !text.is_empty())
}
