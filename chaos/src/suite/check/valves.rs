//! A valve ends as its newest command says. One client gives all valve commands, each after the answer to the one before.

use super::commands::wanted_valve;
use super::evidence::CLOCK_TOLERANCE;
use super::{Evidence, Findings};
use crate::ledger::{Event, ValveIs};
use crate::suite::history::{CommandCall, CommandEnd, Ms, Span};

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    // At the feature level of the last release, no command replaces another.
    let since = evidence.history.at_newest_level_since();
    let calls = Vec::from_iter(evidence.history.commands.iter().filter(|call| wanted_valve(call).is_some()));
    for (place, call) in calls.iter().enumerate().filter(|(_, call)| call.span.from >= since) {
        let Some(end) = &call.end else { continue };
        let is_of_meter = |other: &&&CommandCall| other.meter == call.meter;
        let next = calls.iter().skip(place + 1).find(is_of_meter);
        let while_newest = Span::new(call.span.to, next.map_or(Ms::MAX, |next| next.span.from));
        let mut older = calls.iter().take(place).filter(is_of_meter);
        let fault = older
            .find_map(|older| late_start(evidence, older, call))
            .or_else(|| contrary_request(evidence, call, end, while_newest))
            .or_else(|| wrong_position(evidence, call, end, while_newest));
        findings.expect(fault.is_none(), call.span.from, || {
            let CommandCall { key, meter, action, .. } = call;
            format!("{key} ({action} to {meter}) was the newest command, but {}", fault.unwrap_or_default())
        });
    }
}

/// Describes a start of the command `older` after `newer` was accepted.
fn late_start(evidence: &Evidence, older: &CommandCall, newer: &CommandCall) -> Option<String> {
    let mut starts = older.end.iter().flat_map(|end| &end.starts);
    let (at, _) = starts.find(|(at, _)| *at > newer.span.to + CLOCK_TOLERANCE)?;
    Some(format!("the older {} started at {}", older.key, evidence.time(*at)))
}

/// Describes a request for the other position that the meter got after `call` had started.
fn contrary_request(evidence: &Evidence, call: &CommandCall, end: &CommandEnd, while_newest: Span) -> Option<String> {
    let (started, _) = end.starts.first()?;
    let later = evidence.with_meter(&call.meter, Span::new(started + CLOCK_TOLERANCE, while_newest.to));
    let contrary = later.filter(|it| it.at < while_newest.to).find(|it| is_contrary(call, &it.request.kind))?;
    Some(format!("{} sent {} at {}", contrary.node, contrary.request.kind, evidence.time(contrary.at)))
}

fn is_contrary(call: &CommandCall, request: &str) -> bool {
    matches!(request, "valve-open" | "valve-close") && request != call.action
}

/// Describes how the valve of a verified command came to rest in the other position.
fn wrong_position(evidence: &Evidence, call: &CommandCall, end: &CommandEnd, while_newest: Span) -> Option<String> {
    let after = Span::new(end.at + CLOCK_TOLERANCE, while_newest.to);
    let arrival = |event: &Event| match event {
        Event::Valve { at, meter, state: state @ (ValveIs::Open | ValveIs::Closed), .. } if *meter == call.meter => {
            Some((at.wall / 1_000, *state))
        }
        _ => None,
    };
    let mut arrivals = evidence.ledger.iter().filter(|_| end.state == "verified").filter_map(arrival);
    let (at, state) = arrivals.find(|(at, state)| after.has(*at) && Some(*state) != wanted_valve(call))?;
    let position = if state == ValveIs::Open { "opened" } else { "closed" };
    Some(format!("the valve {position} at {}", evidence.time(at)))
}
