//! `hearth status`: the cluster on one screen.
//!
//! Without a leader it shows what the asked node knows by itself, and exits with 3.

use std::time::Duration;

use api_messages::admin as api;
use client::contexts::Login;
use client::failure::Failure;
use client::format::{count, duration, enum_word, utc_time};
use client::json;
use client::output::{Out, table};
use client::session::Session;
use plant_state::level::FeatureLevel;

/// Before another node is asked, where the connection was lost while watching.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const EVENTS_MAX: usize = 5;
const NO_PROBLEM: &str = "nothing is wrong";

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Show the node's own view, without contacting the leader
    #[arg(long)]
    pub local: bool,
}

pub async fn run(args: Args, login: &Login, out: Out) -> Result<(), Failure> {
    let session = Session::open(login).await?;
    match session.status(args.local).await {
        Ok(status) => {
            show(&status, out)?;
            if is_critical(&status) { Err(Failure::Reported) } else { Ok(()) }
        }
        Err(failure @ Failure::Unreachable(_)) if !args.local => {
            let status = session.status(true).await?;
            // The node may still take a dead leader for alive.
            let text =
                || screen(&status).replace(NO_PROBLEM, "no leader answers: this is what one node knows by itself");
            out.show(|| json::message(&status), text)?;
            Err(failure)
        }
        Err(failure) => Err(failure),
    }
}

fn show(status: &api::StatusReply, out: Out) -> Result<(), Failure> {
    out.show(|| json::message(status), || screen(status))
}

/// Shows the status whenever something changes.
pub async fn watch(login: &Login, out: Out) -> Result<(), Failure> {
    let show = |status: &api::StatusReply| out.screen(|| json::message(status), || screen(status));
    follow(login, show, |reason| eprintln!("hearth: {reason}: trying again")).await
}

/// Gives every status to `show`, until that fails. Where the connection is lost, says so to `lost`, and goes on with another node.
pub async fn follow(
    login: &Login,
    mut show: impl FnMut(&api::StatusReply) -> Result<(), Failure>,
    mut lost: impl FnMut(&str),
) -> Result<(), Failure> {
    let mut session = Ok(Session::open(login).await?);
    loop {
        let reason = match &session {
            Ok(session) => follow_node(session, &mut show).await?,
            Err(failure) => format!("{failure}"),
        };
        lost(&reason);
        tokio::time::sleep(RETRY_INTERVAL).await;
        session = Session::open(login).await;
    }
}

/// Returns why the node sends no more.
async fn follow_node(
    session: &Session,
    show: &mut impl FnMut(&api::StatusReply) -> Result<(), Failure>,
) -> Result<String, Failure> {
    let request = api::WatchStatusRequest { max_per_second: 0 };
    let mut stream = match session.cluster().watch_status(request).await {
        Ok(reply) => reply.into_inner(),
        Err(status) => return Ok(status.message().to_owned()),
    };
    loop {
        match stream.message().await {
            Ok(Some(status)) => show(&status)?,
            Ok(None) => return Ok("the node ended the stream".to_owned()),
            Err(status) => return Ok(status.message().to_owned()),
        }
    }
}

pub fn screen(status: &api::StatusReply) -> String {
    let parts =
        [header(status), nodes_table(&status.nodes, status.at), counts(status), events(status), problems(status)];
    parts.into_iter().filter(|part| !part.is_empty()).collect::<Vec<_>>().join("\n\n")
}

fn header(status: &api::StatusReply) -> String {
    let leader = match status.leader {
        0 => "no leader".to_owned(),
        id => format!("leader {id} ({})", node_name(status, id)),
    };
    let (name, id) = (&status.cluster_name, &status.cluster_id);
    format!(
        "hearth  cluster {name} ({id}), {leader}, term {}, entry {}\n        {} UTC, answered by node {}, feature level {}",
        status.term,
        status.applied_index,
        utc_time(status.at),
        status.answered_by,
        FeatureLevel::reported(status.feature_level)
    )
}

fn node_name(status: &api::StatusReply, id: u64) -> &str {
    status.nodes.iter().find(|node| node.id == id).map_or("?", |node| node.name.as_str())
}

/// `now` is the time of the status.
pub fn nodes_table(nodes: &[api::Node], now: u64) -> String {
    let header = ["ID", "NAME", "ROLE", "HEALTH", "UP", "LINES", "POLLS", "READINGS", "SPOOL", "OFFSET"];
    let right = ["ID", "LINES", "POLLS", "READINGS", "OFFSET"];
    table(header, &right, nodes.iter().map(|node| node_row(node, now)))
}

fn node_row(node: &api::Node, now: u64) -> [String; 10] {
    let report = node.report.clone();
    let reported = |text: fn(&api::NodeReport) -> String| report.as_ref().map_or_else(|| "-".to_owned(), text);
    [
        node.id.to_string(),
        node.name.clone(),
        enum_word(node.role().as_str_name(), "NODE_ROLE_").replace("unspecified", "-"),
        health(node),
        up(node, now),
        node.lines_held.to_string(),
        reported(|report| count(report.exchanges)),
        reported(|report| count(report.readings_accepted)),
        report.as_ref().map_or_else(|| "-".to_owned(), |report| spool(report, now)),
        reported(|report| format!("{:+} ms", report.clock_offset_ms)),
    ]
}

fn health(node: &api::Node) -> String {
    let word = enum_word(node.health().as_str_name(), "NODE_HEALTH_").replace("unspecified", "-");
    if node.draining { format!("{word}, draining") } else { word }
}

/// For how long the node has been running, which is how long its polls and readings are counted.
pub fn up(node: &api::Node, now: u64) -> String {
    let started_at = node.report.as_ref().map_or(0, |report| report.started_at);
    let is_up = started_at > 0 && node.health() != api::NodeHealth::Dead;
    if is_up { duration(now.saturating_sub(started_at)) } else { "-".to_owned() }
}

fn spool(report: &api::NodeReport, now: u64) -> String {
    match (report.spool_records, report.oldest_spooled_at) {
        (0, _) => "empty".to_owned(),
        (records, 0) => count(records),
        (records, oldest) => format!("{} ({})", count(records), duration(now.saturating_sub(oldest))),
    }
}

fn counts(status: &api::StatusReply) -> String {
    let lines = status.lines.unwrap_or_default();
    let commands = status.commands.unwrap_or_default();
    let api::LineCounts { total, held, moving, orphaned } = lines;
    let api::CommandCounts { queued, running, ended } = commands;
    [
        format!("lines     {}: {held} held, {moving} moving, {orphaned} without an owner", count(total)),
        format!("meters    {}", meters(status)),
        format!("today     {}", today(status)),
        format!("commands  {queued} queued, {running} running, {ended} ended lately"),
        format!("database  {}", database(status)),
        format!("ledger    {}", ledger(status)),
        format!("backup    {}", backup(status)),
    ]
    .join("\n")
}

fn backup(status: &api::StatusReply) -> String {
    if status.backup_at == 0 {
        return "no automatic backup is known".to_owned();
    }
    let age = duration(status.at.saturating_sub(status.backup_at));
    let place = status.nodes.iter().find_map(|node| {
        let backups = node.report.as_ref().filter(|report| report.backup_at == status.backup_at)?.backups.as_ref()?;
        Some(format!(", by {}, {} the database", node.name, if backups.has_database { "with" } else { "without" }))
    });
    format!("the newest is {age} old{}", place.unwrap_or_default())
}

pub fn meters(status: &api::StatusReply) -> String {
    let Some(reading) = &status.reading else { return count(status.meters) };
    let pushing = match reading.all_silent.saturating_sub(reading.silent) {
        0 => format!("{} push: `hearth ledger --from 24h` tells how they are read", count(reading.pushing)),
        missed => format!("{} push: {} missed their last slot", count(reading.pushing), count(missed)),
    };
    match (status.meters.saturating_sub(reading.pushing), reading.pushing) {
        (polled, 0) => polled_meters(&count(polled), reading),
        (0, _) => pushing,
        (polled, _) => format!("{}; {pushing}", polled_meters(&format!("{} polled", count(polled)), reading)),
    }
}

fn polled_meters(all: &str, reading: &api::MetersStatus) -> String {
    let api::MeterCounts { known, read, today_since, .. } = reading.counts.unwrap_or_default();
    match known {
        // Somebody with an area: nobody counts the readings of each area.
        0 if today_since == 0 => format!("{all}: {} are silent", count(reading.silent)),
        0 => format!("{all}: it is not known yet whether they are read"),
        _ => format!("{all}: {} were read when last due, {} are silent", percent(read, known), count(reading.silent)),
    }
}

pub fn today(status: &api::StatusReply) -> String {
    let Some(reading) = &status.reading else { return "not known: only the leader knows it".to_owned() };
    let api::MeterCounts { today_slots, today_read, today_since, .. } = reading.counts.unwrap_or_default();
    match today_slots {
        0 if today_since == 0 => "not counted for your area: `hearth ledger --from 24h` tells".to_owned(),
        0 if reading.pushing > 0 => "no polled reading was due yet".to_owned(),
        0 => "no reading was due yet".to_owned(),
        _ => {
            let (part, since) = (percent(today_read, today_slots), utc_time(today_since));
            format!("{part} of {} readings came, counted since {since} UTC", count(today_slots))
        }
    }
}

/// Cut, not rounded: 100 % means all.
fn percent(part: u64, whole: u64) -> String {
    match part.saturating_mul(1_000) / whole.max(1) {
        1_000.. => "100 %".to_owned(),
        permille => format!("{}.{} %", permille / 10, permille % 10),
    }
}

fn database(status: &api::StatusReply) -> String {
    let (database, now) = (status.database.clone().unwrap_or_default(), status.at);
    let state = match database.state() {
        api::database_status::State::Unspecified => return "not known: only the leader knows it".to_owned(),
        api::database_status::State::None => return "none".to_owned(),
        state => enum_word(state.as_str_name(), "STATE_"),
    };
    let last = match database.last_commit_at {
        0 => "no commit yet".to_owned(),
        last => format!("last commit {} ago", duration(now.saturating_sub(last))),
    };
    let rejected = match database.rows_rejected {
        0 => String::new(),
        rows => format!(", {} rows set aside", count(rows)),
    };
    let writer = if database.writer.is_empty() { String::new() } else { format!(" by {}", database.writer) };
    let rows = count(database.rows_written);
    let since = since_leading(status);
    format!("{state}  {}  {rows} rows written{writer}{since}, {last}{rejected}", database.endpoint)
}

/// A new leader counts from zero.
fn since_leading(status: &api::StatusReply) -> String {
    if status.leader == 0 { String::new() } else { format!(" since node {} leads", status.leader) }
}

fn ledger(status: &api::StatusReply) -> String {
    let (ledger, now) = (status.ledger.clone().unwrap_or_default(), status.at);
    let marked = count(ledger.marked);
    match (ledger.horizon, ledger.held_by) {
        (0, _) => "not known yet".to_owned(),
        (horizon, node) => {
            let waits = if node == 0 { String::new() } else { format!(", waits for node {node}") };
            let age = duration(now.saturating_sub(horizon));
            format!(
                "complete up to {age} ago{waits}, {marked} slots marked as missed by the leader{}",
                since_leading(status)
            )
        }
    }
}

fn events(status: &api::StatusReply) -> String {
    let line = |event: &api::Event| format!("  {}  {}", utc_time(event.at), event.text);
    let lines: Vec<_> = status.events.iter().take(EVENTS_MAX).map(line).collect();
    if lines.is_empty() { String::new() } else { format!("EVENTS\n{}", lines.join("\n")) }
}

fn problems(status: &api::StatusReply) -> String {
    if status.problems.is_empty() {
        return NO_PROBLEM.to_owned();
    }
    let lines: Vec<_> = status.problems.iter().map(problem).collect();
    format!("PROBLEMS\n{}", lines.join("\n"))
}

fn problem(problem: &api::Problem) -> String {
    let severity = enum_word(problem.severity().as_str_name(), "SEVERITY_").to_ascii_uppercase();
    format!("  {severity:<8}  {}\n            -> {}", problem.what, problem.remedy)
}

fn is_critical(status: &api::StatusReply) -> bool {
    status.problems.iter().any(|problem| problem.severity() == api::problem::Severity::Critical)
}

#[cfg(test)]
mod tests {
    use client::testing;

    use super::*;

    #[test]
    fn the_screen_of_a_cluster_with_problems_is_as_expected() {
        assert_eq!(screen(&testing::status()).trim_end(), include_str!("golden/status.txt").trim_end());
    }

    #[test]
    fn a_healthy_cluster_says_that_nothing_is_wrong() {
        let healthy = api::StatusReply { problems: Vec::new(), ..testing::status() };
        assert!(screen(&healthy).ends_with("nothing is wrong"));
        assert!(!is_critical(&healthy));
        assert!(is_critical(&testing::status()));
    }

    #[test]
    fn without_a_leader_the_screen_says_what_is_not_known() {
        let mut status = api::StatusReply { leader: 0, database: None, ..testing::status() };
        status.nodes.iter_mut().for_each(|node| node.report = None);
        let text = screen(&status);
        assert!(text.contains("no leader, term 3"), "{text}");
        assert!(text.contains("database  not known"), "{text}");
    }
}
