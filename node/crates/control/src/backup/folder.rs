//! The folder of a node's automatic backups. Everything here blocks, and the folder may be a slow network share.

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use base::config::Config;
use bytesize::ByteSize;

use super::draft::Draft;
use super::encryption::{self, Opened};
use super::file::{self, Backup, BackupError, Head, damaged};
use super::recovery_key::{self, Key};
use super::rotation::{self, Name};

/// A backup with a database leaves this much of its disk free: twice what the spool leaves.
const DISK_RESERVE: ByteSize = ByteSize::mib(512);
/// While a backup reads the database, no partition can be added or archived.
const TIME_LIMIT: Duration = Duration::from_secs(6 * 3600);
const BUFFER_BYTES: usize = 1 << 20;

pub(super) fn path(config: &Config) -> PathBuf {
    config.node.data_dir.join(&config.backup.dir)
}

/// Whether `dir` is, or would be, in the file system of the data directory.
pub(super) fn is_on_data_disk(config: &Config, dir: &Path) -> bool {
    let device = |dir: &Path| dir.ancestors().find_map(|dir| dir.metadata().ok()).map(|dir| dir.dev());
    device(dir) == device(&config.node.data_dir)
}

pub(super) struct Folder {
    config: Arc<Config>,
    node: u64,
    /// This node's backups at the last look.
    known: BTreeMap<Name, Known>,
    /// The key with which the files were checked.
    key: Option<Key>,
}

struct Known {
    /// The file's size, and when its inode last changed.
    stamp: (u64, i64, i64),
    condition: Condition,
}

enum Condition {
    /// It begins like a backup, and a newer one was read in its place.
    Unread,
    Sound(Head),
    /// It is not encrypted with the present key.
    Foreign,
    Damaged(String),
}

/// What a look at the folder has found of this node's backups.
#[derive(Debug, Clone, Default)]
pub(super) struct Found {
    /// The newest one that can be read.
    pub newest: Option<(Name, Head)>,
    /// The path and the fault of each damaged one, the newest first.
    pub damaged: Vec<String>,
}

impl Folder {
    pub const fn new(config: Arc<Config>, node: u64) -> Self {
        Self { config, node, known: BTreeMap::new(), key: None }
    }

    fn file(&self, name: &Name) -> PathBuf {
        path(&self.config).join(name.to_string())
    }

    fn file_names(&self) -> io::Result<Vec<String>> {
        match fs::read_dir(path(&self.config)) {
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            entries => Ok(entries?.flatten().filter_map(|entry| entry.file_name().into_string().ok()).collect()),
        }
    }

    /// The backups of all nodes of the cluster, the newest first.
    fn list(&self, now: u64) -> io::Result<Vec<Name>> {
        Ok(rotation::listed(self.file_names()?, &self.config.mysql.cluster.id, now))
    }

    /// Reads the newest backup from end to end, and any that has changed. A file that was read before is not read again.
    pub fn look(&mut self, key: &Key, now: u64) -> Found {
        if self.key.replace(key.clone()).as_ref() != Some(key) {
            self.known.clear();
        }
        let mut earlier = std::mem::take(&mut self.known);
        let mut found = Found::default();
        for name in self.list(now).unwrap_or_default().into_iter().filter(|name| name.node == self.node) {
            let Some(known) = self.examine(&name, earlier.remove(&name), key, found.newest.is_none()) else { continue };
            match &known.condition {
                Condition::Sound(head) if found.newest.is_none() => found.newest = Some((name.clone(), head.clone())),
                Condition::Damaged(fault) => found.damaged.push(format!("{}: {fault}", self.file(&name).display())),
                _ => {}
            }
            self.known.insert(name, known);
        }
        found
    }

    /// Returns `None` if the file is gone.
    fn examine(&self, name: &Name, earlier: Option<Known>, key: &Key, is_needed: bool) -> Option<Known> {
        let file = self.file(name);
        let stamp = || file.metadata().ok().map(|file| (file.len(), file.ctime(), file.ctime_nsec()));
        let before = stamp()?;
        let was_ours = earlier.as_ref().is_some_and(|known| !matches!(known.condition, Condition::Foreign));
        if let Some(known) = earlier.filter(|known| known.stamp == before)
            && !(is_needed && matches!(known.condition, Condition::Unread))
        {
            return Some(known);
        }
        let condition = match self.read(&file, key, is_needed || was_ours) {
            Ok(Condition::Foreign) | Err(BackupError::Passphrase) if was_ours => {
                Condition::Damaged("the recovery key no longer opens it".to_owned())
            }
            Err(BackupError::Passphrase | BackupError::Version(_)) => Condition::Foreign,
            Err(error) => Condition::Damaged(error.to_string()),
            Ok(condition) => condition,
        };
        // Another node may have deleted it meanwhile.
        Some(Known { stamp: stamp()?, condition })
    }

    /// A backup without the present key gets it, so that one key opens all. That waits for the end of an upgrade, which may be undone.
    fn read(&self, file: &Path, key: &Key, reads_all: bool) -> Result<Condition, BackupError> {
        let present = key.secret.0.clone();
        let keys: Vec<String> =
            std::iter::once(present.clone()).chain(recovery_key::kept(&self.config.node.data_dir)).collect();
        let Opened { mut plain, passphrase } = encryption::open(file, &keys)?;
        let head = file::read_head(&mut plain)?;
        if passphrase != Some(present) {
            if key.is_provisional {
                return Ok(Condition::Foreign);
            }
            if let Err(error) = self.encrypt_anew(file, &keys, key) {
                tracing::warn!(%error, file = %file.display(), "an earlier backup does not get the recovery key");
                return Ok(Condition::Foreign);
            }
            return self.read(file, key, reads_all);
        }
        if !reads_all {
            return Ok(Condition::Unread);
        }
        // The encryption authenticates every byte, so nothing has to be decoded.
        io::copy(&mut plain, &mut io::sink()).map_err(damaged)?;
        Ok(Condition::Sound(Head { settings: None, ..head }))
    }

    fn encrypt_anew(&self, file: &Path, former_keys: &[String], key: &Key) -> Result<(), BackupError> {
        let mut plain = encryption::open(file, former_keys)?.plain;
        let draft = self.draft(file, key, true, &|| true, |out| io::copy(&mut plain, out).map(drop))?;
        Ok(draft.replace()?)
    }

    /// Writes `backup` as long as it `is_wanted`, and then deletes those that are no longer kept.
    pub fn add(&mut self, backup: &Backup, head: &Head, key: &Key, is_wanted: &dyn Fn() -> bool) -> io::Result<()> {
        let now = backup.created_at.0;
        let name = Name { at: now - now % 1_000, cluster: self.config.mysql.cluster.id.clone(), node: self.node };
        let file = self.file(&name);
        DirBuilder::new().recursive(true).mode(0o700).create(path(&self.config))?;
        self.remove_drafts()?;
        let previous = self.look(key, now).newest.map(|(name, _)| name);
        // A lower `backup.keep` makes room at once.
        self.remove_surplus(now, previous.as_ref())?;
        if head.has_database {
            let expected = previous.and_then(|name| self.file(&name).metadata().ok()).map_or(0, |file| file.len());
            self.limits(true).require_room(expected, expected)?;
        }
        let fill = |out: &mut dyn Write| backup.write_with(head, &self.config.mysql, out);
        self.draft(&file, key, head.has_database, is_wanted, fill)?.create()?;
        if self.look(key, now).newest.is_none_or(|(newest, _)| newest != name) {
            // Otherwise each attempt would leave a file, and displace a sound one.
            fs::remove_file(&file)?;
            return Err(io::Error::other("the new backup cannot be read back"));
        }
        tracing::info!(path = %file.display(), "backup written");
        self.remove_surplus(now, Some(&name))
    }

    fn draft<'p>(
        &self,
        file: &'p Path,
        key: &Key,
        is_large: bool,
        is_wanted: &dyn Fn() -> bool,
        fill: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> io::Result<Draft<'p>> {
        let limits = self.limits(is_large);
        let fill_within_limits = |out: &mut dyn Write| {
            let mut out = BufWriter::with_capacity(BUFFER_BYTES, Limited { out, limits, is_wanted, written: 0 });
            fill(&mut out).and_then(|()| out.flush())
        };
        Draft::encrypted(file, &key.secret.0, fill_within_limits).map(|(draft, ())| draft)
    }

    fn limits(&self, is_large: bool) -> Limits {
        let dir = path(&self.config);
        let reserve = if is_large { DISK_RESERVE.as_u64() } else { 0 };
        Limits { is_on_data_disk: is_on_data_disk(&self.config, &dir), dir, reserve, began: Instant::now() }
    }

    fn remove_surplus(&self, now: u64, sound: Option<&Name>) -> io::Result<()> {
        let names = self.list(now)?;
        let surplus = rotation::surplus(&names, &self.config.backup).into_iter().filter(|name| Some(*name) != sound);
        for name in surplus {
            match fs::remove_file(self.file(name)) {
                // In a shared folder, the file of another node may be gone already, or not be this user's.
                Err(error) if name.node == self.node && error.kind() != ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }

    /// Removes what is left of backups during which the node was killed.
    pub fn remove_drafts(&self) -> io::Result<()> {
        let prefix = Draft::prefix(&Name::prefix(&self.config.mysql.cluster.id, self.node));
        let mut drafts = self.file_names()?.into_iter().filter(|name| name.starts_with(&prefix));
        drafts.try_for_each(|draft| fs::remove_file(path(&self.config).join(draft)))
    }
}

/// The time and the room that one backup may take.
struct Limits {
    dir: PathBuf,
    is_on_data_disk: bool,
    /// In bytes.
    reserve: u64,
    began: Instant,
}

impl Limits {
    /// Requires room for `more` bytes of a backup of `size`. On the data disk, as much again stays free for readings.
    fn require_room(&self, size: u64, more: u64) -> io::Result<()> {
        let reserve = if self.is_on_data_disk { self.reserve.saturating_add(size) } else { self.reserve };
        match base::disk::free_bytes(&self.dir) {
            Some(free) if free < reserve.saturating_add(more) => Err(io::Error::other(format!(
                "it would leave less than {} of its disk free: name another disk in backup.dir, or lower backup.keep",
                ByteSize(reserve)
            ))),
            _ => Ok(()),
        }
    }

    fn require_time(&self) -> io::Result<()> {
        if self.began.elapsed() < TIME_LIMIT {
            return Ok(());
        }
        Err(io::Error::other(format!(
            "it takes more than {} hours: archive old readings, or back the server up by other means and set backup.external",
            TIME_LIMIT.as_secs() / 3600
        )))
    }
}

/// Fails before a write would break the limits.
struct Limited<'a> {
    out: &'a mut dyn Write,
    limits: Limits,
    is_wanted: &'a dyn Fn() -> bool,
    written: u64,
}

impl Write for Limited<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if !(self.is_wanted)() {
            return Err(io::Error::other("it was given up"));
        }
        let length = bytes.len() as u64;
        self.written += length;
        self.limits.require_time()?;
        self.limits.require_room(self.written, length)?;
        self.out.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

#[cfg(test)]
mod tests {
    use plant_state::UnixMillis;
    use plant_state::access::Secret;
    use raft_store::Applied;

    use super::*;

    const DAY: u64 = 86_400_000;

    fn key(digit: char, is_provisional: bool) -> Key {
        let text = recovery_key::parse(&format!("HEARTH{}", digit.to_string().repeat(32))).expect("a key");
        Key { secret: Secret(text), is_provisional }
    }

    fn folder(dir: &Path) -> Folder {
        let mut config = Config::default();
        config.node.data_dir = dir.to_owned();
        Folder::new(Arc::new(config), 1)
    }

    fn backup(day: u64) -> Backup {
        Backup::of(&Applied::default(), UnixMillis(day * DAY))
    }

    fn file(folder: &Folder, day: u64) -> PathBuf {
        folder.file(&Name { at: day * DAY, cluster: String::new(), node: 1 })
    }

    #[test]
    fn any_damage_of_a_backup_is_found_and_the_one_before_it_counts() {
        let dir = tempfile::tempdir().expect("a folder");
        let key = key('1', false);
        let mut folder = folder(dir.path());
        (1..=2).for_each(|day| folder.add(&backup(day), &Head::default(), &key, &|| true).expect("written"));
        let sound = fs::read(file(&folder, 2)).expect("a file");
        let flipped = |at: usize| Vec::from_iter(sound.iter().enumerate().map(|(n, byte)| byte ^ u8::from(n == at)));
        let cut = |length: usize| sound.split_at(length).0.to_vec();
        for damage in [flipped(0), cut(0), flipped(35), cut(sound.len() - 1), flipped(sound.len() - 1)] {
            fs::write(file(&folder, 2), damage).expect("written");
            let found = folder.look(&key, 3 * DAY);
            assert_eq!((found.newest.map(|(name, _)| name.at), found.damaged.len()), (Some(DAY), 1));
        }
    }

    #[test]
    fn plain_backups_and_those_of_an_upgrade_get_the_recovery_key_once_it_is_final() {
        let dir = tempfile::tempdir().expect("a folder");
        let [provisional, last] = [key('1', true), key('2', false)];
        let mut folder = folder(dir.path());
        folder.add(&backup(2), &Head::default(), &provisional, &|| true).expect("written");
        fs::write(dir.path().join("recovery-key"), &provisional.secret.0).expect("written");
        let mut plain = fs::File::create(file(&folder, 1)).expect("a file");
        backup(1).write_with(&Head::default(), &folder.config.mysql, &mut plain).expect("written");
        let passphrases = |folder: &Folder, key: &Key| {
            let opened = [1, 2].map(|day| encryption::open(&file(folder, day), std::slice::from_ref(&key.secret.0)));
            opened.map(|opened| opened.expect("it opens").passphrase.is_some())
        };
        assert!(folder.look(&provisional, 3 * DAY).damaged.is_empty());
        assert_eq!(passphrases(&folder, &provisional), [false, true]);
        assert!(folder.look(&last, 3 * DAY).damaged.is_empty());
        assert_eq!(passphrases(&folder, &last), [true, true]);
    }

    #[test]
    fn a_backup_leaves_as_much_of_the_data_disk_as_it_takes() {
        let dir = tempfile::tempdir().expect("a folder");
        let size = base::disk::free_bytes(dir.path()).expect("a file system") / 4 * 3;
        let fits = |is_on_data_disk| {
            let limits = Limits { dir: dir.path().to_owned(), is_on_data_disk, reserve: 0, began: Instant::now() };
            limits.require_room(size, size).is_ok()
        };
        assert_eq!([false, true].map(fits), [true, false]);
    }
}
