//! The type and the name of a file that is downloaded.

use api_messages::json_calls::JsonCall;
use axum::http::HeaderName;
use axum::http::header::{CONTENT_DISPOSITION, CONTENT_TYPE};
use prost_reflect::{DynamicMessage, Value as Field};
use serde_json::{Map, Value};
use tonic::Status;

use super::JSON_LINES;
use super::wrong_values::wrong;
use crate::daemon::request_limits::descriptor;

/// Each call that returns a file, with the name that it has if the request says no `format`.
const NAMES: [(&str, &str); 11] = [
    ("Backups/Create", "hearth.backup"),
    ("Billing/ExportRun", "run.xlsx"),
    ("Delivery/PrintMailing", "mailing.pdf"),
    ("Heat/ExportFindings", "findings.xlsx"),
    ("Lists/Export", "list.csv"),
    ("Readings/ExportParquet", "readings.parquet"),
    ("Reports/Day", "read-rate.xlsx"),
    ("Workbooks/Bill", "consumption.xlsx"),
    ("Workbooks/Commands", "commands.xlsx"),
    ("Workbooks/List", "list.xlsx"),
    ("Workbooks/Readings", "readings.xlsx"),
];
/// The fields of a request whose values go into the name.
const NAMING_FIELDS: [&str; 5] = ["kind", "day", "mailing", "run", "table"];
const WORD_CHARACTERS_MAX: usize = 20;

pub(super) struct FileName {
    stem: String,
    ending: String,
}

impl FileName {
    pub(super) fn new(stem: &str, ending: &str) -> Self {
        Self { stem: stem.to_owned(), ending: ending.to_owned() }
    }

    /// Of the file that `call` returns for the encoded `request`, such as `run-7-charges.csv`.
    pub(super) fn of_call(call: &JsonCall, request: &[u8]) -> Self {
        let usual = NAMES.iter().find(|(name, _)| *name == call.name).and_then(|(_, file)| file.split_once('.'));
        let (stem, ending) = usual.unwrap_or(("hearth", "bin"));
        let request = DynamicMessage::decode(descriptor(call), request).ok();
        let word = |name: &str| word(request.as_ref()?.get_field_by_name(name)?.as_ref());
        let words = std::iter::once(stem.to_owned()).chain(NAMING_FIELDS.into_iter().filter_map(word));
        Self { stem: Vec::from_iter(words).join("-"), ending: word("format").unwrap_or_else(|| ending.to_owned()) }
    }

    pub(super) fn is_csv(&self) -> bool {
        self.ending == "csv"
    }

    pub(super) fn headers(&self) -> [(HeaderName, String); 2] {
        let Self { stem, ending } = self;
        let content_type = match ending.as_str() {
            "csv" => "text/csv; charset=utf-8",
            "html" => "text/html; charset=utf-8",
            "jsonl" => JSON_LINES,
            "parquet" => "application/vnd.apache.parquet",
            "pdf" => "application/pdf",
            "xlsx" => "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
            "zip" => "application/zip",
            _ => "application/octet-stream",
        };
        [
            (CONTENT_TYPE, content_type.to_owned()),
            (CONTENT_DISPOSITION, format!("attachment; filename=\"{stem}.{ending}\"")),
        ]
    }
}

/// A value as a part of a file's name; `None` if it is empty.
fn word(value: &Field) -> Option<String> {
    let text = value.as_u64().map(|number| number.to_string()).or_else(|| value.as_str().map(str::to_lowercase))?;
    let letters = text.chars().filter(|letter| letter.is_ascii_alphanumeric() || *letter == '-');
    Some(String::from_iter(letters.take(WORD_CHARACTERS_MAX))).filter(|word| !word.is_empty())
}

/// Takes `bom` out of a query: whether a CSV file is to begin with a byte order mark.
pub(super) fn take_bom(fields: &mut Map<String, Value>) -> Result<bool, Status> {
    let Some(value) = fields.remove("bom") else { return Ok(false) };
    let is_wanted = value.as_str().and_then(|text| text.parse().ok());
    is_wanted.ok_or_else(|| wrong("bom", &value, "true or false").invalid_argument())
}

#[cfg(test)]
mod tests {
    use api_messages::json_calls::{JSON_CALLS, Reply};

    use super::*;

    #[test]
    fn every_call_that_returns_a_file_has_a_name_for_it() {
        let files = JSON_CALLS.iter().filter(|call| matches!(call.reply, Reply::File(_)));
        let mut calls = Vec::from_iter(files.map(|call| call.name));
        calls.sort_unstable();
        assert_eq!(calls, NAMES.map(|(call, _)| call));
    }
}
