//! What the cluster agrees on, made durable.
//!
//! ```text
//!        node
//!         |  Raft, StateReader, codec
//!   +-----v----------------------------------------------+
//!   |  types      the consensus library's parameters      |
//!   |  runtime    timers and tasks, real or simulated     |
//!   |  machine    applies entries, makes snapshots        |
//!   |  log        votes and entries on the disk           |
//!   |  snapshot   the state in a file                     |
//!   |  offline    reads or replaces a closed store        |
//!   |  codec      every durable byte, both directions     |
//!   +-----+----------------------------------------------+
//!         |
//!       state     pure: entries in, replies out
//! ```
//!
//! What is acknowledged survives a crash. The same entries give the same state on every node, byte for byte.
//!
//! [`planted`] is here because every other crate of a node depends on this one.

#![warn(missing_docs)]

pub mod codec;
mod folder;
pub mod log;
pub mod machine;
pub mod offline;
pub mod planted;
pub mod runtime;
pub mod snapshot;
pub mod state;
pub mod types;

pub use log::{Limits, LogStore, StoreError};
pub use machine::{Applied, Raft, ReplayCost, StateMachine, StateReader};
pub use snapshot::{Snapshot, SnapshotBytes, SnapshotError};
