//! Three nodes and their database server are destroyed, and come back from one automatic backup.

use std::fs;

use control::backup::rotation::Name;
use test_support::wmbus::Record;

use crate::billing::office::{NOVEMBER, pick};
use crate::harness::{Node, complaint, eventually};
use crate::radio::network::{KEY, KWH, Network, heard, heat_meter, now};

const RESTORE: &str = "backup restore copy --key-file recovery-key --config n1/hearth.toml --yes";

async fn post(network: &Network, hours_ago: u64, kwh: u32) {
    let telegram = heat_meter(1).mode5(&KEY, 1, &[Record::kwh(kwh)]);
    assert_eq!(network.post(0, &[heard(&telegram, network.ago(hours_ago, 9), "roof")]).await, "1|0|0|0|0");
}

fn remove_data(node: &Node) {
    fs::remove_dir_all(&node.data_dir).expect("removed");
    fs::remove_file(node.data_dir.with_added_extension("recovery-key")).expect("removed");
}

#[tokio::test]
async fn readings_bills_and_keys_come_back_from_the_backup_folder_and_the_recovery_key_alone() {
    let Some(mut network) = Network::start_with(3, "", "[backup]\ndir = '../../saved'\n").await else { return };
    network.admin.run("calendar set --zone UTC --yes");
    network.register(heat_meter(1), "building=1 household=101");
    network.add_key("1", &KEY);
    post(&network, 4, 600).await;
    for line in [
        "tariff set standard --from 2025-01-01 --currency EUR --heat-price 0.12",
        "household set building=1 household=101 --account A-1 --name Ada --area 90",
        "reading enter 1 100 --time 2025-11-01 --reason card",
        "reading enter 1 500 --time 2025-12-01 --reason card",
        &format!("billing draft {NOVEMBER}"),
        "billing issue 1 --yes",
        "backup key save recovery-key",
    ] {
        network.admin.run(line);
    }
    let issued_at = now();
    let is_saved = async || (network.nodes[0].status(false).await?.backup_at > issued_at).then_some(());
    eventually("a backup follows the issue", is_saved).await;
    network.admin.says("status", &["with the database"]);
    let files = network.admin.path("saved").read_dir().expect("a folder").flatten();
    let names = files.filter_map(|file| Name::parse(file.file_name().to_str()?));
    assert_eq!(names.filter(|name| name.at > issued_at).count(), 1, "one node writes for all");
    fs::rename(network.admin.path("saved"), network.admin.path("copy")).expect("moved");
    post(&network, 3, 610).await;
    network.nodes[0].flush().await;
    network.nodes.iter_mut().for_each(Node::kill);
    network.nodes.iter().for_each(remove_data);
    let readings = || network.server.sql("SELECT COUNT(*) FROM reading").expect("a table");

    // A database with newer data is not overwritten, even if it is damaged.
    network.admin.says(RESTORE, &["stays as it is"]);
    fs::remove_dir_all(&network.nodes[0].data_dir).expect("removed");
    network.server.sql("DROP TABLE zz_checkpoint").expect("dropped");
    network.admin.is_refused(RESTORE, "--replace-database");
    assert_eq!(readings(), "2\n");

    network.server.sql("DROP DATABASE hearth").expect("dropped");
    let restored = network.admin.command(RESTORE).output().expect("hearth runs");
    assert!(restored.status.success(), "{}", complaint(&restored));
    assert_eq!(readings(), "1\n");
    network.nodes[0].start();
    network.problems("cluster-restored", 1).await;
    post(&network, 2, 620).await;
    network.assert_past("reading", heat_meter(1), KWH, &["4|600", "2|620"]).await;
    network.admin.says("billing statements 1", &["Ada", "48.00"]);
    assert_eq!(pick(&network.admin.json("billing show 1"), "state"), "issued");
    network.problems("database-rolled-back", 0).await;

    // The server alone is put back beside the running node, which replays what is newer.
    network.admin.run("backup create later.backup");
    post(&network, 1, 630).await;
    network.nodes[0].flush().await;
    network.admin.run("backup restore later.backup --database-only --config n1/hearth.toml --yes");
    network.problems("database-rolled-back", 1).await;
    network.assert_past("reading", heat_meter(1), KWH, &["4|600", "2|620", "1|630"]).await;
    network.admin.is_refused("database acknowledge", "several reports (restore, rollback)");
    network.admin.says("database acknowledge rollback", &["stay in the status: restore"]);
    network.problems("cluster-restored", 1).await;
}
