//! Deliveries as signed HTTP requests. Only the status of the response is looked at.

use std::path::Path;
use std::time::Duration;

use reqwest::{Client, StatusCode};
use security::http_client::{HttpClient, HttpError, SIGNATURE, signature};
use url::Url;

use super::delivery::Delivery;

const RESPONSE_LIMIT: Duration = Duration::from_secs(30);
/// About 1 MB.
const READINGS_MAX: usize = 1_000;
const READINGS_MIN: usize = 10;

pub(super) struct Webhook {
    client: Client,
    url: Url,
    secret: String,
    readings_at_once: usize,
}

impl Webhook {
    pub(super) fn new(url: Url, secret: String, authority_file: Option<&Path>) -> Result<Self, String> {
        let client = HttpClient::plain(authority_file, RESPONSE_LIMIT);
        let client = client.map_err(|error| format!("{error}: provide the outlet's authority file on every node"))?;
        Ok(Self { client, url, secret, readings_at_once: READINGS_MAX })
    }

    pub(super) const fn readings_at_once(&self) -> usize {
        self.readings_at_once
    }

    pub(super) async fn deliver(&mut self, delivery: &Delivery<'_>) -> Result<(), String> {
        let body = serde_json::to_vec(delivery).map_err(|error| error.to_string())?;
        let request = self.client.post(self.url.clone()).header("content-type", "application/json");
        let request = request.header(SIGNATURE, signature(&self.secret, &body)).body(body);
        let status = match request.send().await {
            Ok(response) => response.status(),
            Err(error) => {
                // A receiver that is too slow, or hangs up on a large body, may take a smaller one.
                if !error.is_connect() {
                    self.send_fewer_than(delivery);
                }
                return Err(HttpError::from(error.without_url()).to_string());
            }
        };
        if status == StatusCode::PAYLOAD_TOO_LARGE {
            self.send_fewer_than(delivery);
        }
        let remedy = match status.as_u16() {
            200..=299 => {
                self.readings_at_once = (self.readings_at_once + self.readings_at_once / 50 + 1).min(READINGS_MAX);
                return Ok(());
            }
            300..=399 => ": set the outlet's URL to where that leads",
            401 | 403 => ": correct the outlet's secret, or the token in its URL",
            404 | 405 | 410 => ": correct the outlet's URL",
            _ => "",
        };
        Err(format!("the receiver answers {status}{remedy}"))
    }

    fn send_fewer_than(&mut self, delivery: &Delivery<'_>) {
        // A delivery that was small anyway has failed for another reason.
        if delivery.readings.len() >= READINGS_MIN {
            self.readings_at_once = (delivery.readings.len() / 2).max(READINGS_MIN);
        }
    }
}
