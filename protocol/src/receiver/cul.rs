//! A CUL stick with culfw: commands, answers and telegrams are lines of text.

use super::delimited::Delimited;
use super::{Driver, Outcome};
use crate::heard::{Refusal, Source};

/// Receive in mode C, which includes T; append the signal strength.
const SET_UP: &[u8] = b"brc\r\nX21\r\n";
/// More than the hex digits of the longest frame.
const MOST_LINE: usize = 1024;

#[derive(Debug, Default)]
pub(super) struct Cul(Delimited<b'\n', MOST_LINE>);

impl Driver for Cul {
    fn start(&mut self) -> Vec<u8> {
        SET_UP.to_vec()
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        self.0.push(bytes, |line| match line {
            Ok(line) => take(String::from_utf8_lossy(line).trim(), outcome),
            Err(_) => outcome.refuse(Refusal::Damaged),
        });
    }
}

fn take(line: &str, outcome: &mut Outcome) {
    // The stick writes hex digits in upper case, so the last `b` begins a telegram behind noise.
    let behind_noise = line.rfind('b').and_then(|at| line.get(at..));
    let telegram = [Some(line), behind_noise].into_iter().flatten().find(|line| Source::of(line) == Some(Source::Cul));
    if let Some(telegram) = telegram {
        outcome.hear(Source::Cul.parse(telegram));
    } else if line.ends_with("CMODE") {
        outcome.mode_set(true);
    } else if matches!(line, "TMODE" | "SMODE" | "OFF") || line.starts_with("? (brc") {
        outcome.mode_set(false);
    } else if line.starts_with('b') {
        outcome.refuse(Refusal::Damaged);
    }
}
