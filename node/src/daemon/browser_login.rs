//! Logins of browsers: the token is in a cookie that scripts cannot read and other sites cannot use.
//!
//! ```text
//!   GET /session                                    --> {"logged_in": .., "openid": ..}; openid: there is also the way of openid_login
//!   POST /session    {"user": .., "password": ..}   --> 200 and the cookie, or 401
//!   POST /session    {"link": .., "password": ..}   --> the same by the code of a login link, with a new password
//!   DELETE /session                                 --> 204; the token is not valid any more
//! ```

use ::api::Admin;
use api_messages::admin as api;
use api_messages::admin::access_server::Access as _;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::header::{CONTENT_TYPE, SET_COOKIE};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use axum::{Extension, Json};
use message_codes::Message;
use security::caller::Caller;
use serde::Deserialize;

/// Browsers take a cookie with this prefix only over TLS, for this host alone.
const COOKIE: &str = "__Host-hearth";
/// The header that tells the fewest characters of a password, when a new one is refused.
const PASSWORD_LENGTH: &str = "hearth-password-length";

#[derive(Deserialize)]
#[serde(untagged)]
enum Login {
    ByPassword { user: String, password: String },
    ByLink { link: String, password: String },
}

/// The token in the cookie, if there is one. A request that another site has made does not count.
pub(super) fn token(headers: &HeaderMap) -> Option<&str> {
    let site = headers.get("sec-fetch-site").and_then(|value| value.to_str().ok());
    if site.is_some_and(|site| site != "same-origin" && site != "none") {
        return None;
    }
    cookie(headers, COOKIE)
}

/// The value of the cookie called `name`.
pub(super) fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let cookies = headers.get_all("cookie").into_iter().filter_map(|value| value.to_str().ok());
    let mut cookies = cookies.flat_map(|value| value.split(';'));
    cookies.find_map(|cookie| cookie.trim().strip_prefix(name)?.strip_prefix('='))
}

pub(super) async fn log_in(
    State(admin): State<Admin>,
    Extension(caller): Extension<Caller>,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    // A form of another site cannot have this type.
    let is_json = headers.get(CONTENT_TYPE).is_some_and(|kind| kind.as_bytes().starts_with(b"application/json"));
    let Some(login) = serde_json::from_slice(&body).ok().filter(|_| is_json) else {
        return (StatusCode::BAD_REQUEST, "send {\"user\": .., \"password\": ..} as application/json\n")
            .into_response();
    };
    let admin = admin.for_caller(caller);
    let reply = match login {
        Login::ByPassword { user, password } => {
            admin.login(tonic::Request::new(api::LoginRequest { user, password })).await
        }
        Login::ByLink { link, password } => {
            admin.login_by_link(tonic::Request::new(api::LoginByLinkRequest { code: link, password })).await
        }
    };
    match reply {
        Ok(reply) => {
            let reply = reply.into_inner();
            ([(SET_COOKIE, login_cookie(&admin, &reply.token))], Json(reply.user)).into_response()
        }
        Err(status) => match Message::from(&status).parameter("least") {
            Some(least) => ([(PASSWORD_LENGTH, least)], refused(&status)).into_response(),
            None => refused(&status),
        },
    }
}

pub(super) fn login_cookie(admin: &Admin, token: &str) -> String {
    let life = admin.login_life().as_secs();
    format!("{COOKIE}={token}; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age={life}")
}

pub(super) fn refused(status: &tonic::Status) -> Response {
    let code = match status.code() {
        tonic::Code::InvalidArgument => StatusCode::BAD_REQUEST,
        tonic::Code::ResourceExhausted => StatusCode::TOO_MANY_REQUESTS,
        tonic::Code::Unauthenticated => StatusCode::UNAUTHORIZED,
        tonic::Code::PermissionDenied => StatusCode::FORBIDDEN,
        tonic::Code::FailedPrecondition => StatusCode::CONFLICT,
        tonic::Code::Unimplemented => StatusCode::NOT_FOUND,
        _ => StatusCode::SERVICE_UNAVAILABLE,
    };
    (code, format!("{}\n", status.message())).into_response()
}

pub(super) async fn log_out(State(admin): State<Admin>, Extension(caller): Extension<Caller>) -> Response {
    let expired = format!("{COOKIE}=; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=0");
    if let Some(user) = caller.user() {
        let request =
            tonic::Request::new(api::RemoveTokenRequest { id: format!("{:016x}", user.token), ..Default::default() });
        if let Err(status) = admin.for_caller(caller).remove_token(request).await {
            return (StatusCode::SERVICE_UNAVAILABLE, format!("{}\n", status.message())).into_response();
        }
    }
    (StatusCode::NO_CONTENT, [(SET_COOKIE, expired)]).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(pairs: &[(&'static str, &str)]) -> HeaderMap {
        pairs.iter().map(|(name, value)| (name.parse().expect("a name"), value.parse().expect("a value"))).collect()
    }

    #[test]
    fn the_cookie_counts_only_in_requests_of_the_console_itself() {
        let cookie = ("cookie", "a=1; __Host-hearth=hearth_x; b=2");
        assert_eq!(token(&headers(&[cookie])), Some("hearth_x"));
        assert_eq!(token(&headers(&[cookie, ("sec-fetch-site", "same-origin")])), Some("hearth_x"));
        for other in ["cross-site", "same-site"] {
            assert_eq!(token(&headers(&[cookie, ("sec-fetch-site", other)])), None);
        }
        assert_eq!(token(&headers(&[("cookie", "__Host-hearthy=x")])), None);
    }
}
