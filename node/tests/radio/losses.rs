//! Messages that are not stored: their counts, their problems, and what their slots say.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use test_support::wmbus::{Record, hex};

use super::network::{CLOSES_SOON, HOUR, KEY, KWH, Network, heard, heat_meter, now, time};
use crate::billing::office::pick;
use crate::harness::eventually;

const EUI: &str = "02aa000000000001";

/// Outcome, code and count of each reason.
fn discarded(network: &Network, line: &str) -> Vec<String> {
    let shown = network.admin.json(&format!("line show {line}"));
    let reasons = shown["messages"]["discarded"].as_array().expect("a list");
    reasons.iter().map(|reason| pick(reason, "outcome code count")).collect()
}

/// The payload of an Elvaco module.
fn kwh(kwh: u32) -> Vec<u8> {
    [&[0x05, 0x04, 0x06], kwh.to_le_bytes().as_slice()].concat()
}

fn of_things_stack(at: u64, energy: u32) -> Value {
    let uplink = json!({"f_port": 2, "frm_payload": BASE64_STANDARD.encode(kwh(energy))});
    json!({"end_device_ids": {"dev_eui": EUI}, "received_at": time(at), "uplink_message": uplink})
}

fn add_lorawan_meter(network: &Network) {
    network.admin.run(&format!("meter add lora town {EUI} dialect=lorawan profile=lorawan-elvaco-cmi41xx"));
}

#[tokio::test]
async fn every_message_is_counted_by_its_reason_over_all_nodes_with_the_latest_example() {
    let Some(network) = Network::start(2, "").await else { return };
    let admin = &network.admin;
    let [meter, locked, disabled, stranger] = [1, 2, 3, 4].map(heat_meter);
    [meter, locked, disabled].into_iter().for_each(|meter| network.register(meter, ""));
    admin.run("meter disable 3");
    add_lorawan_meter(&network);
    let at = network.ago(2, 5);
    let mut simulated = of_things_stack(at, 99_999);
    simulated["simulated"] = true.into();
    let messages = [
        heard(&meter.clear(&[Record::kwh(7)]), at, "roof"),
        heard(&meter.clear(&[Record::kwh(7)]), at, "mast"),
        heard(&locked.mode5(&KEY, 1, &[Record::kwh(1)]), at, "roof"),
        heard(&disabled.clear(&[Record::kwh(1)]), at, "roof"),
        heard(&stranger.clear(&[Record::kwh(1)]), at, "roof"),
        simulated.to_string(),
        json!({"result": of_things_stack(at + 1_000, 9_840)}).to_string(),
        json!({"end_device_ids": {"dev_eui": EUI}, "join_accept": {}}).to_string(),
        "first nonsense".to_owned(),
    ];
    assert_eq!(network.post(0, &messages).await, "2|2|1|1|3 no-key disabled simulated bad-message");
    network.assert_stored(&format!("SELECT {KWH} FROM reading ORDER BY 1"), &["7", "9840"]).await;

    // Only a body without any known form is a bad request: platforms punish those by dropping other meters' messages.
    let heartbeat = json!({"messageType": "dataReport", "deviceId": "d", "payload": {"APPdata": "AQI="}});
    assert_eq!(network.post(1, &[heartbeat.to_string()]).await, "0|0|0|0|1 no-meter-frame");
    let wired = "68 13 13 68 08 05 73 78 56 34 12 0A 00 E9 7E 01 00 00 00 35 01 00 00 3C 16";
    assert_eq!(network.post(1, &[json!({"wmbus": wired.replace(' ', "")}).to_string()]).await, "0|0|0|0|1 wired-frame");
    let bearer = format!("Authorization: Bearer {}\r\n", network.token);
    assert_eq!(network.request(1, "/push/", &bearer, "latest \u{1b}[2J nonsense").await.0, 400);
    assert_eq!(network.request(1, "/push", &format!("{bearer}Content-Encoding: gzip\r\n"), "x").await.0, 415);
    let expected = [
        "refused|bad-message|2",
        "refused|compressed|1",
        "refused|disabled|1",
        "refused|no-meter-frame|1",
        "refused|simulated|1",
        "refused|wired-frame|1",
        "undecoded|no-key|1",
        "unregistered|unregistered|1",
        "skipped|no-payload|1",
        "skipped|slot-read|1",
    ];
    assert_eq!(discarded(&network, "town"), expected);
    let shown = admin.run("line show town");
    for words in
        ["2 stored and 11 not", "example: latest \u{FFFD}[2J nonsense", "give the meter's key", &stranger.address()]
    {
        assert!(shown.contains(words), "{words}: {shown}");
    }
    assert!(!shown.contains(&hex(&stranger.clear(&[Record::kwh(1)]))), "a stranger's values are not kept: {shown}");

    // A platform that no release knows, on a line of its own.
    admin.is_refused("line add other push://?source=town&payload=data.hex&port=data.port", "sender=");
    admin.run("line add other push://?source=town&payload=data.hex&port=data.port&sender=eui&time=ts");
    let token = pick(&admin.json("radio token create other platform"), "token");
    let uplink = json!({"eui": EUI, "ts": network.ago(1, 5) / 1_000, "data": {"hex": hex(&kwh(9_850)), "port": 2}});
    let body = format!("{uplink}\nnonsense");
    assert_eq!(pick(&network.request(0, &format!("/push?token={token}"), "", &body).await.1, "stored refused"), "1|1");
    network.assert_stored(&format!("SELECT MAX({KWH}) FROM reading"), &["9850"]).await;
    assert_eq!(discarded(&network, "other"), ["refused|bad-message|1"]);
    assert_eq!(discarded(&network, "town")[0], "refused|bad-message|3");
}

#[tokio::test]
async fn messages_that_stay_unreadable_are_a_problem_and_their_slots_say_so() {
    let Some(network) = Network::start_with(1, "", CLOSES_SOON).await else { return };
    let [named, unnamed] = [1, 2].map(heat_meter);
    [named, unnamed].into_iter().for_each(|meter| network.register(meter, "'schedule=every 2s'"));
    let telegram = named.clear(&[Record::kwh(5)]);
    // The first has a clock that runs an hour fast. Of the second, nobody can tell whose it is.
    let broken = || [heard(&telegram, now() + HOUR, "attic"), json!({"wmbus": "none"}).to_string()];
    let by_node_and_ledger = "SELECT DISTINCT meter_id, node_id > 0 FROM missed WHERE reason = 'unreadable'";
    let goes_on = async || {
        assert_eq!(network.post(0, &broken()).await, "0|0|0|0|2 time-ahead bad-message");
        let rows = network.server.sql(by_node_and_ledger)?;
        let problems = network.nodes[0].status(false).await?.problems;
        let has_problem = |code: &str| problems.iter().any(|problem| problem.code == code);
        let has_rows = ["1\t1", "2\t0"].iter().all(|row| rows.lines().any(|found| found == *row));
        (has_rows && has_problem("radio-messages-unreadable") && has_problem("radio-meters-unreadable")).then_some(())
    };
    eventually("both meters' slots are unreadable", goes_on).await;
    let clock = network.problems("radio-gateway-clock-off", 1).await;
    assert_eq!(clock, ["the clock of gateway attic of line town is 1 h 0 min ahead"]);

    network.post(0, &[heard(&telegram, now(), "attic")]).await;
    for code in ["radio-messages-unreadable", "radio-meters-unreadable", "radio-gateway-clock-off"] {
        network.problems(code, 0).await;
    }
}

#[tokio::test]
async fn a_lorawan_gateway_is_missed_only_if_a_meter_depends_on_it() {
    let Some(network) = Network::start(1, "?silent_after=5s").await else { return };
    add_lorawan_meter(&network);
    let uplink = |gateways: Value| {
        let data = BASE64_STANDARD.encode(kwh(5));
        json!({"time": time(now()), "deviceInfo": {"devEui": EUI}, "fPort": 2, "data": data, "rxInfo": gateways})
            .to_string()
    };
    let own = || json!({"gatewayId": "own", "nsTime": time(now())});
    let stranger = json!({"gatewayId": "stranger", "gwTime": time(now() + HOUR / 2), "nsTime": time(now())});
    network.post(0, &[uplink(json!([own(), stranger]))]).await;
    network.admin.says("line show town", &["gateway stranger is 30 min ahead"]);
    let goes_on = async || {
        network.post(0, &[uplink(json!([own()]))]).await;
        (network.admin.list("radio gateways", "gateways", "name is_occasional") == ["own|false"]).then_some(())
    };
    eventually("only the own gateway is left, and is watched", goes_on).await;
    let silent = network.problems("radio-gateway-silent", 1).await;
    assert!(silent[0].starts_with("gateway own of line town"), "{silent:?}");
    network.problems("radio-gateway-clock-off", 0).await;
}
