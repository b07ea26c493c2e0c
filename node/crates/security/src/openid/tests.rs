//! The requests of the device flow, to providers that are strict in different ways.

use std::collections::HashMap;
use std::sync::Mutex;

use axum::http::{HeaderMap, StatusCode};
use axum::routing::{get, post};
use axum::{Json, Router};
use serde_json::{Value, json};

use super::*;

type Fields = HashMap<String, String>;
/// The error for a request, by whether it has credentials in the header, and by its form.
type Rule = fn(bool, &Fields) -> Option<&'static str>;

/// Begins a login and polls once. Returns what came of it, and the forms that the provider got.
async fn poll(about: Value, rule: Rule) -> (Result<DeviceAnswer, OpenIdError>, Vec<Fields>) {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let issuer = format!("http://{}", listener.local_addr().expect("its address"));
    let mut about = about.as_object().expect("an object").clone();
    for name in ["authorization_endpoint", "token_endpoint", "device_authorization_endpoint", "jwks_uri"] {
        about.insert(name.to_owned(), json!(format!("{issuer}/ask")));
    }
    about.insert("issuer".to_owned(), json!(issuer));
    let forms = Arc::<Mutex<Vec<Fields>>>::default();
    let received = Arc::clone(&forms);
    let answer = move |headers: HeaderMap, body: String| async move {
        let form: Fields = url::form_urlencoded::parse(body.as_bytes()).into_owned().collect();
        let pending = form.contains_key("device_code").then_some("authorization_pending");
        let error = rule(headers.contains_key("authorization"), &form).or(pending);
        received.lock().expect("no provider panics").push(form);
        let begun = json!({ "device_code": "a.b", "user_code": "C", "verification_uri": "https://login.example", "expires_in": 900 });
        error.map_or((StatusCode::OK, Json(begun)), |error| (StatusCode::BAD_REQUEST, Json(json!({ "error": error }))))
    };
    let service = Router::new()
        .route("/.well-known/openid-configuration", get(|| async { Json(about) }))
        .route("/ask", post(answer));
    tokio::spawn(async { axum::serve(listener, service).await });
    let secret = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&secret, "s3cret").expect("written");
    let (client_id, client_secret_file) = ("hearth".to_owned(), Some(secret.path().to_owned()));
    let mut settings = config::OpenId { issuer, client_id, client_secret_file, ..config::OpenId::default() };
    settings.read_secret().expect("the secret");
    let openid = OpenId::new(&settings).expect("a client").expect("a provider");
    let answer = async { openid.finish_device_login(&openid.begin_device_login().await?.device_code).await }.await;
    let forms = forms.lock().expect("no provider panics").clone();
    (answer, forms)
}

#[tokio::test]
async fn entra_id_gets_the_client_id_and_never_the_secret() {
    let rule: Rule = |has_header, form| (has_header || !form.contains_key("client_id")).then_some("invalid_client");
    let (answer, forms) = poll(json!({ "cloud_instance_name": "microsoftonline.com" }), rule).await;
    assert!(matches!(answer, Ok(DeviceAnswer::Pending)) && forms.len() == 2, "{answer:?} {forms:?}");
    assert!(forms.iter().all(|form| !form.contains_key("client_secret")));
}

#[tokio::test]
async fn keycloak_gets_a_challenge_and_its_verifier() {
    let (answer, forms) = poll(json!({}), |has_header, _| (!has_header).then_some("invalid_client")).await;
    assert!(matches!(answer, Ok(DeviceAnswer::Pending)), "{answer:?}");
    let [begin, finish] = <[Fields; 2]>::try_from(forms).expect("two requests");
    let field = |form: &Fields, name: &str| form.get(name).cloned().unwrap_or_default();
    assert_eq!(field(&begin, "code_challenge"), code_flow::challenge(&field(&finish, "code_verifier")));
    assert_eq!([field(&begin, "code_challenge_method"), field(&begin, "client_id")], ["S256", "hearth"]);
    assert_eq!(field(&finish, "device_code"), "a.b");
}

#[tokio::test]
async fn a_provider_that_refuses_the_id_beside_the_header_is_asked_without_it() {
    let rule: Rule = |has_header, form| (!has_header || form.contains_key("client_id")).then_some("invalid_request");
    assert!(matches!(poll(json!({}), rule).await.0, Ok(DeviceAnswer::Pending)));
}

#[tokio::test]
async fn a_wrong_secret_is_reported_and_not_what_the_last_attempt_got() {
    let rule: Rule = |has_header, _| Some(if has_header { "unauthorized_client" } else { "invalid_request" });
    let error = poll(json!({}), rule).await.0.expect_err("refused").to_string();
    assert_eq!(error, "the OpenID provider: it refuses the request: unauthorized_client");
}
