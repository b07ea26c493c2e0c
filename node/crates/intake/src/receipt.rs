//! What became of the messages of a delivery.

use base::metrics::Metrics;
use metering_model::meter::MeterId;
use serde::Serialize;

use crate::counts::Outcome;

/// So many errors are listed.
const ERRORS_MAX: usize = 20;

/// Each message counts once. As JSON it answers a delivery by HTTP.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Receipt {
    /// Readings that are in the spool.
    pub stored: u32,
    /// Their slot has a reading, or they are known to carry none.
    pub skipped: u32,
    /// Their senders are not registered on the source.
    pub unregistered: u32,
    /// Of registered meters, but without a key, a format or a profile that reads them.
    pub undecoded: u32,
    /// Malformed, forged, replayed, simulated, of a time that is not taken, or of a meter that is not due.
    pub refused: u32,
    /// The first of those that are undecoded or refused.
    pub errors: Vec<MessageError>,
    #[serde(skip)]
    pub valves: Vec<ValveReport>,
    /// How many of the refused ones are no message of any known form.
    #[serde(skip)]
    pub(crate) of_unknown_form: u32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct MessageError {
    /// Its place in the delivery, from 1.
    pub message: usize,
    pub code: &'static str,
    pub error: String,
}

/// Where a valve said that it stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ValveReport {
    pub meter: MeterId,
    /// The index of the text that had the message.
    pub text: usize,
    /// Unix ms.
    pub heard_at: u64,
    pub percent: i64,
}

impl Receipt {
    /// Counts the message at `index`, which is not stored.
    pub(crate) fn add(&mut self, index: usize, outcome: Outcome, code: &'static str, why: &str) {
        match outcome {
            Outcome::Skipped => self.skipped += 1,
            Outcome::Unregistered => self.unregistered += 1,
            Outcome::Undecoded => self.undecoded += 1,
            Outcome::Refused => self.refused += 1,
        }
        let is_error = matches!(outcome, Outcome::Undecoded | Outcome::Refused);
        if is_error && self.errors.len() < ERRORS_MAX {
            self.errors.push(MessageError { message: index + 1, code, error: why.to_owned() });
        }
    }

    /// Whether the delivery was empty, or had no message of a known form.
    pub(crate) const fn has_no_message(&self) -> bool {
        let all = self.stored + self.skipped + self.unregistered + self.undecoded + self.refused;
        all > 0 && self.of_unknown_form == all
    }

    pub(crate) fn count(&self, metrics: &Metrics) {
        metrics.messages_pushed([self.stored, self.skipped, self.unregistered, self.undecoded, self.refused]);
    }
}
