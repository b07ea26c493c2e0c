//! Several `hearth` nodes that are one cluster.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use api_messages::admin::{
    Calendar, CreateJoinTokenRequest, ImportLinesRequest, ImportMetersRequest, ImportReply, Line, LineSpec,
    ListLinesRequest, MeterSpec, Node as NodeStatus, NodeRole, SetCalendarRequest, StatusReply,
};
use futures::future::join_all;
use tokio::time::sleep;

use super::node::{CONTEXTS, Host, Node};
use crate::field::config::Config;
use crate::field::import;
use crate::random::secret;

/// For a node that was just started to answer.
const START_LIMIT: Duration = Duration::from_secs(30);
/// From look to look.
pub const LOOK_EVERY: Duration = Duration::from_millis(25);
/// Lines in one answer.
const PAGE: u32 = 10_000;
/// Rows of one import.
pub(crate) const IMPORT_ROWS: usize = 5_000;

/// The cluster. Its nodes end when this is dropped.
#[derive(Debug)]
pub struct Cluster {
    hearth: PathBuf,
    dir: PathBuf,
    nodes: Vec<Node>,
}

impl Cluster {
    /// A cluster without nodes; their files will be in `dir`.
    pub fn new(hearth: &Path, dir: &Path) -> Self {
        Self { hearth: hearth.to_owned(), dir: dir.to_owned(), nodes: Vec::new() }
    }

    /// The file that lets `hearth` and this program in.
    pub fn contexts(&self) -> PathBuf {
        self.dir.join(CONTEXTS)
    }

    /// Starts a new cluster of `count` nodes with its files in `dir`.
    pub async fn start(hearth: &Path, dir: &Path, count: u8) -> Result<Self> {
        Self::start_with(hearth, dir, &vec![String::new(); usize::from(count)]).await
    }

    /// The same, of as many nodes as there are settings of their own.
    pub async fn start_with(hearth: &Path, dir: &Path, settings: &[String]) -> Result<Self> {
        let hosts = (1..).zip(settings).map(|(number, _)| Host::here(number));
        Self::start_on(hearth, dir, hosts.collect::<Result<_>>()?, settings).await
    }

    /// The same, one node on each of these hosts.
    pub async fn start_on(hearth: &Path, dir: &Path, hosts: Vec<Host>, settings: &[String]) -> Result<Self> {
        let mut cluster = Self::new(hearth, dir);
        for (host, settings) in hosts.into_iter().zip(settings) {
            cluster.grow(host, settings).await?;
        }
        Ok(cluster)
    }

    /// Adds a node, starts it, and waits until it answers.
    pub async fn grow(&mut self, host: Host, settings: &str) -> Result<()> {
        self.add(host, settings).await?;
        let node = self.nodes.last_mut().context("a node that was just added")?;
        node.start()?;
        answers(node).await
    }

    /// Adds a node that does not run yet: the first founds the cluster, the others join a node that runs. Gives the command
    /// line that did it.
    pub async fn add(&mut self, host: Host, settings: &str) -> Result<String> {
        let number = u8::try_from(self.nodes.len() + 1).context("a cluster of more nodes than there are addresses")?;
        let node = Node::new(&self.hearth, &self.dir, number, host, settings)?;
        let done = if self.nodes.is_empty() {
            node.command("init", &["--cluster-name", "demo"]).await?
        } else {
            let peer = self.up().next().context("no node runs that a new one could join: restart them first")?;
            let request = CreateJoinTokenRequest::default();
            let token =
                peer.access().create_join_token(request).await.context("a token for a new node")?.into_inner().token;
            node.join(&peer.address.to_string(), &token).await?
        };
        self.nodes.push(node);
        Ok(done)
    }

    /// Imports all lines and meters of the field.
    pub async fn import(&self, config: &Config, endpoints: &[String]) -> Result<()> {
        self.import_lines(import::lines(config, endpoints)).await?;
        self.import_meters(import::meters(config)).await
    }

    /// Chooses the plant's time zone. Without that, its first billing run has a doubt.
    pub async fn choose_zone(&self, zone: &str) -> Result<()> {
        let calendar = Some(Calendar { zone: zone.to_owned(), ..Default::default() });
        let request = SetCalendarRequest { calendar, dry_run: false, key: secret()? };
        self.up().next().context("no node runs")?.plant().set_calendar(request).await.context("the time zone")?;
        Ok(())
    }

    pub async fn import_lines(&self, lines: Vec<LineSpec>) -> Result<()> {
        let node = self.up().next().context("no node runs")?;
        for part in lines.chunks(IMPORT_ROWS) {
            let request = ImportLinesRequest { lines: part.to_vec(), key: secret()?, options: None };
            whole(&node.lines().import(request).await.context("import of lines")?.into_inner())?;
        }
        Ok(())
    }

    pub async fn import_meters(&self, meters: Vec<MeterSpec>) -> Result<()> {
        let node = self.up().next().context("no node runs")?;
        for part in meters.chunks(IMPORT_ROWS) {
            let request = ImportMetersRequest { meters: part.to_vec(), key: secret()?, options: None };
            whole(&node.meters().import(request).await.context("import of meters")?.into_inner())?;
        }
        Ok(())
    }

    /// Waits until every line has an owner, at most `limit`.
    pub async fn until_held(&self, limit: Duration) -> Result<()> {
        let began = Instant::now();
        loop {
            let lines = self.lines().await.unwrap_or_default();
            if !lines.is_empty() && lines.iter().all(|line| line.node > 0) {
                return Ok(());
            }
            ensure!(began.elapsed() < limit, "a line without an owner for {limit:?}: see the node's log");
            sleep(LOOK_EVERY).await;
        }
    }

    /// Waits until every node has a vote, at most `limit`: before that the cluster does not survive the loss of any node.
    pub async fn until_all_vote(&self, limit: Duration) -> Result<()> {
        let began = Instant::now();
        let is_voter = |node: &NodeStatus| [NodeRole::Leader, NodeRole::Voter].contains(&node.role());
        loop {
            let nodes = self.status().await.unwrap_or_default().nodes;
            if nodes.iter().filter(|node| is_voter(node)).count() == self.nodes.len() {
                return Ok(());
            }
            ensure!(began.elapsed() < limit, "a node without a vote for {limit:?}: see the nodes' logs");
            sleep(LOOK_EVERY).await;
        }
    }

    /// The nodes that run.
    pub fn up(&self) -> impl Iterator<Item = &Node> {
        self.nodes.iter().filter(|node| node.is_up())
    }

    /// kill -9 of all nodes that run.
    pub async fn kill_all(&mut self) -> Result<()> {
        for node in self.nodes.iter_mut().filter(|node| node.is_up()) {
            node.kill().await?;
        }
        Ok(())
    }

    /// Starts all nodes that do not run; their names, and the command lines that did it.
    pub fn start_all(&mut self) -> Result<Vec<(String, String)>> {
        let down = self.nodes.iter_mut().filter(|node| !node.is_up());
        down.map(|node| Ok((node.name.clone(), node.start()?))).collect()
    }

    /// Lets all nodes stop in good order; what each that did not has to say.
    pub async fn stop_all(&mut self) -> Vec<anyhow::Error> {
        let running = self.nodes.iter_mut().filter(|node| node.is_up());
        join_all(running.map(Node::stop)).await.into_iter().filter_map(Result::err).collect()
    }

    /// What a node has to say whose process ended though nobody asked it to.
    pub fn ended(&mut self) -> Option<String> {
        self.nodes.iter_mut().find_map(Node::ended)
    }

    /// All nodes.
    pub fn nodes(&self) -> &[Node] {
        &self.nodes
    }

    /// Gives its nodes away, running as they are.
    pub fn into_nodes(self) -> Vec<Node> {
        self.nodes
    }

    /// The node of this name.
    pub fn node(&mut self, name: &str) -> Result<&mut Node> {
        let known = self.nodes.iter().map(|node| node.name.as_str()).collect::<Vec<_>>().join(", ");
        let node = self.nodes.iter_mut().find(|node| node.name == name);
        node.with_context(|| format!("there is no {name}: the cluster has {known}"))
    }

    /// What the first node that can say says of the cluster.
    pub async fn status(&self) -> Option<StatusReply> {
        for node in self.up() {
            if let Some(status) = node.status(false).await {
                return Some(status);
            }
        }
        None
    }

    /// All lines, as the first node that can say says.
    pub async fn lines(&self) -> Option<Vec<Line>> {
        for node in self.up() {
            let request = ListLinesRequest { limit: PAGE, ..ListLinesRequest::default() };
            if let Ok(reply) = node.lines().list(request).await {
                return Some(reply.into_inner().lines);
            }
        }
        None
    }
}

async fn answers(node: &Node) -> Result<()> {
    let began = Instant::now();
    while node.status(false).await.is_none() {
        if began.elapsed() > START_LIMIT {
            bail!("{} does not answer within {START_LIMIT:?}: see its log", node.name);
        }
        sleep(LOOK_EVERY).await;
    }
    Ok(())
}

/// An error where a row was refused.
pub(crate) fn whole(reply: &ImportReply) -> Result<()> {
    let Some(error) = reply.errors.first() else { return Ok(()) };
    bail!(
        "import refused, {} rows; the first: row {}, column {}: {}",
        reply.errors.len(),
        error.row,
        error.column,
        error.message
    )
}
