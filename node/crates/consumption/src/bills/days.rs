//! Consumption day by day, for the heat analysis. The days of a period add up to its bill.

use billing::Counter;
use billing_store::BillingStore;
use heat::Used;
use reading_store::DatabaseError;
use vee::{Estimator, History};

use super::histories::{Loader, Registers};
use super::neighbours::{Neighbours, gap_ends};
use super::{Calculator, Meter};

/// How close to midnight a reading stands for it, ms.
const AT_MIDNIGHT_MS: u64 = 3_600_000;

/// The daily use of one register of one meter.
#[derive(Debug)]
pub struct DailyUse {
    pub registers: Registers,
    /// The use for each day of the period.
    pub used: Vec<Option<Used>>,
}

/// Whether the meter counted on this day. A day that ends with a meter's first reading, or begins with the very last one, has no figure
/// rather than a zero.
fn was_there(meter: &Meter, history: &History, (from, to): (u64, u64)) -> bool {
    history.ends().is_some_and(|(first, last)| {
        first.at + AT_MIDNIGHT_MS < to && (meter.in_service || last.at > from + AT_MIDNIGHT_MS)
    })
}

impl Calculator {
    /// Returns the daily use, in the order of `meters`.
    pub async fn daily(
        &self,
        store: &mut BillingStore,
        meters: &[&Meter],
        counter: Counter,
    ) -> Result<Vec<DailyUse>, DatabaseError> {
        let loader = Loader::new(&self.zone, counter, &self.sanity);
        let registers = loader.around(store, meters, self.period).await?;
        let days: Vec<_> = self.period.each().map(|day| self.zone.bounds(day)).collect();
        let gaps = |(meter, registers): (&&Meter, &Registers)| {
            let parts = |day: &_| vee::consumption(&registers.history, *day, meter.in_service, Estimator::default());
            gap_ends(meter, counter, days.iter().flat_map(parts).collect::<Vec<_>>().iter())
        };
        let gaps: Vec<_> = meters.iter().zip(&registers).map(gaps).collect();
        let with_gaps = meters.iter().zip(&registers).zip(&gaps).filter(|(_, ends)| !ends.is_empty());
        let wanted: Vec<_> = with_gaps.map(|((meter, registers), ends)| (*meter, registers, ends)).collect();
        let near = Neighbours::load(store, self, counter, &wanted).await?;
        let weather = (counter == Counter::Energy).then_some(&self.weather);
        let daily = |(meter, registers): (&&Meter, Registers)| {
            let neighbours = near.of(meter);
            let estimator = Estimator { neighbours: &neighbours, weather };
            let of_day = |day: &(u64, u64)| {
                let used = Used::of(&registers.history, *day, meter.in_service, estimator);
                used.filter(|used| used.amount != 0 || was_there(meter, &registers.history, *day))
            };
            let used = days.iter().map(of_day).collect();
            DailyUse { registers, used }
        };
        Ok(meters.iter().zip(registers).map(daily).collect())
    }
}
