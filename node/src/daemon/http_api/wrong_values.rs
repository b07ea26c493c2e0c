//! Names a wrong value of a request, which may be of any length.

use std::fmt::Display;

use message_codes::coded;
use message_codes::{Message, escaped};

const CHARACTERS_SHOWN: usize = 40;

/// The error about the `value` of `field`, as JSON has it.
pub(super) fn wrong(field: &str, value: &(impl Display + ?Sized), expected: &str) -> Message {
    coded!(error::RequestFieldWrong {
        field: escaped(&shortened(field)),
        value: shortened(&value.to_string()),
        expected
    })
}

pub(super) fn shortened(text: &str) -> String {
    match text.char_indices().nth(CHARACTERS_SHOWN).and_then(|(end, _)| text.get(..end)) {
        Some(beginning) => format!("{beginning}.."),
        None => text.to_owned(),
    }
}
