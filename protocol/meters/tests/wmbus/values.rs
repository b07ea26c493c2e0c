//! Which records are which values.

use metering_model::meter::Quality;

use super::{KWH, frame, heat_meter, open, read, values_of};
use crate::common::bytes;

/// The storage number, the date and the kWh of a heat meter's due date.
fn due(records: &str) -> Option<(u64, String, i64)> {
    let values = values_of(&open(&heat_meter(&format!("78 0406 10270000 {records}")), &[]).expect("clear"));
    let reading = values.decoded.reading;
    let (due, energy) = reading.due.zip(reading.extras.first())?;
    Some((due.storage, due.date.map(|date| date.to_string()).unwrap_or_default(), energy.value / KWH))
}

#[test]
fn the_due_date_is_storage_1_or_else_the_lowest_with_a_date_and_a_value() {
    let later = "82086C 5F31 840806 09000000  82046C 413C 840406 08000000  840106 02000000";
    assert_eq!(due(&format!("{later} 426C 3F3C 4406 01000000")), Some((1, "2025-12-31".to_owned(), 1)));
    assert_eq!(due(&format!("{later} 4406 01000000")), Some((1, String::new(), 1)));
    for unset in ["426C FFFF 4406 00000000", "426C 0000 4406 00000000", "426C 3F3C 4C06 FFFFFFFF", ""] {
        assert_eq!(due(&format!("{later} {unset}")), Some((8, "2026-12-01".to_owned(), 8)), "{unset}");
    }
}

#[test]
fn an_empty_storage_gives_no_value() {
    for empty in
        ["426C FFFF 4406 00000000", "4406 FFFFFFFF", "4406 00000080", "4C06 00000080", "426C E1F1 4406 00000000"]
    {
        assert_eq!(due(empty), None, "{empty}");
    }
}

#[test]
fn a_due_date_of_every_year_counts_once_it_has_a_value() {
    assert_eq!(due("426C E1F7 4406 66000000"), Some((1, "****-07-01".to_owned(), 102)));
}

#[test]
fn an_allocator_has_units_and_two_temperatures() {
    let wire = frame(b"XYZ", [1, 0x08], &bytes("78 0B6E 310100 4B6E 261000 0265 C408 0259 F709"));
    let expected = [
        ("allocator_units", 131_000),
        ("room_temp", 22_440),
        ("radiator_temp", 25_510),
        ("due_allocator_units", 1_026_000),
    ];
    assert_eq!(read(&wire), Ok(expected.to_vec()));
}

#[test]
fn a_room_sensors_means_are_no_due_date_and_a_meters_cellar_is_no_room() {
    let sensor = frame(b"XYZ", [1, 0x1B], &bytes("78 4265 0100 0265 3708 02FB1A 0A02"));
    assert_eq!(read(&sensor), Ok(vec![("room_temp", 21_030), ("humidity", 52_200)]));
    assert_eq!(read(&frame(b"XYZ", [1, 0x07], &bytes("78 0113 07 0265 3708"))), Ok(vec![("volume", 7000)]));
}

#[test]
fn each_kind_of_device_has_its_main_register() {
    let lacks = |medium, records: &str| {
        let message = open(&frame(b"XYZ", [1, medium], &bytes(&format!("78 {records}"))), &[]).expect("clear");
        values_of(&message).decoded.reading.lacks_main_register
    };
    assert_eq!([lacks(0x04, "0106 01"), lacks(0x08, "016E 01"), lacks(0x1B, "0167 15")], [false; 3]);
    assert_eq!([lacks(0x04, "4106 01 0167 15"), lacks(0x08, "416E 01 0167 15"), lacks(0x1B, "4167 15")], [true; 3]);
}

#[test]
fn the_profiles_and_the_status_of_wired_meters_apply() {
    let wire = frame(b"DME", [0x41, 0x0D], &bytes("7A 2A04 0000 0106 05 811006 03 C11006 02"));
    assert_eq!(
        read(&wire),
        Ok(vec![("energy", 5 * KWH), ("cooling_energy", 3 * KWH), ("due_cooling_energy", 2 * KWH)])
    );
    assert_eq!(values_of(&open(&wire, &[]).expect("clear")).decoded.reading.quality, Quality::LOW_BATTERY);
}
