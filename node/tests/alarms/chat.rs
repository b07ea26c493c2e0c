//! Alarms through a node to stand-ins for the chat services. Each takes only its own form of message, and refuses as its service does.

use std::collections::HashMap;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use aws_lc_rs::hmac;
use axum::http::{StatusCode, Uri};
use axum::routing::post;
use axum::{Json, Router};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::refusals::{problem, silence_a_line, tried};
use super::*;

const SECRET: &str = "SECret";

type Query = HashMap<String, String>;

struct Service {
    format: &'static str,
    /// The text of a message that the service takes.
    text: fn(&Query, &Value) -> Option<String>,
    accepted: (StatusCode, &'static str),
    refused: (StatusCode, &'static str),
    /// What hearth adds to the refusal.
    remedy: &'static str,
}

fn sign(key: &str, message: &str) -> String {
    STANDARD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes()), message.as_bytes()))
}

/// Signatures are valid for an hour.
fn is_recent(seconds: u64) -> bool {
    std::time::UNIX_EPOCH.elapsed().expect("a clock").as_secs().abs_diff(seconds) < 3_600
}

async fn refused_and_then_delivered(service: Service) {
    let Service { format, text, accepted, refused, remedy } = service;
    let (is_open, texts) = (Arc::<AtomicBool>::default(), Arc::<Mutex<Vec<String>>>::default());
    let (open, received) = (Arc::clone(&is_open), Arc::clone(&texts));
    let bot = move |uri: Uri, Json(body): Json<Value>| async move {
        let query: Query =
            url::form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes()).into_owned().collect();
        let is_allowed = open.load(Ordering::SeqCst) && query.get("key").is_some_and(|key| key == "k");
        let Some(text) = text(&query, &body).filter(|_| is_allowed) else { return refused };
        received.lock().expect("no bot panics").push(text);
        accepted
    };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("its address");
    tokio::spawn(async { axum::serve(listener, Router::new().route("/send", post(bot))).await });
    let dir = tempfile::tempdir().expect("a scratch directory");
    let secret = dir.path().join("secret");
    std::fs::write(&secret, format!("{SECRET}\n")).expect("written");
    let settings = format!(
        "{FAST}[alarms.webhook]\nurl = \"http://{address}/send?key=k\"\nformat = \"{format}\"\nsecret_file = {secret:?}\n"
    );
    let nodes = cluster(dir.path(), 1, &settings).await;
    let (error, _) = tried(&nodes[0]);
    assert!(error.contains(refused.1) && error.contains(remedy), "{error}");
    silence_a_line(dir.path(), &nodes[0]);
    assert!(problem(&nodes[0], "alarms-not-sent").await.contains(refused.1));
    is_open.store(true, Ordering::SeqCst);
    let told = || async { texts.lock().expect("no bot panics").iter().find(|text| text.contains("line L1")).cloned() };
    assert!(eventually("the alarm is delivered", told).await.contains("what to do"));
    let answer = format!("{} {}", accepted.0, accepted.1);
    assert_eq!(tried(&nodes[0]), (String::new(), answer.trim().to_owned()));
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_that_dingtalk_refuses_with_status_200_waits_until_it_is_taken() {
    let service = Service {
        format: "dingtalk",
        text: |query, body| {
            let millis = query.get("timestamp")?;
            let is_signed = *query.get("sign")? == sign(SECRET, &format!("{millis}\n{SECRET}"));
            let is_sound = is_signed && is_recent(millis.parse::<u64>().ok()? / 1_000) && body["msgtype"] == "text";
            body["text"]["content"].as_str().filter(|_| is_sound).map(str::to_owned)
        },
        accepted: (StatusCode::OK, r#"{"errcode":0,"errmsg":"ok"}"#),
        refused: (StatusCode::OK, r#"{"errcode":310000,"errmsg":"sign not match"}"#),
        remedy: "secret_file",
    };
    refused_and_then_delivered(service).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_that_wecom_refuses_with_status_200_waits_until_it_is_taken() {
    let service = Service {
        format: "wecom",
        text: |_, body| {
            let text = body["text"]["content"].as_str()?;
            (body["msgtype"] == "text" && text.len() <= 2_048).then(|| text.to_owned())
        },
        accepted: (StatusCode::OK, r#"{"errcode":0,"errmsg":"ok"}"#),
        refused: (StatusCode::OK, r#"{"errcode":93000,"errmsg":"invalid webhook url"}"#),
        remedy: "alarms.webhook.url",
    };
    refused_and_then_delivered(service).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_that_feishu_refuses_with_status_200_waits_until_it_is_taken() {
    let service = Service {
        format: "feishu",
        text: |_, body| {
            let (seconds, element) = (body["timestamp"].as_str()?, &body["content"]["post"]["zh_cn"]["content"][0][0]);
            let is_signed =
                body["sign"] == sign(&format!("{seconds}\n{SECRET}"), "") && is_recent(seconds.parse().ok()?);
            let is_sound = is_signed && body["msg_type"] == "post" && element["tag"] == "text";
            element["text"].as_str().filter(|_| is_sound).map(str::to_owned)
        },
        accepted: (StatusCode::OK, r#"{"StatusCode":0,"StatusMessage":"success","code":0,"data":{},"msg":"success"}"#),
        refused: (StatusCode::OK, r#"{"code":19021,"msg":"sign match fail"}"#),
        remedy: "secret_file",
    };
    refused_and_then_delivered(service).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_for_an_archived_slack_channel_waits_until_it_is_taken() {
    let service = Service {
        format: "slack",
        text: |_, body| body["text"].as_str().map(str::to_owned),
        accepted: (StatusCode::OK, "ok"),
        refused: (StatusCode::GONE, "channel_is_archived"),
        remedy: "alarms.webhook.url",
    };
    refused_and_then_delivered(service).await;
}

/// A connector reports its rate limit with status 200; a workflow accepts with 202.
#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_that_teams_throttles_with_status_200_waits_until_it_is_taken() {
    let service = Service {
        format: "teams",
        text: |_, body| {
            let (attachment, card) = (&body["attachments"][0], &body["attachments"][0]["content"]);
            let is_card = attachment["contentType"] == "application/vnd.microsoft.card.adaptive";
            let is_sound = body["type"] == "message" && is_card && card["type"] == "AdaptiveCard";
            let blocks = card["body"].as_array().filter(|_| is_sound)?;
            blocks.iter().map(|block| block["inlines"][0]["text"].as_str()).collect()
        },
        accepted: (StatusCode::ACCEPTED, ""),
        refused: (StatusCode::OK, "Microsoft Teams endpoint returned HTTP error 429"),
        remedy: "",
    };
    refused_and_then_delivered(service).await;
}
