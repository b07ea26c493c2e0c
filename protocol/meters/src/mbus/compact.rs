//! Compact frames: values whose DIFs and VIFs were told once (EN 13757-3 annex "compact M-Bus profile").
//!
//! ```text
//!   full frame       header |                                   DIF VIF value | DIF VIF value | ..
//!   format frame     header | length | signature |               DIF VIF       | DIF VIF       | ..
//!   compact frame    header |          signature | CRC of full |         value |         value | ..
//!
//!   signature = CRC of all DIF VIF        CRC of full = CRC of all DIF VIF value
//! ```
//!
//! A format is learned from a format frame whose signature is right, or from any full frame. An expanded frame is the full one
//! byte for byte, but for its fillers: both CRCs are checked. The number of formats kept is bounded: the ones last learned stay.

use std::collections::VecDeque;

use super::frame::ci;
use super::header;
use super::kind::compact_header;
use super::payload::Payload;
use super::record::{dif, skip_block};
use super::value::{fixed_length, variable_length};
use crate::bytes::{Cursor, crc16};

/// The most formats kept, of one line or less.
pub const MOST_FORMATS: usize = 64;
/// The coding whose value begins with its length.
const VARIABLE: u8 = 0xD;

/// Formats by their signatures.
#[derive(Debug, Clone)]
pub struct Formats {
    known: VecDeque<Format>,
    limit: usize,
}

/// The DIFs and VIFs of a full frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Format {
    signature: u16,
    blocks: Vec<u8>,
}

impl Format {
    /// The format of a format frame or of a full frame behind control information `kind`, if it has one.
    pub fn of(kind: u8, data: &[u8]) -> Option<Self> {
        let blocks = match kind {
            ci::FORMAT => told(data)?,
            ci::FORMAT_SHORT => told(data.get(header::SHORT_LENGTH..)?)?,
            ci::FORMAT_LONG => told(data.get(header::LENGTH..)?)?,
            ci::LONG_HEADER | ci::SHORT_HEADER | ci::NO_HEADER => blocks(data.get(Payload::header_length(kind)..)?)?,
            _ => return None,
        };
        Some(Self::from_bytes(blocks))
    }

    /// The format that was stored as [`Format::bytes`]. Damaged bytes have another signature, and fit no frame.
    pub fn from_bytes(blocks: Vec<u8>) -> Self {
        Self { signature: crc16(&blocks), blocks }
    }

    /// DIF and VIF of each record, as a format frame has them: all that has to be stored.
    pub fn bytes(&self) -> &[u8] {
        &self.blocks
    }

    /// The CRC by which compact frames name it.
    pub const fn signature(&self) -> u16 {
        self.signature
    }
}

/// Why a compact frame is not read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CompactFault {
    /// Not a compact frame, or cut off in its header.
    #[error("not a whole compact frame")]
    Cut,
    /// Nobody told this format.
    #[error("compact frame of format {0:04X}, which neither a format frame nor a full frame told")]
    UnknownFormat(u16),
    /// The values do not fill the format, or the CRC of the full frame is another.
    #[error("compact frame does not fit its format {0:04X}")]
    Misfit(u16),
}

impl Default for Formats {
    fn default() -> Self {
        Self::with_limit(MOST_FORMATS)
    }
}

impl Formats {
    /// None known, and room for [`MOST_FORMATS`].
    pub fn new() -> Self {
        Self::default()
    }

    /// None known, and room for `limit`.
    pub const fn with_limit(limit: usize) -> Self {
        Self { known: VecDeque::new(), limit }
    }

    /// The formats, the one last learned last.
    pub fn iter(&self) -> impl Iterator<Item = &Format> {
        self.known.iter()
    }

    /// Adds a format; whether it is new. Two formats may have one signature: the CRC of the full frame tells them apart.
    pub fn insert(&mut self, format: Format) -> bool {
        let is_new = !self.known.contains(&format);
        self.known.retain(|known| *known != format);
        self.known.push_back(format);
        if self.known.len() > self.limit {
            self.known.pop_front();
        }
        is_new
    }

    /// Learns the format of a format frame or of a full frame behind control information `kind`; its signature, if
    /// there was one to learn.
    pub fn learn(&mut self, kind: u8, data: &[u8]) -> Option<u16> {
        let format = Format::of(kind, data)?;
        let signature = format.signature;
        self.insert(format);
        Some(signature)
    }

    /// The full frame that the compact frame behind control information `kind` stands for: its control information and
    /// data.
    pub fn expand(&self, kind: u8, data: &[u8]) -> Result<(u8, Vec<u8>), CompactFault> {
        let full_kind = match kind {
            ci::COMPACT => ci::NO_HEADER,
            ci::COMPACT_SHORT => ci::SHORT_HEADER,
            _ => ci::LONG_HEADER,
        };
        let mut cursor = Cursor::new(data);
        let header = compact_header(kind).and_then(|length| cursor.take(length)).ok_or(CompactFault::Cut)?;
        let signature = cursor.array().map(u16::from_le_bytes).ok_or(CompactFault::Cut)?;
        let crc = cursor.array().map(u16::from_le_bytes).ok_or(CompactFault::Cut)?;
        let mut known = self.known.iter().rev().filter(|format| format.signature == signature).peekable();
        known.peek().ok_or(CompactFault::UnknownFormat(signature))?;
        let records = known.find_map(|format| fill(&format.blocks, cursor).filter(|records| crc16(records) == crc));
        let records = records.ok_or(CompactFault::Misfit(signature))?;
        Ok((full_kind, [header, &records].concat()))
    }
}

/// The blocks a format frame tells, where its signature is theirs; the length before it may be left out. Fillers may
/// follow, and 2F is a VIF as well: only the signature tells where the blocks end.
fn told(data: &[u8]) -> Option<Vec<u8>> {
    [1, 0].into_iter().find_map(|before| {
        let mut cursor = Cursor::new(data.get(before..)?);
        let signature = cursor.array().map(u16::from_le_bytes)?;
        let mut ends = std::iter::successors(Some(cursor.rest()), |blocks| blocks.strip_suffix(&[dif::FILLER]));
        ends.find(|blocks| crc16(blocks) == signature).map(<[u8]>::to_vec)
    })
}

/// The blocks of a full frame's records; none where maker's data stand behind them, for these have no format.
fn blocks(records: &[u8]) -> Option<Vec<u8>> {
    let (mut cursor, mut blocks) = (Cursor::new(records), Vec::new());
    while let Some(first) = cursor.peek() {
        if first == dif::FILLER {
            cursor.byte();
            continue;
        }
        let (coding, block) = skip_block(&mut cursor)?;
        blocks.extend(block);
        cursor.take(value_length(coding, &mut cursor.clone())?)?;
    }
    (!blocks.is_empty()).then_some(blocks)
}

/// Values behind their blocks, in turn; `None` where either has more than the other.
fn fill(blocks: &[u8], mut values: Cursor<'_>) -> Option<Vec<u8>> {
    let mut records = Vec::with_capacity(blocks.len() + values.rest().len());
    let mut blocks = Cursor::new(blocks);
    while !blocks.is_empty() {
        let (coding, block) = skip_block(&mut blocks)?;
        records.extend(block);
        records.extend(values.take(value_length(coding, &mut values.clone())?)?);
    }
    values.rest().iter().all(|byte| *byte == dif::FILLER).then_some(records)
}

/// The bytes of a value with its LVAR, where it has one.
fn value_length(coding: u8, values: &mut Cursor<'_>) -> Option<usize> {
    if coding == VARIABLE {
        return variable_length(values.byte()?).ok().map(|length| length + 1);
    }
    fixed_length(coding).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Kamstrup Multical 21, id 76348799: the records of a full frame, and a compact frame of the same values.
    const FULL: [u8; 23] = [
        0x02, 0xFF, 0x20, 0x71, 0x00, 0x04, 0x13, 0x08, 0x19, 0x00, 0x00, 0x44, 0x13, 0x08, 0x19, 0x00, 0x00, 0x61,
        0x5B, 0x7F, 0x61, 0x67, 0x13,
    ];
    const COMPACT: [u8; 16] =
        [0xED, 0xA8, 0x6A, 0xB6, 0x71, 0x00, 0x08, 0x19, 0x00, 0x00, 0x08, 0x19, 0x00, 0x00, 0x7F, 0x13];
    const BLOCKS: [u8; 11] = [0x02, 0xFF, 0x20, 0x04, 0x13, 0x44, 0x13, 0x61, 0x5B, 0x61, 0x67];

    #[test]
    fn a_full_frame_tells_the_format_and_the_compact_frame_is_the_full_frame_again() {
        let mut formats = Formats::new();
        assert_eq!(formats.learn(ci::NO_HEADER, &FULL), Some(0xA8ED));
        assert_eq!(formats.expand(ci::COMPACT, &COMPACT), Ok((ci::NO_HEADER, FULL.to_vec())));
        let short = [&[7, 0, 0, 0], &COMPACT[..]].concat();
        let full = [&[7, 0, 0, 0], &FULL[..]].concat();
        assert_eq!(formats.expand(ci::COMPACT_SHORT, &short), Ok((ci::SHORT_HEADER, full)));
        let (long, full) = ([&[7; 12], &COMPACT[..]].concat(), [&[7; 12], &FULL[..]].concat());
        assert_eq!(formats.expand(ci::FIXED, &long), Ok((ci::LONG_HEADER, full)));
    }

    #[test]
    fn a_format_frame_tells_it_too_if_its_signature_holds() {
        let frame = [&[13, 0xED, 0xA8], &BLOCKS[..]].concat();
        let mut formats = Formats::new();
        assert_eq!(formats.learn(ci::FORMAT, &frame), Some(0xA8ED));
        assert!(formats.expand(ci::COMPACT, &COMPACT).is_ok());
        let mut formats = Formats::new();
        assert_eq!(formats.learn(ci::FORMAT_SHORT, &[&[0; 4], &frame[..]].concat()), Some(0xA8ED));
        assert_eq!(formats.learn(ci::FORMAT_LONG, &[&[0; 12], &frame[..]].concat()), Some(0xA8ED));
        for at in 1..frame.len() {
            let mut wrong = frame.clone();
            *wrong.get_mut(at).expect("in the frame") ^= 1;
            assert_eq!(Formats::new().learn(ci::FORMAT, &wrong), None, "{at}");
        }
    }

    #[test]
    fn an_unknown_format_and_a_wrong_crc_are_refused() {
        let mut formats = Formats::new();
        assert_eq!(formats.expand(ci::COMPACT, &COMPACT), Err(CompactFault::UnknownFormat(0xA8ED)));
        formats.learn(ci::NO_HEADER, &FULL);
        for at in 2..COMPACT.len() {
            let mut wrong = COMPACT;
            *wrong.get_mut(at).expect("in the frame") ^= 0x10;
            assert_eq!(formats.expand(ci::COMPACT, &wrong), Err(CompactFault::Misfit(0xA8ED)), "{at}");
        }
        let longer = [&COMPACT[..], &[0]].concat();
        assert_eq!(formats.expand(ci::COMPACT, &longer), Err(CompactFault::Misfit(0xA8ED)));
        assert_eq!(formats.expand(ci::COMPACT, COMPACT.first_chunk::<3>().expect("three")), Err(CompactFault::Cut));
    }

    #[test]
    fn the_formats_kept_are_bounded_and_the_last_ones() {
        let mut formats = Formats::new();
        for nth in 0..=MOST_FORMATS as u8 {
            formats.learn(ci::NO_HEADER, &[0x01, 0xFF, nth, 9]);
        }
        assert_eq!(formats.known.len(), MOST_FORMATS);
        assert!(formats.known.iter().all(|format| format.blocks != [0x01, 0xFF, 0]));
        assert_eq!(formats.learn(ci::NO_HEADER, &[0x0F, 1, 2]), None);
    }

    #[test]
    fn fillers_are_no_part_of_a_format_or_of_the_values() {
        let padded = |data: &[u8]| [data, &[dif::FILLER; 3]].concat();
        let full = Format::of(ci::NO_HEADER, &padded(&[&[dif::FILLER; 2], &FULL[..]].concat())).expect("a format");
        assert_eq!(Format::of(ci::FORMAT, &padded(&[&[13, 0xED, 0xA8], &BLOCKS[..]].concat())), Some(full.clone()));
        let mut formats = Formats::new();
        assert_eq!([formats.insert(full.clone()), formats.insert(full)], [true, false]);
        assert_eq!(formats.expand(ci::COMPACT, &padded(&COMPACT)), Ok((ci::NO_HEADER, FULL.to_vec())));
    }

    #[test]
    fn a_value_of_variable_length_brings_its_length_with_it() {
        let full = [0x0D, 0xFD, 0x11, 2, b'b', b'a', 0x01, 0x13, 7];
        let mut formats = Formats::new();
        let signature = formats.learn(ci::NO_HEADER, &full).expect("a format");
        let other = [0x0D, 0xFD, 0x11, 3, b'c', b'b', b'a', 0x01, 0x13, 8];
        let compact = [&signature.to_le_bytes()[..], &crc16(&other).to_le_bytes(), &[3, b'c', b'b', b'a', 8]].concat();
        assert_eq!(formats.expand(ci::COMPACT, &compact), Ok((ci::NO_HEADER, other.to_vec())));
    }
}
