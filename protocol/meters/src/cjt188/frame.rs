//! The one frame of CJ/T 188 (2004 and 2018, clause "data link layer"), both ways.
//!
//! ```text
//!   FE.. 68 T A0..A6 C L data(L) CS 16      CS = sum from 68 to the last data byte
//!           |  |     |     |
//!           |  |     |     +- DI (2) SER (1) and what belongs to them
//!           |  |     +- bit 7 from the meter, bit 6 error, 01 read, 04 write
//!           |  +- least significant byte first
//!           +- kind of meter
//! ```
//!
//! A frame with a C that nobody sends (a request with the error bit, a reserved function) counts as noise, in which such frames
//! come up by chance.

use crate::bytes::checksum;
use crate::scanner::{self, FrontFault, Probe, summed};

pub use super::control;
pub use crate::scanner::FrameFault;

/// The address everyone answers to: for lines with one meter.
pub const ANYONE: [u8; 7] = [0xAA; 7];
/// The most data bytes a frame carries (reads 64h, writes 32h).
pub const MOST_DATA: usize = 0x64;
/// The most bytes a frame has, without the preamble.
pub const LONGEST: usize = MOST_DATA + AROUND_DATA;
/// Bytes before and behind the data.
const AROUND_DATA: usize = 13;

const PREAMBLE: u8 = 0xFE;
const START: u8 = 0x68;
const STOP: u8 = 0x16;

/// One frame.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    /// T: 10..19 water, 20..29 heat and cooling, 30..39 gas, 40..49 other.
    pub meter_type: u8,
    /// The address as shown on the meter, most significant byte first; the wire has it the other way round.
    pub address: [u8; 7],
    /// C.
    pub control: u8,
    /// DI, SER and what belongs to them, as on the wire; at most [`MOST_DATA`] bytes.
    pub data: Vec<u8>,
}

impl Frame {
    /// The bytes on the wire after a preamble of two FE. Data beyond [`MOST_DATA`] do not fit and are left out.
    pub fn encode(&self) -> Vec<u8> {
        self.encode_after(2)
    }

    /// The bytes on the wire after a preamble of `preamble` FE.
    pub fn encode_after(&self, preamble: usize) -> Vec<u8> {
        let length = self.data.len().min(MOST_DATA);
        let mut body = vec![START, self.meter_type];
        body.extend(self.address.iter().rev());
        body.extend([self.control, length as u8]);
        body.extend(self.data.iter().take(length));
        let sum = checksum(&body);
        let mut wire = vec![PREAMBLE; preamble];
        wire.extend(body);
        wire.extend([sum, STOP]);
        wire
    }

    /// Whether a meter sent it; if not it is a request: on a line that echoes, one's own.
    pub const fn is_from_meter(&self) -> bool {
        self.control & control::FROM_METER != 0
    }

    /// Whether a meter refuses with it.
    pub const fn is_refusal(&self) -> bool {
        self.is_from_meter() && self.control & control::ERROR != 0
    }
}

/// Frames out of bytes as they come: split, merged, with noise between.
pub type Scanner = scanner::Scanner<Frame>;

impl Scanner {
    /// An empty scanner.
    pub const fn new() -> Self {
        Self::with(probe)
    }

    /// An empty scanner that also takes the functions which the standard reserves, since a profile may name one.
    pub(super) const fn of_any_function() -> Self {
        Self::with(probe_any_function)
    }
}

impl Default for Scanner {
    fn default() -> Self {
        Self::new()
    }
}

/// The frame at the front of some bytes, without a preamble, and its length.
pub(crate) fn parse(front: &[u8]) -> Result<(Frame, usize), FrontFault> {
    let [START, meter_type, a0, a1, a2, a3, a4, a5, a6, control, length, ..] = *front else {
        let begins = front.first() == Some(&START);
        let truncated = FrontFault::Truncated { length: front.len(), needed: AROUND_DATA };
        return Err(if begins { truncated } else { FrontFault::NoFrame });
    };
    let span = usize::from(length) + AROUND_DATA;
    if span > LONGEST {
        return Err(FrontFault::NoFrame);
    }
    let data = summed(front, 0, span)?.get(AROUND_DATA - 2..).unwrap_or_default().to_vec();
    let address = [a6, a5, a4, a3, a2, a1, a0];
    Ok((Frame { meter_type, address, control, data }, span))
}

fn probe(front: &[u8], suspect: bool) -> Probe<Frame> {
    match front {
        [START, _, _, _, _, _, _, _, _, control, _, ..] if !control::is_known(*control) => Probe::Noise,
        _ => probe_any_function(front, suspect),
    }
}

fn probe_any_function(front: &[u8], _suspect: bool) -> Probe<Frame> {
    match front {
        [PREAMBLE, ..] => return Probe::Padding,
        [START, START | PREAMBLE, ..] => return Probe::Noise,
        [START, _, _, _, _, _, _, _, _, control, _, ..] if !is_sent(*control) => return Probe::Noise,
        _ => {}
    }
    match parse(front) {
        Ok((frame, span)) => Probe::Sound(frame, span),
        Err(FrontFault::Truncated { .. }) => Probe::Unfinished,
        Err(FrontFault::BadChecksum { offset, .. }) => Probe::Unsound(FrameFault::BadChecksum, offset + 2),
        Err(FrontFault::NoStop { offset, .. }) => Probe::Unsound(FrameFault::Garbage(offset + 1), offset + 1),
        Err(_) => Probe::Noise,
    }
}

/// Whether anybody sends this control byte: a request never has the error bit.
const fn is_sent(control: u8) -> bool {
    control & (control::FROM_METER | control::ERROR) != control::ERROR
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_read_request_has_the_bytes_makers_publish() {
        // Read current data of 11110012345678, as in the makers' protocol papers.
        let request = Frame {
            meter_type: 0x20,
            address: [0x11, 0x11, 0x00, 0x12, 0x34, 0x56, 0x78],
            control: control::READ,
            data: vec![0x1F, 0x90, 0x01],
        };
        let wire = [
            0xFE, 0xFE, 0x68, 0x20, 0x78, 0x56, 0x34, 0x12, 0x00, 0x11, 0x11, 0x01, 0x03, 0x1F, 0x90, 0x01, 0x72, 0x16,
        ];
        assert_eq!(request.encode(), wire);
        let mut scanner = Scanner::new();
        scanner.push(&wire);
        assert_eq!(scanner.next(), Some(Ok(request)));
        assert_eq!(scanner.next(), None);
    }

    #[test]
    fn a_start_byte_in_noise_does_not_hide_the_frame_behind_it() {
        let frame = Frame { meter_type: 0x20, address: ANYONE, control: 0x01, data: vec![0x90, 0x1F, 0x00] };
        let mut scanner = Scanner::new();
        scanner.push(&[0x68, 0x20, 0x00]);
        scanner.push(&frame.encode());
        let mut seen: Vec<_> = std::iter::from_fn(|| scanner.next()).collect();
        scanner.close_gap();
        seen.extend(std::iter::from_fn(|| scanner.next()));
        assert_eq!(seen.last(), Some(&Ok(frame)));
    }
}
