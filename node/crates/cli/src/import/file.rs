//! Reads the list that a command names, and says on stderr what of it is ignored.

use std::io::ErrorKind;
use std::path::Path;

use base::bounded;
use client::failure::Failure;
use client::progress;
use encoding_rs::Encoding;
use lists::table::{Choices, Limits};
use lists::{Edits, FILE_LIMITS, ListRow, Listed};
use message_codes::Message;
use message_codes::coded;

use super::advance;

/// A larger file takes long enough to say that it is being read.
const QUIET_BYTES_MAX: usize = 2 << 20;

#[derive(Debug, Clone, Default, clap::Args)]
pub struct FileArgs {
    /// Read the cells below HEADING as COLUMN, such as 'Serial no.=address'; without COLUMN they are ignored, and '*=' ignores all that are not read. May be repeated
    #[arg(long = "column", value_name = "HEADING=COLUMN", value_parser = mapping)]
    columns: Vec<(String, String)>,
    /// Read only this sheet, even if it is hidden; all visible ones with the headings if absent. May be repeated
    #[arg(long = "sheet", value_name = "NAME")]
    sheets: Vec<String>,
    /// Encoding of a CSV file, such as windows-1252; detected by default
    #[arg(long, value_name = "NAME", value_parser = encoding)]
    encoding: Option<&'static Encoding>,
}

fn encoding(name: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label(name.as_bytes())
        .ok_or_else(|| "is no known encoding: write utf-8, gb18030 or windows-1252".into())
}

fn mapping(text: &str) -> Result<(String, String), String> {
    let (heading, column) = text.rsplit_once('=').ok_or("write HEADING=COLUMN, such as Flat=household")?;
    Ok((heading.trim().to_owned(), column.trim().to_owned()))
}

impl FileArgs {
    pub fn choices(&self) -> Choices {
        Choices { encoding: self.encoding, sheets: self.sheets.clone(), columns: self.columns.clone() }
    }

    /// As a shell reads them, each after a space.
    pub(super) fn words(&self) -> String {
        let columns = self.columns.iter().map(|(heading, column)| ("column", format!("{heading}={column}")));
        let sheets = self.sheets.iter().map(|sheet| ("sheet", sheet.clone()));
        let encoding = self.encoding.map(|encoding| ("encoding", encoding.name().to_owned()));
        columns
            .chain(sheets)
            .chain(encoding)
            .map(|(option, value)| format!(" --{option} {}", shell_word(&value)))
            .collect()
    }
}

pub(super) fn shell_word(text: &str) -> String {
    let is_plain = text.chars().all(|c| c.is_alphanumeric() || "-_./=".contains(c));
    if is_plain { text.to_owned() } else { format!("'{}'", text.replace('\'', "'\\''")) }
}

/// What an import file lists.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct List<T> {
    /// Those that the file has.
    pub columns: Vec<String>,
    pub rows: Vec<ListRow<T>>,
}

pub(super) fn read_list<T: Listed>(path: &Path, args: &FileArgs) -> Result<List<T>, Failure> {
    let (name, bytes) = read_bytes(path, FILE_LIMITS)?;
    let table = lists::read(&bytes, T::COLUMNS, &args.choices(), FILE_LIMITS);
    let located = |message: &Message| format!("{name}: {}", with_option(&message.code, &message.text));
    let table = table.map_err(|refusal| Failure::Refused(located(&refusal.message)))?;
    for note in &table.notes {
        eprintln!("hearth: {}", located(note));
    }
    let (bar, edits) = (progress::rows_bar(table.len(), "rows read"), Edits::new());
    let rows = lists::rows(&table, &edits).map(|(row, _)| row).inspect(|_| advance(&bar, 1, "read")).collect();
    Ok(List { columns: table.columns.iter().map(|column| (*column).to_owned()).collect(), rows })
}

/// The message with the option that helps.
pub fn with_option(code: &str, message: &str) -> String {
    let option = match code {
        "key-column-missing" | "columns-ignored" | "headings-ambiguous" => {
            "--column HEADING=COLUMN says what a heading means"
        }
        "columns-unexplained" => "--column HEADING=COLUMN reads one, --column HEADING= ignores one, --column '*=' all",
        "heading-addition-unknown" | "value-column-missing" => "--column HEADING=COLUMN",
        "stations-differ" | "days-differ" | "quantity-unknown" => "--column HEADING= ignores a column",
        "decimal-ambiguous" => "--decimal-mark point or comma",
        "temperature-unit-doubtful" | "temperature-unit-mentioned" | "temperature-series-odd" => {
            "--temperature-unit C, F, K or 0.1C"
        }
        "account-has-other-holder" | "account-in-use" => "--same-person ACCOUNT",
        "time-zone-unknown" => "--zone NAME",
        "sheets-differ" | "sheets-all-hidden" | "sheets-hidden" => "--sheet NAME reads one sheet",
        "encoding-guessed" | "encoding-wrong" => "--encoding NAME reads another encoding",
        _ => return message.to_owned(),
    };
    format!("{message} ({option})")
}

/// The meters that a list names; it may have other columns.
pub fn read_meter_names(path: &Path) -> Result<Vec<String>, Failure> {
    let (name, bytes) = read_bytes(path, FILE_LIMITS)?;
    let (names, notes) = lists::meter_names::read(&bytes, FILE_LIMITS).map_err(|fault| {
        let row =
            if fault.row == 0 { String::new() } else { format!("row {}: ", lists::place(&fault.sheet, fault.row)) };
        Failure::Refused(format!("{name}: {row}{}", fault.message))
    })?;
    for note in notes {
        eprintln!("hearth: {name}: {note}");
    }
    Ok(names)
}

/// What people call a file, and its bytes; `-` is stdin.
pub fn read_bytes(path: &Path, limits: Limits) -> Result<(String, Vec<u8>), Failure> {
    let is_stdin = path == Path::new("-");
    let name = if is_stdin { "stdin".to_owned() } else { path.display().to_string() };
    let most = limits.file_mib << 20;
    let bytes = if is_stdin { bounded::read(std::io::stdin().lock(), most) } else { bounded::read_file(path, most) };
    let bytes = bytes.map_err(|error| match error.kind() {
        ErrorKind::FileTooLarge => {
            Failure::Refused(format!("{name}: {}", coded!(file::LimitFile { most: limits.file_mib })))
        }
        _ => Failure::Refused(format!("{name}: {error}")),
    })?;
    if bytes.len() > QUIET_BYTES_MAX {
        eprintln!("reading {name}, {} MiB", bytes.len() >> 20);
    }
    Ok((name, bytes))
}
