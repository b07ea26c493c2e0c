//! An EN 61107 message as JSON and as a table.

use super::Told;
use super::json::Json;
use crate::en61107::data_set::DataSet;
use crate::en61107::message::{Identification, Message, Readout};

/// The fields of a message, and its rows for people.
pub(super) fn told(message: &Message) -> Told {
    let (kind, identification) = match message {
        Message::Request => ("request", None),
        Message::OptionSelect => ("option-select", None),
        Message::Identification(identification) => ("identification", Some(identification)),
        Message::Readout(readout) => ("readout", readout.identification.as_ref()),
    };
    let identification = identification.map(|Identification(line)| line);
    let mut fields = vec![
        ("protocol", Json::text("en61107")),
        ("message", Json::text(kind)),
        ("identification", Json::maybe(identification, Json::text)),
    ];
    let mut rows =
        vec![format!("en61107 {kind}{}", identification.map(|line| format!(": {line}")).unwrap_or_default())];
    if let Message::Readout(Readout { data_sets, is_checked, .. }) = message {
        fields.push(("checked", Json::Bool(*is_checked)));
        fields.push(("registers", Json::list(data_sets.iter().map(data_set_json))));
        let filled = data_sets.iter().filter(|data_set| !data_set.content.is_empty());
        rows.extend(filled.map(|data_set| format!("  {:<10} {}", data_set.code, data_set.content)));
        rows.extend((!is_checked).then(|| "not checked: it has no block check character".to_owned()));
    }
    (fields, rows.join("\n"))
}

fn data_set_json(data_set: &DataSet) -> Json {
    Json::Object(vec![("code", Json::text(&data_set.code)), ("content", Json::text(&data_set.content))])
}
