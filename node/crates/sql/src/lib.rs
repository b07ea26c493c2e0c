//! The database as a whole. The queries of each table are in the crate `reading-store`.
//!
//! ```text
//!   dump         all tables, to a file and back, or to another server
//!   schema       migrations, partitions made ahead and dropped, giving the database to another cluster
//!   connection   sessions, errors, statements of many rows
//! ```

pub mod connection;
pub mod dump;
pub mod schema;
