//! What the leader writes to the database, and how it keeps the tables.
//!
//! ```text
//!   readings         spools of all nodes --> database, with quality flags    pipeline, change_marks
//!   due slots        replicated state --> slot ledger                        slot_ledger
//!   ended commands   replicated state --> history --> database               ended_commands
//!   audit log        replicated state --> history --> database               audit_log
//!   tables           partitions, retention, days and months                  table_maintenance
//!   old readings     database --> Parquet files                              reading_archiver
//!   recent slots     database --> memory: how the last two days went         past_slots
//!   restores         highest ids --> database --> a state that is behind     progress_marks, reconcile
//!   shared ids       database --> status: two devices under one id           shared_ids
//!   a flush          readings, audit log and marks, all at once              flush
//! ```
//!
//! `missing_freezes` answers the other nodes, and `redecode` corrects stored readings when a user asks.
#![recursion_limit = "256"]

mod audit_log;
pub mod change_marks;
mod ended_commands;
pub mod flush;
mod history;
pub mod missing_freezes;
mod packer;
mod past_slots;
mod pipeline;
mod progress_marks;
pub mod reading_archiver;
mod reconcile;
pub mod redecode;
mod shared_ids;
mod slot_ledger;
mod table_maintenance;

use std::sync::Arc;

use base::clock::cluster_now;
use base::config::Config;
use base::metrics::Metrics;
use cluster::Cluster;
use flush::{FlushService, Flusher};
use status::leader_status::LeaderStatus;
use status::meter_marks::MeterMarks;
use tokio::sync::Notify;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// The leader's database tasks for one term of leadership.
#[derive(Debug)]
pub struct Writer {
    pub cluster: Cluster,
    pub status: LeaderStatus,
    pub config: Arc<Config>,
    pub stop: CancellationToken,
}

impl Writer {
    /// Starts the tasks, and lets `flushes` drive them. `archived` is notified whenever a day has moved to the archive.
    pub fn start(
        &self,
        tasks: &mut JoinSet<()>,
        metrics: Metrics,
        marks: MeterMarks,
        archived: Arc<Notify>,
        flushes: &FlushService,
    ) {
        let (cluster, status) = (|| self.cluster.clone(), || self.status.clone());
        let (config, stop) = (|| Arc::clone(&self.config), || self.stop.clone());
        if let Some(query) = past_slots::query(&self.config) {
            // Before the pipeline adds the first ones.
            self.status.recent_slots().begin(cluster_now().0);
            tasks.spawn(past_slots::run(cluster(), status(), query, stop()));
        }
        let ((history, jobs), keep_ended) =
            (history::History::new(&self.config.mysql), self.config.commands.keep_ended);
        let pipeline = pipeline::Pipeline::new(cluster(), status(), config());
        flushes.begin_term(Flusher {
            cluster: cluster(),
            status: status(),
            history: history.clone(),
            generations: pipeline.generations.clone(),
            pull_now: pipeline.pull_now.clone(),
            stop: stop(),
        });
        tasks.spawn(pipeline.run(metrics, jobs, marks, stop()));
        tasks.spawn(shared_ids::run(cluster(), status(), config(), stop()));
        tasks.spawn(ended_commands::run(cluster(), history.clone(), keep_ended, stop()));
        tasks.spawn(audit_log::run(cluster(), history, stop()));
        tasks.spawn(slot_ledger::LedgerUpdater::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(table_maintenance::TableMaintenance::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(reading_archiver::run(cluster(), status(), config(), archived, stop()));
        tasks.spawn(progress_marks::run(cluster(), status(), config(), stop()));
    }
}
