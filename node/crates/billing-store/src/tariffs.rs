//! What holds for the whole plant: the tables `tariff_entry` and `outdoor_day`.

use billing::{Tariff, Tariffs};
use jiff::civil::Date;
use prost::Message as _;
use sql::connection::{DatabaseError, OnDuplicate, Table, cell, day_cell, day_value};
use sql::row;

use crate::cells::message_cell;
use crate::store::{Author, BillingStore};

const OUTDOOR: Table = Table { name: "outdoor_day", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };

impl BillingStore {
    /// Sets `tariff`, or `removes` it.
    pub async fn add_tariff_entry(
        &mut self,
        tariff: &Tariff,
        removes: bool,
        author: &Author,
    ) -> Result<(), DatabaseError> {
        let sql = "INSERT INTO tariff_entry (name, from_day, removes, message, author, reason, entered_at) VALUES (?, ?, ?, ?, ?, ?, UTC_TIMESTAMP(3))";
        let mut values = vec![tariff.message.name.as_str().into(), day_value(tariff.days.from), removes.into()];
        values.extend([
            tariff.message.encode_to_vec().into(),
            author.name.as_str().into(),
            author.reason.as_str().into(),
        ]);
        self.session.execute_with(sql, values).await?;
        let id = self.last_id().await?;
        self.keep("tariff_entry", format!("entry_id = {id}"));
        Ok(())
    }

    pub async fn tariffs(&mut self) -> Result<Tariffs, DatabaseError> {
        let sql = "SELECT message FROM tariff_entry WHERE NOT removes \
                   AND entry_id IN (SELECT MAX(entry_id) FROM tariff_entry GROUP BY name, from_day) ORDER BY entry_id";
        Ok(Tariffs(
            self.select_if_there(sql, Vec::new(), |row| Tariff::parse(&message_cell(row, "message")?).ok()).await?,
        ))
    }

    /// The mean outdoor temperature of each day, in thousandths of °C.
    pub async fn set_outdoor_days(&mut self, days: &[(Date, i32)]) -> Result<(), DatabaseError> {
        let now = self.now().await.and_then(|now| self.session.moment(now))?;
        self.keep("outdoor_day", format!("entered_at = {}", now.as_sql(false)));
        let row = |(day, mean): &(Date, i32)| row! { day: day_value(*day), mean_milli_celsius: mean, entered_at: &now };
        OUTDOOR.insert(&mut self.session, days.iter().map(row).collect()).await
    }

    /// In the order of time.
    pub async fn outdoor_days(&mut self) -> Result<Vec<(Date, i32)>, DatabaseError> {
        let sql = "SELECT day, mean_milli_celsius FROM outdoor_day ORDER BY day";
        self.select_if_there(sql, Vec::new(), |row| Some((day_cell(row, "day")?, cell(row, "mean_milli_celsius")?)))
            .await
    }
}
