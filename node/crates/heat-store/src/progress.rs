//! The tables `heat_analysis` and `heat_setting`.

use std::collections::BTreeSet;

use billing::{Counter, Days, Unit};
use jiff::civil::Date;
use reading_store::meter_sets::among;
use sql::connection::{DatabaseError, cell, day_cell, day_value, only, optional_day};
use sql::schema::progress;

use crate::store::HeatStore;
use reading_store::RollupSpan;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnalysedDays {
    /// Whose days they are.
    pub zone: String,
    /// They are analysed, or wait for it.
    pub requested: Days,
    /// The day after the last one that is complete.
    pub complete_to: Option<Date>,
}

impl HeatStore {
    /// `None` before the first analysis.
    pub async fn analysed_days(&mut self) -> Result<Option<AnalysedDays>, DatabaseError> {
        let sql = "SELECT zone, from_day, to_day, complete_to_day FROM heat_analysis";
        let read = |row: &_| {
            let requested = Days { from: day_cell(row, "from_day")?, to: day_cell(row, "to_day")? };
            Some(AnalysedDays {
                zone: cell(row, "zone")?,
                requested,
                complete_to: optional_day(row, "complete_to_day")?,
            })
        };
        Ok(self.select(sql, Vec::new(), read).await?.pop())
    }

    pub async fn set_analysed_days(&mut self, days: &AnalysedDays) -> Result<(), DatabaseError> {
        let AnalysedDays { zone, requested, complete_to } = days;
        let sql = "REPLACE INTO heat_analysis (id, zone, from_day, to_day, complete_to_day) VALUES (1, ?, ?, ?, ?)";
        let values =
            vec![zone.into(), day_value(requested.from), day_value(requested.to), complete_to.map(day_value).into()];
        self.session.execute_with(sql, values).await
    }

    /// Whether the readings of `day` are in `reading_day`, or no day ever had any.
    pub async fn is_rolled_up(&mut self, day: Date) -> Result<bool, DatabaseError> {
        let is_requested = progress(&mut self.session, "rolled").await?.is_none_or(|rolled| rolled.day > day);
        let sql = format!("SELECT 1 FROM rollup_due WHERE span = {} AND day = ? LIMIT 1", RollupSpan::Day as u8);
        Ok(is_requested && self.number(&sql, vec![day_value(day)]).await? == 0)
    }

    /// Those of `meters` with a late reading that is not rolled up yet. Its rollup requests their analysis.
    pub async fn meters_awaiting_rollup(&mut self, meters: &[u64]) -> Result<BTreeSet<u64>, DatabaseError> {
        let sql = format!("SELECT DISTINCT meter_id FROM rollup_due WHERE span = ? AND meter_id {}", among(meters));
        Ok(self.select(&sql, vec![(RollupSpan::Day as u8).into()], only).await?.into_iter().collect())
    }

    pub async fn has_readings_in(&mut self, days: Days) -> Result<bool, DatabaseError> {
        let sql = "SELECT 1 FROM reading_day WHERE day >= ? AND day < ? LIMIT 1";
        Ok(self.number(sql, vec![day_value(days.from), day_value(days.to)]).await? > 0)
    }

    /// In which the plant shows energy.
    pub async fn heat_unit(&mut self) -> Result<Unit, DatabaseError> {
        let sql = "SELECT value FROM heat_setting WHERE name = 'unit'";
        let read = |row: &_| Unit::named(&only::<String>(row)?, Counter::Energy).ok();
        Ok(self.select_if_there(sql, Vec::new(), read).await?.pop().unwrap_or(Unit::KWH))
    }

    pub async fn set_heat_unit(&mut self, unit: Unit) -> Result<(), DatabaseError> {
        let sql = "REPLACE INTO heat_setting (name, value) VALUES ('unit', ?)";
        self.session.execute_with(sql, vec![unit.name().into()]).await
    }
}
