//! The record of what users do: every change that is proposed for somebody says what it changes, and what was there before.
//!
//! ```text
//!   propose: entry --> what? --> Entry::Recorded { who, what, entry }     done and recorded, or neither
//! ```

use api_messages::admin as api;
use imports::changes_text;
use message_codes::coded;
use message_codes::{Message, counted};
use metering_model::meter::{CommandId, NodeId};
use plant_state::access::{AccessChange, Role};
use plant_state::batch::NewBatch;
use plant_state::inventory::InventoryChange;
use plant_state::plant::{Policy, Selector};
use plant_state::record::{Act, shortened};
use plant_state::recovery_key::RecoveryKeyChange;
use plant_state::{Entry, State};
use security::caller::Caller;
use security::openid::is_from_provider;
use status::names::meter_name;

/// The longest text of one act, characters. An import of many rows is cut off.
const TEXT_MAX: usize = 4_000;

/// How the audit log has an entry that is proposed for a user.
#[derive(Debug, PartialEq, Eq)]
pub enum Audited<T> {
    As(T),
    /// It is a step of something that is recorded by itself.
    Elsewhere,
    /// Only nodes propose it. A call that did so would not be recorded, so it fails.
    NotForUsers,
}

/// Who does what with `entry`.
pub fn act(caller: &Caller, state: &State, entry: &Entry) -> Audited<Act> {
    let what = match describe(state, entry) {
        Audited::As(what) => shortened(what, TEXT_MAX),
        Audited::Elsewhere => return Audited::Elsewhere,
        Audited::NotForUsers => return Audited::NotForUsers,
    };
    let by = match entry {
        // Somebody who logs in is known only after that.
        Entry::ChangeAccess { change: AccessChange::AddToken { token, .. }, .. }
            if token.is_login && !token.is_link() =>
        {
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
    Audited::As(Act { by, from, what, reason: caller.reason.clone() })
}

#[deny(clippy::wildcard_enum_match_arm, reason = "a new entry must not be left out by default")]
fn describe(state: &State, entry: &Entry) -> Audited<Message> {
    let node = |node: &NodeId| {
        let name = state.membership.members.get(node).map(|member| format!(" ({})", member.name));
        format!("{node}{}", name.unwrap_or_default())
    };
    Audited::As(match entry {
        Entry::SetDraining { node: id, draining: true } => coded!(act::NodeDrained { node: node(id) }),
        Entry::SetDraining { node: id, draining: false } => coded!(act::NodeResumed { node: node(id) }),
        Entry::RemoveNode { node: id } => coded!(act::NodeRemoved { node: node(id) }),
        Entry::UpdateLines { lines, .. } => {
            let rows = lines.iter().map(|row| (row.before.as_ref(), &row.after));
            coded!(act::LinesImported { lines: lines.len(), changes: changes_text::<api::LineSpec>(rows) })
        }
        Entry::UpdateMeters { meters, .. } => {
            let rows = meters.iter().map(|row| (row.before.as_ref(), &row.after));
            coded!(act::MetersImported { meters: meters.len(), changes: changes_text::<api::MeterSpec>(rows) })
        }
        Entry::IfUnchanged { entry, .. } => return describe(state, entry),
        Entry::RenamePlace { rename, .. } => super::billing::rename_act(rename),
        Entry::RemoveLine { name } => coded!(act::LineRemoved { line: name }),
        Entry::RemoveMeter { name, .. } => coded!(act::MeterRemoved { meter: name }),
        Entry::SetMeterEnabled { name, enabled: true, .. } => coded!(act::MeterEnabled { meter: name }),
        Entry::SetMeterEnabled { name, enabled: false, .. } => coded!(act::MeterDisabled { meter: name }),
        Entry::SetCalendar { calendar, .. } | Entry::ChooseCalendar { calendar, .. } => {
            let text = |calendar: &plant_state::plant::calendar::Calendar| {
                let yearly = calendar
                    .yearly
                    .map(|(begin, end)| format!(", season {}-{}..{}-{}", begin.month, begin.day, end.month, end.day));
                let single = match calendar.seasons.len() {
                    0 => String::new(),
                    count => format!(", {} of single years", counted(count as u64, "season")),
                };
                format!("zone {}{}{single}", calendar.zone, yearly.unwrap_or_default())
            };
            coded!(act::CalendarSet { before: text(&state.plant.calendar), after: text(calendar) })
        }
        Entry::SetPolicy { policy, .. } => {
            let text =
                |policy: &Policy| format!("\"{}\" for {}, rank {}", policy.schedule, policy.selector, policy.rank);
            let before = state.plant.policies.get(&policy.name).map_or_else(|| "new".to_owned(), &text);
            coded!(act::ScheduleSet { name: policy.name, before, after: text(policy) })
        }
        Entry::RemovePolicy { name, .. } => coded!(act::ScheduleRemoved { name }),
        Entry::SubmitBatch { batch, .. } | Entry::SubmitPausedBatch { batch, .. } => submission(state, batch),
        Entry::CancelCommand { command, .. } => cancellation(state, *command),
        Entry::PauseBatch { batch, paused: true, .. } => coded!(act::CommandsPaused { batch }),
        Entry::PauseBatch { batch, paused: false, .. } => coded!(act::CommandsResumed { batch }),
        Entry::CancelBatch { batch, .. } => coded!(act::CommandsCancelled { batch }),
        Entry::ChangeAccess { change, .. } => access_change(state, change),
        Entry::ChangeAlarms { changes, .. } => super::alarms::act(state, changes),
        Entry::SetAlarmRule { name, rule } => super::alarms::rule_act(state, name, rule.as_ref()),
        Entry::ChangeDatabase { change, .. } => match super::database::act(change) {
            Some(act) => act,
            None => return Audited::NotForUsers,
        },
        Entry::ChangeRadio { change } => match super::radio::act(state, change) {
            Some(act) => act,
            None => return Audited::NotForUsers,
        },
        Entry::ChangeOutlet { name, change } => match super::outlets::act(state, name, change) {
            Some(act) => act,
            None => return Audited::NotForUsers,
        },
        Entry::ChangeRecoveryKey { change: RecoveryKeyChange::Confirm } => coded!(act::RecoveryKeyConfirmed),
        Entry::ChangeProfiles { change, .. } => match super::profiles::act(state, change) {
            Some(act) => act,
            None => return Audited::NotForUsers,
        },
        Entry::ChangeSettings { change } => super::settings::act(state, change),
        Entry::ChangeFleet { changes, .. } => super::fleet::act(state, changes),
        Entry::SetValveRules { demands, .. } => control::valve_rules::act(*demands),
        Entry::ChangeInventory { change: InventoryChange::AcceptLoss(_), .. } => {
            coded!(act::LossAccepted { what: state.inventory.missing_text() })
        }
        Entry::ChangeInventory { change: InventoryChange::SwitchMail { is_on, information_from }, .. } => {
            let month = if information_from.is_empty() { "no month" } else { information_from };
            if *is_on { coded!(act::MailTurnedOn { month }) } else { coded!(act::MailTurnedOff) }
        }
        Entry::ChangeInventory { change: InventoryChange::DecideLinks { keeps }, .. } => {
            if *keeps {
                coded!(act::SuspendedLinksKept)
            } else {
                coded!(act::SuspendedLinksRevoked)
            }
        }
        Entry::ChangeInventory { change: InventoryChange::AcknowledgeRestore, .. } => coded!(act::RestoreAcknowledged),
        Entry::ChangeInventory { change: InventoryChange::AcknowledgeSpoolLosses(losses), .. } => {
            let nodes = losses.iter().map(|(_, loss)| loss.name.as_str()).collect::<Vec<_>>().join(", ");
            let records = losses.iter().fold(0_u64, |sum, (_, loss)| sum.saturating_add(loss.records));
            coded!(act::SpoolLossAcknowledged { records, nodes })
        }
        // The first step of drafting a run.
        Entry::ChangeInventory { change: InventoryChange::NumberRun { .. }, .. } => return Audited::Elsewhere,
        // The first step of removing a line, and the audit log itself.
        Entry::RevokeLines { .. } | Entry::RecordActs { .. } | Entry::Recorded { .. } => return Audited::Elsewhere,
        Entry::CreateCluster { .. }
        | Entry::AddNode { .. }
        | Entry::AdmitNode { .. }
        | Entry::SetNodeAddress { .. }
        | Entry::ImportLines { .. }
        | Entry::ImportMeters { .. }
        | Entry::AdoptLines { .. }
        | Entry::AdoptMeters { .. }
        | Entry::ForgetEndedDuties { .. }
        | Entry::AssignLines { .. }
        | Entry::ReleaseLines { .. }
        | Entry::ReportUnits { .. }
        | Entry::SubmitCommand { .. }
        | Entry::StartCommand { .. }
        | Entry::FinishCommand { .. }
        | Entry::ExpireCommands { .. }
        | Entry::ExpirePaused { .. }
        | Entry::ForgetCommands { .. }
        | Entry::ForgetActs { .. }
        | Entry::RaiseLevel { .. }
        | Entry::ChangeInventory { .. }
        | Entry::ChangeRecovery { .. }
        | Entry::ChangeRecoveryKey { change: RecoveryKeyChange::Create(_) }
        | Entry::ChangeServers { .. } => return Audited::NotForUsers,
    })
}

fn submission(state: &State, batch: &NewBatch) -> Message {
    let action = batch.action.name();
    match batch.meters.as_slice() {
        [only] => coded!(act::CommandSubmitted { action, meter: meter_name(state, *only) }),
        many if batch.selector.is_empty() => {
            let names = many.iter().map(|meter| meter_name(state, *meter)).collect::<Vec<_>>().join(", ");
            coded!(act::CommandsSubmittedByList { action, meters: many.len(), names })
        }
        many => coded!(act::CommandsSubmitted { action, meters: many.len(), selector: batch.selector }),
    }
}

fn cancellation(state: &State, id: CommandId) -> Message {
    let command = state.commands.commands.get(&id);
    let meter = command.and_then(|command| state.registry.meters.get(&command.request.meter));
    let action = command.map(|command| command.request.action.name()).unwrap_or_default();
    match meter {
        Some(meter) => coded!(act::CommandCancelled { command: id, action, meter: meter.name }),
        None => coded!(act::UnknownCommandCancelled { command: id }),
    }
}

fn access_change(state: &State, change: &AccessChange) -> Message {
    match change {
        AccessChange::Create { token, .. } => coded!(act::FirstUserCreated { user: token.user }),
        AccessChange::AddAuthority(_) => coded!(act::AuthorityReplaced),
        AccessChange::RemoveAuthorities(old) => match old.len() {
            1 => coded!(act::AuthorityForgotten),
            count => coded!(act::AuthoritiesForgotten { count }),
        },
        AccessChange::SetUser { name, role, area, password } => {
            user_change(state, name, *role, area.as_ref(), password.is_some())
        }
        AccessChange::SetOpenIdUser { name, role, area, .. } => user_change(state, name, *role, area.as_ref(), false),
        AccessChange::RemoveUser(name) => coded!(act::UserRemoved { user: name }),
        AccessChange::SetPassword { name, .. } => coded!(act::PasswordSet { user: name }),
        AccessChange::AddToken { token, .. } if token.is_link() => coded!(act::LoginLinkMade { user: token.user }),
        AccessChange::AddToken { token, .. } if token.is_login => coded!(act::LoggedIn),
        AccessChange::AddToken { id, token } => {
            let name = if token.name.is_empty() { String::new() } else { format!(", {}", token.name) };
            coded!(act::TokenMade { token: format!("{id:016x}"), user: format!("{}{name}", token.user) })
        }
        AccessChange::RemoveToken(id) => {
            let is_for_nodes = state.access.join_tokens.contains_key(id);
            let of = state.access.tokens.get(id).map(|token| format!(" of {}", token.user));
            let of = of.or_else(|| is_for_nodes.then(|| " of new nodes".to_owned()));
            coded!(act::TokenRemoved { token: format!("{id:016x}{}", of.unwrap_or_default()) })
        }
        AccessChange::AddJoinToken { id, token } => {
            coded!(act::NodesLetJoin { nodes: token.uses_left, token: format!("{id:016x}") })
        }
    }
}

fn user_change(state: &State, name: &str, role: Role, area: Option<&Selector>, has_password: bool) -> Message {
    let text = |role: Role, area: Option<&Selector>| {
        format!("{} for {}", role.name(), area.map_or_else(|| "everything".to_owned(), ToString::to_string))
    };
    let before =
        state.access.users.get(name).map_or_else(|| "new".to_owned(), |user| text(user.role, user.area.as_ref()));
    let (user, after) = (name, text(role, area));
    match () {
        () if is_from_provider(name) => coded!(act::UserSetByProvider { user, before, after }),
        () if has_password => coded!(act::UserSetWithPassword { user, before, after }),
        () => coded!(act::UserSet { user, before, after }),
    }
}

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;
    use plant_state::registry::LineUpdate;
    use status::testing;

    use super::*;

    #[test]
    fn a_change_of_a_line_says_what_was_there_before() {
        let state = testing::cluster_of_three();
        let before = state.registry.line_spec("l1").expect("a line").clone();
        let after = plant_state::registry::LineSpec { baud: 9600, ..before.clone() };
        let entry = Entry::UpdateLines { at: UnixMillis(1), lines: vec![LineUpdate { before: Some(before), after }] };
        let what = "import 1 line: l1: baud \"2400\" -> \"9600\"";
        assert!(matches!(act(&Caller::default(), &state, &entry), Audited::As(act) if act.what == what));
    }

    #[test]
    fn what_the_cluster_does_by_itself_is_not_for_users() {
        let entry = Entry::ExpireCommands { at: UnixMillis(1) };
        assert_eq!(act(&Caller::default(), &State::default(), &entry), Audited::NotForUsers);
    }
}
