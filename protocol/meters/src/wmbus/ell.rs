//! The extended link layer (EN 13757-4), which Kamstrup encrypts in.
//!
//! ```text
//!   8C  CC ACC                           8E  the same with the receiver's address behind ACC
//!   8D  CC ACC SN(4) | CRC(2) data       8F  likewise; SN bits 29-31 say whether CRC and data are encrypted
//! ```

use std::borrow::Cow;

use super::cipher::{self, AesKey};
use super::link;
use super::refusal::Refusal;
use super::security::Security;
use super::sender::WireAddress;
use crate::bytes::{Cursor, crc16};

/// The bits of CC that no repeater changes.
const UNREPEATED: u8 = 0xED;

/// The layer, or its absence.
#[derive(Debug, Clone, Copy)]
pub(super) struct Ell<'a> {
    control: u8,
    /// The session number; with it, the data begin with their CRC.
    session: Option<[u8; 4]>,
    /// Where the data begin in a frame without link CRCs.
    offset: usize,
    data: &'a [u8],
}

impl<'a> Ell<'a> {
    /// Reads the layer from what follows the link header.
    pub(super) fn read(data: &'a [u8]) -> Result<Self, Refusal> {
        let mut cursor = Cursor::new(data);
        let Some(kind @ 0x8C..=0x8F) = cursor.byte() else {
            return Ok(Self { control: 0, session: None, offset: link::HEADER, data });
        };
        let [control, _access] = cursor.array().ok_or(Refusal::Truncated)?;
        if kind >= 0x8E {
            cursor.take(size_of::<WireAddress>()).ok_or(Refusal::Truncated)?;
        }
        let session = (kind & 1 == 1).then(|| cursor.array().ok_or(Refusal::Truncated)).transpose()?;
        Ok(Self { control, session, offset: link::HEADER + data.len() - cursor.rest().len(), data: cursor.rest() })
    }

    pub(super) fn security(&self) -> Security {
        match self.session.map_or(0, |[.., top]| top >> 5) {
            0 => Security::None,
            1 => Security::LinkCtr,
            reserved => Security::Other(reserved),
        }
    }

    /// What the layer carries. Without a key the data are taken as they are; their CRC must fit either way.
    pub(super) fn open(&self, address: &WireAddress, key: Option<&AesKey>) -> Result<Cow<'a, [u8]>, Refusal> {
        let Some(session) = &self.session else { return Ok(Cow::Borrowed(self.data)) };
        let Some(key) = key.filter(|_| self.security() == Security::LinkCtr) else {
            return self.checked(self.data).map(Cow::Borrowed);
        };
        let mut data = self.data.to_vec();
        cipher::decrypt_ctr(key, &cipher::block(&[address, &[self.control & UNREPEATED], session], 0), &mut data);
        let crc = data.len() - self.checked(&data)?.len();
        data.drain(..crc);
        Ok(Cow::Owned(data))
    }

    /// What follows the CRC, if that fits.
    fn checked<'d>(&self, data: &'d [u8]) -> Result<&'d [u8], Refusal> {
        let (crc, rest) = data.split_first_chunk().ok_or(Refusal::Truncated)?;
        let misfit = if self.security() == Security::None { Refusal::BadCrc(self.offset) } else { Refusal::WrongKey };
        if crc16(rest) == u16::from_le_bytes(*crc) { Ok(rest) } else { Err(misfit) }
    }
}
