//! Deliveries as signed HTTP requests. The body of the response is not looked at.

use std::path::Path;
use std::time::Duration;

use base::clock::wall_now;
use reqwest::header::HeaderMap;
use reqwest::{Client, StatusCode};
use security::http_client::{HttpClient, HttpError};
use security::webhook::signature_headers;
use url::Url;

use super::delivery::Delivery;
use super::pacing::{OutletFailure, PageSize, Retry};

const RESPONSE_LIMIT: Duration = Duration::from_secs(30);
const READINGS_MIN: usize = 10;
/// The receiver, or a proxy before it, may take a smaller delivery.
const TOO_MUCH: [StatusCode; 3] =
    [StatusCode::PAYLOAD_TOO_LARGE, StatusCode::REQUEST_TIMEOUT, StatusCode::GATEWAY_TIMEOUT];

pub(super) struct Webhook {
    client: Client,
    url: Url,
    secret: String,
    headers: HeaderMap,
    page_size: PageSize,
}

impl Webhook {
    pub(super) fn new(
        url: Url,
        secret: String,
        headers: HeaderMap,
        authority_file: Option<&Path>,
    ) -> Result<Self, String> {
        let client = HttpClient::plain(authority_file, RESPONSE_LIMIT);
        let client = client.map_err(|error| {
            format!(
                "{error}: give the cluster the outlet's authority file with `hearth config set certificates.PATH=FILE`"
            )
        })?;
        Ok(Self { client, url, secret, headers, page_size: PageSize::down_to(READINGS_MIN) })
    }

    pub(super) const fn readings_at_once(&self) -> usize {
        self.page_size.readings()
    }

    pub(super) async fn deliver(&mut self, delivery: &Delivery<'_>) -> Result<(), OutletFailure> {
        let body = serde_json::to_vec(delivery).map_err(|error| error.to_string())?;
        let request = self.client.post(self.url.clone()).header("content-type", "application/json");
        let signed = signature_headers(&self.secret, &delivery.id(), wall_now().0 / 1_000, &body);
        let request = signed.into_iter().fold(request, |request, (name, value)| request.header(name, value));
        let request = request.headers(self.headers.clone()).body(body);
        let response = match request.send().await {
            Ok(response) => response,
            Err(error) => {
                // A receiver that is too slow, or hangs up on a large body, may take a smaller one.
                let retry = if error.is_connect() {
                    Retry::Backoff
                } else {
                    self.page_size.shrink_below(delivery.readings.len())
                };
                return Err(OutletFailure { text: HttpError::from(error.without_url()).to_string(), retry });
            }
        };
        let status = response.status();
        let remedy = match status.as_u16() {
            200..=299 => {
                self.page_size.grow();
                return Ok(());
            }
            300..=399 => ": set the outlet's URL to where that leads",
            401 | 403 => ": correct the outlet's secret, its headers, or the token in its URL",
            404 | 405 | 410 => ": correct the outlet's URL",
            _ => "",
        };
        let mut retry = Retry::Backoff;
        if TOO_MUCH.contains(&status) {
            retry = self.page_size.shrink_below(delivery.readings.len());
        }
        if let Some(pause) = security::http_client::retry_after(response.headers()) {
            retry = Retry::asked(pause);
        }
        Err(OutletFailure { text: format!("the receiver answers {status}{remedy}"), retry })
    }
}
