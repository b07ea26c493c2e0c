//! The messages of receivers, gateways and network servers. All ids, keys and values are invented.

mod clocks;
mod events;
mod fields;
mod logs;
mod paths;
mod platforms;
mod properties;
mod receivers;
mod servers;
mod sticks;
mod told;

use meter_protocols::heard::{Heard, Refusal, Source};

macro_rules! sample {
    ($name:literal) => {
        include_str!(concat!("../../fuzz/corpus/heard/", $name))
    };
}

/// Written by rtl_433 22.11 from a computed signal of format A; only the time was replaced.
const RTL_433: &str = sample!("rtl_433");
/// The same telegram in the form of rtl_wmbus's README, and in the form that wmbusmeters reads from a CUL.
const RTL_WMBUS: &str = sample!("rtl_wmbus");
const CUL: &str = sample!("cul");
/// Two rows in the form of Elvaco's report template 3001.
const ELVACO: &str = sample!("elvaco");
/// In the form of The Things Stack's documentation.
const THINGS_STACK: &str = sample!("things-stack");
/// Written by `MessageToJson` of Python's protobuf 7.37.1 from the schema in chirpstack-api 4.20.0: an uplink without its zero
/// fields, the same with them, and a join.
const CHIRPSTACK: &str = sample!("chirpstack");
const CHIRPSTACK_ZEROS: &str = sample!("chirpstack-zeros");
const CHIRPSTACK_JOIN: &str = sample!("chirpstack-join");
/// In the forms of wmbusmeters' driver kamheat and of public captures of both platforms.
const WMBUSMETERS: &str = sample!("wmbusmeters");
const CTWING: &str = sample!("ctwing");
const ONENET: &str = sample!("onenet");
const GENERIC: &str = sample!("generic");

/// In the forms that the sources of ESPHome's component, of FHEM and of wmbusmeters write, and of ChirpStack 3's schema.
const ESPHOME: &str = sample!("esphome");
const ESPHOME_JSON: &str = sample!("esphome-json");
const FHEM: &str = sample!("fhem");
const TELEGRAM_LOG: &str = sample!("wmbusmeters-log");
const CHIRPSTACK_3: &str = sample!("chirpstack-3");
/// In a form of no source, and where its parts stand.
const OTHER: &str = sample!("paths");
const OTHER_PATHS: &str =
    "payload=data.bytes&port=data.fport&sender=device.eui&time=ts&gateway=gws.0.id&rssi=gws.0.rssi";

fn hear(message: &str) -> Result<Heard, Refusal> {
    Source::of(message).expect("a known form").parse(message)
}

/// Asserts that each change of `message` is refused with a text that has the given part.
fn assert_refused(message: &str, changes: &[(&str, &str, &str)]) {
    for (from, to, part) in changes {
        let text = hear(&message.replace(from, to)).expect_err(part).to_string();
        assert!(text.contains(part), "{text}");
    }
}
