//! What is too large is refused before it takes memory: requests of every call, and files of every command.

use std::process::Command;

use api_messages::json_calls::JSON_CALLS;
use bytes::Bytes;
use message_codes::Message;
use tonic::Code;

use super::http::client;
use super::json;
use crate::areas::requests::send;
use crate::billing::office::{Clerk, Office};
use crate::harness::{Node, access, cluster, complaint};

const MIB: usize = 1 << 20;
/// Beyond what the node has at its start. Unchecked, each of the last requests below would take more than this.
const NODE_MIB_MAX: usize = 400;
const COMMAND_MIB_MAX: usize = 1_000;

/// Lets the node's process have `more` bytes than it has now. It dies if it asks for others.
fn cap_memory(node: &Node, more: usize) {
    let status = std::fs::read_to_string(format!("/proc/{}/status", node.process_id())).expect("it runs");
    let kib = status.lines().find_map(|line| line.strip_prefix("VmData:")?.trim().strip_suffix(" kB")?.parse().ok());
    let kib: usize = kib.expect("its size");
    let mut prlimit = Command::new("prlimit");
    prlimit.args([format!("--pid={}", node.process_id()), format!("--data={}", (kib << 10) + more)]);
    assert!(prlimit.status().expect("prlimit runs").success());
}

/// The status, the code and the parameter `most`.
async fn post(http: &reqwest::Client, node: &Node, call: &str, body: Bytes) -> String {
    let request = http.post(format!("https://{}/api/v1/{call}", node.address())).body(body);
    let response = request.bearer_auth(access::token(&node.data_dir)).send().await.expect(call);
    let status = response.status().as_u16();
    let error = json(&response.text().await.expect("a body"));
    format!(
        "{status} {} {}",
        error["code"].as_str().unwrap_or_default(),
        error["parameters"]["most"].as_str().unwrap_or("-")
    )
}

/// A JSON object whose `field` is a list of about `bytes` with nothing but `element`.
fn list(field: &str, element: &str, bytes: usize) -> Bytes {
    format!("{{\"{field}\":[{}{element}]}}", format!("{element},").repeat(bytes / (element.len() + 1))).into()
}

#[tokio::test]
async fn every_call_refuses_a_request_past_its_limit_under_a_cap_on_memory() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = cluster(dir.path(), 1, "").await.remove(0);
    cap_memory(&node, NODE_MIB_MAX * MIB);
    let http = client(&node);
    let objects = list("x", r#"{"a":0}"#, 73 * MIB);
    let mut limits = std::collections::BTreeMap::new();
    for call in JSON_CALLS {
        let refused = send(node.channel(), call.path().leak(), vec![0; 37 * MIB]).await.expect_err(call.name);
        let most = Message::from(&refused).parameter("most").and_then(|most| most.parse().ok());
        let most: usize = most.filter(|_| refused.code() == Code::OutOfRange).expect(call.name);
        let has_bytes = most == 36 * MIB || ["Delivery/SetIssuer", "Readings/Explain"].contains(&call.name);
        let as_json = if has_bytes { 2 * most } else { most };
        let answer = post(&http, &node, call.name, objects.slice(..=as_json)).await;
        assert_eq!(answer, format!("413 request-too-large {as_json}"), "{}", call.name);
        limits.insert(call.name, most);
    }
    let documented = ["Access/WhoAmI", "Readings/Feed", "Meters/Import", "Billing/ImportFile"].map(|call| limits[call]);
    assert_eq!(documented, [64 << 10, MIB, 16 * MIB, 36 * MIB]);

    // Within the limit in bytes, but a hundred times as large once they are parsed.
    let unknown = post(&http, &node, "Readings/Export", list("x", r#"{"a":0}"#, 8 * MIB)).await;
    assert_eq!(unknown, "400 request-field-unknown -");
    assert_eq!(
        post(&http, &node, "Meters/Import", list("meters", "{}", 4 * MIB)).await,
        "413 request-values-too-many -"
    );
    let empty_rows = send(node.channel(), "/hearth.admin.v1.Meters/Import", [0x0A, 0].repeat(7 * MIB)).await;
    assert_eq!(Message::from(&empty_rows.expect_err("refused")).code, "request-values-too-many");
    let blank = Bytes::from([" ".repeat(15 * MIB), "?".to_owned()].concat());
    let at_once =
        futures::future::join_all((0..40).map(|_| post(&http, &node, "Readings/Export", blank.clone()))).await;
    let expected = ["400 request-not-json -", "429 large-requests-too-many -"];
    assert!(at_once.iter().all(|answer| expected.contains(&answer.as_str())), "{at_once:?}");
    assert_eq!(post(&http, &node, "Readings/Export", blank).await, expected[0]);
}

/// The error of `line`, which may take little memory.
fn refusal(admin: &Clerk, line: &str) -> String {
    let hearth = admin.command(line);
    let mut capped = Command::new("prlimit");
    capped.arg(format!("--data={}", COMMAND_MIB_MAX * MIB)).arg(hearth.get_program()).args(hearth.get_args());
    capped.envs(hearth.get_envs().filter_map(|(name, value)| Some((name, value?))));
    let output = capped.current_dir(admin.path("")).output().expect("prlimit runs");
    assert!(matches!(output.status.code(), Some(1 | 2)), "{line}: {output:?}");
    complaint(&output)
}

#[tokio::test]
async fn commands_refuse_a_huge_file_unread_and_errors_shorten_a_huge_value() {
    let Some(office) = Office::open(&["flat,Oak,1,1,".to_owned()]).await else { return };
    let admin = &office.admin;
    let huge = std::fs::File::create(admin.path("huge")).and_then(|file| file.set_len(4 << 30));
    huge.expect("a file without content");
    for (line, limit) in [
        ("tariff import FILE", "32 KiB"),
        ("issuer set Works --address Lane --logo FILE", "48 KiB"),
        ("billing import households FILE", "32 MiB"),
        ("radio key import FILE", "32 MiB"),
        ("outlet add erp http://127.0.0.1:1 --secret-file FILE", "16 MiB"),
        ("outlet add erp http://127.0.0.1:1 --authority-file FILE", "16 MiB"),
        ("outlet add iot mqtts://127.0.0.1:1?certificate=FILE", "16 MiB"),
        ("decode --file FILE", "16 MiB"),
    ] {
        for file in [admin.path("huge"), "/dev/zero".into()] {
            let said = refusal(admin, &line.replace("FILE", &file.display().to_string()));
            assert!(said.contains(&format!("larger than {limit}")), "{line}: {said}");
        }
    }
    assert!(refusal(admin, "meter import huge").contains("larger than 512 MiB"));

    let long = "9".repeat(20_000);
    let list =
        "name = 'town'\nfrom = 2025-01-01\ncurrency = 'EUR'\n[[charge]]\nbasis = 'time'\nper = 'year'\nprice = 1\n";
    admin.write("town.toml", &format!("{list}name = '{long}'\n"));
    for (line, named) in [
        (format!("household set community=Oak building=1 household=1 --capacity {long}"), "capacity"),
        ("tariff import town.toml --dry-run".to_owned(), "name"),
        (format!("meter show {long}"), "does not exist"),
        (format!("meter show '{}'", "热 ".repeat(10_000)), "does not exist"),
    ] {
        let said = refusal(admin, &line);
        assert!(said.len() < 2_200 && said.contains(named), "{named}: {said}");
    }
}
