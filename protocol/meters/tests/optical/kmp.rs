//! KMP: its frames, its numbers, and the read of a meter.

use meter_protocols::exchange::{Answer, LineFault, PortMode};
use meter_protocols::kmp::frame::{self, Frame, GET_REGISTER, GET_SERIAL_NUMBER};
use meter_protocols::kmp::register;
use meter_protocols::optical::Speed;
use meter_protocols::telnet::Parity;
use metering_model::meter::{Address, Dialect, Quality, Quantity};
use proptest::prelude::*;

use super::{Sent, decoded, read, reading, values};
use crate::common::bytes;

/// Id, unit, signs and exponent, value.
type Register = (u16, u8, u8, u32);

const MULTICAL: [Register; 13] = [
    (60, 8, 0x43, 123_456),
    (63, 2, 0x00, 78),
    (68, 40, 0x42, 471_108),
    (74, 41, 0x00, 312),
    (80, 22, 0x41, 94),
    (86, 37, 0x42, 7_015),
    (87, 37, 0x42, 7_140),
    (89, 38, 0xC2, 125),
    (369, 59, 0x00, 0),
    (1001, 51, 0x00, 7_123_456),
    (1002, 47, 0x00, 5_907),
    (1003, 48, 0x00, 261_101),
    (1004, 46, 0x00, 9_000),
];

fn reply(registers: &[Register]) -> Vec<u8> {
    let encode = |(id, unit, exponent, value): &Register| {
        [&id.to_be_bytes()[..], &[*unit, 4, *exponent], &value.to_be_bytes()].concat()
    };
    Frame { is_from_meter: true, ..Frame::request(GET_REGISTER, registers.iter().flat_map(encode).collect()) }.encode()
}

fn answer(registers: &[Register], request: &[u8]) -> Vec<u8> {
    let (request, _) = frame::parse(request).expect("a sound request");
    if request.command == GET_SERIAL_NUMBER {
        return Frame { is_from_meter: true, data: 6_000_001_u32.to_be_bytes().into(), ..request }.encode();
    }
    let ids = register::requested(&request.data).filter(|ids| ids.len() <= 8).expect("at most eight registers");
    reply(&registers.iter().copied().filter(|(id, ..)| ids.contains(id)).collect::<Vec<_>>())
}

fn meter(baud: u32, registers: &[Register]) -> impl FnMut(PortMode, &[u8]) -> Sent {
    move |mode, request| {
        let is_heard = mode == PortMode { baud, data_bits: 8, parity: Parity::None, stop_bits: 2 };
        is_heard.then(|| (baud, answer(registers, request))).into_iter().collect()
    }
}

#[test]
fn a_frame_is_stuffed_after_its_crc_is_computed() {
    assert_eq!(reply(&[(60, 8, 0x43, 0x000D_401B)]), bytes("403F10003C080443001BF21BBF1BE431F80D"));
}

#[test]
fn a_meter_is_read_in_two_requests_with_its_serial_number_and_its_clock() {
    let (answer, requests) = read(Address::Kmp(0), Speed::OfDialect, meter(1200, &MULTICAL));
    let reading = reading(answer);
    let expected = [
        (Quantity::Energy, 123_456_000_000),
        (Quantity::CoolingEnergy, 280_800_000),
        (Quantity::Volume, 4_711_080_000),
        (Quantity::Power, 9_400_000),
        (Quantity::Flow, 312_000),
        (Quantity::SupplyTemp, 70_150),
        (Quantity::ReturnTemp, 71_400),
        (Quantity::TempDifference, -1_250),
        (Quantity::OnTime, 32_400_000),
        (Quantity::ErrorFlags, 0),
    ];
    assert_eq!(values(&reading), expected);
    assert_eq!(reading.identity, "07123456");
    assert_eq!(reading.meter_time.expect("a clock").to_string(), "2026-11-01T00:59:07");
    assert_eq!(reading.quality, Quality::default());
    assert_eq!(requests.len(), 2);
    assert_eq!(decoded(Dialect::Kmp, &reading.raw).reading, reading);
}

#[test]
fn the_other_speed_is_tried_unless_the_line_names_one() {
    let requests = |speed, baud| {
        let (answer, requests) = read(Address::Kmp(0), speed, meter(baud, &MULTICAL));
        matches!(answer, Answer::Reading(_)).then_some(requests.len())
    };
    assert_eq!(requests(Speed::OfDialect, 2400), Some(3));
    assert_eq!(requests(Speed::of_line(9600), 9600), Some(2));
    assert_eq!(requests(Speed::of_line(1200), 2400), None);
}

#[test]
fn an_echo_is_no_answer_and_does_not_hide_one() {
    let (answer, requests) =
        read(Address::Kmp(0), Speed::OfDialect, |mode, request| vec![(mode.baud, [request, &[0]].concat())]);
    assert_eq!(answer, Answer::Lost(LineFault::Silent));
    assert_eq!(requests.len(), 3);
    let echoing = |_, request: &[u8]| vec![(1200, [request, &[0], &self::answer(&MULTICAL, request)].concat())];
    let plain = read(Address::Kmp(0), Speed::OfDialect, meter(1200, &MULTICAL));
    assert_eq!(read(Address::Kmp(0), Speed::OfDialect, echoing), plain);
}

#[test]
fn a_register_that_the_model_lacks_is_absent_and_the_serial_number_is_then_asked_by_its_command() {
    let (answer, requests) = read(Address::Kmp(0), Speed::OfDialect, meter(1200, &[(68, 40, 0x43, 1_500)]));
    let water = reading(answer);
    assert_eq!(values(&water), [(Quantity::Volume, 1_500_000)]);
    assert_eq!(water.identity, "06000001");
    assert!(!water.lacks_main_register && water.quality == Quality::default());
    assert_eq!(requests.len(), 3);
}

#[test]
fn a_second_copy_of_the_first_reply_leaves_the_reading_incomplete_also_when_it_is_decoded_again() {
    let (answer, _) = read(Address::Kmp(0), Speed::OfDialect, |_, _| vec![(1200, reply(&[(60, 2, 0, 5)]))]);
    let reading = reading(answer);
    assert_eq!(reading.quality, Quality::INCOMPLETE);
    assert_eq!(decoded(Dialect::Kmp, &reading.raw).reading, reading);
}

#[test]
fn every_unit_of_energy_gives_joules_and_another_unit_gives_none() {
    let energy = |unit, exponent| decoded(Dialect::Kmp, &reply(&[(60, unit, exponent, 25), (68, 40, 0, 1)])).reading;
    for (unit, exponent, joules) in
        [(3, 0x43, 90_000_000), (8, 0x42, 250_000_000), (2, 0x01, 900_000_000), (12, 0x43, 104_670_000)]
    {
        assert_eq!(energy(unit, exponent).value(Quantity::Energy), Some(joules));
    }
    assert!(energy(3, 0x43).shape.differs_from(energy(8, 0x43).shape));
    for unit in [40, 14, 200] {
        let reading = energy(unit, 0);
        assert!(reading.lacks_main_register && reading.quality == Quality::INVALID_VALUE, "{reading:?}");
    }
}

#[test]
fn an_info_code_is_an_error_and_one_of_the_info_bits_a_low_battery() {
    let told = |registers: &[Register]| {
        let reading = decoded(Dialect::Kmp, &reply(registers)).reading;
        (reading.value(Quantity::ErrorFlags), reading.quality)
    };
    assert_eq!(told(&[(99, 51, 0, 2)]), (Some(2), Quality::METER_ERROR));
    assert_eq!(told(&[(99, 51, 0, 0), (369, 59, 0, 2)]), (Some(2), Quality::LOW_BATTERY));
    assert_eq!(told(&[(369, 59, 0, 10)]), (Some(10), Quality::LOW_BATTERY.with(Quality::METER_ERROR)));
    assert_eq!(told(&[(99, 51, 0, 8), (369, 59, 0, 0)]), (Some(8), Quality::METER_ERROR));
    assert_eq!(told(&[(1003, 48, 0, 261_301), (1002, 47, 0, 0)]), (None, Quality::CLOCK_OFF));
}

#[test]
fn a_register_that_is_neither_stored_nor_a_maximum_is_flagged() {
    let decoded = decoded(Dialect::Kmp, &reply(&[(60, 2, 0, 5), (124, 41, 0, 9), (64, 2, 0, 3)]));
    assert_eq!(decoded.unread, ["register 64: 3 kWh"]);
    assert_eq!(decoded.reading.quality, Quality::UNREAD_REGISTER);
}

#[test]
fn a_register_that_comes_twice_with_two_values_is_ambiguous_unless_it_has_counted_on_between_two_replies() {
    let quality = |raw: &[u8]| decoded(Dialect::Kmp, raw).reading.quality;
    assert_eq!(quality(&reply(&[(60, 2, 0, 5), (60, 2, 0, 6)])), Quality::AMBIGUOUS_ENERGY);
    let after_five = |kwh| quality(&[reply(&[(60, 2, 0, 5)]), reply(&[(60, 2, 0, kwh)])].concat());
    assert_eq!([after_five(6), after_five(900)], [Quality(0), Quality::AMBIGUOUS_ENERGY]);
}

#[test]
fn a_stuffed_value_is_explained_with_all_its_bytes() {
    let parts = super::explained(&reply(&[(60, 8, 0x43, 0x000D_401B)]));
    let expected = [
        "register 60, heat energy E1",
        "unit, length, signs and power of ten",
        "value: 868.379 GJ",
        "checksum",
        "stop",
    ];
    assert_eq!(parts.get(3..).expect("parts"), expected);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(76), ..ProptestConfig::default() })]

    #[test]
    fn any_counter_comes_through_however_its_reply_is_cut(litres: u32, cut in 1_usize..20) {
        let registers = [(68, 39, 0, litres)];
        let pieces = |_, request: &[u8]| answer(&registers, request).chunks(cut).map(|piece| (1200, piece.to_vec())).collect();
        let reading = reading(read(Address::Kmp(0), Speed::OfDialect, pieces).0);
        prop_assert_eq!(values(&reading), [(Quantity::Volume, i64::from(litres) * 1000)]);
    }

    #[test]
    fn a_reply_with_a_wrong_bit_is_never_a_reading(place: prop::sample::Index, bit in 0..8) {
        let mut damaged = reply(&MULTICAL);
        *place.get_mut(&mut damaged) ^= 1_u8 << bit;
        let (answer, _) = read(Address::Kmp(0), Speed::OfDialect, |_, _| vec![(1200, damaged.clone())]);
        prop_assert!(matches!(answer, Answer::Lost(LineFault::BadChecksum | LineFault::Garbled)), "{answer:?}");
        super::explained(&damaged);
    }
}
