//! The feature level of real nodes. `make test-upgrade` does the same with the last release.

use crate::harness::{Node, complaint, eventually, run};

#[tokio::test(flavor = "multi_thread")]
async fn one_node_holds_the_level_and_the_old_formats_until_it_lets_go() {
    const HOLD: &str = "[node]\nmax_feature_level = 8";
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (mut first, mut second) = (Node::new(dir.path(), "n1", ""), Node::new(dir.path(), "n2", ""));
    let free = std::fs::read_to_string(&first.config).expect("its settings");
    std::fs::write(&first.config, free.replace("[node]", &HOLD.replace('8', "7"))).expect("written");
    let checked = run(&["config", "check", &first.config.display().to_string()]);
    assert!(complaint(&checked).contains("node.max_feature_level = 7: has to be at least 8"), "{checked:?}");
    std::fs::write(&first.config, free.replace("[node]", HOLD)).expect("written");
    first.init();
    first.start();
    first.ready().await;
    let joined = second.join(&first);
    assert!(joined.status.success(), "{}", complaint(&joined));
    second.start();
    let held = eventually("both nodes have reported", || async {
        first.status(false).await.filter(|status| status.nodes.iter().all(|node| node.report.is_some()))
    });
    assert!(held.await.problems.iter().any(|problem| problem.code == "feature-level-held"));
    first.stop();
    let stored = raft_store::offline::read(&first.data_dir.join("raft")).expect("its state");
    assert_eq!(stored.state.level.0, 8);

    std::fs::write(&first.config, free).expect("written");
    first.start();
    eventually("the level rises", || async { second.status(false).await.filter(|status| status.feature_level == 9) })
        .await;
}

#[test]
fn the_version_names_the_commit_and_a_debug_build() {
    let version = String::from_utf8(run(&["--version"]).stdout).expect("text");
    let commit = version.trim().strip_prefix(concat!("hearth ", env!("CARGO_PKG_VERSION"), " ("));
    assert!(commit.is_some_and(|commit| commit.len() > 7 && commit.ends_with(')')), "{version}");
    assert_eq!(version.contains("debug build"), cfg!(debug_assertions), "{version}");
}
