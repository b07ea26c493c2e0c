//! A run as a file: a workbook, a CSV table, or printable statements. It is read page by page, so its size does not matter.

use std::collections::BTreeSet;
use std::sync::Arc;

use api_messages::admin as api;
use billing::{MessageState, Row, Run, RunRow, Statement, Unit};
use billing_store::Messages;
use delivery::files;
use delivery::letters::Letters;
use lists::billing_export::tables::{self, RunTable};
use lists::csv_writer::{BYTE_ORDER_MARK, CsvWriter};
use lists::language::Language;
use lists::sheet::{Cell, XlsxWriter};
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::printing::PrintJob;
use super::shared::{Store, failed};
use crate::client_stream::{ClientStream, StreamSender};
use crate::download::{PARTS_QUEUED, send, send_workbook, unwritten, workbook_language};
use crate::{Admin, run_blocking};

const PAGE_ROWS: u32 = 500;

#[derive(Debug, Clone, Copy)]
enum Format {
    Xlsx,
    Csv,
    Letters(files::Format),
}

const FORMATS: [(&str, Format); 5] = [
    ("xlsx", Format::Xlsx),
    ("csv", Format::Csv),
    ("html", Format::Letters(files::Format::Html)),
    ("pdf", Format::Letters(files::Format::Pdf)),
    ("zip", Format::Letters(files::Format::Zip)),
];

struct Export {
    admin: Admin,
    store: Store,
    run: Run,
    /// `None`: all statements.
    named: Option<Vec<Statement>>,
    sender: Arc<StreamSender<api::ListPart>>,
}

/// How far a table has been read.
#[derive(Debug, Default)]
struct Position {
    statement: Option<Statement>,
    row: Option<Row>,
    has_balances: bool,
}

impl Admin {
    pub(super) async fn start_run_export(
        &self,
        request: api::ExportRunRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        let format = billing::choice("format", &request.format, &FORMATS).map_err(Message::invalid_argument)?;
        let table = billing::choice("table", &request.table, &RunTable::ALL).map_err(Message::invalid_argument)?;
        let language = billing::choice("language", &request.language, &documents::Language::ALL)
            .map_err(Message::invalid_argument)?;
        let language = (!request.language.is_empty()).then_some(language);
        let workbook_language = workbook_language(&request.workbook_language)?;
        let permit = self.export_permit()?;
        self.require_whole_database()?;
        let mut store = self.billing_store().await?;
        // One snapshot, so that a file never mixes two versions of a draft.
        store.begin_export().await.map_err(failed)?;
        let run = self.complete_run(&mut store, request.run).await?;
        let named = match request.statement.as_str() {
            "" => None,
            name => Some(store.statements_named(run.id, name).await.map_err(failed)?),
        };
        if named.as_ref().is_some_and(Vec::is_empty) {
            return Err(coded!(error::RunSubjectMissing { run: run.id, name: request.statement }).not_found());
        }
        let admin = self.clone();
        Ok(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            let (_permit, mut export) = (permit, Export { admin, store, run, named, sender });
            match format {
                Format::Xlsx => export.workbook(workbook_language).await,
                Format::Csv => export.csv(table, request.byte_order_mark).await,
                Format::Letters(format) => export.letters(format, language).await,
            }
        }))
    }
}

impl Export {
    async fn send(&mut self, data: &[u8]) -> Result<(), Status> {
        send(&self.sender, api::ListPart { data: data.to_vec(), ..Default::default() }).await
    }

    /// The next ones; `None` at the end.
    async fn statements(&mut self, position: &mut Position) -> Result<Option<Vec<Statement>>, Status> {
        let page = match (&self.named, &position.statement) {
            (Some(named), None) => named.clone(),
            (Some(_), Some(_)) => Vec::new(),
            (None, after) => {
                self.store.statements_after(self.run.id, after.as_ref(), PAGE_ROWS).await.map_err(failed)?
            }
        };
        position.statement = page.last().cloned();
        Ok(position.statement.is_some().then_some(page))
    }

    async fn rows_of(&mut self, statements: &[Statement]) -> Result<Vec<RunRow>, Status> {
        let meters: BTreeSet<u64> = statements.iter().flat_map(|statement| &statement.meter_ids).copied().collect();
        self.store.rows_of_meters(self.run.id, &Vec::from_iter(meters)).await.map_err(failed)
    }

    /// The next ones; `None` at the end.
    async fn rows(&mut self, position: &mut Position) -> Result<Option<Vec<RunRow>>, Status> {
        if self.named.is_some() {
            let Some(statements) = self.statements(position).await? else { return Ok(None) };
            let mut rows = self.rows_of(&statements).await?;
            rows.retain(|row| statements.iter().any(|one| one.rests_on(&row.row)));
            return Ok(Some(rows));
        }
        let page = self.store.rows_after(self.run.id, position.row.as_ref(), PAGE_ROWS).await.map_err(failed)?;
        position.row = page.last().map(|last| last.row.clone());
        Ok(position.row.is_some().then_some(page))
    }

    /// The next records of a table; `None` at the end.
    async fn cells(
        &mut self,
        table: RunTable,
        language: Language,
        position: &mut Position,
    ) -> Result<Option<Vec<Vec<Cell>>>, Status> {
        let (run, zone) = (self.run.clone().into(), self.admin.time_zone());
        Ok(match table {
            RunTable::Statements => self
                .statements(position)
                .await?
                .map(|all| all.iter().map(|one| tables::statement(&run, &one.message(), language)).collect()),
            RunTable::Charges => self.statements(position).await?.map(|all| {
                all.iter().flat_map(|one| Vec::from_iter(tables::charges(&run, &one.message(), language))).collect()
            }),
            RunTable::Rows => self
                .rows(position)
                .await?
                .map(|all| all.iter().map(|one| tables::row(&run, &one.message(Unit::KWH), &zone, language)).collect()),
            // The file of one statement tells nothing of the neighbours.
            RunTable::Balances if self.named.is_some() || std::mem::replace(&mut position.has_balances, true) => None,
            RunTable::Balances => {
                let all = self.store.balances(self.run.id).await.map_err(failed)?;
                Some(all.iter().map(|one| tables::balance(&run, &one.message(), language)).collect())
            }
        })
    }

    async fn csv(&mut self, table: RunTable, has_byte_order_mark: bool) -> Result<(), Status> {
        let mut csv = CsvWriter::new(Vec::from(if has_byte_order_mark { BYTE_ORDER_MARK } else { "" }));
        csv.row(table.header(Language::English)).map_err(unwritten)?;
        self.send(&csv.finish()?).await?;
        let mut position = Position::default();
        while let Some(records) = self.cells(table, Language::English, &mut position).await? {
            let mut csv = CsvWriter::new(Vec::new());
            records.iter().try_for_each(|cells| csv.cells(cells)).map_err(unwritten)?;
            self.send(&csv.finish()?).await?;
        }
        Ok(())
    }

    async fn workbook(&mut self, language: Language) -> Result<(), Status> {
        let dir = self.admin.config.node.data_dir.clone();
        let mut xlsx = XlsxWriter::on_disk(&dir).map_err(unwritten)?;
        xlsx.set_page_header(&tables::page_header(&self.run.clone().into(), language));
        for (name, table) in RunTable::ALL {
            xlsx.sheet(&language.heading(name), table.header(language)).map_err(unwritten)?;
            let mut position = Position::default();
            while let Some(records) = self.cells(table, language, &mut position).await? {
                let write =
                    move || records.iter().try_for_each(|cells| xlsx.row(cells)).map(|()| xlsx).map_err(unwritten);
                xlsx = run_blocking(write).await?;
            }
        }
        send_workbook(dir, |file| xlsx.finish(file), &self.sender).await
    }

    async fn letters(&mut self, format: files::Format, language: Option<documents::Language>) -> Result<(), Status> {
        let mut letters =
            Letters::of_run(&self.admin.delivery_plant(), &mut self.store, &self.run).await.map_err(failed)?;
        letters.language = language;
        letters.area = self.admin.area().cloned();
        let is_for_print_shop = format == files::Format::Pdf && self.named.is_none() && self.run.is_in_force();
        let keys = match self.named.take() {
            Some(named) => named.into_iter().map(|statement| statement.key).collect(),
            None => self.store.statement_keys(self.run.id).await.map_err(failed)?,
        };
        // Where a message can be mailed, the file may be only a copy.
        let mut states = vec![MessageState::NoAddress];
        states.extend(self.admin.config.mail.server.is_none().then_some(MessageState::Unsent));
        let posted = is_for_print_shop.then(|| Messages { states, ..Messages::of(letters.mailing) });
        self.admin.send_letters(&mut self.store, PrintJob { letters, keys, format, posted }, &self.sender).await
    }
}
