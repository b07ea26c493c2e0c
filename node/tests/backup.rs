//! Backup files as an operator handles them. `whole_plant.rs` has those with a database server.

use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use crate::harness::{Node, cluster, complaint, eventually, hearth, import_lines};

const ALARMS: &str = "[alarms]\nopen_after = \"1s\"\n";

/// Standard output, or else the complaint.
fn typed(dir: &Path, node: &Node, line: &str) -> Result<String, String> {
    let output =
        hearth().current_dir(dir).args(line.split(' ')).args(["--at", &node.address()]).output().expect("it runs");
    output
        .status
        .success()
        .then(|| String::from_utf8_lossy(&output.stdout).into_owned())
        .ok_or_else(|| complaint(&output))
}

async fn until_alarm(dir: &Path, node: &Node, code: &str) {
    let is_open = || typed(dir, node, "alarm list -o json").is_ok_and(|alarms| alarms.contains(code));
    eventually(code, async || is_open().then_some(())).await;
}

/// Waits until `node` has written a backup after the moment `after`, and returns the time and the file of its newest.
async fn next_backup(node: &Node, after: u64) -> (u64, PathBuf) {
    let at = eventually("a backup", async || Some(node.status(false).await?.backup_at).filter(|at| *at > after)).await;
    let files = node.data_dir.join("backups").read_dir().expect("a folder").flatten().map(|file| file.path());
    (at, files.max().expect("a backup"))
}

#[tokio::test(flavor = "multi_thread")]
async fn an_encrypted_backup_is_private_and_restores_users_and_meters_and_each_mistake_is_named() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    let mut nodes = cluster(dir, 1, "").await;
    import_lines(&nodes[0], 2).await;
    for (name, text) in
        [("right", "a passphrase\n"), ("windows", "\u{feff}a passphrase\r\n"), ("wrong", "another"), ("empty", "\n")]
    {
        std::fs::write(dir.join(name), text).expect("written");
    }
    typed(dir, &nodes[0], "backup create b --passphrase-file right").expect("created");
    let bytes = std::fs::read(dir.join("b")).expect("a file");
    assert!(bytes.starts_with(b"age-encryption.org/v1") && !String::from_utf8_lossy(&bytes).contains("PRIVATE KEY"));
    assert_eq!(dir.join("b").metadata().expect("a file").permissions().mode() & 0o777, 0o600);
    std::fs::write(dir.join("cut"), &bytes[..bytes.len() - 1]).expect("written");
    let mut restored = Node::new(dir, "new", "");
    let restore = "backup restore b --passphrase-file windows --config new/hearth.toml --yes";
    for (line, words) in [
        ("backup create b", "b exists"),
        ("backup create nowhere/b", "nowhere/b cannot be written"),
        ("backup create c --passphrase-file empty", "the passphrase is empty"),
        ("backup verify b", "--key-file or --passphrase-file"),
        ("backup verify b --passphrase-file wrong", "does not open this backup"),
        ("backup verify cut --passphrase-file right", "damaged or incomplete"),
        ("backup verify right", "not a hearth backup"),
        (restore, "node 1 of this cluster is running"),
    ] {
        let said = typed(dir, &nodes[0], line).expect_err(line);
        assert!(said.contains(words), "{line}: {said}");
    }
    assert!(!restored.data_dir.exists());

    nodes[0].kill();
    assert!(typed(dir, &restored, restore).expect("restored").contains("2 lines, 2 meters, 1 user"));
    restored.start();
    assert_eq!(restored.ready().await.meters, 2);
    let audit = typed(dir, &restored, "audit").expect("the same login is valid");
    assert!(audit.contains("create a backup") && audit.contains("restore the backup of"), "{audit}");
    std::fs::write(dir.join("more.csv"), "name,endpoint\nmore,tcp://127.0.0.1:9\n").expect("written");
    typed(dir, &restored, "line import more.csv").expect("no database is waited for");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_writes_backups_by_itself_and_the_status_tells_their_age_or_their_failure() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    std::fs::write(dir.join("saved"), "a file where the folder belongs").expect("written");
    let nodes =
        cluster(dir, 1, &format!("[backup]\ndir = \"../../saved\"\nevery = \"1s\"\nkeep = 1000\n{ALARMS}")).await;
    let with_failure = async |is_failing: bool| {
        let status = nodes[0].status(false).await?;
        (status.problems.iter().any(|problem| problem.code == "backup-failed") == is_failing)
            .then_some(status.backup_at)
    };
    assert_eq!(eventually("the failure is a problem", || with_failure(true)).await, 0);
    until_alarm(dir, &nodes[0], "backup-missing").await;
    std::fs::remove_file(dir.join("saved")).expect("removed");
    eventually("a backup is written", || async { with_failure(false).await.filter(|at| *at > 0) }).await;
    assert!(typed(dir, &nodes[0], "status").expect("a status").contains("backup    the newest is "));
    assert!(typed(dir, &nodes[0], "backup verify saved --config n1/hearth.toml").expect("intact").contains("1 user"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_member_exits_when_it_finds_the_restored_cluster_at_an_old_address() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    let mut nodes = cluster(dir, 3, "").await;
    typed(dir, &nodes[0], "backup create b").expect("created");
    assert!(nodes[1].stop().success());
    nodes.iter_mut().for_each(Node::kill);
    std::fs::remove_dir_all(&nodes[0].data_dir).expect("it is there");
    let restore = format!("backup restore b --config {} --yes", nodes[0].config.display());
    typed(dir, &nodes[0], &restore).expect("restored");
    nodes[0].start();
    nodes[0].ready().await;
    nodes[1].start();
    assert_eq!(eventually("it stops", || std::future::ready(nodes[1].ended())).await.code(), Some(78));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_damaged_backup_is_an_alarm_and_is_replaced_and_so_are_backups_that_are_turned_off() {
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    let node = cluster(dir, 1, ALARMS).await.remove(0);
    let (at, damaged) = next_backup(&node, 0).await;
    let bytes = std::fs::read(&damaged).expect("a file");
    std::fs::write(&damaged, &bytes[..bytes.len() - 1]).expect("written");
    until_alarm(dir, &node, "backup-unreadable").await;
    let (_, sound) = next_backup(&node, at).await;

    // A restore from the folder falls back on the newest backup that it can read.
    let later = damaged.display().to_string().replace("-node1-20", "-node1-30");
    std::fs::rename(&damaged, later).expect("renamed");
    let verified = hearth().args(["backup", "verify"]).arg(node.data_dir.join("backups")).output().expect("it runs");
    let said = complaint(&verified);
    assert!(said.contains("warning: skipping") && said.contains(&format!("{} is intact", sound.display())), "{said}");

    typed(dir, &node, "config set backup.keep=0").expect("it is set");
    until_alarm(dir, &node, "backup-missing").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn backups_are_encrypted_during_an_upgrade_and_then_get_the_lasting_key_and_the_settings() {
    const HELD: &str = "max_feature_level = 8\n";
    const PROFILE: &str = "name = 'own'\ndialect = 'mbus'\nsource = 's'\ncolumn = []\n";
    let scratch = tempfile::tempdir().expect("a scratch directory");
    let dir = scratch.path();
    std::fs::write(dir.join("own.toml"), PROFILE).expect("written");
    let mut node = Node::new(dir, "n1", "[spool]\nreplay_window = '3days'\n");
    let settings = std::fs::read_to_string(&node.config).expect("a file");
    let settings = settings.replace("[node]\n", &format!("[node]\nprofiles = {dir:?}\n{HELD}"));
    std::fs::write(&node.config, &settings).expect("written");
    node.init();
    node.start();
    let (at, during) = next_backup(&node, 0).await;
    typed(dir, &node, "backup key save provisional").expect("saved");
    let opens = |key: &str| {
        let verify = hearth().args(["backup", "verify", "--key-file", key]).arg(&during).current_dir(dir).output();
        verify.expect("it runs").status.success()
    };
    assert!(opens("provisional") && !opens("own.toml"));
    let said = typed(dir, &node, "backup key confirm --key-file provisional").expect_err("too early");
    assert!(said.contains("when the upgrade is complete"), "{said}");

    node.kill();
    std::fs::write(&node.config, settings.replace(HELD, "")).expect("written");
    node.start();
    next_backup(&node, at).await;
    typed(dir, &node, "backup key save lasting").expect("saved");
    assert!(opens("lasting") && !opens("provisional"));
    typed(dir, &node, "backup verify n1/data/backups --key-file lasting --settings-to out").expect("intact");
    let unpacked = base::config::Config::load(&dir.join("out/hearth.toml")).expect("valid");
    assert_eq!(unpacked.spool.replay_window.as_secs(), 3 * 86_400);
    assert_eq!(unpacked.node.profiles, None);
}
