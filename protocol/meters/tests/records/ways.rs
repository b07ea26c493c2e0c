//! By wire, by radio, in a gateway's report and over LoRaWAN.

use meter_protocols::decoded::Values;
use meter_protocols::exchange::{Answer, Exchange};
use meter_protocols::heard::{Content, Source};
use meter_protocols::mbus::compact::Formats;
use meter_protocols::mbus::header::Header;
use meter_protocols::profile::Catalogue;
use meter_protocols::pushed;
use meter_protocols::telegram::hex;
use meter_protocols::wmbus::{Access, Framing};
use metering_model::meter::{Address, Dialect, Quality, Reading, Shape};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};
use proptest::test_runner::RngSeed;

use super::{ALLOCATOR, HEAT, KWH, WATER, header, reply, values, values_by};
use crate::common::{bytes, converse, target};

/// DIFs and VIFs of four bytes of value: current, stored, of a tariff or subunit, and during an error.
const NUMBERS: [&str; 22] = [
    "0406", "0406", "0413", "046E", "0459", "0465", "04FB1A", "04FD17", "042B", "04FF22", "04863C", "4406", "4413",
    "446E", "840106", "84016E", "841006", "84406E", "3406", "3459", "34FD17", "8C0113",
];
const DATES: [&str; 4] = ["426C 3F3C", "82016C 423B", "046D 0006433B", "326C 413B"];

fn lorawan_catalogue() -> Catalogue {
    let text = "name = 'p'\ndialect = 'lorawan'\nsource = 's'\n[[layout]]\nbody = 'records'";
    Catalogue::with([("p", text)]).unwrap()
}

/// The values of a pushed message, which must be the same when they are decoded again from what is stored of it.
fn of_pushed(content: &Content, dialect: Dialect, profile: Option<&str>, catalogue: &Catalogue) -> Values {
    let access = Access { keys: &[], formats: &Formats::new(), trusts_receiver: false };
    let values = pushed::open(content, &access).unwrap().values(profile, catalogue).unwrap().unwrap();
    let again = pushed::of_stored(dialect, &pushed::raw(content, false), profile, catalogue, &access).unwrap();
    assert_eq!(meaning(&again.decoded.reading), meaning(&values.decoded.reading));
    assert_eq!(again.measured_at, values.measured_at);
    values
}

/// A reading without what tells how it came.
fn meaning(reading: &Reading) -> Reading {
    Reading { identity: String::new(), profile: String::new(), shape: Shape(0), raw: Vec::new(), ..reading.clone() }
}

fn telegram(header: Header, records: &[u8]) -> Vec<u8> {
    let [i0, i1, i2, i3, m0, m1, version, medium, ..] = header.encode();
    let length = u8::try_from(14 + records.len()).unwrap();
    [&[length, 0x44, m0, m1, i0, i1, i2, i3, version, medium, 0x7A, 1, 0, 0, 0], records].concat()
}

fn by_radio(header: Header, records: &[u8]) -> Values {
    let content = Content::Wmbus { bytes: telegram(header, records), framing: Framing::Stripped };
    of_pushed(&content, Dialect::Mbus, None, &Catalogue::builtin())
}

fn in_report(header: Header, records: &[u8]) -> Values {
    let row = format!("0016900001;90000001;2026-11-03 06:00:00;00;080072{}{}", hex(&header.encode()), hex(records));
    of_pushed(&Source::Elvaco.parse(&row).unwrap().content, Dialect::Mbus, None, &Catalogue::builtin())
}

fn over_lorawan(header: Header, records: &[u8], catalogue: &Catalogue) -> Values {
    let payload = [&[0x07, 0x79], &header.encode()[..8], records].concat();
    let content = Content::Lorawan { port: 2, counter: 1, payload, fields: None };
    of_pushed(&content, Dialect::Lorawan, Some("p"), catalogue)
}

fn polled(header: Header, records: &[u8]) -> Reading {
    let slave = |request: &[u8]| if request[1] == 0x40 { vec![0xE5] } else { reply(header, records).encode() };
    match converse(&mut Exchange::read(&target(Address::MbusPrimary(1), 0)), slave).0 {
        Answer::Reading(reading) => reading,
        other => unreachable!("{other:?}"),
    }
}

fn records() -> impl Strategy<Value = Vec<u8>> {
    let number = prop_oneof![4 => 0..100_000_u32, 1 => select(&[0, 0x8000_0000, u32::MAX][..])];
    let parts = (subsequence(&NUMBERS[..], 1..7), [(); 6].map(|()| number.clone()), subsequence(&DATES[..], 0..=4));
    parts.prop_map(|(heads, numbers, dates)| {
        let values =
            heads.into_iter().zip(numbers).map(|(head, number)| [bytes(head), number.to_le_bytes().into()].concat());
        values.chain(dates.into_iter().map(bytes)).flatten().collect()
    })
}

#[test]
fn the_same_records_mean_the_same_on_every_way() {
    let catalogue = lorawan_catalogue();
    let config = ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() };
    let makers = select(vec![*b"XYZ", *b"KAM", *b"TCH", *b"QDS"]);
    let media = select(&[0x00, HEAT, WATER, ALLOCATOR, 0x0A, 0x1B][..]);
    proptest!(config, |(records in records(), maker in makers, medium in media)| {
        let header = header(maker, 0xF0, medium);
        let radio = by_radio(header, &records);
        for other in [in_report(header, &records), over_lorawan(header, &records, &catalogue)] {
            prop_assert_eq!(meaning(&other.decoded.reading), meaning(&radio.decoded.reading));
            prop_assert_eq!((&other.decoded.unread, other.measured_at), (&radio.decoded.unread, radio.measured_at));
        }
        // A poll asks for the present, and takes no earlier moment for it.
        let polled = polled(header, &records);
        if radio.measured_at.is_some() {
            prop_assert!(polled.lacks_main_register);
        } else {
            prop_assert_eq!(meaning(&polled), meaning(&radio.decoded.reading));
        }
    });
}

#[test]
fn an_allocator_behind_a_wired_receiver_has_its_units_temperatures_and_due_value() {
    let allocator = header(*b"SON", 0x10, ALLOCATOR);
    let cases = [
        (
            "036E 0E0100 0259 4E0C 0265 3E08",
            &[("allocator_units", 270_000), ("room_temp", 21_100), ("radiator_temp", 31_500)][..],
        ),
        ("036E 0E0100 426C 3F3C 436E B00400", &[("allocator_units", 270_000), ("due_allocator_units", 1_200_000)]),
    ];
    for (records, expected) in cases {
        for reading in [in_report(allocator, &bytes(records)).decoded.reading, polled(allocator, &bytes(records))] {
            assert_eq!(reading.values().map(|(name, value, _)| (name, value)).collect::<Vec<_>>(), expected);
            assert_eq!((reading.quality, reading.lacks_main_register), (Quality(0), false));
        }
    }
}

#[test]
fn a_room_sensor_may_name_its_humidity_in_plain_text() {
    let sensor = values(header(*b"ELV", 1, 0x00), "02FC03485225 74 2215 0265 3708");
    assert_eq!(sensor.named().collect::<Vec<_>>(), [("room_temp", 21_030), ("humidity", 54_100)]);
}

#[test]
fn further_allocator_units_are_unread_unless_the_profile_skips_them() {
    let allocator = header(*b"XYZ", 1, ALLOCATOR);
    let records = "026E 0E01 82406E 0700";
    let decoded = values(allocator, records).decoded;
    assert_eq!(decoded.unread, [r#"{ record = "allocator_units", subunit = 1 } 7 Units for H.C.A."#]);
    assert_eq!(decoded.reading.quality, Quality::UNREAD_REGISTER);
    let skipped = values_by("skip = [{ record = 'allocator_units', subunit = 1 }]", allocator, records);
    assert_eq!(skipped.decoded.reading.quality, Quality(0));
    let volume_times_temperature = values(header(*b"KAM", 0xF0, HEAT), "0406 01000000 04EEFF07 07000000");
    assert_eq!(volume_times_temperature.decoded.reading.quality, Quality(0));
}

#[test]
fn a_value_that_is_invalid_or_only_that_of_an_error_state_is_flagged_and_hours_of_errors_are_not() {
    let quality = |medium, records| values(header(*b"XYZ", 1, medium), records).decoded.reading.quality;
    assert_eq!(quality(ALLOCATOR, "026E 0100 0265 0080"), Quality::INVALID_VALUE);
    assert_eq!(quality(HEAT, "0106 01 3259 0000"), Quality::INVALID_VALUE);
    assert_eq!(quality(HEAT, "0106 01 3222 0900"), Quality(0));
}

#[test]
fn a_telegram_in_a_container_is_opened_in_a_report_and_flagged_in_a_poll() {
    let meter = header(*b"XYZ", 1, HEAT);
    let inner = telegram(meter, &bytes("0406 67120000"));
    let records = [bytes("0C78 01009016 0DFD3B"), vec![u8::try_from(inner.len()).unwrap()], inner, vec![0x0F]].concat();
    assert_eq!(in_report(meter, &records).named().collect::<Vec<_>>(), [("energy", 4711 * KWH)]);
    let polled = polled(meter, &records);
    assert_eq!((polled.quality, polled.lacks_main_register), (Quality::UNREAD_REGISTER, true));
}
