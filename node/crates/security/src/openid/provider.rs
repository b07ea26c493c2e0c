//! The provider: where it is asked for what, the keys that it signs with, and its answers.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::clock::Moment;
use base::config::{self, is_protected};
use jsonwebtoken::jwk::{Jwk, JwkSet, PublicKeyUse};
use reqwest::RequestBuilder;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use url::{Url, form_urlencoded};

use super::OpenIdError;
use super::id_token::Claims;
use crate::http_client::{Answer, HttpClient};

/// Addresses and keys are asked for again after this time.
const KEPT: Duration = Duration::from_secs(3600);
/// Keys are asked for again because of an unknown one only if they are older.
const KEYS_KEPT_MIN: Duration = Duration::from_secs(10);
/// The most characters of a provider's text that are shown.
const TEXT_MAX: usize = 200;

#[derive(Debug)]
pub(super) struct Provider {
    pub settings: config::OpenId,
    http: HttpClient,
    known: Mutex<Cache>,
}

#[derive(Debug, Default)]
struct Cache {
    addresses: Option<(Moment, Arc<Addresses>)>,
    keys: Option<(Moment, Arc<JwkSet>)>,
}

/// What the provider says about itself (OpenID Connect Discovery 1.0, 3).
#[derive(Debug, Deserialize)]
pub(super) struct Addresses {
    issuer: String,
    pub authorization_endpoint: Url,
    token_endpoint: Url,
    jwks_uri: Url,
    pub device_authorization_endpoint: Option<Url>,
    userinfo_endpoint: Option<Url>,
    token_endpoint_auth_methods_supported: Option<Vec<String>>,
    /// Only Entra ID has it.
    cloud_instance_name: Option<String>,
}

/// The two ways to log in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Flow {
    Browser,
    Device,
}

/// How hearth says who it is (RFC 6749, 2.3.1).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ClientAuth {
    /// Id and secret in the header, and the id in the form, too.
    BasicAndId,
    /// Only in the header: Okta takes the id in the form for a second credential.
    Basic,
    /// Id and secret in the form.
    Post,
    /// Only the id.
    Public,
}

/// What a login gives.
#[derive(Deserialize)]
pub(super) struct Tokens {
    pub id_token: String,
    access_token: Option<String>,
}

/// Why the provider refuses something (RFC 6749, 5.2).
#[derive(Debug, Default, Deserialize)]
pub(super) struct Refusal {
    pub error: String,
    #[serde(default)]
    error_description: String,
}

impl Refusal {
    /// Text that came from outside is cut, and has no control characters.
    pub fn new(error: &str, description: &str) -> Self {
        let shown = |text: &str| text.chars().filter(|letter| !letter.is_control()).take(TEXT_MAX).collect();
        Self { error: shown(error), error_description: shown(description) }
    }

    /// As a fault of the settings here or there, and not of a login.
    pub fn of_request(&self) -> OpenIdError {
        let Self { error, error_description } = Self::new(&self.error, &self.error_description);
        OpenIdError::Provider(format!("it refuses the request: {error} {error_description}").trim_end().to_owned())
    }
}

impl From<Refusal> for OpenIdError {
    fn from(refusal: Refusal) -> Self {
        let Refusal { error, error_description } = Refusal::new(&refusal.error, &refusal.error_description);
        match error.as_str() {
            "access_denied" | "authorization_declined" => {
                Self::Refused("the login was refused at the OpenID provider".to_owned())
            }
            "expired_token" => Self::Refused("nobody has entered the code in time: begin the login again".to_owned()),
            "invalid_grant" | "bad_verification_code" => {
                let words = if error_description.is_empty() { error } else { error_description };
                Self::Refused(format!(
                    "the OpenID provider does not know this login any more ({words}): begin it again"
                ))
            }
            _ => refusal.of_request(),
        }
    }
}

fn failed(address: &Url, reason: impl std::fmt::Display) -> OpenIdError {
    OpenIdError::Provider(format!("{address}: {reason}"))
}

impl Provider {
    pub fn new(settings: config::OpenId, http: HttpClient) -> Self {
        Self { settings, http, known: Mutex::default() }
    }

    fn known(&self) -> MutexGuard<'_, Cache> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub async fn addresses(&self) -> Result<Arc<Addresses>, OpenIdError> {
        let now = Moment::now();
        let known = self.known().addresses.clone();
        if let Some((_, addresses)) = known.filter(|(since, _)| now.since(*since) < KEPT) {
            return Ok(addresses);
        }
        let issuer = &self.settings.issuer;
        let address = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
        let address = Url::parse(&address).map_err(|error| OpenIdError::Provider(format!("{address}: {error}")))?;
        let found: Addresses = self.fetch(&address, self.http.get(address.clone())).await?;
        if found.issuer != *issuer {
            let text = format!("it calls itself {}, not {issuer}: correct access.openid.issuer", found.issuer);
            return Err(OpenIdError::Provider(text));
        }
        let more = [&found.device_authorization_endpoint, &found.userinfo_endpoint].into_iter().flatten();
        let all = [&found.authorization_endpoint, &found.token_endpoint, &found.jwks_uri].into_iter().chain(more);
        if let Some(open) = all.into_iter().find(|address| !is_protected(address)) {
            return Err(failed(open, "it is not encrypted"));
        }
        let found = Arc::new(found);
        self.known().addresses = Some((now, Arc::clone(&found)));
        Ok(found)
    }

    /// The key called `id`; without a name, the only one.
    pub async fn key(&self, id: Option<&str>) -> Result<Jwk, OpenIdError> {
        let now = Moment::now();
        let known = self.known().keys.clone();
        if let Some((since, keys)) = known {
            let age = now.since(since);
            match find(&keys, id) {
                Some(key) if age < KEPT => return Ok(key),
                None if age < KEYS_KEPT_MIN => return Err(unknown_key(id)),
                _ => {}
            }
        }
        let keys = self.fetch_keys().await?;
        self.known().keys = Some((now, Arc::clone(&keys)));
        find(&keys, id).ok_or_else(|| unknown_key(id))
    }

    pub async fn fetch_keys(&self) -> Result<Arc<JwkSet>, OpenIdError> {
        let address = self.addresses().await?.jwks_uri.clone();
        self.fetch(&address, self.http.get(address.clone())).await.map(Arc::new)
    }

    /// Asks for tokens, or for a code that a person enters. While the provider refuses how hearth names itself, the next way is
    /// tried; if it takes none, its first refusal is returned.
    pub async fn ask<T: DeserializeOwned>(
        &self,
        flow: Flow,
        address: &Url,
        form: &[(&str, &str)],
    ) -> Result<Result<T, Refusal>, OpenIdError> {
        let mut first = None;
        for auth in self.addresses().await?.client_auths(flow, self.settings.client_secret.get().is_some()) {
            let answer = self.send(address, self.request(*auth, address, form)).await?;
            if answer.status.is_success() {
                return read(address, &answer).map(Ok);
            }
            let refusal: Refusal = serde_json::from_slice(&answer.body).map_err(|_| failed(address, answer.status))?;
            if !["invalid_client", "invalid_request", "unauthorized_client"].contains(&refusal.error.as_str()) {
                return Ok(Err(refusal));
            }
            first.get_or_insert(refusal);
        }
        Ok(Err(first.unwrap_or_default()))
    }

    fn request(&self, auth: ClientAuth, address: &Url, form: &[(&str, &str)]) -> RequestBuilder {
        let (id, secret) = (self.settings.client_id.as_str(), self.settings.client_secret.get().unwrap_or_default());
        let (mut request, mut form) = (self.http.post(address.clone()), form.to_vec());
        if matches!(auth, ClientAuth::BasicAndId | ClientAuth::Basic) {
            // Both are encoded like a form before they are a user and a password.
            let encoded = |text: &str| form_urlencoded::byte_serialize(text.as_bytes()).collect::<String>();
            request = request.basic_auth(encoded(id), Some(encoded(secret)));
        }
        form.extend((auth != ClientAuth::Basic).then_some(("client_id", id)));
        form.extend((auth == ClientAuth::Post).then_some(("client_secret", secret)));
        request.form(&form)
    }

    /// RFC 6749, 4.1.3, and RFC 8628, 3.4.
    pub async fn tokens(&self, flow: Flow, form: &[(&str, &str)]) -> Result<Result<Tokens, Refusal>, OpenIdError> {
        let address = self.addresses().await?.token_endpoint.clone();
        self.ask(flow, &address, form).await
    }

    /// Adds the claims that the provider tells only to those who ask (OpenID Connect Core 1.0, 5.3).
    pub async fn add_user_info(&self, claims: &mut Claims, tokens: &Tokens) -> Result<(), OpenIdError> {
        let addresses = self.addresses().await?;
        let (Some(address), Some(token)) = (&addresses.userinfo_endpoint, &tokens.access_token) else {
            return Ok(());
        };
        let more: Claims = self.fetch(address, self.http.get(address.clone()).bearer_auth(token)).await?;
        if more.get("sub") != claims.get("sub") {
            return Err(failed(address, "it answers for somebody else"));
        }
        for (name, value) in more {
            claims.entry(name).or_insert(value);
        }
        Ok(())
    }

    async fn fetch<T: DeserializeOwned>(&self, address: &Url, request: RequestBuilder) -> Result<T, OpenIdError> {
        let answer = self.send(address, request).await?;
        if answer.status.is_success() { read(address, &answer) } else { Err(failed(address, answer.status)) }
    }

    async fn send(&self, address: &Url, request: RequestBuilder) -> Result<Answer, OpenIdError> {
        let request = request.header("accept", "application/json");
        self.http.send(request).await.map_err(|error| failed(address, error))
    }
}

/// The error names a line and a column, and nothing that the provider sent.
fn read<T: DeserializeOwned>(address: &Url, answer: &Answer) -> Result<T, OpenIdError> {
    serde_json::from_slice(&answer.body).map_err(|error| {
        let (line, column) = (error.line(), error.column());
        failed(address, format!("the answer is not as the standard says, at line {line}, column {column}"))
    })
}

impl Addresses {
    /// In the order in which they are tried. Entra ID has the device flow for public clients only, and so may others.
    fn client_auths(&self, flow: Flow, has_secret: bool) -> &'static [ClientAuth] {
        use ClientAuth::{Basic, BasicAndId, Post, Public};
        let methods = self.token_endpoint_auth_methods_supported.as_ref();
        let takes_basic = methods.is_none_or(|methods| methods.iter().any(|method| method == "client_secret_basic"));
        match (flow, takes_basic) {
            _ if !has_secret => &[Public],
            (Flow::Device, _) if self.cloud_instance_name.is_some() => &[Public],
            (Flow::Device, true) => &[BasicAndId, Basic, Public],
            (Flow::Device, false) => &[Post, Public],
            (Flow::Browser, true) => &[BasicAndId, Basic],
            (Flow::Browser, false) => &[Post],
        }
    }
}

fn find(keys: &JwkSet, id: Option<&str>) -> Option<Jwk> {
    let signs = |key: &&Jwk| !matches!(key.common.public_key_use, Some(PublicKeyUse::Encryption));
    let mut found = keys.keys.iter().filter(signs).filter(|key| id.is_none() || key.common.key_id.as_deref() == id);
    let first = found.next()?;
    (id.is_some() || found.next().is_none()).then(|| first.clone())
}

fn unknown_key(id: Option<&str>) -> OpenIdError {
    let id = id.map_or_else(|| "without a name".to_owned(), |id| format!("{id:?}"));
    OpenIdError::Provider(format!("it signs with a key that it has not published: {id}"))
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use axum::routing::get;
    use axum::{Json, Router};
    use serde_json::{Value, json};

    use super::*;

    /// A provider whose key has the name of the number of questions for it, and which says `more` about itself.
    async fn provider(more: Value) -> Provider {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let issuer = format!("http://{}", listener.local_addr().expect("its address"));
        let at = |path: &str| format!("{issuer}/{path}");
        let mut about = json!({
            "issuer": issuer,
            "authorization_endpoint": at("authorize"),
            "token_endpoint": at("token"),
            "jwks_uri": at("keys"),
            "userinfo_endpoint": at("userinfo"),
        });
        about.as_object_mut().expect("an object").extend(more.as_object().expect("an object").clone());
        let asked = Arc::new(AtomicU32::new(0));
        let keys = move || async move {
            let id = (asked.fetch_add(1, Ordering::Relaxed) + 1).to_string();
            Json(json!({ "keys": [{ "kty": "EC", "crv": "P-256", "x": "AA", "y": "AA", "kid": id }] }))
        };
        let service = Router::new()
            .route("/.well-known/openid-configuration", get(|| async { Json(about) }))
            .route("/userinfo", get(|| async { Json(json!({ "sub": "7", "groups": "heating" })) }))
            .route("/keys", get(keys));
        tokio::spawn(async { axum::serve(listener, service).await });
        let settings = config::OpenId { issuer, ..config::OpenId::default() };
        Provider::new(settings, HttpClient::new(None).expect("a client"))
    }

    #[tokio::test]
    async fn the_keys_are_asked_for_again_because_of_an_unknown_one_but_not_all_the_time() {
        let provider = provider(json!({})).await;
        assert!(provider.key(Some("1")).await.is_ok() && provider.key(None).await.is_ok());
        let early = provider.key(Some("2")).await.expect_err("it is not asked for yet");
        assert!(early.to_string().contains("a key that it has not published: \"2\""), "{early}");
        let before = Moment::now().as_nanos().saturating_sub(u64::try_from(KEYS_KEPT_MIN.as_nanos()).expect("seconds"));
        let keys = provider.known().keys.take().map(|(_, keys)| (Moment::from_nanos(before), keys));
        provider.known().keys = keys;
        assert!(provider.key(Some("1")).await.is_ok(), "a known key needs no question");
        assert!(provider.key(Some("2")).await.is_ok() && provider.key(Some("1")).await.is_err());
    }

    #[tokio::test]
    async fn a_provider_with_another_name_or_an_address_that_is_not_encrypted_is_not_used() {
        let refused = async |more| provider(more).await.addresses().await.expect_err("it is used").to_string();
        let other = refused(json!({ "issuer": "https://other.example" })).await;
        assert!(
            other.contains("it calls itself https://other.example") && other.contains("access.openid.issuer"),
            "{other}"
        );
        let open = refused(json!({ "token_endpoint": "http://login.example/token" })).await;
        assert!(open.contains("http://login.example/token: it is not encrypted"), "{open}");
    }

    #[tokio::test]
    async fn claims_that_are_missing_are_asked_for_and_count_only_for_the_same_person() {
        let provider = provider(json!({})).await;
        let tokens = Tokens { id_token: String::new(), access_token: Some("a".to_owned()) };
        let mut claims = Claims::from_iter([("sub".to_owned(), json!("7"))]);
        provider.add_user_info(&mut claims, &tokens).await.expect("more claims");
        assert_eq!(claims.get("groups"), Some(&json!("heating")));
        let mut other = Claims::from_iter([("sub".to_owned(), json!("8"))]);
        let refused = provider.add_user_info(&mut other, &tokens).await.expect_err("claims of somebody else");
        assert!(refused.to_string().contains("somebody else"), "{refused}");
    }
}
