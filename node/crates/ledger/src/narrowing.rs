//! Which meters a filter can select, so that statements need not read the rows of all others.

use sql::connection::{DatabaseError, Session, only};

use super::query::{SlotFilter, is_due};
use reading_store::count_marks::{BLOCK, is_in_block};
use reading_store::meter_sets::among;
use reading_store::meter_sets::around;

const LISTED_MAX: usize = 5_000;
/// The number of rows that can be looked up in about the time that reading one pack takes.
const ROWS_PER_PACK: usize = 10;

/// The ids of the meters that a filter can select. They may be more than it does select, so the filter still has to be applied.
#[derive(Debug)]
pub enum MeterIds {
    /// All ids, in ascending order.
    Listed(Vec<u64>),
    /// The first of too many ids to list, in ascending order. Without a filter, none is known.
    Many(Vec<u64>),
}

impl MeterIds {
    pub async fn of(session: &mut Session, filter: &SlotFilter) -> Result<Self, DatabaseError> {
        if filter.only.is_empty() {
            return Ok(Self::Many(Vec::new()));
        }
        let by_lines = !filter.names_meters();
        let (condition, values) = if by_lines { filter.of_lines() } else { filter.of_meters() };
        // A slot belongs to the line on which it was due.
        let rows = match by_lines {
            true => format!("duty WHERE line_id IN (SELECT l.line_id FROM line l WHERE {condition})"),
            false => format!("meter m WHERE {condition}"),
        };
        let sql = format!("SELECT DISTINCT meter_id FROM {rows} ORDER BY meter_id LIMIT {}", LISTED_MAX + 1);
        let ids: Vec<u64> = session.select(&sql, values, only).await?;
        Ok(if ids.len() > LISTED_MAX { Self::Many(ids) } else { Self::Listed(ids) })
    }

    /// Returns a lower bound of the ids.
    pub fn lowest(&self) -> u64 {
        let (Self::Listed(ids) | Self::Many(ids)) = self;
        ids.first().copied().unwrap_or(0)
    }

    /// Returns a condition that follows a column, such as `IN (1,2)`; `None` if the ids are too many to list.
    pub fn listed(&self) -> Option<String> {
        let Self::Listed(ids) = self else { return None };
        Some(among(ids))
    }

    /// Returns whether reading the meters' own rows is faster than reading the packs of their blocks.
    pub fn is_sparse(&self) -> bool {
        matches!(self, Self::Listed(ids) if ids.len() <= ROWS_PER_PACK * by_block(ids).count())
    }

    /// Returns the first block from `block` on that may have some of the meters, with a condition for their ids.
    async fn block_from(&self, session: &mut Session, block: u64) -> Result<Option<(u64, String)>, DatabaseError> {
        let (Self::Listed(ids) | Self::Many(ids)) = self;
        let known_until = match self {
            Self::Listed(_) => None,
            Self::Many(first) => Some(first.last().map_or(0, |last| last / BLOCK)),
        };
        let known = by_block(ids).find(|(own, _)| (block..known_until.unwrap_or(u64::MAX)).contains(own));
        let (None, Some(unknown)) = (known, known_until) else {
            return Ok(known.map(|(block, ids)| (block, around(ids))));
        };
        let sql = "SELECT meter_id FROM duty WHERE meter_id >= ? ORDER BY meter_id LIMIT 1";
        let next = session.select(sql, vec![(block.max(unknown) * BLOCK).into()], only::<u64>).await?.pop();
        Ok(next.map(|meter| (meter / BLOCK, is_in_block(meter / BLOCK))))
    }

    /// Returns the blocks that may have some of the meters, in order, each with a condition for their ids.
    pub async fn blocks(&self, session: &mut Session) -> Result<Vec<(u64, String)>, DatabaseError> {
        let mut blocks = Vec::new();
        let mut next = 0;
        while let Some(block) = self.block_from(session, next).await? {
            next = block.0 + 1;
            blocks.push(block);
        }
        Ok(blocks)
    }

    /// Returns conditions for ids that together cover each of the meters once. Meters that are too many to list have one for each block.
    pub async fn pages(&self, session: &mut Session) -> Result<Vec<String>, DatabaseError> {
        match self.listed() {
            Some(ids) => Ok(vec![ids]),
            None => Ok(self.blocks(session).await?.into_iter().map(|(_, ids)| ids).collect()),
        }
    }
}

fn by_block(ids: &[u64]) -> impl Iterator<Item = (u64, &[u64])> {
    ids.chunk_by(|one, next| one / BLOCK == next / BLOCK).filter_map(|ids| Some((ids.first()? / BLOCK, ids)))
}

/// Returns whether more than `most` meters were certainly due, without counting their slots.
pub async fn has_more_meters(session: &mut Session, filter: &SlotFilter, most: u32) -> Result<bool, DatabaseError> {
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
}
