//! Reads text files as editors and spreadsheets save them. `chardetng` detects the encoding, and `encoding_rs` decodes it.

use std::borrow::Cow;
use std::io::{Error, ErrorKind, Read};
use std::path::Path;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{Encoding, UTF_8};
use message_codes::Message;
use message_codes::coded;

use crate::bounded::{self, TEXT_BYTES_MAX};

#[derive(Debug)]
pub struct Decoded<'a> {
    /// Without a byte order mark.
    pub text: Cow<'a, str>,
    pub encoding: &'static Encoding,
    /// The bytes could mean something else in another encoding.
    pub is_guessed: bool,
}

/// In place of [`std::fs::read_to_string`], for files that people write.
pub fn read_file(path: impl AsRef<Path>) -> std::io::Result<String> {
    text(&bounded::read_file(path, TEXT_BYTES_MAX)?)
}

/// The same of any source.
pub fn read(source: impl Read) -> std::io::Result<String> {
    text(&bounded::read(source, TEXT_BYTES_MAX)?)
}

fn text(bytes: &[u8]) -> std::io::Result<String> {
    let decoded = decode(bytes, None).map_err(|text| Error::new(ErrorKind::InvalidData, text))?;
    Ok(decoded.text.into_owned())
}

/// A byte order mark counts before the encoding that somebody has `named`. The error follows the name of the file.
pub fn decode<'a>(bytes: &'a [u8], named: Option<&'static Encoding>) -> Result<Decoded<'a>, Message> {
    let (text, encoding, has_errors) = named.unwrap_or_else(|| detect(bytes)).decode(bytes);
    if has_errors {
        let line = text.lines().position(|line| line.contains(char::REPLACEMENT_CHARACTER)).unwrap_or_default() + 1;
        return Err(coded!(file::EncodingWrong { line, encoding: encoding.name() }));
    }
    // Only a byte order mark gives UTF-16, whose output encoding is UTF-8.
    Ok(Decoded { text, encoding, is_guessed: named.is_none() && encoding.output_encoding() != UTF_8 })
}

fn detect(bytes: &[u8]) -> &'static Encoding {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    detector.guess(None, Utf8Detection::Allow)
}

#[cfg(test)]
mod tests {
    use encoding_rs::{GBK, WINDOWS_1251, WINDOWS_1252};

    use super::*;

    #[test]
    fn a_legacy_encoding_is_detected_and_marked_as_a_guess() {
        for (place, encoding) in [("Mühlenstraße", WINDOWS_1252), ("阳光花园", GBK), ("Улица Садовая", WINDOWS_1251)]
        {
            let file = format!("name;place;unit\nm1;{place};2\nm2;{place};3\n");
            let bytes = encoding.encode(&file).0;
            let decoded = decode(&bytes, None).expect("text");
            assert_eq!((&*decoded.text, decoded.is_guessed), (file.as_str(), true));
        }
    }

    #[test]
    fn utf_8_and_a_byte_order_mark_are_no_guess() {
        let file = "[node]\nname = \"一号\"\n";
        let marked = format!("\u{feff}{file}");
        let utf_16 = [u16::to_le_bytes, u16::to_be_bytes].map(|order| marked.encode_utf16().flat_map(order).collect());
        for bytes in [Vec::from(file), Vec::from(marked.as_str())].into_iter().chain(utf_16) {
            let decoded = decode(&bytes, None).expect("text");
            assert_eq!((&*decoded.text, decoded.is_guessed), (file, false));
        }
    }

    #[test]
    fn bytes_that_the_named_encoding_lacks_are_refused_with_their_line() {
        let refused = decode(b"a\nStra\xDFe\n", Some(UTF_8)).expect_err("Latin-1");
        assert_eq!(refused.text, "has bytes in line 2 that are not UTF-8: correct them, and save it as UTF-8");
    }
}
