//! Nothing that was accepted is lost or changed when the process is killed, the disk fails or bits on it flip.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::fs::FileExt as _;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use proptest::test_runner::RngSeed;
use redb::backends::InMemoryBackend;
use redb::{BackendError, Database, StorageBackend};

use super::*;
use crate::Keep;
use crate::mark::{Mark, MarkFile};
use crate::store::Store;

/// Where this variable names a folder, the test runs as the child process that fills the spool there.
const CHILD: &str = "HEARTH_TEST_SPOOL_CHILD";
const QUICK_REPAIR: &str = "HEARTH_TEST_SPOOL_QUICK_REPAIR";
const KILLS: u32 = 20;

#[test]
fn no_record_is_lost_after_append_returned_when_the_process_is_killed() {
    if let Ok(dir) = std::env::var(CHILD) {
        return runtime().block_on(append_until_killed(Path::new(&dir)));
    }
    let dir = tempfile::tempdir().unwrap();
    let mut output = ChildOutput::default();
    for round in 0..KILLS {
        let lines = getrandom::u32().unwrap() % 200;
        output.read_and_kill(start_child(dir.path(), round % 2 == 0), lines);
        runtime().block_on(output.check(dir.path(), round));
    }
    assert!(output.records.len() > 50, "the killed processes stored next to nothing: {}", output.records.len());
    assert!(output.acknowledged > 0, "nothing was ever acknowledged to the spool");
    assert!(std::fs::read_dir(dir.path().join("spool.replay")).unwrap().count() > 1, "no segment was sealed");
    let rewound = runtime().block_on(async { open(dir.path()).rewind(0, 1).await.unwrap() });
    assert_eq!(rewound.acknowledged, 0, "the replay window has a gap");
}

fn runtime() -> tokio::runtime::Runtime {
    tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap()
}

/// Prints what was stored, and what will be acknowledged next.
fn print(word: &str, one: u64, two: u64) {
    let mut out = std::io::stdout().lock();
    writeln!(out, "\n{word} {one} {two}").unwrap();
    out.flush().unwrap();
}

async fn append_until_killed(dir: &Path) {
    let quick_repair_bytes = ByteSize::b(if std::env::var_os(QUICK_REPAIR).is_some() { 0 } else { u64::MAX });
    let settings =
        config::Spool { quick_repair_bytes, segment_records: 10, replay_window: Duration::MAX, ..Default::default() };
    let spool = Spool::open(dir, &settings, Metrics::default()).unwrap();
    let writer = |task: u64| {
        let spool = spool.clone();
        tokio::spawn(async move {
            for count in 0..u64::MAX {
                let meter = u64::from(std::process::id()) * 1_000_000 + task * 100_000 + count;
                let sequence = spool.append(&record(meter)).await.unwrap();
                print("stored", sequence, meter);
                if sequence % 16 == 0 {
                    print("acknowledge", sequence - 8, 0);
                    let keep = Keep { generation: 1, agreed_time: Some(1) };
                    spool.acknowledge_and_keep(spool.id(), sequence - 8, keep).await.unwrap();
                }
            }
        })
    };
    futures::future::join_all((0..4).map(writer)).await;
}

fn start_child(dir: &Path, quick_repair: bool) -> Child {
    let name = "tests::faults::no_record_is_lost_after_append_returned_when_the_process_is_killed";
    Command::new(std::env::current_exe().unwrap())
        .args([name, "--exact", "--nocapture"])
        .env(CHILD, dir)
        .envs(quick_repair.then_some((QUICK_REPAIR, "yes")))
        .stdout(Stdio::piped())
        .spawn()
        .unwrap()
}

/// What the child processes printed before they were killed.
#[derive(Default)]
struct ChildOutput {
    /// Meter by sequence.
    records: BTreeMap<u64, u64>,
    acknowledged: u64,
    /// The last sequence that this process was given.
    last: u64,
}

impl ChildOutput {
    fn read_and_kill(&mut self, mut child: Child, lines: u32) {
        let mut out = BufReader::new(child.stdout.take().unwrap()).lines();
        for _ in 0..lines {
            self.read_line(&out.next().unwrap().unwrap());
        }
        child.kill().unwrap();
        child.wait().unwrap();
        // What was printed before the kill counts. The last line may be cut.
        out.map_while(Result::ok).for_each(|line| self.read_line(&line));
    }

    fn read_line(&mut self, line: &str) {
        let mut words = line.split(' ');
        let (word, one, two) = (words.next(), words.next(), words.next());
        let number = |text: Option<&str>| text.and_then(|text| text.parse::<u64>().ok());
        match (word, number(one), number(two)) {
            (Some("stored"), Some(sequence), Some(meter)) if meter >= 1_000_000 => {
                assert_eq!(self.records.insert(sequence, meter), None, "sequence {sequence} was given twice");
            }
            (Some("acknowledge"), Some(upto), Some(0)) => self.acknowledged = self.acknowledged.max(upto),
            _ => {}
        }
    }

    async fn check(&mut self, dir: &Path, round: u32) {
        let spool = open(dir);
        let tally = *spool.tally().borrow();
        assert_eq!((tally.lost, tally.estimates), (0, 0), "round {round}: a kill is no loss");
        let pulled = pull_all(&spool, 0).await;
        let meters = meters(&pulled);
        let held: BTreeMap<_, _> = pulled.records.iter().map(|(sequence, _)| *sequence).zip(meters).collect();
        for (sequence, meter) in self.records.range(self.acknowledged + 1..) {
            assert_eq!(held.get(sequence), Some(meter), "round {round}: record {sequence} is not what was stored");
        }
        let bytes: u64 = pulled.records.iter().map(|(_, bytes)| bytes.len() as u64).sum();
        assert_eq!((pulled.backlog_records, pulled.backlog_bytes), (held.len() as u64, bytes), "round {round}");
        let highest = self.records.keys().chain(held.keys()).max().copied().unwrap_or(0).max(self.last);
        self.last = spool.append(&record(1)).await.unwrap();
        assert!(self.last > highest, "round {round}: sequence {} was used again", self.last);
        spool.close().await;
    }
}

/// A disk in memory whose writes fail while `fails` is set.
#[derive(Debug)]
struct Disk {
    memory: InMemoryBackend,
    fails: Arc<AtomicBool>,
}

impl Disk {
    fn check(&self) -> Result<(), BackendError> {
        if self.fails.load(Ordering::SeqCst) { Err(io::Error::other("the disk is gone").into()) } else { Ok(()) }
    }
}

impl StorageBackend for Disk {
    fn len(&self) -> Result<u64, BackendError> {
        self.memory.len()
    }
    fn read(&self, offset: u64, out: &mut [u8]) -> Result<(), BackendError> {
        self.memory.read(offset, out)
    }
    fn set_len(&self, len: u64) -> Result<(), BackendError> {
        self.check().and_then(|()| self.memory.set_len(len))
    }
    fn sync_data(&self) -> Result<(), BackendError> {
        self.check().and_then(|()| self.memory.sync_data())
    }
    fn write(&self, offset: u64, data: &[u8]) -> Result<(), BackendError> {
        self.memory.write(offset, data)
    }
}

#[tokio::test]
async fn after_a_failed_fsync_nothing_is_accepted_any_more_even_if_the_disk_recovers() {
    let fails = Arc::new(AtomicBool::new(false));
    let disk = Disk { memory: InMemoryBackend::new(), fails: Arc::clone(&fails) };
    let database = Database::builder().create_with_backend(disk).unwrap();
    let config = config::Spool::default();
    let store = Store::of_database(database, PathBuf::from("memory"), &config).unwrap();
    let dir = tempfile::tempdir().unwrap();
    let mark = MarkFile::create(dir.path(), Mark::default()).unwrap();
    let spool = Spool::start(store, mark, &config, Metrics::default()).unwrap();
    assert_eq!(spool.append(&record(1)).await, Ok(1));

    let watching = {
        let spool = spool.clone();
        tokio::spawn(async move { spool.failed().await })
    };
    fails.store(true, Ordering::SeqCst);
    let broken = spool.append(&record(2)).await.unwrap_err();
    assert!(matches!(&broken, SpoolError::Broken { cause, .. } if cause.contains("the disk is gone")), "{broken}");
    assert_eq!(watching.await.unwrap(), broken, "the daemon is told");

    fails.store(false, Ordering::SeqCst);
    assert_eq!(spool.append(&record(3)).await, Err(broken.clone()));
    assert_eq!(spool.acknowledge(spool.id(), 1).await, Err(broken));
}

const RECORDS_HELD: u64 = 400;
const ACKNOWLEDGED: u64 = 100;
/// Damage that only a read finds needs another start.
const STARTS: usize = 3;

pub(super) fn reading(meter: u64) -> SpoolRecord {
    let raw = meter.to_le_bytes().repeat(10);
    let content = Some(Content::Reading(SpooledReading { raw, ..SpooledReading::default() }));
    let at = base::clock::cluster_now().0;
    SpoolRecord { meter, line: 2, node: 1, slot: meter * 1_000, kind: 1, at, content, ..SpoolRecord::default() }
}

/// The bytes of a file as a killed process leaves it, and the records in it by meter.
async fn file_of_killed_process(dir: &Path) -> (Vec<u8>, BTreeMap<u64, SpoolRecord>) {
    let spool = open(dir);
    let all: Vec<_> = (1..=RECORDS_HELD + ACKNOWLEDGED).map(reading).collect();
    for some in all.chunks(50) {
        futures::future::join_all(some.iter().map(|record| spool.append(record))).await;
    }
    spool.acknowledge(spool.id(), ACKNOWLEDGED).await.unwrap();
    let bytes = std::fs::read(dir.join("spool.redb")).unwrap();
    let held = pull_all(&spool, 0).await.records;
    let held = held.into_iter().map(|(_, bytes)| SpoolRecord::decode(bytes).unwrap());
    (bytes, held.map(|record| (record.meter, record)).collect())
}

/// Delivers everything: the meters with a reading, how many records were counted as damaged, and all records.
async fn drain(dir: &Path) -> (BTreeSet<u64>, u64, Vec<SpoolRecord>) {
    let metrics = Metrics::default();
    for _ in 0..STARTS {
        let spool = Spool::open(dir, &config::Spool::default(), metrics.clone()).unwrap();
        let pulled = spool.pull(0, usize::MAX, u64::MAX, Duration::ZERO).await;
        let acknowledged = match &pulled {
            Ok(pulled) if !pulled.records.is_empty() => {
                spool.acknowledge(spool.id(), pulled.records.last().unwrap().0).await
            }
            Ok(_) => Ok(()),
            Err(error) => Err(error.clone()),
        };
        spool.close().await;
        let Ok(()) = acknowledged else {
            assert!(matches!(acknowledged, Err(SpoolError::Damaged { .. })), "{acknowledged:?}");
            continue;
        };
        let records = pulled.unwrap().records.into_iter().filter(|(_, bytes)| !bytes.is_empty());
        let records: Vec<_> = records.map(|(_, bytes)| SpoolRecord::decode(bytes).unwrap()).collect();
        let read = records.iter().filter(|record| matches!(record.content, Some(Content::Reading(_))));
        return (read.map(|record| record.meter).collect(), metrics.report().spool_damaged, records);
    }
    panic!("it is still damaged after {STARTS} starts");
}

#[test]
fn whichever_bit_is_flipped_no_wrong_reading_is_delivered_and_lost_ones_are_counted() {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
    let dir = tempfile::tempdir().unwrap();
    let (bytes, held) = runtime.block_on(file_of_killed_process(dir.path()));
    // Most pages are empty: only the others are damaged.
    let pages: Vec<_> = bytes.chunks(4096).enumerate().filter(|(_, page)| page.iter().any(|byte| *byte != 0)).collect();
    let places = pages.iter().flat_map(|(number, page)| (0..page.len()).map(move |place| number * 4096 + place));
    let places: Vec<usize> = places.collect();
    let flips = (any::<prop::sample::Index>(), 0_u8..8);
    let config = ProptestConfig { cases: 150, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() };
    let mut runner = proptest::test_runner::TestRunner::new(config);
    let outcome = runner.run(&flips, |(place, bit)| {
        let place = *place.get(&places);
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("spool.redb");
        std::fs::write(&file, &bytes).unwrap();
        std::fs::File::options()
            .write(true)
            .open(&file)
            .unwrap()
            .write_all_at(&[bytes[place] ^ (1 << bit)], place as u64)
            .unwrap();
        let (read, damaged, records) = runtime.block_on(drain(folder.path()));
        for record in &records {
            // What was acknowledged may be delivered once more.
            let accepted = SpoolRecord { at: record.at, ..reading(record.meter) };
            let is_known = held.get(&record.meter).is_none_or(|held| held == record);
            let is_missed = matches!(&record.content, Some(Content::Miss(miss)) if miss.reason == "spool-damaged");
            prop_assert!(
                (is_known && *record == accepted) || (is_missed && record.slot == accepted.slot),
                "{record:?}"
            );
        }
        let gone = held.keys().filter(|meter| !read.contains(meter)).count();
        prop_assert!(gone == 0 || damaged >= gone as u64, "{gone} gone, {damaged} counted, place {place}");
        prop_assert!(gone <= 40, "{gone} of {} readings are gone with one bit", held.len());
        Ok(())
    });
    outcome.unwrap();
}

/// Where the numbers of each version of table `meta` begin.
fn places_of_meta(bytes: &[u8]) -> Vec<usize> {
    let last_names = b"spoolversion";
    let places = (0..bytes.len()).filter(|at| bytes[*at..].starts_with(last_names));
    places.map(|at| at + last_names.len()).collect()
}

#[tokio::test]
async fn whichever_versions_of_the_table_meta_are_damaged_every_waiting_reading_is_delivered() {
    let dir = tempfile::tempdir().unwrap();
    let spool = open(dir.path());
    let file = dir.path().join("spool.redb");
    let new_file = std::fs::read(&file).unwrap();
    for meter in 1..=60 {
        spool.append(&reading(meter)).await.unwrap();
    }
    // A free page may keep the very first version for ever.
    let first_page = places_of_meta(&new_file)[0] / 4096 * 4096;
    let bytes = [&std::fs::read(&file).unwrap(), &new_file[first_page..][..4096]].concat();
    let places = places_of_meta(&bytes);
    assert!((2..=6).contains(&places.len()), "{places:?}");
    for chosen in 1..1_u32 << places.len() {
        let mut damaged_bytes = bytes.clone();
        for (number, place) in places.iter().enumerate() {
            damaged_bytes[*place] ^= u8::from(chosen >> number & 1 == 1);
        }
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("spool-damaged-1.redb"), damaged_bytes).unwrap();
        let (read, damaged, _) = drain(folder.path()).await;
        assert_eq!(read, (1..=60).collect(), "versions {chosen:b}");
        assert!(damaged <= 1, "versions {chosen:b}: {damaged} counted");
    }
}

#[tokio::test]
async fn rewound_readings_are_recovered_from_a_damaged_file() {
    let dir = tempfile::tempdir().unwrap();
    let config = config::Spool { replay_window: Duration::MAX, ..config::Spool::default() };
    let spool = Spool::open(dir.path(), &config, Metrics::default()).unwrap();
    for meter in 1..=9 {
        spool.append(&reading(meter)).await.unwrap();
    }
    spool.acknowledge_and_keep(spool.id(), 9, Keep { generation: 1, agreed_time: Some(1) }).await.unwrap();
    spool.rewind(0, 1).await.unwrap();
    let folder = tempfile::tempdir().unwrap();
    std::fs::copy(dir.path().join("spool.redb"), folder.path().join("spool-damaged-1.redb")).unwrap();
    let (read, damaged, _) = drain(folder.path()).await;
    assert_eq!((read, damaged), ((1..=9).collect(), 0));
}

#[tokio::test]
async fn a_record_damaged_while_the_node_runs_is_delivered_as_a_missed_slot_with_the_bytes_found() {
    let dir = tempfile::tempdir().unwrap();
    let (metrics, config) =
        (Metrics::default(), config::Spool { cache_bytes: ByteSize(0), ..config::Spool::default() });
    let spool = Spool::open(dir.path(), &config, metrics.clone()).unwrap();
    for meter in 1..=3 {
        spool.append(&reading(meter)).await.unwrap();
    }
    let file = dir.path().join("spool.redb");
    let (bytes, raw) = (std::fs::read(&file).unwrap(), 2_u64.to_le_bytes().repeat(10));
    let places: Vec<_> = (0..bytes.len() - raw.len()).filter(|at| bytes[*at..].starts_with(&raw)).collect();
    let file = std::fs::File::options().write(true).open(&file).unwrap();
    for place in places {
        file.write_all_at(&[bytes[place + 5] ^ 8], place as u64 + 5).unwrap();
    }
    for _ in 0..2 {
        let pulled = pull_all(&spool, 0).await;
        assert_eq!(meters(&pulled), [1, 2, 3]);
        let missed = SpoolRecord::decode(pulled.records[1].1.clone()).unwrap();
        assert!(matches!(missed.content, Some(Content::Miss(_))) && missed.slot == 2_000, "{missed:?}");
        assert_eq!(pulled.damaged.iter().map(|(sequence, _)| *sequence).collect::<Vec<_>>(), [2]);
    }
    assert_eq!(metrics.report().spool_damaged, 1, "it is counted once, however often it is pulled");
    spool.close().await;
    let mark = MarkFile::open(dir.path()).unwrap().unwrap();
    assert_eq!(mark.mark().tally.lost, 1, "the count outlasts a restart");
}
