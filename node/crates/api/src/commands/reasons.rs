//! The reasons that were given for commands. Only the audit log has them.

use std::collections::HashMap;

use message_codes::coded;
use plant_state::State;
use reading_store::DatabaseError;

use crate::Admin;

/// A command's entry in the audit log is dated within so many ms of it.
const ENTRY_WITHIN_MS: u64 = 60_000;

/// The reasons of entries in the audit log, by the texts of their results.
pub(super) struct Reasons(HashMap<String, String>);

impl Reasons {
    /// Joins the `stored` results and reasons with those that are still in the replicated state.
    pub(super) fn of(state: &State, stored: Vec<(String, String)>) -> Self {
        let recent = state.record.acts.values().filter(|it| it.is_done && !it.act.reason.is_empty());
        let recent = recent.map(|it| (it.result.text.clone(), it.act.reason.clone()));
        // A request that was repeated with its key has two entries. The first counts.
        Self(stored.into_iter().chain(recent).rev().collect())
    }

    /// Returns the reason of the batch that begins with the command `first`. Empty: none was given.
    pub(super) fn of_batch(&self, first: u64) -> String {
        self.0.get(&coded!(result::CommandQueued { command: first }).text).cloned().unwrap_or_default()
    }
}

impl Admin {
    /// Returns the reasons of the commands that were given at the moments `asked_at`.
    pub(super) async fn reasons(&self, state: &State, asked_at: &[u64]) -> Result<Reasons, DatabaseError> {
        let spans = Vec::from_iter(asked_at.iter().map(|at| at.saturating_sub(ENTRY_WITHIN_MS)..at + ENTRY_WITHIN_MS));
        let is_asked = self.has_database() && !spans.is_empty();
        Ok(Reasons::of(state, if is_asked { self.reader.reasons_during(&spans).await? } else { Vec::new() }))
    }
}
