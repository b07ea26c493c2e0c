//! Reads text files as editors and spreadsheets save them: UTF-8, UTF-16, GB18030 (which contains GBK) or Windows-1252.

use std::borrow::Cow;
use std::io::{Error, ErrorKind, Read};
use std::path::Path;

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use protocol::coded;
use protocol::codes::Message;

use crate::bounded::{self, TEXT_BYTES_MAX};

/// Bytes that are looked at for the zeros of UTF-16.
const SAMPLE_BYTES: usize = 1_024;
/// Western words have no more letters outside ASCII in a row.
const WESTERN_RUN_MAX: usize = 3;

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
    let stated = Encoding::for_bom(bytes).map(|(encoding, _)| encoding).or(named);
    let sure = stated.or_else(|| utf_16(bytes)).or_else(|| is_mostly_utf_8(bytes).then_some(UTF_8));
    let encoding = sure.or_else(|| legacy(bytes));
    let encoding = encoding.ok_or_else(|| coded!(file::EncodingUnknown))?;
    let (text, has_errors) = encoding.decode_with_bom_removal(bytes);
    if has_errors {
        let line = text.lines().position(|line| line.contains(char::REPLACEMENT_CHARACTER)).unwrap_or_default() + 1;
        return Err(coded!(file::EncodingWrong { line, encoding: encoding.name() }));
    }
    Ok(Decoded { text, encoding, is_guessed: sure.is_none() })
}

/// Text has no zero bytes, except in UTF-16.
pub fn is_binary(bytes: &[u8]) -> bool {
    let is_utf_32 = bytes.starts_with(b"\xFF\xFE\0\0");
    let is_marked = Encoding::for_bom(bytes).is_some() && !is_utf_32;
    let is_control = |byte: &&u8| matches!(**byte, 0..=8);
    !is_marked && utf_16(bytes).is_none() && bytes.iter().take(SAMPLE_BYTES).filter(is_control).count() > 1
}

/// Without a byte order mark: one byte of each ASCII character is zero.
fn utf_16(bytes: &[u8]) -> Option<&'static Encoding> {
    let zeros = |first| bytes.iter().take(SAMPLE_BYTES).skip(first).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd, least) = (zeros(0), zeros(1), bytes.len().min(SAMPLE_BYTES) / 8);
    [(odd, even, UTF_16LE), (even, odd, UTF_16BE)]
        .into_iter()
        .find_map(|(zeros, others, encoding)| (zeros > least && zeros > 4 * others).then_some(encoding))
}

/// Also UTF-8 into which something else was pasted: another encoding would garble all of it.
fn is_mostly_utf_8(bytes: &[u8]) -> bool {
    if std::str::from_utf8(bytes).is_ok() {
        return true;
    }
    let lines = bytes.split(|byte| matches!(byte, b'\n' | b'\r')).filter(|line| !line.is_ascii());
    // Two bytes of GBK are often valid UTF-8 by chance, but seldom a letter of Latin-1 or a Chinese character.
    let is_likely =
        |c: char| c.is_ascii() || matches!(c, 'À'..='ÿ' | '\u{3000}'..='\u{9FFF}' | '\u{FF00}'..='\u{FFEF}');
    let vote = |line| if std::str::from_utf8(line).is_ok_and(|line| line.chars().all(is_likely)) { 1 } else { -1 };
    lines.map(vote).sum::<i64>() >= 0
}

fn legacy(bytes: &[u8]) -> Option<&'static Encoding> {
    let is_gb18030 = GB18030.decode_without_bom_handling_and_without_replacement(bytes).is_some();
    let is_undefined = |byte: &u8| matches!(byte, 0x81 | 0x8D | 0x8F | 0x90 | 0x9D);
    let is_western = bytes.split(u8::is_ascii).all(|run| run.len() <= WESTERN_RUN_MAX && !run.iter().any(is_undefined));
    match (is_gb18030, is_western) {
        (true, true) => Some(if looks_chinese(bytes) { GB18030 } else { WINDOWS_1252 }),
        (true, false) => Some(GB18030),
        (false, true) => Some(WINDOWS_1252),
        (false, false) => None,
    }
}

/// `Mühle` is valid GB18030, too: `ü` and `h` make a rare character there, in the middle of a Latin word. Common characters have
/// two bytes above A0, and those of everyday use begin below D8 (level 1 of GB 2312).
fn looks_chinese(bytes: &[u8]) -> bool {
    let is_capital = |byte: &u8| matches!(byte, 0xC0..=0xD6 | 0xD8..=0xDF);
    let (mut votes, mut before, mut rest) = (0_i64, b' ', bytes);
    while let [first, after @ ..] = rest {
        rest = after;
        if let (0x80.., [second, after @ ..]) = (first, after) {
            let is_letter = [Some(&before), after.first()].map(|byte| byte.is_some_and(u8::is_ascii_alphabetic));
            let is_chinese = match (first, second) {
                (0xA1..=0xD7, 0xA1..) => is_letter != [true, true] || !(is_capital(first) && is_capital(second)),
                (0xD8..=0xF7, 0xA1..) => is_letter == [false, false],
                _ => false,
            };
            votes += if is_chinese { 1 } else { -1 };
            rest = after;
        }
        before = *first;
    }
    votes >= 0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(bytes: &[u8]) -> Result<String, String> {
        decode(bytes, None).map(|decoded| decoded.text.into_owned()).map_err(|error| error.text)
    }

    #[test]
    fn chinese_and_western_text_are_told_apart() {
        let western = [
            "Mühlenstraße",
            "Am Café 3",
            "Größe",
            "Äußere Weißgerbergasse",
            "SÜD",
            "GRÖßE",
            "Öko",
            "São João",
            "20 °C",
            "Café",
        ];
        let chinese = ["阳光花园", "3栋", "A座", "A区B", "东", "鑫", "1号楼", "陽光花園", "３", "一期（东）", "小区"];
        for (words, encoding) in [(western.as_slice(), WINDOWS_1252), (chinese.as_slice(), GB18030)] {
            for word in words {
                let file = format!("name;place;unit\nm1;{word};2\nm2;{word};3\n");
                let bytes = encoding.encode(&file).0;
                assert_eq!(text(&bytes).as_ref(), Ok(&file), "{word}");
            }
        }
    }

    #[test]
    fn utf_16_is_read_with_and_without_a_byte_order_mark() {
        let file = "[node]\nname = \"一号\"\n";
        for marked in [file.to_owned(), format!("\u{feff}{file}")] {
            for order in [u16::to_le_bytes, u16::to_be_bytes] {
                assert_eq!(text(&marked.encode_utf16().flat_map(order).collect::<Vec<_>>()).as_deref(), Ok(file));
            }
            assert_eq!(text(marked.as_bytes()).as_deref(), Ok(file));
        }
    }

    #[test]
    fn mixed_and_unknown_encodings_are_refused_with_the_remedy() {
        let mixed = ["a\nMühle\nSüd\n".as_bytes(), b"Stra\xDFe\n"].concat();
        assert_eq!(
            text(&mixed),
            Err("has bytes in line 4 that are not UTF-8: correct them, and save it as UTF-8".to_owned())
        );
        let russian = encoding_rs::WINDOWS_1251.encode("name,place\nm1,Улица,2\n").0;
        assert!(text(&russian).is_err_and(|error| error.ends_with("save it as UTF-8")));
        let named = decode(&russian, Some(encoding_rs::WINDOWS_1251)).expect("its encoding");
        assert!(named.text.contains("Улица") && !named.is_guessed);
    }
}
