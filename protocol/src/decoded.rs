//! What a profile makes of an answer: a reading, and the registers that it neither stores nor skips.

use crate::meter::Reading;

/// A reading, and what it leaves out.
#[derive(Debug, Clone)]
pub struct Decoded {
    /// The reading; flagged `unread-register` if something is left out.
    pub reading: Reading,
    /// Each register that is left out: the keys by which a profile names it, and its value.
    pub unread: Vec<String>,
}
