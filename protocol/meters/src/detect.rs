//! Frames in bytes of which nobody said what they are.
//!
//! ```text
//!   front   FE.. 68 L L 68 .. CS 16  ..      the frame at the front, or what is wrong with it, and where
//!   find    00 7F 68 L L 68 .. CS 16  ..     the first sound frame anywhere
//! ```

use std::ops::Range;

use crate::cjt188::frame as cjt188;
use crate::en61107::message as en61107;
use crate::kmp::frame as kmp;
use crate::mbus::frame as mbus;
use crate::modbus::frame::{self as modbus, Direction};
use crate::modbus::mbap;
pub use crate::scanner::FrontFault;
use crate::scanner::Scanner;
use metering_model::meter::Dialect;

const PREAMBLE: u8 = 0xFE;

/// A sound frame of any dialect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Frame {
    /// Of M-Bus.
    Mbus(mbus::Frame),
    /// Of CJ/T 188.
    Cjt188(cjt188::Frame),
    /// Of Modbus, from the master or to it.
    Modbus(modbus::Frame, Direction),
    /// Of KMP.
    Kmp(kmp::Frame),
    /// Of EN 61107.
    En61107(en61107::Message),
}

/// How frames look on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// M-Bus.
    Mbus,
    /// CJ/T 188.
    Cjt188,
    /// Modbus with a CRC-16.
    ModbusRtu,
    /// Modbus with the header of TCP, and without a checksum.
    ModbusTcp,
    /// KMP.
    Kmp,
    /// EN 61107.
    En61107,
}

impl Format {
    /// What is spoken in such frames.
    pub const fn dialect(self) -> Dialect {
        match self {
            Self::Mbus => Dialect::Mbus,
            Self::Cjt188 => Dialect::Cjt188,
            Self::ModbusRtu | Self::ModbusTcp => Dialect::Modbus,
            Self::Kmp => Dialect::Kmp,
            Self::En61107 => Dialect::En61107,
        }
    }
}

/// How many FE stand in front.
pub fn preamble(bytes: &[u8]) -> usize {
    bytes.iter().take_while(|byte| **byte == PREAMBLE).count()
}

/// The frame behind the preamble, and how many bytes both take. Without a `dialect` whichever is sound.
///
/// # Errors
/// No sound frame stands there. Offsets count from behind the preamble.
pub fn front(bytes: &[u8], dialect: Option<Dialect>) -> Result<(Frame, usize), FrontFault> {
    let preamble = preamble(bytes);
    let rest = bytes.get(preamble..).unwrap_or_default();
    let of_mbus = || mbus::parse(rest).map(|(frame, length)| (Frame::Mbus(frame), length));
    let of_cjt188 = || cjt188::parse(rest).map(|(frame, length)| (Frame::Cjt188(frame), length));
    let of_kmp = || kmp::parse(rest).map(|(frame, length)| (Frame::Kmp(frame), length));
    let found = match dialect {
        Some(Dialect::Mbus) => of_mbus(),
        Some(Dialect::Cjt188) => of_cjt188(),
        Some(Dialect::Modbus) => of_modbus(rest),
        Some(Dialect::Kmp) => of_kmp(),
        Some(Dialect::En61107) => of_en61107(rest),
        Some(Dialect::Lorawan) => Err(FrontFault::NoFrame),
        None => of_mbus()
            .or_else(|fault| of_cjt188().map_err(|other| more_telling(fault, other)))
            // Any byte may begin a Modbus frame: that there is none says nothing.
            .or_else(|fault| of_modbus(rest).map_err(|_| fault))
            .or_else(|fault| of_kmp().map_err(|other| more_telling(fault, other)))
            .or_else(|fault| of_marked_en61107(rest).map_err(|other| more_telling(fault, other))),
    };
    found.map(|(frame, length)| (frame, preamble + length))
}

fn of_en61107(bytes: &[u8]) -> Result<(Frame, usize), FrontFault> {
    en61107::parse(bytes).map(|(message, length)| (Frame::En61107(message), length))
}

/// Among bytes of any dialect, a few that might go on as text say nothing.
fn of_marked_en61107(bytes: &[u8]) -> Result<(Frame, usize), FrontFault> {
    const TELLING_BYTES: usize = 16;
    match of_en61107(bytes) {
        Err(FrontFault::Truncated { length: ..TELLING_BYTES, .. }) => Err(FrontFault::NoFrame),
        Err(_) if !en61107::has_mark(bytes) => Err(FrontFault::NoFrame),
        found => found,
    }
}

/// That of the frame which came nearer to being one.
fn more_telling(one: FrontFault, other: FrontFault) -> FrontFault {
    let rank = |fault: &FrontFault| match fault {
        FrontFault::NoFrame | FrontFault::NoStop { .. } => 0,
        FrontFault::Truncated { .. } => 1,
        FrontFault::BadChecksum { .. } | FrontFault::BadCrc { .. } => 2,
    };
    if rank(&other) > rank(&one) { other } else { one }
}

/// A reply, or else a request: what a frame is follows from its length and its checksum alone.
fn of_modbus(bytes: &[u8]) -> Result<(Frame, usize), FrontFault> {
    let of =
        |direction| modbus::parse(bytes, direction).map(|(frame, length)| (Frame::Modbus(frame, direction), length));
    of(Direction::Replies).or_else(|reply| of(Direction::Requests).map_err(|request| more_telling(reply, request)))
}

/// The first sound frame in `bytes`, and where it stands with its preamble. `direction` tells Modbus frames apart. Where
/// `is_closed`, nothing more will come: what looks like a beginning does not hide the frame behind it.
pub fn find(bytes: &[u8], format: Format, direction: Direction, is_closed: bool) -> Option<(Range<usize>, Frame)> {
    let (end, length, frame) = match format {
        Format::Mbus => {
            let (end, frame) = first(mbus::Scanner::new(), bytes, is_closed)?;
            (end, frame.encode().len(), Frame::Mbus(frame))
        }
        Format::Cjt188 => {
            let (end, frame) = first(cjt188::Scanner::new(), bytes, is_closed)?;
            (end, frame.encode_after(0).len(), Frame::Cjt188(frame))
        }
        Format::ModbusRtu => {
            let (end, frame) = first(modbus::Scanner::new(direction), bytes, is_closed)?;
            (end, frame.encode().len(), Frame::Modbus(frame, direction))
        }
        Format::Kmp => return kmp::all(bytes).next().map(|(place, frame)| (place, Frame::Kmp(frame))),
        Format::En61107 => return en61107::find(bytes).map(|(place, message)| (place, Frame::En61107(message))),
        Format::ModbusTcp => {
            let (end, frame) = first(mbap::Scanner::new(), bytes, is_closed)?;
            let length = frame.encode().len();
            (end, length, Frame::Modbus(modbus::Frame { unit: frame.unit, pdu: frame.pdu }, direction))
        }
    };
    let start = end.saturating_sub(length);
    let before = bytes.get(..start).unwrap_or_default().iter().rev();
    let preamble = before.take_while(|byte| format == Format::Cjt188 && **byte == PREAMBLE).count();
    Some((start - preamble..end, frame))
}

/// The first sound frame, and where it ends.
fn first<F>(mut scanner: Scanner<F>, bytes: &[u8], is_closed: bool) -> Option<(usize, F)> {
    scanner.push(bytes);
    let mut found = std::iter::from_fn(|| scanner.next()).find_map(Result::ok);
    if found.is_none() && is_closed {
        scanner.close_gap();
        found = std::iter::from_fn(|| scanner.next()).find_map(Result::ok);
    }
    found.map(|frame| (bytes.len() - scanner.held(), frame))
}

#[cfg(test)]
mod tests {
    use super::*;

    const REQUEST: [u8; 5] = [0x10, 0x5B, 0x05, 0x60, 0x16];

    #[test]
    fn a_frame_at_the_front_is_told_with_its_length_and_a_fault_with_its_place() {
        let asked = Frame::Mbus(mbus::Frame::Short { control: 0x5B, address: 5 });
        assert_eq!(front(&[&[0xFE][..], &REQUEST, &[0x68]].concat(), None), Ok((asked, 6)));
        assert_eq!(front(&REQUEST[..4], None), Err(FrontFault::Truncated { length: 4, needed: 5 }));
        let damaged = [0x10, 0x5B, 0x05, 0x61, 0x16];
        assert_eq!(front(&damaged, None), Err(FrontFault::BadChecksum { offset: 3, found: 0x61, computed: 0x60 }));
        assert_eq!(front(&[0x10, 0x5B, 0x05, 0x60, 0x17], None), Err(FrontFault::NoStop { offset: 4, found: 0x17 }));
        assert_eq!(front(&[0x00; 9], Some(Dialect::Mbus)), Err(FrontFault::NoFrame));
        let reply = modbus::Frame { unit: 3, pdu: vec![3, 2, 0, 7] };
        assert_eq!(front(&reply.encode(), None), Ok((Frame::Modbus(reply, Direction::Replies), 7)));
    }

    #[test]
    fn a_frame_is_found_behind_noise_with_its_preamble() {
        let frame = cjt188::Frame { meter_type: 0x20, address: [7; 7], control: 1, data: vec![0x90, 0x1F, 0] };
        let bytes = [&[0x00, 0x7F][..], &frame.encode(), &[0x55]].concat();
        let found = find(&bytes, Format::Cjt188, Direction::Replies, false);
        assert_eq!(found, Some((2..bytes.len() - 1, Frame::Cjt188(frame))));
        // 68 20 20 68 begins a frame of 38 bytes, until nothing more comes.
        let bytes = [&[0x68, 0x20, 0x20, 0x68][..], &REQUEST].concat();
        let found = |is_closed| find(&bytes, Format::Mbus, Direction::Requests, is_closed).map(|(range, _)| range);
        assert_eq!((found(false), found(true)), (None, Some(4..9)));
    }
}
