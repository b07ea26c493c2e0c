//! Asks other services over HTTP, such as the company's login. An answer has limits in time and size, and no answer can send the
//! request to another address.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use jiff::Timestamp;
use jiff::fmt::rfc2822::DateTimeParser;
use reqwest::header::HeaderMap;
use reqwest::header::{DATE, RETRY_AFTER};
use reqwest::redirect::Policy;
use reqwest::{Client, IntoUrl, RequestBuilder, StatusCode};

use crate::tls::{self, TlsError};

const CONNECT_LIMIT: Duration = Duration::from_secs(3);
/// For the whole answer.
const ANSWER_LIMIT: Duration = Duration::from_secs(6);
const ANSWER_BYTES_MAX: usize = 1 << 20;

/// Clones share their connections.
#[derive(Debug, Clone)]
pub struct HttpClient(Client);

/// What a service answered.
#[derive(Debug)]
pub struct Answer {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Vec<u8>,
}

/// Returns the pause that an answer asks for with `Retry-After`, which has seconds or a date (RFC 9110, 10.2.3). A date is read by
/// the service's own clock, where its answer shows that.
pub fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let asked = headers.get(RETRY_AFTER)?.to_str().ok()?.trim();
    if let Ok(seconds) = asked.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let parser = DateTimeParser::new();
    let sent_at = headers.get(DATE).and_then(|date| parser.parse_timestamp(date).ok());
    parser.parse_timestamp(asked).ok()?.duration_since(sent_at.unwrap_or_else(Timestamp::now)).try_into().ok()
}

#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    #[error("{}", with_causes(.0))]
    Failed(#[from] reqwest::Error),
    #[error("the answer has more than {ANSWER_BYTES_MAX} bytes")]
    TooLarge,
}

/// "error sending request" alone says nothing: the cause is a certificate, a name or a port.
fn with_causes(error: &reqwest::Error) -> String {
    let (mut text, mut cause) = (error.to_string(), error.source());
    while let Some(next) = cause {
        text = format!("{text}: {next}");
        cause = next.source();
    }
    text
}

impl HttpClient {
    /// The services' certificates have to be signed by an authority in the file `authorities`; without one, by a public authority.
    pub fn new(authorities: Option<&Path>) -> Result<Self, TlsError> {
        Self::plain(authorities, ANSWER_LIMIT).map(Self)
    }

    /// The same for a library that sends its own requests, each of which may take `limit`.
    pub fn plain(authorities: Option<&Path>, limit: Duration) -> Result<Client, TlsError> {
        let client = Client::builder()
            .tls_backend_preconfigured(tls::to_services(authorities)?)
            .redirect(Policy::none())
            .connect_timeout(CONNECT_LIMIT)
            .timeout(limit)
            .user_agent("hearth")
            .build();
        client.map_err(|error| TlsError::unusable("the HTTP client", with_causes(&error)))
    }

    pub fn get(&self, address: impl IntoUrl) -> RequestBuilder {
        self.0.get(address)
    }

    pub fn post(&self, address: impl IntoUrl) -> RequestBuilder {
        self.0.post(address)
    }

    pub fn delete(&self, address: impl IntoUrl) -> RequestBuilder {
        self.0.delete(address)
    }

    pub async fn send(&self, request: RequestBuilder) -> Result<Answer, HttpError> {
        let mut response = request.send().await.map_err(reqwest::Error::without_url)?;
        let (mut body, headers) = (Vec::new(), response.headers().clone());
        while let Some(part) = response.chunk().await.map_err(reqwest::Error::without_url)? {
            if body.len() + part.len() > ANSWER_BYTES_MAX {
                return Err(HttpError::TooLarge);
            }
            body.extend_from_slice(&part);
        }
        Ok(Answer { status: response.status(), headers, body })
    }
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Write as _};
    use std::net::TcpListener;

    use super::*;

    /// Answers one request with `head` and so many bytes.
    fn service(head: &'static str, bytes: usize) -> String {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = format!("http://{}/", listener.local_addr().expect("its address"));
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().expect("a caller");
            let _ = stream.read(&mut [0; 4_096]);
            // The caller may hang up before the end.
            let _ = stream.write_all(format!("HTTP/1.1 {head}\r\nConnection: close\r\n\r\n").as_bytes());
            let _ = stream.write_all(&vec![b'x'; bytes]);
        });
        address
    }

    #[tokio::test]
    async fn an_answer_that_is_too_large_or_sends_the_request_elsewhere_is_not_followed() {
        let client = HttpClient::new(None).expect("a client");
        let answer = async |address: String| client.send(client.get(address)).await;
        let sound = answer(service("200 OK", 1_000)).await.expect("an answer");
        assert_eq!((sound.status, sound.body.len()), (StatusCode::OK, 1_000));
        let large = answer(service("200 OK", ANSWER_BYTES_MAX + 1)).await;
        assert!(matches!(large, Err(HttpError::TooLarge)), "{large:?}");
        let elsewhere = answer(service("302 Found\r\nLocation: http://127.0.0.1:1/", 0)).await.expect("an answer");
        assert_eq!(elsewhere.status, StatusCode::FOUND);
    }
}
