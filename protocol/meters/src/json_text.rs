//! JSON as it was written: its numbers keep their decimal digits, which a binary float would change.

use std::collections::BTreeMap;

use serde_json::value::RawValue;

use metering_model::amount::{Amount, Unit};

/// The digits of a number that are kept. Further ones are far below any fixed unit, or the number fits none.
const MOST_DIGITS: usize = 24;

/// The text of each member of an object, by its name.
pub(crate) type Members<'j> = BTreeMap<String, &'j RawValue>;

/// The members of an object.
pub(crate) fn members(json: &str) -> Result<Members<'_>, serde_json::Error> {
    serde_json::from_str(json)
}

/// The text of each element of an array.
pub(crate) fn elements(json: &str) -> Option<Vec<&str>> {
    Some(serde_json::from_str::<Vec<&RawValue>>(json).ok()?.into_iter().map(RawValue::get).collect())
}

/// Whether it is one whole value.
pub(crate) fn is_sound(json: &str) -> bool {
    serde_json::from_str::<&RawValue>(json).is_ok()
}

/// The text at a path such as `sensors.0.value`, unless it is absent or null.
pub(crate) fn at<'j>(json: &'j str, path: &str) -> Option<&'j str> {
    let step = |json: &'j str, name: &str| match members(json) {
        Ok(members) => members.get(name).copied().map(RawValue::get),
        Err(_) => elements(json)?.get(name.parse::<usize>().ok()?).copied(),
    };
    path.split('.').try_fold(json, step).filter(|text| *text != "null")
}

/// Sound JSON without the white space between its tokens.
pub(crate) fn compact(json: &str) -> String {
    let (mut is_quoted, mut is_escaped) = (false, false);
    let is_kept = |sign: &char| {
        is_quoted ^= *sign == '"' && !is_escaped;
        is_escaped = *sign == '\\' && !is_escaped;
        is_quoted || !sign.is_ascii_whitespace()
    };
    json.chars().filter(is_kept).collect()
}

/// What stands between the quotes of a string. Escapes stay as they are.
pub(crate) fn unquoted(json: &str) -> Option<&str> {
    json.strip_prefix('"')?.strip_suffix('"')
}

/// A number without a unit. It may stand in quotes, as codecs write what they have rounded.
pub(crate) fn number(json: &str) -> Option<Amount> {
    let text = unquoted(json).unwrap_or(json);
    let (text, exponent) = text.split_once(['e', 'E']).unwrap_or((text, "0"));
    let (sign, text) = text.strip_prefix('-').map_or((1, text), |text| (-1, text));
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let digits = || whole.bytes().chain(fraction.bytes());
    if whole.is_empty() || !digits().all(|digit| digit.is_ascii_digit()) {
        return None;
    }
    let significant = || digits().skip_while(|digit| *digit == b'0');
    let mantissa = significant().take(MOST_DIGITS).fold(0, |number, digit| 10 * number + i128::from(digit - b'0'));
    let [dropped, places] = [significant().skip(MOST_DIGITS).count(), fraction.len()].map(i16::try_from);
    let exponent = i32::from(exponent.parse::<i16>().ok()?) + i32::from(dropped.ok()?) - i32::from(places.ok()?);
    Some(Amount::whole(sign * mantissa, Unit::Plain).scaled(exponent, Unit::Plain))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_keeps_the_digits_that_a_float_loses() {
        let exact = |json| number(json).map(|amount| amount.exact());
        let numbers = [("9007199254740993.1", "9007199254740993.1"), ("-1.5E+3", "-1500"), ("\"0.070\"", "0.07")];
        for (json, digits) in numbers {
            assert_eq!(exact(json).as_deref(), Some(digits));
        }
        for json in ["true", "\"\"", "\"1,5\"", "\"NaN\"", "[1]", "1e99999", "\"--1\""] {
            assert_eq!(exact(json), None, "{json}");
        }
    }

    #[test]
    fn strings_keep_their_spaces_and_paths_go_through_lists() {
        let json = r#"{ "a \" b\\" : 1.10 , "c" : [ null, { "d": " " } ] }"#;
        assert_eq!(compact(json), r#"{"a \" b\\":1.10,"c":[null,{"d":" "}]}"#);
        assert_eq!(["c.1.d", "c.0", "c.2", "x"].map(|path| at(json, path)), [Some("\" \""), None, None, None]);
    }
}
