//! Foreign programs use a node's API with nothing but its address, and check its alarms. `make interop` installs them, and runs this.

use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::alarms::rules::{STEP, Town};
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
    assert_eq!(answer["nodes"], json!(["n1"]));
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
    let settings = json!({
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
    let expected = json!({
        "role": "leader",
        "created": 1,
        "lines": ["M0", "generated"],
        "meters": ["M0"],
        "exported": ["M0"],
        "refusal": "not-found",
    });
    assert_eq!(json(&String::from_utf8_lossy(&output.stdout)), expected);
}

/// Prometheus has no dead band. The second half of the expression keeps an alert that fired at the step before until its value clears.
const COLD_SUPPLY: &str =
    r#"supply < 50 or (supply < 55 and on(meter) ALERTS{alertname="cold", alertstate="firing"} offset 10m)"#;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs foreign programs: make interop"]
async fn promtool_agrees_on_when_the_alarms_of_a_rule_open_and_end() {
    const METERS: u32 = 12;
    const STEPS: u64 = 60;
    let tools = Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("the tree").join(".tools/interop");
    let Some(()) = crate::skip::require("interop", tools.join("have/promtool").exists()) else { return };
    let Some(town) = Town::start(1, &[METERS], "").await else { return };
    let mut seed = 1_u64;
    let mut tests = Vec::new();
    let mut alarms = 0;
    for meter in 1..=METERS {
        // A walk around the limit and the dead band, which meets both of their values.
        let mut celsius = 50.0_f64;
        let series = Vec::from_iter((0..STEPS).map(|_| {
            seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            celsius = (celsius + ((seed >> 33) % 5) as f64 * 2.5 - 5.0).clamp(42.5, 57.5);
            celsius
        }));
        town.send(0, [meter], 0, &series).await;
        let duration = ["0m", "25m", "30m", "1h"][meter as usize % 4];
        let rule = format!("--for name={meter} --quantity supply_temp --below 50 --clears-at 55 --duration {duration}");
        let reply = town.network.admin.json(&format!("alarm rule set tried {rule} --dry-run"));
        let raised = reply["trial"]["alarms"].as_array().expect("a list");
        alarms += raised.len();
        let check = |step: u64| {
            let at = Some(town.start + step * STEP);
            let is_open = |alarm: &Value| {
                alarm["opened_at"].as_u64() <= at && (alarm["ended_at"] == 0 || alarm["ended_at"].as_u64() > at)
            };
            let firing =
                Vec::from_iter(raised.iter().filter(|it| is_open(it)).map(|_| json!({"exp_labels": {"meter": "m"}})));
            json!({"eval_time": format!("{}m", step * 10), "alertname": "cold", "exp_alerts": firing})
        };
        let values = Vec::from_iter(series.iter().map(f64::to_string)).join(" ");
        let rules =
            json!({"groups": [{"name": "heat", "rules": [{"alert": "cold", "expr": COLD_SUPPLY, "for": duration}]}]});
        let test = json!({
            "rule_files": [format!("rules-{meter}.yml")],
            "evaluation_interval": "10m",
            "tests": [{
                "interval": "10m",
                "input_series": [{"series": "supply{meter=\"m\"}", "values": values}],
                "alert_rule_test": Vec::from_iter((0..STEPS).map(check)),
            }],
        });
        town.network.admin.write(&format!("rules-{meter}.yml"), &rules.to_string());
        town.network.admin.write(&format!("test-{meter}.yml"), &test.to_string());
        tests.push(town.network.admin.path(&format!("test-{meter}.yml")));
    }
    assert!(alarms >= 20, "the series raise only {alarms} alarms");
    let output = Command::new(tools.join("prometheus/usr/bin/promtool")).args(["test", "rules"]).args(tests).output();
    let output = output.expect("it runs");
    assert!(output.status.success(), "{}{}", String::from_utf8_lossy(&output.stdout), complaint(&output));
}
