//! LoRaWAN through a real Mosquitto, with ChirpStack's topics.

use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rumqttc::{AsyncClient, Event, MqttOptions, Packet, QoS};
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::network::{KWH, Network, now, time};
use crate::alarms::receivers::Broker;
use crate::billing::office::pick;
use crate::harness::eventually;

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
        let topic = format!("application/app/device/{eui}/event/up");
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

    // Whoever may change the line must not get its password sent to a server of his own.
    admin.run(&format!("line set lora endpoint={} --yes", endpoint("localhost")));
    network.until_line("lora", "down|broker-refuses").await;
}
