//! The wake-up sequence of a meter whose interface sleeps, such as an optical port: one byte, repeated for a while.

use std::time::Duration;

use serde::{Deserialize, Deserializer, de};

/// The longest sequence, and the longest pause after it, ms.
const LONGEST_MS: u16 = 10_000;

/// What is sent before each dialogue. The defaults are those of the optical interface of EN 13757-2.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct WakeUp {
    /// The byte. Without a parity bit, 55h is a run of alternating bits.
    pub byte: u8,
    /// For how long it is sent.
    #[serde(rename = "duration_ms", deserialize_with = "span")]
    pub duration: Duration,
    /// The pause before the first request.
    #[serde(rename = "pause_ms", deserialize_with = "span")]
    pub pause: Duration,
    /// Whether it is sent with the line's parity bit.
    pub parity: bool,
}

impl Default for WakeUp {
    fn default() -> Self {
        Self { byte: 0x55, duration: Duration::from_millis(2_200), pause: Duration::from_millis(100), parity: false }
    }
}

fn span<'de, D: Deserializer<'de>>(from: D) -> Result<Duration, D::Error> {
    match u64::deserialize(from)? {
        ms if ms <= LONGEST_MS.into() => Ok(Duration::from_millis(ms)),
        ms => Err(de::Error::custom(format_args!("{ms} ms is too long for a wake-up: write at most {LONGEST_MS}"))),
    }
}
