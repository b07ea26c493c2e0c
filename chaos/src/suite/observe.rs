//! Watches a run: the cluster's status, each node's own state, processes that exit, and the machine itself.

use std::time::Duration;

use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::{NodeHealth, NodeRole, StatusReply, StatusRequest};
use futures::future::join_all;
use tokio::time::{sleep, timeout};

use super::history::{ClusterStatus, Member, Ms, NodeState, Span, now};
use super::testbed::{Server, Testbed};

const EVERY_MS: Ms = 500;
/// A node that takes longer for a status is passed over.
const STATUS_LIMIT: Duration = Duration::from_millis(1_500);
/// As systemd would.
const RESTART_AFTER: Duration = Duration::from_secs(1);
/// The machine has stalled if a sleep ends this much too late, ms.
const STALL_MS: Ms = 200;

/// Never ends.
pub async fn observe(bed: &Testbed) {
    let states = join_all(bed.servers.iter().map(|server| watch_state(bed, server)));
    let processes = join_all(bed.servers.iter().map(|server| supervise(bed, server)));
    tokio::join!(watch_status(bed), states, processes, watch_machine(bed));
}

/// All nodes are asked at the same moments, so that they often have applied the same entry.
async fn next_tick() -> Ms {
    sleep(Duration::from_millis((EVERY_MS - now() % EVERY_MS) as u64)).await;
    now()
}

async fn status(bed: &Testbed, node: &str, request: StatusRequest) -> Option<StatusReply> {
    let asked = bed.api.call(node, async |console| ClusterClient::new(console).status(request).await);
    timeout(STATUS_LIMIT, asked).await.ok()?.ok()
}

/// Stays with a node for as long as that knows a leader.
async fn watch_status(bed: &Testbed) {
    let mut turn = 0;
    loop {
        let (at, nodes) = (next_tick().await, bed.api.nodes());
        let Some(node) = nodes.get(turn % nodes.len().max(1)) else { continue };
        let seen = status(bed, node, StatusRequest::default()).await.map(|reply| summary(at, reply));
        turn += usize::from(seen.as_ref().is_none_or(|seen| seen.leader.is_empty()));
        bed.recorder.with(|history| history.statuses.extend(seen));
    }
}

fn summary(at: Ms, reply: StatusReply) -> ClusterStatus {
    let leader = reply.nodes.iter().find(|node| node.id == reply.leader).map(|node| node.name.clone());
    let problems = reply.problems.into_iter().map(|problem| (problem.code, problem.parameters));
    let causes =
        reply.reading.into_iter().flat_map(|reading| reading.causes).map(|cause| (cause.code, cause.parameters));
    let problems = problems
        .chain(causes)
        .map(|(code, mut named)| (code, named.remove("name").or_else(|| named.remove("line")).unwrap_or_default()));
    let members = reply.nodes.into_iter().map(|node| Member {
        is_alive: node.health() == NodeHealth::Alive,
        is_voter: matches!(node.role(), NodeRole::Leader | NodeRole::Voter),
        lines: node.lines_held,
        spooled: node.report.as_ref().map_or(0, |report| report.spool_records),
        oldest_spooled: node.report.as_ref().map_or(0, |report| report.oldest_spooled_at as Ms),
        version: node.report.as_ref().map(|report| report.version.clone()).unwrap_or_default(),
        feature_level: node.report.as_ref().map_or(0, |report| report.feature_level),
        name: node.name,
    });
    ClusterStatus {
        at,
        leader: leader.unwrap_or_default(),
        feature_level: reply.feature_level,
        members: members.collect(),
        problems: problems.collect(),
    }
}

async fn watch_state(bed: &Testbed, server: &Server) {
    loop {
        let at = next_tick().await;
        if !bed.api.nodes().contains(&server.name) {
            continue;
        }
        let Some(reply) = status(bed, &server.name, StatusRequest { local: true, digest: true }).await else {
            continue;
        };
        let state = NodeState {
            at,
            node: server.name.clone(),
            term: reply.term,
            is_leader: reply.leader == reply.answered_by && reply.leader != 0,
            applied: reply.applied_index,
            digest: reply.state_digest,
        };
        bed.recorder.with(|history| history.states.push(state));
    }
}

/// Starts a node again that has exited while no fault had it.
async fn supervise(bed: &Testbed, server: &Server) {
    loop {
        sleep(RESTART_AFTER).await;
        if let Ok(mut machine) = server.machine.try_lock()
            && machine.has_exited(&bed.recorder)
        {
            // If it cannot be started, the cluster does not heal, and that is reported.
            let _ = machine.start(&bed.recorder);
        }
    }
}

async fn watch_machine(bed: &Testbed) {
    const SLEEP_MS: Ms = 50;
    loop {
        let before = now();
        sleep(Duration::from_millis(SLEEP_MS as u64)).await;
        if now() - before > SLEEP_MS + STALL_MS {
            bed.recorder.with(|history| history.stalls.push(Span::since(before)));
        }
    }
}
