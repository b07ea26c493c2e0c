//! Watches the gateways of all sources. Any node may take their deliveries, so only the leader can tell that one is silent.
//!
//! Who is expected, and who is silent, is in the replicated state: a restart ends no alarm. A gateway is expected once it has
//! delivered. One that a LoRaWAN network server names may be a stranger's, or too far away. It is expected only if it delivers
//! regularly, or has heard a meter that no other gateway hears.

use std::collections::BTreeSet;
use std::time::Duration;

use base::clock::cluster_now;
use cluster::Cluster;
use cluster::ticks::Ticks;
use intake::listing::ask_reach;
use intake::reach::{GatewayKey, GatewayReach, Reach, is_overdue};
use metering_model::meter::LineId;
use plant_state::radio::{GATEWAYS_MAX, RadioChange};
use plant_state::{Entry, State, UnixMillis};
use roaring::RoaringTreemap;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

use super::reception::{FaultFinder, coverage};

/// Gateways that are forgotten in one round, at most: each is an entry of the log.
const FORGOTTEN_AT_ONCE: usize = 20;

pub async fn run(cluster: Cluster, leader_status: LeaderStatus, every: Duration, stop: CancellationToken) {
    let mut ticks = Ticks::every(every);
    let mut known = Reach::default();
    let mut faults = FaultFinder::default();
    let since = cluster_now().0;
    while ticks.next(&stop).await {
        let state = cluster.state().state;
        if state.registry.sources().next().is_none() {
            continue;
        }
        let look = async {
            // Before the nodes are asked: what they tell may be a few seconds old by the end.
            let now = cluster_now().0;
            ask_reach(&cluster, &mut known).await;
            known.gateways.retain(|(line, _), _| state.registry.listener(*line).is_some());
            let coverage = coverage(&state, &known, since);
            let found = faults.find(&state, &known, &leader_status, &coverage, now);
            leader_status.set_reception(coverage, found);
            for change in (Watch { state: &state, known: &known, since, now }).changes() {
                if let Err(error) = cluster.propose(Entry::ChangeRadio { change }).await {
                    return tracing::debug!(%error, "the state of gateways is not recorded: it is tried again");
                }
            }
        };
        stop.run_until_cancelled(look).await;
    }
}

/// Moments are Unix ms.
struct Watch<'a> {
    state: &'a State,
    known: &'a Reach,
    /// When this leader began to watch. What was delivered before may be forgotten.
    since: u64,
    now: u64,
}

impl Watch<'_> {
    /// For gateways that are new, silent or back, and for those that nobody misses.
    fn changes(&self) -> Vec<RadioChange> {
        let expected = &self.state.radio.gateways;
        let dispensable: BTreeSet<_> = self.state.registry.sources().flat_map(|it| self.dispensable(it.id)).collect();
        let mut changed = Vec::new();
        let mut forgotten = Vec::new();
        for (gateway, silent_since) in expected {
            let last = self.known.gateways.get(gateway).map_or(0, GatewayReach::last_sign);
            let last_known = last.max(self.since);
            match silent_since {
                Some(silent_since) if last > silent_since.0 => changed.push((gateway.clone(), None)),
                None if is_overdue(self.state, gateway.0, last_known, self.now) => {
                    if dispensable.contains(gateway) {
                        forgotten.push(RadioChange::ForgetGateway(gateway.0, gateway.1.clone()));
                    } else {
                        changed.push((gateway.clone(), Some(UnixMillis(last_known))));
                    }
                }
                _ => {}
            }
        }
        // One that was forgotten comes back only by delivering.
        let is_new = |(gateway, reach): &(&GatewayKey, &GatewayReach)| {
            let delivers = !is_overdue(self.state, gateway.0, reach.last_delivery, self.now);
            delivers && !expected.contains_key(*gateway) && !dispensable.contains(*gateway)
        };
        let new = self.known.gateways.iter().filter(is_new).take(GATEWAYS_MAX.saturating_sub(expected.len()));
        changed.extend(new.map(|(gateway, _)| (gateway.clone(), None)));
        forgotten.truncate(FORGOTTEN_AT_ONCE);
        forgotten.into_iter().chain((!changed.is_empty()).then_some(RadioChange::SetGateways(changed))).collect()
    }

    /// The irregular gateways of `source` all of whose meters are heard by another gateway that delivers.
    fn dispensable(&self, source: LineId) -> Vec<GatewayKey> {
        let gateways = self.known.of_source(source);
        if !gateways.clone().any(|(_, reach)| reach.is_irregular) {
            return Vec::new();
        }
        let delivers = |reach: &GatewayReach| reach.delivers(self.state, source, self.now);
        let mut heard_once = RoaringTreemap::new();
        let mut heard_twice = RoaringTreemap::new();
        for (_, reach) in gateways.clone().filter(|(_, reach)| delivers(reach)) {
            heard_twice |= &heard_once & &reach.meters;
            heard_once |= &reach.meters;
        }
        let is_covered =
            |reach: &GatewayReach| reach.meters.is_subset(if delivers(reach) { &heard_twice } else { &heard_once });
        let dispensable = gateways.filter(|(_, reach)| reach.is_irregular && is_covered(reach));
        dispensable.map(|(name, _)| (source, name.clone())).collect()
    }
}
