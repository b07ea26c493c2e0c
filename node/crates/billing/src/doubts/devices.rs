//! Each device is counted once, and its rating factor is like those of the others.

use std::collections::BTreeMap;

use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use super::median;
use crate::days::{Days, day_of};
use crate::devices::rating_factor;
use crate::row::Row;
use crate::units::Counter;

/// The most days by which the first reading of a successor may precede the last reading of the old meter.
const HANDOVER_DAYS: i32 = 7;
/// The limits of a rating factor: so many times the median, or the median so many times the factor. Small radiators are common.
const FACTOR_ABOVE: i64 = 5;
const FACTOR_BELOW: i64 = 8;

/// Returns the doubts about the devices of one building, each with the row that it is about.
pub(super) fn check(rows: &[Row]) -> Vec<(&Row, Message)> {
    let mut doubts = factors(rows);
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

fn factors(rows: &[Row]) -> Vec<(&Row, Message)> {
    let allocators = rows.iter().filter(|row| row.counter == Counter::AllocatorUnits && row.used.is_some());
    let rated: Vec<(&Row, Decimal)> = allocators.filter_map(|row| Some((row, rating_factor(&row.labels)?))).collect();
    let Some(usual) = median(rated.iter().map(|(_, factor)| *factor).collect()) else { return Vec::new() };
    let is_unusual = |factor: Decimal| {
        factor >= usual * Decimal::from(FACTOR_ABOVE) || factor * Decimal::from(FACTOR_BELOW) <= usual
    };
    let unusual = rated.into_iter().filter(|(_, factor)| is_unusual(*factor));
    unusual.map(|(row, factor)| (row, coded!(remark::FactorUnusual { meter: row.meter, factor, usual }))).collect()
}
