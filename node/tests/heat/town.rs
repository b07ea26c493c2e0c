//! A small town with three weeks of daily readings that end at today's midnight, and its engineer.
//!
//! ```text
//!   station N, building 1:  main (main meter), a1 .. a5      station S, building 2:  b1, b2
//! ```
//!
//! A home takes 10 kWh a day times its number, cooled from 70 to 40 °C; the main meter counts 160 kWh for the homes' 150.

use std::fmt::Write as _;
use std::path::Path;
use std::time::Instant;

use api_messages::admin as api;
use api_messages::admin::heat_client::HeatClient;
use jiff::ToSpan as _;
use jiff::civil::Date;

use crate::harness::access::Console;
use crate::harness::{Node, PATIENCE, cluster, complaint, eventually, hearth};
use crate::server::Server;

pub const KWH: i64 = 3_600_000;
pub const DAYS: i64 = 21;
/// Name, place and kWh a day.
const METERS: [(&str, &str, i64); 8] = [
    ("main", "N,1,", 160),
    ("a1", "N,1,1", 10),
    ("a2", "N,1,2", 20),
    ("a3", "N,1,3", 30),
    ("a4", "N,1,4", 40),
    ("a5", "N,1,5", 50),
    ("b1", "S,2,1", 10),
    ("b2", "S,2,2", 20),
];

/// The fields are dropped in this order.
pub struct Town {
    pub nodes: Vec<Node>,
    pub server: Server,
    pub today: Date,
    /// Of the plant's zone, in which it is about noon: no day ends during a test.
    hours_ahead: i64,
    dir: tempfile::TempDir,
}

impl Town {
    pub async fn open(nodes: usize, settings: &str) -> Option<Self> {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let server = Server::start(&dir.path().join("database"))?;
        let settings = format!("{settings}[mysql]\nendpoints = [\"{}\"]\n", server.url());
        let nodes = cluster(dir.path(), nodes, &settings).await;
        let now = jiff::tz::Offset::UTC.to_datetime(jiff::Timestamp::now());
        let hours_ahead = 12 - i64::from(now.hour());
        let town = Self { nodes, server, today: now.date(), hours_ahead, dir };
        town.run(&format!("calendar set --zone Etc/GMT{:+} --yes", -hours_ahead));
        // No node has the label that the line requires, so nobody connects to it.
        town.import("line import", "name,endpoint,requires\nnowhere,tcp://127.0.0.1:1,site=nowhere\n");
        let row = |(address, (name, place, _))| format!("{name},{place},nowhere,mbus,{address},daily 00:00\n");
        let rows: String = (1..).zip(METERS).map(row).collect();
        town.import("meter import", &format!("name,station,building,household,line,dialect,address,schedule\n{rows}"));
        town.nodes[0].flush().await;
        town.until(&format!("SELECT COUNT(*) FROM heat_analysis WHERE zone = 'Etc/GMT{:+}'", -hours_ahead)).await;
        Some(town)
    }

    /// So many days before today.
    pub fn day(&self, ago: i64) -> String {
        (self.today - ago.days()).to_string()
    }

    /// In UTC. Days count from 0, and [`DAYS`] is today.
    pub fn midnight(&self, day: i64) -> jiff::civil::DateTime {
        (self.today - (DAYS - day).days()).at(0, 0, 0, 0) - self.hours_ahead.hours()
    }

    /// Words with spaces between them.
    #[track_caller]
    pub fn run(&self, line: &str) -> String {
        let output = self.try_run(line);
        assert!(output.status.success(), "{line}: {}", complaint(&output));
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Again while there is no leader: nothing was changed then.
    pub fn try_run(&self, line: &str) -> std::process::Output {
        let mut command = hearth();
        command.args(line.split(' ')).args(["--at", &self.nodes[0].address()]).current_dir(self.path());
        let began = Instant::now();
        loop {
            let output = command.output().expect("hearth runs");
            if !complaint(&output).contains("no leader can be reached") || began.elapsed() > PATIENCE {
                return output;
            }
        }
    }

    fn path(&self) -> &Path {
        self.dir.path()
    }

    #[track_caller]
    pub fn import(&self, command: &str, file: &str) {
        std::fs::write(self.path().join("list.csv"), file).expect("it is written");
        self.run(&format!("{command} list.csv"));
    }

    pub async fn until(&self, condition: &str) {
        eventually(condition, || async { (self.server.sql(condition)?.trim() == "1").then_some(()) }).await;
    }

    /// Writes or replaces readings as the leader does. `shown` gives the registers' day of each meter and day, or `None` for no
    /// reading; days count from 0, and [`DAYS`] is today.
    pub fn store(&self, shown: impl Fn(&str, i64) -> Option<i64>) {
        let mut sql = String::new();
        for (name, _, kwh) in METERS {
            let row = |day: i64| {
                let slot = self.midnight(day);
                let used = kwh * (100 + shown(name, day)?);
                let (slot, joules, millilitres) = (slot.strftime("%F %T"), used * KWH, used * 29_000);
                Some(format!(
                    "(@id, '{slot}', 1, '{slot}', 1, 1, 1, {joules}, {millilitres}, 70000, 40000, 0, 1, CONCAT(70000000 + @id), '')"
                ))
            };
            let _ = write!(
                sql,
                "SET @id = (SELECT meter_id FROM meter WHERE name = '{name}'); \
                 REPLACE INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, volume_millilitre, \
                 supply_milli_celsius, return_milli_celsius, quality, attempts, identity, raw) VALUES {};",
                (0..=DAYS).filter_map(row).collect::<Vec<_>>().join(",")
            );
        }
        let (today, ahead) = (self.today, self.hours_ahead);
        let _ = write!(
            sql,
            "REPLACE INTO reading_latest SELECT meter_id, MAX(slot), 1 FROM reading GROUP BY meter_id; \
             REPLACE INTO keeper_progress SELECT 'rolled', '{today}', 0, zone FROM heat_analysis; \
             REPLACE INTO rollup_due SELECT 1, DATE(slot + INTERVAL {ahead} HOUR), meter_id, 1, UTC_TIMESTAMP(3) FROM reading \
             WHERE slot + INTERVAL {ahead} HOUR < '{today}';"
        );
        self.server.sql(&format!("START TRANSACTION; {sql} COMMIT")).expect("the readings are written");
    }

    pub fn heat(&self) -> HeatClient<Console> {
        HeatClient::new(self.nodes[0].channel())
    }

    /// As a new user with these options of `hearth user set`.
    pub fn console_of(&self, name: &str, options: &str) -> Console {
        self.run(&format!("user set {name} {options}"));
        let token: serde_json::Value =
            serde_json::from_str(&self.run(&format!("token create --for {name} -o json"))).expect("JSON");
        self.nodes[0].console_with(token["token"].as_str().expect("a token"))
    }

    /// For what was stored by [`Self::store`]: it is not rolled up yet.
    pub async fn analyse(&self) {
        let request = api::AnalyseRequest { from: self.day(DAYS), ..Default::default() };
        super::answer(async || self.heat().analyse(request.clone()).await).await.expect("it is requested");
        self.until_analysed().await;
    }

    pub async fn until_analysed(&self) {
        let is_done = || async {
            let analysis = self.heat().get_analysis(api::GetAnalysisRequest {}).await.ok()?.into_inner();
            (analysis.waiting == 0 && analysis.last_day == self.day(1)).then_some(())
        };
        eventually("the days are analysed", is_done).await;
    }
}
