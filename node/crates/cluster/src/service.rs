//! The calls of other nodes about the cluster: join it, renew a lease, commit an entry, ask what only the leader knows.
//!
//! All but `Join` and `Hello` work only on the leader.

use std::fmt::Debug;
use std::sync::Arc;

use api_messages::admin::{NodeHealth, NodeReport, NodeRole};
use api_messages::peer as messages;
use api_messages::peer::cluster_server;
use base::clock::{Moment, cluster_clock};
use base::metrics::Metrics;
use message_codes::coded;
use metering_model::meter::NodeId;
use plant_state::planted::Bug;
use plant_state::{Entry, UnixMillis};
use raft_store::codec::{decode_entry, encode_reply};
use roaring::RoaringTreemap;
use security::caller::Caller;
use tonic::{Code, Request, Response, Status};

use super::agreed_time::{ClockReading, ClockRules};
use super::heartbeat_table::NodeSilence;
use super::incarnations::Incarnations;
use super::join_marks::JoinMarks;
use super::leader_calls::status;
use super::{Cluster, join};

/// What the leader's duties know, and other nodes ask for through this service.
pub trait LeaderAnswers: Debug + Send + Sync {
    /// Without the term, the nodes and the time: those are the cluster's own.
    fn view(&self) -> messages::LeaderViewReply;
    /// How the slots of the last two days went, of each set of meters; `None` is all meters. May take long.
    fn count_slots(&self, sets: &[Option<RoaringTreemap>]) -> messages::RecentSlotsReply;
}

#[derive(Debug, Clone)]
pub struct ClusterService {
    leader: Arc<dyn LeaderAnswers>,
    cluster: Cluster,
    metrics: Metrics,
    incarnations: Incarnations,
    join_marks: JoinMarks,
}

impl ClusterService {
    pub fn new(cluster: Cluster, leader: Arc<dyn LeaderAnswers>, metrics: Metrics) -> Self {
        Self { leader, cluster, metrics, incarnations: Incarnations::default(), join_marks: JoinMarks::default() }
    }

    fn refuse_unless_leading(&self) -> Result<(), Status> {
        let leadership = *self.cluster.leadership().borrow();
        if leadership.mine {
            return Ok(());
        }
        let leader = leadership.leader.map_or_else(|| "no node".to_owned(), |node| format!("node {node}"));
        Err(Status::failed_precondition(format!("node {} does not lead, {leader} does", self.cluster.node())))
    }

    fn role(&self, node: NodeId) -> NodeRole {
        let votes = self.cluster.consensus().votes();
        if self.cluster.leadership().borrow().leader == Some(node) {
            NodeRole::Leader
        } else if votes.voters.contains(&node) {
            NodeRole::Voter
        } else if votes.learners.contains(&node) {
            NodeRole::Learner
        } else {
            NodeRole::Joining
        }
    }

    fn clock_rules(&self) -> ClockRules {
        let lease = self.cluster.lease_settings();
        let (applied, term) = (self.cluster.applied(), self.cluster.leadership().borrow().term);
        let applied = applied.borrow();
        ClockRules {
            voters: self.cluster.consensus().votes().voters,
            limit: lease.clock_limit,
            fresh: lease.dead_after,
            // A state from before this leadership may lack the newest meters.
            may_set: applied.term == term && applied.state.registry.meters.is_empty(),
        }
    }

    fn health(&self, silence: &NodeSilence) -> NodeHealth {
        let lease = self.cluster.lease_settings();
        if Bug::StatusSilent.is_planted() {
            NodeHealth::Alive
        } else if silence.span >= lease.dead_after {
            NodeHealth::Dead
        } else if silence.span >= lease.heartbeat * 3 {
            NodeHealth::Suspect
        } else {
            NodeHealth::Alive
        }
    }
}

/// The node that alone may propose `entry`, if there is one.
const fn speaks_for(entry: &Entry) -> Option<NodeId> {
    match entry {
        Entry::SetNodeAddress { node, .. }
        | Entry::ReleaseLines { node, .. }
        | Entry::ReportUnits { node, .. }
        | Entry::StartCommand { node, .. } => Some(*node),
        _ => None,
    }
}

impl cluster_server::Cluster for ClusterService {
    async fn join(&self, request: Request<messages::JoinRequest>) -> Result<Response<messages::JoinReply>, Status> {
        let caller = Caller::of(&request);
        let admitted = join::admit(&self.cluster, &self.join_marks, request.into_inner()).await;
        if let Err(refused) = &admitted
            && !matches!(refused.code(), Code::Unavailable | Code::Aborted | Code::Unknown)
        {
            self.metrics.login_refused();
            self.cluster.refusals().note(&caller, &coded!(act::NodeJoining), &refused.into());
        }
        admitted.map(Response::new)
    }

    async fn heartbeat(
        &self,
        request: Request<messages::HeartbeatRequest>,
    ) -> Result<Response<messages::HeartbeatReply>, Status> {
        let caller = Caller::of(&request);
        let message = request.into_inner();
        let node = NodeId(message.node);
        caller.refuse_other_node(node)?;
        self.refuse_unless_leading()?;
        let Some(address) = self.cluster.address_of(node) else {
            return Err(Status::permission_denied(format!("node {node} is no member of this cluster")));
        };
        let is_elsewhere = !message.address.is_empty() && message.address != address;
        if is_elsewhere || !self.incarnations.admit(&message, self.cluster.lease_settings(), Moment::now()) {
            return Err(Status::unavailable(format!(
                "another process of node {node}, at {address}, may hold its lease"
            )));
        }
        let (wall, cluster) = (UnixMillis(message.wall_clock), UnixMillis(message.cluster_time));
        let ahead_ms = self.cluster.agreed_time().update(ClockReading { node, wall, cluster }, &self.clock_rules());
        let report = NodeReport { clock_offset_ms: ahead_ms.unwrap_or(0), ..message.report.unwrap_or_default() };
        let answer = self.cluster.heartbeats().receive(node, report, Moment::now());
        // A node with a lease names slots, and needs the cluster's time for that.
        let clock = cluster_clock().ok_or_else(|| Status::unavailable("no majority of clocks agrees on a time yet"))?;
        let answer = answer.ok_or_else(|| {
            Status::unavailable("the leader is not sure that it still leads, or gives your lines to other nodes")
        })?;
        if !self.cluster.cold_start().is_over() {
            return Err(Status::unavailable("the leader is comparing the replicated state with the database"));
        }
        Ok(Response::new(messages::HeartbeatReply {
            sequence: message.sequence,
            cluster_time: clock.at(Moment::now()).0,
            applied: answer.applied,
        }))
    }

    async fn hello(&self, request: Request<messages::HelloRequest>) -> Result<Response<messages::HelloReply>, Status> {
        Ok(Response::new(self.cluster.hello_reply(NodeId(request.into_inner().node))))
    }

    async fn propose(
        &self,
        request: Request<messages::ProposeRequest>,
    ) -> Result<Response<messages::ProposeReply>, Status> {
        let caller = Caller::of(&request);
        let entry = decode_entry(&request.into_inner().entry_record);
        let entry = entry.map_err(|error| Status::invalid_argument(error.to_string()))?;
        speaks_for(&entry).map_or(Ok(()), |node| caller.refuse_other_node(node))?;
        let (reply, index) = self.cluster.consensus().propose(entry).await.map_err(status)?;
        let reply_record = encode_reply(&reply).map_err(|error| Status::internal(error.to_string()))?;
        Ok(Response::new(messages::ProposeReply { reply_record, index, codes: super::leader_calls::codes_of(reply) }))
    }

    async fn read_index(
        &self,
        _: Request<messages::ReadIndexRequest>,
    ) -> Result<Response<messages::ReadIndexReply>, Status> {
        let index = self.cluster.consensus().confirm_leadership().await.map_err(status)?;
        Ok(Response::new(messages::ReadIndexReply { index }))
    }

    async fn leader_view(
        &self,
        _: Request<messages::LeaderViewRequest>,
    ) -> Result<Response<messages::LeaderViewReply>, Status> {
        self.refuse_unless_leading()?;
        let members: Vec<NodeId> = self.cluster.applied().borrow().state.membership.members.keys().copied().collect();
        let silences = self.cluster.heartbeats().silences(members.into_iter(), Moment::now());
        let (term, silences) = silences.ok_or_else(|| Status::unavailable("the leader has only just been elected"))?;
        let node = |(node, silence): (NodeId, NodeSilence)| messages::HeardNode {
            node: node.0,
            heard_ms_ago: u64::try_from(silence.span.as_millis()).unwrap_or(u64::MAX),
            health: self.health(&silence).into(),
            role: self.role(node).into(),
            report: silence.report,
        };
        Ok(Response::new(messages::LeaderViewReply {
            term,
            nodes: silences.into_iter().map(node).collect(),
            time: Some(messages::ClusterTime {
                is_known: cluster_clock().is_some(),
                behind_ms: cluster_clock().map_or(0, |clock| clock.behind_ms(Moment::now())),
            }),
            ..self.leader.view()
        }))
    }

    async fn recent_slots(
        &self,
        request: Request<messages::RecentSlotsRequest>,
    ) -> Result<Response<messages::RecentSlotsReply>, Status> {
        self.refuse_unless_leading()?;
        let set = |set: messages::MeterSet| {
            let read = set.meters.map(|bytes| RoaringTreemap::deserialize_from(bytes.as_slice())).transpose();
            read.map_err(|error| Status::invalid_argument(format!("a set of meters: {error}")))
        };
        let sets = request.into_inner().sets.into_iter().map(set).collect::<Result<Vec<_>, Status>>()?;
        let leader = Arc::clone(&self.leader);
        let reply = tokio::task::spawn_blocking(move || leader.count_slots(&sets));
        reply.await.map(Response::new).map_err(|error| Status::internal(error.to_string()))
    }

    async fn transfer(
        &self,
        request: Request<messages::TransferLeadershipRequest>,
    ) -> Result<Response<messages::TransferLeadershipReply>, Status> {
        self.refuse_unless_leading()?;
        let to = request.into_inner().to;
        let to = (to != 0).then_some(NodeId(to));
        let leader = self.cluster.hand_over_leadership(to).await.map_err(status)?;
        Ok(Response::new(messages::TransferLeadershipReply { leader: leader.0 }))
    }
}
