//! The dialects of optical heads, with invented meters.

mod conformance;
mod en61107;
mod kmp;

use meter_protocols::decoded::Decoded;
use meter_protocols::exchange::{Answer, Exchange, MeterDialogue, PortMode, Step};
use meter_protocols::optical::Speed;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Action, Address, CivilTime, Dialect, Quantity, Reading};

use crate::common::target;

/// What a meter sends: each part at its speed.
type Sent = Vec<(u32, Vec<u8>)>;

/// Reads a `meter`, which is given each request with the mode of the port. What it sends at another speed than the port's is
/// noise. Returns the requests too.
fn read(address: Address, speed: Speed, mut meter: impl FnMut(PortMode, &[u8]) -> Sent) -> (Answer, Vec<Vec<u8>>) {
    let mut exchange = Exchange::read(&target(address, 2));
    exchange.set_speed(speed);
    let mut requests = Vec::new();
    let mut pending = Vec::new().into_iter();
    loop {
        let step = exchange.poll();
        let mode = exchange.port_mode().expect("an optical dialect sets its port");
        match step {
            Step::Send(request) => {
                pending = meter(mode, &request).into_iter();
                requests.push(request);
            }
            Step::Await(_) => match pending.next() {
                Some((baud, bytes)) if baud == mode.baud => exchange.handle_bytes(&bytes),
                Some((_, bytes)) => exchange.handle_bytes(&vec![0xF8; bytes.len()]),
                None => exchange.handle_timeout(),
            },
            Step::Done(answer) => return (answer, requests),
        }
    }
}

#[track_caller]
fn reading(answer: Answer) -> Reading {
    match answer {
        Answer::Reading(reading) => reading,
        other => unreachable!("no reading: {other:?}"),
    }
}

#[track_caller]
fn decoded(dialect: Dialect, raw: &[u8]) -> Decoded {
    meter_protocols::stored::account(dialect, raw, None, &Catalogue::builtin()).expect("it is decoded")
}

fn values(reading: &Reading) -> Vec<(Quantity, i64)> {
    reading.measurements.iter().map(|one| (one.quantity, one.value)).collect()
}

/// The meaning of each part of `bytes`, which have all of them.
fn explained(bytes: &[u8]) -> Vec<String> {
    let parts = meter_protocols::telegram::broken::explained(bytes, None, Default::default()).parts;
    assert_eq!(parts.iter().flat_map(|part| part.bytes.clone()).collect::<Vec<_>>(), bytes);
    parts.into_iter().map(|part| part.what.text).collect()
}

#[test]
fn a_meter_behind_a_head_takes_no_command_but_a_read() {
    let time = CivilTime { year: 2026, month: 11, day: 1, hour: 0, minute: 0, second: 0 };
    for address in [Address::Kmp(0), Address::En61107(7)] {
        let target = target(address, 2);
        let actions = [Action::ValveClose, Action::ApplicationReset, Action::SetAddress(address), Action::Raw(vec![1])];
        let exchanges = actions.map(|action| Exchange::perform(&target, action));
        for exchange in exchanges.into_iter().chain([Exchange::set_clock(&target, time)]) {
            assert!(exchange.refusal().expect("it is refused").text.contains("only read"));
        }
    }
}

#[test]
fn the_dialects_are_known_by_their_other_names_and_any_is_their_address_by_default() {
    for name in ["en61107", "EN 61107", "iec62056-21", "IEC 1107"] {
        assert_eq!(name.parse(), Ok(Dialect::En61107));
    }
    assert_eq!("Kamstrup".parse(), Ok(Dialect::Kmp));
    for text in ["", "ANY", "0", "63"] {
        assert_eq!(Address::parse(Dialect::Kmp, text), Ok(Address::Kmp(0)));
    }
    assert!(Address::parse(Dialect::En61107, "99999999999").is_err_and(|fault| fault.contains("or any")));
}
