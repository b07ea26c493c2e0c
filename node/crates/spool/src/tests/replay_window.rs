//! Acknowledged records stay for a while, and can be delivered again.

use base::clock::cluster_now;
use proptest::test_runner::RngSeed;
use redb::ReadableDatabase as _;

use super::*;
use crate::{Keep, SpoolLevel};

pub async fn filled(dir: &Path, config: &config::Spool, count: u64) -> Spool {
    let spool = Spool::open(dir, config, Metrics::default()).unwrap();
    for meter in 1..=count {
        spool.append(&record(meter)).await.unwrap();
    }
    spool
}

pub async fn keep(spool: &Spool, upto: u64, agreed_time: Option<u64>) -> Result<(), SpoolError> {
    spool.acknowledge_and_keep(spool.id(), upto, Keep { generation: 1, agreed_time }).await
}

pub async fn replayed(spool: &Spool) -> Vec<u64> {
    spool.rewind(0, 1).await.unwrap();
    meters(&pull_all(spool, 0).await)
}

#[tokio::test]
async fn records_expire_only_by_a_time_that_the_database_agrees_with() {
    let dir = tempfile::tempdir().unwrap();
    let config = config::Spool { replay_window: Duration::from_millis(3), ..config::Spool::default() };
    let spool = filled(dir.path(), &config, 0).await;
    spool.append(&SpoolRecord { at: cluster_now().0, ..record(9) }).await.unwrap();
    for meter in 1..=4 {
        spool.append(&record(meter)).await.unwrap();
    }
    keep(&spool, 5, None).await.unwrap();
    assert_eq!(replayed(&spool).await, [9, 1, 2, 3, 4]);
    keep(&spool, 5, Some(record(5).at)).await.unwrap();
    assert_eq!(replayed(&spool).await, [3, 4]);
    assert_eq!(spool.pressure().level, SpoolLevel::Everything, "the age of replayed records stops no reading");
}

#[tokio::test]
async fn a_late_acknowledgement_does_not_undo_a_rewind() {
    let dir = tempfile::tempdir().unwrap();
    let spool = filled(dir.path(), &config::Spool::default(), 3).await;
    keep(&spool, 2, None).await.unwrap();
    assert_eq!(spool.rewind(1, 2).await.unwrap().records, 1);
    assert_eq!(keep(&spool, 3, None).await, Err(SpoolError::Superseded { asked: 1, own: 2 }));
    assert_eq!(meters(&pull_all(&spool, 0).await), [2, 3]);
}

/// Settings by which every disk is nearly full, and a spool of two records is large enough to stop growing.
pub fn on_full_disk(config: &config::Spool) -> config::Spool {
    let low_disk_min_bytes = ByteSize::b(2 * record(1).encoded_len() as u64);
    config::Spool { disk_reserve: ByteSize::b(u64::MAX), low_disk_min_bytes, ..config.clone() }
}

#[tokio::test]
async fn the_window_stops_growing_on_a_disk_that_is_nearly_full() {
    let dir = tempfile::tempdir().unwrap();
    let spool = filled(dir.path(), &on_full_disk(&config::Spool::default()), 3).await;
    keep(&spool, 3, None).await.unwrap();
    spool.append(&record(8)).await.unwrap();
    assert_eq!(replayed(&spool).await, [2, 3, 8]);
}

#[tokio::test]
async fn a_new_spool_gets_a_window_on_a_disk_that_is_nearly_full() {
    let dir = tempfile::tempdir().unwrap();
    let config = config::Spool { disk_reserve: ByteSize::b(u64::MAX), ..config::Spool::default() };
    let spool = filled(dir.path(), &config, 0).await;
    for meter in 1..=20 {
        spool.append(&record(meter)).await.unwrap();
        keep(&spool, meter, None).await.unwrap();
    }
    assert_eq!(replayed(&spool).await, Vec::from_iter(1..=20));
}

#[tokio::test]
async fn the_file_keeps_version_1_until_a_leader_asks_for_a_window() {
    let dir = tempfile::tempdir().unwrap();
    let spool = filled(dir.path(), &config::Spool::default(), 3).await;
    let stored = || {
        let transaction = spool.database.upgrade().unwrap().begin_read().unwrap();
        let meta = Meta::load(&transaction.open_table(META).unwrap()).unwrap();
        (meta.version, meta.window.records)
    };
    spool.acknowledge(spool.id(), 1).await.unwrap();
    assert_eq!(stored(), (1, 0));
    keep(&spool, 2, None).await.unwrap();
    assert_eq!(stored(), (2, 1));
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 16, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn the_window_gives_way_to_new_records_and_survives_restarts(steps in prop::collection::vec((0..8, 0_u64..6), 1..50)) {
        const ROOM: u64 = 5;
        tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap().block_on(async {
            let (dir, size) = (tempfile::tempdir().unwrap(), record(1).encoded_len() as u64);
            let config = config::Spool { max_bytes: ByteSize::b(ROOM * size), ..config::Spool::default() };
            let mut spool = filled(dir.path(), &config, 0).await;
            let (mut acknowledged, mut last) = (0, 0_u64);
            for (step, back) in steps {
                let sequence = last.saturating_sub(back);
                match step {
                    0..4 => {
                        let fits = last - acknowledged < ROOM;
                        assert_eq!(spool.append(&record(1)).await.is_ok(), fits);
                        last += u64::from(fits);
                    }
                    4..6 => {
                        keep(&spool, sequence, None).await.unwrap();
                        acknowledged = sequence.max(acknowledged);
                    }
                    6 => {
                        let after = acknowledged.saturating_sub(back);
                        acknowledged = after.max(last.saturating_sub(ROOM));
                        assert_eq!(spool.rewind(after, 1).await.unwrap().acknowledged, acknowledged);
                    }
                    _ => {
                        spool.close().await;
                        spool = filled(dir.path(), &config, 0).await;
                    }
                }
                let pulled = pull_all(&spool, 0).await;
                assert!(pulled.records.iter().map(|(sequence, _)| *sequence).eq(acknowledged + 1..=last));
                assert_eq!(pulled.backlog_bytes, (last - acknowledged) * size);
            }
        });
    }
}
