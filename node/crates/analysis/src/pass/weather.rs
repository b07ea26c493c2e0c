//! The daily means of the device whose outdoor temperature is the plant's weather.

use std::collections::BTreeMap;

use billing::Days;
use heat::weather::day_mean;
use heat_store::Requests;
use jiff::civil::Date;
use metering_model::meter::{Quantity, booked_at};
use plant_state::UnixMillis;
use reading_store::heat_requests::Request;
use reading_store::{DatabaseError, PresentPages};

use super::Analysis;

impl Analysis<'_> {
    /// Measures the days from `from` on. All meters are about to be analysed for them, so nothing needs to be requested.
    pub(super) async fn measure_weather(&mut self, from: Date) -> Result<(), DatabaseError> {
        let Some(meter) = self.store.weather_meter().await? else { return Ok(()) };
        let changed = self.changed_means(meter, from).await?;
        self.store.set_measured_days(meter, &changed).await
    }

    /// Measures days again if `requests` name that device, as after its late readings, and has all meters analysed for changed ones.
    pub(super) async fn revise_weather(&mut self, requests: &Requests) -> Result<(), DatabaseError> {
        let Some(meter) = self.store.weather_meter().await? else { return Ok(()) };
        let Some(from) = requests.subjects.get(&meter) else { return Ok(()) };
        let changed = self.changed_means(meter, self.first_day(*from)).await?;
        let Some((first, _)) = changed.first() else { return Ok(()) };
        self.store.begin().await?;
        self.store.request_analysis(vec![Request::all_meters(Some(*first))]).await?;
        self.store.set_measured_days(meter, &changed).await?;
        self.store.commit().await
    }

    /// The days from `from` on whose readings give another mean than is stored. One whose readings are archived stays as it is.
    async fn changed_means(&mut self, meter: u64, from: Date) -> Result<Vec<(Date, i32)>, DatabaseError> {
        let period = Days { from, to: self.days.requested.to };
        let mut pages = PresentPages::new(vec![meter], self.zone.bounds(period.from).0, self.zone.bounds(period.to).0);
        let mut by_day = BTreeMap::<Date, Vec<(u64, i64)>>::new();
        while let Some(page) = pages.next(&mut self.store.session).await? {
            for row in page {
                let Some(temperature) = row.values.extra.get(&Quantity::OutdoorTemp.number()) else { continue };
                let at = booked_at(row.values.present.quality, row.slot, row.read_at);
                by_day.entry(self.zone.day_of(UnixMillis(at))).or_default().push((at, *temperature));
            }
        }
        let stored = self.store.measured_days(meter).await?;
        let mean = |(day, readings): (Date, Vec<_>)| {
            let (begin, end) = self.zone.bounds(day);
            Some((day, day_mean(&(begin..end), &readings)?))
        };
        Ok(by_day.into_iter().filter_map(mean).filter(|(day, mean)| stored.get(day) != Some(mean)).collect())
    }
}
