//! The stored sums of the meters that share a custom label, a dialect or a profile: `floor=top` may select a meter in every building.
//!
//! A station's sum is of its meters with the label, and a region's is of its stations' sums. The id of a sum is a digest of what
//! it adds up. So a query finds one only if it has selected just those meters, whatever its selector, its area or the latest
//! change of a label.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Days, Place, content_id};
use heat::Sums;
use mysql::{BillingStore, DatabaseError, LabelSum, Member, Members, PlaceDay, Places, Requests, SelectedSite};

use super::tree::{Sources, add_to};
use super::{Analysis, ROWS_AT_ONCE, slices};

/// Values of [`Place::depth`].
pub const REGION: usize = 1;
pub const STATION: usize = 2;
/// A place has at most so many sums: those that stand for the most rows.
const SUMS_MAX: usize = 64;
/// Places whose sums are made together.
const PAGE_PLACES: usize = 50;

/// What could be added up, by the ids of a place and of a label.
type Candidates = BTreeMap<u64, BTreeMap<u64, Sources>>;

/// Stored. Of the ids of whole buildings, of other meters with their places, and of sums.
fn digest(
    buildings: impl Iterator<Item = u64>,
    members: impl Iterator<Item = (u64, u64)>,
    sums: &[(u64, Place)],
) -> u64 {
    let buildings = buildings.map(|place| format!("place {place}"));
    let meters = members.map(|(meter, place)| format!("meter {meter} {place}"));
    let sums = sums.iter().map(|(id, _)| format!("sum {id}"));
    content_id(BTreeSet::from_iter(buildings.chain(meters).chain(sums)).iter().map(String::as_str))
}

fn id_of(sources: &Sources) -> u64 {
    let members = sources.members.iter().map(|it| (it.meter, it.place.id()));
    digest(sources.stored.iter().map(Place::id), members, &sources.label_sums)
}

fn append(all: &mut Sources, more: Sources) {
    all.stored.extend(more.stored);
    all.label_sums.extend(more.label_sums);
    all.members.extend(more.members);
}

fn ids(places: &[Place]) -> Vec<u64> {
    places.iter().map(Place::id).collect()
}

/// Takes the sites of each station out of `sites` if their sum is stored. Returns those sums, and the main meters of their stations.
pub async fn take_stations(
    store: &mut BillingStore,
    sites: &mut Vec<SelectedSite>,
) -> Result<(Vec<(u64, Place)>, Vec<Member>), DatabaseError> {
    let mut stations = BTreeMap::<Place, Vec<SelectedSite>>::new();
    sites.drain(..).for_each(|site| stations.entry(site.place.top(STATION)).or_default().push(site));
    let stored = stored_sums(store, stations.keys().map(Place::id).collect()).await?;
    let (mut sums, mut main_meters) = (Vec::new(), Vec::new());
    for (station, own) in stations {
        let members = || own.iter().filter(|site| !site.is_whole).flat_map(|site| site.members.iter().copied());
        let id = digest(own.iter().filter(|site| site.is_whole).map(|site| site.id), members(), &[]);
        if !stored.contains(&id) {
            sites.extend(own);
            continue;
        }
        let station_id = station.id();
        let at_station = members().filter(|(_, place)| *place == station_id);
        main_meters.extend(at_station.map(|(meter, _)| Member { meter, place: station.clone() }));
        sums.push((id, station));
    }
    Ok((sums, main_meters))
}

/// The same sources, with the sum of a region in place of those of its stations if it is stored.
pub async fn by_region(store: &mut BillingStore, mut all: Sources) -> Result<Sources, DatabaseError> {
    let mut regions = BTreeMap::<Place, Sources>::new();
    for (id, station) in all.label_sums.drain(..) {
        regions.entry(station.top(REGION)).or_default().label_sums.push((id, station));
    }
    let stored = stored_sums(store, regions.keys().map(Place::id).collect()).await?;
    for (region, stations) in regions {
        match stored.get(&id_of(&stations)) {
            Some(id) => all.label_sums.push((*id, region)),
            None => append(&mut all, stations),
        }
    }
    Ok(all)
}

async fn stored_sums(store: &mut BillingStore, places: Vec<u64>) -> Result<BTreeSet<u64>, DatabaseError> {
    Ok(store.label_sums(&places).await?.iter().map(|it| it.sum).collect())
}

/// As a selector by each label finds them: a building whose meters all have it counts as a whole.
async fn of_stations(store: &mut BillingStore, stations: &[u64]) -> Result<Candidates, DatabaseError> {
    let within = ids(&store.heat_places(Places::Within(stations)).await?);
    let buildings = ids(&store.heat_places(Places::Within(&within)).await?);
    let sites = [stations, &within, &buildings].concat();
    let (labels, mut candidates) = (store.summed_labels(&sites).await?, Candidates::new());
    let mut by_site = BTreeMap::<Place, Vec<Member>>::new();
    for member in store.members(Members::OfSites(&sites)).await? {
        by_site.entry(member.place.top(BUILDING)).or_default().push(member);
    }
    for (site, members) in by_site {
        let mut by_label = BTreeMap::<_, Vec<&Member>>::new();
        for member in &members {
            labels.get(&member.meter).into_iter().flatten().for_each(|it| by_label.entry(it).or_default().push(member));
        }
        let of_station = candidates.entry(site.top(STATION).id()).or_default();
        for ((name, value), selected) in by_label {
            let sources = of_station.entry(content_id([name.as_str(), value])).or_default();
            if site.has_building() && selected.len() == members.len() {
                sources.stored.push(site.clone());
            } else {
                sources.members.extend(selected.into_iter().cloned());
            }
        }
    }
    Ok(candidates)
}

async fn of_regions(store: &mut BillingStore, regions: &[u64]) -> Result<Candidates, DatabaseError> {
    let (within, mut candidates) = (store.heat_places(Places::Within(regions)).await?, Candidates::new());
    let stations = BTreeMap::from_iter(within.iter().map(|place| (place.id(), (place.top(REGION).id(), place))));
    for LabelSum { place, label, sum } in store.label_sums(&ids(&within)).await? {
        if let Some(&(region, station)) = stations.get(&place) {
            candidates.entry(region).or_default().entry(label).or_default().label_sums.push((sum, station.clone()));
        }
    }
    Ok(candidates)
}

/// Those that are worth storing, each with its rank in its place.
fn chosen(candidates: Candidates) -> Vec<(usize, LabelSum, Sources)> {
    let mut all = Vec::new();
    for (place, by_label) in candidates {
        let mut largest = Vec::from_iter(by_label.into_iter().filter(|(_, sources)| sources.len() > 1));
        largest.sort_by_key(|(_, sources)| Reverse(sources.len()));
        for (rank, (label, sources)) in largest.into_iter().take(SUMS_MAX).enumerate() {
            all.push((rank, LabelSum { place, label, sum: id_of(&sources) }, sources));
        }
    }
    all
}

/// Sums of different places, which are added up together.
#[derive(Default)]
struct Batch {
    /// By the ids of their places.
    ids: BTreeMap<u64, u64>,
    sources: Sources,
}

impl Analysis<'_> {
    /// The requested sites are all of `depth`, and have changed in `period`. A new sum is listed once it has all its days.
    pub(super) async fn sum_up_labels(
        &mut self,
        requests: &Requests,
        depth: usize,
        period: Days,
    ) -> Result<(), DatabaseError> {
        if ![REGION, STATION].contains(&depth) || !self.store.has_label_sums().await? {
            return Ok(());
        }
        for places in Vec::from_iter(requests.subjects.keys().copied()).chunks(PAGE_PLACES) {
            let candidates = if depth == STATION {
                of_stations(self.store, places).await?
            } else {
                of_regions(self.store, places).await?
            };
            let stored = self.store.label_sums(places).await?;
            let known = BTreeSet::from_iter(stored.iter().map(|it| it.sum));
            let (mut listed, mut seen, mut batches) = (Vec::new(), BTreeSet::new(), BTreeMap::<_, Batch>::new());
            for (rank, it, sources) in chosen(candidates) {
                listed.push(it);
                if seen.insert(it.sum) {
                    let from = self.first_day(known.contains(&it.sum).then_some(period.from));
                    let batch = batches.entry((rank, from)).or_default();
                    batch.ids.insert(it.place, it.sum);
                    append(&mut batch.sources, sources);
                }
            }
            for ((_, from), batch) in batches {
                self.store_batch(requests, depth, Days { from, ..period }, batch).await?;
            }
            listed.sort_unstable();
            if listed != stored && self.store.begin_results(requests).await? {
                self.store.set_label_sums(places, &listed).await?;
                self.store.commit().await?;
            }
        }
        Ok(())
    }

    async fn store_batch(
        &mut self,
        requests: &Requests,
        depth: usize,
        period: Days,
        batch: Batch,
    ) -> Result<(), DatabaseError> {
        let sources = Sources { is_partial: true, ..batch.sources };
        for slice in slices(period, ROWS_AT_ONCE / sources.len().max(1)) {
            let mut totals = BTreeMap::<u64, (Vec<Sums>, Vec<i64>)>::new();
            let keep = |place: Place, days: Vec<Sums>, areas: Vec<i64>| {
                if place.depth() == STATION
                    && let Some(id) = batch.ids.get(&place.top(depth).id())
                {
                    let total = totals.entry(*id).or_default();
                    add_to(&mut total.0, &days);
                    add_to(&mut total.1, &areas);
                }
            };
            sources.add_up_with_areas(self.store, slice, STATION, keep).await?;
            let days = Vec::from_iter(totals.into_iter().flat_map(|(place, (days, areas))| {
                days.into_iter().enumerate().map(move |(day, sums)| PlaceDay { place, day, sums }).zip(areas)
            }));
            if self.store.begin_results(requests).await? {
                self.store.set_label_days(slice, &days).await?;
                self.store.commit().await?;
            }
        }
        Ok(())
    }
}
