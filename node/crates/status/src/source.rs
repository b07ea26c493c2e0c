//! Gathers what a status is made of: the replicated state, the leader's view, and what nodes reply about their silent meters.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use api_messages::admin as api;
use api_messages::peer::conditions_client::ConditionsClient;
use api_messages::peer::{ConditionsReply, ConditionsRequest, HeardNode, LeaderViewReply};
use base::clock::cluster_now;
use base::metrics::Metrics;
use cluster::capacity::{LineLoads, MeasuredReadTimes};
use cluster::peers::owner_error;
use cluster::{Applied, Cluster, Leadership};
use futures::future::join_all;
use metering_model::meter::NodeId;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::time::timeout;

use super::silent_meters::{LinesByHost, NodeReply, since};
use super::{ClusterView, area};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(1);
/// How many lines one answer has at most.
const LINES_MAX: u32 = 10_000;
/// How many silent meters one answer lists at most; the others are only counted.
const SILENT_METERS_MAX: u32 = 10_000;
/// The same where people want to see them all: then the node is asked again for the others.
const ALL_SILENT_METERS_MAX: u32 = 100_000;

/// Which silent meters a node lists one by one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SilentMeters {
    /// Where the line is down, it is enough to know how many they are.
    OfLinesThatAreUp,
    All,
    None,
}

/// What is looked at, before the nodes are asked.
#[derive(Debug, Clone, Copy)]
pub struct Subject<'a> {
    pub applied: &'a Applied,
    /// The state has only the lines and meters of somebody's area.
    pub has_area: bool,
    pub leadership: Leadership,
    pub leader_view: Option<&'a LeaderViewReply>,
}

/// Clones share what is counted of the lines.
#[derive(Debug, Clone)]
pub struct StatusSource {
    cluster: Cluster,
    metrics: Metrics,
    /// Both are brought up to date with the state when they are used.
    line_loads: Arc<Mutex<LineLoads>>,
    lines_by_host: Arc<Mutex<LinesByHost>>,
}

impl StatusSource {
    /// `read_times` are those measured on this node's lines.
    pub fn new(cluster: Cluster, metrics: Metrics, read_times: MeasuredReadTimes) -> Self {
        let line_loads = Arc::new(Mutex::new(LineLoads::new((&cluster.settings().get().polling).into(), read_times)));
        Self { cluster, metrics, line_loads, lines_by_host: Arc::default() }
    }

    /// Asks the nodes with silent meters, and lets `look` see everything together.
    pub async fn look<T>(
        &self,
        subject: Subject<'_>,
        listed: SilentMeters,
        look: impl FnOnce(ClusterView<'_>) -> T,
    ) -> T {
        let node_replies = match subject.leader_view {
            Some(leader_view) => self.ask_nodes_with_silent_meters(leader_view, listed).await,
            None => Vec::new(),
        };
        beside_other_tasks(|| self.look_at(subject, node_replies, look))
    }

    fn look_at<T>(
        &self,
        subject: Subject<'_>,
        mut node_replies: Vec<NodeReply>,
        look: impl FnOnce(ClusterView<'_>) -> T,
    ) -> T {
        let Subject { applied, has_area, leadership, leader_view } = subject;
        let (mut applied, mut leader_view, mut own_report) =
            (applied.clone(), leader_view.cloned(), self.metrics.report());
        if has_area {
            area::restrict_report(&mut own_report);
            area::restrict_assignment(Arc::make_mut(&mut applied.state));
            leader_view.iter_mut().for_each(area::restrict_leader_view);
            let restrict = |node| area::restrict_reply(&applied.state, node);
            node_replies = node_replies.into_iter().map(restrict).collect();
        }
        let line_loads = self.line_loads();
        let mut lines_by_host = self.lines_by_host.lock().unwrap_or_else(PoisonError::into_inner);
        lines_by_host.follow(&self.cluster.state().state.registry.lines);
        look(ClusterView {
            applied: &applied,
            has_area,
            leadership,
            leader_view: leader_view.as_ref(),
            node: self.cluster.node(),
            own_report: &own_report,
            now: cluster_now(),
            line_loads: &line_loads,
            node_replies: &node_replies,
            lines_by_host: &lines_by_host,
            config: &self.cluster.settings().get(),
        })
    }

    /// How busy all lines are.
    pub fn line_loads(&self) -> MutexGuard<'_, LineLoads> {
        let mut loads = self.line_loads.lock().unwrap_or_else(PoisonError::into_inner);
        loads.set_shares((&self.cluster.settings().get().polling).into());
        loads.update(&self.cluster.state().state, cluster_now().0);
        loads
    }

    /// The conditions of these lines, of which there is at least one.
    pub async fn ask_conditions(&self, node: NodeId, lines: Vec<u64>) -> Result<ConditionsReply, String> {
        self.ask_node(node, ConditionsRequest { lines, ..REQUEST }).await
    }

    /// The lines of a node that are down or have silent meters.
    pub async fn ask_silent_meters(&self, node: NodeId, listed: SilentMeters) -> Result<ConditionsReply, String> {
        if listed == SilentMeters::OfLinesThatAreUp {
            return self.ask_node(node, REQUEST).await;
        }
        let (mut all, mut after_line) = (ConditionsReply::default(), Some(0));
        while after_line.is_some() {
            let without_meters = listed == SilentMeters::None;
            let request =
                ConditionsRequest { after_line, most_meters: ALL_SILENT_METERS_MAX, without_meters, ..REQUEST };
            let reply = self.ask_node(node, request).await?;
            after_line = reply.lines.last().filter(|_| reply.lines_left > 0).map(|last| last.line);
            all.lines.extend(reply.lines);
        }
        Ok(all)
    }

    async fn ask_node(&self, node: NodeId, request: ConditionsRequest) -> Result<ConditionsReply, String> {
        let peer = self.cluster.peer(node).map_err(|error| error.to_string())?;
        let limit = usize::try_from(self.cluster.settings().get().raft.message_bytes.as_u64()).unwrap_or(usize::MAX);
        let mut client = ConditionsClient::new(peer).max_decoding_message_size(limit);
        match timeout(ANSWER_TIMEOUT, client.tell(request)).await {
            Ok(Ok(reply)) => {
                let mut reply = reply.into_inner();
                since::date_back(&self.cluster.state().state, &mut reply.lines);
                Ok(reply)
            }
            Ok(Err(status)) => Err(owner_error(status, node).message().to_owned()),
            Err(_) => Err(format!("node {node}, which owns the line, did not answer within {ANSWER_TIMEOUT:?}")),
        }
    }

    /// Asks only nodes whose heartbeats count silent meters or lines that are down: where all is well, nobody is asked.
    async fn ask_nodes_with_silent_meters(&self, view: &LeaderViewReply, listed: SilentMeters) -> Vec<NodeReply> {
        let counts = |heard: &HeardNode| heard.report.as_ref().and_then(|report| report.meters).unwrap_or_default();
        let do_others_read = |node: u64| view.nodes.iter().any(|heard| heard.node != node && counts(heard).read > 0);
        let is_asked = |heard: &&HeardNode| {
            let has_lines_down = heard.report.as_ref().is_some_and(|report| report.lines_down > 0);
            heard.health() != api::NodeHealth::Dead && (has_lines_down || counts(heard).silent > 0)
        };
        let ask = |heard: &HeardNode| {
            let (node, counts) = (NodeId(heard.node), counts(heard));
            let reads_nothing = counts.known > 0 && counts.read == 0 && do_others_read(heard.node);
            async move {
                let reply = self.ask_silent_meters(node, listed).await.map_err(|_| counts.silent);
                NodeReply { node, reads_nothing, reply }
            }
        };
        join_all(view.nodes.iter().filter(is_asked).map(ask)).await
    }
}

/// Does what takes a while on a large plant, and lets this thread's other tasks go on meanwhile.
fn beside_other_tasks<T>(work: impl FnOnce() -> T) -> T {
    match Handle::current().runtime_flavor() {
        RuntimeFlavor::MultiThread => tokio::task::block_in_place(work),
        _ => work(),
    }
}

/// For all lines that are down or have silent meters.
const REQUEST: ConditionsRequest = ConditionsRequest {
    lines: Vec::new(),
    most_lines: LINES_MAX,
    most_meters: SILENT_METERS_MAX,
    after_line: None,
    without_meters: false,
};
