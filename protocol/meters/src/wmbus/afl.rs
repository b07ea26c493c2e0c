//! The authentication and fragmentation layer (EN 13757-7), and the keys that mode 7 derives from it.
//!
//! ```text
//!   90 length FCL(2) | MCL | key information(2) | counter(4) | MAC | message length(2)       FCL says which are there
//! ```

use super::cipher::{self, AesKey};
use super::refusal::Refusal;
use crate::bytes::Cursor;

const KIND: u8 = 0x90;

/// Bits of the fragmentation control field.
mod fcl {
    pub const MORE_FRAGMENTS: u16 = 0x4000;
    pub const CONTROL: u16 = 0x2000;
    pub const LENGTH: u16 = 0x1000;
    pub const COUNTER: u16 = 0x0800;
    pub const MAC: u16 = 0x0400;
    pub const KEY_INFORMATION: u16 = 0x0200;
    pub const FRAGMENT_ID: u16 = 0x00FF;
}

/// A shorter MAC could be guessed.
const SHORTEST_MAC: usize = 8;

/// The fields of the layer. Each is empty where it is absent.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Afl<'a> {
    control: &'a [u8],
    counter: &'a [u8],
    mac: &'a [u8],
    length: &'a [u8],
    /// All that follows the layer.
    pub(super) message: &'a [u8],
}

impl<'a> Afl<'a> {
    /// Reads the layer at the front of `data`, if there is one.
    pub(super) fn read(data: &'a [u8]) -> Result<Self, Refusal> {
        let [KIND, length, rest @ ..] = data else { return Ok(Self { message: data, ..Self::default() }) };
        let (fields, message) = rest.split_at_checked(usize::from(*length)).ok_or(Refusal::Truncated)?;
        let mut fields = Cursor::new(fields);
        let present = fields.array().map(u16::from_le_bytes).ok_or(Refusal::Layout)?;
        if present & fcl::MORE_FRAGMENTS != 0 || present & fcl::FRAGMENT_ID > 1 {
            return Err(Refusal::Fragment);
        }
        let mut field = |bit, length| fields.take(if present & bit == 0 { 0 } else { length }).ok_or(Refusal::Layout);
        let control = field(fcl::CONTROL, 1)?;
        field(fcl::KEY_INFORMATION, 2)?;
        let (counter, mac) = (field(fcl::COUNTER, 4)?, field(fcl::MAC, mac_length(control))?);
        let length = field(fcl::LENGTH, 2)?;
        if fields.is_empty() { Ok(Self { control, counter, mac, length, message }) } else { Err(Refusal::Layout) }
    }

    pub(super) const fn has_mac(&self) -> bool {
        !self.mac.is_empty()
    }

    /// The message counter, where a MAC covers it.
    pub(super) fn counter(&self) -> Option<u32> {
        self.counter.try_into().ok().filter(|_| self.mac.len() >= SHORTEST_MAC).map(u32::from_le_bytes)
    }

    /// The key that this message of the meter `id` is encrypted with.
    pub(super) fn message_key(&self, master: &AesKey, id: u32) -> AesKey {
        self.derive(master, 0x00, id)
    }

    /// Whether the MAC is that of the message.
    pub(super) fn is_authentic(&self, master: &AesKey, id: u32) -> bool {
        let covered = [self.control, self.counter, self.length, self.message];
        cipher::is_cmac(&self.derive(master, 0x01, id), &covered, self.mac)
    }

    /// Key derivation function A.
    fn derive(&self, master: &AesKey, purpose: u8, id: u32) -> AesKey {
        cipher::cmac(master, &[&cipher::block(&[&[purpose], self.counter, &id.to_le_bytes()], 0x07)])
    }
}

/// The bytes of the CMAC that the message control field announces.
fn mac_length(control: &[u8]) -> usize {
    match control.first().map(|control| control & 0x0F) {
        Some(3) => 2,
        Some(kind @ 4..=7) => 4 * (usize::from(kind) - 3),
        _ => 0,
    }
}
