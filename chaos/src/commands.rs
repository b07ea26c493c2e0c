//! How fast a cluster takes commands, beside etcd putting 256 bytes: three nodes of each on this machine, the same number of clients,
//! in turns.
//!
//! ```text
//!   clients --> hearth: SubmitCommand, answered once a majority has it on disk          over TLS, with a token
//!   clients --> etcd:   Put, the same                                                    without TLS
//! ```
//!
//! The commands are for meters on lines that nobody answers on, so they wait in the queue and disturb nothing.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use api_messages::admin::{LineSpec, MeterSpec, SubmitCommandRequest};
use futures::future::try_join_all;
use serde::Serialize;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};

use crate::programs::{Cluster, Process, Program, find, node_address};
use crate::random::secret;

/// Nodes of each.
const NODES: u8 = 3;
/// For a cluster to be ready.
const START_LIMIT: Duration = Duration::from_secs(60);
/// Meters that get commands, in turn.
const METERS: usize = 1_000;
/// Their lines.
const LINES: usize = 100;
/// The length of what etcd puts, bytes.
const VALUE: usize = 256;

/// What is measured.
#[derive(Debug, Clone)]
pub struct Options {
    /// The `hearth` program.
    pub hearth: PathBuf,
    /// How many clients at once, one measurement each.
    pub clients: Vec<usize>,
    /// How long each measurement takes.
    pub seconds: u64,
    /// How often each is made.
    pub rounds: usize,
}

/// One measurement.
#[derive(Debug, Clone, Serialize)]
pub struct Rate {
    /// `hearth` or `etcd`.
    pub of: &'static str,
    /// Clients at once.
    pub clients: usize,
    /// Answers a second.
    pub a_second: f64,
    /// Half of all answers came within this time.
    pub median_ms: f64,
    /// Of a hundred, 99 did.
    pub p99_ms: f64,
}

/// Measures in `dir`, which must be empty.
pub async fn run(options: &Options, dir: &Path) -> Result<Vec<Rate>> {
    let cluster = Cluster::start(&options.hearth, dir, NODES).await?;
    cluster.until_all_vote(START_LIMIT).await?;
    prepare(&cluster).await?;
    let etcd = Etcd::start(&dir.join("etcd")).await?;
    let mut rates = Vec::new();
    for clients in &options.clients {
        for _ in 0..options.rounds {
            rates.push(hearth(&cluster, *clients, options.seconds).await?);
            rates.push(etcd.measure(*clients, options.seconds).await?);
        }
    }
    Ok(rates)
}

/// For people.
pub fn table(rates: &[Rate]) -> String {
    rates.iter().map(|rate| text(rate) + "\n").collect()
}

fn text(rate: &Rate) -> String {
    let Rate { of, clients, a_second, median_ms, p99_ms } = rate;
    format!("{of:<7} {clients:>4} clients  {a_second:>7.0} a second  median {median_ms:>6.1} ms  p99 {p99_ms:>6.1} ms")
}

/// Meters on lines that refuse every connection.
async fn prepare(cluster: &Cluster) -> Result<()> {
    let line = |number: usize| LineSpec {
        name: format!("quiet-{number}"),
        endpoint: format!("tcp://127.0.0.1:{}", number + 1),
        ..LineSpec::default()
    };
    cluster.import_lines((0..LINES).map(line).collect()).await?;
    let meter = |number: usize| MeterSpec {
        name: format!("m{number}"),
        line: format!("quiet-{}", number % LINES),
        dialect: "cjt188".to_owned(),
        address: format!("{:014}", number + 1),
        schedule: "monthly 1 00:00".to_owned(),
        ..MeterSpec::default()
    };
    cluster.import_meters((0..METERS).map(meter).collect()).await
}

async fn hearth(cluster: &Cluster, clients: usize, seconds: u64) -> Result<Rate> {
    let nodes: Vec<_> = cluster.up().collect();
    let client = |number: usize| {
        let node = nodes.get(number % nodes.len()).context("no node runs")?;
        // A connection of its own for each client.
        let mut commands = node.new_commands()?;
        anyhow::Ok(async move {
            let mut count = 0;
            repeat(seconds, async || {
                count += 1;
                let (meter, action) = (format!("m{}", (number + count) % METERS), "read-now".to_owned());
                let request = SubmitCommandRequest { meter, action, key: secret()?, ..SubmitCommandRequest::default() };
                commands.submit(request).await.context("a command")?;
                Ok(())
            })
            .await
        })
    };
    let clients_ready = (0..clients).map(client).collect::<Result<Vec<_>>>()?;
    Ok(rate("hearth", clients, seconds, try_join_all(clients_ready).await?.concat()))
}

/// Does something again and again; how long each time took.
async fn repeat(seconds: u64, mut act: impl AsyncFnMut() -> Result<()>) -> Result<Vec<Duration>> {
    // The first one makes the connection.
    act().await?;
    let (began, mut times) = (Instant::now(), Vec::new());
    while began.elapsed() < Duration::from_secs(seconds) {
        let start = Instant::now();
        act().await?;
        times.push(start.elapsed());
    }
    Ok(times)
}

fn rate(of: &'static str, clients: usize, seconds: u64, mut times: Vec<Duration>) -> Rate {
    times.sort_unstable();
    let at = |share: f64| {
        let place = (times.len() as f64 * share) as usize;
        times.get(place).or(times.last()).map_or(0.0, |time| time.as_secs_f64() * 1000.0)
    };
    Rate { of, clients, a_second: times.len() as f64 / seconds as f64, median_ms: at(0.5), p99_ms: at(0.99) }
}

/// Three etcd servers; they end with this.
struct Etcd {
    clients: Vec<String>,
    _servers: Vec<Process>,
}

/// `etcdserverpb.PutRequest`.
#[derive(Clone, PartialEq, prost::Message)]
struct Put {
    #[prost(bytes = "vec", tag = "1")]
    key: Vec<u8>,
    #[prost(bytes = "vec", tag = "2")]
    value: Vec<u8>,
}

impl Etcd {
    async fn start(dir: &Path) -> Result<Self> {
        let path = find("etcd").context("etcd is not installed: apt install etcd-server")?;
        let address = |number| anyhow::Ok(format!("http://{}", node_address(number)?));
        let peers = (1..=NODES).map(address).collect::<Result<Vec<_>>>()?;
        let clients = (1..=NODES).map(address).collect::<Result<Vec<_>>>()?;
        let all: Vec<_> = (1..).zip(&peers).map(|(number, peer)| format!("n{number}={peer}")).collect();
        let mut servers = Vec::new();
        for (number, (peer, client)) in (1..).zip(peers.iter().zip(&clients)) {
            let data = dir.join(format!("n{number}"));
            std::fs::create_dir_all(&data).with_context(|| data.display().to_string())?;
            let args = [
                format!("--name=n{number}"),
                format!("--data-dir={}", data.join("data").display()),
                format!("--listen-peer-urls={peer}"),
                format!("--initial-advertise-peer-urls={peer}"),
                format!("--listen-client-urls={client}"),
                format!("--advertise-client-urls={client}"),
                format!("--initial-cluster={}", all.join(",")),
            ];
            let args = args.into_iter().map(Into::into).collect();
            let program = Program {
                name: format!("etcd {number}"),
                path: path.clone(),
                args,
                env: Vec::new(),
                log: data.join("log"),
            };
            servers.push(program.start()?);
        }
        let etcd = Self { clients, _servers: servers };
        let began = Instant::now();
        while etcd.measure(1, 0).await.is_err() {
            ensure!(began.elapsed() < START_LIMIT, "etcd does not answer within {START_LIMIT:?}: see its logs");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        Ok(etcd)
    }

    async fn measure(&self, clients: usize, seconds: u64) -> Result<Rate> {
        let client = |number: usize| {
            let address = self.clients.get(number % self.clients.len()).cloned().unwrap_or_default();
            async move {
                let channel: Channel = Endpoint::from_shared(address)?.tcp_nodelay(true).connect().await?;
                let (mut grpc, mut count) = (tonic::client::Grpc::new(channel), 0_u64);
                repeat(seconds, async || {
                    count += 1;
                    grpc.ready().await?;
                    let put = Put { key: format!("{number}/{count}").into_bytes(), value: vec![7; VALUE] };
                    let path = PathAndQuery::from_static("/etcdserverpb.KV/Put");
                    let codec = tonic_prost::ProstCodec::<Put, ()>::default();
                    grpc.unary(tonic::Request::new(put), path, codec).await?;
                    Ok(())
                })
                .await
            }
        };
        let times = try_join_all((0..clients).map(client)).await?;
        Ok(rate("etcd", clients, seconds.max(1), times.concat()))
    }
}
