//! What a user with an area sees: a state that has only the lines and meters of the area, and their commands.
//!
//! So a list, a search or a command for many cannot reach beyond it. Questions to the database get the area as a condition.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use protocol::meter::{Action, CommandId, LineId, MeterId};
use raft_store::state::alarms::AlarmChange;
use raft_store::state::plant::Selector;
use raft_store::state::registry::{Line, LineUpdate, Registry};
use raft_store::state::{Entry, State};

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
pub fn refuse_outside(visible: &State, state: &State, area: &Selector, entry: &Entry) -> Result<(), String> {
    let refused = |what: &str| Err(format!("{what} is not in your area, which is {area}"));
    match entry {
        Entry::UpdateLines { lines, .. } => {
            let is_inside = |row: &LineUpdate| area.selects_line(&Line { id: LineId(0), spec: row.after.clone() });
            if let Some(row) = lines.iter().find(|row| !is_inside(row)) {
                return refused(&format!("line {}", row.after.name));
            }
            let is_whole = |row: &LineUpdate| {
                let line = state.registry.line_named(&row.after.name);
                line.is_none_or(|line| area.selects_line(line) && sees_whole_line(visible, state, line.id))
            };
            if let Some(row) = lines.iter().find(|row| !is_whole(row)) {
                return refused(&format!("a part of line {}", row.after.name));
            }
            // Under another name it could be the channel of a line outside the area.
            let is_moved =
                |row: &&LineUpdate| row.before.as_ref().map(|line| &line.endpoint) != Some(&row.after.endpoint);
            lines.iter().find(is_moved).map_or(Ok(()), |row| {
                let name = &row.after.name;
                Err(format!("line {name} would speak to another endpoint: only somebody without an area can set it"))
            })
        }
        Entry::UpdateMeters { meters, .. } => {
            // As they would be: a meter has the labels of its line, too.
            let after = |row: &raft_store::state::registry::MeterSpec| visible.registry.would_select(area, row);
            let outside = meters.iter().find(|row| !after(&row.after));
            outside.map_or(Ok(()), |row| refused(&format!("meter {}", row.after.name)))
        }
        Entry::SubmitBatch { batch, .. } | Entry::SubmitPausedBatch { batch, .. } => {
            let is_inside = |id: &&MeterId| {
                let meter = visible.registry.meters.get(*id);
                // Such a telegram may be for any meter of the line.
                let is_free = matches!(batch.action, Action::Raw(_));
                meter.is_some_and(|meter| !is_free || sees_whole_line(visible, state, meter.line))
            };
            let outside = batch.meters.iter().find(|id| !is_inside(id));
            outside.map_or(Ok(()), |id| refused(&format!("meter #{id}, or another one on its line,")))
        }
        Entry::PauseBatch { batch, .. } | Entry::CancelBatch { batch, .. } => {
            let is_whole = visible.commands.of_batch(*batch).count() == state.commands.of_batch(*batch).count();
            if is_whole { Ok(()) } else { refused(&format!("a part of batch {batch}")) }
        }
        Entry::ChangeAlarms { changes, .. } => {
            let is_inside = |change: &&AlarmChange| match change {
                AlarmChange::Acknowledge { number, .. } => {
                    let alarm = state.alarms.alarms.get(number);
                    alarm.is_none_or(|alarm| alarm.trouble.is_within(area))
                }
                AlarmChange::RemoveSilence(number) => {
                    let silence = state.alarms.silences.get(number);
                    silence.is_none_or(|silence| is_narrower(silence.selector.as_ref(), area))
                }
                AlarmChange::AddSilence(silence) => is_narrower(silence.selector.as_ref(), area),
                _ => false,
            };
            let outside = changes.iter().find(|change| !is_inside(change));
            outside.map_or(Ok(()), |_| refused("an alarm or silence that also concerns others"))
        }
        Entry::SetCalendar { .. } | Entry::SetPolicy { .. } | Entry::RemovePolicy { .. } => {
            Err(format!("this changes the whole plant, and your area is {area}"))
        }
        _ => Ok(()),
    }
}
