//! What a profile says of a test telegram, against what comes of it.

use std::fmt;

/// What differs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Difference {
    /// What: a quantity, `valve`, `meter_time`, `request 2`, `recognised as`, `answer`.
    pub what: String,
    /// What the profile says.
    pub expected: String,
    /// What came of the telegrams.
    pub got: String,
}

impl Difference {
    pub(crate) fn new(what: impl Into<String>, expected: impl Into<String>, got: impl Into<String>) -> Self {
        Self { what: what.into(), expected: expected.into(), got: got.into() }
    }
}

impl fmt::Display for Difference {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: expected {}, got {}", self.what, self.expected, self.got)
    }
}

pub(crate) fn differs(what: &str, expected: &str, got: &str) -> Option<Difference> {
    (expected != got).then(|| Difference::new(what, expected, got))
}
