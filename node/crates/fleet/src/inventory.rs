//! Which server and which ports belong to which machine, and what belongs to none.
//!
//! Anybody in the project can rename a server. So a machine's server is the one with the recorded id, or else the one on its
//! port. Only a server that is being made or deleted, and so has no port, is found by its name.

use std::collections::BTreeMap;

use api_messages::admin::UnknownServer;
use cloud::{Port, Seen, Server, ServerStatus};
use plant_state::fleet::{Fleet, Machine};
use plant_state::servers::Servers;

#[derive(Debug)]
pub struct Inventory<'a> {
    pub machines: BTreeMap<&'a str, Resources<'a>>,
    pub orphans: Vec<Orphan>,
    /// Servers of no machine whose disks may have readings, as after a restore. Only a person deletes them.
    pub unknown: Vec<UnknownServer>,
}

/// What the cloud has for one machine.
#[derive(Debug)]
pub struct Resources<'a> {
    pub machine: &'a Machine,
    /// The id of the server on which its node has joined.
    pub recorded: Option<&'a str>,
    pub server: ServerLookup<'a>,
    /// The one in use first, else always the same.
    pub ports: Vec<&'a Port>,
}

#[derive(Debug, Clone, Copy)]
pub enum ServerLookup<'a> {
    Nothing,
    Server(&'a Server),
    /// The cloud answers 404 for this id.
    Gone(&'a str),
    /// The cloud neither shows this id nor says that it is gone.
    Missing(&'a str),
}

/// What no machine needs, and what cannot have readings: a server that failed before it ran, or an unused port.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum Orphan {
    Server { machine: String, id: String },
    Port { machine: String, id: String },
}

impl<'a> Inventory<'a> {
    pub fn new(fleet: &'a Fleet, records: &'a Servers, seen: &'a Seen) -> Self {
        let machines = fleet.machines.iter();
        let machines = machines.map(|(name, machine)| (name.as_str(), Resources::new(name, machine, records, seen)));
        let mut inventory = Self { machines: machines.collect(), orphans: Vec::new(), unknown: Vec::new() };
        for port in &seen.ports {
            if !port.server.is_empty() {
                inventory.add_unclaimed(&port.name, ServerLookup::by_id(seen, &port.server));
            } else if !fleet.machines.contains_key(&port.name) {
                inventory.orphans.push(Orphan::Port { machine: port.name.clone(), id: port.id.clone() });
            }
        }
        for server in seen.servers.iter().filter(|server| !has_port(seen, server)) {
            inventory.add_unclaimed(&server.name, ServerLookup::Server(server));
        }
        inventory
    }

    fn add_unclaimed(&mut self, name: &str, found: ServerLookup<'_>) {
        let is_claimed = |id: &&str| self.machines.values().any(|resources| resources.server.id() == Some(id));
        let Some(id) = found.id().filter(|id| !is_claimed(id)) else { return };
        match found {
            ServerLookup::Gone(_) | ServerLookup::Server(Server { status: ServerStatus::Deleting, .. }) => {}
            ServerLookup::Server(Server { status: ServerStatus::Failed, has_run: false, is_ours: true, .. }) => {
                self.orphans.push(Orphan::Server { machine: name.to_owned(), id: id.to_owned() });
            }
            // A repeated request has made a second one. It will find the port in use, and fail.
            ServerLookup::Server(Server { has_run: false, .. }) if self.machines.contains_key(name) => {}
            _ => self.unknown.push(UnknownServer { server: id.to_owned(), machine: name.to_owned() }),
        }
    }
}

impl<'a> Resources<'a> {
    pub fn new(name: &str, machine: &'a Machine, records: &'a Servers, seen: &'a Seen) -> Self {
        let recorded = records.ids.get(name).map(String::as_str);
        let is_of_other = |id: &str| records.ids.iter().any(|(other, known)| other != name && known == id);
        let is_its = |port: &&Port| recorded == Some(&port.server) || (port.name == name && !is_of_other(&port.server));
        let mut ports: Vec<&Port> = seen.ports.iter().filter(is_its).collect();
        ports.sort_by_key(|port| (port.server.is_empty(), port.id.as_str()));
        let on_port = ports.first().map(|port| port.server.as_str()).filter(|id| !id.is_empty());
        let is_new = |server: &&Server| {
            server.name == name
                && (!server.has_run || server.status == ServerStatus::Deleting)
                && !has_port(seen, server)
        };
        let new = seen.servers.iter().filter(is_new).min_by_key(|server| server.status != ServerStatus::Building);
        let server = match recorded.or(on_port) {
            Some(id) => ServerLookup::by_id(seen, id),
            None => new.map_or(ServerLookup::Nothing, ServerLookup::Server),
        };
        Self { machine, recorded, server, ports }
    }

    /// Whether the server is known to have had no node. The state alone cannot tell: it may come from a backup.
    pub fn never_joined(&self, server: &Server) -> bool {
        let never_ran = !server.has_run && matches!(server.status, ServerStatus::Building | ServerStatus::Failed);
        self.recorded.is_none() && (never_ran || server.unjoined == Some(self.machine.wanted_at))
    }

    /// Whether both services say that its server was deleted. A credential of another project gets 404, too, but sees no port.
    pub fn is_deleted(&self) -> bool {
        matches!(self.server, ServerLookup::Gone(_)) && self.ports.first().is_some_and(|port| port.server.is_empty())
    }
}

impl<'a> ServerLookup<'a> {
    fn by_id(seen: &'a Seen, id: &'a str) -> Self {
        match seen.servers.iter().find(|server| server.id == id) {
            Some(server) => Self::Server(server),
            None if seen.gone.contains(id) => Self::Gone(id),
            None => Self::Missing(id),
        }
    }

    pub fn id(self) -> Option<&'a str> {
        match self {
            Self::Nothing => None,
            Self::Server(server) => Some(&server.id),
            Self::Gone(id) | Self::Missing(id) => Some(id),
        }
    }
}

fn has_port(seen: &Seen, server: &Server) -> bool {
    seen.ports.iter().any(|port| port.server == server.id)
}
