//! The part of a summary that comes from `slot_pack`. Moments are Unix ms.
//!
//! ```text
//!   for each block:  its selected meters and their groups --+--> sums
//!                    its packs of the days and hours -------+--> gaps, where one is missing or outdated
//! ```

mod block_counts;
mod ranks;
mod selection;
mod selection_rows;
mod worker;

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use std::ops::Range;

use jiff::ToSpan as _;
use plant_state::UnixMillis;
use selection_rows::SelectionRows;
use sql::connection::{DatabaseError, Session, millis, only};
use worker::{Part, Worker};

use super::clock::LedgerClock;
use super::narrowing::MeterIds;
use super::open_hours::OpenHours;
use super::outcome_counts::OutcomeCounts;
use super::query::{Group, SlotFilter, is_by};
use crate::packs;
use crate::quarter_counts;
use reading_store::PlantZone;

const PACKS_AT_ONCE: usize = 100;

/// The counts that the packs have given, and the gaps that they leave.
#[derive(Debug)]
pub struct FromPacks {
    pub counts: OutcomeCounts,
    /// Spans of time that have to be counted in another way, each with the blocks that lack it.
    pub gaps: BTreeMap<(u64, u64), Vec<u64>>,
    /// Whether some counts are those of the last pass over [`OpenHours`].
    pub has_open_hours: bool,
}

/// The parameters of a summary.
#[derive(Debug, Clone, Copy)]
pub struct Question<'a> {
    pub filter: &'a SlotFilter,
    pub by: &'a [Group],
    pub zone: &'a PlantZone,
    pub limit: u32,
}

#[derive(Debug)]
pub struct PackedDays<'a> {
    question: Question<'a>,
    /// The days and hours whose packs are read, in order.
    times: Vec<Range<u64>>,
    /// The beginnings of the `times` that the last pass over open hours has covered. Their packs are used as it left them.
    open: BTreeSet<u64>,
}

impl<'a> PackedDays<'a> {
    /// Finds the whole days and hours of the queried span that packs can answer.
    pub fn of(question: Question<'a>, open_hours: Option<&OpenHours>, clock: LedgerClock) -> Self {
        let Question { filter, by, zone, .. } = question;
        let mut all = Self { question, times: Vec::new(), open: BTreeSet::new() };
        let first = zone.day_of(UnixMillis(filter.from.max(clock.begins)));
        let last = zone.day_of(UnixMillis(filter.to.min(clock.now)));
        for day in first.series(1.day()).take_while(|day| *day <= last) {
            let open_hours = open_hours.filter(|open_hours| open_hours.has(day));
            let fits = |time: &Range<u64>| match open_hours {
                Some(open_hours) => open_hours.fits(time, &(filter.from..filter.to)),
                None => filter.from.max(clock.begins) <= time.start && time.end <= filter.to.min(clock.horizon),
            };
            let (begins, ends) = zone.bounds(day);
            let is_whole = fits(&(begins..ends)) && !is_by(by, &["hour"]);
            let times = if is_whole { Vec::from_iter(once(begins..ends)) } else { zone.hours(day) };
            for time in times.into_iter().filter(fits) {
                all.open.extend(open_hours.map(|_| time.start));
                all.times.push(time);
            }
        }
        all
    }

    /// Returns the parts of the queried span that these days and hours leave out, in order.
    pub fn rest(&self) -> Vec<(u64, u64)> {
        let filter = self.question.filter;
        let begins = once(filter.from).chain(self.times.iter().map(|time| time.end));
        let ends = self.times.iter().map(|time| time.start).chain([filter.to]);
        begins.zip(ends).filter(|(from, to)| from < to).collect()
    }

    /// Adds up the packs of the blocks of `meters`, and notes the gaps. Stops once there are too many groups.
    pub async fn add_up(&self, session: &mut Session, meters: &MeterIds) -> Result<FromPacks, DatabaseError> {
        let Question { filter, by, zone, limit } = self.question;
        let mut found =
            FromPacks { counts: OutcomeCounts::new(by, limit), gaps: BTreeMap::new(), has_open_hours: false };
        if self.times.is_empty() {
            return Ok(found);
        }
        let blocks = meters.blocks(session).await?;
        let outdated = quarter_counts::outdated_blocks(session).await?;
        let worker = Worker::start(OutcomeCounts::new(by, limit), by.to_vec(), zone.clone());
        for &(block, ref ids) in &blocks {
            if worker.has_stopped() {
                break;
            }
            let Some(rows) = SelectionRows::read(session, block, ids, filter, by).await? else { continue };
            worker.add(Part::Block(rows)).await;
            let outdated = outdated.iter().filter(|it| it.block == block).map(|it| it.quarter).collect();
            let mut missing = Vec::new();
            for times in self.times.chunks(PACKS_AT_ONCE) {
                let mut packs = packs::read(session, block, times, "").await?;
                let mut used = Vec::new();
                for time in times {
                    let pack = packs.remove(&time.end);
                    if !pack.as_ref().is_some_and(|pack| pack.is_valid(time, &outdated)) {
                        if !self.open.contains(&time.start) {
                            missing.push(time.clone());
                            continue;
                        }
                        found.has_open_hours = true;
                    }
                    // An open hour without a pack had not begun at the last pass.
                    used.extend(pack.map(|pack| (time.clone(), pack.counts)));
                }
                worker.add(Part::Packs(used)).await;
            }
            for gap in gaps_of(session, ids, missing).await? {
                found.gaps.entry(gap).or_default().push(block);
            }
        }
        found.counts = worker.finish().await.ok_or_else(|| session.unexpected("table", "slot_pack, meter or duty"))?;
        Ok(found)
    }
}

/// Merges adjacent `missing` times into gaps. Times before the first duty of these `meters` need no pack, and are left out.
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
