//! Gateways that deliver nothing usable, and meters that stay unread.

use api_messages::admin::Problem;
use api_messages::peer::{GatewayReport, UnreadMeters};
use message_codes::coded;
use message_codes::counted;
use metering_model::meter::{LineId, MeterId, clock_error};
use plant_state::registry::Line;

use super::{critical, warning};
use crate::ClusterView;
use crate::names::{meter_name, utc_text};

/// More silent gateways of one source than this have a common cause, and are one problem.
const LISTED_MAX: usize = 10;

pub fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    let state = &view.applied.state;
    let mut problems = Vec::new();
    if state.radio.gateways.values().any(Option::is_some) {
        problems.extend(state.registry.sources().flat_map(|source| silent_gateways(view, source)));
    }
    if let Some(leader) = view.leader_view.filter(|_| !view.has_area) {
        problems.extend(leader.unread.iter().filter_map(|unread| unread_meters(view, unread)));
        problems.extend(leader.unreadable_meters.iter().filter_map(|unread| unreadable_meters(view, unread)));
        problems.extend(leader.faulty_gateways.iter().filter_map(|gateway| unreadable_messages(view, gateway)));
        problems.extend(leader.faulty_gateways.iter().filter_map(|gateway| wrong_clock(view, gateway)));
    }
    problems
}

fn unread_meters(view: &ClusterView<'_>, unread: &UnreadMeters) -> Option<Problem> {
    let (state, meters) = (&view.applied.state, unread.meters);
    let (line, meter) =
        (&state.registry.lines.get(&LineId(unread.line))?.spec.name, meter_name(state, MeterId(unread.example)));
    Some(warning(
        coded!(problem::RadioMetersUnread { line, meters, meter }),
        format!("line {line} has {} without a reading for a day, such as {meter}", counted(meters, "meter")),
        "`hearth ledger --from 24h --unread` has the reasons, and `hearth radio heard` their signals and keys",
    ))
}

fn line_name<'a>(view: &'a ClusterView<'_>, line: u64) -> Option<&'a str> {
    Some(&view.applied.state.registry.lines.get(&LineId(line))?.spec.name)
}

fn unreadable_meters(view: &ClusterView<'_>, unread: &UnreadMeters) -> Option<Problem> {
    let UnreadMeters { meters, code: reason, .. } = unread;
    let line = line_name(view, unread.line)?;
    let meter = meter_name(&view.applied.state, MeterId(unread.example));
    Some(warning(
        coded!(problem::RadioMetersUnreadable { line, meters, meter, reason }),
        format!(
            "line {line} has {} whose messages keep being unreadable, such as {meter} ({reason})",
            counted(*meters, "meter")
        ),
        format!("`hearth line show {line}` has the latest example and its remedy"),
    ))
}

fn unreadable_messages(view: &ClusterView<'_>, report: &GatewayReport) -> Option<Problem> {
    let streak = report.unreadable.as_ref().filter(|streak| streak.is_lasting)?;
    let line = line_name(view, report.line)?;
    let gateway = &report.name;
    let messages = streak.messages;
    let reason = &streak.code;
    let from = if gateway == line { String::new() } else { format!(" from {gateway}") };
    Some(warning(
        coded!(problem::RadioMessagesUnreadable { line, gateway, messages, reason }),
        format!("line {line} has received {messages} unreadable messages in a row{from} ({reason})"),
        format!("`hearth line show {line}` has the latest example and its remedy"),
    ))
}

fn wrong_clock(view: &ClusterView<'_>, report: &GatewayReport) -> Option<Problem> {
    let ahead_ms = Some(report.clock_ahead_ms).filter(|ahead_ms| *ahead_ms != 0)?;
    let line = line_name(view, report.line)?;
    let gateway = &report.name;
    Some(warning(
        coded!(problem::RadioGatewayClockOff { line, gateway, ahead_ms }),
        format!("the clock of gateway {gateway} of line {line} is {}", clock_error(ahead_ms)),
        "set its clock and time zone, or the line's zone=",
    ))
}

fn silent_gateways(view: &ClusterView<'_>, source: &Line) -> Vec<Problem> {
    let (line, gateways) = (&source.spec.name, &view.applied.state.radio.gateways);
    let own = gateways.range((source.id, String::new())..).take_while(|((of, _), _)| *of == source.id);
    let silent: Vec<_> = own.filter_map(|((_, name), since)| Some((name, (*since)?.0))).collect();
    if silent.len() > LISTED_MAX {
        let (gateways, since) = (silent.len(), silent.iter().map(|(_, since)| *since).max().unwrap_or_default());
        return vec![critical(
            coded!(problem::RadioGatewaysSilent { line, gateways, since }),
            format!("{gateways} gateways of line {line} have delivered nothing since {}", utc_text(since)),
            "check the network server, broker or network that they share; `hearth radio gateways` lists them",
        )];
    }
    let problem = |(gateway, since): (&String, u64)| {
        warning(
            coded!(problem::RadioGatewaySilent { line, gateway, since }),
            format!("gateway {gateway} of line {line} has delivered nothing since {}", utc_text(since)),
            "check its power, network and token; if it was taken down, run `hearth radio forget LINE GATEWAY`",
        )
    };
    silent.into_iter().map(problem).collect()
}
