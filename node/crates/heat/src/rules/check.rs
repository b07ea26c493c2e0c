//! What a rule says of one day.

use crate::physics::KWH;

/// J a day: more than a home uses, so that a day on which its tenant is away opens nothing.
const URGENT_COST: f64 = 200.0 * KWH;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Good,
    Between,
    Bad,
}

impl Verdict {
    pub const fn of(is_bad: bool, is_good: bool) -> Self {
        match (is_bad, is_good) {
            (true, _) => Self::Bad,
            (false, true) => Self::Good,
            (false, false) => Self::Between,
        }
    }
}

/// One day, as one rule sees it. The fields are those of a [`Finding`](crate::Finding).
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Check {
    pub verdict: Option<Verdict>,
    pub value: Option<f64>,
    pub expected: Option<f64>,
    pub cost: f64,
    pub water: f64,
    /// If the day is bad, no second one is needed.
    pub is_decisive: bool,
}

impl Check {
    pub fn new(verdict: Option<Verdict>, value: f64, expected: Option<f64>, cost: f64) -> Self {
        Self { verdict, value: Some(value), expected, cost, ..Self::default() }
    }

    /// Decisive if a second day of waiting would cost more than a visit.
    pub fn urgent_if_costly(self) -> Self {
        Self { is_decisive: self.cost >= URGENT_COST, ..self }
    }

    pub fn is_bad(&self) -> bool {
        self.verdict == Some(Verdict::Bad)
    }
}
