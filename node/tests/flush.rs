//! `hearth database flush`, and what works in a plant's first second because of it.

use message_codes::Message;
use mysql_async::Conn;
use mysql_async::prelude::Queryable as _;
use test_support::wmbus::Record;
use tonic::Code;

use crate::areas::requests::{Api, send};
use crate::billing::office::{Clerk, pick};
use crate::harness::{Node, complaint, eventually, hearth};
use crate::radio::network::{Network, heard, heat_meter};
use crate::server::Server;
use crate::skip;

#[tokio::test]
async fn a_flush_stores_what_every_node_has_accepted_and_names_a_node_that_is_down() {
    let Some(mut network) = Network::start(2, "").await else { return };
    let meters = [1, 2].map(heat_meter);
    meters.into_iter().for_each(|meter| network.register(meter, ""));
    let count = |query: &str| network.server.sql(query).expect(query).trim().to_owned();
    for round in 1..=3 {
        for (node, meter) in meters.into_iter().enumerate() {
            let telegram = heard(&meter.clear(&[Record::kwh(round)]), network.ago(9 - u64::from(round), 0), "roof");
            assert_eq!(network.post(node, &[telegram]).await, "1|0|0|0|0");
        }
        network.admin.run(&format!("user set user{round} --role viewer"));
        let refused = send(network.nodes[1].console_with(""), "/hearth.admin.v1.Audit/List", Vec::new()).await;
        assert_eq!(refused.expect_err("nobody is logged in").code(), Code::Unauthenticated);

        network.admin.says("database flush --timeout 4m", &["has all that was accepted"]);
        assert_eq!(count("SELECT COUNT(*) FROM reading"), (2 * round).to_string());
        assert_eq!(count("SELECT COUNT(*) FROM reading_latest WHERE slot = (SELECT MAX(slot) FROM reading)"), "2");
        assert_eq!(count("SELECT COUNT(*) FROM audit WHERE what LIKE 'set user user%'"), round.to_string());
        assert_eq!(count("SELECT SUM(times) FROM audit WHERE NOT is_done"), round.to_string());
        assert_eq!(count("SELECT last_act = (SELECT MAX(act_id) FROM audit) FROM cluster_progress"), "1");
        let upto = |node| format!("JSON_EXTRACT(contents, '$.spools.\"{node}\".upto') >= {round}");
        assert_eq!(count(&format!("SELECT {} AND {} FROM zz_checkpoint", upto(1), upto(2))), "1");
    }

    network.nodes[1].kill();
    let failed = network.admin.command("database flush --timeout 1ms").output().expect("hearth runs");
    assert_eq!(failed.status.code(), Some(3));
    assert!(complaint(&failed).contains("node 2 is down"), "{}", complaint(&failed));
    network.admin.says("backup create without-node-2", &["2 meters"]);
}

#[tokio::test]
async fn a_backup_a_dump_and_a_draft_work_as_soon_as_a_new_plant_answers() {
    let Some(()) = skip::require("mariadb", builtin_database::check_installed().is_ok()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut node = Node::new(dir.path(), "n1", "[mysql]\nbuiltin = true\n[backup]\nkeep = 0\n");
    node.init();
    node.start();
    node.ready().await;
    let admin = Clerk::admin(dir.path(), &node);
    let mut dump = hearth();
    dump.args(["database", "dump", "first.dump", "--config"]).arg(&node.config).current_dir(dir.path());
    std::thread::scope(|scope| {
        scope.spawn(|| admin.says("backup create first.backup", &["rows in"]));
        let dump = scope.spawn(move || dump.output().expect("hearth runs"));
        admin.run("line add nowhere tcp://127.0.0.1:1 requires=site=none");
        admin.run("meter add flat nowhere 1 building=1 household=1");
        assert_eq!(pick(&admin.json("billing draft --month 2025-11"), "totals/rows"), "1");
        let dumped = dump.join().expect("it ends");
        assert!(dumped.status.success() && !complaint(&dumped).contains("warning"), "{}", complaint(&dumped));
    });
}

#[tokio::test]
async fn until_the_tables_exist_every_call_that_needs_them_is_unavailable() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let mut migration_lock = Conn::from_url(server.url()).await.expect("a connection");
    migration_lock.query_drop("DO GET_LOCK('hearth.hearth', 0)").await.expect("the lock");
    let mut node = Node::new(dir.path(), "n1", &format!("[mysql]\nendpoints = [\"{}\"]\n", server.url()));
    node.init();
    node.start();
    node.ready().await;
    let admin = Clerk::admin(dir.path(), &node);
    admin.run("line add nowhere tcp://127.0.0.1:1 requires=site=none");
    admin.run("meter add flat nowhere 1 building=1 household=1");

    let api = Api::new();
    let value = |path: &str, is_text: bool| {
        let value = match path {
            "meter" if is_text => "flat",
            "from" if is_text => "2025-11-01",
            "to" if is_text => "2025-12-01",
            "from" => "1761951600000",
            "to" => "1764543600000",
            "run" | "mailing" => "1",
            _ => return None,
        };
        Some(value.to_owned())
    };
    // These wait for the tables themselves, or would change the cluster.
    let is_left_out = |call: &str| {
        ["/Flush", "/DraftRun", "Backups/", "Cluster/", "Access/", "/Resume"].iter().any(|part| call.contains(part))
    };
    let mut unavailable = Vec::new();
    for call in api.calls().filter(|call| call.starts_with("/hearth.admin.") && !is_left_out(call)) {
        let answer = send(node.channel(), call.to_owned().leak(), api.request(call, &value)).await;
        let Err(status) = answer else { continue };
        let code = Message::from(&status).code;
        if status.code() == Code::Unavailable {
            unavailable.push(call);
        } else {
            assert!(!["database-failed", "billing-not-ready"].contains(&code.as_str()), "{call}: {status}");
        }
    }
    for call in ["Readings/List", "Readings/Feed", "Billing/ListRuns", "Heat/ListFindings", "Database/Verify"] {
        assert!(unavailable.iter().any(|found| found.ends_with(call)), "{call} is not among {unavailable:?}");
    }

    drop(migration_lock);
    let is_listed = async || admin.command("reading list flat").output().ok().filter(|it| it.status.success());
    eventually("the tables are made", is_listed).await;
}
