//! Damages the files of a node that does not run.

use std::os::unix::fs::FileExt as _;
use std::path::Path;

use anyhow::{Context, Result};

use crate::random::Random;

/// Bytes of a page of the spool, and the first byte of one that holds records.
const PAGE: usize = 4096;
const LEAF: u8 = 1;

/// Flips bits in pages that hold records: most of the file is room for later.
pub fn flip_spool_bits(data_dir: &Path, bits: usize, random: &mut Random) -> Result<()> {
    flip(&data_dir.join("spool.redb"), bits, random, |page| page.first() == Some(&LEAF))
}

/// Cuts the spool's file to no bytes.
pub fn empty_spool(data_dir: &Path) -> Result<()> {
    let path = data_dir.join("spool.redb");
    std::fs::File::create(&path).and_then(|file| file.sync_all()).with_context(|| path.display().to_string())
}

/// Flips bits in the newest file of the Raft log.
pub fn flip_log_bits(data_dir: &Path, bits: usize, random: &mut Random) -> Result<()> {
    let folder = data_dir.join("raft").join("log");
    let files = std::fs::read_dir(&folder).with_context(|| folder.display().to_string())?;
    let files = files.flatten().map(|file| file.path());
    let newest = files.filter(|path| path.extension().is_some_and(|ending| ending == "wal")).max();
    flip(&newest.with_context(|| format!("{} has no log file", folder.display()))?, bits, random, |_| true)
}

fn flip(path: &Path, bits: usize, random: &mut Random, is_used: impl Fn(&[u8]) -> bool) -> Result<()> {
    let bytes = std::fs::read(path).with_context(|| path.display().to_string())?;
    let pages = bytes.chunks(PAGE).enumerate().filter(|(_, page)| is_used(page));
    let used = pages.flat_map(|(number, page)| (number * PAGE..).zip(page).filter(|(_, byte)| **byte != 0));
    let used: Vec<_> = used.collect();
    let file = std::fs::File::options().write(true).open(path)?;
    for _ in 0..bits {
        let (place, byte) = random.pick(&used).with_context(|| format!("{} has no records", path.display()))?;
        file.write_all_at(&[**byte ^ (1 << (random.number() % 8))], *place as u64)?;
    }
    Ok(file.sync_all()?)
}
