//! A line that wmbusmeters writes with `--logtelegrams`. The telegram has no CRCs, and is decrypted if wmbusmeters has its key.
//!
//! ```text
//!   [prefix] telegram=|HEADER_CONTENT|+SECONDS
//! ```

use super::{Heard, Reception, Refusal, Sender, Source, Time, hex, text};
use crate::wmbus::Framing;

const MARK: &str = "telegram=|";

/// Releases have parted the header from the rest by `|`, `#` and `_`.
fn digits(line: &str) -> Option<String> {
    let (_, rest) = line.split_once(MARK)?;
    Some(rest.split('+').next()?.replace(['|', '#', '_', ' '], ""))
}

/// The frames of wired meters are logged in the same way.
pub(super) fn has_form(line: &str) -> bool {
    let is_wired =
        |digits: &str| matches!(digits.as_bytes(), [b'6', b'8', a, b, c, d, b'6', b'8', ..] if a == c && b == d);
    !line.starts_with('{') && digits(line).is_some_and(|digits| !is_wired(&digits))
}

pub(super) fn parse(line: &str) -> Result<Heard, Refusal> {
    let digits = digits(line).ok_or_else(|| Refusal::wrong("the line", line, "telegram=|HEX|"))?;
    let bytes = text::bytes("the telegram", &digits)?;
    let heard_at = logged_at(line).unwrap_or_default();
    let framing = Framing::detect(&bytes);
    Heard::wmbus(Source::TelegramLog, bytes, framing, heard_at, Reception { heard_at, ..Reception::default() })
}

pub(super) fn sender(line: &str) -> Option<Sender> {
    hex::sender(&digits(line)?)
}

/// A log may begin each line with `[2026-11-03_07:15:07]`.
fn logged_at(line: &str) -> Option<Time> {
    Time::parse(&line.strip_prefix('[')?.get(..19)?.replace('_', " "))
}
