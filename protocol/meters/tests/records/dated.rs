//! Meters that send only dated values.

use meter_protocols::decoded::Values;
use meter_protocols::telegram::hex;
use metering_model::meter::{Quality, Quantity};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{ALLOCATOR, HEAT, KWH, WATER, header, values, values_by};

/// 6900 kWh on 2025-12-31.
const DUE: &str = "4406 F41A0000 426C 3F3C";

/// The moment and the first value, if it is read by a date.
fn dated(values: &Values) -> Option<(String, i64)> {
    assert_eq!(values.measured_at.is_none(), values.decoded.reading.lacks_main_register);
    Some((values.measured_at?.to_string(), values.named().next()?.1))
}

fn at(day: &str, value: i64) -> Option<(String, i64)> {
    Some((format!("{day}T00:00:00"), value))
}

fn heat(letters: [u8; 3], records: &str) -> Option<(String, i64)> {
    dated(&values(header(letters, 0x28, HEAT), records))
}

#[test]
fn yesterdays_value_is_of_the_end_of_that_day_and_the_due_value_stays() {
    let values = values(header(*b"TCH", 0x28, HEAT), &format!("{DUE} 840106 401F0000 82016C 423B"));
    assert_eq!(dated(&values), at("2026-11-03", 8000 * KWH));
    assert_eq!(values.named().collect::<Vec<_>>(), [("energy", 8000 * KWH), ("due_energy", 6900 * KWH)]);
    assert_eq!(values.decoded.reading.quality, Quality(0));
}

#[test]
fn a_due_value_alone_is_of_its_due_date() {
    assert_eq!(heat(*b"XYZ", DUE), at("2026-01-01", 6900 * KWH));
    assert_eq!(dated(&values(header(*b"HYD", 0xFE, WATER), "4315 A10000 426C 3F3C")), at("2026-01-01", 16_100_000));
}

#[test]
fn the_first_of_a_month_is_its_beginning_unless_the_maker_or_the_profile_means_its_end() {
    let first = "4106 07 426C 413B";
    assert_eq!(heat(*b"XYZ", first), at("2026-11-01", 7 * KWH));
    assert_eq!(heat(*b"TCH", first), at("2026-11-02", 7 * KWH));
    assert_eq!(dated(&values_by("set_day = 'ends'", header(*b"XYZ", 1, HEAT), first)), at("2026-11-02", 7 * KWH));
}

#[test]
fn no_value_is_of_a_moment_that_the_meters_clock_has_not_reached() {
    let clock = "046D 0006433B";
    assert_eq!(heat(*b"XYZ", &format!("{clock} 4106 07 426C 433B")), at("2026-11-03", 7 * KWH));
    assert_eq!(heat(*b"XYZ", &format!("{clock} {DUE} 810106 00 82016C 5F3C")), at("2026-01-01", 6900 * KWH));
}

#[test]
fn a_dated_reading_has_the_other_values_of_its_moment_and_the_meters_present_errors() {
    let values = values(header(*b"XYZ", 1, HEAT), "446D 1E05433B 4106 07 415B 46 015F 28 01FD17 02");
    assert_eq!(values.measured_at.unwrap().to_string(), "2026-11-03T05:30:00");
    let reading = values.decoded.reading;
    assert_eq!([Quantity::SupplyTemp, Quantity::ReturnTemp].map(|it| reading.value(it)), [Some(70_000), None]);
    assert_eq!((reading.value(Quantity::ErrorFlags), reading.quality), (Some(2), Quality::METER_ERROR));
}

#[test]
fn nothing_is_dated_without_a_date_in_an_empty_storage_or_beside_a_current_register() {
    for records in ["4106 07", "4106 07 426C FFFF", "4406 FFFFFFFF 426C 3F3C", "4C06 00000080 426C 3F3C"] {
        assert_eq!(heat(*b"XYZ", records), None, "{records}");
    }
    for current in ["0406 00000080", "0113 01"] {
        assert_eq!(heat(*b"XYZ", &format!("{current} {DUE}")), None, "{current}");
    }
}

#[test]
fn an_allocator_is_read_only_by_what_it_has_counted_since_its_due_date() {
    let of = |later| dated(&values(header(*b"XYZ", 1, ALLOCATOR), &format!("426E B004 426C 3F3C {later}")));
    assert_eq!(of("82016E 0E01 82016C 423B"), at("2026-11-03", 270_000));
    assert_eq!(["", "82016E 0E01 82016C 3E3B", "82016E B004 82016C 3F3C"].map(of), [None, None, None]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_load_profile_ends_with_the_sum_of_its_known_months(months in vec(0..u16::MAX, 0..=14), unknown in 0_usize..3) {
        let increments = months.iter().copied().chain(vec![u16::MAX; unknown]);
        let data: Vec<u8> = [0x72, 0xFE].into_iter().chain(increments.flat_map(u16::to_le_bytes)).collect();
        let records = format!("840406 F41A0000 82046C 3F3C 8D04861F {:02X} {}", data.len(), hex(&data));
        let day = format!("{}-{:02}-01", 2026 + months.len() / 12, months.len() % 12 + 1);
        let sum: i64 = months.iter().copied().map(i64::from).sum();
        prop_assert_eq!(heat(*b"TCH", &records), at(&day, (6900 + sum) * KWH));
    }
}
