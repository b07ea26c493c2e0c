//! A database that goes back under a running cluster, as docs/operate/recovery.md describes it.

pub mod plant;
mod retention;

use std::io::Write as _;
use std::process::Stdio;

use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::problem::Severity;
use api_messages::admin::{
    CancelCommandRequest, ImportLinesRequest, ImportMetersRequest, LineSpec, MeterSpec, Node, Problem, StatusReply,
    SubmitBatchRequest,
};

use crate::harness::{complaint, eventually, run};
use crate::server::{Kind, Server};
use plant::{Plant, readings, until, value};

/// The statements of each table, and at the end those of the views.
struct Dump {
    head: String,
    parts: Vec<String>,
}

impl Dump {
    fn of(server: &Server) -> Self {
        let output =
            server.client("mariadb-dump", "mysqldump").args(["--single-transaction", "--hex-blob", "hearth"]).output();
        let output = output.expect("it runs");
        assert!(output.status.success(), "{}", complaint(&output));
        let text = String::from_utf8(output.stdout).expect("text");
        let mut parts = text.split("Table structure for table").map(|part| format!("-- {part}\n"));
        Self { head: parts.next().expect("its settings"), parts: parts.collect() }
    }

    /// Loads the tables whose names are `chosen`.
    fn load(&self, server: &Server, chosen: impl Fn(&str) -> bool) {
        let parts = self.parts.iter().filter(|part| part.split('`').nth(1).is_some_and(&chosen));
        let text = parts.fold(self.head.clone(), |text, part| text + part);
        let mut client =
            server.client("mariadb", "mysql").arg("hearth").stdin(Stdio::piped()).spawn().expect("it runs");
        client.stdin.take().expect("its input").write_all(text.as_bytes()).expect("it reads");
        assert!(client.wait().expect("it ends").success(), "the dump is not loaded");
    }
}

#[tokio::test]
async fn a_lagging_replica_is_promoted_while_the_leader_dies_and_no_reading_is_lost_on_mysql() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let start = |name, options| Server::start_with(&dir.path().join(name), Kind::MySql, options);
    let Some(primary) = start("primary", &["--server-id=1", "--log-bin=binlog"]) else { return };
    let replica = start("replica", &["--server-id=2", "--read-only"]).expect("a second server");
    let source = format!("SOURCE_HOST = '127.0.0.1', SOURCE_PORT = {}, SOURCE_USER = 'root'", primary.port);
    value(&replica, &format!("CHANGE REPLICATION SOURCE TO {source}; START REPLICA"));
    let mut plant = Plant::start(dir.path(), 3, &[&primary, &replica], "").await;
    until(&replica, "SELECT COUNT(*) = 6 FROM audit WHERE what LIKE 'import%'").await;
    value(&replica, "STOP REPLICA");
    plant.add_meter("late", &primary).await;
    plant.run("reading list late").await;
    // Audit rows leave the replicated state after they are stored: the first two have, once the next are there.
    plant.add_meter("last", &primary).await;

    let leader = plant.status("a leader", |status| status.leader.checked_sub(1)).await as usize;
    plant.nodes[leader].kill();
    value(&primary, "SET GLOBAL super_read_only = ON");
    let before = readings(&primary);
    assert!(readings(&replica).len() < before.len());
    value(&replica, "RESET REPLICA ALL; SET GLOBAL read_only = OFF");

    let dead = (leader + 1).to_string();
    let waits = |problem: &Problem| problem.code == "database-replaying" && problem.parameters["nodes"] == dead;
    plant.status("only the dead node is awaited", |status| status.problems.into_iter().find(waits)).await;
    assert_eq!(plant.answer("status").await.status.code(), Some(1));
    for command in ["database acknowledge", "report bill --from 2025-01-01 --to 2025-02-01"] {
        assert!(complaint(&plant.answer(command).await).contains("has not replayed"), "{command}");
    }
    // Another leader has to finish the replay.
    plant.run("node transfer-leader").await;
    plant.nodes[leader].start();
    let report = plant.replayed(&replica, &before).await;
    assert_ne!(report.parameters["audit_rows"], "0", "{}", report.what);

    plant.add_meter("fresh", &replica).await;
    assert!(
        plant.run("reading list fresh -o csv").await.lines().count() > 1,
        "the former primary, first in the list, answered"
    );
    let doctor = run(&["doctor", "--config", plant.nodes[0].config.to_str().expect("text")]);
    assert!(String::from_utf8_lossy(&doctor.stdout).contains("once it is promoted"), "{doctor:?}");
    plant.check_against_spools(&replica).await;
}

#[tokio::test]
async fn an_older_dump_is_loaded_at_once_slowly_or_out_of_order_and_no_reading_is_lost_on_mysql() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start_with(&dir.path().join("db"), Kind::MySql, &[]) else { return };
    let plant = Plant::start(dir.path(), 3, &[&server], "").await;
    let dump = Dump::of(&server);
    plant.add_meter("late", &server).await;

    let before = readings(&server);
    dump.load(&server, |_| true);
    let report = plant.replayed(&server, &before).await;
    assert_eq!((report.severity(), report.parameters["audit_rows"].as_str()), (Severity::Critical, "2"));

    let first_parts: [fn(&str) -> bool; 2] = [|table| table < "reading", |table| table == "reading"];
    for is_first in first_parts {
        let before = readings(&server);
        dump.load(&server, is_first);
        plant.problem("database-held").await;
        assert_eq!(plant.try_run("reading list M0").status.code(), Some(3));
        dump.load(&server, |table| !is_first(table));
        plant.replayed(&server, &before).await;
    }
    plant.check_against_spools(&server).await;
}

#[tokio::test]
async fn an_emptied_database_stays_empty_until_a_dump_is_loaded_or_a_person_resumes_on_mysql() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start_with(&dir.path().join("db"), Kind::MySql, &[]) else { return };
    let mut plant = Plant::start(dir.path(), 1, &[&server], "").await;
    let dump = Dump::of(&server);
    plant.add_meter("late", &server).await;
    for has_dump in [true, false] {
        let before = readings(&server);
        value(&server, "DROP DATABASE hearth; CREATE DATABASE hearth");
        if !has_dump {
            plant.nodes[0].kill();
            plant.nodes[0].start();
        }
        plant.problem("database-held").await;
        assert_eq!(plant.try_run("database resume").status.code(), Some(2), "it asks first");
        assert_eq!(value(&server, "SHOW TABLES"), "");
        if has_dump {
            dump.load(&server, |_| true);
        } else {
            plant.run("database resume --yes").await;
        }
        plant.replayed(&server, &before).await;
    }
    assert!(plant.run("audit").await.contains("accept the database as it is"));
    plant.check_against_spools(&server).await;
}

#[tokio::test]
async fn what_has_left_the_replay_window_is_counted_and_marked_with_its_true_reason() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("db")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "replay_window = '0s'\n[alarms]\nopen_after = '1s'").await;
    until(&server, "SELECT COUNT(*) > 0 FROM schedule_slot").await;
    let dump = Dump::of(&server);
    until(&server, &format!("SELECT COUNT(*) > {} FROM reading", readings(&server).len() + 1)).await;
    let before = readings(&server);
    dump.load(&server, |_| true);
    let report = plant.problem("database-rolled-back").await;
    let lost = before.difference(&readings(&server)).count();
    assert!(
        lost > 0 && report.parameters["records"].parse::<usize>().is_ok_and(|records| records >= lost),
        "{}",
        report.what
    );
    assert_eq!(report.severity(), Severity::Critical);
    eventually("an alarm", async || plant.run("alarm list -o json").await.contains(&report.code).then_some(())).await;
    until(&server, &format!("SELECT COUNT(*) >= {lost} FROM missed WHERE reason = 'database-rollback'")).await;
    plant
        .status("slots are counted", |status| {
            status.problems.into_iter().find(|problem| problem.what.contains("marked database-rollback"))
        })
        .await;
}

#[tokio::test]
async fn a_node_with_undelivered_readings_is_removed_only_on_a_persons_word_also_by_a_later_leader() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("db")) else { return };
    let mut plant = Plant::start(dir.path(), 3, &[&server], "").await;
    value(&server, "SET GLOBAL read_only = ON");
    // Its oldest record is not on its way any more.
    let with_backlog = |status: StatusReply| {
        let waits = |node: &&Node| node.report.as_ref().is_some_and(|report| report.spool_records >= 4);
        status.nodes.iter().filter(|node| node.id != status.leader).find(waits).map(|node| node.id)
    };
    let node = plant.status("a follower has a backlog", with_backlog).await;
    plant.run(&format!("node drain {node}")).await;
    let draining = |problem: &Problem| problem.code == "node-draining" && problem.remedy.contains("spool");
    plant.status("it is told to go on", |status| status.problems.into_iter().find(draining)).await;
    let remove = format!("node remove {node} --yes");
    assert!(complaint(&plant.answer(&remove).await).contains("in its spool that the database lacks"));
    plant.nodes[node as usize - 1].kill();
    let third = |status: StatusReply| (1..=3).find(|id| ![node, status.leader].contains(id));
    plant.run(&format!("node transfer-leader {}", plant.status("the third node", third).await)).await;
    assert!(complaint(&plant.answer(&remove).await).contains("in its spool that the database lacks"));
    plant.run(&format!("{remove} --accept-loss")).await;
    value(&server, "SET GLOBAL read_only = OFF");
    until(
        &server,
        "SELECT COUNT(*) FROM audit WHERE what REGEXP '^give up [0-9]+ records in its spool, and remove node'",
    )
    .await;
}

#[tokio::test]
async fn the_last_thousand_commands_that_a_dump_lacks_come_back_and_older_ones_are_counted() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("db")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "[commands]\nkeep_ended = '1s'").await;
    // A command that is still in the queue would be stored again without a replay.
    let until_moved = async |id: u64| {
        until(&server, &format!("SELECT COUNT(*) FROM command WHERE command_id = {id}")).await;
        let has_left = async || {
            let cancelled = plant.nodes[0].commands().cancel(CancelCommandRequest { id }).await;
            cancelled.err().filter(|status| status.code() == tonic::Code::NotFound)
        };
        eventually("the command has left the queue", has_left).await;
    };
    let submit = async |ids: std::ops::RangeInclusive<u64>| {
        for id in ids {
            plant.run("command submit M0 read-now").await;
            until_moved(id).await;
        }
    };
    submit(1..=1).await;
    let dump = Dump::of(&server);
    let roll_back = async || {
        let before = readings(&server);
        dump.load(&server, |_| true);
        plant.replayed(&server, &before).await
    };
    submit(2..=4).await;
    let all_rows = || server.sql("SELECT * FROM hearth.command ORDER BY command_id").expect("the rows");
    let rows = all_rows();
    assert_eq!(roll_back().await.parameters["commands"], "0");
    assert_eq!(all_rows(), rows);

    expire_a_thousand_commands(&plant).await;
    until_moved(1_004).await;
    let report = roll_back().await;
    assert_eq!((report.severity(), report.parameters["commands"].as_str()), (Severity::Critical, "3"));
    assert!(report.what.contains("3 ended commands"), "{}", report.what);
    submit(1_005..=1_005).await;
    assert_eq!(
        value(&server, "SELECT CONCAT(COUNT(*), ' ', MIN(command_id)) FROM command WHERE command_id > 1"),
        "1001 5"
    );
}

/// Submits a batch for the meters of a DTU that never calls.
async fn expire_a_thousand_commands(plant: &Plant) {
    let line = "silent".to_owned();
    let lines = vec![LineSpec {
        name: line.clone(),
        endpoint: "dialin://SILENT".to_owned(),
        baud: 9600,
        ..LineSpec::default()
    }];
    let request = ImportLinesRequest { lines, ..Default::default() };
    LinesClient::new(plant.nodes[0].channel()).import(request).await.expect("imported");
    let meter = |number| MeterSpec {
        name: format!("silent-{number}"),
        line: line.clone(),
        dialect: "cjt188".to_owned(),
        address: format!("{number:014}"),
        interval_s: 86_400,
        ..MeterSpec::default()
    };
    let request = ImportMetersRequest { meters: (1..=1_000).map(meter).collect(), ..Default::default() };
    MetersClient::new(plant.nodes[0].channel()).import(request).await.expect("imported");
    let action = "read-now".to_owned();
    let request = SubmitBatchRequest { selector: format!("line={line}"), action, deadline_ms: 1, ..Default::default() };
    plant.nodes[0].commands().submit_batch(request).await.expect("submitted");
}

#[tokio::test]
async fn after_a_stop_of_months_the_status_says_that_the_ledger_catches_up_and_blames_no_running_node() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("db")) else { return };
    let mut plant = Plant::start(dir.path(), 1, &[&server], "").await;
    until(&server, "SELECT COUNT(*) > 0 FROM schedule_slot").await;
    plant.nodes[0].stop();
    value(
        &server,
        "SET @stop = UTC_TIMESTAMP() - INTERVAL 213 DAY; UPDATE ledger_horizon SET begins = @stop, horizon = @stop; \
         UPDATE schedule SET made_from = @stop, made_to = @stop",
    );
    plant.nodes[0].start();
    until(&server, "SELECT horizon > begins FROM ledger_horizon").await;
    let now = value(&server, "SELECT UTC_TIMESTAMP(3)");
    until(&server, &format!("SELECT slot > '{now}' FROM reading_latest")).await;
    let behind = plant.problem("accounts-behind").await;
    assert!(behind.what.contains("catching up") && !behind.remedy.contains("start node"), "{behind:?}");
}
