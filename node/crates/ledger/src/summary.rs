//! Due slots counted by outcome, without looking up each slot.
//!
//! ```text
//!   packed days        whole days and hours, unless it is about a few scattered meters
//!   plant counts       what these leave out, if it is about all meters, by time and reason
//!   count statements   all the rest, meter by meter
//!
//!   due, less all that was read or missed = open, waiting or unaccounted for, by where the end of the slot lies
//! ```
//!
//! Each statement has a time limit of its own. All see one snapshot.
//! The counts are those of the view `slot_ledger`.

use sql::connection::{DatabaseError, Session};

use super::count_statement::{CountMoments, CountStatement, moments, statements_for};
use super::narrowing::{MeterIds, has_more_meters};
use super::open_hours::{OpenHours, selects_more_than};
use super::outcome_counts::{OutcomeCounts, SlotCounts};
use super::packed_days::{PackedDays, Question};
use super::plant_counts::PlantCounts;
use super::query::{Group, LedgerQuery, SlotFilter, is_by};
use crate::day_counts;
use crate::packs;
use reading_store::PlantZone;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LedgerSummary {
    pub groups: Vec<SlotCounts>,
    /// The moment at which the newest slots were counted, if that was in advance, in Unix ms.
    pub counted_at: Option<u64>,
    /// Whether more meters were due than the limit of groups, so that they were not counted.
    pub has_too_many_meters: bool,
}

/// A summary while it is made.
#[derive(Debug)]
struct Count<'a> {
    question: Question<'a>,
    meters: MeterIds,
    moments: CountMoments,
    /// The time that is still to be counted, in order; Unix ms.
    spans: Vec<(u64, u64)>,
    /// The statements for the gaps in the packs. They run with the last step, which counts meter by meter.
    statements: Vec<CountStatement>,
    counts: OutcomeCounts,
    counted_at: Option<u64>,
}

impl LedgerQuery {
    /// Counts due slots by outcome, for each combination of names in the groups `by`: at most `limit`. Hours and days are those of `zone`.
    /// Where there are more groups, the counts may be incomplete.
    pub async fn summary(
        &self,
        filter: &SlotFilter,
        by: &[Group],
        zone: &PlantZone,
        limit: u32,
    ) -> Result<LedgerSummary, DatabaseError> {
        let summarise = async |session: &mut Session| {
            let counts = OutcomeCounts::new(by, limit);
            let Some(moments) = moments(session, filter).await? else {
                return Ok(LedgerSummary {
                    groups: counts.into_groups(),
                    counted_at: None,
                    has_too_many_meters: false,
                });
            };
            let plant_zone = day_counts::zone(session).await?;
            let plant_zone = plant_zone.as_ref().unwrap_or(zone);
            let zone = if is_by(by, &["hour", "day"]) { zone } else { plant_zone };
            let mut count = Count {
                question: Question { filter, by, zone, limit },
                meters: MeterIds::of(session, filter).await?,
                moments,
                spans: vec![(filter.from, filter.to)],
                statements: Vec::new(),
                counts,
                counted_at: None,
            };
            let is_of_plant =
                filter.only.is_empty() && by.iter().all(|group| matches!(group.name, "hour" | "day" | "reason"));
            // Quarters fit the days of every zone.
            let needs_quarters = is_of_plant && !zone.has_days_of(plant_zone);
            if !count.meters.is_sparse() && !needs_quarters && packs::is_in_use(session).await? {
                count.add_packs(session, self).await?;
            }
            if is_of_plant {
                count.add_plant_counts(session).await?;
            }
            let has_too_many_meters = !count.add_meters(session).await?;
            Ok(LedgerSummary { groups: count.counts.into_groups(), counted_at: count.counted_at, has_too_many_meters })
        };
        self.in_snapshot(summarise).await
    }
}

impl Count<'_> {
    async fn add_packs(&mut self, session: &mut Session, query: &LedgerQuery) -> Result<(), DatabaseError> {
        let Question { filter, zone, .. } = self.question;
        let mut open_hours = OpenHours::of(session, filter, zone, self.moments.clock).await?;
        if open_hours.is_some() && !selects_more_than(session, filter, &self.meters, query.few_meters).await? {
            open_hours = None;
        }
        let packed = PackedDays::of(self.question, open_hours.as_ref(), self.moments.clock);
        let found = packed.add_up(session, &self.meters).await?;
        self.spans = packed.rest();
        self.counts = found.counts;
        self.counted_at = open_hours.filter(|_| found.has_open_hours).map(|open_hours| open_hours.counted_at);
        for (gap, blocks) in found.gaps {
            let of_gap = self.statements_for(session, gap).await?;
            self.statements.extend(of_gap.into_iter().map(|statement| statement.of_blocks(&blocks)));
        }
        Ok(())
    }

    async fn add_plant_counts(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let Question { by, zone, .. } = self.question;
        let clock = self.moments.clock;
        for (from, to) in std::mem::take(&mut self.spans) {
            let plant = PlantCounts::of(session, from..to.min(clock.now + 1)).await?;
            for count in plant.time_counts {
                let names = by.iter().filter_map(|group| group.name_of_slot(count.slot, zone, 0, &count.reason));
                self.counts.add(names.collect(), clock.end_class(count.ends), count.counts.map(u64::cast_signed));
            }
            self.spans.extend(plant.rest);
        }
        Ok(())
    }

    /// Counts all that is left, meter by meter. Returns false instead if each is a group, and they are too many.
    async fn add_meters(&mut self, session: &mut Session) -> Result<bool, DatabaseError> {
        let Question { filter, by, limit, .. } = self.question;
        let mut statements = std::mem::take(&mut self.statements);
        for span in std::mem::take(&mut self.spans) {
            statements.extend(self.statements_for(session, span).await?);
        }
        if statements.is_empty() || self.counts.is_over_limit() {
            return Ok(true);
        }
        let is_by_many_meters = is_by(by, &["meter"]) && matches!(self.meters, MeterIds::Many(_));
        if is_by_many_meters && has_more_meters(session, filter, limit).await? {
            return Ok(false);
        }
        for statement in statements {
            let parts = statement.of_meters(session, &self.meters).await?;
            let queries = parts.into_iter().map(|part| part.query(filter, by, limit)).collect();
            self.counts.add_queries(session, queries).await?;
        }
        Ok(true)
    }

    async fn statements_for(
        &mut self,
        session: &mut Session,
        (from, to): (u64, u64),
    ) -> Result<Vec<CountStatement>, DatabaseError> {
        let Question { filter, by, zone, .. } = self.question;
        let zone = is_by(by, &["hour", "day"]).then_some(zone);
        let mut all = Vec::new();
        if self.moments.clock.has_slots(session, from..to).await? {
            for (from, to, ahead) in zone.map_or(vec![(from, to, 0)], |zone| zone.stretches(from, to)) {
                self.moments.ahead = ahead;
                all.extend(statements_for(session, filter, &self.moments, by, (from, to), zone).await?);
            }
        }
        Ok(all)
    }
}
