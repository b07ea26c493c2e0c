//! Retention deletes only what is old by two clocks, and much of it only when a person says so.

use std::process::Stdio;

use super::plant::{Plant, readings, until, value};
use crate::harness::{complaint, hearth};
use crate::server::Server;

const RETENTION: &str = "mysql.retention=1096days mysql.missed_retention=400days mysql.audit_retention=400days";

#[tokio::test]
async fn a_start_ten_years_ahead_deletes_nothing_and_a_large_deletion_waits_for_approval() {
    let library = format!("/usr/lib/{}-linux-gnu/faketime/libfaketimeMT.so.1", std::env::consts::ARCH);
    let Some(()) = crate::skip::require("faketime", std::path::Path::new(&library).exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("db")) else { return };
    let mut plant = Plant::start(dir.path(), 1, &[&server], "").await;
    let too_early = complaint(&plant.try_run("database approve-deletion --yes"));
    plant.run(&format!("config set {RETENTION}")).await;
    plant.nodes[0].stop();
    let before = readings(&server);
    // Maintenance takes up a request for a rollup after it has applied retention.
    let request_rollup = "INSERT INTO rollup_due VALUES (2, '2020-01-01', 1, 1, '2020-01-01')";
    let is_maintained = "SELECT COUNT(*) = 0 FROM rollup_due WHERE day = '2020-01-01'";
    value(&server, request_rollup);

    let mut ahead = hearth();
    let wrong_clock = [("LD_PRELOAD", library.as_str()), ("FAKETIME", "+3640d"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")];
    ahead.envs(wrong_clock);
    ahead.args(["serve", "--stop-with-stdin", "--config"]).arg(&plant.nodes[0].config);
    let log = std::fs::File::create(plant.nodes[0].log()).expect("a log");
    let mut ahead = ahead.stdin(Stdio::piped()).stderr(log).spawn().expect("it starts");
    until(&server, "SELECT slot > NOW() + INTERVAL 9 YEAR FROM reading_latest").await;
    until(&server, is_maintained).await;
    assert!(before.is_subset(&readings(&server)), "readings were deleted");
    let rescheduled = ["meter", "set", "M0", "interval_s=2", "--yes", "--at", &plant.nodes[0].address()];
    let rescheduled = hearth().envs(wrong_clock).args(rescheduled).output().expect("it runs");
    assert!(rescheduled.status.success(), "{}", complaint(&rescheduled));
    until(&server, "SELECT COUNT(*) FROM duty WHERE due_from > NOW() + INTERVAL 9 YEAR").await;
    ahead.wait().expect("it stops when its input is closed");
    assert!(before.is_subset(&readings(&server)), "readings were deleted later");
    assert!(too_early.contains("no deletion waits"), "{too_early}");
    assert_eq!(value(&server, "SELECT COUNT(*) FROM audit WHERE result LIKE '1 created%'"), "2");
    assert_eq!(value(&server, "SELECT horizon < UTC_TIMESTAMP(3) FROM ledger_horizon"), "1");

    value(&server, "UPDATE audit SET at = at - INTERVAL 500 DAY WHERE result LIKE '1 created%'");
    value(&server, request_rollup);
    plant.nodes[0].start();
    until(&server, "SELECT slot < UTC_TIMESTAMP(3) FROM reading_latest").await;
    let is_due_again = "SELECT COUNT(*) FROM duty old JOIN duty new ON new.due_from = old.due_until \
                        JOIN reading ON slot BETWEEN new.due_from AND UTC_TIMESTAMP(3)";
    until(&server, is_due_again).await;
    assert_eq!(plant.problem("deletion-held").await.parameters["settings"], "mysql.audit_retention");
    until(&server, is_maintained).await;
    assert_eq!(value(&server, "SELECT COUNT(*) FROM audit WHERE result LIKE '1 created%'"), "2");
    plant.run("database approve-deletion --yes").await;
    until(&server, "SELECT COUNT(*) = 0 FROM audit WHERE result LIKE '1 created%'").await;
    assert!(plant.run("audit").await.contains("approve deletion: mysql.audit_retention"));
    plant.check_against_spools(&server).await;
}
