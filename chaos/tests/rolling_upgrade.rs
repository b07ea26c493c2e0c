//! Three nodes of the last release are upgraded one by one while they read meters. `make test-upgrade` builds that release.

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use api_messages::admin::{LineSpec, MeterSpec, Problem, StatusReply};
use chaos::clock::Stamp;
use chaos::judge;
use chaos::programs::{CONTEXTS_VARIABLE, Cluster};
use chaos::scenario::{Checks, Setup, Site, SitePlan};
use serde_json::Value;
use tokio::net::TcpSocket;
use tokio::process::Command;

const PATIENCE: Duration = Duration::from_secs(120);
const LOOK_EVERY: Duration = Duration::from_millis(250);
const SETTINGS: &str = "\n[assigner]\nimbalance_for = \"500ms\"\n[alarms]\nopen_after = \"2s\"\n";
/// In what the nodes' files differ. Those of the chaos suite agree.
const OWN_SETTINGS: [&str; 3] = [
    "[ledger]\nkeep = '400days'\n",
    "repeat_every = '10m'\n[ledger]\nkeep = '800days'\n",
    "[ledger]\nkeep = '500days'\n",
];
const NODES: [&str; 3] = ["node-1", "node-2", "node-3"];
const METERS: u32 = 90;

struct Upgrade {
    site: Site,
    /// The link by which every node is started.
    installed: PathBuf,
    old: PathBuf,
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "make test-upgrade builds the release that it needs"]
async fn a_rolling_upgrade_with_an_alarm_a_rollback_and_differing_files_misses_no_slot() {
    let old = PathBuf::from(std::env::var_os("HEARTH_RELEASED").expect("HEARTH_RELEASED names the old program"));
    let new = crate::support::hearth().expect("hearth is built");
    let dir = tempfile::tempdir().unwrap().keep();
    println!("the logs are in {}, and stay there after a failure", dir.display());
    let mut upgrade = Upgrade::start(&dir, &old).await;
    // The slot in which the meters were imported may have ended before they could be read.
    let began = Stamp::now().wall / 1_000;
    let old_level = upgrade.until("the old feature level", has_level_of_all_nodes).await.feature_level;

    upgrade.restart("node-1", &new).await;
    upgrade.lead("node-1").await;
    let _dead_port = upgrade.raise_alarm().await;
    upgrade.commit_everywhere("after-the-alarm").await;
    upgrade.restart("node-2", &new).await;
    upgrade.lead("node-1").await;
    assert_eq!(upgrade.until("a status", |_| true).await.feature_level, old_level);

    // The node that has led, and written the database, as the new release does both as the old one again.
    upgrade.restart("node-1", &old).await;
    upgrade.lead("node-1").await;
    upgrade.commit_everywhere("after-the-rollback").await;

    upgrade.restart("node-1", &new).await;
    upgrade.restart("node-3", &new).await;
    upgrade.until("the new feature level", has_level_of_all_nodes).await;
    upgrade.commit_everywhere("after-the-upgrade").await;
    let is_conflict = |problem: &Problem| {
        problem.code == "settings-conflict" && problem.what.contains("alarms.repeat_every, ledger.keep")
    };
    upgrade.until("the files' conflict", |status| status.problems.iter().any(is_conflict)).await;
    assert_eq!(upgrade.client(&new, &["config", "get", "ledger.keep"]).await.unwrap(), b"800days\n");
    assert_eq!(upgrade.client(&new, &["config", "get", "alarms.repeat_every"]).await.unwrap(), b"10m\n");

    let site = upgrade.site;
    let sql = format!(
        "SELECT COUNT(*) FROM missed x JOIN meter m USING (meter_id) \
         WHERE m.name <> 'dead' AND TIMESTAMPDIFF(MICROSECOND, '1970-01-01', x.slot) > {began}000"
    );
    let missed = site.number(&sql).await.unwrap();
    let mut checks = Checks::new("rolling-upgrade");
    let judge::Report { unaccounted, .. } = site.judged(&mut checks).await.unwrap();
    let missed = missed.expect("the table of missed slots");
    checks.add(
        "no slot is missed",
        (missed, unaccounted) == (0, 0),
        format!("{missed} missed, {unaccounted} unaccounted"),
    );
    println!("{}", checks.table());
    assert!(checks.all_held());
    std::fs::remove_dir_all(dir).unwrap();
}

impl Upgrade {
    async fn start(dir: &Path, old: &Path) -> Self {
        let installed = dir.join("hearth");
        std::os::unix::fs::symlink(old, &installed).unwrap();
        let setup = Setup { hearth: installed.clone(), dir: dir.to_owned(), seed: 1 };
        let plan = SitePlan {
            nodes: OWN_SETTINGS.map(|own| SETTINGS.to_owned() + own).into(),
            meters: METERS,
            interval_s: 10,
            ..SitePlan::default()
        };
        Self { site: Site::start(&setup, &plan).await.unwrap(), installed, old: old.to_owned() }
    }

    fn install(&self, program: &Path) {
        std::fs::remove_file(&self.installed).unwrap();
        std::os::unix::fs::symlink(program, &self.installed).unwrap();
    }

    async fn restart(&mut self, name: &str, program: &Path) {
        println!("{name} restarts as {}", program.display());
        self.install(program);
        let node = self.site.cluster.node(name).unwrap();
        node.stop().await.unwrap();
        node.start().unwrap();
        eventually("the node answers", async || node.status(false).await).await;
        self.until("every node holds lines", |status| status.nodes.iter().all(|node| node.lines_held > 0)).await;
        self.site.until_stored(METERS.into()).await.unwrap();
    }

    async fn lead(&self, name: &str) {
        eventually("the leadership moves", async || {
            self.old_client(&["node", "transfer-leader", name]).await;
            let status = self.site.cluster.status().await?;
            status.nodes.iter().any(|node| node.id == status.leader && node.name == name).then_some(())
        })
        .await;
    }

    /// Adds a line to a port that refuses connections for as long as the result is kept.
    async fn raise_alarm(&self) -> TcpSocket {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind((Ipv4Addr::LOCALHOST, 0).into()).unwrap();
        import_dead_line(&self.site.cluster, format!("tcp://{}", socket.local_addr().unwrap())).await;
        let alarm = eventually("an alarm about the dead line", async || {
            let list: Value = serde_json::from_slice(&self.old_client(&["alarm", "list", "-o", "json"]).await?).ok()?;
            list["alarms"].as_array()?.iter().find(|alarm| alarm["parameters"]["line"] == "dead").cloned()
        });
        println!("alarm: {}", alarm.await["what"]);
        socket
    }

    /// A change is committed, every node applies it, and readings are still stored.
    async fn commit_everywhere(&mut self, user: &str) {
        // On a busy machine the leader may not hear from its quorum in time, and asks for a retry.
        let change = ["user", "set", user, "--role", "viewer"];
        eventually("the change is committed", async || self.old_client(&change).await).await;
        let index = self.until("a status", |_| true).await.applied_index;
        for name in NODES {
            let node = self.site.cluster.node(name).unwrap();
            eventually(name, async || node.status(true).await.filter(|status| status.applied_index >= index)).await;
        }
        self.site.until_stored(METERS.into()).await.unwrap();
    }

    async fn until(&self, what: &str, holds: impl Fn(&StatusReply) -> bool) -> StatusReply {
        eventually(what, async || self.site.cluster.status().await.filter(&holds)).await
    }

    /// What the command line of the old release prints, if it succeeds.
    async fn old_client(&self, args: &[&str]) -> Option<Vec<u8>> {
        self.client(&self.old, args).await
    }

    async fn client(&self, program: &Path, args: &[&str]) -> Option<Vec<u8>> {
        let mut command = Command::new(program);
        let output = command.args(args).env(CONTEXTS_VARIABLE, self.site.cluster.contexts()).output().await.unwrap();
        eprint!("{}", String::from_utf8_lossy(&output.stderr));
        output.status.success().then_some(output.stdout)
    }
}

/// Whether the cluster's feature level is the highest that each of its nodes accepts.
fn has_level_of_all_nodes(status: &StatusReply) -> bool {
    let mut reports = status.nodes.iter().map(|node| node.report.as_ref());
    status.leader != 0 && reports.all(|report| report.is_some_and(|it| it.feature_level == status.feature_level))
}

async fn import_dead_line(cluster: &Cluster, endpoint: String) {
    cluster.import_lines(vec![LineSpec { name: "dead".to_owned(), endpoint, ..LineSpec::default() }]).await.unwrap();
    let [name, line, dialect, address] = ["dead", "dead", "mbus", "1"].map(str::to_owned);
    let meter = MeterSpec { name, line, dialect, address, interval_s: 2, ..MeterSpec::default() };
    cluster.import_meters(vec![meter]).await.unwrap();
}

async fn eventually<T>(what: &str, probe: impl AsyncFn() -> Option<T>) -> T {
    let began = Instant::now();
    loop {
        if let Some(found) = probe().await {
            return found;
        }
        assert!(began.elapsed() < PATIENCE, "{what}: not within {PATIENCE:?}");
        tokio::time::sleep(LOOK_EVERY).await;
    }
}
