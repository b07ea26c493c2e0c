//! The parsers of the node's `table` that are its own.

#[path = "../../crates/lists/src/table/biff.rs"]
pub mod biff;
#[path = "../../crates/lists/src/table/decimal.rs"]
pub mod decimal;
#[path = "../../crates/lists/src/table/delimited.rs"]
pub mod delimited;
#[path = "../../crates/lists/src/table/grid.rs"]
pub mod grid;
#[path = "../../crates/lists/src/table/number_format.rs"]
pub mod number_format;
#[path = "../../crates/lists/src/table/time.rs"]
pub mod time;
