//! Who had which home when. Unlike a slice, a stay goes on where only a price changes.

use rust_decimal::Decimal;

use crate::days::Days;
use crate::facts::HOT_WATER_AREA;
use crate::households::{Household, Households};
use crate::place::Place;
use crate::row::Row;
use crate::slice::Slice;
use crate::units::rounded;

const AREA_DECIMALS: u32 = 2;

/// The days on which a home has one account, or none, and one area.
#[derive(Debug, Clone)]
pub(super) struct Stay<'a> {
    pub place: &'a Place,
    pub days: Days,
    /// The floor area in m2; 0 if it is unknown.
    pub area: Decimal,
    pub rows: Vec<&'a Row>,
    pub first_slice: usize,
}

impl Stay<'_> {
    pub fn area_days(&self) -> Decimal {
        self.area * Decimal::from(self.days.count())
    }
}

/// Joins the slices of each home into stays, in the order of `slices`.
pub(super) fn stays<'a>(slices: &[Slice<'a>]) -> Vec<Stay<'a>> {
    let homes: Vec<_> = slices.iter().enumerate().filter(|(_, slice)| slice.place.is_home()).collect();
    let goes_on = |(_, one): &(usize, &Slice<'a>), (_, next): &(usize, &Slice<'a>)| {
        (one.place, one.account, one.area, one.days.to) == (next.place, next.account, next.area, next.days.from)
    };
    let stay = |slices: &[(usize, &Slice<'a>)]| {
        let ((first_slice, first), (_, last)) = (slices.first()?, slices.last()?);
        Some(Stay {
            place: first.place,
            days: Days { from: first.days.from, to: last.days.to },
            area: first.area.unwrap_or_default(),
            rows: slices.iter().flat_map(|(_, slice)| &slice.rows).copied().collect(),
            first_slice: *first_slice,
        })
    };
    homes.chunk_by(goes_on).filter_map(stay).collect()
}

/// Returns `stays` with their areas for hot water, which are 0 in a home without any. A change within a stay counts by its days.
pub(super) fn with_hot_water_areas<'a>(stays: &[Stay<'a>], households: &Households) -> Vec<Stay<'a>> {
    let with_area = |stay: &Stay<'a>| {
        let household = households.get(stay.place);
        let area_on = |day| household.and_then(|it| it.fact(HOT_WATER_AREA, day)?.parse().ok()).unwrap_or(stay.area);
        let parts = stay.days.split(household.into_iter().flat_map(Household::fact_dates), area_on);
        let area_days: Decimal = parts.iter().map(|(days, area)| area * Decimal::from(days.count())).sum();
        Stay { area: rounded(area_days / Decimal::from(stay.days.count()), AREA_DECIMALS).normalize(), ..stay.clone() }
    };
    stays.iter().map(with_area).collect()
}

/// The stays of each home.
pub(super) fn homes<'s, 'a>(stays: &'s [Stay<'a>]) -> impl Iterator<Item = &'s [Stay<'a>]> {
    stays.chunk_by(|one, next| one.place == next.place)
}
