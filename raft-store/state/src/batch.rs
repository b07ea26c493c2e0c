//! Batches: the same action for one meter or many, asked for by one person in one entry of the log.
//!
//! ```text
//!   SubmitBatch --> commands FIRST, FIRST + 1, .. in the order in which they may start
//!
//!   the nth may start at   asked_at + paused_ms + n * interval_ms      none while the batch is paused
//! ```
//!
//! A batch is known by its first command. It stays for a day after its commands have left, with the number of each outcome.

use imbl::OrdMap;
use metering_model::meter::{Action, MeterId};

use super::UnixMillis;

/// A batch as it is asked for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewBatch {
    /// The meters, in the order in which their commands may start.
    pub meters: Vec<MeterId>,
    /// What is asked of each.
    pub action: Action,
    /// Nothing starts later than this.
    pub deadline: UnixMillis,
    /// The idempotency key; never empty.
    pub key: String,
    /// Who asked.
    pub asked_by: String,
    /// By what the meters were selected; empty where one was named.
    pub selector: String,
    /// The least time between the starts of two commands, ms.
    pub interval_ms: u32,
}

/// Commands that were asked for together.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Batch {
    /// How many commands it has: their ids follow one another.
    pub count: u32,
    /// What is asked of each meter.
    pub action: Action,
    /// When it was asked for.
    pub asked_at: UnixMillis,
    /// Who asked.
    pub asked_by: String,
    /// By what its meters were selected; empty where one was named.
    pub selector: String,
    /// The least time between the starts of two commands, ms.
    pub interval_ms: u32,
    /// Since when it is paused.
    pub paused_at: Option<UnixMillis>,
    /// How long it was paused before, in all, ms.
    pub paused_ms: u64,
    /// The commands that have left the state, by outcome.
    pub archived: OrdMap<String, u32>,
}

impl Batch {
    /// When the command after `earlier` others may start; `None` while the batch is paused.
    pub(super) const fn start_of(&self, earlier: u64) -> Option<UnixMillis> {
        match self.paused_at {
            Some(_) => None,
            None => Some(self.asked_at.plus(self.paused_ms + earlier * self.interval_ms as u64)),
        }
    }
}
