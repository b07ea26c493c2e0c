//! Calls between nodes, as function calls that are delayed, lost or duplicated.

use std::sync::Arc;
use std::time::Duration;

use api_messages::peer::cluster_server::Cluster as _;
use api_messages::peer::{HeartbeatReply, HeartbeatRequest};
use cluster::heartbeat_sender::HeartbeatTransport;
use metering_model::meter::NodeId;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest, TransferLeaderResponse, VoteRequest,
    VoteResponse,
};
use raft_store::runtime::{sleep, timeout};
use raft_store::types::{self, TypeConfig, Vote};
use raft_store::{Snapshot, SnapshotBytes};
use tokio::sync::oneshot;
use tonic::{Request, Response, Status};

use crate::executor::{chance, random_ms, spawn_on};
use crate::node::Node;
use crate::world::World;

/// The real transport sends entries on a stream without a limit for each message, and gives up a connection that is silent for
/// this long.
const APPEND_LIMIT: Duration = Duration::from_secs(1);

/// What is wrong with the network. Faults overlap, so a link may be listed twice.
#[derive(Debug, Default)]
pub struct Links {
    /// From, to.
    pub cut: Vec<(NodeId, NodeId)>,
    /// Messages from and to these nodes are delayed, lost and duplicated.
    pub unreliable: Vec<NodeId>,
}

impl Links {
    fn is_unreliable(&self, from: NodeId, to: NodeId) -> bool {
        from != to && (self.unreliable.contains(&from) || self.unreliable.contains(&to))
    }

    /// How long a message takes; `None`: it is lost.
    fn delay(&self, from: NodeId, to: NodeId) -> Option<Duration> {
        let is_unreliable = self.is_unreliable(from, to);
        if self.cut.contains(&(from, to)) || is_unreliable && chance(10) {
            return None;
        }
        Some(random_ms(if !is_unreliable || chance(60) {
            0..3
        } else if chance(80) {
            0..400
        } else {
            0..7_000
        }))
    }
}

/// The way from one node to another.
#[derive(Clone)]
pub struct Link {
    pub world: Arc<World>,
    pub from: NodeId,
    pub to: NodeId,
}

impl Link {
    /// Runs `handler` on the other node. `None`: no process is there. If a message is lost, the call never ends.
    pub async fn call<T, F>(&self, handler: impl FnOnce(Arc<Node>) -> F + Clone + Send + 'static) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send,
    {
        let Self { world, from, to } = self;
        if world.links().is_unreliable(*from, *to) && chance(10) {
            drop(self.deliver(random_ms(0..7_000), handler.clone()));
        }
        let Some(delay) = world.links().delay(*from, *to) else { return std::future::pending().await };
        let reply = self.deliver(delay, handler).await.ok();
        let Some(delay) = world.links().delay(*to, *from) else { return std::future::pending().await };
        sleep(delay).await;
        reply
    }

    fn deliver<T, F>(
        &self,
        delay: Duration,
        handler: impl FnOnce(Arc<Node>) -> F + Send + 'static,
    ) -> oneshot::Receiver<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send,
    {
        let (sender, reply) = oneshot::channel();
        if let Some(node) = self.world.node(self.to) {
            spawn_on(self.to, async move {
                sleep(delay).await;
                drop(sender.send(handler(node).await));
            });
        }
        reply
    }

    async fn call_raft<T, E, F>(
        &self,
        limit: Duration,
        handler: impl FnOnce(Arc<Node>) -> F + Clone + Send + 'static,
    ) -> Result<T, RPCError<TypeConfig>>
    where
        T: Send + 'static,
        E: Send + 'static,
        F: Future<Output = Result<T, E>> + Send,
    {
        let reply = timeout(limit, self.call(handler)).await.ok().flatten().and_then(Result::ok);
        reply.ok_or_else(|| RPCError::Unreachable(Unreachable::from_string("no answer")))
    }
}

/// One node's way to all others.
#[derive(Clone)]
pub struct Network {
    pub world: Arc<World>,
    pub from: NodeId,
}

impl Network {
    pub fn to(&self, to: NodeId) -> Link {
        Link { world: Arc::clone(&self.world), from: self.from, to }
    }
}

impl HeartbeatTransport for Network {
    async fn call(&self, to: NodeId, request: HeartbeatRequest) -> Result<HeartbeatReply, Status> {
        let handler = |node: Arc<Node>| async move { node.service.heartbeat(Request::new(request)).await };
        let reply = self.to(to).call(handler).await;
        reply.ok_or_else(|| Status::unavailable("connection refused"))?.map(Response::into_inner)
    }
}

impl RaftNetworkFactory<TypeConfig> for Network {
    type Network = Link;

    async fn new_client(&mut self, target: u64, _: &types::Node) -> Link {
        self.to(NodeId(target))
    }
}

impl RaftNetworkV2<TypeConfig> for Link {
    type SnapshotData = SnapshotBytes;

    async fn append_entries(
        &mut self,
        request: AppendEntriesRequest<TypeConfig>,
        _: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, RPCError<TypeConfig>> {
        self.call_raft(APPEND_LIMIT, |node| async move { node.raft.append_entries(request).await }).await
    }

    async fn vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.call_raft(option.soft_ttl(), |node| async move { node.raft.vote(request).await }).await
    }

    async fn pre_vote(
        &mut self,
        request: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.call_raft(option.soft_ttl(), |node| async move { node.raft.pre_vote(request).await }).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        _: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let Snapshot { meta, snapshot } = snapshot;
        let install = move |node: Arc<Node>| async move {
            node.network.world.count("snapshots sent");
            node.raft.install_full_snapshot(vote, Snapshot { meta, snapshot }).await
        };
        Ok(self.call_raft(APPEND_LIMIT, install).await?)
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, RPCError<TypeConfig>> {
        self.call_raft(option.soft_ttl(), |node| async move { node.raft.handle_transfer_leader(request).await }).await
    }
}
