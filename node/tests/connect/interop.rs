//! Foreign programs check the OpenAPI description and the signature of webhooks. `make interop` installs them, and runs this.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Map, json};

use super::logins::Requests;
use super::{anonymous_curl, fetch};
use crate::cloud::test_cloud::TestCloud;
use crate::database_recovery::plant::Plant;
use crate::harness::{access, complaint};
use crate::heat::town::{DAYS, Town};
use crate::openid::provider::Provider;
use crate::server::Server;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tree")
}

/// The folder of a tool; `None` if the test is skipped.
fn installed(tool: &str) -> Option<PathBuf> {
    let tools = root().join(".tools/interop");
    crate::skip::require("interop", tools.join("have").join(tool).exists()).map(|()| tools.join(tool))
}

#[track_caller]
fn succeeds(command: &mut Command) {
    let output = command.output().expect("it runs");
    assert!(output.status.success(), "{}{}", String::from_utf8_lossy(&output.stdout), complaint(&output));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs foreign programs: make interop"]
async fn redocly_finds_no_error_in_the_description_and_a_real_reply_of_every_call_fits_it() {
    let (Some(checks), Some(redocly)) = (installed("checks"), installed("redocly")) else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    let cloud = TestCloud::start(dir.path()).await;
    cloud.set_servers_max(0);
    let alarms = format!("[alarms.webhook]\nurl = '{}'\n", Requests::default().listen());
    let settings = [provider.settings(), crate::cloud::settings(&cloud), alarms].concat();
    let Some(town) = Town::open(2, &settings).await else { return };
    // This meter stands still, which is a finding.
    town.store(|meter, day| Some(if meter == "a4" { day.min(DAYS - 4) } else { day }));
    town.analyse().await;
    let node = &town.nodes[0];

    let description = dir.path().join("openapi.json");
    std::fs::write(&description, fetch(&mut anonymous_curl(node, "/api/v1/openapi.json")).1).expect("written");
    let mut lint = Command::new(redocly.join("node_modules/.bin/redocly"));
    lint.env("REDOCLY_TELEMETRY", "off").env("REDOCLY_SUPPRESS_UPDATE_NOTICE", "true").env("CI", "true");
    succeeds(lint.args(["lint", "--format=summary", "openapi.json"]).current_dir(dir.path()));

    let mut python = Command::new(checks.join("bin/python"));
    python.arg(root().join("chaos/interop/every_reply.py")).args([node.address(), access::token(&node.data_dir)]);
    succeeds(python.arg(node.data_dir.join("certificates/authorities.pem")).arg(town.today.to_string()));
}

#[tokio::test]
#[ignore = "needs foreign programs: make interop"]
async fn the_library_of_standard_webhooks_accepts_a_delivery_with_the_printed_secret() {
    let Some(checks) = installed("checks") else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "").await;
    let requests = Requests::default();
    let secret = plant.run(&format!("outlet add erp {} --start oldest", requests.listen())).await;
    let (headers, body) = requests.first().await;
    let headers = Map::from_iter(headers.iter().map(|(name, value)| (name.to_string(), json!(value.to_str().ok()))));
    let body_file = dir.path().join("body");
    std::fs::write(&body_file, body).expect("written");
    let verify = "import json, sys, standardwebhooks; _, secret, body, headers = sys.argv; \
                  assert standardwebhooks.Webhook(secret).verify(open(body, 'rb').read(), json.loads(headers))['readings']";
    let mut python = Command::new(checks.join("bin/python"));
    succeeds(python.args(["-c", verify, secret.trim()]).arg(body_file).arg(json!(headers).to_string()));
}
