//! The newest commands that have moved to the database. The leader writes them again if the database goes back.

use imbl::Vector;
use metering_model::meter::CommandId;

use super::command::{Command, Commands};
use super::level::FeatureLevel;
use super::{State, UnixMillis};

/// The number of commands that are kept for a replay.
pub const REPLAYED_COMMANDS_MAX: usize = 1_000;

/// The commands that left the queue last.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct CommandReplay {
    /// At most [`REPLAYED_COMMANDS_MAX`], in the order in which they left.
    pub commands: Vector<DetachedCommand>,
}

/// A command with what its row needs of its batch, which may leave the state before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DetachedCommand {
    /// The command.
    pub command: Command,
    /// The first command of its batch; `None` if it was submitted alone.
    pub batch: Option<CommandId>,
    /// Who submitted it.
    pub asked_by: String,
}

impl Commands {
    /// Returns a copy of `command` that needs nothing else of the queue.
    pub fn detach(&self, command: &Command) -> DetachedCommand {
        let batch = self.batch_of(command.id);
        DetachedCommand {
            command: command.clone(),
            batch: batch.filter(|(_, batch)| batch.count > 1).map(|(first, _)| first),
            asked_by: batch.map(|(_, batch)| batch.asked_by.clone()).unwrap_or_default(),
        }
    }
}

impl State {
    /// Removes the ended ones of `ids` from the queue, and keeps them for a replay. Returns their number.
    pub(super) fn forget_commands(&mut self, at: UnixMillis, ids: &[CommandId]) -> u32 {
        if self.level >= FeatureLevel::V8 {
            let ended = ids.iter().filter_map(|id| self.commands.commands.get(id)).filter(|command| !command.is_open());
            let kept = &mut self.command_replay.commands;
            for command in ended {
                kept.push_back(self.commands.detach(command));
                if kept.len() > REPLAYED_COMMANDS_MAX {
                    kept.pop_front();
                }
            }
        }
        self.commands.forget(at, ids)
    }
}
