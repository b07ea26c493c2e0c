//! The cluster: its status, and what is done to its nodes: drain, resume, remove, hand leadership over.

use std::sync::Arc;
use std::time::{Duration, Instant};

use api_messages::admin as api;
use api_messages::admin::cluster_server::Cluster;
use api_messages::peer::{HeardNode, LeaderViewReply};
use cluster::{Applied, Leadership};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::{Entry, State};
use status::ClusterView;
use status::silent_meters::ListedMeter;
use status::source::{SilentMeters, Subject};
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::cluster_error;

/// A watcher is told that there is no leader when a leader that seems to be there has not answered for this long: it may be cut off from
/// the others.
const SLOWEST_STATUS: Duration = Duration::from_secs(5);
/// The most answers a second to one watcher of the status.
const STATUS_PER_SECOND_MAX: u32 = 10;
/// How often a watcher gets the status, if it names no number.
const DEFAULT_STATUS_PER_SECOND: u32 = 2;
/// A watcher gets the same status again after this time, and so knows that nothing changed, and that it is still connected.
const SAME_STATUS_AFTER: Duration = Duration::from_secs(2);

impl Cluster for Admin {
    type WatchStatusStream = ClientStream<api::StatusReply>;

    calls! {
        status(api::StatusRequest) -> api::StatusReply = status;
        drain(api::DrainRequest) -> api::DrainReply = drain;
        resume(api::ResumeRequest) -> api::ResumeReply = resume_node;
        remove(api::RemoveRequest) -> api::RemoveReply = remove_node;
        transfer_leader(api::TransferLeaderRequest) -> api::TransferLeaderReply = transfer_leader;
    }

    async fn watch_status(
        &self,
        request: Request<api::WatchStatusRequest>,
    ) -> Result<Response<Self::WatchStatusStream>, Status> {
        let asked = request.into_inner().max_per_second;
        let per_second = if asked == 0 { DEFAULT_STATUS_PER_SECOND } else { asked.min(STATUS_PER_SECOND_MAX) };
        let interval = Duration::from_secs(1) / per_second;
        let admin = self.clone();
        self.watch_stream(move |sender| admin.stream_status(sender, interval)).map(Response::new)
    }
}

impl Admin {
    async fn status(&self, request: api::StatusRequest) -> Result<api::StatusReply, Status> {
        let api::StatusRequest { local, digest } = request;
        if let Some(role) = self.caller.role_without_tenants() {
            // Every command begins with a local status.
            if !local {
                self.caller.check(api_messages::Caller::Viewer)?;
            }
            return Ok(self.status_without_tenants(role));
        }
        let (status, state) = if local { self.local_status().await } else { self.current_status().await? };
        let state_digest = if digest { state_digest(state).await? } else { String::new() };
        let authorities = if local { self.state().access.trusted() } else { String::new() };
        Ok(api::StatusReply { state_digest, authorities, ..status })
    }

    async fn drain(&self, request: api::DrainRequest) -> Result<api::DrainReply, Status> {
        let entry = Entry::SetDraining { node: NodeId(request.node), draining: true };
        self.propose(entry).await.map(|_| api::DrainReply {})
    }

    async fn resume_node(&self, request: api::ResumeRequest) -> Result<api::ResumeReply, Status> {
        let entry = Entry::SetDraining { node: NodeId(request.node), draining: false };
        self.propose(entry).await.map(|_| api::ResumeReply {})
    }

    async fn remove_node(&self, request: api::RemoveRequest) -> Result<api::RemoveReply, Status> {
        let (node, accept_loss) = (NodeId(request.node), request.accept_loss);
        let applied = self.read().await?;
        let leader_view = self.leader_view().await?;
        let leader = self.leadership().leader;
        if let Some(text) = why_not_removable(&applied.state, &leader_view, leader, node) {
            return Err(text.failed_precondition());
        }
        let (records, member) =
            (undelivered(&applied.state, &leader_view, node), applied.state.membership.members.get(&node));
        let may_have_more = may_have_unreported_deliveries(&applied.state, &leader_view, node);
        let Some(member) = member.filter(|_| records > 0 || may_have_more) else {
            return self.propose(Entry::RemoveNode { node }).await.map(|_| api::RemoveReply {});
        };
        let named = format!("{node} ({})", member.name);
        let (refusal, act) = if may_have_more {
            let refusal = coded!(error::NodeSpoolUnknown { node, name: member.name });
            (refusal, coded!(act::SpoolGivenUp { node: named, records }))
        } else {
            let refusal = coded!(error::NodeHasRecords { node, name: member.name, records });
            (refusal, coded!(act::RecordsGivenUp { node: named, records }))
        };
        if !accept_loss {
            return Err(refusal.failed_precondition());
        }
        let (act, entry) = (self.act(act), Box::new(Entry::RemoveNode { node }));
        self.propose(Entry::Recorded { at: base::clock::cluster_now(), act, entry }).await.map(|_| api::RemoveReply {})
    }

    async fn transfer_leader(&self, request: api::TransferLeaderRequest) -> Result<api::TransferLeaderReply, Status> {
        let to = Some(request.to).filter(|to| *to > 0).map(NodeId);
        let leader = self.cluster.ask_to_transfer_leadership(to).await.map_err(cluster_error)?;
        self.record(coded!(act::LeadershipMoved), Some(coded!(result::NodeLeads { node: leader }))).await?;
        Ok(api::TransferLeaderReply { leader: leader.0 })
    }

    pub(super) fn leadership(&self) -> Leadership {
        *self.cluster.leadership().borrow()
    }

    async fn leader_view(&self) -> Result<LeaderViewReply, Status> {
        self.cluster.leader_view().await.map_err(cluster_error)
    }

    async fn status_from(
        &self,
        applied: &Applied,
        leadership: Leadership,
        leader_view: Option<&LeaderViewReply>,
    ) -> api::StatusReply {
        self.look_at_cluster(applied, leadership, leader_view, SilentMeters::OfLinesThatAreUp, status::build).await
    }

    /// The silent meters that the caller may see, by line, then by name.
    pub(super) async fn all_silent_meters(&self) -> Result<Arc<Vec<ListedMeter>>, Status> {
        let list = async {
            let (applied, leader_view) = (self.read().await?, self.leader_view().await?);
            let look = |view: ClusterView<'_>| status::silent_meters(&view);
            Ok(self.look_at_cluster(&applied, self.leadership(), Some(&leader_view), SilentMeters::All, look).await)
        };
        self.silent_meters.get(self.area_text(), |_| true, list).await
    }

    pub(super) fn area_text(&self) -> String {
        self.area().map(ToString::to_string).unwrap_or_default()
    }

    async fn look_at_cluster<T>(
        &self,
        applied: &Applied,
        leadership: Leadership,
        leader_view: Option<&LeaderViewReply>,
        listed: SilentMeters,
        look: impl FnOnce(ClusterView<'_>) -> T,
    ) -> T {
        let has_area = self.area().is_some();
        self.status.look(Subject { applied, has_area, leadership, leader_view }, listed, look).await
    }

    /// With all changes that were answered before.
    async fn current_status(&self) -> Result<(api::StatusReply, Arc<State>), Status> {
        let applied = self.read().await?;
        let status = self.status_since(applied.index).await?;
        Ok((status, applied.state))
    }

    /// One that has applied the log up to `index` at least.
    async fn status_since(&self, index: u64) -> Result<api::StatusReply, Status> {
        let make = async {
            let (applied, leader_view) = (self.read().await?, self.leader_view().await?);
            Ok(self.status_from(&applied, self.leadership(), Some(&leader_view)).await)
        };
        let status = self.statuses.get(self.area_text(), |status| status.applied_index >= index, make).await;
        status.map(|status| (*status).clone())
    }

    /// From this node's memory alone.
    async fn local_status(&self) -> (api::StatusReply, Arc<State>) {
        let applied = self.visible(self.cluster.state());
        let leader = self.cluster.present_leader();
        let leadership = Leadership { leader, mine: self.leadership().mine && leader.is_some(), ..self.leadership() };
        let leader_view = if leadership.mine { self.leader_view().await.ok() } else { None };
        (self.status_from(&applied, leadership, leader_view.as_ref()).await, applied.state)
    }

    /// What this node knows while there is no leader.
    async fn status_without_leader(&self) -> api::StatusReply {
        let applied = self.visible(self.cluster.state());
        let leadership = Leadership { leader: None, mine: false, ..self.leadership() };
        self.status_from(&applied, leadership, None).await
    }

    /// Waits until no answer of a leader is to be expected any more. A leader that is there may take long, with a large plant or on a
    /// busy machine.
    async fn leader_is_missed(&self) {
        let settings = &self.config.raft;
        let began = Instant::now();
        // As long as two elections take.
        tokio::time::sleep(settings.election_max * 2).await;
        while self.cluster.present_leader().is_some() && began.elapsed() < SLOWEST_STATUS {
            tokio::time::sleep(settings.election_min).await;
        }
    }

    /// Sends the status whenever it changed, and now and then when it did not; also while there is no leader.
    async fn stream_status(
        self,
        sender: Arc<StreamSender<api::StatusReply>>,
        interval: Duration,
    ) -> Result<(), Status> {
        let (mut last, mut sent) = (None, Instant::now());
        loop {
            let status = tokio::select! {
                biased;
                status = self.status_since(0) => status.ok(),
                () = self.leader_is_missed() => None,
            };
            let status = match status {
                Some(status) => status,
                None => self.status_without_leader().await,
            };
            let comparable = Some(without_passing_time(status.clone()));
            if comparable != last || sent.elapsed() >= SAME_STATUS_AFTER {
                (last, sent) = (comparable, Instant::now());
                if sender.send(status).await.is_err() {
                    return Ok(());
                }
            }
            tokio::time::sleep(interval).await;
        }
    }
}

/// Without the fields that change all the time, so that two statuses can be compared.
fn without_passing_time(mut status: api::StatusReply) -> api::StatusReply {
    status.at = 0;
    for node in &mut status.nodes {
        node.heard_ms_ago = None;
        if let Some(report) = &mut node.report {
            report.resident_bytes = 0;
        }
    }
    status
}

/// Why `node` cannot be removed now: only nodes that are dead or drained can, and never the leader.
fn why_not_removable(
    state: &State,
    leader_view: &LeaderViewReply,
    leader: Option<NodeId>,
    node: NodeId,
) -> Option<Message> {
    let member = state.membership.members.get(&node)?;
    if leader == Some(node) {
        return Some(coded!(error::NodeIsLeader { node, name: member.name }));
    }
    let health = leader_view.nodes.iter().find(|heard| heard.node == node.0).map(HeardNode::health);
    let is_alive = matches!(health, Some(api::NodeHealth::Alive | api::NodeHealth::Suspect));
    (is_alive && !member.draining).then(|| coded!(error::NodeIsAlive { node, name: member.name }))
}

/// By the node's last report, or else by what an earlier leader has noted.
fn undelivered(state: &State, leader_view: &LeaderViewReply, node: NodeId) -> u64 {
    let report = leader_view.nodes.iter().find(|heard| heard.node == node.0).and_then(|heard| heard.report.as_ref());
    let noted = || state.inventory.undelivered.get(&node).map_or(0, |noted| noted.records);
    report.map_or_else(noted, |report| report.spool_records)
}

/// A node takes deliveries by HTTP without a lease, and stops taking them before it reports that it stops.
fn may_have_unreported_deliveries(state: &State, leader_view: &LeaderViewReply, node: NodeId) -> bool {
    let has_reported_all = |heard: &HeardNode| {
        heard.report.as_ref().is_some_and(|report| report.stopping || heard.health() == api::NodeHealth::Alive)
    };
    !state.radio.tokens.is_empty() && !leader_view.nodes.iter().any(|it| it.node == node.0 && has_reported_all(it))
}

/// In hexadecimal. The state is encoded for it, which would hold up other calls for too long.
async fn state_digest(state: Arc<State>) -> Result<String, Status> {
    let digest = tokio::task::spawn_blocking(move || raft_store::codec::digest(&state)).await;
    let digest = digest.map_err(|error| Status::internal(error.to_string()))?;
    digest.map(|digest| digest.to_string()).map_err(|error| Status::internal(error.to_string()))
}

#[cfg(test)]
mod tests {
    use status::testing;
    use status::testing::{heard, leader_view, status_of};

    use super::*;

    #[test]
    fn a_node_that_is_alive_is_drained_before_it_is_removed() {
        let mut state = testing::cluster_of_three();
        let why_not = |state: &State| why_not_removable(state, &leader_view(), Some(NodeId(1)), NodeId(3));
        assert!(why_not(&state).is_some_and(|text| text.contains("hearth node drain 3")));
        testing::applied(&mut state, vec![Entry::SetDraining { node: NodeId(3), draining: true }]);
        assert_eq!(why_not(&state), None);
    }

    #[test]
    fn a_dead_node_may_be_removed_and_the_leader_never() {
        let state = testing::cluster_of_three();
        let mut leader_view = leader_view();
        *leader_view.nodes.get_mut(2).expect("three nodes") = heard(3, api::NodeRole::Voter, api::NodeHealth::Dead);
        assert_eq!(why_not_removable(&state, &leader_view, Some(NodeId(1)), NodeId(3)), None);
        let why_not = why_not_removable(&state, &leader_view, Some(NodeId(3)), NodeId(3));
        assert!(why_not.is_some_and(|text| text.contains("transfer-leader")));
    }

    #[test]
    fn passing_time_alone_does_not_change_the_status() {
        let first = status_of(testing::cluster_of_three(), Some(&leader_view()), Some(1));
        let mut later = first.clone();
        later.at += 500;
        later.nodes.iter_mut().for_each(|node| node.heard_ms_ago = Some(400));
        assert_eq!(without_passing_time(first.clone()), without_passing_time(later.clone()));
        later.meters += 1;
        assert_ne!(without_passing_time(first), without_passing_time(later));
    }
}
