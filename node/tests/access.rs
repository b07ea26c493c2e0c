//! Who may use a cluster: users and tokens, and what they may see and change.

use std::io::Write as _;
use std::path::Path;
use std::process::{Output, Stdio};
use std::time::{Duration, Instant};

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::plant_client::PlantClient;
use api_messages::admin::{
    Calendar, ControlBatchRequest, CreateTokenRequest, GetCommandRequest, GetMeterRequest, ImportLinesRequest,
    ImportMetersRequest, LineSpec, ListLinesRequest, ListMetersRequest, ListTokensRequest, LoginRequest, MeterSpec,
    RemoveLineRequest, RemoveTokenRequest, SetCalendarRequest, SetUserRequest, StatusRequest, SubmitBatchRequest,
    SubmitCommandRequest, WatchLinesRequest,
};
use api_messages::{Caller, callers};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::{Code, Status};

use crate::harness::access::{self, Console};
use crate::harness::{Node, cluster, complaint, eventually, hearth, run};
use crate::server::Server;

pub const PASSWORD: &str = "a password of a test";
/// A removed token or node is refused everywhere within this.
const REVOKED_WITHIN: Duration = Duration::from_secs(1);

/// A user with this role, and the connection of a program that has a token of the user.
pub async fn user(node: &Node, name: &str, role: &str) -> (String, Console) {
    let mut access = AccessClient::new(node.channel());
    let password = Some(PASSWORD.to_owned());
    let wanted = SetUserRequest { name: name.to_owned(), role: role.to_owned(), area: None, password };
    access.set_user(wanted).await.expect("a user");
    let request = CreateTokenRequest { user: name.to_owned(), name: "test".to_owned(), valid_ms: 0 };
    let created = access.create_token(request).await.expect("a token").into_inner();
    (created.details.expect("its details").id, node.console_with(&created.token))
}

/// What the node answers to an empty request. Nothing in it can be carried out, or it does no harm here.
pub async fn call(console: Console, path: &str) -> Result<(), Status> {
    let mut grpc = tonic::client::Grpc::new(console);
    grpc.ready().await.expect("a connection");
    let codec = tonic_prost::ProstCodec::<(), ()>::default();
    let request = tonic::Request::new(tokio_stream::once(()));
    let answer = grpc.streaming(request, PathAndQuery::try_from(path).expect("a path"), codec).await;
    answer.map(|_| ())
}

#[tokio::test]
async fn every_call_is_open_to_the_roles_that_its_rule_names_and_to_nobody_else() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let roles = [(Caller::Viewer, "viewer"), (Caller::Operator, "operator"), (Caller::Engineer, "engineer")];
    let mut consoles = vec![(Caller::Anyone, nodes[0].console_with(""))];
    for (role, name) in roles {
        consoles.push((role, user(&nodes[0], name, name).await.1));
    }
    consoles.push((Caller::Admin, nodes[0].channel()));
    let (clerk, mut calls) = (consoles.len(), 0);
    consoles.push((Caller::Viewer, user(&nodes[0], "clerk", "clerk").await.1));
    for (path, needed) in callers() {
        let is_billing = ["Billing", "Delivery"].iter().any(|service| path.contains(&format!(".{service}/")));
        // A rename also changes meters, rules and the areas of users.
        let is_billing = is_billing && !path.ends_with("/RenamePlace");
        for (number, (role, console)) in consoles.iter().enumerate() {
            let role = if number == clerk && is_billing { &Caller::Engineer } else { role };
            let is_let_in = needed != Caller::Node && *role as i32 >= needed as i32;
            let answer = call(console.clone(), path).await;
            let refused = answer.err().filter(|status| {
                let text = status.message();
                text.contains("needs the role") || text.contains("only nodes") || text.contains("nobody is logged in")
            });
            assert_eq!(refused.is_none(), is_let_in, "{path} by {role:?}: {refused:?}");
            calls += 1;
        }
    }
    assert!(calls > 250, "only {calls} calls were tried");
}

#[tokio::test]
async fn a_removed_token_is_refused_by_every_node_within_a_second_also_in_an_answer_that_lasts() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 3, "").await;
    let (id, console) = user(&nodes[0], "li", "viewer").await;
    let token = console_token(&nodes[0], "li").await;
    let consoles: Vec<_> = nodes.iter().map(|node| node.console_with(&token.1)).collect();
    for console in &consoles {
        let local = StatusRequest { local: true, digest: false };
        eventually("every node knows the token", || async {
            ClusterClient::new(console.clone()).status(local).await.ok()
        })
        .await;
    }
    let mut lasting = LinesClient::new(consoles[2].clone());
    let mut lasting = lasting.watch(WatchLinesRequest::default()).await.expect("it begins").into_inner();
    let mut admin = AccessClient::new(nodes[1].channel());
    admin.remove_token(RemoveTokenRequest { id: token.0, ..Default::default() }).await.expect("it is removed");
    let removed = Instant::now();
    let ended = lasting.message().await.expect_err("it goes on");
    assert!(
        ended.code() == Code::Unauthenticated && removed.elapsed() < REVOKED_WITHIN,
        "{ended} {:?}",
        removed.elapsed()
    );
    for console in consoles {
        let refused = ClusterClient::new(console).status(StatusRequest::default()).await.expect_err("let in");
        assert_eq!(refused.code(), Code::Unauthenticated);
    }
    // The other token of the same user is still good.
    assert!(!id.is_empty() && ClusterClient::new(console).status(StatusRequest::default()).await.is_ok());
}

/// Another token of a user: its id and the token.
pub async fn console_token(node: &Node, name: &str) -> (String, String) {
    let request = CreateTokenRequest { user: name.to_owned(), name: "another".to_owned(), valid_ms: 0 };
    let created = AccessClient::new(node.channel()).create_token(request).await.expect("a token").into_inner();
    (created.details.expect("its details").id, created.token)
}

/// Runs `hearth` as a person who has no context yet, with this text as its input.
fn run_elsewhere(contexts: &Path, args: &[&str], input: &str) -> Output {
    let mut command = hearth();
    command.args(args).env(access::VARIABLE, contexts).stdin(Stdio::piped());
    let mut child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("hearth runs");
    child.stdin.take().expect("piped").write_all(input.as_bytes()).expect("written");
    child.wait_with_output().expect("it ends")
}

#[tokio::test]
async fn a_token_is_enough_to_use_a_cluster_from_another_machine_until_all_tokens_of_the_user_are_removed() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    user(&nodes[0], "li", "viewer").await;
    let (at, token) = (nodes[0].address(), console_token(&nodes[0], "li").await.1);
    let contexts = dir.path().join("elsewhere.toml");
    let authorities = nodes[0].data_dir.join("certificates/authorities.pem");
    let add = ["context", "add", "north", "--at", &at, "--token-file", "-"];
    let unknown = run_elsewhere(&contexts, &add, &token);
    assert!(complaint(&unknown).contains("--fingerprint"), "{}", complaint(&unknown));
    let other = run_elsewhere(&contexts, &[&add[..], &["--fingerprint", &"0".repeat(64)]].concat(), &token);
    assert!(complaint(&other).contains("another cluster"), "{}", complaint(&other));
    let with_file = [&add[..], &["--authority", authorities.to_str().expect("text")]].concat();
    let wrong = run_elsewhere(&contexts, &with_file, &access::token(&nodes[0].data_dir).replace("hearth_", "x"));
    assert!(complaint(&wrong).contains("no token"), "{}", complaint(&wrong));
    let added = run_elsewhere(&contexts, &with_file, &format!("{token}\n"));
    assert!(added.status.success(), "{}", complaint(&added));
    let me = || run_elsewhere(&contexts, &["user", "me", "-o", "json"], "");
    let shown = String::from_utf8_lossy(&me().stdout).into_owned();
    assert!(shown.contains("\"li\""), "{shown}");
    // The laptop is stolen.
    let removed = run(&["token", "remove", "--of", "li", "--at", &at]);
    assert!(removed.status.success(), "{}", complaint(&removed));
    assert!(complaint(&me()).contains("not valid"), "{}", complaint(&me()));
    let mut admin = AccessClient::new(nodes[0].channel());
    let left = admin.list_tokens(ListTokensRequest {}).await.expect("a list").into_inner().tokens;
    assert!(left.iter().all(|token| token.user != "li") && !left.is_empty(), "{left:?}");
}

#[tokio::test]
async fn a_password_logs_in_wrong_ones_are_slowed_down_and_the_status_tells_of_them() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    user(&nodes[0], "li", "operator").await;
    let mut nobody = AccessClient::new(nodes[0].console_with(""));
    let mut login = async |user: &str, password: &str| {
        let request = LoginRequest { user: user.to_owned(), password: password.to_owned() };
        nobody.login(request).await.map(tonic::Response::into_inner)
    };
    let reply = login("li", PASSWORD).await.expect("logged in");
    let console = nodes[0].console_with(&reply.token);
    assert!(ClusterClient::new(console).status(StatusRequest::default()).await.is_ok());
    let mut codes = Vec::new();
    for user in ["li", "nobody", "li", "admin", "li", "li"] {
        codes.push(login(user, "wrong").await.expect_err("let in").code());
    }
    assert_eq!(codes[..5], [Code::Unauthenticated; 5]);
    assert_eq!(codes[5], Code::ResourceExhausted);
    let told = || async {
        let status = nodes[0].status(false).await?;
        status.problems.into_iter().find(|problem| problem.code == "logins-refused")
    };
    assert!(eventually("the status tells of it", told).await.what.contains('5'));
}

#[tokio::test]
async fn no_secret_is_in_a_log_or_readable_by_others() {
    use std::os::unix::fs::PermissionsExt as _;
    let dir = tempfile::tempdir().expect("a scratch directory");
    let settings = "[mysql]\nendpoints = [\"mysql://hearth:marked-secret-1@127.0.0.1:1/hearth\"]\n";
    let nodes = cluster(dir.path(), 1, settings).await;
    let (_, console) = user(&nodes[0], "li", "operator").await;
    let token = console_token(&nodes[0], "li").await.1;
    let login = LoginRequest { user: "li".to_owned(), password: "marked-secret-2".to_owned() };
    let refused = AccessClient::new(console).login(login).await.expect_err("a wrong password");
    let config = nodes[0].config.to_str().expect("text");
    let outputs = [
        run(&["--at", &nodes[0].address(), "status", "-o", "json"]),
        run(&["--at", &nodes[0].address(), "token", "list", "-o", "json"]),
        run(&["--at", &nodes[0].address(), "context", "list", "-o", "json"]),
        run(&["config", "check", config]),
        run(&["doctor", "--config", config]),
    ];
    let mut text = std::fs::read_to_string(nodes[0].log()).expect("a log") + refused.message();
    for output in outputs {
        text += &(String::from_utf8_lossy(&output.stdout).into_owned() + &complaint(&output));
    }
    let key = std::fs::read_to_string(nodes[0].data_dir.join("certificates/node.pem")).expect("a key");
    let key = key.split("PRIVATE KEY-----").nth(1).expect("a key").lines().nth(1).expect("its first line").to_owned();
    for secret in ["marked-secret-1", "marked-secret-2", PASSWORD, &token, &key] {
        assert!(!text.contains(secret), "{secret} was written: {text}");
    }
    let mode = nodes[0].data_dir.metadata().expect("a folder").permissions().mode();
    assert_eq!(mode & 0o077, 0, "others can read the node's files");
}

/// A plant of two lines with a meter each, in different stations, and an operator and an engineer of the first.
async fn two_stations(node: &Node) {
    let line = |name: &str, port: u16, station: &str| LineSpec {
        name: name.to_owned(),
        endpoint: format!("tcp://127.0.0.1:{port}"),
        labels: [("station".to_owned(), station.to_owned())].into(),
        ..LineSpec::default()
    };
    let lines = vec![line("near", 1, "S1"), line("far", 2, "S2")];
    let request = ImportLinesRequest { lines, ..ImportLinesRequest::default() };
    assert_eq!(LinesClient::new(node.channel()).import(request).await.expect("imported").into_inner().created, 2);
    let meter = |name: &str, line: &str| MeterSpec {
        name: name.to_owned(),
        line: line.to_owned(),
        dialect: "mbus".to_owned(),
        address: "1".to_owned(),
        interval_s: 3600,
        ..MeterSpec::default()
    };
    let meters = vec![meter("ours", "near"), meter("theirs", "far")];
    let request = ImportMetersRequest { meters, ..ImportMetersRequest::default() };
    assert_eq!(MetersClient::new(node.channel()).import(request).await.expect("imported").into_inner().created, 2);
}

/// Restricts a user to the station S1.
async fn restrict(node: &Node, name: &str) {
    let area = Some("station=S1".to_owned());
    let request = SetUserRequest { name: name.to_owned(), area, ..SetUserRequest::default() };
    AccessClient::new(node.channel()).set_user(request).await.expect("restricted");
}

#[tokio::test]
async fn an_area_hides_everything_else_and_nothing_beyond_it_can_be_changed() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    two_stations(&nodes[0]).await;
    let (_, li) = user(&nodes[0], "li", "engineer").await;
    restrict(&nodes[0], "li").await;
    let close = |meter: &str| SubmitCommandRequest {
        meter: meter.to_owned(),
        action: "valve-close".to_owned(),
        ..SubmitCommandRequest::default()
    };
    let admin = CommandsClient::new(nodes[0].channel()).submit(close("theirs")).await.expect("accepted").into_inner();

    let lines =
        LinesClient::new(li.clone()).list(ListLinesRequest::default()).await.expect("a list").into_inner().lines;
    let names: Vec<_> = lines.into_iter().filter_map(|line| line.spec).map(|spec| spec.name).collect();
    assert_eq!(names, ["near"]);
    let mut meters = MetersClient::new(li.clone());
    let listed = meters.list(ListMetersRequest::default()).await.expect("a list").into_inner().meters;
    assert_eq!(listed.len(), 1);
    let hidden = meters.get(GetMeterRequest { name: "theirs".to_owned() }).await.expect_err("it is shown");
    assert_eq!(hidden.code(), Code::NotFound);
    let mut commands = CommandsClient::new(li.clone());
    assert_eq!(commands.submit(close("theirs")).await.expect_err("accepted").code(), Code::NotFound);
    assert!(commands.submit(close("ours")).await.is_ok());
    assert_eq!(commands.get(GetCommandRequest { id: admin.id }).await.expect_err("shown").code(), Code::NotFound);
    let everything = SubmitBatchRequest {
        selector: "name=*".to_owned(),
        action: "valve-open".to_owned(),
        dry_run: true,
        ..SubmitBatchRequest::default()
    };
    assert_eq!(commands.submit_batch(everything.clone()).await.expect("a plan").into_inner().meters, 1);
    let everywhere = SubmitBatchRequest { dry_run: false, ..everything };
    let batch = CommandsClient::new(nodes[0].channel()).submit_batch(everywhere).await.expect("accepted");
    let id = batch.into_inner().batch.expect("a batch").id;
    for order in ["pause", "cancel"] {
        let order = ControlBatchRequest { id, order: order.to_owned() };
        let refused = commands.control_batch(order).await.expect_err("a part of it is elsewhere");
        assert!(refused.message().contains("a part of batch"), "{refused}");
    }

    let moved = LineSpec {
        name: "near".to_owned(),
        endpoint: "tcp://127.0.0.1:1".to_owned(),
        labels: [("station".to_owned(), "S2".to_owned())].into(),
        ..LineSpec::default()
    };
    let request = ImportLinesRequest { lines: vec![moved], ..ImportLinesRequest::default() };
    let refused = LinesClient::new(li.clone()).import(request).await.expect_err("moved out of the area");
    assert!(refused.code() == Code::PermissionDenied && refused.message().contains("station=S1"), "{refused}");
    // The same channel as that of `far`, under another name.
    let alias = LineSpec {
        name: "alias".to_owned(),
        endpoint: "tcp://localhost:2".to_owned(),
        labels: [("station".to_owned(), "S1".to_owned())].into(),
        ..LineSpec::default()
    };
    let request = ImportLinesRequest { lines: vec![alias], ..ImportLinesRequest::default() };
    let refused = LinesClient::new(li.clone()).import(request).await.expect_err("a line to anywhere");
    assert!(refused.message().contains("endpoint"), "{refused}");
    // A meter of the other station on our line: what concerns the whole line concerns others, too.
    let guest = MeterSpec {
        name: "guest".to_owned(),
        line: "near".to_owned(),
        dialect: "mbus".to_owned(),
        address: "2".to_owned(),
        labels: [("station".to_owned(), "S2".to_owned())].into(),
        interval_s: 3600,
        ..MeterSpec::default()
    };
    let request = ImportMetersRequest { meters: vec![guest], ..ImportMetersRequest::default() };
    MetersClient::new(nodes[0].channel()).import(request).await.expect("imported");
    let raw = SubmitCommandRequest { action: "raw=10400242 16".replace(' ', ""), ..close("ours") };
    assert_eq!(commands.submit(raw).await.expect_err("a telegram to any meter").code(), Code::PermissionDenied);
    let remove = RemoveLineRequest { name: "near".to_owned(), key: String::new() };
    let refused = LinesClient::new(li.clone()).remove(remove).await.expect_err("removed");
    assert!(refused.message().contains("not in your area"), "{refused}");
    // Of the status, too, only his part.
    let told = || async {
        let status = ClusterClient::new(nodes[0].channel()).status(StatusRequest::default()).await.ok()?.into_inner();
        let problems = format!("{:?}", status.problems);
        problems.contains("gateway-silent").then_some(())
    };
    eventually("an admin sees that both lines are down", told).await;
    let status = ClusterClient::new(li.clone()).status(StatusRequest::default()).await.expect("a status").into_inner();
    let counts = status.lines.expect("counts");
    assert_eq!((counts.total, counts.held, status.meters, status.nodes.len()), (1, 1, 1, 1));
    assert!(status.problems.iter().any(|problem| problem.what.contains("line near is down")), "{status:?}");
    assert!(!format!("{status:?}").contains("far"), "{status:?}");
    let calendar = SetCalendarRequest {
        calendar: Some(Calendar { zone: "UTC".to_owned(), ..Calendar::default() }),
        ..Default::default()
    };
    assert_eq!(PlantClient::new(li).set_calendar(calendar).await.expect_err("changed").code(), Code::PermissionDenied);
}

#[tokio::test]
async fn every_change_and_every_refusal_is_on_record_with_who_what_before_and_why() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let settings = format!("[mysql]\nendpoints = [\"{}\"]\n\n[commands]\nreason_to_close = true\n", server.url());
    let nodes = cluster(dir.path(), 1, &settings).await;
    two_stations(&nodes[0]).await;
    let (_, li) = user(&nodes[0], "li", "viewer").await;
    for _ in 0..3 {
        let remove = RemoveLineRequest { name: "near".to_owned(), key: String::new() };
        LinesClient::new(li.clone()).remove(remove).await.expect_err("a viewer removed a line");
    }
    let at = nodes[0].address();
    assert!(!run(&["--at", &at, "command", "submit", "ours", "valve-close", "--yes"]).status.success());
    let changed = run(&["--at", &at, "line", "set", "near", "baud=9600", "--reason", "schneller, 快", "--yes"]);
    assert!(changed.status.success(), "{}", complaint(&changed));
    let rows = || async {
        let rows = server.sql("SELECT user, what, reason, is_done, times FROM audit ORDER BY act_id")?;
        ["9600", "Lines/Remove", "valve-close"].iter().all(|part| rows.contains(part)).then_some(rows)
    };
    let rows = eventually("everything is in the table", rows).await;
    assert!(rows.contains("near: baud \"2400\" -> \"9600\"\tschneller, 快\t1\t1"), "{rows}");
    let refused = rows.lines().filter(|row| row.starts_with("li\thearth.admin.v1.Lines/Remove"));
    let times: u32 =
        refused.map(|row| row.rsplit('\t').next().expect("a number").parse::<u32>().expect("a number")).sum();
    assert_eq!(times, 3, "{rows}");
    assert!(rows.contains("admin\tvalve-close on meter ours\t\t0\t1"), "{rows}");
    assert!(rows.contains("admin\tset user li: new -> viewer for everything"), "{rows}");
    let shown = run(&["--at", &at, "audit", "--contains", "9600", "-o", "csv"]);
    let shown = String::from_utf8_lossy(&shown.stdout).into_owned();
    assert!(shown.lines().count() == 2 && shown.contains("快"), "{shown}");
}

#[tokio::test]
async fn what_a_user_tries_outside_the_area_is_audited_and_its_policies_are_hidden() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let nodes = cluster(dir.path(), 1, &format!("[mysql]\nendpoints = [\"{}\"]\n", server.url())).await;
    two_stations(&nodes[0]).await;
    user(&nodes[0], "li", "engineer").await;
    restrict(&nodes[0], "li").await;
    let (at, contexts) = (nodes[0].address(), dir.path().join("li.toml"));
    for (name, selector) in [("north", "station=S1"), ("south", "station=S2"), ("plant", "name=*")] {
        assert!(run(&["--at", &at, "schedule", "set", name, "every 1h", "--for", selector, "--yes"]).status.success());
    }
    assert!(run(&["--at", &at, "command", "submit", "theirs", "valve-open", "--yes"]).status.success());
    let authorities = nodes[0].data_dir.join("certificates/authorities.pem").display().to_string();
    let add = ["context", "add", "li", "--at", &at, "--token-file", "-", "--authority", &authorities];
    assert!(run_elsewhere(&contexts, &add, &console_token(&nodes[0], "li").await.1).status.success());
    let li = |line: &str| run_elsewhere(&contexts, &line.split(' ').collect::<Vec<_>>(), "");

    let listed = String::from_utf8(li("schedule list").stdout).expect("text");
    assert_eq!(["north", "south", "plant"].map(|name| listed.contains(name)), [true, false, true], "{listed}");
    let attempts = [
        ("command submit theirs valve-close --yes", "valve-close on meters theirs"),
        ("command submit theirs read-now", "read-now on meter theirs"),
        ("command submit --for station=S2 valve-close --yes", "valve-close on meters station=S2"),
        ("command cancel 1", "Commands/Cancel"),
        ("command pause 1", "Commands/ControlBatch"),
        ("meter set theirs building=7 --yes", "change meter theirs"),
        ("meter disable theirs", "Meters/SetEnabled"),
        ("line remove far --yes", "line far does not exist"),
    ];
    for (line, _) in attempts {
        let refused = li(line);
        assert_eq!(refused.status.code(), Some(1), "{line}: {}", complaint(&refused));
    }
    let refusals = || server.sql("SELECT what, result FROM audit WHERE user = 'li' AND NOT is_done");
    for (line, entry) in attempts {
        eventually(line, async || refusals().filter(|rows| rows.contains(entry))).await;
    }
    let hidden = complaint(&li("command show 1"));
    assert!(hidden.contains("not in your area") && !hidden.contains("command show"), "{hidden}");
}

#[tokio::test]
async fn closing_a_valve_may_need_a_reason_and_a_second_person() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let settings = "[commands]\nreason_to_close = true\nsecond_person_to_close = true\n";
    let nodes = cluster(dir.path(), 1, settings).await;
    two_stations(&nodes[0]).await;
    let at = nodes[0].address();
    let close = ["--at", &at, "command", "submit", "ours", "valve-close", "--yes", "-o", "json"];
    assert!(complaint(&run(&close)).contains("needs a reason"));
    let closed = run(&[&close[..], &["--reason", "not paid"]].concat());
    let command: serde_json::Value = serde_json::from_slice(&closed.stdout).expect("a command");
    assert!(command["detail"].as_str().expect("text").contains("hearth command resume"), "{command}");
    let id = command["id"].as_u64().expect("a number");
    let resume = || ControlBatchRequest { id, order: "resume".to_owned() };
    let same = CommandsClient::new(nodes[0].channel()).control_batch(resume()).await.expect_err("the same person");
    assert!(same.message().contains("second person"), "{same}");
    let (_, li) = user(&nodes[0], "li", "operator").await;
    let resumed = CommandsClient::new(li).control_batch(resume()).await.expect("resumed").into_inner();
    assert_eq!(resumed.paused_at, 0);
    let opened = run(&["--at", &at, "command", "submit", "ours", "valve-open", "--yes", "-o", "json"]);
    assert!(opened.status.success(), "opening needs neither: {}", complaint(&opened));
}

#[tokio::test]
async fn a_browser_gets_a_cookie_that_lets_it_in_until_it_logs_out() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    user(&nodes[0], "li", "viewer").await;
    let body = format!("{{\"user\": \"li\", \"password\": \"{PASSWORD}\"}}");
    let json = "Content-Type: application/json\r\n";
    let answer = nodes[0].request("POST", "/session", json, &body).await;
    let cookie = answer.lines().find_map(|line| line.strip_prefix("set-cookie: ")).expect("a cookie").to_owned();
    assert!(["Secure", "HttpOnly", "SameSite=Strict"].iter().all(|word| cookie.contains(word)), "{cookie}");
    let cookie = format!("Cookie: {}\r\n", cookie.split(';').next().expect("its value"));
    let is_let_in = async |headers: &str| nodes[0].request("GET", "/metrics", headers, "").await.contains("200 OK");
    assert!(is_let_in(&cookie).await && !is_let_in("").await);
    assert!(!is_let_in(&format!("{cookie}Sec-Fetch-Site: cross-site\r\n")).await, "another site used the cookie");
    assert!(nodes[0].request("GET", "/session", &cookie, "").await.contains("\"logged_in\":true"));
    assert!(nodes[0].request("DELETE", "/session", &cookie, "").await.contains("204"));
    assert!(nodes[0].request("GET", "/session", &cookie, "").await.contains("\"logged_in\":false"));
    assert!(!is_let_in(&cookie).await, "it was logged out");
    let wrong = nodes[0].request("POST", "/session", json, "{\"user\": \"li\", \"password\": \"x\"}").await;
    assert!(wrong.contains("401"), "{wrong}");
}
