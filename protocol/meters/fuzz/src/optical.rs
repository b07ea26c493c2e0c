//! Any bytes as what comes through an optical head.

use std::time::Duration;

use meter_protocols::en61107::message::{self, Message};
use meter_protocols::exchange::{Answer, Exchange, MeterDialogue, Step, Target, Timing};
use meter_protocols::kmp::frame::{self, Frame};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Address, Dialect};

/// Two readouts, each with its wake-up sequence and its option select.
const REQUESTS_MAX: usize = 20;

/// The bytes as a stream of either dialect, and as the data of a sound KMP frame.
pub fn optical(bytes: &[u8]) {
    for (_, frame) in frame::all(bytes) {
        let wire = frame.encode();
        assert!(wire.len() > 512 || frame::parse(&wire) == Ok((frame, wire.len())));
    }
    if let Ok((Message::Readout(readout), length)) = message::parse(bytes) {
        assert_eq!(bytes.get(..length), Some(readout.bytes.as_slice()));
        assert!(readout.data_sets.iter().all(|data_set| data_set.offset + data_set.length() < length));
    }
    let reply = Frame { is_from_meter: true, ..Frame::request(frame::GET_REGISTER, bytes.to_vec()) };
    super::readings::stored(Dialect::Kmp, None, &reply.encode());
    read(Address::Kmp(0), bytes);
    read(Address::En61107(0), bytes);
}

/// A read ends after a few requests, and its stored bytes give the same reading.
fn read(address: Address, bytes: &[u8]) {
    let timing = Timing { baud: 2400, extra: Duration::ZERO, repeats: 5 };
    let target = Target { address, timing, profile: None, catalogue: Catalogue::builtin() };
    let mut exchange = Exchange::read(&target);
    let mut pieces = bytes.chunks(61);
    let mut requests = 0;
    let answer = loop {
        match exchange.poll() {
            Step::Send(_) => requests += 1,
            Step::Await(_) => match pieces.next() {
                Some(piece) => exchange.handle_bytes(piece),
                None => exchange.handle_timeout(),
            },
            Step::Done(answer) => break answer,
        }
        assert!(requests <= REQUESTS_MAX);
    };
    if let Answer::Reading(reading) = answer {
        assert_eq!(
            meter_protocols::stored::decode(address.dialect(), &reading.raw, None, &target.catalogue),
            Ok(reading)
        );
    }
}
