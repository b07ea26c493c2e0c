//! Each row of the table, against what its node has spooled and what its meter has said.

use std::collections::HashMap;

use super::evidence::{CLOCK_TOLERANCE, Exchange, PRECISION};
use super::intervals::Intervals;
use super::losses::is_row_of;
use super::{Evidence, Excuse, Exemption, Findings};
use crate::judge::database::{Row, SCHEDULED};
use crate::ledger::{Values, ValveIs};
use crate::suite::fault::Fault;
use crate::suite::history::{LONGEST_PAUSE, Ms, Span};

/// How far the times of a row may be from those of its answer, ms.
struct Tolerance {
    /// The request, outside the slot.
    asked: Ms,
    /// `read_at`, before and after the answer.
    early: Ms,
    late: Ms,
}

/// The tolerance under any fault. Cluster time lags by the delay of heartbeats, and a paused node stamps its reading when it goes on.
const ALWAYS: Tolerance = Tolerance { asked: CLOCK_TOLERANCE, early: 5_000, late: LONGEST_PAUSE };
/// The tolerance without a fault of a node, on a machine that keeps up.
const IN_TIME: Tolerance = Tolerance { asked: PRECISION, early: PRECISION, late: CLOCK_TOLERANCE };

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let intervals = Intervals::of(evidence);
    let mut spooled = HashMap::<_, Vec<_>>::new();
    history.spooled.iter().for_each(|entry| spooled.entry(entry.row.key()).or_default().push(entry));
    for row in &history.tables.rows {
        let entries = spooled.get(&row.key()).map_or(&[][..], Vec::as_slice);
        let is_spooled = entries.iter().any(|entry| is_row_of(row, entry));
        findings.expect(is_spooled, row.slot_ms, || format!("no node has spooled {row:?}; its slot has {entries:?}"));
        if !evidence.radio_meters.contains_key(&row.meter) {
            check_polled(evidence, findings, &intervals, row);
        }
    }
    for found in evidence.pushed.wrong(|meter, at| evidence.radio_slot(meter, at)) {
        findings.violation(found.at_ms, format!("meter {}: {}", found.subject, found.text));
    }
}

/// The row is an undamaged answer of its meter, asked for in its slot and given before `read_at`.
fn check_polled(evidence: &Evidence, findings: &mut Findings, intervals: &Intervals, row: &Row) {
    let has_name = !row.meter.starts_with('#');
    if !has_name {
        let is_forgotten = evidence.may_be_reverted(Span::at(row.read_at_ms).widened(CLOCK_TOLERANCE, 0));
        let exemption = is_forgotten.then_some(Exemption::Excused(Excuse::ForgottenMeter));
        findings.failure(exemption, row.slot_ms, format!("no meter has the id of {row}"));
    }
    let candidates = evidence.answers.get(&row.values.volume_millilitre).into_iter().flatten();
    let own = candidates.filter(|it| !has_name || it.request.meter.as_ref() == Some(&row.meter));
    let answers = Vec::from_iter(own.filter(|it| is_answer(row, it)));
    let Some(first) = answers.first() else {
        return findings.violation(row.slot_ms, format!("no sound answer has the telegram and the values of {row:?}"));
    };
    let slot_end = intervals.slot_end(&row.meter, row.slot_ms);
    let slot = Span::new(row.slot_ms, if row.kind == SCHEDULED { slot_end } else { Ms::MAX });
    let fits = |Tolerance { asked, early, late }| {
        answers.iter().map(|it| it.span_of_first_copy()).any(|exchange| {
            slot.widened(asked, asked).has(exchange.from)
                && Span::at(exchange.to).widened(early, late).has(row.read_at_ms)
        })
    };
    let span = first.span_of_first_copy();
    let exemption = if !fits(ALWAYS) {
        evidence.stall(span)
    } else if !fits(IN_TIME) && !evidence.is_under(span, Fault::shakes_cluster) {
        evidence.time_limit(span)
    } else {
        return;
    };
    findings.failure(
        exemption,
        row.slot_ms,
        format!("{row} was asked for at {} ms, and given at {} ms", span.from, span.to),
    );
}

/// Whether the row has the answer's telegram, all that the meter said in it, and nothing else.
fn is_answer(row: &Row, exchange: &Exchange) -> bool {
    let Some((answer, said)) = exchange.answer.zip(exchange.values()) else { return false };
    let raw = &row.details.raw;
    // A row lacks the preamble of CJ/T 188, and has all telegrams of a dialogue.
    let has_telegram = !raw.is_empty() && (answer.hex.ends_with(raw) || raw.ends_with(&answer.hex));
    has_telegram
        && Values { valve: None, ..said.clone() } == row.values
        && said.valve.and_then(ValveIs::column) == row.valve
}
