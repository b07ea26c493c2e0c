//! Each allocator has a rating factor, and that is like those of the others: in its size, in its decimals, and in what it adds up to for
//! the floor area of its home.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use metering_model::labels::RATING_FACTOR;
use rust_decimal::Decimal;

use super::{differ, median};
use crate::devices::rating_factor;
use crate::place::{BUILDING, Place};
use crate::reconciliation::names;
use crate::row::Row;
use crate::units::Counter;

/// The limits of a rating factor: so many times the median, or the median so many times the factor. Small radiators are common.
const FACTOR_ABOVE: i64 = 5;
const FACTOR_BELOW: i64 = 8;
/// The inverse of the share of the median from which on a small factor is doubted, if it also stands apart from all others.
const FACTOR_SMALL: i64 = 3;
/// The ratio to the next larger factor at which it stands apart.
const FACTOR_APART: Decimal = Decimal::from_parts(15, 0, 0, false, 1);
/// The ratio at which a factor has changed too much for a new radiator in the same place.
const FACTOR_CHANGE: Decimal = Decimal::from_parts(3, 0, 0, false, 0);
/// The fewest other factors that show with how many decimals a building's factors are written.
const DECIMALS_SHOWN_BY: usize = 5;
/// The ratio of a home's factors per m2 to the median home's from which they are looked at.
const HOME_OFF: Decimal = Decimal::from_parts(13, 0, 0, false, 1);
/// The ratio within which the factors per m2 of two homes are alike.
const HOMES_ALIKE: Decimal = Decimal::from_parts(12, 0, 0, false, 1);

/// An allocator's row, and its factor.
type Rated<'a> = (&'a Row, Decimal);

/// Returns the doubts about the rating factors among the `rows` of one building, each with the row that it is about.
/// `earlier` are its rows of a year earlier, and `areas` the floor areas of its homes.
pub(super) fn check<'a>(rows: &'a [Row], earlier: &[Row], areas: &BTreeMap<Place, Decimal>) -> Vec<(&'a Row, Message)> {
    let allocators = rows.iter().filter(|row| row.counter == Counter::AllocatorUnits && row.used.is_some());
    let (labelled, unlabelled): (Vec<&Row>, Vec<&Row>) =
        allocators.partition(|row| row.labels.contains_key(RATING_FACTOR));
    let mut rated = Vec::from_iter(labelled.iter().filter_map(|row| Some((*row, rating_factor(&row.labels)?))));
    // A move or a due date gives an allocator several rows.
    rated.dedup_by_key(|(row, factor)| (row.meter_id, *factor));
    let all = Vec::from_iter(rated.iter().map(|(_, factor)| *factor));
    let doubt = |&(row, factor): &Rated<'a>| {
        let usual = median(all.clone()).or_else(|| all.iter().copied().max());
        let unusual = usual.filter(|usual| is_unusual(factor, *usual, &all));
        let unusual = unusual.map(|usual| coded!(remark::FactorUnusual { meter: row.meter, factor, usual }));
        Some((row, unusual.or_else(|| changed_factor(row, factor, earlier))?))
    };
    let mut doubts = Vec::from_iter(rated.iter().filter_map(doubt));
    let mut of_homes = misfit_homes(&rated, areas);
    of_homes.retain(|(row, _)| doubts.iter().all(|(doubted, _)| doubted.place() != row.place()));
    doubts.extend(of_homes);
    if let Some(first) = unlabelled.first() {
        let missing = if labelled.is_empty() {
            coded!(remark::FactorsAllMissing { building: first.place().top(BUILDING).path() })
        } else {
            coded!(remark::FactorMissing { meters: names(unlabelled.iter().copied()) })
        };
        doubts.push((first, missing));
    }
    doubts
}

/// Whether `factor` is far from the `usual` one, is small with a wide gap between it and the ordinary ones of `all`, or looks like one of
/// them with its decimal point moved.
fn is_unusual(factor: Decimal, usual: Decimal, all: &[Decimal]) -> bool {
    let is_small = |factor: Decimal| factor * Decimal::from(FACTOR_SMALL) <= usual;
    let is_apart = all.iter().filter(|other| !is_small(**other)).all(|other| *other >= factor * FACTOR_APART);
    let is_far = factor >= usual * Decimal::from(FACTOR_ABOVE) || factor * Decimal::from(FACTOR_BELOW) <= usual;
    let is_shifted = factor * Decimal::TWO <= usual && has_most_decimals(factor, all);
    is_far || is_shifted || is_small(factor) && is_apart && all.len() > 2
}

/// Whether `factor` alone of `all` has so many decimals, although the others have some.
fn has_most_decimals(factor: Decimal, all: &[Decimal]) -> bool {
    let decimals = |factor: &Decimal| factor.normalize().scale();
    let shorter = Vec::from_iter(all.iter().map(decimals).filter(|other| *other < decimals(&factor)));
    shorter.len() + 1 == all.len() && shorter.iter().filter(|other| **other > 0).count() >= DECIMALS_SHOWN_BY
}

fn changed_factor(row: &Row, now: Decimal, earlier: &[Row]) -> Option<Message> {
    let own = earlier.iter().filter(|it| it.meter_id == row.meter_id && it.labels.contains_key(RATING_FACTOR));
    let before = rating_factor(&own.max_by_key(|it| it.days)?.labels)?;
    differ(before, now, FACTOR_CHANGE).then(|| coded!(remark::FactorChanged { meter: row.meter, now, before }))
}

/// The allocators of one home.
struct Home<'a> {
    area: Decimal,
    allocators: Vec<Rated<'a>>,
    /// The sum of their factors for each m2.
    density: Decimal,
}

/// Returns a doubt for each home whose factors per m2 stand apart from those of all others, and would be usual if one factor were ten
/// times or a tenth of what it is. A tenth of a large radiator's factor is that of a small radiator, so only the sum shows it.
fn misfit_homes<'a>(rated: &[Rated<'a>], areas: &BTreeMap<Place, Decimal>) -> Vec<(&'a Row, Message)> {
    let mut by_home = BTreeMap::<Place, BTreeMap<u64, Rated<'a>>>::new();
    for &(row, factor) in rated {
        by_home.entry(row.place()).or_default().insert(row.meter_id, (row, factor));
    }
    let home = |(place, allocators): (Place, BTreeMap<u64, Rated<'a>>)| {
        let area = *areas.get(&place)?;
        let allocators = Vec::from_iter(allocators.into_values());
        let density = allocators.iter().map(|(_, factor)| factor).sum::<Decimal>().checked_div(area)?;
        Some(Home { area, allocators, density })
    };
    let homes = Vec::from_iter(by_home.into_iter().filter_map(home));
    let Some(usual_density) = median(homes.iter().map(|home| home.density).collect()) else { return Vec::new() };
    let usual_factor = median(rated.iter().map(|(_, factor)| *factor).collect()).unwrap_or_default();
    let stands_apart = |home: &&Home<'a>| {
        let alike = homes.iter().filter(|other| !differ(home.density, other.density, HOMES_ALIKE));
        differ(home.density, usual_density, HOME_OFF) && alike.count() == 1
    };
    let doubt = |home: &Home<'a>| {
        let suspects = home.suspects(usual_factor, usual_density);
        let first = *suspects.first()?;
        let percent = (home.density * Decimal::ONE_HUNDRED).checked_div(usual_density)?.round();
        let meters = names(suspects.into_iter());
        Some((first, coded!(remark::FactorMisfitsHome { home: first.place().path(), percent, meters })))
    };
    homes.iter().filter(stands_apart).filter_map(doubt).collect()
}

impl<'a> Home<'a> {
    /// Returns the small and the large allocators of which each would give the home the usual density, were its decimal point moved.
    fn suspects(&self, usual_factor: Decimal, usual_density: Decimal) -> Vec<&'a Row> {
        let explains = |factor: Decimal| {
            let meant = if factor < usual_factor { factor * Decimal::TEN } else { factor / Decimal::TEN };
            let density = self.density + (meant - factor) / self.area;
            differ(factor, usual_factor, Decimal::TWO) && !differ(density, usual_density, HOMES_ALIKE)
        };
        self.allocators.iter().filter(|(_, factor)| explains(*factor)).map(|(row, _)| *row).collect()
    }
}

#[cfg(test)]
mod tests;
