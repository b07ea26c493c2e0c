//! Readings as people see them.

use api_messages::admin as api;
use client::format::{utc_time, value_text};
use client::output::table;
use metering_model::meter::PointValue;

pub(super) fn readings_table(readings: &[api::Reading]) -> String {
    table(["SLOT (UTC)", "METER", "KIND", "NODE", "VALUES"], &["NODE"], readings.iter().map(row))
}

pub(super) fn row(reading: &api::Reading) -> [String; 5] {
    [utc_time(reading.slot), reading.meter.clone(), reading.kind.clone(), reading.node.to_string(), content(reading)]
}

pub(super) fn content(reading: &api::Reading) -> String {
    if !reading.missed.is_empty() {
        return format!("missed: {}", reading.missed);
    }
    let mut parts: Vec<_> = reading.values.iter().map(value_text).collect();
    let measured = reading.points.iter().filter(|point| point.millionths.is_some());
    parts.extend(measured.map(|point| PointValue::from(point.clone()).to_string()));
    if !reading.valve.is_empty() {
        parts.push(format!("valve={}", reading.valve));
    }
    if reading.booked_at > reading.slot {
        parts.push(format!("read late, at {} UTC", utc_time(reading.booked_at)));
    }
    if !reading.doubts.is_empty() {
        parts.push(format!("doubts={}", reading.doubts.join("+")));
    }
    parts.join(", ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reading_shows_its_values_and_a_missed_one_the_reason() {
        let energy = api::Value { quantity: "energy".to_owned(), value: 7_200_000, unit: "J".to_owned() };
        let read = api::Reading { values: vec![energy], valve: "open".to_owned(), ..Default::default() };
        let read = api::Reading { doubts: vec!["low-battery".to_owned(), "jump".to_owned()], ..read };
        assert_eq!(content(&read), "energy=2.000 kWh, valve=open, doubts=low-battery+jump");
        let missed = api::Reading { missed: "no-answer".to_owned(), ..Default::default() };
        assert_eq!(content(&missed), "missed: no-answer");
    }
}
