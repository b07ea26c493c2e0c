//! What the leading node does for the cluster. All of it starts when a term of leadership begins here, and is stopped before
//! another one begins. A group of tasks also starts anew when a setting changes that it uses.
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
use futures::future::join_all;
use message_codes::coded;
use plant_state::level::FeatureLevel;
use status::leader_status::LeaderStatus;
use status::meter_marks::MeterMarks;
use status::source::StatusSource;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

use crate::task_settings::TaskSettings;

/// Before a group of tasks is started again.
const RESTART_PAUSE: Duration = Duration::from_millis(200);

/// Tasks that start and end together. A start of the database's tasks holds up the readings for seconds, and one of the letters' can
/// repeat a message, so a setting that they do not use leaves them running.
#[derive(Debug, Clone, Copy)]
enum Group {
    Database,
    Alarms,
    Letters,
    Outlets,
    Nodes,
}

impl Group {
    const ALL: [Self; 5] = [Self::Database, Self::Alarms, Self::Letters, Self::Outlets, Self::Nodes];

    /// Returns what the keys of its settings begin with.
    fn settings(self) -> Vec<&'static str> {
        const OF_READINGS: &[&str] = &["mysql.", "ledger.", "archive.", "sanity."];
        let own: &[&str] = match self {
            Self::Database => &["backfill."],
            Self::Alarms => &["alarms."],
            Self::Letters => &["mail."],
            Self::Outlets => &["certificates."],
            Self::Nodes => &[""],
        };
        [OF_READINGS, own].concat()
    }
}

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

    /// Runs the tasks of one term.
    async fn lead(&self, term: Leadership, stop: &CancellationToken) {
        let mut leadership = self.cluster.leadership();
        let (node, number) = (self.cluster.node(), term.term);
        let coded = coded!(event::LeaderElected { node, term: number });
        self.leader_status.event(coded, format!("node {node} leads in term {number}"));
        let end = stop.child_token();
        let work = async {
            if end.run_until_cancelled(self.prepare()).await.is_some() {
                let marks = MeterMarks::begin();
                join_all(Group::ALL.map(|group| self.run_group(group, &marks, &end))).await;
            }
        };
        let watch_term = async {
            end.run_until_cancelled(leadership.wait_for(|next| *next != term)).await;
            end.cancel();
        };
        tokio::join!(biased; watch_term, work);
    }

    /// Runs the tasks of `group` until `stop`. When one of them ends by itself all are started again: without it nothing would move.
    async fn run_group(&self, group: Group, marks: &MeterMarks, stop: &CancellationToken) {
        let prefixes = group.settings();
        while let Some(settings) = stop.run_until_cancelled(TaskSettings::current(&self.cluster)).await {
            let end = stop.child_token();
            let mut tasks = self.start_tasks(group, &settings.config, marks, &end);
            // In this order: tasks that were told to end do not end by themselves.
            let ended = tokio::select! {
                biased;
                () = stop.cancelled() => None,
                () = settings.changed(&self.cluster, &prefixes) => None,
                ended = tasks.join_next() => ended,
            };
            end.cancel();
            while tasks.join_next().await.is_some() {}
            if let Some(ended) = ended {
                let reason = ended.err().map_or_else(|| "it returned".to_owned(), |error| error.to_string());
                tracing::error!(?group, reason, "a task of the leader ended by itself: its group is started again");
                tokio::time::sleep(RESTART_PAUSE).await;
            }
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

    fn start_tasks(
        &self,
        group: Group,
        settings: &Arc<Config>,
        marks: &MeterMarks,
        stop: &CancellationToken,
    ) -> JoinSet<()> {
        let (cluster, status) = (|| self.cluster.clone(), || self.leader_status.clone());
        let (config, stop) = (|| Arc::clone(settings), || stop.clone());
        let mut tasks = JoinSet::new();
        match group {
            Group::Database => {
                let archived = Arc::new(tokio::sync::Notify::new());
                let writer = writer::Writer { cluster: cluster(), status: status(), config: config(), stop: stop() };
                writer.start(&mut tasks, self.metrics.clone(), marks.clone(), Arc::clone(&archived), &self.flushes);
                tasks.spawn(RuleWatcher { cluster: cluster(), leader_status: status(), config: config() }.run(stop()));
                tasks.spawn(inventory::Comparison::new(cluster(), status(), config()).run(archived, stop()));
                tasks.spawn(gateways::run(cluster(), status(), settings.ledger.every, stop()));
                let intake = self.intake.clone();
                let kept = kept_telegrams::KeptTelegrams {
                    cluster: cluster(),
                    leader_status: status(),
                    config: config(),
                    intake,
                };
                tasks.spawn(kept.run(stop()));
                tasks.spawn(undelivered::run(cluster(), stop()));
                tasks.spawn(HeatAnalyser::new(cluster(), status(), config()).run(stop()));
            }
            Group::Alarms => {
                let updater = AlarmUpdater {
                    cluster: cluster(),
                    leader_status: status(),
                    config: config(),
                    status: self.status.clone(),
                    marks: marks.clone(),
                };
                tasks.spawn(updater.run(stop()));
            }
            Group::Letters => {
                let plant = delivery::Plant { cluster: cluster(), config: config() };
                tasks.spawn(
                    delivery::InformationScheduler { plant: plant.clone(), leader_status: status() }.run(stop()),
                );
                tasks.spawn(delivery::watch_holders(plant.clone(), status(), stop()));
                tasks.spawn(delivery::Sender::new(plant, status()).run(stop()));
            }
            Group::Outlets => {
                tasks.spawn(feed::outlets::run(cluster(), status(), config(), stop()));
            }
            Group::Nodes => {
                tasks.spawn(command_expiry::run(cluster(), settings.commands.deadline_max, stop()));
                tasks.spawn(assigner::Assigner::new(cluster(), status(), config()).run(stop()));
                tasks.spawn(membership::Membership::new(cluster(), status(), config()).run(stop()));
                tasks.spawn(fleet::run(cluster(), status(), config(), stop()));
                tasks.spawn(feature_level::run(cluster(), status(), settings.lease.dead_after, stop()));
                tasks.spawn(leadership_transfer::run(cluster(), status(), config(), stop()));
            }
        }
        tasks
    }
}
