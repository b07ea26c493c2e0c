//! `POST /push`: deliveries of gateways, network servers and IoT platforms, to any node.
//!
//! ```text
//!   token --> its line --> room for the body --> body --> Intake::deliver --> 200 and the receipt
//!    401                    413, 415, 429        408         400, 503
//! ```
//!
//! Nothing of the body is kept before the token is known and its source has room.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::{Body, HttpBody as _};
use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::http::{StatusCode, Version, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use axum::{Json, Router};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use cluster::Cluster;
use futures::StreamExt as _;
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::LineId;
use plant_state::radio::DeliveryToken;
use security::tls::port::Connection;
use security::token::Token;
use serde::Serialize;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use crate::{Delivery, DeliveryError, Intake, Messages, RETRY_LATER, Rejection, TimeSource, lock};

const BODY_BYTES_MAX: usize = 4 << 20;
/// The bodies of one source that are under way on one node. Each counts with at least [`BODY_BYTES_MIN`].
const SOURCE_BYTES_MAX: usize = 32 << 20;
const BODY_BYTES_MIN: usize = 64 << 10;
/// How long a delivery waits for room before it is told to come again.
const ROOM_TIMEOUT: Duration = Duration::from_secs(2);
const BODY_TIMEOUT: Duration = Duration::from_secs(60);
const DISCARD_TIMEOUT: Duration = Duration::from_secs(1);
/// Tokens that this node does not know are looked up by so many requests at once.
const UNKNOWN_TOKENS: usize = 8;
const RETRY_AFTER_S: &str = "10";
const NAME_CHARACTERS_MAX: usize = 64;

#[derive(Debug, Clone)]
struct Service {
    intake: Intake,
    cluster: Cluster,
    unknown_tokens: Arc<Semaphore>,
    room: Arc<Mutex<HashMap<LineId, Arc<Semaphore>>>>,
}

/// A request whose body may be read.
struct Admitted {
    line: LineId,
    gateway: String,
    _room: OwnedSemaphorePermit,
}

/// A delivery that is not acknowledged.
#[derive(Debug, Serialize)]
struct Refused {
    #[serde(skip)]
    status: StatusCode,
    code: &'static str,
    error: String,
}

impl Refused {
    fn new(status: StatusCode, code: &'static str, error: impl Into<String>) -> Self {
        Self { status, code, error: error.into() }
    }

    fn later(error: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, RETRY_LATER, error)
    }

    fn too_large() -> Self {
        let error = format!("the body has more than {BODY_BYTES_MAX} bytes: send its messages in several requests");
        Self::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", error)
    }
}

impl IntoResponse for Refused {
    fn into_response(self) -> Response {
        let hint = match self.status {
            StatusCode::UNAUTHORIZED => Some([(header::WWW_AUTHENTICATE, "Basic realm=\"hearth delivery\"")]),
            StatusCode::SERVICE_UNAVAILABLE | StatusCode::TOO_MANY_REQUESTS => {
                Some([(header::RETRY_AFTER, RETRY_AFTER_S)])
            }
            _ => None,
        };
        (self.status, hint, Json(&self)).into_response()
    }
}

/// It checks its callers itself: a delivery token is no user's.
pub fn routes(intake: Intake, cluster: Cluster) -> Router {
    let service =
        Service { intake, cluster, unknown_tokens: Arc::new(Semaphore::new(UNKNOWN_TOKENS)), room: Arc::default() };
    // The Things Stack appends the path of a message type, which is often `/`.
    let methods = post(push).get(verify);
    Router::new().route("/push", methods.clone()).route("/push/", methods).with_state(service)
}

/// A name that is safe to show, and that a message could have too.
pub fn gateway_name(name: &str) -> Result<String, Message> {
    let is_sound =
        !name.trim().is_empty() && name.chars().count() <= NAME_CHARACTERS_MAX && !name.contains(char::is_control);
    is_sound.then(|| name.trim().to_owned()).ok_or_else(|| {
        let name: String = name.chars().take(NAME_CHARACTERS_MAX).flat_map(char::escape_debug).collect();
        coded!(error::GatewayNameWrong { name, most: NAME_CHARACTERS_MAX })
    })
}

async fn push(State(service): State<Service>, request: Request) -> Result<Response, Refused> {
    let (head, body) = request.into_parts();
    let Admitted { line, gateway, _room } = match service.admit(&head, body.size_hint().exact()).await {
        Ok(admitted) => admitted,
        Err(refused) if head.version == Version::HTTP_2 => {
            discard(body).await;
            return Err(refused);
        }
        Err(refused) => return Err(refused),
    };
    let late = |_| {
        Refused::new(StatusCode::REQUEST_TIMEOUT, "too-slow", "the body did not arrive within 60 s: send less at once")
    };
    let body = timeout(BODY_TIMEOUT, read(body)).await.map_err(late).flatten();
    let messages = Messages::Texts(vec![text(body.inspect_err(|refused| service.count(line, &gateway, refused))?)]);
    let delivered =
        service.intake.deliver(Delivery { line, messages, gateway, time_source: TimeSource::StatedOrArrival }).await;
    // The node's last report may not have counted it.
    service.refuse_if_stopping()?;
    match delivered {
        Ok(receipt) if receipt.has_no_message() => Ok((StatusCode::BAD_REQUEST, Json(receipt)).into_response()),
        Ok(receipt) => Ok(Json(receipt).into_response()),
        Err(error @ DeliveryError::Failed) => {
            Err(Refused::new(StatusCode::INTERNAL_SERVER_ERROR, "failed", error.to_string()))
        }
        Err(error) => Err(Refused::later(error.to_string())),
    }
}

/// OneNET checks a new address by asking for `msg` back. People check their token in the same way.
async fn verify(State(service): State<Service>, request: Request) -> Result<Response, Refused> {
    let (head, _) = request.into_parts();
    service.authenticate(&head).await?;
    let text = parameter(&head, "msg").unwrap_or_else(|| "the token is valid: deliver with POST\n".to_owned());
    Ok(([(header::X_CONTENT_TYPE_OPTIONS, "nosniff")], text).into_response())
}

impl Service {
    /// Of a request whose body has this `length`.
    async fn admit(&self, head: &Parts, length: Option<u64>) -> Result<Admitted, Refused> {
        let DeliveryToken { line, name, .. } = self.authenticate(head).await?;
        let gateway = parameter(head, "gateway").map_or_else(|| Ok(name.clone()), |name| gateway_name(&name));
        let gateway = gateway.map_err(|why| Refused::new(StatusCode::BAD_REQUEST, "bad-gateway-name", why.text));
        let gateway = gateway.inspect_err(|refused| self.count(line, &name, refused))?;
        let room = self.room_for_request(head, line, length).await;
        let room = room.inspect_err(|refused| self.count(line, &gateway, refused))?;
        Ok(Admitted { line, gateway, _room: room })
    }

    async fn room_for_request(
        &self,
        head: &Parts,
        line: LineId,
        length: Option<u64>,
    ) -> Result<OwnedSemaphorePermit, Refused> {
        if head.headers.get(header::CONTENT_ENCODING).is_some_and(|encoding| encoding != "identity") {
            let error = "the body is compressed: send it as it is";
            return Err(Refused::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "compressed", error));
        }
        self.refuse_if_stopping()?;
        self.room_for(line, length).await
    }

    /// Nobody knows how many messages a body has that was not read, so it counts as one.
    fn count(&self, line: LineId, gateway: &str, refused: &Refused) {
        let why = refused.error.clone();
        self.intake.count_rejection(Rejection { line, gateway, messages: 1, code: refused.code, why });
    }

    fn refuse_if_stopping(&self) -> Result<(), Refused> {
        if self.intake.closed.is_cancelled() {
            return Err(Refused::later("this node is stopping: deliver to another node, or retry later"));
        }
        Ok(())
    }

    async fn authenticate(&self, head: &Parts) -> Result<DeliveryToken, Refused> {
        let refused = || {
            self.intake.metrics.login_refused();
            let error = "no valid delivery token: send one of `hearth radio token create` as a bearer token, as the password, or as ?token=";
            Refused::new(StatusCode::UNAUTHORIZED, "token-invalid", error)
        };
        let token = shown_token(head).as_deref().and_then(Token::parse_delivery).ok_or_else(refused)?;
        let mut state = self.intake.state();
        if !state.radio.tokens.contains_key(&token.id) {
            // It may have been made a moment ago, on another node.
            let _turn = self
                .unknown_tokens
                .try_acquire()
                .map_err(|_| Refused::later("too many unknown tokens at once: retry later"))?;
            let newest = self.cluster.read().await;
            state = newest.map_err(|error| Refused::later(format!("the token cannot be checked: {error}")))?.state;
        }
        let known =
            state.radio.tokens.get(&token.id).filter(|known| token.has_hash(&known.hash)).ok_or_else(refused)?;
        head.extensions.get::<Connection>().into_iter().for_each(Connection::is_known);
        Ok(known.clone())
    }

    async fn room_for(&self, line: LineId, length: Option<u64>) -> Result<OwnedSemaphorePermit, Refused> {
        let length = length.map_or(Ok(BODY_BYTES_MAX), usize::try_from);
        let length = length.ok().filter(|length| *length <= BODY_BYTES_MAX).ok_or_else(Refused::too_large)?;
        let source = self.intake.state().registry.source_of(line).map_or(line, |source| source.id);
        let room =
            Arc::clone(lock(&self.room).entry(source).or_insert_with(|| Arc::new(Semaphore::new(SOURCE_BYTES_MAX))));
        let permit = timeout(ROOM_TIMEOUT, room.acquire_many_owned(length.max(BODY_BYTES_MIN) as u32)).await;
        let busy = || {
            Refused::new(
                StatusCode::TOO_MANY_REQUESTS,
                RETRY_LATER,
                "this source sends more than the node can take: retry later",
            )
        };
        permit.ok().and_then(Result::ok).ok_or_else(busy)
    }
}

/// Not every sender can set a header.
fn shown_token(head: &Parts) -> Option<String> {
    let header = head.headers.get(header::AUTHORIZATION).and_then(|value| value.to_str().ok()?.trim().split_once(' '));
    match header {
        Some((scheme, token)) if scheme.eq_ignore_ascii_case("bearer") => Some(token.to_owned()),
        Some((scheme, login)) if scheme.eq_ignore_ascii_case("basic") => {
            let login = String::from_utf8(BASE64_STANDARD.decode(login.trim()).ok()?).ok()?;
            Some(login.split_once(':')?.1.to_owned())
        }
        _ => parameter(head, "token"),
    }
}

fn parameter(head: &Parts, name: &str) -> Option<String> {
    let mut pairs = url::form_urlencoded::parse(head.uri.query()?.as_bytes());
    pairs.find(|(key, _)| key == name).map(|(_, value)| value.into_owned())
}

/// Reads `body` into a buffer that is no larger than the room that was taken for it.
async fn read(body: Body) -> Result<Vec<u8>, Refused> {
    let announced = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
    let mut bytes = Vec::with_capacity(announced.min(BODY_BYTES_MAX));
    let mut parts = body.into_data_stream();
    while let Some(part) = parts.next().await {
        let part = part
            .map_err(|error| Refused::new(StatusCode::BAD_REQUEST, "body-broken", format!("{error}: send it again")))?;
        let needed = bytes.len() + part.len();
        if needed > BODY_BYTES_MAX {
            return Err(Refused::too_large());
        }
        if needed > bytes.capacity() {
            bytes.reserve_exact(needed.next_power_of_two().min(BODY_BYTES_MAX) - bytes.len());
        }
        bytes.extend_from_slice(&part);
    }
    Ok(bytes)
}

/// An answer that comes before the end of the body resets the stream, and curl 7 then shows only that.
async fn discard(body: Body) {
    let parts = body.into_data_stream().take_while(|part| std::future::ready(part.is_ok()));
    let _ = timeout(DISCARD_TIMEOUT, parts.count()).await;
}

/// UTF-8, or else ISO 8859-1 as Elvaco's gateways send it.
pub fn text(bytes: Vec<u8>) -> String {
    match String::from_utf8(bytes) {
        Ok(text) if text.starts_with('\u{FEFF}') => text.replacen('\u{FEFF}', "", 1),
        Ok(text) => text,
        Err(other) => other.into_bytes().into_iter().map(char::from).collect(),
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use futures::stream;

    use super::*;

    #[tokio::test]
    async fn the_buffer_of_a_body_in_parts_stays_within_the_limit() {
        let parts = std::iter::repeat_n(vec![b'x'; 100_000], 41).map(Ok::<_, Infallible>);
        let bytes = read(Body::from_stream(stream::iter(parts))).await.expect("within the limit");
        assert_eq!(bytes.len(), 4_100_000);
        assert_eq!(bytes.capacity(), BODY_BYTES_MAX);
    }
}
