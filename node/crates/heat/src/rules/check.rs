//! What a rule says of one day.

use crate::finding::{Finding, Indication};
use crate::physics::KWH;

/// A fault that begins during a day is thus found within three days.
pub(super) const USUAL_DAYS: usize = 2;
/// J a day: more than a home uses, so that a day on which its tenant is away opens nothing.
pub(super) const URGENT_COST: f64 = 200.0 * KWH;

/// Whether a day speaks against a fault, for it, or neither.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum DayGrade {
    Good,
    Between,
    Bad,
}

impl DayGrade {
    /// For a finding whose earlier days are out of sight: good once `value` is back, nearer to what was expected than to what it was.
    pub fn without_reference(open: &Finding, value: f64) -> Option<Self> {
        ((value - open.expected as f64).abs() < (value - open.value as f64).abs()).then_some(Self::Good)
    }

    pub const fn of(is_bad: bool, is_good: bool) -> Self {
        match (is_bad, is_good) {
            (true, _) => Self::Bad,
            (false, true) => Self::Good,
            (false, false) => Self::Between,
        }
    }
}

/// One day, as one rule sees it. The fields are those of a [`Finding`].
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Check {
    pub grade: Option<DayGrade>,
    pub value: Option<f64>,
    pub expected: Option<f64>,
    pub cost: f64,
    pub water: f64,
    pub indication: Option<Indication>,
    /// So many bad days like this one open a finding.
    pub days_needed: usize,
}

impl Check {
    pub fn new(grade: Option<DayGrade>, value: f64, expected: Option<f64>, cost: f64) -> Self {
        Self { grade, value: Some(value), expected, cost, days_needed: USUAL_DAYS, ..Self::default() }
    }

    /// Of a day on which there is nothing to measure.
    pub fn good() -> Self {
        Self { grade: Some(DayGrade::Good), ..Self::default() }
    }

    /// It opens no finding.
    pub fn excused(self) -> Self {
        if self.is_bad() { Self { grade: Some(DayGrade::Between), ..self } } else { self }
    }

    /// It is one of several days that together have shown a fault, and opens a finding.
    pub fn confirmed(self) -> Self {
        Self { grade: Some(DayGrade::Bad), days_needed: 1, ..self }
    }

    /// One day is enough if a second day of waiting would cost more than a visit.
    pub fn urgent_if_costly(self) -> Self {
        if self.cost >= URGENT_COST { Self { days_needed: 1, ..self } } else { self }
    }

    pub fn is_bad(&self) -> bool {
        self.grade == Some(DayGrade::Bad)
    }
}
