//! The backups of a built-in database, and both restores of docs/operate/recovery.md.

use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::Stdio;

use super::plant::{Database, Plant, assert_same};
use crate::harness::{Node, complaint, eventually, hearth};

fn backups(dir: &Path) -> Vec<PathBuf> {
    let files = std::fs::read_dir(dir).into_iter().flatten().flatten();
    let mut files: Vec<_> =
        files.map(|file| file.path()).filter(|path| path.extension() == Some("backup".as_ref())).collect();
    files.sort();
    files
}

async fn until_problem(node: &Node, code: &str, is_there: bool) {
    let look = async || (node.status(false).await?.problems.iter().any(|it| it.code == code) == is_there).then_some(());
    eventually(code, look).await;
}

fn in_folder(folder: &Path, line: &str) -> std::process::Command {
    let mut command = hearth();
    command.current_dir(folder).args(line.split(' '));
    command
}

#[tokio::test(flavor = "multi_thread")]
async fn a_scheduled_backup_outlasts_failed_ones_and_restores_the_whole_plant_in_an_empty_folder() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let (dir, empty) = (scratch.path(), scratch.path().join("new"));
    std::fs::write(dir.join("passphrase"), "a passphrase\n").expect("written");
    // While a file is in the place of their folder, no time is spent on backups.
    let saved = dir.join("saved");
    std::fs::write(&saved, "").expect("written");
    let passphrase = dir.join("passphrase");
    let settings = format!("[backup]\nevery = '3s'\nkeep = 1\ndir = {saved:?}\npassphrase_file = {passphrase:?}\n");
    let mut plant = Plant::start(dir, &settings).await;
    let database = plant.database();
    let (contents, readings) = (database.contents().await, database.readings().await);
    std::fs::remove_file(&saved).expect("removed");
    eventually("a backup", async || (plant.node.status(false).await?.backup_at > 0).then_some(())).await;

    until_problem(&plant.node, "backup-failed", false).await;
    database.sql("RENAME TABLE zz_checkpoint TO lost").await;
    until_problem(&plant.node, "backup-failed", true).await;
    until_problem(&plant.node, "backups-on-own-disk", true).await;
    plant.node.kill();
    let [backup] = backups(&saved).try_into().expect("the last good one");
    assert!(std::fs::read(&backup).expect("a file").starts_with(b"age-encryption.org/v1"));

    std::fs::create_dir(&empty).expect("a folder");
    let restore = format!("backup restore {} --passphrase-file ../passphrase", backup.display());
    let shown = in_folder(&empty, &format!("{restore} --dry-run")).output().expect("it runs");
    assert!(String::from_utf8_lossy(&shown.stdout).contains("rows in"), "{}", complaint(&shown));
    assert_eq!(empty.read_dir().expect("a folder").count(), 0);
    let restored = in_folder(&empty, &format!("{restore} --yes")).output().expect("it runs");
    assert!(restored.status.success(), "{}", complaint(&restored));

    let up = in_folder(&empty, "up --stop-with-stdin").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
    let (mut up, mut link) = (up.expect("it starts"), String::new());
    BufReader::new(up.stdout.take().expect("a pipe")).read_line(&mut link).expect("text");
    assert!(link.contains(&plant.node.address()), "{link}");
    let database = Database::builtin(&empty.join("hearth-data"));
    database.until("SELECT COUNT(*) > 0 FROM reading WHERE node_id > 1").await;
    assert_same(&database.contents().await, &contents);
    assert!(database.has_readings(&readings).await);
    plant.admin.says("billing statements 1", &["Ada", "48.00"]);
    until_problem(&plant.node, "database-rolled-back", false).await;
    until_problem(&plant.node, "cluster-restored", true).await;
    assert!(up.wait().expect("it ends").success());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_broken_database_is_restored_alone_and_the_spool_brings_back_the_later_readings() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    let mut plant = Plant::start(dir, "").await;
    let database = plant.database();
    let (contents, earlier) = (database.contents().await, database.readings().await.len());
    plant.admin.says("backup create taken", &["rows in"]);
    let bytes = std::fs::read(dir.join("taken")).expect("a file");
    let middle = bytes.len() / 2;
    let changed: Vec<u8> = bytes.iter().enumerate().map(|(at, byte)| byte ^ u8::from(at == middle)).collect();
    for damaged in [&changed, &bytes[..middle], &bytes[..bytes.len() - 1]] {
        std::fs::write(dir.join("damaged"), damaged).expect("written");
        plant.admin.is_refused("backup verify damaged", "damaged or incomplete");
    }
    let restore = "backup restore taken --config n1/hearth.toml --database-only --yes";
    plant.admin.is_refused(restore, "stop it first");
    // Its audit row is stored with a checkpoint that the backup lacks.
    plant.admin.run("user set ada --role viewer");
    plant.node.flush().await;
    let later = async || Some(database.readings().await).filter(|readings| readings.len() > earlier + 2);
    let readings = eventually("readings after the backup", later).await;

    assert!(plant.node.stop().success());
    std::fs::write(plant.node.data_dir.join("database/data/ibdata1"), "broken").expect("written");
    plant.admin.is_refused(&restore.replace(" --database-only", ""), "--database-only");
    plant.admin.says(restore, &["database-before-restore"]);
    plant.node.start();
    until_problem(&plant.node, "database-rolled-back", true).await;
    assert_same(&database.contents().await, &contents);
    assert!(database.has_readings(&readings).await);
}
