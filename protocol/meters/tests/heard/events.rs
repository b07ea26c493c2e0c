//! Whatever is not read has its reason, and its sender where that can be told.

use meter_protocols::heard::{Content, Refusal, Sender, parse, parse_all, parse_each, sender_of};

use super::{
    CHIRPSTACK, CHIRPSTACK_3, CTWING, CUL, ELVACO, ESPHOME, FHEM, GENERIC, ONENET, OTHER, RTL_WMBUS, THINGS_STACK, hear,
};

fn of_things_stack(members: &str) -> String {
    format!(r#"{{"end_device_ids":{{"dev_eui":"02AA000000000001"}},{members}}}"#)
}

fn of_chirpstack(members: &str) -> String {
    format!(r#"{{"deviceInfo":{{"devEui":"02aa000000000001"}},{members}}}"#)
}

#[test]
fn only_an_event_that_is_known_to_carry_no_reading_has_no_payload() {
    let cases = [
        (of_things_stack(r#""downlink_sent":{"f_port":2,"frm_payload":"AQ=="}"#), "no-payload"),
        (of_things_stack(r#""uplink_message":{"f_cnt":3}"#), "no-payload"),
        (of_things_stack(r#""uplink_batch":{}"#), "unknown-event"),
        (of_things_stack(r#""uplink_message":{"frm_payload":"AQ=="}"#), "bad-message"),
        (of_things_stack(r#""uplink_message":{"f_port":2,"frm_payload":"AQ=="},"simulated":true"#), "simulated"),
        (of_things_stack(r#""uplink_message":{"f_port":2,"frm_payload":"AQ==","app_s_key":{}}"#), "payload-encrypted"),
        (r#"{"error":{"code":8,"message":"too many requests"}}"#.to_owned(), "server-error"),
        (r#"{"code":7,"message":"error:pkg/auth/rights:no_application_rights"}"#.to_owned(), "server-error"),
        (of_chirpstack(r#""margin":7,"batteryLevel":88.3"#), "no-payload"),
        (of_chirpstack(r#""time":"2026-11-03T06:15:07Z""#), "no-payload"),
        (of_chirpstack(r#""fPort":2,"data":"","object":{"energy":0}"#), "no-payload"),
        (of_chirpstack(r#""payload":"AQ==""#), "unknown-event"),
        (of_chirpstack(r#""integrationName":"x","object":{"a":1}"#), "unknown-event"),
        (of_chirpstack(r#""fPort":2,"data":"AQ==","joinServerContext":{"sessionKeyId":"01"}"#), "payload-encrypted"),
        (CTWING.replace("dataReport", "deviceOnlineOfflineReport"), "no-payload"),
        (CTWING.replace("dataReport", "dataReportTupUnion"), "unknown-event"),
        (CTWING.replace("APPdata", "heat"), "decoded-only"),
        (CTWING.replace("aCAF", "AAAA"), "no-meter-frame"),
        (ONENET.replace("\"type\":1", "\"type\":9"), "unknown-event"),
        (ONENET.replace("\"6820", "\"alive"), "no-meter-frame"),
        (r#"{"msg":[],"nonce":"n"}"#.to_owned(), "no-payload"),
        (r#"{"msg":"{\"deviceName\":\"d\"}","nonce":"n"}"#.to_owned(), "decoded-only"),
    ];
    for (message, code) in cases {
        let refusals: Vec<_> = parse_all(&message).map(|heard| heard.expect_err(&message)).collect();
        assert_eq!(refusals.iter().map(Refusal::code).collect::<Vec<_>>(), [code], "{message}");
        assert!(!refusals.iter().any(Refusal::is_unknown_form), "{message}");
    }
}

#[test]
fn protobuf_and_json_of_no_known_form_are_one_message_each() {
    let protobuf = "\n$00000000-0000-4000-8000-000000000001\u{12}\u{6}\u{8}ë\u{1a}\n$tenant\n";
    for (text, refusal) in
        [(protobuf.to_owned(), Refusal::Protobuf), (OTHER.replace(',', ",\n "), Refusal::UnknownForm)]
    {
        assert!(refusal.is_unknown_form());
        assert_eq!(parse_all(&text).collect::<Vec<_>>(), [Err(refusal)]);
    }
}

#[test]
fn stored_and_normalized_uplinks_are_read_like_any_other() {
    let stored = format!("{{\"result\":{}}}", THINGS_STACK.replace('\n', ""));
    let texts = [
        format!("{stored}\n\n{stored}\n\n"),
        format!("data: {stored}\n\ndata: {stored}\n"),
        format!("[{stored},{stored}]"),
        THINGS_STACK.replace("uplink_message", "uplink_normalized").replace("decoded_", "normalized_").repeat(2),
    ];
    for text in texts {
        assert_eq!(parse_all(&text).collect::<Vec<_>>(), [hear(THINGS_STACK), hear(THINGS_STACK)], "{text}");
    }
}

#[test]
fn an_uplink_with_only_decoded_fields_keeps_them() {
    let heard = hear(&of_things_stack(r#""uplink_message":{"decoded_payload":{"kwh":5}}"#)).expect("sound");
    let fields = Some(r#"{"kwh":5}"#.to_owned());
    assert_eq!(heard.content, Content::Lorawan { port: 0, counter: 0, payload: Vec::new(), fields });
}

#[test]
fn chirpstack_3_is_read_with_its_euis_in_base64_or_in_hex_digits() {
    let heard = hear(CHIRPSTACK_3).expect("sound");
    assert_eq!(heard.sender, Sender::Device(0x02AA_0000_0000_0103));
    let fields = Some(r#"{"battery":90}"#.to_owned());
    assert_eq!(heard.content, Content::Lorawan { port: 85, counter: 9, payload: vec![1, 0x75, 0x5A], fields });
    assert_eq!(heard.heard_at.to_string(), "2026-11-03T06:15:07.412Z");
    let in_hex = CHIRPSTACK_3.replace("AqoAAAAAAQM=", "02aa000000000103").replace("AqoA//4AAAE=", "02aa00fffe000001");
    assert_eq!(hear(&in_hex), Ok(heard));
}

#[test]
fn json_without_indentation_and_arrays_on_several_lines_come_apart() {
    let flat = CHIRPSTACK.replace(' ', "").replace('[', "[\n");
    assert_eq!(parse_all(&flat).collect::<Vec<_>>(), [hear(CHIRPSTACK)]);
    let message = GENERIC.trim();
    let text = format!("[{message}]\n[{message},{message}]\n");
    assert_eq!(parse_each(&text, None).map(|(text, _)| text).collect::<Vec<_>>(), [message; 3]);
}

#[test]
fn a_refused_message_names_its_sender_unless_it_is_damaged_or_simulated() {
    let row = ELVACO.lines().next().expect("a row");
    let cases = [
        (ESPHOME.replace("-78", "loud"), Some("90000001")),
        (RTL_WMBUS.replace("a807", ""), Some("90000001")),
        (CUL.chars().take(41).collect(), Some("90000001")),
        (GENERIC.replace("2026", "x"), Some("90000001")),
        (format!("{row};18,5"), Some("90000003")),
        (THINGS_STACK.replace("BQQG", "B!QG"), Some("02AA0000")),
        (RTL_WMBUS.replace("T1;1", "T1;0"), None),
        (FHEM.replace("A647", "A648"), None),
        (of_things_stack(r#""simulated":true"#), None),
        ("hello".to_owned(), None),
    ];
    for (message, wanted) in cases {
        assert!(parse(&message).is_err(), "{message}");
        let sender = sender_of(&message, None).map(|sender| sender.to_string());
        assert_eq!(sender.as_ref().and_then(|sender| sender.get(..8)), wanted, "{message}");
    }
}
