//! What a profile makes of an answer: a reading, and the registers that it neither stores nor skips.

use metering_model::meter::{CivilTime, ExtraQuantity, Reading};

/// A reading, and what it leaves out.
#[derive(Debug, Clone)]
pub struct Decoded {
    /// The reading; flagged `unread-register` if something is left out, or as ambiguous if that has the header of a stored value.
    pub reading: Reading,
    /// Each register that is left out: the keys by which a profile names it, and its value.
    pub unread: Vec<String>,
}

/// The values of a message. What is absent or invalid in the message is absent here.
#[derive(Debug, Clone)]
pub struct Values {
    /// Its reading. The raw bytes of a pushed message are left to the caller.
    pub decoded: Decoded,
    /// The moment at which the values were true, on the meter's clock. It is set only where the message has no current values, and
    /// the reading has its newest dated ones in their place.
    pub measured_at: Option<CivilTime>,
}

impl From<Decoded> for Values {
    fn from(decoded: Decoded) -> Self {
        Self { decoded, measured_at: None }
    }
}

impl Values {
    /// Every value by the name of its quantity.
    pub fn named(&self) -> impl Iterator<Item = (&'static str, i64)> {
        self.decoded.reading.values().map(|(name, value, _)| (name, value))
    }

    /// The value of `quantity` in its fixed unit, if the meter gave one.
    pub fn extra(&self, quantity: ExtraQuantity) -> Option<i64> {
        self.decoded.reading.extra(quantity)
    }
}
