//! What a broker retains for Home Assistant.

use std::collections::BTreeMap;

use rumqttc::{AsyncClient, Event, EventLoop, MqttOptions, Packet, QoS};
use serde_json::Value;
use test_support::wmbus::Record;

use crate::alarms::receivers::Broker;
use crate::harness::{PATIENCE, access};
use crate::radio::network::{Network, heard, heat_meter};

/// It sees every message, as Home Assistant does.
struct Subscriber {
    _client: AsyncClient,
    connection: EventLoop,
    /// By topic. An empty message is null.
    last: BTreeMap<String, Value>,
    /// Each change of the energy, by topic.
    energies: BTreeMap<String, Vec<f64>>,
}

impl Subscriber {
    async fn of(broker: &Broker) -> Self {
        let mut options = MqttOptions::new("subscriber", "127.0.0.1", broker.port);
        // The test does not poll while it waits for a node.
        options.set_keep_alive(PATIENCE);
        let (client, mut connection) = AsyncClient::new(options, 10);
        client.subscribe("#", QoS::AtMostOnce).await.expect("it is asked for");
        while !matches!(connection.poll().await.expect("connected"), Event::Incoming(Packet::SubAck(_))) {}
        Self { _client: client, connection, last: BTreeMap::new(), energies: BTreeMap::new() }
    }

    /// Waits for a further message at `topic` that `is_awaited`.
    async fn until(&mut self, topic: &str, is_awaited: impl Fn(&Value) -> bool) {
        loop {
            let event = tokio::time::timeout(PATIENCE, self.connection.poll()).await.expect(topic).expect("connected");
            let Event::Incoming(Packet::Publish(message)) = event else { continue };
            let content: Value = serde_json::from_slice(&message.payload).unwrap_or_default();
            let energies = self.energies.entry(message.topic.clone()).or_default();
            energies.extend(content["energy"].as_f64());
            energies.dedup();
            let is_it = message.topic == topic && is_awaited(&content);
            self.last.insert(message.topic, content);
            if is_it {
                return;
            }
        }
    }
}

/// Lets the device `serial` send `kwh`, heard so many `hours_ago`, and waits until the meter's state shows that reading.
async fn send(network: &Network, home: &mut Subscriber, meter: u64, serial: u32, hours_ago: u64, kwh: u32) {
    let at = network.ago(hours_ago, 0);
    let receipt = network.post(0, &[heard(&heat_meter(serial).clear(&[Record::kwh(kwh)]), at, "roof")]).await;
    assert_eq!(receipt, "1|0|0|0|0");
    let read_at = lists::reading_export::columns::utc_text(at);
    home.until(&format!("heat/state/{meter}"), |state| state["read_at"] == read_at).await;
}

#[tokio::test]
async fn the_energy_rises_only_by_consumption_through_false_values_an_exchange_and_restarts_and_a_meter_that_leaves_is_withdrawn()
 {
    let Some(mut network) = Network::start(1, "").await else { return };
    let Some(broker) = Broker::start(network.dir.path(), None) else { return };
    let mut home = Subscriber::of(&broker).await;
    let meters = [1, 2, 3].map(|serial| {
        network.register(heat_meter(serial), &format!("building={serial}"));
        network.admin.json(&format!("meter show {serial}"))["id"].as_u64().expect("an id")
    });
    let [kept, removed, deselected] = meters;
    let state = |meter: u64| format!("heat/state/{meter}");
    let cluster = access::cluster_id(&network.nodes[0].data_dir);
    let device = |meter: u64| format!("homeassistant/device/hearth_{cluster}_{meter}/config");
    network.nodes[0].flush().await;
    network.admin.run(&format!("outlet add home mqtt://127.0.0.1:{}/heat --home-assistant", broker.port));
    send(&network, &mut home, removed, 2, 20, 70).await;
    send(&network, &mut home, deselected, 3, 20, 80).await;

    // Each restart is a leader without the memory of the one before.
    let sent = [
        (1, 9_000),
        (1, 9_001),
        (1, 12),
        (1, 12),
        (1, 900_000),
        (1, 900_000),
        (1, 9_002),
        (4, 500),
        (4, 503),
        (4, 504),
    ];
    for (number, (serial, kwh)) in (0..).zip(sent) {
        if kwh == 500 {
            network.admin.run("meter set 1 dialect=wmbus address=4 --yes");
        }
        send(&network, &mut home, kept, serial, 20 - number, kwh).await;
        if [3, 8].contains(&number) {
            network.nodes[0].kill();
            network.nodes[0].start();
            network.nodes[0].ready().await;
            home.until(&state(deselected), |_| true).await;
        }
    }
    assert_eq!(home.energies[&state(kept)], [9_000.0, 9_001.0, 9_002.0, 9_005.0, 9_006.0]);

    network.admin.run("meter remove 2 --yes");
    home.until(&state(removed), Value::is_null).await;
    network.admin.run("outlet set home --for building=1");
    home.until(&state(deselected), Value::is_null).await;
    assert_eq!(home.last["heat/gap"]["gap"]["code"], "feed-selector-changed");
    send(&network, &mut home, kept, 4, 5, 505).await;
    assert_eq!(home.last[&state(kept)]["energy"], 9_007.0);
    assert_eq!(meters.map(|meter| home.last[&device(meter)].is_null()), [false, true, true]);
}
