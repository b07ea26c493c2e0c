//! TOML as a price list has it: numbers keep their digits, and errors name their line.

use message_codes::Message;
use message_codes::coded;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use toml::Value;

/// The longest price list: a tariff has to fit a column of 64 KiB.
const BYTES_MAX: usize = 32 * 1024;

/// A number, a day or a text, as it was written.
#[derive(Debug, Clone, Default)]
pub(super) struct Scalar(pub String);

impl<'de> Deserialize<'de> for Scalar {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match Value::deserialize(deserializer)? {
            Value::String(text) => Ok(Self(text)),
            Value::Integer(number) => Ok(Self(number.to_string())),
            // The shortest digits that give this float are those that were typed, up to 15 of them.
            Value::Float(number) => Ok(Self(number.to_string())),
            Value::Datetime(day) => Ok(Self(day.to_string())),
            other => Err(D::Error::custom(format!("expected a number or a text, found {}", other.type_str()))),
        }
    }
}

pub(super) fn parse_toml<T: DeserializeOwned>(text: &str) -> Result<T, Message> {
    if text.len() > BYTES_MAX {
        return Err(coded!(error::PriceListTooLong { what: "bytes", most: BYTES_MAX }));
    }
    toml::from_str(text).map_err(|error: toml::de::Error| {
        let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
        coded!(error::PriceListWrong { line: before.matches('\n').count() + 1, error: error.message() })
    })
}
