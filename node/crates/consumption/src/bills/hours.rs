//! Consumption hour by hour, between good readings. What was used across hours without one is not spread over them.

use api_messages::admin as api;
use billing::Counter;
use billing_store::BillingStore;
use reading_store::DatabaseError;
use vee::{Estimator, History, Part};

use super::Calculator;
use super::histories::{Loader, NEAR_DAYS, widened};

const HOUR_MS: u64 = 3_600_000;
/// How long after the end of an hour a reading still stands for it, ms.
const LATE_MS: u64 = HOUR_MS / 4;

impl Calculator {
    /// Returns the use of each hour, from the hour in which `from` is, up to `to`; both are in the period. The counters lack their quantity
    /// and unit.
    pub async fn hours(
        &self,
        store: &mut BillingStore,
        meter: u64,
        counter: Counter,
        (from, to): (u64, u64),
    ) -> Result<Vec<api::SeriesCounter>, DatabaseError> {
        let days = self.period.from.series(jiff::Span::new().days(1)).take_while(|day| *day < self.period.to).collect();
        let loader = Loader::new(&self.zone, counter, &self.sanity);
        let registers = loader.within(store, &[(meter, days)], widened(self.period, NEAR_DAYS)).await?.remove(&meter);
        // Hours are counted from the plant's midnight: some zones are half an hour off.
        let first = from - from.saturating_sub(self.span(self.period).0) % HOUR_MS;
        Ok(hours(&registers.unwrap_or_default().history, (first, to)))
    }
}

fn hours(history: &History, (first, to): (u64, u64)) -> Vec<api::SeriesCounter> {
    let readings = |from: u64| history.readings_from(from).take_while(|reading| reading.at <= to);
    let at_end = |end: u64| readings(end).next().filter(|reading| reading.at < end + LATE_MS);
    let mut ends: Vec<_> = (first..=to).step_by(HOUR_MS as usize).filter_map(at_end).collect();
    // The hour that is not over.
    ends.extend(ends.last().and_then(|end| readings(end.at + 1).last()));
    let hour = |(begin, end): (&&vee::Reading, &&vee::Reading)| {
        let parts = vee::consumption(history, (begin.at, end.at), true, Estimator::default());
        api::SeriesCounter {
            value: end.value,
            at: end.at,
            used: parts.iter().filter_map(|part| part.used).reduce(i64::saturating_add),
            used_since: begin.at,
            status: parts.iter().map(Part::status).max().map_or("", vee::Status::name).to_owned(),
            ..Default::default()
        }
    };
    ends.iter().zip(ends.iter().skip(1)).map(hour).collect()
}
