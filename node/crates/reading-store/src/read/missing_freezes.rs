//! Freezes that nobody read, of meters that can still be asked for them.
//!
//! Only meters that were read since then count: one that is silent cannot tell of the past either, and has the most
//! missed slots. Only slots of the duty that goes on count. Months come before days, and newer ones before older ones.

use base::config;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, SharedConnection, as_ms, cell};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissedFreeze {
    pub meter: u64,
    /// Unix ms.
    pub slot: u64,
    /// 1 of a day, 2 of a month.
    pub freeze: u32,
}

/// Finds missed freezes; clones share one connection.
#[derive(Debug, Clone)]
pub struct MissingFreezes {
    connection: SharedConnection,
    limit: u32,
}

impl MissingFreezes {
    /// Connects with its first query.
    pub fn new(config: &config::Mysql, settings: &config::Backfill) -> Self {
        let config = config::Mysql { statement_timeout: settings.statement_timeout, ..config.clone() };
        Self { connection: SharedConnection::new(config), limit: settings.freezes_per_ask }
    }

    /// The missed freezes of `meters` whose slot begins at `since`, Unix ms, or later: at most
    /// `freezes_per_ask`.
    pub async fn of(&self, meters: &[u64], since: u64) -> Result<Vec<MissedFreeze>, DatabaseError> {
        if meters.is_empty() {
            return Ok(Vec::new());
        }
        let query = async |session: &mut Session| {
            let since = session.moment(since)?;
            let rows = session.query(&select(meters, self.limit), vec![since]).await?;
            let freezes = rows.iter().map(missed_freeze).collect::<Option<_>>();
            freezes.ok_or_else(|| session.unexpected("table", "missed"))
        };
        self.connection.run(query).await
    }
}

fn select(meters: &[u64], limit: u32) -> String {
    let meters = meters.iter().map(u64::to_string).collect::<Vec<_>>().join(", ");
    format!(
        "SELECT STRAIGHT_JOIN d.meter_id, {}, s.freeze_of FROM duty d \
         JOIN reading_latest n ON n.meter_id = d.meter_id \
         JOIN missed x ON x.meter_id = d.meter_id AND x.kind = 1 AND x.slot >= ? AND x.slot >= d.due_from \
           AND x.slot < n.slot \
         JOIN schedule_slot s ON s.schedule_id = d.schedule_id AND s.slot = x.slot AND s.freeze_of IS NOT NULL \
         WHERE d.meter_id IN ({meters}) AND d.due_until IS NULL \
         ORDER BY s.freeze_of DESC, x.slot DESC, d.meter_id LIMIT {limit}",
        as_ms("x.slot")
    )
}

fn missed_freeze(row: &Row) -> Option<MissedFreeze> {
    Some(MissedFreeze { meter: cell(row, "meter_id")?, slot: cell(row, "slot_ms")?, freeze: cell(row, "freeze_of")? })
}
