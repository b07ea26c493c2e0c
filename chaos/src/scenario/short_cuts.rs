//! The network of a node is cut for less than its lease lasts.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use api_messages::admin::{Line, LineSpec, StatusReply};
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup};
use crate::programs::Cluster;
use crate::programs::network::Network;

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "short-cuts",
    claim: "after a cut of the network shorter than the lease heartbeats are through within half a second, and no line \
            has moved",
    run: |setup, checks| Box::pin(run(setup, checks)),
    own_network: true,
};

const NODES: u8 = 3;
const LINES: u16 = 12;
/// The leader is cut off for each of these, and so is a follower. They end at different moments between two attempts to
/// connect.
const CUTS: [Duration; 4] = [
    Duration::from_millis(3_000),
    Duration::from_millis(3_200),
    Duration::from_millis(3_400),
    Duration::from_millis(3_600),
];
/// From the end of a cut to the next heartbeat.
const WANTED: Duration = Duration::from_millis(500);
/// After so many of the cuts at least; on a busy machine the others may wait for a processor.
const IN_TIME: usize = 3;
/// Lines that stay where they are for this long have found their places.
const AT_REST: Duration = Duration::from_secs(2);

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let network = Network::make(NODES).await?;
    let settings = vec![String::new(); usize::from(NODES)];
    let cluster = Cluster::start_on(&setup.hearth, &setup.dir, network.hosts.clone(), &settings).await?;
    cluster.until_all_vote(PATIENCE).await?;
    import(&cluster).await?;
    cluster.until_held(PATIENCE).await?;
    let before = until_at_rest(&cluster).await?;
    // A leader has more to do after a cut: it has to learn that another node leads by now.
    for (who, is_leader) in [("a follower", false), ("the leader", true)] {
        let mut silences = Vec::new();
        for cut in CUTS {
            let leader = until_agreed_on_leader(&cluster).await?;
            let number = if is_leader { leader } else { leader % NODES + 1 };
            silences.push(silence_after_cut(&cluster, &network, number, cut).await?);
        }
        let in_time = silences.iter().filter(|silence| **silence <= WANTED).count();
        let claim = format!("{who} is heard again within {WANTED:?} after {IN_TIME} of {} cuts or more", CUTS.len());
        checks.add(claim, in_time >= IN_TIME, format!("{silences:.1?}"));
    }
    let after = owners(&cluster).await?;
    let moved: Vec<_> = after.iter().filter(|(name, owner)| before.get(*name) != Some(owner)).collect();
    checks.add("no line has moved", moved.is_empty(), format!("{} of {LINES} moved: {moved:?}", moved.len()));
    Ok(())
}

/// Lines to nowhere: who owns them is all that matters here.
async fn import(cluster: &Cluster) -> Result<()> {
    let line = |number| LineSpec {
        name: format!("line-{number}"),
        endpoint: format!("tcp://127.0.0.1:{number}"),
        ..LineSpec::default()
    };
    cluster.import_lines((1..=LINES).map(line).collect()).await
}

/// Owner and epoch of each line.
type Owners = BTreeMap<String, (u64, u64)>;

async fn owners(cluster: &Cluster) -> Result<Owners> {
    let lines = cluster.lines().await.context("no node tells its lines")?;
    Ok(lines.into_iter().map(|Line { spec, node, epoch, .. }| (spec.unwrap_or_default().name, (node, epoch))).collect())
}

async fn until_at_rest(cluster: &Cluster) -> Result<Owners> {
    let began = Instant::now();
    let (mut known, mut since) = (owners(cluster).await?, Instant::now());
    while since.elapsed() < AT_REST {
        ensure!(began.elapsed() < PATIENCE, "lines still move after {PATIENCE:?}: see the nodes' logs");
        sleep(LOOK_EVERY).await;
        let now = owners(cluster).await?;
        if now != known {
            (known, since) = (now, Instant::now());
        }
    }
    Ok(known)
}

/// Cuts node `number` off for `cut`. Returns the time from the end of the cut until the leader has heard it again.
async fn silence_after_cut(cluster: &Cluster, network: &Network, number: u8, cut: Duration) -> Result<Duration> {
    network.cut(number).await?;
    sleep(cut).await;
    network.mend(number).await?;
    let mended = Instant::now();
    // The node itself is not asked: it may still believe that it leads, and then it hears its own heartbeats.
    let other = cluster.nodes().get(usize::from(number % NODES)).context("the cluster has too few nodes")?;
    loop {
        let since_mended = mended.elapsed();
        let status = other.status(false).await.unwrap_or_default();
        if let Some(ago) = heard_ago(&status, number.into()).filter(|ago| *ago < since_mended) {
            return Ok(mended.elapsed().saturating_sub(ago));
        }
        ensure!(since_mended < PATIENCE, "node {number} is not heard within {PATIENCE:?}: see the nodes' logs");
        sleep(LOOK_EVERY).await;
    }
}

/// The number of the node that all nodes name as their leader.
async fn until_agreed_on_leader(cluster: &Cluster) -> Result<u8> {
    let began = Instant::now();
    loop {
        let mut named = Vec::new();
        for node in cluster.up() {
            named.push(node.status(true).await.unwrap_or_default().leader);
        }
        named.dedup();
        if let [leader @ (1..)] = named[..] {
            return Ok(u8::try_from(leader)?);
        }
        ensure!(began.elapsed() < PATIENCE, "the nodes do not agree on a leader within {PATIENCE:?}: see their logs");
        sleep(LOOK_EVERY).await;
    }
}

fn heard_ago(status: &StatusReply, node: u64) -> Option<Duration> {
    let node = status.nodes.iter().find(|one| one.id == node)?;
    node.heard_ms_ago.map(Duration::from_millis)
}
