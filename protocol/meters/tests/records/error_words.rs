//! What a meter's own error word makes of a reading.

use meter_protocols::mbus::header::Header;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Quality, Quantity};

use super::{ALLOCATOR, HEAT, WATER, header, values, values_by};
use crate::common::bytes;

const NONE: Quality = Quality(0);
const ERROR: Quality = Quality::METER_ERROR;
const BATTERY: Quality = Quality::LOW_BATTERY;

fn quality(header: Header, word: &str) -> Quality {
    values(header, &format!("0106 01 0113 01 {word}")).decoded.reading.quality
}

#[test]
fn every_bit_of_an_unknown_meter_is_an_error_but_not_one_of_the_past_or_of_a_subunit() {
    let of = |word| quality(header(*b"XYZ", 1, HEAT), word);
    assert_eq!(["01FD17 02", "02FD17 0080", "34FD17 00000001"].map(of), [ERROR; 3]);
    assert_eq!(["02FD17 0000", "42FD17 0200", "8240FD17 0200", "04FF22 08000000"].map(of), [NONE; 4]);
}

#[test]
fn what_is_known_of_a_maker_tells_errors_from_a_low_battery_and_from_information() {
    let multical = header(*b"KAM", 0xF0, HEAT);
    let flow_iq = header(*b"KAW", 0x3C, WATER);
    let sensostar = header(*b"EFE", 0, HEAT);
    for (meter, word, expected) in [
        (multical, "04FF22 08000000", ERROR),
        (multical, "04FF22 02000000", BATTERY),
        (multical, "04FF22 00100080", NONE),
        (multical, "02FD17 0001", NONE),
        (multical, "01FF21 80", ERROR),
        (flow_iq, "02FF20 7400", NONE),
        (flow_iq, "02FF20 7100", ERROR),
        (flow_iq, "04FF23 20080000", BATTERY),
        (sensostar, "01FD17 40", NONE),
        (sensostar, "01FD17 81", ERROR.with(BATTERY)),
    ] {
        assert_eq!(quality(meter, word), expected, "{meter} {word}");
    }
    let reading = values(multical, "0106 01 04FF22 08000000").decoded.reading;
    assert_eq!(reading.value(Quantity::ErrorFlags), Some(8));
}

#[test]
fn qundis_tells_an_error_by_its_date() {
    let of = |letters, date| {
        values(header(letters, 0x35, ALLOCATOR), &format!("016E 01 326C {date}")).decoded.reading.quality
    };
    assert_eq!(
        [of(*b"QDS", "413B"), of(*b"QDS", "FFFF"), of(*b"LSE", "0000"), of(*b"XYZ", "413B")],
        [ERROR, NONE, NONE, NONE]
    );
}

#[test]
fn a_profile_says_what_the_bits_mean() {
    let lines = "errors = { low_battery = 0x10, information = 0x40 }";
    let of =
        |word| values_by(lines, header(*b"EFE", 0, HEAT), &format!("0106 01 01FD17 {word}")).decoded.reading.quality;
    assert_eq!(["10", "40", "80"].map(of), [BATTERY, NONE, ERROR]);
}

#[test]
fn a_broken_sensor_behind_a_lorawan_module_is_an_error() {
    let catalogue = Catalogue::builtin();
    let profile = catalogue.lorawan("lorawan-elvaco-cmi41xx").unwrap();
    let payload = bytes("00 0C06 40980000 0C78 05000090 02FD17 0200");
    assert_eq!(profile.decode(2, &payload).unwrap().values.decoded.reading.quality, ERROR);
}
