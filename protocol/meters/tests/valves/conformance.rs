//! The frames that one heating company logged, and dialogues that were constructed from them.

use meter_protocols::cjt188::frame::Frame;
use meter_protocols::detect;
use meter_protocols::exchange::{Answer, Exchange, Target};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, Address, Dialect, PointValue, Quantity, Reading, ValveState, sound_temperature};
use serde_json::Value;

use crate::common::source::corpus;
use crate::common::{bytes, converse, millionths, target, text};

fn list<'v>(value: &'v Value, key: &str) -> &'v [Value] {
    value.get(key).and_then(Value::as_array).expect("a list")
}

fn profile_of(model: &str) -> Option<&'static str> {
    [("DDF2", "cjt188-ddf2"), ("Haitong", "cjt188-haitong")]
        .into_iter()
        .find(|it| model.starts_with(it.0))
        .map(|it| it.1)
}

/// The answer of a device that gives `reply`; only to `request`, if there is one.
fn ask(profile: Option<&str>, action: Action, request: Option<&str>, reply: &str) -> Answer {
    let Ok((detect::Frame::Cjt188(Frame { address, .. }), _)) = detect::front(&bytes(reply), None) else {
        unreachable!("{reply} is a frame")
    };
    let target = Target { profile: profile.map(str::to_owned), ..target(Address::Cjt188(address), 0) };
    let device = |sent: &[u8]| {
        let is_known = request.is_none_or(|request| sent.strip_prefix(&[0xFE; 2]) == Some(&bytes(request)));
        if is_known { bytes(&format!("FEFEFE{reply}")) } else { Vec::new() }
    };
    converse(&mut Exchange::perform(&target, action), device).0
}

fn assert_values(answer: Answer, values: &Value) -> Reading {
    let Answer::Reading(reading) = answer else { unreachable!("{values}: {answer:?}") };
    for (key, quantity, per_unit) in [
        ("energy_kwh", Quantity::Energy, 3_600_000),
        ("volume_m3", Quantity::Volume, 1_000_000),
        ("supply_c", Quantity::SupplyTemp, 1_000),
        ("return_c", Quantity::ReturnTemp, 1_000),
        ("hours", Quantity::OperatingTime, 3_600),
    ] {
        let expected = values.get(key).map(|value| millionths(&value.to_string()) * per_unit / 1_000_000);
        assert_eq!(reading.value(quantity).map(i128::from), expected, "{key} of {values}");
    }
    assert_eq!(reading.points.first().map(PointValue::text), values.get("counter_inferred").map(Value::to_string));
    assert_eq!(reading.quality.words(), [""; 0]);
    assert!(!reading.lacks_main_register);
    reading
}

fn assert_position(reading: &Reading, values: &Value) {
    assert_eq!(reading.valve.map_or("", ValveState::name), text(values, "valve"));
}

#[test]
#[ignore = "needs the corpus: make conformance"]
fn the_logged_devices_are_asked_as_in_the_logs_and_their_replies_give_the_logged_values() {
    let logs = corpus("cjt188_field.json");
    let (mut readings, mut commands, mut broken) = (0, 0, 0);
    for device in list(&logs, "devices") {
        let profile = profile_of(text(device, "model"));
        let of_kind =
            |kind: &'static str| list(device, "frames").iter().filter(move |it| text(it, "is").starts_with(kind));
        let request = |kind| of_kind(kind).next().map(|frame| text(frame, "hex")).filter(|_| profile.is_some());
        for logged in of_kind("reading") {
            let (reply, values) = (text(logged, "hex"), logged.get("values").expect("values"));
            let reading = assert_values(ask(profile, Action::ReadNow, request("read request"), reply), values);
            assert_eq!(reading.identity, text(device, "address"));
            if profile.is_some() {
                assert_position(&reading, values);
            }
            if profile != Some("cjt188-ddf2") {
                assert_values(ask(Some("cjt188-generic"), Action::ReadNow, None, reply), values);
            }
            for sent in [Quantity::SupplyTemp, Quantity::ReturnTemp].map(|quantity| reading.value(quantity)) {
                // It was summer, and no water flowed.
                assert_eq!(sound_temperature(sent), sent.filter(|sent| (20_000..35_000).contains(sent)));
                broken += usize::from(sound_temperature(sent) != sent);
            }
            readings += 1;
        }
        for (action, kind) in [(Action::ValveOpen, "open request"), (Action::ValveClose, "close request")] {
            for reply in of_kind("acknowledgement").map(|frame| text(frame, "hex")) {
                assert_eq!(ask(profile, action.clone(), request(kind), reply), Answer::Accepted { valve: None });
                assert!(
                    meter_protocols::stored::decode(Dialect::Cjt188, &bytes(reply), profile, &Catalogue::builtin())
                        .is_err()
                );
                commands += 1;
            }
        }
    }
    println!("{readings} readings, {commands} commands, {broken} temperatures of broken sensors");
    assert!(readings >= 28 && commands >= 12 && broken >= 30);
}

#[test]
#[ignore = "needs the corpus: make conformance"]
fn the_constructed_dialogues_go_as_they_are_written() {
    let dialogues = corpus("../monitoring/valve-frames.json");
    for dialogue in list(&dialogues, "dialogues") {
        let action = Action::parse(Dialect::Cjt188, text(dialogue, "action")).expect("an action");
        let profile = profile_of(text(dialogue, "model"));
        let answer = ask(profile, action, Some(text(dialogue, "request")), text(dialogue, "reply"));
        match dialogue.get("values") {
            Some(values) => assert_position(&assert_values(answer, values), values),
            None => assert_eq!(answer, Answer::Accepted { valve: None }),
        }
    }
}
