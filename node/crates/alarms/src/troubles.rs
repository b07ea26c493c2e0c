//! What is wrong now: the problems of the status, and what meters report of themselves, each with the thing that it is about.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use api_messages::admin::problem::Severity as Urgency;
use message_codes::Coded;
use message_codes::coded;
use metering_model::meter::{LineId, Quality};
use plant_state::alarms::{Severity, Trouble};
use plant_state::{State, UnixMillis};
use status::ClusterView;
use status::meter_marks::MarkedGroup;
use status::names::{line_name, meter_name};

/// Lines that a trouble names, at most.
const LINES_MAX: usize = 16;

/// A trouble, and all lines that it is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FoundTrouble {
    pub trouble: Trouble,
    pub lines: BTreeSet<LineId>,
}

/// The parameters that tell one alarm with this code from another: never numbers that change, nor an example of many.
fn identifying(code: &str) -> &'static [&'static str] {
    match code {
        "gateway-silent" => &["gateway"],
        "line-silent" | "line-overloaded" | "radio-gateways-silent" | "radio-meters-unread" => &["line"],
        "radio-meters-unreadable" => &["line"],
        "radio-gateway-silent" | "radio-messages-unreadable" | "radio-gateway-clock-off" => &["line", "gateway"],
        "building-silent" => plant_state::registry::BUILDING_LABELS,
        "meters-silent" => &["reason"],
        "model-undecodable" | "profile-conflict" => &["profile"],
        "lines-without-node" => &["requires"],
        "meters-report-error" => &["error", "line"],
        "readings-doubtful" => &["mark", "line"],
        "alarms-not-sent" | "alarm-recipients-refused" => &["channel"],
        "outlet-behind" => &["outlet"],
        "token-ends" | "token-ended" | "join-token-lasting" => &["token"],
        "disk-fills" | "setting-not-applied" => &["node"],
        "backup-unreadable" => &["node"],
        "disk-low" | "backup-failed" | "public-certificate-ends" | "public-certificate-unreadable" => &["node"],
        "node-silent" | "node-dead" | "node-suspect" | "node-draining" | "logins-refused" | "certificate-ends"
        | "clock-off" | "clock-too-far-off" | "open-files-low" | "unit-unknown" | "unit-contested" | "spool-fills"
        | "spool-damaged" | "spool-lost" | "spool-backlog" | "meters-not-listed" => &["node"],
        _ => &[],
    }
}

/// Problems that are no news: they say what somebody is doing, or how the cluster was set up.
const NO_ALARM: [&str; 9] = [
    "setting-in-file-ignored",
    "profile-file-ignored",
    "feature-level-held",
    "node-draining",
    "one-voter",
    "database-none",
    "database-clear-text",
    "backups-on-own-disk",
    "recovery-key-unconfirmed",
];

/// Everything that is wrong.
pub fn find(view: &ClusterView<'_>, status: &api::StatusReply, marked: &[MarkedGroup]) -> Vec<FoundTrouble> {
    let causes = status.reading.iter().flat_map(|reading| &reading.causes);
    let examples = |problem: &api::Problem| {
        let mut causes = causes.clone().filter(|cause| cause.code == problem.code);
        let cause = causes.find(|cause| cause.parameters == problem.parameters);
        cause.map(|cause| cause.examples.clone()).unwrap_or_default()
    };
    let problems = status.problems.iter().filter(|problem| !NO_ALARM.contains(&problem.code.as_str()));
    let problems = problems.map(|problem| of_problem(view, problem, &examples(problem)));
    problems.chain(marked.iter().map(|group| of_marks(&view.applied.state, group))).collect()
}

fn of_problem(view: &ClusterView<'_>, problem: &api::Problem, examples: &[String]) -> FoundTrouble {
    let api::Problem { what, remedy, code, parameters, .. } = problem.clone();
    let severity = if problem.severity() == Urgency::Critical { Severity::Critical } else { Severity::Warning };
    let what = without_passing_time(&what);
    let since = parameters.get("since").and_then(|since| since.parse().ok()).unwrap_or(0);
    let parameters: BTreeMap<_, _> = parameters.into_iter().collect();
    let lines = lines_of(view, &code, &parameters, examples);
    let mut place = common_labels(&view.applied.state, &lines);
    if code == "building-silent" {
        let named =
            parameters.iter().filter(|(name, value)| identifying(&code).contains(&name.as_str()) && !value.is_empty());
        place.extend(named.map(|(name, value)| (name.clone(), value.clone())));
    }
    found(Coded { code, parameters: parameters.into_iter().collect() }, severity, [what, remedy], since, lines, place)
}

/// The trouble that the leader cannot judge the alarm rules.
pub fn of_rules_error(error: &str) -> FoundTrouble {
    let what = format!("alarm rules are not judged, so their alarms neither open nor end: {error}");
    let remedy = "check the database and the leader's log".to_owned();
    found(
        coded!(alarm::RulesNotJudged { error }),
        Severity::Critical,
        [what, remedy],
        0,
        BTreeSet::new(),
        BTreeMap::new(),
    )
}

/// An alarm is read hours later: its sentence has neither since when it is wrong, which stands beside it, nor how long ago.
fn without_passing_time(what: &str) -> String {
    let without = |text: &str, begin: &str, end: &str| {
        let cut = text.split_once(begin).and_then(|(before, rest)| Some((before, rest.split_once(end)?.1)));
        cut.map_or_else(|| text.to_owned(), |(before, after)| format!("{before}{after}"))
    };
    without(&without(what, " (last heard of", ")"), " since ", " UTC")
}

fn found(
    Coded { code, parameters }: Coded,
    severity: Severity,
    [what, remedy]: [String; 2],
    since: u64,
    lines: BTreeSet<LineId>,
    place: BTreeMap<String, String>,
) -> FoundTrouble {
    let parameters: BTreeMap<_, _> = parameters.into_iter().collect();
    let thing = parameters.iter().filter(|(name, _)| identifying(&code).contains(&name.as_str()));
    let thing = thing.map(|(name, value)| (name.clone(), value.clone())).collect();
    let named = lines.iter().take(LINES_MAX).copied().collect();
    let since = UnixMillis(since);
    FoundTrouble {
        trouble: Trouble { code, thing, severity, parameters, what, remedy, since, lines: named, place },
        lines,
    }
}

/// The lines that a problem is about, as far as its parameters and the meters named with it tell.
fn lines_of(
    view: &ClusterView<'_>,
    code: &str,
    parameters: &BTreeMap<String, String>,
    examples: &[String],
) -> BTreeSet<LineId> {
    let state = &view.applied.state;
    let parameter = |name: &str| parameters.get(name).map(String::as_str).unwrap_or_default();
    match code {
        "gateway-silent" => view.lines_by_host.lines(parameter("gateway")).collect(),
        "node-silent" => {
            let node = parameter("node").parse().unwrap_or(0);
            let held =
                state.assignment.lines.iter().filter(|(_, line)| line.phase.owner().is_some_and(|n| n.0 == node));
            held.map(|(line, _)| *line).collect()
        }
        "line-silent"
        | "line-overloaded"
        | "lines-without-node"
        | "lines-unassigned"
        | "radio-gateway-silent"
        | "radio-gateway-clock-off"
        | "radio-messages-unreadable"
        | "radio-meters-unreadable"
        | "radio-gateways-silent" => {
            state.registry.line_named(parameter("line")).map(|line| line.id).into_iter().collect()
        }
        _ => examples.iter().filter_map(|meter| Some(state.registry.meter_named(meter)?.line)).collect(),
    }
}

/// The labels that all meters of these lines have with the same value. Of very many lines only their own labels are compared.
fn common_labels(state: &State, lines: &BTreeSet<LineId>) -> BTreeMap<String, String> {
    let registry = &state.registry;
    let of_line = |line: &LineId| {
        let own = registry.lines.get(line).map(|line| line.spec.labels.clone()).unwrap_or_default();
        let meters = registry.meters_of(*line).filter(|_| lines.len() <= LINES_MAX);
        let of_meter =
            |meter| registry.labels(meter).map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        common(meters.map(of_meter)).unwrap_or(own)
    };
    common(lines.iter().map(of_line)).unwrap_or_default()
}

fn common(all: impl Iterator<Item = BTreeMap<String, String>>) -> Option<BTreeMap<String, String>> {
    all.reduce(|mut common, labels| {
        common.retain(|name, value| labels.get(name) == Some(value));
        common
    })
}

/// What a mark says of a meter, and what to do.
const fn mark_text(mark: Quality) -> (&'static str, &'static str) {
    const BY_ORDER: &str =
        "`hearth decode` names them: say in a profile which is meant, then run `hearth reading redecode`";
    match mark {
        Quality::METER_ERROR => ("the meter reports an error", "look up its error flags in the maker's manual"),
        Quality::LOW_BATTERY => ("the battery is low", "exchange it, or the meter, before it falls silent"),
        Quality::CLOCK_OFF => (
            "the clock is wrong",
            "set it: `hearth command submit METER set-clock`; for a meter that pushes, see `hearth radio gateways`",
        ),
        Quality::INVALID_VALUE => {
            ("the meter marks a value as invalid", "check the sensor of the value that is missing")
        }
        Quality::OUT_OF_RANGE => ("a value is impossibly large", "check the meter's profile"),
        Quality::INCOMPLETE => ("the meter had more to say than was taken", "check the meter's profile"),
        Quality::UNREAD_REGISTER => (
            "a register is neither stored nor skipped by the profile",
            "`hearth decode` names it: add a column or a skip to the profile",
        ),
        Quality::AMBIGUOUS_ENERGY => ("the telegram has two energies under one header, so the bill is held", BY_ORDER),
        Quality::AMBIGUOUS_VOLUME => ("the volume can be read in two ways, so a bill by volume is held", BY_ORDER),
        Quality::BROKEN_SENSOR => {
            ("a temperature sensor is broken", "check the sensors and their cables: the meter may count no heat")
        }
        Quality::AMBIGUOUS_VALUE => ("the telegram has two values under one header, so neither is stored", BY_ORDER),
        Quality::IMPLAUSIBLE => ("no such meter can measure these values", "check the meter's profile and its sensors"),
        Quality::INDEX_BACK => ("a counter stands lower than before", "check whether the meter was exchanged or reset"),
        Quality::JUMP => {
            ("a counter moved by more than the connection can carry", "compare it with the meter's display")
        }
        Quality::UNIT_CHANGED => {
            ("a counter comes in another unit than before", "check whether the meter was exchanged")
        }
        Quality::METER_CHANGED => ("another meter answers than before", "if it was exchanged, import its new identity"),
        _ => ("the last reading is doubtful", "look at the reading"),
    }
}

fn of_marks(state: &State, group: &MarkedGroup) -> FoundTrouble {
    let (says, remedy) = mark_text(group.mark);
    let mark = group.mark.words().join(" ");
    let meter = meter_name(state, group.example);
    let line = group.line.map(|line| line_name(state, line)).unwrap_or_default();
    let (meters, lines) = (group.meters, group.lines.len());
    let place = if line.is_empty() { format!("{lines} lines") } else { format!("line {line}") };
    let what = match meters {
        1 => format!("meter {meter} on {place}: {says}"),
        _ => format!("{meters} meters on {place}, such as {meter}: {says}"),
    };
    let remedy = format!("{remedy}; `hearth reading list --flag {mark}` shows the readings");
    let is_error = [Quality::METER_ERROR, Quality::LOW_BATTERY].contains(&group.mark);
    let coded = if is_error {
        coded!(alarm::MetersReportError { error: mark, line, lines, meters, meter })
    } else {
        coded!(alarm::ReadingsDoubtful { mark, line, lines, meters, meter })
    };
    let place = common_labels(state, &group.lines);
    found(coded, Severity::Warning, [what, remedy], group.since, group.lines.clone(), place)
}

#[cfg(test)]
mod tests {
    use message_codes::{alarm, cause, problem};
    use metering_model::meter::MeterId;
    use status::testing;

    use super::*;

    #[test]
    fn a_sentence_stays_true_however_late_it_is_read() {
        let what = "20 meters are silent since 2026-12-20 04:58:40 UTC: line l1: there is no answer";
        assert_eq!(without_passing_time(what), "20 meters are silent: line l1: there is no answer");
        let what = "node 3 (n3) is dead (last heard of 26.0 s ago); its lines were moved";
        assert_eq!(without_passing_time(what), "node 3 (n3) is dead; its lines were moved");
        assert_eq!(without_passing_time("nodes run different versions"), "nodes run different versions");
    }

    #[test]
    fn the_marks_of_meters_are_one_trouble_for_each_line_and_kind() {
        let state = testing::cluster_of_three();
        let group = |mark, line: Option<u64>, meters| {
            let (line, lines) = (line.map(LineId), [LineId(1), LineId(2)].into());
            MarkedGroup { mark, line, lines, meters, example: MeterId(1), since: 5 }
        };
        let one = of_marks(&state, &group(Quality::LOW_BATTERY, Some(1), 1)).trouble;
        assert_eq!(
            (one.code.as_str(), one.what.as_str()),
            ("meters-report-error", "meter m1 on line l1: the battery is low")
        );
        let many = of_marks(&state, &group(Quality::JUMP, None, 900)).trouble;
        assert_eq!(
            (many.code.as_str(), many.thing.get("mark").map(String::as_str)),
            ("readings-doubtful", Some("jump"))
        );
        assert!(many.what.starts_with("900 meters on 2 lines, such as m1:"), "{}", many.what);
    }

    #[test]
    fn what_tells_alarms_apart_is_among_the_parameters_of_their_code() {
        for code in [problem::ALL, cause::ALL, alarm::ALL].into_iter().flatten() {
            assert!(identifying(code.code).iter().all(|name| code.parameters.contains(name)), "{}", code.code);
        }
    }
}
