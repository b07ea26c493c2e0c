//! The high-water mark: a small file that says which records the spool has to hold, whatever becomes of the spool's own file.
//!
//! ```text
//!   0        4         8        12
//!   +--------+---------+--------+------+-------+------+-----------+-------+------+
//!   | "hhwm" | version | crc32c | mark | spool | lost | estimates | first | next |    the last six are u64
//!   +--------+---------+--------+------+-------+------+-----------+-------+------+
//! ```
//!
//! It is overwritten in place, within one sector, after each commit and before that commit is answered. So it has every record that
//! was accepted, and none that was not stored.

use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use bytes::Buf as _;
use plant_state::spools::SpoolTally;

/// Not `spool.*`: the mark stays with its node when people move or copy the spool.
pub(super) const FILE: &str = "high-water-mark";
const MAGIC: &[u8; 4] = b"hhwm";
const VERSION: u32 = 1;
const LENGTH: usize = 60;

/// What the file says.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct Mark {
    pub(super) tally: SpoolTally,
    /// The sequences that were accepted and not acknowledged.
    pub(super) waiting: Range<u64>,
}

impl Mark {
    fn to_bytes(&self) -> Vec<u8> {
        let SpoolTally { mark, spool, lost, estimates } = self.tally;
        let numbers =
            [mark, spool, lost, estimates, self.waiting.start, self.waiting.end].map(u64::to_le_bytes).concat();
        [MAGIC.as_slice(), &VERSION.to_le_bytes(), &checksum(VERSION, &numbers).to_le_bytes(), &numbers].concat()
    }

    /// The version and the mark; `None` if the bytes are damaged.
    fn from_bytes(bytes: &[u8; LENGTH]) -> Option<(u32, Self)> {
        let mut rest = bytes.strip_prefix(MAGIC)?;
        let version = rest.get_u32_le();
        if rest.get_u32_le() != checksum(version, rest) {
            return None;
        }
        let [mark, spool, lost, estimates, first, next] = std::array::from_fn(|_| rest.get_u64_le());
        Some((version, Self { tally: SpoolTally { mark, spool, lost, estimates }, waiting: first..next }))
    }
}

fn checksum(version: u32, numbers: &[u8]) -> u32 {
    crc32c::crc32c_append(crc32c::crc32c(&version.to_le_bytes()), numbers)
}

/// The open file.
#[derive(Debug)]
pub(super) struct MarkFile {
    file: File,
    mark: Mark,
}

impl MarkFile {
    /// Opens the mark in `dir`; `None` if it is missing, damaged or unreadable.
    pub(super) fn open(dir: &Path) -> io::Result<Option<Self>> {
        let path = dir.join(FILE);
        let mut bytes = [0; LENGTH];
        let read = File::open(&path).and_then(|file| file.read_exact_at(&mut bytes, 0));
        match read.as_ref().ok().and_then(|()| Mark::from_bytes(&bytes)) {
            Some((VERSION, mark)) => Ok(Some(Self { file: File::options().write(true).open(path)?, mark })),
            Some((version, _)) => {
                Err(io::Error::other(format!("version {version} is not {VERSION}: start the release that wrote it")))
            }
            None if read.is_err_and(|error| error.kind() == io::ErrorKind::NotFound) => Ok(None),
            None => {
                tracing::warn!(file = %path.display(), "the spool's high-water mark cannot be read, and is made anew");
                Ok(None)
            }
        }
    }

    /// Makes a mark with a new identity in `dir`, in place of any other. It has what `mark` has but for the identity.
    pub(super) fn create(dir: &Path, mut mark: Mark) -> io::Result<Self> {
        let path = dir.join(FILE);
        // An unreadable file must not lend its sector to the new one. If it stays, `create_new` fails.
        let _ = fs::remove_file(&path);
        mark.tally.mark = getrandom::u64().map_err(io::Error::other)?;
        let file = File::create_new(path)?;
        file.write_all_at(&mark.to_bytes(), 0)?;
        file.sync_all()?;
        File::open(dir)?.sync_all()?;
        Ok(Self { file, mark })
    }

    pub(super) const fn mark(&self) -> &Mark {
        &self.mark
    }

    /// Stores `mark`. An acknowledgement alone is not synced: without it, a loss is only counted too high.
    pub(super) fn save(&mut self, mark: Mark) -> io::Result<()> {
        if mark == self.mark {
            return Ok(());
        }
        self.file.write_all_at(&mark.to_bytes(), 0)?;
        let Mark { tally, waiting } = &self.mark;
        if mark.tally != *tally || mark.waiting.end != waiting.end || mark.waiting.start < waiting.start {
            self.file.sync_data()?;
        }
        self.mark = mark;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, clippy::indexing_slicing)]

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn mark([mark, spool, lost, estimates, first, next]: [u64; 6]) -> Mark {
        Mark { tally: SpoolTally { mark, spool, lost, estimates }, waiting: first..next }
    }

    #[test]
    fn the_bytes_of_a_mark_are_the_same_in_every_release() {
        let hex: String = mark([1, 2, 3, 4, 5, 6]).to_bytes().iter().map(|byte| format!("{byte:02x}")).collect();
        let numbers: String = (1..=6).map(|number| format!("0{number}00000000000000")).collect();
        assert_eq!(hex, format!("6868776d0100000072702c4e{numbers}"));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_mark_comes_back_as_it_was_and_no_flipped_bit_passes(numbers in any::<[u64; 6]>(), bit in 0..LENGTH * 8) {
            let mut bytes: [u8; LENGTH] = mark(numbers).to_bytes().try_into().unwrap();
            prop_assert_eq!(Mark::from_bytes(&bytes), Some((VERSION, mark(numbers))));
            bytes[bit / 8] ^= 1 << (bit % 8);
            prop_assert_eq!(Mark::from_bytes(&bytes), None);
        }
    }
}
