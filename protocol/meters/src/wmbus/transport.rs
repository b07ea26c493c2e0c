//! The transport layer (EN 13757-7): its headers, and security modes 5 and 7.
//!
//! ```text
//!   full 78  compact 79  format 69     no header
//!        7A          7B         6A     ACC status configuration(2)
//!        72          73         6B     id manufacturer version type, then the same: this address is the meter
//!
//!   configuration   bits 8-12 mode, bits 4-7 encrypted blocks; one byte more in mode 7. What follows the blocks is clear.
//! ```

use super::afl::Afl;
use super::cipher::{self, AesKey, BLOCK};
use super::refusal::Refusal;
use super::security::Security;
use super::sender::{Sender, WireAddress, in_link_order};
use crate::bytes::Cursor;
use crate::mbus::encryption::{DECRYPTED, announced};
use crate::mbus::frame::ci;
use crate::mbus::header::{self, Status};

/// A transport header and what it leads.
#[derive(Debug, Clone, Copy)]
pub(super) struct Transport<'a> {
    afl: Afl<'a>,
    /// The control information that the same data would have without a header.
    pub(super) kind: u8,
    /// Of the long header, else of the link layer.
    pub(super) address: WireAddress,
    pub(super) access: Option<u8>,
    pub(super) status: Status,
    mode: u8,
    /// Bytes that the configuration announces as encrypted.
    encrypted: usize,
    pub(super) body: &'a [u8],
}

impl<'a> Transport<'a> {
    /// Reads the AFL and the header in `data`, which the device with the address `link` sent.
    pub(super) fn read(link: WireAddress, data: &'a [u8]) -> Result<Self, Refusal> {
        let afl = Afl::read(data)?;
        let mut cursor = Cursor::new(afl.message);
        let sent = cursor.byte().ok_or(Refusal::Truncated)?;
        let kind = match sent {
            ci::SHORT_HEADER | ci::LONG_HEADER => ci::NO_HEADER,
            ci::COMPACT_SHORT | COMPACT_LONG => ci::COMPACT,
            ci::FORMAT_SHORT | ci::FORMAT_LONG => ci::FORMAT,
            bare => bare,
        };
        let address = match sent {
            ci::LONG_HEADER | COMPACT_LONG | ci::FORMAT_LONG => cursor.array().map(in_link_order),
            _ => Some(link),
        };
        let address = address.ok_or(Refusal::Truncated)?;
        let header = (sent != kind).then(|| cursor.array().ok_or(Refusal::Truncated)).transpose()?;
        let [access, status, configuration @ ..]: [u8; 4] = header.unwrap_or_default();
        let (mode, encrypted) = announced(configuration);
        if mode == 7 {
            cursor.byte().ok_or(Refusal::Truncated)?;
        }
        let (access, status) = (header.map(|_| access), Status(status));
        Ok(Self { afl, kind, address, access, status, mode, encrypted, body: cursor.rest() })
    }

    pub(super) fn security(&self) -> Security {
        match (self.mode, self.afl.counter()) {
            // One changed bit makes a short header none, and its cipher text records: a MAC tells that it was not sent so.
            (0, _) if !self.afl.has_mac() => Security::None,
            (5, _) if self.encrypted == 0 && self.body.starts_with(&DECRYPTED) => Security::None,
            (5, _) => Security::Mode5,
            (7, Some(counter)) => Security::Mode7 { counter },
            (mode, _) => Security::Other(mode),
        }
    }

    /// The plain body. Without a key it is taken as it is; if the header names a cipher, it must begin with 2F 2F either way.
    pub(super) fn open(&self, key: Option<&AesKey>) -> Result<Vec<u8>, Refusal> {
        let mut body = self.body.to_vec();
        let mut is_authentic = true;
        match (self.security(), key) {
            (Security::None, _) => return Ok(body),
            (Security::Mode5, Some(key)) => {
                let iv = cipher::mode5_iv(&self.address, self.access.unwrap_or_default());
                cipher::decrypt_cbc(key, &iv, self.blocks(&mut body)?);
            }
            (Security::Mode7 { .. }, Some(key)) => {
                let id = Sender::of(self.address).id;
                is_authentic = self.afl.is_authentic(key, id);
                cipher::decrypt_cbc(&self.afl.message_key(key, id), &[0; BLOCK], self.blocks(&mut body)?);
            }
            (Security::Other(mode), Some(_)) => return Err(Refusal::Mode(mode)),
            _ => {}
        }
        if !body.starts_with(&DECRYPTED) {
            return Err(Refusal::WrongKey);
        }
        body.drain(..DECRYPTED.len());
        if is_authentic { Ok(body) } else { Err(Refusal::BadMac) }
    }

    /// The encrypted part of `body`. A header that names a cipher but no blocks may stand before cipher text all the same.
    fn blocks<'b>(&self, body: &'b mut [u8]) -> Result<&'b mut [u8], Refusal> {
        let length = if self.encrypted == 0 { body.len() } else { self.encrypted };
        body.get_mut(..length.max(BLOCK)).ok_or(Refusal::Truncated)
    }
}

/// Whether `data` are nothing, or only a transport header that announces nothing. A meter sends so to say that it listens.
pub(super) const fn has_no_data(data: &[u8]) -> bool {
    match data {
        [] => true,
        [0x8A, rest @ ..] => rest.len() == header::SHORT_LENGTH,
        [0x80 | 0x8B, rest @ ..] => rest.len() == header::LENGTH,
        _ => false,
    }
}

/// On the wire the same value also stands for the fixed structure, which no radio sends.
const COMPACT_LONG: u8 = ci::FIXED;
