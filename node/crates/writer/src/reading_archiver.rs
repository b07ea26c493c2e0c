//! Compares the archive with its list of files, and moves closed days of readings to it, on a connection of its own.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::database_status::State as DatabaseState;
use base::clock::cluster_now;
use base::config::Config;
use cluster::Cluster;
use cluster::ticks::Ticks;
use message_codes::coded;
use plant_state::inventory::InventoryChange;
use plant_state::{Entry, State};
use reading_store::{ArchivedDay, Clocks, DatabaseError, FileFault, KnownFaults, Session, SessionPurpose};
use status::leader_status::LeaderStatus;
use tokio::sync::Notify;
use tokio_util::sync::CancellationToken;

/// The most faults that the status names.
const NAMED: usize = 10;

/// What one look leaves for the next.
struct Checks {
    /// The moment up to which the files have had their turn to be read, in Unix ms.
    done_until: u64,
    faults: KnownFaults,
}

/// Checks the archive and moves closed days to it, every `archive.every` until `stop`. Tells `archived` of each day that has moved.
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
    let mut checks = Checks { done_until: cluster_now().0, faults: KnownFaults::default() };
    while ticks.next(&stop).await {
        let Some(result) = stop.run_until_cancelled(look(&cluster, &status, &config, &archived, &mut checks)).await
        else {
            return;
        };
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
    checks: &mut Checks,
) -> Result<(), DatabaseError> {
    // The writer creates the tables.
    while status.database().state() != DatabaseState::Ok {
        tokio::time::sleep(config.mysql.retry_min).await;
    }
    let mut session = reading_store::connect(&config.mysql, SessionPurpose::Maintain).await?;
    compare(cluster, config, &mut session, checks).await?;
    // After a rollback, files are taken back before any day moves.
    while let state = cluster.state().state
        && !state.awaits_comparison()
    {
        reading_store::require_checkpoint(&mut session, state.database.checkpoint.number).await?;
        let now = Clocks::read(&mut session).await?.reached();
        let Some(ArchivedDay { day, readings }) = reading_store::archive_next_day(&mut session, now).await? else {
            break;
        };
        archived.notify_one();
        status
            .event(coded!(event::DayArchived { day, readings }), format!("{readings} readings of {day} are archived"));
    }
    Ok(())
}

/// Adds the archive's files that the database does not know to its list again.
pub async fn take_back(session: &mut Session, state: &State) -> Result<(), DatabaseError> {
    reading_store::mark_archive(session, state.inventory.is_archive_marked).await?;
    let known = &mut KnownFaults::default();
    let unlisted = reading_store::compare_archive(session, known, |_| false).await?.unlisted;
    reading_store::take_back_files(session, known, &unlisted).await.map(drop)
}

async fn compare(
    cluster: &Cluster,
    config: &Config,
    session: &mut Session,
    checks: &mut Checks,
) -> Result<(), DatabaseError> {
    let state = cluster.state().state;
    let inventory = &state.inventory;
    reading_store::require_checkpoint(session, state.database.checkpoint.number).await?;
    let marked = reading_store::mark_archive(session, inventory.is_archive_marked).await;
    let now = cluster_now().0;
    // A look that fails does not download its files again.
    let span = std::mem::replace(&mut checks.done_until, now)..now;
    let is_read = |path: &str| {
        has_turn_in(&span, path, config.archive.verify_every)
            || inventory.archive_faults.iter().any(|fault| fault.starts_with(path))
    };
    let mut compared = reading_store::compare_archive(session, &mut checks.faults, is_read).await?;
    if marked.is_ok() {
        compared.faults.extend(reading_store::take_back_files(session, &mut checks.faults, &compared.unlisted).await?);
    }
    let mut faults: Vec<String> = compared.faults.iter().take(NAMED).map(FileFault::to_string).collect();
    faults.extend((compared.faults.len() > NAMED).then(|| format!("{} more", compared.faults.len() - NAMED)));
    let is_news = faults != inventory.archive_faults || marked.is_ok() && !inventory.is_archive_marked;
    if is_news {
        let change = InventoryChange::ArchiveCompared { is_marked: marked.is_ok(), faults };
        if let Err(error) = cluster.propose(Entry::ChangeInventory { term: None, change }).await {
            tracing::debug!(%error, "what the archive lacks is noted at the next look");
        }
    }
    marked
}

/// Returns whether the turn of the file at `path` is within `span`. A file has one moment in each `period`, the same under every leader.
fn has_turn_in(span: &Range<u64>, path: &str, period: Duration) -> bool {
    let period = period.as_millis();
    let offset = (u128::from(crc32c::crc32c(path.as_bytes())) * period) >> 32;
    let turns_until = |moment: u64| (u128::from(moment) + offset).checked_div(period);
    turns_until(span.end) > turns_until(span.start)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_file_is_read_once_in_a_period_and_few_at_a_look() {
        const LOOK_MS: u64 = 600_000;
        let period = base::config::Archive::default().verify_every;
        let paths = Vec::from_iter((0..50).map(|number| format!("readings/day=2026-01-01/1-{number:05}.parquet")));
        let mut read = Vec::new();
        for look in 0..period.as_secs() * 1_000 / LOOK_MS {
            let span = look * LOOK_MS..(look + 1) * LOOK_MS;
            let due = Vec::from_iter(paths.iter().filter(|path| has_turn_in(&span, path, period)).cloned());
            assert!(due.len() <= 2 && !due.iter().any(|path| has_turn_in(&span, path, Duration::ZERO)));
            read.extend(due);
        }
        read.sort();
        assert_eq!(read, paths);
    }
}
