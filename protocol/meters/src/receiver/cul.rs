//! A CUL stick with culfw: commands, answers and telegrams are lines of text.
//!
//! ```text
//!   brc --> CMODE
//!      `--> OFF: a-culfw and older culfw have no mode C --> brt --> TMODE
//! ```

use super::delimited::Delimited;
use super::{Driver, Outcome};
use crate::heard::{Refusal, Source};

/// Receive in mode C, which includes T; append the signal strength.
const SET_UP: &[u8] = b"brc\r\nX21\r\n";
const SET_MODE_T: &[u8] = b"brt\r\n";
/// More than the hex digits of the longest frame.
const MOST_LINE: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct Cul {
    lines: Delimited<b'\n', MOST_LINE>,
    asked: Mode,
}

#[derive(Debug, Default, Clone, Copy)]
enum Mode {
    #[default]
    C,
    T,
}

impl Driver for Cul {
    fn start(&mut self) -> Vec<u8> {
        self.asked = Mode::C;
        SET_UP.to_vec()
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        self.lines.push(bytes, |line| match line {
            Ok(line) => take(String::from_utf8_lossy(line).trim(), &mut self.asked, outcome),
            Err(_) => outcome.refuse(Refusal::Damaged),
        });
    }
}

fn take(line: &str, asked: &mut Mode, outcome: &mut Outcome) {
    // The stick writes hex digits in upper case, so the last `b` begins a telegram behind noise.
    let behind_noise = line.rfind('b').and_then(|at| line.get(at..));
    let telegrams = [Some(line), behind_noise].into_iter().flatten().filter(|it| Source::of(it) == Some(Source::Cul));
    // Noise of hex digits gives the whole line the form of a telegram too.
    if let Some(heard) = telegrams.map(|telegram| Source::Cul.parse(telegram)).min_by_key(Result::is_err) {
        return outcome.hear(heard);
    }
    let is_unknown_command = line.starts_with("? (br");
    let is_refusal = is_unknown_command || line.ends_with("OFF") || line.ends_with("SMODE");
    match *asked {
        _ if line.ends_with("CMODE") => outcome.mode_set(true),
        Mode::C if is_refusal => {
            *asked = Mode::T;
            outcome.send(SET_MODE_T.to_vec());
        }
        Mode::T if line.ends_with("TMODE") => {
            outcome.is_ready = true;
            outcome.shortcoming = Some("hears only mode T1: for meters in mode C1, give it a culfw that has mode C");
        }
        Mode::T if is_unknown_command => outcome.refuse_setup("has no wireless M-Bus: give it a firmware that has"),
        _ if is_refusal || line.ends_with("TMODE") => outcome.mode_set(false),
        _ if line.starts_with('b') => outcome.refuse(Refusal::Damaged),
        _ => {}
    }
}
