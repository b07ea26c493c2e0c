//! Adds days up from meters to the places above them, so that a main meter and the meters below it never both count.

use std::collections::{BTreeMap, HashMap};

use billing::{Days, Decimal, Household, Households, Place};
use heat::Sums;
use mysql::{BillingStore, DatabaseError, Member};

/// The [`Place::depth`] of a unit.
pub const UNIT: usize = billing::BUILDING + 1;
/// Meters, places or buildings that one query is about.
const QUERIED_AT_ONCE: usize = 1_000;

/// What is added up. None of it lies within one of `stored`.
#[derive(Debug, Clone, Default)]
pub struct Sources {
    /// Places whose sums are stored.
    pub stored: Vec<Place>,
    /// Each counts on the days on which the meter was at that place.
    pub members: Vec<Member>,
    /// The members are some meters of their buildings: the floor areas of the other homes do not count.
    pub is_partial: bool,
}

/// The sums of each day of the period, for every source and the places above it.
pub type Totals = BTreeMap<Place, Vec<Sums>>;

/// Each has an entry for every day, or none at all.
#[derive(Debug, Default)]
struct Node {
    own: Vec<Sums>,
    below: Vec<Sums>,
    /// In 0.01 m2, whether metered or not.
    area_below: Vec<i64>,
    /// It has or is a source, or lies above one. The others only have a floor area.
    is_metered: bool,
}

#[derive(Debug)]
struct Tree {
    period: Days,
    nodes: BTreeMap<Place, Node>,
    households: Households,
}

impl Sources {
    pub fn len(&self) -> usize {
        self.stored.len() + self.members.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn places(&self) -> impl Iterator<Item = &Place> {
        self.stored.iter().chain(self.members.iter().map(|member| &member.place))
    }

    /// Up to the places of `depth`.
    pub async fn add_up(&self, store: &mut BillingStore, period: Days, depth: usize) -> Result<Totals, DatabaseError> {
        let mut tree = Tree { period, nodes: BTreeMap::new(), households: Households::new() };
        for places in self.stored.chunks(QUERIED_AT_ONCE) {
            let by_id: HashMap<u64, &Place> = places.iter().map(|place| (place.id(), place)).collect();
            let days = store.place_days(&Vec::from_iter(by_id.keys().copied()), period).await?;
            tree.add_stored(&by_id, days.iter().map(|day| (day.place, day.day, day.sums)));
        }
        for members in self.members.chunks(QUERIED_AT_ONCE) {
            let by_id: HashMap<_, &Place> = members.iter().map(|it| ((it.meter, it.place.id()), &it.place)).collect();
            let days =
                store.heat_days_to_add(&Vec::from_iter(members.iter().map(|member| member.meter)), period).await?;
            tree.add_meters(&by_id, days.iter().map(|day| ((day.meter, day.place), day.day, Sums::of(&day.summary))));
        }
        let places = self.members.iter().map(|member| &member.place);
        let (homes, others): (Vec<_>, Vec<_>) = places.partition(|place| self.is_partial && place.is_home());
        for homes in homes.chunks(QUERIED_AT_ONCE) {
            tree.households.extend(store.households_at(&Vec::from_iter(homes.iter().map(|home| home.key()))).await?);
        }
        let mut buildings = Vec::from_iter(others.into_iter().map(Place::building_key));
        buildings.sort_unstable();
        buildings.dedup();
        for buildings in buildings.chunks(QUERIED_AT_ONCE) {
            tree.households.extend(store.households_in(buildings).await?);
        }
        Ok(tree.fold(depth))
    }
}

fn add_to<T: Copy + Default + std::ops::AddAssign>(sums: &mut Vec<T>, more: &[T]) {
    sums.resize(sums.len().max(more.len()), T::default());
    sums.iter_mut().zip(more).for_each(|(sum, more)| *sum += *more);
}

/// In 0.01 m2.
fn area_on(household: &Household, day: jiff::civil::Date) -> Option<i64> {
    i64::try_from(household.area_on(day)? * Decimal::ONE_HUNDRED).ok()
}

impl Tree {
    /// The days of each of `places`. Rows of other keys are left out.
    fn series<'p, K: Copy + Eq + std::hash::Hash>(
        &self,
        places: &HashMap<K, &'p Place>,
        rows: impl Iterator<Item = (K, usize, Sums)>,
    ) -> Vec<(&'p Place, Vec<Sums>)> {
        let blank = vec![Sums::default(); self.period.each().len()];
        let mut all: HashMap<K, _> = places.iter().map(|(key, place)| (*key, (*place, blank.clone()))).collect();
        for (key, day, sums) in rows {
            if let Some(slot) = all.get_mut(&key).and_then(|(_, days)| days.get_mut(day)) {
                *slot = sums;
            }
        }
        all.into_values().collect()
    }

    fn add_stored(&mut self, places: &HashMap<u64, &Place>, rows: impl Iterator<Item = (u64, usize, Sums)>) {
        for (place, below) in self.series(places, rows) {
            let area_below = below.iter().map(|sums| sums.area_days).collect();
            self.nodes.insert(place.clone(), Node { own: Vec::new(), below, area_below, is_metered: true });
        }
    }

    fn add_meters(
        &mut self,
        places: &HashMap<(u64, u64), &Place>,
        rows: impl Iterator<Item = ((u64, u64), usize, Sums)>,
    ) {
        for (place, days) in self.series(places, rows) {
            let node = self.nodes.entry(place.clone()).or_default();
            // A meter without any place is not the main meter of the plant.
            add_to(if place.depth() == 0 { &mut node.below } else { &mut node.own }, &days);
            node.is_metered = true;
        }
    }

    fn fold(mut self, depth: usize) -> Totals {
        for place in self.households.keys() {
            self.nodes.entry(place.clone()).or_default();
        }
        let mut totals = Totals::new();
        // A place sorts before all places within it.
        while let Some((place, node)) = self.nodes.pop_last() {
            let household = self.households.get(&place);
            let of_day = |(number, day)| {
                let [own, below] = [&node.own, &node.below].map(|days| days.get(number).copied().unwrap_or_default());
                let area = household.and_then(|household| area_on(household, day));
                let area = area.or(node.area_below.get(number).copied());
                (Sums::of_place(own, below, area), area.unwrap_or(0))
            };
            let (days, areas): (Vec<Sums>, Vec<i64>) = self.period.each().enumerate().map(of_day).unzip();
            if let Some(parent) = place.parent().filter(|_| place.depth() > depth) {
                let parent = self.nodes.entry(parent).or_default();
                add_to(&mut parent.below, &days);
                add_to(&mut parent.area_below, &areas);
                parent.is_metered |= node.is_metered;
            }
            if node.is_metered {
                totals.insert(place, days);
            }
        }
        totals
    }
}

#[cfg(test)]
mod tests {
    use billing::HouseholdEntry;

    use super::*;

    fn place(building: &str, household: &str) -> Place {
        Place(["", "", if building.is_empty() { "" } else { "Elm" }, building, "", household].map(str::to_owned))
    }

    /// The plant's two days, from meters with their joules and from floor areas.
    fn plant(meters: &[(Place, [Option<i64>; 2])], areas: &[(Place, i64)]) -> Vec<Sums> {
        let entry = |(place, area): &(Place, i64)| HouseholdEntry {
            place: place.clone(),
            area: Some((*area).into()),
            ..Default::default()
        };
        let period = Days::parse("2026-11-01", "2026-11-03").expect("a period");
        let households = billing::households(areas.iter().map(entry).collect());
        let mut tree = Tree { period, nodes: BTreeMap::new(), households };
        for (place, days) in meters {
            let sums = |energy| Sums::of(&heat::DaySummary { energy, ..Default::default() });
            tree.add_meters(
                &[((1, 1), place)].into(),
                days.iter().enumerate().map(|(day, energy)| ((1, 1), day, sums(*energy))),
            );
        }
        tree.fold(0).remove(&Place::default()).expect("the plant")
    }

    #[test]
    fn a_main_meter_stands_for_its_homes_on_the_days_on_which_it_has_a_figure_but_one_without_a_place_stands_for_nothing()
     {
        let meters = [
            (place("1", ""), [Some(100), None]),
            (place("1", "a"), [Some(40), Some(41)]),
            (place("1", "b"), [Some(50), Some(51)]),
            (place("2", "a"), [Some(7), Some(7)]),
            (place("", ""), [Some(1_000), Some(1_000)]),
        ];
        assert_eq!(Vec::from_iter(plant(&meters, &[]).iter().map(|day| day.energy)), [1_107, 1_099]);
    }

    #[test]
    fn a_main_meter_has_the_floor_area_of_all_its_homes_also_of_those_without_a_meter() {
        let meters = [(place("1", ""), [Some(100), None]), (place("1", "a"), [Some(40), Some(41)])];
        let days = plant(&meters, &[(place("1", "a"), 60), (place("1", "b"), 90)]);
        assert_eq!(
            Vec::from_iter(days.iter().map(|day| (day.energy_with_area, day.area_days))),
            [(100, 15_000), (41, 6_000)]
        );
    }
}
