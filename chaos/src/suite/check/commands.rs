//! The outcome of each command, against what went over the line.

use super::evidence::{CLOCK_TOLERANCE, Exchange};
use super::{Evidence, Excuse, Exemption, Findings};
use crate::ledger::{Event, ValveIs};
use crate::suite::fault::Fault;
use crate::suite::history::{CommandCall, CommandEnd, LONGEST_PAUSE, Ms, Span};

/// Longer than an episode and its healing. A client that retries for so long submits nothing else, and leaves the promise untested.
const SUBMISSION_MAX: Ms = 3 * LONGEST_PAUSE;

pub fn outcomes(evidence: &Evidence, findings: &mut Findings) {
    for call in &evidence.history.commands {
        if call.span.to - call.span.from > SUBMISSION_MAX {
            findings
                .violation(call.span.from, format!("{} got no answer until {}", call.key, evidence.time(call.span.to)));
        }
        let Some(end) = &call.end else { continue };
        if call.is_not_found {
            findings
                .violation(call.span.to, format!("{} was submitted again, and its command was not found", call.key));
        }
        let untruth = untruth(evidence, call, end);
        findings.expect(untruth.is_none(), call.span.from, || {
            let CommandCall { key, meter, action, ids, .. } = call;
            let (state, detail) = (&end.state, &end.detail);
            format!(
                "command {ids:?} ({key}: {action} to {meter}) is {state} ({detail}), but {}",
                untruth.unwrap_or_default()
            )
        });
        if matches!(end.state.as_str(), "failed" | "refused")
            && let Some(at) = moved_valve(evidence, call, end)
        {
            // A slow node can miss the valve's arrival.
            let text = format!("command {} has moved its valve, and is {} ({})", call.key, end.state, end.detail);
            findings.failure(evidence.time_limit(Span::new(call.span.from, end.at)), at, text);
        }
        let is_repeated = evidence.history.reversions().any(|at| call.span.has(at));
        let sent = sendings(evidence, call).filter(|_| !is_repeated).unwrap_or_default();
        for at in sent.into_iter().filter(|at| *at > end.deadline + 2 * CLOCK_TOLERANCE) {
            let is_buffered = evidence.is_under(Span::at(at), Fault::impairs_gateways);
            let excuse = is_buffered.then_some(Exemption::Excused(Excuse::BufferedRequest));
            let text = format!("command {} was sent after its deadline at {}", call.key, evidence.time(end.deadline));
            findings.failure(excuse.or(evidence.stall(Span::new(end.deadline, at))), at, text);
        }
    }
}

/// When the bytes of a raw command were on its line.
pub fn sendings(evidence: &Evidence, call: &CommandCall) -> Option<Vec<Ms>> {
    let hex = call.action.strip_prefix("raw=")?;
    let later = evidence.on_line_of(&call.meter, Span::new(call.span.from, Ms::MAX));
    Some(later.iter().filter(|exchange| exchange.request.hex == hex).map(|exchange| exchange.at).collect())
}

fn untruth(evidence: &Evidence, call: &CommandCall, end: &CommandEnd) -> Option<String> {
    if matches!(end.state.as_str(), "queued" | "running") {
        return Some(format!("its deadline was at {}", evidence.time(end.deadline)));
    }
    if let Some((at, _)) = end.starts.iter().find(|(at, _)| *at > end.deadline) {
        return Some(format!(
            "it started at {}, after its deadline at {}",
            evidence.time(*at),
            evidence.time(end.deadline)
        ));
    }
    if !end.starts.is_sorted_by_key(|(_, epoch)| *epoch) {
        return Some(format!("it started under an older epoch after a newer one: {:?}", end.starts));
    }
    // A restore forgets the key, so that the client's retry is a second command.
    if evidence.history.reversions().any(|at| call.span.has(at)) {
        return None;
    }
    match sendings(evidence, call) {
        Some(sent) => of_raw(evidence, end, &sent),
        None => of_idempotent(evidence, call, end),
    }
}

fn of_raw(evidence: &Evidence, end: &CommandEnd, sent: &[Ms]) -> Option<String> {
    let times: Vec<_> = sent.iter().map(|at| evidence.time(*at)).collect();
    match (end.state.as_str(), sent) {
        (_, [_, _, ..]) => Some(format!("it was sent more than once, at {times:?}")),
        ("expired" | "cancelled" | "failed" | "refused", [_]) => Some(format!("it was sent at {times:?}")),
        ("answered", []) => Some("it was never on the line".to_owned()),
        _ => None,
    }
}

pub(super) fn wanted_valve(call: &CommandCall) -> Option<ValveIs> {
    match call.action.as_str() {
        "valve-open" => Some(ValveIs::Open),
        "valve-close" => Some(ValveIs::Closed),
        _ => None,
    }
}

/// When the command sent the request by which its valve reached the wanted position.
fn moved_valve(evidence: &Evidence, call: &CommandCall, end: &CommandEnd) -> Option<Ms> {
    let wanted = wanted_valve(call)?;
    let has_moved = |request: u64| {
        let mut events = evidence.ledger.iter();
        events.any(|event| matches!(event, Event::Valve { state, cause, .. } if *state == wanted && *cause == request))
    };
    let mut sent =
        evidence.with_meter(&call.meter, Span::new(call.span.from, end.at)).filter(|it| it.request.kind == call.action);
    sent.find(|it| !may_be_of_another(evidence, call, it.at) && has_moved(it.request.id)).map(|it| it.at)
}

/// Whether another command with the same action was open at a moment.
fn may_be_of_another(evidence: &Evidence, call: &CommandCall, at: Ms) -> bool {
    evidence.history.commands.iter().any(|other| {
        let until = other.end.as_ref().map_or(Ms::MAX, |end| end.at + CLOCK_TOLERANCE);
        (&other.meter, &other.action) == (&call.meter, &call.action)
            && other.key != call.key
            && Span::new(other.span.from, until).has(at)
    })
}

fn of_idempotent(evidence: &Evidence, call: &CommandCall, end: &CommandEnd) -> Option<String> {
    let life = Span::new(call.span.from, end.at + CLOCK_TOLERANCE);
    let mut exchanges = evidence.with_meter(&call.meter, life.widened(CLOCK_TOLERANCE, 0));
    let wanted = wanted_valve(call);
    let shows_effect = |exchange: &Exchange| exchange.values().is_some_and(|it| wanted.is_none() || it.valve == wanted);
    match end.state.as_str() {
        "verified" if !exchanges.any(shows_effect) => Some("the meter never showed the effect".to_owned()),
        "expired" | "cancelled" if wanted.is_some() => {
            let sent = exchanges.find(|exchange| exchange.request.kind == call.action && life.has(exchange.at))?;
            (!may_be_of_another(evidence, call, sent.at))
                .then(|| format!("{} sent it at {}", sent.node, evidence.time(sent.at)))
        }
        _ => None,
    }
}
