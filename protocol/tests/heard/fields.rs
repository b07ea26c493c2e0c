//! The values that wmbusmeters has decoded.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use protocol::heard::{Content, values_of_fields};
use protocol::meter::Quality;
use protocol::wmbus::Values;

use super::{WMBUSMETERS, hear};

fn values(media: &str, fields: &str) -> Values {
    values_of_fields(&format!(r#"{{"media":"{media}","id":"90000004",{fields}}}"#)).expect(fields)
}

#[test]
fn a_message_of_wmbusmeters_gives_its_current_values() {
    let heard = hear(&WMBUSMETERS.replace(",\"", ",\n \"")).expect("sound");
    assert_eq!(heard.content, Content::Fields(WMBUSMETERS.trim().to_owned()));
    assert_eq!(heard.sender.to_string(), "90000004FFFFFFFF");
    let wanted = [
        ("energy", 18_342 * 3_600_000),
        ("volume", 528_170_000),
        ("power", 4_200_000),
        ("flow", 118_000),
        ("supply_temp", 71_400),
        ("return_temp", 40_800),
    ];
    assert_eq!(values_of_fields(WMBUSMETERS).expect("sound").named().collect::<Vec<_>>(), wanted);
}

#[test]
fn the_medium_tells_what_a_name_means() {
    let cases = [
        ("cooling load volume at outlet", r#""total_energy_consumption_mj":2"#, ("cooling_energy", 2_000_000)),
        ("warm water", r#""total_m3":0.001"#, ("volume", 1000)),
        ("heat cost allocation", r#""current_hca":131,"previous_hca":1026"#, ("allocator_units", 131_000)),
        ("room sensor", r#""current_relative_humidity_rh":43.5"#, ("humidity", 43_500)),
        ("radio converter (meter side)", r#""total_m3":5.461"#, ("volume", 5_461_000)),
        ("other", r#""consumption_hca":18"#, ("allocator_units", 18_000)),
        ("unknown", r#""total_energy_kwh":2"#, ("energy", 7_200_000)),
    ];
    for (media, fields, wanted) in cases {
        let values = values(media, fields);
        assert_eq!(values.named().collect::<Vec<_>>(), [wanted]);
        assert!(!values.decoded.reading.lacks_main_register, "{media}");
    }
    assert!(values_of_fields(&WMBUSMETERS.replace("\"heat\"", "\"gas\"")).is_err());
}

#[test]
fn what_is_stored_null_or_ambiguous_is_no_current_value() {
    let cases = [
        (r#""target_energy_kwh":5,"current_kwh":4,"total_energy_consumption_tariff1_kwh":3"#, false),
        (r#""total_kwh":null"#, false),
        (r#""total_kwh":"many""#, true),
        (r#""total_kwh":1,"heat_kwh":2"#, true),
    ];
    for (fields, is_flagged) in cases {
        let reading = values("heat", &format!(r#"{fields},"total_m3":1"#)).decoded.reading;
        assert!(reading.lacks_main_register && reading.measurements.len() == 1, "{fields}");
        assert_eq!(reading.quality.has(Quality::INVALID_VALUE), is_flagged, "{fields}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn every_digit_arrives_and_their_count_is_no_change_of_unit(millilitres in 0..i64::MAX) {
        let read = values("water", &format!(r#""total_m3":{}.{:06}"#, millilitres / 1_000_000, millilitres % 1_000_000));
        prop_assert_eq!(read.named().collect::<Vec<_>>(), [("volume", millilitres)]);
        prop_assert_eq!(read.decoded.reading.shape, values("water", r#""total_m3":1"#).decoded.reading.shape);
    }
}
