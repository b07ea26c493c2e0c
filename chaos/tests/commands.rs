//! A real node carries out commands of every kind, for one meter and for many, on simulated meters that can be changed.

use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use chaos::field::Field;
use chaos::programs::{CONTEXTS_VARIABLE, Cluster};
use serde_json::Value;

use crate::common::config;
use crate::support::hearth;

const HELD_LIMIT: Duration = Duration::from_secs(30);
/// Five M-Bus meters on one line, two of CJ/T 188 on another, all with valves.
const METERS: u64 = 7;

struct TestPlant {
    hearth: PathBuf,
    cluster: Cluster,
    _field: Field,
}

fn line(name: &str, dialect: &str, addresses: &[&str]) -> String {
    let meter = |address: &&str| {
        format!(
            "[[line.meter]]\nname = \"{name}-{address}\"\ndialect = \"{dialect}\"\naddress = \"{address}\"\nvalve = true\n"
        )
    };
    format!(
        "[[line]]\nname = \"{name}\"\nkind = \"tcp\"\nbaud = 0\n{}",
        addresses.iter().map(meter).collect::<String>()
    )
}

impl TestPlant {
    async fn start(hearth: PathBuf, dir: &Path) -> Self {
        let lines = line("mbus", "mbus", &["1", "2", "3", "4", "5"])
            + &line("cjt", "cjt188", &["00112233445561", "00112233445562"]);
        let config = config(&dir.join("field"), &format!("extra_answer_ms = 50\n{lines}"));
        let field = Field::open(&config).await.unwrap();
        let cluster = Cluster::start(&hearth, dir, 1).await.unwrap();
        cluster.import(&config, field.endpoints()).await.unwrap();
        cluster.until_held(HELD_LIMIT).await.unwrap();
        Self { hearth, cluster, _field: field }
    }

    /// The field lives in this process: the wait must not hold it up.
    async fn run(&self, args: &[&str]) -> Output {
        let mut command = Command::new(&self.hearth);
        command.env(CONTEXTS_VARIABLE, self.cluster.nodes()[0].contexts());
        command.args(args).args(["-o", "json", "--at", &self.cluster.nodes()[0].address.to_string()]);
        command.stdin(Stdio::null());
        tokio::task::spawn_blocking(move || command.output().unwrap()).await.unwrap()
    }

    async fn answer(&self, args: &[&str]) -> Value {
        let output = self.run(args).await;
        assert!(output.status.success(), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
        serde_json::from_slice(&output.stdout).unwrap()
    }

    /// The last change of a command to one meter.
    async fn command(&self, meter: &str, action: &str) -> (String, String) {
        let output = self.run(&["command", "submit", meter, action, "--yes", "--wait"]).await;
        let rows = String::from_utf8(output.stdout).unwrap();
        let last: Value = serde_json::from_str(rows.lines().last().unwrap_or("null")).unwrap();
        let text = |key: &str| last[key].as_str().unwrap_or_default().to_owned();
        assert!(output.status.success(), "{action}: {last:#} {}", String::from_utf8_lossy(&output.stderr));
        (text("state"), text("detail"))
    }
}

fn state(batch: &Value, name: &str) -> u64 {
    batch["states"][name].as_u64().unwrap_or(0)
}

#[tokio::test(flavor = "multi_thread")]
async fn one_command_for_many_meters_touches_exactly_those_that_were_shown() {
    let Some(hearth) = hearth() else { return };
    let dir = tempfile::tempdir().unwrap();
    let scene = TestPlant::start(hearth, dir.path()).await;

    let refused = scene.run(&["command", "submit", "--for", "line=mbus", "valve-close"]).await;
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    assert!(said.contains("5 meters on 1 line would be sent valve-close; nothing was changed: add --yes"), "{said}");
    let none = scene.answer(&["command", "list"]).await;
    assert_eq!(none["commands"].as_array().map(Vec::len), Some(0));

    let close_all = ["command", "submit", "--for", "name=*", "valve-close", "--yes", "--wait"];
    let said = String::from_utf8(scene.run(&close_all).await.stderr).unwrap();
    assert!(said.contains("needs a reason") && said.contains("it is the heating season"), "{said}");
    let all = scene.answer(&[&close_all[..], &["--reason", "pipe repair"]].concat()).await;
    assert_eq!((state(&all, "verified"), all["meters"].as_u64()), (METERS, Some(METERS)), "{all:#}");
    let by_admin =
        scene.answer(&["command", "list", "--by", "admin", "--state", "verified", "--for", "line=cjt"]).await;
    assert_eq!(by_admin["commands"].as_array().map(Vec::len), Some(2), "{by_admin:#}");
    let file = dir.path().join("result.csv");
    let id = all["id"].to_string();
    let written = scene.run(&["command", "export", file.to_str().unwrap(), "--batch", &id]).await;
    assert!(written.status.success(), "{}", String::from_utf8_lossy(&written.stderr));
    let rows = std::fs::read_to_string(&file).unwrap();
    assert_eq!(
        rows.lines().filter(|row| row.contains(",valve-close,admin,") && row.contains(",verified,closed")).count(),
        7
    );

    // One a minute: the others wait, and wait longer while it is paused.
    let slow = ["command", "submit", "--for", "line=mbus", "read-now", "--per-minute", "1"];
    let slow = scene.answer(&slow).await;
    let id = slow["id"].to_string();
    let paused = scene.answer(&["command", "pause", &id]).await;
    assert!(paused["paused_at"].as_u64() > Some(0) && state(&paused, "queued") >= 4, "{paused:#}");
    let resumed = scene.answer(&["command", "resume", &id]).await;
    assert_eq!((resumed["paused_at"].as_u64(), state(&resumed, "queued") >= 4), (Some(0), true), "{resumed:#}");
    let cancelled = scene.answer(&["command", "cancel", &id, "--batch"]).await;
    assert!(state(&cancelled, "cancelled") >= 4 && state(&cancelled, "queued") == 0, "{cancelled:#}");
    let ended = scene.run(&["command", "watch", &id, "--batch"]).await;
    assert_eq!(ended.status.code(), Some(1), "cancelled commands did not succeed");
}

#[tokio::test(flavor = "multi_thread")]
async fn open_all_after_a_paced_close_all_leaves_no_valve_to_close() {
    let Some(hearth) = hearth() else { return };
    let dir = tempfile::tempdir().unwrap();
    let scene = TestPlant::start(hearth, dir.path()).await;
    let to_all = ["command", "submit", "--for", "name=*", "--yes"];
    let paced = ["valve-close", "--per-minute", "1", "--reason", "pipe repair"];
    let first = scene.answer(&[&to_all[..], &paced].concat()).await["id"].to_string();
    scene.run(&["command", "watch", &first]).await;

    let opened = scene.run(&[&to_all[..], &["valve-open", "--wait"]].concat()).await;
    let said = String::from_utf8(opened.stderr).unwrap();
    assert!(said.contains("replaced 6 older valve commands that had not started"), "{said}");
    let opened: Value = serde_json::from_slice(&opened.stdout).unwrap();
    assert_eq!((state(&opened, "verified"), opened["replaced"].as_u64()), (METERS, Some(METERS - 1)), "{opened:#}");
    let closing = scene.answer(&["command", "list", "--batch", &first, "--state", "cancelled"]).await;
    let details = closing["commands"].as_array().unwrap().iter().map(|command| command["detail"].as_str().unwrap());
    assert_eq!(details.filter(|detail| detail.starts_with("replaced by command ")).count(), 6, "{closing:#}");
    assert_eq!(scene.answer(&["command", "list", "--open"]).await["commands"], Value::Array(Vec::new()));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_meter_gets_a_new_time_and_a_new_address_and_is_asked_there_from_then_on() {
    let Some(hearth) = hearth() else { return };
    let dir = tempfile::tempdir().unwrap();
    let scene = TestPlant::start(hearth, dir.path()).await;
    for (meter, address) in [("mbus-1", "77"), ("cjt-00112233445561", "00112233445577")] {
        let (state, detail) = scene.command(meter, "set-clock").await;
        assert!(state == "verified" && detail.starts_with("its clock shows 20"), "{meter}: {state} {detail}");
        let (state, detail) = scene.command(meter, &format!("set-address={address}")).await;
        assert_eq!((state.as_str(), detail), ("verified", format!("answers at {address}")), "{meter}");
        let known = scene.answer(&["meter", "show", meter]).await;
        assert_eq!(known["address"].as_str(), Some(address));
        assert_eq!(scene.command(meter, "read-now").await.0, "verified");
    }
    assert_eq!(scene.command("mbus-2", "application-reset").await.0, "acknowledged");
    assert_eq!(scene.command("mbus-2", "raw=1040024216").await, ("answered".to_owned(), "E5".to_owned()));
    let taken = scene.run(&["command", "submit", "mbus-2", "set-address=3", "--yes"]).await;
    let said = String::from_utf8_lossy(&taken.stderr).into_owned();
    assert!(said.contains("address 3 belongs to meter mbus-3 already"), "{said}");
}
