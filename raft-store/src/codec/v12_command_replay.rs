//! The commands that are kept for a replay, as states have them since version 12. Frozen.

use super::CodecError;
use super::layout::{HasLayout, List, layout_struct};
use super::v1_state::Command;
use plant_state::command_replay;

layout_struct!(DetachedCommand = command_replay::DetachedCommand { command: Command, batch: Option<u64>, asked_by: String });

pub(super) type CommandReplay = List<DetachedCommand>;

impl HasLayout for command_replay::CommandReplay {
    type Layout = CommandReplay;

    fn to_layout(&self) -> CommandReplay {
        List(self.commands.iter().map(HasLayout::to_layout).collect())
    }

    fn from_layout(layout: CommandReplay) -> Result<Self, CodecError> {
        Ok(Self { commands: Vec::from_layout(layout)?.into() })
    }
}
