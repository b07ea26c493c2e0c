//! What has to happen next with one machine of the cloud. No clock and no network: everything is an argument.
//!
//! ```text
//!   to stay   no port --> no server --> server is built --> active, its node has not joined --> runs
//!                           ^                 |                    |
//!                           +---- deleted ----+--- failed, late ---+
//!   to go     node drains --> holds no lines --> spool is empty --> server off --> node removed --> server gone --> port gone --> nothing
//! ```
//!
//! The disk of a node may have readings that exist nowhere else. So its server is deleted only after the node has said that it has
//! none, or after a person has removed the node. Without proof, a server stays and a person is told.

use base::clock::millis;
use base::config;
use cloud::{Seen, Server, ServerStatus};
use message_codes::fault;
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use plant_state::fleet::Machine;
use plant_state::servers::ServerChange;

use super::inventory::{Resources, ServerLookup};

/// What the cluster knows of the node on a machine.
#[derive(Debug, Clone)]
pub struct NodeFacts {
    pub id: NodeId,
    pub is_alive: bool,
    /// It has been dead for so long that another one is to replace it.
    pub is_lost: bool,
    pub leads: bool,
    pub votes: bool,
    pub is_draining: bool,
    pub lines: usize,
    /// Its last heartbeat to this leader said that it reads no meters, and that all its readings are in the database.
    pub is_empty: bool,
    /// On how many lines it speaks at the same time, in thousandths, by the schedules of its meters and measured times.
    pub busy_permille: u64,
}

/// Where a machine is on its way; docs/operate/openstack.md lists them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Phase {
    Wanted,
    Building,
    Booting,
    Running,
    Draining,
    Stopping,
    Deleting,
}

impl Phase {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Wanted => "wanted",
            Self::Building => "building",
            Self::Booting => "booting",
            Self::Running => "running",
            Self::Draining => "draining",
            Self::Stopping => "stopping",
            Self::Deleting => "deleting",
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    Wait,
    /// Waits, too, but people should know why.
    Report {
        code: &'static str,
        detail: &'static str,
    },
    ChangeRecord(ServerChange),
    CreatePort,
    /// At this port.
    CreateServer(String),
    StartServer(String),
    StopServer(String),
    /// Stops the server of a node that stays dead. A later look finds it off, and starts it.
    RestartServer(String),
    DeleteServer(String),
    /// The server came to nothing: another one is made later.
    GiveUpServer {
        id: String,
        code: &'static str,
        detail: String,
    },
    DeletePort(String),
    HandOverLeadership,
    Drain(NodeId),
    RemoveNode(NodeId),
    Forget,
}

const MISSING: Step = Step::Report {
    code: fault::CloudServerMissing::CODE,
    detail: "the cloud does not show its server, and has not confirmed that it was deleted",
};
const UNTAGGED: Step =
    Step::Report { code: fault::CloudServerUntagged::CODE, detail: "its server lacks the cluster's tag" };
const KEPT: Step = Step::Report {
    code: fault::CloudServerKept::CODE,
    detail: "its server may have had a node that the cluster does not know, and may have readings",
};

pub fn next_step(
    name: &str,
    has: &Resources<'_>,
    node: Option<&NodeFacts>,
    now: UnixMillis,
    settings: &config::Cloud,
) -> (Phase, Step) {
    let (phase, step) = match (has.machine.retiring_since, node) {
        (Some(_), Some(node)) => retire_node(node, has, now, settings),
        (Some(_), None) => (Phase::Deleting, delete(has, now, settings)),
        (None, Some(node)) => keep_node(node, has, now, settings),
        (None, None) => launch(has, now, settings),
    };
    let machine = name.to_owned();
    let step = match (node, has.recorded, has.server, has.ports.as_slice()) {
        (Some(_), None, ServerLookup::Server(server), [port, ..]) if server.is_ours && port.server == server.id => {
            Step::ChangeRecord(ServerChange::Record { machine, id: server.id.clone() })
        }
        (None, Some(id), server, _) if matches!(server, ServerLookup::Gone(_)) || step == Step::Forget => {
            Step::ChangeRecord(ServerChange::Forget { machine, id: id.to_owned() })
        }
        // Two answers that came too late may have made two of them.
        (.., [_, spare, ..]) if spare.server.is_empty() => Step::DeletePort(spare.id.clone()),
        _ => step,
    };
    (phase, step)
}

fn launch(has: &Resources<'_>, now: UnixMillis, settings: &config::Cloud) -> (Phase, Step) {
    let server = match (has.server, has.ports.first()) {
        (ServerLookup::Server(server), _) => server,
        (ServerLookup::Missing(_), _) => return (Phase::Building, MISSING),
        (ServerLookup::Gone(_), Some(port)) => return (Phase::Wanted, Step::DeletePort(port.id.clone())),
        (_, Some(port)) => return (Phase::Wanted, Step::CreateServer(port.id.clone())),
        (_, None) => return (Phase::Wanted, Step::CreatePort),
    };
    let is_late = now.0.saturating_sub(server.created_at.0) > millis(settings.join_limit);
    let give_up = |code, detail: &str| Step::GiveUpServer { id: server.id.clone(), code, detail: detail.to_owned() };
    match server.status {
        ServerStatus::Deleting => (Phase::Building, wait_for_cloud(server, now, settings)),
        _ if !server.is_ours => (Phase::Booting, UNTAGGED),
        // A person has removed its node.
        _ if has.recorded.is_some() => (Phase::Building, Step::DeleteServer(server.id.clone())),
        // It loses its mark a moment before its node is admitted.
        ServerStatus::Active if !is_late => (Phase::Booting, Step::Wait),
        _ if !has.never_joined(server) => (Phase::Booting, KEPT),
        ServerStatus::Failed => (Phase::Building, give_up(failure_code(&server.fault), &server.fault)),
        ServerStatus::Off => (Phase::Booting, give_up(fault::CloudNotJoined::CODE, "it switched itself off")),
        ServerStatus::Building if is_late => {
            (Phase::Building, give_up(fault::CloudStuck::CODE, "the cloud still builds it"))
        }
        ServerStatus::Active => (Phase::Booting, give_up(fault::CloudNotJoined::CODE, "it runs")),
        _ => (Phase::Building, Step::Wait),
    }
}

fn keep_node(node: &NodeFacts, has: &Resources<'_>, now: UnixMillis, settings: &config::Cloud) -> (Phase, Step) {
    let server = match has.server {
        ServerLookup::Server(server) => server,
        _ if !has.is_deleted() => return (Phase::Running, MISSING),
        // Its disk is gone, and it cannot come back: another one takes its place under its name.
        _ if node.is_lost && node.lines == 0 => return (Phase::Wanted, Step::RemoveNode(node.id)),
        _ => return (Phase::Running, Step::Wait),
    };
    match server.status {
        _ if !server.is_ours => (Phase::Running, UNTAGGED),
        ServerStatus::Off if !node.is_alive => (Phase::Booting, Step::StartServer(server.id.clone())),
        // Somebody who has drained it may be working on it.
        _ if node.is_lost && !node.is_draining => (Phase::Running, restart(server, now, settings)),
        _ => (Phase::Running, Step::Wait),
    }
}

fn failure_code(fault: &str) -> &'static str {
    if fault.contains("No valid host") { fault::CloudNoRoom::CODE } else { fault::CloudServerFailed::CODE }
}

/// For a node that stays dead.
fn restart(server: &Server, now: UnixMillis, settings: &config::Cloud) -> Step {
    let detail = match server.status {
        ServerStatus::Active if is_long_unchanged(server, now, settings) => {
            return Step::RestartServer(server.id.clone());
        }
        ServerStatus::Failed => "its node does not answer, and the cloud reports an error of its server",
        _ => "its node does not answer",
    };
    Step::Report { code: fault::CloudNodeDead::CODE, detail }
}

fn retire_node(node: &NodeFacts, has: &Resources<'_>, now: UnixMillis, settings: &config::Cloud) -> (Phase, Step) {
    if node.leads {
        return (Phase::Draining, Step::HandOverLeadership);
    }
    if !node.is_draining {
        return (Phase::Draining, Step::Drain(node.id));
    }
    // Without its vote the others could be no majority. `membership` takes it away while the node lives.
    if node.lines > 0 || (node.is_alive && node.votes) {
        return (Phase::Draining, Step::Wait);
    }
    let server = match has.server {
        ServerLookup::Server(server) if server.is_ours => Some(server),
        ServerLookup::Server(_) => return (Phase::Draining, UNTAGGED),
        _ if has.is_deleted() => None,
        _ => return (Phase::Draining, MISSING),
    };
    let step = match server.map(|server| (server, server.status)) {
        Some((server, _)) if !node.is_empty => {
            return (Phase::Draining, wait_for_readings(node, server, now, settings));
        }
        Some((server, ServerStatus::Active)) => Step::StopServer(server.id.clone()),
        Some((server, ServerStatus::Stopping)) => wait_for_cloud(server, now, settings),
        _ if node.is_alive => Step::Wait,
        _ => Step::RemoveNode(node.id),
    };
    (Phase::Stopping, step)
}

/// Without a limit of time: the database may be away for days.
fn wait_for_readings(node: &NodeFacts, server: &Server, now: UnixMillis, settings: &config::Cloud) -> Step {
    let detail = match server.status {
        ServerStatus::Off => return Step::StartServer(server.id.clone()),
        _ if node.is_lost => return restart(server, now, settings),
        _ if node.is_alive => "not all its readings are in the database yet",
        _ => "its node does not answer, and may have readings that are not in the database",
    };
    Step::Report { code: fault::CloudReadingsLeft::CODE, detail }
}

/// While the cloud switches a server off or deletes it.
fn wait_for_cloud(server: &Server, now: UnixMillis, settings: &config::Cloud) -> Step {
    let detail = match server.status {
        _ if !is_long_unchanged(server, now, settings) => return Step::Wait,
        ServerStatus::Deleting => "the cloud is still deleting its server",
        _ => "the cloud is still switching its server off",
    };
    Step::Report { code: fault::CloudSlow::CODE, detail }
}

fn is_long_unchanged(server: &Server, now: UnixMillis, settings: &config::Cloud) -> bool {
    now.0.saturating_sub(server.changed_at.0) > millis(settings.join_limit)
}

fn delete(has: &Resources<'_>, now: UnixMillis, settings: &config::Cloud) -> Step {
    match (has.server, has.ports.first()) {
        (ServerLookup::Server(server), _) if server.status == ServerStatus::Deleting => {
            wait_for_cloud(server, now, settings)
        }
        (ServerLookup::Server(server), _) if server.is_ours && (has.recorded.is_some() || has.never_joined(server)) => {
            Step::DeleteServer(server.id.clone())
        }
        (ServerLookup::Missing(_), _) => MISSING,
        // A server that is left is reported as unknown from then on.
        (ServerLookup::Server(_), _) | (_, None) => Step::Forget,
        (_, Some(port)) => Step::DeletePort(port.id.clone()),
    }
}

/// Where the next server for `machine` is made: where the cluster has the fewest, and elsewhere after each failure.
pub fn next_zone<'a>(zones: &'a [String], machine: &Machine, seen: &Seen) -> Option<&'a str> {
    let servers = |zone: &&String| seen.servers.iter().filter(|server| server.zone == **zone).count();
    let mut zones: Vec<&String> = zones.iter().collect();
    zones.sort_by_key(servers);
    let failures = usize::try_from(machine.failures).unwrap_or(0);
    zones.get(failures % zones.len().max(1)).map(|zone| zone.as_str())
}

#[cfg(test)]
mod tests;
