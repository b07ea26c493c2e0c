//! Keeps the high-water marks in the database current, so that a restored cluster can tell how far it had come. Reading them back
//! stops a leader whose cluster was recovered without it.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::config::Config;
use cluster::Cluster;
use cluster::cold_start::DATABASE_WAIT;
use cluster::ticks::Ticks;
use reading_store::recovery::{MARKS_EVERY, raise_marks};
use reading_store::{DatabaseError, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use super::reconcile;

const CHECK_EVERY: Duration = Duration::from_millis(100);
/// The time limit for the last write of a leadership.
const LAST_WRITE_LIMIT: Duration = Duration::from_millis(200);

pub(super) async fn run(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    let mut ticks = Ticks::every(CHECK_EVERY);
    if config.mysql.endpoints.is_empty() {
        while ticks.next(&stop).await && reconcile::without_database(&cluster).await.is_err() {}
        cluster.cold_start().end();
        return stop.cancelled().await;
    }
    let began = Instant::now();
    let mut writer = MarkWriter {
        cluster: cluster.clone(),
        leader_status: leader_status.clone(),
        config,
        session: None,
        index: 0,
        due: began,
    };
    while ticks.next(&stop).await {
        let is_tried =
            !matches!(leader_status.database().state(), DatabaseState::Unspecified | DatabaseState::Connecting);
        // Marked first: nodes that get a lease take the cluster for warm.
        if (is_tried || began.elapsed() >= DATABASE_WAIT) && cluster.consensus().mark_cold_start().await.is_ok() {
            cluster.cold_start().end();
        }
        stop.run_until_cancelled(writer.update()).await;
    }
    // The next leader makes up for a write that does not end in time.
    let _ = timeout(LAST_WRITE_LIMIT, writer.update()).await;
}

struct MarkWriter {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    session: Option<Session>,
    /// The log index of the last attempt.
    index: u64,
    due: Instant,
}

impl MarkWriter {
    async fn update(&mut self) {
        // The writer creates the tables, and compares first.
        let is_unverified = self.cluster.state().state.recovery.unverified.is_some();
        if is_unverified || self.leader_status.database().state() != DatabaseState::Ok {
            self.session = None;
            return;
        }
        let index = self.cluster.state().index;
        if index == self.index && Instant::now() < self.due {
            return;
        }
        if let Err(error) = self.write().await {
            tracing::debug!(%error, "the high-water marks were not written: retrying");
        }
        (self.index, self.due) = (index, Instant::now() + MARKS_EVERY);
    }

    async fn write(&mut self) -> Result<(), DatabaseError> {
        let mut session = match self.session.take() {
            Some(session) => session,
            None => {
                let mut session = reading_store::connect(&self.config.mysql, SessionPurpose::Write).await?;
                reading_store::require_checkpoint(&mut session, self.cluster.state().state.database.checkpoint.number)
                    .await?;
                session
            }
        };
        let applied = self.cluster.state();
        if raise_marks(&mut session, &applied).await? > applied.state.recovery.generation {
            self.cluster.superseded().cancel();
        }
        self.session = Some(session);
        Ok(())
    }
}
