//! Readings as a table, a workbook or a Parquet file.

pub mod columns;
pub mod parquet;
pub mod xlsx;
