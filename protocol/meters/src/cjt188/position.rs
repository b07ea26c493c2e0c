//! Where the reply to a read tells the position of the valve, if it does.

use std::fmt;

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::status::Status;
use crate::offsets::condition::beyond;
use metering_model::meter::ValveState;

/// Where a model tells the position of its valve.
#[derive(Debug, Clone, Default)]
pub enum Position {
    /// In the status of the current data, as the standard says.
    #[default]
    Status,
    /// In a byte of its own.
    Byte(PositionByte),
    /// Nowhere.
    Untold,
}

/// A byte behind DI and SER, and its values for each state. Any other value says nothing.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PositionByte {
    pub(crate) at: u8,
    mask: Option<u8>,
    open: Vec<u8>,
    closed: Vec<u8>,
    #[serde(default)]
    moving: Vec<u8>,
    #[serde(default)]
    fault: Vec<u8>,
}

impl Position {
    /// The state in the bytes behind DI and SER, or in their `status` where they have one.
    pub(crate) fn state(&self, body: &[u8], status: Option<Status>) -> Option<ValveState> {
        match self {
            Self::Status => status?.valve(),
            Self::Byte(byte) => byte.state(body),
            Self::Untold => None,
        }
    }
}

impl PositionByte {
    /// Each value with the state that it means.
    fn meanings(&self) -> impl Iterator<Item = (u8, ValveState)> {
        let lists = [
            (&self.open, ValveState::Open),
            (&self.closed, ValveState::Closed),
            (&self.moving, ValveState::Moving),
            (&self.fault, ValveState::Fault),
        ];
        lists.into_iter().flat_map(|(values, state)| values.iter().map(move |value| (*value, state)))
    }

    fn state(&self, body: &[u8]) -> Option<ValveState> {
        let bits = body.get(usize::from(self.at))? & self.mask.unwrap_or(u8::MAX);
        self.meanings().find(|(value, _)| *value == bits).map(|(_, state)| state)
    }

    /// Why it cannot be read from `length` bytes.
    pub(super) fn fault(&self, length: u8) -> Option<String> {
        if self.open.is_empty() || self.closed.is_empty() {
            return Some("open and closed need a value each: write them, or position = \"none\"".to_owned());
        }
        let of_value = |(value, state): (u8, ValveState)| {
            if value & !self.mask.unwrap_or(u8::MAX) != 0 {
                return Some(format!("{} = {value:#04X} lies outside the mask: correct one of them", state.name()));
            }
            let (_, other) = self.meanings().find(|(its, other)| *its == value && *other != state)?;
            Some(format!("{value:#04X} means both {} and {}: remove one", state.name(), other.name()))
        };
        beyond(self.at.into(), length).or_else(|| self.meanings().find_map(of_value))
    }
}

impl<'de> Deserialize<'de> for Position {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(WordOrTable)
    }
}

struct WordOrTable;

impl<'de> Visitor<'de> for WordOrTable {
    type Value = Position;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("\"none\", \"status\", or a byte such as { at = 0, open = [0], closed = [1] }")
    }

    fn visit_str<E: de::Error>(self, word: &str) -> Result<Position, E> {
        match word {
            "none" => Ok(Position::Untold),
            "status" => Ok(Position::Status),
            _ => Err(E::invalid_value(de::Unexpected::Str(word), &self)),
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<Position, A::Error> {
        PositionByte::deserialize(MapAccessDeserializer::new(table)).map(Position::Byte)
    }
}
