//! What the tests share: telegrams, and a line in memory.
#![allow(clippy::disallowed_methods, clippy::disallowed_types, clippy::panic, reason = "tests read files")]

pub(crate) mod heat;
pub(crate) mod inject;
pub(crate) mod source;

use std::time::Duration;

use meter_protocols::exchange::{Answer, Exchange, MeterDialogue, Step, Target, Timing};
use meter_protocols::profile::Catalogue;
use metering_model::meter::Address;
use serde_json::Value;

pub(crate) use source::telegrams;

/// The text under `key`, or nothing.
pub(crate) fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value.get(key).and_then(Value::as_str).unwrap_or_default()
}

/// Bytes written as hex.
pub(crate) fn bytes(hex: &str) -> Vec<u8> {
    let digits: Vec<u8> = hex.chars().filter_map(|c| c.to_digit(16)).map(|digit| digit as u8).collect();
    digits.as_chunks().0.iter().map(|[high, low]| high << 4 | low).collect()
}

/// A decimal fraction as an integer of millionths.
pub(crate) fn millionths(decimal: &str) -> i128 {
    let (sign, digits) = decimal.strip_prefix('-').map_or((1, decimal), |rest| (-1, rest));
    let (whole, fraction) = digits.split_once('.').unwrap_or((digits, ""));
    let fraction = format!("{fraction:0<6}");
    let whole: i128 = whole.parse().expect("digits");
    let fraction: i128 = fraction.get(..6).expect("padded").parse().expect("digits");
    sign * (whole * 1_000_000 + fraction)
}

/// A meter on a quick line.
pub(crate) fn target(address: Address, repeats: u8) -> Target {
    let timing = Timing { baud: 2400, extra: Duration::ZERO, repeats };
    Target { address, timing, profile: None, catalogue: Catalogue::builtin() }
}

/// A line in memory: what the slave returns to each request comes back; nothing is silence. The last number is how
/// often the master spoke.
pub(crate) fn converse(exchange: &mut Exchange, mut slave: impl FnMut(&[u8]) -> Vec<u8>) -> (Answer, usize) {
    let (mut spoken, mut pending) = (0, Vec::new());
    for _ in 0..10_000 {
        match exchange.poll() {
            Step::Send(request) => {
                spoken += 1;
                pending = slave(&request);
            }
            Step::Await(time) => {
                assert!(time > Duration::ZERO);
                if pending.is_empty() {
                    exchange.handle_timeout();
                } else {
                    exchange.handle_bytes(&std::mem::take(&mut pending));
                }
            }
            Step::Done(answer) => return (answer, spoken),
        }
    }
    panic!("the dialogue does not end");
}
