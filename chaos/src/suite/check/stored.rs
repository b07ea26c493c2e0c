//! The readings that nodes have accepted, against the table.

use std::collections::{HashMap, HashSet};

use super::evidence::{Exchange, MEMORY, PRECISION};
use super::{Evidence, Findings};
use crate::suite::history::{COMMAND_LIFE, Span};

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    findings.checked = history.accepted_readings().count();
    for loss in evidence.losses.iter().filter(|loss| !loss.is_reported) {
        let text = format!("{} has accepted a reading that the table lacks: {}", loss.entry.node, loss.entry.row);
        findings.failure(loss.exemption, loss.entry.at, text);
    }
    let mut keys = HashSet::new();
    let mut contents = HashSet::new();
    for row in &history.tables.rows {
        if !keys.insert(row.key()) || !contents.insert((row.details.meter_id, row.kind, &row.values, row.valve)) {
            findings.violation(row.slot_ms, format!("another row has the same slot or the same answer: {row}"));
        }
    }
    sound_answers_are_accepted(evidence, findings);
}

/// Whether a command for the meter's valve was open at some time of `span`.
fn is_read_back(evidence: &Evidence, meter: &str, span: Span) -> bool {
    evidence.history.commands.iter().filter(|call| call.meter == meter).any(|call| {
        let ended = call.end.as_ref().map_or(call.span.to + COMMAND_LIFE, |end| end.at + PRECISION);
        call.action.starts_with("valve") && Span::new(call.span.from, ended).meets(span)
    })
}

/// The rule that does not trust the nodes: without a fault, a sound answer leads to a reading for a slot that had begun.
fn sound_answers_are_accepted(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let mut readings = HashMap::<&str, Vec<Span>>::new();
    for row in history.accepted_readings().map(|entry| &entry.row) {
        readings.entry(&row.meter).or_default().push(Span::new(row.slot_ms, row.read_at_ms));
    }
    for exchange in evidence.answers.values().flatten().filter(|exchange| is_owed(evidence, exchange)) {
        let meter = exchange.request.meter.as_deref().unwrap_or_default();
        let span = exchange.span();
        let mut own = readings.get(meter).into_iter().flatten();
        let is_read = own.any(|reading| reading.from <= span.from + PRECISION && reading.to >= span.to - PRECISION);
        findings.expect_or(is_read, evidence.time_limit(span), span.from, || {
            format!("meter {meter} answered {} soundly, and no reading was accepted", exchange.node)
        });
    }
}

/// Whether an answer is sound, came without a fault, and is no read-back of a valve. A read without the volume is a probe on Modbus.
fn is_owed(evidence: &Evidence, exchange: &Exchange) -> bool {
    let history = evidence.history;
    let mut faults = history.influences(exchange.span().widened(MEMORY, MEMORY));
    exchange.is_sound()
        && history.span.widened(0, -MEMORY).has(exchange.at)
        && exchange.values().is_some_and(|values| values.volume_millilitre.is_some())
        && !faults.any(|injected| injected.fault.shakes_cluster() || injected.target == exchange.request.line)
        && !is_read_back(evidence, exchange.request.meter.as_deref().unwrap_or_default(), exchange.span())
}
