//! One process of a node: the product's consensus, heartbeats and assigner, wired to the simulated network and disk.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::{Arc, LazyLock, Mutex};
use std::time::Duration;

use base::config::Config;
use base::metrics::Metrics;
use cluster::consensus::{self, Consensus};
use cluster::heartbeat_sender::HeartbeatSender;
use cluster::heartbeat_table::keep_leadership_lease;
use cluster::peers::Peers;
use cluster::service::ClusterService;
use cluster::{Cluster, Leadership};
use control::leader::assigner::Assigner;
use futures::future::{join, poll_fn};
use metering_model::meter::{LineId, NodeId};
use plant_state::{Entry, Reply};
use polling::permit::Permit;
use raft_store::runtime::{spawn, timeout};
use raft_store::{Raft, StateMachine};
use security::tls::credentials::Credentials;
use security::tls::testing;
use status::leader_status::LeaderStatus;
use tokio::runtime::{Builder, Runtime};
use tokio::sync::watch;
use tokio_util::sync::CancellationToken;

use crate::disk::Log;
use crate::invariants::Invariant;
use crate::lines;
use crate::network::Network;
use crate::world::World;

/// So few that a node that was away needs a snapshot.
const SNAPSHOT_EVERY: u64 = 20;
const KEEP_ENTRIES: u64 = 4;
/// How long the workload waits for a proposal.
const PROPOSAL_LIMIT: Duration = Duration::from_secs(2);

static CREDENTIALS: LazyLock<Credentials> = LazyLock::new(|| testing::credentials(1));
/// [`Peers`] wants a runtime. No member has an address with a port, so it never connects.
static IDLE_RUNTIME: LazyLock<Runtime> = LazyLock::new(|| Builder::new_current_thread().build().unwrap());

pub struct Node {
    pub cluster: Cluster,
    pub raft: Raft,
    pub service: ClusterService,
    pub network: Network,
    /// Of the lines that it polls.
    pub permits: Mutex<BTreeMap<LineId, Permit>>,
}

pub fn address(node: NodeId) -> String {
    format!("n{node}")
}

/// Starts the process from what is on its disk.
pub async fn boot(world: Arc<World>, id: NodeId) {
    let mut config = Config::default();
    config.node.advertise = Some(address(id));
    config.raft.snapshot_every = SNAPSHOT_EVERY;
    let config = Arc::new(config);
    let settings = consensus::settings(testing::CLUSTER, &config.raft).unwrap();
    let settings = Arc::new(openraft::Config { max_in_snapshot_log_to_keep: KEEP_ENTRIES, ..settings });

    let (disk, network) = (world.disk(id), Network { world: Arc::clone(&world), from: id });
    let folder = disk.lock().unwrap().folder.clone();
    let log = Log::open(disk);
    let (machine, state) = StateMachine::open(&folder, &log.store).unwrap();
    let raft = Raft::new(id.0, settings, network.clone(), log, machine).await.unwrap();

    let consensus = Consensus::new(id, raft.clone(), state.clone(), &config.raft);
    let (publisher, leadership) = watch::channel(Leadership::default());
    let peers = Peers::new(testing::CLUSTER, CREDENTIALS.clone(), Duration::ZERO, IDLE_RUNTIME.handle().clone());
    let (metrics, status) = (Metrics::default(), LeaderStatus::new(&config));
    let cluster = Cluster::new(id, Arc::clone(&config), consensus.clone(), state, leadership, peers, metrics.clone());
    let service = ClusterService::new(cluster.clone(), Arc::new(status.clone()), metrics.clone());
    let heartbeats =
        HeartbeatSender::new(cluster.clone(), network.clone(), Arc::clone(&config), metrics, CREDENTIALS.clone());
    let node = Arc::new(Node { cluster: cluster.clone(), raft, service, network, permits: Mutex::default() });
    world.set_node(id, Some(Arc::clone(&node)));

    spawn(async move { consensus.publish_leadership(publisher).await });
    spawn(keep_leadership_lease(cluster.clone(), CancellationToken::new()));
    spawn(send_heartbeats(Arc::clone(&world), heartbeats));
    spawn(lead(Arc::clone(&node), status, config));
    spawn(lines::follow(node));
    let reason = cluster.consensus().wait_for_failure().await;
    world.violated(Invariant::NoCrash, format!("the consensus of node {id} stopped: {reason}"));
}

/// A node gains the right to transmit only here, when its lease is renewed, and where it starts a line.
async fn send_heartbeats(world: Arc<World>, heartbeats: HeartbeatSender<Network>) {
    let mut sending = pin!(heartbeats.run(CancellationToken::new()));
    poll_fn(|context| {
        let end = sending.as_mut().poll(context);
        world.check_transmitters();
        end
    })
    .await;
}

/// Runs the assigner for each term in which this node leads.
async fn lead(node: Arc<Node>, status: LeaderStatus, config: Arc<Config>) {
    let mut leadership = node.cluster.leadership();
    loop {
        let now = *leadership.borrow_and_update();
        if let Some(leader) = now.leader {
            node.network.world.saw_leader(now.term, leader);
        }
        let stop = CancellationToken::new();
        let assign = async {
            if now.mine {
                Assigner::new(node.cluster.clone(), status.clone(), Arc::clone(&config)).run(stop.clone()).await;
            }
        };
        let end_of_term = async {
            leadership.wait_for(|next| *next != now).await.map(drop).unwrap();
            stop.cancel();
        };
        join(assign, end_of_term).await;
    }
}

impl Node {
    /// Commits `entry` through the leader. Returns the result and its index; `None` if that is not known in time.
    pub async fn propose(&self, entry: Entry) -> Option<(Reply, u64)> {
        let leader = self.cluster.leadership().borrow().leader?;
        let commit = |leader: Arc<Self>| async move {
            let (reply, index) = leader.cluster.consensus().propose(entry.clone()).await.ok()?;
            leader.network.world.acknowledged(entry, &reply, index);
            Some((reply, index))
        };
        timeout(PROPOSAL_LIMIT, self.network.to(leader).call(commit)).await.ok()??
    }
}
