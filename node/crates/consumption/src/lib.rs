//! What was consumed, and what follows from it. The arithmetic is in `vee`, `corroboration`, `billing` and `heat`; this crate reads
//! their input from the database, and stores their results.
//!
//! ```text
//!   bills           every consumption figure: of reports, series, runs and monthly information
//!   runs            drafting a run, settling a row, and what stands against issuing
//!   staleness       what has changed since a draft was calculated
//!   analysis        day summaries, sums of places, findings; the leader's heat_analyser keeps them up to date
//! ```

pub mod analysis;
pub mod bills;
mod error;
pub mod heat_analyser;
pub mod runs;
mod staleness;

pub use error::RunError;
