//! Maintains the tables on a connection of its own: makes partitions for the days ahead, drops those past their retention, rolls
//! readings up to days and months, and counts the slots of past days.
//!
//! All of it is done in small steps that a later leader can continue. Where somebody has locked a table, a step soon gives way.

use std::sync::Arc;
use std::time::Duration;

use tokio_util::sync::CancellationToken;

use super::Ticks;
use crate::clock::{Moment, cluster_now};
use crate::cluster::Cluster;
use crate::codes::coded;
use crate::config::Config;
use crate::mysql::{self, DatabaseError, PlantZone, Session, SessionPurpose};

/// The most steps of table maintenance at one look.
const MAINTENANCE_STEPS: usize = 2_000;
/// How often the leader looks whether days and months have to be summed up.
const MAINTENANCE_EVERY: Duration = Duration::from_secs(10);
/// How often the leader looks whether partitions are needed.
const PARTITIONS_EVERY: Duration = Duration::from_secs(3600);
/// Ticks that are left out after a change of partitions that failed: whoever uses the table has to wait behind such a change.
const TICKS_BETWEEN_TRIES: u32 = 6;

#[derive(Debug)]
pub(super) struct TableMaintenance {
    cluster: Cluster,
    config: Arc<Config>,
    partitioned_at: Option<Moment>,
    /// Before partitions are changed again.
    ticks_left: u32,
    is_failing: bool,
}

impl TableMaintenance {
    pub(super) const fn new(cluster: Cluster, config: Arc<Config>) -> Self {
        Self { cluster, config, partitioned_at: None, ticks_left: 0, is_failing: false }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        if self.config.mysql.endpoints.is_empty() {
            return stop.cancelled().await;
        }
        let mut ticks = Ticks::every(MAINTENANCE_EVERY);
        let mut session = None;
        while ticks.next(&stop).await {
            let Some(result) = stop.run_until_cancelled(self.maintain(&mut session)).await else { return };
            self.report(&result);
        }
    }

    async fn maintain(&mut self, open: &mut Option<Session>) -> Result<(), DatabaseError> {
        // Kept only where everything went well: a connection that failed may be in the middle of anything.
        let mut session = match open.take() {
            Some(session) => session,
            None => self.connect().await?,
        };
        self.maintain_tables(&mut session).await?;
        *open = Some(session);
        Ok(())
    }

    async fn connect(&self) -> Result<Session, DatabaseError> {
        let mut session = mysql::connect(&self.config.mysql, SessionPurpose::Maintain).await?;
        mysql::migrate(&mut session).await?;
        Ok(session)
    }

    async fn maintain_tables(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        // A table that somebody has locked keeps partitions from being changed, and nothing else.
        let partitioned = self.change_partitions(session).await;
        if let Err(DatabaseError::Lost(_)) = partitioned {
            return partitioned;
        }
        self.roll_up(session).await?;
        partitioned
    }

    async fn change_partitions(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        let age = self.partitioned_at.map_or(Duration::MAX, |at| Moment::now().since(at));
        if age < PARTITIONS_EVERY || self.ticks_left > 0 {
            self.ticks_left = self.ticks_left.saturating_sub(1);
            return Ok(());
        }
        self.ticks_left = TICKS_BETWEEN_TRIES;
        mysql::make_partitions(session, cluster_now()).await?;
        // Where more partitions are too old than may be dropped at once, the next tick goes on.
        if mysql::drop_old_days(session, cluster_now()).await? < self.config.mysql.retention_drops {
            self.partitioned_at = Some(Moment::now());
        }
        self.ticks_left = 0;
        mysql::drop_old_acts(session, cluster_now()).await
    }

    async fn roll_up(&self, session: &mut Session) -> Result<(), DatabaseError> {
        let zone = PlantZone::new(&self.cluster.applied().borrow().state.plant.calendar.zone);
        for _ in 0..MAINTENANCE_STEPS {
            let rolled = mysql::roll_up(session, &zone, cluster_now()).await?;
            let emptied = mysql::empty_old_frames(session, cluster_now()).await?;
            if !rolled && !emptied {
                break;
            }
        }
        Ok(())
    }

    /// One event for failures in a row.
    fn report(&mut self, result: &Result<(), DatabaseError>) {
        if let Err(error) = result
            && !self.is_failing
        {
            let text = format!("the tables cannot be kept, will try again: {error}");
            self.cluster.leader_status().event(coded!("tables-not-kept", error = error), text);
        }
        self.is_failing = result.is_err();
    }
}
