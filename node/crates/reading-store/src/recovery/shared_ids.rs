//! The traces that two devices leave if a restore by release 0.4.0 or earlier has given them one id.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use message_codes::act;
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, cell, only};

/// A device that has readings under a meter's id, but only from before the meter was first due.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierDevice {
    pub meter: u64,
    pub identity: String,
    /// Whether another device has been read under the id since.
    pub has_successor: bool,
}

/// Returns the earlier devices of `meters`. A meter that is older than the ledger has none, since the ledger does not know its first
/// duty.
pub async fn earlier_devices(
    session: &mut Session,
    meters: RangeInclusive<u64>,
) -> Result<Vec<EarlierDevice>, DatabaseError> {
    let first_duties =
        "SELECT meter_id, MIN(due_from) AS first_due FROM duty WHERE meter_id BETWEEN ? AND ? GROUP BY meter_id";
    let devices_read_before = format!(
        "SELECT DISTINCT first_duty.meter_id, first_duty.first_due, reading.identity \
         FROM ({first_duties}) first_duty \
         STRAIGHT_JOIN reading ON reading.meter_id = first_duty.meter_id \
           AND reading.slot < first_duty.first_due AND reading.read_at < first_duty.first_due \
         WHERE reading.identity <> '' AND first_duty.first_due > (SELECT MIN(begins) FROM ledger_horizon)"
    );
    let later_readings =
        "SELECT 1 FROM reading later WHERE later.meter_id = device.meter_id AND later.read_at >= device.first_due";
    let sql = format!(
        "SELECT device.meter_id, device.identity, EXISTS ({later_readings}) AS has_successor \
         FROM ({devices_read_before}) device \
         WHERE NOT EXISTS ({later_readings} AND later.identity = device.identity)"
    );
    let read = |row: &Row| {
        Some(EarlierDevice {
            meter: cell(row, "meter_id")?,
            identity: cell(row, "identity")?,
            has_successor: cell(row, "has_successor")?,
        })
    };
    session.select(&sql, vec![meters.start().into(), meters.end().into()], read).await
}

/// Returns the ids and names of `meters` in the table `meter`.
pub async fn stored_names(
    session: &mut Session,
    meters: RangeInclusive<u64>,
) -> Result<Vec<(u64, String)>, DatabaseError> {
    let sql = "SELECT meter_id, name FROM meter WHERE meter_id BETWEEN ? AND ?";
    let read = |row: &Row| cell(row, "meter_id").zip(cell(row, "name"));
    session.select(sql, vec![meters.start().into(), meters.end().into()], read).await
}

/// Returns the ids that the audit log names as shared, each with the name of the other meter.
pub async fn audited(session: &mut Session) -> Result<Vec<(u64, String)>, DatabaseError> {
    let sql = "SELECT CAST(what_parameters AS CHAR) FROM audit WHERE what_code = ?";
    let read = |row: &Row| {
        let mut parameters: BTreeMap<String, String> = serde_json::from_str(&only::<String>(row)?).ok()?;
        Some((parameters.get("id")?.parse().ok()?, parameters.remove("other")?))
    };
    session.select(sql, vec![act::MeterIdShared::CODE.into()], read).await
}
