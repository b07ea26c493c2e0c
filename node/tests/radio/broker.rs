//! LoRaWAN through a real Mosquitto, with the topics of ChirpStack and The Things Stack.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rumqttc::{AsyncClient, Event, MqttOptions, Packet, QoS};
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::network::{KWH, Network, now, time};
use crate::alarms::receivers::{Broker, Certificate};
use crate::billing::office::pick;
use crate::harness::{PATIENCE, eventually};

const HEAT_METER: &str = "02aa000000000001";
const VALVE: &str = "02aa000000000002";

struct NetworkServer {
    client: AsyncClient,
    packets: mpsc::UnboundedReceiver<Packet>,
    downlinks: Vec<Value>,
}

impl NetworkServer {
    async fn connect(broker: &Broker) -> Self {
        let (client, mut connection) = AsyncClient::new(MqttOptions::new("chirpstack", "127.0.0.1", broker.port), 10);
        client.subscribe("application/app/device/+/command/down", QoS::AtLeastOnce).await.expect("it is asked for");
        client.subscribe("v3/app/devices/+/down/push", QoS::AtLeastOnce).await.expect("it is asked for");
        let (sender, packets) = mpsc::unbounded_channel();
        tokio::spawn(async move {
            while let Ok(event) = connection.poll().await {
                if let Event::Incoming(packet) = event {
                    let _ = sender.send(packet);
                }
            }
        });
        Self { client, packets, downlinks: Vec::new() }
    }

    /// Returns once the broker has it.
    async fn uplink(&mut self, eui: &str, at: u64, port: u8, payload: &[u8]) {
        let event = json!({
            "time": time(at), "deviceInfo": {"devEui": eui}, "fPort": port, "data": BASE64_STANDARD.encode(payload),
            "rxInfo": [{"gatewayId": "02aa00fffe000001", "rssi": -97, "snr": 6.5}],
        });
        self.publish(format!("application/app/device/{eui}/event/up"), &event).await;
    }

    /// A valve tells its position through The Things Stack.
    async fn position(&mut self, eui: &str, percent: u8) {
        let event = json!({
            "end_device_ids": {"device_id": eui, "dev_eui": eui}, "received_at": time(now()),
            "uplink_message": {"f_port": 85, "frm_payload": BASE64_STANDARD.encode([0x05, 0x92, percent])},
        });
        self.publish(format!("v3/app/devices/{eui}/up"), &event).await;
    }

    async fn publish(&mut self, topic: String, event: &Value) {
        self.client.publish(topic, QoS::AtLeastOnce, false, event.to_string()).await.expect("it is sent");
        while !matches!(self.next().await, Packet::PubAck(_)) {}
    }

    async fn next(&mut self) -> Packet {
        let packet =
            tokio::time::timeout(Duration::from_secs(60), self.packets.recv()).await.ok().flatten().expect("a packet");
        if let Packet::Publish(downlink) = &packet {
            self.downlinks.push(serde_json::from_slice(&downlink.payload).expect("JSON"));
        }
        packet
    }
}

fn kwh(kwh: u32) -> Vec<u8> {
    [&[0x05, 0x04, 0x06], kwh.to_le_bytes().as_slice()].concat()
}

#[tokio::test]
async fn the_broker_keeps_uplinks_while_no_node_runs_and_a_valve_counts_as_moved_when_it_says_so() {
    let Some(mut network) = Network::start(1, "").await else { return };
    let passwords = network.dir.path().join("passwords");
    std::fs::write(&passwords, "hearth:sesame\n").expect("written");
    let Some(_) = crate::skip::require(
        "mosquitto",
        std::process::Command::new("mosquitto_passwd").arg("-U").arg(&passwords).status().is_ok(),
    ) else {
        return;
    };
    let Some(broker) = Broker::with_settings(network.dir.path(), &format!("password_file {}\n", passwords.display()))
    else {
        return;
    };
    let admin = &network.admin;
    let endpoint = |host| format!("mqtt://hearth@{host}:{}/application/+/device/+/event/up", broker.port);
    admin.run(&format!("line add lora {} 'schedule=every 1h'", endpoint("127.0.0.1")));
    admin.is_refused(&format!("meter add heat lora {HEAT_METER} dialect=lorawan"), "lorawan-elvaco-cmi41xx");
    admin.run(&format!("meter add heat lora {HEAT_METER} dialect=lorawan profile=lorawan-elvaco-cmi41xx"));
    admin.run(&format!("meter add valve lora {VALVE} dialect=lorawan profile=lorawan-milesight-wt101"));
    network.until_line("lora", "down|broker-refuses").await;
    admin.write("password", "sesame\n");
    admin.run("radio password lora --password-file password");
    network.until_line("lora", "up|").await;

    let mut server = NetworkServer::connect(&broker).await;
    server.uplink(HEAT_METER, network.ago(3, 0), 2, &kwh(100)).await;
    network.nodes[0].kill();
    server.uplink(HEAT_METER, network.ago(2, 0), 2, &kwh(110)).await;
    network.nodes[0].start();
    network.expect(&format!("SELECT {KWH} FROM reading ORDER BY slot"), &["100", "110"]).await;

    let admin = &network.admin;
    let topic = format!("application/app/device/{HEAT_METER}/event/up");
    server.client.publish(topic, QoS::AtLeastOnce, false, "").await.expect("it is sent");
    while !matches!(server.next().await, Packet::PubAck(_)) {}
    eventually("it is counted", async || admin.run("line show lora").contains("is empty").then_some(())).await;

    let id = pick(&admin.json("command submit valve valve-percent=40 --yes"), "id");
    let state = || pick(&admin.json(&format!("command show {id}")), "state");
    server.uplink(VALVE, now(), 85, &[0x05, 0x92, 60]).await;
    while server.downlinks.is_empty() {
        server.next().await;
    }
    assert_eq!(
        pick(&server.downlinks[0], "devEui fPort data"),
        format!("{VALVE}|85|{}", BASE64_STANDARD.encode([0xFF, 0xB4, 40]))
    );
    server.uplink(VALVE, now(), 85, &[0x05, 0x92, 60]).await;
    assert_eq!(state(), "running");
    server.uplink(VALVE, now(), 85, &[0x05, 0x92, 40]).await;
    eventually("the valve has moved", async || (state() == "verified").then_some(())).await;

    // The server still holds the downlink that closes when the one that takes it back is queued behind it.
    let mut published = Vec::new();
    for action in ["valve-close", "valve-percent=40"] {
        published.push(pick(&admin.json(&format!("command submit valve {action} --yes")), "id"));
        while server.downlinks.len() <= published.len() {
            server.next().await;
        }
    }
    let states =
        || Vec::from_iter(published.iter().map(|id| pick(&admin.json(&format!("command show {id}")), "state")));
    for percent in [40, 0] {
        server.uplink(VALVE, now(), 85, &[0x05, 0x92, percent]).await;
        assert_eq!(states(), ["unknown", "running"], "at {percent} %");
    }
    server.uplink(VALVE, now(), 85, &[0x05, 0x92, 40]).await;
    eventually("the valve is back", async || (states() == ["unknown", "verified"]).then_some(())).await;

    // Whoever may change the line must not get its password sent to a server of his own.
    admin.run(&format!("line set lora endpoint={} --yes", endpoint("localhost")));
    network.until_line("lora", "down|broker-refuses").await;
}

#[tokio::test]
async fn a_downlink_to_the_things_stack_waits_for_its_turn() {
    let Some(network) = Network::start_with(1, "", "[commands]\ndownlinks_per_minute = 1\n").await else { return };
    let Some(broker) = Broker::start(network.dir.path(), None) else { return };
    let admin = &network.admin;
    admin.run(&format!("line add lora mqtt://127.0.0.1:{}/v3/app/devices/+/up 'schedule=every 1h'", broker.port));
    let valves = [VALVE, "02aa000000000003"];
    let commands = valves.map(|eui| {
        admin.run(&format!("meter add v{eui} lora {eui} dialect=lorawan profile=lorawan-milesight-wt101"));
        pick(&admin.json(&format!("command submit v{eui} valve-percent=40 --yes")), "id")
    });
    let states = || commands.each_ref().map(|id| pick(&admin.json(&format!("command show {id}")), "state"));
    let mut server = NetworkServer::connect(&broker).await;
    // The broker keeps nothing for a node that has not subscribed yet, so the valves repeat themselves.
    let first_has_moved = async {
        while states()[0] != "verified" {
            server.position(valves[0], if server.downlinks.is_empty() { 60 } else { 40 }).await;
            if !server.downlinks.is_empty() {
                server.position(valves[1], 60).await;
            }
        }
    };
    tokio::time::timeout(PATIENCE, first_has_moved).await.expect("the first valve moves");
    assert_eq!((states()[1].as_str(), server.downlinks.len()), ("queued", 1));
}

#[tokio::test]
async fn a_broker_that_demands_a_client_certificate_gets_it_or_the_line_says_what_is_wrong() {
    let Some(network) = Network::start_with(1, "", "[polling]\nreconnect_max = \"300ms\"\n").await else { return };
    let [server, client, stranger] =
        ["server", "client", "stranger"].map(|name| Certificate::new(network.dir.path(), name));
    let settings = format!(
        "certfile {}\nkeyfile {}\ncafile {}\nrequire_certificate true\n",
        server.file.display(),
        server.key_file.display(),
        client.file.display()
    );
    let Some(broker) = Broker::with_settings(network.dir.path(), &settings) else { return };
    let admin = &network.admin;
    let says =
        async |text: &str| eventually(text, async || admin.run("line show lora").contains(text).then_some(())).await;
    let endpoint = format!("mqtts://localhost:{}/up?authority={}", broker.port, server.file.display());
    admin.run(&format!("line add lora {endpoint} 'schedule=every 1h'"));
    says("demands a client certificate").await;
    admin.run(&format!("line set lora endpoint={endpoint}&certificate={} --yes", admin.path("both.pem").display()));
    says("both.pem: No such file").await;
    for (files, expected) in [
        (vec![&client.file], "holds no private key"),
        (vec![&client.file, &stranger.key_file], "own certificate first"),
        (vec![&stranger.file, &stranger.key_file], "refuses the client certificate"),
        (vec![&client.key_file, &client.file], "up since"),
    ] {
        let parts = files.into_iter().map(|file| std::fs::read_to_string(file).expect("it is there"));
        admin.write("both.pem", &String::from_iter(parts));
        says(expected).await;
    }
}
