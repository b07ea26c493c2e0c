//! The older part of the replay window lies beside the spool's file.

use std::fs;
use std::path::PathBuf;

use proptest::test_runner::RngSeed;

use super::replay_window::{filled, keep, on_full_disk, replayed};
use super::*;

const NOW: u64 = 2_000;

fn settings() -> config::Spool {
    config::Spool { segment_records: 3, replay_window: Duration::from_secs(10), ..config::Spool::default() }
}

fn files(dir: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(dir.join("spool.replay")).into_iter().flatten();
    let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    files
}

/// Records 1 to 6 are in two segments, 7 is in the window of the file, and 8 waits.
async fn sealed(dir: &Path) -> Spool {
    let spool = filled(dir, &settings(), 8).await;
    for upto in [3, 6, 7] {
        keep(&spool, upto, Some(NOW + upto)).await.unwrap();
    }
    assert_eq!((files(dir).len(), spool.contents.borrow().window.records), (2, 1));
    spool
}

#[tokio::test]
async fn a_segment_keeps_its_name_and_its_bytes() {
    let dir = tempfile::tempdir().unwrap();
    let spool = sealed(dir.path()).await;
    let file = files(dir.path()).remove(1);
    let values = (4..=6).map(|meter| crate::file_format::with_checksums(meter, &record(meter).encode_to_vec()));
    let bytes: Vec<u8> = values.flat_map(|value| [vec![value.len() as u8, 0, 0, 0], value].concat()).collect();
    assert_eq!(
        file.file_name().unwrap(),
        &*format!("{}-00000000000000000004-3-{}-2006.v1", spool.id(), bytes.len() - 39)
    );
    assert_eq!(fs::read(file).unwrap(), bytes);
}

#[tokio::test]
async fn segments_expire_oldest_first_and_the_file_only_after_them() {
    let dir = tempfile::tempdir().unwrap();
    let spool = sealed(dir.path()).await;
    keep(&spool, 7, Some(NOW + 10_005)).await.unwrap();
    assert_eq!(files(dir.path()).len(), 1);
    assert_eq!(replayed(&spool).await, [4, 5, 6, 7, 8]);
    assert_eq!(files(dir.path()).len(), 0);
}

#[tokio::test]
async fn a_segment_that_a_crash_has_left_twice_is_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let spool = sealed(dir.path()).await;
    let newest = files(dir.path()).remove(1);
    let bytes = fs::read(&newest).unwrap();
    spool.rewind(5, 1).await.unwrap();
    spool.close().await;
    fs::write(&newest, &bytes).unwrap();
    let spool = filled(dir.path(), &settings(), 0).await;
    assert_eq!(replayed(&spool).await, [1, 2, 3, 4, 5, 6, 7, 8]);
    assert_eq!(files(dir.path()).len(), 0);
}

#[tokio::test]
async fn segments_outlast_a_start_without_a_file_that_was_forgotten_in_a_move() {
    for is_segment in [false, true] {
        let dir = tempfile::tempdir().unwrap();
        sealed(dir.path()).await.close().await;
        let forgotten = if is_segment { files(dir.path()).remove(1) } else { dir.path().join("spool.redb") };
        fs::rename(&forgotten, dir.path().join("elsewhere")).unwrap();
        let spool = filled(dir.path(), &settings(), 0).await;
        keep(&spool, 0, Some(NOW + 10)).await.unwrap();
        spool.close().await;
        fs::rename(dir.path().join("elsewhere"), forgotten).unwrap();
        assert_eq!(replayed(&filled(dir.path(), &settings(), 0).await).await, [1, 2, 3, 4, 5, 6, 7, 8]);
    }
}

#[tokio::test]
async fn segments_of_another_spool_expire() {
    let dir = tempfile::tempdir().unwrap();
    sealed(dir.path()).await.close().await;
    fs::remove_file(dir.path().join("spool.redb")).unwrap();
    let spool = filled(dir.path(), &settings(), 1).await;
    keep(&spool, 1, Some(NOW + 10_005)).await.unwrap();
    assert_eq!(files(dir.path()).len(), 1);
    assert_eq!(replayed(&spool).await, [0; 0], "the other spool's records are not replayed");
}

#[tokio::test]
async fn of_a_segment_that_is_cut_short_zeroed_or_gone_the_intact_records_are_replayed_and_the_others_counted() {
    type Damage = fn(Vec<u8>) -> Option<Vec<u8>>;
    let cases: [(Damage, &[u64]); 4] = [
        (|_| None, &[]),
        (|_| Some(Vec::new()), &[]),
        (|bytes| Some(bytes[..50].to_vec()), &[4]),
        (|bytes| Some([&[0; 50], &bytes[50..]].concat()), &[6]),
    ];
    for (damage, intact) in cases {
        let dir = tempfile::tempdir().unwrap();
        let spool = sealed(dir.path()).await;
        let newest = files(dir.path()).remove(1);
        let bytes = damage(fs::read(&newest).unwrap());
        bytes.map_or_else(|| fs::remove_file(&newest), |bytes| fs::write(&newest, bytes)).unwrap();
        let mut found = replayed(&spool).await;
        found.retain(|meter| *meter > 0);
        assert_eq!(found, [&[1, 2, 3], intact, &[7, 8]].concat());
        assert_eq!(spool.tally().borrow().lost, 3 - intact.len() as u64);
    }
}

#[tokio::test]
async fn a_damaged_record_of_a_segment_is_reported_and_the_others_are_replayed() {
    let dir = tempfile::tempdir().unwrap();
    let spool = sealed(dir.path()).await;
    let oldest = files(dir.path()).remove(0);
    let mut bytes = fs::read(&oldest).unwrap();
    *bytes.last_mut().unwrap() ^= 1;
    fs::write(oldest, bytes).unwrap();
    assert_eq!(replayed(&spool).await, [1, 2, 3, 4, 5, 6, 7, 8]);
    assert_eq!(Vec::from_iter(pull_all(&spool, 0).await.damaged.iter().map(|(sequence, _)| *sequence)), [3]);
}

#[tokio::test]
async fn records_stay_in_the_file_while_no_segment_can_be_written() {
    let dir = tempfile::tempdir().unwrap();
    let spool = filled(dir.path(), &settings(), 4).await;
    fs::write(dir.path().join("spool.replay"), "").unwrap();
    keep(&spool, 3, Some(NOW)).await.unwrap();
    fs::remove_file(dir.path().join("spool.replay")).unwrap();
    keep(&spool, 4, Some(NOW)).await.unwrap();
    assert_eq!(files(dir.path()).len(), 1);
    assert_eq!(replayed(&spool).await, [1, 2, 3, 4]);
}

#[tokio::test]
async fn segments_give_way_to_new_records() {
    let dir = tempfile::tempdir().unwrap();
    let max_bytes = ByteSize::b((1..=8).map(|meter| record(meter).encoded_len() as u64).sum());
    sealed(dir.path()).await.close().await;
    let spool = filled(dir.path(), &config::Spool { max_bytes, ..settings() }, 1).await;
    assert_eq!(replayed(&spool).await, [4, 5, 6, 7, 8, 1]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 16, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn every_record_can_be_replayed_after_any_rewinds_and_restarts(steps in prop::collection::vec((0..9, 0_u64..9), 1..60)) {
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
            let dir = tempfile::tempdir().unwrap();
            let mut spool = filled(dir.path(), &settings(), 0).await;
            let (mut acknowledged, mut last) = (0, 0_u64);
            for (step, back) in steps {
                match step {
                    0..5 => last = spool.append(&record(last + 1)).await.unwrap(),
                    5..7 => {
                        acknowledged = last.saturating_sub(back / 4).max(acknowledged);
                        keep(&spool, acknowledged, Some(NOW)).await.unwrap();
                    }
                    7 => {
                        acknowledged = acknowledged.saturating_sub(back);
                        assert_eq!(spool.rewind(acknowledged, 1).await.unwrap().acknowledged, acknowledged);
                    }
                    _ => {
                        spool.close().await;
                        spool = filled(dir.path(), &settings(), 0).await;
                    }
                }
                assert_eq!(meters(&pull_all(&spool, 0).await), Vec::from_iter(acknowledged + 1..=last));
                let kept = spool.contents.borrow().replayable();
                let bytes = (1..=acknowledged).map(|meter| record(meter).encoded_len() as u64).sum();
                assert_eq!((kept.records, kept.bytes), (acknowledged, bytes));
            }
            assert_eq!(replayed(&spool).await, Vec::from_iter(1..=last));
        });
    }
}

#[tokio::test]
async fn the_window_keeps_its_size_on_a_disk_that_is_nearly_full() {
    let dir = tempfile::tempdir().unwrap();
    let spool = filled(dir.path(), &settings(), 12).await;
    for upto in [3, 6, 9, 12] {
        keep(&spool, upto, Some(NOW + upto)).await.unwrap();
    }
    spool.close().await;
    let spool = filled(dir.path(), &on_full_disk(&settings()), 0).await;
    for meter in 13..=30 {
        spool.append(&record(meter)).await.unwrap();
        keep(&spool, meter, Some(NOW + meter)).await.unwrap();
    }
    let kept = replayed(&spool).await;
    assert_eq!(kept, Vec::from_iter(kept[0]..=30));
    assert!((9..=12).contains(&kept.len()), "12 records, less a segment at most: {kept:?}");
}
