//! The record of what users do: every change that is proposed for somebody says what it changes, and what was there before.
//!
//! ```text
//!   propose: entry --> what? --> Entry::Recorded { who, what, entry }     done and recorded, or neither
//! ```

use base::codes::counted;
use protocol::api::admin as api;
use protocol::meter::{CommandId, NodeId};
use raft_store::state::access::{AccessChange, Role};
use raft_store::state::batch::NewBatch;
use raft_store::state::plant::{Policy, Selector};
use raft_store::state::record::Act;
use raft_store::state::{Entry, State};
use security::caller::Caller;
use security::openid::is_from_provider;

use super::import::changes_text;
use crate::status::names::meter_name;

/// The longest text of one act, characters. An import of many rows is cut off.
const TEXT_MAX: usize = 4_000;

/// Who does what with `entry`; `None`: it is a step of something that is recorded by itself.
pub fn act(caller: &Caller, state: &State, entry: &Entry) -> Option<Act> {
    let mut what = describe(state, entry)?;
    if what.chars().count() > TEXT_MAX {
        what = what.chars().take(TEXT_MAX).collect::<String>() + " ..";
    }
    let by = match entry {
        // Somebody who logs in is known only after that.
        Entry::ChangeAccess { change: AccessChange::AddToken { token, .. }, .. } if token.is_login => {
            token.user.clone()
        }
        // Only his own login changes him.
        Entry::ChangeAccess {
            change: AccessChange::SetUser { name, .. } | AccessChange::SetOpenIdUser { name, .. },
            ..
        } if is_from_provider(name) => name.clone(),
        _ => caller.name(),
    };
    let from = caller.address.map(|address| address.ip().to_string()).unwrap_or_default();
    Some(Act { by, from, what, reason: caller.reason.clone() })
}

fn describe(state: &State, entry: &Entry) -> Option<String> {
    let node = |node: &NodeId| {
        let name = state.membership.members.get(node).map(|member| format!(" ({})", member.name));
        format!("node {node}{}", name.unwrap_or_default())
    };
    Some(match entry {
        Entry::SetDraining { node: id, draining: true } => format!("drain {}", node(id)),
        Entry::SetDraining { node: id, draining: false } => format!("resume {}", node(id)),
        Entry::RemoveNode { node: id } => format!("remove {}", node(id)),
        Entry::UpdateLines { lines, .. } => {
            let rows = lines.iter().map(|row| (row.before.as_ref(), &row.after));
            format!("import {}: {}", counted(lines.len() as u64, "line"), changes_text::<api::LineSpec>(rows))
        }
        Entry::UpdateMeters { meters, .. } => {
            let rows = meters.iter().map(|row| (row.before.as_ref(), &row.after));
            format!("import {}: {}", counted(meters.len() as u64, "meter"), changes_text::<api::MeterSpec>(rows))
        }
        Entry::RemoveLine { name } => format!("remove line {name}"),
        Entry::RemoveMeter { name, .. } => format!("remove meter {name}"),
        Entry::SetMeterEnabled { name, enabled: true, .. } => format!("enable meter {name}"),
        Entry::SetMeterEnabled { name, enabled: false, .. } => format!("disable meter {name}"),
        Entry::SetCalendar { calendar, .. } => {
            let text = |calendar: &raft_store::state::plant::calendar::Calendar| {
                let yearly = calendar
                    .yearly
                    .map(|(begin, end)| format!(", season {}-{}..{}-{}", begin.month, begin.day, end.month, end.day));
                let single = match calendar.seasons.len() {
                    0 => String::new(),
                    count => format!(", {} of single years", counted(count as u64, "season")),
                };
                format!("zone {}{}{single}", calendar.zone, yearly.unwrap_or_default())
            };
            format!("set the calendar: {} -> {}", text(&state.plant.calendar), text(calendar))
        }
        Entry::SetPolicy { policy, .. } => {
            let text =
                |policy: &Policy| format!("\"{}\" for {}, rank {}", policy.schedule, policy.selector, policy.rank);
            let before = state.plant.policies.get(&policy.name).map_or_else(|| "new".to_owned(), &text);
            format!("set schedule {}: {before} -> {}", policy.name, text(policy))
        }
        Entry::RemovePolicy { name, .. } => format!("remove schedule {name}"),
        Entry::SubmitBatch { batch, .. } | Entry::SubmitPausedBatch { batch, .. } => submission(state, batch),
        Entry::CancelCommand { command, .. } => format!("cancel command {}", command_text(state, *command)),
        Entry::PauseBatch { batch, paused: true, .. } => format!("pause commands {batch}"),
        Entry::PauseBatch { batch, paused: false, .. } => format!("resume commands {batch}"),
        Entry::CancelBatch { batch, .. } => format!("cancel commands {batch}"),
        Entry::ChangeAccess { change, .. } => access_change(state, change),
        Entry::ChangeAlarms { changes, .. } => super::alarms::act(state, changes),
        Entry::ChangeDatabase { change, .. } => super::database::act(change)?,
        Entry::ChangeFleet { changes, .. } => super::fleet::act(state, changes),
        _ => return None,
    })
}

fn submission(state: &State, batch: &NewBatch) -> String {
    let action = batch.action.name();
    match batch.meters.as_slice() {
        [only] => format!("{action} on meter {}", meter_name(state, *only)),
        many if batch.selector.is_empty() => {
            let names = many.iter().map(|meter| meter_name(state, *meter)).collect::<Vec<_>>().join(", ");
            format!("{action} on {}: {names}", counted(many.len() as u64, "meter"))
        }
        many => format!("{action} on {}, which are {}", counted(many.len() as u64, "meter"), batch.selector),
    }
}

fn command_text(state: &State, id: CommandId) -> String {
    let command = state.commands.commands.get(&id);
    let meter = command.and_then(|command| state.registry.meters.get(&command.request.meter));
    let action = command.map(|command| command.request.action.name()).unwrap_or_default();
    meter.map_or_else(|| id.to_string(), |meter| format!("{id}, {action} on meter {}", meter.name))
}

fn access_change(state: &State, change: &AccessChange) -> String {
    match change {
        AccessChange::Create { token, .. } => format!("create the cluster's first user, {}", token.user),
        AccessChange::AddAuthority(_) => "replace the authority".to_owned(),
        AccessChange::RemoveAuthorities(old) => match old.len() {
            1 => "stop trusting the old authority".to_owned(),
            count => format!("stop trusting {count} old authorities"),
        },
        AccessChange::SetUser { name, role, area, password } => {
            let password = if password.is_some() { ", with another password" } else { "" };
            user_change(state, name, *role, area.as_ref()) + password
        }
        AccessChange::SetOpenIdUser { name, role, area, .. } => user_change(state, name, *role, area.as_ref()),
        AccessChange::RemoveUser(name) => format!("remove user {name}"),
        AccessChange::SetPassword { name, .. } => format!("set the password of {name}"),
        AccessChange::AddToken { token, .. } if token.is_login => "log in".to_owned(),
        AccessChange::AddToken { id, token } => {
            let name = if token.name.is_empty() { String::new() } else { format!(", {}", token.name) };
            format!("make token {id:016x} for {}{name}", token.user)
        }
        AccessChange::RemoveToken(id) => {
            let is_for_nodes = state.access.join_tokens.contains_key(id);
            let of = state.access.tokens.get(id).map(|token| format!(" of {}", token.user));
            let of = of.or_else(|| is_for_nodes.then(|| " of new nodes".to_owned()));
            format!("remove token {id:016x}{}", of.unwrap_or_default())
        }
        AccessChange::AddJoinToken { id, token } => {
            format!("let {} join, by token {id:016x}", counted(token.uses_left, "node"))
        }
    }
}

fn user_change(state: &State, name: &str, role: Role, area: Option<&Selector>) -> String {
    let text = |role: Role, area: Option<&Selector>| {
        format!("{} for {}", role.name(), area.map_or_else(|| "everything".to_owned(), ToString::to_string))
    };
    let before =
        state.access.users.get(name).map_or_else(|| "new".to_owned(), |user| text(user.role, user.area.as_ref()));
    let source = if is_from_provider(name) { " as the OpenID provider says" } else { "" };
    format!("set user {name}{source}: {before} -> {}", text(role, area))
}

#[cfg(test)]
mod tests {
    use raft_store::state::UnixMillis;
    use raft_store::state::registry::LineUpdate;

    use super::*;
    use crate::status::testing;

    #[test]
    fn a_change_of_a_line_says_what_was_there_before() {
        let state = testing::cluster_of_three();
        let before = state.registry.line_spec("l1").expect("a line").clone();
        let after = raft_store::state::registry::LineSpec { baud: 9600, ..before.clone() };
        let entry = Entry::UpdateLines { at: UnixMillis(1), lines: vec![LineUpdate { before: Some(before), after }] };
        let act = act(&Caller::default(), &state, &entry).expect("it is recorded");
        assert_eq!(act.what, "import 1 line: l1: baud \"2400\" -> \"9600\"");
    }

    #[test]
    fn what_the_cluster_does_by_itself_is_not_recorded() {
        let entry = Entry::ExpireCommands { at: UnixMillis(1) };
        assert_eq!(act(&Caller::default(), &State::default(), &entry), None);
    }
}
