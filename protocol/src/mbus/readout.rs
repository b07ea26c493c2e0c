//! The telegrams of one read-out, collected in order and made a reading.

use super::compact::Formats;
use super::frame::{Frame, Scanner};
use super::profile::Profile;
use super::reading;
use super::telegram::{Arrival, Telegram};
use crate::choice::Choice;
use crate::decoded::Decoded;
use crate::meter::Quality;

/// The telegrams so far.
#[derive(Debug, Clone, Default)]
pub(super) struct Readout {
    telegrams: Vec<Telegram>,
    raw: Vec<u8>,
}

impl Readout {
    pub(super) fn telegrams(&self) -> &[Telegram] {
        &self.telegrams
    }

    pub(super) fn push(&mut self, telegram: Telegram, frame: &Frame) {
        self.telegrams.push(telegram);
        self.raw.extend(frame.encode());
    }

    /// The reading by the profile that fits; incomplete if the last telegram announces another. `None` without a telegram.
    pub(super) fn decode(self, profiles: &Choice<Profile>, asked: String) -> Option<Decoded> {
        let is_incomplete = self.telegrams.last()?.more_follow();
        let payloads: Vec<_> = self.telegrams.iter().filter_map(Telegram::payload).collect();
        let header = payloads.iter().find_map(|payload| payload.header);
        let profile = profiles.pick(|profile| header.is_some_and(|header| profile.knows(&header)));
        let mut decoded = reading::assemble(&payloads, profile, asked, self.raw);
        if is_incomplete {
            decoded.reading.quality = decoded.reading.quality.with(Quality::INCOMPLETE);
        }
        Some(decoded)
    }
}

/// The reading in stored frames, up to the first that cannot be read.
pub(crate) fn of_stored(raw: &[u8], profiles: &Choice<Profile>) -> Result<Decoded, String> {
    let (mut readout, mut formats) = (Readout::default(), Formats::new());
    for frame in Scanner::new().frames_in(raw).into_iter().filter(|frame| !frame.is_from_master()) {
        let Frame::Long { ci, data, .. } = &frame else { continue };
        match Telegram::take(*ci, data, &readout.telegrams, &mut formats) {
            Some(Arrival::Telegram(telegram)) => readout.push(telegram, &frame),
            Some(Arrival::Format) => {}
            None => break,
        }
    }
    readout.decode(profiles, String::new()).ok_or_else(|| "no M-Bus telegram with readable records".to_owned())
}
