//! Tells the cluster which units are connected to this node: the leader gives this node their lines.
//!
//! ```text
//!   units that are connected here ----+--> differences --> proposed: units that came, units that left
//!   units by the replicated state ----+
//! ```
//!
//! A unit can be connected to two nodes for a while: an old connection may be half open. The second one is admitted
//! only if the first shows no sign of life, so the one that was reported last counts.
//! The node that finds its own reported connection replaced by another node's closes it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use base::clock::cluster_now;
use base::config::{self, Config};
use cluster::Cluster;
use cluster::lease::NodeLease;
use imbl::ordmap::DiffItem;
use metering_model::meter::{LineId, NodeId};
use plant_state::presence::ConnectedUnit;
use plant_state::registry::Line;
use plant_state::{Entry, State};
use tokio::time::{MissedTickBehavior, interval};
use tokio_util::sync::CancellationToken;

use super::ConnectedUnits;
use super::unit::Unit;

/// What units do is gathered for this long before it is proposed in one entry.
const REPORT_EVERY: Duration = Duration::from_millis(100);
/// Pause before an entry that was not committed is proposed again.
const RETRY: Duration = Duration::from_millis(500);
/// The most units in one such entry.
const UNITS_PER_ENTRY: usize = 2_000;

#[derive(Debug)]
pub struct PresenceReporter {
    cluster: Cluster,
    units: ConnectedUnits,
    config: Arc<Config>,
    reported: ReportedUnits,
    /// The state that was looked at last.
    state: State,
}

/// What this node has reported since its start.
#[derive(Debug)]
struct ReportedUnits {
    node: NodeId,
    /// Differs from start to start of this node.
    life: u64,
    connections: BTreeSet<u64>,
}

/// What has to be reported, and which connections are out of date.
#[derive(Debug, Default, PartialEq, Eq)]
struct PresenceChanges {
    came: Vec<(LineId, u64)>,
    left: Vec<(LineId, u64)>,
    /// The state still shows units of an earlier start of this node. Any report ends them.
    is_first: bool,
    /// Connections of units that have connected to another node since.
    replaced: Vec<u64>,
}

impl PresenceChanges {
    fn is_empty(&self) -> bool {
        self.came.is_empty() && self.left.is_empty() && !self.is_first
    }
}

impl ReportedUnits {
    const fn new(node: NodeId, life: u64) -> Self {
        Self { node, life, connections: BTreeSet::new() }
    }

    /// Reported by this node since its start.
    fn is_own(&self, present: &ConnectedUnit) -> bool {
        (present.node, present.life) == (self.node, self.life)
    }

    /// Compares the lines whose units are connected `here`, each with its connection, with what `state` shows.
    fn changes(&mut self, here: &BTreeMap<LineId, u64>, state: &State) -> PresenceChanges {
        let connections: BTreeSet<u64> = here.values().copied().collect();
        self.connections.retain(|connection| connections.contains(connection));
        let mut changes = PresenceChanges::default();
        for (line, connection) in here {
            match state.presence.of(*line) {
                Some(present) if self.is_own(present) && present.connection == *connection => {
                    self.connections.insert(*connection);
                }
                Some(present) if present.node != self.node && self.connections.contains(connection) => {
                    changes.replaced.push(*connection);
                }
                _ => changes.came.push((*line, *connection)),
            }
        }
        for (line, present) in state.presence.units.iter().filter(|(_, present)| present.node == self.node) {
            match here.get(line) {
                _ if present.life != self.life => changes.is_first = true,
                Some(_) => {}
                None => changes.left.push((*line, present.connection)),
            }
        }
        changes
    }
}

impl PresenceReporter {
    pub fn new(cluster: Cluster, units: ConnectedUnits, config: Arc<Config>) -> Self {
        // It only has to differ from the number of the last start: the time does as well as a random number.
        let life = getrandom::u64().unwrap_or_else(|_| cluster_now().0);
        let reported = ReportedUnits::new(cluster.node(), life);
        Self { cluster, units, config, reported, state: State::default() }
    }

    /// Looks and reports until `stop`: changes within that time go into one entry.
    pub async fn run(mut self, stop: CancellationToken) {
        let mut changes = self.units.changes();
        let mut ticks = interval(REPORT_EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = stop.cancelled() => break,
                _ = ticks.tick() => {}
            }
            let state = self.cluster.state().state;
            let units_changed = changes.has_changed().unwrap_or(false);
            changes.mark_unchanged();
            self.units.set_open(self.takes_units(&state));
            if !self.follow(&state) && !units_changed {
                continue;
            }
            let is_reported = tokio::select! {
                () = stop.cancelled() => break,
                is_reported = self.report(&state) => is_reported,
            };
            if !is_reported {
                // So that the next look finds a difference.
                self.state = State::default();
                tokio::time::sleep(RETRY).await;
            }
        }
        self.units.set_open(false);
    }

    /// Only a node that may hold lines takes units: else their lines could not be read.
    fn takes_units(&self, state: &State) -> bool {
        let may_hold = state.membership.may_hold(self.cluster.node());
        may_hold
            && !self.cluster.shutdown_notice().is_requested()
            && lines_are_its_own(&self.cluster.lease(), &self.config.lease)
    }

    /// Whether `state` shows other lines or units than the last one.
    fn follow(&mut self, state: &State) -> bool {
        let last = &self.state;
        let same_lines = last.registry.lines.ptr_eq(&state.registry.lines);
        if !same_lines && (last.registry.lines.is_empty() || unit_lines_changed(last, state)) {
            let units =
                state.registry.lines.values().filter_map(|line| Some((line.spec.endpoint.unit()?.clone(), line.id)));
            self.units.set_lines(Arc::new(units.collect()));
        }
        let same = same_lines && last.presence.units.ptr_eq(&state.presence.units);
        if !same {
            self.state = state.clone();
        }
        !same
    }

    /// Whether everything is reported.
    async fn report(&mut self, state: &State) -> bool {
        let units = self.units.units();
        let lines = self.units.lines().borrow().clone();
        let line_of = |unit: &Arc<Unit>| Some((*lines.get(&unit.id)?, unit.connection));
        let here: BTreeMap<LineId, u64> = units.iter().filter_map(line_of).collect();
        let changes = self.reported.changes(&here, state);
        for unit in units.iter().filter(|unit| changes.replaced.contains(&unit.connection)) {
            tracing::info!(unit = %unit.id, "the unit has connected to another node: its connection here is closed");
            self.units.replace(unit);
        }
        if changes.is_empty() {
            return true;
        }
        let at_once = UNITS_PER_ENTRY;
        let parts = changes.came.len().max(changes.left.len()).div_ceil(at_once).max(1);
        for part in 0..parts {
            let came: Vec<_> = changes.came.iter().skip(part * at_once).take(at_once).copied().collect();
            let left = changes.left.iter().skip(part * at_once).take(at_once).copied().collect();
            if !self.propose(came, left).await {
                return false;
            }
        }
        true
    }

    async fn propose(&mut self, came: Vec<(LineId, u64)>, left: Vec<(LineId, u64)>) -> bool {
        let ReportedUnits { node, life, .. } = self.reported;
        let connections: Vec<u64> = came.iter().map(|(_, connection)| *connection).collect();
        let entry = Entry::ReportUnits { at: cluster_now(), node, life, came, gone: left };
        match self.cluster.propose(entry).await {
            Ok(_) => {
                self.reported.connections.extend(connections);
                true
            }
            Err(error) => {
                tracing::debug!(%error, "connected units are not reported yet: it is tried again");
                false
            }
        }
    }
}

/// Whether lines of units were added, removed or changed.
fn unit_lines_changed(before: &State, after: &State) -> bool {
    let is_of_unit = |line: &Line| line.spec.endpoint.unit().is_some();
    before.registry.lines.diff(&after.registry.lines).any(|item| match item {
        DiffItem::Add(_, line) | DiffItem::Remove(_, line) => is_of_unit(line),
        DiffItem::Update { old, new } => is_of_unit(old.1) || is_of_unit(new.1),
    })
}

/// Whether the leader cannot have given this node's lines to others yet.
fn lines_are_its_own(lease: &NodeLease, settings: &config::Lease) -> bool {
    !lease.remaining().is_zero() || lease.ended_for() < settings.given_away_after()
}

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;

    use super::*;

    const LINE: LineId = LineId(3);

    fn shows(node: u64, life: u64, connection: u64) -> State {
        let mut state = State::default();
        let present = ConnectedUnit { node: NodeId(node), life, connection, since: UnixMillis(1) };
        state.presence.units.insert(LINE, present);
        state
    }

    fn here(connection: u64) -> BTreeMap<LineId, u64> {
        BTreeMap::from([(LINE, connection)])
    }

    #[test]
    fn what_the_state_shows_is_not_reported_again() {
        let mut reported = ReportedUnits::new(NodeId(1), 7);
        let came = PresenceChanges { came: vec![(LINE, 4)], ..PresenceChanges::default() };
        assert_eq!(reported.changes(&here(4), &State::default()), came);
        assert_eq!(reported.changes(&here(4), &shows(1, 7, 4)), PresenceChanges::default());
        assert_eq!(reported.changes(&here(5), &shows(1, 7, 4)).came, [(LINE, 5)]);
        assert_eq!(reported.changes(&BTreeMap::new(), &shows(1, 7, 4)).left, [(LINE, 4)]);
    }

    #[test]
    fn a_reported_connection_is_replaced_once_the_unit_has_connected_elsewhere() {
        let mut reported = ReportedUnits::new(NodeId(1), 7);
        assert_eq!(reported.changes(&here(4), &shows(2, 9, 1)).came, [(LINE, 4)], "it has just left that node");
        assert_eq!(reported.changes(&here(4), &shows(1, 7, 4)), PresenceChanges::default());
        let changes = reported.changes(&here(4), &shows(2, 9, 2));
        assert_eq!((changes.replaced, changes.came), (vec![4], vec![]));
    }

    #[test]
    fn units_of_an_earlier_start_are_removed_even_if_no_unit_is_connected() {
        let mut reported = ReportedUnits::new(NodeId(1), 7);
        assert!(reported.changes(&BTreeMap::new(), &shows(1, 6, 4)).is_first);
        assert_eq!(reported.changes(&BTreeMap::new(), &shows(2, 6, 4)), PresenceChanges::default());
    }
}
