//! Backups of the replicated state and of a built-in database, and the way from a saved state to a running cluster (docs/operate/recovery.md).
//!
//! ```text
//!   file            the bytes of a backup, their checksum and encryption
//!   rotation        the automatic backups of a node
//!   restore         a data directory whose node is the only voter
//!   later_history   what the database tells of the time after a saved state
//! ```

pub mod file;
pub mod later_history;
pub mod restore;
pub mod rotation;
