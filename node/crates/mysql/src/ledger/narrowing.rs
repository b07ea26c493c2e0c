//! Which meters a filter can select, so that statements need not read the rows of all others.

use sql::connection::{DatabaseError, Session, only};

use super::count_statement::is_due;
use super::query::{LedgerQuery, SlotFilter};
use crate::read::places::list;
use crate::selection::MeterCondition;

const LISTED_MAX: usize = 5_000;

/// It may have more meters than the filter selects, which still has to be applied.
#[derive(Debug)]
pub enum MeterIds {
    /// A condition that follows a column, such as `IN (1,2)`.
    Listed(String),
    /// Many, and none below this one.
    From(u64),
}

impl MeterIds {
    pub async fn of(session: &mut Session, filter: &SlotFilter) -> Result<Self, DatabaseError> {
        if filter.only.is_empty() {
            return Ok(Self::From(0));
        }
        let by_lines = !filter.names_meters();
        let conditions = Vec::from_iter(filter.only.iter().filter(|it| it.is_about_lines() == by_lines).cloned());
        let (condition, values) = MeterCondition::together(&conditions);
        // A slot belongs to the line on which it was due.
        let rows = match by_lines {
            true => format!("duty WHERE line_id IN (SELECT l.line_id FROM line l WHERE {condition})"),
            false => format!("meter m WHERE {condition}"),
        };
        let sql = format!("SELECT DISTINCT meter_id FROM {rows} ORDER BY meter_id LIMIT {}", LISTED_MAX + 1);
        let ids: Vec<u64> = session.select(&sql, values, only).await?;
        Ok(match ids.first() {
            Some(first) if ids.len() > LISTED_MAX => Self::From(*first),
            _ => Self::Listed(format!("IN ({})", list(&ids))),
        })
    }
}

impl LedgerQuery {
    /// Whether it is plain, without counting their slots, that more than `most` meters were due.
    pub async fn has_more_meters(&self, filter: &SlotFilter, most: u32) -> Result<bool, DatabaseError> {
        let query = async |session: &mut Session| {
            let MeterIds::From(first) = MeterIds::of(session, filter).await? else { return Ok(false) };
            let sql = format!(
                "SELECT DISTINCT STRAIGHT_JOIN d.meter_id FROM duty d FORCE INDEX (PRIMARY) JOIN (SELECT schedule_id, MIN(slot) AS first, \
                 MAX(slot) AS last FROM schedule_slot WHERE slot >= ? AND slot < ? AND slot <= UTC_TIMESTAMP(3) GROUP BY 1 LIMIT {}) s \
                 ON s.schedule_id = d.schedule_id LEFT JOIN meter m ON m.meter_id = d.meter_id LEFT JOIN line l ON l.line_id = d.line_id \
                 WHERE d.meter_id >= {first} AND ({} OR {}){} LIMIT {most}, 1",
                u32::MAX,
                is_due("s.first"),
                is_due("s.last"),
                filter.conditions()
            );
            let values = [session.moment(filter.from)?, session.moment(filter.to)?].into_iter().chain(filter.values());
            Ok(!session.query(&sql, Vec::from_iter(values)).await?.is_empty())
        };
        self.in_snapshot(query).await
    }
}
