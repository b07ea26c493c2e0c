//! One `hearth` node: its files, its process, and how it is asked.
//!
//! ```text
//!   new: config.toml --> init | join --> start --> runs --kill | stop--> start ..
//! ```

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use api_messages::admin::access_client::AccessClient;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::heat_client::HeatClient;
use api_messages::admin::ledger_client::LedgerClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::plant_client::PlantClient;
use api_messages::admin::readings_client::ReadingsClient;
use api_messages::admin::{StatusReply, StatusRequest};
use tokio::process::Command;
use tokio::time::timeout;

use super::access::{Access, CONTEXTS_VARIABLE, Console};
use super::address::free_address;
use super::process::{Process, Program, cpu_time, resident_bytes};
use crate::clock::Stamp;

/// The file with the token of the first administrator, beside the directories of the nodes.
pub(super) const CONTEXTS: &str = "contexts.toml";
/// For a connection to a node to be made.
const CONNECT_LIMIT: Duration = Duration::from_millis(500);
/// For a node's status.
const STATUS_LIMIT: Duration = Duration::from_secs(2);
/// For a command of `hearth` that does not serve.
const COMMAND_LIMIT: Duration = Duration::from_secs(60);
/// A dump or restore takes the longer, the longer the cluster has run.
const DATABASE_LIMIT: Duration = Duration::from_secs(600);
/// For a node to hand over its lines and end.
const STOP_LIMIT: Duration = Duration::from_secs(60);
/// Node n has the loopback address that ends in this and n more.
const FIRST_HOST: u8 = 10;

/// Where a node runs.
#[derive(Debug, Clone)]
pub struct Host {
    /// Where it listens, and from where it speaks to TCP lines: simulated meters tell nodes apart by it.
    pub address: SocketAddr,
    /// The command that runs a program there; empty on this host.
    pub enter: Vec<String>,
}

impl Host {
    /// This host, with the loopback address of node number `number`.
    pub fn here(number: u8) -> Result<Self> {
        Ok(Self { address: node_address(number)?, enter: Vec::new() })
    }
}

/// If the root of the nodes has this folder, they load its meter profiles.
pub const PROFILES: &str = "profiles";

/// A free port of node number `number`'s own loopback address.
pub fn node_address(number: u8) -> Result<SocketAddr> {
    let last = FIRST_HOST.checked_add(number).context("there are too many nodes: each needs an address of its own")?;
    free_address(Ipv4Addr::new(127, 0, 0, last))
}

/// A node. Its process ends when this is dropped.
#[derive(Debug)]
pub struct Node {
    /// `node-1` ..
    pub name: String,
    /// Where it listens.
    pub address: SocketAddr,
    /// Files it may have open; the system's limit if absent.
    pub open_files: Option<u32>,
    /// The program that it is started as next.
    pub hearth: PathBuf,
    /// The command that runs it; see [`Host::enter`].
    pub enter: Vec<String>,
    dir: PathBuf,
    /// What lets this program in: `hearth init` of the first node writes it.
    contexts: PathBuf,
    console: OnceLock<Console>,
    process: Option<Process>,
}

impl Node {
    /// Node number `number` on `host`, in a directory within `root`, not running yet. `settings` are more lines of its
    /// configuration; those before the first table belong to `[polling]`.
    pub fn new(hearth: &Path, root: &Path, number: u8, host: Host, settings: &str) -> Result<Self> {
        let name = format!("node-{number}");
        let dir = root.join(&name);
        std::fs::create_dir_all(&dir).with_context(|| format!("directory {}", dir.display()))?;
        let Host { address, enter } = host;
        let (hearth, contexts, console) = (hearth.to_owned(), root.join(CONTEXTS), OnceLock::new());
        let node = Self { name, address, open_files: None, hearth, enter, dir, contexts, console, process: None };
        let text = node.configuration() + settings;
        std::fs::write(node.config(), text).with_context(|| node.config().display().to_string())?;
        Ok(node)
    }

    fn config(&self) -> PathBuf {
        self.dir.join("config.toml")
    }

    /// Where it keeps what is durable.
    pub fn data_dir(&self) -> PathBuf {
        self.dir.join("data")
    }

    /// A node may vote after a second: tests and people wait for it.
    fn configuration(&self) -> String {
        let Self { name, address, .. } = self;
        let profiles = Some(self.dir.with_file_name(PROFILES)).filter(|folder| folder.exists());
        let profiles = profiles.map(|folder| format!("profiles = \"{}\"\n", folder.display())).unwrap_or_default();
        format!(
            "[node]\nname = \"{name}\"\ndata_dir = \"{}\"\nlisten = \"{address}\"\n{profiles}\n\
             [membership]\nstable_for = \"1s\"\n\n[polling]\nsource = \"{}\"\n",
            self.data_dir().display(),
            address.ip()
        )
    }

    /// `hearth COMMAND --config .. MORE`; `command` may be several words.
    pub fn program(&self, command: &str, more: &[&str]) -> Program {
        let limit = self.open_files.map(|files| format!("ulimit -n {files} && exec \"$0\" \"$@\""));
        let limit = limit.into_iter().flat_map(|script| ["sh".to_owned(), "-c".to_owned(), script]);
        let mut words = self.enter.iter().cloned().chain(limit).map(OsString::from).collect::<Vec<_>>();
        words.push(self.hearth.clone().into());
        words.extend(command.split(' ').map(OsString::from));
        words.extend(["--config".into(), self.config().into()]);
        words.extend(more.iter().map(OsString::from));
        let path = PathBuf::from(words.remove(0));
        let env = vec![(CONTEXTS_VARIABLE, self.contexts.clone())];
        Program { name: format!("hearth {command} of {}", self.name), path, args: words, env, log: self.log() }
    }

    /// Runs `hearth COMMAND --config .. MORE` to its end; gives its command line.
    pub async fn command(&self, command: &str, more: &[&str]) -> Result<String> {
        let program = self.program(command, more);
        program.run(if command.starts_with("database") { DATABASE_LIMIT } else { COMMAND_LIMIT }).await?;
        Ok(program.command_line("hearth"))
    }

    /// Runs `hearth join`, with the token where neither the process list nor the command line that it gives shows it.
    pub async fn join(&self, peer: &str, token: &str) -> Result<String> {
        let mut program = self.program("join", &["--peer", peer]);
        program.env.push(("HEARTH_JOIN_TOKEN", token.into()));
        program.run(COMMAND_LIMIT).await?;
        Ok(program.command_line("hearth"))
    }

    /// Logs in the person who started this program, so that `hearth` in another terminal finds the cluster.
    pub async fn log_in_person(&self, context: &str) -> Result<()> {
        let config = self.config();
        let args = ["login", "--name", context, "--node"].map(OsString::from).into_iter().chain([config.into()]);
        self.run_for_person(args).await
    }

    /// Adds an administrator with a password, for the web console.
    pub async fn add_administrator(&self, name: &str, password: &str) -> Result<()> {
        let file = self.dir.join("password");
        std::fs::write(&file, password).with_context(|| file.display().to_string())?;
        let mut command = Command::new(&self.hearth);
        command.args(["user", "set", name, "--role", "admin", "--password-file"]).arg(file);
        run(command.env(CONTEXTS_VARIABLE, &self.contexts)).await
    }

    /// Forgets that.
    pub async fn log_out_person(&self, context: &str) -> Result<()> {
        self.run_for_person(["context", "remove", context].map(OsString::from)).await
    }

    async fn run_for_person(&self, args: impl IntoIterator<Item = OsString>) -> Result<()> {
        run(Command::new(&self.hearth).args(args)).await
    }

    /// What it and its commands print.
    pub fn log(&self) -> PathBuf {
        self.dir.join("log")
    }

    /// Starts it serving; gives its command line.
    pub fn start(&mut self) -> Result<String> {
        self.start_with(&[])
    }

    /// The same, with these flags.
    pub fn start_with(&mut self, flags: &[&str]) -> Result<String> {
        if let Some(running) = &self.process {
            bail!("{} runs already, pid {}", self.name, running.pid());
        }
        let program = self.program("serve", flags);
        self.process = Some(program.start()?);
        Ok(program.command_line("hearth"))
    }

    /// kill -9; gives the moment before it.
    pub async fn kill(&mut self) -> Result<Stamp> {
        ensure!(self.ended().is_none(), "{} ended by itself: see {}", self.name, self.log().display());
        let process = self.process.take().with_context(|| format!("{} does not run", self.name))?;
        let at = Stamp::now();
        process.kill().await?;
        Ok(at)
    }

    /// Pauses its process, or lets it continue.
    pub fn freeze(&self, is_frozen: bool) {
        self.process.iter().for_each(|process| process.freeze(is_frozen));
    }

    /// Lets it stop in good order, and waits for its end.
    pub async fn stop(&mut self) -> Result<()> {
        let process = self.process.take().with_context(|| format!("{} does not run", self.name))?;
        process.stop(STOP_LIMIT).await
    }

    /// Where its process ended though nobody asked it to: how, and what it said last. It counts as stopped from then on.
    pub fn ended(&mut self) -> Option<String> {
        let process = self.process.as_mut()?;
        let status = process.ended()?;
        let text = format!("{} ended by itself, {status}{}", self.name, process.log_tail());
        self.process = None;
        Some(text)
    }

    /// When its process ended, Unix ms, until [`Self::ended`] has told of it.
    pub fn ended_at(&self) -> Option<i64> {
        Some(self.process.as_ref()?.ended_at()?.wall / 1_000)
    }

    /// Whether it was started and not stopped.
    pub const fn is_up(&self) -> bool {
        self.process.is_some()
    }

    /// What the ledger calls it when it speaks: by its address, or by its process.
    pub fn names(&self) -> BTreeSet<String> {
        let pid = self.pid().map(|pid| format!("pid {pid}"));
        pid.into_iter().chain([self.address.ip().to_string()]).collect()
    }

    /// Its process id while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().map(Process::pid)
    }

    /// The memory it occupies while it runs.
    pub fn resident_bytes(&self) -> Option<u64> {
        resident_bytes(self.pid()?)
    }

    /// The processor time it took since it was started.
    pub fn cpu_time(&self) -> Option<Duration> {
        cpu_time(self.pid()?)
    }

    /// Its status: its own view, or the cluster's; none while it cannot say.
    pub async fn status(&self, local: bool) -> Option<StatusReply> {
        let request = StatusRequest { local, digest: false };
        Some(timeout(STATUS_LIMIT, self.cluster().status(request)).await.ok()?.ok()?.into_inner())
    }

    /// The connection on which it is asked. Before the cluster has its first node nobody can ask it.
    pub fn console(&self) -> Console {
        let connect = || Access::load(&self.contexts)?.console(self.address, CONNECT_LIMIT);
        let made = || connect().expect("the cluster has its first node, which was asked for access");
        self.console.get_or_init(made).clone()
    }

    /// The file that lets `hearth` in, for the environment variable [`CONTEXTS_VARIABLE`].
    pub fn contexts(&self) -> &Path {
        &self.contexts
    }

    pub fn access(&self) -> AccessClient<Console> {
        AccessClient::new(self.console())
    }

    pub fn billing(&self) -> BillingClient<Console> {
        BillingClient::new(self.console())
    }

    pub fn cluster(&self) -> ClusterClient<Console> {
        ClusterClient::new(self.console())
    }

    pub fn commands(&self) -> CommandsClient<Console> {
        CommandsClient::new(self.console())
    }

    /// On a connection of its own.
    pub fn new_commands(&self) -> Result<CommandsClient<Console>> {
        Ok(CommandsClient::new(Access::load(&self.contexts)?.console(self.address, CONNECT_LIMIT)?))
    }

    pub fn heat(&self) -> HeatClient<Console> {
        HeatClient::new(self.console())
    }

    pub fn ledger(&self) -> LedgerClient<Console> {
        LedgerClient::new(self.console())
    }

    pub fn plant(&self) -> PlantClient<Console> {
        PlantClient::new(self.console())
    }

    pub fn readings(&self) -> ReadingsClient<Console> {
        ReadingsClient::new(self.console())
    }

    pub fn lines(&self) -> LinesClient<Console> {
        LinesClient::new(self.console())
    }

    pub fn meters(&self) -> MetersClient<Console> {
        MetersClient::new(self.console())
    }
}

/// Runs `hearth` to its end; what it complains about is the error.
async fn run(command: &mut Command) -> Result<()> {
    let output = timeout(COMMAND_LIMIT, command.stdin(Stdio::null()).output()).await;
    let output = output.context("hearth does not end")?.context("hearth")?;
    ensure!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr).trim());
    Ok(())
}
