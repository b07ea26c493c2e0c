//! The part of a summary that comes from `recent_sum`. Moments are Unix ms.

use std::ops::Range;

use jiff::civil::Date;
use mysql_async::{Row, Value};
use raft_store::state::UnixMillis;
use sql::connection::{DatabaseError, Session, as_ms, cell, day_cell, if_table_exists};

use super::clock::LedgerClock;
use super::group_sums::{GroupLevel, GroupSums};
use super::narrowing::MeterIds;
use super::query::{Group, SlotFilter, is_by};
use crate::rollup::{PlantZone, slot_tally};

/// The slots of so many meters are counted when somebody asks, so their counts are the present ones.
const FEW_METERS: usize = 1_000;

/// What `recent_day` says.
#[derive(Debug)]
pub struct LastCount {
    /// In order.
    pub days: Vec<Date>,
    pub zone: PlantZone,
    pub counted_at: u64,
}

impl LastCount {
    /// `None` unless it may still be used.
    pub async fn read(session: &mut Session, clock: LedgerClock) -> Result<Option<Self>, DatabaseError> {
        let sql = format!(
            "SELECT day, zone, {} FROM recent_day WHERE counted_at = (SELECT MAX(counted_at) FROM recent_day) ORDER BY day",
            as_ms("counted_at")
        );
        let read = |row: &Row| Some((day_cell(row, "day")?, cell::<String>(row, "zone")?, cell(row, "counted_at_ms")?));
        let rows = if_table_exists(session.select(&sql, Vec::new(), read).await)?.unwrap_or_default();
        let days = rows.iter().map(|(day, ..)| *day).collect();
        let last = rows.first().map(|(_, zone, at)| Self { days, zone: PlantZone::new(zone), counted_at: *at });
        Ok(last.filter(|last| clock.is_recent(last.counted_at)))
    }
}

#[derive(Debug)]
pub struct RecentDays {
    /// In order.
    days: Vec<Date>,
    pub counted_at: u64,
    zone: PlantZone,
    are_many_outdated: bool,
    /// The end of the question, if no slot has begun since: it then cuts no hour.
    open_end: Option<u64>,
}

impl RecentDays {
    /// `None` unless there is a recent count that serves this question. Where `zone` is given, the days must be its own.
    pub async fn of(
        session: &mut Session,
        (filter, meters): (&SlotFilter, Option<&MeterIds>),
        zone: Option<&PlantZone>,
        clock: LedgerClock,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some(LastCount { days, zone: own, counted_at }) = LastCount::read(session, clock).await? else {
            return Ok(None);
        };
        if zone.is_some_and(|zone| !zone.has_days_of(&own)) || selects_few(session, filter, meters).await? {
            return Ok(None);
        }
        let outdated = format!("SELECT 1 FROM rollup_due WHERE span = {} LIMIT {FEW_METERS}, 1", slot_tally::SPAN);
        let are_many_outdated = !session.query(&outdated, ()).await?.is_empty();
        let open_end = (!clock.has_slots(session, filter.to..u64::MAX).await?).then_some(filter.to);
        Ok(Some(Self { days, counted_at, zone: own, are_many_outdated, open_end }))
    }

    /// Whether a day with outdated tallies is taken from here. A few of them are corrected instead, which gives the present counts.
    pub fn replaces_outdated(&self, day: Date) -> bool {
        self.are_many_outdated && self.days.contains(&day)
    }

    /// Takes its whole days and hours out of `spans`. Returns statements for them, as [`GroupSums::sql`], with their values.
    pub fn take(
        &self,
        spans: &mut Vec<(u64, u64)>,
        filter: &SlotFilter,
        by: &[Group],
        limit: u32,
    ) -> Vec<(String, Vec<Value>)> {
        let Some(level) = GroupLevel::of(filter, by) else { return Vec::new() };
        let mut parts = Vec::new();
        for (mut from, to) in std::mem::take(spans) {
            for (time, is_day) in self.within(from..to, by) {
                spans.push((from, time.start));
                parts.push(self.part(time.start, is_day));
                from = time.end;
            }
            spans.push((from, to));
        }
        spans.retain(|(from, to)| from < to);
        let query = |parts: &[String]| {
            let rows = format!(
                "({}) k JOIN recent_sum t ON t.begins = k.begins AND t.is_day = k.is_day AND t.is_region = {} \
                 LEFT JOIN slot_group m ON m.group_id = t.group_id LEFT JOIN line l ON l.line_id = m.line_id WHERE TRUE{}",
                parts.join(" UNION ALL "),
                u8::from(level == GroupLevel::Regions),
                filter.conditions()
            );
            (GroupSums { rows, due: "t.due", end_class: "t.end_class" }.sql(by, limit), filter.values().collect())
        };
        // The first hours may have too many groups already.
        parts.chunks(if is_by(by, &["hour"]) { 2 } else { usize::MAX }).map(query).collect()
    }

    /// In order, each with whether it is a day.
    fn within(&self, span: Range<u64>, by: &[Group]) -> Vec<(Range<u64>, bool)> {
        self.days.iter().flat_map(|day| day_or_hours(*day, &self.zone, by, |time| self.fits(time, &span))).collect()
    }

    pub fn has(&self, day: Date, zone: &PlantZone) -> bool {
        self.zone.has_days_of(zone) && self.days.contains(&day)
    }

    /// Whether all slots that have begun in an hour or a day lie within `span`.
    pub fn fits(&self, time: &Range<u64>, span: &Range<u64>) -> bool {
        span.contains(&time.start) && (time.end <= span.end || self.open_end == Some(span.end))
    }

    /// A row of the table `k`.
    fn part(&self, begins: u64, is_day: bool) -> String {
        let [utc, civil] = [&PlantZone::utc(), &self.zone].map(|zone| zone.civil(UnixMillis(begins)));
        let (utc, day, hour) = (utc.strftime("%F %T"), format!("TO_DAYS('{}')", civil.date()), civil.hour());
        format!("SELECT TIMESTAMP '{utc}' AS begins, {is_day} AS is_day, {day} AS day, {day} * 24 + {hour} AS hour")
    }
}

/// The whole day if that serves, or else its hours that fit. Each comes with whether it is the day.
pub fn day_or_hours(
    day: Date,
    zone: &PlantZone,
    by: &[Group],
    fits: impl Fn(&Range<u64>) -> bool,
) -> Vec<(Range<u64>, bool)> {
    match zone.bounds(day) {
        (begin, end) if fits(&(begin..end)) && !is_by(by, &["hour"]) => vec![(begin..end, true)],
        _ => zone.hours(day).into_iter().filter(fits).map(|hour| (hour, false)).collect(),
    }
}

async fn selects_few(
    session: &mut Session,
    filter: &SlotFilter,
    meters: Option<&MeterIds>,
) -> Result<bool, DatabaseError> {
    if let Some(MeterIds::Listed(ids) | MeterIds::Many(ids)) =
        meters.filter(|_| filter.names_meters() && !filter.names_lines())
    {
        return Ok(ids.len() <= FEW_METERS);
    }
    let listed = meters.and_then(MeterIds::listed).map_or("TRUE".to_owned(), |ids| format!("m.meter_id {ids}"));
    let sql = format!(
        "SELECT 1 FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE {listed}{} LIMIT {FEW_METERS}, 1",
        filter.conditions()
    );
    Ok(session.query(&sql, Vec::from_iter(filter.values())).await?.is_empty())
}
