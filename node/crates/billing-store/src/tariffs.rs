//! The table `tariff_entry`.

use billing::{Run, Tariff, Tariffs};
use prost::Message as _;
use sql::connection::{DatabaseError, day_value};

use crate::cells::message_cell;
use crate::store::{Author, BillingStore};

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
        let mut tariffs = Tariffs::new(self.tariffs_by_entries("TRUE").await?);
        if tariffs.select_by_class() {
            tariffs.classes = self.classes().await?.into();
        }
        Ok(tariffs)
    }

    /// Returns the tariffs that were in force when `run` was drafted.
    pub async fn tariffs_as_drafted(&mut self, run: &Run) -> Result<Vec<Tariff>, DatabaseError> {
        let condition = format!("entered_at <= {}", self.drafted(run)?);
        self.tariffs_by_entries(&condition).await
    }

    /// Returns the tariffs that the entries which meet the SQL `condition` leave in force, in the order in which they were set.
    async fn tariffs_by_entries(&mut self, condition: &str) -> Result<Vec<Tariff>, DatabaseError> {
        let sql = format!(
            "SELECT message FROM tariff_entry WHERE NOT removes \
             AND entry_id IN (SELECT MAX(entry_id) FROM tariff_entry WHERE {condition} GROUP BY name, from_day) ORDER BY entry_id"
        );
        self.select_if_there(&sql, Vec::new(), |row| Tariff::parse(&message_cell(row, "message")?).ok()).await
    }
}
