//! One look at the last readings of the selected meters.

use std::collections::BTreeMap;

use billing::Place;
use heat::now::{Pace, Reading, Tally};
use heat_store::HeatStore;
use mysql::DatabaseError;
use protocol::api::admin as api;
use protocol::labels::{MEASURES, RATING_FACTOR};
use protocol::meter::MeterId;
use protocol::profile::Catalogue;
use raft_store::state::State;
use raft_store::state::plant::Selector;
use raft_store::state::registry::{Meter, Registry};

use super::aggregation::{Aggregator, PlantTotal, Subtotal};
use super::curve::{Sample, Source, curve};
use super::meters::{Paces, Path, Paths, branching_depth};
use super::tiles::Tiles;
use crate::labels;
use crate::selection::depth_of;
use crate::tree::HOME;

const CONTROLLERS_MAX: usize = 20;
/// Meters whose readings are in memory at once.
const METERS_AT_ONCE: usize = 8_000;
/// Earlier readings that are in memory at once, about.
const READINGS_AT_ONCE: u64 = 50_000;

#[derive(Debug)]
pub struct Survey {
    pub(super) at: u64,
    /// How many meters were looked at.
    pub meters: usize,
    /// `None`: the whole plant.
    pub(super) asked: Option<Selector>,
    /// What was asked for, if that is one place.
    pub(super) place: Option<Place>,
    pub(super) total: Tally,
    pub(super) unplaced: Option<Tally>,
    pub(super) tiles: Tiles,
    /// Those of the first level that has several places, where that is further down.
    pub(super) lower_tiles: Option<Tiles>,
    sample: Sample,
    /// The first devices with named points that are in that place itself.
    pub controllers: Vec<Controller>,
}

/// A device with named points.
#[derive(Debug, Clone, Copy)]
pub struct Controller {
    pub meter: MeterId,
    /// The slot of its last reading.
    pub last_slot: Option<u64>,
    /// Whether that reading is recent enough to be its present state.
    pub is_present: bool,
}

/// A meter with its last readings.
struct Surveyed<'r> {
    meter: &'r Meter,
    pace: Pace,
    last: Option<Reading>,
    /// In the order of time, where `last` needs them.
    earlier: Vec<Reading>,
}

impl Survey {
    /// `meters` are in the order of their places.
    pub async fn take(
        store: &mut HeatStore,
        state: &State,
        catalogue: &Catalogue,
        asked: Option<&Selector>,
        meters: &[MeterId],
        now: u64,
    ) -> Result<Self, DatabaseError> {
        let registry = &state.registry;
        let mut paths = Paths::new(registry);
        let mut path_of = |id: Option<&MeterId>| Some(paths.of(registry.meter(*id?)?));
        let ends = path_of(meters.first()).zip(path_of(meters.last()));
        let depth = asked.map_or(0, depth_of);
        let mut tiles = Tiles::new(state, depth);
        let branching = branching_depth(registry, meters, depth);
        let mut lower_tiles = (branching > depth).then(|| Tiles::new(state, branching));
        let mut aggregator = Aggregator::new(|path: &Path<'_>, parent: &Path<'_>, tally: &Tally| {
            lower_tiles.iter_mut().chain([&mut tiles]).for_each(|tiles| tiles.offer(path, parent, tally));
        });
        let mut controllers = Vec::new();
        let mut paces = Paces::new(state, now);
        for ids in meters.chunks(METERS_AT_ONCE) {
            let meters = ids.iter().filter_map(|id| registry.meter(*id));
            let unread = |meter| Surveyed { meter, pace: paces.of(meter), last: None, earlier: Vec::new() };
            let mut batch = Vec::from_iter(meters.map(unread));
            read_last(store, &mut batch).await?;
            read_earlier(store, &mut batch, now).await?;
            for it in batch {
                let path = paths.of(it.meter);
                let is_own = path.depth() == depth && controllers.len() < CONTROLLERS_MAX;
                if is_own && catalogue.has_points(it.meter.profile.as_deref()) {
                    controllers.push(it.as_controller(now));
                }
                let source = it.last.and_then(|last| Source::of(it.meter.id, &path, it.pace, &last, now));
                aggregator
                    .add(path, Subtotal { tally: it.tally(registry, &path, now), sources: Vec::from_iter(source) });
            }
        }
        let PlantTotal { total, unplaced } = aggregator.finish();
        Ok(Self {
            at: now,
            meters: meters.len(),
            asked: asked.cloned(),
            place: ends
                .filter(|(first, last)| first.top(depth) == last.top(depth))
                .map(|(it, _)| it.top(depth).place()),
            total: total.tally,
            unplaced: ends.is_some_and(|(first, _)| first.depth() == 0).then_some(unplaced),
            tiles,
            lower_tiles,
            sample: Sample::of(total.sources),
            controllers,
        })
    }

    /// The curve of the meters that count, up to `now`. `zone` is the name of the plant's time zone.
    pub async fn curve(
        &self,
        store: &mut HeatStore,
        zone: &str,
        now: u64,
    ) -> Result<api::GetHeatCurveReply, DatabaseError> {
        curve(store, &self.sample, zone, now).await
    }
}

impl Surveyed<'_> {
    fn tally(&self, registry: &Registry, path: &Path<'_>, now: u64) -> Tally {
        let label = |name| registry.label(self.meter, name);
        let Some(last) = &self.last else {
            let is_other_device = label(MEASURES).is_some() || label(RATING_FACTOR).is_some();
            return if is_other_device { Tally::default() } else { Tally::unread() };
        };
        let mut tally = Tally::of_meter(last, &self.earlier, self.pace, now);
        if last.room.is_some() && path.depth() == HOME && last.is_present(self.pace, now) {
            tally += Tally::of_room(last, labels::target_room_of(label(labels::TARGET_ROOM)));
        }
        tally
    }

    fn as_controller(&self, now: u64) -> Controller {
        let is_present = self.last.is_some_and(|last| last.is_present(self.pace, now));
        Controller { meter: self.meter.id, last_slot: self.last.map(|last| last.slot), is_present }
    }

    fn lacks_earlier(&self, now: u64) -> bool {
        let is_needed = |last: &Reading| last.needs_earlier() && last.is_present(self.pace, now);
        self.last.filter(is_needed).is_some_and(|last| !last.has_reference(&self.earlier))
    }
}

async fn read_last(store: &mut HeatStore, batch: &mut [Surveyed<'_>]) -> Result<(), DatabaseError> {
    let mut ids = Vec::from_iter(batch.iter().map(|it| it.meter.id.0));
    ids.sort_unstable();
    let found = store.newest_readings(&ids).await?;
    for it in batch {
        let position = found.binary_search_by_key(&it.meter.id.0, |(meter, _)| *meter).ok();
        it.last = position.and_then(|position| found.get(position)).map(|(_, last)| *last);
    }
    Ok(())
}

/// Reads the earlier registers of the meters that need them.
async fn read_earlier(store: &mut HeatStore, batch: &mut [Surveyed<'_>], now: u64) -> Result<(), DatabaseError> {
    let mut by_pace = BTreeMap::<Pace, Vec<&mut Surveyed<'_>>>::new();
    for it in batch.iter_mut().filter(|it| it.lacks_earlier(now)) {
        by_pace.entry(it.pace).or_default().push(it);
    }
    for (pace, mut meters) in by_pace {
        for reach in pace.reaches() {
            meters.retain(|it| it.lacks_earlier(now));
            let at_once = (READINGS_AT_ONCE * pace.interval / reach).max(1);
            for meters in meters.chunks_mut(at_once as usize) {
                let ids = Vec::from_iter(meters.iter().map(|it| it.meter.id.0));
                let mut found = store.readings_since(&ids, now.saturating_sub(reach)).await?;
                for it in meters {
                    it.earlier = found.remove(&it.meter.id.0).unwrap_or_default();
                    it.earlier.retain(|earlier| it.last.is_some_and(|last| earlier.at() < last.at()));
                }
            }
        }
    }
    Ok(())
}
