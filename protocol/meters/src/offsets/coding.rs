//! How an integer stands in its bytes.

use serde::Deserialize;

use crate::bytes::bcd_decode;

/// An integer without sign, with sign or in decimal digits; its bits; and its byte order.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Coding {
    U8,
    I8,
    U16Be,
    I16Be,
    U16Le,
    I16Le,
    U24Be,
    U24Le,
    U32Be,
    I32Be,
    U32Le,
    I32Le,
    Bcd8,
    Bcd16Be,
    Bcd16Le,
    Bcd24Be,
    Bcd24Le,
    Bcd32Be,
    Bcd32Le,
}

impl Coding {
    pub(crate) const fn length(self) -> usize {
        match self {
            Self::U8 | Self::I8 | Self::Bcd8 => 1,
            Self::U16Be | Self::I16Be | Self::U16Le | Self::I16Le | Self::Bcd16Be | Self::Bcd16Le => 2,
            Self::U24Be | Self::U24Le | Self::Bcd24Be | Self::Bcd24Le => 3,
            Self::U32Be | Self::I32Be | Self::U32Le | Self::I32Le | Self::Bcd32Be | Self::Bcd32Le => 4,
        }
    }

    pub(crate) const fn is_signed(self) -> bool {
        matches!(self, Self::I8 | Self::I16Be | Self::I16Le | Self::I32Be | Self::I32Le)
    }

    pub(crate) const fn is_decimal(self) -> bool {
        use Coding::{Bcd8, Bcd16Be, Bcd16Le, Bcd24Be, Bcd24Le, Bcd32Be, Bcd32Le};
        matches!(self, Bcd8 | Bcd16Be | Bcd16Le | Bcd24Be | Bcd24Le | Bcd32Be | Bcd32Le)
    }

    const fn is_low_first(self) -> bool {
        use Coding::{Bcd16Le, Bcd24Le, Bcd32Le, I16Le, I32Le, U16Le, U24Le, U32Le};
        matches!(self, U16Le | I16Le | U24Le | U32Le | I32Le | Bcd16Le | Bcd24Le | Bcd32Le)
    }

    /// The number at offset `at`; `None` beyond the end of `bytes`, and for a digit that is not decimal.
    pub(crate) fn number(self, bytes: &[u8], at: u8) -> Option<i64> {
        let bytes = bytes.get(usize::from(at)..)?.get(..self.length())?.iter();
        let push = |number: i64, byte: &u8| number << 8 | i64::from(*byte);
        let bits = if self.is_low_first() { bytes.rev().fold(0, push) } else { bytes.fold(0, push) };
        if self.is_decimal() {
            return bcd_decode(&bits.to_le_bytes())?.try_into().ok();
        }
        let spare = 64 - 8 * self.length();
        Some(if self.is_signed() { bits << spare >> spare } else { bits })
    }

    /// Says so if its bytes cannot hold the number that means "no sensor".
    pub(crate) fn absent_fault(self, absent: Option<i64>) -> Option<String> {
        let count = if self.is_decimal() { 100_i64 } else { 256 }.pow(self.length() as u32);
        let least = if self.is_signed() { -count / 2 } else { 0 };
        let absent = absent.filter(|absent| !(least..least + count).contains(absent))?;
        Some(format!("absent = {absent} does not fit its type: correct one of them"))
    }
}
