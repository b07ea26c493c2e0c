//! The API as JSON over HTTP (docs/guide/api.md). Each request becomes a gRPC call within this process, so the gate, the areas, the
//! limits and the audit log are those of gRPC.
//!
//! ```text
//!   POST /api/v1/SERVICE/METHOD            a message, JSON Lines for a stream, or the bytes of a file
//!   GET  /api/v1/SERVICE/METHOD?FIELD=..   a file that a viewer may download
//!   GET  /api/v1/readings.csv, feed.csv    or .jsonl
//!   GET  /api/v1/openapi.json
//! ```

mod downloads;
mod errors;
mod grpc;
mod request;

use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::header::{ALLOW, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use axum::routing::any;
use cluster::Cluster;
use downloads::Download;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use grpc::{Grpc, Replies};
use protocol::api::json_calls::{JsonCall, OPENAPI, Reply};
use protocol::api::{Caller, caller_of};
use protocol::coded;
use protocol::codes::escaped;
use serde_json::Value;
use tonic::Status;

const PREFIX: &str = "/api/v1/";
const JSON: &str = "application/json";
const JSON_LINES: &str = "application/x-ndjson";

#[derive(Clone)]
struct HttpApi {
    /// The gRPC services, behind the gate.
    services: Router,
    cluster: Cluster,
}

pub(super) fn routes(services: Router, cluster: Cluster) -> Router {
    Router::new().route("/api/{*call}", any(answer)).with_state(HttpApi { services, cluster })
}

async fn answer(State(api): State<HttpApi>, request: Request) -> Response {
    let (head, mut body) = request.into_parts();
    let response =
        api.dispatch(&head, &mut body).await.unwrap_or_else(|status| errors::response(&status, &head.method));
    request::discard(body).await;
    ([(CACHE_CONTROL, "no-store"), (X_CONTENT_TYPE_OPTIONS, "nosniff")], response).into_response()
}

impl HttpApi {
    async fn dispatch(&self, head: &Parts, body: &mut Body) -> Result<Response, Status> {
        let path = head.uri.path();
        let name = path.strip_prefix(PREFIX).unwrap_or_default();
        let is_get = head.method == Method::GET;
        if name == "openapi.json" {
            return Ok(if is_get {
                ([(CONTENT_TYPE, JSON)], OPENAPI).into_response()
            } else {
                not_allowed(head, "GET")
            });
        }
        let grpc = Grpc::new(self.services.clone(), head);
        let query = head.uri.query().unwrap_or_default();
        if let Some(download) = Download::named(name) {
            let plant_zone = self.cluster.state().state.plant.calendar.zone.clone();
            return if is_get {
                download.answer(&grpc, query, &plant_zone).await
            } else {
                Ok(not_allowed(head, "GET"))
            };
        }
        let call =
            JsonCall::named(name).ok_or_else(|| coded!(error::CallUnknown { call: escaped(path) }).not_found())?;
        let is_download = matches!(call.reply, Reply::File(_)) && caller_of(&call.path()) == Some(Caller::Viewer);
        let replies = if head.method == Method::POST {
            grpc.call(call, request::from_body(call, body)).await?
        } else if is_get && is_download {
            grpc.call(call, async { request::encode(call, request::query_fields(query)) }).await?
        } else {
            return Ok(not_allowed(head, if is_download { "GET, POST" } else { "POST" }));
        };
        respond(call.reply, replies).await
    }
}

async fn respond(reply: Reply, mut replies: Replies) -> Result<Response, Status> {
    match reply {
        Reply::Message(to_json) => {
            let message = to_json(&replies.only().await?).map_err(grpc::undecodable)?;
            Ok(([(CONTENT_TYPE, JSON)], line(&message)).into_response())
        }
        Reply::Stream(to_json) => {
            let messages = replies.into_stream().map(move |message| to_json(&message?).map_err(grpc::undecodable));
            let lines =
                messages.map(|message| Ok::<_, Status>(line(&message.unwrap_or_else(|status| errors::body(&status)))));
            Ok(([(CONTENT_TYPE, JSON_LINES)], Body::from_stream(lines)).into_response())
        }
        Reply::File(data) => {
            let mut parts = replies
                .into_stream()
                .map(move |part| data(&part?).map_err(grpc::undecodable))
                .try_filter(|data| std::future::ready(!data.is_empty()))
                .boxed();
            // An error before the first byte gets its status. A later one breaks the response off.
            let first = parts.try_next().await?;
            let headers = [(CONTENT_TYPE, "application/octet-stream"), (CONTENT_DISPOSITION, "attachment")];
            Ok((headers, Body::from_stream(stream::iter(first.map(Ok)).chain(parts))).into_response())
        }
    }
}

fn line(value: &Value) -> Bytes {
    let mut line = serde_json::to_vec(value).unwrap_or_default();
    line.push(b'\n');
    line.into()
}

fn not_allowed(head: &Parts, allowed: &'static str) -> Response {
    let status =
        coded!(error::MethodNotAllowed { call: head.uri.path(), method: head.method, allowed }).invalid_argument();
    (StatusCode::METHOD_NOT_ALLOWED, [(ALLOW, allowed)], errors::response(&status, &head.method)).into_response()
}
