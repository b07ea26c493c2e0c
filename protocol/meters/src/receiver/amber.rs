//! The command interface of the AMB8465 (Amber, now Würth).
//!
//! ```text
//!   FF | command | length | data | XOR of all before
//!
//!   get the settings --> first address, count, settings --> set the mode --> status
//! ```
//!
//! Only the settings tell whether a telegram ends with its signal strength. In transparent mode telegrams have neither marker
//! nor check, so a stick that is set to it is refused.

use super::prefixed::{Parsed, Prefixed};
use super::{Driver, Outcome, with_length};
use crate::heard::{Refusal, Source, cc1101_dbm};

const START: u8 = 0xFF;
/// Bytes before and behind the data.
const AROUND_DATA: usize = 4;

const RECEIVED: u8 = 0x03;
const SET_MODE: u8 = 0x04;
const GET_SETTINGS: u8 = 0x0A;
const MODE_SET: u8 = 0x80 | SET_MODE;
const SETTINGS: u8 = 0x80 | GET_SETTINGS;
const OK: u8 = 0x00;

const MODE_C_AND_T: u8 = 0x09;
/// The first address and the count of all settings.
const ALL_SETTINGS: [u8; 2] = [0x00, 0x80];
/// The addresses of `UART_CMD_Out_Enable` and `RSSI_Enable`.
const COMMAND_OUTPUT: usize = 5;
const RSSI_OUTPUT: usize = 69;
/// Telegrams that are kept until the settings are known.
const MOST_WAITING: usize = 16;

#[derive(Debug, Default)]
pub(super) struct Amber {
    frames: Prefixed,
    output: Output,
}

/// How the stick passes telegrams on.
#[derive(Debug)]
enum Output {
    /// With the data of the telegrams so far.
    Unknown(Vec<Vec<u8>>),
    Transparent,
    Commands {
        has_rssi: bool,
    },
}

impl Default for Output {
    fn default() -> Self {
        Self::Unknown(Vec::new())
    }
}

impl Driver for Amber {
    fn start(&mut self) -> Vec<u8> {
        self.frames.expire();
        request(GET_SETTINGS, &ALL_SETTINGS)
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        self.frames.push(bytes, |front| self.output.take(front, outcome));
    }
}

impl Output {
    fn take(&mut self, front: &[u8], outcome: &mut Outcome) -> Parsed {
        let length = match *front {
            [START, RECEIVED, ..] if matches!(self, Self::Transparent) => return Parsed::Noise,
            // A header that is cut off, with the next frame behind it: no telegram has either C field. Sound frames add nothing to
            // the XOR, so the check could pass, and they would be lost as this frame's data.
            [START, RECEIVED, START, RECEIVED, ..] | [START, RECEIVED, _, START, ..] => {
                outcome.refuse(Refusal::Damaged);
                return Parsed::Noise;
            }
            [START, RECEIVED, length, ..] | [START, MODE_SET, length @ 1, ..] | [START, SETTINGS, length, 0, ..] => {
                length
            }
            [START] | [START, RECEIVED | MODE_SET | SETTINGS] | [START, SETTINGS, _] => return Parsed::Unfinished,
            _ => return Parsed::Noise,
        };
        let Some(frame) = front.get(..usize::from(length) + AROUND_DATA) else { return Parsed::Unfinished };
        match frame {
            [_, RECEIVED, _, data @ .., _] if xor(frame) == 0 => self.telegram(data, outcome),
            [_, MODE_SET, _, status, _] if xor(frame) == 0 => outcome.mode_set(*status == OK),
            [_, SETTINGS, _, _, _, settings @ .., _] if xor(frame) == 0 => self.learn(settings, outcome),
            _ => {
                outcome.refuse(Refusal::Damaged);
                return Parsed::Noise;
            }
        }
        Parsed::Taken(frame.len())
    }

    fn learn(&mut self, settings: &[u8], outcome: &mut Outcome) {
        let known = match (settings.get(COMMAND_OUTPUT), settings.get(RSSI_OUTPUT)) {
            (_, None) => return outcome.refuse(Refusal::Damaged),
            (Some(0), _) => {
                *self = Self::Transparent;
                let text = "is in transparent mode: set its UART_CMD_Out_Enable to 1 with the maker's tool";
                return outcome.refuse_setup(text);
            }
            (_, Some(rssi)) => Self::Commands { has_rssi: *rssi != 0 },
        };
        outcome.send(request(SET_MODE, &[MODE_C_AND_T]));
        if let Self::Unknown(waiting) = std::mem::replace(self, known) {
            waiting.iter().for_each(|data| self.telegram(data, outcome));
        }
    }

    fn telegram(&mut self, data: &[u8], outcome: &mut Outcome) {
        match (self, data) {
            (Self::Commands { has_rssi: true }, [data @ .., rssi]) => {
                outcome.telegram(Source::Amber, with_length(data), Some(cc1101_dbm(*rssi)));
            }
            (Self::Commands { .. }, _) => outcome.telegram(Source::Amber, with_length(data), None),
            (Self::Unknown(waiting), _) if waiting.len() < MOST_WAITING => waiting.push(data.to_vec()),
            _ => outcome.refuse_setup("does not tell its settings: check that it is an AMB8465"),
        }
    }
}

fn request(command: u8, data: &[u8]) -> Vec<u8> {
    let mut frame = [&[START, command], with_length(data).as_slice()].concat();
    frame.push(xor(&frame));
    frame
}

fn xor(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0, |sum, byte| sum ^ byte)
}
