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
//! none, or after a person has removed the node.

use protocol::meter::NodeId;
use raft_store::state::UnixMillis;
use raft_store::state::fleet::{Fleet, Machine};

use crate::cloud::{Port, Seen, Server, ServerStatus};
use crate::config;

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

/// Where a machine is on its way; docs/openstack.md lists them.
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

pub fn next_step(
    name: &str,
    machine: &Machine,
    seen: &Seen,
    node: Option<&NodeFacts>,
    now: UnixMillis,
    settings: &config::Cloud,
) -> (Phase, Step) {
    let servers: Vec<&Server> = seen.servers.iter().filter(|server| server.machine == name).collect();
    let mut ports: Vec<&Port> = seen.ports.iter().filter(|port| port.machine == name).collect();
    // The one in use, else always the same.
    ports.sort_by_key(|port| (port.server.is_empty(), port.id.as_str()));
    match (machine.retiring_since, node) {
        (Some(_), Some(node)) => retire_node(node, main_server(&servers, &ports), now, settings),
        (Some(_), None) => delete(&servers, &ports, now, settings),
        (None, _) => keep(&servers, &ports, node, now, settings),
    }
}

/// The one that has the machine's address.
fn main_server<'a>(servers: &[&'a Server], ports: &[&Port]) -> Option<&'a Server> {
    let is_main = |server: &&&Server| ports.first().is_some_and(|port| port.server == server.id);
    servers.iter().find(is_main).or(servers.first()).copied()
}

fn keep(
    servers: &[&Server],
    ports: &[&Port],
    node: Option<&NodeFacts>,
    now: UnixMillis,
    settings: &config::Cloud,
) -> (Phase, Step) {
    // Two answers that came too late may have made two of them.
    if let [_, spare, ..] = ports
        && spare.server.is_empty()
    {
        return (Phase::Wanted, Step::DeletePort(spare.id.clone()));
    }
    let port = ports.first();
    let server = main_server(servers, ports);
    let spare = servers.iter().find(|other| server.is_some_and(|server| server.id != other.id));
    if let Some(spare) = spare.filter(|spare| spare.status != ServerStatus::Deleting) {
        return (Phase::Building, Step::DeleteServer(spare.id.clone()));
    }
    let Some(server) = server else {
        return match (node, port) {
            // Its disk is gone, and it cannot come back: another one takes its place under its name.
            (Some(node), _) if node.is_lost && node.lines == 0 => (Phase::Wanted, Step::RemoveNode(node.id)),
            (Some(_), _) => (Phase::Running, Step::Wait),
            (None, None) => (Phase::Wanted, Step::CreatePort),
            (None, Some(port)) => (Phase::Wanted, Step::CreateServer(port.id.clone())),
        };
    };
    let is_late = now.0.saturating_sub(server.created_at.0) > millis(settings.join_limit);
    let give_up = |code, detail: &str| Step::GiveUpServer { id: server.id.clone(), code, detail: detail.to_owned() };
    match (server.status, node) {
        (ServerStatus::Off, Some(node)) if !node.is_alive => (Phase::Booting, Step::StartServer(server.id.clone())),
        // Somebody who has drained it may be working on it.
        (_, Some(node)) if node.is_lost && !node.is_draining => (Phase::Running, restart(server, now, settings)),
        (ServerStatus::Deleting, None) => (Phase::Building, wait_for_cloud(server, now, settings)),
        (_, Some(_)) => (Phase::Running, Step::Wait),
        (ServerStatus::Failed, None) => (Phase::Building, give_up(failure_code(&server.fault), &server.fault)),
        (ServerStatus::Off, None) => (Phase::Booting, give_up("cloud-not-joined", "it switched itself off")),
        (ServerStatus::Building, None) if is_late => {
            (Phase::Building, give_up("cloud-stuck", "the cloud still builds it"))
        }
        (ServerStatus::Active, None) if is_late => (Phase::Booting, give_up("cloud-not-joined", "it runs")),
        (ServerStatus::Active, None) => (Phase::Booting, Step::Wait),
        (_, None) => (Phase::Building, Step::Wait),
    }
}

fn failure_code(fault: &str) -> &'static str {
    if fault.contains("No valid host") { "cloud-no-room" } else { "cloud-server-failed" }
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
    Step::Report { code: "cloud-node-dead", detail }
}

fn retire_node(node: &NodeFacts, server: Option<&Server>, now: UnixMillis, settings: &config::Cloud) -> (Phase, Step) {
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
    Step::Report { code: "cloud-readings-left", detail }
}

/// While the cloud switches a server off or deletes it.
fn wait_for_cloud(server: &Server, now: UnixMillis, settings: &config::Cloud) -> Step {
    let detail = match server.status {
        _ if !is_long_unchanged(server, now, settings) => return Step::Wait,
        ServerStatus::Deleting => "the cloud is still deleting its server",
        _ => "the cloud is still switching its server off",
    };
    Step::Report { code: "cloud-slow", detail }
}

fn is_long_unchanged(server: &Server, now: UnixMillis, settings: &config::Cloud) -> bool {
    now.0.saturating_sub(server.changed_at.0) > millis(settings.join_limit)
}

fn delete(servers: &[&Server], ports: &[&Port], now: UnixMillis, settings: &config::Cloud) -> (Phase, Step) {
    let step = match (servers.iter().find(|server| server.status != ServerStatus::Deleting), servers, ports) {
        (Some(server), _, _) => Step::DeleteServer(server.id.clone()),
        (None, [server, ..], _) => wait_for_cloud(server, now, settings),
        (None, [], [port, ..]) => Step::DeletePort(port.id.clone()),
        (None, [], []) => Step::Forget,
    };
    (Phase::Deleting, step)
}

/// Where the next server for `machine` is made: where the cluster has the fewest, and elsewhere after each failure.
pub fn next_zone<'a>(zones: &'a [String], machine: &Machine, seen: &Seen) -> Option<&'a str> {
    let servers = |zone: &&String| seen.servers.iter().filter(|server| server.zone == **zone).count();
    let mut zones: Vec<&String> = zones.iter().collect();
    zones.sort_by_key(servers);
    let failures = usize::try_from(machine.failures).unwrap_or(0);
    zones.get(failures % zones.len().max(1)).map(|zone| zone.as_str())
}

/// What the cloud has for this cluster although no machine needs it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Orphan {
    Server { machine: String, id: String },
    Port { machine: String, id: String },
}

/// A call that was carried out late leaves them, and somebody who makes servers in the name of this cluster. Ports go after their
/// servers.
pub fn orphans(fleet: &Fleet, seen: &Seen, now: UnixMillis, settings: &config::Cloud) -> Vec<Orphan> {
    let is_orphan = |machine: &String, created_at: UnixMillis| {
        !fleet.machines.contains_key(machine) && now.0.saturating_sub(created_at.0) > millis(settings.orphan_grace)
    };
    let servers = seen.servers.iter().filter(|server| is_orphan(&server.machine, server.created_at));
    let servers = servers.map(|server| Orphan::Server { machine: server.machine.clone(), id: server.id.clone() });
    let ports = seen.ports.iter().filter(|port| port.server.is_empty() && is_orphan(&port.machine, port.created_at));
    servers.chain(ports.map(|port| Orphan::Port { machine: port.machine.clone(), id: port.id.clone() })).collect()
}

fn millis(span: std::time::Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests;
