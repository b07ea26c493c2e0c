//! A run as a file: a workbook, a CSV table, or printable statements. It is read page by page, so its size does not matter.

use std::collections::{BTreeSet, HashMap};
use std::io::Seek as _;
use std::sync::Arc;

use billing::{Counter, Days, Decimal, Item, Row, Run, RunRow, Statement, Unit};
use consumption::bills::{Comparison, comparisons};
use lists::billing_export::Language;
use lists::billing_export::pages::{self, Earlier, Pages, Printed};
use lists::billing_export::tables::{self, RunTable};
use lists::csv_writer::{BYTE_ORDER_MARK, CsvWriter};
use lists::sheet::{Cell, XlsxWriter};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use tokio::io::AsyncReadExt as _;
use tonic::Status;

use super::shared::{Store, failed};
use crate::client_stream::{ClientStream, StreamSender};
use crate::{Admin, run_blocking};

const PAGE_ROWS: u32 = 500;
const PART_BYTES: usize = 256 << 10;
const PARTS_QUEUED: usize = 4;
/// The average of fewer homes would tell what a neighbour uses.
const AVERAGE_HOMES_MIN: u32 = 3;

#[derive(Debug, Clone, Copy)]
enum Format {
    Xlsx,
    Csv,
    Html,
}

const FORMATS: [(&str, Format); 3] = [("xlsx", Format::Xlsx), ("csv", Format::Csv), ("html", Format::Html)];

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

fn unwritten(error: impl std::fmt::Display) -> Status {
    Status::internal(format!("the file was not written: {error}"))
}

impl Admin {
    pub(super) async fn start_run_export(
        &self,
        request: api::ExportRunRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        let format = billing::choice("format", &request.format, &FORMATS).map_err(Message::invalid_argument)?;
        let table = billing::choice("table", &request.table, &RunTable::ALL).map_err(Message::invalid_argument)?;
        let language =
            billing::choice("language", &request.language, &Language::ALL).map_err(Message::invalid_argument)?;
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
                Format::Xlsx => export.workbook().await,
                Format::Csv => export.csv(table, request.byte_order_mark).await,
                Format::Html => export.pages(language).await,
            }
        }))
    }
}

impl Export {
    async fn send(&mut self, data: &[u8]) -> Result<(), Status> {
        for part in data.chunks(PART_BYTES) {
            let sent = self.sender.send(api::ListPart { data: part.to_vec() }).await;
            sent.map_err(|_| Status::cancelled("the client has gone"))?;
        }
        Ok(())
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
    async fn cells(&mut self, table: RunTable, position: &mut Position) -> Result<Option<Vec<Vec<Cell>>>, Status> {
        let (run, zone) = (self.run.clone().into(), self.admin.time_zone());
        Ok(match table {
            RunTable::Statements => self
                .statements(position)
                .await?
                .map(|all| all.iter().map(|one| tables::statement(&run, &one.message())).collect()),
            RunTable::Charges => self
                .statements(position)
                .await?
                .map(|all| all.iter().flat_map(|one| Vec::from_iter(tables::charges(&run, &one.message()))).collect()),
            RunTable::Rows => self
                .rows(position)
                .await?
                .map(|all| all.iter().map(|one| tables::row(&run, &one.message(Unit::KWH), &zone)).collect()),
            // The file of one statement tells nothing of the neighbours.
            RunTable::Balances if self.named.is_some() || std::mem::replace(&mut position.has_balances, true) => None,
            RunTable::Balances => {
                let all = self.store.balances(self.run.id).await.map_err(failed)?;
                Some(all.iter().map(|one| tables::balance(&run, &one.message())).collect())
            }
        })
    }

    async fn csv(&mut self, table: RunTable, has_byte_order_mark: bool) -> Result<(), Status> {
        let mut csv = CsvWriter::new(Vec::from(if has_byte_order_mark { BYTE_ORDER_MARK } else { "" }));
        csv.row(table.header()).map_err(unwritten)?;
        self.send(&csv.finish()?).await?;
        let mut position = Position::default();
        while let Some(records) = self.cells(table, &mut position).await? {
            let mut csv = CsvWriter::new(Vec::new());
            records.iter().try_for_each(|cells| csv.cells(cells)).map_err(unwritten)?;
            self.send(&csv.finish()?).await?;
        }
        Ok(())
    }

    /// Its files have no names, so nothing is left of them, however the export ends.
    async fn workbook(&mut self) -> Result<(), Status> {
        let dir = self.admin.config.node.data_dir.clone();
        let mut xlsx = XlsxWriter::on_disk(&dir).map_err(unwritten)?;
        xlsx.set_page_header(&tables::page_header(&self.run.clone().into()));
        for (name, table) in RunTable::ALL {
            xlsx.sheet(name, table.header()).map_err(unwritten)?;
            let mut position = Position::default();
            while let Some(records) = self.cells(table, &mut position).await? {
                let write =
                    move || records.iter().try_for_each(|cells| xlsx.row(cells)).map(|()| xlsx).map_err(unwritten);
                xlsx = run_blocking(write).await?;
            }
        }

        let file = run_blocking(move || {
            let mut file = tempfile::tempfile_in(dir).map_err(unwritten)?;
            xlsx.finish(&mut file).map_err(unwritten)?;
            file.rewind().map(|()| file).map_err(unwritten)
        });
        let (mut file, mut part) = (tokio::fs::File::from_std(file.await?), Vec::with_capacity(PART_BYTES));
        while file.read_buf(&mut part).await.map_err(unwritten)? > 0 {
            self.send(&part).await?;
            part.clear();
        }
        Ok(())
    }

    async fn pages(&mut self, language: Language) -> Result<(), Status> {
        let pages = Pages { run: self.run.clone().into(), language, zone: self.admin.time_zone() };
        let calculator = self.admin.calculator_of(&mut self.store, &self.run).await?;
        let daily = self.store.average_heat(self.run.id, AVERAGE_HOMES_MIN).await.map_err(failed)?;
        let mut position = Position::default();
        self.send(pages.begin().as_bytes()).await?;
        while let Some(statements) = self.statements(&mut position).await? {
            let mut by_meter = HashMap::<u64, Vec<Row>>::new();
            for RunRow { row, .. } in self.rows_of(&statements).await? {
                by_meter.entry(row.meter_id).or_default().push(row);
            }
            let compared = comparisons(&mut self.store, &calculator, &statements, daily).await.map_err(failed)?;
            let page = |(statement, compared): (Statement, Comparison)| {
                let rows = statement.meter_ids.iter().filter_map(|meter| by_meter.get(meter)).flatten();

                pages.page(&Printed {
                    rows: rows.filter(|row| statement.rests_on(row)).map(|row| as_displayed(row, &statement)).collect(),
                    period_before: earlier(calculator.period.before(), compared.period_before),
                    year_before: earlier(calculator.period.a_year_earlier(), compared.year_before),
                    average_kwh: compared.average_home.filter(|_| statement.place.is_home()),
                    statement: statement.message(),
                })
            };
            let html: String = statements.into_iter().zip(compared).map(page).collect();
            self.send(html.as_bytes()).await?;
        }

        self.send(pages::END.as_bytes()).await
    }
}

/// In the unit of the meter's display, or else in that of the price.
fn as_displayed(row: &Row, statement: &Statement) -> api::BillRow {
    let priced = statement.charges.iter().find(|charge| matches!(charge.item, Item::Heat | Item::Cooling));
    let priced = priced.filter(|charge| !charge.unit.ends_with("Wh"));
    let priced = priced.and_then(|charge| Unit::named(&charge.unit, Counter::Energy).ok());
    row.message(row.register_unit.or(priced).unwrap_or(Unit::KWH))
}

fn earlier(period: Days, heat_kwh: Option<Decimal>) -> Option<Earlier> {
    Some(Earlier { from: period.from.to_string(), to: period.to.to_string(), heat_kwh: heat_kwh? })
}
