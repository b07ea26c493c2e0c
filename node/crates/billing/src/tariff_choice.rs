//! Which tariff applies to a place on a day.

use std::sync::Arc;

use jiff::ToSpan as _;
use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::class_names::DWELLING;
use crate::classes::Classes;
use crate::days::Days;
use crate::households::Household;
use crate::place::{BUILDING, Place, UNIT};
use crate::price_list::ListedCharge;
use crate::tariffs::{Tariff, money};

/// All tariffs, with what they select homes by.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Tariffs {
    /// In the order in which they were set.
    pub all: Vec<Tariff>,
    /// It may be empty unless a tariff [selects by class](Self::select_by_class).
    pub classes: Arc<Classes>,
}

impl Tariffs {
    /// Returns `all`, for a plant whose homes are all dwellings.
    pub fn new(all: Vec<Tariff>) -> Self {
        Self { all, classes: Arc::default() }
    }

    pub fn select_by_class(&self) -> bool {
        self.all.iter().any(|tariff| tariff.selector.class.is_some())
    }

    /// Returns the position of the tariff of `place` on `day`. The tariff of a special class comes before the others, unless they name
    /// the household or share the costs of its building.
    fn position(&self, place: &Place, day: Date) -> Option<usize> {
        let class = self.classes.on(place, day);
        let fits = |tariff: &Tariff| tariff.days.contains(day) && tariff.selector.selects(place, class);
        let rank = |Tariff { selector, days, .. }: &Tariff| {
            (selector.places.terms().count(), selector.class.is_some(), days.from)
        };
        let best = |is_special: bool| {
            let all = self.all.iter().enumerate();
            let fitting = all.filter(|(_, it)| it.selector.is_for_special_class() == is_special && fits(it));
            fitting.max_by_key(|(_, tariff)| rank(tariff))
        };
        let ordinary = best(false);
        let special = if class == DWELLING { None } else { best(true) };
        let prevails = |(_, special): &(usize, &Tariff)| {
            let is_narrower = |it: &Tariff| it.selector.names_a_household() && !special.selector.names_a_household();
            ordinary.is_none_or(|(_, ordinary)| !ordinary.shares_costs() && !is_narrower(ordinary))
        };
        special.filter(prevails).or(ordinary).map(|(position, _)| position)
    }

    pub fn on(&self, place: &Place, day: Date) -> Option<&Tariff> {
        self.all.get(self.position(place, day)?)
    }

    /// Whether the costs of the building at `place` are shared on `day`.
    pub fn share_costs(&self, place: &Place, day: Date) -> bool {
        self.on(place, day).is_some_and(Tariff::shares_costs)
    }

    /// How much heating `days` stand for, by the rules that `place` has on `day`.
    pub fn season(&self, place: &Place, day: Date, days: Days) -> Decimal {
        let rules = self.on(place, day).and_then(|tariff| tariff.rules.as_ref());
        rules.map_or(days.count().into(), |rules| rules.season(days))
    }

    /// What so many joules cost at a place on a day, with the currency. `None` where heat has no price.
    pub fn heat_cost(&self, place: &Place, day: Date, joules: i64) -> Option<(Decimal, &str)> {
        let tariff = self.on(place, day)?;
        let currency = &tariff.message.currency;
        Some((money(tariff.heat_charge(&[], day, joules.into())?, currency), currency))
    }

    /// Whether a cap, or a charge for a whole term, makes the charges of `period` depend on those of a run for `other`.
    pub fn share_a_term(&self, period: Days, other: Days) -> bool {
        let joins = |tariff: &Tariff| {
            let Some(own) = tariff.days.shared_with(period) else { return false };
            let last_day = own.to.saturating_sub(1.day());
            let terms = |charge: &ListedCharge| charge.cycle.around(own.from).spanning(charge.cycle.around(last_day));
            let mut by_term = tariff.charges.iter().filter(|charge| charge.is_by_term());
            tariff.cap.is_some() && tariff.term_of(own.from).meets(other)
                || by_term.any(|charge| terms(charge).meets(other))
        };
        self.all.iter().any(joins)
    }

    /// Whether some tariff has a charge for a whole term in `period`.
    pub fn have_term_charges(&self, period: Days) -> bool {
        self.all.iter().any(|tariff| tariff.days.meets(period) && tariff.charges.iter().any(ListedCharge::is_by_term))
    }

    /// Returns the tariffs in force at the beginning of `period`, as if they had been in force in `earlier` too.
    pub fn reaching_back(&self, period: Days, earlier: Days) -> Self {
        let in_force = self.all.iter().filter(|tariff| tariff.days.contains(period.from));
        let all = in_force.map(|tariff| Tariff { days: earlier, ..tariff.clone() }).collect();
        Self { all, classes: Arc::clone(&self.classes) }
    }

    /// Returns the days on which the tariff of `place`, or its season, may change.
    pub(crate) fn cuts(&self, place: &Place, period: Days) -> impl Iterator<Item = Date> + use<'_> {
        let has_seasons = self.all.iter().flat_map(|tariff| &tariff.charges).any(ListedCharge::has_seasons);
        self.dates(place).chain(has_seasons.then(|| period.month_starts()).into_iter().flatten())
    }

    /// Returns the days on which the tariff of `place` may change.
    pub(crate) fn dates(&self, place: &Place) -> impl Iterator<Item = Date> + use<'_> {
        self.all.iter().flat_map(|tariff| [tariff.days.from, tariff.days.to]).chain(self.classes.dates(place))
    }

    /// Returns `period`, cut where something changes that the charges of a place depend on: its account, its area, a suspension, its
    /// tariff and season, or the one by which its building's meter is shared. Consumption is calculated for each of these parts.
    pub fn slices(&self, period: Days, place: &Place, household: Option<&Household>) -> Vec<Days> {
        let dates = || {
            self.cuts(place, period)
                .chain(household.into_iter().flat_map(|it| it.dates().chain(it.fact_dates())))
                .filter(|day| period.from < *day && *day < period.to)
        };
        if dates().next().is_none() {
            return vec![period];
        }
        let places = [place.clone(), place.top(UNIT), place.top(BUILDING)];
        let terms = |day| {
            let tenancy =
                household.map(|it| (it.on(day).map(|own| &own.account), it.area_on(day), it.is_suspended(day)));
            let positions @ [own, _, of_building] = places.each_ref().map(|place| self.position(place, day));
            // A building's new price changes no share, and a cut would turn a year's reading into two estimates.
            let shared = own.filter(|_| own == of_building && place.is_home()).and_then(|own| self.all.get(own));
            let seasons = positions.map(|position| Some((position?, self.all.get(position?)?.season(day))));
            (tenancy, shared.and_then(|tariff| tariff.rules.as_ref()).ok_or(seasons))
        };
        period.split(dates(), terms).into_iter().map(|(days, _)| days).collect()
    }
}
