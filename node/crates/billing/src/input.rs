//! Checks what people type into billing: days, decimals, names and keywords. Each error names the field, the value and the remedy.

use jiff::civil::Date;
use message_codes::coded;
use message_codes::{Message, escaped};
use rust_decimal::Decimal;

/// The most characters of an account, a name or a label.
pub(crate) const TEXT_CHARACTERS_MAX: usize = 128;
const AMOUNT_MAX: u64 = 1_000_000_000_000;

pub fn day(field: &str, text: &str) -> Result<Date, Message> {
    let day = text.parse::<Date>().ok().filter(|day| text.len() == 10 && (1970..=2200).contains(&day.year()));
    day.ok_or_else(|| coded!(error::BillingDayWrong { field, text }))
}

/// Parses a day; `None` for an empty text.
pub fn optional_day(field: &str, text: &str) -> Result<Option<Date>, Message> {
    (!text.is_empty()).then(|| day(field, text)).transpose()
}

/// Parses a number from 0 to `most`, with a point and no separators.
pub fn decimal(field: &str, text: &str, most: u64, decimals: u32) -> Result<Decimal, Message> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    let number = Decimal::from_str_exact(text).ok().filter(|_| is_plain).map(|number| number.normalize());
    let number = number.filter(|number| *number <= most.into() && number.scale() <= decimals);
    number.ok_or_else(|| coded!(error::DecimalWrong { field, text, most, decimals }))
}

/// Parses a number that may be negative, and is at most `most` without its sign.
pub(crate) fn signed_decimal(field: &str, text: &str, most: u64, decimals: u32) -> Result<Decimal, Message> {
    let (sign, digits) = text.strip_prefix('-').map_or((1, text), |digits| (-1, digits));
    Ok(decimal(field, digits, most, decimals)? * Decimal::from(sign))
}

/// Checks a short text, and returns it without the spaces around it.
pub fn text(field: &str, text: &str) -> Result<String, Message> {
    let text = text.trim();
    if text.chars().count() > TEXT_CHARACTERS_MAX || text.chars().any(char::is_control) {
        return Err(coded!(error::BillingTextWrong { field, text: escaped(text), most: TEXT_CHARACTERS_MAX }));
    }
    Ok(text.to_owned())
}

/// Checks a text of several lines, and returns it without empty lines, and the spaces around each.
pub(crate) fn lines(field: &str, text: &str, lines: usize, most: usize) -> Result<String, Message> {
    let all: Vec<&str> = text.split(['\n', '\r']).map(str::trim).filter(|line| !line.is_empty()).collect();
    if all.len() > lines || all.iter().any(|line| line.chars().count() > most || line.contains(char::is_control)) {
        return Err(coded!(error::BillingLinesWrong { field, lines, most }));
    }
    Ok(all.join("\n"))
}

pub(crate) fn address(text: &str, most_lines: usize) -> Result<String, Message> {
    lines("address", text, most_lines, TEXT_CHARACTERS_MAX)
}

/// Checks the code of a language; empty for an empty text.
pub(crate) fn language(text: &str) -> Result<String, Message> {
    choice("language", text.trim(), &["", "en", "zh", "de"].map(|code| (code, code))).map(str::to_owned)
}

/// Parses an amount that may be negative, with at most `decimals`.
pub(crate) fn signed(text: &str, decimals: u32) -> Result<Decimal, Message> {
    signed_decimal("amount", text, AMOUNT_MAX, decimals)
}

/// Checks the code of a currency, and returns it in capitals.
pub fn currency(text: &str) -> Result<String, Message> {
    let is_code = text.len() == 3 && text.bytes().all(|letter| letter.is_ascii_alphabetic());
    is_code.then(|| text.to_ascii_uppercase()).ok_or_else(|| coded!(error::CurrencyWrong { text }))
}

/// The value whose name is `text`, in any case; the first one for an empty text.
pub fn choice<T: Copy>(field: &str, text: &str, choices: &[(&str, T)]) -> Result<T, Message> {
    let found = choices.iter().find(|(name, _)| text.is_empty() || name.eq_ignore_ascii_case(text));
    found.map(|(_, value)| *value).ok_or_else(|| {
        let names: Vec<_> = choices.iter().map(|(name, _)| *name).filter(|name| !name.is_empty()).collect();
        coded!(error::BillingValueWrong { field, text, choices: names.join(", ") })
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_decimal_is_plain_and_within_its_limits() {
        assert_eq!(decimal("price", "0.160", 10, 2).map(|price| price.to_string()), Ok("0.16".to_owned()));
        for wrong in ["", "0,16", "1_0", "1e1", "-1", "+1", "10.01", "0.161", "1.2.3", "."] {
            assert!(decimal("price", wrong, 10, 2).is_err(), "{wrong:?} was accepted");
        }
    }

    #[test]
    fn a_day_has_one_spelling() {
        assert_eq!(day("from", "2026-11-01"), Ok(jiff::civil::date(2026, 11, 1)));
        for wrong in ["", "20261101", "2026-11-31", "2026-11-01T10:00", "0026-11-01"] {
            assert!(day("from", wrong).is_err(), "{wrong:?} was accepted");
        }
    }
}
