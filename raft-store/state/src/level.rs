//! The feature level: the newest formats that every node of the cluster reads. Entries, snapshots and migrations of a higher level
//! are not written, so nodes of two releases can run side by side. The level never falls.

use std::fmt;

use message_codes::coded;
use metering_model::meter::{Action, Address, NodeId};

use super::access::{AccessChange, Role};
use super::alarms::AlarmChange;
use super::command::Outcome;
use super::record::{RecordedAct, drop_code};
use super::registry::{Endpoint, LineSpec, MeterSpec, RowFault, StopBits};
use super::{Entry, Refused, Reply, State};

/// A set of durable and wire formats. Each level includes those below it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct FeatureLevel(pub u32);

impl FeatureLevel {
    /// State version 5. Nodes of this level do not report one.
    pub const LOWEST: Self = Self(2);
    /// State version 6: recovery, database checkpoints, ids of cloud servers.
    pub const V3: Self = Self(3);
    /// State version 7: `rfc2217://` and `udp://` lines, reserved and wildcard meter addresses, OpenID identities.
    pub const V4: Self = Self(4);
    /// State version 8: the rules for closing valves.
    pub const V5: Self = Self(5);
    /// State version 9: the inventory, codes in the audit log, lines with two stop bits, meters that push, and the role clerk.
    pub const V6: Self = Self(6);
    /// State versions 10 and 11: optical heads, further options of lines that listen, what is in doubt after a restore, and outlets.
    pub const V7: Self = Self(7);
    /// State version 12: alarm rules and reminders, the losses of spools, and the commands that are written again after a rollback.
    pub const V8: Self = Self(8);
    /// State version 13: a valve command replaces older ones, paused commands expire, the recovery key, conditional saves, profiles and settings.
    pub const V9: Self = Self(9);
    /// The level of the last release. A node serves nothing below it, so only this crate knows lower ones: old logs have to replay.
    pub const LAST_RELEASE: Self = Self::V8;
    /// The highest level that this release reads.
    pub const NEWEST: Self = Self::V9;

    /// The level of a node that reports `number`, which is 0 if it reports none.
    pub fn reported(number: u32) -> Self {
        Self(number).max(Self::LOWEST)
    }

    /// Refuses `what` if it needs more than this level.
    pub fn require(self, needed: Self, what: impl fmt::Display) -> Result<(), Refused> {
        if self >= needed {
            return Ok(());
        }
        Err(Refused::Conflict(coded!(error::FeatureLevelTooLow { what, needed, level: self })))
    }

    /// Refuses `entry` if it needs more than this level, and names the first value that does.
    pub fn admit(self, entry: &Entry) -> Result<(), Refused> {
        if self >= Self::NEWEST {
            return Ok(());
        }
        entry.gated_values().iter().try_for_each(|value| self.require(value.level, &value.text))?;
        self.require(entry.level_of_kind(), "this change")
    }

    /// `entry` without what is optional and needs more than this level: the codes of the audit log.
    pub fn fit(self, mut entry: Entry) -> Entry {
        if self < Self::V6 {
            entry.audit_texts_mut().into_iter().for_each(drop_code);
        }
        entry
    }

    /// The reply to an entry that needs more than this level. An import is answered with every row at fault.
    pub(super) fn refusal(self, entry: &Entry) -> Option<Reply> {
        let refused = self.admit(entry).err()?;
        let fault = |value: GatedValue| {
            let ((row, column), why) = (value.cell?, self.require(value.level, &value.text).err()?);
            Some(RowFault::new(row, column, why.message()))
        };
        let faults: Vec<RowFault> = entry.gated_values().into_iter().filter_map(fault).collect();
        Some(if faults.is_empty() { Reply::Refused(refused) } else { Reply::Rows(faults) })
    }

    /// The level from which a line may have `endpoint`.
    pub fn of_endpoint(endpoint: &Endpoint) -> Self {
        match endpoint {
            Endpoint::Tcp { .. } | Endpoint::Serial { .. } | Endpoint::ModbusTcp { .. } | Endpoint::DialIn { .. } => {
                Self::LOWEST
            }
            Endpoint::Rfc2217 { .. } | Endpoint::Udp { .. } => Self::V4,
            Endpoint::Listener(listener) if listener.has_later_option() => Self::V7,
            Endpoint::Listener(_) => Self::V6,
        }
    }

    /// The level from which a meter may have `address`. Older nodes decode every address, but cannot poll all of them.
    pub const fn of_address(address: &Address) -> Self {
        match *address {
            Address::MbusPrimary(1..=250) | Address::ModbusUnit(1..=247) | Address::Cjt188(_) => Self::LOWEST,
            Address::MbusSecondary { .. } | Address::MbusEnhanced { .. } if !address.has_wildcards() => Self::LOWEST,
            Address::MbusPrimary(_)
            | Address::ModbusUnit(_)
            | Address::MbusSecondary { .. }
            | Address::MbusEnhanced { .. } => Self::V4,
            Address::DevEui(_) => Self::V6,
            Address::Kmp(_) | Address::En61107(_) => Self::V7,
        }
    }
}

/// A line's setting, an address or a role in an entry that needs more than the lowest level.
struct GatedValue {
    level: FeatureLevel,
    text: String,
    /// Row, from 0, and column of an import.
    cell: Option<(usize, &'static str)>,
}

impl GatedValue {
    fn of_line((row, line): (usize, &LineSpec)) -> impl Iterator<Item = Self> {
        let value = |level, text, column| Self { level, text, cell: Some((row, column)) };
        let level = FeatureLevel::of_endpoint(&line.endpoint);
        let endpoint = (level > FeatureLevel::LOWEST).then(|| value(level, line.endpoint.to_string(), "endpoint"));
        let stop_bits =
            (line.stop_bits == StopBits::Two).then(|| value(FeatureLevel::V6, "stop_bits=2".to_owned(), "stop_bits"));
        endpoint.into_iter().chain(stop_bits)
    }

    fn of_meter((row, meter): (usize, &MeterSpec)) -> Option<Self> {
        Self::of_address(&meter.address, Some((row, "address")))
    }

    fn of_role(role: Role) -> Option<Self> {
        let level = match role {
            Role::Viewer | Role::Operator | Role::Engineer | Role::Admin => return None,
            Role::Clerk => FeatureLevel::V6,
            Role::Metrics | Role::Readings => FeatureLevel::V9,
        };
        Some(Self { level, text: format!("the role {}", role.name()), cell: None })
    }

    fn of_action(action: &Action) -> Option<Self> {
        let Action::SetAddress(address) = action else { return None };
        Self::of_address(address, None)
    }

    fn of_address(address: &Address, cell: Option<(usize, &'static str)>) -> Option<Self> {
        let level = FeatureLevel::of_address(address);
        let dialect = address.dialect();
        let text = || if dialect.is_optical() { format!("dialect {dialect}") } else { format!("address {address}") };
        (level > FeatureLevel::LOWEST).then(|| Self { level, text: text(), cell })
    }
}

impl Default for FeatureLevel {
    fn default() -> Self {
        Self::LOWEST
    }
}

impl fmt::Display for FeatureLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Entry {
    /// The level that the cluster must have reached before this entry is written to the log.
    pub fn level(&self) -> FeatureLevel {
        self.gated_values().iter().map(|value| value.level).fold(self.level_of_kind(), Ord::max)
    }

    /// What an update says was there before is left out: it is in the state, so the cluster has its level.
    fn gated_values(&self) -> Vec<GatedValue> {
        fn lines<'a>(rows: impl Iterator<Item = &'a LineSpec>) -> Vec<GatedValue> {
            rows.enumerate().flat_map(GatedValue::of_line).collect()
        }
        fn meters<'a>(rows: impl Iterator<Item = &'a MeterSpec>) -> Vec<GatedValue> {
            rows.enumerate().filter_map(GatedValue::of_meter).collect()
        }
        match self {
            Self::Recorded { entry, .. } | Self::IfUnchanged { entry, .. } => entry.gated_values(),
            Self::ImportLines { lines: rows, .. } => lines(rows.iter()),
            Self::UpdateLines { lines: rows, .. } => lines(rows.iter().map(|row| &row.after)),
            Self::AdoptLines { lines: rows, .. } => lines(rows.iter().map(|(_, line)| line)),
            Self::ImportMeters { meters: rows, .. } => meters(rows.iter()),
            Self::UpdateMeters { meters: rows, .. } => meters(rows.iter().map(|row| &row.after)),
            Self::AdoptMeters { meters: rows, .. } => meters(rows.iter().map(|(_, meter)| meter)),
            Self::ChangeAccess {
                change: AccessChange::SetUser { role, .. } | AccessChange::SetOpenIdUser { role, .. },
                ..
            } => Vec::from_iter(GatedValue::of_role(*role)),
            Self::SubmitCommand { request, .. } => Vec::from_iter(GatedValue::of_action(&request.action)),
            Self::SubmitBatch { batch, .. } | Self::SubmitPausedBatch { batch, .. } => {
                Vec::from_iter(GatedValue::of_action(&batch.action))
            }
            _ => Vec::new(),
        }
    }

    fn level_of_kind(&self) -> FeatureLevel {
        match self {
            Self::Recorded { entry, .. } if self.has_codes() => entry.level_of_kind().max(FeatureLevel::V6),
            Self::Recorded { entry, .. } => entry.level_of_kind(),
            _ if self.has_codes() => FeatureLevel::V6,
            Self::ChangeInventory { change, .. } => change.level(),
            Self::SetAlarmRule { .. } => FeatureLevel::V8,
            Self::ExpirePaused { .. } | Self::FinishCommand { outcome: Outcome::Replaced(_), .. } => FeatureLevel::V9,
            Self::ChangeAlarms { changes, .. } => {
                changes.iter().map(AlarmChange::level).fold(FeatureLevel::LOWEST, Ord::max)
            }
            Self::IfUnchanged { entry, .. } => entry.level_of_kind().max(FeatureLevel::V9),
            Self::ChangeRecoveryKey { .. }
            | Self::RenamePlace { .. }
            | Self::ChangeProfiles { .. }
            | Self::ChangeSettings { .. } => FeatureLevel::V9,
            Self::ChangeRadio { .. } => FeatureLevel::V6,
            Self::ChangeOutlet { .. } => FeatureLevel::V7,
            Self::ChooseCalendar { .. } => FeatureLevel::V9,
            Self::SetValveRules { .. } => FeatureLevel::V5,
            Self::ChangeAccess { change: AccessChange::SetOpenIdUser { .. }, .. } => FeatureLevel::V4,
            Self::ChangeRecovery { .. }
            | Self::AdoptLines { .. }
            | Self::AdoptMeters { .. }
            | Self::ChangeDatabase { .. }
            | Self::ChangeServers { .. } => FeatureLevel::V3,
            // The first entry of a new level: the leader writes it once every node has reported that level.
            Self::RaiseLevel { .. } => FeatureLevel::LOWEST,
            Self::CreateCluster { .. }
            | Self::AddNode { .. }
            | Self::SetNodeAddress { .. }
            | Self::SetDraining { .. }
            | Self::RemoveNode { .. }
            | Self::ImportLines { .. }
            | Self::ImportMeters { .. }
            | Self::RemoveLine { .. }
            | Self::RemoveMeter { .. }
            | Self::SetMeterEnabled { .. }
            | Self::SetCalendar { .. }
            | Self::SetPolicy { .. }
            | Self::RemovePolicy { .. }
            | Self::ForgetEndedDuties { .. }
            | Self::AssignLines { .. }
            | Self::RevokeLines { .. }
            | Self::ReleaseLines { .. }
            | Self::ReportUnits { .. }
            | Self::SubmitCommand { .. }
            | Self::StartCommand { .. }
            | Self::FinishCommand { .. }
            | Self::CancelCommand { .. }
            | Self::ExpireCommands { .. }
            | Self::ForgetCommands { .. }
            | Self::UpdateLines { .. }
            | Self::UpdateMeters { .. }
            | Self::SubmitBatch { .. }
            | Self::PauseBatch { .. }
            | Self::CancelBatch { .. }
            | Self::ChangeAccess { .. }
            | Self::AdmitNode { .. }
            | Self::SubmitPausedBatch { .. }
            | Self::RecordActs { .. }
            | Self::ForgetActs { .. }
            | Self::ChangeFleet { .. } => FeatureLevel::LOWEST,
        }
    }
}

impl AlarmChange {
    const fn level(&self) -> FeatureLevel {
        match self {
            Self::OpenAt { .. }
            | Self::EndAt { .. }
            | Self::AddEnded { .. }
            | Self::Retime { .. }
            | Self::Remind { .. } => FeatureLevel::V8,
            Self::Open { .. }
            | Self::Update { .. }
            | Self::Tell { .. }
            | Self::End { .. }
            | Self::Acknowledge { .. }
            | Self::AddSilence(_)
            | Self::RemoveSilence(_)
            | Self::AddChannel(_)
            | Self::Sent { .. } => FeatureLevel::LOWEST,
        }
    }
}

impl State {
    /// Adds `act` to the audit log, with its codes if the state's bytes have them.
    pub(super) fn add_act(&mut self, mut act: RecordedAct) {
        if self.level < FeatureLevel::V6 {
            act.texts_mut().into_iter().for_each(drop_code);
        }
        self.record.add(act);
    }

    /// Refused if a node has joined since `nodes` reported the level.
    pub(super) fn raise_level(&mut self, level: FeatureLevel, nodes: &[NodeId]) -> Result<Reply, Refused> {
        if !self.membership.members.keys().all(|member| nodes.contains(member)) {
            return Err(Refused::Stale(format!("the list of nodes that read feature level {level}")));
        }
        if self.level < FeatureLevel::V9 && level >= FeatureLevel::V9 {
            self.commands.replace_by_all(self.recovery.last_held_command());
            self.profiles.awaited = self.membership.members.keys().copied().collect();
            self.settings.awaited = self.profiles.awaited.clone();
        }
        self.level = self.level.max(level);
        Ok(Reply::Done)
    }
}
