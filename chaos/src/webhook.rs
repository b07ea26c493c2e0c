//! The receivers of an outlet's webhook and of alarms.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::{Context as _, Result};
use axum::Router;
use axum::body::Bytes;
use axum::extract::DefaultBodyLimit;
use axum::http::StatusCode;
use axum::routing::post;
use serde::Deserialize;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use crate::clock::Stamp;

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

/// An event of an alarm, as far as it is needed here.
#[derive(Debug, Clone, Deserialize)]
pub struct AlarmEvent {
    pub kind: String,
    pub alarm: NotifiedAlarm,
    /// When it arrived.
    #[serde(skip, default = "Stamp::now")]
    pub arrived: Stamp,
}

#[derive(Debug, Clone, Deserialize)]
pub struct NotifiedAlarm {
    pub number: u64,
    pub opened_at: i64,
    pub parameters: std::collections::HashMap<String, String>,
}

/// Accepts and keeps the events of `[alarms.webhook]`.
#[derive(Debug)]
pub struct AlarmReceiver {
    webhook: Webhook,
    events: Arc<Mutex<Vec<AlarmEvent>>>,
}

impl AlarmReceiver {
    pub async fn listen(host: IpAddr) -> Result<Self> {
        let events = Arc::<Mutex<Vec<AlarmEvent>>>::default();
        let received = Arc::clone(&events);
        let keep = move |body: &[u8]| {
            let event = serde_json::from_slice(body);
            event.map(|event| received.lock().unwrap_or_else(PoisonError::into_inner).push(event)).is_ok()
        };
        Ok(Self { webhook: Webhook::listen(host, keep).await?, events })
    }

    pub fn url(&self) -> String {
        self.webhook.url()
    }

    /// The events that an alarm has opened, in the order of their arrival.
    pub fn openings(&self) -> Vec<AlarmEvent> {
        let events = self.events.lock().unwrap_or_else(PoisonError::into_inner);
        events.iter().filter(|event| event.kind == "opened").cloned().collect()
    }
}
