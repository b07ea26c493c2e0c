//! Which meters a filter can select, so that statements need not read the rows of all others.

use sql::connection::{DatabaseError, Session, only};

use super::count_statement::is_due;
use super::query::{LedgerQuery, SlotFilter};
use crate::rollup::block::{BLOCK, is_in_block};
use crate::rollup::slot_sum::among;
use crate::selection::MeterCondition;

const LISTED_MAX: usize = 5_000;
/// Reading a pack takes about as long as looking up so many rows.
const ROWS_PER_PACK: usize = 10;

/// It may have more meters than the filter selects, which still has to be applied.
#[derive(Debug)]
pub enum MeterIds {
    /// In order.
    Listed(Vec<u64>),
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
            _ => Self::Listed(ids),
        })
    }

    /// A condition that follows a column, such as `IN (1,2)`.
    pub fn listed(&self) -> Option<String> {
        let Self::Listed(ids) = self else { return None };
        Some(among(ids))
    }

    /// Whether their own rows are read sooner than the packs of their blocks.
    pub fn is_sparse(&self) -> bool {
        matches!(self, Self::Listed(ids) if ids.len() <= ROWS_PER_PACK * by_block(ids).count())
    }

    /// The first block from this one on that has some of them, with a condition for their ids.
    pub async fn block_from(&self, session: &mut Session, block: u64) -> Result<Option<(u64, String)>, DatabaseError> {
        Ok(match self {
            Self::Listed(ids) => by_block(ids).find(|(own, _)| *own >= block).map(|(block, ids)| (block, among(ids))),
            Self::From(lowest) => {
                let sql = "SELECT meter_id FROM duty WHERE meter_id >= ? ORDER BY meter_id LIMIT 1";
                let next = session.select(sql, vec![(block * BLOCK).max(*lowest).into()], only::<u64>).await?.pop();
                next.map(|meter| (meter / BLOCK, is_in_block(meter / BLOCK)))
            }
        })
    }
}

fn by_block(ids: &[u64]) -> impl Iterator<Item = (u64, &[u64])> {
    ids.chunk_by(|one, next| one / BLOCK == next / BLOCK).filter_map(|ids| Some((ids.first()? / BLOCK, ids)))
}

impl LedgerQuery {
    /// Whether it is plain, without counting their slots, that more than `most` meters were due.
    pub async fn has_more_meters(&self, filter: &SlotFilter, most: u32) -> Result<bool, DatabaseError> {
        let query = async |session: &mut Session| {
            if !filter.names_meters() && matches!(MeterIds::of(session, filter).await?, MeterIds::Listed(_)) {
                return Ok(false);
            }
            let sql = format!(
                "SELECT DISTINCT STRAIGHT_JOIN d.meter_id FROM {} JOIN (SELECT schedule_id, MIN(slot) AS first, \
                 MAX(slot) AS last FROM schedule_slot WHERE slot >= ? AND slot < ? AND slot <= UTC_TIMESTAMP(3) GROUP BY 1 LIMIT {}) s \
                 ON s.schedule_id = d.schedule_id WHERE ({} OR {}){} LIMIT {most}, 1",
                filter.duties("d"),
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
