//! The last readings of meters, from which their present state comes. The archive is not read.

use std::collections::BTreeMap;

use heat::now::{Reading, STEP};
use heat::present::PresentValues;
use metering_model::meter::ExtraQuantity;
use metering_model::meter::{Quality, ValveState};
use mysql_async::{Row, Value};
use reading_store::extra;
use reading_store::meter_sets::{among, around};
use sql::connection::{DatabaseError, as_ms, cell, millis};

use crate::samples::CLOSED;
use crate::store::HeatStore;

/// The columns of the table `reading` as `r` that [`reading`] takes. Only a device without registers needs `extra`.
fn columns(quality: &str) -> String {
    format!(
        "r.meter_id, {}, {}, {quality} AS quality, CRC32(r.identity) AS device, r.energy_joule, r.volume_millilitre, \
         r.cooling_energy_joule, r.power_milliwatt, r.flow_millilitre_per_hour, r.supply_milli_celsius, r.return_milli_celsius, \
         r.difference_millikelvin, r.valve, \
         IF(COALESCE(r.energy_joule, r.cooling_energy_joule, r.volume_millilitre) IS NULL, r.extra, NULL) AS extra",
        as_ms("r.slot"),
        as_ms("r.read_at")
    )
}

fn present_values(row: &Row) -> Option<PresentValues> {
    let extra = extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref()).unwrap_or_default();
    let values = reading_store::present_values(row, &extra)?;
    let is_allocator = extra.contains_key(ExtraQuantity::AllocatorUnits.name());
    Some(PresentValues { room: values.room.filter(|_| !is_allocator), ..values })
}

/// Returns the position that a value of the column `valve` stands for.
const fn valve_state(stored: u8) -> Option<ValveState> {
    match stored {
        1 => Some(ValveState::Open),
        CLOSED => Some(ValveState::Closed),
        3 => Some(ValveState::Fault),
        _ => None,
    }
}

/// A reading with its meter.
fn reading(row: &Row) -> Option<(u64, Reading)> {
    let reading = Reading {
        slot: cell(row, "slot_ms")?,
        read_at: cell(row, "read_at_ms")?,
        device: cell(row, "device")?,
        energy: cell(row, "energy_joule")?,
        volume: cell(row, "volume_millilitre")?,
        has_cooling_energy: cell::<Option<i64>>(row, "cooling_energy_joule")?.is_some(),
        valve: cell::<Option<u8>>(row, "valve")?.and_then(valve_state),
        ..Reading::of(&present_values(row)?)
    };
    Some((cell(row, "meter_id")?, reading))
}

impl HeatStore {
    /// The last reading of each of `meters` that has one, and perhaps of some others. Both are in the order of ids.
    pub async fn newest_readings(&mut self, meters: &[u64]) -> Result<Vec<(u64, Reading)>, DatabaseError> {
        let statement = |meters: &[u64]| {
            let sql = format!(
                "SELECT {} FROM reading_latest l STRAIGHT_JOIN reading r FORCE INDEX (PRIMARY) \
                 ON r.meter_id = l.meter_id AND r.slot = l.slot AND r.kind = l.kind WHERE l.meter_id {}",
                columns("r.quality"),
                around(meters)
            );
            (sql, Vec::new())
        };
        let statements = meters.chunks(self.share_of(meters.len())).map(statement).collect();
        let mut found = self.select_at_once(statements, reading).await?;
        found.sort_by_key(|(meter, _)| *meter);
        Ok(found)
    }

    /// By meter, in the order of time: the readings whose slots begin at `from` or later.
    pub async fn readings_since(
        &mut self,
        meters: &[u64],
        from: u64,
    ) -> Result<BTreeMap<u64, Vec<Reading>>, DatabaseError> {
        let columns = columns("r.quality");
        let sql = |meters: &[u64]| {
            let meters = among(meters);
            format!("SELECT {columns} FROM reading r FORCE INDEX (PRIMARY) WHERE r.meter_id {meters} AND r.slot >= ?")
        };
        self.by_meter(meters, from, sql).await
    }

    /// The same with only the last reading up to each [`STEP`]. It has the flags for the changes of those that are left out.
    pub async fn thinned_readings_since(
        &mut self,
        meters: &[u64],
        from: u64,
    ) -> Result<BTreeMap<u64, Vec<Reading>>, DatabaseError> {
        let columns = columns(&format!("r.quality | k.flags & {}", Quality::CHANGES.0));
        let sql = |meters: &[u64]| {
            format!(
                "SELECT {columns} FROM (SELECT meter_id, MAX(slot) AS last_slot, BIT_OR(quality) AS flags \
                 FROM reading FORCE INDEX (PRIMARY) WHERE meter_id {} AND slot >= ? GROUP BY meter_id, ({} - 1) DIV {STEP}) k \
                 STRAIGHT_JOIN reading r FORCE INDEX (PRIMARY) ON r.meter_id = k.meter_id AND r.slot = k.last_slot",
                among(meters),
                millis("slot")
            )
        };
        self.by_meter(meters, from, sql).await
    }

    /// The rows of the statement that `sql` makes for some of the meters. Its only value is `from`.
    async fn by_meter(
        &mut self,
        meters: &[u64],
        from: u64,
        sql: impl Fn(&[u64]) -> String,
    ) -> Result<BTreeMap<u64, Vec<Reading>>, DatabaseError> {
        let values: Vec<Value> = vec![self.session.moment(from)?];
        let statements = meters.chunks(self.share_of(meters.len())).map(|it| (sql(it), values.clone())).collect();
        let mut all = BTreeMap::<u64, Vec<Reading>>::new();
        for (meter, reading) in self.select_at_once(statements, reading).await? {
            all.entry(meter).or_default().push(reading);
        }
        all.values_mut().for_each(|readings| readings.sort_by_key(Reading::at));
        Ok(all)
    }
}
