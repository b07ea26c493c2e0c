//! The stored sums of the meters that share a custom label: `floor=top` may select a meter in every building.
//!
//! A station's sum is of its meters with the label, and a region's is of its stations' sums. The id of a sum is a digest of what
//! it adds up. So a query finds one only if it has selected just those meters, whatever its selector, its area or the latest
//! change of a label.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use billing::{BUILDING, Days, Place, content_id};
use heat::Sums;
use mysql::{BillingStore, DatabaseError, LabelSum, Member, Members, PlaceDay, Places, Requests};

use super::tree::{Sources, add_to};
use super::{Analysis, ROWS_AT_ONCE, slices};

/// Values of [`Place::depth`].
const REGION: usize = 1;
const STATION: usize = 2;
/// A place has at most so many sums: those that stand for the most rows.
const SUMS_MAX: usize = 64;
/// Places whose sums are made together.
const PAGE_PLACES: usize = 50;

/// What could be added up, by the ids of a place and of a label.
type Candidates = BTreeMap<u64, BTreeMap<u64, Sources>>;

/// Stored.
fn id_of(sources: &Sources) -> u64 {
    let buildings = sources.stored.iter().map(|place| format!("place {}", place.0.join("\0")));
    let meters = sources.members.iter().map(|it| format!("meter {} {}", it.meter, it.place.0.join("\0")));
    let sums = sources.label_sums.iter().map(|(id, _)| format!("sum {id}"));
    content_id(BTreeSet::from_iter(buildings.chain(meters).chain(sums)).iter().map(String::as_str))
}

fn append(all: &mut Sources, more: Sources) {
    all.stored.extend(more.stored);
    all.label_sums.extend(more.label_sums);
    all.members.extend(more.members);
}

fn ids(places: &[Place]) -> Vec<u64> {
    places.iter().map(Place::id).collect()
}

/// Fewer sources that give the same for the places of `depth`, and for those directly within.
pub async fn abridged(store: &mut BillingStore, sources: Sources, depth: usize) -> Result<Sources, DatabaseError> {
    if !sources.is_partial || depth >= STATION {
        return Ok(sources);
    }
    let (mut stations, mut regions) = (BTreeMap::<Place, Sources>::new(), BTreeMap::<Place, Sources>::new());
    sources.stored.into_iter().for_each(|place| stations.entry(place.top(STATION)).or_default().stored.push(place));
    sources.members.into_iter().for_each(|it| stations.entry(it.place.top(STATION)).or_default().members.push(it));
    let mut all = replaced(store, stations).await?;
    if depth < REGION {
        for (id, station) in std::mem::take(&mut all.label_sums) {
            regions.entry(station.top(REGION)).or_default().label_sums.push((id, station));
        }
        append(&mut all, replaced(store, regions).await?);
    }
    Ok(all)
}

/// All these sources, but in place of those of a place their sum, if it is stored.
async fn replaced(store: &mut BillingStore, by_place: BTreeMap<Place, Sources>) -> Result<Sources, DatabaseError> {
    let stored = store.label_sums(&Vec::from_iter(by_place.keys().map(Place::id))).await?;
    let (stored, mut all) = (BTreeSet::from_iter(stored.iter().map(|it| it.sum)), Sources::partial(Vec::new()));
    for (place, sources) in by_place {
        match stored.get(&id_of(&sources)) {
            Some(id) => all.label_sums.push((*id, place)),
            None => append(&mut all, sources),
        }
    }
    Ok(all)
}

/// As a selector by each label finds them: a building whose meters all have it counts as a whole.
async fn of_stations(store: &mut BillingStore, stations: &[u64]) -> Result<Candidates, DatabaseError> {
    let within = ids(&store.heat_places(Places::Within(stations)).await?);
    let buildings = ids(&store.heat_places(Places::Within(&within)).await?);
    let sites = [stations, &within, &buildings].concat();
    let (labels, mut candidates) = (store.custom_labels(&sites).await?, Candidates::new());
    if labels.is_empty() {
        return Ok(candidates);
    }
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
