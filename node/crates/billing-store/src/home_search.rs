//! Finds homes by the words of their residents' names, accounts and addresses, and of their places.

use billing::Place;
use mysql_async::Value;
use reading_store::MeterCondition;
use sql::connection::DatabaseError;

use crate::cells::containing;
use crate::households::{path, place};
use crate::store::BillingStore;

#[derive(Debug, Clone, Copy)]
pub struct SoughtWord<'a> {
    pub text: &'a str,
    /// It is a number that must not be a part of a longer one.
    pub stands_alone: bool,
}

impl SoughtWord<'_> {
    fn condition(self, columns: &str) -> (String, Value) {
        if self.stands_alone {
            let pattern = format!("(?<![0-9A-Za-z]){}(?![0-9A-Za-z])", self.text);
            return (format!("CONCAT_WS('\\n', {columns}) REGEXP ?"), pattern.into());
        }
        containing(columns, self.text)
    }
}

impl BillingStore {
    /// Returns the places of at most `most` entries that have all `words`, those with one in the name first. Among them are entries that
    /// were taken back.
    pub async fn homes_with_words(
        &mut self,
        conditions: &[MeterCondition],
        words: &[SoughtWord<'_>],
        most: usize,
    ) -> Result<Vec<Place>, DatabaseError> {
        let (selected, mut values) = MeterCondition::together(conditions);
        let mut joined = |columns: &str, operator: &str| {
            let (tests, more): (Vec<_>, Vec<_>) = words.iter().map(|word| word.condition(columns)).unzip();
            values.extend(more);
            format!("({})", tests.join(&format!(") {operator} (")))
        };
        let has_all = joined(&format!("m.account, m.name, {}, c.address, c.email", path()), "AND");
        let in_name = joined("m.name", "+");
        let sql = format!(
            "SELECT region, station, community, building, unit, household FROM household_entry m USE INDEX () \
             LEFT JOIN account_contact c ON c.account = m.account WHERE NOT m.cancels AND {selected} AND {has_all} \
             ORDER BY {in_name} DESC, m.sort_key LIMIT {most}"
        );
        self.select(&sql, values, place).await
    }
}
