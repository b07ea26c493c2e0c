//! What devices report of themselves.

use meter_protocols::profile::Catalogue;

use super::{flags, measured_at, read};

const ERROR: &[&str] = &["meter-error"];
const BATTERY: &[&str] = &["low-battery"];
const NONE: &[&str] = &[];

#[test]
fn an_error_word_means_what_the_maker_of_the_meter_says() {
    let quandify = |errors, battery| format!("00000000 {errors} 40E20100 {} D0 {battery} 404452", "00".repeat(13));
    let kamstrup = |code| format!("78 446D0027433B 441340E20100 {code}");
    let uplinks = [
        ("elvaco-cmi41xx", 2, "00 0C0640980000 02FD170200".to_owned(), ERROR),
        ("elvaco-cmi41xx", 2, "00 0C0640980000 02FD171000".to_owned(), BATTERY),
        ("elvaco-cmi41xx", 2, "00 0C0640980000 02FD170004".to_owned(), NONE),
        ("elvaco-cmi41xx", 2, "05 040670260000 04FD1700088000".to_owned(), NONE),
        ("elvaco-cmi41xx", 2, "15 040670260000 04FD1702000000".to_owned(), BATTERY),
        ("elvaco-cmi41xx", 2, "1E 040670260000 01FD1784".to_owned(), BATTERY),
        ("elvaco-cmi41xx", 2, "24 040670260000 01FD1780".to_owned(), BATTERY),
        ("elvaco-cmi41xx", 2, "24 040670260000 01FD1710".to_owned(), ERROR),
        ("axioma-w1", 100, "EB7BE96A 08 28000000 0000".to_owned(), ERROR),
        ("axioma-w1", 100, "EB7BE96A 04 28000000 0000".to_owned(), BATTERY),
        ("kamstrup", 20, kamstrup("52FF250100"), ERROR),
        ("kamstrup", 20, kamstrup("02FF252400"), BATTERY),
        ("kamstrup", 20, kamstrup("04FF2208000000"), ERROR),
        ("oms", 20, "7A 2A 04 0000 040670260000".to_owned(), BATTERY),
        ("quandify-cubicmeter", 1, quandify("0080", "A3"), ERROR),
        ("quandify-cubicmeter", 1, quandify("0000", "A2"), BATTERY),
        ("sontex-supercal", 2, "040670260000 02FF2C0200".to_owned(), ERROR),
        ("sontex-878", 2, "036E0E0100 02FF2C0200".to_owned(), ERROR),
        ("dragino-lht65", 2, "49E0 0866 01C4 01 7FFF7FFF".to_owned(), BATTERY),
        ("mclimate-vicki", 2, "81 16 99 80 2C2C11 F4 00".to_owned(), ERROR),
        ("micropelt-mlr003", 1, "3C 64 6E 60 56 21 8C 05 0A 10".to_owned(), ERROR),
        ("milesight-wt101", 85, "0367D700 08E501".to_owned(), ERROR),
    ];
    for (model, port, payload, expected) in uplinks {
        assert_eq!(flags(model, port, &payload), expected, "{model} {payload}");
    }
}

#[test]
fn no_golden_uplink_is_flagged() {
    for entry in Catalogue::builtin().lorawan_entries() {
        for golden in &entry.golden {
            let mut words = entry
                .profile
                .decode(golden.port, &golden.payload.0)
                .expect("golden")
                .values
                .decoded
                .reading
                .quality
                .words();
            words.retain(|word| word != "rounded");
            assert_eq!(words, NONE, "{}", entry.profile.name());
        }
    }
}

#[test]
fn a_gwf_volume_is_doubted_by_its_checksum_its_age_and_its_status() {
    let gwf = |status, age, rest| format!("02 E61E 02000090 07 {status} {age} 14 39300000 {rest}");
    assert_eq!(read("gwf-rcm", 1, &gwf("00", "0000", "00 E8")), Ok(vec![("volume", 123_450_000)]));
    assert_eq!(flags("gwf-rcm", 1, &gwf("00", "0000", "00 E8 0000")), ["implausible"]);
    assert_eq!(flags("gwf-rcm", 1, &gwf("00", "C801", "00 E8")), ["clock-off"]);
    assert_eq!(flags("gwf-rcm", 1, &gwf("00", "0000", "20 E8")), BATTERY);
    assert_eq!(flags("gwf-rcm", 1, &gwf("30", "0000", "00 E8")), ERROR);
    assert_eq!(read("gwf-rcm", 1, &gwf("02", "0000", "00 E8")), Ok(vec![]));
}

#[test]
fn a_value_of_an_earlier_hour_or_day_has_its_time() {
    let hourly = measured_at("kamstrup", 20, "78 446D0027433B 441340E20100");
    assert_eq!(hourly.as_deref(), Some("2026-11-03T07:00:00"));
    let undated = "78 446D8027433B 441340E20100";
    assert_eq!(read("kamstrup", 20, undated), Ok(vec![("volume", 123_456_000)]));
    assert_eq!(flags("kamstrup", 20, undated), ["clock-off"]);
    assert_eq!(measured_at("zenner-water", 1, "21 413B 40E20100").as_deref(), Some("2026-11-01T00:00:00"));
}
