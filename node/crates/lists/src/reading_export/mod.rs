//! Readings as a table, and as a workbook.

pub mod columns;
pub mod xlsx;
