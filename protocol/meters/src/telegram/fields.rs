//! The fields that wmbusmeters has decoded, as JSON and as a row. There are no records to show.

use super::Told;
use super::fault::Fault;
use super::json::Json;
use crate::decoded::Values;
use crate::heard::values_of_fields;
use metering_model::meter::DueDate;

/// What the object in `json` says, and its values.
pub fn told(json: &str) -> Result<(Told, Values), Fault> {
    let values =
        values_of_fields(json).map_err(|refusal| Fault::new(refusal.code(), format!("wmbusmeters: {refusal}"), 0))?;
    let id = &values.decoded.reading.identity;
    let due = values.decoded.reading.due;
    let due_json = |due: DueDate| {
        Json::Object(vec![
            ("storage", Json::Null),
            ("date", Json::maybe(due.date, |date| Json::text(date.to_string()))),
        ])
    };
    let unknown = ["manufacturer", "version", "medium", "access_no", "status"].map(|name| (name, Json::Null));
    let fields = vec![
        ("protocol", Json::text("wmbus")),
        ("header", Json::Object([("id", Json::text(id))].into_iter().chain(unknown).collect())),
        ("due", Json::maybe(due, due_json)),
        ("records", Json::List(Vec::new())),
    ];
    let date = due.and_then(|due| due.date).map(|date| format!("\ndue:     {date}")).unwrap_or_default();
    Ok(((fields, format!("wmbus {id}, decoded by wmbusmeters{date}")), values))
}
