//! Commands and batches as messages, whether they come from the replicated state or from the database.

use std::collections::HashMap;

use api_messages::admin as api;
use discovery::advice;
use message_codes::Message;
use metering_model::meter::{Action, CommandId};
use plant_state::State;
use plant_state::batch::Batch;
use plant_state::command::{Command, Outcome, Phase};
use reading_store::{CommandRow, StoredCommand};
use status::names::meter_name;

use super::closes_valve;

/// The hold of a batch that only another user than the one who asked can resume.
pub const APPROVAL: &str = "approval";
const PAUSED: &str = "paused";

/// Returns why the queued commands of `batch` do not start. Empty: they wait only for their turn.
fn hold(state: &State, batch: &Batch) -> &'static str {
    match batch.paused_at {
        None => "",
        Some(_) if closes_valve(&batch.action) && state.valve_rules.in_force().second_person => APPROVAL,
        Some(_) => PAUSED,
    }
}

pub(super) fn command_message(state: &State, command: &Command) -> api::Command {
    let request = &command.request;
    let batch = state.commands.batch_of(command.id);
    let queued = batch.filter(|_| command.phase == Phase::Queued);
    let (first, hold) = queued.map_or((command.id, ""), |(first, batch)| (first, hold(state, batch)));
    let detail = match (&command.phase, hold) {
        (Phase::Ended { outcome, .. }, _) => outcome.detail(),
        (_, APPROVAL) => format!("awaits approval: another user lets it start with `hearth command resume {first}`"),
        (_, PAUSED) => format!("paused: `hearth command resume {first}` lets it start"),
        _ => String::new(),
    };
    api::Command {
        id: command.id.0,
        meter: meter_name(state, request.meter),
        line_id: command.line.0,
        action: request.action.to_string(),
        requested_at: command.requested_at.0,
        deadline: request.deadline.0,
        key: request.key.clone(),
        state: state_name(command).to_owned(),
        detail,
        history: history(command),
        asked_by: batch.map(|(_, batch)| batch.asked_by.clone()).unwrap_or_default(),
        batch: batch.filter(|(_, batch)| batch.count > 1).map_or(0, |(first, _)| first.0),
        advice: read_advice(state, command).map(Into::into),
        replaced: batch.filter(|(_, it)| it.count == 1).map_or(0, |(first, _)| state.commands.replaced_by_batch(first)),
        hold: hold.to_owned(),
    }
}

/// What to try after a read that has failed, by what the meter and its line are set to now.
fn read_advice(state: &State, command: &Command) -> Option<Message> {
    let (Action::ReadNow, Phase::Ended { outcome, .. }) = (&command.request.action, &command.phase) else {
        return None;
    };
    let meter = state.registry.meter(command.request.meter)?;
    match outcome {
        Outcome::Failed(detail) => {
            let line = &state.registry.lines.get(&meter.line)?.spec;
            advice::of_failed_read(line, &meter.address, meter.profile.as_deref(), detail)
        }
        Outcome::Refused { text, .. } => Some(advice::of_refusal(&meter.address, text)),
        _ => None,
    }
}

pub(super) const fn state_name(command: &Command) -> &'static str {
    match &command.phase {
        Phase::Queued => "queued",
        Phase::Running => "running",
        Phase::Ended { outcome, .. } => outcome.name(),
    }
}

/// Queued, every start, and the end if there is one. The end is told with the node and the epoch of the last start.
fn history(command: &Command) -> Vec<api::Transition> {
    let starts: Vec<_> = command.starts.iter().map(|start| (start.at.0, start.node.0, start.epoch.0)).collect();
    let end = match &command.phase {
        Phase::Ended { at, outcome } => Some((at.0, outcome.name(), outcome.detail())),
        Phase::Queued | Phase::Running => None,
    };
    transitions(command.requested_at.0, &starts, end)
}

fn transitions(
    requested_at: u64,
    starts: &[(u64, u64, u64)],
    end: Option<(u64, &str, String)>,
) -> Vec<api::Transition> {
    let queued = api::Transition { at: requested_at, state: "queued".to_owned(), ..Default::default() };
    let started = starts.iter().map(|(at, node, epoch)| api::Transition {
        at: *at,
        state: "running".to_owned(),
        detail: String::new(),
        node: *node,
        epoch: *epoch,
    });
    let (node, epoch) = starts.last().map_or((0, 0), |(_, node, epoch)| (*node, *epoch));
    let end = end.map(|(at, state, detail)| api::Transition { at, state: state.to_owned(), detail, node, epoch });
    std::iter::once(queued).chain(started).chain(end).collect()
}

/// A command of the database.
pub(super) fn stored_message(stored: StoredCommand) -> api::Command {
    let StoredCommand { command, meter } = stored;
    let CommandRow { id, line, action, argument, key, requested_at, deadline, ended_at, state, detail, .. } = command;
    let history = transitions(requested_at, &command.starts, Some((ended_at, &state, detail.clone())));
    api::Command {
        id,
        meter: if meter.is_empty() { format!("#{}", command.meter) } else { meter },
        line_id: line,
        action: if argument.is_empty() { action } else { format!("{action}={argument}") },
        requested_at,
        deadline,
        key,
        state,
        detail,
        history,
        asked_by: command.asked_by,
        batch: command.batch,
        advice: None,
        replaced: 0,
        hold: String::new(),
    }
}

pub(super) fn batch_message(state: &State, first: CommandId, batch: &Batch) -> api::Batch {
    let mut states: HashMap<String, u32> = batch.archived.iter().map(|(name, count)| (name.clone(), *count)).collect();
    for command in state.commands.of_batch(first) {
        *states.entry(state_name(command).to_owned()).or_insert(0) += 1;
    }
    api::Batch {
        id: first.0,
        action: batch.action.to_string(),
        selector: batch.selector.clone(),
        asked_by: batch.asked_by.clone(),
        asked_at: batch.asked_at.0,
        meters: batch.count,
        interval_ms: batch.interval_ms,
        paused_at: batch.paused_at.map_or(0, |at| at.0),
        hold: if states.contains_key("queued") { hold(state, batch) } else { "" }.to_owned(),
        states,
        replaced: state.commands.replaced_by_batch(first),
    }
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;

    #[test]
    fn a_command_is_shown_with_its_whole_history() {
        let state = testing::cluster_of_three();
        let ended = command_message(&state, state.commands.commands.get(&CommandId(1)).expect("it was submitted"));
        assert_eq!((ended.meter.as_str(), ended.state.as_str(), ended.detail.as_str()), ("m1", "verified", "closed"));
        let history: Vec<_> = ended.history.iter().map(|t| (t.at, t.state.as_str(), t.node, t.epoch)).collect();
        assert_eq!(history, [(2_000, "queued", 0, 0), (2_100, "running", 1, 1), (2_900, "verified", 1, 1)]);
    }

    #[test]
    fn a_command_of_the_database_is_shown_like_one_of_the_state() {
        let state = testing::cluster_of_three();
        let ended = state.commands.commands.get(&CommandId(1)).expect("it was submitted");
        let command = CommandRow::of(&state.commands.detach(ended)).expect("it has ended");
        let stored = stored_message(StoredCommand { command: command.clone(), meter: "m1".to_owned() });
        assert_eq!(stored, command_message(&state, ended));
        assert_eq!(stored_message(StoredCommand { command, meter: String::new() }).meter, "#1");
    }

    #[test]
    fn the_command_of_a_removed_meter_shows_the_meters_id() {
        let mut state = testing::cluster_of_three();
        let ended = state.commands.commands.get(&CommandId(1)).expect("it was submitted").clone();
        state.registry.meters.remove(&ended.request.meter);
        assert_eq!(command_message(&state, &ended).meter, "#1");
    }
}
