//! The consensus library's calls between nodes, over gRPC: [`RaftTransport`] makes them, [`RaftService`] takes them.
//!
//! The library repeats calls that failed. It has to know why they did: a node that cannot be reached is not the same as
//! one that refuses.

use std::borrow::Cow;
use std::future::Future;
use std::io;
use std::pin::Pin;
use std::time::Duration;

use api_messages::peer as messages;
use api_messages::peer::raft_client::RaftClient;
use api_messages::peer::raft_server;
use futures::{Stream, StreamExt};
use metering_model::meter::NodeId;
use openraft::OptionalSend;
use openraft::async_runtime::WatchReceiver as _;
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{NetworkError, RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{RPCOption, RaftNetworkFactory, RaftNetworkV2};
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderError, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use raft_store::codec::decode_snapshot;
use raft_store::types::{Node, TypeConfig, Vote};
use raft_store::{Raft, Snapshot, SnapshotBytes};
use security::caller::Caller;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tonic::{Request, Response, Status, Streaming};

use super::peers::{Peer, Peers};
use super::raft_messages::{self, MessageError};

/// Bytes of a snapshot in one message.
const SNAPSHOT_PART: usize = 1 << 20;
/// The largest snapshot taken, bytes.
const SNAPSHOT_LIMIT: usize = raft_store::codec::STATE_LIMIT;

/// For a stream of entries to be accepted. The library's own limit is that of a heartbeat: on a busy machine it would
/// begin one stream after the other and copy nothing.
const STREAM_LIMIT: Duration = Duration::from_millis(500);

/// The library's way to the other nodes.
#[derive(Debug, Clone)]
pub struct RaftTransport {
    peers: Peers,
    message_bytes: usize,
}

impl RaftTransport {
    pub const fn new(peers: Peers, message_bytes: usize) -> Self {
        Self { peers, message_bytes }
    }
}

impl RaftNetworkFactory<TypeConfig> for RaftTransport {
    type Network = Connection;

    async fn new_client(&mut self, target: u64, node: &Node) -> Connection {
        Connection { transport: self.clone(), target: NodeId(target), first_address: node.address.clone() }
    }
}

/// The library's way to one node.
#[derive(Debug)]
pub struct Connection {
    transport: RaftTransport,
    target: NodeId,
    /// Its address when it joined; used until this node knows the replicated state.
    first_address: String,
}

type Failed = RPCError<TypeConfig>;

fn unreachable(reason: impl ToString) -> Failed {
    RPCError::Unreachable(Unreachable::from_string(reason))
}

/// A node that answers with an error can be reached.
fn call_error(status: &Status) -> Failed {
    match status.code() {
        tonic::Code::Internal | tonic::Code::InvalidArgument | tonic::Code::PermissionDenied => {
            RPCError::Network(NetworkError::from_string(status))
        }
        _ => unreachable(status),
    }
}

impl Connection {
    fn client(&self) -> Result<RaftClient<Peer>, Failed> {
        let peer = self.transport.peers.channel_or(self.target, &self.first_address).map_err(unreachable)?;
        let limit = self.transport.message_bytes;
        Ok(RaftClient::new(peer).max_decoding_message_size(limit).max_encoding_message_size(limit))
    }

    async fn call<T>(
        limit: Duration,
        call: impl Future<Output = Result<tonic::Response<T>, Status>>,
    ) -> Result<T, Failed> {
        match timeout(limit, call).await {
            Ok(answer) => answer.map(tonic::Response::into_inner).map_err(|status| call_error(&status)),
            Err(_) => Err(unreachable(format!("no answer within {limit:?}"))),
        }
    }

    async fn send_snapshot(&self, vote: Vote, snapshot: SnapshotBytes) -> Result<Vote, Failed> {
        let header = messages::SnapshotHeader { ballot: Some(raft_messages::ballot(&vote)), bytes: snapshot.size() };
        let part = |part| messages::SnapshotPart { part: Some(part) };
        let header = part(messages::snapshot_part::Part::Header(header));
        let offsets = futures::stream::iter((0..snapshot.size()).step_by(SNAPSHOT_PART));
        // The receiver refuses a snapshot that ends early.
        let chunks = offsets.then(move |offset| read_part(snapshot.clone(), offset)).scan((), move |(), chunk| {
            let chunk = chunk.inspect_err(|error| tracing::error!(%error, "the snapshot cannot be read"));
            std::future::ready(chunk.ok().map(|chunk| part(messages::snapshot_part::Part::Chunk(chunk))))
        });
        let parts = futures::stream::iter([header]).chain(chunks);
        let reply = self.client()?.install_snapshot(Request::new(parts)).await.map_err(|status| call_error(&status))?;
        raft_messages::vote(reply.into_inner().ballot).map_err(unreachable)
    }
}

async fn read_part(snapshot: SnapshotBytes, offset: u64) -> io::Result<Vec<u8>> {
    spawn_blocking(move || snapshot.read_at(offset, SNAPSHOT_PART).map(Cow::into_owned)).await?
}

impl RaftNetworkV2<TypeConfig> for Connection {
    type SnapshotData = SnapshotBytes;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<AppendResult<TypeConfig>, Failed> {
        let request =
            raft_messages::append(rpc).map_err(|error| RPCError::Network(NetworkError::from_string(error)))?;
        let mut client = self.client()?;
        let reply = Self::call(option.soft_ttl(), client.append(request)).await?;
        raft_messages::read_append_reply(reply).map_err(unreachable)
    }

    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<TypeConfig>, Failed>>, Failed>>
    where
        S: Stream<Item = AppendEntriesRequest<TypeConfig>> + OptionalSend + Unpin + 'static,
    {
        Box::pin(async move {
            // The library pauses between attempts inside `input`. Its first item is awaited before the call, or a node
            // that refuses connections would be called again and again without a pause.
            let mut input = input;
            let Some(first) = input.next().await else {
                let nothing: BoxStream<'s, _> = Box::pin(futures::stream::empty());
                return Ok(nothing);
            };
            let mut client = self.client()?;
            let input = futures::stream::iter([first]).chain(input);
            // An entry that cannot be encoded ends the stream; the library takes that for a broken connection.
            let requests = input.map(raft_messages::append).scan((), |(), request| {
                let sent = request.inspect_err(|error| tracing::error!(%error, "append not sent")).ok();
                std::future::ready(sent)
            });
            let replies = Self::call(option.soft_ttl().max(STREAM_LIMIT), client.append_stream(requests)).await?;
            let results = replies.map(|reply| {
                let reply = reply.map_err(|status| call_error(&status))?;
                raft_messages::read_append_reply(reply).map_err(unreachable)
            });
            let results: BoxStream<'s, _> = Box::pin(results);
            Ok(results)
        })
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, Failed> {
        let mut client = self.client()?;
        let reply = Self::call(option.soft_ttl(), client.vote(raft_messages::vote_request(&rpc))).await?;
        raft_messages::read_vote_reply(reply).map_err(unreachable)
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<VoteResponse<TypeConfig>, Failed> {
        let mut client = self.client()?;
        let reply = Self::call(option.soft_ttl(), client.pre_vote(raft_messages::vote_request(&rpc))).await?;
        raft_messages::read_vote_reply(reply).map_err(unreachable)
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let limit = option.soft_ttl();
        tokio::select! {
            closed = cancel => Err(StreamingError::Closed(closed)),
            sent = timeout(limit, self.send_snapshot(vote, snapshot.snapshot)) => match sent {
                Ok(answer) => Ok(SnapshotResponse::new(answer?)),
                Err(_) => Err(unreachable(format!("snapshot not taken within {limit:?}")).into()),
            },
        }
    }

    async fn transfer_leader(
        &mut self,
        request: TransferLeaderRequest<TypeConfig>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<TypeConfig>, Failed> {
        let mut client = self.client()?;
        let reply = Self::call(option.soft_ttl(), client.transfer_leader(raft_messages::transfer(&request))).await?;
        if reply.refused.is_empty() {
            return Ok(Ok(()));
        }
        tracing::warn!(reason = %reply.refused, "leadership was not taken over");
        let vote = *request.from_leader();
        Ok(Err(TransferLeaderError::VoteChanged { expected: vote, actual: vote }))
    }
}

/// Takes the calls of other nodes of this cluster.
#[derive(Clone)]
pub struct RaftService {
    raft: Raft,
    /// Nobody reads what comes after that.
    stopped: CancellationToken,
}

impl RaftService {
    pub const fn new(raft: Raft, stopped: CancellationToken) -> Self {
        Self { raft, stopped }
    }

    fn own_vote(&self) -> Vote {
        self.raft.metrics().borrow_watched().vote
    }
}

/// A node votes for nobody, and takes entries from nobody, but the node that asks.
fn refuse_other_ballot(caller: &Caller, ballot: Option<&messages::Ballot>) -> Result<(), Status> {
    ballot.map_or(Ok(()), |ballot| caller.refuse_other_node(NodeId(ballot.node)))
}

#[expect(clippy::needless_pass_by_value, reason = "it stands in map_err")]
fn malformed(error: MessageError) -> Status {
    Status::invalid_argument(error.to_string())
}

#[expect(clippy::needless_pass_by_value, reason = "it stands in map_err")]
fn stopped(error: impl ToString) -> Status {
    Status::unavailable(format!("the consensus has stopped: {}", error.to_string()))
}

impl raft_server::Raft for RaftService {
    async fn append(
        &self,
        request: Request<messages::AppendRequest>,
    ) -> Result<Response<messages::AppendReply>, Status> {
        refuse_other_ballot(&Caller::of(&request), request.get_ref().ballot.as_ref())?;
        let request = raft_messages::read_append(request.into_inner()).map_err(malformed)?;
        Ok(Response::new(raft_messages::append_reply(self.raft.append_entries(request).await.map_err(stopped)?)))
    }

    type AppendStreamStream = Pin<Box<dyn Stream<Item = Result<messages::AppendReply, Status>> + Send>>;

    async fn append_stream(
        &self,
        request: Request<Streaming<messages::AppendRequest>>,
    ) -> Result<Response<Self::AppendStreamStream>, Status> {
        let caller = Caller::of(&request);
        let requests = request.into_inner().scan((), move |(), message| {
            let is_own = |message: &messages::AppendRequest| refuse_other_ballot(&caller, message.ballot.as_ref());
            let read = message.and_then(|message| is_own(&message).map(|()| message));
            let read = read.map_err(|status| status.to_string());
            let read = read.and_then(|message| raft_messages::read_append(message).map_err(|error| error.to_string()));
            // Also a caller that went away ends the stream: that is not worth a warning.
            std::future::ready(read.inspect_err(|error| tracing::debug!(%error, "append stream ended")).ok())
        });
        // A leader with nothing to say keeps its stream open for ever. The library reads the requests in a task of its
        // own, so both directions have to end before the connection can close.
        let stop = || self.stopped.clone().cancelled_owned();
        let results = self.raft.stream_append(requests.take_until(stop()));
        let replies = results.map(|result| result.map(raft_messages::append_reply).map_err(stopped));
        Ok(Response::new(Box::pin(replies.take_until(stop()))))
    }

    async fn vote(&self, request: Request<messages::VoteRequest>) -> Result<Response<messages::VoteReply>, Status> {
        refuse_other_ballot(&Caller::of(&request), request.get_ref().ballot.as_ref())?;
        let request = raft_messages::read_vote_request(request.into_inner(), self.own_vote()).map_err(malformed)?;
        let response = self.raft.vote(request).await.map_err(stopped)?;
        Ok(Response::new(raft_messages::vote_reply(&response)))
    }

    async fn pre_vote(&self, request: Request<messages::VoteRequest>) -> Result<Response<messages::VoteReply>, Status> {
        refuse_other_ballot(&Caller::of(&request), request.get_ref().ballot.as_ref())?;
        let request = raft_messages::read_vote_request(request.into_inner(), self.own_vote()).map_err(malformed)?;
        let response = self.raft.pre_vote(request).await.map_err(stopped)?;
        Ok(Response::new(raft_messages::vote_reply(&response)))
    }

    async fn install_snapshot(
        &self,
        request: Request<Streaming<messages::SnapshotPart>>,
    ) -> Result<Response<messages::SnapshotReply>, Status> {
        let caller = Caller::of(&request);
        let (ballot, bytes) = receive_snapshot(request.into_inner()).await?;
        refuse_other_ballot(&caller, ballot.as_ref())?;
        let vote = raft_messages::vote(ballot).map_err(malformed)?;
        // Bytes that the state machine cannot decode would stop the consensus.
        let check =
            move || decode_snapshot(&bytes).map(|image| Snapshot { meta: image.meta(), snapshot: bytes.into() });
        let checked = spawn_blocking(check).await.map_err(stopped)?;
        let snapshot = checked.map_err(|error| Status::invalid_argument(format!("snapshot: {error}")))?;
        let response = self.raft.install_full_snapshot(vote, snapshot).await.map_err(stopped)?;
        Ok(Response::new(messages::SnapshotReply { ballot: Some(raft_messages::ballot(&response.vote)) }))
    }

    async fn transfer_leader(
        &self,
        request: Request<messages::TransferRequest>,
    ) -> Result<Response<messages::TransferReply>, Status> {
        refuse_other_ballot(&Caller::of(&request), request.get_ref().ballot.as_ref())?;
        let request = raft_messages::read_transfer(request.into_inner()).map_err(malformed)?;
        let taken = self.raft.handle_transfer_leader(request).await.map_err(stopped)?;
        let refused = taken.err().map(|error| error.to_string()).unwrap_or_default();
        Ok(Response::new(messages::TransferReply { refused }))
    }
}

async fn receive_snapshot(
    mut parts: Streaming<messages::SnapshotPart>,
) -> Result<(Option<messages::Ballot>, Vec<u8>), Status> {
    use messages::snapshot_part::Part;
    let no_header = || Status::invalid_argument("the snapshot does not begin with its header");
    let first = parts.message().await?.and_then(|part| part.part);
    let Some(Part::Header(header)) = first else { return Err(no_header()) };
    let size = usize::try_from(header.bytes).unwrap_or(usize::MAX);
    if size > SNAPSHOT_LIMIT {
        return Err(Status::invalid_argument(format!(
            "a snapshot of {size} bytes is larger than the {SNAPSHOT_LIMIT} allowed"
        )));
    }
    let mut bytes = Vec::with_capacity(size);
    while let Some(part) = parts.message().await? {
        let Some(Part::Chunk(chunk)) = part.part else { return Err(no_header()) };
        bytes.extend_from_slice(&chunk);
        if bytes.len() > size {
            return Err(Status::invalid_argument(format!("the snapshot is longer than the {size} bytes announced")));
        }
    }
    Ok((header.ballot, bytes))
}
