//! All tests of this crate that need real sockets, terminals or processes, in one program: it is linked once.
//!
//! Those of `interop` are left out by `cargo test`: `make interop` installs the foreign programs that they need.
#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test fails by panicking")]

mod common;
mod support;

mod commands;
mod database;
mod demo;
mod dialin;
mod dialogue;
mod faults;
mod faults_at_random;
mod field;
mod gateways;
mod history;
mod installations;
mod interop;
mod judge;
mod lines;
mod measurements;
mod private_mariadb;
mod rolling_upgrade;
mod sanity;
mod scan;
mod scenarios;

use test_support::skip;
