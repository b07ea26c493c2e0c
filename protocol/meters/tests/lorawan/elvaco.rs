//! The formats of Elvaco's modules that are more than plain records.

use super::{flags, measured_at, read, values};
use crate::common::bytes;

const ELVACO: &str = "elvaco-cmi41xx";
const ENERGY: (&str, i64) = ("energy", 9840 * 3_600_000);
/// 2026-11-03 07:15.
const CLOCK: &str = "046D0F27433B";

#[test]
fn packed_values_and_ids_are_read_in_the_form_of_each_module() {
    let forms = [
        ("09", "07FF21 02000000 824A5D05"),
        ("13", "06FF21 0200 824A5D05"),
        ("28", "06FF21 0200 02000090"),
        ("22", "0DFF21E9 02 02000090A5114004"),
    ];
    for (format, id) in forms {
        let payload = bytes(&format!("{format} 040670260000 07FFA034 E41B F00F 0C00 D6FF {id} {CLOCK}"));
        let values = values(ELVACO, 2, &payload).expect(format);
        let rates = [("power", -42_000), ("flow", 120_000), ("supply_temp", 71_400), ("return_temp", 40_800)];
        assert_eq!(values.named().collect::<Vec<_>>(), [&[ENERGY], &rates[..], &[("error_flags", 2)]].concat());
        assert_eq!(values.decoded.reading.identity, "90000002", "{format}");
        assert_eq!(values.decoded.reading.quality.words(), ["meter-error"], "{format}");
    }
    let failed = "09 040670260000 37FFA034 0000 0000 0000 0000";
    assert_eq!(read(ELVACO, 2, failed), Ok(vec![ENERGY]));
    assert_eq!(flags(ELVACO, 2, failed), ["invalid-value"]);
}

#[test]
fn the_energy_of_midnight_never_stands_for_the_current_one() {
    assert!(flags(ELVACO, 2, &format!("12 040670260000 {CLOCK} 040600260000")).is_empty());
    assert_eq!(read(ELVACO, 2, &format!("12 340600000000 {CLOCK} 040600260000")), Ok(vec![]));
    let daily = format!("4A 4C0640980000 0C7802000090 {CLOCK}");
    assert_eq!(read(ELVACO, 3, &daily), Ok(vec![ENERGY]));
    assert_eq!(measured_at(ELVACO, 3, &daily).as_deref(), Some("2026-11-03T00:00:00"));
}

#[test]
fn a_maximum_is_no_flow_and_its_time_is_no_clock() {
    let values =
        values(ELVACO, 2, &bytes(&format!("46 0C0640980000 8C010600900000 9B013B480600 {CLOCK}"))).expect("read");
    assert_eq!(values.named().collect::<Vec<_>>(), [ENERGY]);
    assert_eq!(values.decoded.reading.meter_time, None);
}

#[test]
fn every_combined_format_has_cooling_and_a_further_register_is_flagged() {
    for format in ["0A", "14", "1A", "1B", "23", "29", "2C"] {
        let read = read(ELVACO, 2, &format!("{format} 040670260000 0486FF0202000000"));
        assert_eq!(read, Ok(vec![ENERGY, ("cooling_energy", 7_200_000)]), "{format}");
    }
    assert_eq!(flags(ELVACO, 2, "41 0C0640980000 8C100605000000"), ["unread-register"]);
    let json = values(ELVACO, 2, br#"{"E":1,"U":"kWh","ID":1,"C":5}"#).expect("read").decoded;
    assert_eq!(json.reading.quality.words(), ["unread-register"]);
    assert_eq!(json.unread, ["\"C\" 5"]);
}
