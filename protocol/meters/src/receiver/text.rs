//! Lines of text, each a message of a known source.

use super::delimited::Delimited;
use super::{Driver, Outcome};
use crate::heard::{MOST_MESSAGE, Paths, Refusal, Source};

#[derive(Debug)]
pub(super) struct Text {
    lines: Delimited<b'\n', MOST_MESSAGE>,
    paths: Option<Paths>,
}

impl Text {
    pub(super) fn new(paths: Paths) -> Self {
        Self { lines: Delimited::default(), paths: Some(paths).filter(|paths| !paths.is_empty()) }
    }
}

impl Driver for Text {
    fn start(&mut self) -> Vec<u8> {
        Vec::new()
    }

    fn receive(&mut self, bytes: &[u8], outcome: &mut Outcome) {
        let paths = self.paths.as_ref();
        self.lines.push(bytes, |line| match line.map(String::from_utf8_lossy) {
            Ok(line) if line.trim().is_empty() => {}
            // Bare hex digits have no check, and may be the end of a line whose beginning was missed.
            Ok(line) => match Source::by(&line, paths) {
                Some(source) => source.parse_each(&line, paths).for_each(|heard| outcome.hear_line(&line, heard)),
                None => outcome.hear_line(&line, Err(Refusal::UnknownForm)),
            },
            Err(length) => outcome.refuse(Refusal::TooLong(length)),
        });
    }
}
