//! What a dialogue wants of an M-Bus slave, and what its profile says of how to ask.

use std::sync::Arc;

use super::asked::Asked;
use super::frame::ci;
use super::profile::Profile;
use crate::choice::Choice;
use metering_model::meter::Action;

/// What is wanted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Goal {
    /// The current values, or a move of the valve.
    Perform(Action),
    /// The current values, after an application reset has rewound the sequence of telegrams.
    ReadAfterReset,
    /// What the meter kept of the past.
    History,
}

/// A goal with one slave.
#[derive(Debug, Clone)]
pub(super) struct Task {
    pub(super) asked: Asked,
    pub(super) goal: Goal,
    pub(super) profiles: Choice<Profile>,
}

impl Task {
    /// The profile before the meter has said what it is: its address may tell.
    pub(super) fn profile(&self) -> &Arc<Profile> {
        self.profiles.pick(|profile| profile.knows_address(&self.asked.0))
    }

    pub(super) fn is_read(&self) -> bool {
        matches!(self.goal, Goal::Perform(Action::ReadNow) | Goal::ReadAfterReset | Goal::History)
    }

    /// The data that move the valve.
    pub(super) fn command(&self) -> Option<Vec<u8>> {
        let valve = self.profile().valve.as_ref()?;
        match self.goal {
            Goal::Perform(Action::ValveOpen) => Some(valve.open.clone()),
            Goal::Perform(Action::ValveClose) => Some(valve.close.clone()),
            _ => None,
        }
    }

    /// Control information and data of the SND_UD that chooses what the meter answers next, if one is needed.
    pub(super) fn turning(&self) -> Option<Vec<u8>> {
        let Profile { history, application_reset, .. } = &**self.profile();
        match (&self.goal, history) {
            (Goal::History, history) => history.as_ref().map(|turning| turning.ask.clone()),
            (_, Some(turning)) => Some(turning.back.clone()),
            (Goal::ReadAfterReset, None) => Some(vec![ci::RESET, application_reset.unwrap_or(0)]),
            (Goal::Perform(_), None) => application_reset.map(|subcode| vec![ci::RESET, subcode]),
        }
    }

    /// Whether the meter is read even if it ignores that SND_UD: no profile says that it needs one.
    pub(super) fn is_turn_optional(&self) -> bool {
        let Profile { history, application_reset, .. } = &**self.profile();
        self.goal == Goal::ReadAfterReset && history.is_none() && application_reset.is_none()
    }

    /// Why the profile does not allow it.
    pub(super) fn impossible(&self) -> Option<String> {
        let Profile { name, valve, .. } = &**self.profile();
        if self.goal == Goal::History && self.turning().is_none() {
            return Some(format!("profile \"{name}\" does not say how history is asked for: add [history] to it"));
        }
        let lacks = if valve.is_some() { "valve that opens by degrees" } else { "valve" };
        (!self.is_read() && self.command().is_none()).then(|| format!("profile \"{name}\" has no {lacks}"))
    }
}
