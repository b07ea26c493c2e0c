//! Keeps this node in touch with the others when addresses change, and finds out when it must not run.
//!
//! ```text
//!   Hello to the other members      refused: this node was removed, or left out by a recovery or restore
//!   Hello to its own address        another process answers: this node is a clone
//!   no lease: probe node.peers      which member listens there now?
//!   registered elsewhere            announce the present address
//! ```

use std::time::Duration;

use api_messages::peer::cluster_client::ClusterClient;
use api_messages::peer::{HelloReply, HelloRequest};
use base::clock::Moment;
use futures::future::join_all;
use metering_model::meter::NodeId;
use plant_state::Entry;
use security::tls::connector::probe;
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

use super::peers::Peer;
use super::{Cluster, FencingReason};

const CHECK_EVERY: Duration = Duration::from_secs(1);
const HELLO_TIMEOUT: Duration = Duration::from_secs(1);

impl Cluster {
    pub(super) fn hello_reply(&self, caller: NodeId) -> HelloReply {
        let applied = self.state().index;
        HelloReply {
            incarnation: self.incarnation,
            caller_address: self.address_of(caller).unwrap_or_default(),
            applied,
            caller_acknowledged: self.consensus.votes().followed.get(&caller).map_or(0, |index| applied.min(*index)),
        }
    }

    /// How many committed entries this voter has acknowledged to the present leader, and lacks. Ask before the leader can reach it.
    pub async fn lost_entries(&self) -> u64 {
        let others = self.members().into_iter().filter(|node| *node != self.node).collect();
        let acknowledged =
            self.greet(others).await.unwrap_or_default().iter().map(|reply| reply.caller_acknowledged).max();
        // It knows its log once it answers.
        let votes = self.consensus.answers().await.then(|| self.consensus.votes());
        let as_voter = votes.filter(|votes| !votes.learners.contains(&self.node));
        acknowledged.zip(as_voter).map_or(0, |(acknowledged, votes)| acknowledged.saturating_sub(votes.last))
    }

    /// Runs until this node has to stop, and says why.
    pub async fn keep_in_touch(&self) -> FencingReason {
        loop {
            if let Err(fencing_reason) = self.check_in().await {
                return fencing_reason;
            }
            sleep(CHECK_EVERY).await;
        }
    }

    async fn check_in(&self) -> Result<(), FencingReason> {
        if !self.lease().remaining().is_zero() {
            // Former members may have a quorum among themselves: only the node that they miss can tell them.
            return self.greet(self.dead_members()).await.map(drop);
        }
        join_all(self.config.node.peers.iter().map(|address| self.discover(address))).await;
        if self.check_identity().await?.is_some_and(|registered| registered != self.config.advertise()) {
            self.announce_address().await;
        }
        Ok(())
    }

    /// Checks that this node is a member, and the only process with its identity. Returns its registered address.
    pub async fn check_identity(&self) -> Result<Option<String>, FencingReason> {
        let others = self.members().into_iter().filter(|node| *node != self.node).collect();
        let replies = self.greet(others).await?.into_iter().chain([self.hello_reply(self.node)]);
        let newest = replies.filter(|reply| !reply.caller_address.is_empty()).max_by_key(|reply| reply.applied);
        let Some(address) = newest.map(|reply| reply.caller_address) else { return Ok(None) };
        let hello = self.hello(self.peers.connect(self.node, &address).ok()).await;
        let is_another = hello.is_ok_and(|reply| reply.incarnation != self.incarnation);
        if is_another { Err(FencingReason::Duplicate { address }) } else { Ok(Some(address)) }
    }

    async fn greet(&self, nodes: Vec<NodeId>) -> Result<Vec<HelloReply>, FencingReason> {
        let replies = join_all(nodes.into_iter().map(|node| self.hello_member(node))).await;
        if replies.iter().any(|reply| reply.as_ref().is_err_and(|status| status.code() == Code::NotFound)) {
            return Err(FencingReason::Removed);
        }
        Ok(replies.into_iter().flatten().collect())
    }

    async fn hello_member(&self, member: NodeId) -> Result<HelloReply, Status> {
        match self.hello(self.peer(member).ok()).await {
            Err(status) if !matches!(status.code(), Code::NotFound | Code::DeadlineExceeded) => {
                Err(self.refusal_at_address_of(member).await.unwrap_or(status))
            }
            answered => answered,
        }
    }

    /// A restored cluster may listen at a member's address, under a new id.
    async fn refusal_at_address_of(&self, member: NodeId) -> Option<Status> {
        let address = self.address_of(member)?;
        let node = timeout(HELLO_TIMEOUT, probe(&address)).await.ok()?.ok()?.name.node;
        let refusal = self.hello(self.peers.connect(node, &address).ok()).await.err()?;
        (refusal.code() == Code::NotFound).then_some(refusal)
    }

    async fn hello(&self, peer: Option<Peer>) -> Result<HelloReply, Status> {
        let mut client = ClusterClient::new(peer.ok_or_else(|| Status::unavailable("no address"))?);
        let reply = timeout(HELLO_TIMEOUT, client.hello(HelloRequest { node: self.node.0 })).await;
        reply.map_err(|_| Status::deadline_exceeded("no answer"))?.map(tonic::Response::into_inner)
    }

    /// Learns which member listens at `address`. The probe trusts nobody; the call after it verifies the certificate.
    async fn discover(&self, address: &str) -> Option<()> {
        let node = timeout(HELLO_TIMEOUT, probe(address)).await.ok()?.ok()?.name.node;
        let registered = self.address_of(node).filter(|_| node != self.node)?;
        self.hello(self.peers.connect(node, address).ok()).await.ok()?;
        self.peers.redirect(node, registered, address.to_owned());
        Some(())
    }

    /// Asks every member in turn: while the others know only its old address, this node may not hear who leads.
    async fn announce_address(&self) {
        for node in self.members() {
            let entry = Entry::SetNodeAddress { node: self.node, address: self.config.advertise() };
            if self.propose_to(node, entry).await.is_ok() {
                return;
            }
        }
    }

    fn members(&self) -> Vec<NodeId> {
        self.state().state.membership.members.keys().copied().collect()
    }

    /// None unless this node leads.
    fn dead_members(&self) -> Vec<NodeId> {
        let (_, silences) = self.heartbeats.silences(self.members().into_iter(), Moment::now()).unwrap_or_default();
        silences
            .into_iter()
            .filter(|(_, silence)| silence.span >= self.config.lease.dead_after)
            .map(|(node, _)| node)
            .collect()
    }
}
