//! How full the spool is, and what it still accepts.
//!
//! ```text
//!   percent of the capacity or of spool.max_age, whichever is higher:
//!
//!   0 .............. PRESSURE_PERCENT ....... SLOW_PERCENT ........... 100
//!     Everything     | NoReadNow              | FewerSlots              | MissedSlotsOnly
//!                    `- each level is left RELIEF_PERCENT below where it begins
//! ```
//!
//! With `spool.when_full = "stop"` there is nothing between the first and the last level.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use base::config;

use super::contents::SpoolContents;

/// A level of `SpoolLevel` ends when the spool is this far below where the level began, percent of the limit.
const RELIEF_PERCENT: u64 = 5;
/// From here on meters are read less often, percent of the limit.
const SLOW_PERCENT: u32 = 85;
/// From here on reads that people ask for are refused, percent of the limit.
const PRESSURE_PERCENT: u32 = 70;

/// What the spool still accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum SpoolLevel {
    #[default]
    Everything,
    /// No reads that people ask for.
    NoReadNow,
    /// And readings of fewer slots.
    FewerSlots,
    MissedSlotsOnly,
}

impl SpoolLevel {
    /// Its number in metrics and reports, 0 to 3.
    pub const fn number(self) -> u32 {
        match self {
            Self::Everything => 0,
            Self::NoReadNow => 1,
            Self::FewerSlots => 2,
            Self::MissedSlotsOnly => 3,
        }
    }
}

/// How full the spool is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Pressure {
    pub records: u64,
    pub bytes: u64,
    /// Bytes of readings it may hold.
    pub max_bytes: u64,
    /// How long its oldest record has waited.
    pub age: Duration,
    pub max_age: Duration,
    pub level: SpoolLevel,
}

impl Pressure {
    /// Of the bound in bytes or in age, whichever is nearer.
    pub fn percent(&self) -> u64 {
        let share = |part: u128, whole: u128| u64::try_from(part * 100 / whole.max(1)).unwrap_or(u64::MAX);
        let bytes = if self.max_bytes == 0 { 100 } else { share(self.bytes.into(), self.max_bytes.into()) };
        bytes.max(share(self.age.as_millis(), self.max_age.as_millis()))
    }
}

impl std::fmt::Display for Pressure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { bytes, max_bytes, age, max_age, .. } = self;
        let seconds = |span: &Duration| base::durations::text(Duration::from_secs(span.as_secs()));
        write!(
            f,
            "the spool holds {bytes} of {max_bytes} bytes, the oldest record for {} of {} (spool.max_age): bring the \
             database back, free space on the disk, or raise spool.max_bytes",
            seconds(age),
            seconds(max_age)
        )
    }
}

/// Works out the level. It remembers the last one, because a level is left later than it is entered.
#[derive(Debug)]
pub(super) struct PressureGauge {
    /// From how many percent on each level applies, but for the first.
    levels: Vec<(SpoolLevel, u64)>,
    max_age: Duration,
    level: Mutex<SpoolLevel>,
}

impl PressureGauge {
    pub(super) fn new(config: &config::Spool) -> Self {
        let full = (SpoolLevel::MissedSlotsOnly, 100);
        let levels = match config.when_full {
            config::WhenFull::SlowDown => vec![
                (SpoolLevel::NoReadNow, PRESSURE_PERCENT.into()),
                (SpoolLevel::FewerSlots, SLOW_PERCENT.into()),
                full,
            ],
            config::WhenFull::Stop => vec![full],
        };
        Self { levels, max_age: config.max_age, level: Mutex::default() }
    }

    /// The pressure of a spool with these `contents` and room for `max_bytes` of readings at `now`, Unix ms.
    pub(super) fn measure(&self, contents: SpoolContents, max_bytes: u64, now: u64) -> Pressure {
        let age_ms =
            if contents.records == 0 { 0 } else { now.saturating_sub(contents.oldest_at.max(contents.rewound_at)) };
        let mut pressure = Pressure {
            records: contents.records,
            bytes: contents.bytes,
            max_bytes,
            age: Duration::from_millis(age_ms),
            max_age: self.max_age,
            level: SpoolLevel::default(),
        };
        let mut level = self.level.lock().unwrap_or_else(PoisonError::into_inner);
        *level = self.next_level(*level, pressure.percent());
        pressure.level = *level;
        pressure
    }

    /// A reading did not fit any more: the spool counts as full, though a smaller one might fit.
    pub(super) fn reading_refused(&self) {
        *self.level.lock().unwrap_or_else(PoisonError::into_inner) = SpoolLevel::MissedSlotsOnly;
    }

    /// The highest level that applies at `percent`, or that was entered before and is not left yet.
    fn next_level(&self, before: SpoolLevel, percent: u64) -> SpoolLevel {
        let applies = |(level, begins): &&(SpoolLevel, u64)| {
            let begins = if *level <= before { begins.saturating_sub(RELIEF_PERCENT) } else { *begins };
            percent >= begins
        };
        self.levels.iter().filter(applies).map(|(level, _)| *level).max().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MAX_BYTES: u64 = 1_000;

    fn gauge(change: impl FnOnce(&mut config::Spool)) -> PressureGauge {
        let mut config = config::Spool::default();
        change(&mut config);
        PressureGauge::new(&config)
    }

    fn level(gauge: &PressureGauge, bytes: u64) -> u32 {
        gauge
            .measure(
                SpoolContents { last: 9, records: 9, bytes, oldest_at: 1_000, ..SpoolContents::default() },
                MAX_BYTES,
                1_000,
            )
            .level
            .number()
    }

    #[test]
    fn levels_come_in_order_and_each_is_left_only_well_below_where_it_began() {
        let gauge = gauge(|_| {});
        let bytes = [0, 699, 700, 849, 850, 999, 1_000, 960, 949, 810, 799, 660, 649, 699, 700];
        assert_eq!(bytes.map(|bytes| level(&gauge, bytes)), [0, 0, 1, 1, 2, 2, 3, 3, 2, 2, 1, 1, 0, 0, 1]);
    }

    #[test]
    fn an_empty_spool_without_room_is_full() {
        assert_eq!(gauge(|_| {}).measure(SpoolContents::default(), 0, 0).level, SpoolLevel::MissedSlotsOnly);
    }

    #[test]
    fn with_stop_everything_is_accepted_up_to_the_bound() {
        let gauge = gauge(|config| config.when_full = config::WhenFull::Stop);
        assert_eq!([0, 700, 999, 1_000, 960, 949].map(|bytes| level(&gauge, bytes)), [0, 0, 0, 3, 3, 0]);
    }

    #[test]
    fn an_old_record_counts_like_many_bytes_and_an_empty_spool_has_no_age() {
        let gauge = gauge(|config| config.max_age = Duration::from_secs(100));
        let old = SpoolContents { last: 1, records: 1, bytes: 1, oldest_at: 1_000, ..SpoolContents::default() };
        let at = |seconds: u64| gauge.measure(old, MAX_BYTES, 1_000 + seconds * 1_000).level.number();
        assert_eq!([at(69), at(70), at(85), at(100)], [0, 1, 2, 3]);
        let empty = SpoolContents { last: 1, records: 0, bytes: 0, oldest_at: 0, ..SpoolContents::default() };
        assert_eq!(gauge.measure(empty, MAX_BYTES, u64::MAX).level, SpoolLevel::Everything);
        assert_eq!(gauge.measure(old, MAX_BYTES, 0).age, Duration::ZERO, "a clock that was set back makes nothing old");
    }

    #[test]
    fn the_text_has_the_numbers_and_the_remedy() {
        let gauge = gauge(|_| {});
        let text = gauge
            .measure(
                SpoolContents { last: 1, records: 1, bytes: 900, oldest_at: 0, ..SpoolContents::default() },
                MAX_BYTES,
                86_400_000,
            )
            .to_string();
        assert!(text.contains("900 of 1000 bytes") && text.contains("1day of"), "{text}");
        assert!(text.contains("bring the database back"), "{text}");
    }
}
