//! The leader grants a node's lease to one process at a time. A second process with the same identity, such as a clone, gets it only
//! after the first one has stopped or fallen silent.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use api_messages::peer::HeartbeatRequest;
use base::clock::Moment;
use base::config::Lease;

/// The process that was last heard for each node. Clones share the table.
#[derive(Debug, Clone, Default)]
pub(super) struct Incarnations(Arc<Mutex<HashMap<u64, Process>>>);

#[derive(Debug)]
struct Process {
    incarnation: u64,
    address: String,
    is_stopping: bool,
    heard: Moment,
}

impl Incarnations {
    /// Whether `heartbeat` counts for its node.
    pub(super) fn admit(&self, heartbeat: &HeartbeatRequest, lease: &Lease, now: Moment) -> bool {
        let mut table = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let HeartbeatRequest { node, incarnation, address, report, .. } = heartbeat;
        if let Some(other) = table.get(node).filter(|other| other.incarnation != *incarnation && !other.is_stopping) {
            // A process that was killed frees its address, and its successor there need not wait for the whole lease.
            let has_moved = !address.is_empty() && !other.address.is_empty() && other.address != *address;
            if now.since(other.heard) < if has_moved { lease.length } else { lease.heartbeat * 2 } {
                return false;
            }
        }
        let is_stopping = report.as_ref().is_some_and(|report| report.stopping);
        table.insert(*node, Process { incarnation: *incarnation, address: address.clone(), is_stopping, heard: now });
        true
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin::NodeReport;

    use super::*;

    fn admit(table: &Incarnations, incarnation: u64, address: &str, stopping: bool, ms: u64) -> bool {
        let (address, report) = (address.to_owned(), Some(NodeReport { stopping, ..NodeReport::default() }));
        let heartbeat = HeartbeatRequest { node: 2, incarnation, address, report, ..HeartbeatRequest::default() };
        table.admit(&heartbeat, &Lease::default(), Moment::from_nanos(ms * 1_000_000))
    }

    #[test]
    fn a_process_at_another_address_waits_for_the_lease_of_the_first() {
        let table = Incarnations::default();
        assert!(admit(&table, 1, "a:1", false, 0));
        assert!(!admit(&table, 2, "b:1", false, 3_999));
        assert!(admit(&table, 2, "b:1", false, 4_000));
        assert!(!admit(&table, 1, "a:1", false, 4_001), "now the first is the second");
    }

    #[test]
    fn a_clone_with_the_same_address_gets_nothing_until_the_original_stops() {
        let table = Incarnations::default();
        for ms in (0..10_000).step_by(500) {
            assert!(admit(&table, 1, "a:1", false, ms) && !admit(&table, 2, "a:1", false, ms + 499));
        }
        assert!(admit(&table, 1, "a:1", true, 10_000) && admit(&table, 2, "a:1", false, 10_001));
    }
}
