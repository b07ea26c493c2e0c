//! After any restore, other systems end with the database's readings if they do what docs/guide/connect.md says.

use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use test_support::wmbus::Record;

use super::followers::{Follower, JOULES_PER_KWH, Readings, export};
use super::{curl, fetch, json};
use crate::alarms::receivers::Broker;
use crate::billing::office::{Clerk, pick};
use crate::database_recovery::plant::value;
use crate::harness::{Node, cluster, complaint, eventually};
use crate::radio::network::{HOUR, heard, heat_meter, now, time};
use crate::server::Server;

/// One node, to which a gateway posts the telegrams of one meter.
struct Plant {
    admin: Clerk,
    node: Node,
    token: String,
    /// The begin of the hour in which the test began.
    hour: u64,
}

impl Plant {
    /// `database` is the content of the section `[mysql]`. The node has the profile `double`, which doubles the energy.
    async fn start(dir: &Path, database: &str) -> Self {
        let settings = format!("[mysql]\n{database}\n[alarms]\nretry_max = '1s'\n");
        let node = cluster(dir, 1, &settings).await.remove(0);
        let admin = Clerk::admin(dir, &node);
        admin.write("double.toml", include_str!("../../../chaos/src/suite/double.toml"));
        let mut plant = Self { admin, node, token: String::new(), hour: now() / HOUR * HOUR };
        plant.until_done("profile add double.toml").await;
        plant.until_done("line add town push:// 'schedule=every 1h'").await;
        plant.token = pick(&plant.admin.json("radio token create town roof"), "token");
        plant.until_done("meter add M town 1 dialect=wmbus").await;
        plant
    }

    /// Repeats the command while the cluster or its database is not ready for it.
    async fn until_done(&self, line: &str) {
        let is_done = async || self.admin.command(line).output().expect("it runs").status.success().then_some(());
        eventually(line, is_done).await;
    }

    const fn slot(&self, hours_ago: u64) -> u64 {
        self.hour - hours_ago * HOUR
    }

    /// Returns once the reading is stored. The meter counts 1 kWh an hour.
    async fn store(&self, hours_ago: u64) {
        let telegram = heat_meter(1).clear(&[Record::kwh(1_000 - hours_ago as u32)]);
        let message = heard(&telegram, self.slot(hours_ago), "roof");
        let bearer = format!("Authorization: Bearer {}\r\n", self.token);
        let is_taken =
            async || self.node.request("POST", "/push", &bearer, &message).await.contains("\"stored\":1").then_some(());
        eventually("the telegram is taken", is_taken).await;
        self.node.flush().await;
    }

    async fn readings(&self) -> Readings {
        export(&self.node, 0).await
    }

    /// Doubles the energies from so many hours ago on.
    fn redecode(&self, hours_ago: u64) {
        self.admin.run(&format!("reading redecode M --profile double --from {} --yes", time(self.slot(hours_ago))));
    }

    fn on_its_machine(&self, line: &str) {
        self.admin.run(&format!("{line} --config n1/hearth.toml"));
    }

    /// Waits for the problem with this `code` whose text has `part`.
    async fn problem(&self, code: &str, part: &str) {
        let find = async || {
            self.node.status(false).await?.problems.into_iter().find(|it| it.code == code && it.what.contains(part))
        };
        eventually(&format!("{code}: {part}"), find).await;
    }

    /// Steps 3 and 4 of the restore of a dump that lacks a redecode.
    async fn accept_lost_redecode(&self) {
        self.problem("data-missing", "lacks \"redecode readings of meter M from").await;
        self.admin.run("database accept-loss --yes");
        self.until_done("database acknowledge").await;
    }

    /// Loses the node with its spool, and restores `backup`.
    async fn restore(&mut self, backup: &str) {
        self.node.kill();
        let said = self.node.restore(&self.admin.path(backup));
        assert!(said.contains("hearth reading redecode"), "{said}");
        self.node.start();
        self.problem("cluster-restored", "").await;
    }

    /// Lets `followers` catch up with the database, which has to have these kWh by hours ago.
    async fn expect(&self, followers: &mut [Follower], kwh: &[(u64, i64)]) {
        let stored =
            Readings::from_iter(kwh.iter().map(|(hours_ago, kwh)| (self.slot(*hours_ago), kwh * JOULES_PER_KWH)));
        eventually(&format!("the database has {kwh:?}"), async || (self.readings().await == stored).then_some(()))
            .await;
        for follower in followers {
            follower.catch_up(&self.node, &self.admin, &stored).await;
        }
    }
}

#[tokio::test]
async fn every_reader_and_outlet_ends_with_the_readings_of_the_database_in_any_order_of_restores() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(broker) = Broker::start(dir.path(), None) else { return };
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let mut plant = Plant::start(dir.path(), &format!("endpoints = ['{}']", server.url())).await;
    let acknowledges = Arc::new(AtomicBool::new(true));
    let (webhook, url) = Follower::webhook(Arc::clone(&acknowledges));
    plant.admin.write("secret", "sesame");
    plant.until_done(&format!("outlet add erp {url} --secret-file secret")).await;
    plant.admin.run(&format!("outlet add iot mqtt://127.0.0.1:{}/heat", broker.port));
    let mut followers = [
        Follower::program("the program"),
        Follower::spreadsheet(),
        Follower::script(),
        webhook,
        Follower::subscriber(broker.port),
        Follower::folder(&plant.admin),
    ];
    let mut lagging = [Follower::program("the program that lags")];
    let mut absent = [Follower::program("the program that misses restores")];
    for hours_ago in [90, 50, 10] {
        plant.store(hours_ago).await;
    }
    plant.expect(&mut followers, &[(90, 910), (50, 950), (10, 990)]).await;
    plant.on_its_machine("database dump old.dump");

    // The webhook keeps what it does not acknowledge. The program that lags gets a new value at a position that the dump has.
    acknowledges.store(false, Ordering::Release);
    plant.redecode(50);
    let redecoded = [(90, 910), (50, 1_900), (10, 1_980)];
    plant.expect(&mut followers, &redecoded).await;
    plant.expect(&mut absent, &redecoded).await;
    lagging[0].catch_up(&plant.node, &plant.admin, &plant.readings().await.into_iter().take(2).collect()).await;
    plant.on_its_machine("database dump new.dump");
    plant.store(5).await;
    plant.on_its_machine("database restore old.dump --yes");
    plant.accept_lost_redecode().await;
    acknowledges.store(true, Ordering::Release);
    let replayed = [(90, 910), (50, 950), (10, 990), (5, 995)];
    plant.expect(&mut followers, &replayed).await;
    plant.expect(&mut lagging, &replayed).await;
    for follower in &followers {
        assert_eq!(follower.gaps.first(), Some(&plant.slot(50)), "{}", follower.name);
    }

    // The newer dump has batches that were committed before those which it takes back.
    plant.on_its_machine("database restore new.dump --yes");
    plant.problem("database-rolled-back", "").await;
    plant.until_done("database acknowledge").await;
    let saved = [(90, 910), (50, 1_900), (10, 1_980), (5, 995)];
    plant.expect(&mut followers, &saved).await;

    plant.admin.run("backup create plant.backup");
    plant.on_its_machine("database dump plant.dump");
    for late in [200, 300] {
        plant.redecode(90);
        plant.store(late).await;
        let changed = [(late, 1_000 - late.cast_signed()), (90, 1_820), (50, 1_900), (10, 1_980), (5, 1_990)];
        plant.expect(&mut followers, &changed).await;
        if late == 300 {
            plant.expect(&mut absent, &changed).await;
        }
        plant.node.kill();
        plant.on_its_machine("database restore plant.dump --yes");
        plant.restore("plant.backup").await;
        plant.expect(&mut followers, &saved).await;
        assert_eq!(followers[0].gaps.last(), Some(&plant.slot(late)));
        plant.until_done("database acknowledge restore").await;
    }
    plant.expect(&mut lagging, &saved).await;
    plant.expect(&mut absent, &saved).await;
}

#[tokio::test]
async fn a_built_in_database_names_a_lost_redecode_and_its_plant_tells_every_outlet_of_a_restore() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut plant = Plant::start(dir.path(), "builtin = true").await;
    plant.store(50).await;
    plant.admin.run("backup create plant.backup");
    // The backup lacks this outlet.
    let mut followers = [Follower::script(), Follower::folder(&plant.admin)];
    plant.store(10).await;
    plant.redecode(50);
    plant.expect(&mut followers, &[(50, 1_900), (10, 1_980)]).await;

    assert!(plant.node.stop().success());
    plant.on_its_machine("backup restore plant.backup --database-only --yes");
    plant.node.start();
    plant.accept_lost_redecode().await;
    plant.expect(&mut followers, &[(50, 950), (10, 990)]).await;
    plant.redecode(50);
    plant.expect(&mut followers, &[(50, 1_900), (10, 1_980)]).await;

    assert!(plant.node.stop().success());
    plant.restore("plant.backup").await;
    plant.readings().await;
    Follower::folder(&plant.admin);
    plant.expect(&mut followers, &[(50, 950)]).await;
    assert!(plant.node.stop().success());
}

#[tokio::test]
async fn a_replica_that_lags_is_unavailable_until_it_is_promoted() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(primary) = Server::start(&dir.path().join("primary")) else { return };
    let replica = Server::start(&dir.path().join("replica")).expect("a second server");
    let urls = [&primary, &replica].map(|server| {
        value(server, "CREATE USER hearth@'127.0.0.1'; GRANT ALL ON hearth.* TO hearth@'127.0.0.1'");
        server.url().replace("root@", "hearth@")
    });
    value(&replica, "SET GLOBAL read_only = ON");
    let plant = Plant::start(dir.path(), &format!("endpoints = {urls:?}")).await;
    let page = |cursor: &str| {
        fetch(curl(&plant.node, "/api/v1/Readings/Feed").args(["--data", &format!("{{\"cursor\": \"{cursor}\"}}")]))
    };
    plant.store(50).await;
    let mut followers = [Follower::script(), Follower::folder(&plant.admin)];
    plant.store(10).await;
    plant.expect(&mut followers[..1], &[(50, 950), (10, 990)]).await;
    let is_idle =
        async || plant.admin.json("outlet list")["outlets"][0]["progress"]["delivered"].as_u64().filter(|it| *it > 0);
    eventually("the outlet has delivered", is_idle).await;
    let cursor = pick(&json(&page("").1), "cursor");

    // A replica that has the last checkpoint can lack the last batches.
    value(&primary, "SET GLOBAL read_only = ON");
    let mut dump = primary.client("mariadb-dump", "mysqldump");
    let mut dump = dump.args(["--hex-blob", "hearth"]).stdout(Stdio::piped()).spawn().expect("it starts");
    let loaded = replica.client("mariadb", "mysql").arg("hearth").stdin(dump.stdout.take().expect("a pipe")).status();
    assert!(dump.wait().expect("it ends").success() && loaded.expect("it runs").success());
    value(&replica, "DELETE FROM feed_batch WHERE number > 1");
    drop(primary);

    eventually("the replica answers", async || (page("").0 == 200).then_some(())).await;
    let (status, body) = page(&cursor);
    assert!(status == 503 && body.contains("read-only replica"), "{status}: {body}");
    let script = plant.admin.command("reading feed --cursor-file erp.cursor").output().expect("it runs");
    assert_eq!(script.status.code(), Some(3), "{}", complaint(&script));
    eventually("the outlet waits", async || {
        plant.admin.run("outlet list -o json").contains("read-only replica").then_some(())
    })
    .await;
    followers[1].step(&plant.node, &plant.admin).await;
    assert_eq!(followers[1].gaps, [0_u64; 0]);

    value(&replica, "SET GLOBAL read_only = OFF");
    let answer =
        eventually("the new primary answers", async || Some(page(&cursor).0).filter(|status| *status != 503)).await;
    assert_eq!(answer, 410);
}
