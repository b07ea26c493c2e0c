//! The present state of meters and places, from their last readings.
//!
//! ```text
//!   last readings of a meter --> Values --+--> Tally of each place, a main meter in place of those below it
//!                                         +--> Curve: the same values at earlier moments
//!                                         +--> supply: whether it is too cold to heat
//! ```

mod curve;
mod meter;
pub mod supply;
mod tally;
mod values;

pub use curve::{Curve, Point, STEP};
pub use meter::{Pace, Reading};
pub use tally::{Counted, Tally};
pub use values::{Value, Values};
