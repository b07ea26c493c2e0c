//! Readings for a plain GET, as CSV or JSON Lines: an export, or a page of the feed.

use api_messages::admin as api;
use api_messages::json_calls::JsonCall;
use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use client::time::Zone;
use futures::{StreamExt as _, stream};
use lists::csv_writer::BYTE_ORDER_MARK;
use lists::reading_export::{csv, json_lines};
use prost::Message as _;
use serde_json::{Map, Value};
use tonic::Status;

use super::files::{FileName, take_bom};
use super::grpc::{Grpc, Replies, undecodable};
use super::request;
use super::times;

pub(super) struct Download {
    is_feed: bool,
    is_csv: bool,
}

#[derive(Clone)]
struct Format {
    is_csv: bool,
    has_bom: bool,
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
        let zone = times::zone(fields.remove("zone").as_ref(), plant_zone)?;
        let format = Format { is_csv: self.is_csv, has_bom: take_bom(&mut fields)?, zone };
        if self.is_feed { feed(grpc, fields, &format).await } else { export(grpc, fields, format).await }
    }
}

impl Format {
    fn file_name(&self, stem: &str) -> FileName {
        FileName::new(stem, if self.is_csv { "csv" } else { "jsonl" })
    }

    fn header(&self) -> Result<Vec<u8>, Status> {
        let mut text = Vec::new();
        if self.is_csv {
            text.extend(BYTE_ORDER_MARK.bytes().filter(|_| self.has_bom));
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

async fn call(grpc: &Grpc, name: &str, fields: Map<String, Value>, zone: &Zone) -> Result<Replies, Status> {
    let call = JsonCall::named(name).ok_or_else(|| Status::internal(format!("there is no call {name}")))?;
    grpc.call(call, async { request::from_query(call, fields, zone) }).await
}

async fn feed(grpc: &Grpc, fields: Map<String, Value>, format: &Format) -> Result<Response, Status> {
    let page = call(grpc, "Readings/Feed", fields, &format.zone).await?.only().await?;
    let page = api::FeedPage::decode(page).map_err(undecodable)?;
    let text = [format.header()?, format.rows(&page.rows)?].concat();
    let headers = [
        ("hearth-cursor", page.cursor),
        ("hearth-has-more", page.has_more.to_string()),
        ("hearth-deleted", page.deleted.to_string()),
    ];
    Ok((format.file_name("feed").headers(), headers, text).into_response())
}

async fn export(grpc: &Grpc, fields: Map<String, Value>, format: Format) -> Result<Response, Status> {
    let parts = call(grpc, "Readings/Export", fields, &format.zone).await?;
    let name = format.file_name("readings");
    let header = stream::iter([format.header()]);
    // An error breaks the response off, so that no client takes a part for the whole.
    let rows = stream::try_unfold((parts, format), async |(mut parts, format)| {
        let part = parts.next().await?.ok_or_else(|| Status::unavailable("the export has ended early"))?;
        let part = api::ExportPart::decode(part).map_err(undecodable)?;
        let text = format.rows(&part.rows)?;
        Ok(part.total.is_none().then_some((text, (parts, format))))
    });
    Ok((name.headers(), Body::from_stream(header.chain(rows))).into_response())
}
