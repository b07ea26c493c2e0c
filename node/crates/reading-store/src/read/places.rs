//! Meters with their names and labels, also removed ones.

use std::collections::{BTreeMap, BTreeSet};

use crate::meter_sets::list;
use mysql_async::Row;
use plant_state::registry::PLACES;
use sql::connection::{DatabaseError, Session, cell, only};

use super::Reader;

/// A meter, also one that was removed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MeterPlace {
    pub id: u64,
    pub name: String,
    pub line: String,
    /// Its own and its line's.
    pub labels: BTreeMap<String, String>,
    pub is_removed: bool,
}

impl Reader {
    /// These meters, where the database knows them.
    pub async fn places_of(&self, meters: &BTreeSet<u64>) -> Result<Vec<MeterPlace>, DatabaseError> {
        self.connection.run(async |session| places(session, &list(meters)).await).await
    }

    /// The identity in the last reading of each of `meters` that has one.
    pub async fn reported_identities(&self, meters: &BTreeSet<u64>) -> Result<BTreeMap<u64, String>, DatabaseError> {
        if meters.is_empty() {
            return Ok(BTreeMap::new());
        }
        let sql = format!(
            "SELECT l.meter_id, r.identity FROM reading_latest l \
             STRAIGHT_JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind \
             WHERE l.meter_id IN ({}) AND r.identity <> ''",
            list(meters)
        );
        let identity = |row: &Row| cell::<u64>(row, "meter_id").zip(cell::<String>(row, "identity"));
        let found = self.connection.run(async |session| session.select(&sql, Vec::new(), identity).await).await?;
        Ok(found.into_iter().collect())
    }

    /// The meters whose last reading has `part` in its identity, in any case.
    pub async fn meters_reporting(&self, part: &str) -> Result<Vec<u64>, DatabaseError> {
        let sql = "SELECT l.meter_id FROM reading_latest l \
                   STRAIGHT_JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind \
                   WHERE LOCATE(?, UPPER(r.identity)) > 0 ORDER BY l.meter_id";
        self.connection.run(async |session| session.select(sql, vec![part.to_uppercase().into()], only).await).await
    }
}

/// By id. `meters` is a [`list`].
pub async fn places(session: &mut Session, meters: &str) -> Result<Vec<MeterPlace>, DatabaseError> {
    let columns = PLACES.map(|place| format!("m.{place}")).join(", ");
    let sql = format!(
        "SELECT m.meter_id, m.name, COALESCE(l.name, CONCAT('#', m.line_id)) AS line, m.removed_at IS NOT NULL AS is_removed, \
         COALESCE(CAST(m.labels AS CHAR), '{{}}') AS others, {columns} \
         FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE m.meter_id IN ({meters}) ORDER BY m.meter_id"
    );
    let rows = session.query_text(sql).await?;
    let found: Option<_> = rows.iter().map(place).collect();
    found.ok_or_else(|| session.unexpected("table", "meter"))
}

fn place(row: &Row) -> Option<MeterPlace> {
    let mut labels: BTreeMap<String, String> = serde_json::from_str(&cell::<String>(row, "others")?).ok()?;
    for label in PLACES {
        let value: String = cell(row, label)?;
        if !value.is_empty() {
            labels.insert(label.to_owned(), value);
        }
    }
    Some(MeterPlace {
        id: cell(row, "meter_id")?,
        name: cell(row, "name")?,
        line: cell(row, "line")?,
        is_removed: cell::<u8>(row, "is_removed")? != 0,
        labels,
    })
}
