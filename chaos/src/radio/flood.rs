//! A source that posts one large backlog again and again, to all nodes, as fast as they answer. Every message has to be decrypted
//! and spooled, and the table does not grow.

use std::cell::Cell;
use std::convert::Infallible;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures::future::select_all;
use test_support::wmbus::{HEAT, Record};
use tokio::time::{Instant, sleep};

use super::{Source, Transmitter, Uplink, message};
use crate::clock::Stamp;
use crate::programs::Cluster;

const SOURCE: &str = "flood";
/// Even serial numbers send in mode 5, whose telegrams are never refused as replays.
const FIRST_SERIAL: u32 = 90_000_000;
const METERS: u32 = 100;
const HOURS: u32 = 200;
const HOUR_S: u32 = 3_600;
/// To each node. Their bodies are more than a node admits of one source.
const REQUESTS_AT_ONCE: usize = 16;
const POST_LIMIT: Duration = Duration::from_secs(120);
const RETRY_PAUSE: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub struct Flood {
    nodes: Vec<SocketAddr>,
    uplink: Uplink,
    body: String,
    acknowledged: Cell<u64>,
    refused: Cell<u64>,
}

impl Flood {
    /// Registers the source, whose meters are named `f0` and so on.
    pub async fn register(cluster: &Cluster) -> Result<Self> {
        let meters: Vec<_> = (0..METERS).map(|nth| Transmitter::new(0, FIRST_SERIAL + 2 * nth, HEAT)).collect();
        let specs = meters.iter().enumerate().map(|(nth, meter)| meter.spec(&format!("f{nth}"), SOURCE, HOUR_S));
        let source =
            Source { name: SOURCE, meters: specs.collect(), keys: meters.iter().map(Transmitter::key).collect() };
        let token = source.register(cluster.nodes().first().context("a cluster without nodes")?.console()).await?;
        let now_ms = Stamp::now().wall / 1_000;
        let backlog = |meter: Transmitter| {
            (0..HOURS).map(move |hour| {
                let at = now_ms - i64::from((HOURS - hour) * HOUR_S) * 1_000;
                message(&meter.telegram(hour, &[Record::kwh(hour), Record::litres(hour)]), at, -70)
            })
        };
        Ok(Self {
            nodes: cluster.nodes().iter().map(|node| node.address).collect(),
            uplink: Uplink::new(&cluster.contexts(), &token, POST_LIMIT),
            body: meters.into_iter().flat_map(backlog).collect(),
            acknowledged: Cell::default(),
            refused: Cell::default(),
        })
    }

    /// Floods until `work` is done.
    pub async fn during<T>(&self, work: impl Future<Output = Result<T>>) -> Result<T> {
        let began = Instant::now();
        let nodes = self.nodes.iter().cycle().take(self.nodes.len() * REQUESTS_AT_ONCE);
        let done = tokio::select! {
            done = work => done?,
            (never, ..) = select_all(nodes.map(|node| Box::pin(self.post_for_ever(*node)))) => match never {},
        };
        let (acknowledged, refused) = (self.acknowledged.get(), self.refused.get());
        ensure!(acknowledged > 0, "no delivery of the flood was acknowledged: measure for longer");
        let rate = acknowledged as f64 / began.elapsed().as_secs_f64();
        eprintln!("chaos: the flood got {rate:.0} messages a second acknowledged, and {refused} requests refused");
        Ok(done)
    }

    async fn post_for_ever(&self, node: SocketAddr) -> Infallible {
        loop {
            if let Ok(receipt) = self.uplink.post(node, SOURCE, self.body.clone()).await {
                self.acknowledged.update(|messages| messages + receipt.stored + receipt.skipped);
            } else {
                self.refused.update(|requests| requests + 1);
                sleep(RETRY_PAUSE).await;
            }
        }
    }
}
