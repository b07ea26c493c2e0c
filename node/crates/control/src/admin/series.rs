//! The long series of a meter: a row for each of its days or months, also of years.
//!
//! ```text
//!   day          1       2       3       4       5
//!   counter     10      12       -       -      19
//!   used         2       2                       7     since day 2: it is not known how much of it was on which day
//! ```

use base::clock::cluster_now;
use jiff::civil::Date;
use mysql::{MeterDay, PlantZone};
use protocol::api::admin as api;
use protocol::coded;
use protocol::meter::Quantity;
use raft_store::state::UnixMillis;
use tonic::Status;

use super::Admin;
use super::errors::database_error;
use super::selection::AskedMeters;

const COUNTERS: [Quantity; 3] = [Quantity::Energy, Quantity::CoolingEnergy, Quantity::Volume];
const RANGES: [Quantity; 4] = [Quantity::SupplyTemp, Quantity::ReturnTemp, Quantity::TempDifference, Quantity::Flow];

impl Admin {
    pub(super) async fn meter_series(&self, request: api::SeriesRequest) -> Result<api::SeriesReply, Status> {
        let is_monthly = match request.step.as_str() {
            "" | "day" => false,
            "month" => true,
            other => return Err(coded!(error::StepUnknown { step: other }).invalid_argument()),
        };
        if request.meter.is_empty() {
            return Err(coded!(error::SeriesWithoutMeter).invalid_argument());
        }
        let state = self.state();
        // Of several that had the name the newest one counts.
        let meters = self.asked_meters(&state, &AskedMeters::named(&request.meter)).await?.unwrap_or_default();
        let plant = PlantZone::new(&state.plant.calendar.zone);
        let to = if request.to == 0 { cluster_now() } else { UnixMillis(request.to) };
        let [first, last] = [UnixMillis(request.from), to].map(|moment| plant.day_of(moment));
        // A month is told as a whole.
        let first = if is_monthly { first.first_of_month() } else { first };
        let days = match meters.last() {
            Some(meter) => self.reader.days_of(*meter, first, after(last)).await.map_err(database_error)?,
            None => Vec::new(),
        };
        let steps = steps(&days, first, &plant);
        let steps = if is_monthly { by_month(&steps, &plant) } else { steps };
        Ok(api::SeriesReply { steps, zone: plant.name().to_owned() })
    }
}

fn after(day: Date) -> Date {
    day.tomorrow().unwrap_or(Date::MAX)
}

/// A step for each day from `first` on. What was used is since the last day before that has the counter.
fn steps(days: &[MeterDay], first: Date, plant: &PlantZone) -> Vec<api::SeriesStep> {
    let (mut before, mut steps) = ([None; 3], Vec::new());
    let mut identity = "";
    for day in days {
        let is_other = !identity.is_empty() && !day.identity.is_empty() && identity != day.identity;
        let is_interrupted = is_other || day.steps_back > 0;
        let mut counters = Vec::new();
        let values = day.counters.iter().zip(day.read_at).zip(COUNTERS).zip(&mut before);
        for (((value, at), quantity), before) in values {
            let Some(value) = *value else { continue };
            let known = before.replace((value, at)).filter(|(before, _)| !is_interrupted && *before <= value);
            counters.push(counter(quantity, value, at, known));
        }
        if !day.identity.is_empty() {
            identity = &day.identity;
        }
        if day.day >= first {
            let (begin, end) = plant.bounds(day.day);
            let (readings, identity) = (day.readings, identity.to_owned());
            steps.push(api::SeriesStep { begin, end, readings, counters, ranges: ranges(day), identity });
        }
    }
    steps
}

fn counter(quantity: Quantity, value: i64, at: u64, before: Option<(i64, u64)>) -> api::SeriesCounter {
    api::SeriesCounter {
        quantity: quantity.name().to_owned(),
        value,
        unit: quantity.unit().to_owned(),
        at,
        used: before.map(|(before, _)| value - before),
        used_since: before.map_or(0, |(_, at)| at),
        ..Default::default()
    }
}

fn ranges(day: &MeterDay) -> Vec<api::SeriesRange> {
    let range = |(quantity, values): (Quantity, &[Option<i64>; 3])| match values {
        [Some(least), Some(mean), Some(most)] => Some(api::SeriesRange {
            quantity: quantity.name().to_owned(),
            unit: quantity.unit().to_owned(),
            least: *least,
            mean: *mean,
            most: *most,
        }),
        _ => None,
    };
    RANGES.into_iter().zip(&day.ranges).filter_map(range).collect()
}

/// The days of each month together.
fn by_month(days: &[api::SeriesStep], plant: &PlantZone) -> Vec<api::SeriesStep> {
    let month_of = |step: &api::SeriesStep| plant.day_of(UnixMillis(step.begin)).first_of_month();
    days.chunk_by(|one, next| month_of(one) == month_of(next)).filter_map(|days| month(days, plant)).collect()
}

fn month(days: &[api::SeriesStep], plant: &PlantZone) -> Option<api::SeriesStep> {
    let last = days.last()?;
    let day = plant.day_of(UnixMillis(last.begin));
    let counters = COUNTERS.iter().filter_map(|quantity| {
        let of = |step: &api::SeriesStep| step.counters.iter().find(|c| c.quantity == quantity.name()).cloned();
        let all: Vec<_> = days.iter().filter_map(of).collect();
        // One day on which it is not known what was used is enough.
        let used: Option<i64> = all.iter().map(|counter| counter.used).sum();
        let used_since = all.first().map_or(0, |first| if used.is_some() { first.used_since } else { 0 });
        Some(api::SeriesCounter { used, used_since, ..all.last()?.clone() })
    });
    let ranges = RANGES.iter().filter_map(|quantity| month_range(days, *quantity));
    Some(api::SeriesStep {
        begin: plant.bounds(day.first_of_month()).0,
        end: plant.bounds(day.last_of_month()).1,
        readings: days.iter().map(|day| day.readings).sum(),
        counters: counters.collect(),
        ranges: ranges.collect(),
        identity: last.identity.clone(),
    })
}

/// A day counts for its mean by the number of its readings.
fn month_range(days: &[api::SeriesStep], quantity: Quantity) -> Option<api::SeriesRange> {
    let of = |step: &api::SeriesStep| {
        let range = step.ranges.iter().find(|range| range.quantity == quantity.name())?;
        Some((range.clone(), i128::from(step.readings)))
    };
    let all: Vec<_> = days.iter().filter_map(of).collect();
    let readings: i128 = all.iter().map(|(_, readings)| readings).sum();
    let sum: i128 = all.iter().map(|(range, readings)| i128::from(range.mean) * readings).sum();
    Some(api::SeriesRange {
        least: all.iter().map(|(range, _)| range.least).min()?,
        mean: i64::try_from(sum.checked_div(readings)?).ok()?,
        most: all.iter().map(|(range, _)| range.most).max()?,
        ..all.first()?.0.clone()
    })
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    fn day(month: i8, number: i8, energy: i64) -> MeterDay {
        let day = date(2026, month, number);
        let read_at = [PlantZone::utc().bounds(day).1 - 1; 3];
        let ranges = [[Some(1_000), Some(2_000), Some(4_000)], [None; 3], [None; 3], [None; 3]];
        let identity = "1".to_owned();
        MeterDay { day, readings: 2, read_at, counters: [Some(energy), None, None], ranges, identity, steps_back: 0 }
    }

    /// Of each step the day on which it begins, what was used, and since which day.
    fn used(steps: &[api::SeriesStep]) -> Vec<(i8, Option<i64>, i8)> {
        let plant = PlantZone::utc();
        let day = |moment| plant.day_of(UnixMillis(moment)).day();
        let of = |step: &api::SeriesStep| {
            let energy = step.counters.first().expect("energy");
            (day(step.begin), energy.used, if energy.used_since == 0 { 0 } else { day(energy.used_since) })
        };
        steps.iter().map(of).collect()
    }

    #[test]
    fn what_was_used_over_days_without_a_reading_is_one_sum_and_not_spread_out() {
        let days = [day(11, 1, 10), day(11, 2, 12), day(11, 5, 19)];
        let steps = steps(&days, date(2026, 11, 2), &PlantZone::utc());
        assert_eq!(used(&steps), [(2, Some(2), 1), (5, Some(7), 2)], "the first day is only the beginning");
    }

    #[test]
    fn of_an_exchanged_device_or_a_counter_that_went_back_nothing_is_said_to_be_used() {
        let other = MeterDay { identity: "2".to_owned(), ..day(11, 2, 900) };
        let back = MeterDay { steps_back: 1, identity: "2".to_owned(), ..day(11, 3, 950) };
        let less = MeterDay { identity: "2".to_owned(), ..day(11, 4, 3) };
        let after = MeterDay { identity: "2".to_owned(), ..day(11, 5, 5) };
        let steps = steps(&[day(11, 1, 10), other, back, less, after], date(2026, 11, 1), &PlantZone::utc());
        assert_eq!(used(&steps), [(1, None, 0), (2, None, 0), (3, None, 0), (4, None, 0), (5, Some(2), 4)]);
    }

    #[test]
    fn a_month_has_the_last_counter_and_the_sum_of_its_days() {
        let plant = PlantZone::utc();
        let days = [day(10, 30, 10), day(11, 2, 12), day(11, 5, 19), day(12, 1, 20)];
        let months = by_month(&steps(&days, date(2026, 11, 1), &plant), &plant);
        assert_eq!(used(&months), [(1, Some(9), 30), (1, Some(1), 5)]);
        let november = months.first().expect("two months");
        assert_eq!((november.readings, november.counters.first().map(|counter| counter.value)), (4, Some(19)));
        let range = november.ranges.first().expect("supply");
        assert_eq!(
            (range.quantity.as_str(), range.least, range.mean, range.most),
            ("supply_temp", 1_000, 2_000, 4_000)
        );
        assert_eq!((november.end - november.begin) / 86_400_000, 30);
    }
}
