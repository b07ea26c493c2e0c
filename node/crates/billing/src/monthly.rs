//! What each account used in a month, for its information: the heat that a statement would have, without any money.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use vee::Status;

use crate::days::Days;
use crate::households::Households;
use crate::place::Place;
use crate::reconciliation::names;
use crate::row::Row;
use crate::slice::{Slice, Terms};
use crate::units::Counter;
use crate::usage::{by_place, usage};

/// The most days of a month on which a place may lack its heat meters, and still have figures.
const UNMETERED_DAYS_MAX: i64 = 3;
const DAY_MS: i64 = 86_400_000;

/// The heat of one account in one home.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MonthlyUse {
    pub place: Place,
    pub account: String,
    pub name: String,
    /// Its part of the month.
    pub days: Days,
    pub area: Option<Decimal>,
    /// The heat for heating; `None` where `problem` tells why it is not known.
    pub heating_kwh: Option<Decimal>,
    pub hot_water_kwh: Option<Decimal>,
    /// They are a share of what the building took.
    pub is_shared: bool,
    pub is_estimated: bool,
    /// Why it has no figures, or which devices are estimated. It is for the office.
    pub problem: String,
}

/// Calculates the use of each account of one building from its `rows` and `households`.
pub fn monthly_uses(terms: Terms<'_>, rows: &[Row], households: &Households) -> Vec<MonthlyUse> {
    let rows: Vec<Row> = rows.iter().map(failed_if_held).collect();
    let by_place = by_place(&rows);
    let mut by_account = BTreeMap::<(&Place, &str), Vec<Slice<'_>>>::new();
    for slice in usage(Terms { is_information: true, costs: &[], ..terms }, &by_place, households) {
        if slice.place.is_home() && !slice.account.is_empty() {
            by_account.entry((slice.place, slice.account)).or_default().push(slice);
        }
    }
    by_account.values().filter_map(|slices| monthly_use(slices, &by_place)).collect()
}

/// Takes a held device for a failed one. One device must not keep its whole building from having figures.
fn failed_if_held(row: &Row) -> Row {
    let has_failed = row.status == Status::Held && row.takes_share && row.place().is_home();
    if has_failed { Row { used: None, status: Status::Estimated, ..row.clone() } } else { row.clone() }
}

/// The held meters that `slices` rest on.
fn held_meters(slices: &[Slice<'_>], by_place: &BTreeMap<Place, Vec<&Row>>) -> Option<String> {
    let is_used = |row: &&Row| slices.iter().any(|it| it.meters.contains(&row.meter_id) && it.days.meets(row.days));
    let held = by_place.values().flatten().copied().filter(|row| row.is_marked_held()).filter(is_used);
    Some(names(held)).filter(|names| !names.is_empty())
}

fn problem(slice: &Slice<'_>, held_meters: Option<&str>) -> Option<Message> {
    let is_read = slice.rows_of(Counter::Energy).any(|row| row.used.is_some());
    let is_metered = is_read || slice.is_shared && slice.joules.contains_key(&Counter::Energy);
    let named = || held_meters.map_or_else(|| coded!(remark::Held), |meters| coded!(remark::MetersHeld { meters }));
    let held = (slice.status == Status::Held).then(named);
    // A stay has its share in its first slice.
    let is_told = is_metered || slice.is_shared && slice.sharing.is_none();
    slice.problems.first().cloned().or(held).or_else(|| (!is_told).then(|| coded!(remark::HeatUnmetered)))
}

/// Returns why the meters of a place cover too little of the month. A statement charges what was counted, but a few days must not pass for
/// the month. `rows` are of one place.
fn unmetered(slices: &[Slice<'_>], rows: &[&Row]) -> Option<Message> {
    let is_used = |row: &&Row| slices.iter().any(|it| it.meters.contains(&row.meter_id) && it.days.meets(row.days));
    let rows = || rows.iter().copied().filter(|row| row.counter == Counter::Energy).filter(is_used);
    let days = Days { from: rows().map(|row| row.days.from).min()?, to: rows().map(|row| row.days.to).max()? };
    let read = || rows().filter(|row| row.begin.is_some());
    let metered = read().map(|row| row.end_at).max()?.saturating_sub(read().map(|row| row.begin_at).min()?);
    let is_short = (metered as i64) < (i64::from(days.count()) - UNMETERED_DAYS_MAX) * DAY_MS;
    rows().find_map(Row::partial_remark).filter(|_| is_short).cloned()
}

fn monthly_use(slices: &[Slice<'_>], by_place: &BTreeMap<Place, Vec<&Row>>) -> Option<MonthlyUse> {
    let (first, last) = (slices.first()?, slices.last()?);
    let held = held_meters(slices, by_place);
    let problem = slices.iter().find_map(|slice| problem(slice, held.as_deref()));
    let problem = problem.or_else(|| by_place.values().find_map(|it| unmetered(slices, it)));
    let estimated = held.map(|meters| coded!(remark::MetersEstimated { meters }));
    let heat: Decimal = slices.iter().map(|slice| slice.kwh(Counter::Energy)).sum();
    let hot_water = slices.iter().filter_map(|slice| slice.hot_water_kwh).reduce(|sum, kwh| sum + kwh);
    let is_partial = |row: &&Row| row.partial_remark().is_some();
    let has_main = |slice: &Slice<'_>| slice.sharing.as_ref().is_some_and(|sharing| !sharing.heat_kwh.is_empty());
    Some(MonthlyUse {
        place: first.place.clone(),
        account: first.account.to_owned(),
        name: last.name.to_owned(),
        days: Days { from: first.days.from, to: last.days.to },
        area: last.area,
        heating_kwh: problem.is_none().then(|| (heat - hot_water.unwrap_or_default()).normalize()),
        hot_water_kwh: hot_water.filter(|_| problem.is_none()).map(|kwh| kwh.normalize()),
        is_shared: slices.iter().any(|slice| has_main(slice) || !slice.shares.is_empty()),
        is_estimated: slices.iter().any(|slice| slice.status == Status::Estimated || slice.rows.iter().any(is_partial)),
        problem: problem.or(estimated).map(|problem| problem.text).unwrap_or_default(),
    })
}

impl MonthlyUse {
    pub fn key(&self) -> String {
        self.place.statement_key(&self.account)
    }
}
