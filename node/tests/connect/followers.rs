//! Other systems that follow the feed, each in one of the ways of docs/guide/connect.md, and do what it says at a gap.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};

use axum::body::Bytes;
use axum::http::StatusCode;
use rumqttc::{Client, Event, MqttOptions, Packet, QoS};
use serde_json::{Value, json};

use super::{curl, fetch, json};
use crate::billing::office::{Clerk, items};
use crate::harness::{Node, complaint, eventually};

pub const JOULES_PER_KWH: i64 = 3_600_000;

/// Joules by slot. The plant has one meter.
pub type Readings = BTreeMap<u64, i64>;

enum News {
    Reading { slot: u64, joules: i64 },
    Gap { from: u64 },
}

enum Way {
    /// Pages of one reading by POST.
    Program {
        cursor: String,
    },
    Spreadsheet {
        cursor: String,
    },
    Script,
    /// A webhook, or a subscriber of a broker.
    Pushed(mpsc::Receiver<News>),
    Folder(PathBuf),
}

pub struct Follower {
    pub name: &'static str,
    way: Way,
    pub readings: Readings,
    /// The parameter `from` of each.
    pub gaps: Vec<u64>,
}

impl News {
    fn reading(row: &Value) -> Self {
        Self::Reading {
            slot: row["slot"].as_u64().expect("a slot"),
            joules: row["energy_joule"].as_i64().expect("energy"),
        }
    }

    fn gap(error: &Value) -> Self {
        assert_eq!(error["code"], "feed-restored");
        Self::Gap { from: error["parameters"]["from"].as_str().and_then(|from| from.parse().ok()).expect("a slot") }
    }

    fn of_csv(text: &str) -> Vec<Self> {
        let reading = |row: csv::Result<BTreeMap<String, String>>| {
            let row = row.expect("a row");
            let kwh: f64 = row["energy [kWh]"].parse().expect("energy");
            Self::Reading { slot: unix_ms(&row["slot [UTC]"]), joules: kwh as i64 * JOULES_PER_KWH }
        };
        csv::Reader::from_reader(text.as_bytes()).deserialize().map(reading).collect()
    }
}

fn unix_ms(time: &str) -> u64 {
    time.parse::<jiff::Timestamp>().expect("a time").as_millisecond().cast_unsigned()
}

/// The readings from the slot `from` on, as soon as they can be exported.
pub async fn export(node: &Node, from: u64) -> Readings {
    let path = format!("/api/v1/readings.jsonl?from={from}");
    let answer = async || Some(fetch(&mut curl(node, &path))).filter(|(status, _)| *status == 200);
    let (_, body) = eventually("an export", answer).await;
    let reading = |row: Value| row["slot"].as_u64().zip(row["energy_joule"].as_i64()).expect("a reading");
    body.lines().map(json).map(reading).collect()
}

impl Follower {
    fn new(name: &'static str, way: Way) -> Self {
        Self { name, way, readings: Readings::new(), gaps: Vec::new() }
    }

    pub fn program(name: &'static str) -> Self {
        Self::new(name, Way::Program { cursor: String::new() })
    }

    pub fn spreadsheet() -> Self {
        Self::new("the spreadsheet", Way::Spreadsheet { cursor: String::new() })
    }

    pub fn script() -> Self {
        Self::new("the script", Way::Script)
    }

    /// The folder's outlet is added.
    pub fn folder(admin: &Clerk) -> Self {
        let folder = admin.path("files");
        std::fs::create_dir_all(&folder).expect("a folder");
        admin.run(&format!("outlet add portal file://{} --every 0s", folder.display()));
        Self::new("the folder", Way::Folder(folder))
    }

    /// Also returns its URL. It stores each delivery, and answers with an error unless it `acknowledges`.
    pub fn webhook(acknowledges: Arc<AtomicBool>) -> (Self, String) {
        let (sender, news) = mpsc::channel();
        let answer = move |body: Bytes| {
            let delivery: Value = serde_json::from_slice(&body).expect("JSON");
            let gap = delivery.get("gap").filter(|gap| !gap.is_null()).map(News::gap);
            let all = gap.into_iter().chain(items(&delivery["readings"]).iter().map(News::reading));
            all.for_each(|news| drop(sender.send(news)));
            std::future::ready(if acknowledges.load(Ordering::Acquire) {
                StatusCode::OK
            } else {
                StatusCode::BAD_GATEWAY
            })
        };
        let port = super::serve(axum::Router::new().route("/", axum::routing::post(answer)));
        (Self::new("the webhook", Way::Pushed(news)), format!("http://127.0.0.1:{port}/"))
    }

    /// Returns once it has subscribed to the topics below `heat` at the broker on `port`.
    pub fn subscriber(port: u16) -> Self {
        let (sender, news) = mpsc::channel();
        let (subscribed, is_subscribed) = mpsc::channel();
        std::thread::spawn(move || {
            let (client, mut connection) = Client::new(MqttOptions::new("test", "127.0.0.1", port), 10);
            client.subscribe("heat/#", QoS::AtLeastOnce).expect("it is asked for");
            for event in connection.iter().map_while(Result::ok) {
                match event {
                    Event::Incoming(Packet::SubAck(_)) => subscribed.send(()).expect("the test waits"),
                    Event::Incoming(Packet::Publish(message)) => {
                        let body: Value = serde_json::from_slice(&message.payload).expect("JSON");
                        drop(sender.send(body.get("gap").map_or_else(|| News::reading(&body), News::gap)));
                    }
                    _ => {}
                }
            }
        });
        is_subscribed.recv().expect("the broker answers");
        Self::new("the subscriber", Way::Pushed(news))
    }

    /// Takes one page, or all that was pushed.
    pub async fn step(&mut self, node: &Node, admin: &Clerk) {
        let all = match &mut self.way {
            Way::Program { cursor } => post(node, cursor),
            Way::Spreadsheet { cursor } => get(node, &admin.path("headers"), cursor),
            Way::Script => run_script(admin),
            Way::Pushed(news) => news.try_iter().collect(),
            Way::Folder(folder) => take_files(folder),
        };
        for news in all {
            match news {
                News::Reading { slot, joules } => drop(self.readings.insert(slot, joules)),
                News::Gap { from } => {
                    self.gaps.push(from);
                    self.readings.retain(|slot, _| *slot < from);
                    self.readings.extend(export(node, from).await);
                }
            }
        }
    }

    /// Follows until it has exactly the readings `stored`.
    pub async fn catch_up(&mut self, node: &Node, admin: &Clerk, stored: &Readings) {
        let what = format!("{} has {stored:?}", self.name);
        let follower = tokio::sync::Mutex::new(self);
        eventually(&what, async || {
            let mut follower = follower.lock().await;
            follower.step(node, admin).await;
            (follower.readings == *stored).then_some(())
        })
        .await;
    }
}

/// The gap in an answer other than 200. There is none while the node is unavailable.
fn gap_of(status: u16, body: &str, cursor: &mut String) -> Vec<News> {
    if status == 503 {
        return Vec::new();
    }
    assert_eq!(status, 410, "{body}");
    let error = json(body);
    error["parameters"]["cursor"].as_str().expect("a cursor").clone_into(cursor);
    vec![News::gap(&error)]
}

fn post(node: &Node, cursor: &mut String) -> Vec<News> {
    let request = json!({"cursor": cursor, "limit": 1}).to_string();
    let (status, body) = fetch(curl(node, "/api/v1/Readings/Feed").args(["--data", &request]));
    if status != 200 {
        return gap_of(status, &body, cursor);
    }
    let page = json(&body);
    page["cursor"].as_str().expect("a cursor").clone_into(cursor);
    items(&page["rows"]).iter().map(News::reading).collect()
}

fn get(node: &Node, headers: &Path, cursor: &mut String) -> Vec<News> {
    let (status, body) =
        fetch(curl(node, &format!("/api/v1/feed.csv?cursor={cursor}")).arg("--dump-header").arg(headers));
    if status != 200 {
        return gap_of(status, &body, cursor);
    }
    let headers = std::fs::read_to_string(headers).expect("the headers");
    headers.lines().find_map(|line| line.strip_prefix("hearth-cursor: ")).expect("a cursor").clone_into(cursor);
    News::of_csv(&body)
}

fn run_script(admin: &Clerk) -> Vec<News> {
    let output = admin.command("reading feed --cursor-file erp.cursor --accept-gap").output().expect("it runs");
    let said = complaint(&output);
    assert!(matches!(output.status.code(), Some(0 | 3)), "{said}");
    let from = said.split("export the readings from ").skip(1).filter_map(|rest| rest.split(' ').next());
    let rows = String::from_utf8_lossy(&output.stdout);
    from.map(|from| News::Gap { from: unix_ms(from) })
        .chain(rows.lines().map(|row| News::reading(&json(row))))
        .collect()
}

fn take_files(folder: &Path) -> Vec<News> {
    let names = std::fs::read_dir(folder).expect("a folder").map(|file| file.expect("a file").file_name());
    let mut names =
        Vec::from_iter(names.filter_map(|name| name.into_string().ok()).filter(|name| !name.starts_with('.')));
    names.sort();
    let take = |name: String| {
        let text = std::fs::read_to_string(folder.join(&name)).expect("a file");
        std::fs::remove_file(folder.join(&name)).expect("it is there");
        if name.ends_with("_gap.json") { vec![News::gap(&json(&text)["gap"])] } else { News::of_csv(&text) }
    };
    names.into_iter().flat_map(take).collect()
}
