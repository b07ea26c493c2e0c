//! A program in another language uses the console's service with nothing but a node's address. `make interop` installs what it
//! needs, and runs this.

use std::path::Path;
use std::process::Command;

use serde_json::Value;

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
