//! Posts each batch when it is due, whether or not earlier ones were answered.

use std::net::SocketAddr;
use std::ops::Range;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::try_join_all;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use tokio::time::sleep;

use super::traffic::Traffic;
use crate::programs::Cluster;
use crate::radio::Uplink;

/// To each node.
const CONNECTIONS: usize = 8;
/// Further batches wait, and their time runs.
const BATCHES_AT_ONCE: usize = 500;
const POST_LIMIT: Duration = Duration::from_secs(30);
const RETRY_PAUSE: Duration = Duration::from_millis(100);
/// A batch that is so late ends the measurement.
const LATE_LIMIT: Duration = Duration::from_secs(300);

#[derive(Debug)]
pub(super) struct Load {
    /// Of each request, from when its batch was due until it was acknowledged; the shortest first.
    pub(super) times: Vec<Duration>,
    /// Attempts that failed.
    pub(super) repeats: u64,
    /// Until the last acknowledgement.
    pub(super) took: Duration,
}

struct Gateways<'a> {
    traffic: &'a Traffic,
    nodes: Vec<SocketAddr>,
    uplinks: Vec<Uplink>,
}

pub(super) async fn run(traffic: &Traffic, cluster: &Cluster, token: &str) -> Result<Load> {
    let uplinks = (0..CONNECTIONS).map(|_| Uplink::new(&cluster.contexts(), token, POST_LIMIT)).collect();
    let gateways = Gateways { traffic, nodes: cluster.nodes().iter().map(|node| node.address).collect(), uplinks };
    let due = stream::iter(traffic.batches().enumerate()).then(async |(turn, batch)| {
        sleep(traffic.due(batch.end).saturating_sub(traffic.began.elapsed())).await;
        (turn, batch)
    });
    let posted = due.map(|(turn, batch)| gateways.deliver(turn, batch)).buffer_unordered(BATCHES_AT_ONCE);
    let (mut times, repeats): (Vec<_>, Vec<_>) = posted.try_concat().await?.into_iter().unzip();
    let took = traffic.began.elapsed();
    times.sort_unstable();
    Ok(Load { times, repeats: repeats.iter().sum(), took })
}

impl Gateways<'_> {
    /// The time and the failed attempts of each copy.
    async fn deliver(&self, turn: usize, batch: Range<u64>) -> Result<Vec<(Duration, u64)>> {
        let body = self.traffic.body(batch.clone());
        try_join_all((0..self.traffic.options.copies).map(|copy| self.post(turn, copy, &batch, &body))).await
    }

    async fn post(&self, turn: usize, copy: u32, batch: &Range<u64>, body: &str) -> Result<(Duration, u64)> {
        let (traffic, mut repeats) = (self.traffic, 0);
        let uplink = self.uplinks.get(turn % CONNECTIONS).context("a connection")?;
        loop {
            let node = self.nodes.get((turn + copy as usize + repeats) % self.nodes.len()).context("a node")?;
            let answer = uplink.post(*node, &traffic.gateway(batch.start, copy), body.to_owned()).await;
            let time = traffic.began.elapsed().saturating_sub(traffic.due(batch.end));
            match answer {
                Ok(receipt) => {
                    ensure!(receipt.takes((batch.end - batch.start) as usize), "{node} answers {receipt:?}");
                    ensure!(time < LATE_LIMIT, "the nodes are {LATE_LIMIT:?} behind: lower --rate");
                    return Ok((time, repeats as u64));
                }
                Err(error) if time >= LATE_LIMIT => return Err(error.context("a batch is not acknowledged")),
                Err(_) => repeats += 1,
            }
            sleep(RETRY_PAUSE).await;
        }
    }
}
