//! The valves DDF2 and Haitong on a polled line: real processes, a real MariaDB, and devices that answer only the requests
//! that real ones were seen to answer.

use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::sync::{Arc, Mutex};

use meter_protocols::cjt188::frame::{Frame, Scanner};
use metering_model::meter::Quality;

use crate::billing::office::{Office, items, pick};
use crate::harness::run;

const DDF2: [[u8; 7]; 2] = [[0x10, 0x20, 0x26, 0, 0, 0, 1], [0x10, 0x20, 0x26, 0, 0, 0, 2]];
const HAITONG: [u8; 7] = [0, 0, 0, 0x26, 0, 0, 3];
/// A heat meter that follows the standard.
const STANDARD: [u8; 7] = [0, 0, 0, 0x26, 0, 0, 4];
const METERS: &str = "name,line,dialect,address,profile,schedule,community,building,household,labels
A,bus,cjt188,10202600000001,cjt188-ddf2,monthly 1 00:00,Elm,3,A,measures=open-time
B,bus,cjt188,10202600000002,cjt188-ddf2,monthly 1 00:00,Elm,3,B,measures=open-time
haitong,bus,cjt188,00000026000003,cjt188-haitong,monthly 1 00:00,Oak,1,1,
standard,bus,cjt188,00000026000004,,monthly 1 00:00,Oak,1,2,
";
const SETTINGS: &str = "[commands]\nread_back_every = \"100ms\"\nvalve_travel = \"3s\"\n";
/// The flags that only the true time of a reading has caused.
const BY_TIME: u32 = Quality::CLOCK_OFF.with(Quality::JUMP).0;
const OPEN: u8 = 0;
const CLOSED: u8 = 1;
const MOVING: u8 = 3;

#[derive(Debug, Default)]
struct Ddf2 {
    counter: u32,
    /// What the next reads show. The last one stays.
    positions: Vec<u8>,
    is_jammed: bool,
}

#[derive(Debug, Default)]
struct Devices {
    valves: [Ddf2; 2],
    /// What the Haitong was told.
    orders: Vec<u8>,
    /// Of both heat meters: tens of kWh and of m3 as two decimal digits, and the bytes of supply and return temperature.
    registers: u8,
    temperatures: [u8; 6],
}

impl Ddf2 {
    fn answer(&mut self, request: &Frame) -> Option<Vec<u8>> {
        match (request.control, request.data.as_slice()) {
            (0x01, [0x2D, 0x90, 0x01]) => {
                let position = if self.positions.len() > 1 { self.positions.remove(0) } else { self.positions[0] };
                let sensors = [0x00, 0x90, 0x00].repeat(5);
                let rest = [0, 0x40, 0, position, 0, 0, 0, 0, 0];
                Some([&[0x90, 0x2D, 0x52], self.counter.to_le_bytes().as_slice(), &[0; 5], &sensors, &rest].concat())
            }
            (0x04, [0x17, 0xA0, 0x01, order @ (0x55 | 0xBB)]) => {
                let end = if *order == 0x55 { OPEN } else { CLOSED };
                self.positions = vec![self.positions[0], MOVING, if self.is_jammed { MOVING } else { end }];
                Some(vec![0x17, 0xA0, 0x01, 0x00, 0x11])
            }
            _ => None,
        }
    }
}

impl Devices {
    fn answer(&mut self, request: &Frame) -> Option<Frame> {
        let reply = |control, data| Some(Frame { control, data, ..request.clone() });
        match (request.meter_type, request.address, request.control, request.data.as_slice()) {
            (0x41, address, ..) => {
                reply(0x81, self.valves[DDF2.iter().position(|own| *own == address)?].answer(request)?)
            }
            (0x20, HAITONG, 0x01, lead @ [0x90, 0x1F, 0x00]) | (0x20, STANDARD, 0x01, lead @ [0x1F, 0x90, _]) => {
                let value = |digits, unit| [0, 0, digits, 0, unit];
                let values = [(0, 0x05), (self.registers, 0x05), (0, 0x17), (1, 0x35), (self.registers, 0x2C)];
                let values = values.map(|(digits, unit)| value(digits, unit)).concat();
                let rest = [0x00, 0x10, 0x00, 0x15, 0x30, 0x12, 0x15, 0x01, 0x26, 0x20, 0x00, 0x48];
                reply(0x81, [lead, &values, &self.temperatures, &rest].concat())
            }
            (0x20, HAITONG, 0x17, [0xA0, 0x17, 0x00, order @ (0x55 | 0x99)]) => {
                self.orders.push(*order);
                reply(0x97, vec![0xA0, 0x17, 0x00])
            }
            _ => None,
        }
    }
}

/// A node, and the devices behind a gateway.
struct Site {
    office: Office,
    devices: Arc<Mutex<Devices>>,
}

impl Site {
    async fn open() -> Option<Self> {
        let office = Office::open_with(&["main,Elm,3,,".to_owned()], SETTINGS).await?;
        let valves = [(); 2].map(|()| Ddf2 { positions: vec![OPEN], ..Ddf2::default() });
        let devices = Arc::new(Mutex::new(Devices { valves, ..Devices::default() }));
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let gateway = listener.local_addr().expect("it has an address");
        let served = Arc::clone(&devices);
        std::thread::spawn(move || serve(&listener, &served));
        office.admin.write("bus.csv", &format!("name,endpoint\nbus,tcp://{gateway}\n"));
        office.admin.run("line import bus.csv");
        office.admin.write("devices.csv", METERS);
        office.admin.run("meter import devices.csv");
        Some(Self { office, devices })
    }

    fn with<T>(&self, act: impl FnOnce(&mut Devices) -> T) -> T {
        act(&mut self.devices.lock().expect("no device panics"))
    }

    /// How the command ends.
    fn command(&self, meter: &str, action: &str) -> String {
        let line = format!("command submit {meter} {action} --wait --yes -o json");
        let output = self.office.admin.command(&line).output().expect("hearth runs");
        let last = serde_json::Deserializer::from_slice(&output.stdout).into_iter().last();
        pick(&last.expect("a state").expect("JSON"), "state detail")
    }

    /// Reads the meters, and stores copies as their scheduled readings of a past moment, in UTC.
    async fn read_as_of(&self, meters: &[&str], moment: &str) {
        for meter in meters {
            assert!(self.command(meter, "read-now").starts_with("verified"), "{meter}");
        }
        self.office.node.flush().await;
        self.office.sql(&format!(
            "CREATE TEMPORARY TABLE copy SELECT * FROM reading r \
             WHERE slot = (SELECT MAX(slot) FROM reading WHERE meter_id = r.meter_id); \
             UPDATE copy SET kind = 1, slot = '{moment}', read_at = '{moment}', quality = quality & ~{BY_TIME}; \
             INSERT INTO reading SELECT * FROM copy"
        ));
    }
}

fn serve(listener: &TcpListener, devices: &Mutex<Devices>) {
    for mut stream in listener.incoming().flatten() {
        let mut scanner = Scanner::new();
        let mut piece = [0; 256];
        while let Ok(count @ 1..) = stream.read(&mut piece) {
            scanner.push(&piece[..count]);
            let requests = std::iter::from_fn(|| scanner.next()).flatten();
            let replies = requests.filter_map(|request| devices.lock().expect("no device panics").answer(&request));
            if stream.write_all(&Vec::from_iter(replies.flat_map(|reply| reply.encode_after(3)))).is_err() {
                break;
            }
        }
    }
}

#[tokio::test]
async fn a_ddf2_is_verified_by_its_position_and_a_haitong_only_acknowledges() {
    let Some(site) = Site::open().await else { return };
    site.with(|devices| devices.valves[0].counter = 7_200);
    assert_eq!(site.command("A", "read-now"), "verified|valve open, counter=7200 (cjt188-ddf2)");
    assert_eq!(site.command("A", "valve-close"), "verified|closed");
    assert_eq!(site.command("A", "valve-open"), "verified|open");
    site.with(|devices| devices.valves[0].is_jammed = true);
    assert_eq!(site.command("A", "valve-close"), "failed|still moving after 3 s");
    assert_eq!(site.command("A", "read-now"), "verified|valve moving, counter=7200 (cjt188-ddf2)");

    assert_eq!(site.command("haitong", "valve-close"), "acknowledged|");
    assert_eq!(site.command("haitong", "valve-open"), "acknowledged|");
    assert_eq!(site.with(|devices| devices.orders.clone()), [0x99, 0x55]);
    assert!(site.command("haitong", "read-now").starts_with("verified|energy"));

    site.office.node.flush().await;
    let stored = "SELECT m.name, r.valve, r.quality & ~32 FROM reading r JOIN meter m USING (meter_id) WHERE kind = 2 ORDER BY slot";
    // The Haitong's temperatures are 0.00, as those of broken sensors.
    assert_eq!(site.office.sql(stored), "A\t1\t0\nA\tNULL\t0\nhaitong\tNULL\t131072");
    site.office.admin.says("reading list A", &["counter=7200"]);
}

#[tokio::test]
async fn the_counter_of_a_ddf2_is_billed_only_once_its_unit_is_confirmed() {
    let Some(site) = Site::open().await else { return };
    let clerk = &site.office.admin;
    for (moment, hours) in [("2025-10-31 23:00:00", [10, 7]), ("2025-11-30 23:00:00", [130, 57])] {
        site.with(|devices| (0..2).for_each(|nth| devices.valves[nth].counter = hours[nth] * 3_600));
        site.read_as_of(&["A", "B"], moment).await;
    }
    site.office.roll_up().await;
    for (kind, text) in [
        ("households", "community,building,household,account,area\nElm,3,A,A,50\nElm,3,B,B,80\n"),
        ("readings", "meter,day,energy [kWh]\nmain,2025-11-01,500\nmain,2025-12-01,1500\n"),
    ] {
        clerk.write("file.csv", text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'reading cards'"));
    }
    clerk.run("tariff set all --from 2025-01-01 --currency CNY --heat-price 0.2 --preset china");
    let draft = "billing draft --from 2025-11-01 --to 2025-12-01 --for community=Elm";
    let rows = |run: u8| clerk.list(&format!("billing rows {run}"), "rows", "row/meter row/status row/used_in_unit");

    clerk.run(draft);
    assert_eq!(rows(1), ["main|measured|1000", "A|held|", "B|held|"]);

    clerk.run("meter set A profile=cjt188-ddf2-seconds");
    clerk.run("meter set B profile=cjt188-ddf2-seconds");
    clerk.run("reading redecode --for profile=cjt188-ddf2-seconds --from 2025-10-31 --yes");
    site.office.roll_up().await;
    clerk.run(draft);
    assert_eq!(rows(2), ["main|measured|1000", "A|measured|120", "B|measured|50"]);
    let statements = clerk.json("billing statements 2");
    let amounts = items(&statements["statements"]).iter().map(|statement| pick(statement, "charges/0/amount"));
    assert_eq!(Vec::from_iter(amounts), ["120.00", "80.00"], "120 h x 50 m2, and 50 h x 80 m2");
}

#[tokio::test]
async fn the_digits_of_broken_sensors_are_stored_and_reach_no_mean() {
    let Some(site) = Site::open().await else { return };
    for (nth, (moment, temperatures)) in (1..).zip([
        ("2025-11-01 23:00:00", [0x00, 0x60, 0, 0x00, 0x40, 0]),
        ("2025-11-02 07:00:00", [0x00, 0x00, 0, 0x00, 0x00, 0]),
        ("2025-11-02 15:00:00", [0x00, 0x62, 0, 0x98, 0x99, 0]),
        ("2025-11-02 23:00:00", [0x00, 0x60, 0, 0x00, 0x40, 0]),
    ]) {
        site.with(|devices| (devices.registers, devices.temperatures) = (nth, temperatures));
        site.read_as_of(&["haitong", "standard"], moment).await;
    }
    let office = &site.office;
    assert_eq!(office.sql("SELECT COUNT(*) FROM reading WHERE return_milli_celsius IN (0, 99980) AND kind = 1"), "4");
    office.roll_up().await;
    let ranges = "SELECT supply_min_milli_celsius, supply_mean_milli_celsius, return_mean_milli_celsius, \
                  return_max_milli_celsius FROM reading_day WHERE day = '2025-11-02'";
    assert_eq!(office.sql(ranges), ["60000\t61000\t40000\t40000"; 2].join("\n"));
    office.admin.run("heat analyse --from 2025-11-01");
    office.until("SELECT COUNT(*) = 2 FROM heat_meter_day WHERE day = '2025-11-02'").await;
    let summaries = "SELECT supply_milli_celsius, return_milli_celsius FROM heat_meter_day WHERE day = '2025-11-02'";
    assert_eq!(office.sql(summaries), ["60000\t40000"; 2].join("\n"));
}

#[test]
fn no_decoded_telegram_of_theirs_shows_an_open_valve_that_it_does_not_tell() {
    let mut devices = Devices::default();
    devices.valves[0].positions = vec![MOVING];
    let mut decode = |profile: &[&str], meter_type, address, control, data: &[u8]| {
        let reply = devices.answer(&Frame { meter_type, address, control, data: data.to_vec() }).expect("a reply");
        let hex = meter_protocols::telegram::hex(&reply.encode());
        let output = run(&[&["decode", "--explain", &hex], profile].concat());
        assert!(output.status.success(), "{output:?}");
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(!text.contains("open") && !text.contains("valve in bits"), "{text}");
        text
    };
    decode(&["--profile", "cjt188-haitong"], 0x20, HAITONG, 0x01, &[0x90, 0x1F, 0x00]);
    let moving = decode(&["--profile", "cjt188-ddf2"], 0x41, DDF2[0], 0x01, &[0x2D, 0x90, 0x01]);
    assert!(moving.contains("valve=moving") && moving.contains("counter, coded as the profile says"), "{moving}");
    decode(&[], 0x41, DDF2[0], 0x04, &[0x17, 0xA0, 0x01, 0xBB]);
}
