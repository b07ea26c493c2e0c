//! A real node reads meters as they are installed, and decodes their telegrams again: needs MariaDB's own programs and the
//! `hearth` program, and says so where they are missing.

use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use chaos::field::Field;
use chaos::judge::{self, Options};
use chaos::ledger::Event;
use chaos::programs::{CONTEXTS_VARIABLE, Cluster, MariaDb};
use mysql_async::Conn;
use mysql_async::prelude::Queryable;
use serde_json::Value;

use crate::common::{config, end, field};
use crate::support::{hearth, mariadb};

/// Longer than a line remembers an unanswered request.
const ROWS_WITHIN: Duration = Duration::from_secs(180);

struct Plant {
    hearth: PathBuf,
    cluster: Cluster,
    conn: Conn,
    server: MariaDb,
}

impl Plant {
    async fn start(dir: &Path, settings: &str) -> Option<Self> {
        let (hearth, server) = (hearth()?, mariadb(&dir.join("database")).await?);
        let settings = format!("\n[mysql]\nendpoints = [\"{}\"]\nrollup_settle = \"1s\"\n{settings}", server.url());
        let cluster = Cluster::start_with(&hearth, dir, &[settings]).await.unwrap();
        Some(Self { hearth, cluster, conn: Conn::from_url(server.url()).await.unwrap(), server })
    }

    async fn import(&self, dir: &Path, lines: &str) -> Field {
        let field = field(&dir.join("field"), lines).await;
        self.cluster.import(&config(&dir.join("field"), lines), field.endpoints()).await.unwrap();
        field
    }

    /// Waits until `table` has `count` rows of `meter` for which `condition` holds.
    async fn until(&mut self, count: u64, table: &str, meter: &str, condition: &str) {
        let begun = Instant::now();
        while self.count(table, meter, condition).await < count {
            if begun.elapsed() > ROWS_WITHIN {
                panic!("{table} lacks {condition}: {}", self.json(&["reading", "list", meter, "--limit", "4"]));
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    async fn count(&mut self, table: &str, meter: &str, condition: &str) -> u64 {
        let sql = format!(
            "SELECT COUNT(*) FROM hearth.{table} t JOIN hearth.meter m USING (meter_id) WHERE m.name = ? AND {condition}"
        );
        match self.conn.exec_first(sql, (meter,)).await {
            Err(mysql_async::Error::Server(error)) if error.state == "42S02" => 0,
            count => count.unwrap().unwrap(),
        }
    }

    fn run(&self, words: &[&str]) -> Output {
        let node = &self.cluster.nodes()[0];
        let mut command = Command::new(&self.hearth);
        command.env(CONTEXTS_VARIABLE, node.contexts()).args(["--at", &node.address.to_string(), "-o", "json"]);
        command.args(words).output().unwrap()
    }

    fn json(&self, words: &[&str]) -> Value {
        let output = self.run(words);
        assert!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_slice(&output.stdout).unwrap()
    }
}

/// A line of its own for each meter: name, kind of line, and the meter's keys.
fn lines(meters: &[(&str, &str, &str)]) -> String {
    let line = |(name, kind, keys): &(&str, &str, &str)| {
        format!("[[line]]\nname = \"{name}\"\nkind = \"{kind}\"\nmeter = [{{ name = \"{name}\", {keys} }}]\n")
    };
    meters.iter().map(line).collect()
}

const WHOLE: &str = "energy_joule > 0 AND volume_millilitre > 0 AND quality & 64 = 0";
const COMBINED: &str = "cooling_energy_joule > 0 AND energy_joule > cooling_energy_joule";
const INCOMPLETE: &str = "energy_joule > 0 AND quality & 64";
const WATER: &str = "volume_millilitre > 0";

/// Name, kind of line, the meter's keys; and what its readings are like, or why its slots are missed.
#[rustfmt::skip]
const INSTALLED: [(&str, &str, &str, Result<&str, &str>); 23] = [
    ("chiller", "tcp", r#"dialect = "mbus", address = "1", mbus = { cooling = "medium" }"#, Ok("cooling_energy_joule > 0 AND energy_joule IS NULL")),
    ("backward", "tcp", r#"dialect = "mbus", address = "3", mbus = { cooling = "backward" }"#, Ok(COMBINED)),
    ("tariff", "tcp", r#"dialect = "mbus", address = "2642000111A5410D", mbus = { cooling = "tariff" }"#, Ok(COMBINED)),
    ("subunit", "tcp", r#"dialect = "mbus", address = "264200020601420D", mbus = { cooling = "subunit" }"#, Ok(COMBINED)),
    ("calories", "tcp", r#"dialect = "mbus", address = "1", mbus = { calories = true }"#, Ok(WHOLE)),
    ("factory", "tcp", r#"dialect = "mbus", address = "0""#, Ok(WHOLE)),
    ("alone", "tcp", r#"dialect = "mbus", address = "254", mbus = { telegrams = 2 }"#, Ok(WHOLE)),
    ("printed", "tcp", r#"dialect = "mbus", address = "26420003""#, Ok(WHOLE)),
    ("optical", "serial", r#"dialect = "mbus", address = "254", profile = "mbus-optical", mbus = { sleeps = true }"#, Ok(WHOLE)),
    ("asleep", "tcp", r#"dialect = "mbus", address = "1", mbus = { sleeps = true }"#, Err("no-answer")),
    ("deaf", "tcp", r#"dialect = "mbus", address = "1", mbus = { ignores_reset = true, telegrams = 2 }"#, Ok(WHOLE)),
    ("stuck", "tcp", r#"dialect = "mbus", address = "1", mbus = { needs_application_reset = true, telegrams = 3 }"#, Ok(WHOLE)),
    ("rationed", "tcp", r#"dialect = "mbus", address = "1", mbus = { read_credit = 1 }"#, Err("no-data")),
    ("empty", "tcp", r#"dialect = "mbus", address = "1", fault = { no_main_register = true }"#, Err("no-main-register")),
    ("breaks-off", "tcp", r#"dialect = "mbus", address = "1", mbus = { telegrams = 2 }, fault = { later_telegrams = "silent" }"#, Ok(INCOMPLETE)),
    ("own-frames", "tcp", r#"dialect = "mbus", address = "1", mbus = { telegrams = 2 }, fault = { later_telegrams = "undecodable" }"#, Ok(INCOMPLETE)),
    ("twice", "tcp", r#"dialect = "mbus", address = "1", mbus = { telegrams = 2 }, fault = { duplicate_every = 1 }"#, Ok(WATER)),
    ("lagging", "tcp", r#"dialect = "cjt188", address = "7", fault = { late_ms = 1200, late_every = 2 }"#, Ok(WHOLE)),
    ("no-clock", "tcp", r#"dialect = "cjt188", address = "7", cjt188 = { measures = "water", clock_unset = true }"#, Ok(WATER)),
    ("short", "tcp", r#"dialect = "cjt188", address = "7", cjt188 = { measures = "water", short_reply = true }"#, Ok(WATER)),
    ("unit-0", "modbus-tcp", r#"dialect = "modbus", address = "0", profile = "modbus-tuf-2000m""#, Ok(WHOLE)),
    ("unit-255", "modbus-tcp", r#"dialect = "modbus", address = "255", profile = "modbus-tuf-2000m""#, Ok(WHOLE)),
    ("swapping", "modbus-tcp", r#"dialect = "modbus", address = "1", profile = "modbus-tuf-2000m", fault = { swaps_transaction = true }"#, Err("wrong-transaction")),
];

#[tokio::test]
async fn each_installation_gives_its_right_values_or_says_why_not() {
    let dir = tempfile::tempdir().unwrap();
    let port = chaos::programs::node_address(1).unwrap();
    let Some(mut plant) =
        Plant::start(dir.path(), &format!("[[dialin]]\nlisten = \"{port}\"\nregister = [\"{{id:4a}}\"]\n")).await
    else {
        return;
    };
    let pushing = format!(
        "[[line]]\nname = \"pushing\"\nkind = \"dialin\"\n\
         unit = {{ id = \"DTU7\", registration = \"prefix\", connect = [\"{port}\"], push_every_s = 2, reconnect_ms = 200 }}\n\
         meter = [{{ name = \"pushed\", dialect = \"cjt188\", address = \"9\", fault = {{ silent = true }} }}]\n"
    );
    let lines = lines(&INSTALLED.map(|(name, kind, keys, _)| (name, kind, keys)));
    let field = plant.import(dir.path(), &format!("interval_s = 8\n{lines}{pushing}")).await;

    for (meter, _, _, wanted) in INSTALLED {
        match wanted {
            Ok(values) => {
                plant.until(2, "reading", meter, values).await;
                // The end of a slot may cut any read of several telegrams short.
                let others = format!("quality & 64 = 0 AND NOT COALESCE({values}, 0)");
                let count = plant.count("reading", meter, &others).await;
                assert_eq!(count, 0, "{}", plant.json(&["reading", "list", meter]));
            }
            Err(reason) => plant.until(1, "missed", meter, &format!("reason = '{reason}'")).await,
        }
    }
    assert_eq!(plant.count("reading", "empty", "1").await, 0);
    plant.until(2, "reading", "pushed", WHOLE).await;
    let pushed = "SELECT HEX(raw) FROM hearth.reading JOIN hearth.meter m USING (meter_id) WHERE m.name = 'pushed'";
    let pushed: Vec<String> = plant.conn.query(pushed).await.unwrap();

    let mut tables = judge::database::read(&plant.server.url()).await.unwrap();
    let events = end(field).await;
    let was_pushed =
        |raw: &String| events.iter().any(|event| matches!(event, Event::Said { hex, .. } if hex.ends_with(raw)));
    assert!(pushed.iter().all(was_pushed), "{pushed:?}");
    tables.rows.retain(|row| row.meter != "pushed");
    let report = judge::judge(&events, &tables, Options::default());
    assert_eq!((report.wrong, report.doubled), (0, 0), "{:?}", report.examples);
}

/// The maker's manual was misread: it looks for the energy in tariff 2.
const WRONG_PROFILE: &str = r#"
name = "ours"
dialect = "mbus"
source = "invented"
standard = true
column = [{ quantity = "energy", record = "energy", tariff = 2 }]

[[golden]]
action = "read-now"
telegrams = [["1040014116", "E5"], ["107B017C16", "6816166808017245585703B40534049E00000084200601000000AC16"]]
values = { energy = 3600000 }
"#;

#[tokio::test]
async fn stored_telegrams_are_decoded_again_after_a_preview_and_the_audit_log_says_so() {
    let dir = tempfile::tempdir().unwrap();
    let Some(mut plant) = Plant::start(dir.path(), "").await else { return };
    let profile = dir.path().join("ours.toml");
    std::fs::write(&profile, WRONG_PROFILE).unwrap();
    plant.json(&["profile", "add", profile.to_str().unwrap()]);
    let meters = [
        ("combined", "tcp", r#"dialect = "mbus", address = "1", mbus = { cooling = "tariff" }"#),
        ("misread", "tcp", r#"dialect = "mbus", address = "1", profile = "ours""#),
        ("sound", "tcp", r#"dialect = "cjt188", address = "1""#),
    ];
    let field = plant.import(dir.path(), &format!("interval_s = 2\n{}", lines(&meters))).await;
    plant.until(3, "reading", "combined", "cooling_energy_joule IS NULL").await;
    plant.until(2, "missed", "misread", "reason = 'no-main-register'").await;
    plant.json(&["meter", "set", "combined", "profile=mbus-diehl-sharky-combined", "--yes"]);
    plant.json(&["meter", "set", "misread", "profile=", "--yes"]);
    plant.until(1, "reading", "combined", "cooling_energy_joule > 0 AND quality & 1024").await;
    plant.until(1, "reading", "misread", WHOLE).await;
    // The first reading lies in a day that is over, and retention has taken the telegram of the second.
    for change in ["slot = slot - INTERVAL 2 DAY, read_at = read_at - INTERVAL 2 DAY", "raw = ''"] {
        let first = "WHERE meter_id = 1 AND slot > UTC_TIMESTAMP() - INTERVAL 1 DAY ORDER BY slot LIMIT 1";
        plant.conn.query_drop(format!("UPDATE hearth.reading SET {change} {first}")).await.unwrap();
    }
    let lacking = plant.count("reading", "combined", "cooling_energy_joule IS NULL").await;
    let missed = plant.count("missed", "misread", "reason = 'no-main-register'").await;

    let preview = plant.json(&["reading", "redecode", "--dry-run"]);
    assert_eq!((&preview["recovered"], &preview["skipped"]), (&missed.into(), &1.into()), "{preview}");
    assert_eq!(preview["meters"].as_array().unwrap().len(), 2, "{preview}");
    assert_eq!(preview["meters"][0]["skip_reason"], "the telegram is no longer kept");
    assert!(preview["meters"][0]["after"].to_string().contains("cooling_energy"), "{preview}");
    for (mistake, remedy) in [(&[][..], "add --yes"), (&["combined", "--profile", "theirs", "--yes"], "theirs")] {
        let refused = plant.run(&[&["reading", "redecode"], mistake].concat());
        let said = String::from_utf8_lossy(&refused.stderr);
        assert!(!refused.status.success() && said.contains(remedy), "{said}");
    }
    assert_eq!(plant.count("reading", "combined", "cooling_energy_joule IS NULL").await, lacking);

    let done = plant.json(&["reading", "redecode", "--yes", "--reason", "tariff 1 is cooling"]);
    assert_eq!((&done["applied"], &done["changed"]), (&true.into(), &preview["changed"]), "{done}");
    assert_eq!(plant.count("reading", "combined", "cooling_energy_joule IS NULL").await, 1);
    let kept = "JSON_EXTRACT(extra, '$.decoded_before.energy_joule') = energy_joule AND cooling_energy_joule > 0";
    assert_eq!(plant.count("reading", "combined", kept).await, lacking - 1);
    assert_eq!(plant.count("missed", "misread", "reason = 'no-main-register'").await, 0);
    assert!(plant.count("reading", "misread", WHOLE).await > missed);
    assert_eq!(plant.json(&["reading", "redecode", "--yes"])["changed"], 0);
    plant.until(1, "reading_day", "combined", "cooling_energy_last_joule > 0").await;
    let audit = plant.json(&["audit"]).to_string();
    for words in ["redecode readings", "tariff 1 is cooling", &format!("{missed} recovered, 1 skipped")] {
        assert!(audit.contains(words), "{words}: {audit}");
    }
    field.close().await.unwrap();
}
