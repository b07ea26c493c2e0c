//! Who sent a telegram.

use std::fmt;

use metering_model::meter::Address;

/// Manufacturer, id, version and device type as the link layer sends them. Ciphers take them in this order.
pub(super) type WireAddress = [u8; 8];

/// The device types that decide how a telegram is read (EN 13757-7).
pub(super) mod medium {
    pub const HEAT: u8 = 0x04;
    pub const WARM_WATER: u8 = 0x06;
    pub const WATER: u8 = 0x07;
    pub const ALLOCATOR: u8 = 0x08;
    pub const COLD_WATER: u8 = 0x16;
}

/// The address of a meter or of its radio adapter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Sender {
    /// Identification, as hex digits: 12345678 is `0x1234_5678`.
    pub id: u32,
    /// Manufacturer, 15 bits of three letters.
    pub manufacturer: u16,
    /// Version.
    pub version: u8,
    /// Device type.
    pub medium: u8,
}

impl Sender {
    /// Bit 15 of the manufacturer is no part of its letters, and is dropped.
    pub(super) const fn of(address: WireAddress) -> Self {
        let [m0, m1, id @ .., version, medium] = address;
        Self { id: u32::from_le_bytes(id), manufacturer: u16::from_le_bytes([m0, m1 & 0x7F]), version, medium }
    }

    /// The same as a secondary address of wired M-Bus.
    pub const fn address(&self) -> Address {
        let Self { id, manufacturer, version, medium } = *self;
        Address::MbusSecondary { id, manufacturer, version, medium }
    }

    /// Whether its manufacturer has one of these codes.
    pub(super) fn is_by(&self, makers: &[&[u8; 3]]) -> bool {
        makers.iter().any(|letters| crate::mbus::header::manufacturer(**letters) == self.manufacturer)
    }
}

impl fmt::Display for Sender {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address().fmt(f)
    }
}

/// The address of a long header, which has the id before the manufacturer.
pub(super) const fn in_link_order([i0, i1, i2, i3, m0, m1, version, medium]: [u8; 8]) -> WireAddress {
    [m0, m1, i0, i1, i2, i3, version, medium]
}
