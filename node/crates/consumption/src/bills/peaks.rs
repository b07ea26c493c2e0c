//! The mean power of each day that was measured beyond doubt, for the homes whose capacity is calculated.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Counter, DailyPower, Days, Decimal, Place, Row, Unit};
use billing_store::BillingStore;
use heat::Used;
use metering_model::meter::{Quality, ValueUse};
use reading_store::DatabaseError;
use vee::{Estimator, Status};

use super::Calculator;
use super::histories::{Loader, Registers};

const HOUR_MS: u64 = 3_600_000;
const DOUBTS: Quality = ValueUse::Peak.spoiled_by();
/// The number of days that a day after a standstill is compared with. It is doubted if it has half as much again as any of them.
const DAYS_AFTER: usize = 3;

impl Calculator {
    /// The days from which the capacity of `place` is calculated in the period.
    pub(super) fn peak_window(&self, place: &Place) -> Option<Days> {
        let selecting = self.tariffs.all.iter().filter(|tariff| place.is_selected_by(&tariff.selector.places));
        selecting.filter_map(|tariff| tariff.peak_window(self.period)).reduce(Days::spanning)
    }

    /// Returns the daily power of the places of `rows`, which are of one building. Its meters of the window count, also those that were
    /// removed since.
    pub(super) async fn daily_power(
        &self,
        store: &mut BillingStore,
        rows: &[Row],
    ) -> Result<Vec<(Place, DailyPower)>, DatabaseError> {
        if self.tariffs.all.iter().all(|tariff| tariff.peak_window(self.period).is_none()) {
            return Ok(Vec::new());
        }
        let places = BTreeSet::from_iter(rows.iter().map(Row::place));
        let Some(window) = places.iter().filter_map(|place| self.peak_window(place)).reduce(Days::spanning) else {
            return Ok(Vec::new());
        };
        let selector = places.first().map(Place::building_selector).unwrap_or_else(|| self.selector.clone());
        let calculator = Self { period: window, selector, ..self.clone() };
        let ids = calculator.meter_ids(store).await?;
        let meters = calculator.meters(store, &ids).await?;
        let meters = Vec::from_iter(meters.iter().filter(|meter| meter.has(Counter::Energy)));
        let registers = Loader::new(&self.zone, Counter::Energy, &self.sanity).around(store, &meters, window).await?;
        let mut joules = BTreeMap::<Place, BTreeMap<_, Option<i64>>>::new();
        for (meter, registers) in meters.iter().zip(&registers) {
            let Some((first, last)) = registers.history.ends() else { continue };
            let sound = calculator.sound_days(registers);
            for (days, place) in meter.places().filter(|(_, place)| places.contains(place)) {
                for (day, used) in window.each().zip(&sound).filter(|(day, _)| days.contains(*day)) {
                    let (begin, end) = self.zone.bounds(day);
                    if first.at < end && (meter.in_service || begin < last.at) {
                        let sum = joules.entry(place.clone()).or_default().entry(day).or_insert(Some(0));
                        *sum = sum.zip(*used).map(|(sum, used)| sum + used);
                    }
                }
            }
        }
        let power = |(day, joules): (_, Option<i64>)| {
            let (begin, end) = self.zone.bounds(day);
            Some((day, Unit::KWH.amount(joules?) * Decimal::from(HOUR_MS) / Decimal::from(end - begin)))
        };
        Ok(joules.into_iter().map(|(place, days)| (place, days.into_iter().filter_map(power).collect())).collect())
    }

    /// The joules of each day of the period; `None` where any of them is estimated or doubtful.
    fn sound_days(&self, registers: &Registers) -> Vec<Option<i64>> {
        let history = &registers.history;
        let of_day = |day| {
            let span = self.zone.bounds(day);
            let used = Used::of(history, span, true, Estimator::default()).filter(|used| used.estimated == 0)?;
            let parts = vee::consumption(history, span, true, Estimator::default());
            let mut readings = history.readings_from(span.0).take_while(|reading| reading.at < span.1);
            let is_flagged = readings.any(|reading| registers.flags_at(reading.at) & DOUBTS.0 != 0);
            (!is_flagged && parts.iter().all(|part| part.status() != Status::Held)).then_some(used.amount)
        };
        let days = Vec::from_iter(self.period.each().map(of_day));
        // A register that has stood still shows the heat of all those days at once.
        let catches_up = |nth: usize, used: i64| {
            let after = days.iter().skip(nth + 1).take(DAYS_AFTER).flatten();
            let usual = after.max().filter(|_| nth > 0 && days.get(nth - 1) == Some(&Some(0)));
            usual.is_some_and(|usual| *usual > 0 && used > usual + usual / 2)
        };
        days.iter().enumerate().map(|(nth, used)| used.filter(|used| !catches_up(nth, *used))).collect()
    }
}
