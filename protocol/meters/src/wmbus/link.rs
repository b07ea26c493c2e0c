//! The link layer (EN 13757-4): frame formats A and B, and their CRCs.
//!
//! ```text
//!   A   L C M A(6) crc | 16 bytes crc | .. | rest crc            L counts no CRC
//!   B   L C M A(6) up to byte 125 crc | rest crc                 L counts the CRCs
//! ```

use std::borrow::Cow;

use super::refusal::Refusal;
use crate::bytes::crc16;

/// Bytes of L, C and the address.
pub(super) const HEADER: usize = 10;
const CRC: usize = 2;
/// The first block of format A, and each further one, with its CRC.
const FIRST_A: usize = HEADER + CRC;
const BLOCK_A: usize = 16 + CRC;
/// The longest block of format B, with its CRC.
const BLOCK_B: usize = 128;

/// How a receiver hands over a frame.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Framing {
    /// Format A with its CRCs.
    A,
    /// Format B with its CRCs.
    B,
    /// Without CRCs: the receiver has checked them, and L counts what is left.
    Stripped,
}

impl Framing {
    /// The framing that `bytes` seem to have. A damaged frame B of one block looks like a stripped frame, so a caller that
    /// knows its receiver names the framing instead.
    pub fn detect(bytes: &[u8]) -> Self {
        let is_sound = |block: &[u8]| checked(block).is_some();
        if bytes.get(..FIRST_A).is_some_and(is_sound) || Self::A.length(bytes) == Some(bytes.len()) {
            Self::A
        } else if bytes.chunks(BLOCK_B).any(is_sound) {
            Self::B
        } else {
            Self::Stripped
        }
    }

    /// The length of the frame that begins with `bytes`.
    pub(crate) fn length(self, bytes: &[u8]) -> Option<usize> {
        let counted = 1 + usize::from(*bytes.first()?);
        let crcs = if self == Self::A { 1 + counted.saturating_sub(HEADER).div_ceil(BLOCK_A - CRC) } else { 0 };
        Some(counted + CRC * crcs)
    }

    /// The frame from L on, with its CRCs checked and removed.
    pub(super) fn strip(self, bytes: &[u8]) -> Result<Cow<'_, [u8]>, Refusal> {
        match self.length(bytes).and_then(|length| bytes.len().checked_sub(length)) {
            None => return Err(Refusal::Truncated),
            Some(0) => {}
            Some(more) => return Err(Refusal::TooLong(more)),
        }
        match self {
            Self::A => joined(bytes, FIRST_A, BLOCK_A).map(Cow::Owned),
            Self::B => joined(bytes, BLOCK_B, BLOCK_B).map(Cow::Owned),
            Self::Stripped => Ok(Cow::Borrowed(bytes)),
        }
    }
}

/// Returns the wired protocol of which `bytes` are a whole frame. Its first byte would pass for the length of a telegram.
pub(super) fn wired_protocol(bytes: &[u8]) -> Option<&'static str> {
    let has_sum = |summed: &[u8], sum: u8| summed.iter().fold(0, |all: u8, byte| all.wrapping_add(*byte)) == sum;
    let preamble = bytes.iter().take_while(|byte| **byte == 0xFE).count();
    let [frame @ .., sum, 0x16] = bytes.get(preamble..)? else { return None };
    match frame {
        [0x68, length, again, 0x68, data @ ..] if length == again && data.len() == usize::from(*length) => {
            has_sum(data, *sum).then_some("wired M-Bus")
        }
        [0x68, _, _, _, _, _, _, _, _, _, length, data @ ..] if data.len() == usize::from(*length) => {
            has_sum(frame, *sum).then_some("CJ/T 188")
        }
        _ => None,
    }
}

/// The data of a first block and of further ones, by their lengths.
fn joined(bytes: &[u8], first: usize, further: usize) -> Result<Vec<u8>, Refusal> {
    let (front, rest) = bytes.split_at(first.min(bytes.len()));
    let (mut frame, mut end) = (Vec::with_capacity(bytes.len()), 0);
    for block in std::iter::once(front).chain(rest.chunks(further)) {
        end += block.len();
        frame.extend_from_slice(checked(block).ok_or(Refusal::BadCrc(end.saturating_sub(CRC)))?);
    }
    Ok(frame)
}

/// The data of a block whose CRC fits.
fn checked(block: &[u8]) -> Option<&[u8]> {
    let (data, crc) = block.split_last_chunk()?;
    (!data.is_empty() && crc16(data) == u16::from_be_bytes(*crc)).then_some(data)
}
