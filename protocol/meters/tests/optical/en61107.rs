//! EN 61107: its three modes, its check character, and the registers of a heat meter.

use std::time::Duration;

use meter_protocols::en61107::message;
use meter_protocols::exchange::{Answer, Exchange, LineFault, MeterDialogue, PortMode, Step};
use meter_protocols::optical::Speed;
use meter_protocols::telnet::Parity;
use metering_model::meter::{Address, Dialect, Quality, Quantity, Reading};
use proptest::prelude::*;

use super::{Sent, decoded, read, reading, values};
use crate::common::target;

const DATA: &str = "6.8(0012.345*MWh)6.26(00471.10*m3)9.21(00000042)\r\n6.8*01(0010.000*MWh)F(0)9.20(65432109)\r\n\
                    6.6(0011.0*kW)9.4(090.1*C&070.2*C)6.31(0009000*h)6.8.1()8.26.1(00000000*m3)\r\n\
                    6.36.1(2026-01-05)9.36(2026-11-01&00:59:07)0.0(00000042)\r\n";
const REQUEST: &[u8] = b"/?!\r\n";

pub(super) fn block(data: &str) -> Vec<u8> {
    let checked = format!("{data}!\r\n\x03");
    [b"\x02", checked.as_bytes(), &[checked.bytes().fold(0, |check, byte| check ^ byte)]].concat()
}

/// It answers the request at 300 bit/s, and sends `data` at 2400.
pub(super) fn mode_b(data: Vec<u8>) -> impl FnMut(PortMode, &[u8]) -> Sent {
    move |mode, request| {
        let is_heard = mode == PortMode { baud: 300, data_bits: 7, parity: Parity::Even, stop_bits: 2 };
        let answer = vec![(300, b"/LUGCUH50\r\n".to_vec()), (2400, data.clone())];
        if is_heard && request == REQUEST { answer } else { Vec::new() }
    }
}

fn read_any(speed: Speed, meter: impl FnMut(PortMode, &[u8]) -> Sent) -> Answer {
    read(Address::En61107(0), speed, meter).0
}

fn of_data(data: &str) -> Reading {
    decoded(Dialect::En61107, &block(data)).reading
}

#[test]
fn a_meter_of_mode_b_is_woken_by_forty_zeros_and_followed_to_its_speed() {
    let (answer, requests) = read(Address::En61107(0), Speed::OfDialect, mode_b(block(DATA)));
    assert_eq!(requests.concat(), [&[0; 40], REQUEST].concat());
    let reading = reading(answer);
    let expected = [
        (Quantity::Energy, 44_442_000_000),
        (Quantity::Volume, 471_100_000),
        (Quantity::OnTime, 32_400_000),
        (Quantity::ErrorFlags, 0),
    ];
    assert_eq!(values(&reading), expected);
    assert_eq!(reading.identity, "65432109");
    assert_eq!(reading.meter_time.expect("a clock").to_string(), "2026-11-01T00:59:07");
    assert_eq!(reading.quality, Quality::default());
    assert_eq!(decoded(Dialect::En61107, &reading.raw).reading, reading);
    let behind_noise = [b"\x00\x82\x7F".as_slice(), &block(DATA)].concat();
    assert_eq!(read_any(Speed::OfDialect, mode_b(behind_noise)), Answer::Reading(reading));
    assert_eq!(read_any(Speed::Fixed, mode_b(block(DATA))), Answer::Lost(LineFault::Garbled));
}

#[test]
fn a_meter_of_mode_c_is_told_its_own_speed_or_behind_a_gateway_to_keep_300() {
    for (speed, select, baud) in [(Speed::OfDialect, b"\x06050\r\n", 9600), (Speed::Fixed, b"\x06000\r\n", 300)] {
        let meter = |mode: PortMode, request: &[u8]| match request {
            REQUEST => vec![(300, b"/ABC5HEAT\r\n".to_vec())],
            _ if request == select && mode.baud == 300 => vec![(baud, [request, &block(DATA)].concat())],
            _ => Vec::new(),
        };
        assert_eq!(reading(read_any(speed, meter)).identity, "65432109");
    }
}

#[test]
fn the_option_select_waits_until_the_meter_listens_and_is_left_out_if_data_come_first() {
    let identified = || {
        let mut exchange = Exchange::read(&target(Address::En61107(0), 2));
        while matches!(exchange.poll(), Step::Send(_)) {}
        exchange.handle_bytes(b"/ABC5HEAT\r\n");
        assert_eq!(exchange.poll(), Step::Await(Duration::from_millis(250)));
        exchange
    };
    let mut waiting = identified();
    waiting.handle_timeout();
    assert_eq!(waiting.poll(), Step::Send(b"\x06050\r\n".to_vec()));
    let mut sending = identified();
    sending.handle_bytes(&block(DATA));
    assert!(matches!(sending.poll(), Step::Done(Answer::Reading(_))));
}

#[test]
fn a_meter_of_mode_a_is_read_through_an_echo_and_with_parity_in_the_eighth_bit() {
    let with_parity = |byte: &u8| byte | u8::from(byte.count_ones() % 2 == 1) << 7;
    let answer: Vec<u8> = [REQUEST, b"/ABC HEAT\r\n", &block(DATA)].concat().iter().map(with_parity).collect();
    let reading = reading(read_any(Speed::Fixed, |_, _| vec![(300, answer.clone())]));
    assert_eq!(values(&reading), values(&of_data(DATA)));
}

#[test]
fn an_older_multical_is_checked_by_its_sum_and_no_other_meter_is() {
    let data = b"\x020.0(00090000014)6.8(0123.456*GJ)6.26(0987.654*m3)6.31(0012345*h)!\r\n\x03\x09";
    let read_behind = |identification: &[u8], data: &[u8]| {
        read_any(Speed::OfDialect, |_, request| match request {
            REQUEST => vec![(300, [identification, data].concat())],
            _ => Vec::new(),
        })
    };
    for identification in [b"/KAM0MCC\r\n".as_slice(), b"/KAM MC\r\n"] {
        let reading = reading(read_behind(identification, data));
        assert_eq!(reading.value(Quantity::Energy), Some(123_456_000_000));
        assert_eq!(decoded(Dialect::En61107, &reading.raw).reading, reading);
    }
    assert_eq!(read_behind(b"/ABC MC\r\n", data), Answer::Lost(LineFault::BadChecksum));
    for (place, bit) in (0..data.len()).flat_map(|place| (0..7).map(move |bit| (place, bit))) {
        let damaged = Vec::from_iter((0..).zip(data).map(|(at, byte)| byte ^ u8::from(at == place) << bit));
        assert!(matches!(read_behind(b"/KAM MC\r\n", &damaged), Answer::Lost(_)), "byte {place}, bit {bit}");
    }
}

#[test]
fn what_goes_wrong_has_its_reason_and_costs_two_readouts_at_most() {
    let (answer, requests) =
        read(Address::En61107(0), Speed::OfDialect, |_, _| vec![(300, [&[0; 9], REQUEST].concat())]);
    assert_eq!(answer, Answer::Lost(LineFault::Silent));
    assert_eq!(requests.iter().filter(|request| *request == REQUEST).count(), 2);
    let whole = block(DATA);
    let one_wrong = [whole.get(..6).expect("bytes"), b"9", whole.get(7..).expect("bytes")].concat();
    for (data, fault) in [
        (one_wrong, LineFault::BadChecksum),
        (whole.get(..whole.len() - 2).expect("bytes").to_vec(), LineFault::Garbled),
        (whole.get(1..).expect("bytes").to_vec(), LineFault::Garbled),
        (vec![0], LineFault::NoData),
    ] {
        assert_eq!(read_any(Speed::OfDialect, mode_b(data)), Answer::Lost(fault));
    }
}

#[test]
fn data_without_a_check_character_are_read_from_the_line_and_from_a_log() {
    let unchecked = format!("{DATA}!\r\n").into_bytes();
    assert_eq!(values(&reading(read_any(Speed::OfDialect, mode_b(unchecked)))), values(&of_data(DATA)));
    let log = format!("/LUGCUH50\n\n{}!\n", DATA.replace('\r', ""));
    let bytes = message::of_text(&log).expect("a readout");
    assert_eq!(values(&decoded(Dialect::En61107, &bytes).reading), values(&of_data(DATA)));
    assert_eq!(message::of_text("10 5B 05 60 16 (request)"), None);
}

#[test]
fn energy_is_read_in_the_unit_that_it_names_and_never_guessed() {
    for (content, joules) in [("0012.345*GJ", 12_345_000_000), ("0012345*kWh", 44_442_000_000), ("12,5*MJ", 12_500_000)]
    {
        assert_eq!(of_data(&format!("6.8({content})")).value(Quantity::Energy), Some(joules));
    }
    for content in ["001A.345*MWh", "0012.345", "0012.345*m3", "12.-5*GJ", ""] {
        let reading = of_data(&format!("6.8({content})6.26(1*m3)6.8*01(5*GJ)"));
        assert!(reading.lacks_main_register && reading.quality == Quality::INVALID_VALUE, "{content}");
    }
}

#[test]
fn an_error_an_impossible_clock_and_an_unknown_register_are_flagged() {
    for (data_set, flag) in [
        ("F(4)", Quality::METER_ERROR),
        ("F(1&2)", Quality::METER_ERROR),
        ("9.36(2000-00-00&00:00:00)", Quality::CLOCK_OFF),
        ("6.8.1(0001.000*MWh)", Quality::UNREAD_REGISTER),
        ("8.26.1(00000017*m3)", Quality::UNREAD_REGISTER),
        ("9.10(7)", Quality::UNREAD_REGISTER),
        ("6.8(2*GJ)", Quality::AMBIGUOUS_ENERGY),
        ("6.8(1000*MJ)", Quality(0)),
    ] {
        assert_eq!(of_data(&format!("6.8(1*GJ){data_set}")).quality, flag, "{data_set}");
    }
}

#[test]
fn a_readout_is_explained_register_by_register() {
    let bytes = [b"/LUGCUH50\r\n".as_slice(), &block("6.8(1*GJ)\r\nF(0)\r\n")].concat();
    let expected = [
        "identification LUGCUH50",
        "start",
        "register 6.8(1*GJ)",
        "register F(0)",
        "end of the data, and block check character",
    ];
    assert_eq!(super::explained(&bytes), expected);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(76), ..ProptestConfig::default() })]

    #[test]
    fn any_energy_comes_through_however_the_data_are_cut(megajoules in 0_i64..10_000_000, cut in 1_usize..40) {
        let data = block(&format!("6.8({:04}.{:03}*GJ)\r\n", megajoules / 1000, megajoules % 1000));
        let pieces = |_, _: &[u8]| {
            let identification = b"/LUGCUH50\r\n".chunks(cut).map(|piece| (300, piece.to_vec()));
            identification.chain(data.chunks(cut).map(|piece| (2400, piece.to_vec()))).collect()
        };
        prop_assert_eq!(values(&reading(read_any(Speed::OfDialect, pieces))), [(Quantity::Energy, megajoules * 1_000_000)]);
    }

    #[test]
    fn data_with_a_wrong_bit_are_never_a_reading(place: prop::sample::Index, bit in 0..7) {
        let mut damaged = block(DATA);
        *place.get_mut(&mut damaged) ^= 1_u8 << bit;
        super::explained(&damaged);
        let answer = read_any(Speed::OfDialect, mode_b(damaged));
        prop_assert!(matches!(answer, Answer::Lost(LineFault::BadChecksum | LineFault::Garbled)), "{answer:?}");
    }
}
