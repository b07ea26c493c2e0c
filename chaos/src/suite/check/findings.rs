//! What a checker finds: each case holds, is excused, cannot be judged, or is a violation.

use std::collections::BTreeMap;

use serde::Serialize;

use super::Excuse;
use crate::suite::history::Ms;

/// A promise is not kept if more of its cases are excused.
const EXCUSED_PERCENT_MAX: usize = 2;

/// Why a check that fails is no violation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exemption {
    Excused(Excuse),
    /// The machine stalled, so the times that the suite has recorded are wrong.
    Stalled,
    /// A slow machine can fail it. That is a violation unless only safety is judged.
    TimeLimit,
}

/// What one checker found.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Findings {
    /// How many cases it had to look at. With none, the run says nothing about the promise.
    pub checked: usize,
    /// The earliest first.
    pub violations: Vec<Violation>,
    /// How many cases failed under each excuse.
    pub excused: BTreeMap<Excuse, usize>,
    /// The cases that failed, and for which the machine may be to blame.
    pub not_judged: Vec<Violation>,
    #[serde(skip)]
    is_safety_only: bool,
}

#[derive(Debug, Clone, Serialize)]
pub struct Violation {
    pub at: Ms,
    pub evidence: String,
}

impl Findings {
    pub(super) fn new(is_safety_only: bool) -> Self {
        Self { is_safety_only, ..Self::default() }
    }

    /// Counts a case that has to hold.
    pub(super) fn expect(&mut self, holds: bool, at: Ms, evidence: impl FnOnce() -> String) {
        self.expect_or(holds, None, at, evidence);
    }

    /// Counts a case that has to hold unless it has an `exemption`.
    pub(super) fn expect_or(
        &mut self,
        holds: bool,
        exemption: Option<Exemption>,
        at: Ms,
        evidence: impl FnOnce() -> String,
    ) {
        self.checked += 1;
        if !holds {
            self.failure(exemption, at, evidence());
        }
    }

    pub(super) fn violation(&mut self, at: Ms, evidence: String) {
        self.violations.push(Violation { at, evidence });
    }

    /// Notes a check that has failed.
    pub(super) fn failure(&mut self, exemption: Option<Exemption>, at: Ms, evidence: String) {
        match exemption {
            Some(Exemption::Excused(excuse)) => *self.excused.entry(excuse).or_default() += 1,
            Some(Exemption::Stalled) => {
                self.not_judged.push(Violation { at, evidence: format!("in a stall, {evidence}") });
            }
            Some(Exemption::TimeLimit) if self.is_safety_only => self.not_judged.push(Violation { at, evidence }),
            Some(Exemption::TimeLimit) | None => self.violation(at, evidence),
        }
    }

    pub fn excused_cases(&self) -> usize {
        self.excused.values().sum()
    }

    /// Fails if too many cases are excused, and sorts by time. A slow machine plays fewer cases, so it can raise the share.
    pub(super) fn finish(&mut self, end: Ms) {
        let excused = self.excused_cases();
        if excused * 100 > self.checked * EXCUSED_PERCENT_MAX {
            let text = format!("{excused} of {} cases are excused, over {EXCUSED_PERCENT_MAX} %", self.checked);
            self.failure(Some(Exemption::TimeLimit), end, text);
        }
        self.violations.sort_by_key(|violation| violation.at);
        self.not_judged.sort_by_key(|violation| violation.at);
    }
}
