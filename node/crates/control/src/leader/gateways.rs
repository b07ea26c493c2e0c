//! Watches the gateways of all sources. Any node may take their deliveries, so only the leader can tell that one is silent.
//! It also counts the meters that stay unread behind gateways that deliver.
//!
//! Who is expected, and who is silent, is in the replicated state: a restart ends no alarm.

use std::collections::BTreeMap;
use std::time::Duration;

use base::clock::{cluster_now, millis};
use cluster::Cluster;
use cluster::ticks::Ticks;
use intake::listing::{GatewayReach, ask_gateways};
use mysql::{GatewayCoverage, SourceCoverage};
use protocol::api::peer::UnreadMeters;
use protocol::meter::{LineId, MeterId};
use raft_store::state::radio::{GATEWAYS_MAX, RadioChange};
use raft_store::state::{Entry, State, UnixMillis};
use roaring::RoaringTreemap;
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

/// Single telegrams are lost all the time, so a meter counts only once it has been unread for this long, ms.
const UNREAD_FOR_MS: u64 = 24 * 3_600_000;

type Gateway = (LineId, String);

pub async fn run(cluster: Cluster, leader_status: LeaderStatus, every: Duration, stop: CancellationToken) {
    let (mut ticks, mut known, since) = (Ticks::every(every), BTreeMap::new(), cluster_now().0);
    let mut unread = RoaringTreemap::new();
    while ticks.next(&stop).await {
        let state = cluster.state().state;
        if state.registry.sources().next().is_none() {
            continue;
        }
        let look = async {
            // Before the nodes are asked: what they tell may be a few seconds old by the end.
            let now = cluster_now().0;
            ask_gateways(&cluster, &mut known).await;
            known.retain(|(line, _), _| state.registry.listener(*line).is_some());
            leader_status.recent_slots().update_unread(&mut unread, now.saturating_sub(UNREAD_FOR_MS));
            leader_status.set_reception(coverage(&state, &known, since), count_unread(&state, &known, &unread));
            let changes = changes(&state, &known, since, now);
            if !changes.is_empty()
                && let Err(error) =
                    cluster.propose(Entry::ChangeRadio { change: RadioChange::SetGateways(changes) }).await
            {
                tracing::debug!(%error, "the state of gateways is not recorded: it is tried again");
            }
        };
        stop.run_until_cancelled(look).await;
    }
}

fn coverage(state: &State, known: &BTreeMap<Gateway, GatewayReach>, known_since: u64) -> GatewayCoverage {
    let of_source = |source: LineId| {
        let own = known.range((source, String::new())..).take_while(|((line, _), _)| *line == source);
        SourceCoverage {
            known_since,
            gateways: own.map(|(_, reach)| (reach.last_delivery, reach.meters.clone())).collect(),
        }
    };
    state.registry.sources().map(|source| (source.id.0, of_source(source.id))).collect()
}

/// By source. Those that a silent gateway has heard are left to its alarm.
fn count_unread(state: &State, known: &BTreeMap<Gateway, GatewayReach>, unread: &RoaringTreemap) -> Vec<UnreadMeters> {
    let silent =
        state.radio.gateways.iter().filter(|(_, since)| since.is_some()).filter_map(|(gateway, _)| known.get(gateway));
    let own = silent.fold(unread.clone(), |left, reach| left - &reach.meters);
    let meters = own.iter().filter_map(|meter| state.registry.meter(MeterId(meter)));
    let mut counts = BTreeMap::new();
    for meter in meters.filter(|meter| meter.enabled && state.registry.listener(meter.line).is_some()) {
        counts
            .entry(meter.line)
            .or_insert(UnreadMeters { line: meter.line.0, meters: 0, example: meter.id.0 })
            .meters += 1;
    }
    counts.into_values().collect()
}

/// Gateways that are new, silent or back. What was delivered before this leader began to watch `since` may be forgotten.
fn changes(
    state: &State,
    known: &BTreeMap<Gateway, GatewayReach>,
    since: u64,
    now: u64,
) -> Vec<(Gateway, Option<UnixMillis>)> {
    let is_overdue = |(line, _): &Gateway, last: u64| {
        state
            .registry
            .listener(*line)
            .is_some_and(|listener| now.saturating_sub(last) > millis(listener.silent_after()))
    };
    let last = |gateway| known.get(gateway).map_or(0, |reach| reach.last_delivery);
    let expected = &state.radio.gateways;
    let changed = expected.iter().filter_map(|(gateway, silent_since)| match silent_since {
        Some(silent_since) => (last(gateway) > silent_since.0).then_some((gateway, None)),
        None => {
            let last = last(gateway).max(since);
            is_overdue(gateway, last).then_some((gateway, Some(UnixMillis(last))))
        }
    });
    // One that was forgotten comes back only by delivering.
    let new = known.keys().filter(|gateway| !expected.contains_key(*gateway) && !is_overdue(gateway, last(gateway)));
    let new = new.take(GATEWAYS_MAX.saturating_sub(expected.len())).map(|gateway| (gateway, None));
    changed.chain(new).map(|(gateway, silent_since)| (gateway.clone(), silent_since)).collect()
}
