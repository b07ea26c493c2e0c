//! Dial-in units: devices that connect to a node by themselves, each with the meters of one line behind it.
//!
//! ```text
//!   unit --connects--> DialInPort --registers--> ConnectedUnits --attach--> AttachedUnit    the line's channel
//!                                                       |
//!                                                PresenceReporter    tells the cluster which units are here
//! ```
//!
//! The leader gives a unit's line to the node that the unit is connected to. Only the owner of the line writes frames
//! to its meters. The node itself answers only what is meant for the unit: registrations, packets, heartbeats.

mod duplicates;
mod port;
mod ports;
mod presence_reporter;
#[cfg(test)]
mod tests;
mod unit;

use std::collections::{BTreeMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use api_messages::admin::UnknownUnit;
use base::clock::cluster_now;
use base::config;
use base::metrics::Metrics;
use meter_protocols::cjt188::push::PushedFrame;
use meter_protocols::dialin::UnitDecoder;
use metering_model::meter::LineId;
use plant_state::UnixMillis;
pub(crate) use port::DialInPort;
pub use ports::DialInPorts;
pub use presence_reporter::PresenceReporter;
use tokio::net::TcpStream;
use tokio::sync::{Notify, watch};
pub(crate) use unit::AttachedUnit;
use unit::Unit;

/// The most units without a line that the status shows; the newest.
const UNKNOWN_SHOWN: usize = 20;
/// The most units without a line that are remembered; the oldest are forgotten.
const UNKNOWN_KEPT: usize = 1_000;

/// So many connections that replace one another, with less than this between them, are not the network's fault.
const CONTESTED_FROM: u64 = 5;
const CONTESTED_WITHIN_MS: u64 = 5 * 60_000;

/// The most pushed readings that wait to be stored.
const PUSHES_WAITING: usize = 65_536;

/// Current data that a unit has sent unasked.
#[derive(Debug)]
pub(crate) struct PushedReading {
    pub(crate) line: LineId,
    pub(crate) at: UnixMillis,
    pub(crate) pushed: PushedFrame,
}

type LinesByUnit = Arc<BTreeMap<String, LineId>>;

/// The units that are connected to this node; clones share them.
#[derive(Debug, Clone)]
pub struct ConnectedUnits {
    settings: Arc<config::Units>,
    metrics: Metrics,
    table: Arc<Mutex<UnitTable>>,
    /// Counts units that came or went.
    changes: watch::Sender<u64>,
    lines: watch::Sender<LinesByUnit>,
    /// This node takes units now.
    is_open: watch::Sender<bool>,
    pushed: Arc<Notify>,
}

#[derive(Debug, Default)]
struct UnitTable {
    units: BTreeMap<String, Arc<Unit>>,
    unknown: RecentUnits,
    /// Units that had two connections, one of which was closed.
    doubled: RecentUnits,
    /// Numbers the connections since the start of this node.
    last_connection: u64,
    connections_by_address: BTreeMap<IpAddr, usize>,
    pushes: Vec<PushedReading>,
}

impl ConnectedUnits {
    /// Takes no units until [`ConnectedUnits::set_open`].
    pub fn new(settings: config::Units, metrics: Metrics) -> Self {
        Self {
            settings: Arc::new(settings),
            metrics,
            table: Arc::default(),
            changes: watch::channel(0).0,
            lines: watch::channel(LinesByUnit::default()).0,
            is_open: watch::channel(false).0,
            pushed: Arc::default(),
        }
    }

    fn table(&self) -> MutexGuard<'_, UnitTable> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The unit as the channel of its line; `None`: it is not connected, or a line still uses this connection.
    pub(crate) fn attach(&self, id: &str) -> Option<AttachedUnit> {
        let unit = self.table().units.get(id).cloned()?;
        AttachedUnit::new(&unit, self.settings.pieces)
    }

    /// Keeps the pushed readings that end in these bytes of `unit`.
    fn look_for_pushes(&self, unit: &Unit, bytes: &[u8]) {
        let at = cluster_now();
        let frames = unit.pushes().received(bytes, at.0);
        for pushed in frames {
            let Some(line) = self.lines.borrow().get(&unit.id).copied() else { return };
            let mut table = self.table();
            if table.pushes.len() >= PUSHES_WAITING {
                return tracing::warn!(unit = %unit.id, "a pushed reading is lost: {PUSHES_WAITING} wait for the spool");
            }
            table.pushes.push(PushedReading { line, at, pushed });
            self.pushed.notify_one();
        }
    }

    /// Waits for pushed readings, and takes all that wait.
    pub(crate) async fn pushed_readings(&self) -> Vec<PushedReading> {
        self.pushed.notified().await;
        std::mem::take(&mut self.table().pushes)
    }

    /// Probes the connection of the unit `id`. Returns the number of its receptions, unless it is closed or overdue.
    fn probe(&self, id: &str) -> Option<u64> {
        let unit = self.table().units.get(id).cloned()?;
        unit.probe()
    }

    /// A unit has registered. An earlier connection of the same unit is closed: it has shown no sign of life.
    fn add(&self, id: &str, peer: SocketAddr, stream: TcpStream, decoder: UnitDecoder) -> Arc<Unit> {
        let mut table = self.table();
        table.last_connection += 1;
        let unit = Arc::new(Unit::new(id.to_owned(), table.last_connection, peer, stream, decoder));
        let earlier = table.units.insert(id.to_owned(), Arc::clone(&unit));
        drop(table);
        if let Some(earlier) = earlier {
            self.replace(&earlier);
        }
        self.metrics.unit_connected(true);
        self.count_change();
        unit
    }

    /// Closes a connection because its unit has another one.
    fn replace(&self, earlier: &Unit) {
        if earlier.closed.is_cancelled() {
            return;
        }
        earlier.closed.cancel();
        self.count_double(&earlier.id, earlier.peer);
    }

    /// Counts that the connection from `peer` is closed because the unit `id` has another one. Once in a while that is normal: the
    /// network had cut it off. Again and again it means that two devices have the same number.
    fn count_double(&self, id: &str, peer: SocketAddr) {
        let mut table = self.table();
        table.doubled.forget_before(cluster_now().0.saturating_sub(CONTESTED_WITHIN_MS));
        table.doubled.add(id, &peer.to_string(), UNKNOWN_KEPT);
        let contested = table.doubled.units.iter().filter(|unit| unit.calls >= CONTESTED_FROM);
        let contested = contested.take(UNKNOWN_SHOWN).cloned().collect();
        drop(table);
        self.metrics.unit_replaced(contested);
    }

    /// The connection of `unit` has ended.
    fn remove(&self, unit: &Arc<Unit>) {
        unit.close();
        let mut table = self.table();
        if table.units.get(&unit.id).is_some_and(|newest| newest.connection == unit.connection) {
            table.units.remove(&unit.id);
        }
        drop(table);
        self.metrics.unit_connected(false);
        self.count_change();
    }

    fn count_change(&self) {
        self.changes.send_modify(|changes| *changes = changes.wrapping_add(1));
    }

    fn changes(&self) -> watch::Receiver<u64> {
        self.changes.subscribe()
    }

    fn units(&self) -> Vec<Arc<Unit>> {
        self.table().units.values().cloned().collect()
    }

    /// Counts a connection from `address`; `None`: it has `most` already.
    fn count_connection(&self, address: IpAddr, most: usize) -> Option<CountedConnection> {
        let mut table = self.table();
        let count = table.connections_by_address.entry(address).or_default();
        if *count >= most {
            return None;
        }
        *count += 1;
        Some(CountedConnection { address, units: self.clone() })
    }

    fn lines(&self) -> watch::Receiver<LinesByUnit> {
        self.lines.subscribe()
    }

    pub(crate) fn set_lines(&self, lines: LinesByUnit) {
        self.table().unknown.forget(|unit| lines.contains_key(unit));
        self.lines.send_replace(lines);
        self.report_unknown();
    }

    /// A unit without a line has called.
    fn add_unknown(&self, unit: &str, peer: SocketAddr) {
        self.table().unknown.add(unit, &peer.to_string(), UNKNOWN_KEPT);
        self.report_unknown();
    }

    fn report_unknown(&self) {
        let (count, newest) = self.table().unknown.newest(UNKNOWN_SHOWN);
        self.metrics.units_unknown(count, newest);
    }

    fn is_open(&self) -> watch::Receiver<bool> {
        self.is_open.subscribe()
    }

    pub(crate) fn set_open(&self, open: bool) {
        self.is_open.send_if_modified(|was| std::mem::replace(was, open) != open);
    }
}

/// Counts for its address until it is dropped.
#[derive(Debug)]
struct CountedConnection {
    address: IpAddr,
    units: ConnectedUnits,
}

impl Drop for CountedConnection {
    fn drop(&mut self) {
        let mut table = self.units.table();
        match table.connections_by_address.get_mut(&self.address) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(table.connections_by_address.remove(&self.address)),
        }
    }
}

/// Units that called, the newest first, each with the number of its calls.
#[derive(Debug, Default)]
struct RecentUnits {
    units: VecDeque<UnknownUnit>,
}

impl RecentUnits {
    fn add(&mut self, unit: &str, peer: &str, keep: usize) {
        let earlier = self.units.iter().position(|known| known.unit == unit).and_then(|at| self.units.remove(at));
        let calls = earlier.map_or(0, |known| known.calls) + 1;
        self.units.push_front(UnknownUnit { unit: unit.to_owned(), peer: peer.to_owned(), at: cluster_now().0, calls });
        self.units.truncate(keep);
    }

    fn forget_before(&mut self, unix_ms: u64) {
        self.units.retain(|known| known.at >= unix_ms);
    }

    fn forget(&mut self, has_line: impl Fn(&str) -> bool) {
        self.units.retain(|known| !has_line(&known.unit));
    }

    /// How many there are, and the newest `shown`.
    fn newest(&self, shown: usize) -> (usize, Vec<UnknownUnit>) {
        (self.units.len(), self.units.iter().take(shown).cloned().collect())
    }
}
