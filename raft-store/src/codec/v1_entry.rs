//! Version 1 of entries, replies and what they are made of. Frozen: variants may be appended, nothing else changes.

use bincode::{Decode, Encode};

use super::layout::{HasLayout, List, layout_enum, layout_struct};
use super::v1_plant::{Calendar, Policy};
use super::v3_access::{AccessChange, Act, RecordedAct};
use super::v4_alarms::AlarmChange;
use super::v5_fleet::FleetChange;
use super::v6_database::DatabaseChange;
use super::v6_recovery::RecoveryChange;
use super::v6_servers::ServerChange;
use super::v8_valve_rules::Demands;
use super::v9_inventory::InventoryChange;
use super::v9_radio::RadioChange;
use super::v11_outlets::OutletChange;
use super::v12_alarm_rules::AlarmRule;
use super::v13_edits::{Expected, Rename};
use super::v13_profiles::ProfileChange;
use super::v13_recovery_key::RecoveryKeyChange;
use super::v13_settings::SettingsChange;
use super::{CodecError, Kind, from_bytes};
use plant_state::plant::Selector;
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Parity, StopBits};
use plant_state::{self as state, assignment, batch, command, membership, registry};

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Entry = state::Entry {
    CreateCluster { at: u64, cluster_id: String, cluster_name: String, first: NewNode },
    AddNode { at: u64, newcomer: NewNode, key: String },
    SetNodeAddress { node: u64, address: String },
    SetDraining { node: u64, draining: bool },
    RemoveNode { node: u64 },
    ImportLines { at: u64, lines: List<LineSpec> },
    ImportMeters { at: u64, meters: List<MeterSpec> },
    RemoveLine { name: String },
    RemoveMeter { at: u64, name: String },
    SetMeterEnabled { at: u64, name: String, enabled: bool },
    SetCalendar { at: u64, calendar: Calendar },
    SetPolicy { at: u64, policy: Policy },
    RemovePolicy { at: u64, name: String },
    ForgetEndedDuties { upto: u64 },
    AssignLines { at: u64, term: u64, moves: List<Move>, cause: String },
    RevokeLines { at: u64, lines: List<Revocation>, cause: String },
    ReleaseLines { at: u64, node: u64, lines: List<(u64, u64)> },
    ReportUnits { at: u64, node: u64, life: u64, came: List<(u64, u64)>, gone: List<(u64, u64)> },
    SubmitCommand { at: u64, request: Request },
    StartCommand { at: u64, command: u64, node: u64, epoch: u64 },
    FinishCommand { at: u64, command: u64, epoch: u64, outcome: Outcome },
    CancelCommand { at: u64, command: u64 },
    ExpireCommands { at: u64 },
    ForgetCommands { at: u64, commands: List<u64> },
    UpdateLines { at: u64, lines: List<LineUpdate> },
    UpdateMeters { at: u64, meters: List<MeterUpdate> },
    SubmitBatch { at: u64, batch: NewBatch },
    PauseBatch { at: u64, batch: u64, paused: bool },
    CancelBatch { at: u64, batch: u64 },
    ChangeAccess { at: u64, change: AccessChange },
    AdmitNode { at: u64, newcomer: NewNode, key: String, token: u64 },
    Recorded { at: u64, act: Act, entry: WithinEntry },
    SubmitPausedBatch { at: u64, batch: NewBatch },
    RecordActs { acts: List<RecordedAct> },
    ForgetActs { upto: u64 },
    ChangeAlarms { at: u64, term: Option<u64>, changes: List<AlarmChange> },
    ChangeFleet { at: u64, term: Option<u64>, changes: List<FleetChange> },
    RaiseLevel { level: u32, nodes: List<u64> },
    ChangeRecovery { at: u64, term: u64, change: RecoveryChange },
    AdoptLines { at: u64, lines: List<(u64, LineSpec)> },
    AdoptMeters { at: u64, meters: List<(u64, MeterSpec)> },
    ChangeDatabase { at: u64, term: Option<u64>, change: DatabaseChange },
    ChangeServers { at: u64, term: Option<u64>, change: ServerChange },
    SetValveRules { node: Option<u64>, demands: Demands },
    ChangeInventory { term: Option<u64>, change: InventoryChange },
    ChangeRadio { change: RadioChange },
    ChangeOutlet { name: String, change: OutletChange },
    SetAlarmRule { name: String, rule: Option<AlarmRule> },
    ExpirePaused { at: u64, asked_before: u64 },
    ChooseCalendar { at: u64, calendar: Calendar },
    ChangeRecoveryKey { change: RecoveryKeyChange },
    IfUnchanged { expected: Expected, entry: WithinEntry },
    RenamePlace { at: u64, rename: Rename, selectors: List<(String, String)>, journal: Option<InventoryChange> },
    ChangeProfiles { at: u64, change: ProfileChange },
    ChangeSettings { change: SettingsChange },
});

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Reply = state::Reply {
    Done,
    NodeAdded(node: u64),
    Imported { created: u32, updated: u32, unchanged: u32 },
    Rows(faults: List<RowFault>),
    Queued(command: u64),
    Applied(count: u32),
    Refused(why: Refused),
});

layout_struct!(RowFault = registry::RowFault { row: u32, column: String, message: String });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Refused = state::Refused {
    Missing { thing: String, value: String },
    Conflict(text: String),
    Stale(text: String),
});

layout_struct!(NewNode = membership::NewNode { name: String, address: String, labels: List<(String, String)> });

#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct LineSpec {
    name: String,
    endpoint: Endpoint,
    baud: u32,
    character: Character,
    extra_answer_ms: u32,
    repeats: u8,
    requires: List<(String, String)>,
    labels: List<(String, String)>,
    schedule: Option<String>,
}

impl HasLayout for registry::LineSpec {
    type Layout = LineSpec;

    fn to_layout(&self) -> LineSpec {
        let Self { name, endpoint, baud, parity, stop_bits, extra_answer_ms, repeats, requires, labels, schedule } =
            self;
        LineSpec {
            name: name.clone(),
            endpoint: endpoint.to_layout(),
            baud: *baud,
            character: Character::of(*parity, *stop_bits),
            extra_answer_ms: *extra_answer_ms,
            repeats: *repeats,
            requires: requires.to_layout(),
            labels: labels.to_layout(),
            schedule: schedule.to_layout(),
        }
    }

    fn from_layout(line: LineSpec) -> Result<Self, CodecError> {
        let (parity, stop_bits) = line.character.parts();
        Ok(Self {
            name: line.name,
            endpoint: HasLayout::from_layout(line.endpoint)?,
            baud: line.baud,
            parity,
            stop_bits,
            extra_answer_ms: line.extra_answer_ms,
            repeats: line.repeats,
            requires: HasLayout::from_layout(line.requires)?,
            labels: HasLayout::from_layout(line.labels)?,
            schedule: HasLayout::from_layout(line.schedule)?,
        })
    }
}

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Endpoint = registry::Endpoint {
    Tcp { host: String, port: u16 },
    Serial { path: String },
    ModbusTcp { host: String, port: u16 },
    DialIn { unit: String },
    Rfc2217 { host: String, port: u16 },
    Udp { host: String, port: u16 },
    Listener(text: String),
});

/// Parity and stop bits in one number, so that a line with one stop bit has the bytes that every release reads.
#[derive(Debug, Clone, Copy, PartialEq, Encode, Decode)]
enum Character {
    None1,
    Even1,
    Odd1,
    None2,
    Even2,
    Odd2,
}

impl Character {
    const fn of(parity: Parity, stop_bits: StopBits) -> Self {
        match (parity, stop_bits) {
            (Parity::None, StopBits::One) => Self::None1,
            (Parity::Even, StopBits::One) => Self::Even1,
            (Parity::Odd, StopBits::One) => Self::Odd1,
            (Parity::None, StopBits::Two) => Self::None2,
            (Parity::Even, StopBits::Two) => Self::Even2,
            (Parity::Odd, StopBits::Two) => Self::Odd2,
        }
    }

    const fn parts(self) -> (Parity, StopBits) {
        match self {
            Self::None1 => (Parity::None, StopBits::One),
            Self::Even1 => (Parity::Even, StopBits::One),
            Self::Odd1 => (Parity::Odd, StopBits::One),
            Self::None2 => (Parity::None, StopBits::Two),
            Self::Even2 => (Parity::Even, StopBits::Two),
            Self::Odd2 => (Parity::Odd, StopBits::Two),
        }
    }
}

layout_struct!(MeterSpec = registry::MeterSpec {
    name: String,
    line: String,
    address: Address,
    profile: Option<String>,
    schedule: MeterSchedule,
    enabled: bool,
    labels: List<(String, String)>,
    identity: Option<String>,
});

layout_struct!(LineUpdate = registry::LineUpdate { before: Option<LineSpec>, after: LineSpec });

layout_struct!(MeterUpdate = registry::MeterUpdate { before: Option<MeterSpec>, after: MeterSpec });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Address = metering_model::meter::Address {
    MbusPrimary(address: u8),
    MbusSecondary { id: u32, manufacturer: u16, version: u8, medium: u8 },
    Cjt188(digits: [u8; 7]),
    ModbusUnit(unit: u8),
    MbusEnhanced { id: u32, manufacturer: u16, version: u8, medium: u8, fabrication: u32 },
    DevEui(eui: [u8; 8]),
    Kmp(serial_number: u32),
    En61107(serial_number: u32),
});

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] MeterSchedule = registry::MeterSchedule {
    Inherited,
    Rules(schedule: String),
    Interval { interval_s: u32, offset_s: u32 },
});

// Schedules and selectors are stored as their words: whatever was ever written is read for ever.
macro_rules! words {
    ($($type:ty, $name:literal);+) => {$(
        impl HasLayout for $type {
            type Layout = String;
            fn to_layout(&self) -> String { self.to_string() }
            fn from_layout(layout: String) -> Result<Self, CodecError> {
                layout.parse().map_err(|error| CodecError::impossible($name, error))
            }
        }
    )+};
}
words!(Schedule, "schedule"; Selector, "selector");

layout_struct!(Move = assignment::Move { line: u64, from: u64, to: u64 });

layout_struct!(Revocation = assignment::Revocation { line: u64, epoch: u64, to: Option<u64> });

layout_struct!(Request = command::Request { meter: u64, action: Action, deadline: u64, key: String });

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Action = metering_model::meter::Action {
    ReadNow,
    ValveOpen,
    ValveClose,
    ValvePercent(percent: u8),
    SetClock,
    SetAddress(address: Address),
    ApplicationReset,
    Raw(bytes: List<u8>),
});

layout_struct!(NewBatch = batch::NewBatch {
    meters: List<u64>,
    action: Action,
    deadline: u64,
    key: String,
    asked_by: String,
    selector: String,
    interval_ms: u32,
});

layout_enum!(#[derive(Debug, Clone, PartialEq, Encode, Decode)] Outcome = command::Outcome {
    Verified(seen: String),
    Acknowledged,
    Refused { code: u16, text: String },
    Failed(why: String),
    Expired,
    Cancelled,
    Unknown(why: String),
    Answered(bytes: String),
    Replaced(newer: u64),
});

/// An entry within an entry, as its own bytes. Only a conditional one has a further one, so no decoder goes deeper and deeper.
#[derive(Debug, Clone, PartialEq, Encode, Decode)]
pub(super) struct WithinEntry(List<u8>);

impl WithinEntry {
    fn has_entry(&self) -> Result<bool, CodecError> {
        Ok(matches!(from_bytes(Kind::Entry, &self.0.0)?, Entry::Recorded { .. } | Entry::IfUnchanged { .. }))
    }
}

impl HasLayout for Box<state::Entry> {
    type Layout = WithinEntry;

    fn to_layout(&self) -> WithinEntry {
        let layout = HasLayout::to_layout(&**self);
        let bytes = bincode::encode_to_vec(layout, bincode::config::standard());
        WithinEntry(List(bytes.expect("numbers, texts and lists in memory can be encoded")))
    }

    fn from_layout(layout: WithinEntry) -> Result<Self, CodecError> {
        match from_bytes::<Entry>(Kind::Entry, &layout.0.0)? {
            Entry::Recorded { .. } => Err(CodecError::impossible("entry", "recorded twice")),
            Entry::IfUnchanged { entry, .. } if entry.has_entry()? => {
                Err(CodecError::impossible("entry", "an entry within a conditional one"))
            }
            entry => Ok(Self::new(HasLayout::from_layout(entry)?)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_that_are_no_schedule_or_selector_are_named() {
        let schedule = <Schedule as HasLayout>::from_layout("Every 15m".to_owned()).expect_err("refused").to_string();
        assert!(schedule.contains("Every 15m"), "{schedule}");
        let selector = <Selector as HasLayout>::from_layout("station".to_owned()).expect_err("refused").to_string();
        assert!(selector.contains("\"station\""), "{selector}");
    }
}
