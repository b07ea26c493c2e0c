//! Each device is counted once, and its rating factor is like those of the others.

use std::collections::BTreeMap;

use protocol::coded;
use protocol::codes::Message;
use protocol::labels::RATING_FACTOR;
use rust_decimal::Decimal;

use super::{differ, median};
use crate::days::{Days, day_of};
use crate::devices::rating_factor;
use crate::reconciliation::names;
use crate::row::Row;
use crate::units::Counter;

/// The most days by which the first reading of a successor may precede the last reading of the old meter.
const HANDOVER_DAYS: i32 = 7;
/// The limits of a rating factor: so many times the median, or the median so many times the factor. Small radiators are common.
const FACTOR_ABOVE: i64 = 5;
const FACTOR_BELOW: i64 = 8;
/// The inverse of the share of the median from which on a small factor is doubted, if it also stands apart from all others.
const FACTOR_SMALL: i64 = 3;
/// The ratio to the next larger factor at which it stands apart.
const FACTOR_APART: Decimal = Decimal::from_parts(15, 0, 0, false, 1);
/// The ratio at which a factor has changed too much for a new radiator in the same place.
const FACTOR_CHANGE: Decimal = Decimal::from_parts(3, 0, 0, false, 0);

/// Returns the doubts about the devices of one building, each with the row that it is about.
/// `earlier` are its rows of a year earlier.
pub(super) fn check<'a>(rows: &'a [Row], earlier: &[Row]) -> Vec<(&'a Row, Message)> {
    let mut doubts = factors(rows, earlier);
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

/// Returns the doubts about the rating factors of the allocators among `rows`.
fn factors<'a>(rows: &'a [Row], earlier: &[Row]) -> Vec<(&'a Row, Message)> {
    let allocators = rows.iter().filter(|row| row.counter == Counter::AllocatorUnits && row.used.is_some());
    let (labelled, unlabelled): (Vec<&Row>, Vec<&Row>) =
        allocators.partition(|row| row.labels.contains_key(RATING_FACTOR));
    let rated = Vec::from_iter(labelled.into_iter().filter_map(|row| Some((row, rating_factor(&row.labels)?))));
    let all = Vec::from_iter(rated.iter().map(|(_, factor)| *factor));
    let usual = median(all.clone());
    let doubt = |(row, factor): &(&'a Row, Decimal)| {
        let unusual = usual.filter(|usual| is_unusual(*factor, *usual, &all));
        let unusual = unusual.map(|usual| coded!(remark::FactorUnusual { meter: row.meter, factor, usual }));
        Some((*row, unusual.or_else(|| changed_factor(row, *factor, earlier))?))
    };
    let mut doubts = Vec::from_iter(rated.iter().filter_map(doubt));
    if let Some(first) = unlabelled.first().filter(|_| all.iter().any(|factor| *factor != Decimal::ONE)) {
        doubts.push((first, coded!(remark::FactorMissing { meters: names(unlabelled.iter().copied()) })));
    }
    doubts
}

/// Whether `factor` is far from the `usual` one, or is small with a wide gap between it and the ordinary ones of `all`.
fn is_unusual(factor: Decimal, usual: Decimal, all: &[Decimal]) -> bool {
    let is_small = |factor: Decimal| factor * Decimal::from(FACTOR_SMALL) <= usual;
    let is_apart = all.iter().filter(|other| !is_small(**other)).all(|other| *other >= factor * FACTOR_APART);
    let is_far = factor >= usual * Decimal::from(FACTOR_ABOVE) || factor * Decimal::from(FACTOR_BELOW) <= usual;
    is_far || is_small(factor) && is_apart
}

fn changed_factor(row: &Row, now: Decimal, earlier: &[Row]) -> Option<Message> {
    let own = earlier.iter().filter(|it| it.meter_id == row.meter_id && it.labels.contains_key(RATING_FACTOR));
    let before = rating_factor(&own.max_by_key(|it| it.days)?.labels)?;
    differ(before, now, FACTOR_CHANGE).then(|| coded!(remark::FactorChanged { meter: row.meter, now, before }))
}
