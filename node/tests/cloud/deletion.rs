//! Servers, ports and nodes are deleted only on positive proof, whatever the cloud answers and however old the state is.

use std::path::Path;
use std::process::Command;

use serde_json::json;
use tempfile::TempDir;

use super::test_cloud::TestCloud;
use super::{fleet, settings, succeeds};
use crate::harness::{Node, cluster, eventually, run};

/// Whatever hearth would delete, it deletes at once.
const IMPATIENT: &str = "orphan_grace = \"1ms\"\nreplace_after = \"3s\"\n";

async fn start() -> (TempDir, TestCloud, Node) {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let cloud = TestCloud::start(dir.path()).await;
    let node = cluster(dir.path(), 1, &(settings(&cloud) + IMPATIENT)).await.remove(0);
    (dir, cloud, node)
}

/// The id of the new machine's server, once its node is alive.
async fn launch(node: &Node) -> String {
    succeeds(&["node", "launch", "--at", &node.address()]);
    let is_heard = async || node.status(false).await?.nodes.last()?.report.clone();
    eventually("its node answers", is_heard).await;
    let machines = fleet(node)["machines"].clone();
    machines.as_array().and_then(|all| all.last()?["server"].as_str()).expect("a server").to_owned()
}

async fn until_problem(node: &Node, code: &str, part: &str) {
    let named = async || {
        let problems = node.status(false).await?.problems;
        problems.into_iter().find(|problem| problem.code == code && problem.what.contains(part))
    };
    eventually(&format!("the status has {code} with {part}"), named).await;
}

/// Replaces the folder `to` while the node is stopped.
async fn copy_folder(node: &mut Node, from: &Path, to: &Path) {
    node.stop();
    let _ = std::fs::remove_dir_all(to);
    assert!(Command::new("cp").arg("-a").args([from, to]).status().expect("cp runs").success());
    node.start();
    node.ready().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn servers_and_ports_of_others_stay_where_the_cloud_ignores_the_microversion_or_the_filters() {
    let (_dir, cloud, node) = start().await;
    cloud.set(|faults| faults.is_legacy = true);
    cloud.add_foreign();
    cloud.looks().await;
    assert_eq!(cloud.counts(), [1, 1, 0]);
    until_problem(&node, "cloud-away", "microversion").await;
    let check = run(&["cloud", "check", "--at", &node.address()]);
    assert!(!check.status.success() && String::from_utf8_lossy(&check.stdout).contains("microversion"), "{check:?}");

    cloud.set(|faults| (faults.is_legacy, faults.ignores_filters) = (false, true));
    cloud.looks().await;
    assert_eq!(cloud.counts(), [1, 1, 0]);
    assert_eq!(fleet(&node)["status"]["unknown_servers"], json!([]));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_renamed_or_untagged_server_stays_with_its_machine() {
    let (_dir, cloud, node) = start().await;
    let server = launch(&node).await;
    cloud.edit(&server, "name", json!("billing"));
    cloud.looks().await;
    assert_eq!(cloud.server_ids(), [server.as_str()]);

    let tags = cloud.edit(&server, "tags", json!([]));
    succeeds(&["node", "retire", "test-1", "--yes", "--no-wait", "--at", &node.address()]);
    until_problem(&node, "machine-stuck", "cloud-server-untagged").await;
    assert_eq!(cloud.counts(), [1, 1, 1]);
    cloud.edit(&server, "tags", tags);
    eventually("the machine goes", async || (cloud.counts() == [0, 0, 0]).then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_cell_is_down_is_kept_and_one_whose_server_is_deleted_is_replaced() {
    let (_dir, cloud, node) = start().await;
    let server = launch(&node).await;
    cloud.freeze(&server);
    until_problem(&node, "machine-stuck", "cloud-node-dead").await;
    cloud.set(|faults| faults.is_cell_down = true);
    cloud.looks().await;
    assert_eq!((cloud.server_ids(), &fleet(&node)["machines"][0]["node"]), (vec![server.clone()], &json!(2)));
    until_problem(&node, "machine-stuck", "cloud-server-missing").await;

    cloud.delete(&server);
    cloud.set(|faults| faults.is_cell_down = false);
    eventually("a new node joins", async || (fleet(&node)["machines"][0]["node"] == 3).then_some(())).await;
    assert_eq!(cloud.counts(), [1, 1, 1]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_restored_cluster_keeps_and_names_the_servers_that_it_does_not_know() {
    let (dir, cloud, mut node) = start().await;
    let (data, at) = (node.data_dir.clone(), node.address());
    let [before_launch, before_join] = ["before-launch", "before-join"].map(|name| dir.path().join(name));
    copy_folder(&mut node, &data, &before_launch).await;
    cloud.set_servers_max(0);
    succeeds(&["node", "launch", "--no-wait", "--at", &at]);
    copy_folder(&mut node, &data, &before_join).await;
    cloud.set_servers_max(10);
    eventually("it runs", async || (fleet(&node)["machines"][0]["phase"] == "running").then_some(())).await;
    let server = cloud.server_ids().remove(0);
    cloud.freeze(&server);
    cloud.edit(&server, "created", json!("2020-01-01T00:00:00Z"));

    copy_folder(&mut node, &before_join, &data).await;
    cloud.looks().await;
    assert_eq!(cloud.server_ids(), [server.as_str()]);
    until_problem(&node, "machine-stuck", "cloud-server-kept").await;
    succeeds(&["node", "retire", "test-1", "--yes", "--at", &at]);
    until_problem(&node, "server-unknown", &server).await;

    copy_folder(&mut node, &before_launch, &data).await;
    let second = launch(&node).await;
    assert_eq!(fleet(&node)["machines"][0]["name"], "test-2");
    until_problem(&node, "server-unknown", &server).await;
    assert_eq!(cloud.server_ids(), [server.clone(), second]);
    cloud.delete(&server);
    eventually("its port is deleted", async || (cloud.counts() == [1, 1, 1]).then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_servers_leave_no_join_tokens_behind() {
    let (_dir, cloud, node) = start().await;
    cloud.set_servers_max(0);
    succeeds(&["node", "launch", "--no-wait", "--at", &node.address()]);
    eventually("three servers are refused", async || (cloud.refused() >= 3).then_some(())).await;
    let tokens = || {
        let list = run(&["token", "list", "--at", &node.address(), "-o", "json"]);
        String::from_utf8_lossy(&list.stdout).matches("machine test-1").count()
    };
    assert!(tokens() <= 1, "only that of a request under way");
    cloud.set_servers_max(1);
    eventually("a server is made", async || cloud.server_ids().pop()).await;
    assert_eq!(tokens(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn no_node_joins_while_its_server_is_tagged_as_unjoined_so_an_older_copy_of_the_cluster_keeps_it() {
    let (dir, cloud, mut node) = start().await;
    let (data, before_join) = (node.data_dir.clone(), dir.path().join("before-join"));
    let nodes = async |node: &Node| node.ready().await.nodes.len();
    eventually("the level rises", async || node.status(false).await.filter(|status| status.feature_level > 2)).await;
    cloud.set(|faults| faults.keeps_tags = true);
    succeeds(&["node", "launch", "--no-wait", "--at", &node.address()]);
    eventually("it asks again and again", async || (cloud.refused() >= 3).then_some(())).await;
    assert_eq!(nodes(&node).await, 1);
    copy_folder(&mut node, &data, &before_join).await;

    cloud.set(|faults| faults.keeps_tags = false);
    eventually("it joins", async || (nodes(&node).await == 2).then_some(())).await;
    let server = cloud.server_ids().remove(0);
    cloud.freeze(&server);
    cloud.edit(&server, "created", json!("2020-01-01T00:00:00Z"));
    copy_folder(&mut node, &before_join, &data).await;
    until_problem(&node, "machine-stuck", "cloud-server-kept").await;
    assert_eq!(cloud.server_ids(), [server]);
}
