//! Finds one device under two names, in a run and in the issued runs of the same days: the same serial number, at the same time, with
//! the same values.

use std::collections::BTreeSet;
use std::hash::{BuildHasher as _, RandomState};
use std::sync::{Mutex, PoisonError};

use billing::Row;
use billing_store::BillingStore;
use message_codes::Message;
use message_codes::coded;
use reading_store::DatabaseError;

/// The fewest digits of a serial number.
const DIGITS_MIN: usize = 5;
const PAGE_ROWS: u32 = 2_000;

/// The part of a row that is compared. A draft keeps one for each of its rows, so it owns no text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Seen {
    /// The hash of the serial number and the register. It comes first, so that a device's rows are neighbours.
    device: u64,
    meter_id: u64,
    times: [u64; 2],
    values: [i64; 2],
}

/// The rows so far.
#[derive(Debug, Default)]
pub(crate) struct DeviceIndex {
    hasher: RandomState,
    seen: Mutex<BTreeSet<Seen>>,
}

fn overlap<T: Ord>([begin, end]: [T; 2], [other_begin, other_end]: [T; 2]) -> bool {
    begin.max(other_begin) < end.min(other_end)
}

/// Returns the remark for `row`, whose device is also that of the meter `other_id`.
pub(super) async fn remark(store: &mut BillingStore, row: &Row, other_id: u64) -> Result<Message, DatabaseError> {
    let name = store.meters(&[other_id]).await?.pop().map_or_else(|| format!("#{other_id}"), |meter| meter.name);
    let meter = row.meter.as_str().min(&name);
    let other = row.meter.as_str().max(&name);
    Ok(coded!(remark::DeviceTwice { meter, other }))
}

impl DeviceIndex {
    /// Adds `row`. Returns the id of another meter, if an earlier row of that meter was of the same device.
    pub fn add(&self, row: &Row) -> Option<u64> {
        let has_serial = row.identity.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN;
        let (begin, end) = row.begin.zip(row.end).filter(|_| has_serial && row.used != Some(0))?;
        let device = self.hasher.hash_one((&row.identity, row.counter.name()));
        let new = Seen { device, meter_id: row.meter_id, times: [row.begin_at, row.end_at], values: [begin, end] };
        let lowest = Seen { device, meter_id: 0, times: [0; 2], values: [i64::MIN; 2] };
        let is_duplicate = |old: &&Seen| {
            old.meter_id != new.meter_id && overlap(old.times, new.times) && overlap(old.values, new.values)
        };
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let other =
            seen.range(lowest..).take_while(|old| old.device == device).find(is_duplicate).map(|old| old.meter_id);
        seen.insert(new);
        other
    }

    pub fn clear(&self) {
        self.seen.lock().unwrap_or_else(PoisonError::into_inner).clear();
    }

    /// Adds the stored rows of `run`. Returns how many of them are of a device that an earlier row had.
    pub async fn add_run(&self, store: &mut BillingStore, run: u64) -> Result<usize, DatabaseError> {
        let mut duplicates = 0;
        let mut last = None;
        loop {
            let mut page = store.rows_after(run, last.as_ref(), PAGE_ROWS).await?;
            duplicates += page.iter().filter_map(|stored| self.add(&stored.row)).count();
            let is_full = page.len() == PAGE_ROWS as usize;
            match page.pop().filter(|_| is_full) {
                Some(stored) => last = Some(stored.row),
                None => return Ok(duplicates),
            }
        }
    }
}
