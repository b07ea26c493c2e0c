//! What the tests of all crates, the demo and the benchmarks share. The program `hearth` does not use it.

pub mod database;
pub mod ports;
pub mod skip;
pub mod wmbus;
