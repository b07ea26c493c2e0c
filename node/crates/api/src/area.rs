//! What a user with an area sees: a state that has only the lines and meters of the area, and their commands.
//!
//! So a list, a search or a command for many cannot reach beyond it. Questions to the database get the area as a condition.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Action, CommandId, LineId, MeterId};
use plant_state::access::AccessChange;
use plant_state::alarms::AlarmChange;
use plant_state::inventory::InventoryChange;
use plant_state::plant::Selector;
use plant_state::registry::{Line, LineUpdate, MeterUpdate, Registry};
use plant_state::{Entry, State};
use security::openid::is_from_provider;

/// Areas whose lines and meters are remembered.
const REMEMBERED: usize = 32;

/// The lines and meters of areas, worked out again when lines or meters have changed. Clones share them.
#[derive(Debug, Clone, Default)]
pub struct Areas {
    /// By selector: of which registry, and the part of it.
    parts: Arc<Mutex<HashMap<String, (Registry, Registry)>>>,
}

impl Areas {
    /// `state` as somebody sees it who may see only `area`.
    pub fn visible(&self, state: &State, area: &Selector) -> State {
        let registry = self.part(&state.registry, area);
        let mut visible = state.clone();
        let is_seen = |meter| registry.meters.contains_key(&meter);
        let commands = state.commands.commands.iter().filter(|(_, command)| is_seen(command.request.meter));
        visible.commands.commands = commands.map(|(id, command)| (*id, command.clone())).collect();
        let batches = state.commands.batches.iter().filter(|(first, batch)| {
            let last = first.0 + u64::from(batch.count);
            visible.commands.commands.range(**first..CommandId(last)).next().is_some()
        });
        visible.commands.batches = batches.map(|(first, batch)| (*first, batch.clone())).collect();
        visible.registry = registry;
        visible
    }

    fn part(&self, registry: &Registry, area: &Selector) -> Registry {
        let mut parts = self.parts.lock().unwrap_or_else(PoisonError::into_inner);
        let key = area.to_string();
        if let Some((of, part)) = parts.get(&key)
            && of.lines.ptr_eq(&registry.lines)
            && of.meters.ptr_eq(&registry.meters)
        {
            return part.clone();
        }
        if parts.len() >= REMEMBERED {
            parts.clear();
        }
        let part = registry.part(area);
        parts.insert(key, (registry.clone(), part.clone()));
        part
    }
}

/// Whether `selector` has all terms of `area`, so that it names nothing beyond it.
pub fn is_narrower(selector: Option<&Selector>, area: &Selector) -> bool {
    let has = |term: (&str, &str)| selector.is_some_and(|selector| selector.terms().any(|own| own == term));
    area.terms().all(has)
}

/// Whether all meters of a line are visible. Otherwise what concerns the whole line concerns others, too.
pub fn sees_whole_line(visible: &State, state: &State, line: LineId) -> bool {
    visible.registry.meters_of(line).count() == state.registry.meters_of(line).count()
}

/// Says why a change reaches beyond `area`, if it does. `visible`: of `state`, what its proposer sees.
///
/// A change of something that does not exist is let through: the state machine refuses it.
pub fn refuse_outside(visible: &State, state: &State, area: &Selector, entry: &Entry) -> Result<(), Message> {
    let refuse = |what: Option<String>| what.map_or(Ok(()), |what| Err(coded!(error::OutsideArea { what, area })));
    let part_of = |line: &Line| {
        let is_whole = visible.registry.lines.contains_key(&line.id) && sees_whole_line(visible, state, line.id);
        (!is_whole).then(|| format!("a part of line {}", line.spec.name))
    };
    match entry {
        Entry::UpdateLines { lines, .. } => refuse_lines(visible, state, area, lines),
        Entry::RemoveLine { name } => refuse(state.registry.line_named(name).and_then(part_of)),
        // Only as the first step of removing a line: the leader chooses where lines go.
        Entry::RevokeLines { lines, .. } if lines.iter().all(|line| line.to.is_none()) => {
            refuse(lines.iter().filter_map(|revoked| state.registry.lines.get(&revoked.line)).find_map(part_of))
        }
        Entry::UpdateMeters { meters, .. } => {
            // As they would be: a meter has the labels of its line, too.
            let is_outside = |row: &&MeterUpdate| {
                !visible.registry.would_select(area, &row.after) || is_hidden(visible, state, &row.after.name)
            };
            refuse(meters.iter().find(is_outside).map(|row| format!("meter {}", row.after.name)))
        }
        Entry::RemoveMeter { name, .. } | Entry::SetMeterEnabled { name, .. } => {
            refuse(is_hidden(visible, state, name).then(|| format!("meter {name}")))
        }
        Entry::SubmitBatch { batch, .. } | Entry::SubmitPausedBatch { batch, .. } => {
            let is_inside = |id: &&MeterId| {
                let meter = visible.registry.meters.get(id);
                // Such a telegram may be for any meter of the line.
                let is_free = matches!(batch.action, Action::Raw(_));
                meter.is_some_and(|meter| !is_free || sees_whole_line(visible, state, meter.line))
            };
            let outside = batch.meters.iter().find(|id| !is_inside(id));
            refuse(outside.map(|id| format!("meter #{id}, or another one on its line,")))
        }
        Entry::CancelCommand { command, .. } => {
            let [is_seen, exists] = [visible, state].map(|state| state.commands.commands.contains_key(command));
            refuse((exists && !is_seen).then(|| format!("command {command}")))
        }
        Entry::PauseBatch { batch, .. } | Entry::CancelBatch { batch, .. } => {
            let is_whole = visible.commands.of_batch(*batch).count() == state.commands.of_batch(*batch).count();
            refuse((!is_whole).then(|| format!("a part of batch {batch}")))
        }
        Entry::ChangeAlarms { changes, .. } => {
            let are_inside = changes.iter().all(|change| is_alarm_inside(visible, state, area, change));
            refuse((!are_inside).then(|| "an alarm or silence that also concerns others".to_owned()))
        }
        Entry::SetAlarmRule { name, rule } => {
            let mut rules = state.alarm_rules.all.get(name).into_iter().chain(rule);
            let are_inside = rules.all(|rule| is_narrower(rule.selector.as_ref(), area));
            refuse((!are_inside).then(|| format!("alarm rule {name}")))
        }
        Entry::ChangeAccess { change, .. } if is_about_own_account(change) => Ok(()),
        // The audit log of what the user did without an entry, which was checked there.
        Entry::RecordActs { .. }
        | Entry::ChangeInventory {
            change: InventoryChange::Journal { .. } | InventoryChange::NumberRun { .. }, ..
        } => Ok(()),
        Entry::RenamePlace { rename, .. } => {
            let outside = [&rename.from, &rename.to].into_iter().find(|place| !place.is_selected_by(area));
            refuse(outside.map(metering_model::place::Place::path))
        }
        Entry::Recorded { entry, .. } | Entry::IfUnchanged { entry, .. } => refuse_outside(visible, state, area, entry),
        // Whatever is not allowed above is refused, a new entry too.
        _ => Err(coded!(error::PlantOutsideArea { area })),
    }
}

fn is_hidden(visible: &State, state: &State, meter: &str) -> bool {
    state.registry.meter_named(meter).is_some() && visible.registry.meter_named(meter).is_none()
}

fn refuse_lines(visible: &State, state: &State, area: &Selector, lines: &[LineUpdate]) -> Result<(), Message> {
    let is_inside = |row: &LineUpdate| Line { id: LineId(0), spec: row.after.clone() }.is_selected_by(area);
    if let Some(row) = lines.iter().find(|row| !is_inside(row)) {
        return Err(coded!(error::OutsideArea { what: format!("line {}", row.after.name), area }));
    }
    let is_whole = |row: &LineUpdate| {
        let line = state.registry.line_named(&row.after.name);
        line.is_none_or(|line| line.is_selected_by(area) && sees_whole_line(visible, state, line.id))
    };
    if let Some(row) = lines.iter().find(|row| !is_whole(row)) {
        return Err(coded!(error::OutsideArea { what: format!("a part of line {}", row.after.name), area }));
    }
    // Under another name it could be the channel of a line outside the area.
    let is_moved = |row: &&LineUpdate| row.before.as_ref().map(|line| &line.endpoint) != Some(&row.after.endpoint);
    lines.iter().find(is_moved).map_or(Ok(()), |row| Err(coded!(error::EndpointOutsideArea { line: row.after.name })))
}

#[deny(clippy::wildcard_enum_match_arm, reason = "a new change must not be allowed by default")]
fn is_alarm_inside(visible: &State, state: &State, area: &Selector, change: &AlarmChange) -> bool {
    let is_own_finding = |trouble: &plant_state::alarms::Trouble| {
        trouble.meter_of_finding().is_some_and(|meter| visible.registry.meter_named(meter).is_some())
    };
    match change {
        // So that the finding can be acknowledged.
        AlarmChange::Open { trouble, .. } => is_own_finding(trouble),
        AlarmChange::Acknowledge { number, .. } => state
            .alarms
            .alarms
            .get(number)
            .is_none_or(|alarm| alarm.trouble.is_within(area) || is_own_finding(&alarm.trouble)),
        AlarmChange::RemoveSilence(number) => {
            state.alarms.silences.get(number).is_none_or(|silence| is_narrower(silence.selector.as_ref(), area))
        }
        AlarmChange::AddSilence(silence) => is_narrower(silence.selector.as_ref(), area),
        AlarmChange::Update { .. }
        | AlarmChange::Tell { .. }
        | AlarmChange::End { .. }
        | AlarmChange::OpenAt { .. }
        | AlarmChange::EndAt { .. }
        | AlarmChange::AddEnded { .. }
        | AlarmChange::Retime { .. }
        | AlarmChange::Remind { .. }
        | AlarmChange::AddChannel(_)
        | AlarmChange::Sent { .. } => false,
    }
}

/// What logins, tokens and a new password propose. Their calls check whose account it is.
#[deny(clippy::wildcard_enum_match_arm, reason = "a new change must not be allowed by default")]
fn is_about_own_account(change: &AccessChange) -> bool {
    match change {
        AccessChange::AddToken { .. }
        | AccessChange::RemoveToken(_)
        | AccessChange::SetPassword { .. }
        | AccessChange::SetOpenIdUser { .. } => true,
        AccessChange::SetUser { name, .. } => is_from_provider(name),
        AccessChange::Create { .. }
        | AccessChange::AddAuthority(_)
        | AccessChange::RemoveAuthorities(_)
        | AccessChange::RemoveUser(_)
        | AccessChange::AddJoinToken { .. } => false,
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::{Epoch, NodeId};
    use plant_state::UnixMillis;
    use plant_state::assignment::Revocation;
    use plant_state::batch::NewBatch;
    use plant_state::database::DatabaseChange;
    use plant_state::registry::MeterSpec;
    use status::testing;

    use super::*;

    const AT: UnixMillis = UnixMillis(9);

    /// m1 and m2 are on l1, and only m1 is in the area. Command 1 is for m1, command 2 for m2.
    fn plant() -> State {
        let mut state = testing::cluster_of_three();
        let own = state.registry.meter_spec("m1").expect("m1");
        let meters = vec![MeterSpec { labels: [("station".to_owned(), "S1".to_owned())].into(), ..own }];
        let submit = |meter: u64| Entry::SubmitBatch {
            at: AT,
            batch: NewBatch {
                meters: vec![MeterId(meter)],
                action: Action::ReadNow,
                deadline: UnixMillis(99),
                key: meter.to_string(),
                asked_by: String::new(),
                selector: String::new(),
                interval_ms: 0,
            },
        };
        testing::applied(&mut state, vec![Entry::ImportMeters { at: AT, meters }, submit(1), submit(2)]);
        state
    }

    /// Empty: it is allowed.
    fn refusal(entry: &Entry) -> String {
        let (state, area) = (plant(), "station=S1".parse().expect("a selector"));
        let visible = Areas::default().visible(&state, &area);
        refuse_outside(&visible, &state, &area, entry).err().unwrap_or_default().code
    }

    #[test]
    fn a_meter_and_its_commands_are_changed_only_from_within_the_area() {
        for (meter, command, code) in [("m1", 1, ""), ("m2", 2, "outside-area"), ("nobody", 9, "")] {
            let name = meter.to_owned();
            assert_eq!(refusal(&Entry::RemoveMeter { at: AT, name: name.clone() }), code);
            assert_eq!(refusal(&Entry::SetMeterEnabled { at: AT, name, enabled: false }), code);
            assert_eq!(refusal(&Entry::CancelCommand { at: AT, command: CommandId(command) }), code);
        }
    }

    #[test]
    fn a_meter_of_others_is_not_moved_into_the_area() {
        let state = plant();
        let (own, before) = (state.registry.meter_spec("m1").expect("m1"), state.registry.meter_spec("m2"));
        let after = MeterSpec { labels: own.labels, ..before.clone().expect("m2") };
        assert_eq!(
            refusal(&Entry::UpdateMeters { at: AT, meters: vec![MeterUpdate { before, after }] }),
            "outside-area"
        );
    }

    #[test]
    fn a_line_that_is_shared_or_hidden_is_neither_removed_nor_taken_from_its_node() {
        for (name, line) in [("l1", LineId(1)), ("l2", LineId(2))] {
            assert_eq!(refusal(&Entry::RemoveLine { name: name.to_owned() }), "outside-area");
            let lines = vec![Revocation { line, epoch: Epoch(1), to: None }];
            assert_eq!(refusal(&Entry::RevokeLines { at: AT, lines, cause: String::new() }), "outside-area");
        }
    }

    #[test]
    fn nodes_the_database_and_other_users_are_out_of_reach_but_the_own_tokens_are_not() {
        let access = |change| Entry::ChangeAccess { at: AT, change };
        for entry in [
            Entry::SetDraining { node: NodeId(1), draining: true },
            Entry::RemoveNode { node: NodeId(1) },
            Entry::ChangeDatabase { at: AT, term: None, change: DatabaseChange::Resume },
            Entry::ImportMeters { at: AT, meters: Vec::new() },
            access(AccessChange::RemoveUser("li".to_owned())),
        ] {
            assert_eq!(refusal(&entry), "plant-outside-area", "{entry:?}");
        }
        assert_eq!(refusal(&access(AccessChange::RemoveToken(1))), "");
    }
}
