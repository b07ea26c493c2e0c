//! The programs that measure real nodes say what they found, in their own words.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::Duration;

use meter_protocols::cjt188::frame::{ANYONE, Frame, Scanner, control};
use serde_json::Value;

use crate::support::{CHAOS, hearth};

/// On the line of a steady load.
const METERS: usize = 10;
/// Of a note of an answer.
const NOTE_BYTES: u64 = 47;

fn failover(hearth: &Path, lines: &str) -> Output {
    let args = ["failover", "--runs", "1", "--meters", "24", "--json", "--lines", lines];
    Command::new(CHAOS).args(args).arg("--hearth").arg(hearth).output().unwrap()
}

#[test]
#[ignore = "takes long, and runs alone: make test-long"]
fn a_killed_leader_and_a_killed_follower_are_survived_and_timed() {
    let Some(hearth) = hearth() else { return };
    let output = failover(&hearth, "6");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(0), "{said}{}", String::from_utf8_lossy(&output.stdout));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((&report["verdict"], &report["overlaps"]), (&"kept".into(), &0.into()), "{report}");
    for times in ["leader_command", "leader_elected", "node_first_line", "node_last_line"] {
        let times = &report[times];
        assert_eq!(times["all_ms"].as_array().unwrap().len(), 1, "{report}");
        assert_eq!((&times["median_ms"], &times["worst_ms"]), (&times["all_ms"][0], &times["all_ms"][0]), "{report}");
    }
    // It was heard a heartbeat or two before, and until its lease is over a silent node might still speak.
    assert!(report["node_first_line"]["median_ms"].as_u64().unwrap() >= 2000, "{report}");
    assert!(report["node_lines"].as_u64().unwrap() >= 1, "{report}");
    assert_eq!(report["memory"]["nodes"].as_object().unwrap().len(), 3, "{report}");
    assert_eq!(report["failures"].as_array().unwrap().len(), 0, "{report}");
}

#[test]
fn a_binary_that_is_not_there_is_named() {
    let output = failover(Path::new("/nowhere/hearth"), "6");
    assert_eq!(output.status.code(), Some(2));
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("/nowhere/hearth") && said.contains("--hearth"), "{said}");
}

#[test]
fn fewer_lines_than_nodes_are_refused() {
    let output = failover(Path::new(CHAOS), "2");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2));
    assert!(said.contains("--lines 2"), "{said}");
}

fn efficiency(hearth: &Path, meters: &str) -> Output {
    let args = ["efficiency", "--baud", "9600", "--slots", "2", "--json", "--meters", meters];
    Command::new(CHAOS).args(args).arg("--hearth").arg(hearth).output().unwrap()
}

#[test]
#[ignore = "takes long, and runs alone: make test-long"]
fn a_busy_line_is_accounted_for_and_dead_meters_make_no_live_one_late() {
    let Some(hearth) = hearth() else { return };
    let output = efficiency(&hearth, "10");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(0), "{said}{}", String::from_utf8_lossy(&output.stdout));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    let busy = &report["busy"][0];
    assert_eq!((&busy["baud"], &busy["account"]["readings"]), (&9600.into(), &10.into()), "{report}");
    let efficiency = busy["efficiency"].as_f64().unwrap();
    // What is measured by `make bench-efficiency` is told there; here the machine is busy with other tests.
    assert!(efficiency > 0.5 && efficiency <= 1.0, "{report}");
    let dead = &report["dead"];
    assert_eq!((&dead["live"], &dead["dead"]), (&10.into(), &1.into()), "{report}");
    for line in ["spared", "burdened"] {
        assert_eq!((&dead[line]["slots"], &dead[line]["late"]), (&20.into(), &0.into()), "{report}");
    }
}

#[test]
fn a_line_without_meters_is_refused() {
    let output = efficiency(Path::new(CHAOS), "0");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--meters 0"));
}

fn search(hearth: &Path, meters: &str) -> Output {
    let args = ["search", "--baud", "2400", "--json", "--meters", meters];
    Command::new(CHAOS).args(args).arg("--hearth").arg(hearth).output().unwrap()
}

#[test]
#[ignore = "takes long, and runs alone: make test-long"]
fn every_meter_is_found_once_and_probes_and_time_are_told() {
    let Some(hearth) = hearth() else { return };
    let output = search(&hearth, "8");
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(0), "{said}{}", String::from_utf8_lossy(&output.stdout));
    let report: Value = serde_json::from_slice(&output.stdout).unwrap();
    assert_eq!((&report["meters"], &report["found"], &report["verdict"]), (&8.into(), &8.into(), &"kept".into()));
    let (needed, tally) = (report["needed"].as_u64().unwrap(), &report["tally"]);
    // Beside the walk over the digits, each meter is asked once by the whole address it gave.
    let probes = tally["probes"].as_u64().unwrap();
    assert!(probes >= needed + 8 && probes < 2 * needed + 8, "{report}");
    assert_eq!(report["told"], tally["probes"], "{report}");
    // One answer to whoever is behind the mask, one to the meter alone; and one for each mask with several behind it.
    assert!(tally["readouts"].as_u64().unwrap() >= 16 + tally["collided"].as_u64().unwrap(), "{report}");
    let efficiency = tally["efficiency"].as_f64().unwrap();
    // What is measured by `make bench-search` is told there; here the machine is busy with other tests.
    assert!(efficiency > 0.5 && efficiency <= 1.0, "{report}");
}

#[test]
fn more_meters_than_a_line_carries_are_refused() {
    let output = search(Path::new(CHAOS), "1001");
    assert_eq!(output.status.code(), Some(2));
    assert!(String::from_utf8_lossy(&output.stderr).contains("--meters 1001"));
}

#[test]
fn every_meter_of_a_line_answers_and_each_answer_is_noted_before_the_field_ends() {
    let dir = tempfile::tempdir().unwrap();
    let numbers = ["--rate", "5", "--interval-s", "4", "--per-line", "10", "--seed", "1", "--dir"];
    let mut field = Command::new(CHAOS);
    field.arg("steady-field").args(numbers).arg(dir.path()).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut field = field.spawn().unwrap();
    let said: Vec<_> = BufReader::new(field.stdout.take().unwrap())
        .lines()
        .map(Result::unwrap)
        .take_while(|line| line != "ready")
        .collect();
    let [first, _] = said.as_slice() else { unreachable!("{said:?}") };

    let mut line = TcpStream::connect(first.strip_prefix("tcp://").unwrap()).unwrap();
    line.set_read_timeout(Some(Duration::from_secs(10))).unwrap();
    let request = Frame { meter_type: 0x20, address: ANYONE, control: control::READ, data: vec![0x90, 0x1F, 1] };
    line.write_all(&request.encode()).unwrap();
    let (mut scanner, mut answers, mut buffer) = (Scanner::new(), 0, [0; 1024]);
    while answers < METERS {
        let count = line.read(&mut buffer).unwrap();
        scanner.push(buffer.get(..count).unwrap());
        answers += std::iter::from_fn(|| scanner.next()).filter(Result::is_ok).count();
    }
    drop(field.stdin.take());
    assert!(field.wait().unwrap().success());
    // Beside the answers: that the last was in flight, and the end.
    let noted = std::fs::metadata(dir.path().join("answers")).unwrap().len();
    assert_eq!(noted, (METERS as u64 + 2) * NOTE_BYTES);
}

#[test]
fn a_load_that_cannot_be_spread_evenly_is_refused_by_name() {
    for wrong in [["--rate", "0"], ["--interval-s", "900"], ["--per-line", "5"]] {
        let output =
            Command::new(CHAOS).arg("steady").args(wrong).arg("--hearth").arg(Path::new(CHAOS)).output().unwrap();
        let said = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && said.contains(&wrong.join(" ")), "{said}");
    }
}
