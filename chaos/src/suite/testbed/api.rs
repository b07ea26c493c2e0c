//! How clients and the operator reach the nodes: by gRPC, and by the command line.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Output, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::process::Command;
use tokio::time::timeout;
use tonic::{Code, Response, Status};

use super::Server;
use crate::programs::{Access, CONTEXTS_VARIABLE, Console};
use crate::random::Random;

const CONNECT_LIMIT: Duration = Duration::from_millis(500);
/// A client gives up on a call after this time, and tries another node.
const CALL_LIMIT: Duration = Duration::from_secs(3);
const COMMAND_LIMIT: Duration = Duration::from_secs(30);

pub struct Api {
    contexts: PathBuf,
    hearth: PathBuf,
    addresses: BTreeMap<String, SocketAddr>,
    /// The nodes that clients know of, whether they run or not.
    listed: RefCell<BTreeSet<String>>,
    connections: RefCell<BTreeMap<String, Console>>,
}

impl Api {
    /// The last of the servers is not listed yet.
    pub fn new(contexts: PathBuf, hearth: &Path, servers: &[Server]) -> Self {
        Self {
            contexts,
            hearth: hearth.to_owned(),
            addresses: servers.iter().map(|server| (server.name.clone(), server.address)).collect(),
            listed: RefCell::new(servers.iter().rev().skip(1).map(|server| server.name.clone()).collect()),
            connections: RefCell::default(),
        }
    }

    pub fn list(&self, node: &str, is_listed: bool) {
        let mut listed = self.listed.borrow_mut();
        if is_listed {
            listed.insert(node.to_owned())
        } else {
            listed.remove(node)
        };
    }

    pub fn nodes(&self) -> Vec<String> {
        self.listed.borrow().iter().cloned().collect()
    }

    pub fn address(&self, node: &str) -> Result<SocketAddr> {
        self.addresses.get(node).copied().context("no such node")
    }

    pub fn contexts(&self) -> &Path {
        &self.contexts
    }

    pub fn any_node(&self, random: &mut Random) -> String {
        random.pick(&self.nodes()).cloned().unwrap_or_default()
    }

    /// One call to one node, as the administrator.
    pub async fn call<T>(
        &self,
        node: &str,
        call: impl AsyncFnOnce(Console) -> Result<Response<T>, Status>,
    ) -> Result<T, Status> {
        self.call_within(CALL_LIMIT, node, call).await
    }

    /// The same, for a report or an export, which a busy machine takes longer to answer.
    pub async fn call_patiently<T>(
        &self,
        node: &str,
        call: impl AsyncFnOnce(Console) -> Result<Response<T>, Status>,
    ) -> Result<T, Status> {
        self.call_within(COMMAND_LIMIT, node, call).await
    }

    async fn call_within<T>(
        &self,
        limit: Duration,
        node: &str,
        call: impl AsyncFnOnce(Console) -> Result<Response<T>, Status>,
    ) -> Result<T, Status> {
        let known = self.connections.borrow().get(node).cloned();
        let console = known.map_or_else(|| self.connect(node, None), Ok)?;
        self.connections.borrow_mut().insert(node.to_owned(), console.clone());
        let answer = within(limit, call(console)).await;
        // The connection may be dead, or of a certificate authority that has been replaced.
        if answer
            .as_ref()
            .is_err_and(|status| status.code() == Code::DeadlineExceeded || std::error::Error::source(status).is_some())
        {
            self.connections.borrow_mut().remove(node);
        }
        answer
    }

    /// One call on a new connection, with another token.
    pub async fn call_with<T>(
        &self,
        token: &str,
        node: &str,
        call: impl AsyncFnOnce(Console) -> Result<Response<T>, Status>,
    ) -> Result<T, Status> {
        within(CALL_LIMIT, call(self.connect(node, Some(token))?)).await
    }

    fn connect(&self, node: &str, token: Option<&str>) -> Result<Console, Status> {
        let connect = || {
            let access = Access::load(&self.contexts)?;
            let access = token.into_iter().fold(access, Access::with_token);
            access.console(self.address(node)?, CONNECT_LIMIT)
        };
        connect().map_err(|error| Status::unavailable(format!("{node}: {error:#}")))
    }

    /// Runs `hearth` with these arguments against the listed nodes; gives what it prints.
    pub async fn hearth(&self, args: &[&str]) -> Result<String> {
        let output = self.hearth_output(args).await?;
        let complaint = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success(), "hearth {}: {}", args.join(" "), complaint.trim());
        Ok(String::from_utf8_lossy(&output.stdout).into_owned())
    }

    /// The same, with any exit code.
    pub async fn hearth_output(&self, args: &[&str]) -> Result<Output> {
        let nodes = self.nodes();
        let at = nodes.iter().filter_map(|node| self.addresses.get(node)).map(|address| format!("--at={address}"));
        let mut command = Command::new(&self.hearth);
        command.args(args).args(at).env(CONTEXTS_VARIABLE, &self.contexts).stdin(Stdio::null()).kill_on_drop(true);
        let output = timeout(COMMAND_LIMIT, command.output()).await;
        Ok(output.with_context(|| format!("hearth {} does not end", args.join(" ")))??)
    }
}

async fn within<T>(limit: Duration, call: impl Future<Output = Result<Response<T>, Status>>) -> Result<T, Status> {
    let answer = timeout(limit, call).await.map_err(|_| Status::deadline_exceeded("no answer in time"))?;
    answer.map(Response::into_inner)
}
