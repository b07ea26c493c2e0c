//! A state that may be older than the cluster's database, because it comes from a backup or from a copied data directory.
//!
//! ```text
//!   verified --ColdStart, restore--> unverified --(AdoptLines, AdoptMeters, RestartDuties, Advance)--> --Verified--> verified
//!                                                  only if the database is ahead
//! ```
//!
//! A copied directory looks like the original, so every start of the whole cluster counts as a possible restore. While the state is
//! unverified, no id is given that the database may know, and no command starts that may have run.

mod adopt;
mod restore;

use metering_model::meter::{Action, CommandId, MeterId};

use super::command::{Command, Outcome};
use super::{Entry, LogPosition, Reply, State, UnixMillis};

/// How the state relates to the database.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Recovery {
    /// Rises with each restore. The database refuses nodes of an earlier generation.
    pub generation: u64,
    /// Whether the state was ever compared with a database.
    pub was_verified: bool,
    /// Set until the leader has compared the state with the database.
    pub unverified: Option<Unverified>,
}

/// Where the state stood when it became unverified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unverified {
    /// A database that has seen this log index has seen entries that this state lacks.
    pub from_index: u64,
    /// Commands up to this id may have run.
    pub last_command: u64,
    /// An operator restored this state: it supersedes every other copy of the cluster.
    pub is_restored: bool,
}

/// The highest id of each kind that has been given.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
#[expect(missing_docs, reason = "each field is named for its kind of id")]
pub struct LastIds {
    pub node: u64,
    pub line: u64,
    pub meter: u64,
    pub command: u64,
    pub act: u64,
    pub alarm: u64,
    pub alarm_event: u64,
}

/// A step of comparing the state with the database.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RecoveryChange {
    /// The first proposal of a leader that has not followed another leader since it started.
    ColdStart,
    /// The database has later duties of these meters: their present ones begin again now.
    RestartDuties(Vec<MeterId>),
    /// The database is ahead: ids continue above its ids, and commands that may have run are ended.
    Advance {
        /// The database's ids.
        ids: LastIds,
        /// Waiting acts from this number on are not in the database, and get new numbers.
        renumber_acts_from: u64,
    },
    /// The state is not behind the database.
    Verified {
        /// The generation that the database has recorded.
        generation: u64,
    },
    /// Duties that a wrong clock began or ended in the future do so now.
    RewindDuties,
}

/// Why an entry has to wait until the state is verified.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Held {
    /// It creates a line or a meter, whose id may be taken.
    NewId,
    /// It starts a command that may have run.
    OldCommand,
}

impl Recovery {
    /// Returns the last command that may have run without this state knowing it, while the state is unverified.
    pub(super) fn last_held_command(&self) -> Option<CommandId> {
        self.unverified.map(|unverified| CommandId(unverified.last_command))
    }
}

impl Unverified {
    fn holds(self, command: &Command) -> bool {
        command.id.0 <= self.last_command && command.is_open() && command.request.action != Action::ReadNow
    }
}

impl LastIds {
    /// The higher id of each kind.
    #[must_use]
    pub fn max(self, other: Self) -> Self {
        Self {
            node: self.node.max(other.node),
            line: self.line.max(other.line),
            meter: self.meter.max(other.meter),
            command: self.command.max(other.command),
            act: self.act.max(other.act),
            alarm: self.alarm.max(other.alarm),
            alarm_event: self.alarm_event.max(other.alarm_event),
        }
    }
}

impl State {
    /// The highest ids that this state has given.
    pub const fn last_ids(&self) -> LastIds {
        LastIds {
            node: self.membership.next_node.saturating_sub(1),
            line: self.registry.next_line,
            meter: self.registry.next_meter,
            command: self.commands.next_command,
            act: self.record.next,
            alarm: self.alarms.last_number,
            alarm_event: self.alarms.last_event,
        }
    }

    /// Why `entry` must not be proposed yet, if the state is unverified.
    pub fn holds(&self, entry: &Entry) -> Option<Held> {
        let unverified = self.recovery.unverified?;
        let creates = match entry {
            Entry::Recorded { entry, .. } | Entry::IfUnchanged { entry, .. } => return self.holds(entry),
            Entry::StartCommand { command, .. } => {
                return unverified.holds(self.commands.commands.get(command)?).then_some(Held::OldCommand);
            }
            Entry::UpdateLines { lines, .. } => lines.iter().any(|row| row.before.is_none()),
            Entry::UpdateMeters { meters, .. } => meters.iter().any(|row| row.before.is_none()),
            Entry::ImportLines { .. } | Entry::ImportMeters { .. } => true,
            _ => false,
        };
        creates.then_some(Held::NewId)
    }

    /// The commands that do not start before the state is verified.
    pub fn held_commands(&self) -> impl Iterator<Item = &Command> {
        let held =
            |unverified: Unverified| self.commands.commands.values().filter(move |command| unverified.holds(command));
        self.recovery.unverified.into_iter().flat_map(held)
    }

    pub(super) fn change_recovery(&mut self, position: LogPosition, at: UnixMillis, change: &RecoveryChange) -> Reply {
        match change {
            RecoveryChange::ColdStart if self.recovery.was_verified => {
                // The entry before this one is the blank one with which the leader began its term.
                let (from_index, last_command) = (position.index.saturating_sub(1), self.commands.next_command);
                self.recovery.unverified.get_or_insert(Unverified { from_index, last_command, is_restored: false });
            }
            RecoveryChange::ColdStart => {}
            RecoveryChange::RestartDuties(meters) => {
                for meter in meters {
                    if let Some(duty) = self.plant.duties.current.get_mut(meter) {
                        duty.since = duty.since.max(at);
                    }
                }
            }
            RecoveryChange::RewindDuties => self.plant.duties.rewind(at),
            RecoveryChange::Advance { ids, renumber_acts_from } => self.advance(at, *ids, *renumber_acts_from),
            RecoveryChange::Verified { generation } => {
                self.recovery = Recovery { generation: *generation, was_verified: true, unverified: None };
            }
        }
        Reply::Done
    }

    fn advance(&mut self, at: UnixMillis, ids: LastIds, renumber_acts_from: u64) {
        let old = self.recovery.unverified.map_or(self.commands.next_command, |unverified| unverified.last_command);
        self.end_commands_upto(at, CommandId(old));
        self.raise_ids(ids);
        self.record.renumber_from(renumber_acts_from);
    }

    /// Lets each counter continue above `ids`, unless it is higher.
    fn raise_ids(&mut self, ids: LastIds) {
        let LastIds { node, line, meter, command, act, alarm, alarm_event } = self.last_ids().max(ids);
        self.membership.next_node = node.saturating_add(1);
        (self.registry.next_line, self.registry.next_meter) = (line, meter);
        self.commands.next_command = command;
        (self.alarms.last_number, self.alarms.last_event) = (alarm, alarm_event);
        self.record.next = act;
    }

    fn end_commands_upto(&mut self, at: UnixMillis, last: CommandId) {
        let open = self.commands.commands.range(..=last).filter(|(_, command)| command.is_open());
        for id in open.map(|(id, _)| *id).collect::<Vec<_>>() {
            let why = "the cluster was restored to a time when it was open: it may have run, and is not sent again";
            self.commands.end(at, id, Outcome::Unknown(why.to_owned()));
        }
    }
}
