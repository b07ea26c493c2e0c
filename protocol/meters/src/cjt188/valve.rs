//! The section `[valve]` of a profile: the commands that move a model's valve, and where it tells its position.

use serde::Deserialize;

use super::command::{Command, Reply};
use super::position::Position;
use metering_model::meter::Action;

/// The valve of a model.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Valve {
    /// Where the reply to a read tells its position.
    pub position: Position,
    open: Option<Command>,
    close: Option<Command>,
    /// The opening in per cent is one byte between its `data` and its `after`.
    percent: Option<Command>,
    /// To each of these commands. It never tells the position.
    reply: Option<Reply>,
}

impl Valve {
    /// The command for `action`, if the profile gives one.
    pub(super) const fn command(&self, action: &Action) -> Option<&Command> {
        match action {
            Action::ValveOpen => self.open.as_ref(),
            Action::ValveClose => self.close.as_ref(),
            Action::ValvePercent(0..=100) => self.percent.as_ref(),
            _ => None,
        }
    }

    pub(super) fn reply(&self) -> Reply {
        self.reply.clone().unwrap_or_default()
    }

    /// Why it cannot be moved so.
    pub(super) fn fault(&self) -> Option<String> {
        if self.open.is_some() != self.close.is_some() {
            return Some("open and close come together: write both".to_owned());
        }
        if self.open.is_some() && self.open == self.close {
            return Some("open and close are the same command: correct one".to_owned());
        }
        if self.reply.is_some() && self.open.is_none() && self.percent.is_none() {
            return Some("reply has no meaning without open, close or percent: remove it".to_owned());
        }
        let faults = [
            ("open", self.open.as_ref().and_then(|open| open.fault(false))),
            ("close", self.close.as_ref().and_then(|close| close.fault(false))),
            ("percent", self.percent.as_ref().and_then(|percent| percent.fault(true))),
            ("reply", self.reply.as_ref().and_then(Reply::fault)),
        ];
        faults.into_iter().find_map(|(key, fault)| Some(format!("{key}: {}", fault?)))
    }
}
