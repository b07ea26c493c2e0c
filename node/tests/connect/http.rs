use api_messages::admin::LoginRequest;
use api_messages::admin::access_client::AccessClient;
use api_messages::json_calls::{JSON_CALLS, Reply};
use serde_json::json;
use tonic::Code;

use super::{anonymous_curl, curl, fetch, json};
use crate::access::{PASSWORD, call, console_token, user};
use crate::export::{fill, plant};
use crate::harness::{Node, access, cluster, complaint, run};

fn post(node: &Node, name: &str, request: &serde_json::Value) -> (u16, String) {
    fetch(curl(node, &format!("/api/v1/{name}")).args(["--data-binary", &request.to_string()]))
}

fn printed(node: &Node, command: &str) -> String {
    let output = run(&[&*Vec::from_iter(command.split(' ')), &["--at", &node.address()]].concat());
    assert!(output.status.success(), "{command}: {}", complaint(&output));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

pub(super) fn client(node: &Node) -> reqwest::Client {
    let authorities = node.data_dir.join("certificates/authorities.pem");
    let tls = security::tls::to_services(Some(&authorities)).expect("the authorities");
    reqwest::Client::builder().tls_backend_preconfigured(tls).no_proxy().build().expect("a client")
}

#[tokio::test]
async fn every_call_has_the_verdict_of_grpc_for_every_role() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let node = &nodes[0];
    let mut tokens = vec![String::new()];
    for role in ["viewer", "clerk", "operator", "engineer", "admin"] {
        user(node, role, role).await;
        tokens.push(console_token(node, role).await.1);
    }
    // A new connection would not trust the certificate authority that the administrator's calls bring, so those come last.
    let mut calls = Vec::from_iter(JSON_CALLS);
    calls.sort_by_key(|json_call| json_call.name.contains("Authorit"));
    let mut verdicts = std::collections::BTreeSet::new();
    for token in &tokens {
        let http = client(node);
        let console = node.console_with(token);
        for json_call in &calls {
            // Each call that takes a password sends two wrong ones. A right one resets their count, which would delay calls from the
            // fifth on.
            if json_call.name.starts_with("Access/Login") {
                let login = LoginRequest { user: "viewer".to_owned(), password: PASSWORD.to_owned() };
                AccessClient::new(node.console_with("")).login(login).await.expect("a login");
            }
            let by_grpc = call(console.clone(), &json_call.path()).await.err().map_or(Code::Ok, |status| status.code());
            let request = http.post(format!("https://{}/api/v1/{}", node.address(), json_call.name)).body("{}");
            let request = if token.is_empty() { request } else { request.bearer_auth(token) };
            let response = request.send().await.expect(json_call.name);
            let status = response.status().as_u16();
            let by_http = match status {
                200 if matches!(json_call.reply, Reply::Stream(_)) => "ok".to_owned(),
                200 => response.text().await.map(|_| "ok".to_owned()).expect("a body"),
                _ => json(&response.text().await.expect("a body"))["grpc_status"]
                    .as_str()
                    .expect("a status")
                    .replace('-', ""),
            };
            // The node may renew its certificate between the two calls, which is the precondition of this one.
            let is_renewed =
                json_call.name == "Access/RemoveOldAuthorities" && by_grpc == Code::FailedPrecondition && status == 200;
            assert!(
                is_renewed || by_http == format!("{by_grpc:?}").to_lowercase(),
                "{}: {by_http}, {by_grpc:?}",
                json_call.name
            );
            verdicts.insert((status, by_http));
        }
    }
    for (status, name) in
        [(200, "ok"), (400, "invalidargument"), (401, "unauthenticated"), (403, "permissiondenied"), (404, "notfound")]
    {
        assert!(verdicts.contains(&(status, name.to_owned())), "{verdicts:?}");
    }
}

#[tokio::test]
async fn curl_gets_the_json_of_the_command_line_and_the_files_of_exports() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let node = &nodes[0];
    fill(&server, 150);
    let extra = r#"UPDATE reading SET identity = '4711', extra = '{"allocator_units": 1500, "room_temp": 21250}' WHERE meter_id = 1"#;
    server.sql(extra).expect("updated");
    assert_eq!(
        json(&post(node, "Meters/Get", &json!({ "name": "M0" })).1),
        json(&printed(node, "meter show M0 -o json"))
    );

    let (status, csv) = fetch(&mut curl(node, "/api/v1/readings.csv?from=2020-01-01&to=2020-01-02&missed=true"));
    assert_eq!((status, csv.lines().count()), (200, 451));
    assert_eq!(csv, printed(node, "reading export - --format csv --from 2020-01-01 --to 2020-01-02 --missed"));
    assert!(csv.lines().nth(1).is_some_and(|row| row.ends_with(",1.5,21.25,,,,,,,,,,4711,1,,,,,,")), "{csv}");
    let as_password = format!("excel:{}", access::token(&node.data_dir));
    let (_, lines) =
        fetch(anonymous_curl(node, "/api/v1/readings.jsonl?meters=M0&to=1577836860000").args(["--user", &as_password]));
    assert_eq!(
        (json(&lines)["allocator_milli_units"].as_i64(), json(&lines)["room_milli_celsius"].as_i64()),
        (Some(1_500), Some(21_250))
    );
    let (_, meters) = fetch(&mut curl(node, "/api/v1/Lists/Export?kind=meters"));
    assert!(meters.contains("\nM1,L1,"), "{meters}");
    let (_, parts) = post(node, "Readings/Export", &json!({ "meters": ["M1"], "to": 1_600_000_000_000_u64 }));
    assert_eq!(json(parts.lines().last().expect("a part"))["total"], 149);

    let mut disable = curl(node, "/api/v1/Meters/SetEnabled");
    assert_eq!(fetch(disable.args(["--data", r#"{"name":"M1"}"#, "--header", "hearth-reason: 换表 today"])).0, 200);
    assert!(printed(node, "audit -o json").contains("换表 today"));
    for (status, code, (got, body)) in [
        (404, "not-found", post(node, "Meters/Get", &json!({ "name": "M9" }))),
        (400, "request-field-unknown", post(node, "Meters/Get", &json!({ "nmae": "M0" }))),
        (400, "request-not-json", fetch(curl(node, "/api/v1/Meters/Get").args(["--data", "name=M0"]))),
        (400, "request-field-wrong", fetch(&mut curl(node, "/api/v1/readings.csv?from=yesterday"))),
        (404, "call-unknown", post(node, "Raft/Vote", &json!({}))),
        (405, "method-not-allowed", fetch(&mut curl(node, "/api/v1/Meters/Remove?name=M0"))),
    ] {
        let error = json(&body);
        assert_eq!((got, error["code"].as_str()), (status, Some(code)), "{body}");
        assert!(error["remedy"].is_string() && error["error"].is_string(), "{body}");
    }
}

#[tokio::test]
async fn what_a_browser_sends_by_itself_counts_only_for_the_console_s_own_site() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let token = access::token(&nodes[0].data_dir);
    let status = |login: [&str; 2], headers: &[&str]| {
        let mut curl = anonymous_curl(&nodes[0], "/api/v1/Access/WhoAmI");
        fetch(curl.args(login).args(["--data", "{}"]).args(headers.iter().flat_map(|header| ["--header", header]))).0
    };
    let cookie = format!("__Host-hearth={token}");
    let cookie = ["--cookie", &cookie];
    let is_json = "content-type: application/json";
    assert_eq!(status(cookie, &[is_json, "sec-fetch-site: same-origin"]), 200);
    assert_eq!(status(cookie, &[is_json, "sec-fetch-site: same-site"]), 401);
    assert_eq!(status(cookie, &[is_json, "origin: https://other.example"]), 401);
    assert_eq!(status(cookie, &["content-type: text/plain"]), 401);
    assert_eq!(status(["--user", &format!("x:{token}")], &[is_json]), 401);
    let mut preflight = anonymous_curl(&nodes[0], "/api/v1/Access/WhoAmI");
    let (status, response) =
        fetch(preflight.args(["--include", "--request", "OPTIONS", "--header", "origin: https://other.example"]));
    assert!(status == 405 && !response.contains("access-control"), "{response}");
}

#[tokio::test]
async fn a_download_has_a_name_a_type_compression_and_on_request_a_byte_order_mark() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some((server, nodes)) = plant(dir.path(), "").await else { return };
    let node = &nodes[0];
    fill(&server, 150);
    let get = |path: &str, options: &[&str]| fetch(curl(node, &format!("/api/v1/{path}")).args(options)).1;
    for (path, name, kind) in [
        ("readings.csv", "readings.csv", "text/csv; charset=utf-8"),
        ("feed.jsonl", "feed.jsonl", "application/x-ndjson"),
        ("Lists/Export?kind=meters", "list-meters.csv", "text/csv; charset=utf-8"),
        ("Workbooks/List?kind=lines", "list-lines.xlsx", "application/vnd.openxmlformats"),
        ("Readings/ExportParquet?meters=M0", "readings.parquet", "application/vnd.apache.parquet"),
        ("Heat/ExportFindings?format=csv&findings.state=all", "findings.csv", "text/csv"),
    ] {
        let head = get(path, &["--head", "--compressed"]);
        assert!(head.contains(&format!("attachment; filename=\"{name}\"")) && head.contains(kind), "{path}: {head}");
        assert_eq!(head.contains("content-encoding: gzip"), !kind.contains("vnd"), "{path}: {head}");
    }
    assert!(get("Workbooks/Readings?from=2020", &[]).contains("request-field-wrong"));
    let listed = json(&get("Readings/List?meter=M0&from=20200101&to=2020-01-01T00:03:00Z", &[]));
    assert_eq!(listed["readings"].as_array().map(Vec::len), Some(3), "{listed}");
    let plain = get("readings.csv", &[]);
    assert!(plain.starts_with("meter") && plain.lines().count() > 400, "{plain}");
    assert_eq!(get("readings.csv?bom=true", &["--compressed"]), format!("\u{FEFF}{plain}"));
    assert_eq!(get("readings.csv", &["--header", "accept-encoding: br, gzip;q=0"]), plain);
    for path in ["feed.csv?bom=true", "Lists/Export?kind=meters&bom=true", "Heat/ExportFindings?format=csv&bom=true"] {
        assert_eq!(get(path, &[]).matches('\u{FEFF}').count(), 1, "{path}");
    }
}

#[tokio::test]
async fn a_page_of_an_allowed_origin_reads_by_get_with_a_token_and_with_nothing_else() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "[access]\nallowed_origins = ['https://portal.example']\n").await;
    let token = access::token(&nodes[0].data_dir);
    let ask = |origin: &str, options: &[&str]| {
        let mut curl = anonymous_curl(&nodes[0], "/api/v1/Meters/List?limit=1");
        fetch(curl.args(["--include", "--header", &format!("origin: https://{origin}")]).args(options))
    };
    let preflight = ["--request", "OPTIONS", "--header", "access-control-request-method: GET"];
    for (options, expected) in [
        (&preflight[..], 204),
        (&["--oauth2-bearer", &token], 200),
        (&["--cookie", &format!("__Host-hearth={token}")], 401),
        (&["--user", &format!("x:{token}")], 401),
    ] {
        let (status, response) = ask("portal.example", options);
        assert_eq!(status, expected, "{response}");
        assert!(response.contains("access-control-allow-origin: https://portal.example\r\n"), "{response}");
        assert!(!response.contains("allow-credentials") && !response.contains("hearth login"), "{response}");
        assert!(!ask("portal.example.other.example", options).1.contains("access-control"));
    }
}
