//! Exports of archived days.

use super::{Evidence, Excuse, Exemption, Findings};
use crate::suite::history::{Ms, READINGS_A_DAY, Span};

/// A server that lacks no more than this has the last checkpoint, and answers queries until the leader has looked at it.
const CHECKPOINT_LAG: Ms = 15_000;

pub fn whole(evidence: &Evidence, findings: &mut Findings) {
    let (history, archive) = (evidence.history, &evidence.history.archive);
    let is_unnoticed = |archived: Ms, export: Span| {
        history.faults.iter().filter(|injected| injected.fault.reverts_database()).any(|injected| {
            let around = Span::at(injected.span.to).widened(CHECKPOINT_LAG, CHECKPOINT_LAG);
            around.has(archived) && around.meets(export)
        })
    };
    // The suite stores these days moments before they are archived, so the dump of a whole plant may lack them. Real ones are a week old.
    let is_kept = |archived: Ms| !evidence.may_be_lost_with_plant(Span::at(archived));
    for export in &archive.exports {
        for (day, archived) in archive.days.iter().filter(|(_, at)| **at < export.span.from && is_kept(**at)) {
            let rows = export.rows.get(day).copied().unwrap_or(0);
            let is_excused = rows == 0 && is_unnoticed(*archived, export.span);
            let exemption = is_excused.then_some(Exemption::Excused(Excuse::UnnoticedRollback));
            findings.expect_or(rows == READINGS_A_DAY, exemption, export.span.from, || {
                format!("an export has {rows} of the {READINGS_A_DAY} readings of day {day}, archived by {archived}")
            });
        }
    }
    if let Some(error) = &archive.error_at_end {
        findings.violation(history.span.to, error.clone());
    }
}
