//! The writer with real spools, real sockets and a real database, but without a cluster.
#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing)]

mod outages;
mod writing;

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use api_messages::peer::spool_record::{Content, Kind};
use api_messages::peer::spool_server::{self, SpoolServer};
use api_messages::peer::{
    AcknowledgeReply, AcknowledgeRequest, NumberedRecord, PullReply, PullRequest, RewindReply, RewindRequest,
    SpoolRecord, SpooledReading, SpooledValue,
};
use base::config::{self, Config};
use base::metrics::Metrics;
use bytes::Bytes;
use cluster::Applied;
use cluster::peers::{Peer, Peers};
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use plant_state::membership::Member;
use reading_store::testing::TestDatabase;
use security::tls::testing;
use spool::Spool;
use spool::service::SpoolService;
use status::leader_status::LeaderStatus;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic::{Request, Response, Status};

use super::batch_queue::batch_queue;
use super::connection::Connection;
use super::database_report::DatabaseReport;
use super::spool_puller::{SpoolPullers, WaitingRecords};
use super::write_loop::WriteLoop;
use crate::history::History;

/// 2026-11-23 09:00:00 UTC.
const NINE: u64 = 1_795_424_400_000;

/// Returns a reading that can be told from every other by its value.
pub(super) fn reading(meter: u64, slot: u64) -> SpoolRecord {
    let value = SpooledValue { quantity: 1, value: i64::try_from(meter * 1000 + slot).unwrap() };
    let content = SpooledReading { values: vec![value], ..SpooledReading::default() };
    SpoolRecord {
        meter,
        node: 1,
        slot: NINE + slot * 900_000,
        kind: Kind::Scheduled.into(),
        at: NINE,
        content: Some(Content::Reading(content)),
        ..SpoolRecord::default()
    }
}

const CENTURY: Duration = Duration::from_secs(100 * 365 * 86_400);
const LIMIT: Duration = Duration::from_secs(240);

fn config(mysql: config::Mysql) -> Arc<Config> {
    let config: Config = toml::from_str("[node]\nname = \"a\"\ndata_dir = \"/nowhere\"").unwrap();
    let fast = config::Mysql { pull_wait: Duration::from_millis(50), retry_max: Duration::from_millis(300), ..mysql };
    Arc::new(Config { mysql: fast, ..config })
}

/// A node whose spool is served over gRPC.
struct TestNode {
    spool: Spool,
    address: String,
    stop: CancellationToken,
}

impl TestNode {
    async fn open(dir: &Path) -> Self {
        // The readings have a fixed date, and must not become too old for the spool.
        let limits = config::Spool { max_age: CENTURY, ..config::Spool::default() };
        let spool = Spool::open(dir, &limits, Metrics::default()).unwrap();
        let stop = CancellationToken::new();
        let routes = Routes::new(SpoolServer::new(SpoolService::new(spool.clone(), &limits)));
        let address = testing::serve_any_node(routes.into_axum_router(), stop.clone()).await;
        Self { spool, address, stop }
    }

    async fn append(&self, records: &[SpoolRecord]) {
        let appended = futures::future::join_all(records.iter().map(|record| self.spool.append(record))).await;
        assert_eq!(appended.into_iter().filter(Result::is_err).count(), 0);
    }

    async fn until_empty(&self) {
        until("the spool is acknowledged", async || self.spool.pressure().records == 0).await;
    }

    async fn close(self) {
        self.stop.cancel();
        self.spool.close().await;
    }
}

/// A spool with the id 9 that serves any bytes as records.
struct FakeSpool {
    address: String,
    acknowledged: watch::Receiver<u64>,
}

struct FakeSpoolService {
    records: Vec<Bytes>,
    acknowledged: watch::Sender<u64>,
}

impl FakeSpool {
    async fn serve(records: Vec<Bytes>) -> Self {
        let (sender, acknowledged) = watch::channel(0);
        let routes = Routes::new(SpoolServer::new(FakeSpoolService { records, acknowledged: sender }));
        let address = testing::serve_any_node(routes.into_axum_router(), CancellationToken::new()).await;
        Self { address, acknowledged }
    }
}

impl spool_server::Spool for FakeSpoolService {
    async fn pull(&self, request: Request<PullRequest>) -> Result<Response<PullReply>, Status> {
        let PullRequest { after, max_records, .. } = request.into_inner();
        let records = (1..).zip(&self.records).filter(|(sequence, _)| *sequence > after);
        let records =
            records.map(|(sequence, record)| NumberedRecord { sequence, record: record.clone(), checksum: None });
        let records: Vec<_> = records.take(max_records as usize).collect();
        let last = records.last().map_or(after, |record| record.sequence);
        Ok(Response::new(PullReply { spool: 9, records, last, ..PullReply::default() }))
    }

    async fn acknowledge(&self, request: Request<AcknowledgeRequest>) -> Result<Response<AcknowledgeReply>, Status> {
        self.acknowledged.send_replace(request.into_inner().upto);
        Ok(Response::new(AcknowledgeReply {}))
    }

    async fn rewind(&self, _: Request<RewindRequest>) -> Result<Response<RewindReply>, Status> {
        Err(Status::unimplemented("a node of feature level 2"))
    }
}

struct TestWriter {
    status: LeaderStatus,
    metrics: Metrics,
    archive: History,
    applied: watch::Sender<Applied>,
    stop: CancellationToken,
    running: JoinHandle<()>,
}

impl TestWriter {
    fn start(config: &Arc<Config>, nodes: &[&TestNode]) -> Self {
        let (applied, follow) = watch::channel(Applied::default());
        let (status, metrics, stop) = (LeaderStatus::new(config), Metrics::default(), CancellationToken::new());
        let (archive, jobs) = History::new(&config.mysql);
        let (senders, batches) = batch_queue(&config.mysql);
        let waiting = WaitingRecords::default();
        let pullers = SpoolPullers::new(Arc::clone(config), senders, waiting.clone());
        let report = DatabaseReport::new(status.clone(), waiting);
        let readings = WriteLoop::new(config, metrics.clone(), batches, follow.clone());
        let connection = Connection::new(&config.mysql, report, metrics.clone(), readings, jobs, follow.clone());
        let connect = connect(follow.clone());
        let until = stop.clone();
        let running = tokio::spawn(async move {
            tokio::join!(pullers.run(follow, connect, until.clone()), connection.run(until));
        });
        let writer = Self { status, metrics, archive, applied, stop, running };
        writer.set_members(nodes);
        writer
    }

    /// Makes `nodes` the members, with the ids 1, 2 ..
    fn set_members(&self, nodes: &[&TestNode]) {
        self.set_member_addresses(&nodes.iter().map(|node| node.address.clone()).collect::<Vec<_>>());
    }

    fn set_member_addresses(&self, addresses: &[String]) {
        self.applied.send_modify(|applied| {
            Arc::make_mut(&mut applied.state).membership.members =
                addresses.iter().zip(1..).map(|(address, node)| (NodeId(node), member(address.clone()))).collect();
        });
    }

    async fn until_state(&self, state: DatabaseState) {
        until("the database is in that state", async || self.status.database().state == i32::from(state)).await;
    }

    async fn stop(self) {
        self.stop.cancel();
        self.running.await.unwrap();
    }
}

fn peers() -> Peers {
    Peers::new(testing::CLUSTER, testing::credentials(1), Duration::from_millis(500), tokio::runtime::Handle::current())
}

fn connect(applied: watch::Receiver<Applied>) -> impl Fn(NodeId) -> Result<Peer, String> {
    let peers = peers();
    move |node| {
        let address = applied.borrow().state.membership.members.get(&node).unwrap().address.clone();
        peers.channel(node, &address).map_err(|error| error.to_string())
    }
}

fn member(address: String) -> Member {
    let (name, labels) = (address.clone(), std::collections::BTreeMap::new());
    Member { name, address, labels, draining: false, added_at: UnixMillis(1) }
}

async fn until(what: &str, holds: impl AsyncFn() -> bool) {
    let waiting = async {
        while !holds().await {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    };
    assert!(tokio::time::timeout(LIMIT, waiting).await.is_ok(), "not within {LIMIT:?}: {what}");
}

/// Asserts that the table `reading` has exactly `records`, once each.
async fn assert_stored(place: &TestDatabase, records: &[SpoolRecord]) {
    let mut expected: Vec<_> = records.iter().map(|record| (record.meter, (record.slot - NINE) / 900_000)).collect();
    expected.sort_unstable();
    let expected: Vec<_> = expected.iter().map(|(meter, slot)| format!("{meter}|{}", meter * 1000 + slot)).collect();
    assert_eq!(place.sql("SELECT meter_id, energy_joule FROM reading ORDER BY meter_id, slot").await, expected);
}
