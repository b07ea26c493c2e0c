//! Dates as spreadsheets keep them.

use jiff::civil::{Date, date};

/// Spreadsheets count days from it.
pub(crate) const DAY_ZERO: Date = date(1899, 12, 30);
