//! Chunks are complete and sorted whoever pulls them and whatever is acknowledged meanwhile; they become smaller where leaders
//! do not finish them.

use std::collections::BTreeSet;

use api_messages::peer::SortedKey;

use super::*;
use crate::{ChunkCursor, ChunkProgress, SortKey, SpoolContents, acknowledge_steps};

const LONG: Duration = Duration::from_secs(60);
/// Records of a backlog.
const LAST: u64 = 1_000;

/// A spool with a record for each pair of meter and slot.
async fn spool_of(dir: &Path, config: &config::Spool, records: &[(u64, u64)]) -> Spool {
    let spool = Spool::open(dir, config, Metrics::default()).unwrap();
    let mut sequences = Vec::new();
    // join_all polls so few futures in their order.
    for some in records.chunks(50) {
        let appended = some.iter().map(|(meter, slot)| {
            let (spool, record) = (spool.clone(), SpoolRecord { slot: *slot, ..record(*meter) });
            async move { spool.append(&record).await.unwrap() }
        });
        sequences.extend(futures::future::join_all(appended).await);
    }
    assert!(sequences.is_sorted());
    spool
}

async fn pull_chunk(spool: &Spool, cursor: ChunkCursor, records: usize) -> (Pulled, ChunkProgress) {
    let pulled = spool.pull_chunk(cursor, records, u64::MAX, LONG).await.unwrap();
    let progress = pulled.chunk.unwrap();
    (pulled, progress)
}

fn keys(pulled: &Pulled) -> Vec<SortKey> {
    let key = |(sequence, bytes): &(u64, Bytes)| {
        let SpoolRecord { meter, slot, .. } = SpoolRecord::decode(bytes.clone()).unwrap();
        SortKey { meter, slot, sequence: *sequence }
    };
    pulled.records.iter().map(key).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]
    #[test]
    fn a_chunk_is_given_completely_and_in_order_however_often_it_is_sorted_again(
        records in prop::collection::vec((0_u64..6, 0_u64..4), 1..60),
        after in 0_u64..20,
        max_records in 1_usize..9,
        chunk_bytes in 1_u64..2_000,
        acknowledge in prop::collection::vec(prop::option::weighted(0.2, 0_u64..60), 80),
        disturb in prop::collection::vec(any::<bool>(), 80),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(async {
            let dir = tempfile::tempdir().unwrap();
            let config = config::Spool { sorted_bytes: ByteSize(chunk_bytes), ..config::Spool::default() };
            let spool = spool_of(dir.path(), &config, &records).await;
            let last = records.len() as u64;
            let after = after.min(last);
            let mut cursor = ChunkCursor { after, upto: last, given: None };
            let (mut given, mut acknowledged) = (Vec::new(), 0);
            for (acknowledge, disturb) in acknowledge.iter().zip(disturb) {
                let (pulled, progress) = pull_chunk(&spool, cursor, max_records).await;
                let upto = progress.upto;
                assert!(upto <= cursor.upto && (upto > after || after == last), "{progress:?} of {cursor:?}");
                given.extend(keys(&pulled));
                cursor = ChunkCursor { upto, given: progress.given.or(cursor.given), ..cursor };
                if !progress.has_more {
                    break;
                }
                assert!(!pulled.records.is_empty());
                if let Some(upto) = acknowledge {
                    acknowledged = acknowledged.max((*upto).min(last));
                    spool.acknowledge(spool.id(), acknowledged).await.unwrap();
                }
                if disturb {
                    // Another leader pulls twice, from the same chunk or from an earlier one.
                    let after = if given.len() % 2 == 0 { 0 } else { after };
                    let start = ChunkCursor { after, upto: last, given: None };
                    let (_, progress) = pull_chunk(&spool, start, 1).await;
                    pull_chunk(&spool, ChunkCursor { given: progress.given, ..start }, 1).await;
                }
            }
            assert!(given.is_sorted() && given.windows(2).all(|pair| pair[0] != pair[1]), "{given:?}");
            let given: BTreeSet<_> = given.iter().map(|key| key.sequence).collect();
            for sequence in after + 1..=cursor.upto {
                assert!(given.contains(&sequence) || sequence <= acknowledged, "{sequence} of {cursor:?}");
            }
            spool.close().await;
        });
    }
}

#[tokio::test]
async fn a_chunk_leaves_the_memory_when_all_of_it_was_given_or_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let spool = spool_of(dir.path(), &config::Spool::default(), &[(2, 1), (1, 1), (2, 0)]).await;
    let start = ChunkCursor { after: 0, upto: 3, given: None };
    let (pulled, progress) = pull_chunk(&spool, start, 2).await;
    assert_eq!(meters(&pulled), [1, 2]);
    assert!(spool.shared.chunks.cached().is_some());
    let (pulled, progress) = pull_chunk(&spool, ChunkCursor { given: progress.given, ..start }, 2).await;
    assert_eq!((meters(&pulled), progress.has_more), (vec![2], false));
    assert!(spool.shared.chunks.cached().is_none());

    pull_chunk(&spool, start, 1).await;
    spool.acknowledge(spool.id(), 3).await.unwrap();
    assert!(spool.shared.chunks.cached().is_none(), "another leader has written all of it");
}

#[test]
fn many_records_are_deleted_in_steps_and_what_was_never_stored_is_refused_in_one() {
    let steps = |last, records, upto| {
        acknowledge_steps(SpoolContents { last, records, ..SpoolContents::default() }, upto).collect::<Vec<_>>()
    };
    assert_eq!(steps(70_000, 60_000, 65_000), [30_000, 50_000, 65_000]);
    assert_eq!(steps(70_000, 60_000, 30_000), [30_000]);
    assert_eq!(steps(70_000, 60_000, 5), [5]);
    assert_eq!(steps(70_000, 60_000, 70_001), [70_001]);
    assert_eq!(steps(0, 0, 0), [0]);
}

#[tokio::test]
async fn sorting_continues_when_the_pull_that_asked_for_it_stops_waiting() {
    let dir = tempfile::tempdir().unwrap();
    let spool = spool_of(dir.path(), &config::Spool::default(), &[(2, 1), (1, 1), (2, 0)]).await;
    let given = Some(SortKey { meter: 1, slot: 1, sequence: 2 });
    let cursor = ChunkCursor { after: 0, upto: 3, given };
    let sorting = spool.shared.chunks.lock_sorting().await;
    let none = spool.pull_chunk(cursor, 9, u64::MAX, Duration::ZERO).await.unwrap();
    assert_eq!((meters(&none), none.chunk), (vec![], Some(ChunkProgress { upto: 3, given, has_more: true })));
    drop(sorting);
    let (pulled, progress) = pull_chunk(&spool, cursor, 1).await;
    assert_eq!((meters(&pulled), progress.has_more), (vec![2], true));

    let before = spool.shared.chunks.cached().unwrap();
    let other = ChunkCursor { after: 1, given: None, ..cursor };
    spool.pull_chunk(other, 1, u64::MAX, Duration::ZERO).await.unwrap();
    let sorted = async {
        while spool.shared.chunks.cached().as_ref().is_none_or(|now| std::sync::Arc::ptr_eq(now, &before)) {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(LONG, sorted).await.unwrap();
}

#[tokio::test]
async fn the_service_sorts_only_for_a_cursor_of_this_spool_and_only_where_the_node_may_sort() {
    let dir = tempfile::tempdir().unwrap();
    let config = config::Spool { pull_records: 2, ..config::Spool::default() };
    let spool = spool_of(dir.path(), &config, &[(2, 1), (1, 1), (2, 0)]).await;
    let pull = async |config: &config::Spool, spool_id, behind| -> PullReply {
        let service = SpoolService::new(spool.clone(), config);
        let bounds = PullRequest { max_records: 9, max_bytes: u32::MAX, ..PullRequest::default() };
        let asked = PullRequest { spool: spool_id, after: 0, sorted_upto: 3, behind, ..bounds };
        service.pull(Request::new(asked)).await.unwrap().into_inner()
    };
    let first = pull(&config, spool.id(), None).await;
    assert_eq!((sequences(&first), first.sorted_upto, first.sorted_left), (vec![2, 3], 3, true));
    assert_eq!(first.sorted_last, Some(SortedKey { meter: 2, slot: 0, sequence: 3 }));
    let second = pull(&config, spool.id(), first.sorted_last).await;
    assert_eq!((sequences(&second), second.sorted_upto, second.sorted_left), (vec![1], 3, false));

    let other = pull(&config, spool.id() ^ 1, first.sorted_last).await;
    assert_eq!((sequences(&other), other.sorted_upto, other.sorted_last), (vec![1, 2], 0, None));
    let unsorted = config::Spool { sorted_bytes: ByteSize(0), ..config };
    let reply = pull(&unsorted, spool.id(), None).await;
    assert_eq!((sequences(&reply), reply.sorted_upto), (vec![1, 2], 0));
}

/// What a new leader does: it pulls five records by sequence and acknowledges them, then makes so many pulls of ten sorted
/// ones; a chunk is acknowledged when the next one is started. Returns how many records each started chunk has.
async fn lead(spool: &Spool, last: u64, pulls: usize) -> Vec<u64> {
    let acknowledged = last - spool.pull(0, 0, 0, Duration::ZERO).await.unwrap().backlog_records;
    let first = spool.pull(acknowledged, 5, u64::MAX, Duration::ZERO).await.unwrap();
    let Some((after, _)) = first.records.last() else { return Vec::new() };
    spool.acknowledge(spool.id(), *after).await.unwrap();
    let mut cursor = ChunkCursor { after: *after, upto: last, given: None };
    let (mut started, mut complete) = (Vec::new(), None);
    for _ in 0..pulls {
        let (_, ChunkProgress { upto, given, has_more }) = pull_chunk(spool, cursor, 10).await;
        if cursor.given.is_none() {
            started.push(upto - cursor.after);
            if let Some(upto) = complete.take() {
                spool.acknowledge(spool.id(), upto).await.unwrap();
            }
        }
        cursor = ChunkCursor { upto, given, ..cursor };
        if !has_more {
            complete = Some(upto);
            cursor = ChunkCursor { after: upto, upto: last, given: None };
        }
        if cursor.after == last {
            spool.acknowledge(spool.id(), last).await.unwrap();
            break;
        }
    }
    started
}

fn are_about(found: &[u64], expected: &[u64]) -> bool {
    found.len() == expected.len() && found.iter().zip(expected).all(|(found, expected)| found.abs_diff(*expected) < 4)
}

async fn spool_with_backlog(dir: &Path) -> Spool {
    let config = config::Spool { sorted_bytes: ByteSize::kib(16), ..config::Spool::default() };
    let records: Vec<_> = (0..LAST).map(|n| (n % 60, n / 60)).collect();
    spool_of(dir, &config, &records).await
}

#[tokio::test]
async fn chunks_are_halved_after_two_leaders_did_not_finish_one_and_doubled_after_each_that_is_finished() {
    let dir = tempfile::tempdir().unwrap();
    let spool = spool_with_backlog(dir.path()).await;
    let whole = lead(&spool, LAST, 2).await[0];
    let second = lead(&spool, LAST, 2).await;
    assert!(are_about(&second, &[whole]), "one leader may be lost: {second:?} after {whole}");
    let third = lead(&spool, LAST, 2).await;
    assert!(are_about(&third, &[whole / 2]), "{third:?} after {whole}");
    let fourth = lead(&spool, LAST, 2).await;
    assert!(are_about(&fourth, &[whole / 4]), "{fourth:?} after {whole}");
    // The second chunk is started before the first one is acknowledged.
    let rest = lead(&spool, LAST, usize::MAX).await;
    assert!(are_about(&rest[..5], &[whole / 8, whole / 16, whole / 8, whole / 4, whole / 2]), "{rest:?} after {whole}");
    assert!(
        rest.len() > 6 && rest[5..rest.len() - 1].iter().all(|size| size.abs_diff(whole) < 4),
        "{rest:?} after {whole}"
    );
}

#[tokio::test]
async fn a_chunk_that_was_only_started_is_as_large_the_next_time() {
    let dir = tempfile::tempdir().unwrap();
    let spool = spool_with_backlog(dir.path()).await;
    let whole = lead(&spool, LAST, 1).await;
    for _ in 0..5 {
        assert!(are_about(&lead(&spool, LAST, 1).await, &whole));
    }
}

#[tokio::test]
async fn leaders_that_last_shorter_than_a_chunk_takes_empty_the_spool_all_the_same() {
    let dir = tempfile::tempdir().unwrap();
    let spool = spool_with_backlog(dir.path()).await;
    let mut leaders = 0;
    while spool.pull(0, 0, 0, Duration::ZERO).await.unwrap().backlog_records > 0 {
        leaders += 1;
        lead(&spool, LAST, 12).await;
        assert!(leaders < 100, "they got no further than the five records by sequence");
    }
    assert!(leaders > LAST / 125, "{leaders} leaders were given 125 records each");
}
