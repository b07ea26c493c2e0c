//! The files of a server, and the two locks that keep a second one out.
//!
//! ```text
//!   FOLDER/          only its owner may enter; locked by the process that runs the server
//!     data/          MariaDB's data directory; it is data.new until it is complete
//!     mariadb.log    the output of MariaDB's programs; they inherit its lock, so it is free only when the last has ended
//!     server.pid     the last server that was started; MariaDB's own file is absent while it starts and stops
//!     my.cnf         options that the user may change
//! ```

use std::fs::{self, DirBuilder, File, Permissions, TryLockError};
use std::io::ErrorKind;
use std::os::fd::AsRawFd as _;
use std::os::unix::fs::{DirBuilderExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use crate::{Error, apparmor, child, programs};

pub const OPTIONS_FILE: &str = "my.cnf";
pub(crate) const PID_FILE: &str = "mariadb.pid";
const STARTED_FILE: &str = "server.pid";
const LOG_FILE: &str = "mariadb.log";
/// A longer log is emptied before a program starts.
const LOG_BYTES_MAX: u64 = 16 << 20;
/// For a server to write everything down and end; then it is killed.
pub(crate) const STOP_LIMIT: Duration = Duration::from_secs(50);
/// For the programs of an earlier run to end.
const LEFTOVER_LIMIT: Duration = Duration::from_secs(70);
/// From look to look at a process or a lock.
pub(crate) const LOOK: Duration = Duration::from_millis(50);

const OPTIONS: &str = "\
# Options of the built-in database, read when it starts. The machine's other option files are not read.
[mariadbd]
# Memory for tables. For thousands of meters, give it up to half of the machine's.
innodb_buffer_pool_size = 256M
max_allowed_packet = 64M
character_set_server = utf8mb4
";

/// A folder that no other process runs a server in.
pub(crate) struct Folder {
    pub(crate) path: PathBuf,
    lock: File,
    log: File,
}

/// A program of MariaDB that runs.
pub(crate) struct Process {
    pub(crate) child: Child,
    name: &'static str,
    /// Where its output begins in the log.
    log_start: u64,
}

impl Folder {
    pub(crate) fn lock(path: &Path) -> Result<Self, Error> {
        DirBuilder::new().recursive(true).mode(0o700).create(path).map_err(Error::io(path))?;
        // The server's accounts have no password. A copy may have lost its permissions.
        fs::set_permissions(path, Permissions::from_mode(0o700)).map_err(Error::io(path))?;
        let lock = File::open(path).map_err(Error::io(path))?;
        if !try_lock(&lock, path)? {
            return Err(Error::InUse { dir: path.to_owned() });
        }
        let log_path = path.join(LOG_FILE);
        let log = File::options().create(true).append(true).open(&log_path).map_err(Error::io(&log_path))?;
        let folder = Self { path: path.to_owned(), lock, log };
        folder.end_leftovers(&log_path)?;
        Ok(folder)
    }

    /// The server and the installer's children outlive a killed hearth by seconds. A server whose file has capabilities does so for
    /// good: the kernel clears its parent-death signal.
    fn end_leftovers(&self, log: &Path) -> Result<(), Error> {
        let began = Instant::now();
        let mut last_signal = None;
        while !try_lock(&self.log, log)? {
            let signal = if began.elapsed() > STOP_LIMIT { Signal::KILL } else { Signal::TERM };
            if let Some(server) = self.last_server().filter(|_| last_signal != Some(signal)) {
                // It may have ended meanwhile.
                let _ = kill_process(server, signal);
                last_signal = Some(signal);
            }
            if began.elapsed() > LEFTOVER_LIMIT {
                let what = format!("of an earlier start does not end: end the process that has {} open", log.display());
                return Err(Error::Failed { program: programs::SERVER, what });
            }
            std::thread::sleep(LOOK);
        }
        Ok(())
    }

    fn last_server(&self) -> Option<Pid> {
        [self.path.join(STARTED_FILE), self.data().join(PID_FILE)].iter().find_map(|file| server_named_in(file))
    }

    /// Tells the next start which process to end, should this one be killed.
    pub(crate) fn note_server(&self, server: &Process) {
        // On a full disk, MariaDB's own file has to do.
        let _ = fs::write(self.path.join(STARTED_FILE), server.child.id().to_string());
    }

    pub(crate) fn data(&self) -> PathBuf {
        self.path.join("data")
    }

    /// A path of `name` in the folder that is short enough for a socket.
    pub(crate) fn short_path(&self, name: &str) -> String {
        format!("/proc/self/fd/{}/{name}", self.lock.as_raw_fd())
    }

    /// Makes the data directory if there is none. Returns whether it did.
    pub(crate) fn initialize(&self) -> Result<bool, Error> {
        let (data, draft) = (self.data(), self.path.join("data.new"));
        if data.try_exists().map_err(Error::io(&data))? {
            return Ok(false);
        }
        programs::check_installed()?;
        tracing::info!(dir = %self.path.display(), "creating the built-in database");
        unless_absent(fs::remove_dir_all(&draft)).and_then(|()| fs::create_dir(&draft)).map_err(Error::io(&draft))?;
        let mut installer = child::command(&programs::find(programs::INSTALLER)?, &draft);
        self.run(programs::INSTALLER, installer.args(programs::installer_args()))?;
        // The installer does not sync all that it writes.
        let synced = rustix::fs::syncfs(&self.lock).map_err(std::io::Error::from);
        synced
            .and_then(|()| fs::rename(&draft, &data))
            .and_then(|()| self.lock.sync_all())
            .map_err(Error::io(&data))?;
        Ok(true)
    }

    /// Prepares the files that a server reads when it starts. `statements` go to `init_file` in the data directory.
    pub(crate) fn prepare(&self, init_file: &str, statements: &str) -> Result<(), Error> {
        let (options, init, pid) =
            (self.path.join(OPTIONS_FILE), self.data().join(init_file), self.data().join(PID_FILE));
        if !options.exists() {
            fs::write(&options, OPTIONS).map_err(Error::io(&options))?;
        }
        // Not again on a disk that may be full.
        if !fs::read_to_string(&init).is_ok_and(|present| present == statements) {
            fs::write(&init, statements).map_err(Error::io(&init))?;
        }
        unless_absent(fs::remove_file(&pid)).map_err(Error::io(&pid))
    }

    pub(crate) fn spawn(&self, name: &'static str, command: &mut Command) -> Result<Process, Error> {
        let mut spawn = || {
            if self.log.metadata()?.len() > LOG_BYTES_MAX {
                self.log.set_len(0)?;
            }
            let log_start = self.log.metadata()?.len();
            let child = command.stdout(self.log.try_clone()?).stderr(self.log.try_clone()?).spawn()?;
            Ok(Process { child, name, log_start })
        };
        spawn().map_err(|error: std::io::Error| Error::Failed {
            program: name,
            what: format!("cannot be started in {}: {error}", self.path.display()),
        })
    }

    /// Runs a program to its end.
    pub(crate) fn run(&self, name: &'static str, command: &mut Command) -> Result<(), Error> {
        let mut process = self.spawn(name, command)?;
        let status = process.child.wait().map_err(Error::io(&self.path))?;
        if status.success() { Ok(()) } else { Err(self.failure(&process, &format!("failed ({status})"))) }
    }

    /// An error that quotes what `process` wrote to the log.
    pub(crate) fn failure(&self, process: &Process, what: &str) -> Error {
        let path = self.path.join(LOG_FILE);
        let log = fs::read(&path).unwrap_or_default();
        let own = usize::try_from(process.log_start).ok().and_then(|start| log.get(start..)).unwrap_or_default();
        let said = programs::quote(&String::from_utf8_lossy(own));
        let data_dir = self.path.canonicalize().ok().and_then(|own| Some(own.parent()?.to_owned()));
        let advice = data_dir.and_then(|dir| apparmor::advice(Path::new("/"), &dir));
        let advice = advice.map(|advice| format!("\n\n{advice}")).unwrap_or_default();
        Error::Failed { program: process.name, what: format!("{what}: see {}{said}{advice}", path.display()) }
    }
}

/// Returns the process whose id is in `file`, if that is a server.
fn server_named_in(file: &Path) -> Option<Pid> {
    let pid: i32 = fs::read_to_string(file).ok()?.trim().parse().ok()?;
    let name = fs::read_to_string(format!("/proc/{pid}/comm")).ok()?;
    Pid::from_raw(pid).filter(|_| name.trim() == programs::SERVER)
}

fn try_lock(file: &File, path: &Path) -> Result<bool, Error> {
    match file.try_lock() {
        Ok(()) => Ok(true),
        Err(TryLockError::WouldBlock) => Ok(false),
        Err(TryLockError::Error(error)) => Err(Error::io(path)(error)),
    }
}

fn unless_absent(removed: std::io::Result<()>) -> std::io::Result<()> {
    removed.or_else(|error| if error.kind() == ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
