//! A meter's key. It is never shown.

use std::fmt;
use std::str::FromStr;

/// An AES-128 key, or the 8 bytes of Diehl's LFSR cipher.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Key(Bytes);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Bytes {
    Aes([u8; 16]),
    Lfsr([u8; 8]),
}

/// Why a text is no key. It does not repeat the text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a key is 32 hex digits, or 16 for Diehl's older meters")]
pub struct KeyFault;

impl Key {
    /// An AES-128 key.
    pub const fn aes(bytes: [u8; 16]) -> Self {
        Self(Bytes::Aes(bytes))
    }

    /// A key of Diehl's LFSR cipher.
    pub const fn lfsr(bytes: [u8; 8]) -> Self {
        Self(Bytes::Lfsr(bytes))
    }

    /// The key of these 16 or 8 bytes.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().map(Self::aes).or_else(|_| bytes.try_into().map(Self::lfsr)).ok()
    }

    /// Only for storing it.
    pub const fn reveal(&self) -> &[u8] {
        match &self.0 {
            Bytes::Aes(bytes) => bytes,
            Bytes::Lfsr(bytes) => bytes,
        }
    }

    pub(super) const fn as_aes(&self) -> Option<&[u8; 16]> {
        if let Bytes::Aes(bytes) = &self.0 { Some(bytes) } else { None }
    }

    pub(super) const fn as_lfsr(&self) -> Option<&[u8; 8]> {
        if let Bytes::Lfsr(bytes) = &self.0 { Some(bytes) } else { None }
    }
}

impl FromStr for Key {
    type Err = KeyFault;

    /// Hex digits; spaces and colons between them are skipped.
    fn from_str(text: &str) -> Result<Self, KeyFault> {
        let (mut number, mut digits) = (0_u128, 0_usize);
        for sign in text.chars().filter(|sign| !sign.is_whitespace() && *sign != ':') {
            number = number << 4 | u128::from(sign.to_digit(16).ok_or(KeyFault)?);
            digits += 1;
        }
        match digits {
            32 => Ok(Self::aes(number.to_be_bytes())),
            16 => Ok(Self::lfsr((number as u64).to_be_bytes())),
            _ => Err(KeyFault),
        }
    }
}

impl fmt::Debug for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Key(..)")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_has_16_or_8_bytes_and_is_never_shown() {
        let key: Key = "00 01:0203040506070809 0a0B0c0D0e0F".parse().expect("a key");
        assert_eq!(key.as_aes(), Some(&std::array::from_fn(|nth| nth as u8)));
        assert_eq!(format!("{key:?}"), "Key(..)");
        assert_eq!("0102030405060708".parse::<Key>().expect("a key").as_lfsr(), Some(&[1, 2, 3, 4, 5, 6, 7, 8]));
        for wrong in ["", "0102", "+102030405060708", &"0".repeat(33), &"g".repeat(32)] {
            assert_eq!(wrong.parse::<Key>().err(), Some(KeyFault), "{wrong}");
        }
    }
}
