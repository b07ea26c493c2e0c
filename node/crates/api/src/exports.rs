//! Exports: all readings of a span of slots, from the database to the console.
//!
//! ```text
//!   database --> page --> parts of limited size --> [ queue ] --> the console
//! ```
//!
//! Each export has a database connection of its own, so that a slow console delays nobody else. Only the last part of a
//! complete export says how many rows there were.

use std::sync::Arc;

use api_messages::admin as api;
use base::config;
use feed::rows::MeterNames;
use message_codes::coded;
use plant_state::State;
use prost::Message as _;
use reading_store::{Export, ExportQuery};
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::readings::span;
use super::selection::AskedMeters;

/// Parts of an export that wait for whoever asked for it; with this many, reading from the database pauses.
const EXPORT_QUEUE: usize = 4;

impl Admin {
    pub(super) async fn start_export(
        &self,
        request: api::ExportReadingsRequest,
    ) -> Result<ClientStream<api::ExportPart>, Status> {
        let export = self.reading_export(&request).await?;
        Ok(self.stream(None, EXPORT_QUEUE, self.config.admin.export_patience, move |sender| export.send(sender)))
    }

    pub(super) async fn reading_export(&self, request: &api::ExportReadingsRequest) -> Result<ReadingExport, Status> {
        let permit = self.export_permit()?;
        let state = self.read().await?.state;
        self.require_whole_database()?;
        let meters = self.asked_meters(&state, &AskedMeters::from(request)).await?;
        let export = self.reader.export(query(&state, request, meters)?).await.map_err(database_error)?;
        Ok(ReadingExport { admin: self.clone(), export, names: MeterNames::new(state), _permit: permit })
    }

    /// The right to a database connection of one's own.
    pub(super) fn export_permit(&self) -> Result<OwnedSemaphorePermit, Status> {
        Arc::clone(&self.export_permits).try_acquire_owned().map_err(|_| {
            let most = self.config.admin.exports;
            coded!(error::ExportsTooMany { most }).resource_exhausted()
        })
    }
}

pub(super) struct ReadingExport {
    admin: Admin,
    export: Export,
    names: MeterNames,
    /// Given back with the database connection, though the console may still have to read what is queued.
    _permit: OwnedSemaphorePermit,
}

impl ReadingExport {
    /// Of all its rows; no less than were returned.
    pub(super) fn low_estimate(&self) -> u64 {
        self.export.low_estimate()
    }

    /// The rows of the next page, in parts; `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<Vec<Vec<api::ExportRow>>>, Status> {
        let Some(rows) = self.export.next().await.map_err(database_error)? else { return Ok(None) };
        let mut rows = self.names.messages(&self.admin.reader, rows).await.map_err(database_error)?;
        self.admin.hide_tenants(&mut rows);
        Ok(Some(parts(rows, &self.admin.config.admin).collect()))
    }

    fn part(&self, rows: Vec<api::ExportRow>) -> api::ExportPart {
        api::ExportPart { about: self.export.about(), low_estimate: self.low_estimate(), rows, total: None }
    }

    async fn send(mut self, sender: Arc<StreamSender<api::ExportPart>>) -> Result<(), Status> {
        let mut sent = 0;
        if sender.send(self.part(Vec::new())).await.is_err() {
            return Ok(());
        }
        while let Some(parts) = self.next().await? {
            for rows in parts {
                sent += rows.len() as u64;
                if sender.send(self.part(rows)).await.is_err() {
                    return Ok(());
                }
            }
        }
        // Without this part the console takes the export for incomplete.
        let _ =
            sender.send(api::ExportPart { about: sent, low_estimate: sent, rows: Vec::new(), total: Some(sent) }).await;
        Ok(())
    }
}

fn query(state: &State, request: &api::ExportReadingsRequest, meters: Option<Vec<u64>>) -> Result<ExportQuery, Status> {
    let (from, to) = span(request.from, request.to)?;
    let registered = state.registry.meters.len() as u64;
    Ok(ExportQuery { meters, registered, from, to, missed: request.missed })
}

/// The rows in parts that keep the limits. A row that is over them by itself is a part of its own.
fn parts(rows: Vec<api::ExportRow>, settings: &config::Admin) -> impl Iterator<Item = Vec<api::ExportRow>> {
    let most = usize::try_from(settings.export_part_bytes.as_u64()).unwrap_or(usize::MAX);
    let mut rows = rows.into_iter().peekable();
    std::iter::from_fn(move || {
        let mut part = vec![rows.next()?];
        let mut bytes = part.iter().map(api::ExportRow::encoded_len).sum::<usize>();
        while part.len() < settings.export_part_rows {
            let fits = |row: &api::ExportRow| bytes.saturating_add(row.encoded_len()) <= most;
            let Some(row) = rows.next_if(fits) else { break };
            bytes += row.encoded_len();
            part.push(row);
        }
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use bytesize::ByteSize;
    use status::testing;

    use super::*;

    #[test]
    fn a_span_that_ends_before_it_begins_is_refused() {
        let end_first = api::ExportReadingsRequest { from: 6, to: 5, ..Default::default() };
        let refused = query(&testing::cluster_of_three(), &end_first, None).expect_err("the end is first");
        assert!(refused.message().contains("swap them"));
    }

    #[test]
    fn parts_are_bounded_in_rows_and_in_bytes_and_lose_nothing() {
        let rows = |count: u64| (1..=count).map(|slot| api::ExportRow { slot, ..Default::default() }).collect();
        let sizes = |count, export_part_rows, bytes| {
            let export_part_bytes = ByteSize::b(bytes);
            let settings = config::Admin { export_part_rows, export_part_bytes, ..config::Admin::default() };
            let parts: Vec<_> = parts(rows(count), &settings).collect();
            let slots: Vec<_> = parts.iter().flatten().map(|row| row.slot).collect();
            assert_eq!(slots, (1..=count).collect::<Vec<_>>());
            parts.iter().map(Vec::len).collect::<Vec<_>>()
        };
        assert_eq!(sizes(7, 3, 1 << 20), [3, 3, 1]);
        assert_eq!(sizes(3, 3, 1), [1, 1, 1]);
        assert_eq!(sizes(0, 3, 1), [0; 0]);
    }
}
