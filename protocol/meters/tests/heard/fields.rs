//! The values that wmbusmeters has decoded.

use meter_protocols::decoded::Values;
use meter_protocols::heard::{Content, values_of_fields};
use metering_model::meter::{ExtraQuantity, Quality};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{WMBUSMETERS, hear};

const KWH: i64 = 3_600_000;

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
        ("due_energy", 18_107 * KWH),
    ];
    assert_eq!(values_of_fields(WMBUSMETERS).expect("sound").named().collect::<Vec<_>>(), wanted);
}

#[test]
fn the_medium_tells_what_a_name_means() {
    let cases = [
        ("cooling load volume at outlet", r#""total_energy_consumption_mj":2"#, ("cooling_energy", 2_000_000)),
        ("warm water", r#""total_m3":0.001"#, ("volume", 1000)),
        ("heat cost allocation", r#""current_hca":131,"prev_01_hca":1026"#, ("allocator_units", 131_000)),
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

fn named(values: &Values) -> Vec<(&'static str, i64)> {
    values.named().collect()
}

#[test]
fn each_drivers_names_give_the_same_quantities() {
    let wanted = [("energy", 900 * KWH), ("cooling_energy", 7 * KWH), ("volume", 55_500_000)];
    let cases = [
        r#""total_heating_kwh":900,"total_cooling_kwh":7,"total_heating_m3":55.5,"total_cooling_m3":3"#,
        r#""meter":"sensostar","total_kwh":900,"total_tariff1_kwh":7,"total_water_m3":55.5,"total_subunit1_m3":2"#,
        r#""driver":"sharky","total_energy_consumption_kwh":900,"total_energy_consumption_tariff1_kwh":7,"total_volume_m3":55.5"#,
    ];
    for fields in cases {
        let values = values("heat/cooling load", fields);
        assert_eq!(named(&values), wanted, "{fields}");
        assert_eq!(values.decoded.reading.quality, Quality::default(), "{fields}");
    }
}

#[test]
fn the_due_value_is_that_of_the_first_valid_date() {
    let cases = [
        (r#""set_date":"2025-12-31","consumption_at_set_date_hca":9,"consumption_at_set_date_17_hca":4"#, Some(9)),
        (r#""previous_date":"2025-12-31","previous_hca":9"#, Some(9)),
        (r#""prev_hca":9,"prev_01_hca":4"#, Some(9)),
        (r#""target_year_date":"2025-12-31","target_year_hca":9,"target_date":"2026-10-31","target_hca":4"#, Some(9)),
        (r#""target_year_date":null,"target_year_hca":9,"target_date":"2026-10-31","target_hca":4"#, Some(4)),
        (r#""set_date":"2127-07-01","consumption_at_set_date_hca":9"#, Some(9)),
        (r#""set_date":"2127-07-01","consumption_at_set_date_hca":0"#, None),
        (r#""set_date":"2127-15-31","consumption_at_set_date_hca":9"#, None),
        (r#""target_date":"1999-11-30","target_hca":0"#, None),
    ];
    for (fields, units) in cases {
        let values = values("heat cost allocation", &format!(r#""current_hca":1,{fields}"#));
        assert_eq!(values.extra(ExtraQuantity::DueAllocatorUnits), units.map(|units| 1000 * units), "{fields}");
        assert_eq!(values.decoded.reading.quality, Quality::default(), "{fields}");
    }
    let of_heat = r#""total_kwh":9,"target_date":"2025-12-31","target_energy_kwh":5,"target_energy_backward_kwh":2"#;
    let values = values("heat/cooling load", of_heat);
    assert_eq!(named(&values), [("energy", 9 * KWH), ("due_energy", 5 * KWH), ("due_cooling_energy", 2 * KWH)]);
    assert_eq!(values.decoded.reading.due.and_then(|due| due.date?.day), Some(31));
}

#[test]
fn a_meter_with_only_dated_values_is_read_with_its_newest_date() {
    let fields = r#""last_year_date":"2025-12-31","last_year_kwh":5,"target_date":"2026-10-31","target_kwh":8"#;
    let dated = values("heat", fields);
    assert_eq!(named(&dated), [("energy", 8 * KWH), ("due_energy", 5 * KWH)]);
    assert_eq!(dated.measured_at.map(|at| at.to_string()).as_deref(), Some("2026-11-01T00:00:00"));
    assert!(!dated.decoded.reading.lacks_main_register);
    let allocator = values("heat cost allocation", r#""set_date":"2025-12-31","consumption_at_set_date_hca":9"#);
    let with_tariff = values("heat", &format!(r#"{fields},"total_tariff2_kwh":9"#));
    let empty = values("water", r#""target_date":"2025-12-31","target_m3":80000"#);
    for undated in [values("heat", r#""target_kwh":8"#), allocator, with_tariff, empty] {
        assert!(undated.decoded.reading.lacks_main_register && undated.measured_at.is_none());
    }
}

#[test]
fn a_status_is_an_error_unless_it_is_known_to_be_harmless() {
    let cases = [
        (r#""status":"OK""#, Quality::default()),
        (r#""status":"LEAK_FLOW_LOW TAMPER_PREV_MONTH UNKNOWN_40""#, Quality::default()),
        (r#""status":"POWER_LOW""#, Quality::LOW_BATTERY),
        (r#""current_status":"SENSOR_ERROR LOW_BATTERY_LEVEL""#, Quality::METER_ERROR.with(Quality::LOW_BATTERY)),
        (r#""current_alarms":"leakage,meter_blocked""#, Quality::METER_ERROR),
        (r#""status":"ERROR_FLAGS_100""#, Quality::METER_ERROR),
        (r#""status":"DECODING_ERROR_mfct""#, Quality::INCOMPLETE),
    ];
    for (status, quality) in cases {
        assert_eq!(values("water", &format!(r#""total_m3":1,{status}"#)).decoded.reading.quality, quality, "{status}");
    }
}

#[test]
fn a_register_that_is_neither_stored_nor_skipped_is_named() {
    let skipped =
        r#""total_m3":2,"total_l":2000,"total_forward_m3":2,"c1_volume_m3":0,"c2_volume_m3":null,"May_total_m3":1"#;
    assert_eq!(values("water", skipped).decoded.reading.quality, Quality::default());
    let decoded = values("water", &format!(r#"{skipped},"garden_m3":1.5"#)).decoded;
    assert_eq!(decoded.unread, ["garden_m3 1.5"]);
    assert_eq!(decoded.reading.quality, Quality::UNREAD_REGISTER);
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
