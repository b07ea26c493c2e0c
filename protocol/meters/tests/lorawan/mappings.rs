//! Profiles that map a network server's decoded fields, and those of valves.

use meter_protocols::lorawan::{Profile, Refusal};
use meter_protocols::profile::Catalogue;
use metering_model::meter::Quality;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const OWN: &str = r#"name = "own"
dialect = "lorawan"
source = "invented"
valve = { port = 9, before = [1], after = [2] }
[[field]]
path = "data.temperature"
quantity = "room_temp"
unit = "°C"
[[field]]
path = "humidity.0"
quantity = "humidity"
unit = "%"
scale = "0.5"
[[golden]]
fields = '{"data": {"temperature": 21.5}, "humidity": ["87"]}'
values = { room_temp = 21500, humidity = 43500 }
"#;

fn own(text: &str) -> Result<Profile, String> {
    let catalogue = Catalogue::with([("own.toml", text)]).map_err(|fault| fault.to_string())?;
    assert!(catalogue.lorawan_entries().flat_map(|entry| entry.check().concat()).next().is_none());
    Ok(catalogue.lorawan("own").expect("there").clone())
}

#[test]
fn a_field_that_is_absent_or_no_number_gives_no_value() {
    let profile = own(OWN).expect("sound");
    for (temperature, is_flagged) in [("null", false), ("true", true), ("\"\"", true), ("3276.7", true)] {
        let values = profile.decode_fields(&format!(r#"{{"data":{{"temperature":{temperature}}}}}"#)).expect("read");
        assert!(values.named().next().is_none() && values.decoded.reading.lacks_main_register);
        assert_eq!(values.decoded.reading.quality.has(Quality::INVALID_VALUE), is_flagged, "{temperature}");
    }
    assert!(profile.maps_fields());
    assert_eq!(
        [profile.decode_fields("[]").err(), profile.decode(1, &[0]).err()],
        [const { Some(Refusal::NoFields) }; 2]
    );
}

#[test]
fn a_wrong_mapping_or_valve_is_refused_with_the_remedy() {
    let changes = [
        ("\"°C\"", "\"kWh\"", "field room_temp: unit \"kWh\" does not measure it"),
        ("unit = \"%\"", "", "field humidity: unit \"\""),
        ("data.temperature", "data..temperature", "names no field"),
        ("quantity = \"humidity\"", "quantity = \"room_temp\"", "a quantity stands once"),
        ("[[golden]]", "[[layout]]\nbody = \"records\"\n[[golden]]", "either [[layout]] sections, or [[field]]"),
        ("port = 9", "port = 0", "port 0 takes no commands"),
    ];
    for (from, to, part) in changes {
        let text = own(&OWN.replace(from, to)).expect_err(part);
        assert!(text.contains(part), "{text}");
    }
}

#[test]
fn a_valve_is_set_by_its_profile_and_its_echo_is_not_taken_for_its_position() {
    let catalogue = Catalogue::builtin();
    let downlink = |name, percent| catalogue.lorawan(name).expect("built in").valve_downlink(percent);
    assert_eq!(downlink("lorawan-milesight-wt101", 60), Some((85, vec![0xFF, 0xB4, 60])));
    assert_eq!([downlink("lorawan-milesight-wt101", 101), downlink("lorawan-elsys", 60)], [None, None]);
    assert_eq!(own(OWN).expect("sound").valve_downlink(0), Some((9, vec![1, 0, 2])));
    assert_eq!(super::read("milesight-wt101", 85, "FEB43C 05920A"), Ok(vec![("valve_percent", 10)]));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), cases: 32, ..ProptestConfig::default() })]

    #[test]
    fn the_noise_of_a_codecs_floats_is_rounded_away(tenths in -400_i32..800) {
        let json = format!(r#"{{"data":{{"temperature":{:e}}}}}"#, f64::from(tenths) * 0.1);
        let values = own(OWN).expect("sound").decode_fields(&json)?;
        prop_assert_eq!(values.named().collect::<Vec<_>>(), [("room_temp", i64::from(tenths) * 100)]);
    }
}
