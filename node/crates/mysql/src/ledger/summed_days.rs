//! The part of a summary that comes from `slot_sum`.

use std::ops::Range;

use billing::Days;
use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Value;
use sql::connection::{DatabaseError, Session};

use super::counted_days::{CountedDays, DayRange};
use super::group_sums::{GroupLevel, GroupSums};
use super::query::{Group, SlotFilter, is_by};
use crate::rollup::PlantZone;
use crate::rollup::slot_sum::{self, SumSpan};

#[derive(Debug)]
pub struct SummedDays {
    days: Days,
    spans: &'static [SumSpan],
    /// Unix ms.
    pub time: Range<u64>,
    /// Those of the days whose sums have outdated tallies.
    pub outdated: Vec<DayRange>,
}

/// The spans that answer a question with the fewest rows. `None`: it tells hours, or the meters of a building, apart.
fn spans_for(filter: &SlotFilter, by: &[Group]) -> Option<&'static [SumSpan]> {
    Some(match GroupLevel::of(filter, by).filter(|_| !is_by(by, &["hour"]))? {
        GroupLevel::Regions => &[SumSpan::RegionDay],
        GroupLevel::Lines if is_by(by, &["day"]) => &[SumSpan::Day],
        GroupLevel::Lines => &SumSpan::OF_LINES,
    })
}

impl SummedDays {
    /// Where `zone` is given, the days must be its own. They end before the first outdated one that `has_other_sums`.
    pub async fn of(
        session: &mut Session,
        filter: &SlotFilter,
        by: &[Group],
        zone: Option<&PlantZone>,
        has_other_sums: impl Fn(&Date) -> bool,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some(spans) = spans_for(filter, by) else { return Ok(None) };
        let usable = slot_sum::usable_until(session).await?;
        let Some((until, zone)) = usable.filter(|(_, own)| zone.is_none_or(|zone| zone.has_days_of(own))) else {
            return Ok(None);
        };
        let CountedDays { counted, mut outdated, .. } =
            CountedDays::of(session, (filter.from, filter.to), Some(&zone)).await?;
        let Some((from, last)) = counted.first().map(|range| range.days) else { return Ok(None) };
        let first_left_out = outdated.iter().map(|day| day.days.0).find(has_other_sums);
        let to = first_left_out.unwrap_or(last.saturating_add(1.day())).min(until);
        outdated.retain(|day| day.days.0 < to);
        let time = zone.bounds(from).0..zone.bounds(to).0;
        Ok((from < to).then_some(Self { days: Days { from, to }, spans, time, outdated }))
    }

    /// As [`GroupSums::sql`], each with its values. Single days are read in growing parts: the first may have too many groups already.
    pub fn queries(&self, filter: &SlotFilter, by: &[Group], limit: u32) -> Vec<(String, Vec<Value>)> {
        let (mut left, mut queries) = (SumSpan::cover(self.spans, self.days), Vec::new());
        while !left.is_empty() {
            let count = if self.spans == [SumSpan::Day] { (queries.len() + 1).pow(2) } else { left.len() };
            let rows = self.rows(&left.split_off(left.len().saturating_sub(count)), filter);
            let sums = GroupSums { rows, due: "unaccounted + on_time + late + backfilled + missed", end_class: "0" };
            queries.push((sums.sql(by, limit), filter.values().collect()));
        }
        queries
    }

    /// The tables and the condition for the rows `t`. The key begins with the day, so selected groups are looked up span by span.
    fn rows(&self, spans: &[(Date, SumSpan)], filter: &SlotFilter) -> String {
        let spans = spans.iter().map(|&(day, span)| {
            format!("SELECT DATE '{day}' AS begins, TO_DAYS('{day}') AS day, {} AS span", span as u8)
        });
        let rows = format!(
            "({}) k JOIN slot_sum t ON t.day = k.begins AND t.span = k.span",
            Vec::from_iter(spans).join(" UNION ALL ")
        );
        if filter.only.is_empty() {
            return rows;
        }
        format!(
            "slot_group m LEFT JOIN line l ON l.line_id = m.line_id CROSS JOIN {rows} AND t.group_id = m.group_id \
             WHERE m.line_id IS {}{}",
            if self.spans == [SumSpan::RegionDay] { "NULL" } else { "NOT NULL" },
            filter.conditions()
        )
    }
}
