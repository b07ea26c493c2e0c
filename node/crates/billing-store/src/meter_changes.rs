//! What became of meters without an edit: another device answered, or they were removed.

use jiff::civil::Date;
use metering_model::meter::Quality;
use reading_store::meter_sets::list;
use sql::connection::{DatabaseError, as_ms, cell, day_cell};

use crate::store::BillingStore;

impl BillingStore {
    /// Returns the days on which another device began to answer, each with its meter. Today is not among them.
    pub async fn device_changes(&mut self, meters: &[u64]) -> Result<Vec<(u64, Date)>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, day FROM reading_day WHERE meter_id IN ({}) AND doubts & {} <> 0",
            list(meters),
            Quality::METER_CHANGED.0
        );
        self.select(&sql, Vec::new(), |row| cell(row, "meter_id").zip(day_cell(row, "day"))).await
    }

    /// Returns those of `meters` that were removed, each with the time.
    pub async fn removals(&mut self, meters: &[u64]) -> Result<Vec<(u64, u64)>, DatabaseError> {
        let sql = format!(
            "SELECT meter_id, {} FROM meter WHERE meter_id IN ({}) AND removed_at IS NOT NULL",
            as_ms("removed_at"),
            list(meters)
        );
        self.select(&sql, Vec::new(), |row| cell(row, "meter_id").zip(cell(row, "removed_at_ms"))).await
    }
}
