//! Gathers what [`high_low`] compares a row with, and asks it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use billing::{Counter, Days, Device, Household, Place};
use billing_store::MeterFault;
use billing_store::{BillingStore, Change};
use high_low::{KWH, Peer, Premises, RangeCheck, Row, Season, Series, Water, check};
use message_codes::Message;
use plant_state::plant::Selector;
use reading_store::DatabaseError;
use vee::{Estimator, Part, Status};

use super::histories::{FAR_DAYS, Loader, NEAR_DAYS, Registers, widened};
use super::meters::{Meter, Stretch, by_key, edits_of};
use super::{Calculator, PAGE_METERS};

/// The meters whose use shows the season at a station.
const PEERS: usize = 16;
/// The shortest part that has a rate to speak of, ms.
const PART_MIN_MS: u64 = 3_600_000;

#[derive(Debug, Default)]
struct PeerGroup {
    season: Season,
    /// No meter is its own reference.
    without_member: BTreeMap<u64, Season>,
}

/// The peer groups by period, register and station. A run asks for each of them on many pages.
#[derive(Debug, Clone, Default)]
pub(super) struct PeerGroups(Arc<Mutex<BTreeMap<PeerGroupKey, Arc<PeerGroup>>>>);
type PeerGroupKey = (Days, Counter, String);

/// The references for some meters, and one register.
#[derive(Debug)]
pub(super) struct References {
    counter: Counter,
    peer_groups: BTreeMap<String, Arc<PeerGroup>>,
    water: BTreeMap<(Days, u64), Water>,
    faults: BTreeMap<u64, Vec<MeterFault>>,
    /// The series of the meter that each new one has replaced.
    pub predecessors: BTreeMap<u64, Series>,
}

/// What the references say of a row.
#[derive(Debug, Default)]
pub(super) struct Checked {
    pub range_check: Option<RangeCheck>,
    pub faults: Vec<MeterFault>,
    /// Why the year of an allocator is not known.
    pub due_date: Option<Message>,
    /// Why its values at an exchange are not known.
    pub exchange: Option<Message>,
    /// Which devices have come from another meter, or gone to one.
    pub moved_devices: Vec<Message>,
}

impl Checked {
    pub fn holds(&self) -> bool {
        let is_unknown = self.due_date.is_some() || self.exchange.is_some() || !self.moved_devices.is_empty();
        !self.faults.is_empty() || is_unknown || self.range_check.is_some_and(|range_check| range_check.holds())
    }
}

fn station(meter: &Meter) -> &str {
    meter.place.labels.get("station").map_or("", String::as_str)
}

impl Calculator {
    /// The calculator of the same period for meters that its selector may leave out.
    pub(super) fn of_all_meters(&self) -> Self {
        Self { selector: Selector::from_iter([]), issued_before: Vec::new(), ..self.clone() }
    }

    /// Loads the references of one register; `None` for what is no energy. `rows` are the days of the meters' rows.
    pub(super) async fn references(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        rows: &[(&Meter, Days)],
    ) -> Result<Option<References>, DatabaseError> {
        if !counter.is_energy() {
            return Ok(None);
        }
        let mut peer_groups = BTreeMap::new();
        for station in rows.iter().map(|(meter, _)| station(meter)).collect::<BTreeSet<_>>() {
            peer_groups.insert(station.to_owned(), self.peer_group(store, counter, station).await?);
        }
        let mut water = BTreeMap::new();
        let mut by_days = BTreeMap::<Days, Vec<u64>>::new();
        // The water of a combined meter has carried both heat and cold.
        let has_water = |meter: &Meter| meter.has(Counter::Volume) && !meter.has(Counter::CoolingEnergy);
        for (meter, days) in rows.iter().filter(|(meter, _)| has_water(meter)) {
            by_days.entry(*days).or_default().push(meter.place.id);
        }
        for (days, meters) in by_days {
            for (meter, (millilitres, joules)) in store.water(&meters, days).await? {
                water.insert(
                    (days, meter),
                    Water { cubic_metres: millilitres / 1e6, kwh: joules.map(|joules| joules / KWH) },
                );
            }
        }
        let ids = Vec::from_iter(rows.iter().map(|(meter, _)| meter.place.id).collect::<BTreeSet<_>>());
        let faults = by_key(store.meter_faults(&ids).await?, |fault| fault.meter);
        Ok(Some(References { counter, peer_groups, water, faults, predecessors: BTreeMap::new() }))
    }

    async fn peer_group(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        station: &str,
    ) -> Result<Arc<PeerGroup>, DatabaseError> {
        let key = (self.period, counter, station.to_owned());
        let known = || self.peer_groups.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(peer_group) = known().get(&key) {
            return Ok(Arc::clone(peer_group));
        }
        let sample = self.peer_samples.of_station(store, station, PEERS).await?;
        let mut meters = Vec::new();
        // Most devices of a station may be allocators and water meters.
        for sampled in [PEERS, PAGE_METERS] {
            let mut ids = Vec::from_iter(sample.iter().copied().take(sampled));
            ids.sort_unstable();
            meters = self.of_all_meters().meters(store, &ids).await?;
            meters.retain(|meter| meter.has(counter));
            if 2 * meters.len() >= PEERS || ids.len() < sampled {
                break;
            }
        }
        let meters: Vec<_> = meters.iter().take(PEERS).collect();
        let registers = Loader::new(&self.zone, counter, &self.sanity).around(store, &meters, self.period).await?;
        let compared = Days { from: widened(self.period, FAR_DAYS).from, to: widened(self.period, NEAR_DAYS).to };
        let places = Vec::from_iter(meters.iter().map(|meter| Place::of(meter.labels()).key()));
        let households = store.households_at(&places).await?;
        let peer = |(meter, registers): (&&Meter, Registers)| {
            let occupied = meter.stretches.first().filter(|stretch| !stretch.occupancy.may_be_unheated);
            let premises = occupied.map(|stretch| self.premises(stretch));
            let suspensions = households.get(&Place::of(meter.labels())).into_iter().flat_map(Household::suspensions);
            let suspensions =
                suspensions.filter_map(|days| days.shared_with(compared)).map(|days| self.span(days)).collect();
            (meter.place.id, Peer { series: registers.series, premises, suspensions })
        };
        let peers: Vec<_> = meters.iter().zip(registers).map(peer).collect();
        let span = self.span(compared);
        let season = |without: Option<u64>| {
            let others = peers.iter().filter(|(meter, _)| Some(*meter) != without);
            Season::of_peers(&others.map(|(_, peer)| peer).collect::<Vec<_>>(), span)
        };
        let without_member = peers.iter().map(|(meter, _)| (*meter, season(Some(*meter)))).collect();
        let peer_group = Arc::new(PeerGroup { season: season(None), without_member });
        known().insert(key, Arc::clone(&peer_group));
        Ok(peer_group)
    }

    fn premises(&self, stretch: &Stretch) -> Premises {
        match Place::of(&stretch.labels) {
            place if place.is_home() => Premises::Home(stretch.occupancy.area),
            place if place.has_building() => Premises::Building(stretch.occupancy.area),
            _ => Premises::Network(self.sanity.power_max_kw.into()),
        }
    }

    pub(super) fn judge(
        &self,
        references: &References,
        (meter, registers): (&Meter, &Registers),
        (stretch, days): (&Stretch, Days),
        part: &Part,
    ) -> Checked {
        let id = meter.place.id;
        let faults = references.faults.get(&id).into_iter().flatten();
        let faults = faults.filter(|fault| fault.since < days.to).copied().collect();
        let settled = edits_of(&meter.edits, references.counter).filter_map(|edit| match edit.change {
            Change::Settlement { days: settled, amount: Some(amount), calculated, .. }
                if settled.to <= days.from && calculated == Some(amount) =>
            {
                Some((self.span(settled), amount as f64 / KWH))
            }
            _ => None,
        });
        let span = part
            .begin
            .zip(part.end)
            .map(|(begin, end)| (begin.at, end.at))
            .filter(|(from, to)| from + PART_MIN_MS <= *to);
        let range_check = span.zip(part.used).map(|(span, used)| {
            let (moved_in, moved_out) = stretch.occupancy.tenancy;
            let midnight = |day| self.zone.bounds(day).0;
            let row = Row {
                span,
                kwh: used as f64 / KWH,
                premises: self.premises(stretch),
                is_vacant: stretch.occupancy.may_be_unheated,
                is_read: part.is_read_at_both_ends(),
                tenancy: (moved_in.map_or(0, midnight), moved_out.map_or(u64::MAX, midnight)),
                confirmed: settled.max_by_key(|(span, _)| *span),
            };
            // A water heater draws alike in all seasons.
            let follows_weather = meter.device() != Some(Device::HotWater);
            let peer_group = references.peer_groups.get(station(meter)).filter(|_| follows_weather);
            let (from, to) = self.span(days);
            let is_whole = span.0.abs_diff(from).max(span.1.abs_diff(to)) <= PART_MIN_MS;
            let references = high_low::References {
                own: &registers.series,
                predecessor: references.predecessors.get(&id),
                peers: peer_group.map(|peer_group| peer_group.without_member.get(&id).unwrap_or(&peer_group.season)),
                weather: (references.counter == Counter::Energy && follows_weather).then_some(&self.season),
                water: references.water.get(&(days, id)).copied().filter(|_| is_whole),
            };
            check(&row, &references)
        });
        Checked { range_check, faults, ..Checked::default() }
    }

    /// Returns those of `all` of which a row in the period is held, or would be if nobody had settled it.
    pub(super) async fn doubtful(
        &self,
        store: &mut BillingStore,
        counter: Counter,
        all: &BTreeMap<u64, Registers>,
    ) -> Result<BTreeSet<u64>, DatabaseError> {
        let meters = self.of_all_meters().meters(store, &Vec::from_iter(all.keys().copied())).await?;
        let rows: Vec<_> =
            meters.iter().flat_map(|meter| meter.stretches.iter().map(move |stretch| (meter, stretch.days))).collect();
        let references = self.references(store, counter, &rows).await?;
        let is_doubtful = |meter: &Meter, registers: &Registers, stretch: &Stretch| {
            let parts =
                vee::consumption(&registers.history, self.span(stretch.days), meter.in_service, Estimator::default());
            parts.iter().any(|part| {
                let judged = |references| self.judge(references, (meter, registers), (stretch, stretch.days), part);
                part.status() == Status::Held
                    || references.as_ref().is_some_and(|references| judged(references).holds())
            })
        };
        let doubtful = meters.iter().filter(|meter| {
            let registers = all.get(&meter.place.id);
            registers
                .is_some_and(|registers| meter.stretches.iter().any(|stretch| is_doubtful(meter, registers, stretch)))
        });
        Ok(doubtful.map(|meter| meter.place.id).collect())
    }
}
