//! The series of a meter: a row for each of its hours, days or months, also of years. What was used is what a bill would say.
//!
//! ```text
//!   day                 1       2       3       4       5
//!   has readings        x       x                       x
//!   used                2       2                       7     since the end of day 2
//!   with fill_gaps      2       2       2       2       3     days 3 to 5 are estimated
//! ```

use std::collections::BTreeMap;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Counter, Days};
use consumption::bills::MeterBill;
use jiff::ToSpan as _;
use jiff::civil::{Date, date};
use message_codes::coded;
use metering_model::meter::Quantity;
use plant_state::UnixMillis;
use plant_state::plant::Selector;
use reading_store::{MeterDay, PlantZone};
use tonic::Status;

use super::Admin;
use super::errors::database_error;
use super::selection::AskedMeters;

const COUNTERS: [(Counter, Quantity); 3] = [
    (Counter::Energy, Quantity::Energy),
    (Counter::CoolingEnergy, Quantity::CoolingEnergy),
    (Counter::Volume, Quantity::Volume),
];
const RANGES: [Quantity; 4] = [Quantity::SupplyTemp, Quantity::ReturnTemp, Quantity::TempDifference, Quantity::Flow];
/// How far a series of hours goes back, ms.
const HOURS_MS: u64 = 48 * 3_600_000;
/// No series begins earlier.
const FIRST_DAY: Date = date(1990, 1, 1);

#[derive(Debug, Clone, Copy)]
struct Steps<'a> {
    plant: &'a PlantZone,
    is_monthly: bool,
    fills_gaps: bool,
}

impl Admin {
    pub(super) async fn meter_series(&self, request: api::SeriesRequest) -> Result<api::SeriesReply, Status> {
        let is_monthly = match request.step.as_str() {
            "" | "day" | "hour" => false,
            "month" => true,
            other => return Err(coded!(error::StepUnknown { step: other }).invalid_argument()),
        };
        if request.meter.is_empty() {
            return Err(coded!(error::SeriesWithoutMeter).invalid_argument());
        }
        let meters = self.asked_meters(&self.state(), &AskedMeters::named(&request.meter)).await?.unwrap_or_default();
        let plant = self.zone();
        let steps = Steps { plant: &plant, is_monthly, fills_gaps: request.fill_gaps };
        let to = if request.to == 0 { cluster_now() } else { UnixMillis(request.to) };
        let [first, last] = [UnixMillis(request.from), to].map(|moment| plant.day_of(moment));
        let period =
            Days::new(steps.of(first.max(FIRST_DAY)).from, steps.of(last.min(self.today())).to.min(self.today()));
        // Of several that had the name the newest one counts.
        let steps = match (meters.last(), period) {
            (Some(meter), _) if request.step == "hour" => {
                self.hours(*meter, request.from, to.0.min(cluster_now().0)).await?
            }
            (Some(meter), Ok(period)) => self.steps(*meter, period, steps).await?,
            _ => Vec::new(),
        };
        Ok(api::SeriesReply { steps, zone: plant.name().to_owned() })
    }

    async fn hours(&self, meter: u64, from: u64, to: u64) -> Result<Vec<api::SeriesStep>, Status> {
        let from = from.clamp(to.saturating_sub(HOURS_MS), to);
        let [first, last] = [from, to].map(|moment| self.zone().day_of(UnixMillis(moment)));
        let period = Days { from: first, to: last.saturating_add(1.day()) };
        let mut store = self.billing_store().await?;
        let calculator = self.calculator(&mut store, period, Selector::from_iter([])).await?;
        let meters = calculator.meters(&mut store, &[meter]).await.map_err(database_error)?;
        let mut all = BTreeMap::<(u64, u64), Vec<api::SeriesCounter>>::new();
        for (register, quantity) in
            COUNTERS.into_iter().filter(|(register, _)| meters.iter().any(|meter| meter.has(*register)))
        {
            for hour in calculator.hours(&mut store, meter, register, (from, to)).await.map_err(database_error)? {
                let api::SeriesCounter { quantity, unit, .. } = counter(quantity);
                all.entry((hour.used_since, hour.at)).or_default().push(api::SeriesCounter { quantity, unit, ..hour });
            }
        }
        Ok(all
            .into_iter()
            .map(|((begin, end), counters)| api::SeriesStep { begin, end, counters, ..Default::default() })
            .collect())
    }

    async fn steps(&self, meter: u64, period: Days, steps: Steps<'_>) -> Result<Vec<api::SeriesStep>, Status> {
        let days = self.reader.days_of(meter, period.from, period.to).await.map_err(database_error)?;
        let (earlier, days) = days.split_at(days.partition_point(|day| day.day < period.from));
        // Without the gaps, the first step has all that was used since the last one with a reading.
        let since = earlier.last().filter(|_| !steps.fills_gaps).map_or(period.from, |day| steps.of(day.day).to);
        let period = Days { from: since.min(period.from), ..period };
        let mut store = self.billing_store().await?;
        let calculator = self.calculator(&mut store, period, Selector::from_iter([])).await?;
        let meters = calculator.meters(&mut store, &[meter]).await.map_err(database_error)?;
        let mut all = steps.with_readings(days);
        let cuts: Vec<Date> =
            if steps.fills_gaps { steps.starts(period) } else { all.keys().map(|day| steps.of(*day).to).collect() };
        for (position, (counter, quantity)) in COUNTERS.into_iter().enumerate() {
            let was_read = days.iter().any(|day| day.counters.get(position).is_some_and(Option::is_some));
            let having: Vec<_> = meters.iter().filter(|meter| was_read || meter.has(counter)).collect();
            for bill in calculator.bills(&mut store, &having, counter, &cuts).await.map_err(database_error)? {
                steps.add_used(&mut all, quantity, &bill, period.cut(cuts.iter().copied()));
            }
        }
        Ok(all.into_values().collect())
    }
}

impl Steps<'_> {
    /// The step that `day` is in.
    fn of(self, day: Date) -> Days {
        let (from, length) = if self.is_monthly { (day.first_of_month(), 1.month()) } else { (day, 1.day()) };
        Days { from, to: from.saturating_add(length) }
    }

    fn starts(self, period: Days) -> Vec<Date> {
        std::iter::successors(Some(period.from), |day| Some(self.of(*day).to))
            .take_while(|day| *day < period.to)
            .collect()
    }

    fn empty(self, first: Date) -> api::SeriesStep {
        let [begin, end] = [first, self.of(first).to].map(|day| self.plant.bounds(day).0);
        api::SeriesStep { begin, end, ..Default::default() }
    }

    /// By their first days. Their counters have the last values as they were read.
    fn with_readings(self, days: &[MeterDay]) -> BTreeMap<Date, api::SeriesStep> {
        let mut identity = "";
        let steps = days.chunk_by(|one, next| self.of(one.day) == self.of(next.day)).filter_map(|days| {
            let first = self.of(days.first()?.day).from;
            identity =
                days.iter().rev().map(|day| day.identity.as_str()).find(|named| !named.is_empty()).unwrap_or(identity);
            let counters = COUNTERS.iter().enumerate().filter_map(|(position, (_, quantity))| {
                let (value, at) = days
                    .iter()
                    .rev()
                    .find_map(|day| Some(((*day.counters.get(position)?)?, *day.read_at.get(position)?)))?;
                Some(api::SeriesCounter { value, at, ..counter(*quantity) })
            });
            let step = api::SeriesStep {
                readings: days.iter().map(|day| day.readings).sum(),
                counters: counters.collect(),
                ranges: RANGES
                    .into_iter()
                    .enumerate()
                    .filter_map(|(position, quantity)| range(days, position, quantity))
                    .collect(),
                identity: identity.to_owned(),
                ..self.empty(first)
            };
            Some((first, step))
        });
        steps.collect()
    }

    /// Each of `parts` ends with a step, and has rows in `bill`.
    fn add_used(
        self,
        all: &mut BTreeMap<Date, api::SeriesStep>,
        quantity: Quantity,
        bill: &MeterBill,
        parts: Vec<Days>,
    ) {
        let (first_read, last_read) = bill.registers.history.ends().map_or((0, 0), |(first, last)| (first.at, last.at));
        let mut rows = bill.rows.iter().map(|(row, _)| row).peekable();
        for days in parts {
            let rows: Vec<_> = std::iter::from_fn(|| rows.next_if(|row| row.days.to <= days.to))
                .filter(|row| row.used.is_some())
                .collect();
            let (first, since) = (self.of(days.to.saturating_sub(1.day())).from, self.plant.bounds(days.from).0);
            let Some(last) = rows.last().filter(|_| {
                all.contains_key(&first)
                    || self.fills_gaps && since < last_read && first_read < self.plant.bounds(days.to).0
            }) else {
                continue;
            };
            let counters = &mut all.entry(first).or_insert_with(|| self.empty(first)).counters;
            let read = counters.iter().position(|counter| counter.quantity == quantity.name());
            let shown = match read.map(|position| counters.remove(position)) {
                Some(read) if !self.fills_gaps => read,
                None if !self.fills_gaps => continue,
                _ => api::SeriesCounter { value: last.end.unwrap_or_default(), at: last.end_at, ..counter(quantity) },
            };
            let mut remarks = Vec::new();
            for remark in rows.iter().flat_map(|row| &row.remarks).cloned().map(billing::remark) {
                remarks.extend((!remarks.contains(&remark)).then_some(remark));
            }
            let status = rows.iter().map(|row| row.status).max().map_or("", vee::Status::name).to_owned();
            let used = rows.iter().filter_map(|row| row.used).reduce(i64::saturating_add);
            counters.insert(
                read.unwrap_or(counters.len()),
                api::SeriesCounter { used, used_since: since, status, remarks, ..shown },
            );
        }
    }
}

fn counter(quantity: Quantity) -> api::SeriesCounter {
    api::SeriesCounter { quantity: quantity.name().to_owned(), unit: quantity.unit().to_owned(), ..Default::default() }
}

/// A day counts for the mean by the number of its readings.
fn range(days: &[MeterDay], position: usize, quantity: Quantity) -> Option<api::SeriesRange> {
    let of = |day: &MeterDay| match day.ranges.get(position)? {
        [Some(least), Some(mean), Some(most)] => Some((*least, *mean, *most, i128::from(day.readings))),
        _ => None,
    };
    let all: Vec<_> = days.iter().filter_map(of).collect();
    let readings: i128 = all.iter().map(|(.., readings)| readings).sum();
    let sum: i128 = all.iter().map(|(_, mean, _, readings)| i128::from(*mean) * readings).sum();
    Some(api::SeriesRange {
        quantity: quantity.name().to_owned(),
        unit: quantity.unit().to_owned(),
        least: all.iter().map(|(least, ..)| *least).min()?,
        mean: i64::try_from(sum.checked_div(readings)?).ok()?,
        most: all.iter().map(|(_, _, most, _)| *most).max()?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(month: i8, number: i8, energy: i64) -> MeterDay {
        let day = date(2026, month, number);
        let ranges = [[Some(1_000), Some(energy * 100), Some(4_000)], [None; 3], [None; 3], [None; 3]];
        MeterDay { day, readings: 2, counters: [Some(energy), None, None], ranges, ..MeterDay::default() }
    }

    #[test]
    fn a_month_has_the_last_counter_and_the_range_of_its_days() {
        let steps = Steps { plant: &PlantZone::utc(), is_monthly: true, fills_gaps: false };
        let months = steps.with_readings(&[day(11, 2, 12), day(11, 5, 20), day(12, 1, 21)]);
        let november = months.get(&date(2026, 11, 1)).expect("two months");
        assert_eq!((november.readings, november.counters.first().map(|counter| counter.value)), (4, Some(20)));
        let range = november.ranges.first().expect("supply");
        assert_eq!(
            (range.quantity.as_str(), range.least, range.mean, range.most),
            ("supply_temp", 1_000, 1_600, 4_000)
        );
        assert_eq!((months.len(), (november.end - november.begin) / 86_400_000), (2, 30));
    }
}
