//! A cluster that reads meters every five seconds, and what the tests ask of it.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Output;

use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::{ImportLinesRequest, ImportMetersRequest, LineSpec, MeterSpec, Problem, StatusReply};
use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use prost::Message as _;
use redb::{ReadableDatabase as _, ReadableTable as _, TableDefinition};

use crate::field;
use crate::harness::{Node, cluster, complaint, eventually, run};
use crate::server::Server;

/// A quick ledger, and limits that hold while database servers keep the machine busy.
const TIMING: &str = "[ledger]\nevery = '500ms'\ngrace = '8s'\n[raft]\npropose_timeout = '5s'\n\
                      [lease]\nclock_warning = '2s'\nclock_limit = '3s'\n";
/// Most of the replay window is in segments. A test's own settings go on in this section.
const SPOOL: &str = "[spool]\nsegment_records = 2\n";

pub struct Plant {
    pub nodes: Vec<Node>,
}

impl Plant {
    /// With one line and one meter for each node. Its user has no right to write to a read-only server.
    pub async fn start(dir: &Path, nodes: usize, servers: &[&Server], settings: &str) -> Self {
        for server in servers {
            let user =
                "SET sql_log_bin = 0; CREATE USER hearth@'127.0.0.1'; GRANT ALL ON hearth.* TO hearth@'127.0.0.1'";
            server.sql(user).expect("a user");
        }
        let urls: Vec<_> = servers.iter().map(|server| server.url().replace("root@", "hearth@")).collect();
        let settings = format!("[mysql]\nendpoints = {urls:?}\n{TIMING}{SPOOL}{settings}");
        let plant = Self { nodes: cluster(dir, nodes, &settings).await };
        for number in 0..nodes {
            plant.add_meter(&format!("M{number}"), servers[0]).await;
        }
        plant
    }

    /// Returns when `server` has a reading of it, and the two audit rows of its import.
    pub async fn add_meter(&self, name: &str, server: &Server) {
        let endpoint = format!("tcp://127.0.0.1:{}", field::serve([1]));
        let lines = vec![LineSpec { name: name.to_owned(), endpoint, baud: 9600, ..LineSpec::default() }];
        let request = ImportLinesRequest { lines, ..Default::default() };
        LinesClient::new(self.nodes[0].channel()).import(request).await.expect("imported");
        let (line, dialect, address) = (name.to_owned(), "mbus".to_owned(), "1".to_owned());
        let meters =
            vec![MeterSpec { name: line.clone(), line, dialect, address, interval_s: 5, ..MeterSpec::default() }];
        let request = ImportMetersRequest { meters, ..Default::default() };
        MetersClient::new(self.nodes[0].channel()).import(request).await.expect("imported");
        until(server, &format!("SELECT COUNT(*) FROM reading_latest_kwh WHERE meter = '{name}'")).await;
        self.nodes[0].flush().await;
    }

    pub fn try_run(&self, command: &str) -> Output {
        let at = self.nodes.iter().map(Node::address).collect::<Vec<_>>().join(",");
        run(&command.split(' ').chain(["--at", &at]).collect::<Vec<_>>())
    }

    /// Repeats it while the cluster has no leader.
    pub async fn answer(&self, command: &str) -> Output {
        eventually(command, async || Some(self.try_run(command)).filter(|output| output.status.code() != Some(3))).await
    }

    pub async fn run(&self, command: &str) -> String {
        let output = self.answer(command).await;
        assert!(output.status.success(), "{command}: {}", complaint(&output));
        String::from_utf8_lossy(&output.stdout).into_owned()
    }

    /// Waits until `find` finds something in the status.
    pub async fn status<T>(&self, what: &str, find: impl Fn(StatusReply) -> Option<T>) -> T {
        eventually(what, async || {
            for node in &self.nodes {
                if let Some(status) = node.status(false).await {
                    return find(status);
                }
            }
            None
        })
        .await
    }

    pub async fn problem(&self, code: &str) -> Problem {
        self.status(code, |status| status.problems.into_iter().find(|problem| problem.code == code)).await
    }

    /// Waits for the end of a replay, which has to bring back the readings of `before`, and acknowledges it.
    pub async fn replayed(&self, server: &Server, before: &BTreeSet<String>) -> Problem {
        let problem = self.problem("database-rolled-back").await;
        println!("{} readings before; {}", before.len(), problem.what);
        assert_eq!(before.difference(&readings(server)).collect::<Vec<_>>(), [""; 0], "readings are lost");
        assert_eq!(problem.parameters["records"], "0", "{}", problem.what);
        assert_eq!(value(server, "SELECT COUNT(*) FROM reading_kwh WHERE meter IS NULL OR line IS NULL"), "0");
        self.run("database acknowledge").await;
        problem
    }

    /// Ends the nodes. Every reading that a spool counts as confirmed has to be in the database, and in its ledger.
    pub async fn check_against_spools(mut self, server: &Server) {
        let now = value(server, "SELECT UTC_TIMESTAMP(3)");
        until(
            server,
            &format!("SELECT horizon > GREATEST(TIMESTAMP('{now}'), begins + INTERVAL 2 SECOND) FROM ledger_horizon"),
        )
        .await;
        until(
            server,
            &format!("SELECT COUNT(*) = (SELECT COUNT(*) FROM meter) FROM reading_latest WHERE slot > '{now}'"),
        )
        .await;
        self.nodes.iter_mut().for_each(Node::kill);
        let confirmed: BTreeSet<_> = self.nodes.iter().flat_map(confirmed_readings).collect();
        println!("{} readings confirmed", confirmed.len());
        assert!(!confirmed.is_empty());
        assert_eq!(value(server, "SELECT COUNT(*) FROM missed WHERE reason = 'database-rollback'"), "0");
        assert_eq!(confirmed.difference(&readings(server)).collect::<Vec<_>>(), [""; 0], "readings are lost");
        assert_eq!(value(server, "SELECT COUNT(*) > 0, SUM(outcome = 'unaccounted') FROM slot_ledger"), "1\t0");
    }
}

/// From the files as docs/develop/formats.md describes it.
fn confirmed_readings(node: &Node) -> Vec<String> {
    let read = || -> anyhow::Result<_> {
        let file = redb::Database::open(node.data_dir.join("spool.redb"))?;
        let transaction = file.begin_read()?;
        let first = transaction
            .open_table(TableDefinition::<&str, u64>::new("meta"))?
            .get("first")?
            .map_or(0, |first| first.value());
        let (mut values, mut found) = (Vec::new(), Vec::new());
        for row in transaction.open_table(TableDefinition::<u64, &[u8]>::new("records"))?.range(..first)? {
            values.push(row?.1.value().to_vec());
        }
        for entry in std::fs::read_dir(node.data_dir.join("spool.replay")).into_iter().flatten() {
            let path = entry?.path();
            let segment = if path.extension().is_some_and(|end| end == "v1") { std::fs::read(path)? } else { continue };
            let mut rest = segment.as_slice();
            while let Some((length, behind)) = rest.split_first_chunk() {
                let (value, behind) = behind.split_at(u32::from_le_bytes(*length) as usize);
                values.push(value.to_vec());
                rest = behind;
            }
        }
        for value in values {
            let record = SpoolRecord::decode(&value[9..])?;
            if matches!(record.content, Some(Content::Reading(_))) {
                found.push(format!("{}\t{}", record.meter, record.slot));
            }
        }
        Ok(found)
    };
    read().expect("the spool can be read")
}

/// Meter and slot of each.
pub fn readings(server: &Server) -> BTreeSet<String> {
    let sql = "SELECT meter_id, TIMESTAMPDIFF(MICROSECOND, '1970-01-01', slot) DIV 1000 FROM reading";
    value(server, sql).lines().map(str::to_owned).collect()
}

pub fn value(server: &Server, sql: &str) -> String {
    server.sql(sql).expect(sql).trim().to_owned()
}

/// Waits until `sql` answers 1.
pub async fn until(server: &Server, sql: &str) {
    eventually(sql, async || (server.sql(sql)?.trim() == "1").then_some(())).await;
}
