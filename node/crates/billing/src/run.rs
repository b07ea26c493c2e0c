//! A billing run, and what may be done in each of its states.
//!
//! ```text
//!   drafting --> draft --> issued
//!      ^-----------+-----> discarded
//! ```

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::Selector;

use crate::days::Days;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunState {
    Drafting,
    Draft,
    Issued,
    Discarded,
}

/// A billing run. `billing.proto` describes each field.
#[derive(Debug, Clone, PartialEq)]
pub struct Run {
    pub id: u64,
    pub period: Days,
    pub selector: String,
    pub state: RunState,
    pub version: u64,
    pub corrects: u64,
    pub corrected_by: u64,
    pub drafted_by: String,
    pub drafted_at: u64,
    pub issued_by: String,
    pub issued_at: u64,
    pub totals: api::RunTotals,
}

impl RunState {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Drafting => "drafting",
            Self::Draft => "draft",
            Self::Issued => "issued",
            Self::Discarded => "discarded",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        [Self::Drafting, Self::Draft, Self::Issued, Self::Discarded].into_iter().find(|state| state.name() == name)
    }
}

impl Run {
    /// Returns those of `runs` that are issued, not corrected, and end last before this one begins.
    pub fn earlier<'a>(&self, runs: &'a [Self]) -> Vec<&'a Self> {
        let counts = |run: &&Self| run.state == RunState::Issued && run.corrected_by == 0;
        let before = || runs.iter().filter(counts).filter(|run| run.period.to <= self.period.from);
        let end = before().map(|run| run.period.to).max();
        before().filter(|run| Some(run.period.to) == end).collect()
    }

    /// Returns those of `runs` that it corrects, directly or not, the oldest first.
    pub fn corrected<'a>(&self, runs: &'a [Self]) -> Vec<&'a Self> {
        let corrected = |run: &Self| runs.iter().find(|other| other.id == run.corrects);
        let mut chain = Vec::from_iter(std::iter::successors(corrected(self), |run| corrected(run)));
        chain.reverse();
        chain
    }

    /// Returns those of `runs` that were in force when it was issued, so that no later run changes what its letters compare with. For a
    /// draft, they are those of now.
    pub fn in_force_at_issue<'a>(&self, runs: &'a [Self]) -> Vec<&'a Self> {
        let is_known = |run: &Self| {
            run.state == RunState::Issued && (self.state != RunState::Issued || run.issued_at <= self.issued_at)
        };
        let is_corrected = |run: &Self| runs.iter().any(|other| other.corrects == run.id && is_known(other));
        runs.iter().filter(|run| is_known(run) && !is_corrected(run)).collect()
    }

    /// Returns its selector. With an area it may have more terms than a request may.
    pub fn selector(&self) -> Selector {
        let terms = self.selector.split(',').filter_map(|term| term.split_once('='));
        terms.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect()
    }

    /// Whether it is issued, and not corrected.
    pub fn is_in_force(&self) -> bool {
        self.state == RunState::Issued && self.corrected_by == 0
    }

    pub fn check_open(&self) -> Result<(), Message> {
        match self.state {
            RunState::Issued => Err(coded!(error::RunIssued { run: self.id })),
            RunState::Discarded => Err(coded!(error::RunDiscarded { run: self.id })),
            RunState::Drafting | RunState::Draft => Ok(()),
        }
    }

    /// Whether it has all its rows and statements.
    pub fn check_complete(&self) -> Result<(), Message> {
        match self.state {
            RunState::Drafting => Err(coded!(error::RunUnfinished { run: self.id })),
            RunState::Discarded => self.check_open(),
            RunState::Draft | RunState::Issued => Ok(()),
        }
    }

    pub fn check_correctable(&self) -> Result<(), Message> {
        match (self.state, self.corrected_by) {
            (RunState::Issued, 0) => Ok(()),
            (RunState::Issued, by) => Err(coded!(error::RunCorrectedAlready { run: self.id, by })),
            _ => Err(coded!(error::RunNotIssued { run: self.id })),
        }
    }
}
