//! Watches the gateways of all sources. Any node may take their deliveries, so only the leader can tell that one is silent.
//!
//! Who is expected, and who is silent, is in the replicated state: a restart ends no alarm.

use std::collections::BTreeMap;
use std::time::Duration;

use base::clock::{cluster_now, millis};
use cluster::Cluster;
use cluster::ticks::Ticks;
use intake::listing::{GatewayReach, ask_gateways};
use mysql::{GatewayCoverage, SourceCoverage};
use protocol::meter::LineId;
use raft_store::state::radio::{GATEWAYS_MAX, RadioChange};
use raft_store::state::{Entry, State, UnixMillis};
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

type Gateway = (LineId, String);

pub async fn run(cluster: Cluster, leader_status: LeaderStatus, every: Duration, stop: CancellationToken) {
    let (mut ticks, mut known, since) = (Ticks::every(every), BTreeMap::new(), cluster_now().0);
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
            leader_status.set_gateways(coverage(&state, &known, since));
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
