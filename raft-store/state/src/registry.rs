//! The lines and meters: what they are called, where they are, how they are reached, when they are read.
//!
//! Names are unique, an address stands once on its line, and an import is all or nothing: its faults name row and column.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

use imbl::OrdMap;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, LineId, MeterId};

use super::address_rules::{address_fault, endpoint_fault};
use super::by_meter::ByMeter;
pub use super::endpoint::Channels;
use super::endpoint::{self, Physical};
pub use super::endpoint::{Endpoint, Parity, StopBits};
use super::membership::Labels;
pub use super::meter_index::MeterIndex;
pub use super::meter_labels::MeterLabels;
pub use super::meter_places::MeterPlaces;
use super::plant::schedule::Schedule;
use super::{Refused, Reply};

pub use metering_model::labels::{BUILDING_LABELS, PLACES};

/// Meters by id. The indexes and the tasks of lines share each one.
pub type Meters = ByMeter<Arc<Meter>>;

/// The lines and meters.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Registry {
    /// Lines by id.
    pub lines: OrdMap<LineId, Line>,
    /// Meters by id.
    pub meters: Meters,
    /// Lines by name.
    pub line_names: OrdMap<String, LineId>,
    /// Meters by name and by address.
    pub index: MeterIndex,
    /// Which lines have which channel.
    pub channels: Channels,
    /// The next line id to give.
    pub next_line: u64,
    /// The next meter id to give.
    pub next_meter: u64,
}

/// A line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line {
    /// Its id.
    pub id: LineId,
    /// What was imported.
    pub spec: LineSpec,
}

/// A line as imported.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineSpec {
    /// The customer's name; unique.
    pub name: String,
    /// The channel.
    pub endpoint: Endpoint,
    /// bit/s.
    pub baud: u32,
    /// Of a serial port.
    pub parity: Parity,
    /// Of a serial port.
    pub stop_bits: StopBits,
    /// Added to the standard's answer time, ms.
    pub extra_answer_ms: u32,
    /// Repeats of an unanswered request, at most.
    pub repeats: u8,
    /// A node must carry these labels to hold the line.
    pub requires: Labels,
    /// Where it is, and whatever else people sort by; its meters have these labels, too.
    pub labels: Labels,
    /// For its meters that have no schedule of their own and no policy.
    pub schedule: Option<Schedule>,
}

/// A meter as imported; its line is named.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MeterSpec {
    /// The customer's name; unique.
    pub name: String,
    /// The line's name.
    pub line: String,
    /// Where on the line it is reached.
    pub address: Address,
    /// A profile by name; `None`: recognised by its answer.
    pub profile: Option<String>,
    /// When it is read.
    pub schedule: MeterSchedule,
    /// Whether it is read.
    pub enabled: bool,
    /// Where it is, and whatever else people sort by; they go before its line's.
    pub labels: Labels,
    /// The identity it has to give in its answers; `None`: any.
    pub identity: Option<String>,
}

/// A line that an import creates or changes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineUpdate {
    /// As the import found it; `None`: it did not exist.
    pub before: Option<LineSpec>,
    /// As it shall be.
    pub after: LineSpec,
}

/// A meter that an import creates or changes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MeterUpdate {
    /// As the import found it; `None`: it did not exist.
    pub before: Option<MeterSpec>,
    /// As it shall be.
    pub after: MeterSpec,
}

/// A meter.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Meter {
    /// Its id.
    pub id: MeterId,
    /// The customer's name; unique.
    pub name: String,
    /// Its line.
    pub line: LineId,
    /// Where on the line it is reached.
    pub address: Address,
    /// A profile by name; `None`: recognised by its answer.
    pub profile: Option<String>,
    /// When it is read.
    pub schedule: MeterSchedule,
    /// Whether it is read.
    pub enabled: bool,
    /// Where it is, and whatever else people sort by; they go before its line's.
    pub labels: MeterLabels,
    /// The identity it has to give in its answers; `None`: any.
    pub identity: Option<String>,
}

/// The schedule that a meter has of its own.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub enum MeterSchedule {
    /// None: it follows a policy, its line, or the default.
    #[default]
    Inherited,
    /// These rules.
    Rules(Schedule),
    /// A slot begins at every multiple of the interval since the Unix epoch, plus the offset.
    Interval {
        /// Seconds from slot to slot, at least 1.
        interval_s: u32,
        /// Seconds after the multiple, less than the interval.
        offset_s: u32,
    },
}

/// The name and the value of the label that tells a meter that is read by hand from one that is out of service.
pub const READ_BY_HAND: (&str, &str) = ("read", "by-hand");

/// A row of an import that cannot be applied.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RowFault {
    /// 1 is the first row.
    pub row: u32,
    /// The column at fault.
    pub column: String,
    /// A fragment naming the value and the remedy.
    pub message: Message,
}

impl RowFault {
    pub(super) fn new(row: usize, column: &str, message: Message) -> Self {
        Self { row: u32::try_from(row + 1).unwrap_or(u32::MAX), column: column.to_owned(), message }
    }
}

/// What an import did.
#[derive(Debug)]
pub(super) struct Imported<Id> {
    /// What each row named, in their order, and what it did to it.
    pub(super) rows: Vec<(Id, Change)>,
    /// Lines that have another channel now.
    pub(super) rechannelled: Vec<Id>,
}

/// What a row of an import did.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Change {
    Created,
    Updated,
    Unchanged,
}

impl<Id: Copy> Imported<Id> {
    const fn new() -> Self {
        Self { rows: Vec::new(), rechannelled: Vec::new() }
    }

    fn note(&mut self, id: Id, change: Change) {
        self.rows.push((id, change));
    }

    /// The things that are new.
    pub(super) fn created(&self) -> impl Iterator<Item = Id> + '_ {
        self.rows.iter().filter(|(_, change)| *change == Change::Created).map(|(id, _)| *id)
    }

    pub(super) fn reply(&self) -> Reply {
        let count = |wanted| self.rows.iter().filter(|(_, change)| *change == wanted).count();
        let [created, updated, unchanged] = [Change::Created, Change::Updated, Change::Unchanged]
            .map(|wanted| u32::try_from(count(wanted)).unwrap_or(u32::MAX));
        Reply::Imported { created, updated, unchanged }
    }
}

/// The first row of each name, and a fault for every row that repeats one.
fn refuse_repeated<'a>(names: impl Iterator<Item = &'a str>) -> Vec<RowFault> {
    let mut first = BTreeMap::new();
    let mut faults = Vec::new();
    for (row, name) in names.enumerate() {
        match first.get(name) {
            Some(earlier) => faults.push(RowFault::new(row, "name", coded!(row::NameTwice { name, row: earlier }))),
            None => drop(first.insert(name, row + 1)),
        }
    }
    faults
}

impl Registry {
    /// The line called `name`.
    pub fn line_named(&self, name: &str) -> Option<&Line> {
        self.lines.get(self.line_names.get(name)?)
    }

    /// The meter called `name`.
    pub fn meter_named(&self, name: &str) -> Option<&Meter> {
        self.index.named(name).map(Arc::as_ref)
    }

    /// All meters, by id.
    pub fn all_meters(&self) -> impl Iterator<Item = &Meter> {
        self.meters.values().map(Arc::as_ref)
    }

    /// The meter with this id.
    pub fn meter(&self, id: MeterId) -> Option<&Meter> {
        self.meters.get(&id).map(Arc::as_ref)
    }

    /// The meter that has `address` on `line`.
    pub fn meter_at(&self, line: LineId, address: Address) -> Option<&Meter> {
        self.index.at(line, address).map(Arc::as_ref)
    }

    /// The meters in the order of their names, beginning at `from`.
    pub fn meters_by_name<'a>(&'a self, from: Bound<&str>) -> impl Iterator<Item = &'a Meter> + use<'a> {
        self.index.by_name(from).map(Arc::as_ref)
    }

    /// The line called `name`, as an import would write it.
    pub fn line_spec(&self, name: &str) -> Option<&LineSpec> {
        self.line_named(name).map(|line| &line.spec)
    }

    /// The meter called `name`, as an import would write it.
    pub fn meter_spec(&self, name: &str) -> Option<MeterSpec> {
        let Meter { id: _, name, line, address, profile, schedule, enabled, labels, identity } =
            self.meter_named(name)?.clone();
        let line = self.lines.get(&line)?.spec.name.clone();
        Some(MeterSpec { name, line, address, profile, schedule, enabled, labels: (&labels).into(), identity })
    }

    /// The meters of `line`, by address.
    pub fn meters_of(&self, line: LineId) -> impl Iterator<Item = &Meter> {
        self.shared_meters_of(line).map(Arc::as_ref)
    }

    /// The same, for those who keep them.
    pub fn shared_meters_of(&self, line: LineId) -> impl Iterator<Item = &Arc<Meter>> {
        self.index.of_line(line)
    }

    /// The label `name` of a meter: its own, or its line's.
    pub fn label<'a>(&'a self, meter: &'a Meter, name: &str) -> Option<&'a str> {
        let own = meter.labels.get(name);
        own.or_else(|| self.lines.get(&meter.line)?.spec.labels.get(name).map(String::as_str))
    }

    /// Whether people read it. It is disabled, so that no slot is due, and has the label [`READ_BY_HAND`].
    pub fn is_read_by_hand(&self, meter: &Meter) -> bool {
        let (label, value) = READ_BY_HAND;
        !meter.enabled && self.label(meter, label) == Some(value)
    }

    /// The labels of a meter: its line's, then its own, which replace those of the same name.
    pub fn labels<'a>(&'a self, meter: &'a Meter) -> impl Iterator<Item = (&'a str, &'a str)> {
        let line = self.lines.get(&meter.line).map(|line| &line.spec.labels);
        line.into_iter().flatten().map(|(name, value)| (name.as_str(), value.as_str())).chain(meter.labels.iter())
    }

    pub(super) fn import_lines(&mut self, rows: &[LineSpec]) -> Result<Imported<LineId>, Vec<RowFault>> {
        let faults = self.line_faults(rows);
        if !faults.is_empty() {
            return Err(faults);
        }
        let mut done = Imported::new();
        for spec in rows {
            match self.line_names.get(&spec.name).copied() {
                None => done.note(self.create_line(spec), Change::Created),
                Some(id) if self.lines.get(&id).is_some_and(|line| line.spec == *spec) => {
                    done.note(id, Change::Unchanged);
                }
                Some(id) => {
                    done.rechannelled.extend(self.update_line(id, spec).then_some(id));
                    done.note(id, Change::Updated);
                }
            }
        }
        Ok(done)
    }

    fn line_faults(&self, rows: &[LineSpec]) -> Vec<RowFault> {
        let mut faults = refuse_repeated(rows.iter().map(|row| row.name.as_str()));
        let named: BTreeSet<&str> = rows.iter().map(|row| row.name.as_str()).collect();
        let mut earlier_rows: BTreeMap<Physical, Vec<&LineSpec>> = BTreeMap::new();
        for (row, spec) in rows.iter().enumerate() {
            let channel = Physical::from(&spec.endpoint);
            // A registered line that a row names is what that row says.
            let registered = self.lines_on(&channel).filter(|line| !named.contains(line.name.as_str()));
            let earlier = earlier_rows.entry(channel.clone()).or_default();
            let mut others = registered.chain(earlier.iter().copied());
            let is_shared = |other: &LineSpec| endpoint::is_shared(&spec.endpoint, &spec.requires, &other.requires);
            if let Some(other) = others.find(|other| other.name != spec.name && is_shared(other)) {
                let text = coded!(row::ChannelTaken { endpoint: spec.endpoint, line: other.name });
                faults.push(RowFault::new(row, "endpoint", text));
            }
            earlier.push(spec);
            faults.extend(self.source_fault(spec, rows).map(|text| RowFault::new(row, "endpoint", text)));
            let mut meters = self.line_named(&spec.name).into_iter().flat_map(|line| self.meters_of(line.id));
            if let Some(text) = meters.find_map(|meter| endpoint_fault(&spec.endpoint, &meter.name, meter.address)) {
                faults.push(RowFault::new(row, "endpoint", text));
            }
        }
        faults
    }

    /// The registered lines with this channel, by id.
    fn lines_on<'a>(&'a self, channel: &'a Physical) -> impl Iterator<Item = &'a LineSpec> {
        self.channels.lines_on(channel).filter_map(|line| self.lines.get(&line)).map(|line| &line.spec)
    }

    fn create_line(&mut self, spec: &LineSpec) -> LineId {
        self.next_line += 1;
        let id = LineId(self.next_line);
        self.line_names.insert(spec.name.clone(), id);
        self.channels.insert(&spec.endpoint, id);
        self.lines.insert(id, Line { id, spec: spec.clone() });
        id
    }

    /// Whether the line has another channel now.
    fn update_line(&mut self, id: LineId, spec: &LineSpec) -> bool {
        let before = self.lines.insert(id, Line { id, spec: spec.clone() });
        let Some(before) = before.filter(|line| line.spec.endpoint != spec.endpoint) else { return false };
        self.channels.remove(&before.spec.endpoint, id);
        self.channels.insert(&spec.endpoint, id);
        true
    }

    pub(super) fn import_meters(
        &mut self,
        rows: &[impl Borrow<MeterSpec>],
    ) -> Result<Imported<MeterId>, Vec<RowFault>> {
        let rows: Vec<&MeterSpec> = rows.iter().map(Borrow::borrow).collect();
        let mut faults = refuse_repeated(rows.iter().map(|row| row.name.as_str()));
        let mut next = self.clone();
        let mut done = Imported::new();
        next.vacate(&rows);
        for (row, spec) in rows.iter().enumerate() {
            if let Err((column, message)) = next.import_meter(spec, &mut done) {
                faults.push(RowFault::new(row, column, message));
            }
        }
        if !faults.is_empty() {
            faults.sort_by_key(|fault| fault.row);
            return Err(faults);
        }
        *self = next;
        Ok(done)
    }

    /// Frees the addresses of all meters that `rows` name, so that rows may exchange addresses.
    fn vacate(&mut self, rows: &[&MeterSpec]) {
        for spec in rows {
            if let Some(meter) = self.index.named(&spec.name).cloned() {
                self.index.free_address(&meter);
            }
        }
    }

    /// The error has the column at fault.
    fn import_meter(&mut self, spec: &MeterSpec, done: &mut Imported<MeterId>) -> Result<(), (&'static str, Message)> {
        if let MeterSchedule::Interval { interval_s, offset_s } = spec.schedule
            && offset_s >= interval_s
        {
            let text = coded!(row::OffsetNotLess { offset: offset_s, interval: interval_s });
            return Err(("schedule", text));
        }
        let line = self.line_named(&spec.line).ok_or_else(|| ("line", coded!(row::LineMissing { line: spec.line })))?;
        let at = |address| self.meter_at(line.id, address).map(|meter| meter.name.as_str());
        let others = self.meters_of(line.id).map(|meter| (meter.name.as_str(), meter.address));
        if let Some(text) = address_fault((&line.spec.name, &line.spec.endpoint), spec.address, at, others) {
            return Err(("address", text));
        }
        let line = line.id;
        let known = self.index.named(&spec.name).cloned();
        let id = known.as_ref().map_or(MeterId(self.next_meter + 1), |known| known.id);
        self.next_meter += u64::from(known.is_none());
        let meter = spec.clone().into_meter(id, line);
        let (meter, change) = match known {
            None => (Arc::new(meter), Change::Created),
            Some(before) if *before == meter => (before, Change::Unchanged),
            Some(_) => (Arc::new(meter), Change::Updated),
        };
        done.note(id, change);
        self.put_meter(meter);
        Ok(())
    }

    /// Checks nothing, and leaves the address that the meter had before in the index.
    pub fn put_meter(&mut self, meter: Arc<Meter>) {
        self.index.insert(&meter);
        self.meters.insert(meter.id, meter);
    }

    /// Changes a meter, if it exists. Checks nothing.
    pub fn change_meter(&mut self, id: MeterId, change: impl FnOnce(&mut Meter)) {
        let Some(mut meter) = self.meters.get(&id).cloned() else { return };
        self.index.remove(&meter);
        change(Arc::make_mut(&mut meter));
        self.put_meter(meter);
    }

    pub(super) fn remove_line(&mut self, id: LineId) -> Result<(), Refused> {
        let count = self.meters_of(id).count();
        let name = self.lines.get(&id).map(|line| line.spec.name.clone()).unwrap_or_default();
        self.refuse_while_delivered_to(&name)?;
        if count > 0 {
            return Err(Refused::Conflict(coded!(error::LineHasMeters {
                line: name,
                meters: count,
                remedy: "remove or move them first"
            })));
        }
        if let Some(line) = self.lines.remove(&id) {
            self.channels.remove(&line.spec.endpoint, id);
        }
        self.line_names.remove(&name);
        Ok(())
    }

    /// Checks nothing.
    pub fn remove_meter(&mut self, id: MeterId) {
        if let Some(meter) = self.meters.remove(&id) {
            self.index.remove(&meter);
        }
    }

    /// Changes where a meter is reached. One that is reached by the address its maker gave it stays there, and so does one whose new
    /// address another meter got meanwhile.
    pub(super) fn set_address(&mut self, id: MeterId, address: Address) {
        let Some(meter) = self.meters.get(&id) else { return };
        let is_same_kind = std::mem::discriminant(&meter.address) == std::mem::discriminant(&address);
        if is_same_kind && self.meter_at(meter.line, address).is_none() {
            self.change_meter(id, |meter| meter.address = address);
        }
    }

    pub(super) fn set_meter_enabled(&mut self, name: &str, enabled: bool) -> Result<MeterId, Refused> {
        let id = self.meter_named(name).ok_or_else(|| Refused::missing("meter", name))?.id;
        self.change_meter(id, |meter| meter.enabled = enabled);
        Ok(id)
    }

    fn is_indexed(&self, meter: &Meter) -> bool {
        self.meter_named(&meter.name) == Some(meter) && self.meter_at(meter.line, meter.address) == Some(meter)
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let (names, addresses) = self.index.sizes();
        if self.line_names.len() != self.lines.len() || names != self.meters.len() {
            return Err("names and things differ in number".to_owned());
        }
        if addresses != self.meters.len() {
            return Err(format!("{addresses} addresses for {} meters", self.meters.len()));
        }
        if let Some(line) = self.lines.values().find(|line| self.line_names.get(&line.spec.name) != Some(&line.id)) {
            return Err(format!("line {} is not found by its name {}", line.id, line.spec.name));
        }
        if self.channels != Channels::of(self.lines.values().map(|line| (&line.spec.endpoint, line.id))) {
            return Err("the index of channels is not that of the lines".to_owned());
        }
        if let Some(meter) = self.meters.values().find(|meter| !self.is_indexed(meter)) {
            return Err(format!("meter {} is not found by its name {} or address", meter.id, meter.name));
        }
        match self.meters.values().find(|m| !self.lines.contains_key(&m.line)) {
            Some(meter) => Err(format!("meter {} is on line {}, which does not exist", meter.id, meter.line)),
            None => Ok(()),
        }
    }
}

impl Meter {
    /// Whether it is read through an optical head.
    pub fn is_behind_head(&self) -> bool {
        self.address.dialect().is_optical() || self.profile.as_deref() == Some(meter_protocols::profile::MBUS_OPTICAL)
    }
}

impl MeterSpec {
    pub(super) fn into_meter(self, id: MeterId, line: LineId) -> Meter {
        let Self { name, line: _, address, profile, schedule, enabled, labels, identity } = self;
        Meter { id, name, line, address, profile, schedule, enabled, labels: (&labels).into(), identity }
    }
}
