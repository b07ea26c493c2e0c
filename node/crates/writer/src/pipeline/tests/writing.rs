//! What the nodes accepted is in the database once, in time and in bounded memory.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use base::config::Mysql;
use metering_model::meter::{Address, LineId, MeterId};
use plant_state::record::{Act, RecordedAct};
use plant_state::recovery::Unverified;
use plant_state::registry::{Endpoint, Line, LineSpec, Meter, MeterSchedule, Parity, StopBits};
use prost::Message as _;
use reading_store::CommandRow;

use super::*;
use crate::history::{HistoryError, HistoryRows};
use crate::pipeline::batch_queue::{Batch, BatchReceiver};
use crate::pipeline::spool_puller::SpoolPuller;

#[tokio::test]
async fn what_every_node_accepted_is_stored_and_then_deleted_from_its_spool() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dirs = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let nodes = futures::future::join_all(dirs.iter().map(|dir| TestNode::open(dir.path()))).await;
    let writer = TestWriter::start(&config(place.config()), &nodes.iter().collect::<Vec<_>>());
    let mut commits = writer.status.watch_commits(None);
    let mut all = Vec::new();
    for (node, number) in nodes.iter().zip(0..) {
        let records: Vec<_> = (0..200).map(|n| reading(number * 100 + n % 100, n / 100)).collect();
        node.append(&records).await;
        all.extend(records);
    }
    for node in &nodes {
        node.until_empty().await;
    }
    assert_stored(&place, &all).await;
    let status = writer.status.database();
    assert_eq!((status.state, status.rows_written), (DatabaseState::Ok.into(), 600));
    assert!(status.last_commit_at > 0 && place.url("root").contains(&status.endpoint), "{status:?}");
    for _ in 0..600 {
        commits.next().await.unwrap();
    }
    writer.stop().await;
}

#[tokio::test]
async fn a_fresh_reading_does_not_wait_until_a_backlog_is_drained() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let backlog: Vec<_> = (0..2_000).map(|n| reading(n, 0)).collect();
    node.append(&backlog).await;
    // One record in each transaction, so that the backlog takes seconds.
    let narrow = Mysql { batch_rows: 1, gather_rows: 1, waiting_pulls: 3, backlog_records: 100, ..place.config() };
    let soon = Mysql { fresh_every: Duration::from_millis(50), ..narrow };
    let writer = TestWriter::start(&config(soon), &[&node]);
    let mut commits = writer.status.watch_commits(None);
    commits.next().await.unwrap();
    let fresh = reading(9_999, 1);
    node.append(std::slice::from_ref(&fresh)).await;
    let mut before = 0;
    while *commits.next().await.unwrap() != fresh {
        before += 1;
    }
    assert!(before < 1_000, "{before} of the backlog were written first");
    assert!(
        node.spool.pressure().records > 1_000,
        "a spool deletes by sequence, so the fresh one stays with the backlog"
    );
    node.until_empty().await;
    assert_stored(&place, &[backlog, vec![fresh]].concat()).await;
    writer.stop().await;
}

#[tokio::test]
async fn a_fresh_reading_does_not_wait_longer_where_the_server_is_slow() {
    let Some(place) = TestDatabase::shared().await else { return };
    place.migrated().await;
    place.sql("CREATE TRIGGER slow BEFORE INSERT ON reading FOR EACH ROW SET @slow = SLEEP(0.0005)").await;
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let backlog: Vec<_> = (0..30_000).map(|n| reading(n, 0)).collect();
    node.append(&backlog).await;
    let slow =
        Mysql { batch_rows: 500, gather_time: Duration::from_millis(500), backlog_records: 5_000, ..place.config() };
    // The whole backlog may wait in the queue.
    let soon = Mysql { fresh_every: Duration::from_millis(50), waiting_pulls: 60, ..slow };
    let writer = TestWriter::start(&config(soon), &[&node]);
    let rows = async || place.sql("SELECT COUNT(*) FROM reading").await[0].parse::<u64>().unwrap();
    until("some of it is written", async || rows().await >= 5_000).await;
    let fresh = reading(99_999, 1);
    let written = rows().await;
    node.append(std::slice::from_ref(&fresh)).await;
    let is_there = "SELECT meter_id FROM reading WHERE meter_id = 99999";
    until("the fresh reading is written", async || !place.sql(is_there).await.is_empty()).await;
    let before = rows().await - written;
    assert!(before < 5_000, "{before} of the backlog were written first");
    place.sql("DROP TRIGGER slow").await;
    node.until_empty().await;
    assert_stored(&place, &[backlog, vec![fresh]].concat()).await;
    writer.stop().await;
}

#[tokio::test]
async fn two_writers_at_once_and_another_one_later_store_every_record_once() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let records: Vec<_> = (0..500).map(|n| reading(n % 50, n / 50)).collect();
    node.append(&records[..400]).await;
    let config = config(place.config());
    let (old, new) = (TestWriter::start(&config, &[&node]), TestWriter::start(&config, &[&node]));
    node.until_empty().await;
    old.stop().await;
    node.append(&records[400..]).await;
    node.until_empty().await;
    new.stop().await;
    node.append(&records[..10]).await;
    let third = TestWriter::start(&config, &[&node]);
    node.until_empty().await;
    assert_stored(&place, &records).await;
    third.stop().await;
}

#[tokio::test]
async fn a_record_that_no_table_takes_goes_to_rejected_and_the_rest_is_stored() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let good = [reading(1, 0), reading(2, 0)];
    let refused = SpoolRecord { kind: 0, ..reading(3, 0) };
    node.append(&[good[0].clone(), refused, good[1].clone()]).await;
    let writer = TestWriter::start(&config(place.config()), &[&node]);
    let mut commits = writer.status.watch_commits(None);
    node.until_empty().await;
    assert_stored(&place, &good).await;
    assert_eq!(place.sql("SELECT meter_id FROM rejected").await, ["3"]);
    let status = writer.status.database();
    assert_eq!((status.rows_written, status.rows_rejected), (2, 1));
    let shown = [commits.next().await.unwrap(), commits.next().await.unwrap()];
    assert_eq!(shown.map(Arc::unwrap_or_clone), good, "the refused record is not shown as committed");
    assert!(writer.metrics.exposition(&Default::default()).contains("hearth_database_rows_rejected_total 1"));
    writer.stop().await;
}

#[tokio::test]
async fn bytes_that_are_no_record_go_to_rejected_and_the_rest_is_stored() {
    let Some(place) = TestDatabase::shared().await else { return };
    let good = [reading(1, 0), reading(2, 0)];
    let records = [good[0].encode_to_vec(), vec![0xFF; 7], good[1].encode_to_vec()];
    let fake = FakeSpool::serve(records.map(Bytes::from).to_vec()).await;
    let writer = TestWriter::start(&config(place.config()), &[]);
    writer.set_member_addresses(std::slice::from_ref(&fake.address));
    until("all of it is acknowledged", async || *fake.acknowledged.borrow() == 3).await;
    assert_stored(&place, &good).await;
    assert_eq!(place.sql("SELECT meter_id, node_id, HEX(record) FROM rejected").await, ["0|1|FFFFFFFFFFFFFF"]);
    assert!(place.sql("SELECT error FROM rejected").await[0].starts_with("record 2 of spool 9 cannot be read: "));
    let status = writer.status.database();
    assert_eq!((status.rows_written, status.rows_rejected), (2, 1));
    writer.stop().await;
}

#[tokio::test]
async fn a_node_is_pulled_at_its_new_address_and_with_its_new_spool() {
    let Some(place) = TestDatabase::shared().await else { return };
    let (dir, fresh) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let node = TestNode::open(dir.path()).await;
    let writer = TestWriter::start(&config(place.config()), &[&node]);
    node.append(&[reading(1, 0)]).await;
    node.until_empty().await;
    node.close().await;

    let moved = TestNode::open(dir.path()).await;
    moved.append(&[reading(1, 1)]).await;
    writer.set_members(&[&moved]);
    moved.until_empty().await;
    moved.close().await;

    let replaced = TestNode::open(fresh.path()).await;
    replaced.append(&[reading(1, 2)]).await;
    writer.set_members(&[&replaced]);
    replaced.until_empty().await;
    assert_stored(&place, &[reading(1, 0), reading(1, 1), reading(1, 2)]).await;
    writer.stop().await;
}

fn line(id: u64, name: &str) -> Line {
    let spec = LineSpec {
        name: name.to_owned(),
        endpoint: Endpoint::Tcp { host: "gw".to_owned(), port: 4001 },
        baud: 2400,
        parity: Parity::Even,
        stop_bits: StopBits::One,
        extra_answer_ms: 0,
        repeats: 2,
        requires: BTreeMap::new(),
        labels: [].into(),
        schedule: None,
    };
    Line { id: LineId(id), spec }
}

fn meter(id: u64, name: &str) -> Meter {
    Meter {
        id: MeterId(id),
        name: name.to_owned(),
        line: LineId(1),
        address: Address::MbusPrimary(7),
        profile: None,
        schedule: MeterSchedule::Interval { interval_s: 900, offset_s: 0 },
        enabled: true,
        labels: [].into(),
        identity: None,
    }
}

#[tokio::test]
async fn lines_and_meters_are_copied_when_they_change() {
    let Some(place) = TestDatabase::shared().await else { return };
    let writer = TestWriter::start(&config(place.config()), &[]);
    writer.until_state(DatabaseState::Ok).await;
    writer.applied.send_modify(|applied| {
        let registry = &mut Arc::make_mut(&mut applied.state).registry;
        registry.lines.insert(LineId(1), line(1, "cellar"));
        registry.put_meter(meter(1, "one").into());
        registry.put_meter(meter(2, "two").into());
    });
    let meters =
        async || place.sql("SELECT meter_id, name, enabled FROM meter WHERE removed_at IS NULL ORDER BY 1").await;
    until("both meters are copied", async || meters().await == ["1|one|1", "2|two|1"]).await;
    writer.applied.send_modify(|applied| {
        let registry = &mut Arc::make_mut(&mut applied.state).registry;
        registry.remove_meter(MeterId(1));
        registry.change_meter(MeterId(2), |meter| meter.enabled = false);
    });
    until("the change is copied", async || meters().await == ["2|two|0"]).await;
    assert_eq!(place.sql("SELECT name, endpoint FROM line WHERE removed_at IS NULL").await, ["cellar|tcp://gw:4001"]);
    writer.stop().await;
}

#[tokio::test]
async fn readings_are_stored_also_where_the_table_of_lines_refuses_a_name() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let writer = TestWriter::start(&config(place.config()), &[&node]);
    writer.applied.send_modify(|applied| {
        Arc::make_mut(&mut applied.state).registry.lines.insert(LineId(1), line(1, &"x".repeat(500)));
    });
    node.append(&[reading(1, 0)]).await;
    node.until_empty().await;
    until("there is an event", async || {
        writer.status.events().iter().any(|event| event.text.starts_with("lines and meters cannot be copied"))
    })
    .await;
    writer.stop().await;
}

#[tokio::test]
async fn ended_commands_are_stored_once_when_the_answer_comes() {
    let Some(place) = TestDatabase::shared().await else { return };
    let writer = TestWriter::start(&config(place.config()), &[]);
    let row = CommandRow {
        id: 4,
        meter: 1,
        line: 1,
        action: "read-now".to_owned(),
        key: "k".to_owned(),
        requested_at: NINE,
        deadline: NINE,
        ended_at: NINE,
        state: "verified".to_owned(),
        detail: String::new(),
        starts: Vec::new(),
        argument: String::new(),
        batch: 0,
        asked_by: "li".to_owned(),
    };
    for _ in 0..2 {
        writer.archive.store(HistoryRows::Commands(vec![row.clone()])).await.unwrap();
        assert_eq!(place.sql("SELECT command_id, state FROM command").await, ["4|verified"]);
    }
    let archive = writer.archive.clone();
    writer.stop().await;
    let error = archive.store(HistoryRows::Commands(vec![row])).await.unwrap_err().to_string();
    assert!(error.contains("does not lead any more"), "{error}");
}

/// Adds the act `number` to the state that `writer` follows.
fn record_act(writer: &TestWriter, number: u64) {
    let act = RecordedAct::done(UnixMillis(NINE), Act::default(), Act::default().what);
    writer.applied.send_modify(|applied| drop(Arc::make_mut(&mut applied.state).record.acts.insert(number, act)));
}

#[tokio::test]
async fn acts_that_are_recorded_while_their_job_waits_are_stored_with_it() {
    let Some(place) = TestDatabase::shared().await else { return };
    let writer = TestWriter::start(&config(place.config()), &[]);
    record_act(&writer, 1);
    let history = writer.archive.clone();
    let mut storing = Box::pin(history.store(HistoryRows::Acts));
    assert!(futures::poll!(&mut storing).is_pending());
    record_act(&writer, 2);
    assert_eq!(storing.await.unwrap().last_act, Some(2));
    assert_eq!(place.sql("SELECT act_id FROM audit ORDER BY act_id").await, ["1", "2"]);
    writer.stop().await;
}

#[tokio::test]
async fn no_act_of_an_unverified_state_is_stored() {
    let Some(place) = TestDatabase::shared().await else { return };
    let writer = TestWriter::start(&config(place.config()), &[]);
    record_act(&writer, 1);
    let unverified = Unverified { from_index: 1, last_command: 0, is_restored: true };
    writer.applied.send_modify(|applied| Arc::make_mut(&mut applied.state).recovery.unverified = Some(unverified));
    assert_eq!(writer.archive.store(HistoryRows::Acts).await, Err(HistoryError::Unverified));
    assert_eq!(place.sql("SELECT COUNT(*) FROM audit").await, ["0"]);
    writer.stop().await;
}

/// Returns settings in which every pull has one record, and two pulls may be in memory.
fn one_record_a_pull() -> Mysql {
    let retry_max = Duration::from_millis(20);
    Mysql { batch_rows: 1, waiting_pulls: 2, pull_wait: Duration::from_millis(50), retry_max, ..Mysql::default() }
}

/// Creates a puller without a write loop: the test takes the batches.
fn puller(node: &TestNode, mysql: Mysql) -> (SpoolPuller, BatchReceiver, WaitingRecords) {
    let ((senders, batches), waiting) = (batch_queue(&mysql), WaitingRecords::default());
    let config = Arc::new(Config { mysql, ..(*config(Mysql::default())).clone() });
    let peer = peers().channel(NodeId(1), &node.address).unwrap();
    (SpoolPuller::new(NodeId(1), peer, config, senders.for_node(), waiting.clone()), batches, waiting)
}

#[tokio::test]
async fn no_more_is_pulled_than_may_be_in_memory_and_only_what_is_committed_is_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    node.append(&(0..5).map(|n| reading(n, 0)).collect::<Vec<_>>()).await;
    let (puller, mut batches, waiting) = puller(&node, one_record_a_pull());
    let puller = tokio::spawn(puller.run(None));
    let mut next_batch = async || batches.next(1).await.unwrap().pop().unwrap();

    let (first, second) = (next_batch().await, next_batch().await);
    assert_eq!([first.records[0].meter, second.records[0].meter], [0, 1]);
    node.append(&[reading(9, 0)]).await;
    until("the puller knows how many wait", async || waiting.total() == 6).await;
    assert!(batches.is_empty());

    let Batch { committed: first_committed, memory: first_memory, .. } = first;
    let Batch { committed: second_committed, memory: _second_memory, .. } = second;
    second_committed.send(()).unwrap();
    node.append(&[reading(10, 0)]).await;
    until("the puller knows how many wait", async || waiting.total() == 7).await;
    assert!(batches.is_empty());

    first_committed.send(()).unwrap();
    until("both are acknowledged", async || node.spool.pressure().records == 5).await;
    assert!(batches.is_empty(), "both are still in memory");
    drop(first_memory);
    assert_eq!(batches.next(1).await.unwrap()[0].records[0].meter, 2);
    drop(batches);
    puller.await.unwrap();
}

#[tokio::test]
async fn a_puller_whose_batches_nobody_takes_uses_no_processor() {
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    node.append(&(0..20).map(|n| reading(n, 0)).collect::<Vec<_>>()).await;
    let mysql = Mysql { backlog_records: 3, fresh_every: Duration::from_millis(5), ..one_record_a_pull() };
    let (puller, batches, waiting) = puller(&node, mysql);
    let mut running = Box::pin(puller.run(None));
    let polls = Arc::new(AtomicU64::new(0));
    let counted = Arc::clone(&polls);
    let puller = tokio::spawn(std::future::poll_fn(move |context| {
        counted.fetch_add(1, Ordering::Relaxed);
        running.as_mut().poll(context)
    }));
    // More fresh records than may be in memory.
    for more in 1..=10 {
        node.append(&[reading(100 + more, 0)]).await;
        until("the puller knows how many wait", async || waiting.total() == 20 + more).await;
    }
    let polls = polls.load(Ordering::Relaxed);
    assert!(polls < 2_000, "polled {polls} times");
    drop(batches);
    puller.await.unwrap();
}

#[tokio::test]
async fn without_a_database_storing_commands_fails_at_once() {
    let (archive, _commands) = History::new(&Mysql::default());
    assert_eq!(archive.store(HistoryRows::Commands(Vec::new())).await, Err(HistoryError::NoDatabase));
}

#[tokio::test]
async fn storing_commands_takes_no_longer_than_a_statement_may() {
    let endpoints = vec!["mysql://nobody@127.0.0.1:1/none".to_owned()];
    let config = Mysql { endpoints, statement_timeout: Duration::from_millis(20), ..Mysql::default() };
    let (archive, _commands) = History::new(&config);
    assert!(matches!(archive.store(HistoryRows::Commands(Vec::new())).await, Err(HistoryError::Unavailable(_))));
}
