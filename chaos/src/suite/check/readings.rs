//! The tables of readings and of missed slots, against what the meters said.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::CLOCK_TOLERANCE;
use super::{Evidence, Findings, spool_losses};
use crate::judge::answers::{Fate, Given};
use crate::judge::database::SCHEDULED;
use crate::judge::{Finding, rows};
use crate::suite::fault::Fault;
use crate::suite::history::{Ms, Span};
use crate::suite::plant::{INTERVAL_MAX_S, INTERVAL_S};

fn add(findings: &mut Findings, found: &[Finding]) {
    for one in found {
        findings.violation(one.at_ms, format!("meter {}: {}", one.subject, one.text));
    }
}

pub fn stored_once(evidence: &Evidence, findings: &mut Findings) {
    let Unstored { checked, missing } = unstored(evidence, |one| spool_losses::of_reading(evidence, one).is_none());
    findings.checked = checked;
    add(findings, &missing);
    add(findings, &evidence.matched.doubled);
    add(findings, &evidence.pushed.doubled());
    let missing_polls =
        |episode| unstored(evidence, |one| spool_losses::of_reading(evidence, one) == Some(episode)).missing.len();
    spool_losses::check(evidence, findings, missing_polls);
}

/// The accepted readings that have no row, and how many were checked.
struct Unstored {
    checked: usize,
    missing: Vec<Finding>,
}

/// Looks for the rows of the accepted readings that are `chosen`.
fn unstored(evidence: &Evidence, chosen: impl Fn(&Given) -> bool) -> Unstored {
    let mut given = evidence.given.clone();
    let nameless = stored_without_name(evidence);
    let is_nameless = |one: &Given| nameless.contains(&(one.meter.as_str(), one.values.volume_millilitre));
    for one in given.iter_mut().filter(|one| one.fate == Fate::Accepted) {
        if !chosen(one) || is_nameless(one) || is_excused(evidence, one) {
            one.fate = Fate::InFlight;
        }
    }
    let checked = given.iter().filter(|one| one.fate == Fate::Accepted).count();
    let missing = rows::unstored(&given, &evidence.matched, &evidence.history.tables, &evidence.facts).missing;
    Unstored { checked, missing }
}

/// That its node sent another request does not prove that it had accepted this answer, or the guarantee excludes it.
fn is_excused(evidence: &Evidence, reading: &Given) -> bool {
    let (Some(asked), Some(sent)) = (reading.asked_ms.first(), reading.sent_ms.last()) else { return false };
    let (history, span) = (evidence.history, Span::new(*asked, *sent));
    let nodes: BTreeSet<_> = evidence.with_meter(&reading.meter, span).map(|exchange| exchange.node).collect();
    let mut of_its_node = history.faults.iter().filter(|injected| nodes.contains(injected.target.as_str()));
    let is_lost = of_its_node.any(|injected| match injected.fault {
        Fault::Isolate | Fault::CutMeters | Fault::SlowLink => injected.span.widened(0, CLOCK_TOLERANCE).meets(span),
        // The record may have been waiting in the spool, or a replay may need it.
        Fault::FlipSpool => {
            evidence.waiting_at(injected.episode, injected.span.to).is_some_and(|waiting| waiting.meets(span))
        }
        _ => false,
    });
    let mut valve_commands =
        history.commands.iter().filter(|call| call.meter == reading.meter && call.action.starts_with("valve"));
    let is_read_back = valve_commands.any(|call| {
        let ended = call.end.as_ref().map_or(call.span.to + 20_000, |end| end.at);
        Span::new(call.span.from, ended).meets(span)
    });
    // After a late or doubled answer a node may rightly drop the next one, and on Modbus it sends a shorter read that is no poll.
    let line = evidence.line_of(&reading.meter);
    let is_doubtful =
        history.influences(span).any(|injected| injected.target == line) || reading.values.volume_millilitre.is_none();
    // The simulator, too, may have been held up: then the node has given up on the answer, and goes on when it has a lease again.
    let slot = evidence.facts.slot(&reading.meter, *asked).begin;
    let mut marks = history.tables.missed.iter().filter(|mark| mark.slot_ms == slot && mark.meter == reading.meter);
    let is_held_up = history.has_stalled(span.widened(CLOCK_TOLERANCE, CLOCK_TOLERANCE))
        || marks.any(|mark| mark.reason == "no-lease");
    is_lost || is_read_back || is_doubtful || is_held_up
}

/// A restore can take back the import of a meter whose readings have reached the database, and its name has not.
/// Returns the meter and the volume of each such reading.
fn stored_without_name<'a>(evidence: &Evidence<'a>) -> BTreeSet<(&'a str, Option<i64>)> {
    let reverted = evidence.history.imports.iter().filter(|it| evidence.may_be_reverted(it.span));
    let names: Vec<_> = reverted.filter_map(|it| Some((format!("#{}", it.id?), it.meter.as_str()))).collect();
    let mut stored = BTreeSet::new();
    for row in evidence.history.tables.rows.iter().filter(|row| row.meter.starts_with('#')) {
        let meters = names.iter().filter(|(name, _)| *name == row.meter);
        stored.extend(meters.map(|(_, meter)| (*meter, row.values.volume_millilitre)));
    }
    stored
}

pub fn true_values(evidence: &Evidence, findings: &mut Findings) {
    findings.checked = evidence.history.tables.rows.len();
    add(findings, &evidence.matched.wrong);
    add(findings, &evidence.matched.stale);
    add(findings, &evidence.pushed.wrong(|meter, at| evidence.radio_slot(meter, at)));
}

pub fn slots_accounted(evidence: &Evidence, findings: &mut Findings) {
    let (history, tables) = (evidence.history, &evidence.history.tables);
    let read = tables.rows.iter().map(|row| (row.meter.as_str(), row.slot_ms, row.kind));
    let missed = tables.missed.iter().map(|mark| (mark.meter.as_str(), mark.slot_ms, mark.kind));
    let mut accounted = BTreeMap::<&str, BTreeSet<Ms>>::new();
    for (meter, slot, _) in read.chain(missed).filter(|(.., kind)| *kind == SCHEDULED) {
        accounted.entry(meter).or_default().insert(slot);
    }
    let (end, none) = (history.horizon.min(history.span.to), BTreeSet::new());
    for meter in evidence.meters() {
        let slots = accounted.get(meter.as_str()).unwrap_or(&none);
        for slot in tables.schedules.due(meter, 0, end).into_iter().flatten() {
            findings.expect(slots.contains(&slot), slot, || {
                format!("meter {meter}: this slot has no reading and no reason")
            });
        }
        // The table of duties is hearth's own word. No client disables a meter, so there is no gap beyond a change of schedule.
        let longest = Ms::from(2 * INTERVAL_MAX_S + INTERVAL_S) * 1_000;
        for (before, next) in slots.iter().zip(slots.iter().skip(1)).filter(|(before, next)| *next - *before > longest)
        {
            // One that a backup lacks is no meter of the restored cluster until that adopts it from the database.
            let is_imported = history.imports.iter().any(|import| import.meter == *meter);
            let was_unknown = is_imported && history.reversions().any(|at| (*before..*next).contains(&at));
            if !was_unknown && tables.schedules.due(meter, before + 1, *next).is_none_or(|mut due| due.next().is_none())
            {
                findings.violation(
                    *before,
                    format!("meter {meter}: no slot is due from here until {}", evidence.time(*next)),
                );
            }
        }
    }
}
