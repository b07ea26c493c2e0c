//! The plant's settings of heat: the unit of energy, and the device that measures the weather.

use api_messages::admin as api;
use billing::Unit;
use heat_store::HeatStore;
use message_codes::coded;
use metering_model::meter::{MeterId, Quantity};
use reading_store::ReadingQuery;
use reading_store::heat_requests::Request;
use tonic::Status;

use super::failed;
use super::progress::{named_unit, unit};
use crate::Admin;
use crate::errors::database_error;
use crate::names::find_meter;

/// One of so many last slots of a device has to have an outdoor temperature, or else it cannot be chosen.
const SLOTS_LOOKED_AT: u32 = 100;

impl Admin {
    pub(super) async fn heat_settings(&self, _: api::GetHeatSettingsRequest) -> Result<api::HeatSettings, Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Ok(api::HeatSettings { unit: Unit::KWH.name().to_owned(), ..Default::default() });
        }
        self.stored_heat_settings(&mut *self.heat_store().await?).await
    }

    pub(super) async fn change_heat_settings(&self, settings: api::HeatSettings) -> Result<api::HeatSettings, Status> {
        if settings.unit.is_empty() && settings.weather_meter.is_none() {
            return Err(coded!(error::BillingFieldMissing { field: "unit" }).invalid_argument());
        }
        let unit = Some(&settings.unit).filter(|name| !name.is_empty()).map(|name| named_unit(name)).transpose()?;
        if let Some(name) = &settings.weather_meter {
            self.choose_weather_meter(name).await?;
        }
        if let Some(unit) = unit {
            self.choose_unit(unit).await?;
        }
        self.stored_heat_settings(&mut *self.heat_store().await?).await
    }

    /// A device that is removed, or outside the caller's area, is named by its id.
    async fn stored_heat_settings(&self, store: &mut HeatStore) -> Result<api::HeatSettings, Status> {
        let unit = unit(store, "").await?.name().to_owned();
        let Some(meter) = store.weather_meter().await.map_err(failed)? else {
            return Ok(api::HeatSettings { unit, ..Default::default() });
        };
        let last = store.measured_days(meter).await.map_err(failed)?.pop_last();
        Ok(api::HeatSettings {
            unit,
            weather_meter: Some(status::names::meter_name(&self.state(), MeterId(meter))),
            weather_day: last.map(|(day, _)| day.to_string()).unwrap_or_default(),
            weather_celsius: last.map(|(_, mean)| f64::from(mean) / 1_000.0),
        })
    }

    async fn choose_unit(&self, unit: Unit) -> Result<(), Status> {
        let act = coded!(act::HeatUnitSet { unit: unit.name() });
        self.check_whole_plant(&act)?;
        let mut store = self.heat_store().await?;
        store.begin().await.map_err(failed)?;
        store.set_heat_unit(unit).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        Ok(())
    }

    /// Chooses the device `name`, or none if that is empty. The days that were analysed are analysed again.
    async fn choose_weather_meter(&self, name: &str) -> Result<(), Status> {
        let act = if name.is_empty() {
            coded!(act::WeatherMeterRemoved)
        } else {
            coded!(act::WeatherMeterSet { meter: name })
        };
        self.check_whole_plant(&act)?;
        let meter = if name.is_empty() { None } else { Some(self.outdoor_sensor(name).await?) };
        let mut store = self.heat_store().await?;
        if store.weather_meter().await.map_err(failed)? == meter {
            return Ok(());
        }
        store.begin().await.map_err(failed)?;
        store.set_weather_meter(meter).await.map_err(failed)?;
        store.request_analysis(vec![Request::all_meters(None)]).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        Ok(())
    }

    /// The id of the meter `name`, if it reports an outdoor temperature.
    async fn outdoor_sensor(&self, name: &str) -> Result<u64, Status> {
        let state = self.read().await?.state;
        let id = find_meter(&state, name)?.id.0;
        let query = ReadingQuery { meters: Some(vec![id]), limit: SLOTS_LOOKED_AT, ..Default::default() };
        let readings = self.reader.list(&query).await.map_err(database_error)?;
        let mut values = readings.iter().flat_map(|reading| &reading.extra_values);
        if !values.any(|value| value.quantity == Quantity::OutdoorTemp.number()) {
            return Err(coded!(error::NoOutdoorTemperature { meter: name }).failed_precondition());
        }
        Ok(id)
    }
}
