//! The ways of docs/guide/connect.md, with real peers.

mod certificate;
mod feed;
pub mod followers;
mod grafana;
mod home_assistant;
mod http;
mod interop;
mod limits;
mod logins;
mod outlets;
mod pacing;
mod restores;

use std::collections::BTreeSet;
use std::process::{Command, Output};

use serde_json::Value;

use crate::harness::{Node, access};

/// It trusts the cluster's authority, and shows the administrator's token.
pub fn curl(node: &Node, path: &str) -> Command {
    let mut curl = anonymous_curl(node, path);
    curl.args(["--oauth2-bearer", &access::token(&node.data_dir)]);
    curl
}

pub fn anonymous_curl(node: &Node, path: &str) -> Command {
    let mut curl = plain_curl();
    curl.arg("--cacert")
        .arg(node.data_dir.join("certificates/authorities.pem"))
        .arg(format!("https://{}{path}", node.address()));
    curl
}

/// The status follows the body, in a line of its own.
fn plain_curl() -> Command {
    let mut curl = Command::new("curl");
    curl.args([
        "--disable",
        "--silent",
        "--show-error",
        "--noproxy",
        "*",
        "--max-time",
        "60",
        "--write-out",
        "\n%{http_code}",
    ]);
    curl
}

/// Returns the port of `app`. It has a thread of its own, since a test blocks while it runs a command.
pub fn serve(app: axum::Router) -> u16 {
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    listener.set_nonblocking(true).expect("it can be polled");
    let port = listener.local_addr().expect("it is bound").port();
    let serve = async move { axum::serve(tokio::net::TcpListener::from_std(listener).expect("a listener"), app).await };
    std::thread::spawn(move || {
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime").block_on(serve)
    });
    port
}

/// The status and the body.
pub fn fetch(curl: &mut Command) -> (u16, String) {
    let Output { stdout, .. } = curl.output().expect("curl runs");
    let text = String::from_utf8_lossy(&stdout);
    let (body, status) = text.rsplit_once('\n').expect("a status");
    (status.parse().expect("a number"), body.to_owned())
}

pub fn json(text: &str) -> Value {
    serde_json::from_str(text).expect(text)
}

/// Meter and slot, as `plant::readings` gives them.
fn keys<'a>(rows: impl IntoIterator<Item = &'a Value>) -> BTreeSet<String> {
    rows.into_iter().map(|row| format!("{}\t{}", row["meter_id"], row["slot"])).collect()
}
