//! What was consumed, and what follows from it. The arithmetic is in `vee`, `high-low` and `billing`; this crate reads
//! their input from the database, and stores their results.
//!
//! ```text
//!   bills           every consumption figure: of reports, series, runs and monthly information
//!   runs            drafting a run, settling a row, and what stands against issuing
//!   staleness       what has changed since a draft was calculated
//! ```

pub mod bills;
mod error;
pub mod runs;
mod staleness;

pub use error::RunError;
