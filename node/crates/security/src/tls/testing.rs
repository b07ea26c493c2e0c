//! Credentials for tests, all from one authority, and a port that needs no login.

use std::sync::OnceLock;
use std::time::Duration;

use axum::Router;
use base::clock::wall_now;
use base::metrics::Metrics;
use metering_model::meter::NodeId;
use plant_state::access::Authority;
use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use super::authority::{self, Subject};
use super::certificate::NodeName;
use super::credentials::Credentials;
use super::port::Port;

/// The cluster of all tests.
pub const CLUSTER: &str = "test";

pub fn authority() -> &'static Authority {
    static AUTHORITY: OnceLock<Authority> = OnceLock::new();
    AUTHORITY.get_or_init(|| authority::create(CLUSTER, wall_now()).expect("an authority"))
}

pub fn credentials(node: u64) -> Credentials {
    credentials_with(node, &[])
}

fn credentials_with(node: u64, hosts: &[String]) -> Credentials {
    let (name, life) = (NodeName { cluster: CLUSTER.to_owned(), node: NodeId(node) }, Duration::from_secs(3600));
    let subject = Subject { name: &name, hosts, now: wall_now(), life };
    let own = authority::issue(authority(), &subject).expect("a certificate");
    Credentials::in_memory(&own, &authority().certificate, &authority().certificate)
}

/// Serves `app` as node `node` until `stop`. Returns the address.
pub async fn serve(node: u64, app: Router, stop: CancellationToken) -> String {
    serve_with(credentials(node), app, stop).await
}

/// The same, for tests that call the node by any number from 1 to 9.
pub async fn serve_any_node(app: Router, stop: CancellationToken) -> String {
    let name = |node| NodeName { cluster: CLUSTER.to_owned(), node: NodeId(node) }.server_name();
    serve_with(credentials_with(1, &(1..10).map(name).collect::<Vec<_>>()), app, stop).await
}

async fn serve_with(credentials: Credentials, app: Router, stop: CancellationToken) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let address = listener.local_addr().expect("it is bound").to_string();
    let unread_limit = Duration::from_secs(60);
    let clients = super::handshake::Clients::Any;
    tokio::spawn(
        Port { credentials, public_certificate: None, clients, app, metrics: Metrics::default(), unread_limit, stop }
            .serve(listener),
    );
    address
}
