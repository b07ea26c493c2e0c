//! Keys and formats: what waits for them, and where they must not turn up.

use test_support::wmbus::{RadioMeter, Record, hex};

use super::network::{CLOSES_SOON, KEY, KWH, Network, heard, heat_meter, now, time};
use crate::billing::office::pick;

#[tokio::test]
async fn a_telegram_waits_for_its_key_and_no_key_can_be_read_back() {
    let Some(network) = Network::start(1, "").await else { return };
    let (admin, meter) = (&network.admin, heat_meter(1_234_567));
    network.register(meter, "");
    let encrypted = |hours, kwh| heard(&meter.mode5(&KEY, 1, &[Record::kwh(kwh)]), network.ago(hours, 9), "roof");
    let clear = |hours| heard(&meter.clear(&[Record::kwh(30)]), network.ago(hours, 1), "roof");
    assert_eq!(network.post(0, &[encrypted(4, 10)]).await, "0|0|0|1|0 no-key");
    network.add_key("--manufacturer XYZ", &[1; 16]);
    assert_eq!(network.post(0, &[clear(3), clear(2)]).await, "0|0|0|2|0 clear-text clear-text");
    network.assert_past("missed", meter, "reason", &["4|no-key", "3|clear-text", "2|clear-text"]).await;
    assert_eq!(network.post(0, &[encrypted(3, 20)]).await, "0|0|0|1|0 wrong-key");

    admin.write("keys.csv", &format!("Zählernummer;AES-Schlüssel\n1234567;{}\n7654321;\n", hex(&KEY)));
    admin.write("none.csv", "Zählernummer;AES-Schlüssel\n1234567;abc\n");
    admin.is_refused("radio key import none.csv", "none.csv: ");
    assert_eq!(pick(&admin.json("radio key import keys.csv --dry-run"), "added rows_without_key"), "1|1");
    admin.says("radio key import keys.csv", &["1 key added"]);
    admin.says("radio key import keys.csv", &["0 keys added, 1 known"]);
    network.expect_past("reading", meter, &format!("{KWH}, MINUTE(read_at)"), &["4|10|9", "3|20|9"]).await;
    network.expect_past("missed", meter, "reason", &["2|clear-text"]).await;
    admin.run("meter set 1234567 profile=mbus-sends-clear-text --yes");
    assert_eq!(network.post(0, &[clear(1)]).await, "1|0|0|0|0");

    assert_eq!(admin.json("backup create plant.backup")["meter_keys"], 2);
    network.assert_stored("SELECT COUNT(*) FROM audit WHERE what LIKE 'add 1 key for%'", &["2"]).await;
    let shown =
        ["radio key list", "audit", "meter export -", "radio heard -o json"].map(|line| admin.run(line)).concat();
    let stored = network.server.sql("SELECT * FROM audit").expect("a table");
    let logged = std::fs::read_to_string(network.nodes[0].log()).expect("a log");
    let everything = [shown, stored, logged].concat().to_uppercase();
    assert!(everything.contains("01234567") && !everything.contains(&hex(&KEY)));
    assert!(!std::fs::read(admin.path("plant.backup")).expect("a file").windows(16).any(|bytes| bytes == KEY));
}

#[tokio::test]
async fn a_telegram_that_got_its_key_is_decoded_again_after_a_restore_although_no_spool_has_its_reading() {
    let settings = format!("{CLOSES_SOON}[spool]\nreplay_window = '0s'\n");
    let Some(network) = Network::start_with(1, "", &settings).await else { return };
    let meter = heat_meter(1);
    network.register(meter, "");
    let encrypted = heard(&meter.mode5(&KEY, 1, &[Record::kwh(10)]), network.ago(4, 9), "roof");
    assert_eq!(network.post(0, &[encrypted]).await, "0|0|0|1|0 no-key");
    network.admin.run("database dump old.dump --config n1/hearth.toml");
    network.add_key("1", &KEY);
    network.expect_past("reading", meter, KWH, &["4|10"]).await;
    // By then the leader has made its second pass.
    let settled = time(now() + 1_000).replace('Z', "");
    network.expect(&format!("SELECT horizon > '{settled}' FROM ledger_horizon"), &["1"]).await;

    network.admin.run("database restore old.dump --config n1/hearth.toml --yes");
    assert!(network.problems("database-rolled-back", 1).await[0].contains("lost"));
    network.expect_past("reading", meter, KWH, &["4|10"]).await;
}

#[tokio::test]
async fn a_format_that_one_node_learns_of_one_meter_serves_all_also_after_a_restart() {
    let Some(mut network) = Network::start(2, "").await else { return };
    let [one, other] = [1, 2].map(|serial| RadioMeter { maker: *b"KAM", ..heat_meter(serial) });
    network.register(one, "");
    network.register(other, "");
    let records = |kwh| [Record::kwh(kwh), Record::litres(kwh * 20)];
    let compact =
        [(3, 10), (2, 20)].map(|(hours, kwh)| [heard(&one.compact(&records(kwh)), network.ago(hours, 0), "roof")]);
    assert_eq!(network.post(1, &compact[0]).await, "0|0|0|1|0 format-unknown");
    assert_eq!(network.post(0, &[heard(&other.clear(&records(7)), network.ago(1, 0), "roof")]).await, "1|0|0|0|0");
    // The leader decodes a kept telegram in its own time, which a flush does not await.
    network.expect_past("reading", one, KWH, &["3|10"]).await;
    network.nodes[1].kill();
    network.nodes[1].start();
    network.nodes[1].ready().await;
    assert_eq!(network.post(1, &compact[1]).await, "1|0|0|0|0");
    network.assert_past("reading", one, KWH, &["3|10", "2|20"]).await;
}

#[tokio::test]
async fn a_meter_whose_key_a_restore_has_lost_refuses_clear_text_until_it_has_one_again() {
    let Some(mut network) = Network::start(1, "").await else { return };
    let [known, later, open] = [1, 2, 3].map(heat_meter);
    [known, later, open].into_iter().for_each(|meter| network.register(meter, ""));
    network.add_key("1", &KEY);
    network.admin.run("backup create plant.backup");
    network.add_key("2", &KEY);
    assert_eq!(
        network.post(0, &[heard(&later.mode5(&KEY, 1, &[Record::kwh(10)]), network.ago(4, 0), "roof")]).await,
        "1|0|0|0|0"
    );
    // Nothing but the audit log tells of this one.
    network.add_key("4", &KEY);
    network.nodes[0].flush().await;

    network.nodes[0].kill();
    let said = network.nodes[0].restore(&network.admin.path("plant.backup"));
    assert!(said.contains("Import at least 2 keys") && said.contains("add 1 key for meter 00000004"), "{said}");
    network.nodes[0].start();
    network.problems("radio-keys-lost", 1).await;
    let forged = |meter: RadioMeter, hours| heard(&meter.clear(&[Record::kwh(99_999)]), network.ago(hours, 0), "roof");
    assert_eq!(
        network.post(0, &[known, later, open].map(|meter| forged(meter, 3))).await,
        "1|0|0|2|0 clear-text clear-text"
    );
    assert_eq!(network.admin.list("radio key list", "scopes", "keys"), ["0", "0", "1"]);

    network.add_key("4", &KEY);
    network.admin.run("radio key remove 2 --manufacturer XYZ");
    network.problems("radio-keys-lost", 0).await;
    assert_eq!(network.post(0, &[known, later].map(|meter| forged(meter, 2))).await, "1|0|0|1|0 clear-text");
}
