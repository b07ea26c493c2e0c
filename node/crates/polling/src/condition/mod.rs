//! How the lines of this node are, and which of their meters are silent.
//!
//! ```text
//!   task of a line --Reporter--> Conditions --> heartbeats and metrics (counts), other nodes (ConditionsService)
//! ```

mod bus_time;
mod line;
#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::Bound;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use api_messages::admin::line_condition::State;
use api_messages::admin::{LineCondition, MeterCounts};
use api_messages::peer::{
    BusTimesReply, BusTimesRequest, ConditionsReply, ConditionsRequest, HeldLine, SilentMeter as SilentMeterMessage,
    conditions_server,
};
use base::clock::cluster_now;
use base::metrics::Metrics;
pub use line::{Condition, SilentMeter};
use line::{LineState, MeterTotals, SlotsToday};
use meter_protocols::MissReason;
use meter_protocols::heard::Refusal;
use metering_model::meter::{LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::registry::Meter;
use tonic::{Request, Response, Status};

/// The conditions of this node's lines; clones share them.
#[derive(Debug, Clone)]
pub struct Conditions {
    table: Arc<Mutex<ConditionTable>>,
    metrics: Metrics,
}

#[derive(Debug)]
struct ConditionTable {
    lines: BTreeMap<LineId, LineState>,
    /// Lines that are down or have silent meters: the latest trouble first.
    troubled: BTreeSet<(Reverse<u64>, LineId)>,
    totals: MeterTotals,
    today: SlotsToday,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineReport {
    pub line: LineId,
    pub condition: Condition,
    pub silent: Vec<SilentMeter>,
}

impl Conditions {
    pub fn new(metrics: Metrics) -> Self {
        let (totals, today) = (MeterTotals::default(), SlotsToday::new(cluster_now().0));
        let table = ConditionTable { lines: BTreeMap::new(), troubled: BTreeSet::new(), totals, today };
        Self { table: Arc::new(Mutex::new(table)), metrics }
    }

    fn table(&self) -> MutexGuard<'_, ConditionTable> {
        self.table.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The plant's time zone: its days begin at midnight there.
    pub fn set_zone(&self, zone: &str) {
        self.table().today.set_zone(zone, cluster_now().0);
    }

    /// This node serves `line` until the reporter is dropped.
    pub fn add(&self, line: LineId) -> Reporter {
        self.change(line, |state, now| *state = LineState::new(now));
        Reporter { line, conditions: self.clone(), is_up: false, is_without_lease: false, shortcoming: None }
    }

    /// Changes the state of one line, and the totals by the difference: the cost does not grow with the number of
    /// lines.
    fn change(&self, line: LineId, act: impl FnOnce(&mut LineState, u64)) {
        let (mut table, now) = (self.table(), cluster_now().0);
        let ConditionTable { lines, troubled, totals, .. } = &mut *table;
        let state = lines.entry(line).or_insert_with(|| LineState::new(now));
        let (before, since) = (state.totals(), state.trouble_since());
        act(state, now);
        totals.replace(before, state.totals());
        let after = state.update_trouble(now);
        if since != after {
            troubled.extend(after.map(|since| (Reverse(since), line)));
            since.map(|since| troubled.remove(&(Reverse(since), line)));
        }
        self.metrics.set_meters(table.counts());
    }

    fn remove(&self, line: LineId) {
        let mut table = self.table();
        if let Some(state) = table.lines.remove(&line) {
            table.totals.replace(state.totals(), MeterTotals::default());
            state.trouble_since().map(|since| table.troubled.remove(&(Reverse(since), line)));
        }
        self.metrics.set_meters(table.counts());
    }

    fn slot_ended(&self, read: bool) {
        self.table().today.slot_ended(cluster_now().0, read);
    }

    /// Those of `lines` that this node serves.
    fn reports(&self, lines: impl Iterator<Item = LineId>) -> Vec<LineReport> {
        let table = self.table();
        lines.filter_map(|line| table.report(line)).collect()
    }

    /// Lines that are down or have silent meters, at most so many: the latest trouble first. Then how many lines were
    /// left out, and how many silent meters with them.
    fn troubled(&self, most: usize) -> (Vec<LineReport>, usize, u64) {
        let table = self.table();
        let reports: Vec<_> = table.troubled.iter().take(most).filter_map(|(_, line)| table.report(*line)).collect();
        let shown: u64 = reports.iter().map(|report| u64::from(report.condition.silent)).sum();
        (reports, table.troubled.len().saturating_sub(most), table.totals.silent.saturating_sub(shown))
    }

    /// Lines after this one that are down or have silent meters, in the order of their ids: as many as have `room` silent
    /// meters together, but one at least, and `most` at most. Then whether there are more.
    fn troubled_after(&self, line: LineId, most: usize, mut room: usize) -> (Vec<LineReport>, bool) {
        let table = self.table();
        let after = table.lines.range((Bound::Excluded(line), Bound::Unbounded));
        let mut troubled = after.filter(|(_, state)| state.trouble_since().is_some()).peekable();
        let mut reports = Vec::new();
        while reports.len() < most
            && let Some(report) = troubled.peek().and_then(|(line, _)| table.report(**line))
            && (reports.is_empty() || report.silent.len() <= room)
        {
            room = room.saturating_sub(report.silent.len());
            reports.push(report);
            troubled.next();
        }
        (reports, troubled.peek().is_some())
    }

    /// How many lines this node serves.
    pub fn lines(&self) -> usize {
        self.table().lines.len()
    }

    /// How many of them are down, by code.
    pub fn down_by_reason(&self) -> BTreeMap<&'static str, u64> {
        let (table, mut counts) = (self.table(), BTreeMap::new());
        for line in table.troubled.iter().filter_map(|(_, line)| table.lines.get(line)) {
            line.condition().down.into_iter().for_each(|down| *counts.entry(down.code).or_default() += 1);
        }
        counts
    }
}

impl ConditionTable {
    fn report(&self, line: LineId) -> Option<LineReport> {
        let state = self.lines.get(&line)?;
        Some(LineReport { line, condition: state.condition(), silent: state.silent().collect() })
    }

    fn counts(&self) -> MeterCounts {
        let MeterTotals { known, unread, silent } = self.totals;
        let SlotsToday { slots, read, since, .. } = self.today;
        MeterCounts { known, read: known - unread, silent, today_slots: slots, today_read: read, today_since: since }
    }
}

/// With this the task of a line reports how the line is.
#[derive(Debug)]
pub struct Reporter {
    line: LineId,
    conditions: Conditions,
    /// What was reported last.
    is_up: bool,
    is_without_lease: bool,
    shortcoming: Option<Refusal>,
}

impl Reporter {
    pub fn set_meters<'m>(&self, meters: impl Iterator<Item = &'m Meter>) {
        let enabled = meters.filter(|meter| meter.enabled).map(|meter| meter.id);
        self.conditions.change(self.line, |line, _| line.set_meters(enabled));
    }

    /// The channel of the line is open.
    pub fn up(&mut self) {
        if !std::mem::replace(&mut self.is_up, true) {
            self.conditions.change(self.line, LineState::up);
        }
    }

    /// The line cannot be used. `code`: see docs/reference/codes.md.
    pub fn down(&mut self, code: &'static str, why: &str) {
        self.is_up = false;
        self.conditions.change(self.line, |line, now| line.down(code, why, now));
    }

    /// What the line's receiver has refused of its set-up, although it works.
    pub fn set_shortcoming(&mut self, shortcoming: Option<Refusal>) {
        if self.shortcoming != shortcoming {
            self.conditions
                .change(self.line, |line, _| line.shortcoming = shortcoming.as_ref().map(Refusal::to_string));
            self.shortcoming = shortcoming;
        }
    }

    pub fn lease_lost(&mut self) {
        if !std::mem::replace(&mut self.is_without_lease, true) {
            self.down("no-lease", "this node has no lease");
        }
    }

    /// The node has a lease.
    pub fn lease_kept(&mut self) {
        if std::mem::take(&mut self.is_without_lease) {
            self.up();
        }
    }

    /// A poll has kept the bus busy for so long. `attempt`: 1 is the first of its slot.
    pub fn polled(&self, spent: Duration, attempt: u32) {
        if let Some(line) = self.conditions.table().lines.get_mut(&self.line) {
            line.bus_time.add(spent, attempt == 1, line.meters());
        }
    }

    pub fn read(&self, meter: MeterId) {
        self.conditions.slot_ended(true);
        self.conditions.metrics.slot_read();
        self.conditions.change(self.line, |line, now| line.read(meter, now));
    }

    /// `reason`: as in the table `missed`.
    pub fn missed(&self, meter: MeterId, slot: UnixMillis, reason: MissReason) {
        if reason == MissReason::Disabled {
            return;
        }
        self.conditions.slot_ended(false);
        self.conditions.metrics.slot_missed(reason);
        self.conditions.change(self.line, |line, _| line.missed(meter, slot.0, reason));
    }
}

impl Drop for Reporter {
    fn drop(&mut self) {
        self.conditions.remove(self.line);
    }
}

/// ENXIO, ENODEV.
const NO_DEVICE: [i32; 2] = [6, 19];

/// Why a channel cannot be opened, as a code.
pub fn channel_code(error: &io::Error) -> &'static str {
    use io::ErrorKind as Kind;
    match error.kind() {
        _ if error.raw_os_error().is_some_and(|number| NO_DEVICE.contains(&number)) => "no-such-device",
        Kind::ConnectionRefused => "connection-refused",
        Kind::NotFound => "no-such-device",
        Kind::PermissionDenied => "permission-denied",
        Kind::ResourceBusy => "device-busy",
        Kind::TimedOut | Kind::HostUnreachable | Kind::NetworkUnreachable => "unreachable",
        Kind::NotConnected => "unit-not-connected",
        _ => "channel-failed",
    }
}

/// Tells other nodes, over gRPC.
#[derive(Debug, Clone)]
pub struct ConditionsService {
    conditions: Conditions,
}

impl ConditionsService {
    pub const fn new(conditions: Conditions) -> Self {
        Self { conditions }
    }
}

impl conditions_server::Conditions for ConditionsService {
    async fn bus_times(&self, _: Request<BusTimesRequest>) -> Result<Response<BusTimesReply>, Status> {
        let mut reply = BusTimesReply::default();
        for (line, state) in &self.conditions.table().lines {
            reply.slot_us.extend(state.bus_time.slot_us(state.meters()).map(|us| (line.0, us)));
            reply.provisional.extend(state.bus_time.is_provisional(state.meters()).then_some(line.0));
        }
        Ok(Response::new(reply))
    }

    async fn tell(&self, request: Request<ConditionsRequest>) -> Result<Response<ConditionsReply>, Status> {
        let ConditionsRequest { lines, most_lines, most_meters, after_line, without_meters } = request.into_inner();
        let most = most_lines as usize;
        if let Some(line) = after_line {
            let (reports, is_more) = self.conditions.troubled_after(LineId(line), most, most_meters as usize);
            let lines = reports
                .into_iter()
                .map(|report| held_line(report, true, &mut if without_meters { 0 } else { usize::MAX }))
                .collect();
            return Ok(Response::new(ConditionsReply { lines, silent_left: 0, lines_left: is_more.into() }));
        }
        let (reports, lines_left, silent_left) = if lines.is_empty() {
            self.conditions.troubled(most)
        } else {
            (self.conditions.reports(lines.into_iter().take(most).map(LineId)), 0, 0)
        };
        let mut room = most_meters as usize;
        let lines = reports.into_iter().map(|report| held_line(report, false, &mut room)).collect();
        Ok(Response::new(ConditionsReply { lines, silent_left, lines_left: lines_left as u64 }))
    }
}

/// The silent meters of a line that is down are mostly only counted: the line itself is the cause. The reason of a single one decides
/// the advice.
fn held_line(report: LineReport, all_meters: bool, room: &mut usize) -> HeldLine {
    let LineReport { line, condition, silent } = report;
    let silent_since = silent.iter().map(|silent| silent.since).min().unwrap_or(0);
    let mut meters = Vec::new();
    if (all_meters || condition.down.is_none() || silent.len() == 1) && silent.len() <= *room {
        *room -= silent.len();
        meters = silent.into_iter().map(silent_meter).collect();
    }
    HeldLine { line: line.0, condition: Some(message(condition)), silent_since, meters }
}

fn silent_meter(SilentMeter { meter, reason, since }: SilentMeter) -> SilentMeterMessage {
    SilentMeterMessage { meter: meter.0, reason: reason.name().to_owned(), since }
}

fn message(condition: Condition) -> LineCondition {
    let Condition { down, shortcoming, since, answered, known, silent } = condition;
    let (answered_at, answered_by) = answered.map_or((0, 0), |(at, meter)| (at, meter.0));
    let (state, code, why) = match down {
        Some(down) => (State::Down, down.code.to_owned(), down.why),
        None => (State::Up, String::new(), shortcoming.unwrap_or_default()),
    };
    let answered_by_name = String::new();
    LineCondition { state: state.into(), code, why, since, answered_at, answered_by, answered_by_name, known, silent }
}
