//! Whatever becomes of the spool's file, the spool opens, saves what is intact, and counts exactly the rest.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::fs::FileExt;

use plant_state::spools::SpoolTally;
use proptest::test_runner::{RngSeed, TestRunner};

use super::faults::reading;
use super::*;
use crate::mark::{self, MarkFile};
use crate::recovery::DamagedFile;
use crate::sectors::PAGE;
use crate::store::{FILE, Store};

const ACKNOWLEDGED: u64 = 100;
const ACCEPTED: u64 = 400;
const WAITING: u64 = ACCEPTED - ACKNOWLEDGED;

/// The files of a node that was killed right after it had accepted its last reading.
struct Killed {
    spool: Vec<u8>,
    /// The spool's file before each 50 readings.
    copies: Vec<Vec<u8>>,
    mark: Vec<u8>,
}

impl Killed {
    async fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let spool = open(dir.path());
        let read = |name| fs::read(dir.path().join(name)).unwrap();
        let mut copies = Vec::new();
        for meter in 1..=ACCEPTED {
            if meter % 50 == 1 {
                copies.push(read(FILE));
            }
            if meter == ACCEPTED {
                spool.acknowledge(spool.id(), ACKNOWLEDGED).await.unwrap();
            }
            spool.append(&reading(meter)).await.unwrap();
        }
        Self { spool: read(FILE), copies, mark: read(mark::FILE) }
    }

    /// A data directory with its mark, and with `spool` as the spool's file.
    fn with_spool(&self, spool: Option<&[u8]>) -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        fs::write(dir.path().join(mark::FILE), &self.mark).unwrap();
        spool.inspect(|bytes| fs::write(dir.path().join(FILE), bytes).unwrap());
        dir
    }
}

/// Starts twice on `dir`. Returns how many of the waiting readings are not delivered, and the tally.
async fn restart(dir: &Path) -> (u64, SpoolTally) {
    let first = open(dir);
    let tally = *first.tally().borrow();
    first.close().await;
    let spool = open(dir);
    let saved = saved_readings(pull_all(&spool, 0).await.records);
    assert_eq!(*spool.tally().borrow(), tally, "a loss is kept, and counted once");
    (WAITING - saved, tally)
}

fn saved_readings(records: Vec<(u64, Bytes)>) -> u64 {
    let records = records.into_iter().map(|(_, bytes)| SpoolRecord::decode(bytes).unwrap());
    let readings = records.filter(|record| matches!(record.content, Some(Content::Reading(_))));
    readings.map(|record| record.meter).filter(|meter| *meter > ACKNOWLEDGED).collect::<BTreeSet<_>>().len() as u64
}

#[tokio::test]
async fn an_empty_missing_zeroed_older_or_foreign_file_is_a_counted_loss() {
    let killed = Killed::new().await;
    let zeros = vec![0; killed.spool.len()];
    let other = tempfile::tempdir().unwrap();
    open(other.path()).close().await;
    let foreign = fs::read(other.path().join(FILE)).unwrap();
    let cases = [
        (Some(killed.spool.as_slice()), 0),
        (None, WAITING),
        (Some(&[]), WAITING),
        (Some(&zeros), WAITING),
        (Some(&foreign), WAITING),
        (Some(&killed.copies[0]), WAITING),
        (Some(&killed.copies[7]), 50),
    ];
    for (case, (spool, lost)) in cases.into_iter().enumerate() {
        let (gone, tally) = restart(killed.with_spool(spool).path()).await;
        assert_eq!((gone, tally.lost, tally.estimates), (lost, lost, 0), "case {case}");
    }
}

#[tokio::test]
async fn an_older_copy_goes_on_under_a_new_identity() {
    let killed = Killed::new().await;
    let former = open(killed.with_spool(Some(&killed.spool)).path()).id();
    assert_ne!(open(killed.with_spool(Some(&killed.copies[7])).path()).id(), former);
}

#[test]
fn wherever_the_file_is_cut_short_the_loss_is_counted_exactly() {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let killed = runtime.block_on(Killed::new());
    let used = killed.spool.iter().rposition(|byte| *byte != 0).unwrap();
    let lengths = prop_oneof![0..PAGE, 0..used, 0..used, 0..killed.spool.len()];
    let config = ProptestConfig { cases: 40, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() };
    let has_saved_some = std::cell::Cell::new(false);
    let outcome = TestRunner::new(config).run(&(lengths, any::<bool>()), |(length, keeps_length)| {
        let mut bytes = killed.spool[..length].to_vec();
        bytes.resize(if keeps_length { killed.spool.len() } else { length }, 0);
        let (gone, tally) = runtime.block_on(restart(killed.with_spool(Some(&bytes)).path()));
        prop_assert_eq!((tally.lost, tally.estimates), (gone, 0));
        has_saved_some.set(has_saved_some.get() || (1..WAITING).contains(&gone));
        Ok(())
    });
    outcome.unwrap();
    assert!(has_saved_some.get());
}

#[tokio::test]
async fn without_its_mark_a_sound_spool_has_no_loss_and_a_damaged_one_an_estimate() {
    let killed = Killed::new().await;
    for (spool, estimates) in [(killed.spool.as_slice(), 0), (&killed.spool[..3 * PAGE], 1), (&[], 1)] {
        for is_mark_missing in [false, true] {
            let dir = killed.with_spool(Some(spool));
            let mark = dir.path().join(mark::FILE);
            if is_mark_missing { fs::remove_file(mark) } else { fs::write(mark, [0; 60]) }.unwrap();
            let (gone, tally) = restart(dir.path()).await;
            assert_eq!((gone.min(1), tally.lost.min(1), tally.estimates), (estimates, estimates, estimates));
        }
    }
}

#[tokio::test]
async fn nothing_is_lost_with_a_spool_that_was_drained_or_never_finished_but_rewound_records_are() {
    let dir = tempfile::tempdir().unwrap();
    MarkFile::create(dir.path(), mark::Mark::default()).unwrap();
    fs::write(dir.path().join(FILE), "").unwrap();
    for (rewinds, lost) in [(false, 0), (true, 1)] {
        let spool = open(dir.path());
        spool.append(&reading(1)).await.unwrap();
        replay_window::keep(&spool, 1, None).await.unwrap();
        if rewinds {
            spool.rewind(0, 1).await.unwrap();
        }
        spool.close().await;
        fs::remove_file(dir.path().join(FILE)).unwrap();
        let spool = open(dir.path());
        let tally = *spool.tally().borrow();
        assert_eq!((tally.lost, tally.estimates), (lost, 0));
        spool.close().await;
    }
}

/// A file of which one page gives EIO.
struct BadSector {
    bytes: Vec<u8>,
    page: usize,
}

impl FileExt for BadSector {
    fn read_at(&self, out: &mut [u8], at: u64) -> io::Result<usize> {
        let at = usize::try_from(at).unwrap();
        if (at / PAGE..=(at + out.len() - 1) / PAGE).contains(&self.page) {
            return Err(rustix::io::Errno::IO.into());
        }
        io::Read::read(&mut &self.bytes[at..], out)
    }

    fn write_at(&self, _: &[u8], _: u64) -> io::Result<usize> {
        Err(io::ErrorKind::Unsupported.into())
    }
}

#[tokio::test]
async fn an_unreadable_page_costs_only_its_own_records() {
    let killed = Killed::new().await;
    let raw = 200_u64.to_le_bytes().repeat(10);
    let pages = killed.spool.chunks(PAGE).enumerate();
    let with_record = pages.filter(|(_, page)| page.windows(raw.len()).any(|bytes| bytes == raw));
    for page in with_record.map(|(number, _)| number).chain([0]) {
        let dir = killed.with_spool(None);
        let mark = MarkFile::open(dir.path()).unwrap().unwrap();
        let mut store = Store::open(&dir.path().join(FILE), &config::Spool::default()).unwrap();
        let file = Box::new(BadSector { bytes: killed.spool.clone(), page });
        let damaged = DamagedFile::of(file, killed.spool.len() as u64).unwrap();
        let lost = damaged.recover(&mut store, Some(mark.mark())).unwrap().lost;
        let records = crate::store::read_records(&store.database().upgrade().unwrap(), 0, usize::MAX, u64::MAX);
        assert_eq!(lost, WAITING - saved_readings(records.unwrap().records), "page {page}");
        assert!(lost <= 40, "page {page} takes {lost} records with it");
    }
}
