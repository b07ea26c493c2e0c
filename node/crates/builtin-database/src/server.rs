//! Keeps a server running, on a thread of its own.
//!
//! ```text
//!   lock the folder --> make the data directory --> start --> upgrade --> watch --> stop
//!                                                     ^                     |
//!                                                     +--- pause <-- dies --+
//! ```

use std::io::Read as _;
use std::os::unix::net::UnixStream;
use std::path::PathBuf;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use base::backoff::Backoff;
use rustix::process::{Pid, Signal, kill_process};

use crate::folder::{Folder, LOOK, OPTIONS_FILE, PID_FILE, Process, STOP_LIMIT};
use crate::programs::{self, SERVER};
use crate::version::Series;
use crate::{Error, child};

const UPGRADER: &str = "mariadb-upgrade";
const INIT_FILE: &str = "init.sql";
/// For the server to accept connections, which after a crash follows its recovery.
const START_LIMIT: Duration = Duration::from_secs(20 * 60);
/// For its greeting on a connection.
const GREETING_LIMIT: Duration = Duration::from_secs(1);
/// From look to look at a server that runs.
const WATCH: Duration = Duration::from_millis(250);
/// The pause before a restart doubles from the first to the longest. It begins anew once a server has run for the longest.
const PAUSE_FIRST: Duration = Duration::from_millis(250);
const PAUSE_MAX: Duration = Duration::from_secs(30);

#[derive(Debug, Clone)]
pub struct Settings {
    /// The folder for all its files.
    pub dir: PathBuf,
    /// The name of its socket in that folder.
    pub socket: &'static str,
    /// The name of a database, and of an account without a password that owns it. Both are created if they do not exist.
    pub database: &'static str,
}

/// A server that is restarted whenever it dies. Dropping this stops it, and waits for that.
#[derive(Debug)]
pub struct Server {
    stop: Sender<()>,
    thread: Option<JoinHandle<()>>,
}

impl Server {
    /// Returns once the server accepts connections.
    pub fn start(settings: Settings) -> Result<Self, Error> {
        Self::spawn(settings, false)
    }

    /// Like [`Self::start`], but a server that has run before and fails now is logged and tried again, like one that dies later.
    pub fn start_or_retry(settings: Settings) -> Result<Self, Error> {
        Self::spawn(settings, true)
    }

    fn spawn(settings: Settings, may_retry: bool) -> Result<Self, Error> {
        let dir = settings.dir.clone();
        let folder = Folder::lock(&dir)?;
        let ((stop, stopped), (report, reported)) = (mpsc::channel(), mpsc::channel());
        let supervisor = Supervisor { settings, folder, stopped };
        let thread = std::thread::Builder::new().name("mariadb".to_owned()).spawn(move || {
            // The caller waits for the report, so it cannot be lost.
            match supervisor.first_start(may_retry) {
                Ok(process) => {
                    let _ = report.send(Ok(()));
                    supervisor.keep_running(process);
                }
                Err(error) => drop(report.send(Err(error))),
            }
        });
        let server = Self { stop, thread: Some(thread.map_err(Error::io(&dir))?) };
        let lost = |_| Error::Failed { program: SERVER, what: "was not started: its thread has ended".to_owned() };
        reported.recv().map_err(lost)?.map(|()| server)
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        // Either fails only if the thread has ended, and the server with it.
        let _ = self.stop.send(());
        let _ = self.thread.take().map(JoinHandle::join);
    }
}

struct Supervisor {
    settings: Settings,
    folder: Folder,
    stopped: Receiver<()>,
}

impl Supervisor {
    /// `None`: it does not run yet.
    fn first_start(&self, may_retry: bool) -> Result<Option<Process>, Error> {
        let is_new = self.folder.initialize()?;
        match self.start() {
            Err(error @ Error::Failed { .. }) if may_retry && !is_new => Ok(not_started(&error)),
            started => started,
        }
    }

    fn keep_running(&self, mut running: Option<Process>) {
        let mut backoff = Backoff::new(PAUSE_FIRST, PAUSE_MAX);
        loop {
            if let Some(mut process) = running {
                let began = Instant::now();
                let status = loop {
                    if self.stops_within(WATCH) {
                        return stop(process);
                    }
                    if let Ok(Some(status)) = process.child.try_wait() {
                        break status;
                    }
                };
                tracing::warn!("the built-in database is restarted: {}", self.folder.failure(&process, &ended(status)));
                if began.elapsed() > PAUSE_MAX {
                    backoff.reset();
                }
            }
            if self.stops_within(backoff.next_pause()) {
                return;
            }
            running = match self.start() {
                Ok(None) => return,
                Ok(started) => started,
                Err(error) => not_started(&error),
            };
        }
    }

    fn stops_within(&self, time: Duration) -> bool {
        self.stopped.recv_timeout(time) != Err(RecvTimeoutError::Timeout)
    }

    /// `None`: it was told to stop meanwhile.
    fn start(&self) -> Result<Option<Process>, Error> {
        // Anew each time: the machine's MariaDB may have been upgraded.
        let (server, data) = (programs::find(SERVER)?, self.folder.data());
        let (installed, files) = (Series::of_server(&server, &data)?, Series::of_files(&data));
        if let Some(files) = files.filter(|files| *files > installed) {
            let dir = self.folder.path.clone();
            return Err(Error::Downgrade { dir, files: files.to_string(), installed: installed.to_string() });
        }
        let upgrader = (files != Some(installed)).then(|| programs::find(UPGRADER)).transpose()?;
        self.folder.prepare(INIT_FILE, &self.first_statements())?;
        let mut command = child::command(&server, &data);
        command
            .arg(format!("--defaults-file=../{OPTIONS_FILE}"))
            .args(programs::common_args())
            .args([self.socket_arg(), format!("--pid-file={PID_FILE}")])
            .arg(format!("--init-file={}", programs::here(INIT_FILE)))
            .args(["--skip-networking", "--skip-log-error"])
            .args(rustix::process::geteuid().is_root().then_some("--user=root"));
        let mut process = self.folder.spawn(SERVER, &mut command)?;
        self.folder.note_server(&process);
        let outcome = self.await_greeting(&mut process).and_then(|greets| {
            if let Some(upgrader) = upgrader.filter(|_| greets) {
                tracing::warn!("upgrading the built-in database to MariaDB {installed}");
                let mut command = child::command(&upgrader, &data);
                command.args(["--no-defaults", "--user=root", "--force", "--silent"]).arg(self.socket_arg());
                self.folder.run(UPGRADER, &mut command)?;
            }
            Ok(greets)
        });
        if matches!(outcome, Ok(true)) {
            tracing::info!(pid = process.child.id(), "the built-in database runs");
            return Ok(Some(process));
        }
        stop(process);
        outcome.map(|_| None)
    }

    /// The path of a socket has at most 107 bytes, so it is given from the data directory.
    fn socket_arg(&self) -> String {
        format!("--socket=../{}", self.settings.socket)
    }

    fn first_statements(&self) -> String {
        let name = self.settings.database;
        format!(
            "CREATE DATABASE IF NOT EXISTS {name} CHARACTER SET utf8mb4;\n\
             CREATE USER IF NOT EXISTS {name}@localhost;\n\
             GRANT ALL ON {name}.* TO {name}@localhost;\n"
        )
    }

    /// `false`: it was told to stop meanwhile.
    fn await_greeting(&self, process: &mut Process) -> Result<bool, Error> {
        let (socket, began) = (self.folder.short_path(self.settings.socket), Instant::now());
        let greeting = || {
            let mut stream = UnixStream::connect(&socket)?;
            stream.set_read_timeout(Some(GREETING_LIMIT))?;
            stream.read_exact(&mut [0])
        };
        while greeting().is_err() {
            if let Ok(Some(status)) = process.child.try_wait() {
                return Err(self.folder.failure(process, &ended(status)));
            }
            if began.elapsed() > START_LIMIT {
                let what = format!("accepts no connection after {} s", START_LIMIT.as_secs());
                return Err(self.folder.failure(process, &what));
            }
            if self.stops_within(LOOK) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

fn ended(status: std::process::ExitStatus) -> String {
    format!("has ended ({status})")
}

fn not_started(error: &Error) -> Option<Process> {
    tracing::error!("the built-in database does not start, and is tried again; readings wait in the spool: {error}");
    None
}

fn stop(Process { mut child, .. }: Process) {
    let began = Instant::now();
    // Once it has been waited for, its id may be another's.
    if matches!(child.try_wait(), Ok(None)) {
        // A signal to a child that has not been waited for cannot fail.
        let _ = kill_process(Pid::from_child(&child), Signal::TERM);
    }
    while matches!(child.try_wait(), Ok(None)) {
        if began.elapsed() > STOP_LIMIT {
            tracing::warn!("the built-in database does not stop, and is killed: it recovers at its next start");
            let _ = child.kill().and_then(|()| child.wait());
            return;
        }
        std::thread::sleep(LOOK);
    }
}
