//! What the leading node does for the cluster. All of it starts when a term of leadership begins here, and is stopped before
//! another one begins.
//!
//! ```text
//!   readings         spools of all nodes --> writer --> database            writer
//!   due slots        replicated state --> slot ledger in the database       ledger
//!   recent slots     database --> memory: how the last two days went        past_slots
//!   tables           partitions, retention, days and months                 table_maintenance
//!   old readings     database --> Parquet files                             reading_archiver
//!   heat             days of meters, sums of places, findings and their alarms    heat_analyser
//!   ended commands   replicated state --> archive --> database              command_archiver
//!   audit log        replicated state --> archive --> database              record_archiver
//!   inventory        what has to be in the database and the spools          inventory, undelivered
//!   restores         highest ids --> database --> a state that is behind    progress_marks, reconcile
//!
//!   late commands    ended at their deadline                                command_expiry
//!   lines            which node gets which line                             assigner
//!   nodes            who follows the log, who votes                         membership
//!   alarms           what has been wrong for a while, and who is told   alarms
//!   machines         nodes on the company's cloud: started, stopped and replaced    fleet
//!   feature level    raised when all nodes read the new formats             feature_level
//!   leadership       given away where this node's clock is off              leadership_transfer
//! ```
//!
//! `missing_freezes` answers the other nodes, for as long as this one leads.

mod alarms;
mod archive;
pub mod assigner;
mod command_archiver;
mod command_expiry;
mod feature_level;
mod fleet;
mod heat_analyser;
mod inventory;
mod leadership_transfer;
mod ledger;
mod membership;
pub mod missing_freezes;
mod past_slots;
mod progress_marks;
mod reading_archiver;
mod reconcile;
mod record_archiver;
mod table_maintenance;
mod undelivered;
mod writer;

use std::sync::Arc;
use std::time::Duration;

use alarms::AlarmUpdater;
use alarms::meter_marks::MeterMarks;
use base::clock::{cluster_now, cluster_time_known};
use base::config::Config;
use base::metrics::Metrics;
use cluster::{Cluster, Leadership};
use protocol::coded;
use raft_store::runtime::Ticker;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::leader_status::LeaderStatus;
use crate::status::source::StatusSource;

/// Before the leader's tasks are started again.
const RESTART_PAUSE: Duration = Duration::from_millis(200);

/// Starts and stops the leader's tasks.
#[derive(Debug)]
pub struct Leader {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    metrics: Metrics,
    status: StatusSource,
}

impl Leader {
    pub const fn new(
        cluster: Cluster,
        leader_status: LeaderStatus,
        config: Arc<Config>,
        metrics: Metrics,
        status: StatusSource,
    ) -> Self {
        Self { cluster, leader_status, config, metrics, status }
    }

    /// Leads whenever this node is elected, until `stop`.
    pub async fn run(self, stop: CancellationToken) {
        let mut leadership = self.cluster.leadership();
        while !stop.is_cancelled() {
            let now = *leadership.borrow_and_update();
            if now.mine {
                self.lead(now, &stop).await;
            }
            tokio::select! {
                () = stop.cancelled() => return,
                changed = leadership.wait_for(|next| *next != now) => if changed.is_err() { return },
            }
        }
    }

    /// Runs the tasks of one term. When one of them ends by itself all are started again: without it nothing would move.
    async fn lead(&self, term: Leadership, stop: &CancellationToken) {
        let mut leadership = self.cluster.leadership();
        let (node, number) = (self.cluster.node(), term.term);
        let coded = coded!(event::LeaderElected { node, term: number });
        self.leader_status.event(coded, format!("node {node} leads in term {number}"));
        // Without the cluster's time no task can tell what is due or over.
        tokio::select! {
            () = stop.cancelled() => return,
            _ = leadership.wait_for(|next| *next != term) => return,
            () = cluster_time_known() => {}
        }
        loop {
            let end = stop.child_token();
            let mut tasks = self.start_tasks(&end);
            // In this order: tasks that were told to end do not end by themselves.
            let ended = tokio::select! {
                biased;
                () = stop.cancelled() => None,
                _ = leadership.wait_for(|next| *next != term) => None,
                ended = tasks.join_next() => ended,
            };
            end.cancel();
            while tasks.join_next().await.is_some() {}
            let Some(ended) = ended else { return };
            let reason = ended.err().map_or_else(|| "it returned".to_owned(), |error| error.to_string());
            tracing::error!(reason, "a task of the leader ended by itself: all are started again");
            tokio::time::sleep(RESTART_PAUSE).await;
        }
    }

    fn start_tasks(&self, stop: &CancellationToken) -> JoinSet<()> {
        let (cluster, status) = (|| self.cluster.clone(), || self.leader_status.clone());
        let (config, stop) = (|| Arc::clone(&self.config), || stop.clone());
        let mut tasks = JoinSet::new();
        if let Some(query) = past_slots::query(&self.config) {
            // Before the writer adds the first ones.
            self.leader_status.recent_slots().begin(cluster_now().0);
            tasks.spawn(past_slots::run(cluster(), status(), query, stop()));
        }
        let (archive, jobs) = archive::Archive::new(&self.config.mysql);
        let (marks, keep_ended) = (MeterMarks::begin(), self.config.commands.keep_ended);
        tasks.spawn(writer::run(cluster(), status(), config(), self.metrics.clone(), jobs, marks.clone(), stop()));
        tasks.spawn(AlarmUpdater::new(cluster(), status(), config(), self.status.clone(), marks).run(stop()));
        tasks.spawn(command_archiver::CommandArchiver::new(cluster(), archive.clone(), keep_ended).run(stop()));
        tasks.spawn(command_expiry::run(cluster(), stop()));
        tasks.spawn(record_archiver::RecordArchiver::new(cluster(), archive).run(stop()));
        tasks.spawn(ledger::LedgerUpdater::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(table_maintenance::TableMaintenance::new(cluster(), status(), config()).run(stop()));
        let archived = Arc::new(tokio::sync::Notify::new());
        tasks.spawn(reading_archiver::run(cluster(), status(), config(), Arc::clone(&archived), stop()));
        tasks.spawn(inventory::Comparison::new(cluster(), status(), config()).run(archived, stop()));
        tasks.spawn(undelivered::run(cluster(), stop()));
        tasks.spawn(heat_analyser::HeatAnalyser::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(assigner::Assigner::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(membership::Membership::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(fleet::run(cluster(), status(), config(), stop()));
        tasks.spawn(progress_marks::run(cluster(), status(), config(), stop()));
        tasks.spawn(feature_level::run(cluster(), status(), stop()));
        tasks.spawn(leadership_transfer::run(cluster(), status(), config(), stop()));
        tasks
    }
}

/// Calls a task at regular intervals, the first time at once. A tick that comes late delays the next ones.
#[derive(Debug)]
struct Ticks {
    ticker: Ticker,
}

impl Ticks {
    fn every(period: Duration) -> Self {
        Self { ticker: Ticker::every(period) }
    }

    /// Waits for the next tick; false where `stop` came first.
    async fn next(&mut self, stop: &CancellationToken) -> bool {
        tokio::select! {
            biased;
            () = stop.cancelled() => false,
            () = self.ticker.tick() => true,
        }
    }
}
