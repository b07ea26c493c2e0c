//! How `hearth database move` takes the built-in database from a running node, and gives it a server instead.
//!
//! ```text
//!   command   lock pause.lock --> end all connections --> copy, verify --> write into pause.lock --> replace the settings --> unlock
//!   node      connect --> pause.lock locked? --yes--> the connection is not used
//!                           `--> written? --yes--> the settings name a server? --yes--> that server from now on
//! ```
//!
//! The node looks after it has connected, so the command ends every connection that did not see the lock. The lock ends with the
//! command, however that ends, and the settings file alone says which database counts.

use std::borrow::Cow;
use std::fs::{File, TryLockError};
use std::io::{self, Write as _};
use std::os::unix::fs::{MetadataExt as _, fchown};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::SetOnce;
use tokio::time::{Instant, sleep};

use super::{Config, Mysql};

const PAUSE_FILE: &str = "pause.lock";
/// Held for a whole move.
const MOVE_FILE: &str = "move.lock";
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// The node's side. Clones share it, and the default belongs to a database that is never moved.
#[derive(Debug, Clone, Default)]
pub struct DatabaseMove(Option<Arc<Watched>>);

#[derive(Debug)]
struct Watched {
    settings_file: PathBuf,
    pause_file: PathBuf,
    server: SetOnce<Mysql>,
}

/// Why a connection to the built-in database must not be used.
#[derive(Debug, thiserror::Error)]
pub enum Obstacle {
    #[error("it is paused for the last step of `hearth database move`: try again when that has ended")]
    Paused,
    #[error("it has just been moved to a server: try again")]
    Moved,
    #[error("whether it was moved to a server is not known: {0}")]
    Unknown(String),
}

impl DatabaseMove {
    pub(super) fn watching(config: &Config) -> Self {
        let (settings_file, pause_file) = (config.file.clone(), config.builtin_dir().join(PAUSE_FILE));
        Self(config.mysql.builtin.then(|| Arc::new(Watched { settings_file, pause_file, server: SetOnce::new() })))
    }

    pub fn check(&self) -> Result<(), Obstacle> {
        self.0.as_ref().map_or(Ok(()), |watched| watched.check())
    }

    /// Waits until the node uses a server in place of its built-in database.
    pub async fn completed(&self) {
        let Some(watched) = &self.0 else { return std::future::pending().await };
        watched.server.wait().await;
    }

    fn server(&self) -> Option<&Mysql> {
        self.0.as_ref()?.server.get()
    }
}

impl Watched {
    fn check(&self) -> Result<(), Obstacle> {
        if self.server.initialized() {
            return Err(Obstacle::Moved);
        }
        let unknown = |error: io::Error| Obstacle::Unknown(format!("{}: {error}", self.pause_file.display()));
        let file = match File::open(&self.pause_file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
            file => file.map_err(unknown)?,
        };
        match file.try_lock_shared() {
            Err(TryLockError::WouldBlock) => return Err(Obstacle::Paused),
            locked => locked.map_err(|error| unknown(error.into()))?,
        }
        if file.metadata().map_err(unknown)?.len() == 0 {
            return Ok(());
        }
        let settings = Config::load(&self.settings_file).map_err(|error| Obstacle::Unknown(error.to_string()))?.mysql;
        if settings.builtin {
            return Ok(());
        }
        // Another connection may have found it first.
        let _ = self.server.set(settings);
        Err(Obstacle::Moved)
    }
}

impl Mysql {
    /// Whether the node uses its built-in database now.
    pub fn uses_builtin(&self) -> bool {
        self.builtin && self.database_move.server().is_none()
    }

    /// These settings, with the server that the built-in database was moved to. A short pause is waited out.
    pub async fn current(&self) -> Cow<'_, Self> {
        let deadline = Instant::now() + self.connect_timeout;
        while matches!(self.database_move.check(), Err(Obstacle::Paused)) && Instant::now() < deadline {
            sleep(LOOK_EVERY).await;
        }
        self.database_move.server().map_or(Cow::Borrowed(self), |server| Cow::Owned(self.connecting_like(server)))
    }

    fn connecting_like(&self, server: &Self) -> Self {
        let Self { endpoints, password, tls, tls_ca, tls_verify_host, tls_certificate, tls_key, .. } = server.clone();
        let rest = Self { builtin: false, database_move: DatabaseMove::default(), ..self.clone() };
        Self { endpoints, password, tls, tls_ca, tls_verify_host, tls_certificate, tls_key, ..rest }
    }
}

/// The command's side: one move at a time.
#[derive(Debug)]
pub struct MoveLock {
    _file: File,
    pause_file: PathBuf,
}

/// The node uses no new connection while this exists.
#[derive(Debug)]
pub struct Pause(File);

impl MoveLock {
    /// `None` while another command has it.
    pub fn take(config: &Config) -> io::Result<Option<Self>> {
        let file = open_lock(&config.builtin_dir().join(MOVE_FILE))?;
        match file.try_lock() {
            Ok(()) => Ok(Some(Self { _file: file, pause_file: config.builtin_dir().join(PAUSE_FILE) })),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }

    pub fn pause(&self) -> io::Result<Pause> {
        let file = open_lock(&self.pause_file)?;
        file.lock().map(|()| Pause(file))
    }
}

impl Pause {
    /// Comes before the settings are replaced. Until then a mistake in that file does not concern the running node.
    pub fn announce_new_settings(&mut self) -> io::Result<()> {
        self.0.write_all(b"the settings may name a server\n")
    }
}

/// The file belongs to the owner of its folder, also if root makes it.
fn open_lock(path: &Path) -> io::Result<File> {
    let file = File::options().create(true).truncate(false).write(true).open(path)?;
    let folder = path.parent().unwrap_or(path).metadata()?;
    if file.metadata()?.uid() != folder.uid() {
        fchown(&file, Some(folder.uid()), Some(folder.gid()))?;
    }
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_node_follows_the_settings_only_after_a_pause_that_announced_them() {
        let dir = tempfile::tempdir().expect("a folder");
        let path = dir.path().join("hearth.toml");
        let write =
            |mysql: &str| std::fs::write(&path, format!("[node]\nname = 'a'\n[mysql]\n{mysql}")).expect("written");
        write("builtin = true");
        let config = Config::load(&path).expect("valid");
        std::fs::create_dir_all(config.builtin_dir()).expect("a folder");
        let lock = MoveLock::take(&config).expect("a file").expect("it is free");
        assert!(MoveLock::take(&config).expect("a file").is_none());
        let check = || config.mysql.database_move.check();

        write("a mistake");
        let pause = lock.pause().expect("paused");
        assert!(matches!(check(), Err(Obstacle::Paused)));
        drop(pause);
        assert!(check().is_ok());

        lock.pause().expect("paused").announce_new_settings().expect("written");
        assert!(matches!(check(), Err(Obstacle::Unknown(_))));
        write("builtin = true");
        assert!(check().is_ok() && config.mysql.uses_builtin());
        write("endpoints = ['mysql://db/hearth']");
        assert_eq!(config.mysql.current().await.endpoints, ["mysql://db/hearth"]);
        assert!(matches!(check(), Err(Obstacle::Moved)) && !config.mysql.uses_builtin());
    }
}
