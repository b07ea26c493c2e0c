//! Logins of browsers with accounts of the company.
//!
//! ```text
//!   GET /session/openid        --> to the provider, with a cookie for the way
//!   GET /session/openid/done   <-- the provider sends the browser here   --> the cookie of a login, and to /
//! ```
//!
//! A browser that comes from another site does not send the cookie of the login with its very first request for `/`, but with all that
//! this page makes.

use api::Admin;
use axum::extract::State;
use axum::http::header::{CACHE_CONTROL, HOST, LOCATION, SET_COOKIE};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, StatusCode, Uri};
use axum::response::{AppendHeaders, IntoResponse as _, Response};
use axum::{Extension, Json};
use security::caller::Caller;
use security::openid::AuthorizationResponse;
use serde_json::json;
use url::{Url, form_urlencoded};

use super::browser_login::{cookie, login_cookie, refused};

/// Unlike the cookie of a login, it comes back with a browser that another site has sent.
const COOKIE: &str = "__Host-hearth-openid";
/// How long a person may take at the provider, s.
const COOKIE_SECONDS: u32 = 600;
const DONE: &str = "/session/openid/done";

/// Tells a browser whether it is logged in, and else what its login page can offer. Everybody may ask: so nobody is refused, and
/// recorded, only for opening the console.
pub(super) async fn ways(State(admin): State<Admin>, Extension(caller): Extension<Caller>) -> Response {
    let ways = json!({ "logged_in": caller.user().is_some(), "openid": admin.has_openid() });
    ([(CACHE_CONTROL, "no-store")], Json(ways)).into_response()
}

pub(super) async fn begin(
    State(admin): State<Admin>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(back) = back(&uri, &headers) else { return no_host() };
    match admin.for_caller(caller).begin_browser_login(&back).await {
        Ok(login) => {
            let cookie = way_cookie(&login.secret, COOKIE_SECONDS);
            let headers =
                [(LOCATION, login.address.into()), (SET_COOKIE, cookie), (CACHE_CONTROL, "no-store".to_owned())];
            (StatusCode::SEE_OTHER, headers).into_response()
        }
        Err(status) => refused(&status),
    }
}

pub(super) async fn finish(
    State(admin): State<Admin>,
    Extension(caller): Extension<Caller>,
    uri: Uri,
    headers: HeaderMap,
) -> Response {
    let Some(back) = back(&uri, &headers) else { return no_host() };
    let secret = cookie(&headers, COOKIE).unwrap_or_default().to_owned();
    let is_used = [(SET_COOKIE, way_cookie("", 0)), (CACHE_CONTROL, "no-store".to_owned())];
    let login = admin.for_caller(caller).finish_browser_login(back, secret, returned(&uri)).await;
    match login {
        Ok(login) => {
            let more = [(SET_COOKIE, login_cookie(&admin, &login.token)), (LOCATION, "/".to_owned())];
            (StatusCode::SEE_OTHER, AppendHeaders(is_used), AppendHeaders(more)).into_response()
        }
        Err(status) => (AppendHeaders(is_used), refused(&status)).into_response(),
    }
}

/// Where the provider sends the browser: to the address by which it has come here.
fn back(uri: &Uri, headers: &HeaderMap) -> Option<String> {
    let host = headers.get(HOST).and_then(|host| host.to_str().ok());
    let host = uri.authority().map(Authority::as_str).or(host)?;
    let address = Url::parse(&format!("https://{host}{DONE}")).ok()?;
    (address.path() == DONE).then(|| address.into())
}

fn no_host() -> Response {
    (StatusCode::BAD_REQUEST, "the request does not say by which address this node was reached\n").into_response()
}

fn way_cookie(secret: &str, seconds: u32) -> String {
    format!("{COOKIE}={secret}; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age={seconds}")
}

fn returned(uri: &Uri) -> AuthorizationResponse {
    let mut returned = AuthorizationResponse::default();
    for (name, value) in form_urlencoded::parse(uri.query().unwrap_or_default().as_bytes()) {
        match &*name {
            "code" => returned.code = value.into_owned(),
            "state" => returned.state = value.into_owned(),
            "error" => returned.error = value.into_owned(),
            "error_description" => returned.error_description = value.into_owned(),
            _ => {}
        }
    }
    returned
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_provider_sends_the_browser_back_to_the_address_by_which_it_came() {
        let headers = |host: &str| HeaderMap::from_iter([(HOST, host.parse().expect("a value"))]);
        let path = Uri::from_static("/session/openid");
        let address = |host: &str| back(&path, &headers(host));
        assert_eq!(address("hearth.example:7400").as_deref(), Some("https://hearth.example:7400/session/openid/done"));
        let whole = Uri::from_static("https://a.example:7400/session/openid");
        assert_eq!(back(&whole, &HeaderMap::new()).as_deref(), Some("https://a.example:7400/session/openid/done"));
        for wrong in ["", "a b", "a.example/x?"] {
            assert_eq!(address(wrong), None, "{wrong:?}");
        }
    }
}
