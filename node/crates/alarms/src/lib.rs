//! Alarms: what has been wrong for a while, until it is over.
//!
//! ```text
//!   status of the cluster --> troubles --+
//!   readings --> meter_marks ------------+--> tracker --> replicated state --> one sender for each channel --> notify
//!                                                ending: whether it is over, or only unknown
//!   readings --> rules -------------------------------> replicated state
//! ```

mod ending;
pub mod notify;
mod reminders;
pub mod rules;
mod sender;
mod tracker;
mod troubles;

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::peer::HeardNode;
use base::clock::cluster_now;
use base::config::{self, Config};
use cluster::ticks::Ticks;
use cluster::{Applied, Cluster};
use plant_state::Entry;
use plant_state::alarms::{AlarmChange, Alarms};
use reading_store::MarkedMeters;
use reminders::Reminders;
use sender::Sender;
use status::ClusterView;
use status::leader_status::LeaderStatus;
use status::meter_marks::{MeterMarks, WATCHED};
use status::source::{SilentMeters, StatusSource, Subject};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use tracker::{Rules, Tracker};
use troubles::FoundTrouble;

use crate::notify::Channel;

/// Meters that the database is asked about at once.
const METERS_AT_ONCE: u64 = 20_000;

pub struct AlarmUpdater {
    pub cluster: Cluster,
    pub leader_status: LeaderStatus,
    pub config: Arc<Config>,
    pub status: StatusSource,
    pub marks: MeterMarks,
}

/// What one look found.
struct LookResult {
    found: Vec<FoundTrouble>,
    /// All nodes were heard: what is not found is not there.
    is_complete: bool,
}

impl AlarmUpdater {
    pub async fn run(self, stop: CancellationToken) {
        self.leader_status.forget_alarm_channels();
        let mut senders = JoinSet::new();
        for channel in Channel::all(&self.config) {
            senders.spawn(
                Sender::new(self.cluster.clone(), self.leader_status.clone(), Arc::clone(&self.config), channel).run(),
            );
        }
        let loading = async {
            self.load_marks().await;
            std::future::pending::<()>().await;
        };
        tokio::select! {
            () = stop.cancelled() => {}
            () = self.watch(&stop) => {}
            () = loading => {}
        }
    }

    async fn watch(&self, stop: &CancellationToken) {
        let (mut ticks, mut tracker) = (Ticks::every(self.config.alarms.every), Tracker::default());
        let mut reminders = Reminders::default();
        while ticks.next(stop).await {
            if let Err(error) = self.look(&mut tracker, &mut reminders).await {
                tracing::debug!(error, "alarms are not brought up to date: the next look does it");
            }
        }
    }

    /// Learns from the database which meters had marks before this leadership.
    async fn load_marks(&self) {
        if !self.config.mysql.endpoints.is_empty() {
            let marked = MarkedMeters::new(&self.config.mysql);
            let ranges = self.cluster.state().state.registry.meters.id_ranges(METERS_AT_ONCE);
            for meters in ranges {
                while let Err(error) = marked.among(meters.clone(), WATCHED).await.map(|found| self.marks.load(found)) {
                    tracing::debug!(%error, "what meters reported is asked again");
                    tokio::time::sleep(self.config.mysql.retry_max).await;
                }
            }
        }
        self.marks.loaded();
    }

    async fn look(&self, tracker: &mut Tracker, reminders: &mut Reminders) -> Result<(), String> {
        let leader_view = self.cluster.leader_view().await.map_err(|error| error.to_string())?;
        let (applied, leadership) = (self.cluster.state(), *self.cluster.leadership().borrow());
        self.marks.follow(&applied.state.registry.meters);
        let marked = self.marks.groups();
        let subject = Subject { applied: &applied, has_area: false, leadership, leader_view: Some(&leader_view) };
        let look = |view: ClusterView<'_>| {
            let status = status::build(view);
            LookResult { found: troubles::find(&view, &status, &marked), is_complete: is_complete(&view) }
        };
        let mut look = self.status.look(subject, SilentMeters::OfLinesThatAreUp, look).await;
        look.found.extend(self.leader_status.rules_error().as_deref().map(troubles::of_rules_error));
        let mut changes = self.decide(tracker, &applied, &look).await;
        changes.extend(reminders.due(&applied.state, self.config.alarms.repeat_every, cluster_now()));
        if changes.is_empty() {
            return Ok(());
        }
        let entry = Entry::ChangeAlarms { at: cluster_now(), term: Some(leadership.term), changes };
        self.cluster.propose(entry).await.map(|_| ()).map_err(|error| error.to_string())
    }

    async fn decide(&self, tracker: &mut Tracker, applied: &Applied, look: &LookResult) -> Vec<AlarmChange> {
        let (alarms, now) = (&applied.state.alarms, cluster_now());
        let config::Alarms { open_after, end_after, .. } = self.config.alarms;
        let decision = tracker.look(alarms, &look.found, now, look.is_complete, Rules { open_after, end_after });
        let mut changes = new_channels(&self.config, alarms);
        changes.extend(decision.changes);
        for number in decision.gone {
            let part_of = self.end(tracker, applied, number, &look.found).await;
            changes.extend(part_of.map(|part_of| AlarmChange::End { number, part_of }));
        }
        changes
    }

    /// What the alarm is a part of now, which may be nothing; `None`: it has not ended.
    async fn end(&self, tracker: &Tracker, applied: &Applied, number: u64, found: &[FoundTrouble]) -> Option<String> {
        let (alarms, state) = (&applied.state.alarms, &applied.state);
        let alarm = alarms.alarms.get(&number)?;
        if let Some(larger) = ending::larger(alarm, found) {
            // People are told of the larger one first.
            let is_open = alarms.open().any(|(_, open)| open.trouble.is_same(larger));
            return is_open.then(|| larger.what.clone());
        }
        let missing = tracker.missing_since(number).map_or(0, |since| cluster_now().0.saturating_sub(since.0));
        let is_forgotten = u128::from(missing) > ending::FORGOTTEN_AFTER.as_millis();
        let is_of_marks = matches!(alarm.trouble.code.as_str(), "meters-report-error" | "readings-doubtful");
        let is_known = !is_of_marks || self.marks.are_complete();
        let is_good = is_known && ending::is_seen_good(&self.status, state, alarm, found).await;
        (is_good || is_forgotten).then(String::new)
    }
}

/// Whether every node was heard, or is dead.
fn is_complete(view: &ClusterView<'_>) -> bool {
    let nodes = view.leader_view.map(|leader_view| leader_view.nodes.as_slice()).unwrap_or_default();
    let is_heard = |heard: &HeardNode| heard.report.is_some() || heard.health() == api::NodeHealth::Dead;
    nodes.iter().all(is_heard) && view.node_replies.iter().all(|node| node.reply.is_ok())
}

fn new_channels(config: &Config, alarms: &Alarms) -> Vec<AlarmChange> {
    let channels = config.alarms.channels().into_iter().filter(|name| !alarms.channels.contains_key(*name));
    channels.map(|name| AlarmChange::AddChannel(name.to_owned())).collect()
}
