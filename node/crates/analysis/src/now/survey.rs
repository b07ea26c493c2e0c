//! One look at the last readings of the selected meters.

use api_messages::admin as api;
use billing::Place;
use heat::now::Tally;
use heat_store::HeatStore;
use meter_protocols::profile::Catalogue;
use metering_model::meter::MeterId;
use metering_model::place::PlaceRef;
use plant_state::State;
use plant_state::plant::Selector;
use plant_state::registry::MeterPlaces;
use reading_store::DatabaseError;

use super::aggregation::{Aggregator, PlantTotal, Subtotal};
use super::curve::{Sample, Source, curve};
use super::last_readings::Surveyed;
use super::meters::{Paces, branching_depth};
use super::tiles::Tiles;
use crate::selection::depth_of;

const CONTROLLERS_MAX: usize = 20;
/// Meters whose readings are in memory at once.
const METERS_AT_ONCE: usize = 8_000;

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
        let mut paths = MeterPlaces::new(registry);
        let mut path_of = |id: Option<&MeterId>| Some(paths.of(registry.meter(*id?)?));
        let ends = path_of(meters.first()).zip(path_of(meters.last()));
        let depth = asked.map_or(0, depth_of);
        let mut tiles = Tiles::new(state, depth);
        let branching = branching_depth(registry, meters, depth);
        let mut lower_tiles = (branching > depth).then(|| Tiles::new(state, branching));
        let mut aggregator = Aggregator::new(|path: &PlaceRef<'_>, parent: &PlaceRef<'_>, tally: &Tally| {
            lower_tiles.iter_mut().chain([&mut tiles]).for_each(|tiles| tiles.offer(path, parent, tally));
        });
        let mut controllers = Vec::new();
        let mut paces = Paces::new(state, now);
        for ids in meters.chunks(METERS_AT_ONCE) {
            for it in Surveyed::read(store, state, &mut paces, ids, now).await? {
                let path = paths.of(it.meter);
                let is_own = path.depth() == depth && controllers.len() < CONTROLLERS_MAX;
                if is_own && catalogue.has_points(it.meter.profile.as_deref()) {
                    let last_slot = it.last.map(|last| last.slot);
                    controllers.push(Controller { meter: it.meter.id, last_slot, is_present: it.is_present(now) });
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
                .map(|(it, _)| it.top(depth).owned()),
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
