//! A LoRaWAN uplink as JSON and as a table, with the fields of a wireless M-Bus telegram where it has them.

use super::fault::Fault;
use super::json::Json;
use super::{Told, mbus, wmbus, words};
use crate::decoded::Values;
use crate::lorawan::{Context, Profile, Refusal, Uplink};
use crate::mbus::frame::ci;
use crate::mbus::payload::Payload;

/// What the `payload` on `port` says, and its values. Only a network server knows the frame `counter`, and has `decoded` fields.
pub fn told(
    profile: &Profile,
    context: &Context<'_>,
    port: u8,
    counter: Option<u32>,
    payload: &[u8],
    decoded: Option<&str>,
) -> Result<(Told, Values), Fault> {
    let uplink = match decoded {
        Some(json) if profile.maps_fields() => profile.decode_fields(json).map(Uplink::from),
        Some(_) if payload.is_empty() => Err(Refusal::OnlyFields),
        _ => profile.decode_in(context, port, payload),
    };
    let Uplink { values, meter, records } = uplink.map_err(|refusal| {
        Fault::new(refusal.code(), format!("profile {}: {refusal}", profile.name()), refusal.offset())
    })?;
    let id = Some(values.decoded.reading.identity.as_str()).filter(|id| !id.is_empty());
    let header = Json::Object(vec![
        ("id", Json::maybe(id, Json::text)),
        ("manufacturer", Json::maybe(meter, |meter| Json::text(words::manufacturer(meter.manufacturer)))),
        ("version", Json::maybe(meter, |meter| Json::number(meter.version))),
        ("medium", Json::maybe(meter, |meter| Json::text(wmbus::medium(meter.medium)))),
        ("access_no", Json::Null),
        ("status", Json::Null),
    ]);
    let parsed = Payload::parse(ci::NO_HEADER, &records).ok();
    let shown = parsed.as_ref().map(|parsed| mbus::records(ci::NO_HEADER, &records, parsed));
    let fields = vec![
        ("protocol", Json::text("lorawan")),
        ("port", Json::number(port)),
        ("header", header),
        ("counter", Json::maybe(counter, Json::number)),
        ("due", Json::maybe(values.decoded.reading.due, wmbus::due_json)),
        ("records", shown.unwrap_or(Json::List(Vec::new()))),
    ];
    let mut rows = vec![format!("lorawan port {port}{}", id.map(|id| format!(", meter {id}")).unwrap_or_default())];
    rows.extend(parsed.iter().flat_map(mbus::rows));
    Ok(((fields, rows.join("\n")), values))
}
