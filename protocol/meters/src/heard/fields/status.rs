//! The words in which the drivers of wmbusmeters tell a meter's state. One that is not known to be harmless is an error.

use crate::json_text::{self, Members};
use metering_model::meter::Quality;

/// The fields that have such words.
const FIELDS: [&str; 5] = ["status", "current_status", "current_alarms", "error_flags", "error_code"];
/// Words that leave the counting as it is.
const HARMLESS: &str = "OK NO_ALARM BUSY SUMMER_TIME INSTALL_FRAME MONTHLY_DATA PRODUCT_SCALE SAVING HISTORICAL_INDICATION \
                        SERVICE_EVENT RESET PROCESSOR_RESET UNEXPECTED_RST NO_CONSUMPTION MINIMUM_FLOW CONTINUOUS_FLOW \
                        BROKEN_PIPE OVERSIZED VERIFICATION_EXPIRED";
/// The beginnings of further ones: past events, modes, and the maker's own bits of the status byte.
const HARMLESS_BEGINNINGS: [&str; 9] =
    ["P_", "PREV_", "WAS_", "OK_", "MODE_", "ANNO_", "NO_FLOW", "UNKNOWN_", "TPL_MFCT_"];
/// What the meter notices of its pipe.
const OF_PIPE: [&str; 2] = ["LEAK", "BURST"];

pub(super) fn quality(members: &Members<'_>) -> Quality {
    let texts = FIELDS.into_iter().filter_map(|name| json_text::unquoted(members.get(name)?.get()));
    let words = texts.flat_map(|text| text.split([' ', ','])).filter(|word| !word.is_empty());
    words.map(|word| of_word(&word.to_ascii_uppercase())).fold(Quality::default(), Quality::with)
}

fn of_word(word: &str) -> Quality {
    let is_harmless = HARMLESS.split_whitespace().any(|harmless| harmless == word)
        || HARMLESS_BEGINNINGS.iter().any(|beginning| word.starts_with(beginning))
        || OF_PIPE.iter().any(|part| word.contains(part));
    match word {
        _ if word.ends_with("_PREV_MONTH") => Quality::default(),
        _ if word.contains("BATTERY") || word == "POWER_LOW" => Quality::LOW_BATTERY,
        // It is wmbusmeters that has failed, not the meter.
        _ if word.contains("DECOD") => Quality::INCOMPLETE,
        _ if is_harmless => Quality::default(),
        _ => Quality::METER_ERROR,
    }
}
