//! The heat analysis: from validated consumption to the tables that heat figures and findings are read from.
//!
//! ```text
//!   a day ends, weather --> all meters --+
//!   late readings, imports, edits, labels +--> meters --+--> sums: buildings, communities .. the plant
//!   floor areas ----------------------------------------^
//!                                              meters -----> findings of each community --> alarms
//! ```
//!
//! Each arrow is a request in the database. A step stores its results before it replaces its requests by the next ones, so a
//! new leader goes on where the last one stopped, and doing a step twice changes nothing.
//!
//! [`now`] needs none of this: any node works it out from the last readings when it is asked.

pub mod alarms;
mod analyser;
pub mod comparison;
pub mod figures;
pub mod labels;
pub mod now;
mod pass;
pub mod selection;
mod tree;
pub mod wording;

pub use analyser::HeatAnalyser;
pub use pass::{Analysis, earliest_day};
