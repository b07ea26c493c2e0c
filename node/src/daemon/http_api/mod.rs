//! The API as JSON over HTTP (docs/guide/api.md). Each request becomes a gRPC call within this process, so the gate, the areas, the
//! limits and the audit log are those of gRPC.
//!
//! ```text
//!   POST /api/v1/SERVICE/METHOD            a message, JSON Lines for a stream, or the bytes of a file
//!   GET  /api/v1/SERVICE/METHOD?FIELD=..   the same, of a call that only reads
//!   GET  /api/v1/readings.csv, feed.csv    or .jsonl
//!   GET  /api/v1/openapi.json
//! ```

mod compression;
mod downloads;
mod errors;
mod files;
mod grpc;
mod json_parts;
mod origins;
mod request;
mod times;
mod wrong_values;

use std::sync::OnceLock;

use api_messages::json_calls::{JsonCall, OPENAPI, Reply};
use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::{Request, State};
use axum::http::header::{ALLOW, CACHE_CONTROL, CONTENT_TYPE, X_CONTENT_TYPE_OPTIONS};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use axum::routing::any;
use cluster::Cluster;
use downloads::Download;
use files::FileName;
use futures::{StreamExt as _, TryStreamExt as _, stream};
use grpc::{Grpc, Replies};
use lists::csv_writer::BYTE_ORDER_MARK;
use message_codes::coded;
use message_codes::escaped;
use prost::DecodeError;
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
    let (mut head, mut body) = request.into_parts();
    // The router drops the body of the response.
    if head.method == Method::HEAD {
        head.method = Method::GET;
    }
    let config = api.cluster.settings().get();
    let response = match origins::preflight(&config.access, &head) {
        Some(response) => response,
        None => api.dispatch(&head, &mut body).await.unwrap_or_else(|status| errors::response(&status, &head.method)),
    };
    let is_too_large = [StatusCode::PAYLOAD_TOO_LARGE, StatusCode::TOO_MANY_REQUESTS].contains(&response.status());
    request::discard(body, is_too_large).await;
    let mut response = compression::if_accepted(&head, response);
    origins::share(&config.access, &head, &mut response);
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
        let plant_zone = self.cluster.state().state.plant.calendar.zone.clone();
        if let Some(download) = Download::named(name) {
            return if is_get {
                download.answer(&grpc, query, &plant_zone).await
            } else {
                Ok(not_allowed(head, "GET"))
            };
        }
        let call =
            JsonCall::named(name).ok_or_else(|| coded!(error::CallUnknown { call: escaped(path) }).not_found())?;
        let is_allowed = head.method == Method::POST || is_get && call.only_reads;
        if !is_allowed {
            return Ok(not_allowed(head, if call.only_reads { "GET, POST" } else { "POST" }));
        }
        let mut fields = request::query_fields(query);
        let returns_file = matches!(call.reply, Reply::File(_));
        let wants_bom = returns_file && files::take_bom(&mut fields)?;
        let file_name = OnceLock::new();
        let request = async {
            let encoded = if is_get {
                let zone = times::zone(fields.get("zone"), &plant_zone)?;
                request::from_query(call, fields, &zone)?
            } else {
                request::from_body(call, body).await?
            };
            if returns_file {
                file_name.get_or_init(|| FileName::of_call(call, &encoded));
            }
            Ok(encoded)
        };
        let mut replies = grpc.call(call, request).await?;
        match call.reply {
            Reply::Message(to_json) => {
                let message = to_json(&replies.only().await?).map_err(grpc::undecodable)?;
                Ok(([(CONTENT_TYPE, JSON)], line(&message)).into_response())
            }
            Reply::Stream(to_json) => Ok(lines(replies, to_json)),
            Reply::File(data) => {
                file(replies, data, file_name.get_or_init(|| FileName::of_call(call, &[])), wants_bom).await
            }
        }
    }
}

/// A stream as JSON Lines, of which the last may be an error.
fn lines(replies: Replies, to_json: fn(&[u8]) -> Result<Value, DecodeError>) -> Response {
    let messages = replies.into_stream().map(move |message| to_json(&message?).map_err(grpc::undecodable));
    let lines = messages.map(|message| Ok::<_, Status>(line(&message.unwrap_or_else(|status| errors::body(&status)))));
    ([(CONTENT_TYPE, JSON_LINES)], Body::from_stream(lines)).into_response()
}

/// The `data` of all parts. An error before the first byte gets its status, and a later one breaks the response off.
async fn file(
    replies: Replies,
    data: fn(&[u8]) -> Result<Vec<u8>, DecodeError>,
    name: &FileName,
    wants_bom: bool,
) -> Result<Response, Status> {
    let mut parts = replies
        .into_stream()
        .map(move |part| data(&part?).map_err(grpc::undecodable))
        .try_filter(|data| std::future::ready(!data.is_empty()))
        .boxed();
    let mut first = parts.try_next().await?.unwrap_or_default();
    if wants_bom && name.is_csv() && !first.starts_with(BYTE_ORDER_MARK.as_bytes()) {
        first = [BYTE_ORDER_MARK.as_bytes(), &first].concat();
    }
    Ok((name.headers(), Body::from_stream(stream::iter([Ok(first)]).chain(parts))).into_response())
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
