//! Converts what release 0.1.0 stored (format 1). Only `hearth convert` and `hearth doctor` use this module.
//!
//! ```text
//!   folder      prepares the new files beside the old ones, then exchanges them
//!   raft        the log, entry by entry, and the snapshots
//!   transcode   their payloads; `layout` describes the bytes
//!   spool       the records that the database has not confirmed
//!   database    the history of migrations
//! ```
//!
//! Each node keeps its own log, vote and commit index. To Raft, the conversion is a restart of the cluster: it does not matter
//! which node was ahead. `node/tests/releases/README.md` says how the fixtures are made.

pub mod database;
pub mod folder;
mod layout;
pub mod raft;
pub mod spool;
#[cfg(test)]
mod tests;
mod transcode;
