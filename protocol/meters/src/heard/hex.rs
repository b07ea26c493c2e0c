//! A wireless M-Bus telegram in hex digits alone, from its length byte on.

use super::{Heard, Reception, Refusal, Sender, Source, Time, text};
use crate::wmbus::Framing;
use metering_model::meter::Address;

/// Hex digits of the link header.
const SHORTEST: usize = 20;

fn without_prefix(line: &str) -> &str {
    line.strip_prefix("0x").or_else(|| line.strip_prefix("0X")).unwrap_or(line)
}

pub(super) fn has_form(line: &str) -> bool {
    let digits = without_prefix(line);
    digits.len() >= SHORTEST && digits.bytes().all(|sign| sign.is_ascii_hexdigit() || sign == b' ')
}

/// The bytes of digits that may have spaces between them and `0x` in front.
pub(super) fn bytes(name: &'static str, digits: &str) -> Result<Vec<u8>, Refusal> {
    let digits = without_prefix(digits);
    if digits.contains(' ') { text::bytes(name, &digits.replace(' ', "")) } else { text::bytes(name, digits) }
}

/// Who the link header in these digits names, whatever follows it.
pub(super) fn sender(digits: &str) -> Option<Sender> {
    let digits: String = without_prefix(digits).chars().filter(|sign| *sign != ' ').take(SHORTEST).collect();
    let header = text::hex(&digits, SHORTEST)?;
    let [_length, _control, low, high, id @ .., version, medium] = header.as_slice() else { return None };
    Some(Sender::Meter(Address::MbusSecondary {
        id: u32::from_le_bytes(id.try_into().ok()?),
        manufacturer: u16::from_le_bytes([*low, *high]),
        version: *version,
        medium: *medium,
    }))
}

/// Without a `framing` it is found out.
pub(super) fn parse(source: Source, line: &str, framing: Option<Framing>) -> Result<Heard, Refusal> {
    let bytes = bytes("the telegram", line)?;
    let framing = framing.unwrap_or_else(|| Framing::detect(&bytes));
    Heard::wmbus(source, bytes, framing, Time::Unknown, Reception::default())
}
