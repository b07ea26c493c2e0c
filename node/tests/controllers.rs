//! A station's controllers on polled lines, by the profile and the commands of docs/guide/substations.md.

use std::sync::{Arc, Mutex};

use meter_protocols::modbus::mbap;
use meter_protocols::modbus::payload::Table;
use meter_protocols::modbus::slave::Bank;
use serde_json::Value;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;

use crate::billing::office::{Clerk, items, pick};
use crate::harness::{Node, complaint, eventually, run};
use crate::server::Server;

/// The PLC's registers from 100 on: 0.35 MPa, no sensor, pump 1 runs, -4.5 °C.
const SOUND: [u16; 5] = [0x3333, 0x3EB3, 0x8000, 0b100, 0xFFD3];
/// 0.125 MPa, and the pump has stopped.
const LEAKING: [u16; 5] = [0, 0x3E00, 0x8000, 0b011, 0xFFD3];

/// A Modbus TCP device that refuses every address which it was not given.
struct Device {
    endpoint: String,
    bank: Arc<Mutex<Bank>>,
}

impl Device {
    async fn start(blocks: &[(u16, &[u16])]) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let endpoint = format!("modbus-tcp://{}", listener.local_addr().expect("an address"));
        let device = Self { endpoint, bank: Arc::default() };
        blocks.iter().for_each(|(address, registers)| device.put(*address, registers));
        let bank = Arc::clone(&device.bank);
        tokio::spawn(async move {
            while let Ok((mut stream, _)) = listener.accept().await {
                let mut scanner = mbap::Scanner::new();
                let mut bytes = Vec::new();
                while stream.read_buf(&mut bytes).await.is_ok_and(|length| length > 0) {
                    scanner.push(&std::mem::take(&mut bytes));
                    while let Some(Ok(request)) = scanner.next() {
                        let pdu = bank.lock().expect("no panic").answer(&request.pdu);
                        let _ = stream.write_all(&mbap::Frame { pdu, ..request }.encode()).await;
                    }
                }
            }
        });
        device
    }

    fn put(&self, address: u16, registers: &[u16]) {
        self.bank.lock().expect("no panic").put(Table::Holding, address, registers);
    }
}

fn today() -> jiff::civil::Date {
    jiff::tz::Offset::UTC.to_datetime(jiff::Timestamp::now()).date()
}

/// Writes the manual's profile into a new folder.
fn profiles() -> tempfile::TempDir {
    let manual = include_str!("../../docs/guide/substations.md");
    let text = manual.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("a profile");
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("station-plc.toml"), text).expect("it is written");
    folder
}

#[tokio::test(flavor = "multi_thread")]
async fn a_technician_finds_a_register_and_reads_a_plc_by_a_profile_file_alone() {
    let plc = Device::start(&[(100, &SOUND)]).await;
    let folder = profiles();
    let folder = folder.path().display();
    let said = |line: String, code: i32| {
        let output = run(&Vec::from_iter(line.split(' ')));
        let text = String::from_utf8_lossy(&output.stdout).into_owned() + &complaint(&output);
        assert_eq!(output.status.code(), Some(code), "{line}: {text}");
        Vec::from_iter(text.split_whitespace()).join(" ")
    };
    let read = |words: &str, code| said(format!("read {} 1 {words}", plc.endpoint), code);
    assert!(read("--register 40101", 1).contains("--register 100 --table holding"));
    let numbers: Value = serde_json::from_str(&read("--register 100 -o json", 0)).expect("JSON");
    let numbers = Vec::from_iter(items(&numbers["numbers"]).iter().map(|it| pick(it, "type order value")));
    assert!(numbers.len() == 40 && numbers.contains(&"f32|CDAB|0.35".to_owned()), "{numbers:?}");
    // The device serves nothing behind its last register.
    let last = read("--register 104", 0);
    assert!(last.contains("i16 -45 -45 -11265 -11265") && !last.contains("f32"), "{last}");
    assert!(read("--register 103", 0).contains("bits that are 1 in the first: 2 "));

    said(format!("profile check {folder}/station-plc.toml"), 0);
    let reading = read(&format!("profile=station-plc --profiles {folder}"), 0);
    let values = "outdoor_temp -4.50 °C secondary pressure 0.35 MPa secondary supply no value pump 1 running";
    assert!(reading.contains(values), "{reading}");
}

/// One node with its database, a PLC, and an ECL 310 that serves only its six relays and its first six inputs.
struct Station {
    admin: Clerk,
    node: Node,
    server: Server,
    plc: Device,
    _folders: [tempfile::TempDir; 2],
}

impl Station {
    async fn start() -> Option<Self> {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let server = Server::start(&dir.path().join("database"))?;
        let settings = format!("[alarms]\nevery = \"200ms\"\n[mysql]\nendpoints = [\"{}\"]\n", server.url());
        let mut node = Node::new(dir.path(), "n1", &settings);
        let folder = profiles();
        let config = std::fs::read_to_string(&node.config).expect("a configuration");
        let config = config.replace("[node]\n", &format!("[node]\nprofiles = {:?}\n", folder.path()));
        std::fs::write(&node.config, config).expect("it is written");
        node.init();
        node.start();
        node.ready().await;
        let admin = Clerk::admin(dir.path(), &node);
        let plc = Device::start(&[(100, &SOUND)]).await;
        let ecl =
            Device::start(&[(4005, &[0, 1, 0, 0, 0, 0]), (10_200, &[19_200, 2_536, 6_140, 19_200, 4_075, 19_200])])
                .await;
        for (name, device, profile) in [("plc", &plc, "station-plc"), ("ecl", &ecl, "modbus-danfoss-ecl310")] {
            admin.run(&format!("line add {name} {} station=S1", device.endpoint));
            admin.run(&format!("meter add {name} {name} 1 dialect=modbus profile={profile} interval_s=1"));
        }
        let station = Self { admin, node, server, plc, _folders: [dir, folder] };
        let are_read =
            |now: &Value| items(&now["controllers"]).iter().filter(|it| it["reading"].is_object()).count() == 2;
        station.until("heat now --for station=S1", are_read).await;
        Some(station)
    }

    /// Waits until the JSON of a command is so, and returns it.
    async fn until(&self, line: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        let reply = async || {
            let output = self.admin.command(&format!("{line} -o json")).output().ok()?;
            serde_json::from_slice(&output.stdout).ok().filter(&is_so)
        };
        eventually(line, reply).await
    }

    async fn expect_alarms(&self, expected: &[&str]) {
        let are_open = |listed: &Value| {
            let mut open = Vec::from_iter(items(&listed["alarms"]).iter().map(|alarm| pick(alarm, "what")));
            open.sort();
            open == expected
        };
        self.until("alarm list --code rule-broken", are_open).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn points_are_shown_exported_fed_and_judged_and_never_billed() {
    let Some(mut station) = Station::start().await else { return };
    let admin = &station.admin;
    admin.says("heat now --for station=S1", &["S2=25.36 °C, S3=61.4 °C, S5=40.75 °C, R1=off, R2=on", "pump 1=running"]);
    assert_eq!(pick(&admin.json("heat now --for station=S1"), "total/stale_meters"), "0");
    admin.run("reading export plc.csv --for name=plc");
    let exported = admin.read("plc.csv");
    assert!(exported.contains(",points,supply_pressure [bar],return_pressure [bar],outdoor_temp [degC]"), "{exported}");
    assert!(exported.contains("secondary pressure=0.35 MPa;secondary supply=;pump 1=running,,,-4.5"), "{exported}");
    admin.says(
        "reading feed --cursor-file cursor --for name=plc",
        &[r#"{"name":"secondary pressure","millionths":350000,"unit":"MPa","state":""}"#],
    );
    admin.says("reading redecode --from 2026-01-01 --dry-run", &["0 changed"]);
    let period = format!("--from {} --to {}", today().yesterday().expect("a day"), today());
    assert_eq!(admin.json(&format!("report bill {period}"))["rows"], serde_json::json!([]));

    let set = |rest: &str| format!("alarm rule set {rest}");
    admin.is_refused(&set("r --quantity pressure --below 1"), "outdoor_temp, R1, R2");
    admin.is_refused(&set("r --for name=ecl --quantity 'pump 1' --is stopped"), "no point of the selected devices");
    admin.is_refused(&set("r --quantity 'pump 1' --below 1"), "one of stopped, running");
    admin.is_refused(&set("r --quantity S3 --is off"), "is a number");
    admin.run(&set("low --quantity 'secondary pressure' --below '2.5 bar' --duration 1s"));
    admin.run(&set("pump --quantity 'pump 1' --is stopped"));
    // Neither device has these sensors.
    admin.run(&set("hot --quantity S4 --above 100"));
    admin.run(&set("cold --quantity 'secondary supply' --below 30"));
    station.plc.put(100, &LEAKING);
    let alarms = [
        "meter plc: pump 1 is stopped (rule pump)",
        "meter plc: secondary pressure is 0.125 MPa, below 0.25 MPa (rule low)",
    ];
    station.expect_alarms(&alarms).await;
    station.node.kill();
    station.node.start();
    station.node.ready().await;
    station.plc.put(100, &SOUND);
    station.expect_alarms(&[]).await;
    assert_eq!(station.admin.list("alarm list --all --code rule-broken", "alarms", "number").len(), 2);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_device_supplies_the_weather_of_the_days_that_no_import_has() {
    let Some(station) = Station::start().await else { return };
    let admin = &station.admin;
    let today = today();
    let day = |ago: i64| today - jiff::Span::new().days(ago);
    let id = pick(&admin.json("meter show plc"), "id");
    let store = |ago: i64, hours: &[u8], celsius: i64| {
        let row = |hour: &u8| {
            let slot = format!("{} {hour:02}:00:00", day(ago));
            format!(
                "({id}, '{slot}', 1, '{slot}', 1, 1, 1, 0, 1, '1', x'', '{{\"outdoor_temp\": {}}}')",
                celsius * 1_000
            )
        };
        let columns = "meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra";
        let rows = Vec::from_iter(hours.iter().map(row)).join(", ");
        station.server.sql(&format!("INSERT INTO hearth.reading ({columns}) VALUES {rows}")).expect("it is stored");
    };
    let expect = async |means: [&str; 3]| {
        let are_so = |heat: &Value| items(&heat["days"]).iter().map(|day| pick(day, "outdoor_celsius")).eq(means);
        station.until(&format!("heat show --from {} --to {}", day(5), day(2)), are_so).await;
    };
    store(5, &[2, 8, 14, 20], -3);
    store(4, &[2, 8, 14, 20], -5);
    store(3, &[2, 8, 14], -6);
    admin.write("weather.csv", &format!("date,temperature\n{},-1\n", day(5)));
    admin.run("billing import weather weather.csv");

    admin.is_refused("heat weather ecl", "have no outdoor temperature");
    admin.run("heat weather plc");
    expect(["-1.0", "-5.0", "null"]).await;
    admin.says("heat weather", &["from plc", &day(4).to_string(), "-5.0 °C"]);
    store(3, &[20], -10);
    admin.run("heat analyse --for name=plc");
    expect(["-1.0", "-5.0", "-7.0"]).await;
    admin.run("heat weather --none");
    expect(["-1.0", "null", "null"]).await;
}
