//! The parsers of the node's `table` that are its own and need no library.

#[path = "../../crates/lists/src/table/biff.rs"]
pub mod biff;
#[path = "../../crates/lists/src/table/delimited.rs"]
pub mod delimited;
#[path = "../../crates/lists/src/table/grid.rs"]
pub mod grid;
#[path = "../../crates/lists/src/table/number_format.rs"]
pub mod number_format;
