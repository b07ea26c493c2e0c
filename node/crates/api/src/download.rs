//! Sends a file in parts.

use std::fmt::Display;
use std::fs::File;
use std::io::Seek as _;
use std::path::PathBuf;

use api_messages::admin as api;
use lists::language::Language;
use message_codes::Message;
use tokio::io::AsyncReadExt as _;
use tonic::Status;

use crate::client_stream::StreamSender;
use crate::run_blocking;

const PART_BYTES: usize = 256 << 10;
pub const PARTS_QUEUED: usize = 4;

pub fn unwritten(error: impl Display) -> Status {
    Status::internal(format!("the file was not written: {error}"))
}

pub fn workbook_language(code: &str) -> Result<Language, Status> {
    billing::choice("workbook_language", code, &Language::ALL).map_err(Message::invalid_argument)
}

/// Its `data` is cut into parts of a size that every client takes.
pub async fn send(sender: &StreamSender<api::ListPart>, mut last: api::ListPart) -> Result<(), Status> {
    let data = std::mem::take(&mut last.data);
    let part =
        |data: &[u8]| api::ListPart { data: data.to_vec(), done: last.done, total: last.total, warnings: Vec::new() };
    let mut parts = Vec::from_iter(data.chunks(PART_BYTES).map(part));
    parts.extend((!last.warnings.is_empty()).then_some(last));
    for part in parts {
        sender.send(part).await.map_err(|_| Status::cancelled("the client has gone"))?;
    }
    Ok(())
}

/// What `write` puts into a file in `dir`. That has no name, so nothing is left of it, however the export ends.
pub async fn send_workbook<E: Display>(
    dir: PathBuf,
    write: impl FnOnce(&mut File) -> Result<(), E> + Send + 'static,
    sender: &StreamSender<api::ListPart>,
) -> Result<(), Status> {
    let file = run_blocking(move || {
        let mut file = tempfile::tempfile_in(dir).map_err(unwritten)?;
        write(&mut file).map_err(unwritten)?;
        file.rewind().map(|()| file).map_err(unwritten)
    });
    let mut file = tokio::fs::File::from_std(file.await?);
    loop {
        let mut data = Vec::with_capacity(PART_BYTES);
        if file.read_buf(&mut data).await.map_err(unwritten)? == 0 {
            return Ok(());
        }
        send(sender, api::ListPart { data, ..Default::default() }).await?;
    }
}
