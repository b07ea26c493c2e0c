//! Adds days up from meters to the places above them, so that a main meter and the meters below it never both count.

use std::collections::{BTreeMap, HashMap};

use billing::{BUILDING, Days, Decimal, Household, Households, Place};
use heat::Sums;
use heat_store::{HeatStore, Member};
use jiff::civil::Date;
use reading_store::DatabaseError;

/// Meters, places or buildings that one query is about.
const QUERIED_AT_ONCE: usize = 1_000;
/// And their days. Memory that is used again is much faster than fresh pages.
const DAYS_AT_ONCE: usize = 60_000;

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

/// The sums of each day of the period, by place.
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
    days: Vec<Date>,
    /// Places of this depth are added to no other.
    depth: usize,
    nodes: BTreeMap<Place, Node>,
}

impl Sources {
    pub fn partial(members: Vec<Member>) -> Self {
        Self { members, is_partial: true, ..Self::default() }
    }

    pub fn len(&self) -> usize {
        self.stored.len() + self.members.len()
    }

    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub fn places(&self) -> impl Iterator<Item = &Place> {
        self.stored.iter().chain(self.members.iter().map(|member| &member.place))
    }

    /// Gives `take` the days of every source, and of the places above it up to those of `depth`. Only a few buildings are in
    /// memory at once.
    pub async fn add_up(
        &self,
        store: &mut HeatStore,
        period: Days,
        depth: usize,
        mut take: impl FnMut(Place, Vec<Sums>),
    ) -> Result<(), DatabaseError> {
        let mut tree = Tree::new(period, depth);
        let at_once = (DAYS_AT_ONCE / tree.days.len().max(1)).clamp(1, QUERIED_AT_ONCE);
        for places in self.stored.chunks(at_once) {
            let by_id: HashMap<u64, &Place> = places.iter().map(|place| (place.id(), place)).collect();
            let days = store.place_days(&Vec::from_iter(by_id.keys().copied()), period).await?;
            tree.add_stored(&by_id, days.iter().map(|day| (day.place, day.day, day.sums)));
            tree.fold(BUILDING, &Households::new(), &mut take);
        }
        for batch in whole_buildings(&self.members, at_once) {
            for members in batch.chunks(at_once) {
                let by_id: HashMap<_, _> = members.iter().map(|it| ((it.meter, it.place.id()), &it.place)).collect();
                let days = store.heat_days_to_add(&Vec::from_iter(members.iter().map(|it| it.meter)), period).await?;
                tree.add_meters(&by_id, days.iter().map(|it| ((it.meter, it.place), it.day, Sums::of(&it.summary))));
            }
            tree.fold(BUILDING, &self.households(store, &batch).await?, &mut take);
        }
        tree.fold(0, &Households::new(), &mut take);
        Ok(())
    }

    /// Those whose floor areas count for these members.
    async fn households(&self, store: &mut HeatStore, members: &[&Member]) -> Result<Households, DatabaseError> {
        let places = members.iter().map(|member| &member.place);
        let (homes, others): (Vec<_>, Vec<_>) = places.partition(|place| self.is_partial && place.is_home());
        let mut households = Households::new();
        for homes in homes.chunks(QUERIED_AT_ONCE) {
            households.extend(store.households_at(&Vec::from_iter(homes.iter().map(|home| home.key()))).await?);
        }
        let mut buildings = Vec::from_iter(others.into_iter().map(Place::building_key));
        buildings.sort_unstable();
        buildings.dedup();
        for buildings in buildings.chunks(QUERIED_AT_ONCE) {
            households.extend(store.households_in(buildings).await?);
        }
        Ok(households)
    }
}

/// Batches of at most `size` members, or of one building that has more.
fn whole_buildings(members: &[Member], size: usize) -> Vec<Vec<&Member>> {
    let mut sorted = Vec::from_iter(members);
    sorted.sort_by_key(|member| &member.place);
    let mut batches = Vec::<Vec<&Member>>::new();
    for building in sorted.chunk_by(|a, b| a.place.0.iter().zip(&b.place.0).take(BUILDING).all(|(a, b)| a == b)) {
        match batches.last_mut() {
            Some(batch) if batch.len() + building.len() <= size => batch.extend(building),
            _ => batches.push(building.to_vec()),
        }
    }
    batches
}

pub fn add_to<T: Copy + Default + std::ops::AddAssign>(sums: &mut Vec<T>, more: &[T]) {
    sums.resize(sums.len().max(more.len()), T::default());
    sums.iter_mut().zip(more).for_each(|(sum, more)| *sum += *more);
}

/// In 0.01 m2.
fn area_on(household: &Household, day: Date) -> Option<i64> {
    i64::try_from(household.area_on(day)? * Decimal::ONE_HUNDRED).ok()
}

impl Tree {
    fn new(period: Days, depth: usize) -> Self {
        Self { days: period.each().collect(), depth, nodes: BTreeMap::new() }
    }

    /// The days of each of `places`. Rows of other keys are left out.
    fn series<'p, K: Copy + Eq + std::hash::Hash>(
        &self,
        places: &HashMap<K, &'p Place>,
        rows: impl Iterator<Item = (K, usize, Sums)>,
    ) -> Vec<(&'p Place, Vec<Sums>)> {
        let blank = vec![Sums::default(); self.days.len()];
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

    /// Adds each place of the depth `from` or below to the place above it, and gives it to `take`.
    fn fold(&mut self, from: usize, households: &Households, take: &mut impl FnMut(Place, Vec<Sums>)) {
        for place in households.keys() {
            self.nodes.entry(place.clone()).or_default();
        }
        let mut above = BTreeMap::new();
        // A place sorts before all places within it.
        while let Some((place, node)) = self.nodes.pop_last() {
            if place.depth() < from {
                above.insert(place, node);
                continue;
            }
            let household = households.get(&place);
            let of_day = |(number, day): (usize, &Date)| {
                let [own, below] = [&node.own, &node.below].map(|days| days.get(number).copied().unwrap_or_default());
                let area = household.and_then(|household| area_on(household, *day));
                let area = area.or(node.area_below.get(number).copied());
                (Sums::of_place(own, below, area), area.unwrap_or(0))
            };
            let (days, areas): (Vec<Sums>, Vec<i64>) = self.days.iter().enumerate().map(of_day).unzip();
            if let Some(parent) = place.parent().filter(|_| place.depth() > self.depth) {
                let parent = self.nodes.entry(parent).or_default();
                add_to(&mut parent.below, &days);
                add_to(&mut parent.area_below, &areas);
                parent.is_metered |= node.is_metered;
            }
            if node.is_metered {
                take(place, days);
            }
        }
        self.nodes = above;
    }
}

#[cfg(test)]
mod tests {
    use billing::HouseholdEntry;

    use super::*;

    fn place(building: &str, household: &str) -> Place {
        metering_model::place::PlacePath(
            ["", "", if building.is_empty() { "" } else { "Elm" }, building, "", household].map(str::to_owned),
        )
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
        let mut tree = Tree::new(period, 0);
        let mut totals = Totals::new();
        for (place, days) in meters {
            let sums = |energy| Sums::of(&heat::DaySummary { energy, ..Default::default() });
            tree.add_meters(
                &[((1, 1), place)].into(),
                days.iter().enumerate().map(|(day, energy)| ((1, 1), day, sums(*energy))),
            );
        }
        let mut take = |place, days| assert!(totals.insert(place, days).is_none(), "a place comes once");
        tree.fold(BUILDING, &households, &mut take);
        tree.fold(0, &Households::new(), &mut take);
        totals.remove(&Place::default()).expect("the plant")
    }

    #[test]
    fn no_batch_splits_a_building() {
        let places = [("2", "a"), ("1", "b"), ("3", "a"), ("1", ""), ("4", "a"), ("1", "a")];
        let member = |((building, home), meter)| Member { meter, place: place(building, home) };
        let members = Vec::from_iter(places.into_iter().zip(0..).map(member));
        let meters = |batch: Vec<&Member>| Vec::from_iter(batch.iter().map(|member| member.meter));
        assert_eq!(
            Vec::from_iter(whole_buildings(&members, 2).into_iter().map(meters)),
            [vec![3, 5, 1], vec![0, 2], vec![4]]
        );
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
