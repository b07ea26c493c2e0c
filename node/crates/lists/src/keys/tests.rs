//! All ids, keys and passwords are invented.

use std::io::{Cursor, Write};

use aes::cipher::{BlockModeEncrypt, KeyIvInit};
use base64::Engine as _;
use meter_protocols::mbus::header::manufacturer;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;
use zip::write::SimpleFileOptions;

use super::*;

const ONE: &str = "0F1E2D3C4B5A69788796A5B4C3D2E1F0";
const TWO: &str = "A0B1C2D3E4F5061728394A5B6C7D8E9F";
const PASSWORD: &str = "Secret-1";

/// `1` and `2` in angle brackets stand for the keys.
fn file(text: &str) -> Vec<u8> {
    text.replace("<1>", ONE).replace("<2>", TWO).into_bytes()
}

fn ids(file: &[u8]) -> Vec<u32> {
    read(file, PASSWORD).expect("sound").keys.iter().map(|row| row.id).collect()
}

fn refusal(file: &[u8], password: &str) -> String {
    read(file, password).expect_err("refused").text
}

fn kem(document: &str) -> Vec<u8> {
    let mut key = [0; 16];
    key.iter_mut().zip(PASSWORD.bytes()).for_each(|(byte, sign)| *byte = sign);
    let mut data = file(document);
    let padding = 16 - data.len() % 16;
    data.extend(vec![padding as u8; padding]);
    cbc::Encryptor::<aes::Aes128Enc>::new((&key).into(), (&key).into())
        .encrypt_blocks(aes::Block::slice_as_chunks_mut(&mut data).0);
    let encoded = base64::prelude::BASE64_STANDARD.encode(data);
    format!("<EncryptedData><CipherData><CipherValue>{encoded}</CipherValue></CipherData></EncryptedData>").into_bytes()
}

fn zipped(name: &str, content: &[u8]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(Cursor::new(Vec::new()));
    archive.start_file(name, SimpleFileOptions::default()).expect("in memory");
    archive.write_all(content).expect("in memory");
    archive.finish().expect("in memory").into_inner()
}

const KEM: &str = "<MetersInOrder><Meter><MeterNo>7</MeterNo><SerialNo>90000001</SerialNo><VendorId>KAM</VendorId>\
    <EncKeys><DEK><1></DEK></EncKeys></Meter><Meter><SerialNo>90000002</SerialNo><DEK/></Meter></MetersInOrder>";
const KEM2: &str = "<Devices><Device><DeviceId><SerialNumber>90000001</SerialNumber><ManufacturerId>KAM</ManufacturerId>\
    </DeviceId><Keys><Key><Value><1></Value></Key></Keys></Device></Devices>";

#[test]
fn lists_are_read_with_any_headings_or_none() {
    let lists = [
        "Serial number,AES key\n90000001,<1>\n12345,<2>",
        "Schlüsselliste;Auftrag 4711\n\nPos;Kundennummer;Zähler-Nr.;Schlüssel\n1;55500001;90000001;<1>\n2;55500001;12345;<2>\nSumme;;;2",
        "序号\t表号\t密钥\n1\t90000001\t<1>\n2\t00012345\t<2>",
        "Serial no|Radio ID|Key type|Key\n11111111|90000001|AES|<1>\n22222222|12345|AES|<2>",
        "1;<1>;90000001\n2;<2>;12345",
        "90000001 <1>\n12345=<2>",
        "id,key\n90000001,<1>\n90000001,<1>\nkey,meter\n<2>,=\"00012345\"",
    ];
    for list in lists {
        assert_eq!(ids(&file(list)), [0x9000_0001, 0x1_2345], "{list}");
    }
}

#[test]
fn a_meter_may_have_several_keys_or_none_and_a_manufacturer() {
    let text = "Meter ID;Hersteller;Key 1;Key 2\n04EFE0190000001;;<1>;<2>\n90000002;KAM;-;0102030405060708\n3;Kamstrup;<1>\n4;;n/a";
    let list = read(&file(text), "").expect("sound");
    let [efe, kam] = [*b"EFE", *b"KAM"].map(|letters| Some(manufacturer(letters)));
    let got: Vec<_> = list.keys.iter().map(|row| (row.id, row.manufacturer)).collect();
    assert_eq!(
        (got, list.rows_without_key),
        (vec![(0x9000_0001, efe), (0x9000_0001, efe), (0x9000_0002, kam), (3, None)], 1)
    );
}

#[test]
fn a_bare_prefix_or_zero_is_no_key_and_32_zeros_are_one() {
    let zeros = "0".repeat(32);
    for none in ["0x", "0X", "0x0", "0"] {
        let text = format!("Number Meter:;AESKey:\n90000001;0x{zeros}\n90000009;{none}");
        let list = read(&file(&text), "").expect("sound");
        let ids: Vec<_> = list.keys.iter().map(|row| row.id).collect();
        assert_eq!((ids, list.rows_without_key), (vec![0x9000_0001], 1), "{none}");
    }
}

#[test]
fn what_is_unclear_or_damaged_is_refused_by_its_place() {
    let lists = [
        ("90000001;80000001;<1>", "column A or B, which differ in row 1"),
        ("Meter no;Serial no;Key\n7;90000001;<1>", "column A or B, which differ in row 2"),
        ("Customer;Key\n90000001;<1>", "which column has the serial number for the key in row 2"),
        ("1;<1>\n2;<2>", "which column has the serial number"),
        ("Serial;Key\n90000001;<1>\n9.00E+07;<2>", "no serial number in row 3, column A"),
        ("Serial;Key\n900000011;<1>", "no serial number in row 2, column A"),
        ("Serial;Key\n90000001;<1>0", "no key in row 2, column B"),
        ("Serial;Key\n90000001;<1>\n90000002;;<2>", "no key in row 3, column B"),
        ("Serial;Key\n90000001;1.23457E+31", "row 2, column B that a spreadsheet has rounded"),
        ("Serial;Key\n90000001;", "has no keys"),
        ("<OMSKeyExchange><CipherValue/></OMSKeyExchange>", "OMS key exchange"),
    ];
    for (list, part) in lists {
        let text = refusal(&file(list), "");
        assert!(text.contains(part), "{list}: {text}");
    }
}

#[test]
fn a_workbook_gives_the_ids_that_it_has_stored_as_numbers() {
    let mut workbook = rust_xlsxwriter::Workbook::new();
    workbook.add_worksheet().write(0, 0, "Keep these keys secret").expect("fits");
    let sheet = workbook.add_worksheet();
    sheet.write_row(2, 1, ["Seriennummer", "AES-Schlüssel"]).and_then(|sheet| sheet.write(3, 1, 12_345)).expect("fits");
    sheet.write(3, 2, ONE).expect("fits");
    assert_eq!(ids(&workbook.save_to_buffer().expect("in memory")), [0x1_2345]);
}

#[test]
fn kem_files_are_read_with_their_password_also_zipped() {
    for file in [kem(KEM), kem(KEM2), zipped("order/Keys.KEM2", &kem(KEM2))] {
        let list = read(&file, PASSWORD).expect("sound");
        assert!(matches!(list.keys.as_slice(), [row] if (row.id, row.manufacturer) == (0x9000_0001, Some(0x2C2D))));
        assert!(refusal(&file, "").contains("give the password"));
        assert!(refusal(&file, "Secret-2").contains("cannot be decrypted"));
    }
    assert_eq!(read(&kem(KEM), PASSWORD).expect("sound").rows_without_key, 1);
    assert!(refusal(&kem(&KEM.replace("</MetersInOrder>", "")), PASSWORD).contains("damaged"));
}

#[test]
fn too_many_keys_and_an_archive_that_unpacks_too_far_are_refused() {
    let (mut collector, key) = (Collector::default(), [KeyDigits::Aes(1)]);
    let mut added = (0..).map(|id| collector.add(Serial { id, manufacturer: None }, &key));
    assert_eq!(added.position(|result| result.is_err()), Some(KEYS_MAX));
    let unpacked = kem::read(&zipped("a.kem", &vec![b' '; (1 << 20) + 1]), PASSWORD, 1, &mut collector);
    assert!(unpacked.expect_err("refused").text.contains("when it is unpacked"));
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_key_has_the_same_bytes_in_every_spelling(number: u128, gap in select(&["", " ", ":", "-", ", "][..]), is_c: bool) {
        let byte = |byte: u8| if is_c && !gap.is_empty() { format!("{byte:#x}") } else { format!("{byte:02X}") };
        let text = number.to_be_bytes().map(byte).join(gap);
        prop_assert!(KeyDigits::parse(&text) == Some(KeyDigits::Aes(number)));
        prop_assert_eq!(ids(format!("90000001;{text}").as_bytes()), [0x9000_0001]);
    }

    #[test]
    fn no_change_of_a_file_makes_its_message_repeat_a_key(
        text in select(&["Serial;Key\n90000001;<1>\n2;<1>", "<1>,90000001", KEM, KEM2][..]),
        at: Index,
        inserted in "[;,\n\"<>&= 0a表]{0,3}",
        removed in 0_usize..12,
    ) {
        let mut file = file(text);
        let at = at.index(file.len());
        file.splice(at..(at + removed).min(file.len()), inserted.bytes());
        let shown = format!("{:?}", read(&file, PASSWORD)).to_uppercase();
        prop_assert!(ONE.as_bytes().windows(6).all(|part| !shown.contains(&*String::from_utf8_lossy(part))));
    }
}
