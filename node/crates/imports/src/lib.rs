//! Lines, meters and flats as rows of an import: their checks, and the [`Plan`] of what they would change. No I/O.

pub mod building;
mod faults;
pub mod fields;
mod lines;
mod merge;
mod meters;
mod plan;
mod renamed_buildings;
mod second_source;

pub use faults::row_warning;
pub use lines::{checked_line, line_message};
pub use meters::{SOURCES, meter_message, schedule_source};
pub use plan::{Listed, Plan, PlanOutline, changes_text};
