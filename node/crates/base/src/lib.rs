//! What every part of a node uses: settings, identity, clocks, schedules, metrics, and the spellings that searches accept.

pub mod backoff;
pub mod bounded;
pub mod change_limits;
pub mod clock;
pub mod config;
pub mod disk;
pub mod durations;
pub mod encoding;
pub mod identity;
pub mod machine;
pub mod metrics;
pub mod open_files;
pub mod profiles;
pub mod spelling;
pub mod timetable;
