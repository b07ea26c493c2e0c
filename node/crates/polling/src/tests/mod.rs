//! A node's lines against simulated meters on real sockets and pseudo-terminals, with a cluster that is one state in
//! memory.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test fails by panicking")]

mod field;
mod test_node;

mod arrival;
mod backfill;
mod channels;
mod commands;
mod gateways;
mod ownership;
mod readings;
mod scans_and_traces;
