//! Gateways that speak telnet or UDP, and misbehave.

use std::io::Write as _;
use std::net::UdpSocket;
use std::thread;

use api_messages::peer::SpoolRecord;
use meter_protocols::telnet::{Decoder, Item, escape};
use metering_model::meter::Address;
use plant_state::Entry;
use plant_state::level::FeatureLevel;
use plant_state::registry::Endpoint;

use super::channels::{answers, mbus, server};
use super::test_node::{ME, OTHER, TestNode, is_reading, reason, value};

const ENERGY: u32 = 1;
/// In kWh; it has the byte FF twice.
const WITH_FF: i64 = 0xFFFF;
const DO_COM_PORT: &[u8] = b"\xFF\xFD\x2C";

async fn record(endpoint: Endpoint, wanted: impl Fn(&SpoolRecord) -> bool) -> SpoolRecord {
    let mut node =
        TestNode::new(|config| config.polling.connect_timeout = std::time::Duration::from_secs(1)).with_lease();
    node.cluster.apply(&Entry::RaiseLevel { level: FeatureLevel::V4, nodes: vec![ME, OTHER] });
    let line = node.cluster.add_line(endpoint, |_| {});
    node.cluster.add_meter(line, Address::MbusPrimary(1), 1);
    node.cluster.assign(line, ME);
    node.start();
    node.record(wanted).await
}

/// Says `greeting`, confirms nothing, and puts a modem state before each byte of an answer.
fn telnet_server(greeting: &'static [u8]) -> Endpoint {
    let (host, port) = server(move |_, mut stream| {
        stream.write_all(greeting).unwrap();
        let mut decoder = Decoder::default();
        answers(stream, |wire| {
            let data = |item| if let Item::Data(byte) = item { Some(byte) } else { None };
            let request: Vec<u8> = wire.iter().filter_map(|byte| decoder.push(*byte)).filter_map(data).collect();
            let mut wire = Vec::new();
            for byte in mbus(&request, WITH_FF) {
                Item::Subnegotiation(vec![44, 107, 0xFF]).encode(&mut wire);
                escape(&[byte], &mut wire);
            }
            wire
        });
    });
    Endpoint::Rfc2217 { host, port }
}

#[tokio::test]
async fn a_telnet_server_that_confirms_nothing_and_talks_inside_answers_is_read() {
    assert_eq!(value(&record(telnet_server(DO_COM_PORT), is_reading).await, ENERGY), Some(WITH_FF * 3_600_000));
}

#[tokio::test]
async fn a_server_that_keeps_another_speed_or_speaks_no_telnet_is_named_with_the_remedy() {
    for (greeting, words) in [
        (&b"\xFF\xFD\x2C\xFF\xFA\x2C\x65\x00\x00\x01\x2C\xFF\xF0"[..], "its port has 300 baud instead of"),
        (b"", "switch on RFC 2217 at the gateway, or use tcp://"),
    ] {
        let missed = record(telnet_server(greeting), |record| reason(record) == "line-down").await;
        assert!(format!("{missed:?}").contains(words), "{missed:?}");
    }
}

#[tokio::test]
async fn a_udp_gateway_is_read_through_lost_empty_long_and_strange_datagrams() {
    let [socket, stranger] = [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
    let port = socket.local_addr().unwrap().port();
    thread::spawn(move || {
        let mut request = [0; 64];
        socket.recv(&mut request).unwrap();
        while let Ok((count, master)) = socket.recv_from(&mut request) {
            stranger.send_to(&mbus(&request[..count], 1), master).unwrap();
            let answer = mbus(&request[..count], WITH_FF);
            let (first, rest) = answer.split_at(answer.len() / 2);
            let noise = if first.is_empty() { Vec::new() } else { vec![0; 1_000] };
            for datagram in [&[], &[&noise, first].concat()[..], &[], rest] {
                socket.send_to(datagram, master).unwrap();
            }
        }
    });
    let reading = record(Endpoint::Udp { host: "localhost".to_owned(), port }, is_reading).await;
    assert_eq!(value(&reading, ENERGY), Some(WITH_FF * 3_600_000));
}

#[tokio::test]
async fn a_udp_port_that_refuses_is_a_line_that_is_down() {
    // It is ours, and takes datagrams only from itself.
    let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
    socket.connect(socket.local_addr().unwrap()).unwrap();
    let endpoint = Endpoint::Udp { host: "127.0.0.1".to_owned(), port: socket.local_addr().unwrap().port() };
    let missed = record(endpoint, |record| reason(record) == "line-down").await;
    assert!(format!("{missed:?}").contains("refused"), "{missed:?}");
}
