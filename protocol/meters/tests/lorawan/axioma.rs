//! Axioma's payloads, which are believed only if their parts fit each other.

use meter_protocols::lorawan::Refusal;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

use super::{flags, measured_at, read, values};
use crate::common::bytes;

const W1: &str = "axioma-w1";
const E3: &str = "axioma-e3";
/// 2026-11-03 06:15:07.
const CLOCK: &str = "EB7BE96A";

/// A log that begins at 123,306 litres and ends at 123,456.
fn extended(litres: u32, log_time: &str) -> String {
    format!("{CLOCK} 00 {:08X} {log_time} AAE10100 {}", litres.swap_bytes(), "0A00".repeat(15))
}

#[test]
fn a_volume_is_believed_only_if_the_log_and_its_time_fit() {
    let sound = extended(123_460, "909DE86A");
    assert_eq!(read(W1, 100, &sound), Ok(vec![("volume", 123_460_000), ("error_flags", 0)]));
    assert_eq!(read(W1, 100, &format!("{sound}2F")), read(W1, 100, &sound));
    assert!(flags(W1, 100, &sound).is_empty());
    assert_eq!(flags(W1, 100, &extended(123_400, "909DE86A")), ["implausible"]);
    for corrupt in [extended(923_456, "909DE86A"), extended(123_460, "909DE85A")] {
        assert!(matches!(read(W1, 100, &corrupt), Err(Refusal::Corrupt(_))), "{corrupt}");
    }
}

#[test]
fn a_payload_without_a_log_needs_a_set_clock() {
    let short = values(W1, 100, &bytes(&format!("{CLOCK} 00 28000000 0000"))).expect("read");
    assert_eq!(short.named().next(), Some(("volume", 40_000)));
    assert_eq!(short.decoded.reading.meter_time.map(|time| (time.day, time.hour, time.minute)), Some((3, 6, 15)));
    assert!(matches!(read(W1, 100, "EB7BE90A 00 28000000 0000"), Err(Refusal::Corrupt(_))));
    assert_eq!(read(W1, 103, &format!("{CLOCK} 01")), Err(Refusal::NoReading));
}

#[test]
fn logged_values_have_the_time_of_their_log() {
    let enhanced = |last| format!("01 {CLOCK} 00 40E20100 {} {last}", "00".repeat(40));
    assert_eq!(measured_at(W1, 100, &enhanced("00")).as_deref(), Some("2026-11-03T00:00:00"));
    assert_eq!(read(W1, 100, &enhanced("04")), Err(Refusal::Kind(50, 4)));
    assert_eq!(measured_at(W1, 100, &extended(123_460, "909DE86A")), None);

    let logged = "A6470000 2A0F0800 420000 180100 E41B F00F";
    let basic_lt = format!("{CLOCK} 00 {logged} 80510100 100E0000");
    assert_eq!(measured_at(E3, 100, &basic_lt).as_deref(), Some("2026-11-03T06:00:00"));
    let earlier = "506AE96A A4470000 200F0800 420000 180100 E41B F00F";
    for entries in [format!("6078E96A {logged} {earlier}"), format!("{earlier} 6078E96A {logged}")] {
        let nordic = format!("{CLOCK} {entries}");
        assert_eq!(read(E3, 100, &nordic).expect("read").first(), Some(&("energy", 18_342 * 3_600_000)));
        assert_eq!(measured_at(E3, 100, &nordic).as_deref(), Some("2026-11-03T06:00:00"));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn noise_of_a_valid_length_is_refused(
        (model, length) in select(&[(W1, 37), (W1, 47), (W1, 48), (W1, 51), (E3, 41), (E3, 45), (E3, 48)]),
        noise in vec(any::<u8>(), 51),
    ) {
        prop_assert!(values(model, 100, noise.split_at(length).0).is_err());
    }

    #[test]
    fn the_differences_of_a_day_add_up(start in 0_u32..900_000_000, differences in vec(0_u32..1 << 14, 23)) {
        let bits: Vec<_> = differences.iter().flat_map(|one| (0..14).map(move |bit| (one >> bit & 1) as u8)).collect();
        let packed = bits.chunks(8).map(|bits| bits.iter().rev().fold(0, |byte, bit| byte << 1 | bit)).collect();
        let payload = [bytes(&format!("01 {CLOCK} 00")), start.to_le_bytes().to_vec(), packed].concat();
        let litres = i64::from(start + differences.iter().sum::<u32>());
        prop_assert_eq!(values(W1, 100, &payload)?.named().next(), Some(("volume", litres * 1000)));
    }
}
