//! The node's side of the lease: it sends heartbeats to the leader, and each answer renews the lease.
//!
//! [`super::lease`] says what the lease is for. A heartbeat also carries the node's report and its clocks, and tells
//! the leader that the node is about to stop ([`ShutdownNotice`]).

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::NodeReport;
use api_messages::peer::cluster_client::ClusterClient;
use api_messages::peer::{HeartbeatReply, HeartbeatRequest};
use base::clock::{Moment, SteeredClock, cluster_clock, set_cluster_clock, wall_now};
use base::config::Config;
use base::metrics::Metrics;
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use raft_store::runtime::{Ticker, sleep, timeout};
use security::tls::certificate;
use security::tls::credentials::Credentials;
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;
use tonic::{Code, Status};

use super::Cluster;

/// After a heartbeat that was not answered.
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// A machine's time synchronisation sets the wall clock within this long after the start. Until then the clock is not
/// reported.
const CLOCK_SETTLES: Duration = Duration::from_secs(60);

/// A node that knows no leader for this long asks the other nodes whether it was removed.
const LEADERLESS_LIMIT: Duration = Duration::from_secs(3);

/// Why no more heartbeats are sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeartbeatEnd {
    Stopped,
    /// This node was removed from the cluster.
    Removed,
}

#[derive(Debug, thiserror::Error)]
enum HeartbeatError {
    #[error("this node was removed from the cluster")]
    Removed,
    #[error("{0}")]
    NotAnswered(String),
}

impl From<String> for HeartbeatError {
    fn from(reason: String) -> Self {
        Self::NotAnswered(reason)
    }
}

impl From<Status> for HeartbeatError {
    fn from(status: Status) -> Self {
        if status.code() == Code::NotFound { Self::Removed } else { Self::NotAnswered(status.to_string()) }
    }
}

/// Carries a heartbeat to a node, and its answer back.
pub trait HeartbeatTransport: Send + Sync {
    fn call(
        &self,
        to: NodeId,
        request: HeartbeatRequest,
    ) -> impl Future<Output = Result<HeartbeatReply, Status>> + Send;
}

/// Over gRPC.
impl HeartbeatTransport for Cluster {
    async fn call(&self, to: NodeId, request: HeartbeatRequest) -> Result<HeartbeatReply, Status> {
        let peer = self.peer(to).map_err(|error| Status::unavailable(error.to_string()))?;
        Ok(ClusterClient::new(peer).heartbeat(request).await?.into_inner())
    }
}

#[derive(Debug)]
pub struct HeartbeatSender<T> {
    cluster: Cluster,
    transport: T,
    config: Arc<Config>,
    metrics: Metrics,
    credentials: Credentials,
    /// Differs from start to start of this node.
    sequence: u64,
    started_at: u64,
    /// When a leader was known last, or other nodes were asked.
    leader_known: Moment,
}

impl<T: HeartbeatTransport> HeartbeatSender<T> {
    pub fn new(
        cluster: Cluster,
        transport: T,
        config: Arc<Config>,
        metrics: Metrics,
        credentials: Credentials,
    ) -> Self {
        let (started_at, leader_known) = (wall_now().0, Moment::now());
        Self { cluster, transport, config, metrics, credentials, sequence: 0, started_at, leader_known }
    }

    /// Sends heartbeats until `stop`: at every tick, and at once to a new leader and when the node is about to stop.
    pub async fn run(mut self, stop: CancellationToken) -> HeartbeatEnd {
        let mut leadership = self.cluster.leadership();
        let (notice, mut notice_sent) = (self.cluster.shutdown_notice(), false);
        let mut ticks = Ticker::every(self.config.lease.heartbeat);
        let mut is_answered = true;
        loop {
            tokio::select! {
                biased;
                () = stop.cancelled() => return HeartbeatEnd::Stopped,
                () = ticks.tick() => {}
                () = sleep(RETRY_PAUSE), if !is_answered => {}
                changed = leadership.changed() => if changed.is_err() { return HeartbeatEnd::Stopped },
                () = notice.requested(), if !notice_sent => notice_sent = true,
            }
            let answered = self.send_heartbeat().await;
            is_answered = answered.is_ok();
            match answered {
                Ok(()) => {}
                Err(HeartbeatError::Removed) => return HeartbeatEnd::Removed,
                Err(HeartbeatError::NotAnswered(reason)) => tracing::debug!(%reason, "heartbeat not answered"),
            }
        }
    }

    async fn send_heartbeat(&mut self) -> Result<(), HeartbeatError> {
        let leader = self.cluster.leadership().borrow().leader;
        let Some(leader) = leader else { return self.ask_whether_removed().await };
        self.leader_known = Moment::now();
        let request = self.request();
        let says_stopping = request.report.as_ref().is_some_and(|report| report.stopping);
        let lease = &self.config.lease;
        let sent = Moment::now();
        let answer = timeout(lease.heartbeat_timeout, self.transport.call(leader, request)).await;
        let reply =
            answer.map_err(|_| format!("node {leader} did not answer within {:?}", lease.heartbeat_timeout))??;
        let now = Moment::now();
        if reply.sequence != self.sequence {
            return Err(format!("node {leader} answered another heartbeat").into());
        }
        if leader != self.cluster.node() {
            self.cluster.cold_start().skip();
            follow_cluster_time(UnixMillis(reply.cluster_time), now.since(sent), now);
        }
        // Without these entries the node may believe that it still owns lines that others got while it was away.
        let applied = timeout(lease.heartbeat_timeout, self.cluster.applied_at(reply.applied)).await;
        applied
            .map_err(|_| format!("the log is not applied up to {} yet", reply.applied))?
            .map_err(|error| error.to_string())?;
        self.cluster.lease().renew(sent, lease.length);
        if says_stopping {
            self.cluster.shutdown_notice().received();
        }
        Ok(())
    }

    /// Nobody tells a removed node who leads. Each of the others knows that it was removed, and refuses its heartbeat for that; for
    /// another reason otherwise, because it does not lead.
    async fn ask_whether_removed(&mut self) -> Result<(), HeartbeatError> {
        let unknown = HeartbeatError::NotAnswered("no leader is known".to_owned());
        if Moment::now().since(self.leader_known) < LEADERLESS_LIMIT {
            return Err(unknown);
        }
        self.leader_known = Moment::now();
        let members: Vec<_> = self.cluster.state().state.membership.members.keys().copied().collect();
        let own = self.cluster.node();
        for node in members.into_iter().filter(|node| *node != own) {
            let request = self.request();
            let limit = self.config.lease.heartbeat_timeout;
            let answer = timeout(limit, self.transport.call(node, request)).await;
            if let Ok(Err(status)) = answer
                && status.code() == Code::NotFound
            {
                return Err(HeartbeatError::Removed);
            }
        }
        Err(unknown)
    }

    fn request(&mut self) -> HeartbeatRequest {
        self.sequence += 1;
        let stopping = self.cluster.shutdown_notice().is_requested();
        let credentials = self.credentials.present();
        let report = NodeReport {
            started_at: self.started_at,
            stopping,
            certificate_ends_at: credentials.certificate.ends_at.0,
            certificate_hosts: credentials.certificate.hosts.clone(),
            certificate_signed_by: certificate::hex(&credentials.signed_by),
            feature_level: self.config.feature_level().0,
            ..self.metrics.report()
        };
        HeartbeatRequest {
            node: self.cluster.node().0,
            sequence: self.sequence,
            wall_clock: if Moment::now() < Moment::default() + CLOCK_SETTLES { 0 } else { wall_now().0 },
            cluster_time: cluster_clock().map_or(0, |clock| clock.at(Moment::now()).0),
            report: Some(report),
            address: self.config.advertise(),
            incarnation: self.cluster.incarnation,
        }
    }
}

/// Adjusts this node's copy of the cluster's time to what the leader said, in an answer that took `round_trip`.
fn follow_cluster_time(time: UnixMillis, round_trip: Duration, now: Moment) {
    let first = || SteeredClock::showing(time.plus(u64::try_from(round_trip.as_millis() / 2).unwrap_or(0)), now);
    set_cluster_clock(cluster_clock().map_or_else(first, |clock| clock.corrected(time, round_trip, now)));
}

/// Tells the leader that this node is about to stop, so that the leader gives it no lines any more; clones share it.
///
/// ```text
///   send() --> the next heartbeat goes out at once and says so --> the leader answers --> send() returns
/// ```
#[derive(Debug, Clone)]
pub struct ShutdownNotice {
    stage: watch::Sender<NoticeStage>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum NoticeStage {
    Running,
    Requested,
    Received,
}

impl Default for ShutdownNotice {
    fn default() -> Self {
        Self { stage: watch::channel(NoticeStage::Running).0 }
    }
}

impl ShutdownNotice {
    /// Ends when a leader has received the notice.
    pub async fn send(&self) {
        self.advance(NoticeStage::Requested);
        // Waiting cannot fail: the channel's sender is `self`.
        let _ = self.stage.subscribe().wait_for(|stage| *stage == NoticeStage::Received).await;
    }

    pub fn is_requested(&self) -> bool {
        *self.stage.borrow() >= NoticeStage::Requested
    }

    /// Ends while a notice waits to be sent.
    async fn requested(&self) {
        let _ = self.stage.subscribe().wait_for(|stage| *stage == NoticeStage::Requested).await;
    }

    /// A leader answered a heartbeat that carried the notice.
    fn received(&self) {
        self.advance(NoticeStage::Received);
    }

    fn advance(&self, stage: NoticeStage) {
        self.stage.send_if_modified(|now| {
            let is_later = stage > *now;
            *now = stage.max(*now);
            is_later
        });
    }
}
