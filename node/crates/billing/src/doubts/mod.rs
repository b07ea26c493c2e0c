//! What may be right, but is so unlike the statement before, the other homes or the year before that a person has to confirm it.
//!
//! The text of a doubt names its cause and not its statement, so a wrong price is one doubt however many statements have it.

mod classes;
mod costs;
mod devices;
mod factors;
mod invoices;
mod price_lists;
mod prices;
mod shares;

pub(crate) use invoices::unusual_co2_information;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
pub use shares::{earlier_meters, main_rows};

use crate::continuity::unbilled_days;
use crate::row::{EXPECTED_BY_WATER, Row};
use crate::slice::Terms;
use crate::statement::{Charge, Issued, Share, Statement};
use crate::tariff_choice::Tariffs;

/// The limits of a floor area: its change in per cent, and its multiple of the building's median.
const AREA_CHANGE_PERCENT: i64 = 10;
const AREA_SPREAD: i64 = 5;
/// The fewest values of which a median says something.
const OTHERS_MIN: usize = 3;

/// What the statements of one building are held against.
#[derive(Debug, Clone, Copy, Default)]
pub struct Baseline<'a> {
    /// The statements of each home in the nearest issued run before this one, and after it.
    pub before: &'a [Issued],
    pub after: &'a [Issued],
    /// The rows of [`earlier_meters`] a year earlier.
    pub earlier_rows: &'a [Row],
}

/// Compares one building's statements with its issued ones, and adds a doubt for each unusual value.
pub fn add_doubts(terms: Terms<'_>, rows: &[Row], baseline: Baseline<'_>, statements: &mut [Statement]) {
    let usual_area = UsualArea::of(statements.iter().filter(|it| it.place.is_home()).filter_map(|it| it.area));
    for statement in statements.iter_mut().filter(|statement| statement.days > 0) {
        let of_home = |issued: &&Issued| issued.statement.place == statement.place && issued.statement.days > 0;
        let before = baseline.before.iter().filter(of_home).max_by_key(|it| it.statement.period.to);
        let after = baseline.after.iter().filter(of_home).min_by_key(|it| it.statement.period.from);
        let mut doubts = Vec::new();
        doubts.extend(
            before.into_iter().chain(after).filter_map(|it| unbilled_days(terms.tariffs, terms.period, statement, it)),
        );
        // A new home, or one with a new class, has the prices of its neighbours of that class.
        let class = terms.tariffs.classes.on(&statement.place, statement.period.from);
        let is_alike = |it: &&Issued| {
            it.statement.place.is_home() == statement.place.is_home()
                && last_class(terms.tariffs, &it.statement) == class
        };
        let like = before.into_iter().chain(baseline.before).find(is_alike);
        doubts.extend(classes::check(terms.tariffs, statement, before.map(|it| &it.statement)));
        doubts.extend(prices::check(terms.tariffs, statement, like.map(|it| &it.statement)));
        doubts.extend(price_lists::check(terms.tariffs, statement, like.map(|it| &it.statement)));
        if statement.charges.iter().any(Charge::has_peak_from_few_days) {
            doubts.push(coded!(remark::PeakDoubted { home: statement.place.path() }));
        }
        doubts.extend(area(statement, before.map(|it| &it.statement), usual_area));
        statement.first_billed_meters = first_billed(rows, statement, before.map(|it| &it.statement));
        statement.doubts.extend(doubts);
    }
    let of_building = costs::check(terms, statements, baseline.before).into_iter().map(|doubt| (None, doubt));
    let areas = statements.iter().filter_map(|it| Some((it.place.clone(), it.area?))).collect();
    let mut of_homes = devices::check(rows);
    of_homes.extend(factors::check(rows, baseline.earlier_rows, &areas));
    of_homes.extend(shares::check(terms, rows, baseline.earlier_rows));
    for (place, doubt) in of_building.chain(of_homes.into_iter().map(|(row, doubt)| (Some(row.place()), doubt))) {
        let of_home = statements.iter().position(|statement| Some(&statement.place) == place.as_ref());
        statements.get_mut(of_home.unwrap_or(0)).into_iter().for_each(|statement| statement.doubts.push(doubt.clone()));
    }
    for statement in statements {
        statement.doubts.sort_by(|one, other| one.text.cmp(&other.text));
        statement.doubts.dedup();
    }
}

/// Returns the class that the home of `statement` had on its last day.
fn last_class<'a>(tariffs: &'a Tariffs, statement: &Statement) -> &'a str {
    tariffs.classes.on(&statement.place, statement.period.to.yesterday().unwrap_or(statement.period.from))
}

/// The median floor area of a building's homes.
#[derive(Debug, Clone, Copy)]
pub(crate) struct UsualArea(pub Decimal);

impl UsualArea {
    /// Returns `None` for too few homes.
    pub fn of(areas: impl Iterator<Item = Decimal>) -> Option<Self> {
        median(areas.collect()).map(Self)
    }

    /// Whether `area` is so much larger or smaller that it may be a typing error.
    pub fn is_far_from(self, area: Decimal) -> bool {
        differ(area, self.0, AREA_SPREAD.into())
    }
}

fn area(statement: &Statement, before: Option<&Statement>, usual: Option<UsualArea>) -> Option<Message> {
    let is_charged = statement.charges.iter().any(Charge::is_by_area) || statement.shares.iter().any(Share::is_by_area);
    let now = statement.area.filter(|_| is_charged)?;
    let home = statement.place.path();
    if let Some(before) = before.and_then(|before| before.area) {
        let is_changed = (now - before).abs() * Decimal::ONE_HUNDRED > before * Decimal::from(AREA_CHANGE_PERCENT);
        return is_changed.then(|| coded!(remark::AreaChanged { home, before, now }));
    }
    let usual = usual.filter(|_| statement.place.is_home())?;
    usual.is_far_from(now).then(|| coded!(remark::AreaUnusual { home, area: now, usual: usual.0 }))
}

/// Names its heat meters that no issued statement has, and whose water does not bear them out. One that was wrong from the start agrees
/// with its own history.
fn first_billed(rows: &[Row], statement: &Statement, before: Option<&Statement>) -> Vec<String> {
    let is_new = |row: &&Row| {
        statement.meter_ids.contains(&row.meter_id) && before.is_none_or(|it| !it.meter_ids.contains(&row.meter_id))
    };
    let is_unsupported = |row: &&Row| row.expected.as_ref().is_some_and(|(.., basis)| basis != EXPECTED_BY_WATER);
    let own = rows.iter().filter(is_unsupported).filter(is_new).filter(|row| row.place() == statement.place);
    let mut names: Vec<String> = own.map(|row| row.meter.clone()).collect();
    names.dedup();
    names
}

/// Whether one is at least `factor` times the other.
fn differ(one: Decimal, other: Decimal, factor: Decimal) -> bool {
    let are_rebates = one < Decimal::ZERO && other < Decimal::ZERO;
    let [one, other] = if are_rebates { [-one, -other] } else { [one, other] };
    one != other && one.max(other) >= one.min(other) * factor
}

/// Returns the median; `None` of too few values.
fn median(mut values: Vec<Decimal>) -> Option<Decimal> {
    values.sort_unstable();
    values.get(values.len() / 2).copied().filter(|_| values.len() >= OTHERS_MIN)
}
