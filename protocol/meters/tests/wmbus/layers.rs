//! Frames, ciphers and compact formats.

#![allow(clippy::indexing_slicing, reason = "tests change known bytes")]

use allocation_counter::measure;
use meter_protocols::mbus::compact::{Format, Formats};
use meter_protocols::mbus::fault::RecordFault;
use meter_protocols::wmbus::{Access, Framing, Protection, Refusal, Security, Telegram};

use super::samples::*;
use super::{heat_meter, named, open, parse, read, sample_values};
use crate::common::bytes;

const ENCRYPTED: [(&str, Security, Protection); 4] = [
    (MODE_5, Security::Mode5, Protection::Encrypted),
    (MODE_5_ADAPTER, Security::Mode5, Protection::Encrypted),
    (MODE_7, Security::Mode7 { counter: 1000 }, Protection::Authenticated),
    (LINK_CTR, Security::LinkCtr, Protection::Encrypted),
];

/// Where the AFL of [`MODE_7`] has its fields.
const FCL: usize = 15;
const MAC: usize = 22;

fn changed(hex: &str, at: usize, bits: u8) -> Vec<u8> {
    let mut wire = bytes(hex);
    wire[at] ^= bits;
    wire
}

#[test]
fn both_frame_formats_and_a_stripped_frame_say_the_same() {
    for (hex, framing) in [(CLEAR, Framing::Stripped), (FRAME_A, Framing::A), (FRAME_B, Framing::B)] {
        assert_eq!(Framing::detect(&bytes(hex)), framing);
        let message = open(&bytes(hex), &[KEY]).expect("clear");
        assert_eq!((named(&message), message.protection, message.key), (sample_values(), Protection::Clear, None));
    }
}

#[test]
fn a_damaged_cut_or_overlong_frame_is_refused_as_such() {
    assert_eq!(read(&changed(FRAME_A, 5, 1)), Err(Refusal::BadCrc(10)));
    assert_eq!(read(&changed(FRAME_A, 20, 1)), Err(Refusal::BadCrc(28)));
    assert_eq!(Telegram::parse(&changed(FRAME_B, 20, 1), Framing::B).err(), Some(Refusal::BadCrc(41)));
    for wire in [CLEAR, FRAME_A, FRAME_B, MODE_7].map(bytes) {
        (0..wire.len()).for_each(|cut| assert_eq!(read(&wire[..cut]), Err(Refusal::Truncated), "{cut}"));
        assert_eq!(read(&[&wire[..], &[0xF8]].concat()), Err(Refusal::TooLong(1)));
    }
}

#[test]
fn sender_and_security_are_read_without_a_key() {
    for (hex, security, _) in ENCRYPTED {
        let wire = bytes(hex);
        let telegram = parse(&wire).expect("sound");
        assert_eq!((telegram.sender().to_string().as_str(), telegram.security()), ("90000001633A0104", security));
    }
    assert_eq!(parse(&bytes(MODE_5_ADAPTER)).expect("sound").transmitter().id, 0x9000_0002);
}

#[test]
fn each_cipher_opens_with_its_key_among_others_and_with_no_other() {
    for (hex, security, protection) in ENCRYPTED {
        let wire = bytes(hex);
        let message = open(&wire, &[OTHER_KEY, KEY]).expect("opens");
        assert_eq!((named(&message), message.protection, message.key), (sample_values(), protection, Some(1)));
        assert_eq!(message.counter, matches!(security, Security::Mode7 { .. }).then_some(1000));
        assert_eq!((open(&wire, &[]), open(&wire, &[OTHER_KEY])), (Err(Refusal::NoKey), Err(Refusal::WrongKey)));
    }
}

#[test]
fn a_repeater_does_not_break_the_link_layers_cipher() {
    assert_eq!(open(&changed(LINK_CTR, 11, 0x12), &[KEY]).map(|message| named(&message)), Ok(sample_values()));
}

#[test]
fn mode_7_tells_a_changed_telegram_from_a_wrong_key() {
    for at in [MAC, bytes(MODE_7).len() - 1] {
        assert_eq!(open(&changed(MODE_7, at, 1), &[KEY, OTHER_KEY]), Err(Refusal::BadMac));
    }
}

#[test]
fn fragments_and_other_modes_are_refused() {
    assert_eq!(open(&changed(MODE_7, FCL + 1, 0x40), &[KEY]), Err(Refusal::Fragment));
    assert_eq!(open(&changed(MODE_7, FCL, 0x02), &[KEY]), Err(Refusal::Fragment));
    assert_eq!(open(&changed(MODE_5, 14, 0x07), &[KEY]), Err(Refusal::Mode(2)));
    let without_mac = heat_meter(&format!("7A 2A00 1007 10 {}", "04".repeat(16)));
    assert_eq!(open(&without_mac, &[KEY]), Err(Refusal::Mode(7)));
    assert_eq!(read(&heat_meter("8A 2A00 0000 01")), Err(Refusal::Kind(0x8A)));
}

#[test]
fn a_frame_that_ends_behind_its_headers_is_whole_and_has_no_data() {
    for headers in ["", "8C 202A", "8A 2A00 0000"] {
        assert_eq!(open(&heat_meter(headers), &[KEY]).map(|message| message.has_data()), Ok(false), "{headers}");
    }
}

#[test]
fn what_a_receiver_has_decrypted_is_accepted_only_with_proof_and_trust() {
    let wire = heat_meter(&format!("7A 2A00 2005 2F2F {RECORDS} 2F2F2F2F"));
    let message = open(&wire, &[KEY]).expect("plain");
    assert_eq!((named(&message), message.protection), (sample_values(), Protection::ByReceiver));
    let wary = Access { keys: &[KEY], formats: &Formats::new(), trusts_receiver: false };
    assert_eq!(parse(&wire).expect("sound").open(&wary), Err(Refusal::AlreadyDecrypted));
    assert_eq!(read(&heat_meter(&format!("7A 2A00 2005 {RECORDS} 2F2F2F2F2F2F"))), Err(Refusal::NoKey));
    assert_eq!(read(&heat_meter(&format!("8D 202A 01020320 0000 78 {RECORDS}"))), Err(Refusal::NoKey));
    assert_eq!(read(&heat_meter(&format!("8D 202A 01020300 0000 78 {RECORDS}"))), Err(Refusal::BadCrc(17)));
}

#[test]
fn mode_5_without_encrypted_blocks_is_clear_text() {
    let message = open(&heat_meter(&format!("7A 2A00 0005 2F2F {RECORDS}")), &[KEY]).expect("clear");
    assert_eq!((named(&message), message.protection), (sample_values(), Protection::Clear));
}

#[test]
fn a_compact_frame_is_read_by_a_format_that_was_learned_stored_and_restored() {
    for teacher in [CLEAR, LINK_CTR, MODE_5, MODE_5_FORMAT] {
        let learned = open(&bytes(teacher), &[KEY]).expect("opens").format().expect("a format");
        let mut formats = Formats::with_limit(1);
        formats.insert(Format::from_bytes(learned.bytes().to_vec()));
        for wire in [LINK_CTR_COMPACT, MODE_5_COMPACT].map(bytes) {
            assert_eq!(open(&wire, &[KEY, OTHER_KEY]), Err(Refusal::FormatUnknown(learned.signature())));
            let access = Access { keys: &[KEY], formats: &formats, trusts_receiver: false };
            let message = parse(&wire).and_then(|telegram| telegram.open(&access)).expect("known");
            assert_eq!(named(&message), sample_values());
        }
    }
    assert_eq!(open(&bytes(MODE_5_FORMAT), &[KEY]).expect("opens").records(), None);
}

#[test]
fn two_stray_bytes_behind_the_records_are_dropped_and_a_cut_record_refuses_all() {
    assert_eq!(read(&heat_meter(&format!("78 {RECORDS} C759"))), Ok(sample_values()));
    assert_eq!(read(&heat_meter(&format!("78 {RECORDS} 043B01"))), Err(Refusal::Records(RecordFault::Cut)));
}

#[test]
fn a_telegram_is_parsed_without_allocating_and_decrypted_with_one_allocation() {
    for wire in [MODE_5, MODE_7].map(bytes) {
        let access = Access { keys: &[KEY], formats: &Formats::new(), trusts_receiver: false };
        assert_eq!(measure(|| assert!(parse(&wire).is_ok())).count_total, 0);
        let telegram = parse(&wire).expect("sound");
        assert_eq!(measure(|| assert!(telegram.open(&access).is_ok())).count_total, 1);
    }
}

#[test]
fn a_wired_frame_is_named_as_such_whatever_its_length() {
    let ending = |summed: &[u8]| [summed.iter().fold(0, |sum: u8, byte| sum.wrapping_add(*byte)), 0x16];
    let refusal = |frame: &[u8]| Telegram::parse(frame, Framing::detect(frame)).err();
    // With 99 bytes of data, the start byte is the right length of a telegram.
    for length in 3..=255 {
        let data = Vec::from_iter((0..length).map(|nth: u8| nth.wrapping_mul(7)));
        let mbus = [&[0x68, length, length, 0x68], data.as_slice(), &ending(&data)].concat();
        assert_eq!(refusal(&mbus), Some(Refusal::Wired("wired M-Bus")), "{length}");
        let summed = [&[0x68, 0x20, 1, 2, 3, 4, 5, 6, 7, 0x81, length], data.as_slice()].concat();
        let cjt188 = [&[0xFE; 2], summed.as_slice(), &ending(&summed)].concat();
        assert_eq!(refusal(&cjt188), Some(Refusal::Wired("CJ/T 188")), "{length}");
    }
    assert_eq!(refusal(&bytes(MODE_5)[..20]), Some(Refusal::Truncated));
}
