//! A gateway is unplugged, one meter is dead, and somebody locks the table of readings.
//!
//! ```text
//!   node --> 127.0.1.1:PORT --> line        unplugged: connections break, and new ones are refused
//! ```

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use api_messages::admin::{ListLinesRequest, MeterSpec, MetersStatus, RemoveMeterRequest, StatusReply};
use mysql_async::prelude::Queryable as _;
use tokio::io::copy_bidirectional;
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::process::Command;
use tokio::task::JoinSet;
use tokio::time::sleep;

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Scenario, Setup, Site, SitePlan};
use crate::programs::CONTEXTS_VARIABLE;

/// See the claim.
pub const SCENARIO: Scenario = Scenario {
    name: "silent-meters",
    claim: "the status tells which meters are silent and why, each once, and that nothing is wrong after the repair",
    own_network: false,
    run: |setup, checks| Box::pin(run(setup, checks)),
};

/// Lines behind the gateway.
const BEHIND: usize = 2;
const DEAD: &str = "dead";

async fn run(setup: &Setup, checks: &mut Checks) -> Result<()> {
    let plan = SitePlan::default();
    let site = Site::start_without_meters(setup, &plan).await?;
    site.cluster.until_all_vote(PATIENCE).await?;
    let mut endpoints = site.field.endpoints().to_vec();
    let mut gateway = Gateway::start(endpoints.iter_mut().take(BEHIND)).await?;
    site.cluster.import(&site.config, &endpoints).await?;
    site.cluster.until_held(PATIENCE).await?;
    let status = until(&site, "all meters are read", is_sound).await?;
    let seen = (exit_code(setup, &site).await?, status.reading.unwrap_or_default().silent);
    checks.add("nothing is wrong where every meter is read", seen == (0, 0), format!("exit code, silent: {seen:?}"));

    add_dead_meter(&site).await?;
    let status = until(&site, "the dead meter is named", |status| has(status, "meters-silent")).await?;
    let seen = (exit_code(setup, &site).await?, causes(&status));
    let expected = (0, vec![("meters-silent".to_owned(), 1)]);
    checks.add("one dead meter is a warning", seen == expected, format!("{seen:?}"));

    let mut locker = site.database().await?;
    locker.query_drop("LOCK TABLES reading READ").await.context("a lock of the table")?;
    gateway.unplug().await;
    let behind: usize = site.config.lines.iter().take(BEHIND).map(|line| line.named.len()).sum();
    let all = behind as u64 + 1;
    let status = until(&site, "the gateway is blamed for all its meters", |status| {
        has(status, "gateway-silent") && reading(status).silent == all
    })
    .await?;
    let seen = causes(&status);
    let expected = [("gateway-silent".to_owned(), behind as u64), ("meters-silent".to_owned(), 1)];
    checks.add("each silent meter is counted once, under its cause", seen == expected, format!("{seen:?}"));
    let code = exit_code(setup, &site).await?;
    checks.add("a silent gateway is critical", code == 1, format!("exit code {code}"));
    let down = down_lines(&site).await?;
    let expected: Vec<_> = site
        .config
        .lines
        .iter()
        .take(BEHIND)
        .map(|line| (line.name.clone(), "connection-refused".to_owned()))
        .collect();
    checks.add("exactly the lines of the gateway are down, and say why", down == expected, format!("{down:?}"));
    until(&site, "the lock is told", |status| has(status, "database-stalled")).await?;
    checks.add("a lock that stops all writes is told", true, "database-stalled");

    locker.query_drop("UNLOCK TABLES").await?;
    gateway.plug_in().await?;
    remove_dead_meter(&site).await?;
    until(&site, "nothing is wrong after the repair", is_sound).await?;
    let code = exit_code(setup, &site).await?;
    checks.add("nothing is wrong after the repair", code == 0, format!("exit code {code}"));
    site.judged(checks).await?;
    Ok(())
}

fn reading(status: &StatusReply) -> MetersStatus {
    status.reading.clone().unwrap_or_default()
}

/// Every meter is read, and there is no problem but the request for a copy of the recovery key.
fn is_sound(status: &StatusReply) -> bool {
    let reading = reading(status);
    let known = reading.counts.unwrap_or_default().known;
    known == status.meters
        && reading.silent == 0
        && status.problems.iter().all(|problem| problem.code == "recovery-key-unconfirmed")
}

fn has(status: &StatusReply, code: &str) -> bool {
    status.problems.iter().any(|problem| problem.code == code)
}

fn causes(status: &StatusReply) -> Vec<(String, u64)> {
    reading(status).causes.into_iter().map(|cause| (cause.code, cause.meters)).collect()
}

/// The first status that is as it should be.
async fn until(site: &Site, what: &str, is_so: impl Fn(&StatusReply) -> bool) -> Result<StatusReply> {
    let began = Instant::now();
    loop {
        let status = site.cluster.status().await.unwrap_or_default();
        if is_so(&status) {
            return Ok(status);
        }
        let (problems, reading) = (&status.problems, &status.reading);
        ensure!(began.elapsed() < PATIENCE, "not within {PATIENCE:?}: {what}: {problems:#?} {reading:#?}");
        sleep(LOOK_EVERY).await;
    }
}

/// With what `hearth status` ends.
async fn exit_code(setup: &Setup, site: &Site) -> Result<i32> {
    let node = site.cluster.up().next().context("no node runs")?;
    let mut command = Command::new(&setup.hearth);
    command.args(["--at", &node.address.to_string(), "status"]).env(CONTEXTS_VARIABLE, node.contexts());
    let output = command.output().await?;
    output.status.code().context("hearth status was killed")
}

async fn down_lines(site: &Site) -> Result<Vec<(String, String)>> {
    let node = site.cluster.up().next().context("no node runs")?;
    let request = ListLinesRequest { down: true, ..Default::default() };
    let lines = node.lines().list(request).await?.into_inner().lines;
    let shown =
        |line: api_messages::admin::Line| (line.spec.unwrap_or_default().name, line.condition.unwrap_or_default().code);
    Ok(lines.into_iter().map(shown).collect())
}

/// A meter that is registered on the last line, and is not there.
async fn add_dead_meter(site: &Site) -> Result<()> {
    let line = site.config.lines.last().context("no line")?;
    let meter = MeterSpec {
        name: DEAD.to_owned(),
        line: line.name.clone(),
        dialect: "mbus".to_owned(),
        address: "249".to_owned(),
        interval_s: site.config.interval_s,
        ..Default::default()
    };
    site.cluster.import_meters(vec![meter]).await
}

async fn remove_dead_meter(site: &Site) -> Result<()> {
    let node = site.cluster.up().next().context("no node runs")?;
    let request = RemoveMeterRequest { name: DEAD.to_owned(), key: String::new() };
    node.meters().remove(request).await.context("removal of a meter")?;
    Ok(())
}

/// The gateway's own address: its lines have a host of their own.
const HOST: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 1, 1));

/// A gateway of some lines.
#[derive(Debug)]
pub struct Gateway {
    /// Where each line is reached, and where it is.
    lines: Vec<(SocketAddr, SocketAddr)>,
    /// Dropped with everything that runs in them.
    ports: JoinSet<()>,
}

impl Gateway {
    /// Serves the lines at these endpoints, `tcp://HOST:PORT`, and puts its own endpoints in their place.
    pub async fn start<'e>(endpoints: impl Iterator<Item = &'e mut String>) -> Result<Self> {
        let mut gateway = Self { lines: Vec::new(), ports: JoinSet::new() };
        for endpoint in endpoints {
            let line = endpoint.strip_prefix("tcp://").with_context(|| format!("{endpoint}: no TCP line"))?;
            let line = line.parse().with_context(|| format!("endpoint {endpoint}"))?;
            let listener = TcpListener::bind((HOST, 0)).await.with_context(|| format!("a port of {HOST}"))?;
            let port = listener.local_addr().context("listener's own address")?;
            *endpoint = format!("tcp://{port}");
            gateway.lines.push((port, line));
            gateway.ports.spawn(serve(listener, line));
        }
        Ok(gateway)
    }

    /// Takes its plug out.
    pub async fn unplug(&mut self) {
        self.ports.shutdown().await;
    }

    /// Plugs it in again.
    pub async fn plug_in(&mut self) -> Result<()> {
        for (port, line) in &self.lines {
            let listener = TcpListener::bind(port).await.with_context(|| format!("{port}"))?;
            self.ports.spawn(serve(listener, *line));
        }
        Ok(())
    }
}

async fn serve(listener: TcpListener, line: SocketAddr) {
    let mut connections = JoinSet::new();
    while let Ok((node, peer)) = listener.accept().await {
        connections.spawn(forward(node, peer.ip(), line));
    }
}

/// The line sees the node's own address, by which the ledger names it.
async fn forward(mut node: TcpStream, from: IpAddr, line: SocketAddr) {
    let Ok(socket) = TcpSocket::new_v4() else { return };
    if socket.bind(SocketAddr::new(from, 0)).is_err() {
        return;
    }
    if let Ok(mut line) = socket.connect(line).await {
        // Either end may go at any moment.
        let _ = copy_bidirectional(&mut node, &mut line).await;
    }
}
