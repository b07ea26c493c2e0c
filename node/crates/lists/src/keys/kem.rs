//! Kamstrup's KEM and KEM2 files: XML whose `CipherValue` is another XML document under AES-128-CBC.
//!
//! The key and the initialisation vector are both the password, filled up with zeros.

use std::io::{Cursor, Read};

use aes::cipher::{BlockModeDecrypt, KeyIvInit};
use aes::{Aes128Dec, Block};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use message_codes::Message;
use message_codes::coded;
use zip::ZipArchive;

use super::Collector;
use super::cell::{self, KeyDigits, Serial};
use super::xml::{self, Item};

const BLOCK: usize = 16;
/// The bytes at the front that tell XML from a list.
const SNIFFED_BYTES: usize = 64;

fn damaged() -> Message {
    coded!(file::KemDamaged)
}

/// Whether `file` is a KEM file, or an archive with some that unpack to at most `most_mib`.
pub(super) fn read(file: &[u8], password: &str, most_mib: u64, collector: &mut Collector) -> Result<bool, Message> {
    match ZipArchive::new(Cursor::new(file)) {
        Ok(mut archive) => read_archive(&mut archive, password, most_mib, collector),
        Err(_) => read_document(file, password, collector),
    }
}

/// All KEM files of an archive together may have at `most` so many MiB.
fn read_archive(
    archive: &mut ZipArchive<Cursor<&[u8]>>,
    password: &str,
    most: u64,
    collector: &mut Collector,
) -> Result<bool, Message> {
    let (mut left, mut has_kem) = (most << 20, false);
    for index in 0..archive.len() {
        if !archive.by_index_raw(index).is_ok_and(|part| is_kem_name(part.name_raw())) {
            continue;
        }
        let mut file = Vec::new();
        archive.by_index(index).map_err(|_| damaged())?.take(left + 1).read_to_end(&mut file).map_err(|_| damaged())?;
        left = left.checked_sub(file.len() as u64).ok_or_else(|| coded!(file::LimitUnpacked { most }))?;
        has_kem = read_document(&file, password, collector)?;
        if !has_kem {
            return Err(damaged());
        }
    }
    Ok(has_kem)
}

/// macOS adds a file of attributes under the same name.
fn is_kem_name(name: &[u8]) -> bool {
    let name = name.to_ascii_lowercase();
    (name.ends_with(b".kem") || name.ends_with(b".kem2")) && !name.starts_with(b"__macosx/")
}

fn read_document(file: &[u8], password: &str, collector: &mut Collector) -> Result<bool, Message> {
    let is_markup = file.iter().take(SNIFFED_BYTES).find(|byte| byte.is_ascii_graphic()) == Some(&b'<');
    let Some(decoded) = is_markup.then(|| base::encoding::decode(file, None).ok()).flatten() else { return Ok(false) };
    let document = decoded.text.as_ref();
    if document.contains("OMSKeyExchange") {
        Err(coded!(file::KeysOmsXml))
    } else if document.contains("CipherValue") {
        read_meters(&decrypt(cipher_text(document)?, password)?, collector).map(|()| true)
    } else if document.contains("<MetersInOrder") || document.contains("<Devices") {
        read_meters(document, collector).map(|()| true)
    } else {
        Ok(false)
    }
}

fn cipher_text(document: &str) -> Result<Vec<u8>, Message> {
    let mut encoded = None;
    xml::walk(document, damaged, |item| {
        if let Item::Text("CipherValue", text) = item {
            encoded.get_or_insert_with(|| text.split_ascii_whitespace().collect::<String>());
        }
        Ok(())
    })?;
    let bytes = encoded.and_then(|encoded| BASE64_STANDARD.decode(encoded).ok());
    bytes.filter(|bytes| bytes.len().is_multiple_of(BLOCK)).ok_or_else(damaged)
}

fn decrypt(mut data: Vec<u8>, password: &str) -> Result<String, Message> {
    if password.is_empty() {
        return Err(coded!(file::KemPasswordMissing));
    }
    let (mut key, wrong) = ([0; BLOCK], || coded!(file::KemPasswordWrong));
    key.get_mut(..password.len()).ok_or_else(wrong)?.copy_from_slice(password.as_bytes());
    cbc::Decryptor::<Aes128Dec>::new((&key).into(), (&key).into())
        .decrypt_blocks(Block::slice_as_chunks_mut(&mut data).0);
    // Whatever the padding is, it follows the last tag.
    let padding = data.last().map(|count| usize::from(*count)).filter(|count| *count <= BLOCK).unwrap_or(0);
    data.truncate(data.len().saturating_sub(padding));
    data.truncate(data.iter().rposition(|byte| *byte == b'>').map_or(0, |at| at + 1));
    let document = String::from_utf8(data).map_err(|_| wrong())?;
    Some(document)
        .filter(|document| document.trim_start_matches('\u{FEFF}').trim_start().starts_with('<'))
        .ok_or_else(wrong)
}

/// The first of each element of one meter.
#[derive(Default)]
struct Meter {
    serial: Option<Option<Serial>>,
    manufacturer: Option<u16>,
    key: Option<Option<KeyDigits>>,
}

fn read_meters(document: &str, collector: &mut Collector) -> Result<(), Message> {
    let (mut meter, mut position) = (Meter::default(), 0_usize);
    xml::walk(document, damaged, |item| {
        match item {
            Item::Text("SerialNo" | "SerialNumber", text) => _ = meter.serial.get_or_insert(Serial::parse(text)),
            Item::Text("DEK" | "Value", text) => _ = meter.key.get_or_insert(KeyDigits::parse(text)),
            Item::Text("VendorId" | "ManufacturerId", text) => {
                meter.manufacturer = meter.manufacturer.or(cell::manufacturer(text));
            }
            Item::End("Meter" | "Device") => {
                position += 1;
                std::mem::take(&mut meter).add(position, collector)?;
            }
            Item::Text(..) | Item::End(_) => {}
        }
        Ok(())
    })
}

impl Meter {
    fn add(self, position: usize, collector: &mut Collector) -> Result<(), Message> {
        let wrong = |element: &str| coded!(file::KemMeterWrong { element, position });
        let serial = self.serial.flatten().ok_or_else(|| wrong("SerialNo"))?;
        let key = self.key.map(|key| key.ok_or_else(|| wrong("DEK"))).transpose()?;
        collector.add(Serial { manufacturer: self.manufacturer, ..serial }, key.as_slice())
    }
}
