#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]

use std::path::Path;
use std::time::Duration;

use api_messages::peer::cluster_server::ClusterServer;
use api_messages::peer::raft_server::RaftServer;
use api_messages::peer::{LeaderViewReply, RecentSlotsReply};
use base::metrics::Metrics;
use metering_model::meter::Address;
use plant_state::membership::{Labels, NewNode};
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{Entry, Reply, UnixMillis};
use roaring::RoaringTreemap;
use security::tls::testing;
use tokio::runtime::Handle;
use tonic::service::Routes;

use super::heartbeat_table::{QUORUM_EVERY, QUORUM_FRESH};
use super::raft_transport::RaftTransport;
use super::service::{ClusterService, LeaderAnswers};
use super::*;

const CLUSTER: &str = testing::CLUSTER;
const AT: UnixMillis = UnixMillis(1);
const NAMES: [&str; 2] = ["first", "second"];

/// These nodes run the consensus alone.
#[derive(Debug)]
struct NoDuties;

impl LeaderAnswers for NoDuties {
    fn view(&self) -> LeaderViewReply {
        LeaderViewReply::default()
    }

    fn count_slots(&self, _: &[Option<RoaringTreemap>]) -> RecentSlotsReply {
        RecentSlotsReply::default()
    }
}

/// Starts the consensus of a node and serves its calls. Returns also the node's address.
async fn start(node: u64, data_dir: &Path) -> (Cluster, String) {
    let text = format!("[node]\nname = \"n{node}\"\ndata_dir = \"{}\"", data_dir.display());
    let config: Arc<Config> = Arc::new(toml::from_str(&text).unwrap());
    let peers = Peers::new(CLUSTER, testing::credentials(node), config.raft.connect_timeout, Handle::current());
    let transport = RaftTransport::new(peers.clone(), 1 << 20);
    let (consensus, machine) =
        Consensus::start(NodeId(node), CLUSTER, data_dir, transport, &config.raft).await.unwrap();
    let (publisher, leadership) = watch::channel(Leadership::default());
    let published = consensus.clone();
    tokio::spawn(async move { published.publish_leadership(publisher).await });
    let cluster = Cluster::new(NodeId(node), config, consensus.clone(), machine, leadership, peers, Metrics::default());
    let routes = Routes::new(RaftServer::new(consensus.service()))
        .add_service(ClusterServer::new(ClusterService::new(cluster.clone(), Arc::new(NoDuties), Metrics::default())));
    let address = testing::serve(node, routes.into_axum_router(), CancellationToken::new()).await;
    (cluster, address)
}

/// A leader that tried to write it would stop for good.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_change_that_is_too_large_for_the_log_is_refused_and_the_leader_goes_on() {
    let folder = tempfile::tempdir().unwrap();
    let (leader, address) = start(1, folder.path()).await;
    leader.consensus().found_cluster(&address).await.unwrap();
    leader.leadership().wait_for(|now| now.mine).await.unwrap();
    let create = |name: String| Entry::CreateCluster {
        at: AT,
        cluster_id: CLUSTER.to_owned(),
        cluster_name: name,
        first: newcomer(NAMES[0], &address),
    };
    let refused = leader.propose(create("x".repeat(9 << 20))).await.unwrap_err();
    assert!(matches!(&refused, ProposeError::Refused(why) if why.to_string().contains("smaller parts")), "{refused}");
    leader.propose(create(CLUSTER.to_owned())).await.unwrap();
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_large_import_leaves_the_log_and_a_new_node_gets_it_in_a_snapshot() {
    tokio::time::timeout(Duration::from_secs(120), Box::pin(join_after_import())).await.unwrap();
}

async fn join_after_import() {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let (leader, address) = start(1, folders[0].path()).await;
    leader.consensus().found_cluster(&address).await.unwrap();
    leader.leadership().wait_for(|now| now.mine).await.unwrap();
    let (cluster_id, cluster_name, first) = (CLUSTER.to_owned(), CLUSTER.to_owned(), newcomer(NAMES[0], &address));
    leader.propose(Entry::CreateCluster { at: AT, cluster_id, cluster_name, first }).await.unwrap();
    for port in 1..=100 {
        leader.propose(Entry::ImportLines { at: AT, lines: vec![line(port)] }).await.unwrap();
        let meters = (1..=200).map(|address| meter(port, address)).collect();
        leader.propose(Entry::ImportMeters { at: AT, meters }).await.unwrap();
    }
    let (imported, wait) = (leader.state().index, leader.consensus().raft().wait(None));
    wait.metrics(|now| now.purged.is_some_and(|last| last.index == imported), "the purge").await.unwrap();

    let (follower, address) = start(2, folders[1].path()).await;
    let newcomer = newcomer(NAMES[1], &address);
    leader.propose(Entry::AddNode { at: AT, newcomer, key: "k".to_owned() }).await.unwrap();
    leader.consensus().add_learner(NodeId(2), &address).await.unwrap();
    follower.applied().wait_for(|now| now.state.membership.members.len() == 2).await.unwrap();
    assert_eq!(follower.state().state.registry.meters.len(), 20_000);
    assert!(follower.state().state.registry == leader.state().state.registry);
}

fn line(port: u16) -> LineSpec {
    LineSpec {
        name: format!("l{port}"),
        endpoint: Endpoint::Tcp { host: "gw".to_owned(), port },
        baud: 2400,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires: Labels::new(),
        labels: Labels::new(),
        schedule: None,
    }
}

fn meter(port: u16, address: u8) -> MeterSpec {
    MeterSpec {
        name: format!("m{port}-{address}"),
        line: format!("l{port}"),
        address: Address::MbusPrimary(address),
        profile: None,
        schedule: MeterSchedule::Inherited,
        enabled: true,
        labels: [("unit".to_owned(), address.to_string())].into(),
        identity: None,
    }
}

fn newcomer(name: &str, address: &str) -> NewNode {
    NewNode { name: name.to_owned(), address: address.to_owned(), labels: Labels::new() }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_node_whose_state_lacks_the_leader_lets_its_client_try_again() {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let (leader, leader_address) = start(1, folders[0].path()).await;
    let (follower, follower_address) = start(2, folders[1].path()).await;
    leader.consensus().found_cluster(&leader_address).await.unwrap();
    leader.leadership().wait_for(|now| now.mine).await.unwrap();
    // A leader changes its members only after it has committed an entry of its term.
    leader.read().await.unwrap();
    leader.consensus().add_learner(NodeId(2), &follower_address).await.unwrap();
    follower.leadership().wait_for(|now| now.leader == Some(NodeId(1))).await.unwrap();

    let entry = Entry::SetNodeAddress { node: NodeId(2), address: follower_address };
    let errors = [
        follower.propose(entry).await.unwrap_err(),
        follower.read().await.unwrap_err(),
        follower.leader_view().await.unwrap_err(),
    ];
    for error in errors {
        assert!(matches!(&error, ProposeError::NoLeader(why) if why.contains("address of node 1")), "{error}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whoever_proposed_a_change_sees_it_in_the_local_state_on_the_leader_and_on_a_follower() {
    tokio::time::timeout(Duration::from_secs(60), Box::pin(propose_through_both_nodes())).await.unwrap();
}

async fn propose_through_both_nodes() {
    let folders = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let (leader, leader_address) = start(1, folders[0].path()).await;
    let (follower, follower_address) = start(2, folders[1].path()).await;
    leader.consensus().found_cluster(&leader_address).await.unwrap();
    leader.leadership().wait_for(|now| now.mine).await.unwrap();
    let (cluster_id, cluster_name) = (CLUSTER.to_owned(), CLUSTER.to_owned());
    let first = newcomer(NAMES[0], &leader_address);
    leader.propose(Entry::CreateCluster { at: AT, cluster_id, cluster_name, first }).await.unwrap();
    let second = newcomer(NAMES[1], &follower_address);
    let reply = leader.propose(Entry::AddNode { at: AT, newcomer: second, key: "k".to_owned() }).await.unwrap();
    assert_eq!(reply, Reply::NodeAdded(NodeId(2)));
    leader.consensus().add_learner(NodeId(2), &follower_address).await.unwrap();
    follower.leadership().wait_for(|now| now.leader == Some(NodeId(1))).await.unwrap();
    // The follower finds the leader's address in the state.
    follower.applied().wait_for(|now| now.state.membership.members.len() == 2).await.unwrap();

    for (turn, cluster) in [&leader, &follower].into_iter().cycle().take(40).enumerate() {
        // Each proposal sets another value, so that an older state cannot be taken for the new one.
        let address = format!("127.0.0.1:{}", 10_000 + turn);
        cluster.propose(Entry::SetNodeAddress { node: NodeId(2), address: address.clone() }).await.unwrap();
        let member = cluster.state().state.membership.members[&NodeId(2)].clone();
        assert_eq!(member.address, address, "proposal {turn}, through node {}", cluster.node());
    }
}

/// `lease.rs` gives the reasons.
#[test]
fn the_lease_of_a_silent_node_has_ended_before_its_lines_are_given_away() {
    let Config { lease, polling, spool, raft, .. } = Config::default();
    let drift = lease::DRIFT_PPM as f64 / 1e6;
    assert!((lease.length + QUORUM_FRESH).div_f64(1.0 - drift) < lease.dead_after.div_f64(1.0 + drift));
    assert!(lease.heartbeat * 2 <= lease.length, "one heartbeat may be lost");
    assert!(QUORUM_EVERY * 2 <= QUORUM_FRESH, "one question to the majority may be lost");
    assert!(polling.unacked_limit + polling.speak_margin + lease.heartbeat * 2 < lease.length);
    assert!(spool.pull_bytes.as_u64() * 2 <= raft.message_bytes.as_u64(), "a pull fits into a message");
}
