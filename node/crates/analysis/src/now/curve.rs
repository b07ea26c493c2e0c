//! The last 24 hours of a place, and the day before.
//!
//! The curve is made of the meters that count now, so it has no step where a main meter fell silent. Two days of a large plant are too
//! many rows to read while somebody waits: a sample stands for them.

use std::collections::{BTreeMap, BinaryHeap};
use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};

use api_messages::admin as api;
use base::timetable::Zone;
use heat::now::{Curve, Pace, Point, Reading, STEP};
use heat_store::HeatStore;
use metering_model::meter::MeterId;
use metering_model::place::PlaceRef;
use reading_store::DatabaseError;

use super::units::{cubic_metres, kilowatts, thousandths};

const DAY: u64 = 86_400_000;
/// The size of a sample of meters that are read every [`STEP`] or less often.
const SAMPLED_MAX: usize = 600;
/// The smallest sample of one kind of meters.
const SAMPLED_MIN: usize = 20;
/// The database goes through so many rows of a meter in the time that it takes to send one.
const SKIPPED_PER_SENT: u64 = 4;
/// Meters whose readings are in memory at once.
const METERS_AT_ONCE: usize = 200;

/// The meters whose readings give a curve.
#[derive(Debug)]
pub(super) struct Sample(Vec<Stratum>);

/// Meters of one size, by the depth of their places, that are read equally often.
#[derive(Debug)]
struct Stratum {
    pace: Pace,
    meters: usize,
    sampled: Vec<u64>,
}

/// A meter that may be sampled.
#[derive(Debug, Clone, Copy)]
pub(super) struct Source {
    meter: u64,
    depth: u8,
    interval_s: u32,
}

impl Source {
    /// `None` if a meter with this `last` reading has nothing to add.
    pub fn of(meter: MeterId, path: &PlaceRef<'_>, pace: Pace, last: &Reading, now: u64) -> Option<Self> {
        let source =
            Self { meter: meter.0, depth: path.depth() as u8, interval_s: (pace.interval / 1_000).max(1) as u32 };
        (last.is_of_network() && last.at() + 2 * DAY >= now).then_some(source)
    }
}

impl Sample {
    /// Takes the meters whose ids have the lowest hashes, so that the sample stays the same from call to call.
    pub fn of(sources: Vec<Source>) -> Self {
        let hasher = BuildHasherDefault::<DefaultHasher>::default();
        let mut kinds = BTreeMap::<(u8, u32), (usize, BinaryHeap<(u64, u64)>)>::new();
        for Source { meter, depth, interval_s } in sources {
            let (count, lowest) = kinds.entry((depth, interval_s)).or_default();
            *count += 1;
            lowest.push((hasher.hash_one(meter), meter));
            if lowest.len() > SAMPLED_MAX {
                lowest.pop();
            }
        }
        let mut strata = Vec::from_iter(kinds.into_iter().map(|((_, interval_s), (meters, lowest))| Stratum {
            pace: Pace { interval: u64::from(interval_s) * 1_000 },
            meters,
            sampled: lowest.into_sorted_vec().into_iter().map(|(_, id)| id).collect(),
        }));
        // The smallest first: what they leave of their share goes to the others.
        strata.sort_by_key(|stratum| stratum.meters * stratum.cost());
        let mut left = SAMPLED_MAX;
        for (sharers, stratum) in (1..=strata.len()).rev().zip(&mut strata) {
            stratum.sampled.truncate((left / sharers / stratum.cost()).max(SAMPLED_MIN));
            left = left.saturating_sub(stratum.sampled.len() * stratum.cost());
        }
        Self(strata)
    }
}

impl Stratum {
    /// How many meters with a reading every [`STEP`] are read in the time of one of these.
    fn cost(&self) -> usize {
        (STEP / self.pace.interval / SKIPPED_PER_SENT).max(1) as usize
    }

    async fn add_to(&self, curve: &mut Curve, store: &mut HeatStore, first: u64) -> Result<(), DatabaseError> {
        let from = first.saturating_sub(2 * self.pace.life().max(STEP));
        let weight = self.meters as f64 / self.sampled.len() as f64;
        for meters in self.sampled.chunks(METERS_AT_ONCE) {
            let found = if self.pace.interval < STEP {
                store.thinned_readings_since(meters, from).await?
            } else {
                store.readings_since(meters, from).await?
            };
            found.into_values().for_each(|readings| curve.add(readings, self.pace, weight));
        }
        Ok(())
    }
}

/// Each [`STEP`] of the last 24 hours, and `now`.
fn moments(now: u64) -> impl Iterator<Item = u64> + Clone {
    let first = now.saturating_sub(DAY).next_multiple_of(STEP);
    (first..now).step_by(STEP as usize).chain([now])
}

/// The moment of the day before at which the clocks of `zone` showed the same time.
fn day_before(zone: &Zone, moment: u64) -> u64 {
    let earlier = moment.saturating_sub(DAY);
    earlier.saturating_add_signed((zone.minutes_ahead(moment) - zone.minutes_ahead(earlier)) * 60_000)
}

fn message(point: Point) -> api::HeatPoint {
    api::HeatPoint {
        at: point.at,
        power_kw: point.power.map(kilowatts),
        flow_m3_per_hour: point.flow.map(cubic_metres),
        supply_celsius: point.supply.map(thousandths),
        return_celsius: point.return_.map(thousandths),
        delta_t_kelvin: point.difference.map(thousandths),
        estimated_share: thousandths(point.estimated_share * 1_000.0),
    }
}

/// The curve of the meters that the sample stands for, up to `now`. `zone` is the name of the plant's time zone.
pub(super) async fn curve(
    store: &mut HeatStore,
    Sample(strata): &Sample,
    zone: &str,
    now: u64,
) -> Result<api::GetHeatCurveReply, DatabaseError> {
    let zone = Zone::or_utc(zone);
    let previous = Vec::from_iter(moments(now).map(|moment| day_before(&zone, moment)));
    let first = previous.iter().copied().min().unwrap_or(now);
    let mut curve = Curve::new(previous.iter().copied().chain(moments(now)));
    for stratum in strata {
        stratum.add_to(&mut curve, store, first).await?;
    }
    let mut previous_points = Vec::from_iter(curve.points().map(message));
    Ok(api::GetHeatCurveReply {
        points: previous_points.split_off(previous.len()),
        previous_points,
        meters: strata.iter().map(|stratum| stratum.meters as u32).sum(),
        sampled_meters: strata.iter().map(|stratum| stratum.sampled.len() as u32).sum(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_day_before_has_the_same_time_on_the_clock_also_after_it_was_changed() {
        let zone = Zone::or_utc("Europe/Berlin");
        let ms = |text: &str| text.parse::<jiff::Timestamp>().expect("a time").as_millisecond().unsigned_abs();
        assert_eq!(day_before(&zone, ms("2026-03-29T07:00+02")), ms("2026-03-28T07:00+01"));
        assert_eq!(day_before(&zone, ms("2026-10-25T07:00+01")), ms("2026-10-24T07:00+02"));
        assert_eq!(day_before(&zone, ms("2026-10-26T07:00+01")), ms("2026-10-25T07:00+01"));
    }
}
