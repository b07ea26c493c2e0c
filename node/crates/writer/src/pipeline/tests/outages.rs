//! Databases that go away, refuse or fail over cost no record and double none.

use std::cell::Cell;

use reading_store::testing::Galera;
use reading_store::{DatabaseError, Reader, ReadingQuery, RecordWriter};

use super::*;
use crate::history::HistoryRows;

#[tokio::test]
async fn every_record_is_stored_once_though_the_database_is_killed_and_returns() {
    let Some(place) = TestDatabase::alone().await else { return };
    let dirs = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let nodes = [TestNode::open(dirs[0].path()).await, TestNode::open(dirs[1].path()).await];
    let writer = TestWriter::start(&config(place.config()), &[&nodes[0], &nodes[1]]);
    // A MariaDB that is killed while it makes tables may not start again.
    writer.until_state(DatabaseState::Ok).await;
    let mut all = Vec::new();
    for round in 0..3 {
        let records: Vec<_> = (0..300).map(|n| reading(n, round * 2)).collect();
        nodes[0].append(&records).await;
        all.extend(records);
        // The writer cannot know whether the writes under way were committed.
        place.stop();
        let records: Vec<_> = (0..300).map(|n| reading(n, round * 2 + 1)).collect();
        nodes[1].append(&records).await;
        all.extend(records);
        writer.until_state(DatabaseState::Unreachable).await;
        assert!(nodes[1].spool.pressure().records > 0, "records that are not committed stay in the spool");
        place.resume().await;
        nodes[0].until_empty().await;
        nodes[1].until_empty().await;
        writer.until_state(DatabaseState::Ok).await;
    }
    assert_stored(&place, &all).await;
    let events: Vec<_> = writer.status.events().into_iter().rev().map(|event| event.text).collect();
    assert_eq!(events.len(), 6, "one event each time it goes away or comes back: {events:?}");
    assert!(
        events[0].starts_with("database away: ")
            && ["records waiting", " 1 record waiting"].iter().any(|end| events[0].ends_with(end)),
        "{}",
        events[0]
    );
    assert!(events[1].starts_with("database back after "), "{}", events[1]);
    writer.stop().await;
}

#[tokio::test]
async fn with_a_wrong_password_the_status_says_so_and_the_records_wait() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    node.append(&[reading(1, 0)]).await;
    let (user, created) = ("late:s3cret", "CREATE USER late@'127.0.0.1' IDENTIFIED BY 's3cret'");
    let mysql = config::Mysql { endpoints: vec![place.url(user)], ..place.config() };
    let writer = TestWriter::start(&config(mysql), &[&node]);
    writer.until_state(DatabaseState::Refused).await;
    let status = writer.status.database();
    assert!(status.error.contains("user and password") && !status.error.contains("s3cret"), "{}", status.error);
    let refused = writer.archive.store(HistoryRows::Commands(Vec::new()));
    assert!(tokio::time::timeout(Duration::from_millis(100), refused).await.is_err(), "commands wait as well");
    assert_eq!(node.spool.pressure().records, 1);
    place.sql(created).await;
    place.sql("GRANT ALL ON *.* TO late@'127.0.0.1'").await;
    node.until_empty().await;
    assert_stored(&place, &[reading(1, 0)]).await;
    place.sql("DROP USER late@'127.0.0.1'").await;
    writer.stop().await;
}

#[tokio::test]
async fn a_spool_that_was_away_is_pulled_again_when_it_is_back() {
    let Some(place) = TestDatabase::shared().await else { return };
    let dirs = [tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap()];
    let (one, two) = (TestNode::open(dirs[0].path()).await, TestNode::open(dirs[1].path()).await);
    let writer = TestWriter::start(&config(place.config()), &[&one, &two]);
    two.append(&[reading(2, 0)]).await;
    two.until_empty().await;
    two.close().await;
    one.append(&[reading(1, 0)]).await;
    one.until_empty().await;
    let two = TestNode::open(dirs[1].path()).await;
    two.append(&[reading(2, 1)]).await;
    writer.set_members(&[&one, &two]);
    two.until_empty().await;
    assert_stored(&place, &[reading(1, 0), reading(2, 0), reading(2, 1)]).await;
    writer.stop().await;
}

fn args(args: &[&str]) -> Vec<String> {
    args.iter().map(|arg| (*arg).to_owned()).collect()
}

/// Starts a server, and a read-only one that replicates it.
async fn primary_and_replica() -> Option<(TestDatabase, TestDatabase)> {
    let primary = TestDatabase::alone_with(args(&["--log-bin=log-bin", "--server-id=1"])).await?;
    let replica = TestDatabase::alone_with(args(&["--log-bin=log-bin", "--server-id=2", "--read-only=1"])).await?;
    replica.replicate(&primary).await;
    Some((primary, replica))
}

fn port(place: &TestDatabase) -> String {
    format!(":{}/", place.port())
}

/// Returns the energy values in the primary's `database` on another server.
async fn readings_on(place: &TestDatabase, database: &str) -> Vec<String> {
    place.sql(&format!("SELECT energy_joule FROM {database}.reading ORDER BY meter_id, slot")).await
}

async fn until_replicated(replica: &TestDatabase, database: &str, count: usize) {
    until("the replica has all rows", async || {
        let tables = format!(
            "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = '{database}' AND table_name = 'reading'"
        );
        replica.sql(&tables).await == ["1"] && readings_on(replica, database).await.len() == count
    })
    .await;
}

#[tokio::test]
async fn a_promoted_replica_takes_over_with_every_record_once() {
    let Some((primary, replica)) = primary_and_replica().await else { return };
    let name = primary.name().to_owned();
    let endpoints = vec![primary.url("root"), primary.url("root").replace(&port(&primary), &port(&replica))];
    let mysql = config::Mysql { endpoints, ..primary.config() };
    let dir = tempfile::tempdir().unwrap();
    let node = TestNode::open(dir.path()).await;
    let writer = TestWriter::start(&config(mysql), &[&node]);
    node.append(&(0..200).map(|n| reading(n, 0)).collect::<Vec<_>>()).await;
    node.until_empty().await;
    until_replicated(&replica, &name, 200).await;

    primary.stop();
    node.append(&(0..200).map(|n| reading(n, 1)).collect::<Vec<_>>()).await;
    until("the read-only replica is not written to", async || writer.status.database().error.contains("read-only"))
        .await;
    assert_eq!(node.spool.pressure().records, 200, "they wait in the spool");
    for statement in ["STOP REPLICA", "SET GLOBAL read_only = 0"] {
        replica.sql(statement).await;
    }
    node.until_empty().await;
    let expected: Vec<_> = (0..200).flat_map(|meter| [0, 1].map(|slot| (meter * 1000 + slot).to_string())).collect();
    assert_eq!(readings_on(&replica, &name).await, expected);
    let endpoint = writer.status.database().endpoint;
    assert!(endpoint.contains(&port(&replica)), "{endpoint}");
    writer.stop().await;
}

/// The limit for the time without a commit when the server that the writer uses is taken away.
const GAP_LIMIT: Duration = Duration::from_secs(15);
const FEED_EVERY: Duration = Duration::from_millis(100);
const METERS: u64 = 20;

/// A task that appends readings all the time.
struct Feed {
    stop: CancellationToken,
    feeding: JoinHandle<Vec<SpoolRecord>>,
}

impl Feed {
    fn start(node: &Arc<TestNode>) -> Self {
        let (stop, node) = (CancellationToken::new(), Arc::clone(node));
        let until = stop.clone();
        let feeding = tokio::spawn(async move {
            let (mut all, mut ticks) = (Vec::new(), tokio::time::interval(FEED_EVERY));
            for slot in 0.. {
                if until.run_until_cancelled(ticks.tick()).await.is_none() {
                    break;
                }
                let records: Vec<_> = (1..=METERS).map(|meter| reading(meter, slot)).collect();
                node.append(&records).await;
                all.extend(records);
            }
            all
        });
        Self { stop, feeding }
    }

    /// Stops, and returns what it appended.
    async fn end(self) -> Vec<SpoolRecord> {
        self.stop.cancel();
        self.feeding.await.unwrap()
    }
}

/// Waits until several batches were committed on `server`. Returns the longest time between two commits meanwhile.
async fn written_to(writer: &TestWriter, server: &TestDatabase) -> Duration {
    let (last, longest, commits) = (Cell::new(writer.status.database().last_commit_at), Cell::new(0), Cell::new(0));
    until("it is written to", async || {
        let status = writer.status.database();
        if status.last_commit_at > last.get() {
            longest.set(longest.get().max(status.last_commit_at - last.get()));
            last.set(status.last_commit_at);
            commits.set(commits.get() + u32::from(status.endpoint.contains(&port(server))));
        }
        commits.get() > 3
    })
    .await;
    Duration::from_millis(longest.get())
}

/// Returns the error of connecting with `server` as the only endpoint.
async fn refusal_of(server: &TestDatabase) -> String {
    let error = RecordWriter::connect(&server.config()).await.unwrap_err();
    assert!(matches!(error, DatabaseError::NextEndpoint(_)), "{error:?}");
    error.to_string()
}

/// Waits until `server` has exactly `records`. A Galera node applies a little later what another one committed.
async fn until_stored(server: &TestDatabase, records: &[SpoolRecord]) {
    server.until("SELECT COUNT(*) FROM reading", &records.len().to_string()).await;
    assert_stored(server, records).await;
}

#[tokio::test]
async fn when_a_galera_node_is_cut_off_killed_or_closed_the_writer_goes_on_within_seconds_and_stores_every_record_once()
{
    let Some(galera) = Galera::start().await else { return };
    let [mysql, other] = [0, 1].map(|first| config::Mysql {
        endpoints: galera.endpoints(first),
        connect_timeout: Duration::from_millis(500),
        ..galera.nodes[0].config()
    });
    // Unlike the writers, it does not retry.
    let reader = Reader::new(config::Mysql { endpoints: galera.endpoints(0), ..galera.nodes[0].config() });
    let dir = tempfile::tempdir().unwrap();
    let node = Arc::new(TestNode::open(dir.path()).await);
    let writer = TestWriter::start(&config(mysql), &[&node]);
    let second = TestWriter::start(&config(other), &[&node]);
    let feed = Feed::start(&node);
    written_to(&writer, &galera.nodes[0]).await;
    written_to(&second, &galera.nodes[1]).await;
    second.stop().await;
    let query = ReadingQuery { limit: 1, ..ReadingQuery::default() };
    reader.list(&query).await.unwrap();

    galera.isolate(0, true).await;
    let cut_off = written_to(&writer, &galera.nodes[1]).await;
    let refusal = refusal_of(&galera.nodes[0]).await;
    assert!(refusal.contains("this Galera node is cut off") && refusal.contains("error 1047"), "{refusal}");
    reader.list(&query).await.unwrap_err();
    reader.list(&query).await.expect("the console asks the next one");
    galera.isolate(0, false).await;
    galera.until_in_step(0).await;

    galera.nodes[1].stop();
    let killed = written_to(&writer, &galera.nodes[0]).await;

    galera.nodes[0].sql("SET GLOBAL wsrep_reject_queries = ALL").await;
    let closed = written_to(&writer, &galera.nodes[2]).await;
    refusal_of(&galera.nodes[0]).await;
    galera.nodes[0].sql("SET GLOBAL wsrep_reject_queries = NONE").await;

    let records = feed.end().await;
    node.until_empty().await;
    for server in [&galera.nodes[2], &galera.nodes[0]] {
        until_stored(server, &records).await;
    }
    println!("{} records; without a commit: cut off {cut_off:?}, killed {killed:?}, closed {closed:?}", records.len());
    let gap = cut_off.max(killed).max(closed);
    assert!(gap < GAP_LIMIT, "{gap:?}");
    writer.stop().await;
}
