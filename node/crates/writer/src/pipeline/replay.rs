//! Brings each spool in line with the database whenever the writer has connected.
//!
//! ```text
//!   write loop: new generation --> puller: rewind the spool to the position in the checkpoint --> pull --> acknowledge
//!        ^                                                                                                     |
//!        +------------------------------- position, for the next checkpoint -----------------------------------+
//! ```
//!
//! This is done whether or not a rollback was noticed, so it also repairs one that was too short to notice. A node that is down
//! keeps its position in the checkpoint until it returns.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use api_messages::peer::{AcknowledgeRequest, RewindReply, RewindRequest};
use metering_model::meter::NodeId;
use plant_state::database::{DatabaseChange, Rollback};
use reading_store::SpoolPosition;
use tokio::sync::watch;
use tonic::Status;

use super::database_log::DatabaseLog;

/// A receiver of the present generation. It has `None` until the first checkpoint, and below feature level 3.
pub(crate) type Generations = watch::Receiver<Option<Arc<Generation>>>;

/// What the pullers share with one connection of the write loop.
#[derive(Debug)]
pub(crate) struct Generation {
    /// The number of its first checkpoint.
    pub(super) number: u64,
    pub(super) log: DatabaseLog,
    /// The position up to which the database has each node's spool, by node.
    pub(super) positions: Mutex<BTreeMap<u64, SpoolPosition>>,
    /// The time that the cluster's and the database's clocks agree on, as in [`AcknowledgeRequest`]: Unix ms, or 0 if they do not.
    pub(super) agreed_time: AtomicU64,
    /// The last rollback, as it was when the generation began.
    pub(super) rollback: Option<Rollback>,
}

impl Generation {
    pub(crate) fn positions(&self) -> MutexGuard<'_, BTreeMap<u64, SpoolPosition>> {
        self.positions.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The replay of one spool in one generation.
#[derive(Debug)]
pub(super) struct SpoolReplay {
    node: NodeId,
    generation: Arc<Generation>,
    progress: Progress,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Progress {
    NotRewound,
    /// The spool is rewound, and is replayed until this position is acknowledged.
    Replaying(SpoolPosition),
    Done,
}

impl SpoolReplay {
    pub(super) const fn new(node: NodeId, generation: Arc<Generation>) -> Self {
        Self { node, generation, progress: Progress::NotRewound }
    }

    fn position(&self) -> SpoolPosition {
        self.generation.positions().get(&self.node.0).copied().unwrap_or_default()
    }

    /// Returns the rollback that this spool has not finished replaying.
    fn rollback(&self) -> Option<&Rollback> {
        self.generation.rollback.as_ref().filter(|rollback| rollback.not_replayed.contains(&self.node))
    }

    /// Returns the request that rewinds the spool; `None` once it is rewound.
    pub(super) fn rewind_request(&self) -> Option<RewindRequest> {
        (self.progress == Progress::NotRewound).then(|| {
            let SpoolPosition { spool, upto } = self.position();
            let is_whole = self
                .rollback()
                .is_some_and(|rollback| rollback.is_resumed && rollback.not_rewound.contains(&self.node));
            RewindRequest { spool, after: if is_whole { 0 } else { upto }, generation: self.generation.number }
        })
    }

    pub(super) async fn rewound(&mut self, reply: RewindReply) -> Result<(), Status> {
        let RewindReply { spool, acknowledged, last, records } = reply;
        if let Some(rollback) = self.rollback() {
            let stored = self.position();
            let lost = acknowledged.saturating_sub(if stored.spool == spool { stored.upto } else { 0 });
            let is_spool_gone = stored.spool != 0 && stored.spool != spool;
            self.propose(DatabaseChange::Rewound {
                rollback: rollback.number,
                node: self.node,
                records,
                lost,
                is_spool_gone,
            })
            .await?;
        }
        self.stored(spool, acknowledged);
        self.progress = Progress::Replaying(SpoolPosition { spool, upto: last });
        Ok(())
    }

    /// Notes that the database has the records of `spool` up to `upto`. Returns the acknowledgement for the spool.
    pub(super) fn stored(&self, spool: u64, upto: u64) -> AcknowledgeRequest {
        self.generation.positions().insert(self.node.0, SpoolPosition { spool, upto });
        let agreed_time = self.generation.agreed_time.load(Ordering::Relaxed);
        AcknowledgeRequest { spool, upto, generation: self.generation.number, agreed_time }
    }

    /// Records the end of the replay, if it has come.
    pub(super) async fn finish(&mut self) -> Result<(), Status> {
        let Progress::Replaying(end) = self.progress else { return Ok(()) };
        let position = self.position();
        if position.spool == end.spool && position.upto < end.upto {
            return Ok(());
        }
        if let Some(rollback) = self.rollback() {
            self.propose(DatabaseChange::Replayed { rollback: rollback.number, node: self.node }).await?;
        }
        self.progress = Progress::Done;
        Ok(())
    }

    async fn propose(&self, change: DatabaseChange) -> Result<(), Status> {
        self.generation.log.propose(change).await.map_err(|error| Status::unavailable(error.to_string()))
    }
}
