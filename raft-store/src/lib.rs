//! Makes the plant's state durable: the Raft log, the snapshots, and their formats.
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
//!   plant-state   pure: entries in, replies out
//! ```
//!
//! What is acknowledged survives a crash. The same entries give the same state on every node, byte for byte.

#![warn(missing_docs)]

pub mod codec;
mod folder;
pub mod log;
pub mod machine;
pub mod offline;
pub mod runtime;
pub mod snapshot;
pub mod types;

pub use log::{Limits, LogStore, StoreError};
pub use machine::{Applied, Raft, ReplayCost, StateMachine, StateReader};
pub use snapshot::{Snapshot, SnapshotBytes, SnapshotError};
