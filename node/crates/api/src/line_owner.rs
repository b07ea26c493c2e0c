//! Which node owns a line.

use std::time::Duration;

use message_codes::coded;
use metering_model::meter::{Epoch, LineId, NodeId};
use plant_state::State;
use plant_state::assignment::{Ownership, Phase};
use raft_store::Applied;
use tokio::sync::watch;
use tokio::time::timeout;
use tonic::{Code, Status};

use super::names::find_line;

/// A line that was just imported, or that moves, has an owner within moments.
const OWNER_TIMEOUT: Duration = Duration::from_secs(5);

/// One ownership of a line: the same node may own it again with another epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineOwner {
    pub line: LineId,
    pub node: NodeId,
    pub epoch: Epoch,
}

impl LineOwner {
    /// The owner of `line`. A line that is moving has none.
    pub fn of(state: &State, line: LineId) -> Option<Self> {
        match state.assignment.lines.get(&line)? {
            Ownership { phase: Phase::Held { node }, epoch, .. } => Some(Self { line, node: *node, epoch: *epoch }),
            _ => None,
        }
    }

    fn of_line_named(state: &State, name: &str) -> Result<Self, Status> {
        let line = find_line(state, name)?;
        if line.spec.endpoint.listener().is_some() {
            return Err(coded!(error::LineOnlyListens { line: name }).failed_precondition());
        }
        Self::of(state, line.id).ok_or_else(|| coded!(error::LineWithoutOwner { line: name }).unavailable())
    }

    /// The owner of the line called `name`, which is to be scanned or traced; waited for where it has none yet.
    pub async fn wait_for(applied: &mut watch::Receiver<Applied>, name: &str) -> Result<Self, Status> {
        let is_decided = |now: &Applied| match Self::of_line_named(&now.state, name) {
            Ok(_) => true,
            Err(error) => error.code() != Code::Unavailable,
        };
        // Whatever ended the wait: the newest state has the owner, or the reason why there is none.
        drop(timeout(OWNER_TIMEOUT, applied.wait_for(is_decided)).await);
        let state = applied.borrow().state.clone();
        Self::of_line_named(&state, name)
    }

    /// Waits until this ownership has ended.
    pub async fn ended(&self, applied: &mut watch::Receiver<Applied>) {
        let Self { line, node, epoch } = *self;
        // An error means that this node stops: its streams are ended by that.
        if applied.wait_for(|applied| !applied.state.assignment.is_owned_by(line, node, epoch)).await.is_err() {
            std::future::pending::<()>().await;
        }
    }
}
