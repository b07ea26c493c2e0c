//! OMS over LoRaWAN.

use aes::cipher::{BlockModeEncrypt, KeyIvInit};
use meter_protocols::MissReason;
use meter_protocols::heard::Content;
use meter_protocols::lorawan::{Refusal, key_owners};
use meter_protocols::mbus::compact::Formats;
use meter_protocols::profile::Catalogue;
use meter_protocols::pushed::{self, Unread};
use meter_protocols::wmbus::{Access, Framing, Key};

use super::read;
use crate::common::bytes;

const KEY: [u8; 16] = [7; 16];
/// A combined meter by Diehl, which counts cooling in tariff 1.
const LONG_HEADER: &str = "72 02000090 A511 41 0D 2A 00";
const RECORDS: &str = "040670260000 84100602000000 2F";
const VALUES: [(&str, i64); 2] = [("energy", 9840 * 3_600_000), ("cooling_energy", 7_200_000)];

type Named = Option<Vec<(&'static str, i64)>>;

fn pushed(content: &Content, profile: Option<&str>, keys: &[Key]) -> Result<Named, Unread> {
    let access = Access { keys, formats: &Formats::new(), trusts_receiver: false };
    let values = pushed::open(content, &access)?.values(profile, &Catalogue::builtin())?;
    Ok(values.map(|values| values.named().collect()))
}

fn uplink(payload: &[u8], keys: &[Key]) -> Result<Named, Unread> {
    let content = Content::Lorawan { port: 20, counter: 1, payload: payload.to_vec(), fields: None };
    pushed(&content, Some("lorawan-oms"), keys)
}

fn whole_telegram(transport: &[u8]) -> Vec<u8> {
    [&[9 + transport.len() as u8], bytes("44 A511 02000090 41 0D").as_slice(), transport].concat()
}

/// The records in security mode 5, behind `header`.
fn encrypted(header: &str) -> Vec<u8> {
    let iv: [u8; 16] = bytes("A511 02000090 41 0D 2A2A2A2A2A2A2A2A").try_into().expect("a block");
    let mut block = aes::Block::try_from(bytes(&format!("2F2F {RECORDS}")).as_slice()).expect("a block");
    cbc::Encryptor::<aes::Aes128Enc>::new(&KEY.into(), &iv.into()).encrypt_block(&mut block);
    [bytes(&format!("{header} 1005")), block.to_vec()].concat()
}

#[test]
fn records_mean_what_they_do_by_radio_with_or_without_the_link_header() {
    let transport = bytes(&format!("{LONG_HEADER} 0000 {RECORDS}"));
    let by_radio = Content::Wmbus { bytes: whole_telegram(&transport), framing: Framing::Stripped };
    assert_eq!(pushed(&by_radio, None, &[]), Ok(Some(VALUES.to_vec())));
    assert_eq!(uplink(&transport, &[]), Ok(Some(VALUES.to_vec())));
    assert_eq!(uplink(&whole_telegram(&transport), &[]), Ok(Some(VALUES.to_vec())));
}

#[test]
fn cipher_text_is_read_with_the_key_of_the_meter_in_its_header() {
    for payload in [encrypted(LONG_HEADER), whole_telegram(&encrypted("7A 2A 00"))] {
        assert_eq!(key_owners(&payload).iter().map(|owner| owner.id).collect::<Vec<_>>(), [0x9000_0002]);
        assert_eq!(uplink(&payload, &[Key::aes(KEY)]), Ok(Some(VALUES.to_vec())));
        assert_eq!(uplink(&payload, &[]).expect_err("no key").reason, Some(MissReason::NoKey));
        assert_eq!(uplink(&payload, &[Key::aes([8; 16])]).expect_err("wrong key").reason, Some(MissReason::WrongKey));
    }
}

#[test]
fn cipher_text_that_cannot_be_opened_is_refused_with_the_reason() {
    let short = uplink(&encrypted("7A 2A 00"), &[Key::aes(KEY)]).expect_err("no address");
    assert!(short.detail.contains("does not name the meter"), "{}", short.detail);
    let mode_10 = read("kamstrup", 20, "7A 2A 00 FF2A 040670260000").expect_err("encrypted");
    assert!(mode_10.to_string().starts_with("security mode 10 is not supported"), "{mode_10}");
    assert_eq!(read("oms", 20, "7B 2A 00 0000 0102"), Err(Refusal::Kind(0, 0x7B)));
}

#[test]
fn an_uplink_that_is_known_to_have_no_reading_is_no_missed_slot() {
    let alarm = Content::Lorawan { port: 103, counter: 1, payload: bytes("EB7BE96A 01"), fields: None };
    assert_eq!(pushed(&alarm, Some("lorawan-axioma-w1"), &[]), Ok(None));
}
