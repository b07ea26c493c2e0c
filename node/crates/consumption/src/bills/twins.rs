//! Finds one device under two names, anywhere in a run: the same serial number, at the same time, with the same values.

use std::collections::HashMap;
use std::hash::{BuildHasher as _, RandomState};
use std::ops::RangeInclusive;
use std::sync::{Mutex, PoisonError};

use billing::Row;
use protocol::coded;

/// Shorter identities are no serial numbers.
const DIGITS_MIN: usize = 5;

#[derive(Debug)]
struct Seen {
    meter: Box<str>,
    times: RangeInclusive<u64>,
    values: RangeInclusive<i64>,
}

/// The rows of a draft so far, by a hash of their device and register.
#[derive(Debug, Default)]
pub(super) struct Twins {
    hasher: RandomState,
    seen: Mutex<HashMap<u64, Vec<Seen>>>,
}

fn overlap<T: Ord>(one: &RangeInclusive<T>, other: &RangeInclusive<T>) -> bool {
    one.start().max(other.start()) < one.end().min(other.end())
}

impl Twins {
    /// Gives `row` a remark if an earlier one was of the same device.
    pub fn check(&self, row: &mut Row) {
        let has_serial = row.identity.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN;
        let Some((begin, end)) = row.begin.zip(row.end).filter(|_| has_serial) else { return };
        let new = Seen { meter: row.meter.as_str().into(), times: row.begin_at..=row.end_at, values: begin..=end };
        let mut seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        let same = seen.entry(self.hasher.hash_one((&row.identity, row.counter.name()))).or_default();
        let is_twin = |old: &&Seen| {
            old.meter != new.meter && overlap(&old.times, &new.times) && overlap(&old.values, &new.values)
        };
        if let Some(twin) = same.iter().find(is_twin) {
            let meter = new.meter.as_ref().min(twin.meter.as_ref());
            let other = new.meter.as_ref().max(twin.meter.as_ref());
            row.remarks.push(coded!(remark::DeviceTwice { meter, other }));
        }
        same.push(new);
    }
}
