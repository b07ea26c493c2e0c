//! Who heard a message, when and how well, as JSON and as rows.

use super::Told;
use super::json::Json;
use crate::heard::{Heard, Reception, Time};

/// Adds the field `heard` and its rows to what is told of a telegram.
pub fn add(heard: &Heard, (fields, text): &mut Told) {
    let json = Json::Object(vec![
        ("source", Json::text(heard.source.name())),
        ("sender", Json::text(heard.sender.to_string())),
        ("heard_at", time_json(heard.heard_at)),
        ("measured_at", time_json(heard.measured_at)),
        ("receptions", Json::list(heard.receptions.iter().map(reception_json))),
    ]);
    fields.push(("heard", json));
    let (source, at, measured) = (heard.source.name(), time_words(heard.heard_at), time_words(heard.measured_at));
    text.push_str(&format!("\nheard:   {} through {source}, received {at}, measured {measured}", heard.sender));
    let words = |reception| reception_words(reception, heard.heard_at);
    for words in heard.receptions.iter().map(words).filter(|words| !words.is_empty()) {
        text.push_str(&format!("\nby:      {words}"));
    }
}

fn time_json(time: Time) -> Json {
    let zone = match time {
        Time::Unknown => return Json::Null,
        Time::Local(_) => Json::Null,
        Time::Utc(_) => Json::text("UTC"),
    };
    Json::Object(vec![("time", Json::text(time.to_string())), ("zone", zone)])
}

fn time_words(time: Time) -> String {
    match time {
        Time::Unknown => "at an unknown time".to_owned(),
        Time::Local(_) => format!("{time} (zone unknown)"),
        Time::Utc(_) => time.to_string(),
    }
}

fn reception_json(reception: &Reception) -> Json {
    Json::Object(vec![
        ("gateway", Json::maybe(reception.gateway.as_deref(), Json::text)),
        ("heard_at", time_json(reception.heard_at)),
        ("rssi_dbm", Json::maybe(reception.rssi_dbm, Json::number)),
        ("snr_db", Json::maybe(reception.snr_db, Json::number)),
        ("level", Json::maybe(reception.level, Json::number)),
    ])
}

fn reception_words(reception: &Reception, heard_at: Time) -> String {
    let is_off = reception.heard_at != Time::Unknown && !reception.heard_at.agrees_with(heard_at);
    let parts = [
        reception.gateway.as_ref().map(|gateway| format!("gateway {gateway}")),
        reception.rssi_dbm.map(|rssi| format!("{rssi} dBm")),
        reception.snr_db.map(|snr| format!("SNR {snr} dB")),
        reception.level.map(|level| format!("level {level}")),
        is_off.then(|| format!("its clock showed {}", reception.heard_at)),
    ];
    parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
}
