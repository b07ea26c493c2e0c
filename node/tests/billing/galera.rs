//! Issued runs on a Galera cluster, whose servers step their automatic numbers by its size.

use api_messages::admin::database_status::State as DatabaseState;
use reading_store::testing::Galera;

use super::office::{Clerk, pick};
use crate::harness::{cluster, complaint, eventually, run};

#[tokio::test]
async fn runs_are_numbered_without_gaps_and_outlast_a_change_of_server_and_an_older_dump() {
    let Some(galera) = Galera::start().await else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = cluster(dir.path(), 1, &format!("[mysql]\nendpoints = {:?}\n", galera.endpoints(0))).await.remove(0);
    let clerk = Clerk::admin(dir.path(), &node);
    clerk.run("calendar set --zone UTC --yes");
    clerk.write("lines.csv", "name,endpoint\nnowhere,tcp://127.0.0.1:1\n");
    clerk.run("line import lines.csv");
    clerk.write("meters.csv", "name,community,building,household,line,dialect,address\nflat,Elm,1,1,nowhere,mbus,1\n");
    clerk.run("meter import meters.csv");
    galera.nodes[0].until("SELECT COUNT(*) FROM meter JOIN duty USING (meter_id)", "1").await;
    let read = ["09-01,5000", "10-01,5300", "11-01,5610", "12-01,5910"].map(|read| format!("flat,2025-{read}\n"));
    clerk.write("past.csv", &format!("meter,time,energy [kWh]\n{}", read.concat()));
    clerk.run("billing import readings past.csv --reason 'the former system'");
    clerk.run("household set community=Elm,building=1,household=1 --account A");
    clerk.run("tariff set all --from 2025-09-01 --currency EUR --heat-price 0.1");
    let issue = |month: &str| {
        let run = pick(&clerk.json(&format!("billing draft --month {month}")), "id");
        clerk.run(&format!("billing issue {run} --yes"));
        run
    };
    let (dump, config) = (clerk.path("good.dump"), node.config.to_str().expect("UTF-8"));
    let database = |words: &[&str]| {
        let output = run(&[&["database"], words, &[dump.to_str().expect("UTF-8"), "--config", config]].concat());
        assert!(output.status.success(), "{}", complaint(&output));
    };

    assert_eq!(issue("2025-09"), "1");
    database(&["dump"]);
    assert_eq!(issue("2025-10"), "2");
    let issued = clerk.json("billing show 2");
    // Its audit row is stored with a checkpoint that the dump lacks.
    galera.nodes[0].until("SELECT COUNT(*) FROM audit WHERE what LIKE 'issue billing run 2 %'", "1").await;

    galera.nodes[0].sql("SET GLOBAL wsrep_reject_queries = ALL").await;
    database(&["restore", "--yes"]);
    eventually("the restore is made up for", async || {
        let status = node.status(false).await?;
        let has = |code: &str| status.problems.iter().any(|problem| problem.code == code);
        (has("database-rolled-back") && !has("data-missing") && status.database?.state() == DatabaseState::Ok)
            .then_some(())
    })
    .await;
    assert_eq!(clerk.json("billing show 2"), issued);
    assert_eq!(issue("2025-11"), "3");
    galera.nodes[2].until("SELECT GROUP_CONCAT(run_id ORDER BY run_id) FROM billing_statement", "1,2,3").await;
}
