//! What `raft-log` and `openraft` need of the crate `base2histogram`, without recording anything.
//!
//! The log times its own writes, and has no switch for that. The real crate builds 26 MB of tables for its first histogram.

use std::fmt;

/// Always empty.
#[derive(Debug, Clone, Default)]
pub struct Histogram {}

impl Histogram {
    pub const fn record(&mut self, _value: u64) {}

    pub fn percentile_stats(&self) -> PercentileStats {
        PercentileStats::default()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct PercentileStats {
    pub samples: u64,
    pub p0_1: u64,
    pub p1: u64,
    pub p5: u64,
    pub p10: u64,
    pub p50: u64,
    pub p90: u64,
    pub p99: u64,
    pub p99_9: u64,
}

impl fmt::Display for PercentileStats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("not recorded")
    }
}
