//! The task of each node that writes the automatic backups, checks them, and reports on them with the heartbeats.
//!
//! A backup with the database is written by one node for the whole cluster. One without it is small, and every node writes its own.

use std::error::Error;
use std::io;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use api_messages::admin::BackupReport;
use archive::{Store, StoreError};
use base::clock::cluster_now;
use base::config::{ArchivePlace, Config};
use base::metrics::Metrics;
use cluster::Cluster;
use plant_state::State;
use plant_state::level::FeatureLevel;
use reading_store::DatabaseError;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::file::{self, Backup, Head};
use super::folder::{self, Folder, Found};
use super::recovery_key::{self, Key};
use super::rotation::{self, Name};
use super::schedule::{self, Attempt, ChangeWatch, Newest, Others, Reason};
use super::summary::Summarizer;

const LOOK_EVERY: Duration = Duration::from_secs(5);
/// While the node is not ready to write a backup.
const RETRY_EVERY: Duration = Duration::from_secs(1);
/// How often a node that does not lead asks whether it has to write the backup, and tries the archive again.
const ASK_EVERY: Duration = Duration::from_secs(60);
/// For an absent or busy node that may have a newer backup, and for a database that fails.
const PATIENCE: Duration = Duration::from_secs(600);
const ARCHIVE_FOLDER: &str = "backups";

pub async fn run(cluster: Cluster, config: Arc<Config>, metrics: Metrics) {
    let max_age_ms = config.backup.max_age().map_or(0, |age| u64::try_from(age.as_millis()).unwrap_or(u64::MAX));
    let is_off = config.backup.keep == 0;
    let report = BackupReport { is_off, is_busy: !is_off, max_age_ms, ..BackupReport::default() };
    metrics.set_backup_report(report.clone());
    if is_off {
        return;
    }
    let folder = Arc::new(Mutex::new(Folder::new(Arc::clone(&config), cluster.node().0)));
    let mut task = Task { cluster, config, metrics, folder, report, memory: Memory::default() };
    if let Ok(Err(error)) = task.in_folder(|folder| folder.remove_drafts()).await {
        tracing::debug!(%error, "drafts of backups are not removed");
    }
    loop {
        let is_ready = task.step().await.is_some();
        sleep(if is_ready { LOOK_EVERY.min(task.config.backup.every) } else { RETRY_EVERY }).await;
    }
}

/// Whether every automatic backup would be lost with the file system of the data directory.
pub fn are_on_own_disk(config: &Config) -> bool {
    let is_archived_elsewhere = match config.archive.place().filter(|_| config.archive.backups) {
        Some(ArchivePlace::Folder(dir)) => !folder::is_on_data_disk(config, dir),
        Some(ArchivePlace::Bucket { .. }) => true,
        None => false,
    };
    config.backup.keep > 0 && folder::is_on_data_disk(config, &folder::path(config)) && !is_archived_elsewhere
}

struct Task {
    cluster: Cluster,
    config: Arc<Config>,
    metrics: Metrics,
    folder: Arc<Mutex<Folder>>,
    report: BackupReport,
    memory: Memory,
}

/// What the task keeps from one step to the next.
#[derive(Default)]
struct Memory {
    summarizer: Summarizer,
    changes: ChangeWatch,
    /// The last attempt at a backup, and when it ended.
    attempt: Option<(Attempt, Instant)>,
    failing_since: Option<Instant>,
    write_error: Option<String>,
    asked_at: Option<Instant>,
    unsure_since: Option<Instant>,
    /// The newest backup that the archive has.
    archived: Option<Name>,
    /// Why the last copy to the archive failed, and when.
    archive_error: Option<(String, Instant)>,
}

impl Task {
    /// Returns `None` if the node is not ready to write a backup.
    async fn step(&mut self) -> Option<()> {
        // A node that is out of touch may have a stale state, which must not displace better backups.
        if self.cluster.lease().remaining().is_zero() {
            return None;
        }
        let state = self.cluster.state().state;
        let key = recovery_key::current(&self.config, &state).filter(|_| !state.access.authorities.is_empty())?;
        let mut found = self.look(&key).await?;
        if self.awaits_database(&state) {
            return None;
        }
        if let Some(reason) = self.reason(&state, &found).await
            && self
                .memory
                .attempt
                .is_none_or(|(attempt, ended)| ended.elapsed() >= attempt.pause(reason, self.config.backup.every))
        {
            self.attempt(&key, &found).await;
            found = self.look(&key).await?;
        }
        self.archive(&found).await;
        self.publish(&found);
        Some(())
    }

    async fn in_folder<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Folder) -> T + Send + 'static,
    ) -> io::Result<T> {
        let folder = Arc::clone(&self.folder);
        Ok(spawn_blocking(move || work(&mut folder.lock().unwrap_or_else(PoisonError::into_inner))).await?)
    }

    /// Examines this node's backups, and reports on them.
    async fn look(&mut self, key: &Key) -> Option<Found> {
        let key = key.clone();
        let config = Arc::clone(&self.config);
        let state = self.cluster.state().state;
        let has_summaries = state.level >= FeatureLevel::V9;
        let mut summarizer = std::mem::take(&mut self.memory.summarizer);
        let look = move |folder: &mut Folder| {
            (folder.look(&key, cluster_now().0), summarizer.summary(&state), summarizer, are_on_own_disk(&config))
        };
        let (found, present, summarizer, are_on_own_disk) = self.in_folder(look).await.ok()?;
        self.memory.summarizer = summarizer;
        self.metrics.set_backups_on_own_disk(are_on_own_disk);
        self.report.is_outdated = found.newest.as_ref().is_some_and(|(name, head)| match &head.summary {
            Some(saved) => self.memory.changes.is_outdated(&present, saved, name.at, cluster_now().0),
            None => has_summaries,
        });
        self.report.has_database = found.newest.as_ref().is_some_and(|(_, head)| head.has_database);
        self.report.unreadable = u32::try_from(found.damaged.len()).unwrap_or(u32::MAX);
        self.report.unreadable_example = found.damaged.first().cloned().unwrap_or_default();
        self.report.is_busy = false;
        self.publish(&found);
        Some(found)
    }

    /// Returns the time of this node's newest backup, unless that lacks a database that it should have.
    fn newest_at(&self, found: &Found) -> Option<u64> {
        let needs_database = file::includes_database(&self.config);
        found.newest.as_ref().filter(|(_, head)| head.has_database || !needs_database).map(|(name, _)| name.at)
    }

    fn publish(&self, found: &Found) {
        let archive_error = self.memory.archive_error.as_ref().map(|(error, _)| error);
        let error = self.memory.write_error.as_ref().or(archive_error).cloned().unwrap_or_default();
        self.metrics.backed_up(self.newest_at(found).unwrap_or(0), error);
        self.metrics.set_backup_report(self.report.clone());
    }

    /// Whether the tables are still being made, or compared with a restored state.
    fn awaits_database(&self, state: &State) -> bool {
        let is_just_restored = state.recovery.unverified.is_some_and(|unverified| unverified.is_restored);
        file::includes_database(&self.config) && (state.database.checkpoint.number == 0 || is_just_restored)
    }

    /// Returns why this node has to write a backup, if it has to.
    async fn reason(&mut self, state: &State, found: &Found) -> Option<Reason> {
        let every = self.config.backup.every;
        let mut newest = self.newest_at(found).map(|at| Newest { at, is_outdated: self.report.is_outdated });
        let mut is_writer = true;
        let is_shared = file::includes_database(&self.config) && state.membership.members.len() > 1;
        if is_shared && schedule::reason(newest, cluster_now().0, every).is_some() {
            let others = self.ask_others(state).await?;
            newest = newest.max(others.newest);
            is_writer = others.leave_it_to_this_node;
            let unsure_since = &mut self.memory.unsure_since;
            *unsure_since = others.are_unsure.then(|| unsure_since.unwrap_or_else(Instant::now));
            if is_writer && unsure_since.is_some_and(|since| since.elapsed() < PATIENCE.min(every)) {
                return None;
            }
        }
        let reason = schedule::reason(newest, cluster_now().0, every).filter(|_| is_writer);
        if reason.is_none() {
            self.memory.failing_since = None;
            self.memory.write_error = None;
        }
        reason
    }

    async fn ask_others(&mut self, state: &State) -> Option<Others> {
        let leader = self.cluster.present_leader()?;
        let has_asked = self.memory.asked_at.is_some_and(|at| at.elapsed() < ASK_EVERY.min(self.config.backup.every));
        if leader != self.cluster.node() && has_asked {
            return None;
        }
        self.memory.asked_at = Some(Instant::now());
        let view = self.cluster.leader_view().await.ok()?;
        Some(Others::of(self.cluster.node(), leader, state.membership.members.len(), &view.nodes))
    }

    async fn attempt(&mut self, key: &Key, found: &Found) {
        self.report.is_busy = true;
        self.publish(found);
        if file::includes_database(&self.config) {
            self.cluster.try_flush().await;
        }
        // A node that replays its log passes through older states, with an older key.
        let Ok(applied) = self.cluster.read().await else { return };
        if recovery_key::current(&self.config, &applied.state).as_ref() != Some(key)
            || !self.has_settings_of(&applied.state).await
        {
            return;
        }
        let began = Instant::now();
        let written = self.write(Backup::of(&applied, cluster_now()), key, found).await;
        if self.cluster.state().state.level != applied.state.level {
            return;
        }
        let earlier_failures = self.memory.attempt.map_or(0, |(attempt, _)| attempt.failures);
        let failures = if written.is_ok() { 0 } else { earlier_failures.saturating_add(1) };
        self.memory.attempt = Some((Attempt { took: began.elapsed(), failures }, Instant::now()));
        self.memory.failing_since = written.is_err().then(|| self.memory.failing_since.unwrap_or(began));
        self.memory.write_error = written.err().and_then(|error| self.complaint(&error));
    }

    /// Whether this task has the settings of `state`. With older ones it might delete backups that are to be kept.
    async fn has_settings_of(&self, state: &State) -> bool {
        !self.cluster.settings().of(state).await.differs_in(&self.config, &["backup."])
    }

    async fn write(&self, backup: Backup, key: &Key, found: &Found) -> io::Result<()> {
        let previous = found.newest.as_ref().and_then(|(_, head)| head.summary.clone());
        let config = Arc::clone(&self.config);
        let key = key.clone();
        let cluster = self.cluster.clone();
        let add = move |folder: &mut Folder| {
            let mut head = Head::of(&config, &backup.state);
            if let Some((summary, previous)) = head.summary.as_mut().zip(previous) {
                summary.meters_since = if previous.meters == 0 { backup.created_at.0 } else { previous.meters_since };
            }
            // The migrations of a new level would wait for the dump, and the readings for them.
            let is_wanted = || cluster.state().state.level == backup.state.level;
            folder.add(&backup, &head, &key, &is_wanted)
        };
        self.in_folder(add).await?
    }

    /// Returns what the status says of a failure. A database that fails for a while is no news: it has problems of its own.
    fn complaint(&self, error: &io::Error) -> Option<String> {
        tracing::warn!(%error, "the automatic backup failed");
        if !error.get_ref().is_some_and(<dyn Error + Send + Sync>::is::<DatabaseError>) {
            return Some(format!("{}: {error}", folder::path(&self.config).display()));
        }
        let patience = PATIENCE.min(self.config.backup.every);
        self.memory.failing_since.filter(|since| since.elapsed() >= patience).map(|_| error.to_string())
    }

    async fn archive(&mut self, found: &Found) {
        let Some((name, _)) = found.newest.as_ref().filter(|_| self.config.archive.backups) else { return };
        let pause = ASK_EVERY.min(self.config.backup.every);
        let has_just_failed = self.memory.archive_error.as_ref().is_some_and(|(_, at)| at.elapsed() < pause);
        if has_just_failed || self.memory.archived.as_ref() == Some(name) {
            return;
        }
        let Ok(newest) = self.cluster.read().await else { return };
        if !self.has_settings_of(&newest.state).await {
            return;
        }
        let error = copy_to_archive(&self.config, name).await.err();
        self.memory.archived = error.is_none().then(|| name.clone());
        let error = error.inspect(|error| tracing::warn!(%error, "the backup is not copied to the archive"));
        self.memory.archive_error = error.map(|error| (error.to_string(), Instant::now()));
    }
}

/// Keeps as many there as here.
async fn copy_to_archive(config: &Config, name: &Name) -> Result<(), StoreError> {
    let store = Store::open(&config.archive, &name.cluster)?;
    let mut names = rotation::listed(store.names(ARCHIVE_FOLDER).await?, &name.cluster, cluster_now().0);
    if !names.contains(name) {
        names.push(name.clone());
        names.sort_by(|one, other| other.cmp(one));
        // That of a former leader may have been deleted there already.
        if !rotation::surplus(&names, &config.backup).contains(&name) {
            let source = folder::path(config).join(name.to_string());
            store.upload_private(&format!("{ARCHIVE_FOLDER}/{name}"), &source).await?;
        }
    }
    for old in rotation::surplus(&names, &config.backup) {
        store.delete(&format!("{ARCHIVE_FOLDER}/{old}")).await?;
    }
    Ok(())
}
