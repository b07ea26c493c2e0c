//! Lets the pages of `access.allowed_origins` call the API (CORS).
//!
//! Credentials are never allowed, so a browser sends such a page's own token, but neither the console's cookie nor a stored password.

use axum::http::header::{
    ACCESS_CONTROL_ALLOW_HEADERS, ACCESS_CONTROL_ALLOW_METHODS, ACCESS_CONTROL_ALLOW_ORIGIN,
    ACCESS_CONTROL_EXPOSE_HEADERS, ACCESS_CONTROL_MAX_AGE, ACCESS_CONTROL_REQUEST_METHOD, ORIGIN, VARY,
};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use base::config::Access;

const EXPOSED: &str = "content-disposition, hearth-cursor, hearth-deleted, hearth-has-more, retry-after";

fn allowed_origin<'a>(access: &Access, request: &'a Parts) -> Option<&'a HeaderValue> {
    request.headers.get(ORIGIN).filter(|origin| origin.to_str().is_ok_and(|origin| access.allows_origin(origin)))
}

/// The answer, if this is the preflight request of an allowed page.
pub(super) fn preflight(access: &Access, request: &Parts) -> Option<Response> {
    allowed_origin(access, request)?;
    let is_preflight = request.method == Method::OPTIONS && request.headers.contains_key(ACCESS_CONTROL_REQUEST_METHOD);
    let allowed = [
        (ACCESS_CONTROL_ALLOW_METHODS, "GET, HEAD, POST"),
        (ACCESS_CONTROL_ALLOW_HEADERS, "authorization, content-type, hearth-if-match, hearth-reason"),
        (ACCESS_CONTROL_MAX_AGE, "600"),
    ];
    is_preflight.then(|| (StatusCode::NO_CONTENT, allowed).into_response())
}

/// Lets an allowed page read `response`, also if it is an error.
pub(super) fn share(access: &Access, request: &Parts, response: &mut Response) {
    let Some(origin) = allowed_origin(access, request) else { return };
    let headers = response.headers_mut();
    headers.insert(ACCESS_CONTROL_ALLOW_ORIGIN, origin.clone());
    headers.insert(ACCESS_CONTROL_EXPOSE_HEADERS, HeaderValue::from_static(EXPOSED));
    headers.append(VARY, HeaderValue::from_static("origin"));
}
