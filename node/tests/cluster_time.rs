//! A node's own wall clock dates no command, even just after its start.

use std::path::Path;

use api_messages::admin::SubmitCommandRequest;
use base::clock::wall_now;
use tonic::Code;

use crate::harness::{Node, cluster, eventually, hearth, import_lines};
use crate::skip;

#[tokio::test(flavor = "multi_thread")]
async fn a_node_whose_clock_is_ahead_takes_no_command_until_it_knows_the_time_of_the_cluster() {
    const DEADLINE_MS: u64 = 600_000;
    const TOLERANCE_MS: u64 = 60_000;
    let library = format!("/usr/lib/{}-linux-gnu/faketime/libfaketimeMT.so.1", std::env::consts::ARCH);
    let Some(()) = skip::require("faketime", Path::new(&library).exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    import_lines(&nodes[0], 1).await;
    nodes.iter_mut().for_each(Node::kill);

    // Two nodes are a quorum, but their clocks agree on no time.
    let mut ahead = hearth();
    ahead.envs([("LD_PRELOAD", library.as_str()), ("FAKETIME", "+1h"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]);
    ahead.args(["serve", "--config"]).arg(&nodes[0].config);
    nodes[0].spawn(&mut ahead);
    nodes[1].start();
    let has_leader = || async { nodes[0].status(false).await.filter(|status| status.leader != 0) };
    eventually("a leader is elected", has_leader).await;
    let request = SubmitCommandRequest {
        meter: "M0".to_owned(),
        action: "valve-close".to_owned(),
        deadline_ms: DEADLINE_MS,
        key: "once".to_owned(),
        ..Default::default()
    };
    let refused = nodes[0].commands().submit(request.clone()).await.expect_err("the time is unknown");
    assert_eq!(refused.code(), Code::Unavailable);
    assert!(refused.message().contains("does not know the cluster's time"), "{refused}");

    nodes[2].start();
    let submit = || async { nodes[0].commands().submit(request.clone()).await.ok() };
    let command = eventually("the command is queued", submit).await.into_inner();
    assert!(command.deadline <= wall_now().0 + DEADLINE_MS + TOLERANCE_MS, "{command:?}");
}
