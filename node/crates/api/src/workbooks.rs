//! XLSX files for the console. Their rows wait in the node's data directory, so their number is limited.

use api_messages::admin as api;
use api_messages::admin::workbooks_server::Workbooks;
use consumption::bills::PAGE_METERS;
use lists::bill_report::{self, BillReport};
use lists::reading_export::xlsx;
use lists::sheet::{Cell, FileTable, XlsxWriter};
use message_codes::coded;
use plant_state::State;
use tonic::Status;

use crate::client_stream::ClientStream;
use crate::download::{PARTS_QUEUED, send_workbook, unwritten, workbook_language};
use crate::errors::database_error;
use crate::lists::{is_lines, meter_names};
use crate::{Admin, run_blocking};

pub(super) const ROWS_MAX: usize = 250_000;
/// A bill is sorted in memory.
const METERS_MAX: usize = 100_000;
const PAGE_COMMANDS: u32 = 5_000;

type Download = ClientStream<api::ListPart>;

impl Workbooks for Admin {
    type BillStream = Download;
    type CommandsStream = Download;
    type ListStream = Download;
    type ReadingsStream = Download;

    calls! {
        bill(api::BillRequest) -> Download = bill_workbook;
        readings(api::ExportReadingsRequest) -> Download = readings_workbook;
        commands(api::ListCommandsRequest) -> Download = commands_workbook;
        list(api::ExportListRequest) -> Download = list_workbook;
    }
}

fn check_rows(rows: usize, most: usize) -> Result<(), Status> {
    if rows <= most { Ok(()) } else { Err(coded!(error::WorkbookTooLong { most }).invalid_argument()) }
}

pub(super) fn add_table(xlsx: &mut XlsxWriter, table: FileTable) -> Result<(), Status> {
    xlsx.sheet(&table.name, table.header).map_err(unwritten)?;
    add_rows(xlsx, &table.rows)
}

fn add_rows(xlsx: &mut XlsxWriter, rows: &[Vec<Cell>]) -> Result<(), Status> {
    rows.iter().try_for_each(|cells| xlsx.row(cells)).map_err(unwritten)
}

fn add_list<'a, T: lists::Listed + imports::Listed>(
    xlsx: &mut XlsxWriter,
    state: &State,
    names: impl Iterator<Item = &'a String>,
) -> Result<(), Status> {
    xlsx.sheet(&format!("{}s", <T as lists::Listed>::NOUN), lists::header::<T>()).map_err(unwritten)?;
    for spec in names.filter_map(|name| T::find(state, name)) {
        let cells = lists::export_cells(&T::show(&spec), false).into_iter().map(Cell::Escaped);
        xlsx.row(&Vec::from_iter(cells)).map_err(unwritten)?;
    }
    Ok(())
}

impl Admin {
    async fn list_workbook(&self, request: api::ExportListRequest) -> Result<Download, Status> {
        let is_lines = is_lines(&request.kind)?;
        let state = self.read().await?.state;
        let rows = if is_lines { state.registry.line_names.len() } else { state.registry.meters.len() };
        if rows > ROWS_MAX {
            return Err(coded!(error::ListWorkbookTooLong { rows, most: ROWS_MAX }).invalid_argument());
        }
        let (permit, dir) = (self.export_permit()?, self.config.node.data_dir.clone());
        let mut xlsx = XlsxWriter::on_disk(&dir).map_err(unwritten)?;
        let write = move || {
            if is_lines {
                add_list::<api::LineSpec>(&mut xlsx, &state, state.registry.line_names.keys())?;
            } else {
                add_list::<api::MeterSpec>(&mut xlsx, &state, meter_names(&state))?;
            }
            Ok(xlsx)
        };
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, xlsx) = (permit, run_blocking(write).await?);
            send_workbook(dir, |file| xlsx.finish(file), &sender).await
        }))
    }

    async fn bill_workbook(&self, request: api::BillRequest) -> Result<Download, Status> {
        let language = workbook_language(&request.workbook_language)?;
        let (permit, mut report) = (self.export_permit()?, self.report(&request).await?);
        check_rows(report.ids.len(), METERS_MAX)?;
        let (dir, zone) = (self.config.node.data_dir.clone(), self.time_zone());
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, mut rows) = (permit, Vec::new());
            for page in std::mem::take(&mut report.ids).chunks(PAGE_METERS) {
                rows.extend(report.rows(page).await.map_err(database_error)?);
            }
            let ((groups, sum), mut xlsx) = (report.groups.finish(), XlsxWriter::on_disk(&dir).map_err(unwritten)?);
            let xlsx = run_blocking(move || {
                bill_report::sort(&mut rows);
                let report = BillReport { rows: &rows, by: &request.by, groups: &groups, unit: &sum.unit };
                report
                    .tables(&zone, language)
                    .into_iter()
                    .try_for_each(|table| add_table(&mut xlsx, table))
                    .map(|()| xlsx)
            });
            let xlsx = xlsx.await?;
            send_workbook(dir, |file| xlsx.finish(file), &sender).await
        }))
    }

    async fn readings_workbook(&self, request: api::ExportReadingsRequest) -> Result<Download, Status> {
        let language = workbook_language(&request.workbook_language)?;
        let (mut export, dir) = (self.reading_export(&request).await?, self.config.node.data_dir.clone());
        let mut xlsx = xlsx::XlsxWriter::new(&dir, &self.time_zone(), language, xlsx::SHEET_ROWS).map_err(unwritten)?;
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let mut count = 0;
            while let Some(parts) = export.next().await? {
                count += parts.iter().map(Vec::len).sum::<usize>();
                check_rows(count, ROWS_MAX)?;
                let write = move || parts.iter().try_for_each(|rows| xlsx.rows(rows)).map(|()| xlsx).map_err(unwritten);
                xlsx = run_blocking(write).await?;
            }
            send_workbook(dir, |file| xlsx.finish(file), &sender).await
        }))
    }

    async fn commands_workbook(&self, request: api::ListCommandsRequest) -> Result<Download, Status> {
        let language = workbook_language(&request.workbook_language)?;
        let (permit, admin, dir) = (self.export_permit()?, self.clone(), self.config.node.data_dir.clone());
        let mut request = api::ListCommandsRequest { sort: String::new(), offset: 0, ..request };
        let mut xlsx = XlsxWriter::on_disk(&dir).map_err(unwritten)?;
        add_table(&mut xlsx, lists::command_export::table(&[], language))?;
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, mut count) = (permit, 0);
            loop {
                let page = admin.list_commands(&request, PAGE_COMMANDS).await?;
                if !page.history_error.is_empty() {
                    return Err(coded!(error::DatabaseFailed { error: page.history_error }).unavailable());
                }
                let Some(last) = page.commands.last() else { break };
                (request.before, count) = (last.id, count + page.commands.len());
                check_rows(count, ROWS_MAX)?;
                let write = move || {
                    add_rows(&mut xlsx, &lists::command_export::table(&page.commands, language).rows).map(|()| xlsx)
                };
                xlsx = run_blocking(write).await?;
            }
            send_workbook(dir, |file| xlsx.finish(file), &sender).await
        }))
    }
}
