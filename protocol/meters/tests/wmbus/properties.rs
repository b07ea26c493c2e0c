//! What holds for all telegrams: they come back from every frame and cipher, and nothing else gives their values.

#![allow(clippy::indexing_slicing, reason = "tests change known bytes")]

use aes::cipher::{BlockModeEncrypt, KeyIvInit, StreamCipher};
use aes::{Aes128, Block};
use cmac::{Cmac, KeyInit, Mac};
use meter_protocols::bytes::crc16;
use meter_protocols::mbus::compact::Formats;
use meter_protocols::wmbus::{Access, Framing, Key, Telegram};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::samples::*;
use super::{frame, named, open, values_of};
use crate::common::bytes;

const ID: [u8; 4] = [0x01, 0x00, 0x00, 0x90];
/// Of XYZ 90000001, version 1, a heat meter.
const ADDRESS: [u8; 8] = [0x3A, 0x63, 0x01, 0x00, 0x00, 0x90, 1, 4];

#[derive(Debug, Clone, Copy)]
enum Cipher {
    Mode5,
    Mode7,
    LinkCtr,
}

fn cbc(key: &[u8; 16], iv: &[u8], records: &[u8]) -> Vec<u8> {
    let mut data = [&[0x2F, 0x2F], records].concat();
    data.resize(data.len().next_multiple_of(16), 0x2F);
    let mut cipher = cbc::Encryptor::<Aes128>::new_from_slices(key, iv).expect("16 bytes");
    cipher.encrypt_blocks(Block::slice_as_chunks_mut(&mut data).0);
    data
}

fn cmac(key: &[u8; 16], parts: &[&[u8]]) -> [u8; 16] {
    <Cmac<Aes128> as KeyInit>::new(key.into()).chain_update(parts.concat()).finalize().into_bytes().into()
}

/// A frame without CRCs. `count` gives the access number, the counter or the session.
fn encrypted(cipher: Cipher, key: &[u8; 16], count: [u8; 4], records: &[u8]) -> Vec<u8> {
    let access = count[0];
    let data = match cipher {
        Cipher::Mode5 => {
            let blocks = cbc(key, &[ADDRESS, [access; 8]].concat(), records);
            [&[0x7A, access, 0, blocks.len() as u8, 5], &blocks[..]].concat()
        }
        Cipher::Mode7 => {
            let derived = |purpose| cmac(key, &[&[purpose], &count, &ID, &[7; 7]]);
            let blocks = cbc(&derived(0), &[0; 16], records);
            let message = [&[0x7A, access, 0, blocks.len() as u8, 7, 0x10], &blocks[..]].concat();
            let mac = cmac(&derived(1), &[&[0x25], &count, &message]);
            [&[0x90, 0x0F, 0x00, 0x2C, 0x25], &count[..], &mac[..8], &message].concat()
        }
        Cipher::LinkCtr => {
            let (session, message) = ([count[0], count[1], count[2], 0x20], [&[0x78], records].concat());
            let mut data = [&crc16(&message).to_le_bytes(), &message[..]].concat();
            let counter = [&ADDRESS[..], &[0x20], &session, &[0; 3]].concat();
            ctr::Ctr128BE::<Aes128>::new_from_slices(key, &counter).expect("16 bytes").apply_keystream(&mut data);
            [&[0x8D, 0x20, access], &session[..], &data].concat()
        }
    };
    frame(b"XYZ", [1, 4], &data)
}

fn with_crcs(mut frame: Vec<u8>, framing: Framing) -> Vec<u8> {
    let (first, further) = match framing {
        Framing::Stripped => return frame,
        Framing::A => (10, 16),
        Framing::B => {
            frame[0] += if frame.len() > 126 { 4 } else { 2 };
            (frame.len().min(126), 126)
        }
    };
    let blocks = [&frame[..first]].into_iter().chain(frame[first..].chunks(further));
    blocks.flat_map(|block| [block, &crc16(block).to_be_bytes()].concat()).collect()
}

/// A telegram's key, its energy in Wh, and its frame without CRCs, which has up to 240 bytes.
fn telegram(ciphers: &'static [Cipher]) -> impl Strategy<Value = ([u8; 16], i32, Vec<u8>)> {
    let parts = (select(ciphers), any::<[u8; 16]>(), any::<[u8; 4]>(), 0..i32::MAX, vec(any::<[u8; 4]>(), 0..28));
    parts.prop_map(|(cipher, key, count, energy, makers)| {
        let mut records = [&[0x04, 0x03], &energy.to_le_bytes()[..]].concat();
        records.extend(makers.iter().flat_map(|value| [&[0x04, 0xFF, 0x01], &value[..]].concat()));
        (key, energy, encrypted(cipher, &key, count, &records))
    })
}

const CIPHERS: &[Cipher] = &[Cipher::Mode5, Cipher::Mode7, Cipher::LinkCtr];
const FRAMINGS: &[Framing] = &[Framing::A, Framing::B, Framing::Stripped];

fn flipped(wire: &[u8], bit: usize) -> Vec<u8> {
    let mut wire = wire.to_vec();
    wire[bit / 8] ^= 1 << (bit % 8);
    wire
}

#[test]
fn no_changed_bit_of_mode_7_changes_a_record_and_none_that_the_mac_covers_gives_any() {
    let wire = bytes(MODE_7);
    let sent = open(&wire, &[KEY]).expect("opens");
    for bit in 0..8 * wire.len() {
        let Ok(message) = open(&flipped(&wire, bit), &[KEY]) else { continue };
        // The control field, the manufacturer, version and type, the ELL, and the FCL's spare bits.
        assert!(matches!(bit / 8, 1..=3 | 8 | 9 | 11 | 12 | 15 | 16), "bit {bit}");
        assert_eq!((message.records(), message.counter), (sent.records(), sent.counter), "bit {bit}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn values_come_back_from_every_cipher_and_frame((key, energy, frame) in telegram(CIPHERS), framing in select(FRAMINGS)) {
        let wire = with_crcs(frame, framing);
        prop_assert_eq!(Framing::detect(&wire), framing);
        let values = open(&wire, &[OTHER_KEY, Key::aes(key)]).map(|message| named(&message));
        prop_assert_eq!(values, Ok(vec![("energy", i64::from(energy) * 3600)]));
    }

    #[test]
    fn a_wrong_key_or_none_never_gives_values((key, _, frame) in telegram(CIPHERS), bit in 0..128_usize) {
        let wrong = Key::aes(flipped(&key, bit).try_into().expect("16 bytes"));
        prop_assert!(open(&frame, &[wrong]).is_err() && open(&frame, &[]).is_err());
    }

    #[test]
    fn a_wrong_key_never_opens_a_makers_cipher(aes in any::<[u8; 16]>(), lfsr in any::<[u8; 8]>()) {
        for hex in [WALK_BY, LFSR_RECORDS] {
            prop_assert!(open(&bytes(hex), &[Key::aes(aes), Key::lfsr(lfsr)]).is_err());
        }
    }

    #[test]
    fn a_changed_bit_from_the_afls_control_field_on_never_gives_values(
        (key, _, frame) in telegram(&[Cipher::Mode7]),
        bit in any::<Index>(),
    ) {
        const COVERED: usize = 8 * 14;
        let changed = flipped(&frame, COVERED + bit.index(8 * frame.len() - COVERED));
        prop_assert!(open(&changed, &[Key::aes(key)]).is_err());
    }

    #[test]
    fn no_changed_bit_gets_past_the_link_crcs(
        (_, _, frame) in telegram(CIPHERS),
        framing in select(&FRAMINGS[..2]),
        bit in any::<Index>(),
    ) {
        let wire = with_crcs(frame, framing);
        prop_assert!(Telegram::parse(&flipped(&wire, bit.index(8 * wire.len())), framing).is_err());
    }

    #[test]
    fn no_data_behind_any_header_make_it_panic(
        letters in select(&[b"XYZ", b"TCH", b"QDS", b"DME", b"SAP", b"APA", b"BFW"][..]),
        model in select(&[[4, 8], [2, 8], [5, 7], [0x94, 0x80], [0x27, 0xC3], [0x74, 0x62]][..]),
        kind in select(&[0x69, 0x6B, 0x72, 0x73, 0x78, 0x79, 0x7A, 0x8C, 0x8D, 0x8F, 0x90, 0xA0, 0xB6][..]),
        data in vec(any::<u8>(), 0..246),
    ) {
        let wire = frame(letters, model, &[&[kind], &data[..]].concat());
        let access = Access { keys: &[KEY], formats: &Formats::new(), trusts_receiver: true };
        for framing in FRAMINGS {
            let message = Telegram::parse(&wire, *framing).and_then(|telegram| telegram.open(&access));
            message.iter().filter(|message| message.records().is_some()).for_each(|message| drop(values_of(message)));
        }
    }
}
