//! From consumption to money. No I/O and no clock, and no floating point.

mod input;
mod units;

pub use input::{choice, day, decimal, optional_day, text};
pub use rust_decimal::Decimal;
pub use units::{Counter, Unit};
