//! A gateway's connections to the nodes, by HTTP/2.

use std::cell::RefCell;
use std::collections::HashMap;
use std::future::poll_fn;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::pin::pin;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde::Deserialize;
use serde_json::Value;
use tokio::time::timeout;
use tonic::body::Body;
use tonic::codegen::http::{Request, StatusCode};
use tonic::codegen::{Body as _, Service as _};

use crate::programs::{Access, Console};

const CONNECT_LIMIT: Duration = Duration::from_millis(500);

/// The answer to a delivery that is acknowledged.
#[derive(Debug, Clone, Default, Deserialize)]
pub struct Receipt {
    pub stored: u64,
    pub skipped: u64,
    pub unregistered: u64,
    pub undecoded: u64,
    pub refused: u64,
    pub errors: Vec<Value>,
}

impl Receipt {
    /// Whether each of so many messages is stored, or needless beside another.
    pub const fn takes(&self, messages: usize) -> bool {
        self.stored + self.skipped == messages as u64
    }
}

#[derive(Debug)]
pub struct Uplink {
    /// Has the cluster's authority, which may be replaced.
    contexts: PathBuf,
    token: String,
    limit: Duration,
    connections: RefCell<HashMap<SocketAddr, Console>>,
}

impl Uplink {
    /// A post that has no answer after `limit` fails.
    pub fn new(contexts: &Path, token: &str, limit: Duration) -> Self {
        Self { contexts: contexts.to_owned(), token: token.to_owned(), limit, connections: RefCell::default() }
    }

    /// One attempt. Any answer but 200 is an error.
    pub async fn post(&self, node: SocketAddr, gateway: &str, body: String) -> Result<Receipt> {
        let request = Request::post(format!("/push?gateway={gateway}")).header("content-length", body.len());
        let answer = timeout(self.limit, exchange(self.connection(node)?, request.body(Body::new(body))?)).await;
        let answer = answer.context("no answer in time").flatten();
        let (status, text) = answer.inspect_err(|_| drop(self.connections.borrow_mut().remove(&node)))?;
        ensure!(status == StatusCode::OK, "{node} answers {status}: {}", String::from_utf8_lossy(&text));
        serde_json::from_slice(&text).context("the receipt")
    }

    fn connection(&self, node: SocketAddr) -> Result<Console> {
        let mut connections = self.connections.borrow_mut();
        if let Some(known) = connections.get(&node) {
            return Ok(known.clone());
        }
        let console = Access::load(&self.contexts)?.with_token(&self.token).console(node, CONNECT_LIMIT)?;
        Ok(connections.entry(node).or_insert(console).clone())
    }
}

async fn exchange(mut console: Console, request: Request<Body>) -> Result<(StatusCode, Vec<u8>)> {
    poll_fn(|context| console.poll_ready(context)).await?;
    let (head, body) = console.call(request).await?.into_parts();
    let (mut body, mut text) = (pin!(body), Vec::new());
    while let Some(frame) = poll_fn(|context| body.as_mut().poll_frame(context)).await {
        text.extend(frame?.into_data().unwrap_or_default());
    }
    Ok((head.status, text))
}
