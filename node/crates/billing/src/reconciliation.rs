//! The problems that keep the meters of a building from adding up: each joule has to have one payer, or be known to have none.

use std::collections::{BTreeMap, BTreeSet};

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use rust_decimal::prelude::ToPrimitive as _;

use crate::nesting::{Metered, Nested, Role, nest};
use crate::place::Place;
use crate::row::Row;
use crate::slice::{CHARGED, Slice, Terms};
use crate::tariffs::{Allocation, Tariff};
use crate::units::{Counter, Unit};

/// The label that says, with the value yes, that a meter is one of several main meters.
const MAIN_LABEL: &str = "main";
const MAIN_VALUE: &str = "yes";
/// How long a meter and its successor may both have been read, ms; but for half of a run at most.
const HANDOVER: u64 = 2 * DAY;
const DAY: u64 = 86_400_000;
/// The limit of a main meter that is shared: so many times the homes' heat, and so many kWh more.
const LOSSES_FACTOR: i64 = 3;
const LOSSES_KWH: i64 = 2_000;
/// The most meters that a text names.
const NAMED: usize = 5;

/// Returns how the meters of each place with this register stand to those below it. What is below a network is in other buildings.
pub(crate) fn nested<'a>(
    terms: Terms<'_>,
    slices: &[Slice<'a>],
    counter: Counter,
) -> BTreeMap<&'a Place, (Metered, Nested)> {
    let mut places = BTreeMap::<&Place, Metered>::new();
    for slice in slices {
        slice.rows_of(counter).for_each(|row| places.entry(slice.place).or_default().add(row));
    }
    let below = terms.below.iter().find(|balance| balance.counter == counter);
    let below = below.and_then(|balance| Unit::KWH.exact(balance.metered).to_i64());
    let whole = |((place, metered), nested): ((&&'a Place, &Metered), Nested)| {
        let role = below.map(|below| metered.role(below, counter));
        (*place, (*metered, role.map_or(nested, |role| Nested { role, below, counts: role != Role::Partial })))
    };
    places.iter().zip(nest(&places, counter).into_values()).map(whole).collect()
}

pub(crate) fn names<'a>(rows: impl Iterator<Item = &'a Row>) -> String {
    let names = BTreeSet::from_iter(rows.map(|row| row.meter.as_str()));
    let more = (names.len() > NAMED).then_some("...");
    names.into_iter().take(NAMED).chain(more).collect::<Vec<_>>().join(", ")
}

/// Whether two of them counted at the same time, and nobody has said that this is right.
fn are_rivals(terms: Terms<'_>, rows: &[&Row]) -> bool {
    let handover = HANDOVER.min(u64::from(terms.period.count().unsigned_abs()) * DAY / 2);
    let together = |one: &Row, other: &Row| match (one.end_at, other.end_at) {
        (0, _) | (_, 0) => one.days.meets(other.days),
        _ => one.end_at.min(other.end_at) > one.begin_at.max(other.begin_at) + handover,
    };
    let is_declared = |row: &Row| row.labels.get(MAIN_LABEL).is_some_and(|value| value == MAIN_VALUE);
    let has_rival = |row: &Row| rows.iter().any(|other| other.meter_id != row.meter_id && together(row, other));
    rows.iter().any(|row| !is_declared(row) && has_rival(row))
}

/// Doubts the meters that stand as main meters and cannot be.
pub(crate) fn check_main_meters(terms: Terms<'_>, slices: &mut [Slice<'_>]) {
    if slices.iter().all(|slice| slice.place.is_home()) {
        return;
    }
    for counter in CHARGED {
        for (place, (metered, nested)) in
            nested(terms, slices, counter).into_iter().filter(|(place, _)| !place.is_home())
        {
            let rows: Vec<_> =
                slices.iter().filter(|slice| slice.place == place).flat_map(|slice| slice.rows_of(counter)).collect();
            let meters = names(rows.iter().copied());
            let problem = if slices.iter().any(|slice| slice.place.is_within(place)) && are_rivals(terms, &rows) {
                coded!(remark::MainMetersSeveral { meters })
            } else if nested.role == Role::Contradicted {
                let [main, homes] =
                    [metered.amount, nested.below.unwrap_or(0)].map(|joules| Unit::KWH.amount(joules).round());
                coded!(remark::HomesAboveMain { meters, main, homes })
            } else {
                continue;
            };
            for slice in slices.iter_mut().filter(|slice| slice.place == place && !slice.rows.is_empty()) {
                slice.is_doubted = true;
                slice.problems.push(problem.clone());
            }
        }
    }
}

/// The homes pay for all that `mains` counted, so their own meters have to bear it out, unless a person has.
pub(crate) fn check_shared(tariff: &Tariff, counter: Counter, mains: &mut [&mut Slice<'_>], homes: &[&mut Slice<'_>]) {
    let sum = |slices: &[&mut Slice<'_>]| slices.iter().map(|slice| slice.kwh(counter)).sum::<Decimal>().round();
    let (main, homes) = (sum(mains), sum(homes));
    let is_settled = || mains.iter().flat_map(|main| main.rows_of(counter)).all(Row::is_settled);
    let most = homes * Decimal::from(LOSSES_FACTOR) + Decimal::from(LOSSES_KWH);
    if tariff.allocation == Allocation::Meters && !homes.is_zero() && main > most && !is_settled() {
        let meters = names(mains.iter().flat_map(|main| main.rows_of(counter)));
        mains.iter_mut().for_each(|slice| slice.problems.push(coded!(remark::MainAboveHomes { meters, main, homes })));
    }
}

/// Adds a problem where heat has no payer, or two. The main meters have to be shared before.
pub(crate) fn check_payers(terms: Terms<'_>, slices: &mut [Slice<'_>]) {
    let outer: Vec<&Slice<'_>> = slices.iter().filter(|slice| !slice.place.is_home()).collect();
    let judged = |slice: &Slice<'_>| {
        let is_paid =
            |counter: &Counter| outer.iter().any(|outer| outer.includes(slice, *counter) && outer.is_priced(*counter));
        // The water of a heat meter goes with its heat.
        let is_water = |counter: &Counter| *counter == Counter::Volume && slice.joules.contains_key(&Counter::Energy);
        let is_all_paid = slice.joules.keys().all(|counter| is_paid(counter) || is_water(counter));
        let is_covered = slice.account.is_empty() && !slice.joules.is_empty() && is_all_paid;
        (
            is_covered,
            if slice.account.is_empty() {
                unpaid(terms, slice, slices).filter(|_| !is_covered)
            } else {
                twice(slice, slices)
            },
        )
    };
    let judged: Vec<_> = slices.iter().map(judged).collect();
    for (slice, (is_covered, problem)) in slices.iter_mut().zip(judged) {
        slice.is_covered = is_covered;
        slice.problems.extend(problem);
    }
}

fn twice(slice: &Slice<'_>, all: &[Slice<'_>]) -> Option<Message> {
    let again = |counter: Counter| {
        let inner = all
            .iter()
            .filter(|inner| !inner.account.is_empty() && inner.is_priced(counter) && slice.includes(inner, counter));
        inner.map(|inner| inner.kwh(counter)).sum::<Decimal>()
    };
    let priced =
        CHARGED.into_iter().filter(|counter| !slice.place.is_home() && !slice.is_doubted && slice.is_priced(*counter));
    let amount = priced.map(again).sum::<Decimal>().round();
    (amount > Decimal::ZERO).then(|| coded!(remark::HeatBilledTwice { amount }))
}

/// Returns a problem if nobody pays for the meters of `slice`. A plant without any tariff has no payers.
fn unpaid(terms: Terms<'_>, slice: &Slice<'_>, all: &[Slice<'_>]) -> Option<Message> {
    if slice.is_entered || terms.tariffs.all.is_empty() || slice.joules.values().all(Decimal::is_zero) {
        return None;
    }
    let meters = names(slice.rows.iter().copied());
    if slice.place.is_home() {
        return Some(coded!(remark::HomeUnknown { meters, from: slice.days.from, to: slice.days.to }));
    }
    if slice.is_shared && slice.rows.iter().all(|row| row.branch().is_some()) {
        return None;
    }
    // The places below it may be in other runs.
    let may_be_main = !terms.has_whole_buildings && slice.place.depth() > 0;
    let is_main = !terms.below.is_empty() || all.iter().any(|inner| inner.place.is_within(slice.place));
    (!may_be_main && !is_main).then(|| coded!(remark::MeterUnpaid { meters }))
}
