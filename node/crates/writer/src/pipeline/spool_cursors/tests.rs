//! What is pulled when, and what the spool may delete.
#![allow(clippy::unwrap_used, clippy::indexing_slicing)]

use std::collections::BTreeSet;

use proptest::prelude::*;

use super::*;

const LIMITS: CursorLimits =
    CursorLimits { records: 4, undeleted_pulls: 3, backlog_records: 8, fresh_every: Duration::from_millis(500) };

/// The cursors with a spool that answers at once.
struct Rig {
    cursors: SpoolCursors,
    now: Instant,
    last: u64,
    deleted: u64,
    /// The sequence up to which another leader has written the records and had them deleted.
    written_elsewhere: u64,
    /// The number of records in a sorted chunk; `None` if the spool gives a backlog by sequence.
    chunk_records: Option<u64>,
    is_still_sorting: bool,
    pulled: Vec<RigPull>,
}

struct RigPull {
    records: BTreeSet<u64>,
    /// The sender that reports the commit; `None` once it has.
    committed: Option<oneshot::Sender<()>>,
}

/// Returns the key by which a chunk orders its sequences.
fn sort_key(sequence: u64) -> (u64, u64, u64) {
    (sequence % 3, sequence / 3, sequence)
}

impl Rig {
    fn with_records(last: u64) -> Self {
        Self {
            cursors: SpoolCursors::new(LIMITS),
            now: Instant::now(),
            last,
            deleted: 0,
            written_elsewhere: 0,
            chunk_records: None,
            is_still_sorting: false,
            pulled: Vec::new(),
        }
    }

    fn with_sorted_chunks(last: u64, chunk_records: u64) -> Self {
        Self { chunk_records: Some(chunk_records), ..Self::with_records(last) }
    }

    fn sorted_records(
        &self,
        pull: Pull,
        position: ChunkPosition,
        chunk_records: u64,
    ) -> (Vec<u64>, (ChunkPosition, bool)) {
        let upto = position.upto.min(pull.after + chunk_records);
        if self.is_still_sorting {
            return (Vec::new(), (ChunkPosition { upto, ..position }, true));
        }
        let given = position.given.map(|SortedKey { meter, slot, sequence }| (meter, slot, sequence));
        let mut records: Vec<_> = (pull.after.max(self.deleted) + 1..=upto.min(self.last)).collect();
        records.retain(|sequence| given.is_none_or(|given| sort_key(*sequence) > given));
        records.sort_unstable_by_key(|sequence| sort_key(*sequence));
        let has_more = records.len() > pull.records as usize;
        records.truncate(pull.records as usize);
        let given = records.last().map(|sequence| sort_key(*sequence));
        let given = given.map(|(meter, slot, sequence)| SortedKey { meter, slot, sequence });
        (records, (ChunkPosition { upto, given }, has_more))
    }

    /// Makes the next pull, and returns its kind and records; `None` while nothing may be pulled.
    fn pull(&mut self) -> Option<(PullKind, Vec<u64>)> {
        let pull = self.cursors.next_pull(self.now)?;
        let sorted = pull.chunk.zip(self.chunk_records);
        let (records, chunk) = match sorted.map(|(position, size)| self.sorted_records(pull, position, size)) {
            Some((records, chunk)) => (records, Some(chunk)),
            None => {
                let from = pull.after.max(self.deleted) + 1;
                ((from..=self.last).take(pull.records as usize).collect(), None)
            }
        };
        let (committed, commit) = oneshot::channel();
        let (upto, last) = (records.last().copied().unwrap_or(0), self.last);
        let commit = (!records.is_empty()).then_some(commit);
        let answer = PullAnswer { spool: 7, upto, records: records.len(), last, commit, chunk };
        self.cursors.answered(pull, answer, self.now);
        self.pulled.push(RigPull { records: records.iter().copied().collect(), committed: Some(committed) });
        Some((pull.kind, records))
    }

    fn commit(&mut self, pull: usize) {
        if let Some(committed) = self.pulled.get_mut(pull).and_then(|pull| pull.committed.take()) {
            let _ = committed.send(());
        }
    }

    /// Deletes what may be deleted. All of it has to be committed.
    fn delete(&mut self) {
        while let Some((spool, upto)) = self.cursors.deletable().expect("the write loop is there") {
            let committed = self.pulled.iter().filter(|pull| pull.committed.is_none());
            let committed = committed.flat_map(|pull| pull.records.iter().copied());
            let committed: BTreeSet<u64> = committed.chain(1..=self.written_elsewhere).collect();
            assert!((self.deleted + 1..=upto).all(|sequence| committed.contains(&sequence)), "{upto} is not committed");
            self.deleted = self.deleted.max(upto);
            self.cursors.deleted(spool, upto);
        }
    }

    /// Returns all records that were pulled, here or by another leader.
    fn pulled_anywhere(&self) -> BTreeSet<u64> {
        let pulled = self.pulled.iter().flat_map(|pull| pull.records.iter().copied());
        pulled.chain(1..=self.written_elsewhere).collect()
    }
}

#[test]
fn a_spool_without_a_backlog_is_pulled_by_one_cursor() {
    let mut rig = Rig::with_records(6);
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![1, 2, 3, 4])));
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![5, 6])));
    rig.last = 7;
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![7])));
    assert_eq!(rig.pull(), None, "three pulls are not deleted");
    assert_eq!(rig.cursors.fresh_pull_at(), None);
}

#[test]
fn fresh_records_are_pulled_before_a_backlog_is_drained() {
    let mut rig = Rig::with_records(100);
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![1, 2, 3, 4])));
    rig.last = 102;
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![5, 6, 7, 8])), "it is not time for the fresh ones");
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.pull(), Some((PullKind::Ahead, vec![101, 102])));
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![9, 10, 11, 12])));
}

#[test]
fn fresh_records_and_a_backlog_are_pulled_in_turns() {
    let mut rig = Rig::with_records(100);
    rig.pull();
    rig.last = 200;
    let mut kinds = Vec::new();
    for number in 0..20 {
        rig.now += LIMITS.fresh_every;
        kinds.extend(rig.pull().map(|(kind, _)| kind));
        rig.commit(number);
        rig.delete();
    }
    assert!(kinds.windows(2).all(|pair| pair[0] != pair[1]), "{kinds:?}");
}

#[test]
fn one_cursor_goes_on_when_a_backlog_is_drained() {
    let mut rig = Rig::with_records(20);
    rig.pull();
    rig.last = 22;
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.pull(), Some((PullKind::Ahead, vec![21, 22])));
    for number in 0..6 {
        rig.commit(number);
        rig.delete();
        rig.pull();
    }
    rig.last = 24;
    let pulls = std::iter::from_fn(|| rig.pull()).map(|(_, came)| came);
    let all: Vec<_> = pulls.take_while(|came| !came.is_empty()).flatten().collect();
    assert_eq!((all, rig.cursors.fresh_pull_at()), (vec![23, 24], None));
    (0..rig.pulled.len()).for_each(|number| rig.commit(number));
    rig.delete();
    assert_eq!(rig.deleted, 24);
}

#[test]
fn a_backlog_that_another_leader_has_written_is_passed_over() {
    let mut rig = Rig::with_records(100);
    rig.pull();
    rig.deleted = 100;
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![])));
    assert_eq!(rig.cursors.fresh_pull_at(), None);
    rig.last = 101;
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![101])));
}

#[test]
fn another_spool_is_pulled_from_its_beginning() {
    let mut rig = Rig::with_records(100);
    rig.pull();
    let pull = rig.cursors.next_pull(rig.now).expect("room");
    rig.cursors.answered(
        pull,
        PullAnswer { spool: 8, upto: 2, records: 2, last: 2, commit: None, chunk: None },
        rig.now,
    );
    assert_eq!(
        rig.cursors.plain_pull(),
        Pull { kind: PullKind::InOrder, spool: 8, after: 2, records: LIMITS.records, chunk: None }
    );
    assert_eq!(rig.cursors.fresh_pull_at(), None);
    assert_eq!(rig.cursors.deletable(), Ok(Some((8, 2))));
}

#[test]
fn fresh_records_that_became_a_backlog_give_way_to_newer_ones() {
    let mut rig = Rig::with_records(100);
    rig.pull();
    rig.last = 200;
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.pull(), Some((PullKind::Ahead, vec![101, 102, 103, 104])));
    rig.last = 201;
    rig.pull();
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.pull(), Some((PullKind::Ahead, vec![201])), "101 to 200 belong to the backlog now");
}

#[test]
fn a_sorted_chunk_is_deleted_when_all_of_it_is_committed() {
    let mut rig = Rig::with_sorted_chunks(100, 6);
    assert_eq!(
        rig.pull(),
        Some((PullKind::InOrder, vec![1, 2, 3, 4])),
        "the first pull finds out that there is a backlog"
    );
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![6, 9, 7, 10])));
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![5, 8])));
    rig.commit(0);
    rig.delete();
    assert_eq!(rig.deleted, 4);
    rig.commit(2);
    rig.delete();
    assert_eq!(rig.deleted, 4, "6, 7, 9 and 10 are not committed");
    rig.commit(1);
    rig.delete();
    assert_eq!(rig.deleted, 10);
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![12, 15, 13, 16])));
}

#[test]
fn a_chunk_that_another_leader_has_written_meanwhile_is_passed_over() {
    let mut rig = Rig::with_sorted_chunks(100, 6);
    rig.pull();
    rig.pull();
    (rig.deleted, rig.written_elsewhere) = (10, 10);
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![])));
    rig.commit(0);
    rig.commit(1);
    rig.delete();
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![12, 15, 13, 16])));
}

#[test]
fn a_node_that_no_longer_sorts_is_pulled_by_sequence() {
    let mut rig = Rig::with_sorted_chunks(100, 6);
    rig.pull();
    rig.pull();
    rig.chunk_records = None;
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![5, 6, 7, 8])));
    rig.commit(0);
    rig.delete();
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![9, 10, 11, 12])));
    (1..4).for_each(|number| rig.commit(number));
    rig.delete();
    assert_eq!(rig.deleted, 12);
}

#[test]
fn an_older_copy_of_a_spool_is_pulled_from_its_beginning() {
    let mut rig = Rig::with_records(6);
    rig.pull();
    rig.pull();
    rig.commit(0);
    rig.commit(1);
    rig.delete();
    (rig.last, rig.deleted) = (3, 0);
    rig.pull();
    assert_eq!(rig.pull(), Some((PullKind::InOrder, vec![1, 2, 3])));
}

#[test]
fn an_older_copy_of_a_spool_in_the_middle_of_a_chunk_is_pulled_from_its_beginning() {
    for (last, records, left) in [(2, 0, false), (2, 0, true), (7, 1, false), (7, 1, true)] {
        let mut rig = Rig::with_sorted_chunks(100, 20);
        rig.pull();
        rig.pull();
        let pull = rig.cursors.next_pull(rig.now).expect("room");
        assert_eq!((pull.after, pull.chunk.map(|chunk| chunk.upto)), (4, Some(24)));
        let chunk = Some((ChunkPosition { upto: 24, given: pull.chunk.and_then(|chunk| chunk.given) }, left));
        let upto = if records > 0 { 7 } else { 0 };
        rig.cursors.answered(pull, PullAnswer { spool: 7, upto, records, last, commit: None, chunk }, rig.now);
        assert_eq!(rig.cursors.deletable(), Ok(None), "nothing may be deleted");
        assert_eq!(rig.cursors.next_pull(rig.now).map(|pull| (pull.after, pull.chunk)), Some((0, None)));
    }
}

#[test]
fn a_failed_pull_of_a_backlog_does_not_keep_fresh_records_waiting() {
    let mut rig = Rig::with_records(100);
    rig.pull();
    rig.last = 102;
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.pull(), Some((PullKind::Ahead, vec![101, 102])));
    let pull = rig.cursors.next_pull(rig.now).expect("room");
    assert_eq!(pull.kind, PullKind::InOrder);
    rig.cursors.failed(pull);
    rig.now += LIMITS.fresh_every;
    assert_eq!(rig.cursors.next_pull(rig.now).map(|pull| pull.kind), Some(PullKind::Ahead));
}

#[test]
fn of_pulls_that_overlap_the_furthest_counts() {
    let mut cursors = SpoolCursors::new(LIMITS);
    for upto in [5, 3] {
        let pull = cursors.plain_pull();
        cursors.answered(
            pull,
            PullAnswer { spool: 7, upto, records: 2, last: 5, commit: None, chunk: None },
            Instant::now(),
        );
    }
    assert_eq!(cursors.deletable(), Ok(Some((7, 5))));
    cursors.deleted(7, 5);
    assert!(cursors.is_idle());
}

#[tokio::test]
async fn the_end_of_the_write_loop_is_noticed() {
    let [mut one, mut other] = [Rig::with_records(3), Rig::with_records(3)];
    for rig in [&mut one, &mut other] {
        rig.pull();
        rig.pulled.clear();
    }
    assert_eq!(one.cursors.deletable(), Err(WriteLoopGone));
    assert_eq!(other.cursors.oldest_committed().await, Err(WriteLoopGone));
}

#[derive(Debug, Clone)]
enum Step {
    Append(u64),
    Pull,
    Commit(usize),
    WaitMs(u64),
    Delete,
    /// Another leader writes so many records more.
    WriteElsewhere(u64),
    ChunkRecords(Option<u64>),
    StillSorting(bool),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        (1_u64..15).prop_map(Step::Append),
        Just(Step::Pull),
        Just(Step::Pull),
        (0_usize..40).prop_map(Step::Commit),
        (0_u64..700).prop_map(Step::WaitMs),
        Just(Step::Delete),
        Just(Step::Delete),
        (0_u64..20).prop_map(Step::WriteElsewhere),
        prop::option::of(1_u64..30).prop_map(Step::ChunkRecords),
        any::<bool>().prop_map(Step::StillSorting),
    ]
}

proptest! {
    #[test]
    fn every_record_is_pulled_and_deleted_in_the_end_whatever_happens_in_whatever_order(
        records in 0_u64..60,
        steps in prop::collection::vec(step(), 0..120),
    ) {
        let mut rig = Rig::with_records(records);
        for step in steps {
            match step {
                Step::Append(records) => rig.last += records,
                Step::Pull => drop(rig.pull()),
                Step::Commit(pull) => rig.commit(pull),
                Step::WaitMs(ms) => rig.now += Duration::from_millis(ms),
                Step::Delete => rig.delete(),
                Step::WriteElsewhere(more) => {
                    rig.deleted = rig.last.min(rig.deleted + more);
                    rig.written_elsewhere = rig.deleted;
                }
                Step::ChunkRecords(records) => rig.chunk_records = records,
                Step::StillSorting(is_still_sorting) => rig.is_still_sorting = is_still_sorting,
            }
        }
        rig.is_still_sorting = false;
        for number in 0..2_000 {
            rig.pull();
            rig.now += LIMITS.fresh_every;
            rig.commit(number);
            rig.delete();
        }
        prop_assert_eq!(rig.pulled_anywhere().len() as u64, rig.last);
        prop_assert_eq!(rig.deleted, rig.last);
    }
}
