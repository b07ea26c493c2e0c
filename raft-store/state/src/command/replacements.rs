//! A valve ends where its newest command puts it. So a valve command replaces the older ones of its meter:
//!
//! ```text
//!   Queued, also paced or paused --> Ended(Replaced)
//!   Queued in a state that may be an old copy --> Ended(Unknown), since it may have run
//!   Running ----------------------> marked: its owner may read it back, but nobody sends or starts it again
//! ```

use imbl::{OrdMap, OrdSet};
use metering_model::meter::{CommandId, MeterId};

use super::{Command, Commands, Outcome, Phase};
use crate::planted::Bug;

/// What newer valve commands have replaced.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Replacements {
    /// The running commands that must not be sent again, each with the command that has replaced it.
    pub running: OrdMap<CommandId, CommandId>,
    /// The number of queued commands that a batch has ended, by its first command. Batches that ended none are left out.
    pub counts: OrdMap<CommandId, u32>,
}

/// Returns the open valve commands among `commands`, as [`Commands::open_valves`] lists them.
pub fn open_valves<'a>(commands: impl Iterator<Item = &'a Command>) -> OrdSet<(MeterId, CommandId)> {
    let open = commands.filter(|command| command.is_open() && command.request.action.moves_valve());
    open.map(|command| (command.request.meter, command.id)).collect()
}

impl Outcome {
    /// Returns the outcome of a command that may have been sent before `newer` replaced it.
    pub fn replaced_while_running(newer: CommandId) -> Self {
        Self::Unknown(format!("replaced by command {newer} before the valve had confirmed it"))
    }
}

impl Commands {
    /// Returns the open valve commands of `meter`, oldest first.
    pub fn open_valve_commands(&self, meter: MeterId) -> impl Iterator<Item = &Command> {
        let of_meter = self.open_valves.range((meter, CommandId(0))..=(meter, CommandId(u64::MAX)));
        of_meter.filter_map(|(_, id)| self.commands.get(id))
    }

    /// Returns the number of queued commands that the batch `first` has replaced.
    pub fn replaced_by_batch(&self, first: CommandId) -> u32 {
        self.replacements.counts.get(&first).copied().unwrap_or(0)
    }

    /// Lets each command of the batch `first` replace the older valve commands of its meter. Commands up to `may_have_run` may
    /// have run although this state has them as queued.
    pub(crate) fn replace_by_batch(&mut self, first: CommandId, may_have_run: Option<CommandId>) {
        let ids = Vec::from_iter(self.of_batch(first).map(|command| command.id));
        let count: u32 = ids.into_iter().map(|id| self.replace_older(id, may_have_run)).sum();
        if count > 0 {
            self.replacements.counts.insert(first, count);
        }
    }

    /// Does the same for the commands that were submitted below the feature level of replacements.
    pub(crate) fn replace_by_all(&mut self, may_have_run: Option<CommandId>) {
        let is_order = |command: &&Command| !matches!(command.phase, Phase::Ended { outcome: Outcome::Cancelled, .. });
        for id in Vec::from_iter(self.commands.values().filter(is_order).map(|command| command.id)) {
            self.replace_older(id, may_have_run);
        }
    }

    /// Replaces the valve commands that its meter had before `newer`. Returns the number of those that were queued.
    fn replace_older(&mut self, newer: CommandId, may_have_run: Option<CommandId>) -> u32 {
        let command = self.commands.get(&newer).filter(|command| command.request.action.moves_valve());
        let Some(command) = command.filter(|_| !Bug::OlderValveCommandKept.is_planted()) else { return 0 };
        let at = command.requested_at;
        let older = self.open_valve_commands(command.request.meter).filter(|older| older.id < newer);
        let older = Vec::from_iter(older.map(|older| (older.id, older.phase == Phase::Queued)));
        let mut ended = 0;
        for (id, is_queued) in older {
            if is_queued {
                let is_in_doubt = may_have_run.is_some_and(|last| id <= last);
                let outcome =
                    if is_in_doubt { Outcome::replaced_while_running(newer) } else { Outcome::Replaced(newer) };
                self.end(at, id, outcome);
                ended += 1;
            } else {
                self.replacements.running.entry(id).or_insert(newer);
            }
        }
        ended
    }

    pub(super) fn check_replacements(&self) -> Result<(), String> {
        if open_valves(self.commands.values()) != self.open_valves {
            return Err(format!("the open valve commands are not those that are listed: {:?}", self.open_valves));
        }
        let is_running = |id: &&CommandId| self.commands.get(*id).is_some_and(|it| it.phase == Phase::Running);
        if let Some(id) = self.replacements.running.keys().find(|id| !is_running(id)) {
            return Err(format!("command {id} is marked as replaced, yet it does not run"));
        }
        match self.replacements.counts.keys().find(|first| !self.batches.contains_key(*first)) {
            Some(first) => Err(format!("batch {first} has replaced commands, yet it does not exist")),
            None => Ok(()),
        }
    }
}
