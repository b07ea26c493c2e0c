//! What became of the messages of a delivery.

use base::metrics::Metrics;
use protocol::meter::MeterId;
use serde::Serialize;

/// So many errors are listed.
const ERRORS_MAX: usize = 20;

/// Each message counts once. As JSON it answers a delivery by HTTP.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
pub struct Receipt {
    /// Readings that are in the spool.
    pub stored: u32,
    /// Their slot has a better one, or they have no values, or their meter is not due.
    pub skipped: u32,
    /// Their senders are not registered on the source.
    pub unregistered: u32,
    /// Of registered meters, but without a key, a format or a profile that reads them.
    pub undecoded: u32,
    /// Malformed, forged, replayed, or of a time that is not taken.
    pub refused: u32,
    /// The first of those that are undecoded or refused.
    pub errors: Vec<MessageError>,
    #[serde(skip)]
    pub valves: Vec<ValveReport>,
    /// How many of the refused ones are no message of any known form.
    #[serde(skip)]
    pub(crate) malformed: u32,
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
    pub(crate) fn refuse(&mut self, index: usize, code: &'static str, error: &impl ToString) {
        self.refused += 1;
        self.note(index, code, error);
    }

    pub(crate) fn note(&mut self, index: usize, code: &'static str, error: &impl ToString) {
        if self.errors.len() < ERRORS_MAX {
            self.errors.push(MessageError { message: index + 1, code, error: error.to_string() });
        }
    }

    /// Whether nothing in the delivery was a message.
    pub(crate) const fn is_malformed(&self) -> bool {
        self.malformed == self.stored + self.skipped + self.unregistered + self.undecoded + self.refused
    }

    pub(crate) fn count(&self, metrics: &Metrics) {
        metrics.messages_pushed([self.stored, self.skipped, self.unregistered, self.undecoded, self.refused]);
    }
}
