//! The chaos suite on real processes. A missed limit on time is not judged here; `make chaos` is the long form.

use std::path::Path;
use std::process::{Command, Output};

use chaos::programs::{find, has_faketime};
use chaos::suite::bugs::{BUGS, PROGRAM};
use chaos::suite::check::{Excuse, PROMISES};
use chaos::suite::schedule::Schedule;
use serde_json::Value;

use crate::skip::require;
use crate::support::{CHAOS, hearth};

fn chaos(line: &str, dir: &Path, planted_bug: Option<&str>) -> (Option<i32>, Value) {
    let mut command = Command::new(CHAOS);
    command.args(line.split(' ')).args(["--safety-only", "--json", "--dir"]).arg(dir);
    if let Some(bug) = planted_bug {
        command.env("HEARTH_PLANTED_BUG", bug).arg("--hearth").arg(Path::new(CHAOS).with_file_name(PROGRAM));
    }
    let Output { status, stdout, stderr } = command.output().unwrap();
    eprintln!("{}", String::from_utf8_lossy(&stderr));
    (status.code(), serde_json::from_slice(&stdout).expect("a summary"))
}

fn with_outcome<'a>(summary: &'a Value, outcome: &str) -> Vec<&'a Value> {
    summary["verdicts"].as_array().unwrap().iter().filter(|verdict| verdict["outcome"] == outcome).collect()
}

fn has_programs() -> Option<()> {
    hearth()?;
    require("mosquitto", find("mosquitto").is_some())?;
    require("faketime", has_faketime())?;
    require("chaos", ["nft", "strace", "mkfs.ext4"].into_iter().all(|tool| find(tool).is_some()))
}

/// Without root, the faults that need it are left out.
#[test]
fn a_minute_of_faults_breaks_no_promise_and_exercises_every_one() {
    let Some(()) = has_programs() else { return };
    let dir = tempfile::tempdir().unwrap().keep();
    let (code, summary) = chaos(
        "run --seed 1 --minutes 1.2 --faults freeze,cut-peers,power-loss-all,database-replica,restore-plant,kill",
        &dir,
        None,
    );
    assert_eq!((with_outcome(&summary, "broken"), code), (vec![], Some(0)), "see {}", dir.display());
    let mut idle = with_outcome(&summary, "not-exercised");
    idle.retain(|verdict| verdict["is_timed"] == false);
    assert_eq!(idle, [&Value::Null; 0]);
    assert_eq!(summary["excuses"].as_object().unwrap().len(), Excuse::all().len());
    if !summary["not_injected"].as_object().unwrap().is_empty() {
        crate::skip::not_applicable("partitions and power loss need root");
    }
    assert!(std::fs::read_to_string(dir.join("report.html")).unwrap().contains("No promise was broken"));
    std::fs::remove_dir_all(dir).unwrap();
}

#[test]
fn on_the_loopback_a_planted_bug_is_found_and_the_faults_that_need_root_are_listed() {
    let Some(()) = has_programs() else { return };
    let dir = tempfile::tempdir().unwrap();
    let (code, summary) = chaos("run --minutes 0.1 --loopback --faults cut-peers", dir.path(), Some("key-forgotten"));
    let broken = with_outcome(&summary, "broken");
    let keys = broken.iter().find(|verdict| verdict["name"] == "linearizable").expect("the broken promise");
    assert!(keys["violations"][0]["evidence"].as_str().unwrap().contains("was queued as the commands"), "{keys}");
    assert!(summary["not_injected"]["cut-peers"].as_str().unwrap().contains("root"), "{summary}");
    assert_eq!(code, Some(1));
}

#[test]
fn every_pinned_schedule_is_valid() {
    let files = std::fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("schedules")).unwrap();
    let schedules: Vec<_> = files.map(|file| Schedule::load(&file.unwrap().path()).unwrap()).collect();
    assert!(!schedules.is_empty() && schedules.iter().all(|schedule| schedule.steps().count() > 0));
}

#[test]
fn every_promise_has_a_planted_bug_and_is_in_the_manual() {
    let manual = include_str!("../../docs/develop/chaos.md");
    for promise in PROMISES {
        assert!(BUGS.iter().any(|bug| bug.promise == promise.name), "{} has no planted bug", promise.name);
        assert!(manual.contains(&format!("| `{}` |", promise.name)), "{} is not in the manual", promise.name);
    }
}

#[test]
fn there_are_at_most_ten_excuses_and_each_is_a_residual_risk_of_the_guarantees() {
    let guarantees = include_str!("../../docs/reference/guarantees.md");
    let manual = include_str!("../../docs/develop/chaos.md");
    assert!(Excuse::all().len() <= 10);
    for excuse in Excuse::all() {
        assert!(guarantees.contains(&format!("**Residual risk** (`{excuse}`)")), "{excuse} is no residual risk");
        assert!(manual.contains(&format!("| `{excuse}` |")), "{excuse} is not in the manual");
    }
}
