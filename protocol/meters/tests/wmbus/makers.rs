//! Makers' own layouts and ciphers.
#![allow(clippy::indexing_slicing, reason = "a test fails by panicking")]

use meter_protocols::wmbus::{Key, Protection, Refusal, Security};
use metering_model::meter::Quality;

use super::samples::*;
use super::{KWH, frame, named, open, parse, read, sample_values, values_of};
use crate::common::bytes;

type Read = Result<Vec<(&'static str, i64)>, Refusal>;

fn of(letters: &[u8; 3], model: [u8; 2], data: &str) -> Read {
    read(&frame(letters, model, &bytes(data)))
}

/// What an allocator of these units, now and at its due date, gives.
fn units(now: i64, due: i64) -> Read {
    Ok(vec![("allocator_units", now * 1000), ("due_allocator_units", due * 1000)])
}

#[test]
fn techems_meters_add_the_use_since_the_due_date() {
    let heat = "A2 00 9F33 A08601 00 C70200";
    assert_eq!(of(b"TCH", [0x39, 0x43], heat), Ok(vec![("energy", 100_711 * KWH), ("due_energy", 100_000 * KWH)]));
    assert_eq!(of(b"TCH", [0x27, 0xC3], heat), Ok(vec![("energy", 100_711_000_000), ("due_energy", 100_000_000_000)]));
    let water = frame(b"TCH", [0x74, 0x72], &bytes("A2 06 9F33 6400 B029 1700"));
    assert_eq!(read(&water), Ok(vec![("volume", 12_300_000), ("due_volume", 10_000_000)]));
    let message = open(&water, &[]).expect("clear");
    let date = values_of(&message).decoded.reading.due.and_then(|due| due.date).map(|date| date.to_string());
    assert_eq!((message.sender.medium, date.as_deref()), (0x16, Some("2025-12-31")));
}

#[test]
fn techems_water_meters_of_version_50_send_their_total() {
    assert_eq!(of(b"TCH", [0x50, 0x72], "A2 0C00 7C33 393000 00"), Ok(vec![("volume", 1_234_500_000)]));
}

#[test]
fn a_layout_whose_dates_are_none_is_refused() {
    assert_eq!(of(b"TCH", [0x74, 0x72], "A2 06 9F33 6400 B03F 1700"), Err(Refusal::Layout));
    assert_eq!(of(b"TCH", [0x50, 0x72], "A2 0C00 FC33 393000 00"), Err(Refusal::Layout));
    assert_eq!(of(b"APA", [4, 8], "A0 A10000 6400 0000 1700 F22D 0014 0015"), Err(Refusal::Layout));
    let bfw = format!("7A 2A00 0000 2F2F 001F 0144 0100 {} 011326", "00".repeat(29));
    assert_eq!(of(b"BFW", [2, 8], &bfw), Err(Refusal::Layout));
}

fn quality(wire: &[u8]) -> Quality {
    values_of(&open(wire, &[]).expect("opens")).decoded.reading.quality
}

#[test]
fn a_walk_by_record_is_flagged_for_its_error_date_and_for_a_register_below_its_past() {
    let of = |error_date: &str, now: &str| {
        let values = format!("{error_date} {now} 3F3C 00080000 5F3A 00110000 {} 2F", "0080".repeat(12));
        quality(&frame(b"QDS", [0x46, 0x04], &bytes(&format!("78 0DFF5F35 00822A0000 000007 C006 {values}"))))
    };
    assert_eq!(of("FFFF", "05120000"), Quality(0));
    assert_eq!(of("413B", "05120000"), Quality::METER_ERROR);
    assert_eq!(of("FFFF", "99100000"), Quality::IMPLAUSIBLE);
}

#[test]
fn a_broken_seal_of_apators_allocator_is_an_error() {
    let wire = frame(b"APA", [4, 8], &bytes("A0 A10000 6400 212D 1700 322D 0014 0015"));
    assert_eq!(quality(&wire), Quality::METER_ERROR);
}

#[test]
fn prios_of_a_heat_meter_counts_kilowatt_hours() {
    // The device type is part of the cipher's key, so the same change of the serial number keeps the telegram readable.
    let mut wire = bytes(PRIOS);
    wire[9] ^= wire[5] ^ 0x04;
    wire[5] = 0x04;
    assert_eq!(read(&wire), Err(Refusal::Layout));
    wire[14] = 0x06;
    assert_eq!(read(&wire), Ok(vec![("energy", 123_456 * KWH), ("due_energy", 100_000 * KWH)]));
}

#[test]
fn the_alarms_and_the_battery_of_prios_are_told() {
    // The state is part of the cipher's key, so the same change of the address keeps the telegram readable.
    let with_state = |state: [u8; 3]| {
        let mut wire = bytes(PRIOS);
        for (nth, byte) in state.into_iter().enumerate() {
            wire[7 + nth] ^= wire[11 + nth] ^ byte;
            wire[11 + nth] = byte;
        }
        quality(&wire)
    };
    let (leak, blocked, spent) = ([0x11, 0x98, 0], [0x11, 0x38, 0], [0x11, 0, 0]);
    assert_eq!([leak, blocked, spent].map(with_state), [Quality(0), Quality::METER_ERROR, Quality::LOW_BATTERY]);
}

#[test]
fn an_encrypted_walk_by_record_under_another_device_type_is_refused() {
    let mut wire = bytes(WALK_BY);
    wire[20] = 0x37;
    assert_eq!(open(&wire, &[KEY]), Err(Refusal::Layout));
}

#[test]
fn techems_allocators_start_again_and_some_have_temperatures() {
    assert_eq!(of(b"TCH", [0x64, 0x80], "A0 11 9F33 6400 B029 1700 01020304"), units(23, 100));
    for (version, flags, gap) in [(0x69, "11", ""), (0x94, "0F", "FF")] {
        let values = of(b"TCH", [version, 0x80], &format!("A0 {flags} 9F33 6400 B029 1700 {gap} 3408 A00F"));
        assert_eq!(values.expect("known").get(1..3), Some(&[("room_temp", 21_000), ("radiator_temp", 40_000)][..]));
    }
}

#[test]
fn techem_layouts_that_are_not_known_are_refused() {
    for model in [[0x39, 0xC3], [0x71, 0x61]] {
        assert_eq!(of(b"TCH", model, "A2 00 9F33 A08601 00 C70200"), Err(Refusal::Layout), "{model:02X?}");
    }
    assert_eq!(of(b"TCH", [0x74, 0x72], "A2 06 FF33 6400 B029 1700"), Err(Refusal::Layout), "month 15");
    assert_eq!(of(b"XYZ", [0x74, 0x72], "A2 06 9F33 6400 B029 1700"), Err(Refusal::Kind(0xA2)));
}

#[test]
fn a_clear_walk_by_record_is_read_where_it_looks_like_one() {
    let walk_by = |flag: &str, kind: &str| {
        let values = "FFFF 97000000 3F3C 70020000 5F31 50000000";
        of(b"QDS", [0x35, 0x08], &format!("78 0DFF5F35 00822A00{flag} 000007 {kind} {values} {} 2F", "0080".repeat(12)))
    };
    assert_eq!(walk_by("00", "B06E"), units(97, 270));
    assert_eq!((walk_by("00", "B013"), walk_by("01", "B06E")), (Err(Refusal::Layout), Err(Refusal::Layout)));
    assert_eq!(walk_by("35", "B06E"), Err(Refusal::NoKey));
}

#[test]
fn an_encrypted_walk_by_record_names_its_meter_and_needs_the_key() {
    let wire = bytes(WALK_BY);
    let telegram = parse(&wire).expect("sound");
    assert_eq!((telegram.sender().id, telegram.security()), (0x9000_0001, Security::WalkBy));
    let message = open(&wire, &[OTHER_KEY, KEY]).expect("opens");
    assert_eq!(named(&message), [("energy", 4711 * KWH), ("error_flags", 0), ("due_energy", 4000 * KWH)]);
    assert_eq!((open(&wire, &[]), open(&wire, &[OTHER_KEY])), (Err(Refusal::NoKey), Err(Refusal::WrongKey)));
}

#[test]
fn diehls_published_keys_are_tried_and_told() {
    let prios = open(&bytes(PRIOS), &[KEY]).expect("opens");
    assert_eq!(named(&prios), [("volume", 123_456_000), ("due_volume", 100_000_000)]);
    assert_eq!((prios.sender.id, prios.sender.medium, prios.protection), (0x9000_0001, 7, Protection::PublishedKey));
    let mode_5 = open(&bytes(DIEHL_MODE_5), &[]).expect("opens");
    assert_eq!((named(&mode_5), mode_5.protection), (sample_values(), Protection::PublishedKey));
}

#[test]
fn diehls_scrambled_records_open_with_the_meters_own_key() {
    let (wire, key) = (bytes(LFSR_RECORDS), Key::lfsr(0x0123_4567_89AB_CDEF_u64.to_be_bytes()));
    let message = open(&wire, &[KEY, key]).expect("opens");
    assert_eq!((named(&message), message.protection), (sample_values(), Protection::Encrypted));
    assert_eq!(open(&wire, &[]), Err(Refusal::NoKey));
}

#[test]
fn apators_volume_is_found_behind_known_tags_only() {
    let water =
        |tags: &str| of(b"APA", [5, 7], &format!("7A 2A00 2005 2F2F 0F 01020304000000 {tags} 10 40E20100 FFFF"));
    assert_eq!(water("43 1010 71 01 10000000 10000000"), Ok(vec![("volume", 123_456_000)]));
    assert_eq!(water("EE"), Err(Refusal::Layout));
}

#[test]
fn the_allocators_of_apator_and_bfw_have_their_units_at_fixed_places() {
    for front in ["A0", "B6 02 A0A0 A0"] {
        assert_eq!(of(b"APA", [4, 8], &format!("{front} A10000 6400 0000 1700 322D 0014 0015")), units(23, 100));
    }
    let e_itn_40 = |today| format!("A0 0000 2100 {} 2C01 6400 0000 0000 {today} 01000000", "0500".repeat(18));
    assert_eq!(of(b"APA", [9, 8], &e_itn_40("322D")), units(300, 100));
    assert_eq!(of(b"APA", [9, 8], &e_itn_40("F22D")), Err(Refusal::Layout));
    assert_eq!(of(b"BFW", [2, 8], &format!("7A 2A00 0000 2F2F 001F 0144 0100 {}", "00".repeat(32))), units(256, 324));
    assert_eq!(of(b"BFW", [2, 8], "7A 2A00 0000 2F2F 026E 0100"), Err(Refusal::Layout));
}
