//! The payloads of Axioma's Qalcosonic meters. All numbers have their low byte first, and times count seconds from 1970.
//!
//! They have no checksum and no mark of their format, and the meter may encrypt them itself. So a payload is believed only if its
//! times and its logged registers fit the rest.

pub(super) mod heat;
pub(super) mod water;

use std::ops::RangeInclusive;

use crate::decoded::Values;
use crate::found::Found;
use crate::heard::time::civil;
use crate::mbus::header::Status;
use crate::target::Target;
use metering_model::amount::Fixed;
use metering_model::meter::{Quality, Quantity};

const DAY: i64 = 24 * 60 * 60;
/// Seconds between two entries of a log.
const PERIODS: RangeInclusive<i64> = 60..=31 * DAY;
/// Seconds from a logged time to the clock, which may have been set back since.
const LOG_AGES: RangeInclusive<i64> = -2 * DAY..=32 * DAY;
/// Millilitres in a litre.
const LITRE: i64 = 1000;

/// A payload whose length is known to hold the numbers that are asked of it.
#[derive(Debug, Clone, Copy)]
struct Numbers<'a>(&'a [u8]);

impl Numbers<'_> {
    fn unsigned(self, at: usize, length: usize) -> i64 {
        self.0.iter().skip(at).take(length).rev().fold(0, |number, byte| number << 8 | i64::from(*byte))
    }

    fn long(self, at: usize) -> i64 {
        self.unsigned(at, 4)
    }

    /// Hundredths of a degree, as thousandths.
    fn temperature(self, at: usize) -> i64 {
        i64::from(self.unsigned(at, 2) as i16) * 10
    }

    fn status(self, at: usize) -> Status {
        Status(self.unsigned(at, 1) as u8)
    }

    /// Whether `count` registers, from `at` on and `step` bytes apart, go back in time.
    fn is_descending(self, at: usize, step: usize, count: usize) -> bool {
        (0..count).rev().map(|nth| self.long(at + nth * step)).is_sorted()
    }
}

/// What one payload says.
#[derive(Debug, Default)]
struct Message {
    clock: i64,
    /// When the values were logged, unless they are current.
    logged_at: Option<i64>,
    /// The status byte of M-Bus.
    status: Option<Status>,
    /// In fixed units.
    values: Vec<(Quantity, i64)>,
    doubts: Quality,
}

impl Message {
    fn finish(self, profile: &str) -> Values {
        let mut found = Found::default();
        let status = self.status.map(|status| (Quantity::ErrorFlags, i64::from(status.0)));
        for (quantity, value) in self.values.into_iter().chain(status) {
            found.add(Target::Meter(quantity), Some(Fixed { value, rounded: false }));
        }
        found.doubt(self.doubts.with(self.status.unwrap_or_default().quality()));
        let mut values = found.finish(profile, |_| false);
        values.decoded.reading.meter_time = Some(civil(self.clock * 1000));
        values.measured_at = self.logged_at.map(|seconds| civil(seconds * 1000));
        values
    }
}
