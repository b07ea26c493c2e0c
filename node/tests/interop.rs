//! A program in another language uses the console's service with nothing but a node's address. `make interop` installs what it
//! needs, and runs this.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::connect::{anonymous_curl, fetch, json};
use crate::harness::{access, cluster, complaint};

#[tokio::test]
#[ignore = "needs foreign programs: make interop"]
async fn a_python_client_finds_the_services_by_reflection_and_asks_for_the_status() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tree");
    let tools = root.join(".tools/interop");
    let Some(()) = crate::skip::require("interop", tools.join("have/grpc").exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let mut client = Command::new(tools.join("grpc/bin/python"));
    let (token, data_dir) = (access::token(&nodes[0].data_dir), &nodes[0].data_dir);
    client.arg(root.join("chaos/interop/console.py")).args([nodes[0].address(), token]);
    let output = client.arg(data_dir.join("certificates/authorities.pem")).output().expect("it runs");
    assert!(output.status.success(), "{}", complaint(&output));
    let answer: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(answer["nodes"], serde_json::json!(["n1"]));
    assert!(answer["services"].to_string().contains("hearth.admin.v1.Meters"), "{answer}");
}

#[tokio::test]
#[ignore = "needs foreign programs: make interop"]
async fn the_python_example_of_the_manual_prints_readings_and_gets_the_status_of_an_error() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tree");
    let tools = root.join(".tools/interop");
    let Some(()) = crate::skip::require("interop", tools.join("have/grpc").exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = crate::export::plant(dir.path(), "").await else { return };
    crate::export::fill(&server, 2);
    let (token, ca) = (dir.path().join("token"), nodes[0].data_dir.join("certificates/authorities.pem"));
    std::fs::write(&token, access::token(&nodes[0].data_dir)).expect("written");
    let example = |selector: &str| {
        let mut python = Command::new(tools.join("grpc/bin/python"));
        python.arg(root.join("docs/examples/readings.py")).arg(nodes[0].address()).args([&ca, &token]);
        python.args(["2020-01-01", "2020-01-02", "--selector", selector]).output().expect("it runs")
    };

    let output = example("");
    assert!(output.status.success(), "{}", complaint(&output));
    let expected = "meter,address,slot,kwh\n\
                    M0,1,2020-01-01T00:00:00+00:00,1.000\n\
                    M0,1,2020-01-01T00:01:00+00:00,2.000\n\
                    M1,1,2020-01-01T00:01:00+00:00,2.000\n\
                    #77,,2020-01-01T00:00:00+00:00,1.000\n\
                    #77,,2020-01-01T00:01:00+00:00,2.000\n";
    assert_eq!(String::from_utf8_lossy(&output.stdout), expected);

    let refusal = complaint(&example("statoin=S1"));
    assert!(refusal.starts_with("INVALID_ARGUMENT: ") && refusal.contains("statoin"), "{refusal}");
}

#[tokio::test]
#[ignore = "needs foreign programs: make interop"]
async fn a_client_that_is_generated_from_the_description_imports_a_line_and_follows_the_feed() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tree");
    let tools = root.join(".tools/interop");
    let Some(()) = crate::skip::require("interop", tools.join("have/openapi").exists()) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = crate::server::Server::start(&dir.path().join("database")) else { return };
    let plant = crate::database_recovery::plant::Plant::start(dir.path(), 1, &[&server], "").await;
    let node = &plant.nodes[0];
    std::fs::write(dir.path().join("openapi.json"), fetch(&mut anonymous_curl(node, "/api/v1/openapi.json")).1)
        .expect("written");
    let settings = serde_json::json!({
        "post_hooks": [],
        "content_type_overrides": { "application/x-ndjson": "application/octet-stream" },
    });
    std::fs::write(dir.path().join("generator.json"), settings.to_string()).expect("written");
    let mut generate = Command::new(tools.join("openapi/bin/openapi-python-client"));
    generate.args(["generate", "--path=openapi.json", "--config=generator.json", "--meta=none", "--fail-on-warning"]);
    let output = generate.current_dir(dir.path()).output().expect("it runs");
    assert!(output.status.success(), "{output:?}");
    let mut python = Command::new(tools.join("openapi/bin/python"));
    python
        .arg(root.join("chaos/interop/generated_client.py"))
        .env("PYTHONPATH", dir.path())
        .env("NO_PROXY", "127.0.0.1");
    python
        .args([node.address(), access::token(&node.data_dir)])
        .arg(node.data_dir.join("certificates/authorities.pem"));
    let output = python.output().expect("it runs");
    assert!(output.status.success(), "{}", complaint(&output));
    let expected = serde_json::json!({
        "role": "leader",
        "created": 1,
        "lines": ["M0", "generated"],
        "meters": ["M0"],
        "exported": ["M0"],
        "refusal": "not-found",
    });
    assert_eq!(json(&String::from_utf8_lossy(&output.stdout)), expected);
}
