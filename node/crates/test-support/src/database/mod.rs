//! A throw-away MariaDB or MySQL server with a folder and a port of its own. The database service of the system is never used.
//!
//! ```text
//!   plan --> install --> start --> stop, kill, freeze --> start ..        it ends with its handle, or with this program
//! ```

mod kind;
mod spawn;
mod template;

use std::ffi::OsString;
use std::fs::File;
use std::net::{Ipv4Addr, SocketAddrV4};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use rustix::process::{Pid, Signal, kill_process_group};

pub use kind::{Kind, flag};

use crate::ports::free_port_of;

/// For the server to start, and to write everything down and end.
const LIMIT: Duration = Duration::from_secs(60);
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Both kinds log this once they have run their `--init-file`.
const READY: &str = "ready for connections";
/// Lines of the log that an error shows.
const LOG_TAIL: usize = 20;
/// In the data directory: a socket's path must be short, and a relative one always is.
const SOCKET: &str = "db.sock";

/// The server. `root` connects from the loopback without a password.
#[derive(Debug)]
pub struct Server {
    kind: Kind,
    dir: PathBuf,
    address: SocketAddrV4,
    /// More arguments for every start, such as `--server-id=2`.
    pub options: Vec<OsString>,
    /// A folder of programs that the server may call.
    pub programs: Option<PathBuf>,
    process: Option<Child>,
}

/// A start that is under way.
struct Start {
    began: Instant,
    /// How much of the log is of earlier starts.
    old_log_bytes: usize,
}

impl Server {
    /// A server on the loopback whose files in `dir` are still to be made. It does not wait for its disk.
    pub fn plan(kind: Kind, dir: &Path) -> Result<Self> {
        let mut server = Self::plan_at(kind, dir, Ipv4Addr::LOCALHOST)?;
        if kind == Kind::MariaDb {
            server.options.extend(kind::MARIADB_OPTIONS.map(OsString::from));
        }
        Ok(server)
    }

    /// A server that also listens at an address of a test network.
    pub fn plan_at(kind: Kind, dir: &Path, host: Ipv4Addr) -> Result<Self> {
        let address = SocketAddrV4::new(host, free_port_of(host).with_context(|| format!("a port of {host}"))?);
        let dir = std::path::absolute(dir)?;
        Ok(Self { kind, dir, address, options: Vec::new(), programs: None, process: None })
    }

    pub const fn address(&self) -> SocketAddrV4 {
        self.address
    }

    /// Without a database, as `root`.
    pub fn root_url(&self) -> String {
        format!("mysql://root@127.0.0.1:{}", self.address.port())
    }

    /// Its data directory.
    pub fn data(&self) -> PathBuf {
        self.dir.join("data")
    }

    /// Its process id while it runs.
    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().map(Child::id)
    }

    /// Makes the files of an empty server.
    pub fn install(&self) -> Result<()> {
        self.installer()()
    }

    /// [`Self::install`] for another thread: without a template it takes seconds.
    pub fn installer(&self) -> impl FnOnce() -> Result<()> + use<> {
        let (created, kind, data) = (self.create_dir(), self.kind, self.data());
        move || created.and_then(|()| template::create(kind, &data))
    }

    /// Replaces its files with what `other` has committed by now. This server must not run.
    pub fn copy_from(&self, other: &Self) -> Result<()> {
        self.create_dir()?;
        if self.data().exists() {
            std::fs::remove_dir_all(self.data()).with_context(|| self.data().display().to_string())?;
        }
        other.freeze(true);
        let copied = template::copy(&other.data(), &self.data());
        other.freeze(false);
        copied
    }

    fn create_dir(&self) -> Result<()> {
        std::fs::create_dir_all(&self.dir).with_context(|| format!("directory {}", self.dir.display()))
    }

    /// The program and the arguments that start it.
    pub fn command_line(&self) -> Result<Vec<OsString>> {
        let host = self.address.ip();
        let hosts = if host.is_loopback() { host.to_string() } else { format!("127.0.0.1,{host}") };
        let mut words = vec![self.kind.server()?.into_os_string()];
        words.extend(self.kind.arguments(&self.data(), &self.dir));
        words.extend([flag("bind-address", hosts), flag("port", self.address.port().to_string())]);
        words.extend([flag("socket", SOCKET), flag("pid-file", self.dir.join("pid"))]);
        words.extend(self.options.iter().cloned());
        Ok(words)
    }

    /// Starts it with the address and the data of the last time, and waits until it accepts connections.
    pub async fn start(&mut self) -> Result<()> {
        let start = self.spawn()?;
        while !self.is_ready(&start)? {
            tokio::time::sleep(LOOK_EVERY).await;
        }
        Ok(())
    }

    /// Like [`Self::start`], for callers that are not asynchronous.
    pub fn start_blocking(&mut self) -> Result<()> {
        let start = self.spawn()?;
        while !self.is_ready(&start)? {
            std::thread::sleep(LOOK_EVERY);
        }
        Ok(())
    }

    fn spawn(&mut self) -> Result<Start> {
        ensure!(self.process.is_none(), "the database runs already");
        let start = Start { began: Instant::now(), old_log_bytes: self.log().len() };
        let log = File::options().create(true).append(true).open(self.dir.join("log")).context("the database's log")?;
        let mut command = spawn::ending_with_this_program(&self.command_line()?);
        // In a group of its own, so that a key pressed on the terminal does not reach it.
        command.process_group(0).stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        if let Some(programs) = &self.programs {
            command.env("PATH", format!("{}:{}", programs.display(), std::env::var("PATH").unwrap_or_default()));
        }
        self.process = Some(spawn::spawn(command).context("the database does not start")?);
        Ok(start)
    }

    fn is_ready(&mut self, start: &Start) -> Result<bool> {
        if let Some(status) = self.process.as_mut().context("the database does not run")?.try_wait()? {
            self.process = None;
            bail!("the database ended, {status}{}", self.log_tail());
        }
        let is_ready = self.log().get(start.old_log_bytes..).is_some_and(|log| log.contains(READY));
        ensure!(
            is_ready || start.began.elapsed() < LIMIT,
            "the database is not ready after {LIMIT:?}{}",
            self.log_tail()
        );
        Ok(is_ready)
    }

    /// Shuts it down cleanly; nothing happens where it does not run.
    pub async fn stop(&mut self) -> Result<()> {
        self.signal(Signal::TERM);
        let began = Instant::now();
        while let Some(process) = &mut self.process {
            if let Some(status) = process.try_wait()? {
                self.process = None;
                ensure!(status.success(), "the database stopped with {status}{}", self.log_tail());
            } else if began.elapsed() > LIMIT {
                self.kill();
                bail!("the database did not stop within {LIMIT:?} and was killed{}", self.log_tail());
            } else {
                tokio::time::sleep(LOOK_EVERY).await;
            }
        }
        Ok(())
    }

    /// kill -9; nothing happens where it does not run.
    pub fn kill(&mut self) {
        self.signal(Signal::KILL);
        if let Some(mut process) = self.process.take() {
            // It fails only for a process that is gone already.
            let _ = process.wait();
        }
    }

    /// Pauses its process, or lets it continue.
    pub fn freeze(&self, is_frozen: bool) {
        self.signal(if is_frozen { Signal::STOP } else { Signal::CONT });
    }

    fn signal(&self, signal: Signal) {
        if let Some(process) = &self.process {
            // It may have ended by itself: then there is nobody to tell.
            let _ = kill_process_group(Pid::from_child(process), signal);
        }
    }

    /// A client program that connects as `root`, by its name for each kind: `client("mariadb-dump", "mysqldump")`.
    pub fn client(&self, mariadb: &str, mysql: &str) -> Result<Command> {
        let mut command = Command::new(self.kind.program(mariadb, mysql)?);
        command.args(["--no-defaults", "--user=root", "--default-character-set=utf8mb4"]);
        command.current_dir(self.data()).arg(flag("socket", SOCKET));
        Ok(command)
    }

    fn log(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(self.dir.join("log")).unwrap_or_default()).into_owned()
    }

    /// The end of its log, for an error's text.
    pub fn log_tail(&self) -> String {
        let log = self.log();
        let earlier = log.lines().count().saturating_sub(LOG_TAIL);
        let tail: String = log.lines().skip(earlier).map(|line| format!("\n    {line}")).collect();
        format!("; the end of {}:{tail}", self.dir.join("log").display())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.kill();
    }
}
