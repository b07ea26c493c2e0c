//! What a comparable home used in a month: the mean per m² of the nearest group of homes that tells nothing of a single one.
//!
//! These are the threshold rule and the (n, k) dominance rule of statistical disclosure control.

use std::collections::BTreeMap;

use rust_decimal::Decimal;

use crate::costs::CostPart;
use crate::days::Days;
use crate::monthly::MonthlyUse;
use crate::place::{BUILDING, Place, PlaceKey};

/// The fewest accounts of a group that have to have used something.
const ACCOUNTS_MIN: usize = 5;
/// The largest share of all use that the two largest homes may have together.
const DOMINANT_PERCENT: i64 = 85;
const DECIMALS: u32 = 6;

/// A group of homes that are compared with one another. Those without a floor area are a group of their own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ComparisonGroup {
    pub place: PlaceKey,
    pub part: CostPart,
    pub is_by_area: bool,
}

/// The mean kWh of each group in the whole month: per m², or else per home.
pub type Averages = BTreeMap<ComparisonGroup, Decimal>;

#[derive(Debug, Default)]
struct Tally {
    kwh: Decimal,
    size: Decimal,
    /// Until there are enough.
    accounts: Vec<String>,
    largest: [Decimal; 2],
}

#[derive(Debug, Default)]
pub struct Tallies(BTreeMap<ComparisonGroup, Tally>);

/// Whether the mean of a group tells nothing of a single home. `accounts` have used something, and `largest_two` is a part of `kwh`.
pub fn hides_each_home(accounts: usize, largest_two: Decimal, kwh: Decimal) -> bool {
    accounts >= ACCOUNTS_MIN && largest_two * Decimal::ONE_HUNDRED <= kwh * Decimal::from(DOMINANT_PERCENT)
}

impl MonthlyUse {
    /// Returns the groups that it is compared with: its building, its community, and the plant.
    pub fn groups(&self, part: CostPart) -> [ComparisonGroup; 3] {
        let is_by_area = self.area.is_some_and(|area| !area.is_zero());
        [self.place.top(BUILDING), self.place.top(metering_model::place::COMMUNITY), Place::default()]
            .map(|place| ComparisonGroup { place: place.key(), part, is_by_area })
    }

    fn size(&self) -> Decimal {
        self.area.filter(|area| !area.is_zero()).unwrap_or(Decimal::ONE)
    }

    pub fn kwh(&self, part: CostPart) -> Option<Decimal> {
        if part == CostPart::HotWater { self.hot_water_kwh } else { self.heating_kwh }
    }

    /// Returns the average kWh of a home of its size, in as many days.
    pub fn average(&self, part: CostPart, averages: &Averages) -> Option<Decimal> {
        let mean = self.groups(part).iter().find_map(|group| averages.get(group))?;
        Some(mean * self.size() * Decimal::from(self.days.count()) / Decimal::from(self.days.from.days_in_month()))
    }
}

impl Tallies {
    /// Adds a home to the tallies of its groups. Only homes that had one account all month count.
    pub fn add(&mut self, used: &MonthlyUse) {
        for part in [CostPart::Heating, CostPart::HotWater] {
            let Some(kwh) = used.kwh(part).filter(|_| used.days == Days::month(used.days.from)) else { continue };
            let mut groups = used.groups(part).to_vec();
            groups.dedup();
            for group in groups {
                let Tally { kwh: all, size, accounts, largest: [first, second] } = self.0.entry(group).or_default();
                (*all, *size) = (*all + kwh, *size + used.size());
                (*first, *second) = (kwh.max(*first), kwh.min(*first).max(*second));
                if kwh > Decimal::ZERO && accounts.len() < ACCOUNTS_MIN && !accounts.contains(&used.account) {
                    accounts.push(used.account.clone());
                }
            }
        }
    }

    pub fn averages(self) -> Averages {
        let hides_all = |tally: &Tally| hides_each_home(tally.accounts.len(), tally.largest.iter().sum(), tally.kwh);
        let safe = self.0.into_iter().filter(|(_, tally)| hides_all(tally));
        safe.map(|(group, tally)| (group, (tally.kwh / tally.size).round_dp(DECIMALS))).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::days::tests::days;
    use crate::place::tests::place;

    /// Of the first of `homes`, which have a building, an account and kWh, and 50 m² each.
    fn average(homes: &[(&str, &str, i64)]) -> Option<String> {
        let used = |(nth, (building, account, kwh)): (usize, &(&str, &str, i64))| MonthlyUse {
            place: place(building, "", &nth.to_string()),
            account: (*account).to_owned(),
            name: String::new(),
            days: days("2026-11-01", "2026-12-01"),
            area: Some(50.into()),
            heating_kwh: Some((*kwh).into()),
            hot_water_kwh: None,
            is_shared: false,
            is_estimated: false,
            problem: String::new(),
        };
        let (uses, mut tallies) = (Vec::from_iter(homes.iter().enumerate().map(used)), Tallies::default());
        uses.iter().for_each(|used| tallies.add(used));
        uses.first()?.average(CostPart::Heating, &tallies.averages()).map(|kwh| kwh.round().to_string())
    }

    #[test]
    fn no_average_reveals_a_neighbour() {
        let four = [("3", "A", 100), ("3", "B", 200), ("3", "C", 300), ("3", "D", 400)];
        let with = |more: &[(&'static str, &'static str, i64)]| average(&[&four, more].concat());
        assert_eq!(with(&[("3", "E", 500), ("4", "F", 900)]).as_deref(), Some("300"), "its building");
        assert_eq!(with(&[("4", "E", 500), ("4", "F", 900)]).as_deref(), Some("400"), "its community");
        assert_eq!(with(&[]), None);
        assert_eq!(with(&[("3", "A", 500)]), None, "a second home of one account");
        assert_eq!(with(&[("3", "E", 0)]), None, "an empty home");
        assert_eq!(with(&[("3", "E", 9_000)]), None, "one home is nearly all");
    }
}
