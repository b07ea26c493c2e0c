//! Finds one device under two names, in a run and in the issued runs of the same days: the same serial number, at the same time, with
//! the same values.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

use billing::Row;
use billing_store::BillingStore;
use mysql::DatabaseError;
use protocol::coded;
use protocol::codes::Message;

/// The fewest digits of a serial number.
const DIGITS_MIN: usize = 5;
const PAGE_ROWS: u32 = 2_000;

#[derive(Debug)]
struct Seen {
    meter_id: u64,
    meter: Box<str>,
    times: RangeInclusive<u64>,
    values: RangeInclusive<i64>,
}

/// The rows so far, by a hash of their device and register.
#[derive(Debug, Default)]
pub(crate) struct DeviceIndex {
    hasher: RandomState,
    seen: Mutex<HashMap<u64, Vec<Seen>>>,
}

fn overlap<T: Ord>(one: &RangeInclusive<T>, other: &RangeInclusive<T>) -> bool {
    one.start().max(other.start()) < one.end().min(other.end())
}

impl DeviceIndex {
    /// Returns the remark for `row`, if an earlier row was of the same device.
    pub fn add(&self, row: &Row) -> Option<Message> {
        let has_serial = row.identity.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN;
        let (begin, end) = row.begin.zip(row.end).filter(|_| has_serial && row.used != Some(0))?;
        let new = Seen {
            meter_id: row.meter_id,
            meter: row.meter.as_str().into(),
            times: row.begin_at..=row.end_at,
            values: begin..=end,
        };
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let same = seen.entry(self.hasher.hash_one((&row.identity, row.counter.name()))).or_default();
        let is_duplicate = |old: &&Seen| {
            old.meter_id != new.meter_id && overlap(&old.times, &new.times) && overlap(&old.values, &new.values)
        };
        let remark = same.iter().find(is_duplicate).map(|old| {
            let meter = new.meter.as_ref().min(old.meter.as_ref());
            let other = new.meter.as_ref().max(old.meter.as_ref());
            coded!(remark::DeviceTwice { meter, other })
        });
        same.push(new);
        remark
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
