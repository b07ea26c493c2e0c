//! Leaves a service alone for as long as it has asked for with `Retry-After` (RFC 9110, 10.2.3).

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use base::clock::Moment;
use reqwest::StatusCode;
use security::http_client::{Answer, retry_after};

use super::CloudError;
use super::catalog::Service;

/// After a 429 that does not say for how long.
const DEFAULT_PAUSE: Duration = Duration::from_secs(30);
const PAUSE_MAX: Duration = Duration::from_secs(15 * 60);

#[derive(Default)]
pub(super) struct RateLimits {
    not_before: Mutex<HashMap<Service, (Moment, CloudError)>>,
}

impl RateLimits {
    /// Fails while `service` must not be asked.
    pub(super) fn admit(&self, service: Service) -> Result<(), CloudError> {
        let not_before = self.not_before.lock().unwrap_or_else(PoisonError::into_inner);
        not_before.get(&service).filter(|(until, _)| Moment::now() < *until).map_or(Ok(()), |(_, why)| Err(why.clone()))
    }

    /// Fails if `answer` asks for a pause.
    pub(super) fn note(&self, service: Service, answer: &Answer) -> Result<(), CloudError> {
        let Some(pause) = pause(answer) else { return Ok(()) };
        let why = CloudError::Away(format!(
            "the cloud's {} service asks for a pause of {} s (HTTP {}): it is asked again after that",
            service.name(),
            pause.as_secs(),
            answer.status.as_u16()
        ));
        let mut not_before = self.not_before.lock().unwrap_or_else(PoisonError::into_inner);
        not_before.insert(service, (Moment::now() + pause, why.clone()));
        Err(why)
    }
}

/// Older services limit the rate with 413. They also send it for a full quota, with `Retry-After: 0`.
fn pause(answer: &Answer) -> Option<Duration> {
    let asked = retry_after(&answer.headers);
    let pause = match answer.status {
        StatusCode::TOO_MANY_REQUESTS => asked.or(Some(DEFAULT_PAUSE)),
        StatusCode::PAYLOAD_TOO_LARGE | StatusCode::SERVICE_UNAVAILABLE => asked.filter(|asked| !asked.is_zero()),
        _ => None,
    };
    pause.map(|pause| pause.min(PAUSE_MAX))
}

#[cfg(test)]
mod tests {
    use reqwest::header::{DATE, RETRY_AFTER};

    use super::*;

    fn answer(status: u16, retry_after: &str) -> Answer {
        let headers = [(DATE, "Fri, 31 Dec 1999 23:58:00 GMT"), (RETRY_AFTER, retry_after)];
        let headers = headers.into_iter().map(|(name, value)| (name, value.parse().expect("a header"))).collect();
        Answer { status: StatusCode::from_u16(status).expect("a status"), headers, body: Vec::new() }
    }

    #[test]
    fn a_pause_is_given_in_seconds_or_as_a_date_and_has_a_limit() {
        for (status, retry_after, seconds) in [
            (429, "120", Some(120)),
            (429, "Fri, 31 Dec 1999 23:59:59 GMT", Some(119)),
            (429, "", Some(30)),
            (429, "18446744073709551615", Some(900)),
            (503, "7", Some(7)),
            (503, "", None),
            (413, "0", None),
            (202, "5", None),
        ] {
            assert_eq!(pause(&answer(status, retry_after)), seconds.map(Duration::from_secs), "{status} {retry_after}");
        }
    }

    #[test]
    fn only_the_service_that_asked_is_left_alone_and_only_for_its_pause() {
        let limits = RateLimits::default();
        assert!(limits.note(Service::Compute, &answer(429, "600")).is_err());
        assert!(limits.note(Service::Network, &answer(429, "0")).is_err());
        let admitted =
            [Service::Compute, Service::Network, Service::Image].map(|service| limits.admit(service).is_ok());
        assert_eq!(admitted, [false, true, true]);
    }
}
