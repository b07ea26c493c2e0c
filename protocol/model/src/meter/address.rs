//! Where on its line a meter is reached.
//!
//! ```text
//!   mbus    0 .. 250 | 254 | IIIIIIIIMMMMVVTT      identification, manufacturer, version, medium; FFFF, FF: any
//!                          | IIIIIIII              the identification alone
//!                          | IIIIIIIIMMMMVVTT-FFFFFFFF      and fabrication number, where others share the rest
//!   cjt188  A6 .. A0, 14 digits             modbus  0 .. 247 | 255           lorawan  the DevEUI, 16 digits
//!   kmp, en61107   any | the serial number, which the meter has to report
//! ```
//!
//! An address shows itself so that it is read back as the same. Wildcards in the identification are refused: they name no wired meter.

use std::fmt;

use super::Dialect;
use message_codes::Message;
use message_codes::coded;

/// The CJ/T 188 address whoever is alone on a line answers to.
const EVERYONE: u64 = 0xAA_AAAA_AAAA_AAAA;
/// The part of a CJ/T 188 address that is the meter's number (A4 .. A0); the rest is its maker.
const NUMBER: u64 = 0xFF_FFFF_FFFF;

/// KMP's own address of every meter, which other programs ask for.
const KMP_METER: u32 = 63;

/// Where on its line a meter is reached.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Address {
    /// M-Bus primary address, 0..=250, or 254 for the only meter of a line.
    MbusPrimary(u8),
    /// M-Bus secondary address: identification (8 hex digits as shown), manufacturer code, version, medium.
    MbusSecondary {
        /// Identification number, most significant digit first (as printed on the meter).
        id: u32,
        /// Manufacturer, the 15-bit code of EN 13757-3 clause 5.6; `FFFF` is the wildcard.
        manufacturer: u16,
        /// Version; `FF` is the wildcard.
        version: u8,
        /// Medium; `FF` is the wildcard.
        medium: u8,
    },
    /// CJ/T 188 address: 14 BCD digits, most significant first (A6 .. A0).
    Cjt188([u8; 7]),
    /// Modbus unit, 1..=247; over Modbus TCP also 0 and 255.
    ModbusUnit(u8),
    /// M-Bus secondary address that another meter of the line has too, and the fabrication number that tells them apart.
    MbusEnhanced {
        /// As of [`Address::MbusSecondary`].
        id: u32,
        /// As of [`Address::MbusSecondary`].
        manufacturer: u16,
        /// As of [`Address::MbusSecondary`].
        version: u8,
        /// As of [`Address::MbusSecondary`].
        medium: u8,
        /// Fabrication number, 8 hex digits as shown.
        fabrication: u32,
    },
    /// A LoRaWAN device's DevEUI, most significant byte first.
    DevEui([u8; 8]),
    /// The KMP meter that the head is on. It has to report this serial number, unless that is 0.
    Kmp(u32),
    /// The same of an EN 61107 meter.
    En61107(u32),
}

impl Address {
    /// What an import calls M-Bus whose addresses are read by [`Self::parse_wireless`].
    pub const WIRELESS: &str = "wmbus";
    /// The address of whichever meter an optical head is on.
    pub const ANY: &str = "any";

    /// The dialect this form of address belongs to.
    pub const fn dialect(&self) -> Dialect {
        match self {
            Self::MbusPrimary(_) | Self::MbusSecondary { .. } | Self::MbusEnhanced { .. } => Dialect::Mbus,
            Self::Cjt188(_) => Dialect::Cjt188,
            Self::ModbusUnit(_) => Dialect::Modbus,
            Self::DevEui(_) => Dialect::Lorawan,
            Self::Kmp(_) => Dialect::Kmp,
            Self::En61107(_) => Dialect::En61107,
        }
    }

    /// The serial number that the meter behind an optical head has to report, if any.
    pub const fn optical_serial_number(&self) -> Option<u32> {
        match *self {
            Self::Kmp(number @ 1..) | Self::En61107(number @ 1..) => Some(number),
            _ => None,
        }
    }

    /// Whether it is a secondary address that leaves manufacturer, version or medium open.
    pub const fn has_wildcards(&self) -> bool {
        match *self {
            Self::MbusSecondary { manufacturer, version, medium, .. }
            | Self::MbusEnhanced { manufacturer, version, medium, .. } => {
                manufacturer == 0xFFFF || version == 0xFF || medium == 0xFF
            }
            Self::MbusPrimary(_)
            | Self::Cjt188(_)
            | Self::ModbusUnit(_)
            | Self::DevEui(_)
            | Self::Kmp(_)
            | Self::En61107(_) => false,
        }
    }

    /// Whether only Modbus TCP has it. On a serial line unit 0 is the broadcast, and 255 is reserved.
    pub const fn needs_modbus_tcp(&self) -> bool {
        matches!(self, Self::ModbusUnit(0 | 255))
    }

    /// Reads an address as people write it in import files; the forms are in the module's picture. Eight digits up to
    /// `00000250` are a primary address.
    pub fn parse(dialect: Dialect, text: &str) -> Result<Self, Message> {
        match dialect {
            Dialect::Mbus if text.len() == 16 => Self::parse_secondary(text),
            Dialect::Mbus if text.len() == 25 => Self::parse_enhanced(text),
            Dialect::Mbus => match number(text) {
                Some(primary @ 1..=250) => Ok(Self::MbusPrimary(primary)),
                _ if text.len() == 8 && hex(text).is_some() => Self::parse_secondary(&format!("{text}FFFFFFFF")),
                Some(primary @ (0 | 254)) => Ok(Self::MbusPrimary(primary)),
                _ => Err(coded!(row::MbusAddressWrong { text })),
            },
            Dialect::Cjt188 => Self::parse_cjt188(text),
            Dialect::Lorawan => Self::parse_dev_eui(text),
            Dialect::Kmp => serial_number(text).map(|number| Self::Kmp(if number == KMP_METER { 0 } else { number })),
            Dialect::En61107 => serial_number(text).map(Self::En61107),
            Dialect::Modbus => match number(text) {
                Some(unit @ (0..=247 | 255)) => Ok(Self::ModbusUnit(unit)),
                _ => Err(coded!(row::ModbusAddressWrong { text })),
            },
        }
    }

    /// Reads the address of a wireless M-Bus meter, which has no primary one: up to eight digits are its serial number. An F among
    /// them is a digit: Diehl's older meters send binary numbers.
    pub fn parse_wireless(text: &str) -> Result<Self, Message> {
        let bits = match text.len() {
            1..=8 => hex(text).map(|id| id << 32 | u64::from(u32::MAX)),
            16 => hex(text),
            _ => None,
        };
        bits.map(Self::secondary).ok_or_else(|| coded!(row::WirelessAddressWrong { text }))
    }

    /// Reads an address as it shows itself.
    pub fn from_display(dialect: Dialect, text: &str) -> Option<Self> {
        Self::parse(dialect, text).ok().or_else(|| Self::parse_wireless(text).ok().filter(|_| dialect == Dialect::Mbus))
    }

    /// Whether a selection by it would be answered by many meters, so that only a radio meter can have it.
    pub fn selects_many(&self) -> bool {
        matches!(self, Self::MbusSecondary { id, .. } if has_wildcard(*id))
    }

    /// The dialect with which an import reads it back.
    pub fn import_dialect(&self) -> &'static str {
        if self.selects_many() { Self::WIRELESS } else { self.dialect().name() }
    }

    const fn secondary(bits: u64) -> Self {
        Self::MbusSecondary {
            id: (bits >> 32) as u32,
            manufacturer: (bits >> 16) as u16,
            version: (bits >> 8) as u8,
            medium: bits as u8,
        }
    }

    fn parse_dev_eui(text: &str) -> Result<Self, Message> {
        let digits = text.replace(['-', ':', ' '], "");
        let eui = hex(&digits).filter(|_| digits.len() == 16).ok_or_else(|| coded!(row::DevEuiWrong { text }))?;
        Ok(Self::DevEui(eui.to_be_bytes()))
    }

    fn parse_secondary(text: &str) -> Result<Self, Message> {
        let address = hex(text).map(Self::secondary).ok_or_else(|| coded!(row::MbusSecondaryWrong { text }))?;
        if address.selects_many() {
            return Err(coded!(row::MbusSecondaryOfMany { text }));
        }
        Ok(address)
    }

    fn parse_enhanced(text: &str) -> Result<Self, Message> {
        let wrong = || coded!(row::MbusFabricationWrong { text });
        let (address, number) = text.split_once('-').filter(|(_, number)| number.len() == 8).ok_or_else(wrong)?;
        let fabrication = hex(number).map(|number| number as u32).filter(|number| !has_wildcard(*number));
        match (Self::parse_secondary(address)?, fabrication) {
            (Self::MbusSecondary { id, manufacturer, version, medium }, Some(fabrication)) => {
                Ok(Self::MbusEnhanced { id, manufacturer, version, medium, fabrication })
            }
            _ => Err(wrong()),
        }
    }

    fn parse_cjt188(text: &str) -> Result<Self, Message> {
        let digits = hex(text).filter(|_| text.len() <= 14).ok_or_else(|| coded!(row::Cjt188AddressWrong { text }))?;
        if digits & NUMBER == EVERYONE & NUMBER {
            return Err(coded!(row::Cjt188AddressOfAll { text }));
        }
        let [_, address @ ..] = digits.to_be_bytes();
        Ok(Self::Cjt188(address))
    }
}

/// Whether one of eight digits is F, any digit.
fn has_wildcard(digits: u32) -> bool {
    (0..8).any(|place| digits >> (4 * place) & 0xF == 0xF)
}

/// Decimal digits and nothing else: no sign.
fn number(text: &str) -> Option<u8> {
    text.bytes().all(|c| c.is_ascii_digit()).then(|| text.parse().ok())?
}

/// Of a meter behind an optical head; 0 for any.
fn serial_number(text: &str) -> Result<u32, Message> {
    if text.is_empty() || text.eq_ignore_ascii_case(Address::ANY) {
        return Ok(0);
    }
    let number = text.parse().ok().filter(|_| text.bytes().all(|c| c.is_ascii_digit()));
    number.ok_or_else(|| coded!(row::OpticalAddressWrong { text }))
}

/// Hex digits and nothing else: no sign.
fn hex(text: &str) -> Option<u64> {
    text.bytes().all(|c| c.is_ascii_hexdigit()).then(|| u64::from_str_radix(text, 16).ok())?
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::MbusPrimary(n) | Self::ModbusUnit(n) => n.fmt(f),
            Self::MbusSecondary { id, manufacturer, version, medium } => {
                write!(f, "{id:08X}{manufacturer:04X}{version:02X}{medium:02X}")
            }
            Self::MbusEnhanced { id, manufacturer, version, medium, fabrication } => {
                write!(f, "{id:08X}{manufacturer:04X}{version:02X}{medium:02X}-{fabrication:08X}")
            }
            Self::Cjt188(bytes) => bytes.iter().try_for_each(|b| write!(f, "{b:02X}")),
            Self::DevEui(bytes) => write!(f, "{:016X}", u64::from_be_bytes(*bytes)),
            Self::Kmp(0) | Self::En61107(0) => f.write_str(Self::ANY),
            Self::Kmp(number) | Self::En61107(number) => write!(f, "{number:08}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn remedy(dialect: Dialect, text: &str) -> Message {
        Address::parse(dialect, text).expect_err("refused")
    }

    #[test]
    fn an_address_reads_back_as_it_shows_itself() {
        for (dialect, text) in [
            (Dialect::Mbus, "0"),
            (Dialect::Mbus, "250"),
            (Dialect::Mbus, "254"),
            (Dialect::Mbus, "12345678FFFF01FF"),
            (Dialect::Mbus, "123A5678B4090704"),
            (Dialect::Mbus, "123A5678B4090704-0012345A"),
            (Dialect::Cjt188, "00112233445566"),
            (Dialect::Modbus, "0"),
            (Dialect::Modbus, "247"),
            (Dialect::Modbus, "255"),
            (Dialect::Lorawan, "0018B20000001A2B"),
            (Dialect::Kmp, "any"),
            (Dialect::Kmp, "00471108"),
            (Dialect::En61107, "any"),
            (Dialect::En61107, "65432109"),
        ] {
            assert_eq!(Address::parse(dialect, text).map(|address| address.to_string()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn the_printed_number_alone_selects_any_manufacturer_version_and_medium() {
        let shown = |text| Address::parse(Dialect::Mbus, text).map(|address| address.to_string());
        assert_eq!(shown("04990254").as_deref(), Ok("04990254FFFFFFFF"));
        assert_eq!(shown("00000254").as_deref(), Ok("00000254FFFFFFFF"));
        assert_eq!(shown("00000005").as_deref(), Ok("5"), "a primary address with leading zeros, as in every release");
    }

    #[test]
    fn a_wireless_meter_has_no_primary_address_and_a_dev_eui_may_have_separators() {
        let shown = |address: Result<Address, Message>| address.ok().map(|address| address.to_string());
        assert_eq!(shown(Address::parse_wireless("5")).as_deref(), Some("00000005FFFFFFFF"));
        assert_eq!(shown(Address::parse_wireless("123456789")), None);
        assert_eq!(Address::from_display(Dialect::Mbus, "208962F34C300007").map(|it| it.selects_many()), Some(true));
        let eui = |text| shown(Address::parse(Dialect::Lorawan, text));
        assert_eq!(eui("00-18-b2-00-00-00-1a-2b").as_deref(), Some("0018B20000001A2B"));
        assert_eq!(eui("18B20000001A2B"), None);
    }

    #[test]
    fn a_sign_is_no_digit_in_any_dialect() {
        for (dialect, text) in [
            (Dialect::Mbus, "+5"),
            (Dialect::Mbus, "+23456782C2D0104"),
            (Dialect::Cjt188, "+123"),
            (Dialect::Modbus, "+1"),
            (Dialect::Kmp, "+1"),
        ] {
            assert!(Address::parse(dialect, text).is_err(), "{text}");
        }
    }

    #[test]
    fn wildcards_are_no_meters_address_and_the_words_say_what_they_are_for() {
        for text in ["1234567F2C2D0104", "F2345678"] {
            assert!(remedy(Dialect::Mbus, text).contains("scans"), "{text}");
        }
        for text in ["AAAAAAAAAAAAAA", "1111AAAAAAAAAA", "aaaaaaaaaaaaaa"] {
            assert!(remedy(Dialect::Cjt188, text).contains("scans"), "{text}");
        }
    }

    #[test]
    fn nothing_and_too_much_are_no_address() {
        for text in [
            "",
            "251",
            "253",
            "255",
            "1234567",
            "123A5678B4090704-001234",
            "123A5678B4090704-0012345F",
            "-123A5678B4090704-00123450",
        ] {
            assert!(Address::parse(Dialect::Mbus, text).is_err(), "{text}");
        }
        assert!(Address::parse(Dialect::Cjt188, "").is_err());
        assert!(Address::parse(Dialect::Cjt188, "123456789012345").is_err());
    }
}
