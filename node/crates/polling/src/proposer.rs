//! Hands the entries that lines propose to the cluster, a few at a time.
//!
//! A proposal is made even if its line is gone by then. It is never repeated here: only the line knows whether it is
//! still true.

use std::sync::Arc;

use cluster::{Cluster, ProposeError};
use plant_state::{Entry, Reply};
use tokio::sync::{Semaphore, mpsc, oneshot};
use tokio::task::JoinSet;

use crate::handover::{Handover, Handovers};

pub(super) type ProposalResult = Result<Reply, ProposeError>;

/// An entry, and where its result goes.
#[derive(Debug)]
pub(super) struct Proposal {
    pub(super) entry: Entry,
    pub(super) reply: oneshot::Sender<ProposalResult>,
    /// What other nodes are told before.
    pub(super) handovers: Vec<Handover>,
}

/// Proposes entries; clones share one queue.
#[derive(Debug, Clone)]
pub(super) struct Proposer {
    queue: mpsc::Sender<Proposal>,
}

impl Proposer {
    /// With a queue of `max_waiting`, whose other end goes to [`forward`].
    pub(super) fn new(max_waiting: usize) -> (Self, mpsc::Receiver<Proposal>) {
        let (queue, proposals) = mpsc::channel(max_waiting.max(1));
        (Self { queue }, proposals)
    }

    /// Proposes `entry` and waits for its result.
    pub(super) async fn propose(&self, entry: Entry) -> ProposalResult {
        self.propose_after(Vec::new(), entry).await
    }

    /// Tells the other nodes of `handovers` first.
    pub(super) async fn propose_after(&self, handovers: Vec<Handover>, entry: Entry) -> ProposalResult {
        let (reply, result) = oneshot::channel();
        let stopped = || ProposeError::NoLeader("this node's lines have stopped".to_owned());
        self.queue.send(Proposal { entry, reply, handovers }).await.map_err(|_| stopped())?;
        result.await.unwrap_or_else(|_| Err(ProposeError::Unknown("this node's lines have stopped".to_owned())))
    }
}

/// Hands proposals to the cluster, at most `max_at_once` at a time, until every [`Proposer`] is gone.
pub(super) async fn forward(
    cluster: Cluster,
    known: Handovers,
    mut proposals: mpsc::Receiver<Proposal>,
    max_at_once: usize,
) {
    let permits = Arc::new(Semaphore::new(max_at_once.max(1)));
    let mut under_way = JoinSet::new();
    while let Some(Proposal { entry, reply, handovers }) = proposals.recv().await {
        let Ok(permit) = Arc::clone(&permits).acquire_owned().await else { return };
        let (cluster, known) = (cluster.clone(), known.clone());
        under_way.spawn(async move {
            if !handovers.is_empty() {
                known.tell(&cluster, handovers).await;
            }
            // If the line is gone by now, nobody waits for the result.
            let _ = reply.send(cluster.propose(entry).await);
            drop(permit);
        });
        while under_way.try_join_next().is_some() {}
    }
    while under_way.join_next().await.is_some() {}
}
