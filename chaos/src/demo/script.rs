//! Demo scripts: one step a line, done one after the other.
//!
//! ```text
//!   await nodes 3 voters --> Step::Await(Condition)        kill leader --> Step::Operation(Operation)
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use api_messages::admin::{NodeHealth, NodeRole};
use metering_model::meter::Action;
use tokio::time::sleep;

use super::events::EventLog;
use super::operations::{Demo, Operation};
use super::supply::Change;
use super::view::{ClusterView, wall_now};

/// For so many rows to be stored.
const READINGS_LIMIT: Duration = Duration::from_secs(180);
/// For nodes to get a vote.
const VOTERS_LIMIT: Duration = Duration::from_secs(60);
/// For lines to move.
const LINES_LIMIT: Duration = Duration::from_secs(60);
/// For every line to be polled.
const POLLING_LIMIT: Duration = Duration::from_secs(90);
/// For everything to come to rest.
const SETTLED_LIMIT: Duration = Duration::from_secs(120);
/// For the past to be loaded and analysed.
const FINDINGS_LIMIT: Duration = Duration::from_secs(600);
/// A spool with nothing older than this is only doing its work.
const FRESH: Duration = Duration::from_secs(5);
/// From look to look at what is stored, and at the processes.
const LOOK_AGAIN: Duration = Duration::from_secs(1);
/// A reading taken now may answer a slot this much older, ms.
const SLOT_BEFORE: u64 = 15_000;

/// The script's words for `hearth demo --help`.
pub(super) const HELP: &str = "\
Script, one step a line; empty lines and lines with # are passed over:
  await nodes N voters            N living nodes vote
  await readings N                N more rows are stored than before this step
  await lines-on NODE at-least N  the node holds at least N lines
  await polling                   every line had a reading taken and stored after this step began
  await settled                   no line orphaned or moving, nothing old left in any spool
  await findings N                the town's past is analysed, and has at least N findings
  add                             add a node
  kill follower | leader          kill -9 of such a node
  kill node N                     kill -9 of node-N
  restart all                     start every killed node again
  stop database, start database
  valve METER close | open        and wait until the meter itself has done it; METER may be `any`
  supply STATION fail | restore   the station's water falls to 30 °C, or is hot again; STATION may be `any`
  leak STATION                    its secondary pressure falls, or is back; STATION may be `any`
  pause DURATION                  15s, 2m ..
Each await has a time limit; a step that fails ends the demo with exit code 1.

On a terminal, without --script and --exit-after, there is a live screen instead; its keys are shown there.
Exit code 0: everything is as promised. 1: it is not, or a step failed. The data is removed unless --keep is given.";

/// What a script may wait for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Condition {
    /// So many more rows are stored.
    Readings(u64),
    /// So many living nodes vote.
    Voters(usize),
    /// A node holds so many lines.
    LinesOn(String, u32),
    /// Every line was polled.
    Polling,
    /// Nothing moves and nothing waits.
    Settled,
    /// The past is analysed, and has so many findings.
    Findings(u64),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Step {
    Operation(Operation),
    Await(Condition),
    Pause(Duration),
}

/// A line of a script with the step it means.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ScriptLine {
    /// 1 is the first line.
    pub(super) number: usize,
    pub(super) text: String,
    pub(super) step: Step,
}

/// Reads a whole script, before its first step is done.
pub(super) fn parse(script: &str) -> Result<Vec<ScriptLine>> {
    let lines = script.lines().map(str::trim).enumerate().map(|(index, text)| (index + 1, text));
    let lines = lines.filter(|(_, text)| !text.is_empty() && !text.starts_with('#'));
    lines
        .map(|(number, text)| {
            let step = step(text)
                .with_context(|| format!("script line {number}: \"{text}\" is no step: see `hearth demo --help`"))?;
            Ok(ScriptLine { number, text: text.to_owned(), step })
        })
        .collect()
}

fn step(text: &str) -> Option<Step> {
    let words: Vec<&str> = text.split_whitespace().collect();
    match words.as_slice() {
        ["pause", span] => parse_duration(span).ok().map(Step::Pause),
        ["await", rest @ ..] => condition(rest).map(Step::Await),
        _ => operation(&words).map(Step::Operation),
    }
}

fn condition(words: &[&str]) -> Option<Condition> {
    match words {
        ["readings", count] => count.parse().ok().map(Condition::Readings),
        ["nodes", count, "voters"] => count.parse().ok().map(Condition::Voters),
        ["lines-on", node, "at-least", count] => Some(Condition::LinesOn(node_name(node)?, count.parse().ok()?)),
        ["findings", count] => count.parse().ok().map(Condition::Findings),
        ["polling"] => Some(Condition::Polling),
        ["settled"] => Some(Condition::Settled),
        _ => None,
    }
}

fn operation(words: &[&str]) -> Option<Operation> {
    match words {
        ["add"] => Some(Operation::AddNode),
        ["kill", "follower"] => Some(Operation::KillFollower),
        ["kill", "leader"] => Some(Operation::KillLeader),
        ["kill", "node", node] => node_name(node).map(Operation::KillNode),
        ["restart", "all"] => Some(Operation::RestartAll),
        ["stop", "database"] => Some(Operation::StopDatabase),
        ["start", "database"] => Some(Operation::StartDatabase),
        ["valve", meter, "close"] => Some(Operation::Valve { meter: (*meter).to_owned(), action: Action::ValveClose }),
        ["valve", meter, "open"] => Some(Operation::Valve { meter: (*meter).to_owned(), action: Action::ValveOpen }),
        ["leak", station @ ..] if !station.is_empty() => Some(Operation::Leak { station: station.join(" ") }),
        ["supply", station @ .., "fail"] => {
            Some(Operation::Supply { station: station.join(" "), change: Change::Fail })
        }
        ["supply", station @ .., "restore"] => {
            Some(Operation::Supply { station: station.join(" "), change: Change::Restore })
        }
        _ => None,
    }
}

/// `4` and `node-4` are the same node.
fn node_name(word: &str) -> Option<String> {
    let number = word.strip_prefix("node-").unwrap_or(word);
    number.parse::<u32>().ok().map(|number| format!("node-{number}"))
}

/// Does one step after the other; the first that fails ends the script, named with its line.
pub(super) async fn play(demo: &mut Demo, script: &[ScriptLine], events: &EventLog) -> Result<()> {
    for ScriptLine { number, text, step } in script {
        events.add(format!("> {text}"));
        let began = Instant::now();
        perform(demo, step).await.with_context(|| format!("script line {number}: {text}"))?;
        if matches!(step, Step::Await(_)) {
            events.add(format!("  {text}: after {:.1} s", began.elapsed().as_secs_f64()));
        }
    }
    Ok(())
}

async fn perform(demo: &mut Demo, step: &Step) -> Result<()> {
    match step {
        Step::Operation(operation) => demo.perform(operation.clone()).await,
        Step::Pause(span) => pause(demo, *span).await,
        Step::Await(condition) => wait_until(demo, condition).await,
    }
}

/// Lets the demo run so long, or without end.
pub(super) async fn watch(demo: &mut Demo, limit: Option<Duration>) -> Result<()> {
    match limit {
        Some(limit) => pause(demo, limit).await,
        None => loop {
            pause(demo, LOOK_AGAIN).await?;
        },
    }
}

/// Waits, and notices what ends meanwhile.
async fn pause(demo: &mut Demo, span: Duration) -> Result<()> {
    let end = Instant::now() + span;
    while let Some(left) = end.checked_duration_since(Instant::now()).filter(|left| !left.is_zero()) {
        demo.check()?;
        sleep(left.min(LOOK_AGAIN)).await;
    }
    Ok(())
}

async fn wait_until(demo: &mut Demo, condition: &Condition) -> Result<()> {
    let stored = demo.view.borrow().as_ref().map_or(0, |view| view.stored);
    match condition {
        Condition::Readings(count) => demo.wait_until(READINGS_LIMIT, |view| view.stored >= stored + count).await?,
        Condition::Voters(count) => demo.wait_until(VOTERS_LIMIT, |view| voters(view) == *count).await?,
        Condition::LinesOn(node, count) => demo.wait_until(LINES_LIMIT, |view| held_by(view, node) >= *count).await?,
        Condition::Settled => demo.wait_until(SETTLED_LIMIT, is_settled).await?,
        Condition::Findings(count) => return findings(demo, *count).await,
        Condition::Polling => return every_line_polled(demo).await,
    };
    Ok(())
}

async fn findings(demo: &mut Demo, least: u64) -> Result<()> {
    let findings = demo.findings.clone();
    demo.wait_until(FINDINGS_LIMIT, |_| findings.borrow().is_some()).await?;
    let found = findings.borrow().unwrap_or(0);
    ensure!(found >= least, "there are only {found}");
    Ok(())
}

fn voters(view: &ClusterView) -> usize {
    let votes = |role| matches!(role, NodeRole::Leader | NodeRole::Voter);
    view.status.nodes.iter().filter(|node| votes(node.role()) && node.health() == NodeHealth::Alive).count()
}

fn held_by(view: &ClusterView, node: &str) -> u32 {
    view.node(node).map_or(0, |node| node.lines_held)
}

/// No line orphaned or moving, everyone who lives heard from, nothing old in any spool.
fn is_settled(view: &ClusterView) -> bool {
    let lines = view.status.lines.unwrap_or_default();
    let fresh = view.asked_wall.saturating_sub(FRESH.as_millis() as u64);
    let rests = view.status.nodes.iter().filter(|node| node.health() == NodeHealth::Alive).all(|node| {
        let report = node.report.clone().unwrap_or_default();
        report.spool_records == 0 || report.oldest_spooled_at >= fresh
    });
    let suspects = view.status.nodes.iter().any(|node| node.health() == NodeHealth::Suspect);
    view.all_lines_held() && lines.moving == 0 && lines.orphaned == 0 && rests && !suspects && view.leader().is_some()
}

/// Waits until some meter of every line was read, and stored, after this moment.
async fn every_line_polled(demo: &mut Demo) -> Result<()> {
    let (began, since) = (Instant::now(), wall_now());
    let lines = demo.town.config.lines.clone();
    let line_of: BTreeMap<&str, &str> = lines
        .iter()
        .flat_map(|line| line.named.iter().map(|meter| (meter.name.as_str(), line.name.as_str())))
        .collect();
    let mut silent: BTreeSet<&str> = lines.iter().map(|line| line.name.as_str()).collect();
    while began.elapsed() < POLLING_LIMIT {
        demo.check()?;
        // A database that is away has nothing to say; the limit of the whole stays.
        let stored = demo.client.readings(since.saturating_sub(SLOT_BEFORE)).await.unwrap_or_default();
        let read = stored.iter().filter(|reading| reading.missed.is_empty() && reading.read_at >= since);
        for line in read.filter_map(|reading| line_of.get(reading.meter.as_str())) {
            silent.remove(line);
        }
        if silent.is_empty() {
            return Ok(());
        }
        sleep(LOOK_AGAIN).await;
    }
    let names: Vec<&str> = silent.into_iter().collect();
    bail!("{} lines without a stored reading within {POLLING_LIMIT:?}: {}", names.len(), names.join(", "))
}

/// Reads a duration such as `90s` or `2h`.
pub(super) fn parse_duration(text: &str) -> Result<Duration, jiff::Error> {
    jiff::fmt::friendly::SpanParser::new().parse_unsigned_duration(text)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::view::samples;

    fn only(text: &str) -> Option<Step> {
        parse(text).ok()?.pop().map(|line| line.step)
    }

    #[test]
    fn every_step_of_the_help_is_understood() {
        let steps = [
            ("await nodes 3 voters", Step::Await(Condition::Voters(3))),
            ("await readings 100", Step::Await(Condition::Readings(100))),
            ("await lines-on node-4 at-least 5", Step::Await(Condition::LinesOn("node-4".to_owned(), 5))),
            ("await lines-on 4 at-least 5", Step::Await(Condition::LinesOn("node-4".to_owned(), 5))),
            ("await polling", Step::Await(Condition::Polling)),
            ("await settled", Step::Await(Condition::Settled)),
            ("add", Step::Operation(Operation::AddNode)),
            ("kill follower", Step::Operation(Operation::KillFollower)),
            ("kill leader", Step::Operation(Operation::KillLeader)),
            ("kill node 2", Step::Operation(Operation::KillNode("node-2".to_owned()))),
            ("restart all", Step::Operation(Operation::RestartAll)),
            ("stop database", Step::Operation(Operation::StopDatabase)),
            ("start database", Step::Operation(Operation::StartDatabase)),
            (
                "valve M1 close",
                Step::Operation(Operation::Valve { meter: "M1".to_owned(), action: Action::ValveClose }),
            ),
            ("valve M1 open", Step::Operation(Operation::Valve { meter: "M1".to_owned(), action: Action::ValveOpen })),
            (
                "supply Mill 2 fail",
                Step::Operation(Operation::Supply { station: "Mill 2".into(), change: Change::Fail }),
            ),
            (
                "supply any restore",
                Step::Operation(Operation::Supply { station: "any".into(), change: Change::Restore }),
            ),
            ("pause 15s", Step::Pause(Duration::from_secs(15))),
        ];
        for (text, step) in steps {
            assert_eq!(only(text), Some(step), "{text}");
        }
    }

    #[test]
    fn comments_and_empty_lines_are_passed_over_and_lines_keep_their_numbers() {
        let script = parse("# a comment\n\n  add\nkill   leader\n").expect("a script");
        assert_eq!(script.iter().map(|line| line.number).collect::<Vec<_>>(), [3, 4]);
    }

    #[test]
    fn a_line_that_is_not_understood_is_named_with_its_number() {
        for text in ["kill", "await readings many", "pause 15", "valve M1 shut", "add node"] {
            let error = parse(&format!("add\n{text}\n")).expect_err(text);
            assert!(error.to_string().contains(&format!("line 2: \"{text}\"")), "{error}");
        }
    }

    #[test]
    fn only_living_voters_count() {
        let mut view = samples::view();
        assert_eq!(voters(&view), 3);
        if let Some(node) = view.status.nodes.last_mut() {
            node.health = NodeHealth::Dead.into();
        }
        assert_eq!(voters(&view), 2);
    }

    #[test]
    fn a_cluster_with_a_line_on_its_way_or_an_old_backlog_is_not_settled() {
        let mut view = samples::view();
        for node in &mut view.status.nodes {
            node.report.get_or_insert_default().oldest_spooled_at = view.asked_wall;
        }
        assert!(is_settled(&view));

        let mut moving = view.clone();
        moving.status.lines.get_or_insert_default().moving = 1;
        assert!(!is_settled(&moving));

        let mut behind = view;
        if let Some(node) = behind.status.nodes.first_mut() {
            node.report.get_or_insert_default().oldest_spooled_at = behind.asked_wall - 60_000;
        }
        assert!(!is_settled(&behind));
    }
}
