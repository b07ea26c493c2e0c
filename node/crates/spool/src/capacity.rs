//! How many bytes of records the spool may hold: `spool.max_bytes`, or fewer where its disk lacks the space.
//!
//! The limit follows the free space, so the stages of backpressure begin before the disk is full, whoever fills it.

use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use base::clock::Moment;
use base::config;
use base::disk::{self, Space};

use super::contents::SpoolContents;

/// In the file, a record takes at most this many times its bytes.
const FILE_FACTOR: u64 = 3;
/// So many bytes of records are taken on any disk: a spool that the database empties needs no more.
const LEAST_BYTES: u64 = 1 << 20;
/// A small disk keeps one part in this many free, in place of `disk_left_free`.
const SMALL_DISK_PARTS: u64 = 4;
/// How long a measurement of the disk holds.
const MEASURE_EVERY: Duration = Duration::from_millis(100);
/// The unit in which a file's allocated space is told.
const BLOCK_BYTES: u64 = 512;

/// Bytes of records that may wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Limits {
    pub(super) readings: u64,
    /// With the reserve for missed slots.
    pub(super) all: u64,
}

#[derive(Debug)]
pub(super) struct Capacity {
    file: PathBuf,
    config: config::Spool,
    measured: Mutex<Option<(Moment, Limits)>>,
}

impl Capacity {
    pub(super) fn new(file: PathBuf, config: &config::Spool) -> Self {
        Self { file, config: config.clone(), measured: Mutex::default() }
    }

    /// The limits of a spool with these `contents`.
    pub(super) fn limits(&self, contents: &SpoolContents) -> Limits {
        let now = Moment::now();
        let mut measured = self.measured.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some((_, limits)) = measured.filter(|(at, _)| now.since(*at) < MEASURE_EVERY) {
            return limits;
        }
        let space = disk::space(&self.file).unwrap_or(Space { total: u64::MAX, free: u64::MAX });
        let allocated = std::fs::metadata(&self.file).map_or(0, |file| file.blocks() * BLOCK_BYTES);
        let limits = limits_on(&self.config, space, allocated, contents);
        *measured = Some((now, limits));
        limits
    }
}

/// The limits on a disk with this `space`, of which the spool's file has `allocated` bytes. The replay window gives way to new records,
/// and the file uses its empty pages again.
fn limits_on(config: &config::Spool, space: Space, allocated: u64, contents: &SpoolContents) -> Limits {
    let left_free = config.disk_left_free.as_u64().min(space.total / SMALL_DISK_PARTS);
    let in_file = contents.bytes.saturating_add(contents.window.bytes);
    let empty_pages = allocated.saturating_sub(in_file.saturating_mul(FILE_FACTOR));
    let spare = space.free.saturating_add(contents.sealed.bytes).saturating_sub(left_free);
    let by_disk = in_file.saturating_add(spare.saturating_add(empty_pages) / FILE_FACTOR);
    let all = by_disk.max(LEAST_BYTES).min(config.max_bytes.as_u64());
    let fills_disk = config.shares_disk_with_database && space.free < left_free / 2;
    Limits { readings: if fills_disk { 0 } else { config.readings_bytes(all) }, all }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const MIB: u64 = 1 << 20;

    fn empty_on(config: &config::Spool, total_mib: u64, free_mib: u64) -> Limits {
        limits_on(config, Space { total: total_mib * MIB, free: free_mib * MIB }, 0, &SpoolContents::default())
    }

    #[test]
    fn the_limit_is_the_setting_on_a_large_disk_and_follows_the_free_space_on_a_small_one() {
        let config = config::Spool::default();
        let limits = [500_000, 3_256, 10].map(|free_mib| empty_on(&config, 1_000_000, free_mib).all);
        assert_eq!(limits, [config.max_bytes.as_u64(), 1_000 * MIB, LEAST_BYTES]);
    }

    #[test]
    fn readings_end_before_they_fill_the_disk_through_a_built_in_database() {
        let built_in = config::Spool { shares_disk_with_database: true, ..config::Spool::default() };
        assert_eq!(empty_on(&built_in, 10_000, 100), Limits { readings: 0, all: LEAST_BYTES });
        assert!(empty_on(&built_in, 10_000, 200).readings > 0);
        assert!(empty_on(&config::Spool::default(), 10_000, 100).readings > 0, "a server takes them off the disk");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..Default::default() })]

        #[test]
        fn a_spool_that_takes_all_it_may_leaves_the_reserve_and_uses_the_rest(
            free_mib in 300_u64..20_000,
            file_percent in 110_u64..=300,
        ) {
            let config = config::Spool::default();
            let mut contents = SpoolContents::default();
            let free_with = |bytes: u64| free_mib * MIB - bytes * file_percent / 100;
            for _ in 0..50 {
                let space = Space { total: 100_000 * MIB, free: free_with(contents.bytes) };
                contents.bytes = limits_on(&config, space, contents.bytes * file_percent / 100, &contents).all;
            }
            prop_assert!((256 * MIB..257 * MIB).contains(&free_with(contents.bytes)));
        }
    }
}
