//! What a telegram says, for people and programs: its values, or why there are none, and what each of its bytes is.
//!
//! ```text
//!   bytes --> front: the frame --> reply: fields and a table, or a fault
//!                              --> explain: every byte with its meaning
//!             broken: the same of bytes with faults, and where these are
//! ```

pub mod broken;
pub mod cjt188;
mod en61107;
pub mod explain;
mod fault;
mod fields;
mod heard;
pub mod hex;
pub mod json;
mod kmp;
mod lorawan;
mod mbus;
mod modbus;
pub mod pushed;
pub mod stored;
mod wmbus;
pub mod words;

pub use fault::Fault;
use json::Json;
pub use wmbus::medium as radio_medium;

use crate::cjt188::payload::Rules;
use crate::detect::{self, Frame};
use crate::en61107::message::has_mark;
use crate::mbus::compact::Formats;
use crate::profile::{Entry, Model};
use metering_model::meter::Dialect;

/// An acknowledgement is one byte that also noise may have.
const TELEGRAM_BYTES_MIN: usize = 5;

/// The fields of a telegram, and its rows for people.
pub type Told = (Vec<(&'static str, Json)>, String);

/// The frame at the front of `bytes`, and how many of them it and its preamble take. Without a `dialect` it is found out.
pub fn front(bytes: &[u8], dialect: Option<Dialect>) -> Result<(Frame, usize), Fault> {
    detect::front(bytes, dialect).map_err(|fault| Fault::of_front(fault).behind(detect::preamble(bytes)))
}

/// Where the next sound telegram begins behind the first byte.
pub fn next_telegram(bytes: &[u8], dialect: Option<Dialect>) -> Option<usize> {
    let begins = |at: &usize, dialect| {
        let rest = bytes.get(*at..).unwrap_or_default();
        let may_begin = dialect != Dialect::En61107 || has_mark(rest);
        may_begin && front(rest, Some(dialect)).is_ok_and(|(_, length)| length >= TELEGRAM_BYTES_MIN)
    };
    let first = |dialect| (1..bytes.len()).find(|at| begins(at, dialect));
    match dialect {
        // Any byte may begin a Modbus frame: the others are looked for first.
        None => {
            let others =
                [Dialect::Mbus, Dialect::Cjt188, Dialect::Kmp, Dialect::En61107].map(first).into_iter().flatten().min();
            others.or_else(|| first(Dialect::Modbus))
        }
        Some(named) => first(named),
    }
}

/// How the profile says that CJ/T 188 data are to be read.
pub fn rules(profile: &Entry) -> Rules<'_> {
    match &profile.model {
        Model::Cjt188(profile) => profile.rules(),
        Model::Mbus(_) | Model::Modbus(_) => Rules::default(),
    }
}

/// What a frame says. Compact frames are read by the formats that came before them.
pub fn reply(frame: &Frame, rules: Rules<'_>, formats: &mut Formats) -> Result<Told, Fault> {
    match frame {
        Frame::Mbus(frame) => mbus::reply(frame, formats),
        Frame::Cjt188(frame) => cjt188::reply(frame, rules),
        Frame::Modbus(frame, direction) => modbus::told(frame, *direction),
        Frame::Kmp(frame) => kmp::told(frame),
        Frame::En61107(message) => Ok(en61107::told(message)),
    }
}

pub fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXUPPER.encode(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_telegram_is_found_behind_a_prefix_and_none_in_noise() {
        let asked = [0x10, 0x5B, 0x05, 0x60, 0x16];
        assert_eq!(next_telegram(&[b"CRL:\xFE".as_slice(), &asked].concat(), None), Some(4));
        assert_eq!(next_telegram(b"CRL:\xE5 nothing", Some(Dialect::Mbus)), None);
    }
}
