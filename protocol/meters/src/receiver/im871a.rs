//! The host interface of IMST's iM871A.
//!
//! ```text
//!   A5 | flags, endpoint | message | length | data | time (4)? | RSSI? | CRC (2)?       the flags tell which follow
//! ```

use super::prefixed::{Parsed, Prefixed};
use super::{Driver, Outcome, with_length, x25};
use crate::heard::{Refusal, Source};

const START: u8 = 0xA5;
const HEADER: usize = 4;
const HAS_TIME: u8 = 0x20;
const HAS_RSSI: u8 = 0x40;
const HAS_CRC: u8 = 0x80;
const FLAGS: u8 = HAS_TIME | HAS_RSSI | HAS_CRC;

/// Endpoint and message.
const CONFIGURED: (u8, u8) = (0x01, 0x04);
const RECEIVED: (u8, u8) = (0x02, 0x03);

/// Set the configuration: not stored, link mode C1 and T1, with RSSI, without time.
const SET_UP: [u8; 10] = [START, 0x01, 0x03, 0x06, 0x00, 0x02, 0x0A, 0x30, 0x01, 0x00];

#[derive(Debug, Default)]
pub(super) struct Im871a(Prefixed);

impl Driver for Im871a {
    fn start(&mut self) -> Vec<u8> {
        self.0.expire();
        SET_UP.to_vec()
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        self.0.push(bytes, |front| take(front, outcome));
    }
}

fn take(front: &[u8], outcome: &mut Outcome) -> Parsed {
    let [START, control, message, length, ..] = *front else {
        return if front.first() == Some(&START) { Parsed::Unfinished } else { Parsed::Noise };
    };
    let kind = (control & !FLAGS, message);
    if !matches!((kind, length), (RECEIVED, _) | (CONFIGURED, 0 | 1)) {
        return Parsed::Noise;
    }
    let Some(frame) = frame_at(front) else { return Parsed::Unfinished };
    let is_damaged = if control & HAS_CRC == 0 {
        overlaps_checked_telegram(front, frame.len())
    } else {
        Some(!has_right_crc(frame))
    };
    let Some(is_damaged) = is_damaged else { return Parsed::Unfinished };
    if is_damaged {
        outcome.refuse(Refusal::Damaged);
        return Parsed::Noise;
    }
    if kind == RECEIVED {
        let data_end = HEADER + usize::from(length);
        let rssi_at = data_end + size(control, HAS_TIME);
        let rssi = frame.get(rssi_at).filter(|_| control & HAS_RSSI != 0).copied().map(dbm);
        outcome.telegram(Source::Im871a, with_length(frame.get(HEADER..data_end).unwrap_or_default()), rssi);
    } else {
        outcome.mode_set(true);
    }
    Parsed::Taken(frame.len())
}

/// Returns the number of bytes behind the data that `flag` announces in `control`.
const fn size(control: u8, flag: u8) -> usize {
    match control & flag {
        HAS_TIME => 4,
        HAS_RSSI => 1,
        HAS_CRC => 2,
        _ => 0,
    }
}

/// Returns the frame with which `front` begins; `None` while it is unfinished.
fn frame_at(front: &[u8]) -> Option<&[u8]> {
    let [_, control, _, length, ..] = *front else { return None };
    let trailer = size(control, HAS_TIME) + size(control, HAS_RSSI) + size(control, HAS_CRC);
    front.get(..HEADER + usize::from(length) + trailer)
}

fn has_right_crc(frame: &[u8]) -> bool {
    frame.get(1..).and_then(x25::checked).is_some()
}

/// Whether a telegram with a right CRC begins within the first `length` bytes of `front`; `None` until that is known. Nothing else
/// tells a frame without a CRC from noise.
fn overlaps_checked_telegram(front: &[u8], length: usize) -> Option<bool> {
    for (at, header) in front.get(..length)?.windows(3).enumerate() {
        let [START, control, message] = *header else { continue };
        let is_checked_telegram = control & HAS_CRC != 0 && (control & !FLAGS, message) == RECEIVED;
        if is_checked_telegram && has_right_crc(frame_at(front.get(at..)?)?) {
            return Some(true);
        }
    }
    Some(false)
}

/// A straight line through the radio chip's curve.
fn dbm(rssi: u8) -> f64 {
    (-100.0 + (f64::from(rssi) - 45.0) / 2.0).min(0.0)
}
