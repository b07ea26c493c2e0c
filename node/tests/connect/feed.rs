use std::collections::BTreeSet;
use std::path::Path;
use std::process::Output;

use serde_json::Value;

use super::{curl, fetch, json, keys};
use crate::database_recovery::plant::{Plant, readings};
use crate::harness::{Node, access, complaint, eventually, hearth, run};
use crate::server::Server;

/// A script without a context. It is repeated while the cluster has no leader or no database.
async fn feed(plant: &Plant, token: &str, cursor_file: &Path, more: &[&str]) -> Output {
    let at = Vec::from_iter(plant.nodes.iter().map(Node::address)).join(",");
    let mut printed = Vec::new();
    let mut output = eventually("the feed answers", || {
        let mut script = hearth();
        script.env(access::VARIABLE, "/nonexistent").env("HEARTH_AT", &at).env("HEARTH_TOKEN", token);
        script.env("HEARTH_AUTHORITY", plant.nodes[0].data_dir.join("certificates/authorities.pem"));
        let output =
            script.args(["reading", "feed", "--cursor-file"]).arg(cursor_file).args(more).output().expect("it runs");
        printed.extend_from_slice(&output.stdout);
        std::future::ready(Some(output).filter(|output| output.status.code() != Some(3)))
    })
    .await;
    output.stdout = printed;
    output
}

fn rows(output: &Output) -> Vec<Value> {
    assert!(output.status.success(), "{}", complaint(output));
    String::from_utf8_lossy(&output.stdout).lines().map(json).collect()
}

#[tokio::test]
async fn a_script_gets_every_reading_across_a_new_leader_and_is_told_of_a_restore() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let mut plant = Plant::start(dir.path(), 3, &[&server], "").await;
    let token = access::token(&plant.nodes[0].data_dir);
    let cursor_file = dir.path().join("erp.cursor");
    let stored = readings(&server);
    let first = rows(&feed(&plant, &token, &cursor_file, &[]).await);
    let mut received = keys(&first);
    assert!(received.is_superset(&stored) && stored.len() >= 3);
    assert!(first.iter().all(|row| row["energy_joule"].is_i64() && row["identity"] != ""), "{first:?}");

    let dump = dir.path().join("hearth.dump");
    let database = |command: &str| {
        let config = plant.nodes[0].config.to_str().expect("text");
        let output = run(&[
            &["database"],
            &*Vec::from_iter(command.split(' ')),
            &["--config", config, dump.to_str().expect("text")],
        ]
        .concat());
        assert!(output.status.success(), "{}", complaint(&output));
    };
    database("dump");
    plant.add_meter("late", &server).await;
    let second = rows(&feed(&plant, &token, &cursor_file, &[]).await);
    assert!(second.iter().any(|row| row["meter"] == "late"));
    assert!(keys(&second).is_disjoint(&received), "nothing has failed, and yet a reading came twice");

    let before = readings(&server);
    database("restore --yes");
    plant.replayed(&server, &before).await;
    let refused = feed(&plant, &token, &cursor_file, &[]).await;
    assert!(refused.status.code() == Some(1) && refused.stdout.is_empty(), "{refused:?}");
    assert!(
        complaint(&refused).contains("was restored") && complaint(&refused).contains("--accept-gap"),
        "{refused:?}"
    );
    let cursor = std::fs::read_to_string(&cursor_file).expect("a cursor");
    let (status, body) = fetch(&mut curl(&plant.nodes[1], &format!("/api/v1/feed.jsonl?cursor={}", cursor.trim())));
    assert_eq!((status, json(&body)["code"].as_str()), (410, Some("feed-restored")));
    let repeated = rows(&feed(&plant, &token, &cursor_file, &["--accept-gap"]).await);
    assert!(keys(&repeated).is_superset(&keys(second.iter().filter(|row| row["meter"] == "late"))));
    received.extend(keys(second.iter().chain(&repeated)));
    assert!(received.is_superset(&before));

    let leader = plant.status("a leader", |status| status.leader.checked_sub(1)).await as usize;
    plant.nodes[leader].kill();
    let at_kill = readings(&server).len();
    let stored =
        eventually("the next leader writes", async || Some(readings(&server)).filter(|all| all.len() > at_kill + 4))
            .await;
    received.extend(keys(&rows(&feed(&plant, &token, &cursor_file, &[]).await)));
    assert!(received.is_superset(&stored) && received.is_subset(&readings(&server)));
}

#[tokio::test]
async fn a_selector_and_an_area_hold_on_every_page_also_for_a_removed_meter() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "").await;
    plant.add_meter("north-1", &server).await;
    plant.add_meter("north-2", &server).await;
    plant.run("meter remove north-2 --yes").await;
    plant.run("user set erp --role viewer --area name=north*").await;
    let token = plant.run("token create --for erp").await;
    let meters = async |token: &str, name: &str, more: &[&str]| {
        let rows = rows(&feed(&plant, token, &dir.path().join(name), more).await);
        Vec::from_iter(BTreeSet::from_iter(rows.iter().map(|row| row["meter"].as_str().expect("a name").to_owned())))
    };
    assert_eq!(meters(&token, "area", &[]).await, ["north-1", "north-2"]);
    assert_eq!(meters(&token, "both", &["--for", "line=north-2"]).await, ["north-2"]);
    assert_eq!(meters(&token, "outside", &["--for", "name=M0"]).await, [""; 0]);

    let csv = feed(&plant, &token, &dir.path().join("csv"), &["-o", "csv"]).await;
    assert!(String::from_utf8_lossy(&csv.stdout).starts_with("meter,line,slot [UTC],kind,"), "{csv:?}");
    let damaged = dir.path().join("damaged");
    std::fs::write(&damaged, &std::fs::read(dir.path().join("area")).expect("a cursor")[..20]).expect("written");
    assert!(complaint(&feed(&plant, &token, &damaged, &["--accept-gap"]).await).contains("is no cursor of the feed"));
}
