//! The headers that an administrator gives a webhook, such as `Authorization`.
//!
//! They are kept in the fragment of the outlet's URL, which is never sent. So they are as secret as that URL, and go when it is replaced.

use message_codes::Message;
use message_codes::coded;
use reqwest::header::{HeaderMap, HeaderName, HeaderValue};
use security::webhook::SIGNATURE_HEADERS;
use url::{Url, form_urlencoded};

/// Tells such a fragment from one that an administrator has typed.
const PREFIX: &str = "hearth-headers&";
const SET_BY_HTTP: [&str; 7] =
    ["connection", "content-encoding", "content-length", "content-type", "host", "transfer-encoding", "upgrade"];

/// Reads lines of `Name: value`. No error repeats one, which may be secret.
pub(super) fn parse(text: &str) -> Result<HeaderMap, Message> {
    let lines = (1_u32..).zip(text.lines()).filter(|(_, text)| !text.trim().is_empty());
    let parsed = |(line, text): (u32, &str)| {
        let header = text.split_once(':').and_then(|(name, value)| header(name.trim(), value.trim()));
        header.ok_or_else(|| coded!(error::OutletHeaderWrong { line }))
    };
    lines.map(parsed).collect()
}

fn header(name: &str, value: &str) -> Option<(HeaderName, HeaderValue)> {
    let name = HeaderName::try_from(name).ok()?;
    // As text, only ASCII would be accepted.
    let mut value = HeaderValue::from_bytes(value.as_bytes()).ok()?;
    value.set_sensitive(true);
    let is_reserved = SET_BY_HTTP.contains(&name.as_str()) || SIGNATURE_HEADERS.contains(&name.as_str());
    (!is_reserved).then_some((name, value))
}

/// Puts `headers` into `url`, in place of any that it has.
pub(super) fn store(headers: &HeaderMap, url: &mut Url) {
    let pairs = headers.iter().map(|(name, value)| (name, String::from_utf8_lossy(value.as_bytes())));
    let fragment = PREFIX.to_owned() + &form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
    url.set_fragment((!headers.is_empty()).then_some(fragment.as_str()));
}

/// Takes the headers out of `url`.
pub(super) fn take(url: &mut Url) -> HeaderMap {
    let stored = url.fragment().and_then(|fragment| fragment.strip_prefix(PREFIX)).unwrap_or_default();
    let headers = form_urlencoded::parse(stored.as_bytes()).filter_map(|(name, value)| header(&name, &value)).collect();
    url.set_fragment(None);
    headers
}
