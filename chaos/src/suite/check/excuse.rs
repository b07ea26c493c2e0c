//! The only cases in which a checker lets a failed check pass.

use std::fmt;

use clap::ValueEnum;
use serde::Serialize;

/// A residual risk of `docs/reference/guarantees.md`, under its name there.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Excuse {
    /// A late response is on the line when its next owner sends.
    LateResponse,
    /// The network has held a request back.
    BufferedRequest,
    /// The row of a slot is that of another poll.
    PolledTwice,
    /// A node was removed with `--accept-loss`.
    LostNode,
    /// A damaged spool has lost its high-water mark.
    UncountedLoss,
    /// The database went back, and the spool that could have replayed a reading was damaged.
    LostReplayWindow,
    /// The broker was killed with a message in its queue.
    UnrepeatedMessage,
    /// A restore took the import of a meter back.
    ForgottenMeter,
    /// An export lacks a day just after a rollback of the database.
    UnnoticedRollback,
    /// A command or an audit record had not reached the database when that was copied, or the survivor of a recovery.
    UnsavedRecord,
}

impl Excuse {
    pub fn all() -> &'static [Self] {
        Self::value_variants()
    }
}

impl fmt::Display for Excuse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_possible_value().map_or(Ok(()), |value| f.write_str(value.get_name()))
    }
}
