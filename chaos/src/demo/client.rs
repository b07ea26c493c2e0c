//! The demo's way to the cluster: the public gRPC API, as any console has it.
//!
//! ```text
//!   a call --> the node that answered last --fails--> the next running node --> .. --> the last error
//! ```

use std::collections::HashMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use api_messages::admin::{
    Command, ConfirmRecoveryKeyRequest, GetCommandRequest, ListReadingsRequest, Reading, RevealRecoveryKeyRequest,
    StatusReply, StatusRequest, SubmitCommandRequest, backups_client::BackupsClient, cluster_client::ClusterClient,
    commands_client::CommandsClient, readings_client::ReadingsClient,
};
use metering_model::meter::Action;
use tokio::time::timeout;
use tonic::{Code, Response, Status};

use crate::programs::{Access, Console, Node};
use crate::random::secret;

/// For a node to be connected.
const CONNECT_LIMIT: Duration = Duration::from_millis(500);
/// For one node to say how the cluster is.
const STATUS_LIMIT: Duration = Duration::from_secs(1);
/// For one node to answer any other call.
const CALL_LIMIT: Duration = Duration::from_secs(20);
/// Readings asked for at once; the most a node gives.
const READINGS_MAX: u32 = 10_000;

/// One node's process, for the screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct NodeProcess {
    pub(super) name: String,
    pub(super) address: SocketAddr,
    /// Its process id while it runs.
    pub(super) pid: Option<u32>,
}

/// The processes of all nodes, in the order in which they were added; clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct NodeProcesses {
    all: Arc<Mutex<Vec<NodeProcess>>>,
}

impl NodeProcesses {
    /// They are as these nodes now.
    pub(super) fn update(&self, nodes: &[Node]) {
        let process = |node: &Node| NodeProcess { name: node.name.clone(), address: node.address, pid: node.pid() };
        self.set(nodes.iter().map(process).collect());
    }

    pub(super) fn set(&self, processes: Vec<NodeProcess>) {
        *self.all.lock().unwrap_or_else(PoisonError::into_inner) = processes;
    }

    pub(super) fn all(&self) -> Vec<NodeProcess> {
        self.all.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub(super) fn running(&self) -> Vec<NodeProcess> {
        self.all().into_iter().filter(|process| process.pid.is_some()).collect()
    }
}

/// Asks the node that answered last, and where it does not answer the others. Clones share what they know.
#[derive(Debug, Clone)]
pub(super) struct Client {
    processes: NodeProcesses,
    /// The file that lets this program in.
    contexts: PathBuf,
    connections: Arc<Mutex<Connections>>,
}

#[derive(Debug, Default)]
struct Connections {
    consoles: HashMap<SocketAddr, Console>,
    answered: Option<SocketAddr>,
}

/// Whether another node may do what this one could not.
const fn may_be_done_by_another(code: Code) -> bool {
    !matches!(
        code,
        Code::InvalidArgument | Code::NotFound | Code::AlreadyExists | Code::FailedPrecondition | Code::Unimplemented
    )
}

impl Client {
    /// Asks those of `processes` that run.
    pub(super) fn new(processes: NodeProcesses, contexts: PathBuf) -> Self {
        Self { processes, contexts, connections: Arc::default() }
    }

    fn with_connections<T>(&self, act: impl FnOnce(&mut Connections) -> T) -> T {
        act(&mut self.connections.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn console(&self, address: SocketAddr) -> Result<Console> {
        if let Some(known) = self.with_connections(|connections| connections.consoles.get(&address).cloned()) {
            return Ok(known);
        }
        let console = Access::load(&self.contexts)?.console(address, CONNECT_LIMIT)?;
        self.with_connections(|connections| connections.consoles.insert(address, console.clone()));
        Ok(console)
    }

    /// The nodes that run; the one that answered last comes first.
    fn in_turn(&self) -> Vec<SocketAddr> {
        let mut nodes: Vec<SocketAddr> = self.processes.running().iter().map(|node| node.address).collect();
        let answered = self.with_connections(|connections| connections.answered);
        nodes.sort_by_key(|address| Some(*address) != answered);
        nodes
    }

    /// The way to the node that answered last, for several calls in a row.
    pub(super) fn any_console(&self) -> Result<Console> {
        self.console(*self.in_turn().first().context("no node runs")?)
    }

    async fn ask<T>(&self, what: &str, limit: Duration, call: impl AsyncFn(Console) -> Reply<T>) -> Result<T> {
        let mut last = Status::unavailable("no node runs");
        for address in self.in_turn() {
            let answer = timeout(limit, call(self.console(address)?)).await;
            match answer
                .unwrap_or_else(|_| Err(Status::deadline_exceeded(format!("{address}: no answer in {limit:?}"))))
            {
                Ok(reply) => {
                    self.with_connections(|connections| connections.answered = Some(address));
                    return Ok(reply.into_inner());
                }
                Err(status) if may_be_done_by_another(status.code()) => last = status,
                Err(status) => bail!("{what}: {}", status.message()),
            }
        }
        bail!("{what}: {}: {}", last.code(), last.message())
    }

    /// How the cluster is; from a node's own memory where no leader answers.
    pub(super) async fn status(&self) -> Result<StatusReply> {
        match self.status_of(false).await {
            Ok(status) => Ok(status),
            Err(_) => self.status_of(true).await,
        }
    }

    async fn status_of(&self, local: bool) -> Result<StatusReply> {
        let call =
            async |channel| ClusterClient::new(channel).status(StatusRequest { local, ..Default::default() }).await;
        self.ask("status", STATUS_LIMIT, call).await
    }

    /// Ends the status's request for a copy of the recovery key: nobody has to keep the demo's backups.
    pub(super) async fn confirm_recovery_key(&self) -> Result<()> {
        let call = async |channel| {
            let mut backups = BackupsClient::new(channel);
            let recovery_key =
                backups.reveal_recovery_key(RevealRecoveryKeyRequest {}).await?.into_inner().recovery_key;
            backups.confirm_recovery_key(ConfirmRecoveryKeyRequest { recovery_key }).await
        };
        self.ask("the recovery key", CALL_LIMIT, call).await.map(drop)
    }

    /// The stored readings of slots from `from` on, Unix milliseconds; the newest first.
    pub(super) async fn readings(&self, from: u64) -> Result<Vec<Reading>> {
        let request = ListReadingsRequest { from, limit: READINGS_MAX, ..ListReadingsRequest::default() };
        let call = async |channel| {
            let mut client = ReadingsClient::new(channel).max_decoding_message_size(usize::MAX);
            client.list(request.clone()).await
        };
        Ok(self.ask("readings", CALL_LIMIT, call).await?.readings)
    }

    /// Asks for something to be done to a meter.
    pub(super) async fn submit(&self, meter: &str, action: &Action) -> Result<Command> {
        let (meter, action) = (meter.to_owned(), action.name().to_owned());
        let request =
            SubmitCommandRequest { meter, action, deadline_ms: 0, key: secret()?, asked_by: "demo".to_owned() };
        let call = async |channel| CommandsClient::new(channel).submit(request.clone()).await;
        self.ask("command", CALL_LIMIT, call).await
    }

    /// What became of a command so far.
    pub(super) async fn command(&self, id: u64) -> Result<Command> {
        let call = async |channel| CommandsClient::new(channel).get(GetCommandRequest { id }).await;
        self.ask("command", CALL_LIMIT, call).await
    }
}

type Reply<T> = Result<Response<T>, Status>;

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;
    use crate::programs::free_address;

    #[tokio::test]
    async fn a_cluster_of_which_nobody_runs_is_named_as_such() {
        let client = Client::new(NodeProcesses::default(), PathBuf::new());
        let text = client.status().await.expect_err("an error").to_string();
        assert!(text.contains("no node runs"), "{text}");
    }

    #[tokio::test]
    async fn a_node_that_is_gone_is_passed_over_within_the_limit() {
        let process = |name: &str| {
            let address = free_address(Ipv4Addr::LOCALHOST).expect("an address");
            NodeProcess { name: name.to_owned(), address, pid: Some(1) }
        };
        let processes = NodeProcesses::default();
        processes.set(vec![process("node-1"), process("node-2")]);
        let failed = timeout(2 * STATUS_LIMIT, Client::new(processes, PathBuf::new()).status())
            .await
            .expect("an answer in time");
        assert!(failed.is_err());
    }
}
