//! No id or number is given twice, whichever backup is restored, however often (docs/operate/recovery.md).

use std::collections::BTreeMap;
use std::path::Path;
use std::process::{Command, Output};

use api_messages::admin::RecentRequest;
use api_messages::admin::ledger_client::LedgerClient;
use test_support::wmbus::{RadioMeter, Record};

use crate::billing::office::{Clerk, pick};
use crate::harness::{Node, cluster, complaint, eventually, hearth};
use crate::radio::network::{HOUR, KWH, Network, heard, heat_meter, now, time};
use crate::skip;

/// Runs a command that takes the configuration of the first node.
fn on_its_machine(network: &Network, mut command: Command, line: &str) -> Output {
    command.args(line.split(' ')).arg("--config").arg(&network.nodes[0].config).current_dir(network.dir.path());
    command.output().expect("hearth runs")
}

fn succeeds(network: &Network, line: &str) {
    let output = on_its_machine(network, hearth(), line);
    assert!(output.status.success(), "{line}: {}", complaint(&output));
}

fn save(network: &Network, name: &str) {
    network.admin.run(&format!("backup create {name}.backup"));
    succeeds(network, &format!("database dump {name}.dump"));
}

/// Restores the cluster and the database, and carries the spool over.
async fn restore_plant(network: &mut Network, name: &str) {
    network.nodes[0].kill();
    succeeds(network, &format!("database restore {name}.dump --yes"));
    network.nodes[0].restore_with_spool(&network.admin.path(&format!("{name}.backup")));
    network.nodes[0].start();
    network.nodes[0].flush().await;
}

/// Adds `meter` with one reading of `kwh`, and one of everything else that has a number. Returns those numbers.
async fn add_one_of_each(network: &Network, meter: RadioMeter, kwh: u32) -> BTreeMap<&'static str, u64> {
    let admin = &network.admin;
    let name = meter.serial;
    network.register(meter, "building=1");
    assert_eq!(
        network.post(0, &[heard(&meter.clear(&[Record::kwh(kwh)]), network.ago(2, 0), "roof")]).await,
        "1|0|0|0|0"
    );
    admin.run(&format!("line add idle{name} tcp://127.0.0.1:{name} requires=site=none"));
    admin.run(&format!("meter add wired{name} idle{name} 1"));
    admin.run(&format!("command submit wired{name} read-now --deadline 1h"));
    admin.run("alarm silence --for building=1 --time 1h --reason works");
    let run =
        async || admin.command("billing draft --month 2025-11 -o json").output().ok().filter(|it| it.status.success());
    let run = eventually("the restored database is compared", run).await;
    let highest = |line: &str, list: &str, field: &str| {
        admin.list(line, list, field).iter().map(|id| id.parse::<u64>().expect("a number")).max().expect(line)
    };
    BTreeMap::from([
        ("node", highest("node list", "nodes", "id")),
        ("line", highest("line list", "lines", "id")),
        ("meter", highest("meter list", "meters", "id")),
        ("command", highest("command list --open", "commands", "id")),
        ("silence", highest("alarm silences", "silences", "number")),
        ("audit entry", highest("audit", "acts", "number")),
        ("run", pick(&serde_json::from_slice(&run.stdout).expect("JSON"), "id").parse().expect("a number")),
    ])
}

#[tokio::test]
async fn ids_rise_through_restores_of_one_backup_and_of_another_and_no_meter_gets_the_readings_of_another() {
    let Some(mut network) = Network::start(1, "").await else { return };
    save(&network, "first");
    let mut earlier = add_one_of_each(&network, heat_meter(1), 100).await;
    save(&network, "second");
    for (serial, backup) in [(2, "first"), (3, "first"), (4, "second")] {
        restore_plant(&mut network, backup).await;
        let meter = heat_meter(serial);
        let ids = add_one_of_each(&network, meter, 100 * serial).await;
        for (kind, id) in &ids {
            // The lost history went on to give a few more.
            let gap = if *kind == "run" { 0 } else { 100 };
            assert!(*id > earlier[kind] + gap && *id < 1 << 53, "{kind} {id} after {}", earlier[kind]);
        }
        network.assert_past("reading", meter, KWH, &[format!("2|{}", 100 * serial)]).await;
        earlier = ids;
    }

    // Whatever goes through the meters by ranges of ids has to pass the gaps between them.
    network.nodes[0].kill();
    network.nodes[0].start();
    network.nodes[0].flush().await;
    network.admin.says("database verify", &["nothing is wrong"]);
    network.admin.says(&format!("reading export - --format csv --from {}", time(now() - 4 * HOUR)), &["4 rows"]);
    let recent_slots = async || {
        let recent = LedgerClient::new(network.nodes[0].channel()).recent(RecentRequest::default()).await.ok()?;
        (recent.get_ref().known_since < now() - HOUR).then_some(())
    };
    eventually("the leader has read the past slots", recent_slots).await;
}

#[tokio::test]
async fn a_restore_and_a_recovery_refuse_a_clock_that_is_behind_the_saved_state() {
    let library = format!("/usr/lib/{}-linux-gnu/faketime/libfaketimeMT.so.1", std::env::consts::ARCH);
    let Some(()) = skip::require("faketime", Path::new(&library).exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut old = cluster(dir.path(), 1, "").await.remove(0);
    let admin = Clerk::admin(dir.path(), &old);
    admin.run("backup create b");
    admin.run("backup key save key");
    old.kill();
    let new = Node::new(dir.path(), "new", "");
    let behind = |line: &str, node: &Node| {
        let mut command = hearth();
        command.envs([("LD_PRELOAD", library.as_str()), ("FAKETIME", "-1h"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]);
        command.args(line.split(' ')).arg("--config").arg(&node.config).current_dir(dir.path());
        command.output().expect("hearth runs")
    };
    for refused in [behind("backup restore b --key-file key --yes", &new), behind("recover --yes", &old)] {
        assert_eq!(refused.status.code(), Some(1));
        assert!(complaint(&refused).contains("set the clock"), "{}", complaint(&refused));
    }
    assert!(!new.data_dir.exists());
    let accepted = behind("backup restore b --key-file key --yes --accept-clock", &new);
    assert!(accepted.status.success(), "{}", complaint(&accepted));
}

/// Release 0.4.0 gave the ids from 1,000,001 on after every restore. Here the restored cluster adopts meters with such ids.
#[tokio::test]
async fn meters_that_share_their_ids_with_other_devices_are_named_until_they_are_added_again() {
    let Some(mut network) = Network::start(1, "").await else { return };
    let sql = |network: &Network, statements: &str| drop(network.server.sql(statements).expect(statements));
    network.admin.run("backup create b");
    let [mixed, renamed, exchanged] = [1, 2, 3].map(heat_meter);
    [mixed, renamed, exchanged].into_iter().for_each(|meter| network.register(meter, ""));
    network.expect("SELECT COUNT(*) FROM duty, ledger_horizon WHERE begins < UTC_TIMESTAMP(3)", &["3"]).await;
    network.nodes[0].flush().await;
    network.nodes[0].kill();
    sql(&network, "UPDATE meter SET meter_id = meter_id + 1000000; DELETE FROM duty");
    network.nodes[0].restore(&network.admin.path("b"));
    network.nodes[0].start();
    network.expect("SELECT COUNT(*) FROM duty WHERE meter_id > 1000000", &["3"]).await;

    // The third has a backlog from before it was added, is read, and is then exchanged: none of that is another device's.
    let backlog = heard(&exchanged.clear(&[Record::kwh(5)]), network.ago(3, 0), "roof");
    assert_eq!(
        network.post(0, &[backlog, heard(&exchanged.clear(&[Record::kwh(6)]), now(), "roof")]).await,
        "2|0|0|0|0"
    );
    network.admin.run("meter set 3 dialect=wmbus address=33 --yes");
    network.nodes[0].flush().await;
    network.nodes[0].kill();
    sql(
        &network,
        "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw) \
         VALUES (1000001, UTC_DATE() - INTERVAL 1 DAY, 1, UTC_DATE() - INTERVAL 1 DAY, 102, 1, 0, 0, 1, '00000077', ''); \
         UPDATE meter SET name = 'of-an-older-dump' WHERE meter_id = 1000002",
    );
    network.nodes[0].start();
    let [what] = network.problems("meter-id-shared", 1).await.try_into().expect("one");
    assert!(what.ends_with(": 1 (id 1000001, also 00000077), 2 (id 1000002, also of-an-older-dump)"), "{what}");

    for meter in [mixed, renamed] {
        network.admin.run(&format!("meter remove {} --yes", meter.serial));
        network.register(meter, "");
    }
    network.problems("meter-id-shared", 0).await;
}
