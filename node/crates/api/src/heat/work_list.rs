//! Findings as a file for those who go on site.

use api_messages::admin as api;
use lists::language::Language;
use lists::work_list::{self, Format};
use message_codes::Message;
use message_codes::coded;
use reading_store::Page;
use tonic::Status;

use super::{failed, findings, progress};
use crate::client_stream::ClientStream;
use crate::download::{PARTS_QUEUED, send, unwritten};
use crate::{Admin, run_blocking};

/// The file is made in memory.
const FINDINGS_MAX: u32 = 50_000;
const PAGE_FINDINGS: usize = 1_000;

impl Admin {
    pub(super) async fn start_work_list(
        &self,
        request: api::ExportFindingsRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        let formats = [("xlsx", Format::Xlsx), ("csv", Format::Csv { has_byte_order_mark: request.byte_order_mark })];
        let format = billing::choice("format", &request.format, &formats).map_err(Message::invalid_argument)?;
        let language =
            billing::choice("language", &request.language, &Language::ALL).map_err(Message::invalid_argument)?;
        let permit = self.export_permit()?;
        let rows = self.work_list_rows(&request.findings.unwrap_or_default(), language).await?;
        let file = run_blocking(move || work_list::file(&rows, language, format).map_err(unwritten)).await?;
        Ok(self.stream(Some(permit), PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            send(&sender, api::ListPart { data: file, ..Default::default() }).await
        }))
    }

    async fn work_list_rows(
        &self,
        request: &api::ListFindingsRequest,
        language: Language,
    ) -> Result<Vec<work_list::Row>, Status> {
        let state = self.read().await?.state;
        let asked = self.asked_findings(&state, request).await?;
        let store = &mut *self.heat_store().await?;
        let (unit, (_, total)) = (progress::unit(store, &request.unit).await?, asked.count(store).await?);
        if total > FINDINGS_MAX.into() {
            return Err(coded!(error::WorkListTooLong { findings: total, most: FINDINGS_MAX }).invalid_argument());
        }
        let mut rows = Vec::new();
        for page in asked.ranked(store, Page { offset: 0, limit: FINDINGS_MAX }).await?.chunks(PAGE_FINDINGS) {
            let page = findings::messages(store, &state, page, unit).await?;
            let places = Vec::from_iter(page.iter().map(|finding| billing::Place::of(&finding.labels)));
            let households =
                store.households_at(&Vec::from_iter(places.iter().map(billing::Place::key))).await.map_err(failed)?;
            for (finding, place) in page.iter().zip(&places) {
                let tenancy = households.get(place).and_then(|household| household.on(self.today()));
                rows.push(work_list::row(finding, tenancy.map_or("", |tenancy| &tenancy.name), language));
            }
        }
        Ok(rows)
    }
}
