//! Finds the format of a file by its content, never by its name, and reads its sheets.

use std::io::{BufReader, Cursor, Read};

use base::encoding;
use encoding_rs::Encoding;
use message_codes::Message;
use message_codes::coded;
use quick_xml::events::Event;
use zip::ZipArchive;

use super::grid::{Budget, Limits, Sheet, damaged};
use super::{biff, delimited, ods, xlsx};

const ZIP: &[u8] = b"PK\x03\x04";
/// \[MS-CFB\] 2.2: the container of XLS files, and of encrypted XLSX files.
const COMPOUND_FILE: &[u8] = b"\xD0\xCF\x11\xE0\xA1\xB1\x1A\xE1";
/// Bytes of text that are looked at for signs of another format.
const SNIFFED_BYTES: usize = 4_096;
/// Styles may take this part of the unpacked limit: in memory they are many times as large as their XML.
const STYLES_SHARE: u64 = 32;

type Archive<'a> = ZipArchive<Cursor<&'a [u8]>>;

#[derive(Debug, Default)]
pub struct File {
    pub sheets: Vec<Sheet>,
    /// Of a CSV file.
    pub encoding: Option<&'static Encoding>,
    /// What may not have been read as it is meant.
    pub note: Option<Message>,
}

impl Limits {
    pub fn check_file(&self, bytes: u64) -> Result<(), Message> {
        match self.file_mib {
            most if bytes <= most << 20 => Ok(()),
            most => Err(coded!(file::LimitFile { most })),
        }
    }
}

/// `encoding` is that of a CSV file, where somebody has named it.
pub fn open(
    bytes: &[u8],
    encoding: Option<&'static Encoding>,
    is_heading: &dyn Fn(&str) -> bool,
    limits: Limits,
) -> Result<File, Message> {
    limits.check_file(bytes.len() as u64)?;
    if bytes.starts_with(ZIP) || bytes.starts_with(COMPOUND_FILE) {
        // The libraries panic on some damaged files.
        let read =
            std::panic::catch_unwind(
                || if bytes.starts_with(ZIP) { zipped(bytes, limits) } else { xls(bytes, limits) },
            );
        return read.unwrap_or_else(|_| Err(damaged("its parts do not fit together")));
    }
    if bytes.starts_with(b"%PDF") {
        return Err(coded!(file::FileFormatUnknown));
    }
    let decoded = encoding::decode(bytes, encoding)?;
    if decoded.text.chars().take(SNIFFED_BYTES).filter(|letter| matches!(letter, '\0'..='\u{8}')).count() > 1 {
        return Err(coded!(file::FileFormatUnknown));
    }
    if is_markup(&decoded.text) {
        return Err(coded!(file::FileMarkup));
    }
    let sheet = delimited::read(&decoded.text, is_heading, &mut Budget::new(limits))?;
    let note = decoded.is_guessed.then(|| {
        let mut texts = sheet.entries().iter().map(|entry| sheet.displayed(entry));
        let example = super::text::shortened(texts.rfind(|text| !text.is_ascii()).unwrap_or_default());
        coded!(file::EncodingGuessed { encoding: decoded.encoding.name(), example })
    });
    Ok(File { sheets: vec![sheet], encoding: Some(decoded.encoding), note })
}

/// Many programs export such a file under the name `.xls`.
fn is_markup(text: &str) -> bool {
    let begin = text.trim_start().chars().take(SNIFFED_BYTES).collect::<String>().to_ascii_lowercase();
    begin.starts_with("mime-version:")
        || begin.starts_with('<') && ["<?xml", "<html", "<table", "<!doctype"].iter().any(|tag| begin.contains(tag))
}

fn xls(bytes: &[u8], limits: Limits) -> Result<File, Message> {
    let mut container = cfb::CompoundFile::open(Cursor::new(bytes)).map_err(damaged)?;
    if !container.is_stream("Workbook") {
        return Err(match () {
            () if container.is_stream("EncryptedPackage") => coded!(file::FileEncrypted),
            () if container.is_stream("Book") => coded!(file::FileTooOld),
            () => coded!(file::FileFormatUnknown),
        });
    }
    let (stream, mut records) = (container.open_stream("Workbook").map_err(damaged)?, Vec::new());
    stream.take(bytes.len() as u64).read_to_end(&mut records).map_err(damaged)?;
    Ok(File { sheets: biff::read(&records, &mut Budget::new(limits))?, ..File::default() })
}

fn zipped(bytes: &[u8], limits: Limits) -> Result<File, Message> {
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(damaged)?;
    let names = check_archive(&mut archive, limits)?;
    let has = |ending: &str| names.iter().any(|name| name.ends_with(ending));
    let (budget, mut note) = (&mut Budget::new(limits), None);
    let sheets = if has("workbook.bin") {
        note = Some(coded!(file::FileXlsb));
        xlsx::read_xlsb(bytes, budget)?
    } else if has("[content_types].xml") && !has("word/document.xml") || has("workbook.xml") {
        xlsx::read_xlsx(bytes, budget)?
    } else if has("encrypted-package") || is_encrypted_ods(&mut archive) {
        return Err(coded!(file::FileEncrypted));
    } else {
        ods::read(BufReader::new(archive.by_name("content.xml").map_err(|_| coded!(file::FileFormatUnknown))?), budget)?
    };
    Ok(File { sheets, encoding: None, note })
}

fn is_encrypted_ods(archive: &mut Archive<'_>) -> bool {
    let manifest = archive.by_name("META-INF/manifest.xml").ok().and_then(|part| std::io::read_to_string(part).ok());
    manifest.is_some_and(|manifest| manifest.contains("encryption-data"))
}

/// Unpacks every part once without keeping it: the sizes that an archive states need not be true. Returns their names, in lower
/// case.
fn check_archive(archive: &mut Archive<'_>, limits: Limits) -> Result<Vec<String>, Message> {
    let (mut left, mut names) = (limits.unpacked_mib << 20, Vec::new());
    let too_large = || coded!(file::LimitUnpacked { most: limits.unpacked_mib });
    for index in 0..archive.len() {
        let part = archive.by_index(index).map_err(damaged)?;
        let name = String::from_utf8_lossy(part.name_raw()).to_ascii_lowercase();
        if part.size() > left {
            return Err(too_large());
        }
        let size = std::io::copy(&mut part.take(left + 1), &mut std::io::sink()).map_err(damaged)?;
        left = left.checked_sub(size).ok_or_else(too_large)?;
        if name.ends_with("sharedstrings.xml") {
            check_string_count(archive.by_index(index).map_err(damaged)?, limits)?;
        }
        if name.ends_with("styles.xml") && size > (limits.unpacked_mib << 20) / STYLES_SHARE {
            return Err(damaged("it has too many styles"));
        }
        names.push(name);
    }
    Ok(names)
}

/// calamine allocates room for as many strings as the file announces.
fn check_string_count(part: impl Read, limits: Limits) -> Result<(), Message> {
    let (mut xml, mut buffer) = (quick_xml::Reader::from_reader(BufReader::new(part)), Vec::new());
    loop {
        buffer.clear();
        match xml.read_event_into(&mut buffer).map_err(damaged)? {
            Event::Start(tag) | Event::Empty(tag) if tag.local_name().as_ref() == "sst" => {
                return tag.attributes().try_for_each(|attribute| {
                    let attribute = attribute.map_err(damaged)?;
                    let count =
                        attribute.value.parse().ok().filter(|_| attribute.key.local_name().as_ref() == "uniqueCount");
                    Budget::new(limits).check(count.unwrap_or_default())
                });
            }
            Event::Eof => return Ok(()),
            _ => {}
        }
    }
}
