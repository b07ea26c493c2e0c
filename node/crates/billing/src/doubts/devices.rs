//! Each device is counted once.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;

use crate::days::{Days, day_of};
use crate::row::Row;

/// The most days by which the first reading of a successor may precede the last reading of the old meter.
const HANDOVER_DAYS: i32 = 7;

/// Returns the doubts about the devices of one building, each with the row that it is about.
pub(super) fn check(rows: &[Row]) -> Vec<(&Row, Message)> {
    let mut doubts = Vec::new();
    for row in rows.iter().filter(|row| row.used != Some(0)) {
        doubts.extend(row.duplicate_remarks().map(|remark| (row, remark.clone())));
    }
    let mut by_home = BTreeMap::<_, Vec<&Row>>::new();
    for row in rows.iter().filter(|row| row.used.is_some_and(|used| used > 0) || row.is_first_read()) {
        by_home.entry((row.metered_place(), row.counter)).or_default().push(row);
    }
    for home in by_home.values() {
        let pairs = home.iter().flat_map(|one| home.iter().map(move |other| (*one, *other)));
        let of_two_meters = pairs.filter(|(one, other)| one.meter_id != other.meter_id);
        doubts.extend(
            of_two_meters
                .filter_map(|(one, other)| Some((one, beside_successor(one, other).or_else(|| alike(one, other))?))),
        );
    }
    doubts
}

/// Returns a doubt if `old` has fallen silent and is estimated, although `new` has taken its place.
fn beside_successor(old: &Row, new: &Row) -> Option<Message> {
    let last = old.last_read_on().filter(|_| !old.is_settled())?;
    let first = new.first_read_on()?;
    let is_estimated_beside = Days { from: first.max(last), to: day_of(old.end_at) }.count() > 1;
    let is_successor = Days { from: first, to: last }.count() <= HANDOVER_DAYS;
    (is_estimated_beside && is_successor)
        .then(|| coded!(remark::BesideSuccessor { meter: old.meter, other: new.meter, last, first }))
}

/// Returns a doubt if two heat meters show the same values. That finds one device under two names where readings have no serial number.
fn alike(one: &Row, other: &Row) -> Option<Message> {
    let values = |row: &Row| (row.days, row.begin, row.end);
    let is_same = one.counter.is_energy()
        && one.meter < other.meter
        && values(one) == values(other)
        && one.begin.is_some_and(|it| it > 0);
    is_same.then(|| coded!(remark::DeviceTwice { meter: one.meter, other: other.meter }))
}
