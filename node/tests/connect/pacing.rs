//! Outlets keep to the limits of their receivers.

use std::collections::BTreeSet;
use std::io::{Read as _, Write as _};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex, mpsc};
use std::time::{Duration, Instant};

use axum::http::StatusCode;
use bytes::BytesMut;
use rumqttc::v5::mqttbytes::v5::Packet;
use test_support::wmbus::Record;

use crate::alarms::receivers::Broker;
use crate::harness::{PATIENCE, eventually};
use crate::radio::network::{Network, heard, heat_meter};

const READINGS: usize = 40;
const MESSAGES_PER_CONNECTION: usize = 15;
const QUOTA_EXCEEDED: u8 = 0x97;

/// The topics and payloads that a broker has taken.
type Taken = Arc<Mutex<BTreeSet<(String, Vec<u8>)>>>;

/// Returns the port of a broker that takes only so many messages of a connection.
fn broker_with_quota(taken: &Taken) -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = listener.local_addr().expect("it is bound").port();
    let taken = Arc::clone(taken);
    std::thread::spawn(move || listener.incoming().flatten().for_each(|stream| drop(serve_quota(stream, &taken))));
    port
}

fn serve_quota(mut stream: TcpStream, taken: &Taken) -> std::io::Result<()> {
    let mut received = BytesMut::new();
    let mut piece = [0; 4_096];
    let mut messages = 0;
    while let count @ 1.. = stream.read(&mut piece)? {
        received.extend_from_slice(&piece[..count]);
        while let Ok(packet) = Packet::read(&mut received, None) {
            let Packet::Publish(message) = packet else {
                stream.write_all(&[0x20, 3, 0, 0, 0])?;
                continue;
            };
            messages += 1;
            let reason = if messages > MESSAGES_PER_CONNECTION { QUOTA_EXCEEDED } else { 0 };
            if reason == 0 {
                let topic = String::from_utf8_lossy(&message.topic).into_owned();
                taken.lock().expect("no panic").insert((topic, message.payload.to_vec()));
            }
            let [high, low] = message.pkid.to_be_bytes();
            stream.write_all(&[0x40, 3, high, low, reason])?;
        }
    }
    Ok(())
}

#[tokio::test]
async fn an_outlet_obeys_a_quota_the_limits_that_a_broker_states_and_retry_after() {
    let Some(network) = Network::start(1, "").await else { return };
    let mut messages = Vec::new();
    for meter in (1..=10).map(heat_meter) {
        network.register(meter, "");
        let reading = |hours_ago| heard(&meter.clear(&[Record::kwh(100)]), network.ago(hours_ago, 0), "roof");
        messages.extend([4, 3, 2, 1].map(reading));
    }
    assert_eq!(network.post(0, &messages).await, format!("{READINGS}|0|0|0|0"));
    network.nodes[0].flush().await;
    let add = |name: &str, url: String| network.admin.run(&format!("outlet add {name} {url} --start oldest"));

    let taken = Taken::default();
    add("quota", format!("mqtt://127.0.0.1:{}/heat --home-assistant", broker_with_quota(&taken)));
    let (requests, arrivals) = mpsc::channel();
    let refuse = move || {
        let _ = requests.send(Instant::now());
        std::future::ready((StatusCode::TOO_MANY_REQUESTS, [("retry-after", "3")]))
    };
    add("busy", format!("http://127.0.0.1:{}/", super::serve(axum::Router::new().fallback(refuse))));
    let mut brokers = Vec::new();
    for (name, setting) in
        [("qos", "max_qos 0"), ("packet", "max_packet_size 200"), ("payload", "message_size_limit 200")]
    {
        let Some(broker) = Broker::with_settings(network.dir.path(), &format!("{setting}\n")) else { return };
        add(name, format!("mqtt://127.0.0.1:{}", broker.port));
        brokers.push(broker);
    }

    let progress = |name: &str| {
        let listed = network.admin.json("outlet list");
        let outlets = listed["outlets"].as_array().expect("a list");
        outlets.iter().find(|outlet| outlet["name"] == name).expect("an outlet")["progress"].clone()
    };
    for name in ["quota", "qos"] {
        eventually(name, async || (progress(name)["delivered"] == READINGS).then_some(())).await;
    }
    let count =
        |prefix: &str| taken.lock().expect("no panic").iter().filter(|(topic, _)| topic.starts_with(prefix)).count();
    assert_eq!(["heat/reading/", "heat/state/", "homeassistant/"].map(count), [READINGS, 10, 10]);
    for (name, limit) in [("packet", "the broker takes at most 200"), ("payload", "message_size_limit")] {
        eventually(limit, async || progress(name)["error"].as_str()?.contains(limit).then_some(())).await;
        assert_eq!(progress(name)["delivered"], 0);
    }
    let [first, second] = [(); 2].map(|()| arrivals.recv_timeout(PATIENCE).expect("a request"));
    assert!(second - first >= Duration::from_secs(3), "{:?}", second - first);
}
