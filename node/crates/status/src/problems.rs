//! What is wrong with the cluster, and what to do about it.
//!
//! One function for each kind of problem. A problem is only something that a person has to do something about; it names the
//! thing, its value and the remedy.

mod access;
mod alarms;
pub(super) mod backups;
pub(super) mod continuity;
mod database_recovery;
pub(super) mod disks;
mod fleet;
mod mail;
mod meter_clocks;
mod nodes;
mod outlets;
mod profiles;
mod radio;
mod restores;
mod settings;
mod spool_losses;
#[cfg(test)]
mod tests;
mod tokens;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use api_messages::admin::database_status::State as Database;
use api_messages::admin::problem::Severity;
use api_messages::admin::{Node, NodeHealth, NodeReport, NodeRole, Problem, Silence, StatusReply};
use base::clock::SteeredClock;
use cluster::capacity::Load;
use message_codes::coded;
use message_codes::{Coded, counted};
use metering_model::meter::NodeId;
use plant_state::assignment::Phase;
use plant_state::membership::Labels;
use reading_store::OTHER_CLUSTER;

use super::ClusterView;
use super::names::utc_text;
use super::silent_meters::WAS_DOWN;
use super::unowned::{labels_text, why_unowned};

/// A horizon further back than this is a problem in the status.
const LAG_WARNING: Duration = Duration::from_secs(900);
/// From this share of the limit on, open commands are a warning.
const COMMANDS_NEAR_PERCENT: u64 = 80;

/// Causes that silence at least a whole line.
const LINE_CAUSES: [&str; 3] = ["node-silent", "gateway-silent", "line-silent"];

/// The critical ones first.
pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let mut problems = Vec::new();
    problems.extend(continuity::find(view, reply));
    problems.extend(voters_alive(reply));
    problems.extend(database(view, reply));
    problems.extend(database_recovery::find(view, reply));
    problems.extend(disks::find(view, reply));
    problems.extend(restores::find(view));
    problems.extend(backups::find(view, reply));
    problems.extend(spool_losses::find(view));
    problems.extend(rejected_rows(reply));
    problems.extend(unaccounted_slots(reply));
    problems.extend(ledger_behind(view, reply));
    problems.extend(unowned_lines(view, reply));
    problems.extend(silent_meters(view, reply));
    problems.extend(radio::find(view));
    problems.extend(profiles::find(view, reply));
    problems.extend(overloaded_lines(view));
    problems.extend(cluster_time(view));
    problems.extend(meter_clocks::find(view, reply));
    problems.extend(reply.nodes.iter().flat_map(|node| nodes::find(view, reply, node)));
    problems.extend(reply.nodes.iter().flat_map(|node| access::of_node(view, node)));
    problems.extend(access::authority(view));
    problems.extend(access::database_in_clear_text(reply));
    problems.extend(tokens::find(view));
    problems.extend(alarms::find(view));
    problems.extend(mail::find(view, reply));
    problems.extend(outlets::find(view, reply));
    problems.extend(fleet::find(view));
    problems.extend(settings::find(view, reply));
    problems.extend(node_versions(reply));
    problems.extend(open_commands(view, reply));
    problems.sort_by_key(|problem| std::cmp::Reverse(problem.severity));
    problems
}

fn critical(coded: Coded, what: impl Into<String>, remedy: impl Into<String>) -> Problem {
    problem(Severity::Critical, coded, what.into(), remedy.into())
}

fn warning(coded: Coded, what: impl Into<String>, remedy: impl Into<String>) -> Problem {
    problem(Severity::Warning, coded, what.into(), remedy.into())
}

fn problem(severity: Severity, Coded { code, parameters }: Coded, what: String, remedy: String) -> Problem {
    Problem { severity: severity.into(), what, remedy, code, parameters }
}

fn node_text(node: &Node) -> String {
    format!("node {} ({})", node.id, node.name)
}

fn report(node: &Node) -> NodeReport {
    node.report.clone().unwrap_or_default()
}

fn voters_alive(reply: &StatusReply) -> Option<Problem> {
    let is_voter = |node: &&Node| matches!(node.role(), NodeRole::Leader | NodeRole::Voter);
    let voters: Vec<_> = reply.nodes.iter().filter(is_voter).collect();
    let is_known = voters.iter().all(|node| node.health() != NodeHealth::Unspecified);
    if voters.is_empty() || !is_known {
        return None;
    }
    let alive = voters.iter().filter(|node| node.health() == NodeHealth::Alive).count();
    let (all, needed) = (voters.len(), voters.len() / 2 + 1);
    if all == 1 {
        let remedy = "add two nodes with `hearth join`: three voters survive the loss of one. \
                      A plant of `hearth up` first needs `hearth database move`";
        return (alive == 1)
            .then(|| warning(coded!(problem::OneVoter), "there is one voter: the cluster stops when it does", remedy));
    }
    let what = format!("{alive} of {all} voters are alive, {needed} are needed: ");
    match alive.cmp(&needed) {
        std::cmp::Ordering::Greater => None,
        std::cmp::Ordering::Equal => Some(warning(
            coded!(problem::VotersNoneToSpare { alive, voters: all, needed }),
            what + "none may fail any more",
            "start the voters that are down, or add nodes",
        )),
        std::cmp::Ordering::Less => Some(critical(
            coded!(problem::VotersTooFew { alive, voters: all, needed }),
            what + "the cluster is about to stop",
            "start the voters that are down now",
        )),
    }
}

fn database(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    let status = reply.database.clone().unwrap_or_default();
    // The error names the database, and so does each text below.
    let error = status.error.trim_start_matches(&format!("database {}: ", status.endpoint));
    let why = if error.is_empty() { String::new() } else { format!(": {error}") };
    let kept = "readings stay in the spools until then";
    match status.state() {
        Database::None => Some(warning(
            coded!(problem::DatabaseNone),
            "no database is configured: readings stay in the spools",
            "set mysql.endpoints in the configuration of every node and restart them one by one",
        )),
        Database::Unreachable => {
            let remedy = if view.config.mysql.uses_builtin() {
                "if its files are damaged, stop hearth and run `hearth backup restore FILE --database-only`"
            } else {
                "start it or repair the network to it"
            };
            Some(critical(
                coded!(problem::DatabaseUnreachable { endpoint: status.endpoint, error: status.error }),
                format!(
                    "the database {} cannot be reached{}",
                    status.endpoint,
                    why.trim_start_matches(": cannot be reached")
                ),
                format!("{remedy}; {kept}"),
            ))
        }
        Database::Refused if !status.other_cluster.is_empty() => Some(critical(
            coded!(problem::DatabaseOfAnotherCluster { endpoint: status.endpoint, owner: status.other_cluster }),
            format!(
                "the database {} belongs to {}: this cluster writes nothing to it, and its readings wait in the spools",
                status.endpoint, status.other_cluster
            ),
            OTHER_CLUSTER,
        )),
        Database::Refused if status.is_held => Some(critical(
            coded!(problem::DatabaseHeld { endpoint: status.endpoint, error: status.error }),
            format!("nothing is written to the database {}{why}", status.endpoint),
            format!(
                "load a whole dump, and writing resumes by itself; or accept the database as it is with `hearth database resume`; {kept}"
            ),
        )),
        Database::Refused => Some(critical(
            coded!(problem::DatabaseRefuses { endpoint: status.endpoint, error: status.error }),
            format!("the database {} refuses{why}", status.endpoint),
            format!("correct its password, schema or disk as the error says; {kept}"),
        )),
        Database::Stalled => {
            let seconds = view.now.0.saturating_sub(status.writing_since) / 1000;
            let records: u64 = reply.nodes.iter().map(|node| report(node).spool_records).sum();
            Some(critical(
                coded!(problem::DatabaseStalled { endpoint: status.endpoint, seconds, records }),
                format!(
                    "the database {} has not ended a write for {seconds} s, {records} records wait{why}",
                    status.endpoint
                ),
                format!("find out who holds a lock there with `SHOW FULL PROCESSLIST`, and end that session; {kept}"),
            ))
        }
        Database::Unspecified | Database::Ok | Database::Connecting => None,
    }
}

fn rejected_rows(reply: &StatusReply) -> Option<Problem> {
    let rows = reply.database.as_ref().map_or(0, |database| database.rows_rejected);
    let remedy = "look at the table rejected: each row has its error";
    let what = format!("the database did not accept {rows} rows: they are set aside");
    (rows > 0).then(|| warning(coded!(problem::RowsSetAside { rows }), what, remedy))
}

fn unaccounted_slots(reply: &StatusReply) -> Option<Problem> {
    let slots = reply.ledger.as_ref().map_or(0, |ledger| ledger.unaccounted);
    let remedy = "find out who deleted rows of the tables reading or missed: docs/reference/ledger.md has the query that lists the slots";
    let what = format!("{slots} closed slots have neither a reading nor a mark");
    (slots > 0).then(|| critical(coded!(problem::SlotsUnaccounted { slots }), what, remedy))
}

/// Not reported while the database has a problem, which explains it.
fn ledger_behind(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    let ledger = reply.ledger.clone().unwrap_or_default();
    let is_ok = reply.database.as_ref().is_some_and(|database| database.state() == Database::Ok);
    if !is_ok {
        return None;
    }
    if !ledger.error.is_empty() {
        let remedy = "do as the error says; the slots are accounted for then";
        let what = format!("due slots are not accounted for: {}", ledger.error);
        return Some(warning(coded!(problem::AccountsStopped { error: ledger.error }), what, remedy));
    }
    let lag_ms = view.now.0.saturating_sub(ledger.horizon);
    let behind = ledger.horizon > 0 && u128::from(lag_ms) > LAG_WARNING.as_millis();
    let (why, remedy) = match ledger.held_by {
        0 => (
            ": the ledger is catching up".to_owned(),
            "wait while the number falls; if it grows, the database is too slow: see its load".to_owned(),
        ),
        node => (
            format!(": node {node} may hold records of them"),
            format!(
                "start node {node} again or let its spool drain; a silent node is waited for at most {:?} \
                     (ledger.silent_node_limit)",
                view.config.ledger.silent_node_limit
            ),
        ),
    };
    let seconds = lag_ms / 1000;
    let what = format!("due slots are accounted for only up to {seconds} s ago{why}");
    behind.then(|| warning(coded!(problem::AccountsBehind { seconds, node: ledger.held_by }), what, remedy))
}

/// One problem for all lines that require the same labels.
fn unowned_lines(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let state = &view.applied.state;
    let mut groups = BTreeMap::<&Labels, Vec<&str>>::new();
    for (id, ownership) in &state.assignment.lines {
        if let (Phase::Orphan, Some(line)) = (ownership.phase, state.registry.lines.get(id)) {
            groups.entry(&line.spec.requires).or_default().push(&line.spec.name);
        }
    }
    let fault = |id: NodeId| node_fault(view, reply.nodes.iter().find(|node| node.id == id.0)?);
    let problem = |(requires, names): (&Labels, Vec<&str>)| {
        let what = format!("{} without an owner", lines_called(&names));
        let (line, lines) = (names.first().copied().unwrap_or_default(), names.len());
        match why_unowned(&state.membership, requires, fault) {
            Some(why) => critical(
                coded!(problem::LinesWithoutNode { line, lines, requires: labels_text(requires) }),
                format!("{what}: {why}"),
                "give a node the labels that the line requires, resume or start a node that has them, or import the line with other labels",
            ),
            None => warning(
                coded!(problem::LinesUnassigned { line, lines }),
                format!("{what}, and a node could hold it"),
                "wait: the leader gives it to a node within seconds; if this stays, look at the events",
            ),
        }
    };
    groups.into_iter().map(problem).collect()
}

/// The worst first. Only the first few are named.
fn overloaded_lines(view: &ClusterView<'_>) -> Vec<Problem> {
    let is_visible = |(line, _): &(&str, &Load)| view.applied.state.registry.line_named(line).is_some();
    let over: Vec<_> = view.line_loads.overloaded().filter(is_visible).collect();
    let shown = view.config.admin.overloaded_shown;
    let more = over.len().saturating_sub(shown);
    let rest = warning(
        coded!(problem::LinesOverloaded { lines: more }),
        format!("{} more cannot meet their schedules", counted(u32::try_from(more).unwrap_or(u32::MAX), "line")),
        "look at the column LOAD of `hearth line list`",
    );
    let coded = |line: &str, load: &Load| coded!(problem::LineOverloaded { line, permille: load.permille });
    let named =
        over.into_iter().take(shown).map(|(line, load)| warning(coded(line, load), load.describe(line), load.remedy()));
    named.chain((more > 0).then_some(rest)).collect()
}

fn lines_called(names: &[&str]) -> String {
    match names {
        [] => String::new(),
        [one] => format!("line {one} is"),
        [first, rest @ ..] => format!("line {first} and {} more are", rest.len()),
    }
}

/// Why a node cannot hold lines.
fn node_fault(view: &ClusterView<'_>, node: &Node) -> Option<String> {
    let offset = report(node).clock_offset_ms;
    match node.health() {
        NodeHealth::Dead => Some("is dead".to_owned()),
        _ if exceeds(offset, view.config.lease.clock_limit) => Some(format!("has its clock off by {offset} ms")),
        _ => None,
    }
}

fn exceeds(offset_ms: i64, limit: std::time::Duration) -> bool {
    u128::from(offset_ms.unsigned_abs()) > limit.as_millis()
}

fn cluster_time(view: &ClusterView<'_>) -> Option<Problem> {
    let time = view.leader_view?.time?;
    if !time.is_known {
        return Some(critical(
            coded!(problem::TimeUnknown),
            "the clocks of the nodes do not agree on the time: no meter is read",
            "set the clocks of a majority of the voters right (`timedatectl`, `chronyc tracking`); a machine's clock counts \
             from a minute after its start",
        ));
    }
    let (position, speed) = if time.behind_ms > 0 { ("behind", "faster") } else { ("ahead of", "slower") };
    let minutes = SteeredClock::time_to_catch_up(time.behind_ms).as_secs().div_ceil(60);
    let what = format!(
        "the cluster's time is {} s {position} the clocks of its nodes: it runs {speed} until it agrees with them, for \
         {minutes} min",
        time.behind_ms.unsigned_abs() / 1_000,
    );
    let remedy = "wait if these clocks are right, else set them right; if it has to agree at once, stop all nodes and start \
                  them again";
    let coded = || coded!(problem::TimeBehind { behind_ms: time.behind_ms, minutes });
    exceeds(time.behind_ms, view.config.lease.clock_warning).then(|| warning(coded(), what, remedy))
}

/// One problem for each cause. It is critical where a whole line is silent, or more than `admin.silent_percent` of all meters.
fn silent_meters(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let reading = reply.reading.clone().unwrap_or_default();
    let known = if view.has_area { reply.meters } else { reading.counts.unwrap_or_default().known.max(reading.silent) };
    let are_many_silent = reading.silent * 100 > known * view.config.admin.silent_percent;
    let problem = |cause: Silence| {
        let is_up_again = cause.parameters.get("reason").is_some_and(|reason| reason == WAS_DOWN);
        let is_line_silent = LINE_CAUSES.contains(&cause.code.as_str()) && !is_up_again;
        // Its meters are not counted as silent, since others may hear them.
        let line = cause.parameters.get("line").and_then(|name| view.applied.state.registry.line_named(name));
        let is_deaf = is_line_silent && line.is_some_and(|line| line.spec.is_source());
        let severity = if is_deaf || cause.meters > 0 && (is_line_silent || are_many_silent) {
            Severity::Critical
        } else {
            Severity::Warning
        };
        let what = match cause.meters {
            0 => format!("{} is down{}: {}", cause.subject, since(cause.since), cause.why),
            1 => format!("1 meter is silent{}: {}: {}", since(cause.since), cause.subject, cause.why),
            meters => format!("{meters} meters are silent{}: {}: {}", since(cause.since), cause.subject, cause.why),
        };
        let coded = Coded { code: cause.code, parameters: cause.parameters };
        self::problem(severity, coded, what, cause.remedy)
    };
    // `unowned_lines` reports these with the reason why no node holds them.
    reading.causes.into_iter().filter(|cause| cause.code != "lines-without-owner").map(problem).collect()
}

fn since(unix_ms: u64) -> String {
    if unix_ms == 0 { String::new() } else { format!(" since {}", utc_text(unix_ms)) }
}

fn node_versions(reply: &StatusReply) -> Option<Problem> {
    let mut nodes = BTreeMap::<String, BTreeSet<u64>>::new();
    for node in &reply.nodes {
        let version = report(node).version;
        if !version.is_empty() {
            nodes.entry(version).or_default().insert(node.id);
        }
    }
    if nodes.len() < 2 {
        return None;
    }
    let text = |(version, ids): (&String, &BTreeSet<u64>)| {
        let ids: Vec<_> = ids.iter().map(ToString::to_string).collect();
        format!("{version} on node {}", ids.join(", "))
    };
    let list: Vec<_> = nodes.iter().map(text).collect();
    let list = list.join("; ");
    Some(warning(
        coded!(problem::VersionsDiffer { versions: list }),
        format!("nodes run different versions: {list}"),
        "finish the upgrade: restart the older nodes with the new release, one by one",
    ))
}

fn open_commands(view: &ClusterView<'_>, reply: &StatusReply) -> Option<Problem> {
    let open = reply.commands.map_or(0, |counts| counts.queued + counts.running);
    let most = view.config.commands.open_max as u64;
    let what = format!("{open} commands are open, at most {most} may be");
    let remedy = "cancel those that are not needed any more: `hearth command list --open`";
    if open >= most {
        Some(critical(coded!(problem::CommandsAtLimit { open, most }), what + ": new ones are refused", remedy))
    } else {
        let coded = || coded!(problem::CommandsNearLimit { open, most });
        (open * 100 >= most * COMMANDS_NEAR_PERCENT).then(|| warning(coded(), what, remedy))
    }
}
