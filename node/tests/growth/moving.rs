//! `hearth database move` as docs/operate/database.md#move-to-a-server describes it.

use std::fs::File;
use std::io::{BufRead as _, BufReader, Read as _};
use std::os::unix::fs::PermissionsExt as _;
use std::process::Stdio;

use super::plant::{Database, Plant, assert_same};
use crate::harness::{Node, complaint, eventually};
use crate::server::{Kind, Server};

const PASSWORD: &str = "s3 c+r%41@t/#热";

/// The statement of docs/operate/database.md.
fn documented_grant() -> String {
    let page = include_str!("../../../docs/operate/database.md");
    let grant = page.lines().find(|line| line.trim_start().starts_with("GRANT SELECT")).expect("the page has a GRANT");
    grant.replace("TO hearth", "TO plant@'127.0.0.1'")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_refuses_a_wrong_target_carries_everything_and_lets_the_cluster_grow() {
    move_to(Kind::MariaDb).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_move_does_the_same_on_mysql() {
    move_to(Kind::MySql).await;
}

async fn move_to(kind: Kind) {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    let Some(server) = Server::start_with(&dir.join("server"), kind, &[]) else { return };
    let mut plant = Plant::start(dir, "").await;
    let (builtin, target, admin) = (plant.database(), Database::at(&server.url()), &plant.admin);
    admin.is_refused("token create --for node", "hearth database move URL");
    admin.is_refused("node launch", "hearth database move URL");

    admin.write("password", &format!("{PASSWORD}\n"));
    let url = server.url().replace("root@", "plant@");
    let command = format!("database move {url} --config n1/hearth.toml --password-file password");
    let settings = admin.read("n1/hearth.toml");
    target.sql(&format!("CREATE USER plant@'127.0.0.1' IDENTIFIED BY '{PASSWORD}'")).await;
    target.sql("GRANT SELECT, INSERT, CREATE, ALTER, INDEX ON hearth.* TO plant@'127.0.0.1'").await;
    admin.is_refused("database move db.example --config n1/hearth.toml", "mysql://USER@HOST:PORT/DATABASE");
    admin.is_refused(&command.replace("file password", "file lines.csv"), "correct user and password");
    admin.is_refused(&command, "lacks the privileges UPDATE, DELETE, DROP, CREATE VIEW:");
    target.sql(&documented_grant()).await;
    target.sql("CREATE TABLE shop (id INT PRIMARY KEY)").await;
    admin.is_refused(&command, "it is not empty");
    assert_eq!((target.sql("SHOW TABLES").await, admin.read("n1/hearth.toml")), (vec!["'shop'".to_owned()], settings));
    target.sql("DROP TABLE shop").await;

    // With this lock (docs/develop/formats.md) the command waits between its two passes.
    let pause = File::create(plant.node.data_dir.join("database/pause.lock")).expect("a file");
    pause.lock_shared().expect("it is free");
    let mut moving = admin.command(&command).stderr(Stdio::piped()).stdout(Stdio::null()).spawn().expect("it starts");
    let (mut stderr, mut said) = (BufReader::new(moving.stderr.take().expect("a pipe")), String::new());
    while !said.contains("is paused") {
        assert_ne!(stderr.read_line(&mut said).expect("text"), 0, "{said}");
    }
    admin.is_refused(&command, "another `hearth database move` is running");
    admin.run("reading enter flat 300 --time 2025-11-15 --reason 'during the move'");
    let drop_day =
        "SET @drop = CONCAT('ALTER TABLE missed DROP PARTITION ', DATE_FORMAT(UTC_DATE() + INTERVAL 3 DAY, 'p%Y%m%d'))";
    builtin
        .sql(&format!("{drop_day}; EXECUTE IMMEDIATE @drop; DELETE FROM reading WHERE meter_id = 999 LIMIT 7"))
        .await;
    let (contents, readings) = (builtin.contents().await, builtin.readings().await);
    drop(pause);
    stderr.read_to_string(&mut said).expect("text");
    assert!(moving.wait().expect("it ends").success() && !said.contains("warning"), "{said}");

    assert_same(&target.contents().await, &contents);
    assert!(target.has_readings(&readings).await);
    assert!(builtin.try_sql("DO 1").await.is_err() && plant.node.data_dir.join("database/data/hearth").is_dir());
    assert_eq!(plant.node.config.metadata().expect("a file").permissions().mode() & 0o777, 0o600);
    admin.says("billing statements 1", &["Ada", "48.00"]);
    admin.run("billing correct 1");
    admin.run("tariff set later --from 2030-01-01 --currency EUR --heat-price 0.2");
    assert_eq!(target.sql("SELECT MAX(entry_id) FROM tariff_entry").await, ["'41'"]);
    admin.says(&command, &["already"]);
    admin.is_refused(&command.replace("/hearth ", "/other "), "has no built-in database");

    assert!(plant.node.stop().success());
    plant.node.start();
    plant.node.ready().await;
    let stored = target.readings().await.len();
    eventually("readings reach the server", async || (target.readings().await.len() > stored).then_some(())).await;
    assert!(builtin.try_sql("DO 1").await.is_err());
    let joined = Node::new(dir, "n2", "").join_and_take_settings(&plant.node);
    assert!(joined.status.success(), "{}", complaint(&joined));
    assert!(!(said + &plant.admin.read("n1/log")).contains("s3"), "the password is shown");

    // Somebody goes back to the old files, and moves them again.
    assert!(plant.node.stop().success());
    let text =
        plant.admin.read("n1/hearth.toml").replace("builtin = false", "builtin = true").replace("endpoints", "#");
    plant.admin.write("n1/hearth.toml", &text);
    plant.admin.is_refused(&command, "it has the data of cluster");
}
