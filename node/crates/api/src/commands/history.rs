//! Finding commands: first in the replicated state, then in the database, as long as that keeps them.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use api_messages::admin as api;
use message_codes::coded;
use metering_model::meter::CommandId;
use plant_state::State;
use plant_state::command::{Command, Phase};
use plant_state::registry::Meter;
use reading_store::{Columns, CommandColumn, CommandQuery, Order};
use status::names::meter_name;
use tonic::Status;

use super::find;
use super::messages::{command_message, state_name, stored_message};
use crate::errors::{check_span, database_error, not_found};
use crate::names::{find_meter, id_of};
use crate::selection::AskedMeters;
use crate::sorting::order;
use crate::{Admin, selection};

const OPEN_STATES: [&str; 2] = ["queued", "running"];
const ENDED_STATES: [&str; 8] =
    ["verified", "acknowledged", "answered", "refused", "failed", "expired", "cancelled", "unknown"];
/// The later, the more somebody has to look.
const BY_URGENCY: &[&str] = &[
    "verified",
    "answered",
    "acknowledged",
    "running",
    "queued",
    "cancelled",
    "unknown",
    "expired",
    "refused",
    "failed",
];
const COLUMNS: &Columns<CommandColumn> = &[
    ("id", CommandColumn::Id),
    ("meter", CommandColumn::Meter),
    ("result", CommandColumn::State(BY_URGENCY)),
    ("ended", CommandColumn::Ended),
];
/// The rows before a page are read too.
const OFFSET_MAX: u32 = 100_000;

/// Refuses a filter by a state that no command can have.
pub(super) fn check_state(word: &str) -> Result<(), Status> {
    if !word.is_empty() && !OPEN_STATES.contains(&word) && !ENDED_STATES.contains(&word) {
        let known = [&OPEN_STATES[..], &ENDED_STATES].concat().join(", ");
        return Err(coded!(error::ChoiceUnknown { kind: "state", text: word, choices: known }).invalid_argument());
    }
    Ok(())
}

pub(super) fn urgency(state: &str) -> usize {
    BY_URGENCY.iter().position(|known| *known == state).unwrap_or(0)
}

/// What a command is sorted by, in the order that the database has too.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum SortKey {
    Ascending(u64, String),
    Descending(Reverse<(u64, String)>),
    /// It has not ended.
    Absent,
}

impl SortKey {
    fn new(
        order: Order<CommandColumn>,
        id: u64,
        state: &str,
        ended: Option<u64>,
        meter: impl Fn() -> String,
    ) -> (Self, Reverse<u64>) {
        let value = match order.by {
            CommandColumn::Id => Some((id, String::new())),
            CommandColumn::Meter => Some((0, meter())),
            CommandColumn::State(_) => Some((urgency(state) as u64, String::new())),
            CommandColumn::Ended => ended.map(|at| (at, String::new())),
        };
        let key = match value {
            Some(value) if order.is_descending => Self::Descending(Reverse(value)),
            Some((number, text)) => Self::Ascending(number, text),
            None => Self::Absent,
        };
        (key, Reverse(id))
    }

    fn of_command(order: Order<CommandColumn>, state: &State, command: &Command) -> (Self, Reverse<u64>) {
        let ended = if let Phase::Ended { at, .. } = command.phase { Some(at.0) } else { None };
        Self::new(order, command.id.0, state_name(command), ended, || meter_name(state, command.request.meter))
    }

    fn of_message(order: Order<CommandColumn>, command: &api::Command) -> (Self, Reverse<u64>) {
        let ended = command.history.last().filter(|_| !OPEN_STATES.contains(&command.state.as_str()));
        Self::new(order, command.id, &command.state, ended.map(|end| end.at), || command.meter.clone())
    }
}

impl Admin {
    pub(super) fn has_database(&self) -> bool {
        !self.config.mysql.endpoints.is_empty()
    }

    pub(super) async fn find_command(&self, id: u64) -> Result<api::Command, Status> {
        let state = self.read().await?.state;
        let found = find(&state, id);
        if found.is_ok() || !(1..=state.commands.next_command).contains(&id) {
            return found;
        }
        let missing = match self.area() {
            Some(area) => coded!(error::CommandNotKeptOrHidden { command: id, area }).not_found(),
            None => coded!(error::CommandNotKept { command: id }).not_found(),
        };
        if !self.has_database() {
            return Err(missing);
        }
        let meters = self.asked_meters(&state, &AskedMeters::default()).await?;
        let query = CommandQuery { ids: Some(vec![id]), meters, limit: 1, ..CommandQuery::default() };
        let stored = self.reader.commands(&query).await.map_err(database_error)?;
        stored.into_iter().next().map(stored_message).ok_or(missing)
    }

    pub(crate) async fn list_commands(
        &self,
        request: &api::ListCommandsRequest,
        limit: u32,
    ) -> Result<api::ListCommandsReply, Status> {
        let (offset, sort) = (request.offset, if request.sort.is_empty() { "-id" } else { &request.sort });
        if offset > OFFSET_MAX {
            return Err(coded!(error::OffsetTooLarge { offset, most: OFFSET_MAX }).invalid_argument());
        }
        let (order, end) = (order(sort, COLUMNS)?, offset + limit);
        let state = self.read().await?.state;
        let mut filter = Filter::new(&state, request)?;
        if self.area().is_some() {
            filter.add_meters(state.registry.meters.keys().map(|meter| meter.0).collect());
        }
        let is_history_asked =
            self.has_database() && !request.open_only && !OPEN_STATES.contains(&request.state.as_str());
        let mut history_error = String::new();
        if !request.meter.is_empty() {
            let known =
                find_meter(&state, &request.meter).ok().map(|meter| meter.id.0).or_else(|| id_of(&request.meter));
            let mut meters: BTreeSet<u64> = known.into_iter().collect();
            if self.has_database() {
                match self.reader.meters_named(&request.meter).await {
                    Ok(stored) => meters.extend(stored),
                    Err(error) => history_error = error.to_string(),
                }
            }
            if meters.is_empty() {
                return Err(not_found("meter", &request.meter));
            }
            filter.add_meters(meters);
        }
        let mut first =
            Vec::from_iter(state.commands.commands.values().filter(|command| filter.takes(&state, command)));
        first.sort_by_cached_key(|command| SortKey::of_command(order, &state, command));
        let mut commands =
            Vec::from_iter(first.iter().take(end as usize).map(|command| command_message(&state, command)));
        if is_history_asked && history_error.is_empty() {
            match self.reader.commands(&CommandQuery { order: Some(order), ..filter.query(end) }).await {
                Ok(stored) => commands.extend(stored.into_iter().map(stored_message)),
                Err(error) => history_error = error.to_string(),
            }
        }
        // Ended commands are in the database before they leave the state.
        let mut seen = BTreeSet::new();
        commands.retain(|command| seen.insert(command.id));
        commands.sort_by_cached_key(|command| SortKey::of_message(order, command));
        let commands = commands.into_iter().take(end as usize).skip(offset as usize).collect();
        Ok(api::ListCommandsReply { commands, history_error })
    }
}

struct Filter {
    open_only: bool,
    /// `None`: any.
    meters: Option<BTreeSet<u64>>,
    state: Option<String>,
    from: Option<u64>,
    to: Option<u64>,
    asked_by: Option<String>,
    batch: Option<u64>,
    before: Option<u64>,
}

impl Filter {
    /// Without the name of the meter: the database may know more meters of that name.
    fn new(state: &State, request: &api::ListCommandsRequest) -> Result<Self, Status> {
        check_state(&request.state)?;
        check_span(request.from, request.to)?;
        let selected = selection::selector(state, &request.selector)?.map(|selector| {
            let is_selected = |meter: &&Meter| state.registry.is_selected(meter, &selector);
            state.registry.all_meters().filter(is_selected).map(|meter| meter.id.0).collect()
        });
        let text = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
        let number = |number: u64| Some(number).filter(|number| *number > 0);
        Ok(Self {
            open_only: request.open_only,
            meters: selected,
            state: text(&request.state),
            from: number(request.from),
            to: number(request.to),
            asked_by: text(&request.asked_by),
            batch: number(request.batch),
            before: number(request.before),
        })
    }

    fn add_meters(&mut self, meters: BTreeSet<u64>) {
        self.meters = Some(match self.meters.take() {
            Some(selected) => selected.intersection(&meters).copied().collect(),
            None => meters,
        });
    }

    fn takes(&self, state: &State, command: &Command) -> bool {
        let batch = state.commands.batch_of(command.id);
        let is_by = |person: &String| batch.is_some_and(|(_, batch)| batch.asked_by == *person);
        (command.is_open() || !self.open_only)
            && self.meters.as_ref().is_none_or(|meters| meters.contains(&command.request.meter.0))
            && self.state.as_ref().is_none_or(|wanted| wanted == state_name(command))
            && self.from.is_none_or(|from| command.requested_at.0 >= from)
            && self.to.is_none_or(|to| command.requested_at.0 < to)
            && self.asked_by.as_ref().is_none_or(is_by)
            && self.batch.is_none_or(|wanted| batch.is_some_and(|(first, _)| first == CommandId(wanted)))
            && self.before.is_none_or(|before| command.id.0 < before)
    }

    fn query(&self, limit: u32) -> CommandQuery {
        CommandQuery {
            ids: None,
            is_change: false,
            order: None,
            meters: self.meters.as_ref().map(|meters| meters.iter().copied().collect()),
            state: self.state.clone(),
            from: self.from,
            to: self.to,
            asked_by: self.asked_by.clone(),
            batch: self.batch,
            before: self.before,
            limit,
        }
    }
}

/// For tests of other files.
#[cfg(test)]
pub(super) fn ended_states() -> [&'static str; 8] {
    ENDED_STATES
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;

    fn ids(request: &api::ListCommandsRequest) -> Vec<u64> {
        let state = testing::cluster_of_three();
        let filter = Filter::new(&state, request).expect("it is sound");
        state.commands.commands.values().filter(|command| filter.takes(&state, command)).map(|c| c.id.0).collect()
    }

    #[test]
    fn commands_are_found_by_everything_they_have() {
        let all = api::ListCommandsRequest::default();
        assert_eq!(ids(&all), [1, 2]);
        assert_eq!(ids(&api::ListCommandsRequest { open_only: true, ..all.clone() }), [2]);
        assert_eq!(ids(&api::ListCommandsRequest { selector: "name=m1".to_owned(), ..all.clone() }), [1]);
        assert_eq!(ids(&api::ListCommandsRequest { state: "verified".to_owned(), ..all.clone() }), [1]);
        assert_eq!(ids(&api::ListCommandsRequest { from: 2_500, ..all.clone() }), [2]);
        assert_eq!(ids(&api::ListCommandsRequest { to: 2_500, ..all.clone() }), [1]);
        assert_eq!(ids(&api::ListCommandsRequest { before: 2, ..all.clone() }), [1]);
        assert_eq!(ids(&api::ListCommandsRequest { asked_by: "li".to_owned(), ..all.clone() }), [0; 0]);
        assert_eq!(ids(&api::ListCommandsRequest { batch: 1, ..all }), [0; 0], "an older release had no batches");
    }

    #[test]
    fn what_cannot_be_is_refused_with_the_remedy() {
        let state = testing::cluster_of_three();
        let refused = |request: &api::ListCommandsRequest| match Filter::new(&state, request) {
            Err(status) => status.message().to_owned(),
            Ok(_) => String::new(),
        };
        let all = api::ListCommandsRequest::default();
        assert!(refused(&api::ListCommandsRequest { state: "done".to_owned(), ..all.clone() }).contains("verified"));
        assert!(refused(&api::ListCommandsRequest { from: 2, to: 1, ..all.clone() }).contains("swap them"));
        assert!(refused(&api::ListCommandsRequest { selector: "regoin=x".to_owned(), ..all }).contains("regoin"));
    }
}
