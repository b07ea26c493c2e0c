//! Due slots counted by outcome, without looking up each slot.
//!
//! ```text
//!   summed days        whole days of buildings, lines and regions
//!   plant totals       what these leave out, if it is about all meters, by time and reason
//!   recent days        or else its whole hours of today and yesterday, if it is about many meters
//!   count statements   all the rest, meter by meter
//!
//!   due, less all that was read or missed = open, waiting or unaccounted for, by where the end of the slot lies
//! ```
//!
//! Each statement has a time limit of its own. All see the same moment of the database, and the counts are those of the view
//! `slot_ledger`.

use std::collections::BTreeMap;

use jiff::civil::Date;
use mysql_async::{Row, Value};
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session, cell};

use super::count_statement::{END_CLASSES, corrections, moments, statements_for};
use super::narrowing::MeterIds;
use super::plant_totals::PlantTotals;
use super::query::{Group, LedgerQuery, SlotFilter, is_by};
use super::recent_days::RecentDays;
use super::summed_days::SummedDays;
use crate::rollup::PlantZone;
use crate::rollup::slot_total::SlotTotal;

/// Due slots by outcome, which add up to `due`.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct SlotCounts {
    /// The name in each group that was asked for, in that order.
    pub names: Vec<String>,
    pub due: u64,
    pub on_time: u64,
    pub late: u64,
    /// Taken from the meter's own history.
    pub backfilled: u64,
    pub missed: u64,
    /// Over, but a spool may still have the record.
    pub waiting: u64,
    /// Not over.
    pub open: u64,
    /// Over, and nothing is known of them.
    pub unaccounted: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerSummary {
    pub groups: Vec<SlotCounts>,
    /// When the newest slots were counted, if that was in advance; Unix ms.
    pub counted_at: Option<u64>,
}

#[derive(Debug, Default)]
struct OutcomeSum {
    /// Due slots that were neither read nor missed, by where their end lies.
    rest: [i64; END_CLASSES],
    on_time: i64,
    late: i64,
    backfilled: i64,
    missed: i64,
}

type OutcomeSums = BTreeMap<Vec<String>, OutcomeSum>;

impl LedgerQuery {
    /// Due slots by outcome, for each combination of names in the groups `by`: at most `limit`. Hours and days are
    /// those of `zone`. Where there are more groups, the counts may be incomplete.
    pub async fn summary(
        &self,
        filter: &SlotFilter,
        by: &[Group],
        zone: &PlantZone,
        limit: u32,
    ) -> Result<LedgerSummary, DatabaseError> {
        let (sums, counted_at) =
            self.in_snapshot(async |session| count(session, filter, by, zone, limit).await).await?;
        let counts = sums.into_iter().map(|(names, sum)| sum.counts(names));
        let mut counts: Vec<_> = counts.filter(|counts| counts.due > 0).take(limit as usize).collect();
        if by.is_empty() && counts.is_empty() {
            counts.push(SlotCounts::default());
        }
        Ok(LedgerSummary { groups: counts, counted_at })
    }
}

async fn count(
    session: &mut Session,
    filter: &SlotFilter,
    by: &[Group],
    zone: &PlantZone,
    limit: u32,
) -> Result<(OutcomeSums, Option<u64>), DatabaseError> {
    let (mut sums, mut counted_at) = (OutcomeSums::new(), None);
    let Some(mut moments) = moments(session, filter).await? else { return Ok((sums, None)) };
    let is_of_plant = filter.only.is_empty() && by.iter().all(|group| matches!(group.name, "hour" | "day" | "reason"));
    let named_zone = is_by(by, &["hour", "day"]).then_some(zone);
    let (mut spans, mut queries, mut statements) = (vec![(filter.from, filter.to)], Vec::new(), Vec::new());
    let recent =
        if is_of_plant { None } else { RecentDays::of(session, filter, by, named_zone, moments.clock).await? };
    // These need no correction meter by meter.
    let has_other_sums =
        |day: &Date| is_of_plant || recent.as_ref().is_some_and(|recent| recent.replaces_outdated(*day));
    if let Some(summed) = SummedDays::of(session, filter, by, named_zone, has_other_sums).await? {
        queries = summed.queries(filter, by, limit);
        statements.extend(summed.outdated.iter().flat_map(|day| corrections(&moments, day)));
        spans = vec![(filter.from, summed.time.start), (summed.time.end, filter.to)];
        spans.retain(|(from, to)| from < to);
    }
    if let Some(recent) = recent {
        let taken = recent.take(&mut spans, filter, by, limit);
        counted_at = (!taken.is_empty()).then_some(recent.counted_at);
        queries.extend(taken);
    }
    if is_of_plant {
        for (from, to) in std::mem::take(&mut spans) {
            let plant = PlantTotals::of(session, from..to.min(moments.clock.now + 1), moments.clock).await?;
            for total in plant.totals {
                let names = by.iter().map(|group| total_name(&total, group, zone)).collect();
                add(&mut sums, by, names, moments.clock.end_class(total.ends), total.counts.map(u64::cast_signed));
            }
            spans.extend(plant.rest);
            counted_at = counted_at.or(plant.counted_at);
        }
    }
    for (from, to) in spans {
        if !moments.clock.has_slots(session, from..to).await? {
            continue;
        }
        for (from, to, ahead) in named_zone.map_or(vec![(from, to, 0)], |zone| zone.stretches(from, to)) {
            moments.ahead = ahead;
            statements.extend(statements_for(session, filter, &moments, by, (from, to), named_zone).await?);
        }
    }
    if !statements.is_empty() {
        let meters = MeterIds::of(session, filter).await?;
        statements.iter_mut().for_each(|statement| statement.narrow(&meters));
    }
    queries.extend(statements.into_iter().map(|statement| statement.query(filter, by, limit)));
    add_queries(session, &mut sums, by, queries, limit).await?;
    Ok((sums, counted_at))
}

/// Stops once it is certain that there are more groups than `limit`.
async fn add_queries(
    session: &mut Session,
    sums: &mut OutcomeSums,
    by: &[Group],
    queries: Vec<(String, Vec<Value>)>,
    limit: u32,
) -> Result<(), DatabaseError> {
    for (sql, values) in queries {
        let rows = session.query(&sql, values).await?;
        let added = rows.iter().try_for_each(|row| add_row(sums, by, row));
        added.ok_or_else(|| session.unexpected("table", "slot_ledger"))?;
        // Later statements may still give slots another node or reason.
        if sums
            .keys()
            .filter(|names| by.iter().zip(*names).all(|(group, name)| !is_outcome(group) || name.is_empty()))
            .count()
            > limit as usize
        {
            break;
        }
    }
    Ok(())
}

fn total_name(total: &SlotTotal, group: &Group, zone: &PlantZone) -> String {
    let begins = zone.civil(UnixMillis(total.slot));
    match group.name {
        "hour" => begins.strftime("%Y-%m-%d %H:00").to_string(),
        "day" => begins.date().to_string(),
        _ => total.reason.clone(),
    }
}

/// Adds a row of [`super::count_statement::by_name`]; `None` where it is not as expected.
fn add_row(sums: &mut OutcomeSums, by: &[Group], row: &Row) -> Option<()> {
    let names = by.iter().map(|group| cell(row, &format!("by_{}", group.name))).collect::<Option<_>>()?;
    let count = |name| cell::<i64>(row, name);
    let counts =
        [count("due_sum")?, count("on_time_sum")?, count("late_sum")?, count("backfilled_sum")?, count("missed_sum")?];
    add(sums, by, names, cell(row, "end_class")?, counts);
    Some(())
}

/// A slot that was neither read nor missed has no name in such a group.
fn is_outcome(group: &Group) -> bool {
    matches!(group.name, "node" | "reason")
}

fn add(sums: &mut OutcomeSums, by: &[Group], names: Vec<String>, end_class: usize, counts: [i64; 5]) {
    if counts == [0; 5] {
        return;
    }
    let [due, on_time, late, backfilled, missed] = counts;
    let accounted = on_time + late + backfilled + missed;
    let without_outcome =
        |(group, name): (&Group, &String)| if is_outcome(group) { String::new() } else { name.clone() };
    let rest = by.iter().zip(&names).map(without_outcome).collect();
    if let Some(rest) = sums.entry(rest).or_default().rest.get_mut(end_class) {
        *rest += due - accounted;
    }
    if accounted != 0 {
        let sum = sums.entry(names).or_default();
        sum.on_time += on_time;
        sum.late += late;
        sum.backfilled += backfilled;
        sum.missed += missed;
    }
}

impl OutcomeSum {
    fn counts(self, names: Vec<String>) -> SlotCounts {
        let Self { rest, on_time, late, backfilled, missed } = self;
        let count = |slots| u64::try_from(slots).unwrap_or(0);
        let [unaccounted, waiting, open] = rest.map(count);
        let [on_time, late, backfilled, missed] = [on_time, late, backfilled, missed].map(count);
        let due = on_time + late + backfilled + missed + waiting + open + unaccounted;
        SlotCounts { names, due, on_time, late, backfilled, missed, waiting, open, unaccounted }
    }
}
