//! The command queue: what is still to be done to meters, and what became of it.
//!
//! ```text
//!          StartCommand{epoch}       FinishCommand{epoch, outcome}
//!   Queued ----------------> Running ------------------------> Ended(outcome)
//!     |                        |  StartCommand{newer epoch}: the owner was lost; tried again where that is safe,
//!     |                        |  else Ended(Unknown)
//!     +-- CancelCommand --> Ended(Cancelled)       any open one -- ExpireCommands --> Ended(Expired | Unknown)
//!     +-- a newer valve command for its meter --> Ended(Replaced)
//! ```
//!
//! An ended command never runs again. The same idempotency key gives the same command. The next owner of a line carries out again
//! what the last one had begun, if the action may be repeated ([`Action::is_safe_to_repeat`]): closing a closed valve does no harm.
//! If it may not, the next owner only reads back whether it was done, where that can be seen.

mod batches;
mod replacements;

use imbl::{OrdMap, OrdSet};
use message_codes::coded;
use metering_model::meter::{Action, CommandId, Epoch, LineId, MeterId, NodeId};
pub use replacements::Replacements;
pub use replacements::open_valves;

use super::batch::Batch;
use super::{Refused, Reply, UnixMillis};
use crate::planted::Bug;

/// How long an idempotency key is remembered, ms: one day.
pub const KEY_WINDOW_MS: u64 = 24 * 60 * 60 * 1000;

/// The command queue.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Commands {
    /// Open commands, and ended ones that are not in the history table yet.
    pub commands: OrdMap<CommandId, Command>,
    /// The open commands of each line, oldest first.
    pub open: OrdMap<LineId, OrdSet<CommandId>>,
    /// The open commands that move a valve, by meter, oldest first.
    pub open_valves: OrdSet<(MeterId, CommandId)>,
    /// What newer valve commands have replaced.
    pub replacements: Replacements,
    /// What each idempotency key was used for.
    pub keys: OrdMap<String, KeyUse>,
    /// What was asked for together, by the first command.
    pub batches: OrdMap<CommandId, Batch>,
    /// The next id to give.
    pub next_command: u64,
}

/// What an idempotency key was used for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyUse {
    /// The command it made.
    pub command: CommandId,
    /// Its meter.
    pub meter: MeterId,
    /// Its action.
    pub action: Action,
    /// When.
    pub at: UnixMillis,
}

impl KeyUse {
    pub(super) fn conflict(&self, key: &str) -> Refused {
        Refused::Conflict(coded!(error::KeyUsed { key, command: self.command }))
    }
}

/// What is asked of a meter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Request {
    /// The meter.
    pub meter: MeterId,
    /// What is asked.
    pub action: Action,
    /// Nothing runs later than this.
    pub deadline: UnixMillis,
    /// The idempotency key; never empty.
    pub key: String,
}

/// A command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    /// Its id.
    pub id: CommandId,
    /// What is asked.
    pub request: Request,
    /// The meter's line when it was asked.
    pub line: LineId,
    /// When it was asked.
    pub requested_at: UnixMillis,
    /// Where it stands.
    pub phase: Phase,
    /// Every start so far, oldest first.
    pub starts: Vec<Start>,
}

/// Where a command stands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Phase {
    /// Waits for the owner of its line.
    Queued,
    /// The owner is at it, or died at it.
    Running,
    /// Over.
    Ended {
        /// When.
        at: UnixMillis,
        /// What became of it.
        outcome: Outcome,
    },
}

/// One start of a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Start {
    /// When.
    pub at: UnixMillis,
    /// By whom.
    pub node: NodeId,
    /// Under which ownership of the line.
    pub epoch: Epoch,
}

/// What became of a command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// Done, read back and seen; what was seen.
    Verified(String),
    /// The meter said yes, and there is nothing to read back.
    Acknowledged,
    /// The meter said no.
    Refused {
        /// The meter's own code.
        code: u16,
        /// The same in words.
        text: String,
    },
    /// It did not come about, and why.
    Failed(String),
    /// Its deadline passed before anything was sent.
    Expired,
    /// Called off before it started.
    Cancelled,
    /// It may or may not have happened, and it is not safe to try again; why.
    Unknown(String),
    /// A telegram was sent as it was written, and this came back, in hexadecimal digits.
    Answered(String),
    /// It was never sent, because this newer valve command came for its meter. Users see it as cancelled.
    Replaced(CommandId),
}

impl Commands {
    pub(super) fn submit(&mut self, at: UnixMillis, request: &Request, line: LineId) -> Result<Reply, Refused> {
        if let Some(used) = self.keys.get(&request.key) {
            return if (used.meter, &used.action) == (request.meter, &request.action) {
                Ok(Reply::Queued(used.command))
            } else {
                Err(used.conflict(&request.key))
            };
        }
        self.next_command += 1;
        let id = CommandId(self.next_command);
        let used = KeyUse { command: id, meter: request.meter, action: request.action.clone(), at };
        if !Bug::KeyForgotten.is_planted() {
            self.keys.insert(request.key.clone(), used);
        }
        self.enqueue(at, id, request.clone(), line);
        Ok(Reply::Queued(id))
    }

    fn enqueue(&mut self, at: UnixMillis, id: CommandId, request: Request, line: LineId) {
        if request.action.moves_valve() {
            self.open_valves.insert((request.meter, id));
        }
        self.open.entry(line).or_default().insert(id);
        let queued = Command { id, request, line, requested_at: at, phase: Phase::Queued, starts: Vec::new() };
        self.commands.insert(id, queued);
    }

    /// The line of a command.
    pub fn line_of(&self, command: CommandId) -> Option<LineId> {
        self.commands.get(&command).map(|c| c.line)
    }

    /// An open command on `line`.
    pub(super) fn first_open_on(&self, line: LineId) -> Option<CommandId> {
        self.open.get(&line).and_then(OrdSet::get_min).copied()
    }

    /// An open command of `meter`.
    pub fn open_on_meter(&self, meter: MeterId) -> Option<CommandId> {
        self.commands.values().find(|c| c.is_open() && c.request.meter == meter).map(|c| c.id)
    }

    /// The open commands of `line`, oldest first.
    pub fn open_on_line(&self, line: LineId) -> impl Iterator<Item = &Command> {
        self.open.get(&line).into_iter().flatten().filter_map(|id| self.commands.get(id))
    }

    fn open_mut(&mut self, id: CommandId) -> Result<&mut Command, Refused> {
        let command = self.commands.get_mut(&id).ok_or_else(|| Refused::missing("command", id))?;
        if command.is_open() {
            Ok(command)
        } else {
            Err(Refused::Conflict(coded!(error::CommandEnded { command: id })))
        }
    }

    pub(super) fn start(
        &mut self,
        at: UnixMillis,
        id: CommandId,
        node: NodeId,
        epoch: Epoch,
    ) -> Result<Reply, Refused> {
        if let Some(newer) = self.replacements.running.get(&id).copied() {
            self.end(at, id, Outcome::replaced_while_running(newer));
            return Err(Refused::Conflict(coded!(error::CommandNotRepeatable { command: id })));
        }
        let command = self.open_mut(id)?;
        if at > command.request.deadline && !Bug::DeadlineIgnored.is_planted() {
            return Err(Refused::Stale(format!("command {id}: its deadline")));
        }
        let started = command.phase == Phase::Running;
        let action = &command.request.action;
        if started && !action.is_safe_to_repeat() && !action.can_be_read_back() {
            self.end(at, id, Outcome::Unknown("its owner was lost while it ran".to_owned()));
            return Err(Refused::Conflict(coded!(error::CommandNotRepeatable { command: id })));
        }
        command.phase = Phase::Running;
        command.starts.push(Start { at, node, epoch });
        Ok(Reply::Done)
    }

    pub(super) fn finish(
        &mut self,
        at: UnixMillis,
        id: CommandId,
        epoch: Epoch,
        outcome: &Outcome,
    ) -> Result<Reply, Refused> {
        let command = self.open_mut(id)?;
        match command.starts.last() {
            Some(start) if start.epoch == epoch || Bug::OldEpochAccepted.is_planted() => {
                self.end(at, id, outcome.clone());
                Ok(Reply::Done)
            }
            _ => Err(Refused::Stale(format!("command {id}: epoch {epoch}"))),
        }
    }

    pub(super) fn cancel(&mut self, at: UnixMillis, id: CommandId) -> Result<Reply, Refused> {
        if self.open_mut(id)?.phase != Phase::Queued {
            return Err(Refused::Conflict(coded!(error::CommandRunning { command: id })));
        }
        self.end(at, id, Outcome::Cancelled);
        Ok(Reply::Done)
    }

    /// The commands whose deadline has passed at `at`. The time of a paused batch stands still.
    fn late(&self, at: UnixMillis) -> impl Iterator<Item = &Command> {
        self.commands.values().filter(move |command| match command.phase {
            Phase::Queued => command.request.deadline < at && self.may_start_at(command.id).is_some(),
            Phase::Running => command.request.deadline < at,
            Phase::Ended { .. } => false,
        })
    }

    /// Whether there is something to expire at `at`.
    pub fn has_late(&self, at: UnixMillis) -> bool {
        self.late(at).next().is_some()
    }

    pub(super) fn expire(&mut self, at: UnixMillis) -> u32 {
        let due = self.late(at);
        let ended: Vec<_> = due.map(|c| (c.id, c.outcome_when_late())).collect();
        let count = u32::try_from(ended.len()).unwrap_or(u32::MAX);
        ended.into_iter().for_each(|(id, outcome)| self.end(at, id, outcome));
        count
    }

    pub(super) fn end(&mut self, at: UnixMillis, id: CommandId, outcome: Outcome) {
        let Some(command) = self.commands.get_mut(&id) else { return };
        command.phase = Phase::Ended { at, outcome };
        let line = command.line;
        self.open_valves.remove(&(command.request.meter, id));
        self.replacements.running.remove(&id);
        if let Some(open) = self.open.get_mut(&line) {
            open.remove(&id);
            if open.is_empty() {
                self.open.remove(&line);
            }
        }
    }

    pub(super) fn forget(&mut self, at: UnixMillis, ids: &[CommandId]) -> u32 {
        let ended = |id: &&CommandId| self.commands.get(*id).is_some_and(|c| !c.is_open());
        let gone: Vec<_> = ids.iter().filter(ended).copied().collect();
        for id in &gone {
            self.count_archived(*id);
            self.commands.remove(id);
        }
        self.forget_batches(at);
        let is_open = |id| self.commands.get(&id).is_some_and(Command::is_open);
        let forgotten = self.keys.iter().filter(|(_, used)| used.at.plus(KEY_WINDOW_MS) < at && !is_open(used.command));
        let forgotten: Vec<_> = forgotten.map(|(key, _)| key.clone()).collect();
        for key in &forgotten {
            self.keys.remove(key);
        }
        u32::try_from(gone.len()).unwrap_or(u32::MAX)
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let mut open: OrdMap<LineId, OrdSet<CommandId>> = OrdMap::new();
        for command in self.commands.values().filter(|command| command.is_open()) {
            open.entry(command.line).or_default().insert(command.id);
        }
        if open != self.open {
            return Err(format!("open by line are {:?}, yet listed are {:?}", open, self.open));
        }
        self.check_batches()?;
        self.check_replacements()?;
        match self.commands.keys().next_back() {
            Some(last) if last.0 > self.next_command => Err(format!("command {last} exists, yet was not given out")),
            _ => Ok(()),
        }
    }
}

impl Command {
    /// Whether it has not ended.
    pub const fn is_open(&self) -> bool {
        !matches!(self.phase, Phase::Ended { .. })
    }

    /// What its deadline makes of it.
    fn outcome_when_late(&self) -> Outcome {
        match self.phase {
            Phase::Running => Outcome::Unknown("its deadline passed while it ran".to_owned()),
            Phase::Queued | Phase::Ended { .. } => Outcome::Expired,
        }
    }
}

impl Outcome {
    /// The name used in tables and on the command line.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Verified(_) => "verified",
            Self::Acknowledged => "acknowledged",
            Self::Refused { .. } => "refused",
            Self::Failed(_) => "failed",
            Self::Expired => "expired",
            Self::Cancelled | Self::Replaced(_) => "cancelled",
            Self::Unknown(_) => "unknown",
            Self::Answered(_) => "answered",
        }
    }

    /// What goes with the name: what was seen, the code, the reason.
    pub fn detail(&self) -> String {
        match self {
            Self::Verified(text) | Self::Failed(text) | Self::Unknown(text) | Self::Answered(text) => text.clone(),
            Self::Refused { code, text } => format!("{code}: {text}"),
            Self::Replaced(newer) => format!("replaced by command {newer}"),
            Self::Acknowledged | Self::Expired | Self::Cancelled => String::new(),
        }
    }
}
