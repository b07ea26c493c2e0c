//! Maintains the tables on a connection of its own: makes partitions for the days ahead, drops those past their retention, rolls
//! readings up to days and months, and counts the slots of past days.
//!
//! All of it is done in small steps that a later leader can continue. Where somebody has locked a table, a step soon gives way.
//! It goes by a time that the database's clock has reached, too, and leaves what the retention guard holds.

use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::Moment;
use base::config::Config;
use cluster::Cluster;
use cluster::ticks::Ticks;
use message_codes::coded;
use plant_state::UnixMillis;
use reading_store::{Clocks, DatabaseError, PlantZone, Retention, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio_util::sync::CancellationToken;

use crate::packer::Packer;

/// The time after which a look begins no further step. A look goes by the time at which it began, so no request settles while it lasts.
const LOOK_MAX: Duration = Duration::from_secs(60);
/// How often the leader looks whether days and months have to be summed up.
const MAINTENANCE_EVERY: Duration = Duration::from_secs(10);
/// How often the leader looks whether partitions are needed.
const PARTITIONS_EVERY: Duration = Duration::from_secs(3600);
/// How often the leader measures the growth of the database and its free space.
const GROWTH_EVERY: Duration = Duration::from_secs(60);
/// The number of ticks that are left out after a change of partitions failed: whoever uses the table has to wait behind such a change.
const TICKS_BETWEEN_TRIES: u32 = 6;

#[derive(Debug)]
pub(super) struct TableMaintenance {
    cluster: Cluster,
    leader_status: LeaderStatus,
    config: Arc<Config>,
    partitioned_at: Option<Moment>,
    measured_at: Option<Moment>,
    packer: Packer,
    /// The ticks that are left before partitions are changed again.
    ticks_left: u32,
    is_failing: bool,
    /// Deletions that wait for a person.
    held: Vec<Retention>,
}

impl TableMaintenance {
    pub(super) fn new(cluster: Cluster, leader_status: LeaderStatus, config: Arc<Config>) -> Self {
        Self {
            cluster,
            leader_status,
            config,
            partitioned_at: None,
            measured_at: None,
            packer: Packer::default(),
            ticks_left: 0,
            is_failing: false,
            held: Vec::new(),
        }
    }

    pub(super) async fn run(mut self, stop: CancellationToken) {
        if self.config.mysql.endpoints.is_empty() {
            return stop.cancelled().await;
        }
        let mut ticks = Ticks::every(MAINTENANCE_EVERY);
        let mut session = None;
        while ticks.next(&stop).await {
            // The writer creates the tables, and reports a database that is away.
            while matches!(
                self.leader_status.database().state(),
                DatabaseState::Unspecified | DatabaseState::Connecting | DatabaseState::Unreachable
            ) && !stop.is_cancelled()
            {
                tokio::time::sleep(self.config.mysql.retry_min).await;
            }
            let Some(result) = stop.run_until_cancelled(self.maintain(&mut session)).await else { return };
            self.report(&result);
        }
    }

    async fn maintain(&mut self, open: &mut Option<Session>) -> Result<(), DatabaseError> {
        // Kept only where everything went well: a connection that failed may be in the middle of anything.
        let mut session = match open.take() {
            Some(session) => session,
            None => reading_store::connect(&self.config.mysql, SessionPurpose::Maintain).await?,
        };
        self.maintain_tables(&mut session).await?;
        *open = Some(session);
        Ok(())
    }

    async fn maintain_tables(&mut self, session: &mut Session) -> Result<(), DatabaseError> {
        reading_store::require_checkpoint(session, self.cluster.state().state.database.checkpoint.number).await?;
        let clocks = Clocks::read(session).await?;
        reading_store::repair_progress(session, clocks).await?;
        self.guard_retention(session, clocks).await?;
        // A table that somebody has locked keeps partitions from being changed, and nothing else.
        let partitioned = self.change_partitions(session, clocks.reached()).await;
        if let Err(DatabaseError::Lost(_)) = partitioned {
            return partitioned;
        }
        self.measure_growth(session, clocks.reached()).await?;
        self.roll_up(session, clocks.reached()).await?;
        partitioned
    }

    async fn measure_growth(&mut self, session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
        if self.measured_at.is_some_and(|at| Moment::now().since(at) < GROWTH_EVERY) {
            return Ok(());
        }
        self.measured_at = Some(Moment::now());
        let growth = reading_store::growth(session, now).await?;
        self.leader_status.change_retention(|status| {
            status.daily_bytes = growth.threatening_daily_bytes(&self.config.mysql);
            status.free_bytes = growth.free_bytes;
        });
        Ok(())
    }

    async fn guard_retention(&mut self, session: &mut Session, clocks: Clocks) -> Result<(), DatabaseError> {
        let approved = self.cluster.state().state.database.approved_deletions.clone();
        let mut held = Vec::new();
        let mut deletions = Vec::new();
        let has_archived_days = reading_store::has_archived_days(session).await?;
        let lacks_archive = has_archived_days && self.config.archive.url.is_none();
        for retention in Retention::ALL {
            // They may be waiting for the archive.
            if lacks_archive && matches!(retention, Retention::Readings | Retention::Frames) {
                held.push(retention);
            } else if let Some(deletion) =
                retention.held(session, &self.config.ledger, clocks.reached(), &approved).await?
            {
                held.push(retention);
                deletions.push(deletion);
            }
        }
        if held != self.held {
            (self.held, self.partitioned_at) = (held, None);
        }
        let ahead_ms = clocks.agreed().map_or(clocks.database.cast_signed() - clocks.cluster.cast_signed(), |_| 0);
        self.leader_status.change_retention(|status| {
            status.held = deletions;
            status.clock_ahead_ms = ahead_ms;
            status.has_archived_days = has_archived_days;
        });
        Ok(())
    }

    async fn change_partitions(&mut self, session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
        let age = self.partitioned_at.map_or(Duration::MAX, |at| Moment::now().since(at));
        if age < PARTITIONS_EVERY || self.ticks_left > 0 {
            self.ticks_left = self.ticks_left.saturating_sub(1);
            return Ok(());
        }
        self.ticks_left = TICKS_BETWEEN_TRIES;
        reading_store::make_partitions(session, now).await?;
        let are_days_held = self.held.contains(&Retention::Readings) || self.held.contains(&Retention::Missed);
        // Where more partitions are too old than may be dropped at once, the next tick goes on.
        if are_days_held || reading_store::drop_old_days(session, now).await? < self.config.mysql.retention_drops {
            self.partitioned_at = Some(Moment::now());
        }
        self.ticks_left = 0;
        if self.held.contains(&Retention::Audit) { Ok(()) } else { reading_store::drop_old_acts(session, now).await }
    }

    async fn roll_up(&mut self, session: &mut Session, now: UnixMillis) -> Result<(), DatabaseError> {
        let zone = PlantZone::new(&self.cluster.applied().borrow().state.plant.calendar.zone);
        let began = Moment::now();
        let mut flags_left = true;
        while Moment::now().since(began) < LOOK_MAX {
            let rolled = reading_store::roll_up(session, &zone, now).await?;
            let emptied =
                !self.held.contains(&Retention::Frames) && reading_store::empty_old_frames(session, now).await?;
            flags_left = flags_left
                && (reading_store::index_older_flags(session).await?
                    || reading_store::forget_old_flags(session, now).await?);
            let meters = self.cluster.state().state.registry.meters.len();
            let counted = ledger::count_closed_slots(session, &zone, now).await?;
            let packed = self.packer.step(session, &zone, meters >= self.config.ledger.count_ahead_meters).await?;
            let expired = reading_store::expire_feed(session, now).await?;
            if ![rolled, emptied, flags_left, counted, packed, expired].contains(&true) {
                break;
            }
        }
        Ok(())
    }

    /// Raises an event if maintenance has failed, once for failures in a row.
    fn report(&mut self, result: &Result<(), DatabaseError>) {
        if let Err(error) = result
            && !self.is_failing
            && !matches!(error, DatabaseError::Incomplete(_))
        {
            let text = format!("the tables cannot be kept, will try again: {error}");
            self.leader_status.event(coded!(event::TablesNotKept { error }), text);
        }
        self.is_failing = result.is_err();
    }
}
