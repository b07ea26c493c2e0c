//! The meaning of an alarm rule (docs/operate/alarm-rules.md). The live rule, a new leader and a dry run all use it.
//!
//! ```text
//!   reading --Limit--> LimitOutcome --Breach::after--> each meter's Breach --Standing--> causes: the meters and places with an alarm
//! ```

mod breach;
mod limit;
mod places;
mod replay;
mod standing;
mod subject;

pub use breach::Breach;
pub use limit::{Limit, LimitOutcome, Reading, Side};
pub use places::{PlaceTree, Scope};
pub use replay::{Episode, Judged, replay};
pub use standing::{Cause, Standing, WITHHELD_MAX};
pub use subject::{JudgedValues, Subject, factor};

#[cfg(test)]
mod tests;
