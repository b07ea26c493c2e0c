//! Backup files as an operator handles them. Restores beside a database are scenarios of `chaos`.

use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use crate::harness::{Node, cluster, complaint, eventually, hearth, import_lines};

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
        ("backup verify b", "--passphrase-file"),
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
    let nodes = cluster(dir, 1, "[backup]\ndir = \"../../saved\"\nevery = \"1s\"\nkeep = 1000\n").await;
    let with_failure = async |is_failing: bool| {
        let status = nodes[0].status(false).await?;
        (status.problems.iter().any(|problem| problem.code == "backup-failed") == is_failing)
            .then_some(status.backup_at)
    };
    assert_eq!(eventually("the failure is a problem", || with_failure(true)).await, 0);
    std::fs::remove_file(dir.join("saved")).expect("removed");
    eventually("a backup is written", || async { with_failure(false).await.filter(|at| *at > 0) }).await;
    assert!(typed(dir, &nodes[0], "status").expect("a status").contains("backup    the newest is "));
    let names = std::fs::read_dir(dir.join("saved")).expect("a folder").flatten().map(|file| file.file_name());
    let name = names.max().expect("a backup");
    assert!(
        typed(dir, &nodes[0], &format!("backup verify saved/{}", name.display())).expect("intact").contains("1 user")
    );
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
