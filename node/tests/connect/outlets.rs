use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use aws_lc_rs::hmac;
use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode};
use rumqttc::{AsyncClient, Event, MqttOptions, Packet, QoS};
use serde_json::Value;

use super::{json, keys};
use crate::alarms::receivers::Broker;
use crate::database_recovery::plant::{Plant, readings, value};
use crate::harness::{PATIENCE, access, complaint, eventually};
use crate::server::Server;

const QUICK_ALARMS: &str = "[alarms]\nfailing_after = '2s'\nretry_max = '1s'\nopen_after = '1s'\nevery = '500ms'\n";

#[derive(Default)]
struct Webhook {
    is_up: AtomicBool,
    /// It takes the notice of a gap even while it is down.
    takes_gaps: AtomicBool,
    refusals: AtomicUsize,
    /// Signature and body.
    requests: Mutex<Vec<(String, Bytes)>>,
}

impl Webhook {
    /// Returns its port.
    fn listen(self: &Arc<Self>) -> u16 {
        let webhook = Arc::clone(self);
        let answer = move |headers: HeaderMap, body: Bytes| std::future::ready(webhook.answer(&headers, body));
        super::serve(axum::Router::new().route("/t0ken", axum::routing::post(answer)))
    }

    fn answer(&self, headers: &HeaderMap, body: Bytes) -> (StatusCode, &'static str) {
        let is_gap = !serde_json::from_slice::<Value>(&body).expect("JSON")["gap"].is_null();
        let is_taken = self.is_up.load(Ordering::Acquire) || is_gap && self.takes_gaps.load(Ordering::Acquire);
        if !is_taken {
            self.refusals.fetch_add(1, Ordering::AcqRel);
            return (StatusCode::BAD_GATEWAY, "internal-detail");
        }
        let signature = headers["hearth-signature"].to_str().expect("text").to_owned();
        self.requests.lock().expect("no panic").push((signature, body));
        (StatusCode::NO_CONTENT, "")
    }

    /// Every request has to be signed with `secret`.
    fn deliveries(&self, secret: &str) -> Vec<Value> {
        let key = hmac::Key::new(hmac::HMAC_SHA256, secret.as_bytes());
        let checked = |(signature, body): &(String, Bytes)| {
            assert_eq!(*signature, format!("sha256={}", client::format::hex(hmac::sign(&key, body).as_ref())));
            serde_json::from_slice(body).expect("JSON")
        };
        self.requests.lock().expect("no panic").iter().map(checked).collect()
    }

    fn keys(&self, secret: &str) -> BTreeSet<String> {
        keys(self.deliveries(secret).iter().flat_map(|delivery| delivery["readings"].as_array().expect("readings")))
    }
}

/// Meter and slot of each row of each complete file.
fn filed(folder: &Path) -> Vec<String> {
    let mut rows = Vec::new();
    for path in std::fs::read_dir(folder).expect("a folder").map(|file| file.expect("a file").path()) {
        if path.extension().is_some_and(|ending| ending == "csv") {
            for row in csv::Reader::from_path(path).expect("a file").deserialize::<BTreeMap<String, String>>() {
                let row = row.expect("a row");
                let slot: jiff::Timestamp = row["slot [UTC]"].parse().expect("a time");
                rows.push(format!("{}\t{}", row["meter_id"], slot.as_millisecond()));
            }
        }
    }
    rows
}

#[tokio::test]
async fn a_webhook_that_is_down_delays_no_folder_raises_an_alarm_and_gets_everything_from_the_next_leader() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let mut plant = Plant::start(dir.path(), 3, &[&server], QUICK_ALARMS).await;
    let webhook = Arc::new(Webhook::default());
    let secret = plant.run(&format!("outlet add erp http://127.0.0.1:{}/t0ken --start oldest", webhook.listen())).await;
    let secret = secret.trim();
    let folder = dir.path().join("files");
    let add_folder = format!("outlet add portal file://{} --start oldest --every 0s", folder.display());
    assert!(complaint(&plant.answer(&add_folder).await).contains("provide it on every node"));
    std::fs::create_dir(&folder).expect("a folder");
    plant.run(&add_folder).await;

    let stored = readings(&server);
    eventually("the folder has all", async || BTreeSet::from_iter(filed(&folder)).is_superset(&stored).then_some(()))
        .await;
    let is_refused = |problem: &api_messages::admin::Problem| {
        problem.code == "outlet-behind" && problem.what.contains("502 Bad Gateway")
    };
    plant.status("the webhook is a problem", |status| status.problems.into_iter().find(is_refused)).await;
    eventually("an alarm", async || plant.run("alarm list").await.contains("outlet erp is behind").then_some(())).await;
    let leader = plant.status("a leader", |status| status.leader.checked_sub(1)).await as usize;
    let authorization = format!("Authorization: Bearer {}\r\n", access::token(&plant.nodes[0].data_dir));
    let metrics = plant.nodes[leader].request("GET", "/metrics", &authorization, "").await;
    let backlog = metrics.lines().find_map(|line| line.strip_prefix("hearth_outlet_backlog_readings{outlet=\"erp\"} "));
    assert!(backlog.and_then(|backlog| backlog.parse::<usize>().ok()) >= Some(3), "{metrics}");
    plant.run("outlet set erp --every 1s").await;
    let logs = plant.nodes.iter().map(|node| std::fs::read_to_string(node.log()).expect("a log"));
    let shown =
        String::from_iter(logs.chain([plant.run("outlet list -o json").await, plant.run("audit -o json").await]));
    assert!(
        shown.contains("change outlet erp")
            && [secret, "t0ken", "internal-detail"].iter().all(|hidden| !shown.contains(hidden))
    );

    plant.nodes[leader].kill();
    webhook.is_up.store(true, Ordering::Release);
    let at_kill = readings(&server).len();
    let stored =
        eventually("the next leader writes", async || Some(readings(&server)).filter(|all| all.len() > at_kill + 3))
            .await;
    eventually("the webhook has all", async || webhook.keys(secret).is_superset(&stored).then_some(())).await;
    eventually("the folder has all", async || BTreeSet::from_iter(filed(&folder)).is_superset(&stored).then_some(()))
        .await;

    // As the expiry of the feed leaves it for a receiver that was away too long.
    webhook.is_up.store(false, Ordering::Release);
    let failing_since = async || {
        let listed = json(&plant.run("outlet list -o json").await);
        listed["outlets"][0]["progress"]["failing_since"].as_u64().filter(|since| *since > 0)
    };
    eventually("a delivery waits", async || failing_since().await).await;
    value(&server, "UPDATE feed_batch SET reading_keys = NULL");
    let at_expiry = readings(&server).len();
    eventually("a reading follows the gap", async || (readings(&server).len() > at_expiry).then_some(())).await;
    let before_notice = failing_since().await.expect("the webhook is down");
    webhook.takes_gaps.store(true, Ordering::Release);
    let gap = eventually("the webhook is told", async || {
        webhook.deliveries(secret).into_iter().find(|it| !it["gap"].is_null())
    })
    .await;
    assert_eq!(gap["gap"]["code"], "feed-expired");
    let from: u64 = gap["gap"]["parameters"]["from"].as_str().and_then(|from| from.parse().ok()).expect("a slot");
    let is_before = |key: &&String| key.split('\t').nth(1).and_then(|slot| slot.parse().ok()) < Some(from);
    assert!(readings(&server).iter().filter(is_before).all(|key| webhook.keys(secret).contains(key)));

    // The notice alone does not make the outlet look as if it had caught up.
    let refusals = || webhook.refusals.load(Ordering::Acquire);
    let at_notice = refusals();
    eventually("the next readings are refused", async || (refusals() > at_notice).then_some(())).await;
    assert_eq!(failing_since().await, Some(before_notice));
}

#[tokio::test]
async fn a_file_whose_cursor_was_not_stored_is_not_written_again() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "").await;
    let folder = dir.path().join("files");
    std::fs::create_dir(&folder).expect("a folder");
    // Each outlet begins where the first did, as a leader does whose predecessor died after it had written a file.
    // The third one finds several files.
    for round in ["first", "second", "third"] {
        plant.add_meter(round, &server).await;
        let stored = readings(&server);
        plant.run(&format!("outlet add portal file://{} --start oldest --every 0s", folder.display())).await;
        eventually("the folder has all", async || {
            BTreeSet::from_iter(filed(&folder)).is_superset(&stored).then_some(())
        })
        .await;
        plant.run("outlet remove portal").await;
    }
    let rows = filed(&folder);
    assert_eq!(rows.len(), BTreeSet::from_iter(&rows).len(), "{rows:?}");
}

#[tokio::test]
async fn a_broker_of_either_version_gets_the_readings_and_what_home_assistant_needs() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(broker) = Broker::start(dir.path(), None) else { return };
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "").await;
    plant.add_meter("热表", &server).await;
    let (subscriber, mut connection) = AsyncClient::new(MqttOptions::new("test", "127.0.0.1", broker.port), 10);
    subscriber.subscribe("+/reading/+", QoS::AtLeastOnce).await.expect("it is asked for");
    while !matches!(connection.poll().await.expect("connected"), Event::Incoming(Packet::SubAck(_))) {}

    let home = format!("outlet add home mqtt://127.0.0.1:{}/home --home-assistant", broker.port);
    assert!(complaint(&plant.answer(&home.replace("mqtt:", "http:")).await).contains("give it a broker"));
    let stored = readings(&server);
    plant.run(&format!("{home} --for name=热表")).await;
    plant.run(&format!("outlet add old mqtt://127.0.0.1:{}/old --start oldest", broker.without_version_5())).await;
    let mut of_home = Vec::new();
    let mut of_old = BTreeSet::new();
    while of_home.is_empty() || !of_old.is_superset(&stored) {
        let event = tokio::time::timeout(PATIENCE, connection.poll()).await.expect("a message").expect("connected");
        let Event::Incoming(Packet::Publish(message)) = event else { continue };
        let row: Value = serde_json::from_slice(&message.payload).expect("JSON");
        match message.topic.strip_suffix(&format!("/reading/{}", row["meter_id"])) {
            Some("home") => of_home.push(row),
            _ => of_old.extend(keys([&row])),
        }
    }
    assert!(of_home.iter().all(|row| row["meter"] == "热表"));
    let id = &of_home[0]["meter_id"];
    let cluster = access::cluster_id(&plant.nodes[0].data_dir);
    let device = broker.retained(&format!("homeassistant/device/hearth_{cluster}_{id}/config")).await;
    let energy = &device["components"]["energy"];
    assert_eq!(
        [&device["device"]["name"], &energy["device_class"], &energy["state_class"]],
        ["热表", "energy", "total_increasing"]
    );
    let state = broker.retained(device["state_topic"].as_str().expect("a topic")).await;
    assert_eq!(state["energy"].as_f64(), of_home[0]["energy_joule"].as_f64().map(|joule| joule / 3.6e6));
}
