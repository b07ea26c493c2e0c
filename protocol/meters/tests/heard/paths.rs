//! JSON of any form, by the options of its source.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use meter_protocols::heard::{Content, Heard, Paths, Refusal, Sender, Source, Time, parse_each, sender_of};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::{CHIRPSTACK, CTWING, ESPHOME, OTHER, OTHER_PATHS, hear};
use crate::common::bytes;

const PAYLOAD: &str = "01755A0367FBFF04685B";

fn each(text: &str, options: &str) -> Vec<Result<Heard, Refusal>> {
    let paths = options.parse().expect(options);
    parse_each(text, Some(&paths)).map(|(_, heard)| heard).collect()
}

fn one(text: &str, options: &str) -> Result<Heard, Refusal> {
    let [heard] = each(text, options).try_into().expect("one message");
    heard
}

fn payload(text: &str, options: &str) -> Result<Vec<u8>, Refusal> {
    match one(&OTHER.replace(PAYLOAD, text), options)?.content {
        Content::Lorawan { payload, .. } => Ok(payload),
        other => unreachable!("{other:?}"),
    }
}

#[test]
fn an_uplink_is_read_however_its_parts_are_written() {
    let heard = one(OTHER, OTHER_PATHS).expect("sound");
    assert_eq!(heard.sender, Sender::Device(0x02AA_0000_0000_0103));
    assert_eq!(heard.content, Content::Lorawan { port: 85, counter: 0, payload: bytes(PAYLOAD), fields: None });
    assert_eq!(heard.heard_at, Time::Utc(1_793_686_507_000));
    assert!(heard.receptions.iter().all(|by| by.gateway.as_deref() == Some("roof") && by.rssi_dbm == Some(-97.0)));
    let changes = [
        ("1793686507", "1793686507000"),
        ("1793686507", "\"1793686507.0\""),
        ("1793686507", "1793686507000000000"),
        ("1793686507", "\"2026-11-03T07:15:07+01:00\""),
        ("\"85\"", "85"),
        ("02-AA-00-00-00-00-01-03", "eui-02aa000000000103"),
        (PAYLOAD, "AXVaA2f7/wRoWw=="),
        (PAYLOAD, "0x01755a0367fbff04685b"),
        ("\"01755A0367FBFF04685B\"", "[1,117,90,3,103,251,255,4,104,91]"),
        (",", ",\n  "),
    ];
    for (from, to) in changes {
        assert_eq!(one(&OTHER.replace(from, to), OTHER_PATHS).as_ref(), Ok(&heard), "{to}");
    }
    assert_eq!(each(&format!("[{OTHER},{OTHER}]"), OTHER_PATHS), [Ok(heard.clone()), Ok(heard)]);
}

#[test]
fn without_a_port_the_payload_is_a_telegram_or_a_frame_and_known_forms_still_work() {
    let telegram = one(r#"{"t":"0F443A63010000900104780306A64700"}"#, "payload=t").expect("sound");
    assert_eq!(Ok(telegram.content), hear(ESPHOME).map(|heard| heard.content));
    let frame = one(CTWING, "payload=payload.APPdata").expect("sound");
    assert!(frame.source == Source::Paths && frame.content == hear(CTWING).expect("sound").content);
    assert_eq!(each(&format!("{CHIRPSTACK}{ESPHOME}"), OTHER_PATHS), [hear(CHIRPSTACK), hear(ESPHOME)]);
}

#[test]
fn what_does_not_stand_where_the_options_say_is_refused_by_name() {
    let paths: Paths = OTHER_PATHS.parse().expect("sound");
    let changes = [
        ("bytes", "raw", "nothing at data.bytes: correct the option payload="),
        ("\"ts\"", "\"at\"", "nothing at ts"),
        ("fport", "port", "nothing at data.fport"),
        ("\"85\"", "0", "no payload"),
        (PAYLOAD, "", "no payload"),
        (PAYLOAD, "0175", "add encoding=hex"),
        (PAYLOAD, "017", "hex digits or base64"),
    ];
    for (from, to, part) in changes {
        let message = OTHER.replace(from, to);
        let refusal = one(&message, OTHER_PATHS).expect_err(part);
        assert!(refusal.to_string().contains(part) && !refusal.is_unknown_form(), "{refusal}");
        assert_eq!(sender_of(&message, Some(&paths)), Some(Sender::Device(0x02AA_0000_0000_0103)));
    }
    let batch = one(r#"{"all":[{"t":"01"},{"t":"02"}]}"#, "payload=all.0.t").expect_err("two payloads");
    assert!(batch.to_string().contains("the only one"), "{batch}");
}

#[test]
fn options_are_printed_as_they_are_read_and_checked_together() {
    let paths: Paths = "time=ts&payload=a.0".parse().expect("sound");
    assert_eq!(paths.options().collect::<Vec<_>>(), [("payload", "a.0"), ("time", "ts")]);
    assert!(Paths::default().is_empty() && Paths::default().check().is_ok());
    let wrong = [
        ("time=ts", "time= needs payload="),
        ("payload=a&port=p", "port= needs sender="),
        ("payload=a&sender=s", "sender= needs port="),
        ("payload=a[0]", "a path such as"),
        ("payload=a&encoding=text", "hex or base64"),
        ("payload=a&payload=b", "twice"),
        ("data=a", "no option \"data\""),
    ];
    for (options, part) in wrong {
        let text = options.parse::<Paths>().expect_err(options).to_string();
        assert!(text.contains(part), "{text}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_payload_is_never_taken_for_other_bytes(sent in vec(prop_oneof![4 => Just(0), 2 => 0..4_u8, 1 => any::<u8>()], 1..25)) {
        let in_hex = sent.iter().map(|byte| format!("{byte:02X}")).collect::<String>();
        for (encoding, text) in [("hex", in_hex), ("base64", BASE64_STANDARD.encode(&sent))] {
            prop_assert!(payload(&text, OTHER_PATHS).ok().is_none_or(|read| read == sent), "{text}");
            prop_assert_eq!(&payload(&text, &format!("{OTHER_PATHS}&encoding={encoding}"))?, &sent);
        }
    }
}
