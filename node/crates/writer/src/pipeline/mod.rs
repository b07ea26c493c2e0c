//! The way of readings into the database, while this node leads.
//!
//! ```text
//!   spool of node 1 --> puller --+
//!   spool of node 2 --> puller --+--> batch queue --> write loop --> database
//!   spool of node 3 --> puller --+                        |
//!          ^             |   ^                            |
//!          +- confirm ---+   +------- committed ----------+
//! ```
//!
//! To follow a reading, open `spool_puller`, `batch_queue` and `write_loop` in this order. `spool_cursors` decides what is pulled
//! next, and `last_readings` sets the quality flags that compare a reading with the one before.
//!
//! `connection` owns the connection, on which `preparation` migrates the tables and `registry_sync` copies lines and meters.
//! `checkpoints` notices a database that went back, and `replay` refills it.
//!
//! A spool keeps its records until they are committed, so whatever is lost on the way is pulled again, also by the next leader.
//! The keys of the tables make records that come twice one row.

mod batch_queue;
mod checkpoints;
mod connection;
mod database_log;
mod database_report;
mod last_readings;
mod preparation;
mod registry_sync;
mod replay;
mod retries;
mod spool_cursors;
mod spool_puller;
#[cfg(test)]
mod tests;
mod write_loop;

use std::sync::Arc;

use api_messages::admin::DatabaseStatus;
use api_messages::admin::database_status::State as DatabaseState;
use base::config::Config;
use base::metrics::Metrics;
use batch_queue::batch_queue;
use checkpoints::Checkpoints;
use cluster::Cluster;
use connection::Connection;
use database_log::DatabaseLog;
use database_report::DatabaseReport;
use preparation::Preparation;
pub(super) use replay::{Generation, Generations};
use spool_puller::{SpoolPullers, WaitingRecords};
use status::leader_status::LeaderStatus;
use status::meter_marks::MeterMarks;
use tokio::sync::{mpsc, watch};
use tokio_util::sync::CancellationToken;
use write_loop::WriteLoop;

use crate::history::HistoryJob;

/// The pipeline of one term, before it runs.
pub(super) struct Pipeline {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    checkpoints: Checkpoints,
    pub(super) generations: Generations,
    /// The signal that ends the pauses of the pullers.
    pub(super) pull_now: watch::Sender<()>,
}

impl Pipeline {
    pub(super) fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        let (checkpoints, generations) = Checkpoints::new(DatabaseLog::new(cluster.clone()));
        Self { cluster, leader_status, config, checkpoints, generations, pull_now: watch::Sender::new(()) }
    }

    /// Writes readings, and the jobs that come through `archive`, until `stop`. `marks` is told the marks of each meter's newest reading.
    pub(super) async fn run(
        self,
        metrics: Metrics,
        archive: mpsc::Receiver<HistoryJob>,
        marks: MeterMarks,
        stop: CancellationToken,
    ) {
        let Self { cluster, leader_status, config, checkpoints, generations, pull_now } = self;
        if config.mysql.endpoints.is_empty() {
            leader_status
                .set_database(DatabaseStatus { state: DatabaseState::None.into(), ..DatabaseStatus::default() });
            return stop.cancelled().await;
        }
        let waiting = WaitingRecords::default();
        let (senders, batches) = batch_queue(&config.mysql);
        let pullers = SpoolPullers::new(Arc::clone(&config), senders, waiting.clone());
        let pullers = pullers.with_generations(generations).with_pull_now(pull_now.subscribe());
        let report = DatabaseReport::new(leader_status.clone(), waiting);
        let readings = WriteLoop::new(&config, metrics.clone(), batches, cluster.applied()).with_marks(marks);
        let preparation = Preparation { cluster: cluster.clone(), leader_status, metrics: metrics.clone() };
        let connection = Connection::new(&config.mysql, report, metrics, readings, archive, cluster.applied());
        let connection = connection.with_cluster(preparation, checkpoints);
        let connect = |node| cluster.peer(node).map_err(|error| error.to_string());
        tokio::join!(pullers.run(cluster.applied(), connect, stop.clone()), connection.run(stop));
    }
}
