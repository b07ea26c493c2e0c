//! Why meters that push are not read, from what the nodes tell of their gateways: for the ledger, and for the problems.

use std::collections::BTreeMap;

use api_messages::peer::{GatewayReport, MissedMeters, UnreadMeters};
use intake::reach::{GatewayKey, GatewayReach, Reach};
use ledger::{GatewayCoverage, SourceCoverage};
use meter_protocols::MissReason;
use metering_model::meter::{LineId, MeterId};
use plant_state::State;
use roaring::RoaringTreemap;
use status::leader_status::{LeaderStatus, RecentSlots, ReceptionFaults};

/// Single telegrams are lost all the time, so a meter counts only once it has been unread for this long, ms.
const UNREAD_FOR_MS: u64 = 24 * 3_600_000;
/// The faults of so many gateways are problems at once.
const FAULTY_GATEWAYS_MAX: usize = 20;

pub(super) fn coverage(state: &State, known: &Reach, known_since: u64) -> GatewayCoverage {
    let unreadable = |reach: &GatewayReach| {
        let streak = reach.unreadable.as_ref()?;
        let from = if streak.is_lasting { 0 } else { reach.last_readable + 1 };
        Some(from..=streak.last_at)
    };
    let of_source = |source: LineId| SourceCoverage {
        known_since,
        gateways: known.of_source(source).map(|(_, reach)| (reach.last_delivery, reach.meters.clone())).collect(),
        unreadable: known.of_source(source).filter_map(|(_, reach)| unreadable(reach)).collect(),
    };
    state.registry.sources().map(|source| (source.id.0, of_source(source.id))).collect()
}

#[derive(Debug, Default)]
pub(super) struct FaultFinder {
    /// The meters that have missed a slot a day ago, and have not been read since.
    unread: RoaringTreemap,
}

impl FaultFinder {
    pub(super) fn find(
        &mut self,
        state: &State,
        known: &Reach,
        leader: &LeaderStatus,
        coverage: &GatewayCoverage,
        now: u64,
    ) -> ReceptionFaults {
        let slots = leader.recent_slots();
        let pushing = state.registry.sources().flat_map(|source| state.registry.meters_of(source.id));
        let last = slots.last_of(&pushing.filter(|meter| meter.enabled).map(|meter| meter.id.0).collect());
        let missed = |(since, meters)| missed_by_reason(state, leader, coverage, since, &meters);
        slots.update_unread(&mut self.unread, now.saturating_sub(UNREAD_FOR_MS));
        let faulty = known.gateways.iter().filter_map(|(gateway, reach)| fault(state, gateway, reach, now));
        ReceptionFaults {
            unread: self.unread_behind_delivering_gateways(state, known),
            unreadable_meters: unreadable_meters(state, known, slots),
            faulty_gateways: faulty.take(FAULTY_GATEWAYS_MAX).collect(),
            read: last.read.len(),
            missed: last.missed_since.into_iter().flat_map(missed).collect(),
        }
    }

    /// Those that a silent gateway has heard are left to its alarm.
    fn unread_behind_delivering_gateways(&self, state: &State, known: &Reach) -> Vec<UnreadMeters> {
        let silent = state.radio.gateways.iter().filter(|(_, since)| since.is_some());
        let silent = silent.filter_map(|(gateway, _)| known.gateways.get(gateway));
        let own = silent.fold(self.unread.clone(), |left, reach| left - &reach.meters);
        count_by_source(state, &own)
    }
}

/// `meters` have missed all their slots `since`. A message that was refused in that time says more than the silence around it.
fn missed_by_reason(
    state: &State,
    leader: &LeaderStatus,
    coverage: &GatewayCoverage,
    since: u64,
    meters: &RoaringTreemap,
) -> Vec<MissedMeters> {
    let refusals = leader.refusals(meters);
    let mut by_reason = BTreeMap::<&str, RoaringTreemap>::new();
    for meter in meters {
        let gateways = state.registry.meter(MeterId(meter)).and_then(|meter| coverage.get(&meter.line.0));
        let reason = match refusals.get(&meter).filter(|refusal| refusal.slot >= since) {
            Some(refusal) => refusal.reason.as_str(),
            None => gateways.map_or(MissReason::NotHeard, |gateways| gateways.reason(meter, since)).name(),
        };
        by_reason.entry(reason).or_default().insert(meter);
    }
    let message = |(reason, ids): (&str, RoaringTreemap)| {
        let mut meters = Vec::with_capacity(ids.serialized_size());
        ids.serialize_into(&mut meters).ok()?;
        Some(MissedMeters { meters, reason: reason.to_owned(), since })
    };
    by_reason.into_iter().filter_map(message).collect()
}

/// A node does not know whether another one reads a meter, or whether a key has opened its kept telegrams. The slots tell.
fn unreadable_meters(state: &State, known: &Reach, slots: &RecentSlots) -> Vec<UnreadMeters> {
    if known.unreadable_meters.is_empty() {
        return Vec::new();
    }
    let mut missed_last = RoaringTreemap::new();
    slots.update_unread(&mut missed_last, u64::MAX);
    let reported = known.unreadable_meters.values().fold(RoaringTreemap::new(), |all, meters| all | meters);
    let with_code = |count: UnreadMeters| {
        let reason = known.unreadable_meters.iter().find(|(_, meters)| meters.contains(count.example));
        UnreadMeters { code: reason.map(|(code, _)| code.clone()).unwrap_or_default(), ..count }
    };
    count_by_source(state, &(reported & missed_last)).into_iter().map(with_code).collect()
}

fn count_by_source(state: &State, meters: &RoaringTreemap) -> Vec<UnreadMeters> {
    let meters = meters.iter().filter_map(|meter| state.registry.meter(MeterId(meter)));
    let mut counts = BTreeMap::new();
    for meter in meters.filter(|meter| meter.enabled && state.registry.listener(meter.line).is_some()) {
        let first = || UnreadMeters { line: meter.line.0, example: meter.id.0, ..UnreadMeters::default() };
        counts.entry(meter.line).or_insert_with(first).meters += 1;
    }
    counts.into_values().collect()
}

fn fault(state: &State, gateway: &GatewayKey, reach: &GatewayReach, now: u64) -> Option<GatewayReport> {
    let (source, name) = gateway;
    let unreadable = reach.unreadable.clone().filter(|streak| streak.is_lasting && reach.delivers(state, *source, now));
    // The network server dates an uplink, so the clock of a gateway that nobody needs harms nothing.
    let is_occasional = reach.is_irregular && !state.radio.gateways.contains_key(gateway);
    let clock_ahead_ms = if is_occasional { 0 } else { reach.clock_ahead_ms(now) };
    let is_faulty = unreadable.is_some() || clock_ahead_ms != 0;
    is_faulty.then(|| GatewayReport {
        line: source.0,
        name: name.clone(),
        unreadable,
        clock_ahead_ms,
        ..Default::default()
    })
}
