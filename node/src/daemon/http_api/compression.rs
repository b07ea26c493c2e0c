//! Compresses downloads of text for clients that ask for it.

use std::io::Write as _;

use axum::body::{Body, BodyDataStream};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_DISPOSITION, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, VARY};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method};
use axum::response::Response;
use flate2::Compression;
use flate2::write::GzEncoder;
use futures::{TryStreamExt as _, stream};

use super::{JSON, JSON_LINES};

/// Compresses `response` if it is text, and either a file or the answer to a GET. Other replies may hold a new secret beside the caller's
/// own words, whose compressed size would tell of it.
pub(super) fn if_accepted(request: &Parts, mut response: Response) -> Response {
    let kind = response.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let is_text = kind.starts_with("text/") || [JSON, JSON_LINES].contains(&kind);
    let is_download = request.method != Method::POST || response.headers().contains_key(CONTENT_DISPOSITION);
    if !(is_text && is_download && response.status().is_success()) {
        return response;
    }
    response.headers_mut().append(VARY, HeaderValue::from_static("accept-encoding"));
    if !request.headers.get_all(ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok()).any(accepts_gzip) {
        return response;
    }
    response.headers_mut().remove(CONTENT_LENGTH);
    response.headers_mut().insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    response.map(|body| {
        let encoder = GzEncoder::new(Vec::new(), Compression::fast());
        Body::from_stream(stream::try_unfold(Some((body.into_data_stream(), encoder)), next_part))
    })
}

/// What remains of a body, and the encoder that has taken the rest; `None` after the end.
type Progress = Option<(BodyDataStream, GzEncoder<Vec<u8>>)>;

/// Each part is flushed, since the next one of a stream may be long in coming.
async fn next_part(progress: Progress) -> std::io::Result<Option<(Vec<u8>, Progress)>> {
    let Some((mut parts, mut encoder)) = progress else { return Ok(None) };
    let Some(part) = parts.try_next().await.map_err(std::io::Error::other)? else {
        return Ok(Some((encoder.finish()?, None)));
    };
    encoder.write_all(&part)?;
    encoder.flush()?;
    Ok(Some((std::mem::take(encoder.get_mut()), Some((parts, encoder)))))
}

/// Whether a value of `Accept-Encoding` names gzip with a weight above 0.
fn accepts_gzip(accepted: &str) -> bool {
    accepted.split(',').any(|choice| {
        let (name, weight) = choice.split_once(';').unwrap_or((choice, ""));
        let weight = weight.trim().strip_prefix("q=").and_then(|weight| weight.parse::<f32>().ok());
        name.trim().eq_ignore_ascii_case("gzip") && weight.is_none_or(|weight| weight > 0.0)
    })
}
