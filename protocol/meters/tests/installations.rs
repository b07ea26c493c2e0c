//! M-Bus meters as they are found: at factory addresses, deaf to the link reset, out of read credit, or failing later.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails by panicking")]

use meter_protocols::exchange::{Answer, Exchange, LineFault};
use metering_model::meter::{Address, Dialect, Quality, Quantity};

use crate::common::{bytes, converse, target};
use crate::registers::telegram;

const ACK: u8 = 0xE5;

fn is_data_request(request: &[u8]) -> bool {
    matches!(request, [0x10, 0x5B | 0x7B, ..])
}

fn kwh(number: u8, tail: &str) -> Vec<u8> {
    telegram("ZZZ", 1, 4, &format!("0106{number:02X}{tail}"))
}

fn energy(answer: &Answer) -> Option<(i64, Quality)> {
    let Answer::Reading(reading) = answer else { return None };
    Some((reading.value(Quantity::Energy)? / 3_600_000, reading.quality))
}

fn read(address: &str, slave: impl FnMut(&[u8]) -> Vec<u8>) -> (Answer, usize) {
    converse(&mut Exchange::read(&target(Address::parse(Dialect::Mbus, address).unwrap(), 2)), slave)
}

#[test]
fn the_only_meter_answers_at_254_with_its_own_address() {
    let slave = |request: &[u8]| match request {
        [0x10, 0x40, 0xFE, ..] => vec![ACK],
        [0x10, _, 0xFE, ..] => kwh(42, ""),
        _ => Vec::new(),
    };
    assert_eq!(energy(&read("254", slave).0), Some((42, Quality::default())));
}

#[test]
fn the_printed_number_is_selected_with_wildcards_and_no_other_meter_is_taken_for_it() {
    let slave = |request: &[u8]| {
        assert!(is_data_request(request) || request[0] == 0x10 || request[11..15] == [0xFF; 4], "{request:02X?}");
        if is_data_request(request) { kwh(42, "") } else { vec![ACK] }
    };
    assert_eq!(energy(&read("26420001", slave).0), Some((42, Quality::default())));
    assert_eq!(read("26420002", slave).0, Answer::Lost(LineFault::WrongMeter));
}

#[test]
fn a_meter_that_ignores_the_link_reset_is_read_and_its_old_answer_is_not_taken() {
    for first_bit in [0x5B, 0x7B] {
        let (mut last_bit, mut shown) = (first_bit, 7);
        let slave = |request: &[u8]| {
            if !is_data_request(request) {
                return Vec::new();
            }
            if std::mem::replace(&mut last_bit, request[1]) != request[1] {
                shown = 42;
            }
            kwh(shown, "")
        };
        assert_eq!(energy(&read("1", slave).0), Some((42, Quality::default())));
    }
}

#[test]
fn a_silent_meter_costs_no_more_requests_than_its_retries() {
    assert_eq!(read("1", |_| Vec::new()), (Answer::Lost(LineFault::Silent), 3));
}

#[test]
fn a_meter_that_acknowledges_the_reset_and_sends_no_data_has_its_own_reason() {
    let silent = |request: &[u8]| if is_data_request(request) { Vec::new() } else { vec![ACK] };
    assert_eq!(read("1", silent).0, Answer::Lost(LineFault::NoData));
    assert_eq!(read("1", |_| vec![ACK]).0, Answer::Lost(LineFault::NoData));
}

#[test]
fn whatever_happens_to_a_later_telegram_the_first_is_kept_as_incomplete() {
    let mut damaged = kwh(1, "");
    damaged[20] ^= 1;
    for second in [Vec::new(), vec![ACK], damaged, bytes("680505680801B70102C316"), bytes("680404680801700881 16")] {
        let slave = |request: &[u8]| match request[1] {
            0x7B => kwh(42, "1F"),
            0x5B => second.clone(),
            _ => vec![ACK],
        };
        assert_eq!(energy(&read("1", slave).0), Some((42, Quality::INCOMPLETE)), "{second:02X?}");
    }
}

#[test]
fn a_read_after_an_application_reset_sends_it_before_the_request_for_data() {
    let mut is_rewound = false;
    let slave = |request: &[u8]| {
        is_rewound |= request.get(6) == Some(&0x50);
        match (is_data_request(request), is_rewound) {
            (true, true) => kwh(42, ""),
            (true, false) => telegram("ZZZ", 1, 4, "410607"),
            (false, _) => vec![ACK],
        }
    };
    let mut exchange = Exchange::read_after_reset(&target(Address::MbusPrimary(1), 2)).unwrap();
    assert_eq!(energy(&converse(&mut exchange, slave).0), Some((42, Quality::default())));
}
