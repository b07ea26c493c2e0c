//! Real nodes as a cluster: who leads, who holds what, and what survives.

use std::collections::BTreeSet;
use std::os::unix::net::UnixDatagram;
use std::process::Stdio;

use crate::harness::{Node, PATIENCE, cluster, complaint, eventually, hearth, import_lines, run, voting};
use api_messages::admin::{Command, NodeHealth, NodeRole, StatusReply, SubmitCommandRequest};

fn leader(status: &StatusReply, nodes: &[Node]) -> usize {
    let name = &status.nodes.iter().find(|node| node.role == NodeRole::Leader as i32).expect("one leads").name;
    nodes.iter().position(|node| node.name == *name).expect("it is one of ours")
}

async fn submit(node: &Node, key: &str) -> Option<Command> {
    let request = SubmitCommandRequest {
        meter: "M0".to_owned(),
        action: "read-now".to_owned(),
        deadline_ms: 600_000,
        key: key.to_owned(),
        ..Default::default()
    };
    Some(node.commands().submit(request).await.ok()?.into_inner())
}

#[tokio::test]
async fn killing_the_leader_loses_nothing_and_the_same_key_acts_once() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    import_lines(&nodes[0], 6).await;
    let before = submit(&nodes[1], "key-1").await.expect("queued");
    let status = nodes[1].ready().await;
    let dead = leader(&status, &nodes);
    nodes[dead].kill();
    let alive = (dead + 1) % 3;
    let again = eventually("the command is known to the new leader", || submit(&nodes[alive], "key-1")).await;
    assert_eq!(again.id, before.id);
    let next = eventually("a new command is queued", || submit(&nodes[alive], "key-2")).await;
    assert!(next.id > before.id);
    nodes[dead].start();
    let held = || async {
        let status = nodes[alive].status(false).await?;
        (status.lines.as_ref()?.held == 6 && status.nodes.iter().all(|node| node.lines_held > 0)).then_some(status)
    };
    let status = eventually("every line is held, and the node that came back has its share", held).await;
    assert_eq!(status.meters, 6);
}

#[tokio::test]
async fn a_new_node_takes_over_the_settings_of_its_cluster_with_the_files_that_they_name() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let password = dir.path().join("password");
    std::fs::write(&password, "s3cret").expect("a file");
    let mysql = "[mysql]\nendpoints = [\"mysql://hearth@127.0.0.1:1/hearth\"]";
    let mut first = Node::new(
        dir.path(),
        "first",
        &format!("{mysql}\npassword_file = {password:?}\n[polling]\nsource = '127.0.0.1'"),
    );
    first.init();
    first.start();
    first.ready().await;

    let mut second = Node::new(dir.path(), "second", "");
    std::fs::write(&second.config, format!("[node]\nname = \"second\"\nlisten = \"{}\"\n", second.address()))
        .expect("a file");
    let copy = second.config.with_file_name("mysql-password");
    std::fs::write(&copy, "an older one").expect("a file");
    let output = second.join_and_take_settings(&first);
    assert!(output.status.success(), "{}", complaint(&output));
    assert!(second.config.with_file_name("hearth-data/identity.toml").exists());
    let mode = |file: &std::path::Path| std::os::unix::fs::MetadataExt::mode(&file.metadata().expect("a file")) & 0o777;
    assert_eq!([mode(&second.config), mode(&copy)], [0o600; 2]);
    let settings = std::fs::read_to_string(&second.config).expect("a file");
    assert!(settings.contains("hearth@127.0.0.1:1") && settings.contains("name = \"second\""), "{settings}");
    assert!(!settings.contains("source"), "{settings}");
    assert_eq!(std::fs::read_to_string(copy).expect("a file"), "s3cret");
    second.start();
    eventually("the new node is alive", || async {
        let status = first.status(false).await?;
        status.nodes.iter().find(|node| node.name == "second" && node.health == NodeHealth::Alive as i32).map(drop)
    })
    .await;
}

#[tokio::test]
async fn replicas_that_applied_the_same_index_have_the_same_digest() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 3, "").await;
    import_lines(&nodes[0], 9).await;
    let agreed = || async {
        let mut seen = BTreeSet::new();
        for node in &nodes {
            let status = node.status(true).await?;
            seen.insert((status.applied_index, status.state_digest));
        }
        // Nodes that are asked while the log grows have not applied the same index.
        let indexes: BTreeSet<_> = seen.iter().map(|(index, _)| *index).collect();
        (indexes.len() == 1).then_some(seen)
    };
    let seen = eventually("all have applied the same index", agreed).await;
    assert_eq!(seen.len(), 1, "{seen:?}");
    assert!(seen.iter().all(|(_, digest)| digest.len() >= 16));
}

// `stop` blocks this thread. Another one has to close the test's own connections, or the node waits for them.
#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_stopping_leader_hands_over_and_its_lines_move_without_waiting_for_its_lease() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    import_lines(&nodes[0], 6).await;
    let settled = || async { nodes[1].status(false).await.filter(|s| s.lines.as_ref().is_some_and(|l| l.held == 6)) };
    let status = eventually("every line is held", settled).await;
    let stopping = leader(&status, &nodes);
    assert!(nodes[stopping].stop().success());
    let log = std::fs::read_to_string(nodes[stopping].log()).expect("its log");
    assert!(!log.contains("ERROR"), "a stop on request is no error: {log}");
    let alive = (stopping + 1) % 3;
    let moved = || async {
        let status = nodes[alive].status(false).await?;
        let gone = status.nodes.iter().find(|node| node.name == nodes[stopping].name)?;
        (gone.lines_held == 0 && status.lines.as_ref()?.held == 6).then_some(())
    };
    eventually("the others hold every line", moved).await;
    let listed = run(&["line", "list", "-o", "json", "--at", &nodes[alive].address()]);
    let lines: serde_json::Value = serde_json::from_slice(&listed.stdout).expect("JSON");
    let causes = Vec::from_iter(lines["lines"].as_array().expect("a list").iter().map(|line| line["why"].to_string()));
    assert!(causes.len() == 6 && !causes.concat().contains("is dead"), "a lease was waited for: {causes:?}");

    let status = nodes[alive].ready().await;
    let leader = leader(&status, &nodes);
    let follower = (0..3).find(|node| ![stopping, leader].contains(node)).expect("one of three");
    assert!(nodes[follower].stop().success());
    let log = std::fs::read_to_string(nodes[follower].log()).expect("its log");
    assert!(!log.contains("did not stop in time"), "the leader's calls kept it: {log}");
}

#[tokio::test]
async fn a_node_that_moved_to_another_port_is_found_there() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    let status = nodes[0].ready().await;
    let mover = (leader(&status, &nodes) + 1) % 3;
    assert!(nodes[mover].stop().success());
    nodes[mover].change_port();
    nodes[mover].start();
    let address = nodes[mover].address();
    let found = || async { nodes[mover].status(false).await.filter(|s| s.nodes.iter().any(|n| n.address == address)) };
    eventually("it takes part at its new address", found).await;
    eventually("all three vote", || voting(&nodes[mover], 3)).await;
}

#[tokio::test]
async fn a_node_that_was_removed_says_so_when_it_is_started_and_how_to_come_back() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    let status = nodes[0].ready().await;
    let gone = (leader(&status, &nodes) + 1) % 3;
    let alive = (gone + 1) % 3;
    nodes[gone].kill();
    let (name, at) = (nodes[gone].name.clone(), nodes[alive].address());
    let removed = || async { run(&["node", "remove", &name, "--yes", "--at", &at]).status.success().then_some(()) };
    eventually("the dead node is removed", removed).await;
    nodes[gone].start();
    let ended = eventually("the removed node stops", || std::future::ready(nodes[gone].ended())).await;
    assert_eq!(ended.code(), Some(78), "by this systemd knows not to start it again");
    let log = std::fs::read_to_string(nodes[gone].log()).expect("its log");
    assert!(log.contains("was removed from the cluster") && log.contains("hearth join"), "{log}");
}

#[tokio::test]
async fn a_voter_that_has_lost_entries_starts_only_on_a_persons_word() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    let leading = leader(&nodes[0].ready().await, &nodes);
    let (back, older) = ((leading + 1) % 3, dir.path().join("older"));
    nodes[back].kill();
    assert!(
        std::process::Command::new("cp")
            .arg("-a")
            .arg(&nodes[back].data_dir)
            .arg(&older)
            .status()
            .expect("cp")
            .success()
    );
    nodes[back].start();
    nodes[back].ready().await;
    // Without the third node, the import is committed only once the leader has the acknowledgement of `back`.
    let third = (leading + 2) % 3;
    nodes[third].kill();
    import_lines(&nodes[leading], 3).await;
    nodes[third].start();
    let has_lines = async |node: &Node| (node.status(true).await?.lines?.held == 3).then_some(());
    eventually("the third node is back", || has_lines(&nodes[third])).await;
    nodes[back].kill();
    std::fs::remove_dir_all(&nodes[back].data_dir)
        .and_then(|()| std::fs::rename(&older, &nodes[back].data_dir))
        .expect("it goes back");
    nodes[back].start();
    assert_eq!(eventually("it stops", || std::future::ready(nodes[back].ended())).await.code(), Some(78));
    assert!(std::fs::read_to_string(nodes[back].log()).expect("its log").contains("entries that it has acknowledged"));
    nodes[back].start_with(&["--accept-lost-entries"]);
    eventually("it is caught up", || has_lines(&nodes[back])).await;
}

#[tokio::test]
async fn a_leader_that_is_asked_to_hand_over_to_itself_goes_on_leading() {
    use api_messages::admin::{TransferLeaderRequest, cluster_client::ClusterClient};
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let reply = ClusterClient::new(nodes[0].channel()).transfer_leader(TransferLeaderRequest { to: 1 }).await;
    assert_eq!(reply.expect("it answers").into_inner().leader, 1);
    import_lines(&nodes[0], 1).await;
}

#[tokio::test]
async fn systemd_and_load_balancers_are_told_whether_a_node_works() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = Node::new(dir.path(), "n1", "");
    node.init();
    let path = dir.path().join("notify");
    let socket = UnixDatagram::bind(&path).expect("a socket");
    socket.set_read_timeout(Some(PATIENCE)).expect("it can wait");
    let told = || {
        let mut bytes = [0; 100];
        let length = socket.recv(&mut bytes).expect("the node tells something");
        String::from_utf8_lossy(&bytes[..length]).trim().to_owned()
    };
    let mut serve = hearth();
    serve.args(["serve", "--stop-with-stdin", "--config"]).arg(&node.config);
    serve.env("NOTIFY_SOCKET", &path).env("WATCHDOG_USEC", "600000");
    let mut child = serve.stdin(Stdio::piped()).stderr(Stdio::null()).spawn().expect("hearth starts");
    assert_eq!([told(), told(), told()], ["READY=1", "WATCHDOG=1", "WATCHDOG=1"]);
    let is_ready = || async { node.request("GET", "/readyz", "", "").await.contains("node 1 leads").then_some(()) };
    eventually("it knows that it leads", is_ready).await;
    drop(child.stdin.take());
    assert!((0..100).any(|_| told() == "STOPPING=1"), "it only tells that it lives");
    assert!(child.wait().expect("it ends").success());
}

#[tokio::test]
async fn a_name_or_directory_that_is_taken_is_refused_by_name() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let twin = Node::new(&dir.path().join("other"), "n1", "");
    let output = twin.join(&nodes[0]);
    assert_eq!(output.status.code(), Some(1));
    assert!(complaint(&output).contains("name n1 belongs to node 1"), "{}", complaint(&output));
    let output = run(&["init", "--config", nodes[0].config.to_str().expect("text")]);
    assert_eq!(output.status.code(), Some(1));
    assert!(complaint(&output).contains("says this is node 1"), "{}", complaint(&output));
}
