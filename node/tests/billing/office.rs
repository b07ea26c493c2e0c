//! One node with its database, meters with made-up histories, and the command line of an administrator or another user.

use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use api_messages::admin::database_status::State as DatabaseState;
use jiff::ToSpan as _;
use metering_model::meter::Quality;
use serde_json::Value;
use tempfile::TempDir;

use crate::harness::{Node, access, cluster, complaint, eventually, hearth};
use crate::server::Server;

const ZONE: &str = "Europe/Berlin";
pub const NOVEMBER: &str = "--from 2025-11-01 --to 2025-12-01";
/// Those of docs/operate/database.md.
const GRANTS: &str = "SELECT, INSERT, UPDATE, DELETE, CREATE, ALTER, DROP, INDEX, CREATE VIEW, SHOW VIEW";
/// Readings of one statement: it has to fit into one argument of the client.
const INSERT_ROWS: usize = 500;
/// Once the past is rolled up, its readings count as late ones.
const REQUEST_DAYS: &str = "REPLACE INTO rollup_due \
    SELECT DISTINCT 1, DATE(slot + INTERVAL ahead HOUR), meter_id, 1, '2026-01-01' \
    FROM reading, (SELECT 1 AS ahead UNION SELECT 2) offsets, keeper_progress WHERE duty = 'rolled'";

#[derive(Debug, Clone, Copy)]
pub struct Reading {
    /// After midnight of 1 November, on the wall clock.
    pub day: i64,
    /// After midnight of that day, as they pass.
    pub minutes: i64,
    pub joules: i64,
    pub device: &'static str,
    pub quality: Quality,
}

pub fn reading(day: i64, kwh: i64) -> Reading {
    Reading { day, minutes: 0, joules: kwh * 3_600_000, device: "A", quality: Quality::default() }
}

/// One at each midnight.
pub fn daily(days: impl IntoIterator<Item = i64>, kwh: impl Fn(i64) -> i64) -> Vec<Reading> {
    days.into_iter().map(|day| reading(day, kwh(day))).collect()
}

impl Reading {
    /// What the database keeps as its telegram, in hex.
    pub fn telegram(self) -> String {
        format!("68{:016x}16", self.joules)
    }

    fn values(self, meter_id: &str) -> String {
        let zone = jiff::tz::TimeZoneDatabase::bundled().get(ZONE).expect("a zone");
        let midnight = (jiff::civil::date(2025, 11, 1) + self.day.days()).to_zoned_datetime(zone).expect("a moment");
        let slot = midnight.timestamp() + self.minutes.minutes();
        let [slot, read_at] = [slot, slot + 3.seconds()].map(|at| at.strftime("%F %T").to_string());
        let (Self { joules, device, .. }, quality, raw) = (self, self.quality.0, self.telegram());
        format!("({meter_id}, '{slot}', 1, '{read_at}', 1, 1, 1, {joules}, {quality}, 1, '{device}', x'{raw}')")
    }
}

/// Runs `hearth` as one user. A command is its words with spaces between them, and single quotes as in a shell.
pub struct Clerk {
    dir: PathBuf,
    at: String,
    contexts: PathBuf,
}

impl Clerk {
    /// The first administrator of `node`, working in `dir`.
    pub fn admin(dir: &Path, node: &Node) -> Self {
        Self { dir: dir.to_owned(), at: node.address(), contexts: access::contexts() }
    }

    pub fn command(&self, line: &str) -> Command {
        let mut command = hearth();
        for (place, part) in line.split('\'').enumerate() {
            if place % 2 == 1 {
                command.arg(part)
            } else {
                command.args(part.split_whitespace())
            };
        }
        command.args(["--at", &self.at]).env(access::VARIABLE, &self.contexts).current_dir(&self.dir);
        command
    }

    fn output(&self, line: &str) -> Output {
        self.command(line).output().expect("hearth runs")
    }

    /// Stdout, then stderr.
    #[track_caller]
    pub fn run(&self, line: &str) -> String {
        let output = self.output(line);
        assert!(output.status.success(), "{line}: {}", complaint(&output));
        String::from_utf8_lossy(&output.stdout).into_owned() + &complaint(&output)
    }

    #[track_caller]
    pub fn json(&self, line: &str) -> Value {
        let output = self.output(&format!("{line} -o json"));
        assert!(output.status.success(), "{line}: {}", complaint(&output));
        serde_json::from_slice(&output.stdout).expect("JSON")
    }

    #[track_caller]
    pub fn says(&self, line: &str, expected: &[&str]) {
        let text = self.run(line);
        assert!(expected.iter().all(|part| text.contains(part)), "{line}: {expected:?} are not all in\n{text}");
    }

    #[track_caller]
    pub fn is_refused(&self, line: &str, why: &str) {
        let output = self.output(line);
        let text = String::from_utf8_lossy(&output.stdout).into_owned() + &complaint(&output);
        assert!(matches!(output.status.code(), Some(1 | 2)) && text.contains(why), "{line}: {}: {text}", output.status);
    }

    /// The `fields` of each item of the answer's `list`.
    #[track_caller]
    pub fn list(&self, line: &str, list: &str, fields: &str) -> Vec<String> {
        items(&self.json(line)[list]).iter().map(|item| pick(item, fields)).collect()
    }

    /// A new user with these options of `hearth user set`. This clerk is the administrator of `node`.
    pub fn user(&self, node: &Node, name: &str, options: &str) -> Self {
        self.run(&format!("user set {name} {options}"));
        let token = pick(&self.json(&format!("token create --for {name}")), "token");
        let own = std::fs::read_to_string(access::contexts()).expect("the contexts");
        let file = format!("{name}.toml");
        self.write(&file, &own.replace(&access::token(&node.data_dir), &token));
        let contexts = self.path(&file);
        std::fs::set_permissions(&contexts, std::fs::Permissions::from_mode(0o600)).expect("it is ours");
        Self { dir: self.dir.clone(), at: self.at.clone(), contexts }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.join(name)
    }

    pub fn write(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).expect("it is written");
    }

    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).expect("it is there")
    }
}

#[track_caller]
pub fn items(list: &Value) -> &[Value] {
    list.as_array().expect("a list")
}

/// The values at `paths` such as `meter totals/held`, with `|` between them. Remarks are given by their codes.
#[track_caller]
pub fn pick(item: &Value, paths: &str) -> String {
    let text = |path: &str| match item.pointer(&format!("/{path}")) {
        Some(Value::String(text)) => text.clone(),
        Some(Value::Array(remarks)) => remarks.iter().map(|remark| pick(remark, "code")).collect::<Vec<_>>().join(" "),
        other => other.expect("the field exists").to_string(),
    };
    paths.split(' ').map(text).collect::<Vec<_>>().join("|")
}

/// The fields are dropped in this order.
pub struct Office {
    pub admin: Clerk,
    pub node: Node,
    pub server: Server,
    _dir: TempDir,
}

/// A dump in the administrator's folder.
pub struct Dump {
    file: &'static str,
}

impl Office {
    /// `meters` are rows of `name,community,building,household,labels`, on a line where nobody answers.
    pub async fn open(meters: &[String]) -> Option<Self> {
        Self::open_with(meters, "").await
    }

    /// The same, with more sections of settings.
    pub async fn open_with(meters: &[String], more: &str) -> Option<Self> {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let server = Server::start(&dir.path().join("database"))?;
        server
            .sql(&format!("CREATE USER hearth@'127.0.0.1'; GRANT {GRANTS} ON hearth.* TO hearth@'127.0.0.1'"))
            .expect("a user");
        // The made-up past is rolled up only when a test asks for it.
        let settings = format!(
            "[mysql]\nendpoints = [\"{}\"]\nrollup_grace = \"10000days\"\n{more}",
            server.url().replace("root@", "hearth@")
        );
        let node = cluster(dir.path(), 1, &settings).await.remove(0);
        let admin = Clerk::admin(dir.path(), &node);
        admin.run(&format!("calendar set --zone {ZONE} --yes"));
        admin.write("lines.csv", "name,endpoint\nnowhere,tcp://127.0.0.1:1\n");
        admin.run("line import lines.csv");
        let rows = (1..).zip(meters).map(|(address, meter)| format!("{meter},nowhere,mbus,{address},daily 00:00\n"));
        let header = "name,community,building,household,labels,line,dialect,address,schedule\n";
        admin.write("meters.csv", &(header.to_owned() + &rows.collect::<String>()));
        admin.run("meter import meters.csv");
        let office = Self { admin, node, server, _dir: dir };
        office.node.flush().await;
        office.until(&format!("SELECT COUNT(DISTINCT meter_id) = {} FROM duty", meters.len())).await;
        Some(office)
    }

    pub async fn until_writing(&self) {
        let is_writing =
            || async { (self.node.status(false).await?.database?.state() == DatabaseState::Ok).then_some(()) };
        eventually("the node writes to its database", is_writing).await;
    }

    /// Runs a command that takes the node's configuration. Returns its stdout, or else its stderr.
    pub fn on_its_machine(&self, line: &str) -> Result<String, String> {
        let mut command = hearth();
        let output =
            command.args(line.split(' ')).arg("--config").arg(&self.node.config).current_dir(&self.admin.dir).output();
        let output = output.expect("hearth runs");
        let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
        if output.status.success() { Ok(stdout) } else { Err(stdout + &complaint(&output)) }
    }

    pub fn dump(&self, file: &'static str) -> Dump {
        self.on_its_machine(&format!("database dump {file}")).expect("it is dumped");
        Dump { file }
    }

    /// Logs a checkpoint that `dump` lacks, since only that makes the restore a rollback, and restores `dump`.
    pub async fn roll_back(&self, dump: &Dump) {
        self.node.flush_running_nodes().await;
        self.on_its_machine(&format!("database restore {} --yes", dump.file)).expect("it is restored");
    }

    /// Takes a backup and a dump, as docs/operate/recovery.md says.
    pub fn save(&self, name: &str) {
        self.admin.run(&format!("backup create {name}.backup"));
        self.on_its_machine(&format!("database dump {name}.dump")).expect("it is dumped");
    }

    /// Loses the node, restores the backup, and starts it. Returns what the restore says.
    pub async fn restore_backup(&mut self, name: &str) -> String {
        self.node.kill();
        let said = self.node.restore(&self.admin.path(&format!("{name}.backup")));
        self.node.start();
        self.until_writing().await;
        said
    }

    /// The path of a new link to the page of `account`.
    pub fn link(&self, account: &str) -> String {
        let url = pick(&self.admin.json(&format!("account link {account}")), "url");
        format!("/resident/{}", url.rsplit('/').next().expect("a token"))
    }

    /// Whether the link shows a page, once the node can tell.
    pub async fn opens(&self, link: &str) -> bool {
        let status = async || match self.node.request("GET", link, "", "").await.get(9..12)? {
            "200" => Some(true),
            "404" => Some(false),
            _ => None,
        };
        eventually("the resident's page answers", status).await
    }

    async fn problem_now(&self, code: &str) -> Option<Option<String>> {
        Some(
            self.node
                .status(false)
                .await?
                .problems
                .into_iter()
                .find(|problem| problem.code == code)
                .map(|problem| problem.what),
        )
    }

    /// Waits until the status has it, and returns its text.
    pub async fn problem(&self, code: &str) -> String {
        eventually(code, async || self.problem_now(code).await?).await
    }

    pub async fn until_gone(&self, code: &str) {
        eventually(&format!("no more {code}"), async || self.problem_now(code).await?.is_none().then_some(())).await;
    }

    #[track_caller]
    pub fn sql(&self, statements: &str) -> String {
        self.server.sql(statements).expect("the statements succeed").trim().to_owned()
    }

    pub async fn until(&self, condition: &str) {
        eventually(condition, || async { (self.server.sql(condition)?.trim() == "1").then_some(()) }).await;
    }

    /// Writes readings as the leader does.
    pub fn store(&self, histories: &[(&str, Vec<Reading>)]) {
        let ids = self.sql("SELECT name, meter_id FROM meter");
        let id =
            |name: &str| ids.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix('\t')).expect("a meter");
        let rows =
            histories.iter().flat_map(|(name, readings)| readings.iter().map(|reading| reading.values(id(name))));
        let columns =
            "meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, quality, attempts, identity, raw";
        for rows in rows.collect::<Vec<_>>().chunks(INSERT_ROWS) {
            self.sql(&format!("INSERT INTO reading ({columns}) VALUES {}", rows.join(", ")));
        }
        self.sql("REPLACE INTO reading_latest SELECT meter_id, MAX(slot), 1 FROM reading GROUP BY meter_id");
        self.sql(REQUEST_DAYS);
    }

    /// Has the leader make the days of all readings, and take the past for done.
    pub async fn roll_up(&self) {
        // In one transaction: the archive takes a day that is done and has no request, and nothing would roll it up.
        let done = format!("REPLACE INTO keeper_progress VALUES ('rolled', UTC_DATE(), 0, '{ZONE}')");
        self.sql(&format!("BEGIN; {done}; {REQUEST_DAYS}; COMMIT"));
        self.until("SELECT COUNT(*) = 0 FROM rollup_due WHERE span = 1").await;
    }

    /// A new user with these options of `hearth user set`.
    pub fn user(&self, name: &str, options: &str) -> Clerk {
        self.admin.user(&self.node, name, options)
    }
}
