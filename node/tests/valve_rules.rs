//! The rules for closing valves, and the order of valve commands, bind every node, whichever one was told.

use api_messages::admin::{Batch, ControlBatchRequest, GetBatchRequest, GetCommandRequest, SubmitCommandRequest};
use serde_json::Value;

use crate::billing::office::Clerk;
use crate::harness::{Node, cluster_of, complaint, eventually, import_lines, run, start_before_upgrade};

fn rules(node: &Node, options: &[&str]) -> Result<Value, String> {
    let output = run(&[&["--at", &node.address(), "-o", "json", "command", "rules"], options].concat());
    serde_json::from_slice(&output.stdout).map_err(|_| complaint(&output))
}

async fn until_second_person(node: &Node, is_on: bool) -> Value {
    let is_so = |rules: &Value| rules["second_person_to_close"] == is_on;
    eventually("the rule changes", || async { rules(node, &[]).ok().filter(is_so) }).await
}

/// The id of the command, and whether it waits for approval.
async fn close(node: &Node) -> Result<(u64, bool), String> {
    let request =
        SubmitCommandRequest { meter: "M0".to_owned(), action: "valve-close".to_owned(), ..Default::default() };
    let id = node.commands().submit(request).await.map_err(|status| status.message().to_owned())?.into_inner().id;
    let batch = node.commands().get_batch(GetBatchRequest { id }).await.expect("it is new").into_inner();
    Ok((id, batch.paused_at != 0))
}

#[tokio::test(flavor = "multi_thread")]
async fn what_one_node_or_an_administrator_demands_holds_on_the_other_nodes() {
    const SETTING: &str = "[commands]\nsecond_person_to_close = true\n";
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = [Node::new(dir.path(), "n1", ""), Node::new(dir.path(), "n2", SETTING)];
    start_before_upgrade(&mut nodes).await;
    import_lines(&nodes[0], 1).await;
    assert_eq!(until_second_person(&nodes[0], true).await["second_person_configured_on"][0], "n2");

    nodes[1].kill();
    let (id, waits) = close(&nodes[0]).await.expect("queued");
    assert!(waits, "the only node with the setting is dead");
    let command = nodes[0].commands().get(GetCommandRequest { id }).await.expect("it is new").into_inner();
    assert_eq!((command.state.as_str(), command.hold.as_str()), ("queued", "approval"));
    let same = nodes[0].commands().control_batch(ControlBatchRequest { id, order: "resume".to_owned() }).await;
    assert!(same.expect_err("the same person").message().contains("second person"));
    let refused = rules(&nodes[0], &["--second-person-to-close", "off"]).expect_err("n2 demands it");
    assert!(refused.contains("configuration of n2"), "{refused}");

    let settings = std::fs::read_to_string(&nodes[1].config).expect("its settings");
    std::fs::write(&nodes[1].config, settings.replace(SETTING, "")).expect("written");
    nodes[1].start();
    until_second_person(&nodes[0], false).await;
    let is_paused = |batch: &tonic::Response<Batch>| batch.get_ref().hold == "paused";
    eventually("whoever asked may resume it", || async {
        nodes[0].commands().get_batch(GetBatchRequest { id }).await.ok().filter(is_paused)
    })
    .await;
    assert!(!close(&nodes[0]).await.expect("queued").1);

    nodes[1].ready().await;
    rules(&nodes[0], &["--reason-to-close", "on"]).expect("an administrator may");
    assert!(close(&nodes[1]).await.expect_err("no reason").contains("needs a reason"));
    let audit = String::from_utf8(run(&["--at", &nodes[0].address(), "audit", "-o", "csv"]).stdout).expect("text");
    assert_eq!(audit.matches("valve-rules-set").count(), 3, "{audit}");

    // The upgrade makes settings of the rules, and from then on no file has a say.
    nodes[1].stop();
    nodes[1].edit_file("[node]", &format!("{SETTING}[node]"));
    nodes[1].start();
    nodes[0].finish_upgrade();
    nodes[0].problem("settings-conflict").await;
    let admin = Clerk::admin(dir.path(), &nodes[1]);
    let setting = |rule: &str| admin.run(&format!("config get commands.{rule}_to_close")).trim().to_owned();
    assert_eq!([setting("reason"), setting("second_person")], ["true", "true"]);
    admin.run("config set commands.reason_to_close=false");
    assert!(close(&nodes[1]).await.expect("it needs no reason").1);
    let lifted = rules(&nodes[1], &["--second-person-to-close", "off"]).expect("no file demands it");
    assert_eq!((&lifted["second_person_to_close"], setting("second_person").as_str()), (&false.into(), "false"));
    assert!(!close(&nodes[1]).await.expect("queued").1);
    assert!(nodes[0].problem("setting-in-file-ignored").await.contains("commands.second_person_to_close"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_close_that_awaits_approval_gives_way_to_an_open_across_a_failover_or_else_expires() {
    const SETTINGS: &str = "[commands]\nsecond_person_to_close = true\n";
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster_of(dir.path(), &[SETTINGS; 3].map(str::to_owned)).await;
    import_lines(&nodes[0], 1).await;
    eventually("the level rises", || async { nodes[0].status(false).await.filter(|status| status.feature_level >= 9) })
        .await;
    let (waiting, _) = close(&nodes[0]).await.expect("queued");

    nodes[0].kill();
    let open = SubmitCommandRequest {
        meter: "M0".to_owned(),
        action: "valve-open".to_owned(),
        key: "open".to_owned(),
        ..Default::default()
    };
    let open = eventually("a new leader", || async { nodes[1].commands().submit(open.clone()).await.ok() }).await;
    let open = open.into_inner();
    assert_eq!(open.replaced, 1);
    let get = async |node: &Node, id| {
        node.commands().get(GetCommandRequest { id }).await.ok().map(tonic::Response::into_inner)
    };
    let replaced = eventually("the other node answers", || get(&nodes[2], waiting)).await;
    assert_eq!((replaced.state.as_str(), replaced.detail), ("cancelled", format!("replaced by command {}", open.id)));

    let (forgotten, _) = close(&nodes[1]).await.expect("queued");
    let impatient = ["config", "set", "commands.deadline=1s", "commands.deadline_max=1s", "--at", &nodes[1].address()];
    let changed = run(&impatient);
    assert!(changed.status.success(), "{}", complaint(&changed));
    eventually("it expires", || async { get(&nodes[1], forgotten).await.filter(|it| it.state == "expired") }).await;
}
