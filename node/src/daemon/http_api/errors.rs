//! A gRPC status as an HTTP response.

use axum::Json;
use axum::http::header::{RETRY_AFTER, WWW_AUTHENTICATE};
use axum::http::{Method, StatusCode};
use axum::response::{IntoResponse as _, Response};
use message_codes::Message;
use message_codes::error::{FeedExpired, FeedRestored, FeedSelectorChanged, NotLoggedIn, TokenInvalid};
use serde_json::{Value, json};
use tonic::{Code, Status};

const CORRECT: &str = "correct the request as the error says; repeating it unchanged does not help";
const CHECK: &str = "a change may or may not have been made: check that before you repeat it";

struct Meaning {
    name: &'static str,
    http: StatusCode,
    remedy: &'static str,
}

const fn meaning(code: Code) -> Meaning {
    let (name, http, remedy) = match code {
        Code::InvalidArgument => ("invalid-argument", StatusCode::BAD_REQUEST, CORRECT),
        Code::Unauthenticated => {
            ("unauthenticated", StatusCode::UNAUTHORIZED, "send a valid token as `Authorization: Bearer TOKEN`")
        }
        Code::PermissionDenied => {
            ("permission-denied", StatusCode::FORBIDDEN, "use the token of a user with the required role and area")
        }
        Code::NotFound => ("not-found", StatusCode::NOT_FOUND, CORRECT),
        Code::AlreadyExists => ("already-exists", StatusCode::CONFLICT, CORRECT),
        Code::FailedPrecondition => {
            ("failed-precondition", StatusCode::CONFLICT, "do what the error says, and then repeat the request")
        }
        Code::Aborted => ("aborted", StatusCode::CONFLICT, "read the state again, and then repeat the request"),
        Code::OutOfRange => ("out-of-range", StatusCode::PAYLOAD_TOO_LARGE, "send the request in parts"),
        Code::ResourceExhausted => ("resource-exhausted", StatusCode::TOO_MANY_REQUESTS, "repeat the request later"),
        Code::Unimplemented => ("unimplemented", StatusCode::NOT_IMPLEMENTED, CORRECT),
        Code::Unavailable => {
            ("unavailable", StatusCode::SERVICE_UNAVAILABLE, "repeat the request later, or on another node")
        }
        Code::DeadlineExceeded => ("deadline-exceeded", StatusCode::GATEWAY_TIMEOUT, CHECK),
        Code::Cancelled => ("cancelled", StatusCode::INTERNAL_SERVER_ERROR, CHECK),
        Code::Unknown | Code::Ok => ("unknown", StatusCode::INTERNAL_SERVER_ERROR, CHECK),
        Code::Internal => ("internal", StatusCode::INTERNAL_SERVER_ERROR, "see the node's log"),
        Code::DataLoss => ("data-loss", StatusCode::INTERNAL_SERVER_ERROR, "see the node's log"),
    };
    Meaning { name, http, remedy }
}

fn is_gap(message: &Message) -> bool {
    [FeedExpired::CODE, FeedRestored::CODE, FeedSelectorChanged::CODE].contains(&message.code.as_str())
}

/// The text of an error, without advice that is for the command line.
fn text(message: &Message) -> &str {
    match message.code.as_str() {
        NotLoggedIn::CODE => "the request has no token",
        TokenInvalid::CODE => "the token is not valid, or not any more",
        _ => &message.text,
    }
}

pub(super) fn body(status: &Status) -> Value {
    let message = Message::from(status);
    let Meaning { name, remedy, .. } = meaning(status.code());
    let remedy =
        if is_gap(&message) { "fetch what the error names, and continue with the parameter `cursor`" } else { remedy };
    let code = if message.code.is_empty() { name } else { &message.code };
    json!({ "error": text(&message), "code": code, "parameters": message.parameters, "grpc_status": name, "remedy": remedy })
}

pub(super) fn response(status: &Status, method: &Method) -> Response {
    let http = if is_gap(&Message::from(status)) { StatusCode::GONE } else { meaning(status.code()).http };
    let hint = match http {
        // Spreadsheets then ask for a password.
        StatusCode::UNAUTHORIZED if method == Method::GET => {
            Some([(WWW_AUTHENTICATE, "Basic realm=\"hearth: the password is a token\"")])
        }
        StatusCode::UNAUTHORIZED => Some([(WWW_AUTHENTICATE, "Bearer")]),
        StatusCode::SERVICE_UNAVAILABLE | StatusCode::TOO_MANY_REQUESTS => Some([(RETRY_AFTER, "5")]),
        _ => None,
    };
    (http, hint, Json(body(status))).into_response()
}
