//! Requests to the services of one OpenStack cloud, with a token that is renewed before it ends.

use std::collections::HashMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use base::clock::Moment;
use base::config::CloudOptions;
use reqwest::{Method, StatusCode};
use security::http_client::{Answer, HttpClient, HttpError};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::sync::Mutex;

use super::CloudError;
use super::catalog::{self, Service};
use super::credentials::Credentials;
use super::messages::{LoginAnswer, Page, TokenDetails};
use super::rate_limit::RateLimits;

/// For the whole answer. Making a server takes some clouds long.
const ANSWER_LIMIT: Duration = Duration::from_secs(30);
/// Tokens are valid for an hour or longer. A shorter one is refused by the cloud, and renewed then.
const TOKEN_LIFE: Duration = Duration::from_secs(45 * 60);
/// The version of the compute service in which servers are made with tags: since the release Pike.
const COMPUTE_VERSION: &str = "compute 2.52";
const VERSION_HEADER: &str = "OpenStack-API-Version";
/// Pages of one list, at most.
const PAGES_MAX: usize = 1_000;

pub(super) struct Session {
    file: PathBuf,
    /// Which of the clouds in this file.
    cloud: String,
    /// In place of its `cacert`.
    authority: Option<PathBuf>,
    login: Mutex<Option<Login>>,
    rate_limits: RateLimits,
}

#[derive(Clone)]
struct Login {
    client: HttpClient,
    token: String,
    options: Arc<CloudOptions>,
    /// Has the addresses of the services.
    details: TokenDetails,
    since: Moment,
}

impl Session {
    pub(super) fn new(file: &Path, cloud: &str, authority: Option<&Path>) -> Self {
        Self {
            file: file.to_owned(),
            cloud: cloud.to_owned(),
            authority: authority.map(Path::to_owned),
            login: Mutex::new(None),
            rate_limits: RateLimits::default(),
        }
    }

    pub(super) async fn get<T: DeserializeOwned>(&self, service: Service, path: &str) -> Result<T, CloudError> {
        accepted(service, &self.ask(Method::GET, service, path, None).await?)
    }

    /// `None`: the service answers 404.
    pub(super) async fn find<T: DeserializeOwned>(
        &self,
        service: Service,
        path: &str,
    ) -> Result<Option<T>, CloudError> {
        let answer = self.ask(Method::GET, service, path, None).await?;
        if answer.status == StatusCode::NOT_FOUND { Ok(None) } else { accepted(service, &answer).map(Some) }
    }

    /// All pages of a list.
    pub(super) async fn list<T: DeserializeOwned>(&self, service: Service, path: &str) -> Result<Vec<T>, CloudError> {
        let list = path.split_once('?').map_or(path, |(list, _)| list);
        let (mut all, mut path) = (Vec::new(), path.to_owned());
        for _ in 0..PAGES_MAX {
            let mut page: Page<T> = self.get(service, &path).await?;
            all.append(&mut page.all);
            match page.next_query().map(|query| format!("{list}?{query}")) {
                None => return Ok(all),
                Some(next) if next == path => break,
                Some(next) => path = next,
            }
        }
        let service = service.name();
        Err(CloudError::Away(format!("the cloud's {service} service does not end {list} within {PAGES_MAX} pages")))
    }

    pub(super) async fn post<T: DeserializeOwned>(
        &self,
        service: Service,
        path: &str,
        body: Value,
    ) -> Result<T, CloudError> {
        accepted(service, &self.ask(Method::POST, service, path, Some(body)).await?)
    }

    /// Does something to a server, unless it is gone.
    pub(super) async fn act(&self, server: &str, action: Value) -> Result<(), CloudError> {
        let path = format!("/servers/{server}/action");
        self.ask(Method::POST, Service::Compute, &path, Some(action)).await.map(drop)
    }

    /// Deletes something, unless it is gone.
    pub(super) async fn delete(&self, service: Service, path: &str) -> Result<(), CloudError> {
        self.ask(Method::DELETE, service, path, None).await.map(drop)
    }

    /// The answer is a success or 404.
    async fn ask(
        &self,
        method: Method,
        service: Service,
        path: &str,
        body: Option<Value>,
    ) -> Result<Answer, CloudError> {
        let answer = self.send(&method, service, path, body.as_ref()).await?;
        // The token ended early, or somebody made it invalid.
        let answer = if answer.status == StatusCode::UNAUTHORIZED {
            *self.login.lock().await = None;
            self.send(&method, service, path, body.as_ref()).await?
        } else {
            answer
        };
        if !answer.status.is_success() && answer.status != StatusCode::NOT_FOUND {
            return Err(refusal(service, &answer));
        }
        // Nova's legacy /v2 ignores the version, and with it the filter by tags. The 404 of a proxy has no version either.
        let has_version = answer.headers.get(VERSION_HEADER).is_some_and(|version| version == COMPUTE_VERSION);
        if service == Service::Compute && !has_version {
            let address = self.login().await?.address(service)?;
            // The catalog comes with the token, and may have been corrected by the next request.
            *self.login.lock().await = None;
            return Err(CloudError::Settings(format!(
                "the cloud's compute service at {address} answers without the microversion \"{COMPUTE_VERSION}\" (HTTP {}): ask the \
                 cloud's administrators to list Nova's /v2.1 in the catalog, and to let the header {VERSION_HEADER} through",
                answer.status.as_u16()
            )));
        }
        Ok(answer)
    }

    async fn send(
        &self,
        method: &Method,
        service: Service,
        path: &str,
        body: Option<&Value>,
    ) -> Result<Answer, CloudError> {
        self.rate_limits.admit(service)?;
        let login = self.login().await?;
        let address = match login.address(service) {
            Ok(address) => address + path,
            Err(error) => {
                // The next request reads the file again.
                *self.login.lock().await = None;
                return Err(error);
            }
        };
        let request = match *method {
            Method::POST => login.client.post(address),
            Method::DELETE => login.client.delete(address),
            _ => login.client.get(address),
        };
        let request = request.timeout(ANSWER_LIMIT).header("X-Auth-Token", &login.token);
        let request = request.header(VERSION_HEADER, COMPUTE_VERSION);
        let request = body.into_iter().fold(request, reqwest::RequestBuilder::json);
        let answer = login.client.send(request).await.map_err(|error| away(service, &error))?;
        self.rate_limits.note(service, &answer).map(|()| answer)
    }

    async fn login(&self) -> Result<Login, CloudError> {
        let mut known = self.login.lock().await;
        if let Some(login) = known.as_ref().filter(|login| Moment::now().since(login.since) < TOKEN_LIFE) {
            return Ok(login.clone());
        }
        self.rate_limits.admit(Service::Identity)?;
        let wrong = |what| CloudError::Settings(format!("cloud.clouds_file {what}"));
        let options = Arc::new(CloudOptions::read(&self.file, &self.cloud).map_err(wrong)?);
        let Credentials { identity, login } = Credentials::of(&options).map_err(wrong)?;
        let client = HttpClient::new(self.authority.as_deref().or_else(|| options.get("cacert").map(Path::new)))
            .map_err(|error| CloudError::Settings(format!("{error}: give the right file as cloud.authority_file")))?;
        let request = client.post(format!("{identity}/auth/tokens")).timeout(ANSWER_LIMIT).json(&login);
        let answer = client.send(request).await;
        let answer = answer.map_err(|error| with_ignored_option(away(Service::Identity, &error), &options))?;
        self.rate_limits.note(Service::Identity, &answer)?;
        let token = answer.headers.get("X-Subject-Token").and_then(|token| token.to_str().ok()).unwrap_or_default();
        if answer.status != StatusCode::CREATED || token.is_empty() {
            return Err(refusal(Service::Identity, &answer));
        }
        let LoginAnswer { token: details } = understood(Service::Identity, &answer.body)?;
        let login = Login { client, token: token.to_owned(), options, details, since: Moment::now() };
        *known = Some(login.clone());
        Ok(login)
    }
}

impl Login {
    fn address(&self, service: Service) -> Result<String, CloudError> {
        catalog::address(service, &self.options, &self.details)
    }
}

/// Names an option that hearth does not follow, where the identity service cannot be reached.
fn with_ignored_option(error: CloudError, options: &CloudOptions) -> CloudError {
    let is = |option, value: &str| options.get(option).is_some_and(|own| own.eq_ignore_ascii_case(value));
    let note = if is("verify", "false") || is("insecure", "true") {
        "hearth always verifies certificates: name the cloud's certificate authority as cacert"
    } else if options.get("cert").is_some() {
        "hearth shows no client certificate, whatever cert says"
    } else {
        return error;
    };
    CloudError::Away(format!("{error}; {note} in cloud.clouds_file"))
}

fn away(service: Service, error: &HttpError) -> CloudError {
    CloudError::Away(format!("the cloud's {} service: {error}", service.name()))
}

#[derive(Deserialize)]
struct Part {
    message: String,
}

fn accepted<T: DeserializeOwned>(service: Service, answer: &Answer) -> Result<T, CloudError> {
    if answer.status.is_success() { understood(service, &answer.body) } else { Err(refusal(service, answer)) }
}

fn understood<T: DeserializeOwned>(service: Service, answer: &[u8]) -> Result<T, CloudError> {
    serde_json::from_slice(answer).map_err(|error| {
        CloudError::Away(format!("the cloud's {} service gives an unclear answer: {error}", service.name()))
    })
}

/// What a service said when it did not do what it was asked for.
fn refusal(service: Service, answer: &Answer) -> CloudError {
    // Each service has its own name for the part with the message.
    let parts: HashMap<String, Part> = serde_json::from_slice(&answer.body).unwrap_or_default();
    let message = parts.into_values().next().map_or_else(|| "it gave no reason".to_owned(), |part| part.message);
    let text = format!("the cloud's {} service refuses: {message} (HTTP {})", service.name(), answer.status.as_u16());
    match answer.status {
        StatusCode::UNAUTHORIZED => CloudError::Login(text),
        // A credential that was deleted is not found.
        status if service == Service::Identity && status.is_client_error() => CloudError::Login(text),
        StatusCode::FORBIDDEN | StatusCode::PAYLOAD_TOO_LARGE | StatusCode::CONFLICT if message.contains("uota") => {
            CloudError::Quota(text)
        }
        status if status.is_server_error() => CloudError::Away(text),
        _ => CloudError::Refused(text),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use super::*;

    #[tokio::test]
    async fn a_service_that_limits_the_rate_gets_no_request_during_its_pause() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("it is bound"));
        let requests = Arc::new(AtomicU32::new(0));
        let counter = Arc::clone(&requests);
        let limited = async move || {
            counter.fetch_add(1, Ordering::SeqCst);
            (StatusCode::TOO_MANY_REQUESTS, [("Retry-After", "600")])
        };
        let login = async || (StatusCode::CREATED, [("X-Subject-Token", "t")], r#"{"token": {}}"#);
        let routes = axum::Router::new().route("/v3/auth/tokens", axum::routing::post(login)).fallback(limited);
        tokio::spawn(async move { axum::serve(listener, routes).await });
        let dir = tempfile::tempdir().expect("a folder");
        let file = dir.path().join("clouds.yaml");
        let cloud =
            format!("auth_url: '{url}', user_id: u, password: p, project_id: n, compute_endpoint_override: '{url}'");
        std::fs::write(&file, format!("clouds: {{a: {{{cloud}}}}}")).expect("written");
        let session = Session::new(&file, "", None);
        for _ in 0..3 {
            let error = session.get::<Value>(Service::Compute, "/limits").await.expect_err("limited");
            assert!(error.to_string().contains("asks for a pause of 600 s (HTTP 429)"), "{error}");
        }
        assert_eq!(requests.load(Ordering::SeqCst), 1);
    }
}
