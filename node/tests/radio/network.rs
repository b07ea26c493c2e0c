//! A cluster with its database and a source, and gateways that post to it.

use std::time::{SystemTime, UNIX_EPOCH};

use serde_json::{Value, json};
use tempfile::TempDir;
use test_support::wmbus::{HEAT, Key, RadioMeter, Record, hex};

use crate::billing::office::{Clerk, pick};
use crate::harness::{Node, cluster, eventually};
use crate::server::Server;

pub const HOUR: u64 = 3_600_000;
pub const KEY: Key = *b"an invented key!";
/// Settings with which the leader closes slots within seconds.
pub const CLOSES_SOON: &str = "grace = \"4s\"\n[lease]\nclock_limit = \"2s\"\n[raft]\npropose_timeout = \"2s\"\n";
pub const KWH: &str = "energy_joule DIV 3600000";

pub const fn heat_meter(serial: u32) -> RadioMeter {
    RadioMeter { serial, maker: *b"XYZ", medium: HEAT }
}

/// Unix ms.
pub fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_millis() as u64
}

pub fn time(at: u64) -> String {
    jiff::Timestamp::from_millisecond(at.cast_signed()).expect("a moment").to_string()
}

/// `telegram` as `gateway` has heard it.
pub fn heard(telegram: &[u8], at: u64, gateway: &str) -> String {
    json!({"wmbus": hex(telegram), "frame": "stripped", "time": time(at), "gateway": gateway, "rssi": -70 - gateway.len() as i64}).to_string()
}

/// The fields are dropped in this order.
pub struct Network {
    pub admin: Clerk,
    pub nodes: Vec<Node>,
    pub server: Server,
    pub token: String,
    /// The begin of the hour in which the test began.
    pub hour: u64,
    pub dir: TempDir,
}

impl Network {
    /// With the source `town`, whose meters are due every hour.
    pub async fn start(nodes: usize, options: &str) -> Option<Self> {
        Self::start_with(nodes, options, "").await
    }

    /// `more` settings go on in the section `[ledger]`.
    pub async fn start_with(nodes: usize, options: &str, more: &str) -> Option<Self> {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let server = Server::start(&dir.path().join("database"))?;
        let settings = format!("[mysql]\nendpoints = [\"{}\"]\n[ledger]\nevery = \"250ms\"\n{more}", server.url());
        let nodes = cluster(dir.path(), nodes, &settings).await;
        let admin = Clerk::admin(dir.path(), &nodes[0]);
        admin.run(&format!("line add town push://{options} 'schedule=every 1h'"));
        let token = pick(&admin.json("radio token create town roof"), "token");
        Some(Self { admin, nodes, server, token, hour: now() / HOUR * HOUR, dir })
    }

    /// Under its serial number. `more` are columns.
    pub fn register(&self, meter: RadioMeter, more: &str) {
        self.admin.run(&format!("meter add {0} town {0} dialect=wmbus {more}", meter.serial));
    }

    /// `scope` as `hearth radio key add` takes it.
    pub fn add_key(&self, scope: &str, key: &Key) {
        self.admin.write("key", &hex(key));
        self.admin.run(&format!("radio key add {scope} --key-file key"));
    }

    /// The status and the JSON of the answer.
    pub async fn request(&self, node: usize, path: &str, headers: &str, body: &str) -> (u16, Value) {
        let answer = self.nodes[node].request("POST", path, headers, body).await;
        let json = answer
            .find('{')
            .zip(answer.rfind('}'))
            .and_then(|(from, to)| serde_json::from_str(&answer[from..=to]).ok());
        (answer.get(9..12).and_then(|status| status.parse().ok()).expect(&answer), json.unwrap_or_default())
    }

    /// Stored, skipped, unregistered, undecoded and refused, and the codes of the errors.
    pub async fn post(&self, node: usize, messages: &[String]) -> String {
        // A node that has not applied the last change yet would judge by the state before.
        eventually("the node is up to date", async || self.nodes[node].status(false).await).await;
        let (bearer, body) = (format!("Authorization: Bearer {}\r\n", self.token), messages.join("\n"));
        // A node that has just started answers 503 until it knows the cluster's time.
        let answer =
            async || Some(self.request(node, "/push", &bearer, &body).await).filter(|(status, _)| *status != 503);
        let (status, receipt) = eventually("the node takes deliveries", answer).await;
        assert_eq!(status, 200, "{receipt}");
        let codes =
            receipt["errors"].as_array().expect("a list").iter().map(|error| format!(" {}", pick(error, "code")));
        pick(&receipt, "stored skipped unregistered undecoded refused") + &codes.collect::<String>()
    }

    /// Begins a backlog of these gateways at every node. A lone message would be flagged if it happened to be whole hours old.
    pub async fn begin_backlog(&self, gateways: &[&str]) {
        let telegram = heat_meter(99_999_999).clear(&[Record::kwh(1)]);
        let oldest = Vec::from_iter(gateways.iter().map(|gateway| heard(&telegram, self.ago(48, 0), gateway)));
        for node in 0..self.nodes.len() {
            self.post(node, &oldest).await;
        }
    }

    /// Flushes, after which `query` has to give these rows, with `|` between their cells. What the leader makes of stored rows later,
    /// such as the reading of a kept telegram, needs [`Self::expect`].
    pub async fn assert_stored(&self, query: &str, rows: &[impl AsRef<str>]) {
        self.nodes[0].flush().await;
        let found = self.server.sql(query).expect(query).replace('\t', "|");
        assert_eq!(Vec::from_iter(found.lines()), Vec::from_iter(rows.iter().map(AsRef::as_ref)), "{query}");
    }

    /// Like [`Self::assert_stored`], for the rows of [`Self::past`].
    pub async fn assert_past(&self, table: &str, meter: RadioMeter, columns: &str, rows: &[impl AsRef<str>]) {
        self.assert_stored(&self.past(table, meter, columns), rows).await;
    }

    /// Waits until `query` gives these rows, with `|` between their cells.
    pub async fn expect(&self, query: &str, rows: &[impl AsRef<str>]) {
        let expected: Vec<_> = rows.iter().map(AsRef::as_ref).collect();
        let last = std::cell::RefCell::new(None);
        let has_them = async || {
            let found = self.server.sql(query)?.replace('\t', "|");
            if last.replace(Some(found.clone())).as_ref() != Some(&found) {
                println!("{query}:\n{found}");
            }
            found.lines().eq(expected.iter().copied()).then_some(())
        };
        eventually(&format!("{query} gives {expected:?}"), has_them).await;
    }

    /// Like [`Self::expect`], for the rows of [`Self::past`].
    pub async fn expect_past(&self, table: &str, meter: RadioMeter, columns: &str, rows: &[impl AsRef<str>]) {
        self.expect(&self.past(table, meter, columns), rows).await;
    }

    /// The query for `columns` of the rows of `table` that `meter` has before [`Self::hour`], each behind how many hours ago it is.
    fn past(&self, table: &str, meter: RadioMeter, columns: &str) -> String {
        let hour = time(self.hour).replace('Z', "");
        format!(
            "SELECT TIMESTAMPDIFF(HOUR, slot, '{hour}'), {columns} FROM {table} JOIN (SELECT meter_id, name FROM meter) m USING (meter_id) \
             WHERE name = '{}' AND slot < '{hour}' ORDER BY slot",
            meter.serial
        )
    }

    /// So many hours before [`Self::hour`], and minutes into that hour.
    pub const fn ago(&self, hours: u64, minutes: u64) -> u64 {
        self.hour - hours * HOUR + minutes * 60_000
    }

    /// Waits until the problems with this code are so many, and returns their texts.
    pub async fn problems(&self, code: &str, count: usize) -> Vec<String> {
        let found = async || {
            let problems = self.nodes[0].status(false).await?.problems.into_iter();
            Some(problems.filter(|it| it.code == code).map(|it| it.what).collect::<Vec<_>>())
                .filter(|it| it.len() == count)
        };
        eventually(&format!("{count} of {code}"), found).await
    }

    /// Waits until the line's condition is `state|code`.
    pub async fn until_line(&self, line: &str, condition: &str) {
        let is_so = async || {
            (pick(&self.admin.json(&format!("line show {line}")), "condition/state condition/code") == condition)
                .then_some(())
        };
        eventually(&format!("line {line} is {condition}"), is_so).await;
    }
}
