//! Every named scenario holds, on real processes.

use std::process::Command;

use chaos::programs::{find, has_faketime};

use crate::skip::require;
use crate::support::{CHAOS, hearth};

fn has_programs(scenario: &str) -> Option<()> {
    match scenario {
        "short-cuts" => require("iproute", find("ip").is_some()),
        "leader-killed" => require("mosquitto", find("mosquitto").is_some()),
        "clock-ahead" => has_programs("leader-killed").and_then(|()| has_programs("leader-clock-off")),
        "leader-clock-off" => require("faketime", has_faketime()),
        _ => Some(()),
    }
}

fn play(name: &str) {
    let Some(hearth) = has_programs(name).and_then(|()| hearth()) else { return };
    let output = Command::new(CHAOS).args(["scenario", "run", name, "--hearth"]).arg(hearth).output().unwrap();
    let (report, said) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    println!("{report}");
    assert!(output.status.success(), "{said}{report}");
}

/// One test for each scenario, by its name, and one that none was forgotten.
macro_rules! scenarios {
    ($($test:ident),+ $(,)?) => {
        $(#[test] fn $test() { play(&stringify!($test).replace('_', "-")); })+

        #[test]
        fn every_scenario_is_tested() {
            let tested = [$(stringify!($test).replace('_', "-")),+];
            let listed: Vec<_> = chaos::scenario::ALL.iter().map(|scenario| scenario.name).collect();
            assert_eq!(listed, tested);
        }
    };
}

scenarios! {
    leader_killed,
    short_cuts,
    clock_ahead,
    leader_clock_off,
    silent_meters,
    damaged_spool,
    database_owner,
    database_moved,
    quorum_lost,
    backup_restored,
    folder_restored,
    only_database_left,
    nodes_moved,
    repaired_line,
    rolling_restart,
    few_descriptors,
    many_lines,
}

#[test]
fn a_scenario_that_is_not_there_is_named() {
    let output = Command::new(CHAOS).args(["scenario", "run", "no-such-thing"]).output().unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.code() == Some(2) && said.contains("no-such-thing"), "{said}");
}
