//! Readings as a table, JSON Lines, a workbook or a Parquet file.

pub mod columns;
pub mod csv;
pub mod json_lines;
pub mod parquet;
pub mod xlsx;
