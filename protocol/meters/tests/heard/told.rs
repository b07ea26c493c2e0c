//! From a message to the values of its meter.

use meter_protocols::heard::{Source, split};
use meter_protocols::profile::Catalogue;
use meter_protocols::telegram::json::Json;
use meter_protocols::telegram::pushed::{Outcome, Reader};

use super::{CTWING, CUL, ELVACO, GENERIC, ONENET, RTL_433, RTL_WMBUS, THINGS_STACK, WMBUSMETERS};

/// Of the last message in `text`.
fn read(text: &str, profile: Option<&str>) -> Outcome {
    let (message, keys) =
        (split(text).pop().expect("one"), ["0F1E2D3C4B5A69788796A5B4C3D2E1F0".parse().expect("a key")]);
    Reader::new(&Catalogue::builtin(), profile, &keys).message(Source::of(message).expect("a form"), message)
}

#[test]
fn every_source_gives_the_energy_and_says_what_it_knows_of_the_time() {
    let local = r#"{"time":"2026-11-03T07:15:07","zone":null},"measured_at":null"#;
    let messages = [
        (RTL_WMBUS, None, local),
        (RTL_433, None, local),
        (CUL, None, r#"null,"measured_at":null"#),
        (ELVACO, None, r#"null,"measured_at":{"time":"2026-11-03T07:00:00","zone":null}"#),
        (THINGS_STACK, Some("lorawan-elvaco-cmi41xx"), r#"{"time":"2026-11-03T06:15:07.412Z","zone":"UTC"}"#),
        (GENERIC, None, r#"{"time":"2026-11-03T06:15:07.000Z""#),
        (WMBUSMETERS, None, r#"{"time":"2026-11-03T06:15:07.000Z""#),
        (CTWING, None, r#"{"time":"2026-11-03T06:15:07.412Z""#),
        (ONENET, Some("cjt188-generic"), r#"{"time":"2026-11-03T06:15:07.412Z""#),
    ];
    for (text, profile, times) in messages {
        let ((fields, _), values) = read(text, profile).expect(text);
        assert_eq!(values.expect(text).named().next(), Some(("energy", 18_342 * 3_600_000)), "{text}");
        let json = Json::Object(fields).to_string();
        assert!(json.contains(&format!("\"heard_at\":{times}")), "{json}");
    }
}

#[test]
fn a_profile_is_never_guessed_or_taken_from_another_protocol() {
    for (text, profile) in [(THINGS_STACK, None), (THINGS_STACK, Some("mbus-generic")), (CUL, Some("lorawan-elsys"))] {
        assert_eq!(read(text, profile).expect_err(text).code, "no-profile");
    }
}
