//! Due slots counted by outcome, without looking up each slot.
//!
//! ```text
//!   summed days        whole days of buildings, lines and regions
//!   plant totals       what these leave out, if it is about all meters, by time and reason
//!   recent days        or else its whole hours of today and yesterday, if it is about many meters
//!   packed days        whole days and hours of a large plant that no sum has
//!   count statements   all the rest, meter by meter
//!
//!   due, less all that was read or missed = open, waiting or unaccounted for, by where the end of the slot lies
//! ```
//!
//! Each statement has a time limit of its own. All see one snapshot, but for those on the second connection of `PackedDays`.
//! The counts are those of the view `slot_ledger`.

use jiff::civil::Date;
use sql::connection::{DatabaseError, Session, SharedConnection};

use super::count_statement::{CountMoments, CountStatement, corrections, moments, statements_for};
use super::group_sums::GroupLevel;
use super::narrowing::{MeterIds, has_more_meters};
use super::outcome_sums::{OutcomeSums, SlotCounts};
use super::packed_days::PackedDays;
use super::plant_totals::PlantTotals;
use super::query::{Group, LedgerQuery, SlotFilter, is_by};
use super::recent_days::RecentDays;
use super::summed_days::SummedDays;
use crate::rollup::{PlantZone, slot_pack};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerSummary {
    pub groups: Vec<SlotCounts>,
    /// When the newest slots were counted, if that was in advance; Unix ms.
    pub counted_at: Option<u64>,
    /// More meters were due than the limit of groups, so they were not counted.
    pub has_too_many_meters: bool,
}

/// A summary while it is made.
#[derive(Debug)]
struct Count<'a> {
    connection: &'a SharedConnection,
    filter: &'a SlotFilter,
    by: &'a [Group],
    zone: &'a PlantZone,
    limit: u32,
    moments: CountMoments,
    /// The time that is still to be counted, in order; Unix ms.
    spans: Vec<(u64, u64)>,
    /// They run last.
    statements: Vec<CountStatement>,
    sums: OutcomeSums,
    counted_at: Option<u64>,
}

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
        let count = async |session: &mut Session| {
            let (sums, spans) = (OutcomeSums::new(by, limit), vec![(filter.from, filter.to)]);
            let Some(moments) = moments(session, filter).await? else {
                return Ok(LedgerSummary { groups: sums.into_groups(), counted_at: None, has_too_many_meters: false });
            };
            Count {
                connection: &self.connection,
                filter,
                by,
                zone,
                limit,
                moments,
                spans,
                statements: Vec::new(),
                sums,
                counted_at: None,
            }
            .run(session)
            .await
        };
        self.in_snapshot(count).await
    }
}

impl<'a> Count<'a> {
    async fn run(mut self, session: &mut Session) -> Result<LedgerSummary, DatabaseError> {
        let Self { filter, by, limit, .. } = self;
        let is_of_plant =
            filter.only.is_empty() && by.iter().all(|group| matches!(group.name, "hour" | "day" | "reason"));
        // Finding them may read every meter, so it is done once, and not at all if sums answer.
        let meters = match GroupLevel::of(filter, by) {
            None => Some(MeterIds::of(session, filter).await?),
            Some(_) => None,
        };
        let recent = match is_of_plant {
            true => None,
            false => RecentDays::of(session, (filter, meters.as_ref()), self.named_zone(), self.moments.clock).await?,
        };
        // These need no correction meter by meter.
        let has_other_sums =
            |day: &Date| is_of_plant || recent.as_ref().is_some_and(|recent| recent.replaces_outdated(*day));
        if let Some(summed) = SummedDays::of(session, filter, by, self.named_zone(), has_other_sums).await? {
            self.sums.add_queries(session, summed.queries(filter, by, limit)).await?;
            self.statements.extend(summed.outdated.iter().flat_map(|day| corrections(&self.moments, day)));
            self.spans = vec![(filter.from, summed.time.start), (summed.time.end, filter.to)];
            self.spans.retain(|(from, to)| from < to);
        }
        if let Some(recent) = &recent {
            let queries = recent.take(&mut self.spans, filter, by, limit);
            self.counted_at = (!queries.is_empty()).then_some(recent.counted_at);
            self.sums.add_queries(session, queries).await?;
        }
        if is_of_plant {
            self.add_plant_totals(session).await?;
        }
        let has_too_many_meters = !self.add_meters(session, meters, recent.as_ref()).await?;
        Ok(LedgerSummary { groups: self.sums.into_groups(), counted_at: self.counted_at, has_too_many_meters })
    }

    /// The zone, if the groups depend on it.
    fn named_zone(&self) -> Option<&'a PlantZone> {
        is_by(self.by, &["hour", "day"]).then_some(self.zone)
    }

    async fn add_plant_totals(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let clock = self.moments.clock;
        for (from, to) in std::mem::take(&mut self.spans) {
            let plant = PlantTotals::of(session, from..to.min(clock.now + 1), clock).await?;
            for total in plant.totals {
                let names =
                    self.by.iter().filter_map(|group| group.name_of_slot((total.slot, self.zone), 0, &total.reason));
                self.sums.add(names.collect(), clock.end_class(total.ends), total.counts.map(u64::cast_signed));
            }
            self.spans.extend(plant.rest);
            self.counted_at = self.counted_at.or(plant.counted_at);
        }
        Ok(())
    }

    /// Counts all that is left, meter by meter. Returns false instead if each is a group, and they are too many.
    async fn add_meters(
        &mut self,
        session: &mut Session,
        meters: Option<MeterIds>,
        recent: Option<&RecentDays>,
    ) -> Result<bool, DatabaseError> {
        let Self { filter, by, limit, .. } = *self;
        let (clock, mut spans) = (self.moments.clock, Vec::new());
        for &(from, to) in &self.spans {
            spans.extend(clock.has_slots(session, from..to).await?.then_some((from, to)));
        }
        if self.sums.is_over_limit() || (spans.is_empty() && self.statements.is_empty()) {
            return Ok(true);
        }
        let meters = match meters {
            Some(meters) => meters,
            None => MeterIds::of(session, filter).await?,
        };
        let mut statements = std::mem::take(&mut self.statements);
        if !meters.is_sparse() && slot_pack::is_in_use(session).await? {
            let packed = PackedDays::take(&mut spans, (by, self.zone), recent, clock);
            let counted_at = recent.filter(|_| packed.is_counted_in_advance()).map(|recent| recent.counted_at);
            self.counted_at = self.counted_at.or(counted_at);
            for (gap, blocks) in packed.add((session, self.connection), (filter, &meters), &mut self.sums).await? {
                let of_gap = self.statements_for(session, gap).await?;
                statements.extend(of_gap.into_iter().map(|statement| statement.of_blocks(&blocks)));
            }
        }
        for span in spans {
            statements.extend(self.statements_for(session, span).await?);
        }
        if statements.is_empty() || self.sums.is_over_limit() {
            return Ok(true);
        }
        if is_by(by, &["meter"])
            && matches!(meters, MeterIds::Many(_))
            && has_more_meters(session, filter, limit).await?
        {
            return Ok(false);
        }
        for statement in statements {
            let parts = statement.of_meters(session, &meters).await?;
            self.sums
                .add_queries(session, parts.into_iter().map(|part| part.query(filter, by, limit)).collect())
                .await?;
        }
        Ok(true)
    }

    async fn statements_for(
        &mut self,
        session: &mut Session,
        (from, to): (u64, u64),
    ) -> Result<Vec<CountStatement>, DatabaseError> {
        let (zone, mut all) = (self.named_zone(), Vec::new());
        if self.moments.clock.has_slots(session, from..to).await? {
            for (from, to, ahead) in zone.map_or(vec![(from, to, 0)], |zone| zone.stretches(from, to)) {
                self.moments.ahead = ahead;
                all.extend(statements_for(session, self.filter, &self.moments, self.by, (from, to), zone).await?);
            }
        }
        Ok(all)
    }
}
