//! The figures of `chaos billing`, and which of them fail the run.

use api_messages::admin::RunTotals;
use serde::Serialize;

use super::Options;
use super::plant::Truth;
use crate::aim::{self, Aim};
use crate::pages::Times;

/// The aims for a month of heat meters, a year of allocators, and its PDF files.
const MONTH_SECONDS_MAX: f64 = 60.0;
const YEAR_SECONDS_MAX: f64 = 180.0;
const PDF_SECONDS_MAX: f64 = 120.0;

#[derive(Debug, Clone, Serialize)]
pub struct Report {
    pub(super) rows: Vec<Row>,
    /// The last run's time by the first one's.
    pub(super) ratio: f64,
    /// Wrong totals and passed bounds.
    pub(super) failures: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Row {
    pub(super) meters: u32,
    pub(super) seconds: f64,
    /// The node's peak memory during the run, and its rise above the memory before the run.
    pub(super) peak_mb: u64,
    pub(super) rise_mb: u64,
    pub(super) progress_messages: u64,
    pub(super) totals: RunTotals,
    /// The PDF files of the first statements.
    pub(super) pdf: Option<Files>,
    /// The list of runs, and the search and the page of a home, after the run.
    pub(super) calls: Times,
}

#[derive(Debug, Clone, Copy, Serialize)]
pub(super) struct Files {
    pub(super) count: u64,
    pub(super) seconds: f64,
    pub(super) bytes: usize,
}

impl Row {
    fn amount(&self) -> &str {
        self.totals.amounts.get("EUR").map_or("", String::as_str)
    }

    fn aims(&self) -> impl Iterator<Item = Aim> {
        let most = if self.pdf.is_some() { YEAR_SECONDS_MAX } else { MONTH_SECONDS_MAX };
        let files = self.pdf.map(|pdf| Aim::at_most("the PDF files", pdf.seconds, PDF_SECONDS_MAX, "s"));
        [Aim::at_most("the run", self.seconds, most, "s")].into_iter().chain(files).chain(self.calls.aims())
    }

    pub(super) fn failures(&self, truth: Truth, options: &Options) -> Vec<String> {
        let Self { meters, totals, .. } = self;
        let compared = [
            ("heat in kWh", totals.heat_kwh.clone(), truth.heat_kwh.to_string()),
            ("amount", self.amount().to_owned(), format!("{}.{:02}", truth.cents / 100, truth.cents % 100)),
            ("number of statements", totals.statements.to_string(), truth.statements.to_string()),
            ("number of estimated rows", totals.estimated.to_string(), truth.silent.to_string()),
            ("number of held rows and problems", (totals.held + totals.problems).to_string(), "0".to_owned()),
        ];
        let wrong = compared.iter().filter(|(_, found, right)| found != right);
        let wrong = wrong.map(|(what, found, right)| format!("the {what} is {found}, not {right}"));
        let missed = [
            (self.progress_messages == 0).then(|| "there was no progress to see".to_owned()),
            options.seconds_max.filter(|most| self.seconds > *most).map(|most| format!("it took more than {most} s")),
            options.mb_max.filter(|most| self.peak_mb > *most).map(|most| format!("it took more than {most} MB")),
            options
                .rise_mb_max
                .filter(|most| self.rise_mb > *most)
                .map(|most| format!("its memory rose by more than {most} MB")),
            options
                .pdf_seconds_max
                .filter(|most| self.pdf.is_none_or(|pdf| pdf.seconds > *most))
                .map(|most| format!("its PDF files took more than {most} s")),
        ];
        wrong
            .chain(self.calls.failures())
            .chain(missed.into_iter().flatten())
            .map(|failure| format!("size {meters}: {failure}"))
            .collect()
    }
}

impl Report {
    /// The report for people.
    pub fn table(&self) -> String {
        let head = "| meters or homes | run s | peak memory MB | rise MB | estimated rows | heat kWh | amount EUR |\n\
                    |---:|---:|---:|---:|---:|---:|---:|\n";
        let line = |row: &Row| {
            let (Row { meters, seconds, peak_mb, rise_mb, totals, .. }, amount) = (row, row.amount());
            let RunTotals { estimated, heat_kwh, .. } = totals;
            format!("| {meters} | {seconds:.1} | {peak_mb} | {rise_mb} | {estimated} | {heat_kwh} | {amount} |\n")
        };
        let rows: String = self.rows.iter().map(line).collect();
        let verdict = if self.is_kept() { "all totals are right".to_owned() } else { self.failures.join("\n") };
        let files = |Files { count, seconds, bytes }| {
            format!("{count} PDF files took {seconds:.1} s, and have {} MB\n", bytes / 1_000_000)
        };
        let files: String = self.rows.iter().filter_map(|row| row.pdf).map(files).collect();
        let calls =
            String::from_iter(self.rows.last().into_iter().flat_map(|row| row.calls.table()).map(|line| line + "\n"));
        let aims = aim::lines(self.rows.last().into_iter().flat_map(Row::aims));
        format!(
            "{head}{rows}\n{files}{calls}the last run took {:.1} times as long as the first\n{aims}{verdict}\n",
            self.ratio
        )
    }

    pub const fn is_kept(&self) -> bool {
        self.failures.is_empty()
    }
}
