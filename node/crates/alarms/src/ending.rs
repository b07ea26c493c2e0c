//! Whether an alarm whose trouble is not seen any more is over. What is not seen may also be unknown: a node that has just got a line
//! knows nothing of it, and a small trouble is not told beside a larger one that it is a part of.

use std::collections::BTreeMap;
use std::time::Duration;

use api_messages::admin::LineCondition;
use api_messages::admin::line_condition::State as LineState;
use metering_model::meter::{LineId, NodeId};
use plant_state::State;
use plant_state::alarms::{Alarm, Trouble};
use status::source::StatusSource;

use super::troubles::FoundTrouble;

/// After this time an alarm is over whatever is known: every meter was due meanwhile.
pub const FORGOTTEN_AFTER: Duration = Duration::from_secs(25 * 3600);
/// So many of a line's meters have to be known before it says something of single ones.
const KNOWN_PERCENT: usize = 90;

/// What silences meters, from single ones to all of a node.
const SILENCES: [&[&str]; 4] = [
    &["meters-silent", "model-undecodable", "building-silent"],
    &["line-silent"],
    &["gateway-silent"],
    &["node-silent"],
];

fn rank(code: &str) -> Option<usize> {
    SILENCES.iter().position(|codes| codes.contains(&code))
}

/// The larger trouble that the alarm is a part of now.
pub fn larger<'f>(alarm: &Alarm, found: &'f [FoundTrouble]) -> Option<&'f Trouble> {
    let old = &alarm.trouble;
    let has_lines =
        |found: &FoundTrouble| !old.lines.is_empty() && old.lines.iter().all(|line| found.lines.contains(line));
    let is_larger = |new: &Trouble| match (rank(&old.code), rank(&new.code)) {
        (Some(old), Some(new)) => new > old,
        // The same mark on one line and on many.
        _ => {
            let what =
                |trouble: &Trouble| trouble.thing.iter().find(|(name, _)| *name != "line").map(|(_, v)| v.clone());
            let is_of_line = |trouble: &Trouble| trouble.thing.get("line").is_some_and(|line| !line.is_empty());
            old.code == new.code && what(old) == what(new) && is_of_line(old) && !is_of_line(new)
        }
    };
    found.iter().find(|found| is_larger(&found.trouble) && has_lines(found)).map(|found| &found.trouble)
}

/// Whether the lines of the alarm are known to be as they should.
pub async fn is_seen_good(source: &StatusSource, state: &State, alarm: &Alarm, found: &[FoundTrouble]) -> bool {
    let Some(rank) = rank(&alarm.trouble.code) else { return true };
    // Small causes are not listed beside very many large ones.
    let is_cut =
        found.iter().any(|found| matches!(found.trouble.code.as_str(), "causes-not-listed" | "meters-not-listed"));
    let lines = alarm.trouble.lines.iter().copied().filter(|line| has_meters(state, *line)).collect::<Vec<_>>();
    if lines.is_empty() {
        return true;
    }
    let conditions = conditions(source, state, &lines).await;
    let is_good = |line: &LineId| {
        let Some(condition) = conditions.get(line) else { return false };
        let is_up = condition.state() == LineState::Up && condition.answered_at > 0;
        let meters = state.registry.meters_of(*line).filter(|meter| meter.enabled).count();
        let is_known = condition.known as usize * 100 >= meters * KNOWN_PERCENT;
        is_up && (rank > 0 || is_known && !is_cut)
    };
    // One line that answers proves that its gateway and its node work.
    if rank > 1 { lines.iter().any(is_good) } else { lines.iter().all(is_good) }
}

fn has_meters(state: &State, line: LineId) -> bool {
    state.registry.meters_of(line).any(|meter| meter.enabled)
}

async fn conditions(source: &StatusSource, state: &State, lines: &[LineId]) -> BTreeMap<LineId, LineCondition> {
    let mut by_owner = BTreeMap::<NodeId, Vec<u64>>::new();
    for line in lines {
        if let Some(owner) = state.assignment.owner(*line) {
            by_owner.entry(owner).or_default().push(line.0);
        }
    }
    let mut conditions = BTreeMap::new();
    for (owner, lines) in by_owner {
        if let Ok(reply) = source.ask_conditions(owner, lines).await {
            let held = reply.lines.into_iter().filter_map(|held| Some((LineId(held.line), held.condition?)));
            conditions.extend(held);
        }
    }
    conditions
}
