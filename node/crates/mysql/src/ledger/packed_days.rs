//! The part of a summary that comes from `slot_pack`. Moments are Unix ms.
//!
//! ```text
//!   for each block:  its selected meters and their groups --+--> sums
//!                    its packs of the days and hours -------+--> gaps, where one is missing or outdated
//! ```
//!
//! The server works on one core for each connection, so a second one takes every other block. Its snapshot is a moment later than
//! the summary's. All rows of a block are read in one snapshot.

mod block_sums;
mod ranks;
mod selection;
mod selection_rows;
mod worker;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use jiff::ToSpan as _;
use raft_store::state::UnixMillis;
use selection_rows::SelectionRows;
use sql::connection::{DatabaseError, Session, SharedConnection, millis, only};
use worker::{Part, Worker};

use super::clock::LedgerClock;
use super::narrowing::MeterIds;
use super::outcome_sums::OutcomeSums;
use super::query::{Group, SlotFilter, begin_snapshot};
use super::recent_days::{RecentDays, day_or_hours};
use crate::rollup::{PlantZone, slot_pack, slot_total};

const PACKS_AT_ONCE: usize = 100;
/// Fewer blocks are not worth a second connection.
const SHARED_BLOCKS_MIN: usize = 3;

/// Spans of time that have to be counted in another way, each with the blocks that lack it.
pub type Gaps = BTreeMap<(u64, u64), Vec<u64>>;

#[derive(Debug)]
pub struct PackedDays<'a> {
    by: &'a [Group],
    zone: &'a PlantZone,
    clock: LedgerClock,
    /// Days and hours, in order.
    times: Vec<Range<u64>>,
    /// The beginnings of those that the last recent count has covered. They are used as it left them.
    recent: BTreeSet<u64>,
}

impl<'a> PackedDays<'a> {
    /// Takes whole days and hours out of `spans`, which are in order.
    pub fn take(
        spans: &mut Vec<(u64, u64)>,
        (by, zone): (&'a [Group], &'a PlantZone),
        recent: Option<&RecentDays>,
        clock: LedgerClock,
    ) -> Self {
        let mut all = Self { by, zone, clock, times: Vec::new(), recent: BTreeSet::new() };
        for (mut from, to) in std::mem::take(spans) {
            let [first, last] = [from.max(clock.begins), to.min(clock.now)].map(|at| zone.day_of(UnixMillis(at)));
            for day in first.series(1.day()).take_while(|day| *day <= last) {
                let recent = recent.filter(|recent| recent.has(day, zone));
                let fits = |time: &Range<u64>| match recent {
                    Some(recent) => recent.fits(time, &(from..to)),
                    None => from.max(clock.begins) <= time.start && time.end <= to.min(clock.horizon),
                };
                for (time, _) in day_or_hours(day, zone, by, fits) {
                    spans.push((from, time.start));
                    from = time.end;
                    all.recent.extend(recent.map(|_| time.start));
                    all.times.push(time);
                }
            }
            spans.push((from, to));
        }
        spans.retain(|(from, to)| from < to);
        all
    }

    pub fn is_counted_in_advance(&self) -> bool {
        !self.recent.is_empty()
    }

    /// Stops once there are too many groups.
    pub async fn add(
        &self,
        (session, connection): (&mut Session, &SharedConnection),
        (filter, meters): (&SlotFilter, &MeterIds),
        sums: &mut OutcomeSums,
    ) -> Result<Gaps, DatabaseError> {
        let mut gaps = Gaps::new();
        if self.times.is_empty() {
            return Ok(gaps);
        }
        let blocks = meters.blocks(session).await?;
        let mut second =
            if blocks.len() < SHARED_BLOCKS_MIN { None } else { connection.second(session.endpoint()).await };
        let mut sessions = vec![session];
        if let Some((second, _)) = &mut second
            && self.begin_in(second).await?
        {
            sessions.push(second);
        }
        let (count, mut shares) = (sessions.len(), Vec::new());
        for (first, session) in sessions.into_iter().enumerate() {
            shares.push(self.add_blocks(
                session,
                filter,
                blocks.iter().skip(first).step_by(count).collect(),
                sums.blank(),
            ));
        }
        for share in futures::future::join_all(shares).await {
            let (own_sums, own_gaps) = share?;
            sums.merge(own_sums);
            own_gaps.into_iter().for_each(|(gap, blocks)| gaps.entry(gap).or_default().extend(blocks));
        }
        Ok(gaps)
    }

    /// Begins a snapshot, and returns whether it has the summary's slots: the ledger may have been pruned since.
    async fn begin_in(&self, session: &mut Session) -> Result<bool, DatabaseError> {
        begin_snapshot(session).await?;
        let own = LedgerClock::read(session).await?;
        Ok(own.is_some_and(|own| own.begins == self.clock.begins && own.horizon >= self.clock.horizon))
    }

    async fn add_blocks(
        &self,
        session: &mut Session,
        filter: &SlotFilter,
        blocks: Vec<&(u64, String)>,
        sums: OutcomeSums,
    ) -> Result<(OutcomeSums, Gaps), DatabaseError> {
        let (outdated, mut gaps) = (slot_total::outdated_blocks(session).await?, Gaps::new());
        let worker = Worker::start(sums, self.by.to_vec(), self.zone.clone());
        for &(block, ref ids) in blocks {
            if worker.has_stopped() {
                break;
            }
            let Some(rows) = SelectionRows::read(session, (block, ids), filter, self.by).await? else { continue };
            worker.add(Part::Block(rows)).await;
            let quarters = outdated.iter().filter(|it| it.block == block).map(|it| it.quarter).collect();
            let missing = self.add_block(session, (block, &quarters), &worker).await?;
            for gap in gaps_of(session, ids, missing).await? {
                gaps.entry(gap).or_default().push(block);
            }
        }
        let sums = worker.finish().await.ok_or_else(|| session.unexpected("table", "slot_pack, meter or duty"))?;
        Ok((sums, gaps))
    }

    /// `outdated` are the quarters with a late record. Returns the times that have no valid pack.
    async fn add_block(
        &self,
        session: &mut Session,
        (block, outdated): (u64, &BTreeSet<u64>),
        worker: &Worker,
    ) -> Result<Vec<Range<u64>>, DatabaseError> {
        let mut missing = Vec::new();
        for times in self.times.chunks(PACKS_AT_ONCE) {
            let (mut packs, mut valid) = (slot_pack::read(session, block, times, "").await?, Vec::new());
            for time in times {
                let (is_recent, is_outdated) =
                    (self.recent.contains(&time.start), outdated.range(time.clone()).next().is_some());
                match packs.remove(&time.end) {
                    Some(pack) if is_recent || (pack.is_final && !is_outdated) => {
                        valid.push((time.clone(), pack.counts));
                    }
                    // It had not begun at that count.
                    None if is_recent => {}
                    _ => missing.push(time.clone()),
                }
            }
            worker.add(Part::Packs(valid)).await;
        }
        Ok(missing)
    }
}

/// Joins adjacent times. Those before the first duty of these `meters` need no pack.
async fn gaps_of(
    session: &mut Session,
    meters: &str,
    mut missing: Vec<Range<u64>>,
) -> Result<Vec<(u64, u64)>, DatabaseError> {
    if !missing.is_empty() {
        let sql = format!("SELECT {} FROM duty WHERE meter_id {meters}", millis("MIN(due_from)"));
        let first = session.select(&sql, Vec::new(), only::<Option<u64>>).await?.pop().flatten();
        missing.retain(|time| first.is_some_and(|first| first < time.end));
    }
    let runs = missing.chunk_by(|one, next| one.end == next.start);
    Ok(runs.filter_map(|run| Some((run.first()?.start, run.last()?.end))).collect())
}
