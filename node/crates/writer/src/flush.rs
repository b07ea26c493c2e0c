//! Stores all that the cluster has accepted so far, without waiting for the timers of those writes.
//!
//! ```text
//!   each node: record its refusals, tell its last record --> pullers, until the database has those records
//!     --> audit rows --> lines and meters --> reading_latest and a checkpoint, logged --> high-water marks
//! ```
//!
//! The last checkpoint proves that the database still has what was written before it. After a new connection the flush begins again.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::NodeHealth;
use api_messages::admin::database_status::State as DatabaseState;
use api_messages::peer::flusher_client::FlusherClient;
use api_messages::peer::flusher_server::Flusher as FlusherApi;
use api_messages::peer::spool_client::SpoolClient;
use api_messages::peer::{FlushReply, FlushRequest, PullRequest, RecordRefusalsReply, RecordRefusalsRequest};
use cluster::Cluster;
use futures::future::try_join_all;
use message_codes::coded;
use metering_model::meter::NodeId;
use reading_store::SpoolPosition;
use status::leader_status::LeaderStatus;
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status};

use crate::audit_log::move_acts;
use crate::history::{History, HistoryError, HistoryRows};
use crate::pipeline::{Generation, Generations};

/// The interval at which a flush polls the state of this process.
const LOOK_EVERY: Duration = Duration::from_millis(10);
/// The pause before a node is asked again, or a failed flush begins again.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// The service that answers the flush requests of all nodes, this one included. Clones share the flusher of the present term.
#[derive(Debug, Clone)]
pub struct FlushService {
    cluster: Cluster,
    flusher: watch::Sender<Option<Flusher>>,
}

impl FlushService {
    pub fn new(cluster: Cluster) -> Self {
        Self { cluster, flusher: watch::Sender::new(None) }
    }

    pub(super) fn begin_term(&self, flusher: Flusher) {
        self.flusher.send_replace(Some(flusher));
    }
}

impl FlusherApi for FlushService {
    async fn flush(&self, request: Request<FlushRequest>) -> Result<Response<FlushReply>, Status> {
        let not_leading = || Status::aborted(format!("node {} does not write to the database", self.cluster.node()));
        let flusher = self.flusher.borrow().clone().ok_or_else(not_leading)?;
        let flushed = flusher.flush_within(Duration::from_millis(request.get_ref().limit_ms));
        let flushed = flusher.stop.run_until_cancelled(flushed).await.ok_or_else(not_leading)?;
        let nodes_down = flushed.map_err(|error| coded!(error::FlushIncomplete { error }).unavailable())?;
        Ok(Response::new(FlushReply { nodes_down: nodes_down.into_iter().map(|node| node.0).collect() }))
    }

    async fn record_refusals(
        &self,
        _: Request<RecordRefusalsRequest>,
    ) -> Result<Response<RecordRefusalsReply>, Status> {
        let recorded = self.cluster.refusals().record_now(&self.cluster).await;
        recorded.map(|()| Response::new(RecordRefusalsReply {})).map_err(|error| Status::unavailable(error.to_string()))
    }
}

/// The parts of one term's writer that a flush drives.
#[derive(Debug, Clone)]
pub(super) struct Flusher {
    pub(super) cluster: Cluster,
    pub(super) status: LeaderStatus,
    pub(super) history: History,
    pub(super) generations: Generations,
    /// The signal that ends the pauses of the pullers.
    pub(super) pull_now: watch::Sender<()>,
    pub(super) stop: CancellationToken,
}

impl Flusher {
    /// Flushes within `limit`. Returns the members that are down, or else why the flush has not ended.
    async fn flush_within(&self, limit: Duration) -> Result<Vec<NodeId>, String> {
        let mut awaited = String::new();
        tokio::select! {
            nodes_down = self.flush(&mut awaited) => return Ok(nodes_down),
            error = self.until_database_is_away() => return Err(error),
            () = sleep(limit) => {}
        }
        Err(awaited)
    }

    async fn until_database_is_away(&self) -> String {
        loop {
            let database = self.status.database();
            if matches!(database.state(), DatabaseState::Unreachable | DatabaseState::Refused) {
                return database.error;
            }
            sleep(RETRY_PAUSE).await;
        }
    }

    /// Repeats the flush until it succeeds, and returns the members that are down. Keeps in `awaited` what it waits for.
    async fn flush(&self, awaited: &mut String) -> Vec<NodeId> {
        loop {
            "the leader is preparing the tables".clone_into(awaited);
            let generation = self.generations.borrow().clone();
            let Some(generation) = generation.filter(|_| self.is_verified()) else {
                sleep(LOOK_EVERY).await;
                continue;
            };
            match self.flush_in(&generation, awaited).await {
                Ok(nodes_down) if self.is_present(&generation) => return nodes_down,
                Ok(_) => {}
                Err(error) => {
                    *awaited = error.to_string();
                    sleep(RETRY_PAUSE).await;
                }
            }
        }
    }

    fn is_verified(&self) -> bool {
        self.cluster.cold_start().is_over() && self.cluster.state().state.recovery.unverified.is_none()
    }

    fn is_present(&self, generation: &Arc<Generation>) -> bool {
        self.generations.borrow().as_ref().is_some_and(|present| Arc::ptr_eq(present, generation))
    }

    async fn flush_in(&self, generation: &Arc<Generation>, awaited: &mut String) -> Result<Vec<NodeId>, HistoryError> {
        "records are still on their way from the spools".clone_into(awaited);
        let members = self.cluster.read().await?.state.membership.members.clone();
        let flush_node = async |node: NodeId| {
            tokio::select! {
                stored = self.store_spool(generation, node) => stored.map(|()| None),
                () = self.until_down(node) => Ok(Some(node)),
            }
        };
        let nodes_down = try_join_all(members.keys().copied().map(flush_node)).await?;

        "the database is still writing".clone_into(awaited);
        let last_act = self.cluster.state().state.record.next;
        while self.cluster.state().state.record.acts.range(..=last_act).next().is_some() {
            move_acts(&self.cluster, &self.history).await?;
        }
        // Each attempt copies more lines and meters, and lets readings be written in between.
        loop {
            match self.history.store(HistoryRows::Checkpoint).await {
                Err(HistoryError::RegistryBehind) => {}
                stored => return stored.map(|_| nodes_down.into_iter().flatten().collect()),
            }
        }
    }

    /// Returns once the database has the records that are in the spool of `node` now, and the log has its refusals.
    async fn store_spool(&self, generation: &Arc<Generation>, node: NodeId) -> Result<(), HistoryError> {
        let end = loop {
            match self.end_of_spool(node).await {
                Ok(end) => break end,
                Err(_) => sleep(RETRY_PAUSE).await,
            }
        };
        self.pull_now.send_replace(());
        let is_stored = || {
            let stored = generation.positions().get(&node.0).copied().unwrap_or_default();
            end.upto == 0 || stored.spool == end.spool && stored.upto >= end.upto
        };
        while !is_stored() {
            if !self.is_present(generation) {
                return Err(HistoryError::Unavailable("the leader has connected to the database again".to_owned()));
            }
            sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    async fn end_of_spool(&self, node: NodeId) -> Result<SpoolPosition, Status> {
        let peer = self.cluster.peer(node).map_err(|error| Status::unavailable(error.to_string()))?;
        FlusherClient::new(peer.clone()).record_refusals(RecordRefusalsRequest {}).await?;
        let reply = SpoolClient::new(peer).pull(PullRequest::default()).await?.into_inner();
        Ok(SpoolPosition { spool: reply.spool, upto: reply.last })
    }

    /// Returns once `node` is dead or has left. A node that answers has a moment to be flushed first, whatever its heartbeats say.
    async fn until_down(&self, node: NodeId) {
        loop {
            sleep(RETRY_PAUSE).await;
            let Ok(view) = self.cluster.leader_view().await else { continue };
            if !view.nodes.iter().any(|heard| heard.node == node.0 && heard.health() != NodeHealth::Dead) {
                return;
            }
        }
    }
}
