//! Pulls the records of every node's spool, hands them to the write loop, and tells the spool what the database has.
//!
//! ```text
//!   SpoolPullers    one puller for each member of the cluster
//!
//!   SpoolPuller     reserve room --> pull --> write loop --> committed --> acknowledge --+
//!                     ^                                                                  |
//!                     +--- next pull, also before the last one is committed -------------+
//! ```
//!
//! When a call fails the puller waits, longer each time, and tries again from the same cursor.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use api_messages::peer::spool_client::SpoolClient;
use api_messages::peer::{AcknowledgeRequest, NumberedRecord, PullReply, PullRequest, SpoolRecord};
use base::backoff::Backoff;
use base::config::Config;
use bytes::Bytes;
use cluster::Applied;
use cluster::peers::Peer;
use imbl::OrdMap;
use metering_model::meter::NodeId;
use plant_state::membership::Member;
use prost::Message as _;
use reading_store::UnreadableRecord;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_util::sync::CancellationToken;
use tonic::{Code, Request, Status};

use super::batch_queue::{BatchPermit, BatchSender, BatchSenders};
use super::replay::{Generations, SpoolReplay};
use super::spool_cursors::{ChunkPosition, CursorLimits, Pull, PullAnswer, PullKind, SpoolCursors, WriteLoopGone};

/// How long a call to a node's spool may take, beyond the time it was asked to wait.
const PULL_TIMEOUT: Duration = Duration::from_secs(10);
/// The time limit of a call that rewinds a spool. A rewind reads the records that it passes; one that takes longer goes on with the next
/// call.
const REWIND_TIMEOUT: Duration = Duration::from_secs(30);

/// How many records wait in each spool, as the pullers last heard; clones share it.
#[derive(Debug, Clone, Default)]
pub(super) struct WaitingRecords {
    by_node: Arc<Mutex<BTreeMap<NodeId, u64>>>,
}

impl WaitingRecords {
    fn with<T>(&self, act: impl FnOnce(&mut BTreeMap<NodeId, u64>) -> T) -> T {
        act(&mut self.by_node.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn total(&self) -> u64 {
        self.with(|by_node| by_node.values().sum())
    }

    fn nodes(&self) -> usize {
        self.with(|by_node| by_node.len())
    }
}

/// Starts and stops pullers as members come, go and change their address.
pub(super) struct SpoolPullers {
    config: Arc<Config>,
    batches: BatchSenders,
    waiting: WaitingRecords,
    /// The address that each running puller calls.
    running: BTreeMap<NodeId, (String, CancellationToken)>,
    tasks: JoinSet<()>,
    generations: Option<Generations>,
    pull_now: Option<watch::Receiver<()>>,
}

impl SpoolPullers {
    pub(super) fn new(config: Arc<Config>, batches: BatchSenders, waiting: WaitingRecords) -> Self {
        Self {
            config,
            batches,
            waiting,
            running: BTreeMap::new(),
            tasks: JoinSet::new(),
            generations: None,
            pull_now: None,
        }
    }

    pub(super) fn with_generations(self, generations: Generations) -> Self {
        Self { generations: Some(generations), ..self }
    }

    /// Lets each change of `pull_now` end the pause between two pulls.
    pub(super) fn with_pull_now(self, pull_now: watch::Receiver<()>) -> Self {
        Self { pull_now: Some(pull_now), ..self }
    }

    /// Runs until `stop`; `connect` makes the channel to a node.
    pub(super) async fn run(
        mut self,
        mut applied: watch::Receiver<Applied>,
        connect: impl Fn(NodeId) -> Result<Peer, String>,
        stop: CancellationToken,
    ) {
        let mut pulled: Option<OrdMap<NodeId, Member>> = None;
        loop {
            let members = applied.borrow_and_update().state.membership.members.clone();
            if !pulled.as_ref().is_some_and(|pulled| pulled.ptr_eq(&members)) {
                pulled = self.follow(&members, &connect).then_some(members);
            }
            tokio::select! {
                () = stop.cancelled() => break,
                changed = applied.changed() => if changed.is_err() { break },
                () = sleep(self.config.mysql.retry_max), if pulled.is_none() => {}
                Some(_) = self.tasks.join_next() => {}
            }
        }
        self.running.values().for_each(|(_, running)| running.cancel());
        while self.tasks.join_next().await.is_some() {}
    }

    /// Starts and stops pullers to match `members`. Returns whether every member has a puller now.
    fn follow(&mut self, members: &OrdMap<NodeId, Member>, connect: &impl Fn(NodeId) -> Result<Peer, String>) -> bool {
        let waiting = &self.waiting;
        self.running.retain(|node, (address, running)| {
            let stays = members.get(node).is_some_and(|member| member.address == *address);
            if !stays {
                running.cancel();
                waiting.with(|by_node| by_node.remove(node));
            }
            stays
        });
        let mut is_complete = true;
        for (node, member) in members {
            if self.running.contains_key(node) {
                continue;
            }
            match connect(*node) {
                Ok(peer) => self.start(*node, member.address.clone(), peer),
                Err(error) => {
                    tracing::warn!(%node, %error, "spool cannot be pulled");
                    is_complete = false;
                }
            }
        }
        is_complete
    }

    fn start(&mut self, node: NodeId, address: String, peer: Peer) {
        let running = CancellationToken::new();
        let puller =
            SpoolPuller::new(node, peer, Arc::clone(&self.config), self.batches.for_node(), self.waiting.clone());
        let puller = SpoolPuller { pull_now: self.pull_now.clone(), ..puller };
        let until = running.clone();
        let pulling = puller.run(self.generations.clone());
        self.tasks.spawn(async move { until.run_until_cancelled(pulling).await.unwrap_or_default() });
        self.running.insert(node, (address, running));
    }
}

pub(super) struct SpoolPuller {
    node: NodeId,
    client: SpoolClient<Peer>,
    config: Arc<Config>,
    batches: BatchSender,
    waiting: WaitingRecords,
    cursors: SpoolCursors,
    replay: Option<SpoolReplay>,
    pull_now: Option<watch::Receiver<()>>,
}

enum PullError {
    CallFailed(Status),
    WriteLoopGone,
}

impl From<Status> for PullError {
    fn from(status: Status) -> Self {
        Self::CallFailed(status)
    }
}

impl From<WriteLoopGone> for PullError {
    fn from(WriteLoopGone: WriteLoopGone) -> Self {
        Self::WriteLoopGone
    }
}

impl SpoolPuller {
    pub(super) fn new(
        node: NodeId,
        peer: Peer,
        config: Arc<Config>,
        batches: BatchSender,
        waiting: WaitingRecords,
    ) -> Self {
        let message_bytes = usize::try_from(config.raft.message_bytes.as_u64()).unwrap_or(usize::MAX);
        let client = SpoolClient::new(peer).max_decoding_message_size(message_bytes);
        let cursors = SpoolCursors::new(CursorLimits::new(&config));
        Self { node, client, config, batches, waiting, cursors, replay: None, pull_now: None }
    }

    /// Pulls until the write loop is gone, and starts over with each generation.
    pub(super) async fn run(mut self, generations: Option<Generations>) {
        let Some(mut generations) = generations else { return self.pull_on().await };
        loop {
            self.replay =
                generations.borrow_and_update().clone().map(|generation| SpoolReplay::new(self.node, generation));
            self.cursors = SpoolCursors::new(CursorLimits::new(&self.config));
            tokio::select! {
                biased;
                changed = generations.changed() => if changed.is_err() { return },
                // The write loop drops the batches of a generation only after it has begun the next one.
                () = self.pull_on() => if generations.changed().await.is_err() { return },
            }
        }
    }

    async fn pull_on(&mut self) {
        let mut backoff = Backoff::new(self.config.mysql.retry_min, self.config.mysql.retry_max);
        let mut is_failing = false;
        loop {
            match self.step().await {
                Ok(()) if is_failing => {
                    tracing::info!(node = %self.node, "spool answers again");
                    is_failing = false;
                    backoff.reset();
                }
                Ok(()) => {}
                Err(PullError::WriteLoopGone) => return,
                Err(PullError::CallFailed(status)) => {
                    if !is_failing {
                        tracing::warn!(node = %self.node, error = %status.message(), "spool cannot be pulled");
                    }
                    is_failing = true;
                    sleep(backoff.next_pause()).await;
                }
            }
        }
    }

    async fn step(&mut self) -> Result<(), PullError> {
        if let Some((spool, upto)) = self.cursors.deletable()? {
            self.acknowledge(spool, upto).await?;
        }
        if let Some(replay) = &mut self.replay {
            if let Some(request) = replay.rewind_request() {
                replay.rewound(within(REWIND_TIMEOUT, self.client.rewind(request)).await?).await?;
            }
            replay.finish().await?;
        }
        let now = Instant::now();
        let Some(next) = self.cursors.next_pull(now) else { return self.wait(None).await };
        // Where a backlog has no room, fresh records may have some.
        for pull in [Some(next), self.cursors.fresh_pull(now)].into_iter().flatten() {
            let Some(permit) = self.batches.try_reserve(pull.kind)? else { continue };
            let is_empty = self.pull(pull, permit).await? == 0;
            // Without this a backlog whose chunk is still being sorted would be asked for without a pause.
            let may_spin = is_empty && pull.kind == PullKind::InOrder && !self.cursors.is_idle();
            return if may_spin { self.wait(None).await } else { Ok(()) };
        }
        self.wait(Some(next.kind)).await
    }

    /// Pulls records, and hands them to the write loop. Returns how many came.
    async fn pull(&mut self, pull: Pull, permit: BatchPermit) -> Result<usize, PullError> {
        let wait = if self.cursors.is_idle() { self.config.mysql.pull_wait } else { Duration::ZERO };
        let reply = self.call(pull, wait).await.inspect_err(|_| self.cursors.failed(pull))?;
        let (records, unreadable) = self.decode(&reply).inspect_err(|_| self.cursors.failed(pull))?;
        let count = reply.records.len();
        let has_all = pull.chunk.is_none() && reply.records.last().is_some_and(|record| record.sequence == reply.last);
        let chunk = ChunkPosition { upto: reply.sorted_upto, given: reply.sorted_last };
        let answer = PullAnswer {
            spool: reply.spool,
            records: count,
            upto: reply.records.last().map_or(0, |record| record.sequence),
            last: reply.last,
            commit: (count > 0).then(|| permit.send(records, unreadable)),
            chunk: (chunk.upto > 0).then_some((chunk, reply.sorted_left)),
        };
        self.cursors.answered(pull, answer, Instant::now());
        if has_all && pull.kind == PullKind::InOrder {
            self.pause().await;
        }
        Ok(count)
    }

    /// Lets records gather in an emptied spool, unless a flush waits for them.
    async fn pause(&mut self) {
        let pause = pause_after_pull(self.config.mysql.pull_pause, self.waiting.nodes());
        let flush = async { self.pull_now.as_mut()?.changed().await.ok() };
        tokio::select! {
            () = sleep(pause) => {}
            Some(()) = flush => {}
        }
    }

    /// Decodes the records of `reply`, and returns them apart from the unreadable ones. Those go to the table `rejected`: they would hold
    /// up everything behind them. Fails if a record is not what its node sent, so that all of them are sent again.
    fn decode(&self, reply: &PullReply) -> Result<(Vec<SpoolRecord>, Vec<UnreadableRecord>), Status> {
        let PullReply { spool, records, damaged, .. } = reply;
        let (mut decoded, mut unreadable) = (Vec::with_capacity(records.len()), Vec::new());
        for NumberedRecord { sequence, record, .. } in damaged {
            let why = format!("record {sequence} of spool {spool} was damaged on the disk of its node");
            unreadable.push(self.unreadable(record, why));
        }
        for NumberedRecord { sequence, record, checksum } in records {
            if checksum.is_some_and(|sent| sent != spool::checksum(*sequence, record)) {
                let text = format!("record {sequence} of spool {spool} is not as its node sent it");
                return Err(Status::data_loss(text));
            }
            // The replacement of a damaged record whose slot is unknown.
            if record.is_empty() {
                continue;
            }
            match SpoolRecord::decode(record.clone()) {
                Ok(record) => decoded.push(record),
                Err(error) => {
                    let why = format!("record {sequence} of spool {spool} cannot be read: {error}");
                    unreadable.push(self.unreadable(record, why));
                }
            }
        }
        Ok((decoded, unreadable))
    }

    fn unreadable(&self, bytes: &Bytes, why: String) -> UnreadableRecord {
        tracing::error!(node = %self.node, %why, "a record goes to the table rejected");
        UnreadableRecord { node: self.node.0, bytes: bytes.clone(), why }
    }

    async fn call(&mut self, pull: Pull, wait: Duration) -> Result<PullReply, Status> {
        let request = PullRequest {
            spool: pull.spool,
            after: pull.after,
            max_records: pull.records,
            max_bytes: u32::try_from(self.config.spool.pull_bytes.as_u64()).unwrap_or(u32::MAX),
            wait_ms: u32::try_from(wait.as_millis()).unwrap_or(u32::MAX),
            sorted_upto: pull.chunk.map_or(0, |chunk| chunk.upto),
            behind: pull.chunk.and_then(|chunk| chunk.given),
        };
        let reply = within(wait + PULL_TIMEOUT, self.client.pull(Request::new(request))).await?;
        self.waiting.with(|by_node| by_node.insert(self.node, reply.backlog_records));
        Ok(reply)
    }

    async fn acknowledge(&mut self, spool: u64, upto: u64) -> Result<(), PullError> {
        let request = match &self.replay {
            Some(replay) => replay.stored(spool, upto),
            None => AcknowledgeRequest { spool, upto, ..AcknowledgeRequest::default() },
        };
        match within(PULL_TIMEOUT, self.client.acknowledge(Request::new(request))).await {
            Ok(_) => {}
            // The node has another spool now: there is nothing left to delete.
            Err(status) if status.code() == Code::FailedPrecondition => {}
            Err(status) => return Err(status.into()),
        }
        self.cursors.deleted(spool, upto);
        Ok(())
    }

    /// Waits until the oldest pull is committed, fresh records are due and have room, or there is room for a pull of the kind
    /// that is `wanted`. While nothing of that happens the database is away: then at least the number of waiting records
    /// is kept up to date.
    async fn wait(&mut self, wanted: Option<PullKind>) -> Result<(), PullError> {
        let fresh_at = self.cursors.fresh_pull_at().filter(|_| wanted != Some(PullKind::Ahead));
        let batches = &self.batches;
        let fresh = async {
            let Some(at) = fresh_at else { return std::future::pending().await };
            sleep_until(at).await;
            batches.wait_for_room(PullKind::Ahead).await;
        };
        let room = async {
            let Some(wanted) = wanted else { return std::future::pending().await };
            batches.wait_for_room(wanted).await;
        };
        tokio::select! {
            committed = self.cursors.oldest_committed() => return Ok(committed?),
            () = room => return Ok(()),
            () = fresh => return Ok(()),
            () = sleep(self.config.mysql.retry_max) => {}
        }
        self.call(Pull { records: 0, ..self.cursors.plain_pull() }, Duration::ZERO).await?;
        Ok(())
    }
}

/// Returns the pause after a pull: `pause` for every ten nodes, at least once and up to four times. The leader's work then stays the same
/// from ten nodes to forty.
fn pause_after_pull(pause: Duration, nodes: usize) -> Duration {
    pause * nodes.clamp(10, 40) as u32 / 10
}

async fn within<T>(
    limit: Duration,
    call: impl Future<Output = Result<tonic::Response<T>, Status>>,
) -> Result<T, Status> {
    let late = |_| Status::deadline_exceeded(format!("no answer within {limit:?}"));
    timeout(limit, call).await.map_err(late)?.map(tonic::Response::into_inner)
}
