//! People log in with accounts of their company: real nodes, and a real OpenID provider.

pub mod provider;

use std::io::{BufRead as _, BufReader, Read as _};
use std::path::Path;
use std::process::{Command, Stdio};

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::{
    BeginDeviceLoginRequest, CreateTokenRequest, FinishDeviceLoginRequest, ListUsersRequest, LoginReply, LoginRequest,
    SetUserRequest, WhoAmIRequest,
};
use serde_json::{Value, json};
use tonic::{Code, Status};

use crate::harness::{Node, access, cluster, complaint, eventually, hearth};
use provider::{Provider, SECRET};

/// Logs in by a code, which the person called `name` enters.
async fn log_in(node: &Node, provider: &Provider, name: &str) -> Result<LoginReply, Status> {
    let mut access = AccessClient::new(node.console_with(""));
    let begun = access.begin_device_login(BeginDeviceLoginRequest {}).await.expect("it begins").into_inner();
    let finish = FinishDeviceLoginRequest { device_code: begun.device_code };
    let early = access.finish_device_login(finish.clone()).await.expect("an answer").into_inner();
    assert_eq!(early.login, None, "nobody has entered the code");
    let page = provider.log_in(name, &begun.address_with_code).await;
    assert!(page.contains("Success"), "{page}");
    let finished = access.finish_device_login(finish).await?.into_inner();
    Ok(finished.login.expect("the code was entered"))
}

/// `hearth` with a file of logins of its own, which begins as that of the first administrator.
fn hearth_at(contexts: &Path) -> Command {
    let mut command = hearth();
    command.env(access::VARIABLE, contexts);
    command
}

#[tokio::test]
async fn a_person_at_a_terminal_enters_a_code_in_a_browser_and_is_logged_in() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    provider.set_people(&json!({ "li": { "groups": ["golf", "heating"] } }));
    let nodes = cluster(dir.path(), 1, &provider.settings()).await;
    let contexts = dir.path().join("contexts.toml");
    std::fs::copy(access::contexts(), &contexts).expect("copied");
    let mut login = hearth_at(&contexts)
        .args(["login", "--openid", "--at", &nodes[0].address()])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("hearth runs");
    let mut said = BufReader::new(login.stderr.take().expect("its output"));
    let mut text = String::new();
    while !text.contains("user_code=") {
        assert!(said.read_line(&mut text).expect("text") > 0, "{text}");
    }
    let page = text.split_whitespace().last().expect("an address");
    assert!(provider.log_in("li", page).await.contains("Success"));
    said.read_to_string(&mut text).expect("text");
    let output = login.wait_with_output().expect("it ends");
    text += &String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && text.contains("you are logged in as openid:li"), "{text}");
    let me = hearth_at(&contexts).args(["user", "me", "-o", "json"]).output().expect("hearth runs");
    assert!(me.status.success(), "{}", complaint(&me));
    let me: Value = serde_json::from_slice(&me.stdout).expect("JSON");
    assert_eq!((me["role"].as_str(), me["is_openid"].as_bool()), (Some("operator"), Some(true)), "{me}");
    let kept = std::fs::read_to_string(&contexts).expect("a file");
    let tokens: Vec<_> = kept.lines().filter_map(|line| line.strip_prefix("token = ")).collect();
    text += &std::fs::read_to_string(nodes[0].log()).expect("a log");
    for secret in tokens.iter().map(|token| token.trim_matches('"')).chain([SECRET]) {
        assert!(!text.contains(secret), "{secret} was written: {text}");
    }
}

/// The value of a header.
fn header<'a>(answer: &'a str, name: &str) -> Vec<&'a str> {
    let lines = answer.split("\r\n\r\n").next().expect("a head").lines();
    lines.filter_map(|line| line.strip_prefix(name)?.strip_prefix(": ")).collect()
}

#[tokio::test]
async fn a_browser_comes_back_from_the_provider_and_is_logged_in_at_any_node() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    provider.set_people(&json!({ "li": { "groups": "heating" } }));
    let nodes = cluster(dir.path(), 2, &provider.settings()).await;
    let ways = nodes[0].request("GET", "/session", "", "").await;
    assert!(ways.contains("\"openid\":true"), "{ways}");
    let begun = nodes[0].request("GET", "/session/openid", "", "").await;
    let cookie = header(&begun, "set-cookie")[0];
    assert!(["Secure", "HttpOnly", "SameSite=Lax"].iter().all(|word| cookie.contains(word)), "{cookie}");
    let back = provider.log_in("li", header(&begun, "location")[0]).await;
    let path = back.strip_prefix("https://localhost").expect("it comes back to hearth");
    let cookie = format!("Cookie: {}\r\nSec-Fetch-Site: cross-site\r\n", cookie.split(';').next().expect("its value"));
    let stranger = || async { Some(nodes[1].request("GET", path, "", "").await).filter(|answer| !answer.is_empty()) };
    let stranger = eventually("the other node answers", stranger).await;
    assert!(stranger.contains("403") && stranger.contains("has not begun this login"), "{stranger}");
    let done = nodes[1].request("GET", path, &cookie, "").await;
    assert!(done.contains("303") && header(&done, "location") == ["/"], "{done}");
    let login = header(&done, "set-cookie").into_iter().find(|cookie| cookie.starts_with("__Host-hearth="));
    let login = format!("Cookie: {}\r\n", login.expect("a login").split(';').next().expect("its value"));
    assert!(nodes[0].request("GET", "/metrics", &login, "").await.contains("200 OK"));
    let again = nodes[0].request("GET", path, &cookie, "").await;
    assert!(again.contains("403") && again.contains("does not know this login any more"), "{again}");
}

#[tokio::test]
async fn the_company_says_at_each_login_who_may_do_what() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    let nodes = cluster(dir.path(), 1, &provider.settings()).await;
    provider.set_people(&json!({ "li": { "groups": ["golf", "chess"] } }));
    let refused = log_in(&nodes[0], &provider, "li").await.expect_err("li has no role");
    assert!(
        refused.code() == Code::PermissionDenied && refused.message().contains("groups is golf, chess"),
        "{refused}"
    );
    let role = async |groups: Value| {
        provider.set_people(&json!({ "li": { "groups": groups } }));
        let login = log_in(&nodes[0], &provider, "li").await.expect("li has a role");
        (login.user.expect("li").role, nodes[0].console_with(&login.token))
    };
    let (first, early) = role(json!(["heating"])).await;
    let (second, _) = role(json!(["heating", "heads"])).await;
    assert_eq!((first.as_str(), second.as_str()), ("operator", "admin"));
    let me = AccessClient::new(early).who_am_i(WhoAmIRequest {}).await.expect("li").into_inner();
    assert_eq!(me.role, "admin", "the earlier login has the role of the user, too");
    let (third, _) = role(json!(["heating"])).await;
    assert_eq!(third, "operator");
}

#[tokio::test]
async fn people_of_the_company_have_no_other_way_in_that_outlives_their_login() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    provider.set_people(&json!({ "admin": { "groups": "heads" } }));
    let nodes = cluster(dir.path(), 1, &provider.settings()).await;
    let login = log_in(&nodes[0], &provider, "admin").await.expect("logged in");
    let mut own = AccessClient::new(nodes[0].console_with(&login.token));
    let request = CreateTokenRequest { user: String::new(), name: "for ever".to_owned(), valid_ms: 0 };
    let token = own.create_token(request).await.expect("a token").into_inner().details.expect("its details");
    assert!(token.expires_at <= login.expires_at, "{token:?} outlives the login, which ends at {}", login.expires_at);
    let password = Some("a password of a test".to_owned());
    let with_password = SetUserRequest { name: "openid:admin".to_owned(), password, ..SetUserRequest::default() };
    assert_eq!(own.set_user(with_password).await.expect_err("a password").code(), Code::InvalidArgument);
    let without = LoginRequest { user: "openid:admin".to_owned(), password: String::new() };
    assert_eq!(own.login(without).await.expect_err("let in").code(), Code::Unauthenticated);
    // The cluster's own administrator with the same name is somebody else.
    let users = own.list_users(ListUsersRequest {}).await.expect("users").into_inner().users;
    let users: Vec<_> = users.iter().map(|user| (user.name.as_str(), user.is_openid)).collect();
    assert_eq!(users, [("admin", false), ("openid:admin", true)]);
}

/// The name and the role that a login has now.
async fn rights(node: &Node, login: &LoginReply) -> Result<(String, String), Code> {
    let me = AccessClient::new(node.console_with(&login.token)).who_am_i(WhoAmIRequest {}).await;
    me.map(|me| (me.get_ref().name.clone(), me.into_inner().role)).map_err(|refused| refused.code())
}

fn user(name: &str, role: &str) -> Result<(String, String), Code> {
    Ok((name.to_owned(), role.to_owned()))
}

fn two_called_li() -> Value {
    json!({ "1": { "preferred_username": "li", "groups": "/heating" }, "2": { "preferred_username": "li", "groups": "/heads" } })
}

#[tokio::test]
async fn two_people_with_one_name_are_two_users_and_a_new_name_makes_no_new_user() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    provider.set_people(&two_called_li());
    let nodes = cluster(dir.path(), 1, &provider.settings()).await;
    let first = log_in(&nodes[0], &provider, "1").await.expect("logged in");
    let second = log_in(&nodes[0], &provider, "2").await.expect("logged in");
    assert_eq!(rights(&nodes[0], &first).await, user("openid:li", "operator"));
    assert_eq!(rights(&nodes[0], &second).await, user("openid:li~2", "admin"));
    provider.set_people(&json!({ "1": { "preferred_username": "wang", "groups": "heating" } }));
    let renamed = log_in(&nodes[0], &provider, "1").await.expect("logged in");
    assert_eq!(rights(&nodes[0], &renamed).await, user("openid:li", "operator"));
}

#[tokio::test]
async fn a_provider_that_has_the_device_flow_only_for_public_clients_is_asked_without_the_secret() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(provider) = Provider::start(dir.path()) else { return };
    provider.set_people(&json!({ "li": { "groups": "heating" } }));
    let nodes =
        cluster(dir.path(), 1, &provider.settings().replace("client_id = \"hearth\"", "client_id = \"public\"")).await;
    let login = log_in(&nodes[0], &provider, "li").await.expect("logged in");
    assert_eq!(rights(&nodes[0], &login).await, user("openid:li", "operator"));
}
