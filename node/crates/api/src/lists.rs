//! Lists as files, for the console: it uploads one to have it read, and downloads the present one.

use std::collections::HashMap;
use std::ops::Bound;
use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::lists_server::Lists;
use encoding_rs::Encoding;
use lists::csv_writer::{BYTE_ORDER_MARK, CsvWriter};
use lists::table::{Choices, Outline, Refusal, Table};
use lists::{Edits, Listed, UPLOAD_LIMITS};
use message_codes::coded;
use plant_state::State;
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use super::client_stream::{ClientStream, StreamSender};
use super::{Admin, run_blocking};

/// A file, and what is said about it.
pub const UPLOAD_BYTES_MAX: usize = (UPLOAD_LIMITS.file_mib as usize + 4) << 20;
const PART_ROWS: usize = 1_000;
const PARTS_QUEUED: usize = 4;

/// One file is read at a time, so that the limits of a file are those of the node.
pub(super) static READER: Semaphore = Semaphore::const_new(1);

impl Lists for Admin {
    type ExportStream = ClientStream<api::ListPart>;

    calls! {
        read(api::ReadListRequest) -> api::ReadListReply = read_list;
        read_meter_names(api::ReadMeterNamesRequest) -> api::ReadMeterNamesReply = read_names;
    }

    async fn export(&self, request: Request<api::ExportListRequest>) -> Result<Response<Self::ExportStream>, Status> {
        let is_lines = is_lines(&request.into_inner().kind)?;
        let state = self.read().await?.state;
        Ok(Response::new(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            if is_lines {
                send_list::<api::LineSpec>(&state, state.registry.line_names.keys(), sender).await
            } else {
                send_list::<api::MeterSpec>(&state, meter_names(&state), sender).await
            }
        })))
    }
}

impl Admin {
    async fn read_list(&self, request: api::ReadListRequest) -> Result<api::ReadListReply, Status> {
        let permit = READER.acquire().await;
        run_blocking(move || {
            let _permit = permit;
            read(&request)
        })
        .await
    }

    async fn read_names(&self, request: api::ReadMeterNamesRequest) -> Result<api::ReadMeterNamesReply, Status> {
        let permit = READER.acquire().await;
        run_blocking(move || {
            let _permit = permit;
            Ok(match lists::meter_names::read(&request.file, UPLOAD_LIMITS) {
                Ok((names, notes)) => api::ReadMeterNamesReply {
                    names,
                    notes: notes.into_iter().map(Into::into).collect(),
                    refusal: None,
                },
                Err(refusal) => api::ReadMeterNamesReply { refusal: Some(*refusal), ..Default::default() },
            })
        })
        .await
    }
}

pub(super) fn meter_names(state: &State) -> Box<dyn Iterator<Item = &String> + Send + '_> {
    Box::new(state.registry.meters_by_name(Bound::Unbounded).map(|meter| &meter.name))
}

pub(super) fn is_lines(kind: &str) -> Result<bool, Status> {
    match kind {
        "lines" | "meters" => Ok(kind == "lines"),
        _ => Err(coded!(error::TextWrong { kind: "kind", text: kind, expected: "lines or meters" }).invalid_argument()),
    }
}

async fn send_list<T: Listed + imports::Listed>(
    state: &State,
    names: impl Iterator<Item = &String>,
    sender: Arc<StreamSender<api::ListPart>>,
) -> Result<(), Status> {
    let mut rows = vec![lists::header::<T>()];
    let (mut names, mut data) = (names.peekable(), BYTE_ORDER_MARK.as_bytes().to_vec());
    loop {
        let specs = names.by_ref().take(PART_ROWS).filter_map(|name| T::find(state, name));
        rows.extend(specs.map(|spec| lists::export_cells(&T::show(&spec), true)));
        let mut csv = CsvWriter::new(std::mem::take(&mut data));
        rows.drain(..).try_for_each(|row| csv.escaped_row(row)).map_err(|error| Status::internal(error.to_string()))?;
        if sender.send(api::ListPart { data: csv.finish()?, ..Default::default() }).await.is_err()
            || names.peek().is_none()
        {
            return Ok(());
        }
    }
}

pub(super) fn choices(label: &str, sheets: &[String], columns: &HashMap<String, String>) -> Result<Choices, Status> {
    let encoding = Encoding::for_label(label.as_bytes());
    if encoding.is_none() && !label.is_empty() {
        let expected = "utf-8, gb18030 or windows-1252";
        return Err(coded!(error::TextWrong { kind: "encoding", text: label, expected }).invalid_argument());
    }
    Ok(Choices { encoding, sheets: sheets.to_vec(), columns: columns.clone().into_iter().collect() })
}

fn read(request: &api::ReadListRequest) -> Result<api::ReadListReply, Status> {
    let choices = choices(&request.encoding, &request.sheets, &request.columns)?;
    let read = |is_lines| {
        let columns = if is_lines { api::LineSpec::COLUMNS } else { api::MeterSpec::COLUMNS };
        (is_lines, lists::read(&request.file, columns, &choices, UPLOAD_LIMITS))
    };
    let count = |read: &Result<Table, Refusal>, is_known: bool| {
        let outline = read.as_ref().map_or_else(|refusal| &refusal.outline, |table| &table.outline);
        outline.headings.iter().filter(|(_, column)| column.is_some() == is_known).count()
    };
    let asked = read(is_lines(&request.kind)?);
    let other = (choices.columns.is_empty() && count(&asked.1, false) > 0).then(|| read(!asked.0));
    let other = other.filter(|other| other.1.is_ok() && count(&other.1, true) > count(&asked.1, true).max(1));
    let edits = edits(&request.edits);
    Ok(match other.unwrap_or(asked) {
        (true, read) => reply(read, &edits, |line| api::ListRow { line: Some(line), ..Default::default() }),
        (false, read) => reply(read, &edits, |meter| api::ListRow { meter: Some(meter), ..Default::default() }),
    })
}

fn edits(edits: &[api::ListEdit]) -> Edits {
    let edit = |edit: &api::ListEdit| ((edit.sheet.clone(), edit.row), (!edit.left_out).then(|| edit.cells.clone()));
    edits.iter().map(edit).collect()
}

fn reply<T: Listed>(
    read: Result<Table, Refusal>,
    edits: &Edits,
    with_item: fn(T) -> api::ListRow,
) -> api::ReadListReply {
    let table = match read {
        Ok(table) => table,
        Err(Refusal { message, outline }) => {
            return api::ReadListReply { refusal: Some(message.into()), ..outline_reply::<T>(&outline) };
        }
    };
    let rows = lists::rows::<T>(&table, edits).map(|(row, cell)| api::ListRow {
        sheet: row.sheet.to_string(),
        row: row.number,
        cells: table.columns.iter().map(|column| cell(column).displayed().into_owned()).collect(),
        errors: row.faults,
        ..with_item(row.item)
    });
    api::ReadListReply {
        columns: table.columns.iter().map(|column| (*column).to_owned()).collect(),
        rows: rows.collect(),
        notes: table.notes.iter().cloned().map(Into::into).collect(),
        ..outline_reply::<T>(&table.outline)
    }
}

fn outline_reply<T: Listed>(outline: &Outline) -> api::ReadListReply {
    api::ReadListReply {
        kind: format!("{}s", T::NOUN),
        encoding: outline.encoding.map(|encoding| encoding.name().to_ascii_lowercase()).unwrap_or_default(),
        sheets: outline.sheets.iter().map(|(name, read)| api::ListSheet { name: name.clone(), read: *read }).collect(),
        headings: outline.list_headings(),
        ..Default::default()
    }
}
