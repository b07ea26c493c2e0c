//! Hex digits, hearth's own JSON, and the posts of the NB-IoT platforms.

use meter_protocols::heard::{Content, Reception, Refusal, Sender, Source, Time, parse, split};
use metering_model::meter::Address;

use super::{CTWING, GENERIC, ONENET, RTL_WMBUS, assert_refused, hear};

const TELEGRAM: &str = "0F443A63010000900104780306A64700";
/// The same in format A.
const WITH_CRCS: &str = "0F443A63010000900104A46A780306A647001B96";

#[test]
fn hex_digits_alone_are_a_telegram_whose_framing_is_found_out() {
    for digits in [TELEGRAM, WITH_CRCS, "0x0f 44 3a63010000900104780306a64700\r\n"] {
        let heard = parse(digits).expect(digits);
        assert!(heard.source == Source::Hex && heard.sender.to_string().starts_with("90000001"));
        assert_eq!(Source::of(digits), None);
    }
    for text in ["", "0F44", "hello", r#"{"protocol":"wmbus"}"#] {
        assert_eq!(parse(text), Err(Refusal::UnknownForm), "{text}");
    }
}

#[test]
fn the_generic_json_needs_only_its_telegram() {
    let heard = hear(GENERIC).expect("sound");
    assert_eq!(heard.content, hear(RTL_WMBUS).expect("sound").content);
    assert_eq!(heard.heard_at, Time::Utc(1_793_686_507_000));
    let by = Reception { gateway: Some("roof".to_owned()), rssi_dbm: Some(-70.0), ..Reception::default() };
    assert_eq!(heard.receptions, [Reception { heard_at: heard.heard_at, ..by }]);
    assert_eq!(hear(&format!("{{ \"wmbus\" : \"{WITH_CRCS}\" }}")).map(|heard| heard.heard_at), Ok(Time::Unknown));
    let changes = [
        ("-70", "\"loud\"", "rssi is \"loud\""),
        ("\"rssi\":-70", "\"frame\":\"B\"", "CRC at byte"),
        ("\"rssi\":-70", "\"frame\":\"C\"", "A, B or stripped"),
        ("\"rssi\":-70", "\"cjt188\":\"68\"", "left out where wmbus is given"),
        ("\"wmbus\"", "\"cjt188\"", "a whole CJ/T 188 frame"),
    ];
    assert_refused(GENERIC, &changes);
}

#[test]
fn both_platforms_give_the_frame_whatever_stands_around_it() {
    let [ctwing, onenet] = [CTWING, ONENET].map(|post| hear(post).expect(post));
    assert_eq!(ctwing.sender, Sender::Meter(Address::Cjt188([0, 0, 0, 0x90, 0, 0, 0x05])));
    assert!(matches!(ctwing.content, Content::Cjt188(_)) && ctwing.content == onenet.content);
    assert_eq!([ctwing.heard_at, onenet.heard_at], [Time::Utc(1_793_686_507_412); 2]);
    assert_eq!(hear(&ONENET.replace("\"6820", "\"086868FEFE6820").replace("B016", "B0161F")), Ok(onenet));
}

#[test]
fn events_without_data_have_no_payload_and_damaged_frames_are_refused() {
    assert_refused(CTWING, &[("dataReport", "commandResponse", "no payload"), ("APPdata", "flow", "decoded values")]);
    let changes = [
        ("\"type\":1", "\"type\":2", "no payload"),
        ("\"value\"", "\"value\":21,\"other\"", "decoded values"),
        ("B016", "B116", "a checksum that fits"),
        ("\"nonce\"", "\"enc_msg\"", "plain text"),
    ];
    assert_refused(ONENET, &changes);
}

#[test]
fn an_array_and_a_batch_of_onenet_come_apart() {
    let point = ONENET.strip_prefix("{\"msg\":").and_then(|rest| rest.split_inclusive('}').next()).expect("a point");
    let batch = format!("{{\"msg\":[{point}, {point}],\"nonce\":\"n\"}}");
    assert_eq!(split(&batch), [point, point]);
    assert_eq!(hear(point), hear(ONENET));
    assert!(hear(&batch).is_err());
    assert_eq!(
        split(&format!("[\n{GENERIC}, \"{TELEGRAM}\", {batch}, 7]")),
        [GENERIC.trim(), TELEGRAM, point, point, "7"]
    );
    assert_eq!((split("[ ]"), split("[104, 3]")), (vec![], vec!["[104, 3]"]));
}
