//! What the leading node does for the cluster. All of it starts when a term of leadership begins here, and is stopped before
//! another one begins. It also starts anew when a setting of the cluster changes.
//!
//! ```text
//!   readings, slots, audit log   to the database                                    the crate writer
//!   heat                         days of meters, sums of places, findings           the crate consumption
//!   alarms                       what has been wrong for a while, and who is told   the crate alarms
//!   alarm rules                  the readings that break a limit                    the crate alarms
//!   letters                      monthly information, and the outbox                the crate delivery
//!   outlets                      the feed, pushed to other systems                  the crate feed
//!   machines                     nodes on the company's cloud                       the crate fleet
//!
//!   inventory                    what has to be in the database and the spools      inventory, undelivered
//!   late commands                ended at their deadline                            command_expiry
//!   meters that push             silent gateways; telegrams that waited for a key   gateways, kept_telegrams
//!   lines                        which node gets which line                         assigner
//!   nodes                        who follows the log, who votes                     membership
//!   feature level                raised when all nodes read the new formats         feature_level
//!   leadership                   given away where this node's clock is off          leadership_transfer
//! ```

pub mod assigner;
mod command_expiry;
mod feature_level;
mod gateways;
mod inventory;
mod kept_telegrams;
mod leadership_transfer;
mod membership;
mod reception;
mod undelivered;

use std::sync::Arc;
use std::time::Duration;

use alarms::AlarmUpdater;
use alarms::rules::RuleWatcher;
use analysis::HeatAnalyser;
use base::clock::cluster_time_known;
use base::config::Config;
use base::metrics::Metrics;
use cluster::{Cluster, Leadership};
use message_codes::coded;
use plant_state::level::FeatureLevel;
use status::leader_status::LeaderStatus;
use status::meter_marks::MeterMarks;
use status::source::StatusSource;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// Before the leader's tasks are started again.
const RESTART_PAUSE: Duration = Duration::from_millis(200);

/// Starts and stops the leader's tasks.
#[derive(Debug)]
pub struct Leader {
    pub cluster: Cluster,
    pub leader_status: LeaderStatus,
    pub metrics: Metrics,
    pub status: StatusSource,
    pub intake: intake::Intake,
    pub flushes: writer::flush::FlushService,
}

impl Leader {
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
        tokio::select! {
            () = stop.cancelled() => return,
            _ = leadership.wait_for(|next| *next != term) => return,
            () = self.prepare() => {}
        }
        loop {
            let Some(config) = stop.run_until_cancelled(self.cluster.current_settings()).await else { return };
            let end = stop.child_token();
            let mut tasks = self.start_tasks(&config, &end);
            let mut have_settings_changed = false;
            // In this order: tasks that were told to end do not end by themselves.
            let ended = tokio::select! {
                biased;
                () = stop.cancelled() => None,
                _ = leadership.wait_for(|next| *next != term) => None,
                _ = self.cluster.settings().changed(&config, &[""]) => {
                    have_settings_changed = true;
                    None
                }
                ended = tasks.join_next() => ended,
            };
            end.cancel();
            while tasks.join_next().await.is_some() {}
            if have_settings_changed {
                continue;
            }
            let Some(ended) = ended else { return };
            let reason = ended.err().map_or_else(|| "it returned".to_owned(), |error| error.to_string());
            tracing::error!(reason, "a task of the leader ended by itself: all are started again");
            tokio::time::sleep(RESTART_PAUSE).await;
        }
    }

    /// Waits for what every task needs: the cluster's time, to tell what is due or over, the formats of the last release, and a state
    /// with the newest settings.
    async fn prepare(&self) {
        cluster_time_known().await;
        let dead_after = self.cluster.lease_settings().dead_after;
        feature_level::reach(FeatureLevel::LAST_RELEASE, &self.cluster, &self.leader_status, dead_after).await;
        while self.cluster.read().await.is_err() {
            tokio::time::sleep(RESTART_PAUSE).await;
        }
    }

    fn start_tasks(&self, settings: &Arc<Config>, stop: &CancellationToken) -> JoinSet<()> {
        let (cluster, status) = (|| self.cluster.clone(), || self.leader_status.clone());
        let (config, stop) = (|| Arc::clone(settings), || stop.clone());
        let mut tasks = JoinSet::new();
        let (marks, archived) = (MeterMarks::begin(), Arc::new(tokio::sync::Notify::new()));
        let writer = writer::Writer { cluster: cluster(), status: status(), config: config(), stop: stop() };
        writer.start(&mut tasks, self.metrics.clone(), marks.clone(), Arc::clone(&archived), &self.flushes);
        let (leader_status, source) = (status(), self.status.clone());
        tasks.spawn(
            AlarmUpdater { cluster: cluster(), leader_status, config: config(), status: source, marks }.run(stop()),
        );
        tasks.spawn(RuleWatcher { cluster: cluster(), leader_status: status(), config: config() }.run(stop()));
        tasks.spawn(command_expiry::run(cluster(), settings.commands.deadline_max, stop()));
        tasks.spawn(inventory::Comparison::new(cluster(), status(), config()).run(archived, stop()));
        tasks.spawn(gateways::run(cluster(), status(), settings.ledger.every, stop()));
        let (leader_status, intake) = (status(), self.intake.clone());
        tasks.spawn(
            kept_telegrams::KeptTelegrams { cluster: cluster(), leader_status, config: config(), intake }.run(stop()),
        );
        tasks.spawn(undelivered::run(cluster(), stop()));
        tasks.spawn(HeatAnalyser::new(cluster(), status(), config()).run(stop()));
        let plant = delivery::Plant { cluster: cluster(), config: config() };
        tasks.spawn(delivery::InformationScheduler { plant: plant.clone(), leader_status: status() }.run(stop()));
        tasks.spawn(delivery::watch_holders(plant.clone(), status(), stop()));
        tasks.spawn(delivery::Sender::new(plant, status()).run(stop()));
        tasks.spawn(feed::outlets::run(cluster(), status(), config(), stop()));
        tasks.spawn(assigner::Assigner::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(membership::Membership::new(cluster(), status(), config()).run(stop()));
        tasks.spawn(fleet::run(cluster(), status(), config(), stop()));
        tasks.spawn(feature_level::run(cluster(), status(), settings.lease.dead_after, stop()));
        tasks.spawn(leadership_transfer::run(cluster(), status(), config(), stop()));
        tasks
    }
}
