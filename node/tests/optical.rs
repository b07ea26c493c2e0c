//! Meters behind an optical head: `hearth read`, `hearth decode` and polled lines, at the simulator's two models.

use std::path::Path;
use std::process::Output;

use serde_json::{Value, json};

use crate::harness::{Node, complaint, eventually, run};
use crate::read::{Field, document, energy, says, text};
use crate::server::Server;

/// The simulator looks through /proc when a terminal is opened, which takes seconds on a busy machine.
const PATIENT: &str = "extra_answer_ms=5000";

/// A line whose head echoes, on a meter with the serial number 65432109.
fn head(kind: &str, dialect: &str, options: &str) -> Field {
    let meter = format!("name = 'm', dialect = '{dialect}', address = '65432109', optical = {{ {options} }}");
    Field::start(kind, &format!("echo = true\nmeter = [{{ {meter} }}]"))
}

/// A node that polls without delay, and what runs a command on it.
async fn started(dir: &Path, settings: &str) -> (Node, impl Fn(&str) -> Output + use<>) {
    let mut node = Node::new(dir, "n1", &format!("{settings}[polling]\nspread_percent = 0\n"));
    node.init();
    node.start();
    node.ready().await;
    let address = node.address();
    (node, move |words: &str| run(&words.split(' ').chain(["--at", &address]).collect::<Vec<_>>()))
}

#[test]
fn the_port_and_the_dialect_are_enough_and_the_raw_answer_decodes_to_the_same_values() {
    for (kind, dialect) in [("serial", "kmp"), ("serial", "iec62056-21"), ("rfc2217", "en61107"), ("tcp", "kmp")] {
        let output = head(kind, dialect, "").read(&format!("dialect={dialect} {PATIENT} --raw -o json"));
        let meter = document(&output, 0)["meters"][0].clone();
        assert!(energy(&meter) > 0 && meter["meter_time"].is_string(), "{meter}");
        assert_eq!((&meter["address"], &meter["doubts"]), (&json!("65432109"), &json!([])));
        let decoded = text(&run(&["decode", meter["raw"].as_str().expect("hex"), "--explain", "-o", "json"]), 0);
        let last: Value = serde_json::from_str(decoded.lines().last().expect("a telegram")).expect("JSON");
        assert_eq!(last["stored"]["values"], meter["values"]);
    }
}

#[test]
fn a_mistake_is_told_with_its_remedy() {
    let multical = head("rfc2217", "kmp", "baud = 2400");
    says(&multical.read(&format!("12345678 dialect=kmp {PATIENT}")), 1, "the head is on another meter");
    says(&multical.read("dialect=en61107 repeats=0"), 1, "Kamstrup MULTICAL meters speak kmp");
    says(&multical.read("kmp"), 2, "write dialect=kmp");
    says(&multical.read("dialect=kmp --method primary"), 2, "leave out the options of a scan");
    says(&multical.read("dialect=kmp profile=mbus-generic"), 2, "have no profiles");
    says(&head("tcp", "kmp", "").read("dialect=en61107 repeats=0"), 1, "whose speed hearth cannot change");
}

#[test]
fn a_readout_is_decoded_from_the_text_of_a_log() {
    let dir = tempfile::tempdir().expect("a folder");
    let log = dir.path().join("readout.txt");
    std::fs::write(&log, "/LUGCUH50\n6.8(0012.345*GJ)6.26(00471.10*m3)\nF(3)6.8.1(0001.000*GJ)\n!\n").expect("a file");
    let decoded = document(&run(&["decode", "--file", log.to_str().expect("text"), "-o", "json"]), 0);
    assert_eq!(energy(&decoded["stored"]), 12_345_000_000);
    assert_eq!(decoded["stored"]["doubts"], json!(["meter-error", "unread-register"]));
    assert_eq!(decoded["checked"], false);
}

#[tokio::test]
async fn a_polled_head_gets_the_advice_of_a_read_and_a_wake_up_the_daily_default() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (node, hearth) = started(dir.path(), "").await;

    // It hears no KMP.
    let ultraheat = head("rfc2217", "en61107", "");
    let advice = document(&ultraheat.read("dialect=kmp repeats=0 -o json"), 1)["meters"][0]["advice"].clone();
    text(&hearth(&format!("line add a {} repeats=0", ultraheat.endpoint)), 0);
    text(&hearth("meter add asleep a any dialect=kmp interval_s=5"), 0);
    let silent = async || node.status(false).await?.problems.into_iter().find(|it| it.code == "line-silent");
    let problem = eventually("the line is silent", silent).await;
    assert_eq!((&advice["code"], problem.parameters["advice"].as_str()), (&json!("head-silent"), "head-silent"));
    assert!(problem.remedy.starts_with(advice["text"].as_str().expect("text")), "{}", problem.remedy);

    let other = head("tcp", "kmp", "");
    text(&hearth(&format!("line add b {}", other.endpoint)), 0);
    says(&hearth("meter add eye b 254 profile=mbus-optical"), 0, "is read daily");
    assert!(text(&hearth("meter show eye"), 0).contains("daily 00:00"));
}

#[tokio::test]
async fn polled_lines_read_both_models_daily_into_the_database() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let (_node, hearth) = started(dir.path(), &format!("[mysql]\nendpoints = [\"{}\"]\n", server.url())).await;

    let multical = head("serial", "kmp", "gigajoules = true, error = 8");
    let ultraheat = head("rfc2217", "en61107", "");
    text(&hearth(&format!("line add a {} {PATIENT}", multical.endpoint)), 0);
    text(&hearth(&format!("line add b {} {PATIENT}", ultraheat.endpoint)), 0);
    text(&hearth("meter add multical a any dialect=Kamstrup"), 0);
    text(&hearth("meter add uh50 b 65432109 dialect=en61107"), 0);

    let rows = "SELECT DISTINCT m.name, m.dialect, m.address, r.identity, r.quality, r.error_flags, TIME(r.slot), \
                r.energy_joule > 0 AND r.volume_millilitre > 0 FROM reading r JOIN meter m USING (meter_id) ORDER BY 1";
    let stored = eventually("both are stored", || async { server.sql(rows).filter(|rows| rows.lines().count() == 2) });
    let expected =
        "multical\tkmp\tany\t65432109\t4\t8\t00:00:00\t1\nuh50\ten61107\t65432109\t65432109\t0\t0\t00:00:00\t1\n";
    assert_eq!(stored.await.replace(".000", ""), expected);

    for meter in ["multical", "uh50"] {
        assert!(text(&hearth(&format!("meter show {meter}")), 0).contains("daily 00:00"));
        let redecoded = text(&hearth(&format!("reading redecode {meter} --yes -o json")), 0);
        let first: Value = serde_json::Deserializer::from_str(&redecoded).into_iter().flatten().next().expect("JSON");
        assert!(first["unchanged"].as_u64() >= Some(1) && first["changed"] == 0 && first["skipped"] == 0, "{first}");
    }
    says(&hearth("scan a"), 1, "nothing to scan");
    let closed = hearth("command submit uh50 set-clock --wait");
    let told = format!("{}{}", text(&closed, 1), complaint(&closed));
    assert!(told.contains("is only read"), "{told}");
}
