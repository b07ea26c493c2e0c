//! The receiver of an outlet's webhook.

use std::net::{IpAddr, SocketAddr};

use anyhow::{Context as _, Result};
use axum::Router;
use axum::body::Bytes;
use axum::extract::DefaultBodyLimit;
use axum::http::StatusCode;
use axum::routing::post;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

/// It ends when this is dropped.
#[derive(Debug)]
pub struct Webhook {
    address: SocketAddr,
    _server: AbortOnDropHandle<()>,
}

impl Webhook {
    /// `takes` gets each body, and says whether it is acknowledged.
    pub async fn listen(host: IpAddr, takes: impl Fn(&[u8]) -> bool + Clone + Send + Sync + 'static) -> Result<Self> {
        let listener = TcpListener::bind((host, 0)).await.with_context(|| format!("a port on {host}"))?;
        let address = listener.local_addr()?;
        let answer = move |body: Bytes| {
            std::future::ready(if takes(&body) { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE })
        };
        let app = Router::new().route("/", post(answer)).layer(DefaultBodyLimit::disable());
        let server = tokio::spawn(async { drop(axum::serve(listener, app).await) });
        Ok(Self { address, _server: AbortOnDropHandle::new(server) })
    }

    pub fn url(&self) -> String {
        format!("http://{}/", self.address)
    }
}
