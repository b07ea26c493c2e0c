//! Billing runs and the bill of the run, against the simulated homes.

use std::collections::BTreeSet;

use super::{Evidence, Findings};
use crate::ledger::Values;
use crate::suite::history::{BillAmount, BillingRun, DAY, Span};

pub fn issued(evidence: &Evidence, findings: &mut Findings) {
    let bills = &evidence.history.bills;
    let Some(at_end) = &bills.issued_at_end else { return };
    let issuing =
        |run: &BillingRun| Span::new(run.issued_at, bills.seen_at.get(&run.id).copied().unwrap_or(run.issued_at));
    for run in bills.issued.iter().filter(|run| !evidence.may_be_lost_with_plant(issuing(run))) {
        findings.expect(at_end.contains(run), run.issued_at, || {
            format!("{run:?} was issued; now it is {:?}", at_end.iter().find(|now| now.id == run.id))
        });
    }
    for run in at_end {
        for home in bills.midnights.keys() {
            for noon in (run.period.from + DAY / 2..run.period.to).step_by(DAY as usize) {
                let is_billed = |row: &BillAmount| row.meter == *home && row.counter == "energy" && row.days.has(noon);
                let runs =
                    at_end.iter().flat_map(|run| run.amounts.iter().filter(|row| is_billed(row)).map(|_| run.id));
                let runs = Vec::from_iter(runs);
                findings.expect(runs.len() == 1, run.issued_at, || {
                    format!(
                        "day {} is in the period of run {}, and {home} is billed for it by {runs:?}",
                        noon / DAY,
                        run.id
                    )
                });
            }
        }
    }
}

pub fn amounts(evidence: &Evidence, findings: &mut Findings) {
    let (history, bills) = (evidence.history, &evidence.history.bills);
    for run in bills.issued.iter().chain(bills.issued_at_end.iter().flatten()) {
        for BillAmount { meter, days, used: billed, .. } in run.amounts.iter().filter(|row| row.counter == "energy") {
            let Some(midnights) = bills.midnights.get(meter) else { continue };
            let used = midnights.get(&days.to).zip(midnights.get(&days.from)).map(|(end, begin)| end - begin);
            findings.expect(used.is_some() && *billed == used, run.issued_at, || {
                format!("run {} bills {meter} for {billed:?} J; it used {used:?} J", run.id)
            });
        }
    }
    if bills.of_the_run.is_empty() {
        return;
    }
    let read: BTreeSet<_> = history.tables.rows.iter().map(|row| &row.meter).collect();
    for meter in evidence.meters().filter(|meter| read.contains(meter)) {
        let midnight = bills.midnights.get(meter).and_then(|midnights| midnights.values().next_back().copied());
        check_counter(evidence, findings, meter, "energy", midnight, |values| values.energy_joule);
        check_counter(evidence, findings, meter, "volume", None, |values| values.volume_millilitre);
    }
}

/// A meter's amount is what it counted from its first row to its last. The two orders of rows, by slot and by value, differ only
/// by reads on demand. That the rows are true and complete is for other checkers to say.
fn check_counter(
    evidence: &Evidence,
    findings: &mut Findings,
    meter: &str,
    counter: &str,
    midnight: Option<i64>,
    of: impl Fn(&Values) -> Option<i64>,
) {
    let history = evidence.history;
    let rows = history.tables.rows.iter().filter(|row| row.meter == meter);
    let in_order: Vec<_> = midnight.into_iter().chain(rows.filter_map(|row| of(&row.values))).collect();
    let least = in_order.last().zip(in_order.first()).map(|(last, first)| last - first);
    let most = rise(in_order.iter().copied());
    let (Some(least), Some(most)) = (least, most) else { return };
    let billed = sum(&history.bills.of_the_run, meter, counter);
    findings.expect(billed.is_some_and(|billed| (least..=most).contains(&billed)), history.span.to, || {
        format!("{meter} is billed for {billed:?} of {counter}; it used from {least} to {most}")
    });
}

fn rise(values: impl Iterator<Item = i64> + Clone) -> Option<i64> {
    Some(values.clone().max()? - values.min()?)
}

/// `None` if a row has no amount, or there is none.
fn sum(amounts: &[BillAmount], meter: &str, counter: &str) -> Option<i64> {
    let rows = amounts.iter().filter(|row| row.meter == meter && row.counter == counter);
    rows.map(|row| row.used).reduce(|sum, used| Some(sum? + used?))?
}
