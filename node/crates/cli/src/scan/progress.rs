//! How far a scan is, and what to try, on stderr.

use std::io::{IsTerminal as _, Write as _};
use std::time::Duration;

use api_messages::admin as api;
use client::format::duration;
use tokio::time::Instant;

/// Between two lines of progress, where stderr is not a terminal.
const PROGRESS_LINE_INTERVAL: Duration = Duration::from_secs(10);
/// After this long without a report the progress says that the scan is waiting.
const WAITING_AFTER: Duration = Duration::from_secs(3);

/// One line on stderr. On a terminal it is replaced, elsewhere written again from time to time.
#[derive(Debug)]
pub(crate) struct Progress {
    started: Instant,
    last_report: Instant,
    last_written: Instant,
    is_terminal: bool,
    text: String,
    /// Why the scan is waiting, as the node says.
    waiting_for: String,
    shown_advice: Vec<String>,
}

impl Progress {
    pub(crate) fn new() -> Self {
        let now = Instant::now();
        Self {
            started: now,
            last_report: now,
            last_written: now,
            is_terminal: std::io::stderr().is_terminal(),
            text: "starting".to_owned(),
            waiting_for: String::new(),
            shown_advice: Vec::new(),
        }
    }

    pub(crate) fn update(&mut self, report: &api::ScanReport, found: usize) {
        self.last_report = Instant::now();
        self.text = progress_text(report, found, self.started.elapsed());
        self.waiting_for.clone_from(&report.waiting);
        self.write_advice(if report.over || report.probes == 0 { "hint" } else { "so far" }, &report.advice);
        self.show();
    }

    /// Each advice is written once, as soon as it is known.
    fn write_advice(&mut self, label: &str, advice: &[api::Advice]) {
        for api::Advice { text, .. } in advice {
            if !self.shown_advice.contains(text) {
                self.clear();
                eprintln!("{label}: {text}");
                self.shown_advice.push(text.clone());
            }
        }
    }

    pub(crate) fn clear(&self) {
        if self.is_terminal {
            eprint!("\r\x1b[K");
        }
    }

    pub(crate) fn show(&mut self) {
        let silence = self.last_report.elapsed();
        let waiting = if silence < WAITING_AFTER {
            String::new()
        } else {
            let reason = if self.waiting_for.is_empty() { "no report from the line" } else { &self.waiting_for };
            format!(", waiting for {}: {reason}", time_text(silence))
        };
        if self.is_terminal {
            eprint!("\r\x1b[K{}{waiting}", self.text);
            let _ = std::io::stderr().flush();
        } else if self.last_written.elapsed() >= PROGRESS_LINE_INTERVAL {
            self.last_written = Instant::now();
            eprintln!("{}{waiting}", self.text);
        }
    }
}

fn time_text(time: Duration) -> String {
    duration(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
}

pub(super) fn progress_text(report: &api::ScanReport, found: usize, elapsed: Duration) -> String {
    let api::ScanReport { probes, left, .. } = report;
    let time_left = (*probes > 0 && *left > 0).then(|| format!(", {} left", time_text(elapsed / *probes * *left)));
    let all = probes.saturating_add(*left);
    format!("{probes} of about {all} questions, {found} found{}", time_left.unwrap_or_default())
}
