//! The frames of KMP.
//!
//! ```text
//!   80 | address command data.. CRC CRC | 0D      to the meter
//!   40 | address command data.. CRC CRC | 0D      from the meter
//! ```
//!
//! Between the bars, each of 06 0D 1B 40 80 is sent as 1B and its complement. The CRC (polynomial 1021, started at 0, high byte
//! first) is of the bytes before that stuffing.

use std::ops::Range;

use crate::scanner::FrontFault;

const TO_METER: u8 = 0x80;
const FROM_METER: u8 = 0x40;
const STOP: u8 = 0x0D;
const ESCAPE: u8 = 0x1B;
const ACKNOWLEDGEMENT: u8 = 0x06;
const STUFFED: [u8; 5] = [TO_METER, FROM_METER, STOP, ESCAPE, ACKNOWLEDGEMENT];
/// The most bytes of a frame on the wire.
const LONGEST: usize = 512;

/// The address of the meter itself.
pub const METER: u8 = 0x3F;
/// The meter, and the loggers in its top and its base.
const ADDRESSES: [u8; 3] = [METER, 0x7F, 0xBF];

/// The command that asks for the serial number.
pub const GET_SERIAL_NUMBER: u8 = 0x02;
/// The command that asks for up to eight registers.
pub const GET_REGISTER: u8 = 0x10;

/// A sound frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    /// Whether it is a reply.
    pub is_from_meter: bool,
    /// Which part of the meter is asked, or answers.
    pub address: u8,
    /// What is asked, or answered.
    pub command: u8,
    /// Without stuffing.
    pub data: Vec<u8>,
}

impl Frame {
    /// A request to the meter.
    pub const fn request(command: u8, data: Vec<u8>) -> Self {
        Self { is_from_meter: false, address: METER, command, data }
    }

    /// Its bytes on the wire.
    pub fn encode(&self) -> Vec<u8> {
        let mut body = [&[self.address, self.command], self.data.as_slice()].concat();
        body.extend(crc(&body).to_be_bytes());
        let mut wire = vec![if self.is_from_meter { FROM_METER } else { TO_METER }];
        for byte in body {
            if STUFFED.contains(&byte) {
                wire.extend([ESCAPE, !byte]);
            } else {
                wire.push(byte);
            }
        }
        wire.push(STOP);
        wire
    }

    /// The serial number in a reply to [`GET_SERIAL_NUMBER`].
    pub fn serial_number(&self) -> Option<u32> {
        let bytes = self.data.as_slice().try_into().ok()?;
        (self.is_from_meter && self.command == GET_SERIAL_NUMBER).then(|| u32::from_be_bytes(bytes))
    }
}

/// The frame at the front of `bytes`, and how many of them it takes.
pub fn parse(bytes: &[u8]) -> Result<(Frame, usize), FrontFault> {
    let [start @ (TO_METER | FROM_METER), address, ..] = *bytes else { return Err(FrontFault::NoFrame) };
    if !ADDRESSES.contains(&address) {
        return Err(FrontFault::NoFrame);
    }
    let Some(stop) = bytes.iter().take(LONGEST).position(|byte| *byte == STOP) else {
        let truncated = FrontFault::Truncated { length: bytes.len(), needed: bytes.len() + 1 };
        return Err(if bytes.len() < LONGEST { truncated } else { FrontFault::NoFrame });
    };
    let body = unstuffed(bytes.get(1..stop).unwrap_or_default());
    match body.as_slice() {
        [_, command, data @ .., _, _] if crc(&body) == 0 => {
            let frame = Frame { is_from_meter: start == FROM_METER, address, command: *command, data: data.to_vec() };
            Ok((frame, stop + 1))
        }
        _ => Err(FrontFault::BadCrc { offset: stop.saturating_sub(2) }),
    }
}

/// The sound frames in `bytes`, and where each stands.
pub fn all(bytes: &[u8]) -> impl Iterator<Item = (Range<usize>, Frame)> {
    let mut from = 0;
    std::iter::from_fn(move || {
        let found = |at| parse(bytes.get(at..)?).ok().map(|(frame, length)| (at..at + length, frame));
        let (place, frame) = (from..bytes.len()).find_map(found)?;
        from = place.end;
        Some((place, frame))
    })
}

/// Whether `bytes` have the shape of a reply, with a wrong CRC.
pub(crate) fn has_damaged_reply(bytes: &[u8]) -> bool {
    let mut tails = (0..bytes.len()).filter_map(|at| bytes.get(at..));
    tails.any(|tail| tail.starts_with(&[FROM_METER]) && matches!(parse(tail), Err(FrontFault::BadCrc { .. })))
}

/// How many of the bytes at the front of `wire` stand for `count` bytes before stuffing.
pub fn stuffed_length(wire: &[u8], count: usize) -> usize {
    (0..count).fold(0, |length, _| length + if wire.get(length) == Some(&ESCAPE) { 2 } else { 1 })
}

fn unstuffed(wire: &[u8]) -> Vec<u8> {
    let mut bytes = wire.iter();
    let next = || match *bytes.next()? {
        ESCAPE => Some(bytes.next().map_or(ESCAPE, |escaped| !escaped)),
        plain => Some(plain),
    };
    std::iter::from_fn(next).collect()
}

fn crc(bytes: &[u8]) -> u16 {
    const POLYNOMIAL: u16 = 0x1021;
    let shifted = |crc: u16, _| if crc & 0x8000 == 0 { crc << 1 } else { crc << 1 ^ POLYNOMIAL };
    bytes.iter().fold(0, |crc, byte| (0..8).fold(crc ^ u16::from(*byte) << 8, shifted))
}
