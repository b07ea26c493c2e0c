//! The ids of the cloud servers on which the fleet's machines run.

use imbl::OrdMap;

use super::{Refused, Reply, State, UnixMillis};

/// The servers of the fleet.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Servers {
    /// Server ids by machine name, recorded once the machine's node has joined. A record without a node proves that the node
    /// was removed, and so that the server may be deleted.
    pub ids: OrdMap<String, String>,
}

/// A change of what is known about servers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServerChange {
    /// A machine runs on this server.
    Record {
        /// The machine's name.
        machine: String,
        /// The server's id.
        id: String,
    },
    /// This server is gone, or is left to the operator.
    Forget {
        /// The machine's name.
        machine: String,
        /// The server's id.
        id: String,
    },
}

impl Servers {
    /// Applies a change.
    pub fn change(&mut self, change: &ServerChange) {
        match change {
            ServerChange::Record { machine, id } => drop(self.ids.insert(machine.clone(), id.clone())),
            ServerChange::Forget { machine, id } if self.ids.get(machine) == Some(id) => drop(self.ids.remove(machine)),
            ServerChange::Forget { .. } => {}
        }
    }
}

impl State {
    pub(super) fn change_servers(&mut self, _at: UnixMillis, change: &ServerChange) -> Result<Reply, Refused> {
        self.servers.change(change);
        Ok(Reply::Done)
    }

    /// Forgets every machine but that of the node `survivor`. Their servers are left to the operator.
    pub(super) fn forget_machines_except(&mut self, survivor: &str) {
        self.fleet.machines = self.fleet.machines.clone().into_iter().filter(|(name, _)| name == survivor).collect();
        self.servers.ids = self.servers.ids.clone().into_iter().filter(|(name, _)| name == survivor).collect();
    }
}
