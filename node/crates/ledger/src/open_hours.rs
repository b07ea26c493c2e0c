//! The hours of a large plant that are not closed yet, or have a late record. Counting a million slots takes seconds, so a question about
//! many meters takes their packs as the leader's last pass has left them. Moments are Unix ms.

use std::ops::{Range, RangeInclusive};

use jiff::ToSpan as _;
use jiff::civil::Date;
use plant_state::UnixMillis;
use sql::connection::{DatabaseError, Session};
use sql::schema::{progress, set_progress};

use super::clock::LedgerClock;
use super::narrowing::MeterIds;
use super::query::SlotFilter;
use reading_store::PlantZone;

/// The key of `keeper_progress`. Its `after_meter` is the moment at which the last complete pass began.
const PROGRESS_KEY: &str = "packed";
/// The age from which a pass is no longer used, in ms. A pass is late where counting is slow, and then counting for a question would time
/// out.
const LIFE_MS: u64 = 30 * 60_000;

#[derive(Debug)]
pub struct OpenHours {
    pub counted_at: u64,
    days: RangeInclusive<Date>,
    /// The end of the queried span, if no slot has begun since: it then cuts no hour.
    open_end: Option<u64>,
}

/// Returns the days of a pass that begins `now`: yesterday, today and tomorrow. Tomorrow is empty, and may begin before the next pass ends.
pub fn days_of_pass(zone: &PlantZone, now: u64) -> RangeInclusive<Date> {
    let today = zone.day_of(UnixMillis(now));
    today.saturating_sub(1.day())..=today.saturating_add(1.day())
}

/// Records that a pass is complete, so that questions use it.
pub async fn publish(session: &mut Session, zone: &PlantZone, began_at: u64) -> Result<(), DatabaseError> {
    set_progress(session, PROGRESS_KEY, (zone.day_of(UnixMillis(began_at)), began_at), zone.name()).await
}

impl OpenHours {
    /// Returns the open hours of the last pass; `None` unless that is recent and has the days of `zone`.
    pub async fn of(
        session: &mut Session,
        filter: &SlotFilter,
        zone: &PlantZone,
        clock: LedgerClock,
    ) -> Result<Option<Self>, DatabaseError> {
        let Some(pass) = progress(session, PROGRESS_KEY).await? else { return Ok(None) };
        let counted_at = pass.after_meter;
        let is_recent = (counted_at..counted_at + LIFE_MS).contains(&clock.now);
        if !is_recent || !PlantZone::new(&pass.zone).has_days_of(zone) {
            return Ok(None);
        }
        let open_end = (!clock.has_slots(session, filter.to..u64::MAX).await?).then_some(filter.to);
        Ok(Some(Self { counted_at, days: days_of_pass(zone, counted_at), open_end }))
    }

    pub fn has(&self, day: Date) -> bool {
        self.days.contains(&day)
    }

    /// Returns whether all slots that have begun in an hour or a day lie within `span`.
    pub fn fits(&self, time: &Range<u64>, span: &Range<u64>) -> bool {
        span.contains(&time.start) && (time.end <= span.end || self.open_end == Some(span.end))
    }
}

/// Returns whether `filter` selects more than `count` meters. `meters` are those that it can select.
pub async fn selects_more_than(
    session: &mut Session,
    filter: &SlotFilter,
    meters: &MeterIds,
    count: usize,
) -> Result<bool, DatabaseError> {
    let (MeterIds::Listed(ids) | MeterIds::Many(ids)) = meters;
    if filter.names_meters() && !filter.names_lines() {
        return Ok(ids.len() > count);
    }
    let listed = meters.listed().map_or("TRUE".to_owned(), |ids| format!("m.meter_id {ids}"));
    let sql = format!(
        "SELECT 1 FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE {listed}{} LIMIT {count}, 1",
        filter.conditions()
    );
    Ok(!session.query(&sql, Vec::from_iter(filter.values())).await?.is_empty())
}
