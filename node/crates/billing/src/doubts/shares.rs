//! Where one home's devices decide what the others pay: its share of the building, and the main meter's ratio to the homes, beside those
//! of a year earlier. The weather changes all homes alike, so it changes neither.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::{differ, median};
use crate::devices::rating_factor;
use crate::place::Place;
use crate::reconciliation::names;
use crate::row::Row;
use crate::slice::Terms;
use crate::tariffs::Allocation;
use crate::units::{Counter, Unit};

/// The factor by which a share may change: people turn a radiator off, or have a child.
const SHARE_CHANGE: Decimal = Decimal::TWO;
/// The fewest days whose shares are compared: those of a shorter time vary too much.
const DAYS_MIN: i32 = 90;
/// The inverse of the share of the median home's use from which a home is compared.
const MATERIAL_DIVISOR: i64 = 5;
/// The ratio of a main meter to its homes from which it is looked at, and the rise of that ratio that is doubted.
const LOSSES: Decimal = Decimal::from_parts(125, 0, 0, false, 2);
const RATIO_CHANGE: Decimal = Decimal::from_parts(12, 0, 0, false, 1);
const SHARED_BY: [Counter; 2] = [Counter::AllocatorUnits, Counter::Volume];

/// The meters among `rows`, which are of one building, whose rows of a year earlier are needed.
pub fn earlier_meters(terms: Terms<'_>, rows: &[Row]) -> Vec<u64> {
    let has_losses = main_ratio(rows).is_some_and(|ratio| ratio >= LOSSES) && shares_main(terms, rows);
    let is_needed = |row: &&Row| {
        let is_shared_by = row.takes_share && SHARED_BY.contains(&row.counter) && terms.period.count() >= DAYS_MIN;
        is_shared_by || has_losses && row.counter == Counter::Energy
    };
    rows.iter().filter(is_needed).map(|row| row.meter_id).collect()
}

/// Returns the doubts about shares and the main meter, each with a row that it is about.
pub(super) fn check<'a>(terms: Terms<'_>, rows: &'a [Row], earlier: &[Row]) -> Vec<(&'a Row, Message)> {
    let [heating, hot_water] = SHARED_BY.map(|counter| changes(rows, earlier, counter));
    let mut doubts = Vec::from_iter(main_changed(terms, rows, earlier));
    for (own, other) in [(&heating, &hot_water), (&hot_water, &heating)] {
        for (home, (rows, change)) in own.iter().filter(|(_, (_, change))| differ(*change, Decimal::ONE, SHARE_CHANGE))
        {
            let is_empty = other.get(home).is_some_and(|(_, other)| *other * SHARE_CHANGE <= Decimal::ONE);
            if *change > Decimal::ONE || !is_empty {
                let percent = (change * Decimal::ONE_HUNDRED).round();
                let doubt =
                    coded!(remark::ShareChanged { home: home.path(), meters: names(rows.iter().copied()), percent });
                doubts.extend(rows.first().map(|row| (*row, doubt)));
            }
        }
    }
    doubts
}

fn by_home(rows: &[Row], counter: Counter) -> BTreeMap<Place, Vec<&Row>> {
    let mut homes = BTreeMap::<Place, Vec<&Row>>::new();
    rows.iter().filter(|row| row.counter == counter).for_each(|row| homes.entry(row.place()).or_default().push(row));
    homes.retain(|place, _| place.is_home());
    homes
}

/// Adds up the rated amounts of `rows`. `None` unless all of them have counted all the time, and nobody has set an amount.
fn weight(rows: &[&Row]) -> Option<Decimal> {
    let weight = |row: &&Row| {
        let is_whole = !row.is_first_read() && !row.is_settled();
        Some(Unit::KWH.showing(row.counter).amount(row.used.filter(|_| is_whole)?) * rating_factor(&row.labels)?)
    };
    rows.iter().map(weight).sum()
}

/// Returns the rows of each home that has kept its account, and its share as a multiple of the earlier one.
fn changes<'a>(rows: &'a [Row], earlier: &[Row], counter: Counter) -> BTreeMap<Place, (Vec<&'a Row>, Decimal)> {
    let earlier = by_home(earlier, counter);
    let uses = |(home, rows): (Place, Vec<&'a Row>)| {
        let then = earlier.get(&home)?;
        let account = &rows.first()?.account;
        (!account.is_empty() && rows.iter().chain(then).all(|row| row.account == *account)).then_some(())?;
        Some((home, [weight(then)?, weight(&rows)?], rows))
    };
    let uses: Vec<_> = by_home(rows, counter).into_iter().filter_map(uses).collect();
    let usual_change = median(uses.iter().filter_map(|(_, [then, now], _)| now.checked_div(*then)).collect());
    let usual_use = median(uses.iter().map(|(_, [_, now], _)| *now).collect()).unwrap_or_default();
    let change = |(home, [then, now], rows): (Place, [Decimal; 2], Vec<&'a Row>)| {
        let expected = then * usual_change?;
        (expected.max(now) * Decimal::from(MATERIAL_DIVISOR) >= usual_use).then_some(())?;
        Some((home, (rows, now.checked_div(expected)?)))
    };
    uses.into_iter().filter_map(change).collect()
}

/// Returns the rows of the outermost heat meters, among the `rows` of one building.
pub fn main_rows(rows: &[Row]) -> impl Iterator<Item = &Row> {
    let outer =
        || rows.iter().filter(|row| row.counter == Counter::Energy && !row.place().is_home() && row.branch().is_none());
    let depth = outer().map(|row| row.place().depth()).min();
    outer().filter(move |row| Some(row.place().depth()) == depth)
}

fn shares_main(terms: Terms<'_>, rows: &[Row]) -> bool {
    let tariff = main_rows(rows).next().and_then(|main| terms.tariffs.on(&main.place(), main.days.from));
    tariff.is_some_and(|tariff| tariff.allocation == Allocation::Meters || tariff.shares_costs())
}

fn main_ratio(rows: &[Row]) -> Option<Decimal> {
    let main = weight(&Vec::from_iter(main_rows(rows)))?;
    let homes = rows.iter().filter(|row| row.counter == Counter::Energy && row.place().is_home());
    let homes: Option<Decimal> = homes.map(|row| row.used.map(|used| Unit::KWH.amount(used))).sum();
    main.checked_div(homes?).filter(|ratio| !ratio.is_zero())
}

fn main_changed<'a>(terms: Terms<'_>, rows: &'a [Row], earlier: &[Row]) -> Option<(&'a Row, Message)> {
    let before = main_ratio(earlier)?;
    let now =
        main_ratio(rows).filter(|now| *now >= before * RATIO_CHANGE && *now >= LOSSES && shares_main(terms, rows))?;
    let [before, now] = [before, now].map(|ratio| (ratio * Decimal::ONE_HUNDRED).round());
    Some((main_rows(rows).next()?, coded!(remark::MainRatioChanged { meters: names(main_rows(rows)), before, now })))
}
