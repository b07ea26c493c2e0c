use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;
use std::process::{Child, Command, Output};

use serde_json::Value;
use test_support::wmbus::Record;

use super::{curl, fetch, json, keys};
use crate::database_recovery::plant::{Plant, readings};
use crate::harness::{Node, access, complaint, eventually, hearth, run};
use crate::radio::network::{Network, heard, heat_meter};
use crate::server::Server;

/// A script without a context.
fn script(plant: &Plant, token: &str, cursor_file: &Path) -> Command {
    let at = Vec::from_iter(plant.nodes.iter().map(Node::address)).join(",");
    let mut script = hearth();
    script.env(access::VARIABLE, "/nonexistent").env("HEARTH_AT", &at).env("HEARTH_TOKEN", token);
    script.env("HEARTH_AUTHORITY", plant.nodes[0].data_dir.join("certificates/authorities.pem"));
    script.args(["reading", "feed", "--cursor-file"]).arg(cursor_file);
    script
}

/// Runs the script. It is repeated while the cluster has no leader or no database.
async fn feed(plant: &Plant, token: &str, cursor_file: &Path, more: &[&str]) -> Output {
    let mut printed = Vec::new();
    let mut output = eventually("the feed answers", || {
        let output = script(plant, token, cursor_file).args(more).output().expect("it runs");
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
    plant.run("user set erp --role readings --area name=north*").await;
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

struct Following(Child);

impl Drop for Following {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[tokio::test]
async fn follow_mends_its_file_and_outlasts_its_node_and_a_restart_of_the_database() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(mut server) = Server::start(&dir.path().join("database")) else { return };
    let mut plant = Plant::start(dir.path(), 3, &[&server], "").await;
    let path = dir.path().join("readings.jsonl");
    let log = dir.path().join("follow.log");
    std::fs::write(&path, "{\"meter\":\"M").expect("written");
    let mut follow = script(&plant, &access::token(&plant.nodes[0].data_dir), &dir.path().join("cursor"));
    follow.arg("--follow").stdout(File::options().append(true).open(&path).expect("it exists"));
    let mut following = Following(follow.stderr(File::create(&log).expect("a log")).spawn().expect("it runs"));
    let said = || std::fs::read_to_string(&log).expect("a log");
    let mut catch_up = async |server: &Server| {
        let before = readings(server);
        let stored = eventually("a reading", async || Some(readings(server)).filter(|all| *all != before)).await;
        eventually("the file has all", || {
            assert_eq!(following.0.try_wait().expect("a child"), None, "{}", said());
            let text = std::fs::read_to_string(&path).expect("text");
            let rows = Vec::from_iter(text.split_inclusive('\n').filter(|line| line.ends_with('\n')).map(json));
            std::future::ready(keys(&rows).is_superset(&stored).then_some(()))
        })
        .await;
    };
    catch_up(&server).await;
    plant.nodes[0].kill();
    catch_up(&server).await;
    let warnings = said().matches("trying again").count();
    server.kill();
    eventually("it waits", async || (said().matches("trying again").count() > warnings).then_some(())).await;
    server.resume();
    catch_up(&server).await;
}

#[tokio::test]
async fn a_cursor_keeps_to_its_selector_a_folder_to_its_columns_and_a_url_takes_dates() {
    let Some(network) = Network::start(1, "").await else { return };
    let admin = &network.admin;
    let send = async |serial: u32, hours_ago| {
        let telegram = heat_meter(serial).clear(&[Record::kwh(100)]);
        assert_eq!(network.post(0, &[heard(&telegram, network.ago(hours_ago, 0), "roof")]).await, "1|0|0|0|0");
        network.nodes[0].flush().await;
    };
    network.register(heat_meter(1), "building=1 labels.erp=yes");
    network.register(heat_meter(2), "building=2");
    send(1, 3).await;
    send(2, 3).await;

    let feed = |more: &str| format!("reading feed --cursor-file cursor {more}");
    assert_eq!(admin.run(&feed("--for erp=yes,building=1")).lines().count(), 1);
    admin.run("meter remove 1 --yes");
    assert_eq!(admin.run(&feed("--for building=1,erp=yes")), "");
    admin.is_refused(&feed("--for epr=yes"), "epr");
    for other in ["", "--for building=2"] {
        admin.is_refused(&feed(other), "belongs to another selector");
    }
    let get = |path: &str| fetch(&mut curl(&network.nodes[0], &format!("/api/v1/{path}")));
    let (status, body) = get(&format!("feed.jsonl?cursor={}", admin.read("cursor").trim()));
    assert_eq!((status, json(&body)["code"].as_str()), (410, Some("feed-selector-changed")));
    admin.run(&feed("--for building=2 --accept-gap"));

    let folder = admin.path("files");
    std::fs::create_dir(&folder).expect("a folder");
    admin.run(&format!("outlet add portal file://{} --start oldest --every 0s", folder.display()));
    let headers = |count: usize| {
        let paths = std::fs::read_dir(&folder).expect("a folder").map(|file| file.expect("a file").path());
        let texts = paths.filter(|path| path.extension().is_some_and(|it| it == "csv")).map(std::fs::read_to_string);
        let headers = texts.map(|text| text.expect("text").lines().next().expect("a header").to_owned());
        Some(Vec::from_iter(headers)).filter(|headers| headers.len() == count)
    };
    eventually("a file", async || headers(1)).await;
    admin.run("calendar set --zone Europe/Berlin --yes");
    send(2, 2).await;
    let both = eventually("another file", async || headers(2)).await;
    assert_eq!(both[0], both[1]);
    assert_eq!(admin.run(&feed("--for building=2")).lines().count(), 1);

    let (status, body) = get("readings.jsonl?from=20250101&to=21000101");
    assert_eq!((status, body.lines().count()), (200, 3));
    for number in ["from=2027&to=2028", "to=1798761600"] {
        assert_eq!(get(&format!("readings.csv?{number}")).0, 400, "{number}");
    }
}
