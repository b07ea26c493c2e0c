//! What the built-in profiles refuse, and what they leave out.

use meter_protocols::lorawan::Refusal;
use metering_model::meter::Quality;

use super::{read, values};
use crate::common::bytes;

const ELVACO: &str = "elvaco-cmi41xx";

#[test]
fn another_port_length_or_kind_of_message_is_refused() {
    let refusals = [
        (read("browan-tbhh100", 204, "080B3546FFFFFFFF"), "port 204 is not read: give an uplink of port 103"),
        (read("elsys", 0, "0100D7"), "port 0 is not read: give an uplink of port 1 to 223"),
        (read("micropelt-mlr003", 1, "3C646E"), "the payload has 3 bytes, not 10 or 11"),
        (read("elsys", 5, &"022D".repeat(122)), "a payload of 244 bytes"),
        (read("elsys", 5, "0100D7 4100D2 10"), "the item at byte 3, which begins with 41, is unknown"),
        (read("elsys", 5, "022D 0100"), "the payload ends within the value at byte 2"),
        (read("dragino-lht65", 2, "0866 0866 01C4 41 6AE97BEB"), "byte 6 is 41"),
        (read(ELVACO, 2, "30 0406A6470000"), "byte 0 is 30"),
        (read(ELVACO, 2, "05 0406A6470000 041451CE"), "records unreadable"),
        (read(ELVACO, 2, "05"), "the payload ends within the value at byte 1"),
    ];
    for (read, start) in refusals {
        let text = read.expect_err(start).to_string();
        assert!(text.starts_with(start), "{text}");
    }
}

#[test]
fn what_a_device_marks_as_broken_or_cannot_show_is_left_out_and_doubted() {
    let uplinks = [
        ("micropelt-mlr003", 1, "3C 00 00 00 00 38 8C 05 0A 10", ("valve_percent", 60)),
        ("mclimate-vicki", 2, "01 16 00 00 2C2C11 F1 00", ("target_temp", 22_000)),
        ("browan-tbhh100", 103, "080B1B7FFFFFFFFF", ("room_temp", -5000)),
        ("dragino-lht65", 2, "CBB8 7FFF 01C4 01 7FFF7FFF", ("humidity", 45_200)),
        (ELVACO, 2, "05 340600000000 041451CE0000 325A0000", ("volume", 528_170_000)),
    ];
    for (model, port, payload, left) in uplinks {
        let values = values(model, port, &bytes(payload)).expect(model);
        assert_eq!(values.named().collect::<Vec<_>>(), [left], "{model}");
        assert!(values.decoded.reading.quality.has(Quality::INVALID_VALUE), "{model}");
        assert_eq!(values.decoded.reading.lacks_main_register, model == ELVACO, "{model}");
    }
}

#[test]
fn a_message_without_values_is_no_reading() {
    for (model, port, payload) in [(ELVACO, 2, "FA 046D0F07433B"), ("milesight-am100", 85, "FF0BFF FF0101 01755A")] {
        let values = values(model, port, &bytes(payload)).expect(model);
        assert!(values.named().next().is_none() && values.decoded.reading.lacks_main_register, "{model}");
    }
}

#[test]
fn last_midnights_energy_is_no_due_date_and_a_cooling_meter_counts_cooling() {
    assert_eq!(read(ELVACO, 2, "21 040602000000 440601000000"), Ok(vec![("energy", 7_200_000)]));
    assert_eq!(read(ELVACO, 2, "1F 040602000000 077902000090A511400A"), Ok(vec![("cooling_energy", 7_200_000)]));
}

#[test]
fn json_is_read_exactly_with_or_without_its_format_byte() {
    let energy = |text: &str| values(ELVACO, 2, text.as_bytes()).map(|values| values.named().collect::<Vec<_>>());
    assert_eq!(energy(r#"{"E":12345.678,"U":"MWh","ID":1}"#), Ok(vec![("energy", 12_345_678 * 3_600_000)]));
    assert_eq!(energy("\x20{\"E\":0.07,\"U\":\"GCal\",\"ID\":1}"), Ok(vec![("energy", 293_076_000)]));
    assert_eq!(energy(r#"{"E":"9840","U":"kWh","ID":"1"}"#), Ok(vec![("energy", 9840 * 3_600_000)]));
    assert_eq!(energy(r#"{"E":1,"U":"mWh","ID":1}"#), Err(Refusal::Json("unit U")));
    for number in ["null", "-1", "\"\"", "1e300", "12345678901234567"] {
        assert_eq!(energy(&format!(r#"{{"E":{number},"U":"J","ID":1}}"#)), Err(Refusal::Json("energy E")), "{number}");
    }
}

#[test]
fn an_item_that_comes_twice_with_two_values_gives_none() {
    assert_eq!(read("elsys", 5, "0100D7 022D 0100E7"), Ok(vec![("humidity", 45_000)]));
    assert_eq!(super::flags("elsys", 5, "0100D7 022D 0100E7"), ["ambiguous-value"]);
    assert_eq!(super::flags("elsys", 5, "0100D7 022D 0100D7"), [""; 0]);
}
