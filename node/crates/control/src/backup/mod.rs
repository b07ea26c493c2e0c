//! Backups of the whole plant, and the way from a saved state to a running cluster (docs/operate/recovery.md).
//!
//! ```text
//!   file            the bytes of a backup, and their checksum
//!   encryption      files in the age format
//!   draft           files that appear whole or not at all
//!   recovery_key    the key of the backups, and its copies on a node's machine
//!   settings        the settings and profiles in a backup
//!   summary         how much the plant has changed since a backup
//!   automatic       the task that writes the automatic backups
//!   schedule        which node writes one, and when
//!   folder          a node's backups, and whether they can be read
//!   rotation        their names, and which ones are deleted
//!   restore         a data directory whose node is the only voter
//!   later_history   what the database tells of the time after a saved state
//! ```

pub mod automatic;
pub mod draft;
pub mod encryption;
pub mod file;
mod folder;
pub mod later_history;
pub mod recovery_key;
pub mod restore;
pub mod rotation;
mod schedule;
pub mod settings;
mod summary;
