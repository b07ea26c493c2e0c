//! Each silent meter is counted once, under the first cause that fits.

use api_messages::admin::LineCondition;
use plant_state::membership::Labels;
use plant_state::registry::{Endpoint, LineSpec};
use plant_state::{Entry, UnixMillis};
use proptest::collection::vec;
use proptest::prelude::*;

use super::*;
use crate::testing;

const METERS_PER_LINE: u64 = 3;

/// Two lines at each of three gateways, with three meters each, in the order of their ids.
fn plant() -> State {
    let mut state = State::default();
    let line = |n: u64| LineSpec {
        endpoint: Endpoint::Tcp { host: format!("gw-{}", n.div_ceil(2)), port: u16::try_from(n).expect("small") },
        ..testing::line(&format!("l{n}"), Labels::new())
    };
    let meters = (1..=6_u64).flat_map(|n| {
        (1..=3).map(move |address| testing::meter(&format!("m{n}-{address}"), &format!("l{n}"), address))
    });
    let at = UnixMillis(1);
    testing::applied(
        &mut state,
        vec![
            Entry::ImportLines { at, lines: (1..=6).map(line).collect() },
            Entry::ImportMeters { at, meters: meters.collect() },
        ],
    );
    state
}

fn down(line: u64, code: &str) -> HeldLine {
    let condition = LineCondition { silent: 3, known: 3, code: code.to_owned(), since: 5, ..Default::default() };
    let condition = LineCondition { state: LineState::Down.into(), ..condition };
    HeldLine { line, condition: Some(condition), silent_since: 7, meters: Vec::new() }
}

/// A line that is up, of which the first meters are silent for these reasons.
fn up(line: u64, reasons: &[&str]) -> HeldLine {
    let silent = u32::try_from(reasons.len()).expect("few");
    let condition = LineCondition { state: LineState::Up.into(), silent, known: 3, ..Default::default() };
    let first = (line - 1) * METERS_PER_LINE + 1;
    let meter = |(meter, reason): (u64, &&str)| SilentMeter { meter, reason: (*reason).to_owned(), since: 7 };
    let meters = (first..).zip(reasons).map(meter).collect();
    HeldLine { line, condition: Some(condition), silent_since: 7, meters }
}

fn reply(lines: Vec<HeldLine>) -> NodeReply {
    let reply = ConditionsReply { lines, ..Default::default() };
    NodeReply { node: NodeId(1), reads_nothing: false, reply: Ok(reply) }
}

fn found(state: &State, replies: &[NodeReply]) -> Vec<(String, u64, String)> {
    let mut lines_by_host = LinesByHost::default();
    lines_by_host.follow(&state.registry.lines);
    let causes = causes(state, &lines_by_host, replies, &[]);
    assert!(causes.iter().all(|cause| !cause.remedy.is_empty() && !cause.why.is_empty()), "{causes:?}");
    causes.into_iter().map(|cause| (cause.code, cause.meters, cause.subject)).collect()
}

fn cause(code: &str, meters: u64, subject: &str) -> (String, u64, String) {
    (code.to_owned(), meters, subject.to_owned())
}

#[test]
fn a_gateway_is_blamed_if_all_its_lines_are_down_else_each_line() {
    let state = plant();
    let lines = vec![down(1, "unreachable"), down(2, "unreachable"), down(3, "connection-refused")];
    let expected = [cause("gateway-silent", 6, "gateway gw-1"), cause("line-silent", 3, "line l3")];
    assert_eq!(found(&state, &[reply(lines)]), expected);
}

#[test]
fn a_node_that_reads_nothing_while_others_do_is_blamed_before_its_gateways() {
    let state = plant();
    let lines = vec![down(1, "unreachable"), down(2, "unreachable"), down(3, "unreachable")];
    let node = NodeReply { reads_nothing: true, ..reply(lines) };
    assert_eq!(found(&state, &[node]), [cause("node-silent", 9, "node 1 ()")]);
}

#[test]
fn single_meters_are_grouped_by_reason_and_undecodable_ones_by_profile() {
    let state = plant();
    let lines = vec![up(1, &["no-answer", "undecodable"]), up(2, &["no-answer"])];
    let expected =
        [cause("meters-silent", 2, "meters m1-1, m2-1"), cause("model-undecodable", 1, "meters without a profile")];
    assert_eq!(found(&state, &[reply(lines)]), expected);
}

#[test]
fn a_silent_line_or_meter_has_the_advice_of_a_read() {
    let mut state = plant();
    for meter in [1, 4] {
        state.registry.change_meter(MeterId(meter), |meter| meter.profile = Some("mbus-optical".to_owned()));
    }
    for meter in [2, 3, 5, 6] {
        state.registry.change_meter(MeterId(meter), |meter| meter.enabled = false);
    }
    let mut lines_by_host = LinesByHost::default();
    lines_by_host.follow(&state.registry.lines);
    let lines = vec![down(1, "no-answer"), down(2, "answers-garbled"), down(3, "no-answer"), up(5, &["meter-error"])];
    let causes = causes(&state, &lines_by_host, &[reply(lines), reply(vec![down(6, "connection-refused")])], &[]);
    let advice = Vec::from_iter(causes.iter().map(|cause| cause.parameters.get("advice").map_or("", String::as_str)));
    assert_eq!(advice, ["head-silent", "head-garbled", "silent-gateway", "connection-refused", "meter-reports-error"]);
}

#[test]
fn a_building_is_blamed_if_all_its_meters_are_silent() {
    let mut state = plant();
    let labels: Labels = [("building".to_owned(), "7".to_owned())].into();
    for meter in [1, 2] {
        state.registry.change_meter(MeterId(meter), |meter| meter.labels = (&labels).into());
    }
    let one_of_them = found(&state, &[reply(vec![up(1, &["no-answer"])])]);
    assert_eq!(one_of_them, [cause("meters-silent", 1, "meter m1-1")]);
    let both = found(&state, &[reply(vec![up(1, &["no-answer", "no-answer"])])]);
    assert_eq!(both, [cause("building-silent", 2, "building 7")]);
}

#[test]
fn each_silent_meter_is_listed_under_the_cause_that_counts_it() {
    let state = plant();
    let listed = HeldLine { meters: up(1, &["line-down"; 3]).meters, ..down(1, "unreachable") };
    let replies = [reply(vec![listed, up(2, &["no-answer"])])];
    let unserved = [UnservedLine { line: LineId(3), node: None, since: 9 }];
    let mut lines_by_host = LinesByHost::default();
    lines_by_host.follow(&state.registry.lines);
    let meters: Vec<_> =
        list(&state, &lines_by_host, &replies, &unserved).iter().map(|listed| listed.message(&state)).collect();
    for cause in causes(&state, &lines_by_host, &replies, &unserved) {
        let of_cause = meters.iter().filter(|meter| (&meter.code, &meter.subject) == (&cause.code, &cause.subject));
        assert_eq!(of_cause.count() as u64, cause.meters, "{}", cause.subject);
    }
    let names: Vec<_> = meters.iter().map(|meter| format!("{} {}", meter.meter, meter.reason)).collect();
    let down = ["m1-1 line-down", "m1-2 line-down", "m1-3 line-down"];
    let unserved = ["m3-1 no-owner", "m3-2 no-owner", "m3-3 no-owner"];
    assert_eq!(names, [&down[..], &["m2-1 no-answer"], &unserved].concat());
}

fn any_line(line: u64) -> impl Strategy<Value = HeldLine> {
    let reason = prop::sample::select(vec!["no-answer", "undecodable", "refused", "line-down", "garbled"]);
    prop_oneof![
        prop::sample::select(vec!["unreachable", "no-lease", "no-answer"]).prop_map(move |code| down(line, code)),
        vec(reason, 0..=3).prop_map(move |reasons| up(line, &reasons)),
    ]
}

proptest! {
    #[test]
    fn the_causes_add_up_to_the_silent_meters(
        lines in (1..=6_u64).map(any_line).collect::<Vec<_>>(),
        nodes in 1..=3_usize,
        (not_listed, not_answered) in (0..5_u64, 0..5_u64),
        reads_nothing: bool,
    ) {
        let state = plant();
        let silent: u64 = lines.iter().filter_map(|held| held.condition.as_ref()).map(|c| u64::from(c.silent)).sum();
        let mut replies: Vec<_> = lines.chunks(lines.len().div_ceil(nodes)).map(|lines| reply(lines.to_vec())).collect();
        for (node, reply) in (1..).zip(&mut replies) {
            (reply.node, reply.reads_nothing) = (NodeId(node), reads_nothing);
        }
        replies.push(NodeReply { node: NodeId(8), reads_nothing, reply: Err(not_answered) });
        let counted_only = ConditionsReply { silent_left: not_listed, ..Default::default() };
        replies.push(NodeReply { node: NodeId(9), reads_nothing, reply: Ok(counted_only) });
        let counted: u64 = found(&state, &replies).iter().map(|(_, meters, _)| meters).sum();
        prop_assert_eq!(counted, silent + not_listed + not_answered);
    }
}
