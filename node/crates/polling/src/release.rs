//! Releases lines so that their next owners can have them, many lines in one entry.
//!
//! ```text
//!   channel closed --> waiting --tell other nodes what was read, propose a batch--> the state shows another owner: done
//!                         ^                                      |
//!                         +--- not shown after a pause ----------+
//! ```

use std::collections::BTreeMap;
use std::time::Duration;

use base::clock::cluster_now;
use futures::future::{BoxFuture, FutureExt};
use metering_model::meter::{Epoch, LineId, NodeId};
use plant_state::{Entry, State};
use tokio::time::Instant;

use super::proposer::{ProposalResult, Proposer};
use crate::handover::{Handover, LineProgress};

/// The most lines in one entry that releases them.
const LINES_PER_ENTRY: usize = 2_000;

/// The lines that this node releases.
pub(super) struct Releases {
    node: NodeId,
    proposer: Proposer,
    /// How long the state has to show a release before it is proposed again.
    retry_pause: Duration,
    waiting: BTreeMap<LineId, PendingRelease>,
    under_way: Option<BoxFuture<'static, ProposalResult>>,
}

#[derive(Debug)]
struct PendingRelease {
    epoch: Epoch,
    /// When it is proposed (again).
    propose_at: Instant,
    progress: LineProgress,
}

impl Releases {
    pub(super) const fn new(node: NodeId, proposer: Proposer, retry_pause: Duration) -> Self {
        Self { node, proposer, retry_pause, waiting: BTreeMap::new(), under_way: None }
    }

    /// Releases `line`, whose channel is closed, after `delay`.
    pub(super) fn add(&mut self, line: LineId, epoch: Epoch, progress: LineProgress, delay: Duration) {
        let is_known = self.waiting.get(&line).is_some_and(|pending| pending.epoch == epoch);
        if !is_known {
            self.waiting.insert(line, PendingRelease { epoch, propose_at: Instant::now() + delay, progress });
        }
    }

    /// Forgets the lines that are not this node's any more.
    pub(super) fn update(&mut self, state: &State) {
        self.waiting.retain(|line, pending| state.assignment.is_owned_by(*line, self.node, pending.epoch));
    }

    pub(super) fn len(&self) -> usize {
        self.waiting.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Proposes what waits, entry after entry. Never ends; may be dropped and called again at any time.
    pub(super) async fn drive(&mut self) {
        loop {
            let Some(under_way) = self.under_way.as_mut() else {
                self.next_entry().await;
                continue;
            };
            if let Err(error) = under_way.await {
                tracing::debug!(%error, "the release of lines is proposed again");
            }
            self.under_way = None;
        }
    }

    /// Waits until a release is due, and proposes all that are.
    async fn next_entry(&mut self) {
        match self.waiting.values().map(|pending| pending.propose_at).min() {
            Some(at) => tokio::time::sleep_until(at).await,
            None => std::future::pending().await,
        }
        let now = Instant::now();
        let due = self.waiting.iter_mut().filter(|(_, pending)| pending.propose_at <= now).take(LINES_PER_ENTRY);
        let handovers = due.map(|(line, pending)| {
            pending.propose_at = now + self.retry_pause;
            Handover { line: *line, epoch: pending.epoch, progress: pending.progress.clone() }
        });
        let mut handovers: Vec<_> = handovers.collect();
        let lines = handovers.iter().map(|handover| (handover.line, handover.epoch)).collect();
        let entry = Entry::ReleaseLines { at: cluster_now(), node: self.node, lines };
        handovers.retain(|handover| handover.progress != LineProgress::default());
        let proposer = self.proposer.clone();
        self.under_way = Some(async move { proposer.propose_after(handovers, entry).await }.boxed());
    }
}
