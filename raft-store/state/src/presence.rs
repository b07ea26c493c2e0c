//! Which node each dial-in unit is connected to.
//!
//! ```text
//!                  ReportUnits{came}
//!   not connected -------------------> connected to a node     a newer report replaces an older one
//!         ^                                |
//!         +--------------------------------+  ReportUnits{gone} of the same connection; the node was started again;
//!                                             the node was removed; the line was, or got another endpoint
//! ```

use imbl::OrdMap;
use metering_model::meter::{LineId, NodeId};

use super::UnixMillis;
use super::registry::Registry;

/// The units that are connected.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Presence {
    /// By the unit's line.
    pub units: OrdMap<LineId, ConnectedUnit>,
}

/// A unit that is connected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ConnectedUnit {
    /// The node it called.
    pub node: NodeId,
    /// Which run of that node said so: a random number that each start of a node has anew.
    pub life: u64,
    /// Which connection of that run; later ones have greater numbers.
    pub connection: u64,
    /// Since when.
    pub since: UnixMillis,
}

/// What a node reports of its units since its last report.
#[derive(Debug, Clone, Copy)]
pub(super) struct UnitReport<'a> {
    pub(super) at: UnixMillis,
    pub(super) node: NodeId,
    pub(super) life: u64,
    pub(super) came: &'a [(LineId, u64)],
    pub(super) gone: &'a [(LineId, u64)],
}

impl Presence {
    /// Where the unit of `line` is.
    pub fn of(&self, line: LineId) -> Option<&ConnectedUnit> {
        self.units.get(&line)
    }

    /// Takes a report over. How many units it changed.
    pub(super) fn report(&mut self, report: UnitReport<'_>, registry: &Registry) -> u32 {
        let outdated = self.of_earlier_runs(report.node, report.life);
        for line in &outdated {
            self.units.remove(line);
        }
        let gone = report.gone.iter().filter(|(line, connection)| self.disconnect(report, *line, *connection)).count();
        let is_dial_in =
            |line: LineId| registry.lines.get(&line).is_some_and(|line| line.spec.endpoint.unit().is_some());
        let came = report.came.iter().filter(|(line, _)| is_dial_in(*line));
        let came = came.filter(|(line, connection)| self.connect(report, *line, *connection)).count();
        u32::try_from(outdated.len() + gone + came).unwrap_or(u32::MAX)
    }

    /// A node that was started again has none of the connections it had before.
    fn of_earlier_runs(&self, node: NodeId, life: u64) -> Vec<LineId> {
        let outdated = self.units.iter().filter(|(_, unit)| unit.node == node && unit.life != life);
        outdated.map(|(line, _)| *line).collect()
    }

    fn disconnect(&mut self, report: UnitReport<'_>, line: LineId, connection: u64) -> bool {
        let is_same =
            |unit: &ConnectedUnit| (unit.node, unit.life, unit.connection) == (report.node, report.life, connection);
        self.units.get(&line).is_some_and(is_same) && self.units.remove(&line).is_some()
    }

    fn connect(&mut self, report: UnitReport<'_>, line: LineId, connection: u64) -> bool {
        let is_newer = |unit: &ConnectedUnit| {
            (unit.node, unit.life) == (report.node, report.life) && unit.connection >= connection
        };
        if self.units.get(&line).is_some_and(is_newer) {
            return false;
        }
        let UnitReport { at: since, node, life, .. } = report;
        self.units.insert(line, ConnectedUnit { node, life, connection, since });
        true
    }

    pub(super) fn forget_node(&mut self, node: NodeId) {
        let elsewhere = self.units.iter().filter(|(_, present)| present.node != node);
        self.units = elsewhere.map(|(line, present)| (*line, *present)).collect();
    }

    pub(super) fn forget_line(&mut self, line: LineId) {
        self.units.remove(&line);
    }

    pub(super) fn check(&self, registry: &Registry, is_member: impl Fn(NodeId) -> bool) -> Result<(), String> {
        let is_dial_in = |line: &LineId| registry.lines.get(line).is_some_and(|l| l.spec.endpoint.unit().is_some());
        if let Some(line) = self.units.keys().find(|line| !is_dial_in(line)) {
            return Err(format!("a unit is connected for line {line}, which is no dial-in line"));
        }
        match self.units.iter().find(|(_, present)| !is_member(present.node)) {
            Some((line, p)) => Err(format!("the unit of line {line} is at node {}, which does not exist", p.node)),
            None => Ok(()),
        }
    }
}
