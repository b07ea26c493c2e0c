//! The present values of stored readings, for alarm rules. The archive is not read: it has no reading of the last seven days.

use std::collections::BTreeMap;

use heat::limits::JudgedValues;
use heat::present::PresentValues;
use metering_model::meter::{ExtraQuantity, Quality};
use mysql_async::Row;
use sql::connection::{DatabaseError, Session, as_ms, cell};

use crate::extra::{self, Extra};
use crate::feed::{DAY_MS, key_condition, lookups};
use crate::meter_sets::list;
use crate::slot_key::SlotKey;

/// Rows of one query, so that neither its time nor the node's memory depends on how often meters are read.
const PAGE_ROWS: usize = 10_000;

/// One reading. Times are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct PresentRow {
    pub meter: u64,
    pub slot: u64,
    pub read_at: u64,
    pub is_pushed: bool,
    /// The volume register, mL.
    pub volume: Option<i64>,
    pub values: JudgedValues,
}

fn select() -> String {
    format!(
        "SELECT meter_id, {}, {}, epoch, volume_millilitre, power_milliwatt, flow_millilitre_per_hour, supply_milli_celsius, \
         return_milli_celsius, difference_millikelvin, quality, extra FROM reading t FORCE INDEX (PRIMARY)",
        as_ms("slot"),
        as_ms("read_at")
    )
}

/// The present values in a row that has the columns of `reading` for them and `quality`. `extra` is its column of that name.
pub fn present_values(row: &Row, extra: &Extra) -> Option<PresentValues> {
    let of_extra = |quantity: ExtraQuantity| extra.get(quantity.name())?.as_i64();
    Some(PresentValues {
        supply: cell(row, "supply_milli_celsius")?,
        return_: cell(row, "return_milli_celsius")?,
        difference: cell(row, "difference_millikelvin")?,
        power: cell(row, "power_milliwatt")?,
        flow: cell(row, "flow_millilitre_per_hour")?,
        room: of_extra(ExtraQuantity::RoomTemp),
        radiator: of_extra(ExtraQuantity::RadiatorTemp),
        target: of_extra(ExtraQuantity::TargetTemp),
        valve_percent: of_extra(ExtraQuantity::ValvePercent),
        quality: Quality(cell(row, "quality")?),
    })
}

fn present_row(row: &Row) -> Option<PresentRow> {
    let extra = extra::parse(cell::<Option<Vec<u8>>>(row, "extra")?.as_deref()).unwrap_or_default();
    Some(PresentRow {
        meter: cell(row, "meter_id")?,
        slot: cell(row, "slot_ms")?,
        read_at: cell(row, "read_at_ms")?,
        is_pushed: cell::<u64>(row, "epoch")? == 0,
        volume: cell(row, "volume_millilitre")?,
        values: JudgedValues {
            present: present_values(row, &extra)?,
            extra: extra::values(&extra).into_iter().map(|it| (it.quantity, it.value)).collect(),
            points: extra::points(&extra),
        },
    })
}

/// The readings with these keys, in the order of their slots.
pub async fn present_rows_with(session: &mut Session, keys: &[SlotKey]) -> Result<Vec<PresentRow>, DatabaseError> {
    let mut days: BTreeMap<u64, Vec<SlotKey>> = BTreeMap::new();
    for key in keys {
        days.entry(key.slot / DAY_MS * DAY_MS).or_default().push(*key);
    }
    let mut found = Vec::with_capacity(keys.len());
    for (day, keys) in days {
        for keys in lookups(&keys) {
            let condition = key_condition(day, &keys).map_err(|text| DatabaseError::BadRow(session.fault(text)))?;
            let rows = session.query_text(format!("{} WHERE {condition}", select())).await?;
            found.extend(session.read_all("reading", &rows, present_row)?);
        }
    }
    found.sort_by_key(|row| row.slot);
    Ok(found)
}

/// Reads a period of some meters page by page, in the order of meter and slot.
#[derive(Debug)]
pub struct PresentPages {
    /// The meters of which no page had a reading yet, in order.
    meters: Vec<u64>,
    /// The last row of a full page. The next page has the rest of its meter.
    unfinished: Option<PresentRow>,
    from: u64,
    to: u64,
}

impl PresentPages {
    /// For the slots from `from` on, and before `to`.
    pub fn new(mut meters: Vec<u64>, from: u64, to: u64) -> Self {
        meters.sort_unstable();
        Self { meters, unfinished: None, from, to }
    }

    pub async fn next(&mut self, session: &mut Session) -> Result<Option<Vec<PresentRow>>, DatabaseError> {
        let (meters, from) = match &self.unfinished {
            Some(last) => (list(&[last.meter]), last.slot + 1),
            None if self.meters.is_empty() => return Ok(None),
            None => (list(&self.meters), self.from),
        };
        let sql = format!(
            "{} WHERE meter_id IN ({meters}) AND slot >= ? AND slot < ? ORDER BY meter_id, slot, kind LIMIT {PAGE_ROWS}",
            select()
        );
        let bounds = vec![session.moment(from)?, session.moment(self.to)?];
        let page = session.select(&sql, bounds, present_row).await?;
        let last = page.last().filter(|_| page.len() == PAGE_ROWS).cloned();
        if self.unfinished.is_none() {
            self.meters.retain(|meter| last.as_ref().is_some_and(|last| *meter > last.meter));
        }
        self.unfinished = last;
        Ok(Some(page))
    }
}
