//! One seed: found a cluster, inject faults while clients send commands, and wait until the cluster has healed.

use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

use futures::future::select;
use metering_model::meter::{Action, Address, MeterId, NodeId};
use plant_state::command::Request;
use plant_state::membership::{Labels, NewNode};
use plant_state::registry::{Endpoint, LineSpec, MeterSchedule, MeterSpec, Parity, StopBits};
use plant_state::{Entry, Reply, UnixMillis};
use raft_store::runtime::sleep;
use raft_store::types;
use security::tls::testing::CLUSTER;
use tokio::sync::oneshot;

use crate::executor::{self, EXACT, OUTSIDE, Running, chance, pick, random, random_ms, spawn_on, true_time};
use crate::faults;
use crate::invariants::Invariant;
use crate::node::{self, address};
use crate::world::{Record, World};

const LINES: u64 = 4;
const FOUNDER: NodeId = NodeId(1);
const AT: UnixMillis = UnixMillis(1);
/// After the last fault: messages may be under way for 7 s, and a takeover takes 5 s more.
const HEAL_LIMIT: Duration = Duration::from_secs(15);
const LOOK_EVERY: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub struct Outcome {
    pub record: Record,
    pub trace_hash: u64,
}

/// Each node's clock is fast or slow by up to `drift_ppm`.
pub fn run(seed: u64, drift_ppm: u64) -> Outcome {
    // A real fsync only costs time here.
    let folder = tempfile::tempdir_in("/dev/shm").or_else(|_| tempfile::tempdir()).unwrap();
    let running = Running::start(seed);
    let (slowest, fastest) = (EXACT - drift_ppm, EXACT + drift_ppm);
    let rate = |_| pick(&[slowest, fastest, random(slowest..fastest + 1)]);
    let rates: Vec<u64> = (0..if chance(85) { 3 } else { 5 }).map(rate).collect();
    let nodes: Vec<NodeId> = rates.iter().map(|rate| executor::add_machine(*rate)).collect();
    let world = Arc::new(World::new(folder.path(), &nodes));
    world.event(format_args!("clock rates in ppm: {rates:?}"));
    nodes.iter().for_each(|node| spawn_on(*node, node::boot(Arc::clone(&world), *node)));
    spawn_on(OUTSIDE, direct(Arc::clone(&world)));
    if let Err(panic) = catch_unwind(AssertUnwindSafe(|| running.run())) {
        let text = panic.downcast_ref::<String>().map(String::as_str).or_else(|| panic.downcast_ref::<&str>().copied());
        world.violated(Invariant::NoCrash, format!("a task panicked: {}", text.unwrap_or_default()));
    }
    let outcome = Outcome { record: world.take_record(), trace_hash: running.trace_hash() };
    nodes.iter().for_each(|node| world.set_node(*node, None));
    outcome
}

async fn direct(world: Arc<World>) {
    found(&world).await;
    await_progress(&world, "first").await;
    select(Box::pin(faults::inject(&world)), Box::pin(send_commands(&world))).await;
    world.event("all faults have ended");
    await_progress(&world, "last").await;
    for node in world.members().into_iter().filter_map(|node| world.node(node)) {
        world.judge(world.history().check_acknowledged(&node.cluster.state()));
    }
    executor::stop();
}

async fn found(world: &Arc<World>) {
    sleep(LOOK_EVERY).await;
    let voters: BTreeMap<_, _> = world.members().into_iter().map(|id| (id.0, types::Node::new(address(id)))).collect();
    let founder = world.node(FOUNDER).unwrap();
    spawn_on(FOUNDER, async move { founder.raft.initialize(voters).await.unwrap() });
    let member = |id| NewNode { name: address(id), address: address(id), labels: Labels::new() };
    let (cluster_id, cluster_name) = (CLUSTER.to_owned(), CLUSTER.to_owned());
    let mut entries = vec![Entry::CreateCluster { at: AT, cluster_id, cluster_name, first: member(FOUNDER) }];
    let joins = world.members().into_iter().skip(1);
    entries.extend(joins.map(|id| Entry::AddNode { at: AT, newcomer: member(id), key: address(id) }));
    commit(world, entries).await;
    // Otherwise the first node whose heartbeat is answered would get every line.
    sleep(3 * LOOK_EVERY).await;
    let (lines, meters) = ((1..=LINES).map(line).collect(), (1..=LINES).map(meter).collect());
    commit(world, vec![Entry::ImportLines { at: AT, lines }, Entry::ImportMeters { at: AT, meters }]).await;
}

async fn commit(world: &World, entries: Vec<Entry>) {
    for entry in entries {
        while propose(world, FOUNDER, entry.clone()).await.is_err() {
            assert!(true_time() < HEAL_LIMIT, "the cluster is not founded");
            sleep(LOOK_EVERY).await;
        }
    }
}

fn line(number: u64) -> LineSpec {
    LineSpec {
        name: format!("l{number}"),
        endpoint: Endpoint::Tcp { host: "127.0.0.1".to_owned(), port: number as u16 },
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

fn meter(number: u64) -> MeterSpec {
    MeterSpec {
        name: format!("m{number}"),
        line: format!("l{number}"),
        address: Address::MbusPrimary(1),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: Labels::new(),
        identity: None,
    }
}

fn command(key: String) -> Entry {
    let meter = MeterId(random(1..LINES + 1));
    Entry::SubmitCommand {
        at: AT,
        request: Request { meter, action: Action::ValveClose, deadline: UnixMillis(u64::MAX), key },
    }
}

/// Proposes `entry` on the node `through`. The receiver gets an error if there is no answer.
fn propose(world: &World, through: NodeId, entry: Entry) -> oneshot::Receiver<(Reply, u64)> {
    let (sender, answer) = oneshot::channel();
    if let Some(node) = world.node(through) {
        spawn_on(through, async move { drop(node.propose(entry).await.map(|answer| sender.send(answer))) });
    }
    answer
}

async fn send_commands(world: &World) {
    for number in 0..u64::MAX {
        drop(propose(world, world.random_member(), command(number.to_string())));
        sleep(random_ms(0..1_500)).await;
    }
}

/// Waits until a new write is committed, every node has applied all that was acknowledged, and every line has a transmitter.
async fn await_progress(world: &World, key: &str) {
    let (deadline, write) = (true_time() + HEAL_LIMIT, command(key.to_owned()));
    let mut is_written = false;
    loop {
        is_written = is_written || propose(world, world.random_member(), write.clone()).await.is_ok();
        let acknowledged = world.history().last_acknowledged();
        let is_behind = |id: &NodeId| world.node(*id).is_none_or(|node| node.cluster.state().index < acknowledged);
        let behind: Vec<NodeId> = world.members().into_iter().filter(is_behind).collect();
        let served = world.check_transmitters().len() as u64;
        if is_written && behind.is_empty() && served == LINES {
            return;
        }
        if true_time() > deadline {
            let evidence = format!(
                "written: {is_written}; behind index {acknowledged}: {behind:?}; {served} of {LINES} lines served"
            );
            world.violated(Invariant::Progress, evidence);
        }
        sleep(LOOK_EVERY).await;
    }
}
