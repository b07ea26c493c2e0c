//! Real `hearth` processes on loopback, each with its own directory and port, gone when the test is.

pub mod access;
pub mod http2;

use std::future::Future;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::database_client::DatabaseClient;
use api_messages::admin::database_status::State as DatabaseState;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::{
    FlushDatabaseRequest, ImportLinesRequest, ImportMetersRequest, LineSpec, MeterSpec, NodeRole, StatusReply,
    StatusRequest,
};
use message_codes::Message;

use access::Console;
pub use test_support::ports::free_port;
use tonic::transport::Channel;

/// Whatever a test waits for comes within this, or the test has failed. Beside other tests, one may get a tenth of a CPU.
pub const PATIENCE: Duration = Duration::from_secs(240);
/// For one status. Its digest of a large state takes seconds on a busy machine, and calls that are given up pile up in the node.
const STATUS_LIMIT: Duration = Duration::from_secs(30);
/// From look to look: a tenth of the wait so far, within these. A look often starts a process or a TLS session.
const LOOK_MIN: Duration = Duration::from_millis(25);
const LOOK_MAX: Duration = Duration::from_millis(400);
/// With the default timing three idle debug nodes take half a CPU, and a busy machine makes them elect. The chaos tests keep it.
const RAFT: &str = "[raft]\nheartbeat = \"400ms\"\nelection_min = \"1200ms\"\nelection_max = \"1800ms\"\n";
/// A test with a database server takes its own dumps, unless it has a section `[backup]`. That spares every cluster the automatic ones.
const BACKUP: &str = "[backup]\nexternal = true\n";
/// Keeps a cluster at the feature level of the last release.
const HOLD: &str = "max_feature_level = 8\n";

/// The binary under test.
pub fn hearth() -> Command {
    program(Path::new(env!("CARGO_BIN_EXE_hearth")))
}

/// The test program that has the planted bug of this name.
pub fn hearth_with_bug(bug: &str) -> Command {
    let mut command = program(&Path::new(env!("CARGO_BIN_EXE_hearth")).with_file_name("hearth-planted"));
    command.env("HEARTH_PLANTED_BUG", bug);
    command
}

fn program(path: &Path) -> Command {
    let mut command = Command::new(path);
    command.env_remove("HEARTH_AT").env(access::VARIABLE, access::contexts()).stdin(Stdio::null());
    // Whatever proxy this machine has: all servers of the tests are on it.
    command.env("NO_PROXY", "localhost,127.0.0.1");
    command
}

/// Runs `hearth` to its end.
pub fn run(args: &[&str]) -> Output {
    hearth().args(args).output().expect("hearth runs")
}

/// What a command wrote to standard error.
pub fn complaint(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Waits until `probe` gives something, asking again and again.
pub async fn eventually<T, F: Future<Output = Option<T>>>(what: &str, mut probe: impl FnMut() -> F) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = probe().await {
            return found;
        }
        assert!(began.elapsed() < PATIENCE, "{what}: not within {PATIENCE:?}");
        tokio::time::sleep((began.elapsed() / 10).clamp(LOOK_MIN, LOOK_MAX)).await;
    }
}

/// A node: its files, and its process while it runs.
pub struct Node {
    pub name: String,
    pub port: u16,
    pub config: PathBuf,
    pub data_dir: PathBuf,
    extra: String,
    process: Option<Child>,
}

impl Node {
    /// A node called `name` in `root`, with more settings in `extra` (TOML).
    pub fn new(root: &Path, name: &str, extra: &str) -> Self {
        let dir = root.join(name);
        std::fs::create_dir_all(&dir).expect("a directory can be made");
        let node = Self {
            name: name.to_owned(),
            port: free_port(),
            config: dir.join("hearth.toml"),
            data_dir: dir.join("data"),
            extra: extra.to_owned(),
            process: None,
        };
        node.write_config();
        node
    }

    fn write_config(&self) {
        let (name, port, dir) = (&self.name, self.port, self.data_dir.display());
        let extra = match self.extra.split_once("[raft]\n") {
            Some((_, after)) if after.contains("election_min") => self.extra.clone(),
            Some((before, after)) => format!("{before}{RAFT}{after}"),
            None => format!("{RAFT}\n{}", self.extra),
        };
        let backup = if extra.contains("endpoints") && !extra.contains("[backup]") { BACKUP } else { "" };
        let text = format!(
            "{backup}[node]\nname = \"{name}\"\ndata_dir = \"{dir}\"\nlisten = \"127.0.0.1:{port}\"\n\n\
             [membership]\nstable_for = \"500ms\"\n\n{extra}\n"
        );
        std::fs::write(&self.config, text).expect("the configuration can be written");
    }

    /// Replaces the first `from` in its file.
    pub fn edit_file(&self, from: &str, to: &str) {
        let settings = std::fs::read_to_string(&self.config).expect("its settings");
        std::fs::write(&self.config, settings.replacen(from, to, 1)).expect("written");
    }

    /// Lets the cluster of [`start_before_upgrade`], whose first node this is, rise to the newest feature level.
    pub fn finish_upgrade(&mut self) {
        self.stop();
        self.edit_file(HOLD, "");
        self.start();
    }

    /// Waits until the status has the problem, and returns its text with its remedy.
    pub async fn problem(&self, code: &str) -> String {
        let find = async || self.status(false).await?.problems.into_iter().find(|problem| problem.code == code);
        let problem = eventually(code, find).await;
        format!("{}: {}", problem.what, problem.remedy)
    }

    /// Waits until the status lacks the problem.
    pub async fn until_without(&self, code: &str) {
        let is_gone = async || self.status(false).await?.problems.iter().all(|it| it.code != code).then_some(());
        eventually(&format!("no {code}"), is_gone).await;
    }

    /// Gives a stopped node another port.
    pub fn change_port(&mut self) {
        self.port = free_port();
        self.write_config();
    }

    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    fn config_arg(&self) -> &str {
        self.config.to_str().expect("paths in tests are text")
    }

    pub fn init(&self) {
        let output = run(&["init", "--config", self.config_arg(), "--cluster-name", "test"]);
        assert!(output.status.success(), "{}", complaint(&output));
    }

    /// Like [`Node::init`], whatever comes of it.
    pub fn init_unchecked(&self) {
        run(&["init", "--config", self.config_arg()]);
    }

    /// A new token with which a node may join the cluster of this one.
    pub fn join_token(&self) -> String {
        let created = run(&["token", "create", "--for", "node", "--at", &self.address(), "-o", "json"]);
        assert!(created.status.success(), "{}", complaint(&created));
        let created: serde_json::Value = serde_json::from_slice(&created.stdout).expect("JSON");
        created["token"].as_str().expect("a token").to_owned()
    }

    /// Joins the cluster of `peer` with a new token.
    pub fn join(&self, peer: &Self) -> Output {
        self.join_with(peer, &peer.join_token())
    }

    pub fn join_with(&self, peer: &Self, token: &str) -> Output {
        run(&["join", "--config", self.config_arg(), "--peer", &peer.address(), "--token", token])
    }

    /// The same, and takes over the settings of `peer`.
    pub fn join_and_take_settings(&self, peer: &Self) -> Output {
        let token = peer.join_token();
        let join = ["join", "--take-settings", "--config", self.config_arg()];
        run(&[&join[..], &["--peer", &peer.address(), "--token", &token]].concat())
    }

    /// Restores `backup` in place of the data directory of this stopped node. Returns what the command tells the operator.
    pub fn restore(&self, backup: &Path) -> String {
        std::fs::remove_dir_all(&self.data_dir).expect("it is there");
        let output =
            run(&["backup", "restore", backup.to_str().expect("text"), "--config", self.config_arg(), "--yes"]);
        assert!(output.status.success(), "{}", complaint(&output));
        complaint(&output)
    }

    /// Like [`Node::restore`], and carries the spool over, as docs/operate/recovery.md says.
    pub fn restore_with_spool(&self, backup: &Path) -> String {
        let former = tempfile::tempdir_in(self.config.parent().expect("a folder")).expect("a scratch directory");
        let move_spool = |from: &Path, to: &Path| {
            for name in ["spool.redb", "spool.replay"].into_iter().filter(|name| from.join(name).exists()) {
                std::fs::rename(from.join(name), to.join(name)).expect("it is moved");
            }
        };
        move_spool(&self.data_dir, former.path());
        let said = self.restore(backup);
        move_spool(former.path(), &self.data_dir);
        said
    }

    pub fn start(&mut self) {
        self.start_with(&[]);
    }

    /// Starts the node with more arguments.
    pub fn start_with(&mut self, more: &[&str]) {
        self.spawn(hearth().args(["serve", "--config", self.config_arg()]).args(more));
    }

    /// Starts the node by a `hearth serve` of the caller's own.
    pub fn spawn(&mut self, serve: &mut Command) {
        let log = std::fs::OpenOptions::new().create(true).append(true).open(self.log()).expect("a log can be opened");
        let child = serve.arg("--stop-with-stdin").stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log).spawn();
        self.process = Some(child.expect("hearth starts"));
    }

    /// Starts the node so that none of its files can grow beyond `bytes`, as on a disk that is full there.
    pub fn start_with_file_limit(&mut self, bytes: u64) {
        let log = std::fs::OpenOptions::new().create(true).append(true).open(self.log()).expect("a log can be opened");
        // A write beyond the limit shall fail, not kill.
        let limited = "trap '' XFSZ; exec prlimit --fsize=\"$0\" \"$@\"";
        let child = Command::new("sh")
            .args(["-c", limited, &bytes.to_string(), env!("CARGO_BIN_EXE_hearth")])
            .args(["serve", "--config", self.config_arg(), "--stop-with-stdin"])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(log)
            .spawn();
        self.process = Some(child.expect("hearth starts"));
    }

    /// How the process ended, if it did.
    pub fn ended(&mut self) -> Option<std::process::ExitStatus> {
        self.process.as_mut().and_then(|child| child.try_wait().expect("it can be waited for"))
    }

    pub fn log(&self) -> PathBuf {
        self.config.with_file_name("log")
    }

    pub fn process_id(&self) -> u32 {
        self.process.as_ref().expect("it runs").id()
    }

    /// How much memory its process has, bytes.
    pub fn resident_bytes(&self) -> u64 {
        let process = self.process_id();
        let status = std::fs::read_to_string(format!("/proc/{process}/status")).expect("it runs");
        let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:")).expect("its size");
        line.trim().trim_end_matches(" kB").parse::<u64>().expect("a number") << 10
    }

    /// kill -9.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.process.take() {
            child.kill().expect("it can be killed");
            child.wait().expect("it can be waited for");
        }
    }

    /// By its name, such as STOP.
    pub fn signal(&self, signal: &str) {
        let process = self.process.as_ref().expect("it runs").id().to_string();
        assert!(Command::new("bash").args(["-c", "kill -s $0 $1", signal, &process]).status().expect("bash").success());
    }

    /// Asks the node to stop and waits until it has.
    pub fn stop(&mut self) -> std::process::ExitStatus {
        let mut child = self.process.take().expect("it runs");
        drop(child.stdin.take());
        child.wait().expect("it can be waited for")
    }

    /// A connection as the cluster's first administrator has it.
    pub fn channel(&self) -> Console {
        access::console(&self.data_dir, &self.address())
    }

    /// A connection of somebody with this token; empty: of somebody unknown.
    pub fn console_with(&self, token: &str) -> Console {
        access::console_of(&self.data_dir, &self.address(), token)
    }

    /// A connection as this node itself makes it to others.
    pub fn as_node(&self) -> Channel {
        access::as_node(&self.data_dir, &self.address())
    }

    /// What the node answers to a browser, head and all; empty while it does not. `headers`: each with its end of line.
    pub async fn request(&self, method: &str, path: &str, headers: &str, body: &str) -> String {
        let answer = access::request(&self.data_dir, &self.address(), (method, path), headers, body).await;
        answer.unwrap_or_default()
    }

    /// The node's status, or nothing while it cannot say.
    pub async fn status(&self, local: bool) -> Option<StatusReply> {
        let mut client = ClusterClient::new(self.channel());
        let request = StatusRequest { local, digest: true };
        let reply = tokio::time::timeout(STATUS_LIMIT, client.status(request)).await;
        Some(reply.ok()?.ok()?.into_inner())
    }

    pub fn commands(&self) -> CommandsClient<Console> {
        CommandsClient::new(self.channel())
    }

    /// Waits until the database has all that the cluster has accepted. The database and all members have to run.
    pub async fn flush(&self) {
        let flushed = async || {
            let flushed = DatabaseClient::new(self.channel()).flush(FlushDatabaseRequest {}).await;
            flushed.inspect_err(|status| println!("flush: {}", status.message())).ok()
        };
        eventually("the flush ends", flushed).await;
    }

    /// Like [`Node::flush`], but leaves out the members that are down.
    pub async fn flush_running_nodes(&self) {
        let flushed = async || {
            let error = DatabaseClient::new(self.channel()).flush(FlushDatabaseRequest {}).await.err();
            error.is_none_or(|status| Message::from(&status).code == "flush-node-down").then_some(())
        };
        eventually("the flush ends", flushed).await;
    }

    /// The CPU time that its process has used.
    pub fn cpu_time(&self) -> Duration {
        let process = self.process.as_ref().expect("it runs").id();
        let stat = std::fs::read_to_string(format!("/proc/{process}/stat")).expect("it runs");
        let fields = stat.rsplit(") ").next().expect("its fields").split(' ');
        let ticks: u64 = fields.skip(11).take(2).map(|ticks| ticks.parse::<u64>().expect("a number")).sum();
        Duration::from_millis(ticks * 1_000 / rustix::param::clock_ticks_per_second())
    }

    /// Waits until this node answers for the cluster.
    pub async fn ready(&self) -> StatusReply {
        eventually(&format!("{} answers", self.name), || self.status(false)).await
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            let log = std::fs::read_to_string(self.log()).unwrap_or_default();
            let tail: Vec<&str> = log.lines().rev().take(40).collect();
            eprintln!("--- {} (newest first)\n{}", self.name, tail.join("\n"));
        }
    }
}

/// `count` nodes that run, and vote if they are at least three. A database that answers has its tables.
pub async fn cluster(root: &Path, count: usize, extra: &str) -> Vec<Node> {
    cluster_of(root, &vec![extra.to_owned(); count]).await
}

/// The same, each node with settings of its own.
pub async fn cluster_of(root: &Path, extras: &[String]) -> Vec<Node> {
    let named = |(n, extra): (usize, &String)| Node::new(root, &format!("n{}", n + 1), extra);
    let mut nodes: Vec<Node> = extras.iter().enumerate().map(named).collect();
    start_cluster(&mut nodes).await;
    nodes
}

/// Makes a cluster of `nodes` that works as the last release did, until [`Node::finish_upgrade`].
pub async fn start_before_upgrade(nodes: &mut [Node]) {
    nodes[0].edit_file("[node]\n", &format!("[node]\n{HOLD}"));
    start_cluster(nodes).await;
}

async fn start_cluster(nodes: &mut [Node]) {
    let count = nodes.len();
    nodes[0].init();
    nodes[0].start();
    nodes[0].ready().await;
    for n in 1..count {
        let output = nodes[n].join(&nodes[0]);
        assert!(output.status.success(), "{}", complaint(&output));
        nodes[n].start();
    }
    let voters = if count < 3 { 1 } else { count };
    let is_ready = async || {
        let database = voting(&nodes[0], voters).await?.database?.state();
        (!matches!(database, DatabaseState::Unspecified | DatabaseState::Connecting)).then_some(())
    };
    eventually("all nodes vote, and the leader has made its tables or failed to", is_ready).await;
}

/// The status of a cluster in which `count` nodes vote.
pub async fn voting(node: &Node, count: usize) -> Option<StatusReply> {
    let status = node.status(false).await?;
    let votes = |role| role == NodeRole::Leader as i32 || role == NodeRole::Voter as i32;
    (status.nodes.iter().filter(|node| votes(node.role)).count() == count).then_some(status)
}

/// Imports `lines` lines to nowhere (a port where nobody listens), each with one meter `M0`, `M1` ..
pub async fn import_lines(node: &Node, lines: u16) {
    let line = |n: u16| LineSpec {
        name: format!("L{n}"),
        endpoint: format!("tcp://127.0.0.1:{}", 1 + n),
        ..LineSpec::default()
    };
    let request = ImportLinesRequest { lines: (0..lines).map(line).collect(), key: String::new(), options: None };
    let reply = LinesClient::new(node.channel()).import(request).await.expect("imported").into_inner();
    assert_eq!((reply.created, reply.errors.len()), (u32::from(lines), 0));
    let meter = |n: u16| MeterSpec {
        name: format!("M{n}"),
        line: format!("L{n}"),
        dialect: "mbus".to_owned(),
        address: "1".to_owned(),
        interval_s: 3600,
        ..MeterSpec::default()
    };
    let request = ImportMetersRequest { meters: (0..lines).map(meter).collect(), key: String::new(), options: None };
    let reply = MetersClient::new(node.channel()).import(request).await.expect("imported").into_inner();
    assert_eq!((reply.created, reply.errors.len()), (u32::from(lines), 0));
}
