//! Moves closed days of readings to the archive, on a connection of its own.

use std::sync::Arc;

use base::config::Config;
use cluster::Cluster;
use mysql::{ArchivedDay, Clocks, DatabaseError, SessionPurpose};
use protocol::api::admin::database_status::State as DatabaseState;
use protocol::coded;
use raft_store::state::level::FeatureLevel;
use tokio_util::sync::CancellationToken;

use super::Ticks;
use crate::leader_status::LeaderStatus;

pub(super) async fn run(cluster: Cluster, status: LeaderStatus, config: Arc<Config>, stop: CancellationToken) {
    if config.archive.url.is_none() {
        return stop.cancelled().await;
    }
    let (mut ticks, mut last_error) = (Ticks::every(config.archive.every), String::new());
    while ticks.next(&stop).await {
        let Some(result) = stop.run_until_cancelled(archive_days(&cluster, &status, &config)).await else { return };
        let error = result.err().map(|error| error.to_string()).unwrap_or_default();
        if !error.is_empty() && error != last_error {
            let text = format!("readings cannot be archived, and stay in the database: {error}");
            status.event(coded!(event::DayNotArchived { error }), text);
        }
        status.change_retention(|retention| retention.archive_error.clone_from(&error));
        last_error = error;
    }
}

async fn archive_days(cluster: &Cluster, status: &LeaderStatus, config: &Config) -> Result<(), DatabaseError> {
    // The writer creates the tables, at a level that no node has which cannot read the archive.
    while status.database().state() != DatabaseState::Ok || cluster.state().state.level < FeatureLevel::RECOVERY {
        tokio::time::sleep(config.mysql.retry_max).await;
    }
    let mut session = mysql::connect(&config.mysql, SessionPurpose::Maintain).await?;
    loop {
        mysql::require_checkpoint(&mut session, cluster.state().state.database.checkpoint.number).await?;
        let now = Clocks::read(&mut session).await?.reached();
        let Some(ArchivedDay { day, readings }) = mysql::archive_next_day(&mut session, now).await? else {
            return Ok(());
        };
        status
            .event(coded!(event::DayArchived { day, readings }), format!("{readings} readings of {day} are archived"));
    }
}
