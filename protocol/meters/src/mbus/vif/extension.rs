//! The VIFEs that make a record something else than its plain quantity, by which profiles tell it from others.
//!
//! ```text
//!   86 3C      backward energy: "3C"          86 FF 02   an energy of the maker: "FF02"
//!   86 3B, 86 7D, 86 3D                       the plain energy: forward, times 1000, in Btu
//! ```

use std::fmt;

use serde::{Deserialize, Deserializer, de};

/// The codes of the first eight such VIFEs, the last one lowest.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Extension(u64);

impl Extension {
    /// Of the plain quantity.
    pub const NONE: Self = Self(0);
    /// The absolute value of the negative contributions only.
    pub const BACKWARD: Self = Self::NONE.with(0x3C);
    /// A non-metric unit that is not known.
    pub const NON_METRIC: Self = Self::NONE.with(0x3D);

    /// The same, and one more VIFE.
    #[must_use]
    pub const fn with(self, vife: u8) -> Self {
        if self.0 >> 56 == 0 { Self(self.0 << 8 | (vife & 0x7F) as u64) } else { self }
    }
}

/// As in a telegram: bit 7 of each byte but the last is set.
impl fmt::Display for Extension {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [front @ .., last] = self.0.to_be_bytes();
        front.iter().skip_while(|code| **code == 0).try_for_each(|code| write!(f, "{:02X}", code | 0x80))?;
        write!(f, "{last:02X}")
    }
}

impl<'de> Deserialize<'de> for Extension {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let text = String::deserialize(from)?;
        let digits = text.replace(' ', "");
        let is_bytes = digits.len() % 2 == 0 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
        let bytes = u64::from_str_radix(&digits, 16).ok().filter(|_| is_bytes).map(u64::to_be_bytes);
        let extension = bytes.map(|bytes| bytes.into_iter().fold(Self::NONE, Self::with));
        let wrong = || format!("extension \"{text}\" is no VIFE: write 1 to 8 bytes in hex, such as \"FF02\"");
        extension.filter(|extension| *extension != Self::NONE).ok_or_else(|| de::Error::custom(wrong()))
    }
}
