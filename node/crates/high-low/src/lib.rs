//! The high/low check: a second calculation, which says what a meter can be expected to have counted. No I/O and no clock.
//!
//! `vee` asks whether each reading continues the one before it. This crate takes its amounts as given, and knows nothing of how
//! a register fails.
//!
//! ```text
//!   history, earlier months --> screen: single days --> Series --+
//!   other meters' series, or temperatures --> Season ------------+--> range: one for each --> check
//!   volume and temperatures, floor area -------------------------+
//! ```
//!
//! Amounts are kWh, and times are Unix milliseconds.

mod check;
mod own_rates;
mod premises;
mod range;
mod row;
mod screen;
mod season;
mod series;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod trial;

pub use check::{Doubt, RangeCheck, check};
pub use premises::Premises;
pub use range::{Basis, Range};
pub use row::{References, Row, Water};
pub use screen::{Burst, rescaled_at, screen};
pub use season::{Peer, Season};
pub use series::Series;

/// From one time to a later one.
pub type Span = (u64, u64);

const DAY: u64 = 86_400_000;
/// Joules.
pub const KWH: f64 = 3_600_000.0;

fn days((from, to): Span) -> f64 {
    to.saturating_sub(from) as f64 / DAY as f64
}

/// The value that this share of `values` does not exceed.
fn quantile(values: impl IntoIterator<Item = f64>, share: f64) -> Option<f64> {
    let mut values: Vec<f64> = values.into_iter().collect();
    let place = (values.len().checked_sub(1)? as f64 * share).round() as usize;
    Some(*values.select_nth_unstable_by(place, f64::total_cmp).1)
}
