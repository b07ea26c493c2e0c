//! The uplinks of LoRaWAN network servers.

use meter_protocols::heard::{Content, MOST_FIELDS, MOST_MESSAGE, Reception, Refusal, Sender, Time, downlink};
use serde_json::{Value, json};

use super::{CHIRPSTACK, CHIRPSTACK_JOIN, CHIRPSTACK_ZEROS, THINGS_STACK, assert_refused, hear};
use crate::common::bytes;

fn by(gateway: &str, rssi_dbm: f64, snr_db: Option<f64>) -> Reception {
    Reception { gateway: Some(gateway.to_owned()), rssi_dbm: Some(rssi_dbm), snr_db, ..Reception::default() }
}

fn without_clocks(receptions: Vec<Reception>) -> Vec<Reception> {
    receptions.into_iter().map(|reception| Reception { heard_at: Time::Unknown, ..reception }).collect()
}

#[test]
fn a_chirpstack_uplink_is_read_with_or_without_its_zero_fields() {
    for (message, snr_db) in [(CHIRPSTACK, None), (CHIRPSTACK_ZEROS, Some(0.0))] {
        let heard = hear(message).expect(message);
        assert_eq!(heard.sender, Sender::Device(0x02AA_0000_0000_0103));
        let sent = bytes("01755A0367FBFF04685B");
        assert!(matches!(heard.content, Content::Lorawan { port: 85, counter: 0, payload, .. } if payload == sent));
        assert_eq!((heard.heard_at, heard.measured_at), (Time::Utc(1_793_686_507_412), Time::Unknown));
        assert_eq!(
            without_clocks(heard.receptions),
            [by("02aa00fffe000001", -97.0, Some(6.3)), by("02aa00fffe000002", -116.0, snr_db)]
        );
    }
}

#[test]
fn an_uplink_of_the_things_stack_is_dated_by_its_network_server() {
    let heard = hear(THINGS_STACK).expect("sound");
    assert_eq!(heard.sender.to_string(), "02AA000000000102");
    assert!(matches!(heard.content, Content::Lorawan { port: 2, counter: 1187, payload, .. } if payload.len() == 42));
    assert_eq!(heard.heard_at.to_string(), "2026-11-03T06:15:07.412Z");
    assert_eq!(without_clocks(heard.receptions), [by("roof-b4", -97.0, Some(6.5))]);
}

#[test]
fn other_events_and_wrong_fields_are_refused_by_name() {
    assert_eq!(hear(CHIRPSTACK_JOIN), Err(Refusal::NoPayload));
    assert_eq!(
        hear(&CHIRPSTACK_ZEROS.replace("NO_CRC", "CRC_OK").replace("CRC_OK", "BAD_CRC")),
        Err(Refusal::FailedCheck("CRC"))
    );
    let (long, huge) = ("A".repeat(324), " ".repeat(MOST_MESSAGE));
    let changes = [
        ("\"uplink_message\"", "\"join_accept\"", "no payload"),
        ("\"f_port\": 2", "\"f_port\": 0", "no payload"),
        ("\"f_port\": 2", "\"f_port\": 258", "uplink_message.f_port is \"258\""),
        ("\"dev_eui\"", "\"other\"", "end_device_ids.dev_eui is missing"),
        ("02AA000000000102", "02AA", "16 hex digits"),
        ("BQQG", "B!QG", "base64"),
        ("BQQG", &long, "at most 242 bytes"),
        ("flat-12", &huge, "at most 65536"),
        ("1187,", "1187", "no JSON"),
    ];
    assert_refused(THINGS_STACK, &changes);
}

#[test]
fn the_decoded_object_is_passed_on_with_its_digits_unless_it_is_too_long() {
    let fields = |message: &str| match hear(message).expect("sound").content {
        Content::Lorawan { fields, .. } => fields,
        other => unreachable!("{other:?}"),
    };
    assert_eq!(
        fields(&THINGS_STACK.replace("528.17", "528.170")).as_deref(),
        Some(r#"{"energy":18342,"volume":528.170}"#)
    );
    assert_eq!(fields(&THINGS_STACK.replace("volume", &"v".repeat(MOST_FIELDS))), None);
}

#[test]
fn a_downlink_goes_to_the_server_that_the_uplink_came_from() {
    let queue = |topic, port| downlink(topic, 0x02AA_0000_0000_0207, port, &[0xFF, 0xB4, 60], 1_793_686_507_412);
    let (topic, json) = queue("application/7c1d/device/02aa000000000207/event/up", 85).expect("of ChirpStack");
    assert_eq!(topic, "application/7c1d/device/02aa000000000207/command/down");
    let wanted = json!({
        "devEui": "02aa000000000207", "confirmed": false, "fPort": 85, "data": "/7Q8", "expiresAt": "2026-11-03T06:15:07.412Z"
    });
    assert_eq!(serde_json::from_str::<Value>(&json).expect("JSON"), wanted);
    let (topic, json) = queue("v3/heat@example/devices/valve-7/up", 85).expect("of The Things Stack");
    assert!(topic == "v3/heat@example/devices/valve-7/down/push" && json.contains(r#""frm_payload":"/7Q8""#));
    for topic in ["", "meters/up", "application/7c1d/device/02aa000000000208/event/up", "v3/heat/devices/+/up"] {
        assert_eq!(queue(topic, 85), None, "{topic}");
    }
    assert_eq!(queue("v3/heat/devices/valve-7/up", 0), None);
}
