//! The verdict on one home: how it is heated now, and why not.
//!
//! ```text
//!   building   the last readings of the home and its neighbours --+
//!   valves     where they stand, and who ordered that             +--> verdict: the sentences, the likeliest cause first
//!   supply     of its station and its building; alarms            -+
//! ```

mod alarms;
mod building;
mod place_name;
mod supply;
mod valves;
mod verdict;

pub use alarms::concerns;
pub use building::Building;
pub use supply::Supply;
pub use valves::{Order, valve_message};
pub use verdict::{Circumstances, judge};
