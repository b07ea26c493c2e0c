//! The plant's weather: imported days in the table `outdoor_day`, and those that a device has measured in `outdoor_measured_day`.
//! Temperatures are daily means, m°C.

use std::collections::BTreeMap;

use jiff::civil::Date;
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_cell, day_value, only};
use sql::row;

use crate::store::BillingStore;

const IMPORTED: Table = Table { name: "outdoor_day", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
const MEASURED: Table = Table { name: "outdoor_measured_day", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
/// The measured days that count: none unless a device is chosen, and none that an import has.
pub(crate) const COUNTING_MEASURED_DAYS: &str = "SELECT * FROM outdoor_measured_day \
    WHERE EXISTS (SELECT 1 FROM heat_setting WHERE name = 'weather_meter') AND day NOT IN (SELECT day FROM outdoor_day)";

fn day_and_mean(row: &Row) -> Option<(Date, i32)> {
    Some((day_cell(row, "day")?, cell(row, "mean_milli_celsius")?))
}

impl BillingStore {
    /// Stores imported days.
    pub async fn set_outdoor_days(&mut self, days: &[(Date, i32)]) -> Result<(), DatabaseError> {
        let now = self.now().await.and_then(|now| self.session.moment(now))?;
        self.keep("outdoor_day", format!("entered_at = {}", now.as_sql(false)));
        let row = |(day, mean): &(Date, i32)| row! { day: day_value(*day), mean_milli_celsius: mean, entered_at: &now };
        IMPORTED.insert(&mut self.session, days.iter().map(row).collect()).await
    }

    /// The imported days and the measured ones that count, in the order of time.
    pub async fn outdoor_days(&mut self) -> Result<Vec<(Date, i32)>, DatabaseError> {
        let mut days = self.select_if_there("SELECT * FROM outdoor_day", Vec::new(), day_and_mean).await?;
        days.extend(self.select_if_there(COUNTING_MEASURED_DAYS, Vec::new(), day_and_mean).await?);
        Ok(BTreeMap::from_iter(days).into_iter().collect())
    }

    /// The id of the device whose outdoor temperature is the plant's weather.
    pub async fn weather_meter(&mut self) -> Result<Option<u64>, DatabaseError> {
        let sql = "SELECT value FROM heat_setting WHERE name = 'weather_meter'";
        Ok(self.select_if_there(sql, Vec::new(), |row| only::<String>(row)?.parse().ok()).await?.pop())
    }

    /// Chooses that device, or none.
    pub async fn set_weather_meter(&mut self, meter: Option<u64>) -> Result<(), DatabaseError> {
        let Some(meter) = meter else {
            return self.session.execute("DELETE FROM heat_setting WHERE name = 'weather_meter'").await;
        };
        let sql = "REPLACE INTO heat_setting (name, value) VALUES ('weather_meter', ?)";
        self.session.execute_with(sql, vec![meter.to_string().into()]).await
    }

    /// The days that `meter` has measured, whether they count or not.
    pub async fn measured_days(&mut self, meter: u64) -> Result<BTreeMap<Date, i32>, DatabaseError> {
        let sql = "SELECT * FROM outdoor_measured_day WHERE meter_id = ?";
        Ok(self.select_if_there(sql, vec![meter.into()], day_and_mean).await?.into_iter().collect())
    }

    /// Stores days that `meter` has measured, in place of those of any device.
    pub async fn set_measured_days(&mut self, meter: u64, days: &[(Date, i32)]) -> Result<(), DatabaseError> {
        let now = self.now().await.and_then(|now| self.session.moment(now))?;
        let row = |(day, mean): &(Date, i32)| {
            row! { day: day_value(*day), mean_milli_celsius: mean, meter_id: meter, entered_at: &now }
        };
        MEASURED.insert(&mut self.session, days.iter().map(row).collect()).await
    }
}
