//! The automatic backups of one node: `hearth-CLUSTER-nodeN-20261225T031500Z.backup`.
//!
//! Old files are deleted by count and never by age, only after a new one is on the disk, and only those with this node's name.

use std::fs::{self, DirBuilder};
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use archive::{Store, StoreError};
use base::clock::cluster_now;
use base::config::{self, ArchivePlace, Config};
use base::metrics::Metrics;
use bytesize::ByteSize;
use cluster::Cluster;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use raft_store::state::level::FeatureLevel;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::file::{self, Backup, BackupError};

const CHECK_EVERY: Duration = Duration::from_secs(60);
/// While the node is out of touch: its state may be stale, and must not displace better backups.
const RETRY_EVERY: Duration = Duration::from_secs(1);
/// A backup with a database leaves this much of its disk free: the spool and the database may be on the same.
const DISK_RESERVE: ByteSize = ByteSize::mib(256);
const ARCHIVE_FOLDER: &str = "backups";
const NAME_END: &str = "%Y%m%dT%H%M%SZ.backup";

pub async fn run(cluster: Cluster, config: Arc<Config>, metrics: Metrics) {
    if config.backup.keep == 0 {
        return;
    }
    let prefix = format!("hearth-{}-node{}-", config.mysql.cluster.id, cluster.node());
    let folder = Arc::new(Folder {
        dir: config.node.data_dir.join(&config.backup.dir),
        prefix,
        settings: config.backup.clone(),
        database: config.mysql.clone(),
    });
    let mut copied = None;
    loop {
        let is_in_touch = !cluster.lease().remaining().is_zero();
        if is_in_touch && config.mysql.uses_builtin() && folder.is_due_now().await {
            cluster.try_flush().await;
        }
        let backup = Backup::of(&cluster.state(), cluster_now()).for_file(config.backup.passphrase.get().is_some());
        let is_just_restored = backup.state.recovery.unverified.is_some_and(|unverified| unverified.is_restored);
        let awaits_database = config.mysql.uses_builtin()
            && config.feature_level() >= FeatureLevel::RECOVERY
            && (backup.state.database.checkpoint.number == 0 || is_just_restored);
        let is_current = is_in_touch && !backup.state.access.authorities.is_empty() && !awaits_database;
        let (now, writing) = (backup.created_at.0, Arc::clone(&folder));
        let step = spawn_blocking(move || {
            let failed = is_current.then(|| writing.add_if_due(&backup).err()).flatten();
            (
                writing.list_until(now).unwrap_or_default(),
                failed.map(|error| format!("{}: {error}", writing.dir.display())),
            )
        });
        let Ok((files, mut error)) = step.await else { return };
        let newest = files.last().map(|(at, _)| *at);
        if config.archive.backups && error.is_none() && newest != copied {
            error = copy_to_archive(&config, &folder.prefix, files.last()).await.err();
            copied = newest.filter(|_| error.is_none());
        }
        let error = error.inspect(|error| tracing::warn!(error, "the automatic backup failed"));
        metrics.backed_up(newest.unwrap_or(0), error.unwrap_or_default());
        metrics.set_backups_on_own_disk(are_on_own_disk(&config));
        sleep(if is_current { CHECK_EVERY.min(config.backup.every) } else { RETRY_EVERY }).await;
    }
}

/// Whether every automatic backup would be lost with the file system of the data directory.
pub fn are_on_own_disk(config: &Config) -> bool {
    let device = |dir: &Path| dir.ancestors().find_map(|dir| dir.metadata().ok()).map(|dir| dir.dev());
    let is_own = |dir: &Path| device(dir) == device(&config.node.data_dir);
    let is_archived_elsewhere = match config.archive.place().filter(|_| config.archive.backups) {
        Some(ArchivePlace::Folder(dir)) => !is_own(dir),
        Some(ArchivePlace::Bucket { .. }) => true,
        None => false,
    };
    config.backup.keep > 0 && is_own(&config.node.data_dir.join(&config.backup.dir)) && !is_archived_elsewhere
}

/// Keeps as many there as here. Old ones go by count, so a node with a new disk does not delete what it has lost.
async fn copy_to_archive(config: &Config, prefix: &str, newest: Option<&(u64, PathBuf)>) -> Result<(), String> {
    let Some((_, path)) = newest else { return Ok(()) };
    let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
    if config.backup.passphrase.get().is_none() {
        return Err("archive.backups needs backup.passphrase_file: a backup has the cluster's keys".to_owned());
    }
    let copy = async {
        let store = Store::open(&config.archive, &config.mysql.cluster.id)?;
        let mut names = store.names(ARCHIVE_FOLDER).await?;
        if !names.contains(&name) {
            let bytes =
                tokio::fs::read(path).await.map_err(|error| store.failed(format!("{}: {error}", path.display())))?;
            // It is from before the passphrase was set.
            if !file::is_encrypted(&bytes) {
                return Ok(());
            }
            store.put_private(&format!("{ARCHIVE_FOLDER}/{name}"), bytes.into()).await?;
        }
        names.retain(|other| other.starts_with(prefix) && *other < name);
        names.sort_unstable();
        for old in names.iter().rev().skip(config.backup.keep - 1) {
            store.delete(&format!("{ARCHIVE_FOLDER}/{old}")).await?;
        }
        Ok(())
    };
    copy.await.map_err(|error: StoreError| error.to_string())
}

struct Folder {
    dir: PathBuf,
    prefix: String,
    settings: config::Backup,
    database: config::Mysql,
}

/// Fails before less than `reserve` bytes are free in `dir`.
struct KeepingReserve<'a> {
    out: &'a mut dyn Write,
    dir: &'a Path,
    reserve: ByteSize,
}

impl Write for KeepingReserve<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if base::disk::free_bytes(self.dir).is_some_and(|free| free < self.reserve.as_u64()) {
            return Err(io::Error::other(format!("it would leave less than {} of its disk free", self.reserve)));
        }
        self.out.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

impl Folder {
    /// This node's backups with their times in Unix ms, oldest first.
    fn list(&self) -> io::Result<Vec<(u64, PathBuf)>> {
        let time = |name: &str| {
            let civil = DateTime::strptime(NAME_END, name.strip_prefix(&self.prefix)?).ok()?;
            u64::try_from(Offset::UTC.to_timestamp(civil).ok()?.as_millisecond()).ok()
        };
        let entries = fs::read_dir(&self.dir)?.flatten();
        let mut files: Vec<_> =
            entries.filter_map(|entry| Some((time(entry.file_name().to_str()?)?, entry.path()))).collect();
        files.sort();
        Ok(files)
    }

    /// A file from the future was written under a wrong clock. It neither counts nor is deleted.
    fn list_until(&self, now: u64) -> io::Result<Vec<(u64, PathBuf)>> {
        Ok(self.list()?.into_iter().filter(|(at, _)| *at <= now).collect())
    }

    fn newest(&self, now: u64) -> Option<u64> {
        self.list_until(now).ok()?.pop().map(|(at, _)| at)
    }

    /// Of backups during which the node was killed.
    fn remove_drafts(&self) -> io::Result<()> {
        let prefix = file::draft_prefix(&self.prefix);
        let mut drafts =
            fs::read_dir(&self.dir)?.flatten().filter(|it| it.file_name().to_string_lossy().starts_with(&prefix));
        drafts.try_for_each(|draft| fs::remove_file(draft.path()))
    }

    fn is_due(&self, now: u64) -> bool {
        self.newest(now).is_none_or(|newest| Duration::from_millis(now - newest) >= self.settings.every)
    }

    /// Looks on another thread, since the folder may be a slow network share.
    async fn is_due_now(self: &Arc<Self>) -> bool {
        let folder = Arc::clone(self);
        spawn_blocking(move || folder.is_due(cluster_now().0)).await.unwrap_or(false)
    }

    fn add_if_due(&self, backup: &Backup) -> Result<(), BackupError> {
        let now = backup.created_at.0;
        if !self.is_due(now) {
            return Ok(());
        }
        DirBuilder::new().recursive(true).mode(0o700).create(&self.dir)?;
        let time = Timestamp::from_millisecond(now.cast_signed()).map_err(io::Error::other)?;
        let path = self.dir.join(format!("{}{}", self.prefix, time.strftime(NAME_END)));
        self.remove_drafts()?;
        file::write(&path, self.settings.passphrase.get(), |out| {
            let reserve = if self.database.uses_builtin() { DISK_RESERVE } else { ByteSize(0) };
            let mut out = BufWriter::new(KeepingReserve { out, dir: &self.dir, reserve });
            backup.write_with(&self.database, &mut out).and_then(|()| out.flush())
        })?;
        tracing::info!(path = %path.display(), "backup written");
        for (_, old) in self.list_until(now)?.into_iter().rev().skip(self.settings.keep) {
            fs::remove_file(old)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use raft_store::Applied;
    use raft_store::state::UnixMillis;

    use super::*;

    const HOUR: u64 = 3_600_000;

    /// The hours of the backups that are left after the node was asked at each of `hours`, and the number of all files.
    fn left_after(hours: &[u64]) -> (Vec<u64>, usize) {
        let dir = tempfile::tempdir().expect("a folder");
        for other in ["node11-19700101T000000Z.backup", "node1-before-upgrade.backup", ".node1-draft"] {
            fs::write(dir.path().join(other), "").expect("a file");
        }
        let settings = config::Backup { keep: 3, ..config::Backup::default() };
        let folder = Folder {
            dir: dir.path().to_owned(),
            prefix: "node1-".to_owned(),
            settings,
            database: config::Mysql::default(),
        };
        for hour in hours {
            folder.add_if_due(&Backup::of(&Applied::default(), UnixMillis(hour * HOUR))).expect("written");
        }
        let hours = folder.list().expect("listed").iter().map(|(at, _)| at / HOUR).collect();
        (hours, fs::read_dir(dir.path()).expect("listed").count())
    }

    #[test]
    fn one_backup_a_day_is_written_and_only_the_nodes_own_oldest_are_deleted() {
        assert_eq!(left_after(&[1, 2, 25, 48, 49, 73]), (vec![25, 49, 73], 5));
    }

    #[test]
    fn a_wrong_clock_displaces_one_backup_and_does_not_stop_the_next() {
        assert_eq!(left_after(&[100, 124, 148, 90_000, 172]).0, [124, 148, 172, 90_000]);
        assert_eq!(left_after(&[100, 124, 148, 1]).0, [1, 100, 124, 148]);
    }
}
