//! Whether a line has enough time to read its meters by their schedules. This is known before slots are missed.
//!
//! ```text
//!   read_times   speed of the line, how a meter is read, measured times    --> time of one read
//!   load         timetables of the meters --> spans with their reads       --> Load: the worst span
//!   LineLoads    all lines; after a change only the lines that it concerns
//! ```
//!
//! An overloaded line is reported, and read all the same.

mod load;
mod read_times;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use base::config;
use base::timetable::{Timetable, Timetables, replanned_lines};
use imbl::ordmap::DiffItem;
pub use load::{Load, SpanCache, load};
use metering_model::meter::LineId;
use plant_state::State;
use plant_state::registry::Line;
pub use read_times::{MeasuredReadTimes, ReadMethod};

/// Meters of one line with the same timetable and read method.
#[derive(Debug, Clone)]
pub struct MeterGroup {
    pub table: Arc<Timetable>,
    pub method: ReadMethod,
    pub meters: u32,
}

/// The parts of a line's time that are kept free, percent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shares {
    /// For repeats and silent meters.
    pub silent: u32,
    pub commands: u32,
}

impl From<&config::Polling> for Shares {
    fn from(settings: &config::Polling) -> Self {
        Self { silent: settings.silent_share_percent, commands: settings.command_share_percent }
    }
}

impl Shares {
    fn left(self, span: u64) -> u64 {
        let kept_free = u64::from(self.silent.saturating_add(self.commands)).min(99);
        (span / 100 * (100 - kept_free)).max(1)
    }
}

/// The loads of all lines. [`LineLoads::update`] works out only those that changed.
#[derive(Debug)]
pub struct LineLoads {
    shares: Shares,
    measured: MeasuredReadTimes,
    /// Of `measured`, as far as it is taken into account.
    measured_version: u64,
    state: State,
    timetables: Timetables,
    spans: SpanCache,
    loads: BTreeMap<LineId, Load>,
    /// The worst first.
    overloaded: Vec<LineId>,
}

impl LineLoads {
    pub fn new(shares: Shares, measured: MeasuredReadTimes) -> Self {
        Self {
            shares,
            measured,
            measured_version: 0,
            state: State::default(),
            timetables: Timetables::default(),
            spans: SpanCache::default(),
            loads: BTreeMap::new(),
            overloaded: Vec::new(),
        }
    }

    /// Sets the shares. If they differ, the next update works out all loads anew.
    pub fn set_shares(&mut self, shares: Shares) {
        if shares != self.shares {
            *self = Self::new(shares, self.measured.clone());
        }
    }

    pub fn update(&mut self, state: &State, now: u64) {
        let (mut changed, version) = self.measured.changed_since(self.measured_version);
        self.measured_version = version;
        changed.extend(self.changed(state));
        if changed.is_empty() {
            return;
        }
        for line in changed {
            match self.load_of(line, now) {
                Some(load) => drop(self.loads.insert(line, load)),
                None => drop(self.loads.remove(&line)),
            }
        }
        let mut overloaded: Vec<_> = self.loads.iter().filter(|(_, load)| load.is_overload()).collect();
        overloaded.sort_by_key(|(line, load)| (std::cmp::Reverse(load.permille), **line));
        self.overloaded = overloaded.into_iter().map(|(line, _)| *line).collect();
    }

    /// `None`: the line has nothing to read.
    pub fn of(&self, line: LineId) -> Option<&Load> {
        self.loads.get(&line)
    }

    /// Lines that cannot meet their schedules, by name: the worst first.
    pub fn overloaded(&self) -> impl ExactSizeIterator<Item = (&str, &Load)> {
        let named = |line: &LineId| {
            let name = self.state.registry.lines.get(line).map_or("", |line| line.spec.name.as_str());
            (name, self.loads.get(line))
        };
        let known: Vec<_> = self.overloaded.iter().map(named).filter_map(|(name, load)| Some((name, load?))).collect();
        known.into_iter()
    }

    /// The lines whose load may have changed.
    fn changed(&mut self, state: &State) -> BTreeSet<LineId> {
        let mut changed = replanned_lines(&self.state, state);
        for item in self.state.registry.lines.diff(&state.registry.lines) {
            changed.insert(match item {
                DiffItem::Add(line, _) | DiffItem::Remove(line, _) | DiffItem::Update { new: (line, _), .. } => *line,
            });
        }
        self.state = state.clone();
        changed
    }

    fn load_of(&mut self, line: LineId, now: u64) -> Option<Load> {
        let Line { spec, .. } =
            self.state.registry.lines.get(&line).filter(|line| line.spec.endpoint.listener().is_none())?;
        let mut groups: Vec<MeterGroup> = Vec::new();
        for meter in self.state.registry.meters_of(line).filter(|meter| meter.enabled) {
            let (table, method) = (self.timetables.of(&self.state, meter), ReadMethod::of(&meter.address));
            let same = |group: &&mut MeterGroup| group.method == method && Arc::ptr_eq(&group.table, &table);
            match groups.iter_mut().find(same) {
                Some(group) => group.meters += 1,
                None => groups.push(MeterGroup { table, method, meters: 1 }),
            }
        }
        let read_ms =
            |method: ReadMethod| self.measured.read_ms(line, method).unwrap_or_else(|| method.estimated_ms(spec));
        load(spec, &groups, read_ms, self.shares, &mut self.spans, now)
    }
}
