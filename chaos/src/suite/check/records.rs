//! What the cluster has to remember: ids, commands, the audit log, its members, and revocations.

use std::collections::{BTreeMap, BTreeSet};

use super::commands::sendings;
use super::evidence::{CLOCK_TOLERANCE, MEMORY};
use super::{Evidence, Excuse, Exemption, Findings};
use crate::suite::fault::Fault;
use crate::suite::history::{Injected, Ms, Span, USER_REGISTER};

pub fn restore(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let Some(first) = history.reversions().min() else { return };
    let meters = history.imports.iter().filter_map(|import| Some((import.id?, &import.meter, import.span.to)));
    unique(findings, "meter", history.meter_rows.iter().map(|(id, name)| (*id, name, first)).chain(meters));
    let commands = history.commands.iter().flat_map(|call| call.ids.iter().map(|id| (*id, &call.key, call.span.to)));
    unique(findings, "command", history.command_rows.iter().map(|(id, key)| (*id, key, first)).chain(commands));
    let drafts: Vec<(u64, String, Ms)> = history
        .bills
        .drafted
        .iter()
        .map(|(run, at)| (*run, format!("the draft of {}", evidence.time(*at)), *at))
        .collect();
    unique(findings, "run", drafts.iter().map(|(run, name, at)| (*run, name, *at)));
    for restored_at in history.reversions() {
        runs_above_lost_ones(evidence, findings, restored_at);
    }
    for (call, at) in history.commands.iter().flat_map(|call| history.reversions().map(move |at| (call, at))) {
        // One that got no answer was retried, which makes a new command.
        if call.span.to < at && !call.ids.is_empty() {
            let starts = call.end.iter().flat_map(|end| &end.starts).map(|(started, _)| *started);
            let again = starts.chain(sendings(evidence, call).unwrap_or_default()).find(|sent| *sent > at);
            findings.expect(again.is_none(), again.unwrap_or(at), || {
                format!(
                    "command {:?} ({}) is from before the restore at {}, and ran after it",
                    call.ids,
                    call.key,
                    evidence.time(at)
                )
            });
        }
    }
}

/// The history lacks the numbers of drafts that got no answer. So any lower number after a restore may have been given twice.
fn runs_above_lost_ones(evidence: &Evidence, findings: &mut Findings, restored_at: Ms) {
    let drafted = &evidence.history.bills.drafted;
    let earlier = drafted.iter().filter(|(_, at)| *at < restored_at);
    let Some(highest) = earlier.map(|(run, _)| *run).max() else { return };
    // The last answer of the former cluster may be recorded a moment after its end.
    for (run, at) in drafted.iter().filter(|(_, at)| *at > restored_at + CLOCK_TOLERANCE) {
        findings.expect(*run >= highest, *at, || {
            format!(
                "run {run} was drafted after the restore at {}, and run {highest} before it",
                evidence.time(restored_at)
            )
        });
    }
}

fn unique<'a>(findings: &mut Findings, noun: &str, uses: impl Iterator<Item = (u64, &'a String, Ms)>) {
    let mut names = BTreeMap::new();
    for (id, name, at) in uses {
        let first = *names.entry(id).or_insert(name);
        findings.expect(first == name, at, || format!("{noun} id {id} was given to {first} and to {name}"));
    }
}

pub fn nothing_deleted(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    let rollbacks = history.faults.iter().filter(|it| it.fault.reverts_database() || it.fault.reverts_state());
    let losing_acts: Vec<_> = rollbacks.clone().collect();
    // Commands are replayed into a database that went back.
    let losing_commands: Vec<_> = rollbacks.filter(|it| it.fault.reverts_state()).collect();
    let copied_at = |rollback: &Injected| rollback.copied_at.unwrap_or(rollback.span.from);
    let lost_until =
        |it: &Injected| if it.fault.reverts_database() { Some(it.span.to) } else { it.reversions.last().copied() };
    let is_safe = |rollbacks: &[&Injected], span: Span| {
        rollbacks.iter().all(|it| lost_until(it).is_none_or(|end| !Span::new(copied_at(it), end).meets(span)))
    };
    // A backup has all that was answered before it. The database and the survivor of a recovery may lag.
    let excuse = |rollbacks: &[&Injected], span: Span| {
        let mut lagging = rollbacks.iter().filter(|it| !it.fault.reverts_state() || it.copied_at.is_none());
        let is_unsaved = lagging.any(|it| Span::new(evidence.before_episode(it), copied_at(it)).meets(span));
        is_unsaved.then_some(Exemption::Excused(Excuse::UnsavedRecord))
    };
    for call in history.commands.iter().filter(|call| !call.ids.is_empty() && is_safe(&losing_commands, call.span)) {
        // The cluster also answers from its memory for a while. The table has to have the command for good.
        let is_archived = history.command_rows.iter().any(|(_, key)| *key == call.key);
        let is_due = call.end.as_ref().is_none_or(|end| end.at < history.horizon.min(history.span.to) - ARCHIVING);
        findings.expect_or(
            call.end.is_some() && (is_archived || !is_due),
            excuse(&losing_commands, call.span),
            call.span.from,
            || format!("command {:?} ({}) was accepted, and is gone", call.ids, call.key),
        );
    }
    let audited: BTreeSet<_> = history.audit_rows.iter().filter_map(|what| written_value(what)).collect();
    for write in history.registers.iter().filter(|call| call.is_write && call.register == USER_REGISTER) {
        let span = write.returned.map(|returned| Span::new(write.called, returned));
        let is_due = |span: &Span| span.to < history.horizon.min(history.span.to) - ARCHIVING;
        if let Some(span) = span.filter(|span| is_safe(&losing_acts, *span) && is_due(span)) {
            findings.expect_or(audited.contains(&write.value), excuse(&losing_acts, span), write.called, || {
                format!(
                    "the audit log lacks the change of the user register to {}, which {} answered",
                    write.value, write.node
                )
            });
        }
    }
    let known: Vec<_> = history.statuses.iter().filter(|status| !status.leader.is_empty()).collect();
    for (before, next) in known.iter().zip(known.iter().skip(1)) {
        for gone in before.members.iter().filter(|node| next.members.iter().all(|other| other.name != node.name)) {
            let is_removed = history.faults.iter().any(|injected| {
                let removes = matches!(injected.fault, Fault::Remove | Fault::Join | Fault::FlipLog)
                    && injected.target == gone.name;
                (removes || injected.fault.reverts_state())
                    && injected.span.meets(Span::new(before.at, next.at + ARCHIVING))
            });
            findings
                .expect(is_removed, next.at, || format!("{} is no member any more, and nobody removed it", gone.name));
        }
    }
}

/// The time that the leader has to move a record to the database before the tables are read.
const ARCHIVING: Ms = 3_000;

/// The last area in an audit record is the new one.
fn written_value(what: &str) -> Option<u32> {
    let digits = what.rsplit_once("station=v")?.1.split(|c: char| !c.is_ascii_digit()).next()?;
    digits.parse().ok()
}

/// Only a node that is connected to the cluster has to refuse a token. A fault of one follower leaves the others connected.
pub fn revocation(evidence: &Evidence, findings: &mut Findings) {
    let history = evidence.history;
    for shown in &history.token_uses {
        let span = Span::new(shown.revoked, shown.at + CLOCK_TOLERANCE);
        let is_of_other_follower = |injected: &Injected| {
            let mut statuses = history.statuses.iter().filter(|it| injected.span.widened(MEMORY, 0).has(it.at));
            injected.fault.has_node()
                && !injected.fault.reverts_state()
                && injected.fault != Fault::CutPair
                && injected.target != shown.node
                && statuses.all(|status| !status.leader.is_empty() && status.leader != injected.target)
        };
        if history.influences(span).all(|injected| !injected.fault.shakes_cluster() || is_of_other_follower(injected)) {
            findings.expect_or(!shown.is_accepted, evidence.time_limit(span), shown.at, || {
                format!("{} accepted a token that was revoked at {}", shown.node, evidence.time(shown.revoked))
            });
        }
    }
}
