//! Compares the archive with its list of files, and moves closed days of readings to it, on a connection of its own.

use std::sync::Arc;

use base::clock::cluster_now;
use base::config::Config;
use cluster::Cluster;
use cluster::ticks::Ticks;
use mysql::{ArchivedDay, Clocks, DatabaseError, FileFault, Session, SessionPurpose};
use protocol::api::admin::database_status::State as DatabaseState;
use protocol::coded;
use raft_store::state::inventory::InventoryChange;
use raft_store::state::level::FeatureLevel;
use raft_store::state::{Entry, State};
use status::leader_status::LeaderStatus;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// Files whose checksums are compared at each look, in turn.
const FILES_READ: usize = 16;
/// Faults that the status names.
const NAMED: usize = 10;

/// Tells `archived` of each day that has moved.
pub(super) async fn run(
    cluster: Cluster,
    status: LeaderStatus,
    config: Arc<Config>,
    archived: Arc<Notify>,
    stop: CancellationToken,
) {
    if config.archive.url.is_none() {
        return stop.cancelled().await;
    }
    let (mut ticks, mut last_error) = (Ticks::every(config.archive.every), String::new());
    while ticks.next(&stop).await {
        let Some(result) = stop.run_until_cancelled(look(&cluster, &status, &config, &archived)).await else { return };
        let error = result.err().map(|error| error.to_string()).unwrap_or_default();
        if !error.is_empty() && error != last_error {
            let text = format!("readings cannot be archived, and stay in the database: {error}");
            status.event(coded!(event::DayNotArchived { error }), text);
        }
        status.change_retention(|retention| retention.archive_error.clone_from(&error));
        last_error = error;
    }
}

async fn look(
    cluster: &Cluster,
    status: &LeaderStatus,
    config: &Config,
    archived: &Notify,
) -> Result<(), DatabaseError> {
    // The writer creates the tables, at a level that no node has which cannot read the archive.
    while status.database().state() != DatabaseState::Ok || cluster.state().state.level < FeatureLevel::RECOVERY {
        tokio::time::sleep(config.mysql.retry_min).await;
    }
    let mut session = mysql::connect(&config.mysql, SessionPurpose::Maintain).await?;
    compare(cluster, config, &mut session).await?;
    // After a rollback, files are taken back before any day moves.
    while let state = cluster.state().state
        && !state.awaits_comparison()
    {
        mysql::require_checkpoint(&mut session, state.database.checkpoint.number).await?;
        let now = Clocks::read(&mut session).await?.reached();
        let Some(ArchivedDay { day, readings }) = mysql::archive_next_day(&mut session, now).await? else { break };
        archived.notify_one();
        status
            .event(coded!(event::DayArchived { day, readings }), format!("{readings} readings of {day} are archived"));
    }
    Ok(())
}

/// Lists the files again that the database does not know.
pub async fn take_back(session: &mut Session, state: &State) -> Result<(), DatabaseError> {
    mysql::mark_archive(session, state.inventory.is_archive_marked).await?;
    let unlisted = mysql::compare_archive(session, |_, _| false).await?.unlisted;
    mysql::take_back_files(session, &unlisted).await.map(drop)
}

async fn compare(cluster: &Cluster, config: &Config, session: &mut Session) -> Result<(), DatabaseError> {
    let state = cluster.state().state;
    let inventory = &state.inventory;
    mysql::require_checkpoint(session, state.database.checkpoint.number).await?;
    let marked = mysql::mark_archive(session, inventory.is_archive_marked).await;
    // By the time, so that the next leader goes on where this one was.
    let turn = (u128::from(cluster_now().0) / config.archive.every.as_millis().max(1)) as usize;
    let is_read = |(place, all): (usize, usize), path: &str| {
        let turns = all.div_ceil(FILES_READ);
        place % turns == turn % turns || inventory.archive_faults.iter().any(|fault| fault.starts_with(path))
    };
    let mut compared = mysql::compare_archive(session, is_read).await?;
    if marked.is_ok() {
        compared.faults.extend(mysql::take_back_files(session, &compared.unlisted).await?);
    }
    let mut faults: Vec<String> = compared.faults.iter().take(NAMED).map(FileFault::to_string).collect();
    faults.extend((compared.faults.len() > NAMED).then(|| format!("{} more", compared.faults.len() - NAMED)));
    let is_news = faults != inventory.archive_faults || marked.is_ok() && !inventory.is_archive_marked;
    if is_news && state.level >= FeatureLevel::INVENTORY {
        let change = InventoryChange::ArchiveCompared { is_marked: marked.is_ok(), faults };
        if let Err(error) = cluster.propose(Entry::ChangeInventory { term: None, change }).await {
            tracing::debug!(%error, "what the archive lacks is noted at the next look");
        }
    }
    marked
}
