//! Keys, serial numbers and manufacturers as people write them.

use meter_protocols::mbus::header;
use meter_protocols::wmbus::Key;

use crate::table::{fold_all, is_absent, key};

const ID_DIGITS: usize = 8;
const AES_DIGITS: usize = 32;
const LFSR_DIGITS: usize = 16;
/// Spreadsheets keep 15 digits of a number.
const KEPT_DIGITS: usize = 15;
/// From so many hex digits on, a word is meant as a key.
const NEAR_KEY_DIGITS: usize = 24;
/// What stands for "no key", as [`key`] writes it. A key of 32 zeros is none of these: Apator's modules leave the factory with it.
const NO_KEY: &str = "0 00 0x 0x0 0x00 na no none nokey null unencrypted notencrypted \
    nein kein keine keiner keinschluessel ohne unverschluesselt 无 未加密 不加密";

/// The bytes of a key. It has no `Debug`.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum KeyDigits {
    Aes(u128),
    Lfsr(u64),
}

impl KeyDigits {
    /// Of `82B0..`, `82 B0 ..`, `82:B0:..`, `82-B0-..` or `{0x82, 0xB0, ..}`.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let digits = Some(joined(text)).filter(|digits| is_hex(digits))?;
        match digits.len() {
            AES_DIGITS => u128::from_str_radix(&digits, 16).ok().map(Self::Aes),
            LFSR_DIGITS => u64::from_str_radix(&digits, 16).ok().map(Self::Lfsr),
            _ => None,
        }
    }

    pub(super) const fn key(self) -> Key {
        match self {
            Self::Aes(number) => Key::aes(number.to_be_bytes()),
            Self::Lfsr(number) => Key::lfsr(number.to_be_bytes()),
        }
    }
}

/// The groups of a key without what stands between them.
fn joined(text: &str) -> String {
    let (text, mut digits) = (fold_all(text), String::with_capacity(AES_DIGITS));
    for group in text.split(|sign: char| sign.is_whitespace() || ":-,{}[]'\"".contains(sign)) {
        match group.strip_prefix("0x").or_else(|| group.strip_prefix("0X")) {
            Some(digit) if digit.len() == 1 => digits.extend(["0", digit]),
            rest => digits.push_str(rest.unwrap_or(group)),
        }
    }
    digits
}

fn is_hex(text: &str) -> bool {
    text.bytes().all(|sign| sign.is_ascii_hexdigit())
}

fn is_decimal(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|sign| sign.is_ascii_digit())
}

/// Whether it is an AES key, or one with a typing error.
pub(super) fn is_near_key(text: &str) -> bool {
    text.len() >= NEAR_KEY_DIGITS && {
        let joined = joined(text);
        let digits = joined.bytes().filter(u8::is_ascii_hexdigit).count();
        digits >= NEAR_KEY_DIGITS && joined.len() - digits <= 4
    }
}

pub(super) fn means_no_key(text: &str) -> bool {
    let word = key(text);
    is_absent(text) || !text.contains(char::is_alphanumeric) || NO_KEY.split(' ').any(|known| known == word)
}

/// Whether it is what a spreadsheet saves of a key of decimal digits: `1.23457E+31`, or 15 digits and zeros.
pub(super) fn is_rounded(text: &str) -> bool {
    let is_filled = text.len() == AES_DIGITS && (9..=KEPT_DIGITS).contains(&text.trim_end_matches('0').len());
    text.contains("E+") || text.contains("e+") || is_filled && is_decimal(text)
}

/// What a cell says of a meter's address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct Serial {
    pub(super) id: u32,
    pub(super) manufacturer: Option<u16>,
}

impl Serial {
    /// Of up to 8 decimal digits, 8 hex digits, or the form of DIN 43863-5: type, manufacturer, version and id.
    pub(super) fn parse(text: &str) -> Option<Self> {
        let text = fold_all(text);
        let text = text.trim_start_matches('\'');
        let text = [".0", ",0", ".00", ",00"].iter().find_map(|zeros| text.strip_suffix(zeros)).unwrap_or(text);
        let text = if is_grouped(text) { text.replace(['.', ',', '\''], "") } else { text.to_owned() };
        let text = text.strip_prefix("0x").unwrap_or(&text).replace(' ', "").to_ascii_uppercase();
        let (front, digits) = text.split_at_checked(text.len().saturating_sub(ID_DIGITS))?;
        let is_id = is_decimal(digits) || digits.len() == ID_DIGITS && is_hex(digits);
        let id = u32::from_str_radix(digits, 16).ok().filter(|_| is_id)?;
        let manufacturer = if front.is_empty() { None } else { Some(din_manufacturer(&front.replace('-', ""))?) };
        Some(Self { id, manufacturer })
    }
}

/// `12,345,678`. With one mark it may be a fraction.
fn is_grouped(text: &str) -> bool {
    let groups: Vec<_> = text.split(['.', ',', '\'']).collect();
    matches!(groups.as_slice(), [first, second, third] if is_decimal(first) && second.len() == 3 && third.len() == 3)
}

/// Of `KAM`, `4KAM01` or `04KAM01`.
fn din_manufacturer(front: &str) -> Option<u16> {
    if let Some(code) = manufacturer(front) {
        return Some(code);
    }
    let (medium, rest) = front.split_at_checked(front.len().checked_sub(5)?)?;
    let (letters, version) = rest.split_at_checked(3)?;
    manufacturer(letters).filter(|_| (1..=2).contains(&medium.len()) && is_hex(medium) && is_hex(version))
}

/// The code of three capital letters. A company's name has none.
pub(super) fn manufacturer(text: &str) -> Option<u16> {
    let letters: [u8; 3] = fold_all(text).trim_end_matches('.').as_bytes().try_into().ok()?;
    letters.iter().all(u8::is_ascii_uppercase).then(|| header::manufacturer(letters))
}
