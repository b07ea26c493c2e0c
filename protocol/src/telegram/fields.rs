//! The fields that wmbusmeters has decoded, as JSON and as a row. There are no records to show.

use super::Told;
use super::fault::Fault;
use super::json::Json;
use crate::heard::values_of_fields;
use crate::wmbus::Values;

/// What the object in `json` says, and its values.
pub fn told(json: &str) -> Result<(Told, Values), Fault> {
    let values =
        values_of_fields(json).map_err(|refusal| Fault::new(refusal.code(), format!("wmbusmeters: {refusal}"), 0))?;
    let id = &values.decoded.reading.identity;
    let unknown = ["manufacturer", "version", "medium", "access_no", "status"].map(|name| (name, Json::Null));
    let fields = vec![
        ("protocol", Json::text("wmbus")),
        ("header", Json::Object([("id", Json::text(id))].into_iter().chain(unknown).collect())),
        ("due", Json::Null),
        ("records", Json::List(Vec::new())),
    ];
    Ok(((fields, format!("wmbus {id}, decoded by wmbusmeters")), values))
}
