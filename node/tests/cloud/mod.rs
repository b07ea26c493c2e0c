//! Nodes on machines of a cloud, from the command line to the node that holds lines, and back.
//!
//! `make openstack-faults` does the same on a real OpenStack.

mod deletion;
mod templates;
pub mod test_cloud;

use serde_json::Value;

use crate::harness::{Node, cluster, complaint, eventually, import_lines, run};
use test_cloud::TestCloud;

pub fn settings(cloud: &TestCloud) -> String {
    let file = cloud.file.display();
    format!(
        "[cloud]\nclouds_file = \"{file}\"\nimage = \"lab\"\nflavor = \"lab\"\nnetwork = \"lab\"\nevery = \"200ms\"\n\
         retry_after = \"200ms\"\n"
    )
}

fn succeeds(args: &[&str]) {
    let output = run(args);
    assert!(output.status.success(), "{}", complaint(&output));
}

fn fleet(node: &Node) -> Value {
    let output = run(&["fleet", "show", "--at", &node.address(), "-o", "json"]);
    assert!(output.status.success(), "{}", complaint(&output));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_is_launched_holds_lines_and_is_retired_without_a_trace() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let cloud = TestCloud::start(dir.path()).await;
    let nodes = cluster(dir.path(), 1, &settings(&cloud)).await;
    let at = nodes[0].address();
    let check = run(&["cloud", "check", "--at", &at]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));

    cloud.set_servers_max(0);
    let launched = run(&["node", "launch", "--no-wait", "--at", &at]);
    assert!(launched.status.success(), "{}", complaint(&launched));
    let has_fault = |code: &'static str| fleet(&nodes[0])["machines"][0]["fault"] == code;
    eventually("the quota is named", || async { has_fault("cloud-quota").then_some(()) }).await;
    cloud.set_servers_max(1);
    let status = eventually("the node joins", || async {
        let status = nodes[0].status(false).await?;
        (status.nodes.len() == 2 && has_fault("")).then_some(status)
    })
    .await;
    let name = &status.nodes[1].name;
    assert_eq!((name.as_str(), cloud.counts()), ("test-1", [1, 1, 1]));
    // Without meters: there is no database that would empty a spool.
    let lines = dir.path().join("lines.csv");
    let rows: Vec<_> = (1..=4).map(|n| format!("L{n},tcp://127.0.0.1:{n}\n")).collect();
    std::fs::write(&lines, format!("name,endpoint\n{}", rows.concat())).expect("written");
    succeeds(&["line", "import", &lines.display().to_string(), "--at", &at]);
    eventually("it holds lines", || async {
        nodes[0].status(false).await?.nodes.iter().any(|node| node.name == *name && node.lines_held > 0).then_some(())
    })
    .await;

    let retired = run(&["node", "retire", name, "--yes", "--at", &at]);
    assert!(retired.status.success(), "{}", complaint(&retired));
    assert_eq!(cloud.counts(), [0, 0, 0]);
    assert_eq!(nodes[0].ready().await.nodes.len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn what_keeps_the_cloud_from_being_used_is_named_and_a_corrected_file_needs_no_restart() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let cloud = TestCloud::start(dir.path()).await;
    let good = std::fs::read_to_string(&cloud.file).expect("a file");
    std::fs::write(&cloud.file, good.replace("s3cret", "old")).expect("written");
    let nodes = cluster(dir.path(), 1, &settings(&cloud).replace("flavor = \"lab\"", "flavor = \"huge\"")).await;
    let check = || {
        let output = run(&["cloud", "check", "--at", &nodes[0].address()]);
        (output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let (is_well, text) = check();
    assert!(!is_well && text.contains("identity service refuses"), "{text}");
    let is_away = async || {
        let problems = nodes[0].status(false).await?.problems;
        Some(problems.iter().any(|problem| problem.code == "cloud-away"))
    };
    eventually("the status says it", async || is_away().await.filter(|is_away| *is_away)).await;
    std::fs::write(&cloud.file, good).expect("written");
    succeeds(&["config", "set", &format!("cloud.clouds_file={}", cloud.file.display()), "--at", &nodes[0].address()]);
    let (is_well, text) = check();
    assert!(!is_well && text.contains("correct cloud.flavor") && text.contains("10 more may be started"), "{text}");
    eventually("the leader has found it, too", async || is_away().await.filter(|is_away| !is_away)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_machine_whose_spool_is_not_empty_stays_until_a_person_gives_it_up() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let cloud = TestCloud::start(dir.path()).await;
    let nodes = cluster(dir.path(), 1, &settings(&cloud)).await;
    let at = nodes[0].address();
    succeeds(&["node", "launch", "--at", &at]);
    import_lines(&nodes[0], 4).await;
    succeeds(&["meter", "set", "--for", "line=*", "interval_s=2", "--yes", "--at", &at]);
    eventually("its spool has records, which no database takes", || async {
        let report = nodes[0].status(false).await?.nodes.get(1)?.report.clone()?;
        (report.spool_records > 0).then_some(())
    })
    .await;

    succeeds(&["node", "retire", "test-1", "--yes", "--no-wait", "--at", &at]);
    let fault = || fleet(&nodes[0])["machines"][0]["fault"].clone();
    eventually("the reason is named", || async { (fault() == "cloud-readings-left").then_some(()) }).await;
    assert_eq!(cloud.counts(), [1, 1, 1]);

    let question = complaint(&run(&["node", "remove", "test-1", "--at", &at]));
    assert!(question.contains("not yet in the database"), "{question}");
    succeeds(&["node", "remove", "test-1", "--yes", "--accept-loss", "--at", &at]);
    eventually("the machine goes", || async { (cloud.counts() == [0, 0, 0]).then_some(()) }).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flavor_without_a_disk_is_named_and_its_servers_boot_from_a_volume() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let cloud = TestCloud::start(dir.path()).await;
    cloud.set(|faults| faults.is_diskless = true);
    // The secret is in a file that a new node does not have.
    let whole = std::fs::read_to_string(&cloud.file).expect("a file");
    std::fs::write(&cloud.file, whole.replace(", application_credential_secret: s3cret", "")).expect("written");
    let secure = "clouds: {test: {auth: {application_credential_secret: s3cret}}}";
    std::fs::write(cloud.file.with_file_name("secure.yaml"), secure).expect("written");
    let node = cluster(dir.path(), 1, &settings(&cloud)).await.remove(0);
    let check = |at: &str| {
        let output = run(&["cloud", "check", "--at", at]);
        (output.status.success(), String::from_utf8_lossy(&output.stdout).into_owned())
    };
    let (is_well, text) = check(&node.address());
    assert!(!is_well && text.contains("set cloud.volume_gib"), "{text}");

    succeeds(&["config", "set", "cloud.volume_gib=20", "--at", &node.address()]);
    succeeds(&["node", "launch", "--at", &node.address()]);
    let request = cloud.last_request();
    let volume = &request["block_device_mapping_v2"][0];
    assert_eq!((&volume["volume_size"], &volume["delete_on_termination"]), (&20.into(), &true.into()));
    assert!(request.get("imageRef").is_none(), "{request}");
    let launched = node.ready().await.nodes.remove(1).address;
    let answers = async || Some(check(&launched)).filter(|(is_well, _)| *is_well);
    let (_, text) = eventually("the new node reaches the cloud", answers).await;
    assert!(text.contains("3 more may be started"), "{text}");
}
