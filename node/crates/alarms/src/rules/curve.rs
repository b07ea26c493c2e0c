//! The values before and during the alarm of a rule.

use std::collections::BTreeMap;

use api_messages::admin as api;
use heat::limits::{Limit, LimitOutcome};
use plant_state::State;
use plant_state::alarms::Alarm;
use plant_state::registry::Meter;
use reading_store::{DatabaseError, PresentPages, Session};

use super::plant::{LastVolume, Season, is_in_place_of};
use super::{HOUR_MS, WINDOW_MS};

const BEFORE_MS: u64 = 3 * HOUR_MS;
const AFTER_MS: u64 = HOUR_MS;
const POINTS_MAX: u64 = 500;
const METERS_MAX: usize = 50;

/// The values of one point.
struct Bucket {
    last_slot: u64,
    lowest: i64,
    highest: i64,
    /// The last value of each meter, by its id.
    values: BTreeMap<u64, i64>,
}

/// The meters whose values stand for an alarm: its own, or some from all over its place.
pub fn meters(state: &State, alarm: &Alarm) -> Vec<Meter> {
    let meters = state.registry.all_meters().filter(|meter| is_in_place_of(state, &alarm.trouble, meter));
    let meters = Vec::from_iter(meters.filter(|meter| meter.enabled || alarm.trouble.meter().is_some()));
    let step = meters.len().div_ceil(METERS_MAX).max(1);
    meters.into_iter().step_by(step).cloned().collect()
}

/// Reads the curve of `meters`. Values of standing water are left out where the rule ignores them.
pub async fn read(
    session: &mut Session,
    state: &State,
    alarm: &Alarm,
    limit: Limit,
    meters: Vec<Meter>,
    now: u64,
) -> Result<api::AlarmCurve, DatabaseError> {
    let to = alarm.end.as_ref().map_or(now, |end| now.min(end.at.0 + AFTER_MS));
    let from = alarm.trouble.since.0.saturating_sub(BEFORE_MS).max(to.saturating_sub(WINDOW_MS));
    let width = to.saturating_sub(from) / POINTS_MAX + 1;
    let season = Season::new(state);
    let mut buckets: BTreeMap<u64, Bucket> = BTreeMap::new();
    let mut pages = PresentPages::new(meters.iter().map(|meter| meter.id.0).collect(), from, to + 1);
    let mut before = LastVolume::default();
    while let Some(page) = pages.next(session).await? {
        for row in page {
            let is_standing = limit.judge(&season.next_reading(&row, &mut before)) == LimitOutcome::NotFlowing;
            let Some(value) = limit.subject.value(&row.values).filter(|_| !is_standing) else { continue };
            let empty = Bucket { last_slot: row.slot, lowest: value, highest: value, values: BTreeMap::new() };
            let bucket = buckets.entry(row.slot.saturating_sub(from) / width).or_insert(empty);
            bucket.last_slot = bucket.last_slot.max(row.slot);
            bucket.lowest = bucket.lowest.min(value);
            bucket.highest = bucket.highest.max(value);
            bucket.values.insert(row.meter, value);
        }
    }
    let subject = &limit.subject;
    let point = |bucket: Bucket| {
        let mut values = Vec::from_iter(bucket.values.into_values());
        values.sort_unstable();
        Some(api::AlarmCurvePoint {
            at: bucket.last_slot,
            value: subject.shown(*values.get(values.len() / 2)?),
            lowest: subject.shown(bucket.lowest),
            highest: subject.shown(bucket.highest),
        })
    };
    Ok(api::AlarmCurve {
        quantity: subject.name().to_owned(),
        unit: subject.unit().to_owned(),
        state: subject.state().to_owned(),
        limit: subject.shown(limit.value),
        clears_at: subject.shown(limit.clears_at),
        from,
        to,
        points: buckets.into_values().filter_map(point).collect(),
        meters: meters.into_iter().map(|meter| meter.name).collect(),
    })
}
