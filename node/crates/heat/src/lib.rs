//! From readings to heat, and to what an engineer should fix first. No I/O and no clock.
//!
//! ```text
//!   readings, validated consumption --> DaySummary of a meter --+--> Sums of each place --> Figures
//!                                                               +--> rules, with neighbours and weather --> Findings
//!   present values of readings --> limits --> the meters and places with an alarm
//! ```
//!
//! Values are integers in the fixed units of readings: J, mL, mW, m°C and mK. Times are Unix milliseconds.

mod finding;
mod input;
pub mod limits;
mod neighbours;
pub mod now;
mod physics;
pub mod present;
mod regression;
mod rooms;
mod rules;
mod statistics;
mod summary;
mod sums;
mod throughput;
mod used;
pub mod weather;

pub use finding::{Finding, Indication, Kind, Measure, Point, Priority};
pub use input::{Meter, Period, WINDOW_DAYS};
pub use rooms::{FROST_GUARD, RoomDay, RoomSums};
pub use rules::findings;
pub use summary::{DaySummary, Sample};
pub use sums::{Figures, Sums};
pub use used::Used;

const MINUTE: u64 = 60_000;
const HOUR: u64 = 60 * MINUTE;
/// Between two readings that are at most this far apart, consumption counts as measured. The longest day has 25 hours.
const DAILY: u64 = 26 * HOUR;
