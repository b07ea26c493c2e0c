//! The counters of meters in a span, for bills.
//!
//! ```text
//!   reading         the value of one slot, as long as single readings are kept
//!   reading_day     the first and last value of each day, for ever
//! ```

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use mysql_async::{Row, Value};
use raft_store::state::registry::PLACES;

use super::Reader;
use crate::connection::{DatabaseError, Session, cell, millis, moment};
use crate::selection::MeterCondition;

/// A counter that can be billed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counter {
    Energy,
    CoolingEnergy,
    Volume,
}

impl Counter {
    pub const ALL: [Self; 3] = [Self::Energy, Self::CoolingEnergy, Self::Volume];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Energy => "energy",
            Self::CoolingEnergy => "cooling_energy",
            Self::Volume => "volume",
        }
    }

    const fn unit(self) -> &'static str {
        match self {
            Self::Energy | Self::CoolingEnergy => "joule",
            Self::Volume => "millilitre",
        }
    }
}

/// What a counter showed.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Register {
    /// Unix ms.
    pub at: u64,
    pub value: i64,
    /// Of the device that answered; empty where it did not say.
    pub identity: String,
    /// The marks of the reading; of a day, those of all its readings together.
    pub quality: u32,
}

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

/// The registers of several meters, by meter.
pub type Registers = Vec<(u64, Register)>;

impl Reader {
    /// The meters behind `after` for which all conditions hold, by id, at most `limit`; of the removed ones those that were there at
    /// `since` or later.
    pub async fn meter_places(
        &self,
        conditions: &[MeterCondition],
        after: u64,
        since: u64,
        limit: u32,
    ) -> Result<Vec<MeterPlace>, DatabaseError> {
        let selected: String = conditions.iter().map(|condition| format!(" AND {}", condition.sql())).collect();
        let condition =
            format!("m.meter_id > ? AND (m.removed_at IS NULL OR m.removed_at >= ?){selected} ORDER BY m.meter_id");
        self.connection
            .run(async |session| {
                let since = moment("since", since).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
                let values =
                    [after.into(), since].into_iter().chain(conditions.iter().flat_map(MeterCondition::values));
                places(session, &format!("{condition} LIMIT {limit}"), values.collect()).await
            })
            .await
    }

    /// These meters, where the database knows them.
    pub async fn places_of(&self, meters: &BTreeSet<u64>) -> Result<Vec<MeterPlace>, DatabaseError> {
        let condition = format!("m.meter_id IN ({})", list(meters.iter()));
        self.connection.run(async |session| places(session, &condition, Vec::new()).await).await
    }

    /// What the counter showed in the slot that begins at `at`.
    pub async fn registers_at(&self, counter: Counter, meters: &[u64], at: u64) -> Result<Registers, DatabaseError> {
        self.readings_between(counter, meters, at, at + 1).await
    }

    /// What the counter showed in every slot from `from` up to before `to`.
    pub async fn readings_between(
        &self,
        counter: Counter,
        meters: &[u64],
        from: u64,
        to: u64,
    ) -> Result<Registers, DatabaseError> {
        let column = format!("{}_{}", counter.name(), counter.unit());
        let sql = format!(
            "SELECT meter_id, {}, {column}, identity, quality FROM reading \
             WHERE meter_id IN ({}) AND slot >= ? AND slot < ? AND {column} IS NOT NULL ORDER BY meter_id, slot, kind",
            millis("slot"),
            list(meters.iter())
        );
        let query = async |session: &mut Session| {
            let bound = |at| moment("slot", at).map_err(|text| DatabaseError::BadRow(session.fault(text)));
            let values = vec![bound(from)?, bound(to)?];
            let rows = session.query(&sql, values).await?;
            let found: Option<_> = rows.iter().map(|row| register(row, 1)).collect();
            found.ok_or_else(|| session.unexpected("table", "reading"))
        };
        self.connection.run(query).await
    }

    /// The first and the last value of each day from `from` to `to`, in order. The time of a last value is that of the day's last
    /// reading.
    pub async fn day_registers(
        &self,
        counter: Counter,
        meters: &[u64],
        from: Date,
        to: Date,
    ) -> Result<Registers, DatabaseError> {
        let (name, unit) = (counter.name(), counter.unit());
        let sql = format!(
            "SELECT meter_id, {}, {name}_first_{unit}, identity_first, doubts, {}, {name}_last_{unit}, identity_last, doubts \
             FROM reading_day WHERE meter_id IN ({}) AND day >= ? AND day <= ? AND {name}_last_{unit} IS NOT NULL \
             ORDER BY meter_id, day",
            millis("first_slot"),
            millis("last_slot"),
            list(meters.iter())
        );
        let query = async |session: &mut Session| {
            let rows = session.query(&sql, vec![from.to_string(), to.to_string()]).await?;
            let both = |row: &Row| Some([register(row, 1)?, register(row, 5)?]);
            let found: Option<Vec<_>> = rows.iter().map(both).collect();
            let found = found.ok_or_else(|| session.unexpected("table", "reading_day"))?;
            Ok(found.into_iter().flatten().collect())
        };
        self.connection.run(query).await
    }
}

/// Numbers, and as text: a statement has at most 65,535 places for values.
fn list<'a>(ids: impl Iterator<Item = &'a u64>) -> String {
    let ids: Vec<_> = ids.map(u64::to_string).collect();
    if ids.is_empty() { "NULL".to_owned() } else { ids.join(",") }
}

/// Moment, value, identity and quality, from this column on; the meter is in the first.
fn register(row: &Row, from: usize) -> Option<(u64, Register)> {
    let register = Register {
        at: cell(row, from)?,
        value: cell(row, from + 1)?,
        identity: cell(row, from + 2)?,
        quality: cell(row, from + 3)?,
    };
    Some((cell(row, 0)?, register))
}

async fn places(session: &mut Session, condition: &str, values: Vec<Value>) -> Result<Vec<MeterPlace>, DatabaseError> {
    let columns = PLACES.map(|place| format!("m.{place}")).join(", ");
    let sql = format!(
        "SELECT m.meter_id, m.name, COALESCE(l.name, CONCAT('#', m.line_id)), m.removed_at IS NOT NULL, \
         COALESCE(CAST(m.labels AS CHAR), '{{}}'), {columns} \
         FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE {condition}"
    );
    let rows = session.query(&sql, values).await?;
    let found: Option<_> = rows.iter().map(place).collect();
    found.ok_or_else(|| session.unexpected("table", "meter"))
}

fn place(row: &Row) -> Option<MeterPlace> {
    let mut labels: BTreeMap<String, String> = serde_json::from_str(&cell::<String>(row, 4)?).ok()?;
    for (at, label) in (5..).zip(PLACES) {
        let value: String = cell(row, at)?;
        if !value.is_empty() {
            labels.insert(label.to_owned(), value);
        }
    }
    Some(MeterPlace {
        id: cell(row, 0)?,
        name: cell(row, 1)?,
        line: cell(row, 2)?,
        is_removed: cell::<u8>(row, 3)? != 0,
        labels,
    })
}
