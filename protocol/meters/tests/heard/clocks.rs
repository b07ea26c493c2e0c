//! The time of an uplink that several clocks have stamped.

use meter_protocols::heard::Time;
use serde_json::{Value, json};

use super::hear;

const RIGHT: &str = "2026-11-03T06:15:07Z";
const WRONG: &str = "2026-11-03T06:45:07Z";

fn at(text: &str) -> Time {
    Time::parse(text).unwrap_or_default()
}

fn of_chirpstack(time: &str, gateways: &Value) -> String {
    json!({"time": time, "deviceInfo": {"devEui": "02aa000000000001"}, "fPort": 2, "data": "AQ==", "rxInfo": gateways})
        .to_string()
}

#[test]
fn the_clock_of_chirpstack_wins_or_else_the_majority_of_its_gateways() {
    let cases = [
        (WRONG, json!([{"nsTime": RIGHT}]), RIGHT),
        (WRONG, json!([{"gwTime": WRONG, "nsTime": RIGHT}, {"gwTime": WRONG, "nsTime": RIGHT}]), RIGHT),
        (WRONG, json!([{"time": WRONG}, {"time": RIGHT}, {"time": RIGHT}]), RIGHT),
        (WRONG, json!([{"time": WRONG}, {"time": RIGHT}]), "unknown"),
        (RIGHT, json!([{"time": RIGHT}, {}]), RIGHT),
        (RIGHT, json!([{"time": WRONG}]), RIGHT),
        (RIGHT, json!([{"gwTime": "soon"}]), RIGHT),
        ("1980-01-06T00:00:09Z", json!([{"timeSinceGpsEpoch": "9s"}]), "unknown"),
        ("1980-01-06T00:00:09Z", json!([{"timeSinceGpsEpoch": "9s"}, {"time": RIGHT}]), RIGHT),
    ];
    for (time, gateways, wanted) in cases {
        assert_eq!(hear(&of_chirpstack(time, &gateways)).expect("sound").heard_at, at(wanted), "{gateways}");
    }
}

#[test]
fn each_gateway_keeps_its_own_clock() {
    let gateways = json!([{"gwTime": WRONG, "nsTime": RIGHT}, {"timeSinceGpsEpoch": "1477721725s"}, {}]);
    let heard = hear(&of_chirpstack(WRONG, &gateways)).expect("sound");
    let clocks: Vec<_> = heard.receptions.iter().map(|by| by.heard_at).collect();
    assert_eq!(clocks, [at(WRONG), at(RIGHT), Time::Unknown]);
    let alone = hear(&of_chirpstack(WRONG, &json!([{"nsTime": RIGHT}]))).expect("sound");
    assert_eq!(alone.receptions.first().map(|by| by.heard_at), Some(at(WRONG)));
}

#[test]
fn the_network_server_of_the_things_stack_wins_unless_it_stands_alone() {
    for [network, application, gateway] in [[RIGHT, RIGHT, WRONG], [RIGHT, WRONG, RIGHT], [WRONG, RIGHT, RIGHT]] {
        let uplink =
            json!({"f_port": 2, "frm_payload": "AQ==", "received_at": network, "rx_metadata": [{"time": gateway}]});
        let ids = json!({"dev_eui": "02AA000000000001"});
        let message = json!({"end_device_ids": ids, "received_at": application, "uplink_message": uplink});
        let heard = hear(&message.to_string()).expect("sound");
        assert_eq!(heard.heard_at, at(RIGHT), "{message}");
        assert_eq!(heard.receptions.first().map(|by| by.heard_at), Some(at(gateway)));
    }
}
