//! The part of a summary that comes from `slot_sum`.

use std::collections::BTreeSet;
use std::ops::Range;

use billing::{BUILDING, Days};
use jiff::ToSpan as _;
use jiff::civil::Date;
use mysql_async::Value;
use raft_store::state::registry::PLACES;
use sql::connection::{DatabaseError, Session};

use super::count_statement::{by_name, name_joins};
use super::counted_days::{CountedDays, DayRange};
use super::query::{Group, SlotFilter};
use crate::rollup::PlantZone;
use crate::rollup::slot_sum::{self, SumSpan};
use crate::selection::MeterCondition;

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
    let is_by = |names: &[&str]| by.iter().any(|group| names.contains(&group.name));
    let is_of_groups =
        |it: &MeterCondition| it.is_about_lines() || PLACES.iter().take(BUILDING).any(|level| it.is_about(level));
    if is_by(&["meter", "hour"]) || !filter.only.iter().all(is_of_groups) {
        None
    } else if !is_by(&["station", "community", "building", "line"])
        && filter.only.iter().all(|it| it.is_about("region"))
    {
        Some(&[SumSpan::RegionDay])
    } else if is_by(&["day"]) {
        Some(&[SumSpan::Day])
    } else {
        Some(&SumSpan::OF_LINES)
    }
}

impl SummedDays {
    /// Where `zone` is given, the days must be its own. They end before the first outdated one, unless `with_outdated`.
    pub async fn of(
        session: &mut Session,
        filter: &SlotFilter,
        by: &[Group],
        zone: Option<&PlantZone>,
        with_outdated: bool,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some(spans) = spans_for(filter, by) else { return Ok(None) };
        let usable = slot_sum::usable_until(session).await?;
        let Some((until, zone)) = usable.filter(|(_, own)| zone.is_none_or(|zone| zone.has_days_of(own))) else {
            return Ok(None);
        };
        let CountedDays { counted, mut outdated, .. } =
            CountedDays::of(session, (filter.from, filter.to), Some(&zone)).await?;
        let Some((from, last)) = counted.first().map(|range| range.days) else { return Ok(None) };
        let first_left_out = outdated.first().filter(|_| !with_outdated).map(|day| day.days.0);
        let to = first_left_out.unwrap_or(last.saturating_add(1.day())).min(until);
        outdated.retain(|day| day.days.0 < to);
        let time = zone.bounds(from).0..zone.bounds(to).0;
        Ok((from < to).then_some(Self { days: Days { from, to }, spans, time, outdated }))
    }

    /// As [`by_name`], each with its values. Single days are read in growing parts: the first may have too many groups already.
    pub fn queries(&self, filter: &SlotFilter, by: &[Group], limit: u32) -> Vec<(String, Vec<Value>)> {
        let (mut left, mut queries) = (SumSpan::cover(self.spans, self.days), Vec::new());
        while !left.is_empty() {
            let count = if self.spans == [SumSpan::Day] { (queries.len() + 1).pow(2) } else { left.len() };
            queries.push(self.query(&left.split_off(left.len().saturating_sub(count)), filter, by, limit));
        }
        queries
    }

    /// A group stands in for the meter `m`.
    fn query(&self, spans: &[(Date, SumSpan)], filter: &SlotFilter, by: &[Group], limit: u32) -> (String, Vec<Value>) {
        let key = |group: &Group| match group.name {
            "node" => Some(", t.node_id"),
            "reason" => Some(", t.reason"),
            "day" => Some(", t.day"),
            _ => None,
        };
        let keys = String::from_iter(BTreeSet::from_iter(by.iter().filter_map(key)));
        // Twice as fast as the sum of integers, which the server makes in decimals, and exact up to 2^53.
        let sum = |column: &str| format!("CAST(SUM(t.{column} + 0E0) AS SIGNED) AS {column}");
        let sums = ["unaccounted", "on_time", "late", "backfilled", "missed"].map(sum).join(", ");
        let by_id = format!(
            "SELECT STRAIGHT_JOIN t.group_id{}, {sums} FROM {} GROUP BY t.group_id{keys}",
            keys.replace("t.day", "TO_DAYS(t.day) AS day"),
            self.rows(spans, filter)
        );
        let others = by.iter().filter(|group| matches!(group.name, "line" | "schedule"));
        let tables = format!(
            "(SELECT s.*, unaccounted + on_time + late + backfilled + missed AS due, 0 AS end_class, g.line_id, g.schedule_id, g.model \
             FROM ({by_id}) s LEFT JOIN slot_group g ON g.group_id = s.group_id) v LEFT JOIN slot_group m ON m.group_id = v.group_id{}",
            name_joins(others.map(|group| group.sql), "v")
        );
        (by_name(&tables, by, limit), filter.values().collect())
    }

    /// The tables and the condition for the rows `t`. The key begins with the day, so selected groups are looked up span by span.
    fn rows(&self, spans: &[(Date, SumSpan)], filter: &SlotFilter) -> String {
        let spans = spans.iter().map(|&(day, span)| format!("SELECT DATE '{day}' AS day, {} AS span", span as u8));
        let rows = format!(
            "({}) k JOIN slot_sum t ON t.day = k.day AND t.span = k.span",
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
