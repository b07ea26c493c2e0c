//! The archive's files and where they are kept. Which files there are is in the database (`reading_store::archive`).
//!
//! ```text
//!   reading   one row, with every column of the table
//!   file      rows to Parquet, and back
//!   store     a folder or an S3 bucket
//!   cache     the files that were read last
//! ```

mod cache;
mod file;
mod reading;
mod store;

pub use cache::FileCache;
pub use file::{FileWriter, read_file};
pub use parquet::errors::ParquetError;
pub use reading::{COLUMNS, Column, Field, Kind, Reading};
pub use store::{ListedFile, Store, StoreError};
