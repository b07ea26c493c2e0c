//! Readings for a plain GET, as CSV or JSON Lines: an export, or a page of the feed.

use axum::body::Body;
use axum::http::header::CONTENT_TYPE;
use axum::response::{IntoResponse as _, Response};
use client::time::{Zone, url_moment};
use futures::{StreamExt as _, stream};
use lists::reading_export::{csv, json_lines};
use prost::Message as _;
use protocol::api::admin as api;
use protocol::api::json_calls::JsonCall;
use serde_json::{Map, Value};
use tonic::Status;

use super::grpc::{Grpc, Replies, undecodable};
use super::{JSON_LINES, request};

const TIMES: &str = "2026-01-31, 2026-01-31T06:00:00Z, a time ago such as 2h, or Unix milliseconds";

pub(super) struct Download {
    is_feed: bool,
    is_csv: bool,
}

#[derive(Clone)]
struct Format {
    is_csv: bool,
    zone: Zone,
}

impl Download {
    pub(super) fn named(name: &str) -> Option<Self> {
        let (subject, ending) = name.split_once('.')?;
        let is_known = ["feed", "readings"].contains(&subject) && ["csv", "jsonl"].contains(&ending);
        is_known.then_some(Self { is_feed: subject == "feed", is_csv: ending == "csv" })
    }

    pub(super) async fn answer(&self, grpc: &Grpc, query: &str, plant_zone: &str) -> Result<Response, Status> {
        let mut fields = request::query_fields(query);
        let zone = fields.remove("zone").unwrap_or_else(|| plant_zone.into());
        let known = zone.as_str().and_then(|name| Zone::named(name).ok());
        let zone = known
            .ok_or_else(|| request::wrong("zone", &zone, "an IANA name such as Europe/Helsinki").invalid_argument())?;
        let format = Format { is_csv: self.is_csv, zone };
        if self.is_feed { feed(grpc, fields, &format).await } else { export(grpc, fields, format).await }
    }
}

impl Format {
    const fn content_type(&self) -> &'static str {
        if self.is_csv { "text/csv; charset=utf-8" } else { JSON_LINES }
    }

    fn header(&self) -> Result<Vec<u8>, Status> {
        let mut text = Vec::new();
        if self.is_csv {
            csv::write_header(&mut text, self.zone.rules())?;
        }
        Ok(text)
    }

    fn rows(&self, rows: &[api::ExportRow]) -> Result<Vec<u8>, Status> {
        let mut text = Vec::new();
        if self.is_csv {
            csv::write_rows(&mut text, self.zone.rules(), rows)?;
        } else {
            json_lines::write_rows(&mut text, rows)?;
        }
        Ok(text)
    }
}

async fn call(grpc: &Grpc, name: &str, fields: Map<String, Value>) -> Result<Replies, Status> {
    let call = JsonCall::named(name).ok_or_else(|| Status::internal(format!("there is no call {name}")))?;
    grpc.call(call, async { request::encode(call, fields) }).await
}

async fn feed(grpc: &Grpc, fields: Map<String, Value>, format: &Format) -> Result<Response, Status> {
    let page = call(grpc, "Readings/Feed", fields).await?.only().await?;
    let page = api::FeedPage::decode(page).map_err(undecodable)?;
    let text = [format.header()?, format.rows(&page.rows)?].concat();
    let headers = [
        ("hearth-cursor", page.cursor),
        ("hearth-has-more", page.has_more.to_string()),
        ("hearth-deleted", page.deleted.to_string()),
    ];
    Ok(([(CONTENT_TYPE, format.content_type())], headers, text).into_response())
}

async fn export(grpc: &Grpc, mut fields: Map<String, Value>, format: Format) -> Result<Response, Status> {
    for name in ["from", "to"] {
        if let Some(time) = fields.get_mut(name) {
            let unix_ms = time.as_str().and_then(|text| url_moment(text, &format.zone));
            *time = unix_ms.ok_or_else(|| request::wrong(name, time, TIMES).invalid_argument())?.into();
        }
    }
    let parts = call(grpc, "Readings/Export", fields).await?;
    let content_type = format.content_type();
    let header = stream::iter([format.header()]);
    // An error breaks the response off, so that no client takes a part for the whole.
    let rows = stream::try_unfold((parts, format), async |(mut parts, format)| {
        let part = parts.next().await?.ok_or_else(|| Status::unavailable("the export has ended early"))?;
        let part = api::ExportPart::decode(part).map_err(undecodable)?;
        let text = format.rows(&part.rows)?;
        Ok(part.total.is_none().then_some((text, (parts, format))))
    });
    Ok(([(CONTENT_TYPE, content_type)], Body::from_stream(header.chain(rows))).into_response())
}
