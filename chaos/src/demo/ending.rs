//! How a demo ends, and what the judge found.
//!
//! ```text
//!   database and killed nodes back --> meters silent --> spools empty --> nodes stop --> judge --> all gone
//! ```
//!
//! What was stopped or killed is started again before anything is judged: what a node accepted is then in the tables.

use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result};
use api_messages::admin::NodeHealth;

use super::client::NodeProcesses;
use super::operations::{CONTEXT, Demo};
use super::view::{ClusterView, wall_now};
use crate::judge::{self, Options, Report};
use crate::ledger;

/// For killed nodes to be back.
const BACK_LIMIT: Duration = Duration::from_secs(60);
/// For all spools to be empty.
const DRAIN_LIMIT: Duration = Duration::from_secs(120);
/// An exchange that was under way when the meters fell silent is over by then, and its node has said so.
const SILENCE: Duration = Duration::from_secs(2);
/// Findings shown.
const EXAMPLES: usize = 10;

impl Demo {
    /// Ends everything in good order, and judges it; gives also what ended badly though nobody asked it to.
    pub(super) async fn close(mut self) -> Result<(Report, Vec<String>)> {
        self.stop_loading.cancel();
        let judged = self.end_and_judge().await;
        if let Some(node) = self.cluster.nodes().first() {
            // Whoever was not logged in, or logged out himself, has nothing to forget.
            let _ = node.log_out_person(CONTEXT).await;
        }
        let Self { cluster, field, spare, database, events, directory, failures, .. } = self;
        let spare_closed = spare.close().await;
        drop((cluster, field, database));
        events.add(format!("nothing is left running; {}", directory.leave()));
        spare_closed?;
        Ok((judged?, failures))
    }

    async fn end_and_judge(&mut self) -> Result<Report> {
        if !self.has_database() {
            self.start_database().await?;
        }
        self.restart_all()?;
        let processes = self.processes.clone();
        if let Err(error) = self.wait_until(BACK_LIMIT, |view| everyone_is_back(view, &processes)).await {
            self.events.add(format!("not every node is back: {error}"));
        }
        let field = self.field.take().context("the field was closed before")?;
        let ledger = field.dir().join(ledger::FILE_NAME);
        let _ports = field.close().await?;
        self.events.add("the meters are silent; waiting until every spool is empty");
        self.wait_until_drained().await;
        for error in self.cluster.stop_all().await {
            self.failures.push(format!("{error:#}"));
        }
        self.processes.update(self.cluster.nodes());
        self.events.add("the nodes have stopped; the ledger is held against the tables");
        let tables = judge::database::read(&self.database.url()).await;
        self.database.stop().await?;
        let mut tables = tables?;
        tables.rows.retain(|row| !self.controllers.has(&row.meter));
        tables.missed.retain(|mark| !self.controllers.has(&mark.meter));
        let (radio, town) = (self.radio.take(), Arc::clone(&self.town));
        // On a thread of its own: a second signal must end the demo meanwhile.
        let judged = tokio::task::spawn_blocking(move || {
            let events = ledger::read(&ledger)?;
            let is_radio = |meter: &str| town.registered().any(|device| device.name == meter);
            Ok(judge::judge(&events, &tables, Options::default()).with_pushed(&radio, &tables, is_radio))
        });
        judged.await.context("the judge")?
    }

    async fn wait_until_drained(&mut self) {
        let (silent, silent_wall) = (Instant::now() + SILENCE, wall_now());
        match self.wait_until(DRAIN_LIMIT, |view| is_drained(view, silent, silent_wall)).await {
            Ok(took) => self.events.add(format!("every spool is empty after {:.1} s", took.as_secs_f64())),
            Err(error) => self.events.add(format!("the spools are not empty: {error}")),
        }
    }
}

/// The numbers that are promised to be zero.
fn promised(report: &Report) -> [(&'static str, usize); 4] {
    [
        ("missing", report.missing),
        ("doubled", report.doubled),
        ("wrong value", report.wrong),
        ("overlapping speakers", report.overlaps),
    ]
}

/// Whether every promise was kept, by a demo in which something happened.
pub(super) fn is_as_promised(report: &Report) -> bool {
    report.is_kept() && report.answered > 0
}

/// The report, line by line.
pub(super) fn summary(report: &Report) -> Vec<String> {
    let numbers = [
        ("answered by the meters", report.answered),
        ("accepted by a node", report.accepted),
        ("under way at a cut", report.in_flight),
        ("acknowledged by radio", report.acknowledged),
        ("stored", report.stored),
        ("slots marked missed", report.missed),
    ];
    let mut lines = vec!["the meters' own ledger against the tables:".to_owned()];
    lines.extend(numbers.iter().map(|(name, count)| format!("  {name:<24}{count:>9}")));
    lines.extend(report.missed_by_reason.iter().map(|(reason, count)| format!("    {reason:<22}{count:>9}")));
    lines.extend(promised(report).iter().map(|(name, count)| format!("  {name:<24}{count:>9}   promised: 0")));
    lines.extend(
        report.examples.iter().take(EXAMPLES).map(|one| format!("  {} {}: {}", one.kind, one.subject, one.text)),
    );
    lines.push(if is_as_promised(report) { "as promised" } else { "NOT as promised" }.to_owned());
    lines
}

fn everyone_is_back(view: &ClusterView, processes: &NodeProcesses) -> bool {
    let alive = |name: &str| view.node(name).is_some_and(|node| node.health() == NodeHealth::Alive);
    processes.running().iter().all(|process| alive(&process.name)) && view.leader().is_some()
}

/// Whether every node has said, after the meters fell silent, that nothing from before is left in its spool.
fn is_drained(view: &ClusterView, silent: Instant, silent_wall: u64) -> bool {
    let drained = view.status.nodes.iter().all(|node| {
        let heard = view.asked.checked_sub(Duration::from_millis(node.heard_ms_ago.unwrap_or(u64::MAX)));
        let is_fresh = heard.is_some_and(|heard| heard >= silent);
        let report = node.report.clone().unwrap_or_default();
        // Marks of slots missed since are no readings.
        let is_empty = report.spool_records == 0 || report.oldest_spooled_at > silent_wall + SILENCE.as_millis() as u64;
        is_fresh && is_empty
    });
    drained && !view.status.nodes.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::demo::client::NodeProcess;
    use crate::demo::view::samples;
    use std::net::SocketAddr;

    fn reported(records: u64, oldest: u64, heard_ms_ago: u64) -> ClusterView {
        let mut view = samples::view();
        for node in &mut view.status.nodes {
            node.heard_ms_ago = Some(heard_ms_ago);
            if let Some(report) = &mut node.report {
                (report.spool_records, report.oldest_spooled_at) = (records, oldest);
            }
        }
        view
    }

    #[test]
    fn a_spool_counts_as_empty_only_by_what_its_node_said_after_the_silence() {
        let silent = Instant::now();
        let mut view = reported(0, 0, 100);
        view.asked = silent + Duration::from_millis(500);
        assert!(is_drained(&view, silent, 1_000_000));
        view.asked = silent + Duration::from_millis(50);
        assert!(!is_drained(&view, silent, 1_000_000), "heard before the silence");
    }

    #[test]
    fn marks_of_slots_missed_in_the_silence_are_no_backlog_and_readings_from_before_are() {
        let silent = Instant::now();
        for (oldest, drained) in [(999_999, false), (1_000_500, false), (1_010_000, true)] {
            let mut view = reported(3, oldest, 0);
            view.asked = silent + Duration::from_secs(1);
            assert_eq!(is_drained(&view, silent, 1_000_000), drained, "oldest {oldest}");
        }
    }

    #[test]
    fn a_node_that_is_not_heard_is_not_back() {
        let mut view = samples::view();
        let processes = NodeProcesses::default();
        let address = SocketAddr::from(([127, 0, 0, 1], 20_001));
        processes.set(vec![NodeProcess { name: "node-3".to_owned(), address, pid: Some(1) }]);
        assert!(everyone_is_back(&view, &processes));
        if let Some(node) = view.status.nodes.last_mut() {
            node.health = NodeHealth::Suspect.into();
        }
        assert!(!everyone_is_back(&view, &processes));
    }

    fn report() -> Report {
        let examples = vec![judge::Finding {
            kind: "denied",
            subject: "m1".to_owned(),
            at_ms: 0,
            text: "said so itself".to_owned(),
        }];
        Report { answered: 100, accepted: 99, in_flight: 1, stored: 99, missed: 2, examples, ..Report::default() }
    }

    #[test]
    fn a_kept_report_is_as_promised_and_shows_every_number() {
        let text = summary(&report()).join("\n");
        for part in ["stored                         99", "promised: 0", "denied m1: said so itself", "\nas promised"] {
            assert!(text.contains(part), "{part} in\n{text}");
        }
    }

    #[test]
    fn missed_slots_are_followed_by_their_reasons() {
        let missed_by_reason = [("no-answer".to_owned(), 3), ("no-owner".to_owned(), 97)].into();
        let lines = summary(&Report { missed: 100, missed_by_reason, ..report() });
        let words = lines.iter().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "));
        let told: Vec<_> = words.skip_while(|line| !line.starts_with("slots")).take(3).collect();
        assert_eq!(told, ["slots marked missed 100", "no-answer 3", "no-owner 97"]);
    }

    #[test]
    fn any_one_broken_promise_is_not_as_promised() {
        for broken in [
            Report { missing: 1, ..report() },
            Report { doubled: 1, ..report() },
            Report { wrong: 1, ..report() },
            Report { overlaps: 1, ..report() },
            Report { stored: 0, ..report() },
            Report { answered: 0, ..report() },
        ] {
            assert_eq!(summary(&broken).last().map(String::as_str), Some("NOT as promised"), "{broken:?}");
        }
    }
}
