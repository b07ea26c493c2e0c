//! Makes a gRPC call within this process, as the sender of an HTTP request.

use std::convert::Infallible;

use api_messages::json_calls::JsonCall;
use axum::Router;
use axum::body::{Body, Bytes};
use axum::extract::Request;
use axum::http::header::{AUTHORIZATION, CONTENT_TYPE, COOKIE, ORIGIN};
use axum::http::request::Parts;
use axum::http::{Extensions, HeaderMap, HeaderValue, Method};
use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use futures::{Stream, stream};
use http_body_util::BodyExt as _;
use prost::bytes::{Buf as _, BufMut as _, BytesMut};
use security::tls::port::Connection;
use tokio::sync::oneshot;
use tonic::{Code, Status};
use tower::ServiceExt as _;

use crate::daemon::request_limits::FRAME_HEAD_BYTES;

const SITE: &str = "sec-fetch-site";

pub(super) struct Grpc {
    services: Router,
    headers: HeaderMap,
    extensions: Extensions,
}

/// The encoded messages of a reply.
pub(super) struct Replies {
    /// `None` once the call has ended.
    body: Option<Body>,
    received: BytesMut,
}

impl Grpc {
    pub(super) fn new(services: Router, head: &Parts) -> Self {
        let mut extensions = Extensions::new();
        if let Some(connection) = head.extensions.get::<Connection>() {
            extensions.insert(connection.clone());
        }
        Self { services, headers: metadata(&head.method, &head.headers), extensions }
    }

    /// `request` is awaited only once the gate has let the caller in, so a stranger's body is never read.
    pub(super) async fn call(
        &self,
        call: &JsonCall,
        request: impl Future<Output = Result<Vec<u8>, Status>>,
    ) -> Result<Replies, Status> {
        let (ask, asked) = oneshot::channel();
        let (give, given) = oneshot::channel::<Bytes>();
        let body = Body::from_stream(stream::once(async move {
            let _ = ask.send(());
            given.await
        }));
        let mut inner = Request::post(call.path()).body(body).map_err(|error| Status::internal(error.to_string()))?;
        *inner.headers_mut() = self.headers.clone();
        *inner.extensions_mut() = self.extensions.clone();
        let supply = async {
            if asked.await.is_ok() {
                let _ = give.send(frame(&request.await?));
            }
            std::future::pending::<Result<Infallible, Status>>().await
        };
        let response = tokio::select! {
            biased;
            Err(status) = supply => return Err(status),
            Ok(response) = self.services.clone().oneshot(inner) => response,
        };
        match Status::from_header_map(response.headers()) {
            Some(status) if status.code() != Code::Ok => Err(status),
            Some(_) => Ok(Replies { body: None, received: BytesMut::new() }),
            None => Ok(Replies { body: Some(response.into_body()), received: BytesMut::new() }),
        }
    }
}

impl Replies {
    /// Of a call that is no stream.
    pub(super) async fn only(&mut self) -> Result<Bytes, Status> {
        self.next().await?.ok_or_else(|| Status::internal("the call has no reply"))
    }

    /// It ends after an error.
    pub(super) fn into_stream(self) -> impl Stream<Item = Result<Bytes, Status>> + Send {
        stream::try_unfold(self, async |mut replies| Ok(replies.next().await?.map(|message| (message, replies))))
    }

    pub(super) async fn next(&mut self) -> Result<Option<Bytes>, Status> {
        loop {
            if let Some(message) = self.whole_message() {
                return Ok(Some(message));
            }
            let Some(body) = &mut self.body else { return Ok(None) };
            let frame = body.frame().await.ok_or_else(|| Status::unknown("the call has ended without a status"))?;
            match frame.map_err(|error| Status::unknown(error.to_string()))?.into_data() {
                Ok(data) => self.received.extend_from_slice(&data),
                Err(frame) => {
                    self.body = None;
                    let status = frame.trailers_ref().and_then(Status::from_header_map);
                    return status.filter(|status| status.code() != Code::Ok).map_or(Ok(None), Err);
                }
            }
        }
    }

    fn whole_message(&mut self) -> Option<Bytes> {
        let length = self.received.get(1..FRAME_HEAD_BYTES)?.get_u32() as usize;
        if self.received.len() < FRAME_HEAD_BYTES + length {
            return None;
        }
        self.received.advance(FRAME_HEAD_BYTES);
        Some(self.received.split_to(length).freeze())
    }
}

#[expect(clippy::needless_pass_by_value, reason = "the shape that map_err takes")]
pub(super) fn undecodable(error: prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

fn frame(message: &[u8]) -> Bytes {
    let mut frame = BytesMut::with_capacity(FRAME_HEAD_BYTES + message.len());
    frame.put_u8(0);
    frame.put_u32(u32::try_from(message.len()).unwrap_or(u32::MAX));
    frame.put_slice(message);
    frame.freeze()
}

/// Who calls and why, as the gate expects it.
fn metadata(method: &Method, headers: &HeaderMap) -> HeaderMap {
    let mut metadata = HeaderMap::new();
    metadata.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    if let Some(authorization) = headers.get(AUTHORIZATION) {
        metadata.insert(AUTHORIZATION, bearer(authorization, method, headers).unwrap_or(HeaderValue::from_static("")));
    }
    if !may_be_from_another_site(method, headers) {
        metadata.extend(headers.get_all(COOKIE).iter().map(|cookie| (COOKIE, cookie.clone())));
    }
    let reason =
        headers.get("hearth-reason").and_then(|reason| HeaderValue::try_from(STANDARD_NO_PAD.encode(reason)).ok());
    if let Some(reason) = reason {
        metadata.insert("hearth-reason-bin", reason);
    }
    if let Some(tag) = headers.get(api_messages::etag::IF_MATCH) {
        metadata.insert(api_messages::etag::IF_MATCH, tag.clone());
    }
    metadata
}

/// A token may also be the password of Basic authentication. Browsers remember that as they do a cookie, so it counts only for a GET.
fn bearer(authorization: &HeaderValue, method: &Method, headers: &HeaderMap) -> Option<HeaderValue> {
    let (scheme, credentials) = authorization.to_str().ok()?.split_once(' ')?;
    let token = if scheme.eq_ignore_ascii_case("bearer") {
        credentials.trim().to_owned()
    } else if scheme.eq_ignore_ascii_case("basic")
        && method == Method::GET
        && !may_be_from_another_site(method, headers)
    {
        let login = String::from_utf8(STANDARD.decode(credentials.trim()).ok()?).ok()?;
        login.split_once(':')?.1.to_owned()
    } else {
        return None;
    };
    HeaderValue::try_from(format!("Bearer {token}")).ok()
}

/// Another site can have a browser post a form or plain text, but no JSON with a cookie: no preflight request allows that.
fn may_be_from_another_site(method: &Method, headers: &HeaderMap) -> bool {
    let is_json = headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/json"));
    let is_foreign = match headers.get(SITE) {
        Some(site) => site != "same-origin" && site != "none",
        None => headers.contains_key(ORIGIN),
    };
    is_foreign || method != Method::GET && !is_json
}
