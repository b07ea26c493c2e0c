//! Holds the promises against the ledger and the tables.
//!
//! ```text
//!   ledger --> answers   which readings hearth accepted        database --> rows, missed marks
//!      |          |                                                      |
//!      |          +---- rows: missing, doubled, wrong, unaccounted ------+
//!      +--> overlap: two speakers on one line
//! ```
//!
//! A verdict of `kept` means that nothing was found missing, doubled, wrong or overlapping, and that something was stored.
//! `denied`, `missed` and `unaccounted` inform, and decide nothing.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use crate::ledger::{AnswerKind, Event};
use crate::radio::Record;

pub mod answers;
pub mod database;
pub mod facts;
pub mod overlap;
pub mod pushed;
pub mod rows;
pub mod schedules;

use database::Tables;
use facts::Facts;
use pushed::Pushed;

/// The most examples a report carries for each kind of finding.
pub const EXAMPLES_PER_KIND: usize = 10;
/// How far the wall clocks of nodes and field may differ, ms, unless told otherwise.
pub const CLOCK_TOLERANCE_MS: i64 = 2000;

/// What may differ from run to run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Options {
    /// How far the wall clocks of nodes and field may differ, ms.
    pub clock_tolerance_ms: i64,
}

impl Default for Options {
    fn default() -> Self {
        Self { clock_tolerance_ms: CLOCK_TOLERANCE_MS }
    }
}

/// One thing found, in words.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// `missing`, `doubled`, `wrong`, `overlap`, `denied`.
    pub kind: &'static str,
    /// The meter or line.
    pub subject: String,
    /// When, Unix ms.
    pub at_ms: i64,
    /// What happened, with times and speakers.
    pub text: String,
}

/// The outcome.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    /// Different readings that meters gave, soundly and to somebody.
    pub answered: usize,
    /// Of these, the ones hearth had taken: it spoke on, or stayed.
    pub accepted: usize,
    /// Of these, the ones given last before a speaker went: stored or not, both are fine.
    pub in_flight: usize,
    /// Of these, the ones that came after the answer time was over.
    pub late: usize,
    /// Telegrams of radio meters that hearth acknowledged, and had to store.
    pub acknowledged: usize,
    /// Rows that hold a reading some meter gave.
    pub stored: usize,
    /// Accepted readings that are nowhere.
    pub missing: usize,
    /// Accepted by their timing, but hearth says itself that the line carried nothing usable.
    pub denied: usize,
    /// Rows beyond the first for one reading, or for one slot.
    pub doubled: usize,
    /// Rows no meter said, or not then.
    pub wrong: usize,
    /// Slots marked as missed.
    pub missed: usize,
    /// The same, by the reason of the mark.
    pub missed_by_reason: BTreeMap<String, usize>,
    /// Closed slots with neither row nor mark.
    pub unaccounted: usize,
    /// Rows of meters the ledger does not know.
    pub foreign: usize,
    /// Moments with two speakers on a line.
    pub overlaps: usize,
    /// `kept` or `broken`.
    pub verdict: &'static str,
    /// Some of each.
    pub examples: Vec<Finding>,
}

/// Judges a run.
pub fn judge(events: &[Event], tables: &Tables, options: Options) -> Report {
    let facts = Facts { schedules: tables.schedules.clone(), ..Facts::of(events) };
    let answers = answers::collect(events, &facts, AnswerKind::Reading);
    let with_parts = [answers.clone(), answers::collect(events, &facts, AnswerKind::Part)].concat();
    let matched = rows::Matched::of(tables, &with_parts, &facts, options);
    let unstored = rows::unstored(&answers, &matched, tables, &facts);
    let slots = rows::count_slots(tables, &facts);
    let overlaps = overlap::check(events, &facts);
    let count = |fate| answers.iter().filter(|answer| answer.fate == fate).count();
    let mut report = Report {
        answered: answers.iter().filter(|answer| answer.fate != answers::Fate::Spoiled).count(),
        accepted: count(answers::Fate::Accepted),
        in_flight: count(answers::Fate::InFlight),
        late: count(answers::Fate::Late),
        acknowledged: 0,
        stored: matched.stored(),
        missing: unstored.missing.len(),
        denied: unstored.denied.len(),
        doubled: matched.doubled.len(),
        wrong: matched.wrong.len(),
        missed: slots.missed.values().sum(),
        missed_by_reason: slots.missed,
        unaccounted: slots.unaccounted,
        foreign: matched.foreign,
        overlaps: overlaps.len(),
        verdict: "broken",
        examples: Vec::new(),
    };
    if report.is_kept() {
        report.verdict = "kept";
    }
    for found in [unstored.missing, unstored.denied, matched.doubled, matched.wrong, overlaps] {
        report.examples.extend(found.into_iter().take(EXAMPLES_PER_KIND));
    }
    report
}

impl Report {
    /// Adds the meters of which `is_radio` holds. A telegram has to be stored if its meter was due by the plant's schedules.
    #[must_use]
    pub fn with_pushed(mut self, record: &Record, tables: &Tables, is_radio: impl Fn(&str) -> bool) -> Self {
        let (pushed, schedules) = (Pushed::new(record, &tables.rows, &is_radio), &tables.schedules);
        let acknowledged = record.deliveries.iter().filter(|delivery| delivery.acknowledged_by.is_some());
        let numbers: BTreeSet<_> = acknowledged.flat_map(|delivery| &delivery.telegrams).collect();
        let telegrams = numbers.into_iter().filter_map(|number| record.telegrams.get(*number));
        let due: Vec<_> = telegrams.filter_map(|sent| Some((sent, schedules.due_at(&sent.meter, sent.at)?))).collect();
        let missing: Vec<_> = due.iter().filter_map(|(sent, slot)| pushed.missing(sent, *slot)).collect();
        let (doubled, wrong) = (pushed.doubled(), pushed.wrong(|meter, at| schedules.due_at(meter, at)));
        self.acknowledged += due.len();
        self.stored += pushed.stored();
        self.foreign -= pushed.stored();
        for (count, found) in [(&mut self.missing, missing), (&mut self.doubled, doubled), (&mut self.wrong, wrong)] {
            *count += found.len();
            self.examples.extend(found.into_iter().take(EXAMPLES_PER_KIND));
        }
        for mark in tables.missed.iter().filter(|mark| is_radio(&mark.meter)) {
            self.missed += 1;
            *self.missed_by_reason.entry(mark.reason.clone()).or_default() += 1;
        }
        Self { verdict: if self.is_kept() { "kept" } else { "broken" }, ..self }
    }

    /// Whether every promise was kept, and something was stored.
    pub fn is_kept(&self) -> bool {
        self.missing + self.doubled + self.wrong + self.overlaps == 0 && self.stored > 0
    }

    /// The report for people.
    pub fn table(&self) -> String {
        let rows = [
            ("answered", self.answered),
            ("accepted", self.accepted),
            ("in flight", self.in_flight),
            ("late", self.late),
            ("stored", self.stored),
            ("missing", self.missing),
            ("denied", self.denied),
            ("doubled", self.doubled),
            ("wrong", self.wrong),
            ("missed", self.missed),
            ("unaccounted", self.unaccounted),
            ("foreign", self.foreign),
            ("overlaps", self.overlaps),
        ];
        let mut text: String = rows.iter().map(|(name, count)| format!("{name:<12}{count:>10}\n")).collect();
        text.extend(self.missed_by_reason.iter().map(|(reason, count)| format!("missed for {reason}: {count}\n")));
        text.extend(self.examples.iter().map(|one| format!("{} {}: {}\n", one.kind, one.subject, one.text)));
        text + &format!("verdict     {:>10}\n", self.verdict)
    }
}
