//! Validation, estimation and editing of meter readings (VEE): from what a register showed to what was consumed. No I/O and no clock.
//!
//! ```text
//!   readings, edits --> validation --> History: good readings, and what lies between each two --+--> consumption in any period
//!   neighbours' histories, outdoor temperatures --> Estimator ----------------------------------+
//! ```
//!
//! Values are integers in the register's fixed unit, and times are Unix milliseconds. Consumption is the difference of one running
//! total, so adjacent periods add up exactly.

mod consumption;
mod degree_days;
mod due_dates;
mod editing;
mod estimation;
mod history;
mod plausibility;
pub mod serial;
#[cfg(test)]
mod tests;
mod validation;
mod verdicts;

pub use consumption::{Boundary, Part, Remark, Status, consumption};
pub use degree_days::DegreeDays;
pub use due_dates::{DueDates, DueValue};
pub use editing::{Edits, Exchange};
pub use estimation::{Estimator, Method};
pub use history::{Event, History, Reading, Source};
pub use plausibility::Limits;

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;
