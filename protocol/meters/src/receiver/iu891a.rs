//! The host interface of IMST's iU891A. Its frames are wrapped by SLIP (RFC 1055).
//!
//! ```text
//!   C0 | endpoint | message | data | CRC (2) | C0
//!
//!   get the active configuration --> status, configuration --> set it, if it differs --> status
//! ```

use super::delimited::Delimited;
use super::{Driver, Outcome, x25};
use crate::heard::{Refusal, Source};

const END: u8 = 0xC0;
const ESCAPE: u8 = 0xDB;
const ESCAPED_END: u8 = 0xDC;
const ESCAPED_ESCAPE: u8 = 0xDD;
/// So many `END` wake the stick.
const WAKE_UP: usize = 30;
/// More than the longest frame with every byte escaped.
const MOST_FRAME: usize = 1024;

/// The endpoint of wireless M-Bus, and its messages.
const GATEWAY: u8 = 0x09;
const GET_CONFIGURATION: u8 = 0x01;
const CONFIGURATION: u8 = 0x02;
const SET_CONFIGURATION: u8 = 0x03;
const CONFIGURED: u8 = 0x04;
const RECEIVED: u8 = 0x20;
const OK: u8 = 0x00;

const MODE_C_AND_T: u8 = 0x03;
/// Options: pass on only listed meters; tell of what is received, and of what is sent.
const FILTER: u8 = 0x01;
const NOTIFY: u8 = 0x06;

#[derive(Debug, Default)]
pub(super) struct Iu891a(Delimited<END, MOST_FRAME>);

impl Driver for Iu891a {
    fn start(&mut self) -> Vec<u8> {
        [vec![END; WAKE_UP], request(GET_CONFIGURATION, &[])].concat()
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        self.0.push(bytes, |frame| match frame.ok().and_then(unescaped).as_deref().and_then(x25::checked) {
            Some(message) => take(message, outcome),
            None => outcome.refuse(Refusal::Damaged),
        });
    }
}

fn take(message: &[u8], outcome: &mut Outcome) {
    match *message {
        // The time and three bytes about decryption and the packet stand before the signal strength.
        [GATEWAY, RECEIVED, _, _, _, _, _, _, _, dbm, ref telegram @ ..] => {
            outcome.telegram(Source::Iu891a, telegram.to_vec(), Some(dbm.cast_signed().into()));
        }
        [GATEWAY, CONFIGURATION, OK, mode, options, ref rest @ ..] => {
            let wanted = [MODE_C_AND_T, options & !FILTER | NOTIFY];
            if wanted == [mode, options] {
                outcome.mode_set(true);
            } else {
                outcome.send(request(SET_CONFIGURATION, &[&wanted, rest].concat()));
            }
        }
        [GATEWAY, CONFIGURED, status, ..] => outcome.mode_set(status == OK),
        [GATEWAY, CONFIGURATION, ..] => outcome.mode_set(false),
        _ => {}
    }
}

fn request(message: u8, data: &[u8]) -> Vec<u8> {
    let body = [&[GATEWAY, message], data].concat();
    let mut frame = vec![END];
    for byte in body.iter().copied().chain(x25::crc(&body)) {
        match byte {
            END => frame.extend([ESCAPE, ESCAPED_END]),
            ESCAPE => frame.extend([ESCAPE, ESCAPED_ESCAPE]),
            _ => frame.push(byte),
        }
    }
    frame.push(END);
    frame
}

fn unescaped(frame: &[u8]) -> Option<Vec<u8>> {
    let (mut bytes, mut message) = (frame.iter().copied(), Vec::with_capacity(frame.len()));
    while let Some(byte) = bytes.next() {
        message.push(match (byte == ESCAPE).then(|| bytes.next()) {
            None => byte,
            Some(Some(ESCAPED_END)) => END,
            Some(Some(ESCAPED_ESCAPE)) => ESCAPE,
            Some(_) => return None,
        });
    }
    Some(message)
}
