//! The telegrams of one read-out, collected in order and made a reading.

use super::compact::Formats;
use super::frame::{Frame, Scanner};
use super::payload::Payload;
use super::profile::Profile;
use super::telegram::{Arrival, Telegram};
use super::{reading, values};
use crate::choice::Choice;
use crate::decoded::{Decoded, Values};
use metering_model::meter::{Quality, Reading};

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

    /// The current values by the profile that fits; `asked` stands for the identity where the meter gave none. `None` without a
    /// telegram.
    pub(super) fn decode(self, profiles: &Choice<Profile>, asked: String) -> Option<Decoded> {
        let payloads = self.payloads()?;
        let mut decoded = reading::assemble(&payloads, profiles.for_telegrams(&payloads));
        if decoded.reading.identity.is_empty() {
            decoded.reading.identity = asked;
        }
        self.complete(&mut decoded.reading);
        Some(decoded)
    }

    /// The same, or the newest dated values where there are no current ones.
    fn values(self, profiles: &Choice<Profile>) -> Option<Values> {
        let payloads = self.payloads()?;
        let mut values = values::of(&payloads, profiles.for_telegrams(&payloads));
        self.complete(&mut values.decoded.reading);
        Some(values)
    }

    fn payloads(&self) -> Option<Vec<Payload<'_>>> {
        (!self.telegrams.is_empty()).then(|| self.telegrams.iter().filter_map(Telegram::payload).collect())
    }

    /// Gives `reading` its bytes. It is incomplete if the last telegram announces another.
    fn complete(self, reading: &mut Reading) {
        if self.telegrams.last().is_some_and(Telegram::more_follow) {
            reading.quality = reading.quality.with(Quality::INCOMPLETE);
        }
        reading.raw = self.raw;
    }
}

/// The values in stored frames, up to the first that cannot be read.
pub(crate) fn of_stored(raw: &[u8], profiles: &Choice<Profile>) -> Result<Values, String> {
    let (mut readout, mut formats) = (Readout::default(), Formats::new());
    for frame in Scanner::new().frames_in(raw).into_iter().filter(|frame| !frame.is_from_master()) {
        let Frame::Long { ci, data, .. } = &frame else { continue };
        match Telegram::take(*ci, data, &readout.telegrams, &mut formats) {
            Some(Arrival::Telegram(telegram)) => readout.push(telegram, &frame),
            Some(Arrival::Format) => {}
            None => break,
        }
    }
    readout.values(profiles).ok_or_else(|| "no M-Bus telegram with readable records".to_owned())
}
