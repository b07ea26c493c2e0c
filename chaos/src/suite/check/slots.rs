//! Every due slot has a reading or a reason.

use std::collections::{BTreeMap, BTreeSet};

use super::intervals::Intervals;
use super::{Evidence, Excuse, Exemption, Findings};
use crate::judge::database::SCHEDULED;
use crate::suite::fault::Fault;
use crate::suite::history::{LONGEST_PAUSE, Ms, Span};
use crate::suite::plant::{INTERVAL_MAX_S, INTERVAL_S};

/// From one slot to the next, if the schedule changes in between.
const GAP_MAX: Ms = (2 * INTERVAL_MAX_S + INTERVAL_S) as Ms * 1_000;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let tables = &history.tables;
    let read = tables.rows.iter().map(|row| (row.meter.as_str(), row.slot_ms, row.kind));
    let missed = tables.missed.iter().map(|mark| (mark.meter.as_str(), mark.slot_ms, mark.kind));
    let mut accounted = BTreeMap::<&str, BTreeSet<Ms>>::new();
    for (meter, slot, _) in read.chain(missed).filter(|(.., kind)| *kind == SCHEDULED) {
        accounted.entry(meter).or_default().insert(slot);
    }
    let intervals = Intervals::of(evidence);
    let end = history.horizon.min(history.span.to);
    for meter in evidence.meters() {
        let slots = accounted.remove(meter.as_str()).unwrap_or_default();
        for slot in tables.schedules.due(meter, 0, end).into_iter().flatten() {
            findings.expect(slots.contains(&slot), slot, || {
                format!("meter {meter}: this slot has no reading and no reason")
            });
        }
        // The table of duties is hearth's own word. No client disables a meter, so its slots follow one another.
        let gaps = slots.iter().zip(slots.iter().skip(1)).map(|(before, next)| Span::new(*before, *next));
        for gap in
            gaps.filter(|gap| gap.to <= end && gap.to - gap.from > longest_gap(evidence, &intervals, meter, *gap))
        {
            if tables.schedules.due(meter, gap.from + 1, gap.to).is_none_or(|mut due| due.next().is_none()) {
                let mut imports = history.imports.iter().filter(|import| import.meter == *meter);
                let is_forgotten = imports.any(|import| evidence.may_be_reverted(import.span))
                    && history.reversions().any(|at| gap.has(at));
                let text = format!("meter {meter}: no slot is due from here until {}", evidence.time(gap.to));
                findings.failure(is_forgotten.then_some(Exemption::Excused(Excuse::ForgottenMeter)), gap.from, text);
            }
        }
    }
}

/// One interval, unless the duty may have changed. The leader may store an import long after it was made.
fn longest_gap(evidence: &Evidence, intervals: &Intervals, meter: &str, gap: Span) -> Ms {
    let history = evidence.history;
    let around = gap.widened(LONGEST_PAUSE, LONGEST_PAUSE);
    let is_imported = history.imports.iter().any(|import| import.span.meets(around) && import.meter == meter);
    if is_imported || gap.from < history.span.from || evidence.is_under(gap, Fault::reverts_state) {
        return GAP_MAX;
    }
    evidence.radio_slot(meter, gap.from).map_or_else(|| intervals.slot_end(meter, gap.from), |slot| slot.end) - gap.from
}
