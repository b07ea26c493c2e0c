//! Meters whose last reading has marks, for a leader that has just begun.

use std::ops::Range;

use base::config;
use metering_model::meter::Quality;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, SharedConnection, as_ms, cell};

/// A meter whose last reading has marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MarkedMeter {
    pub meter: u64,
    pub line: u64,
    /// The slot of that reading, Unix ms.
    pub slot: u64,
    pub quality: Quality,
}

/// Clones share one connection.
#[derive(Debug, Clone)]
pub struct MarkedMeters {
    connection: SharedConnection,
}

impl MarkedMeters {
    /// Connects with its first query.
    pub fn new(config: &config::Mysql) -> Self {
        Self { connection: SharedConnection::new(config.clone()) }
    }

    /// Those of `meters` whose last reading has any of `marks`.
    pub async fn among(&self, meters: Range<u64>, marks: Quality) -> Result<Vec<MarkedMeter>, DatabaseError> {
        let sql = format!(
            "SELECT l.meter_id, r.line_id, {}, r.quality FROM reading_latest l \
             JOIN reading r ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind \
             WHERE l.meter_id >= {} AND l.meter_id < {} AND r.quality & {} <> 0",
            as_ms("l.slot"),
            meters.start,
            meters.end,
            marks.0
        );
        let query = async |session: &mut Session| {
            let rows = session.query_text(sql.clone()).await?;
            rows.iter().map(marked_meter).collect::<Option<_>>().ok_or_else(|| session.unexpected("table", "reading"))
        };
        self.connection.run(query).await
    }
}

fn marked_meter(row: &Row) -> Option<MarkedMeter> {
    let quality = Quality(cell(row, "quality")?);
    Some(MarkedMeter {
        meter: cell(row, "meter_id")?,
        line: cell(row, "line_id")?,
        slot: cell(row, "slot_ms")?,
        quality,
    })
}
