//! Checks of the addresses of other servers.

use std::path::PathBuf;

use url::Url;

use super::check::WrongSetting;

pub(super) fn http_address(key: &'static str, address: &str) -> Result<Url, WrongSetting> {
    let is_http = |url: &Url| url.has_host() && matches!(url.scheme(), "https" | "http");
    let remedy = "has to be an address such as https://server.example.com/path";
    Url::parse(address)
        .ok()
        .filter(is_http)
        .ok_or_else(|| WrongSetting::new(key, super::values::shown(key, address), remedy))
}

/// A password may go only where nobody can read it on the way.
pub(super) fn unprotected(key: &'static str, path: &Option<PathBuf>, remedy: &str) -> WrongSetting {
    let path = path.as_ref().map(|path| path.display().to_string()).unwrap_or_default();
    WrongSetting::new(key, path, format!("would be sent without encryption: {remedy}"))
}
