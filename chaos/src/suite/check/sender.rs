//! One sender on a line. Two can fail that without colliding: by taking turns, or because the one with the lease had nothing to send.

use std::collections::HashSet;

use super::evidence::Exchange;
use super::{Evidence, Excuse, Exemption, Findings};
use crate::judge::facts::Facts;
use crate::judge::overlap;
use crate::suite::fault::Fault;
use crate::suite::history::{Ms, Span};

/// A healthy node has at least this much of its lease of 4 s left.
const LEASE_LEFT: Ms = 3_300;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let outside_stalls = overlap::check(evidence.ledger, &evidence.facts);
    let overlaps = overlap::check(evidence.ledger, &Facts { stalls: Vec::new(), ..evidence.facts.clone() });
    for found in &overlaps {
        let exemption = (!outside_stalls.contains(found)).then_some(Exemption::Stalled);
        findings.failure(exemption, found.at_ms, format!("line {}: {}", found.subject, found.text));
    }
    for (line, exchanges) in evidence.lines() {
        // A node that gets a line back opens it anew, so a connection is over once another node has sent.
        let mut superseded = HashSet::new();
        for (before, next) in exchanges.iter().zip(exchanges.iter().skip(1)) {
            let is_change = before.node != next.node;
            let is_stale = is_change && superseded.contains(&next.request.speaker.connections());
            findings.expect(!is_stale, next.at, || {
                let (former, owner, taken) = (next.node, before.node, evidence.time(before.at));
                format!(
                    "line {line}: {former} sent {} on its old connection, after {owner} had sent at {taken}",
                    next.request.hex
                )
            });
            if is_change && has_lease(evidence, before, next.at) {
                let text = format!(
                    "line {line}: {} sent while {} still had its lease and its connection",
                    next.node, before.node
                );
                findings.failure(evidence.stall(Span::at(next.at).widened(2 * LEASE_LEFT, 0)), next.at, text);
            }
            // The rule of overlaps lets an exchange end before a response that is this late.
            if is_change && before.span().to > next.at && overlaps.iter().all(|found| found.at_ms != next.at) {
                findings.failure(Some(Exemption::Excused(Excuse::LateResponse)), next.at, String::new());
            }
            if is_change && !is_stale {
                superseded.insert(before.request.speaker.connections());
            }
        }
    }
}

/// Whether the sender of `last` certainly had the right to send at a later moment: it was cut off or paused in a healthy cluster
/// shortly before, and had not let go of the line. The simulator learns that only of a TCP gateway.
fn has_lease(evidence: &Evidence, last: &Exchange, at: Ms) -> bool {
    let (history, facts) = (evidence.history, &evidence.facts);
    let is_gateway = facts
        .lines
        .get(&last.request.line)
        .is_some_and(|line| !matches!(line.endpoint.split_once(':'), Some(("udp" | "dialin", _))));
    let is_open = last
        .request
        .speaker
        .connections()
        .iter()
        .all(|number| facts.closed.get(number).is_some_and(|closed| closed.wall / 1_000 > at + 200));
    let mut faults = history.influences(Span::at(at));
    let is_just_cut = faults.any(|injected| {
        let is_first =
            history.episodes.get(injected.episode).is_some_and(|episode| injected.span.from - episode.span.from < 100);
        let is_cut = matches!(injected.fault, Fault::Freeze | Fault::CutPeers | Fault::CutInbound | Fault::CutOutbound);
        is_first && is_cut && injected.target == last.node && at < injected.span.from + LEASE_LEFT
    });
    // A node that is cut off from the meters cannot be seen to close its connection.
    is_gateway && is_open && is_just_cut && !evidence.is_under(Span::at(at), Fault::impairs_gateways)
}
