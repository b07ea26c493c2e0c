//! The parsers of the node's `table` that are its own and need no library.

#[path = "../../src/table/biff.rs"]
pub mod biff;
#[path = "../../src/table/delimited.rs"]
pub mod delimited;
#[path = "../../src/table/grid.rs"]
pub mod grid;
#[path = "../../src/table/number_format.rs"]
pub mod number_format;
