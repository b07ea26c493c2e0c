//! A telegram that a person wrote, sent as it is, once; and whatever comes back.
//!
//! ```text
//!   Send -> Await the first bytes --> Await more, until the line is quiet --> Heard
//!                       +--> Lost(Silent)
//! ```

use std::time::Duration;

use crate::dialogue::{Answer, LineFault, Step, Timing};

/// What a slave of any dialect may take to answer.
const ANSWER: Duration = Duration::from_secs(1);
/// How long the line is quiet behind an answer. A gateway may deliver one in pieces.
const QUIET: Duration = Duration::from_millis(250);
/// The pause between two characters of one frame, in characters.
const QUIET_CHARACTERS: usize = 33;
/// The most bytes listened to.
const MOST_HEARD: usize = 2048;

#[derive(Debug, Clone)]
pub(crate) struct RawDialogue {
    telegram: Vec<u8>,
    timing: Timing,
    stage: Stage,
    heard: Vec<u8>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Speak,
    Listen,
    Over,
}

impl RawDialogue {
    pub(crate) const fn new(telegram: Vec<u8>, timing: Timing) -> Self {
        Self { telegram, timing, stage: Stage::Speak, heard: Vec::new() }
    }

    pub(crate) fn poll(&mut self) -> Step {
        match self.stage {
            Stage::Speak => {
                self.stage = Stage::Listen;
                Step::Send(self.telegram.clone())
            }
            Stage::Listen if self.heard.is_empty() => {
                Step::Await(self.timing.characters(self.telegram.len()) + ANSWER + self.timing.extra)
            }
            Stage::Listen => Step::Await(self.timing.characters(QUIET_CHARACTERS) + QUIET),
            Stage::Over if self.heard.is_empty() => Step::Done(Answer::Lost(LineFault::Silent)),
            Stage::Over => Step::Done(Answer::Heard(self.heard.clone())),
        }
    }

    pub(crate) fn is_listening(&self) -> bool {
        self.stage == Stage::Listen
    }

    pub(crate) fn handle_bytes(&mut self, bytes: &[u8]) {
        if self.stage == Stage::Listen {
            let room = MOST_HEARD.saturating_sub(self.heard.len());
            self.heard.extend(bytes.iter().take(room));
            if self.heard.len() >= MOST_HEARD {
                self.stage = Stage::Over;
            }
        }
    }

    /// An answer may have gaps that are none in its dialect: nobody knows which that is.
    pub(crate) const fn handle_gap(&mut self) {}

    pub(crate) fn handle_timeout(&mut self) {
        if self.stage == Stage::Listen {
            self.stage = Stage::Over;
        }
    }
}
