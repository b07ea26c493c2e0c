//! Alarms and silences as messages, as a user with an area sees them, and as the record tells what was done to them.

use alarms::rules::is_in_place_of;
use api_messages::admin as api;
use base::clock::cluster_now;
use message_codes::coded;
use message_codes::{Message, cause, counted, problem};
use plant_state::State;
use plant_state::alarms::{Alarm, AlarmChange, Silence, Trouble};
use plant_state::plant::Selector;
use status::names::plant_time;

use super::affected::Affected;

/// Alarms about lines, meters or units whose names they do not tell: only somebody without an area sees them.
const OF_ANYBODY: [&str; 11] = [
    "findings-without-alarm",
    "lines-overloaded",
    "lines-without-node",
    "lines-unassigned",
    "meter-clocks-in-other-zone",
    "unit-unknown",
    "unit-contested",
    "meters-not-listed",
    "causes-not-listed",
    "meters-report-error",
    "readings-doubtful",
];

/// The alarm as somebody sees it who may see only `area`; `visible` has only the lines of the area.
pub(super) fn visible(visible: &State, area: Option<&Selector>, affected: &Affected, alarm: &Alarm) -> Option<Alarm> {
    let Some(area) = area else { return Some(alarm.clone()) };
    let trouble = &alarm.trouble;
    if let Some(meter) = trouble.meter() {
        return (trouble.is_within(area) || visible.registry.meter_named(meter).is_some()).then(|| alarm.clone());
    }
    if trouble.rule().is_some() {
        // A station's failure concerns everybody whom it supplies.
        let has_visible_meter = || visible.registry.all_meters().any(|meter| is_in_place_of(visible, trouble, meter));
        return (trouble.is_within(area) || trouble.is_broken_rule() && has_visible_meter()).then(|| alarm.clone());
    }
    if trouble.is_within(area) {
        return Some(alarm.clone());
    }
    let is_seen = |line| visible.registry.lines.contains_key(line);
    match affected.has_one(&visible.registry, alarm, |_| true) {
        Some(false) => return None,
        Some(true) => {}
        None if OF_ANYBODY.contains(&trouble.code.as_str()) => return None,
        None if trouble.lines.is_empty() => return Some(alarm.clone()),
        None if !trouble.lines.iter().any(is_seen) => return None,
        None => {}
    }
    // Its numbers and names are also about others.
    let known = problem::ALL.iter().chain(cause::ALL).find(|known| known.code == trouble.code);
    let thing: Vec<_> = trouble.thing.iter().map(|(name, value)| format!("{name} {value}")).collect();
    let what = format!("{}: {}", thing.join(", "), known.map_or("", |known| known.means));
    let (parameters, place) = (trouble.thing.clone(), Default::default());
    let trouble = Trouble { what, parameters, place, ..trouble.clone() };
    Some(Alarm { trouble, ..alarm.clone() })
}

pub(super) const fn state_name(alarm: &Alarm) -> &'static str {
    if alarm.end.is_some() { "ended" } else { "open" }
}

pub fn message(state: &State, number: u64, alarm: &Alarm) -> api::Alarm {
    let Alarm { trouble, opened_at, end, acknowledged, .. } = alarm.clone();
    let silenced = if end.is_none() { state.alarms.silenced_until(&trouble, cluster_now()) } else { None };
    let acknowledged = acknowledged.map(|by| (by.at.0, by.by, by.note)).unwrap_or_default();
    let (ended_at, part_of) = end.map(|end| (end.at.0, end.part_of)).unwrap_or_default();
    api::Alarm {
        number,
        state: state_name(alarm).to_owned(),
        severity: trouble.severity.name().to_owned(),
        code: trouble.code,
        parameters: trouble.parameters.into_iter().collect(),
        what: trouble.what,
        remedy: trouble.remedy,
        since: trouble.since.0,
        opened_at: opened_at.0,
        ended_at,
        part_of,
        place: trouble.place.into_iter().collect(),
        acknowledged_at: acknowledged.0,
        acknowledged_by: acknowledged.1,
        note: acknowledged.2,
        silenced_until: silenced.map_or(0, |until| until.0),
    }
}

pub(super) fn silence_message(number: u64, silence: &Silence) -> api::AlarmSilence {
    let Silence { code, selector, until, reason, by, made_at } = silence.clone();
    let selector = selector.map(|selector| selector.to_string()).unwrap_or_default();
    api::AlarmSilence { number, code, selector, until: until.0, reason, by, made_at: made_at.0 }
}

/// For the record.
pub fn act(state: &State, changes: &[AlarmChange]) -> Message {
    let alarms: Vec<_> = changes
        .iter()
        .filter_map(|change| match change {
            AlarmChange::Acknowledge { number, .. } => Some(*number),
            _ => None,
        })
        .collect();
    match changes.first() {
        Some(AlarmChange::Acknowledge { number, note, .. }) => {
            let what = state.alarms.alarms.get(number).map_or("", |alarm| alarm.trouble.what.as_str());
            let more = alarms.len() - 1;
            let more = if more > 0 { format!(" and {}", counted(more as u64, "other")) } else { String::new() };
            let note = if note.is_empty() { String::new() } else { format!(", note: {note}") };
            coded!(act::AlarmAcknowledged { number, what, more: more + &note })
        }
        Some(AlarmChange::AddSilence(silence)) => coded!(act::AlarmsSilenced { silence: silence_text(state, silence) }),
        Some(AlarmChange::RemoveSilence(number)) => {
            let silence =
                state.alarms.silences.get(number).map(|silence| silence_text(state, silence)).unwrap_or_default();
            coded!(act::SilenceRemoved { number, silence })
        }
        _ => coded!(act::AlarmsChanged),
    }
}

fn silence_text(state: &State, Silence { code, selector, until, reason, .. }: &Silence) -> String {
    let code = if code.is_empty() { "all alarms" } else { code };
    let place = selector.as_ref().map(|selector| format!(" of {selector}")).unwrap_or_default();
    let reason = if reason.is_empty() { String::new() } else { format!(", because: {reason}") };
    let until = plant_time(*until, &state.plant.calendar.zone);
    format!("{code}{place} until {until}{reason}")
}
