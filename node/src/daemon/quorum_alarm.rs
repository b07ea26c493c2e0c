//! The alarms that cannot go through the Raft log, because they are about it. A node without a leader, and a leader whose log does
//! not commit, notify the channels themselves.

use std::sync::Arc;
use std::time::Duration;

use alarms::notify::{Channel, Notice};
use api_messages::admin::Problem;
use base::backoff::Backoff;
use base::clock::cluster_now;
use base::config::Config;
use base::metrics::Metrics;
use cluster::Cluster;
use futures::future::join_all;
use plant_state::UnixMillis;
use plant_state::alarms::{Alarm, End, Event, EventKind, Severity, Trouble};
use status::{log_stalled, no_leader};
use tokio::sync::broadcast::error::RecvError;
use tokio::sync::broadcast::{self};
use tokio::time::{Instant, sleep};

const CHECK_EVERY: Duration = Duration::from_secs(1);
/// `alarms.open_after` applies within these bounds. The lower one outlasts any election.
const OPEN_AFTER_MIN: Duration = Duration::from_secs(15);
const OPEN_AFTER_MAX: Duration = Duration::from_secs(60);
/// Notices that wait for a receiver that is away; older ones are dropped.
const QUEUE: usize = 16;

pub(super) async fn run(cluster: Cluster, config: Arc<Config>, metrics: Metrics) {
    let notices = broadcast::Sender::new(QUEUE);
    let senders =
        Channel::all(&config).into_iter().map(|channel| send(channel, notices.subscribe(), config.alarms.retry_max));
    tokio::join!(join_all(senders), watch(&cluster, &config, &metrics, &notices));
}

async fn watch(cluster: &Cluster, config: &Config, metrics: &Metrics, notices: &broadcast::Sender<Notice>) {
    let open_after = config.alarms.open_after.clamp(OPEN_AFTER_MIN, OPEN_AFTER_MAX);
    let notify = |kind, alarm: Alarm| {
        let state = cluster.state().state;
        // There may be no channel.
        let _ = notices.send(Notice {
            cluster_id: state.membership.cluster_id.clone(),
            cluster_name: state.membership.cluster_name.clone(),
            number: 0,
            event: Event { at: cluster_now(), kind, number: 0, alarm },
            is_test: false,
            console: config.alarms.console.clone(),
            zone: state.plant.calendar.zone.clone(),
        });
    };
    let (mut well_at, mut since, mut open) = (Instant::now(), cluster_now(), None);
    loop {
        match problem(cluster, metrics) {
            Some(problem) if open.is_none() && well_at.elapsed() >= open_after => {
                tracing::error!("{}: {}", problem.what, problem.remedy);
                notify(EventKind::Opened, open.insert(alarm(problem, since)).clone());
            }
            Some(_) => {}
            None => {
                (well_at, since) = (Instant::now(), cluster_now());
                if let Some(alarm) = open.take() {
                    notify(EventKind::Ended, Alarm { end: Some(End { at: since, part_of: String::new() }), ..alarm });
                }
            }
        }
        sleep(CHECK_EVERY).await;
    }
}

fn problem(cluster: &Cluster, metrics: &Metrics) -> Option<Problem> {
    let lease = cluster.lease_settings();
    // A lease is renewed twice a second: one that is half over means that no leader answers.
    if cluster.lease().remaining() < lease.length / 2 {
        return Some(no_leader(cluster.node(), &cluster.state().state.membership));
    }
    log_stalled(cluster.node(), &metrics.report()).filter(|_| cluster.leadership().borrow().mine)
}

fn alarm(problem: Problem, since: UnixMillis) -> Alarm {
    let Problem { what, remedy, code, parameters, .. } = problem;
    let (thing, lines, place) = Default::default();
    let parameters = parameters.into_iter().collect();
    let trouble = Trouble { code, thing, severity: Severity::Critical, parameters, what, remedy, since, lines, place };
    Alarm { trouble, opened_at: cluster_now(), end: None, acknowledged: None, is_told: true }
}

async fn send(channel: Channel, mut notices: broadcast::Receiver<Notice>, retry_max: Duration) {
    loop {
        let notice = match notices.recv().await {
            Ok(notice) => [notice],
            Err(RecvError::Lagged(_)) => continue,
            Err(RecvError::Closed) => return,
        };
        let mut backoff = Backoff::new(CHECK_EVERY, retry_max);
        while let Err(error) = channel.send(&notice).await {
            tracing::warn!(channel = channel.name(), error, "an alarm of this node was not delivered: retrying");
            sleep(backoff.next_pause()).await;
        }
    }
}
