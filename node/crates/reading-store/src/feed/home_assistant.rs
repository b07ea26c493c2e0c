//! The tables `home_assistant_total` and `home_assistant_device`. They come with a feature level: until then nothing is kept.

use metering_model::meter::Quality;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, cell};
use sql::row;

use crate::ExportedRow;
use crate::meter_sets::list;
use crate::read::export_page::{exported_row, reading_columns};

const TOTALS: Table = Table { name: "home_assistant_total", on_duplicate: OnDuplicate::Replace { key_columns: 1 } };
const DEVICES: Table = Table { name: "home_assistant_device", on_duplicate: OnDuplicate::Keep };

/// Readings of one meter.
#[derive(Debug, Clone, Copy)]
pub struct MeterReadings {
    pub meter: u64,
    pub from_slot: u64,
    /// Only those that were read until this moment.
    pub read_until: u64,
    /// Only those with none of these flags.
    pub without: Quality,
    pub limit: usize,
}

/// Oldest first. Archived ones are left out.
pub async fn readings(session: &mut Session, query: MeterReadings) -> Result<Vec<ExportedRow>, DatabaseError> {
    let sql = format!(
        "SELECT {} FROM reading t FORCE INDEX (PRIMARY) WHERE t.meter_id = ? AND t.slot >= ? AND t.read_at <= ? \
         AND t.quality & {} = 0 ORDER BY t.meter_id, t.slot, t.kind LIMIT {}",
        reading_columns(),
        query.without.0,
        query.limit
    );
    let values = vec![query.meter.into(), session.moment(query.from_slot)?, session.moment(query.read_until)?];
    session.select(&sql, values, |row| exported_row(row, false)).await
}

/// Those of `meter`, as `parse` reads their text.
pub async fn totals<T>(
    session: &mut Session,
    meter: u64,
    parse: impl Fn(&str) -> Option<T>,
) -> Result<Option<T>, DatabaseError> {
    let sql = "SELECT totals FROM home_assistant_total WHERE meter_id = ?";
    let found = session.select(sql, vec![meter.into()], |row| parse(&cell::<String>(row, "totals")?)).await;
    Ok(found?.pop())
}

/// Stores the text of each meter's totals, and that `outlet` announces these meters.
pub async fn store(session: &mut Session, outlet: &str, totals: Vec<(u64, String)>) -> Result<(), DatabaseError> {
    let devices = Vec::from_iter(totals.iter().map(|(meter, _)| row! { outlet: outlet, meter_id: *meter }));
    let totals = Vec::from_iter(totals.into_iter().map(|(meter_id, totals)| row! { meter_id, totals }));
    TOTALS.insert(session, totals).await?;
    DEVICES.insert(session, devices).await
}

/// The meters that `outlet` has announced.
pub async fn devices(session: &mut Session, outlet: &str) -> Result<Vec<u64>, DatabaseError> {
    let sql = "SELECT meter_id FROM home_assistant_device WHERE outlet = ?";
    session.select(sql, vec![outlet.into()], |row| cell(row, "meter_id")).await
}

/// Their totals stay, since a meter may return.
pub async fn forget_devices(session: &mut Session, outlet: &str, meters: &[u64]) -> Result<(), DatabaseError> {
    if meters.is_empty() {
        return Ok(());
    }
    let sql = format!("DELETE FROM home_assistant_device WHERE outlet = ? AND meter_id IN ({})", list(meters));
    session.execute_with(&sql, vec![outlet.into()]).await
}
