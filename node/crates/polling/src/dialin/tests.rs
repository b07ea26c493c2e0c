//! Units that connect over real sockets.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test may stop")]

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use base::config::{self, DialIn};
use base::metrics::Metrics;
use meter_protocols::dialin::packet::{Layout, Packet, kind};
use metering_model::meter::LineId;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;

use super::{AttachedUnit, ConnectedUnits, DialInPort, RecentUnits};

/// For anything that is waited for.
const LIMIT: Duration = Duration::from_secs(20);

/// A port whose units 00000001 to 00000009 have lines.
struct Port {
    address: SocketAddr,
    units: ConnectedUnits,
    stop: CancellationToken,
}

impl Drop for Port {
    fn drop(&mut self) {
        self.stop.cancel();
    }
}

async fn port(section: &str) -> Port {
    let base = "listen = \"127.0.0.1:0\"\n";
    let settings: DialIn = toml::from_str(&format!("{base}{section}")).unwrap();
    let units = ConnectedUnits::new(config::Units::default(), Metrics::default());
    units.set_open(true);
    let lines: BTreeMap<String, LineId> = (1..10).map(|n| (format!("{n:08}"), LineId(n))).collect();
    units.set_lines(Arc::new(lines));
    let listener = DialInPort::bind(settings, units.clone()).await.unwrap();
    let (address, stop) = (listener.address(), CancellationToken::new());
    tokio::spawn(listener.run(stop.clone()));
    Port { address, units, stop }
}

/// Units send eight digits as their id, and FE and ping as heartbeats.
async fn digits_port(more: &str) -> Port {
    let section = "register = [\"{id:8d}\"]\nheartbeat = [\"FE\"]\nheartbeat_echo = [\"'ping'\"]\n";
    port(&format!("{section}{more}")).await
}

async fn in_time<T>(what: &str, future: impl Future<Output = T>) -> T {
    timeout(LIMIT, future).await.unwrap_or_else(|_| panic!("{what}: not in time"))
}

impl Port {
    async fn connect(&self, first: &[u8]) -> TcpStream {
        let mut stream = TcpStream::connect(self.address).await.unwrap();
        // Where the port has closed the connection already, the test sees it when it reads.
        let _ = stream.write_all(first).await;
        stream
    }

    /// Waits until the unit is connected.
    async fn attached(&self, id: &str) -> AttachedUnit {
        let mut changes = self.units.changes();
        in_time("the unit is connected", async {
            loop {
                match self.units.attach(id) {
                    Some(unit) => return unit,
                    None => changes.changed().await.unwrap(),
                }
            }
        })
        .await
    }

    fn number(&self, name: &str) -> i64 {
        let text = self.units.metrics.exposition(&Default::default());
        let value = text.lines().find_map(|line| line.strip_prefix(&format!("hearth_{name} ")));
        value.unwrap().parse().unwrap()
    }
}

/// The next bytes from the node.
async fn receive(stream: &mut TcpStream, count: usize) -> Vec<u8> {
    let mut bytes = vec![0; count];
    in_time("bytes come", stream.read_exact(&mut bytes)).await.unwrap();
    bytes
}

/// Waits until the node has closed the connection.
async fn wait_for_close(stream: &mut TcpStream) {
    let mut piece = [0; 64];
    in_time("it is closed", async { while matches!(stream.read(&mut piece).await, Ok(1..)) {} }).await;
}

/// The next bytes for the line.
async fn read(unit: &mut AttachedUnit, count: usize) -> Vec<u8> {
    let mut all = Vec::new();
    while all.len() < count {
        all.extend(in_time("bytes come", unit.read()).await.unwrap());
    }
    all
}

#[tokio::test]
async fn bytes_go_both_ways_unchanged() {
    let port = digits_port("").await;
    let mut stream = port.connect(b"000000").await;
    stream.write_all(b"01\xFE").await.unwrap();
    let mut unit = port.attached("00000001").await;
    unit.write(b"\x10\x40").await.unwrap();
    assert_eq!(receive(&mut stream, 2).await, b"\x10\x40");
    stream.write_all(b"\xFE\x68\xFE\x16").await.unwrap();
    let heard = read(&mut unit, 4).await;
    assert!(heard.ends_with(b"\xFE\x68\xFE\x16"), "{heard:02X?}");
}

#[tokio::test]
async fn what_came_before_a_request_can_be_thrown_away() {
    let port = digits_port("").await;
    let mut stream = port.connect(b"00000001").await;
    let mut unit = port.attached("00000001").await;
    stream.write_all(b"old").await.unwrap();
    assert_eq!(read(&mut unit, 3).await, b"old");
    // More pieces than are kept for a line that does not listen.
    for _ in 0..200 {
        stream.write_all(b"\xFE").await.unwrap();
    }
    stream.write_all(b"ping").await.unwrap();
    assert_eq!(receive(&mut stream, 4).await, b"ping");
    let shown = std::cell::RefCell::new(Vec::new());
    unit.discard_received(|bytes| shown.borrow_mut().extend_from_slice(bytes)).unwrap();
    let shown = shown.into_inner();
    assert!(!shown.is_empty() && shown.iter().all(|byte| *byte == 0xFE || b"ping".contains(byte)), "{shown:02X?}");
    stream.write_all(b"new").await.unwrap();
    assert_eq!(read(&mut unit, 3).await, b"new");
}

#[tokio::test]
async fn the_echo_of_a_heartbeat_waits_while_a_meter_is_asked() {
    let port = digits_port("").await;
    let mut stream = port.connect(b"00000001").await;
    let mut unit = port.attached("00000001").await;
    stream.write_all(b"ping").await.unwrap();
    assert_eq!(receive(&mut stream, 4).await, b"ping");
    unit.write(b"ask").await.unwrap();
    assert_eq!(receive(&mut stream, 3).await, b"ask");
    stream.write_all(b"ping").await.unwrap();
    assert!(read(&mut unit, 8).await.ends_with(b"ping"), "the line gets it like any byte");
    unit.write(b"again").await.unwrap();
    assert_eq!(receive(&mut stream, 5).await, b"again");
    unit.end_exchange();
    assert_eq!(receive(&mut stream, 4).await, b"ping");
}

#[tokio::test]
async fn a_unit_that_connects_again_replaces_its_silent_connection() {
    let port = digits_port("").await;
    let mut first = port.connect(b"00000001").await;
    let mut unit = port.attached("00000001").await;
    let mut second = port.connect(b"00000001").await;
    wait_for_close(&mut first).await;
    assert!(in_time("the line is told", unit.read()).await.is_err());
    assert!(unit.write(b"x").await.is_err(), "a replaced connection was written to");
    drop(unit);
    let unit = port.attached("00000001").await;
    unit.write(b"ask").await.unwrap();
    assert_eq!(receive(&mut second, 3).await, b"ask");
}

#[tokio::test]
async fn a_second_connection_with_the_id_of_a_live_one_is_refused() {
    let port = digits_port("").await;
    let mut first = port.connect(b"00000001").await;
    let unit = port.attached("00000001").await;
    let mut second = port.connect(b"00000001").await;
    let heartbeats = async {
        loop {
            first.write_all(b"ping").await.unwrap();
            receive(&mut first, 4).await;
        }
    };
    tokio::select! {
        () = wait_for_close(&mut second) => {}
        _ = heartbeats => {}
    }
    assert!(!unit.is_closed());
    assert_eq!((port.number("units_connected"), port.number("units_refused_total")), (1, 1));
}

#[tokio::test]
async fn only_units_of_the_allowed_networks_connect() {
    let port = digits_port("allow_from = [\"127.0.0.0/31\", \"127.0.0.9\"]").await;
    let from = async |address: &str, id: &[u8]| {
        let socket = tokio::net::TcpSocket::new_v4().unwrap();
        socket.bind(address.parse().unwrap()).unwrap();
        let mut stream = socket.connect(port.address).await.ok()?;
        stream.write_all(id).await.ok().map(|()| stream)
    };
    if let Some(mut outside) = from("127.0.0.2:0", b"00000002").await {
        wait_for_close(&mut outside).await;
    }
    let _inside = [from("127.0.0.1:0", b"00000001").await, from("127.0.0.9:0", b"00000009").await];
    let _units = [port.attached("00000001").await, port.attached("00000009").await];
    assert_eq!((port.number("units_connected"), port.number("units_refused_total")), (2, 1));
}

#[tokio::test]
async fn a_line_that_closes_its_channel_closes_the_connection() {
    let port = digits_port("").await;
    let mut stream = port.connect(b"00000001").await;
    drop(port.attached("00000001").await);
    wait_for_close(&mut stream).await;
    assert!(port.units.attach("00000001").is_none());
}

#[tokio::test]
async fn a_unit_is_attached_once() {
    let port = digits_port("").await;
    let _stream = port.connect(b"00000001").await;
    let _unit = port.attached("00000001").await;
    assert!(port.units.attach("00000001").is_none());
}

#[tokio::test]
async fn packets_are_acknowledged_and_unwrapped() {
    let port = port("wrapper = \"7b\"").await;
    let id = *b"00000000007";
    let packet = |kind, data: &[u8]| Packet::to(id, kind, data.to_vec()).encode(Layout::Closed);
    port.units.set_lines(Arc::new(BTreeMap::from([("00000000007".to_owned(), LineId(7))])));
    let mut stream = port.connect(&packet(kind::REGISTER, &[127, 0, 0, 1, 0, 1])).await;
    assert_eq!(receive(&mut stream, 16).await, packet(kind::REGISTERED, &[]));
    let mut unit = port.attached("00000000007").await;
    unit.write(&[0x10, 0x5B]).await.unwrap();
    assert_eq!(receive(&mut stream, 18).await, packet(kind::DOWN, &[0x10, 0x5B]));
    let (one, two) = (packet(kind::DATA, &[0x68, 0x7B]), packet(kind::DATA, &[0x16]));
    stream.write_all(&[&one[..], &two[..5]].concat()).await.unwrap();
    assert_eq!(read(&mut unit, 2).await, [0x68, 0x7B]);
    stream.write_all(&two[5..]).await.unwrap();
    assert_eq!(read(&mut unit, 1).await, [0x16]);
    stream.write_all(&packet(kind::GOODBYE, &[])).await.unwrap();
    assert_eq!(receive(&mut stream, 16).await, packet(kind::GONE, &[]));
    wait_for_close(&mut stream).await;
}

#[tokio::test]
async fn a_unit_that_sends_nothing_is_disconnected_after_the_idle_limit() {
    let port = digits_port("idle_limit = \"2s\"").await;
    let mut stream = port.connect(b"00000001").await;
    let _unit = port.attached("00000001").await;
    for _ in 0..25 {
        tokio::time::sleep(Duration::from_millis(100)).await;
        stream.write_all(b"\xFE").await.unwrap();
    }
    wait_for_close(&mut stream).await;
}

#[tokio::test]
async fn a_unit_without_a_line_is_remembered_and_disconnected_unless_it_gets_one() {
    let port = digits_port("register_limit = \"2s\"").await;
    let mut stranger = port.connect(b"99999999").await;
    let mut late = port.connect(b"88888888").await;
    let unknown = || async {
        while port.number("units_unknown") != 2 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    in_time("both are remembered", unknown()).await;
    port.units.set_lines(Arc::new(BTreeMap::from([("88888888".to_owned(), LineId(1))])));
    assert_eq!(port.number("units_unknown"), 1);
    let report = port.units.metrics.report();
    let told: Vec<_> = report.unknown_units.iter().map(|unit| (unit.unit.as_str(), unit.calls)).collect();
    assert_eq!(told, [("99999999", 1)]);
    wait_for_close(&mut stranger).await;
    late.write_all(b"ping").await.unwrap();
    assert_eq!(receive(&mut late, 4).await, b"ping");
    let _unit = port.attached("88888888").await;
}

#[tokio::test]
async fn a_node_that_takes_no_units_disconnects_its_units_after_their_exchange() {
    let port = digits_port("").await;
    let mut idle = port.connect(b"00000001").await;
    let mut busy = port.connect(b"00000002").await;
    let _idle = port.attached("00000001").await;
    let mut unit = port.attached("00000002").await;
    unit.write(b"ask").await.unwrap();
    port.units.set_open(false);
    wait_for_close(&mut idle).await;
    busy.write_all(b"answer").await.unwrap();
    assert_eq!(read(&mut unit, 6).await, b"answer");
    unit.end_exchange();
    assert_eq!(receive(&mut busy, 3).await, b"ask");
    wait_for_close(&mut busy).await;
    let mut refused = TcpStream::connect(port.address).await.unwrap();
    wait_for_close(&mut refused).await;
}

#[tokio::test]
async fn strangers_slow_clients_and_floods_are_disconnected_and_other_units_go_on() {
    let port = digits_port("register_limit = \"2s\"\nper_address_max = 40\nunits_max = 50").await;
    let mut good = port.connect(b"00000001").await;
    let mut unit = port.attached("00000001").await;
    let mut slow = port.connect(b"0").await;
    let mut wrong = port.connect(b"GET / HTTP/1.1\r\n\r\n").await;
    let mut oversize = port.connect(&vec![b'x'; 60_000]).await;
    wait_for_close(&mut wrong).await;
    wait_for_close(&mut oversize).await;
    let mut flood = Vec::new();
    for _ in 0..200 {
        // Connections beyond the limit may fail at once.
        flood.extend(TcpStream::connect(port.address).await);
    }
    // Those beyond the limit of their address are closed at once, the others after register_limit.
    for stream in flood.iter_mut().rev() {
        wait_for_close(stream).await;
    }
    wait_for_close(&mut slow).await;
    unit.write(b"ask").await.unwrap();
    assert_eq!(receive(&mut good, 3).await, b"ask");
    good.write_all(b"answer").await.unwrap();
    assert!(read(&mut unit, 6).await.ends_with(b"answer"));
    assert!(port.number("units_refused_total") >= 203);
    assert_eq!(port.number("units_connected"), 1);
    // The places of all these connections are free again.
    let _late = port.connect(b"00000002").await;
    drop(port.attached("00000002").await);
}

#[test]
fn the_newest_unknown_units_are_kept_each_once_with_its_number_of_calls() {
    let mut unknown = RecentUnits::default();
    for unit in ["a", "b", "a", "c", "d"] {
        unknown.add(unit, "10.0.0.7:1", 3);
    }
    let (count, newest) = unknown.newest(2);
    let names: Vec<_> = newest.iter().map(|known| (known.unit.as_str(), known.calls)).collect();
    assert_eq!((count, names), (3, vec![("d", 1), ("c", 1)]));
    unknown.forget(|unit| unit == "d");
    assert_eq!(unknown.newest(9).1.iter().map(|known| known.calls).collect::<Vec<_>>(), [1, 2]);
}
