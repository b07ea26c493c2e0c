//! One process: started with a log, stopped, killed, and never left behind.
//!
//! ```text
//!   start --> runs --stop--> SIGTERM .. limit .. SIGKILL --> gone
//!              |  \--kill--> SIGKILL to its whole group   --> gone
//!              \---- its handle is dropped, or this program dies --> gone
//! ```
//!
//! Each process leads a group of its own, so a key pressed on the terminal never reaches it. The kernel kills it when this
//! program is killed (`setpriv --pdeathsig`). That is tied to the thread that starts the process: start processes from the
//! main thread, or from one that lives as long.

use std::ffi::{OsStr, OsString};
use std::fs::OpenOptions;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Stdio};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use rustix::param::clock_ticks_per_second;
use rustix::process::{Pid, PidfdFlags, Signal, kill_process, kill_process_group, pidfd_open};
use tokio::process::{Child, ChildStdout, Command};
use tokio::time::timeout;

use crate::clock::Stamp;
use crate::field::terminal::waited_on;

/// Lines of a log shown with an error.
const LOG_TAIL: usize = 8;
/// For the kernel to take a killed process away.
const REAP_LIMIT: Duration = Duration::from_secs(10);
/// Folders searched after those of PATH: a person's PATH often lacks the servers' folder.
const SERVER_FOLDERS: [&str; 3] = ["/usr/sbin", "/usr/local/sbin", "/usr/bin"];

/// The places of user and system time in `/proc/PID/stat`, counted behind the name (proc(5): fields 14 and 15).
const USER_BEHIND_NAME: usize = 11;

/// What to start.
#[derive(Debug, Clone)]
pub struct Program {
    /// For people.
    pub name: String,
    /// The file.
    pub path: PathBuf,
    /// Its arguments.
    pub args: Vec<OsString>,
    /// Environment variables that it gets beside those of this program.
    pub env: Vec<(&'static str, PathBuf)>,
    /// Where what it prints goes.
    pub log: PathBuf,
}

/// A running process.
#[derive(Debug)]
pub struct Process {
    name: String,
    log: PathBuf,
    pid: Pid,
    child: Child,
    ended_at: Arc<OnceLock<Stamp>>,
}

impl Program {
    fn command(&self) -> Result<Command> {
        let mut command = guarded(&self.path);
        let log = OpenOptions::new().create(true).append(true).open(&self.log);
        let log = log.with_context(|| format!("log {}", self.log.display()))?;
        let too = log.try_clone().with_context(|| format!("log {}", self.log.display()))?;
        command
            .args(&self.args)
            .envs(self.env.iter().map(|(name, value)| (*name, value)))
            .stdin(Stdio::null())
            .stdout(log)
            .stderr(too);
        command.process_group(0).kill_on_drop(true);
        Ok(command)
    }

    fn spawn(&self, mut command: Command) -> Result<Process> {
        let child =
            command.spawn().with_context(|| format!("{}: {} does not start", self.name, self.path.display()))?;
        let pid = child.id().and_then(|id| i32::try_from(id).ok()).and_then(Pid::from_raw);
        let pid = pid.with_context(|| format!("{} ended at once", self.name))?;
        Ok(Process { name: self.name.clone(), log: self.log.clone(), pid, child, ended_at: watch_end(pid) })
    }

    /// What a person types to start it; `program` is how they call the file.
    pub fn command_line(&self, program: &str) -> String {
        let args = self.args.iter().map(|arg| arg.to_string_lossy().into_owned());
        std::iter::once(program.to_owned()).chain(args).collect::<Vec<_>>().join(" ")
    }

    /// Starts it.
    pub fn start(&self) -> Result<Process> {
        self.spawn(self.command()?)
    }

    /// Starts it; what it prints is handed over instead of logged.
    pub fn start_listening(&self) -> Result<(Process, ChildStdout)> {
        let mut command = self.command()?;
        command.stdout(Stdio::piped());
        let mut process = self.spawn(command)?;
        let stdout = process.child.stdout.take().context("a pipe that was asked for")?;
        Ok((process, stdout))
    }

    /// Starts it and waits until it has ended well.
    pub async fn run(&self, limit: Duration) -> Result<()> {
        let mut process = self.start()?;
        let Ok(ended) = timeout(limit, process.child.wait()).await else {
            bail!("{} did not end within {limit:?}{}", self.name, process.log_tail());
        };
        let status = ended.with_context(|| self.name.clone())?;
        if !status.success() {
            bail!("{} failed, {status}{}", self.name, process.log_tail());
        }
        Ok(())
    }
}

/// Set at the moment the process ends, whoever has its handle then. Never set on a kernel without `pidfd_open`.
fn watch_end(pid: Pid) -> Arc<OnceLock<Stamp>> {
    let ended_at = Arc::new(OnceLock::new());
    if let Some(end) = pidfd_open(pid, PidfdFlags::empty()).ok().and_then(|fd| waited_on(fd).ok()) {
        let ended_at = ended_at.clone();
        tokio::spawn(async move { end.readable().await.is_ok_and(|_| ended_at.set(Stamp::now()).is_ok()) });
    }
    ended_at
}

/// The program under the kernel's promise to kill it with its parent, where that can be had.
fn guarded(path: &Path) -> Command {
    let Some(setpriv) = find("setpriv") else { return Command::new(path) };
    let mut command = Command::new(setpriv);
    command.args(["--pdeathsig", "KILL", "--"]).arg(path);
    command
}

impl Process {
    /// Its process id.
    pub fn pid(&self) -> u32 {
        self.pid.as_raw_nonzero().get().cast_unsigned()
    }

    /// How it ended, if it has.
    pub fn ended(&mut self) -> Option<ExitStatus> {
        self.child.try_wait().ok().flatten()
    }

    /// When it ended, if it has.
    pub fn ended_at(&self) -> Option<Stamp> {
        self.ended_at.get().copied()
    }

    /// Waits until it has ended.
    pub async fn end(&mut self) -> Result<ExitStatus> {
        self.child.wait().await.with_context(|| self.name.clone())
    }

    /// Asks it to stop, and kills it where it has not after `limit`. An error where it was killed or did not end well.
    pub async fn stop(mut self, limit: Duration) -> Result<()> {
        // It may have ended already: then there is nobody to ask.
        let _ = kill_process(self.pid, Signal::TERM);
        let Ok(ended) = timeout(limit, self.child.wait()).await else {
            let text = format!("{} did not stop within {limit:?} and was killed", self.name);
            self.kill().await?;
            bail!(text);
        };
        let status = ended.with_context(|| self.name.clone())?;
        ensure!(status.success(), "{} stopped with {status}{}", self.name, self.log_tail());
        Ok(())
    }

    /// Kills it, as `kill -9` does, and waits until it is gone.
    pub async fn kill(mut self) -> Result<()> {
        self.kill_group();
        let gone = timeout(REAP_LIMIT, self.child.wait()).await;
        gone.with_context(|| format!("{} is still there {REAP_LIMIT:?} after kill -9", self.name))?
            .with_context(|| self.name.clone())?;
        Ok(())
    }

    /// Pauses it with SIGSTOP, or lets it continue.
    pub fn freeze(&self, is_frozen: bool) {
        // It may have ended already: then there is nothing to pause.
        let _ = kill_process_group(self.pid, if is_frozen { Signal::STOP } else { Signal::CONT });
    }

    fn kill_group(&self) {
        let _ = kill_process_group(self.pid, Signal::KILL);
    }

    /// The end of what it printed, for an error's text.
    pub fn log_tail(&self) -> String {
        let text = std::fs::read(&self.log).unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        let lines: Vec<&str> = text.lines().filter(|line| !line.trim().is_empty()).collect();
        let tail = lines.iter().rev().take(LOG_TAIL).rev().map(|line| format!("\n    {line}"));
        format!("; the end of {}:{}", self.log.display(), tail.collect::<String>())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // A process that was waited for has given its id back: it may be another's by now.
        if self.child.id().is_some() {
            self.kill_group();
        }
    }
}

/// Runs a tool of the system to its end. What it complains about is the error.
pub async fn run_tool<A: AsRef<OsStr>>(name: &str, args: &[A]) -> Result<()> {
    let path = find(name).with_context(|| format!("{name} is not on this machine"))?;
    let output = Command::new(path).args(args).stdin(Stdio::null()).output().await.with_context(|| name.to_owned())?;
    let args: Vec<_> = args.iter().map(|arg| arg.as_ref().to_string_lossy()).collect();
    ensure!(output.status.success(), "{name} {}: {}", args.join(" "), String::from_utf8_lossy(&output.stderr).trim());
    Ok(())
}

/// The file of a program by its name.
pub fn find(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let folders = std::env::split_paths(&path).chain(SERVER_FOLDERS.iter().map(PathBuf::from));
    folders.map(|folder| folder.join(name)).find(|file| file.is_file())
}

/// The processor time that process `pid` took since its start, without its children; none of one that is gone.
pub fn cpu_time(pid: u32) -> Option<Duration> {
    ticks(&std::fs::read_to_string(format!("/proc/{pid}/stat")).ok()?)
        .map(|ticks| Duration::from_secs_f64(ticks as f64 / clock_ticks_per_second() as f64))
}

// A name may hold blanks and brackets, what comes behind its last bracket does not.
fn ticks(stat: &str) -> Option<u64> {
    let (_, behind) = stat.rsplit_once(')')?;
    let times: Vec<u64> =
        behind.split_whitespace().skip(USER_BEHIND_NAME).take(2).map_while(|word| word.parse().ok()).collect();
    (times.len() == 2).then(|| times.iter().sum())
}

/// The memory that process `pid` occupies; none of one that is gone.
pub fn resident_bytes(pid: u32) -> Option<u64> {
    memory(pid, "VmRSS:")
}

/// The most that it has ever occupied.
pub fn peak_bytes(pid: u32) -> Option<u64> {
    memory(pid, "VmHWM:")
}

fn memory(pid: u32, name: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    let kib = status.lines().find_map(|line| line.strip_prefix(name))?.trim().strip_suffix(" kB")?;
    Some(kib.trim().parse::<u64>().ok()? * 1024)
}

#[cfg(test)]
mod tests {
    use rustix::process::test_kill_process;

    use super::*;

    fn shell(dir: &Path, script: &str) -> Program {
        let args = vec!["-c".into(), script.into()];
        Program { name: "shell".to_owned(), path: "/bin/sh".into(), args, env: Vec::new(), log: dir.join("log") }
    }

    #[tokio::test]
    async fn a_process_that_obeys_is_stopped_and_one_that_does_not_is_killed() {
        let dir = tempfile::tempdir().expect("a directory");
        let obeys = shell(dir.path(), "exec sleep 60").start().expect("a process");
        // The shell became `sleep`, which the signal ends.
        let stopped = obeys.stop(Duration::from_secs(20)).await.expect_err("ended by a signal").to_string();
        assert!(stopped.contains("stopped with signal: 15"), "{stopped}");

        let (deaf, mut said) = shell(dir.path(), "trap '' TERM; echo deaf; while :; do sleep 1; done")
            .start_listening()
            .expect("a process");
        let mut word = [0; 4];
        tokio::io::AsyncReadExt::read_exact(&mut said, &mut word).await.expect("a word");
        let pid = deaf.pid;
        let killed = deaf.stop(Duration::from_millis(50)).await.expect_err("killed").to_string();
        assert!(killed.contains("was killed"), "{killed}");
        assert!(test_kill_process(pid).is_err());
    }

    #[tokio::test]
    async fn dropping_a_process_kills_its_whole_group() {
        let dir = tempfile::tempdir().expect("a directory");
        let (process, mut said) =
            shell(dir.path(), "sleep 60 & echo started; wait").start_listening().expect("a process");
        let mut word = [0; 7];
        tokio::io::AsyncReadExt::read_exact(&mut said, &mut word).await.expect("a word");
        drop(process);
        // The pipe ends only when the last process that holds it is gone.
        let mut last = Vec::new();
        let rest = tokio::io::AsyncReadExt::read_to_end(&mut said, &mut last);
        timeout(Duration::from_secs(20), rest).await.expect("the group to be gone").expect("the end of the pipe");
    }

    #[tokio::test]
    async fn a_failed_run_shows_the_end_of_its_log() {
        let dir = tempfile::tempdir().expect("a directory");
        let failed = shell(dir.path(), "echo no luck >&2; exit 3").run(Duration::from_secs(20)).await;
        let text = failed.expect_err("a failure").to_string();
        assert!(text.contains("exit status: 3") && text.contains("no luck"), "{text}");
    }

    #[test]
    fn a_name_with_brackets_does_not_move_the_times() {
        let stat = "42 (a) b) S 1 42 42 0 -1 4194560 1 0 0 0 17 5 0 0 20 0 3 0 100 1000 10";
        assert_eq!(ticks(stat), Some(22));
        assert_eq!(ticks("42 (cut) S 1 42"), None);
    }

    #[test]
    fn this_process_takes_time_and_one_that_never_was_takes_none() {
        let before = cpu_time(std::process::id()).expect("this process");
        let mut number = 1_u64;
        while cpu_time(std::process::id()).expect("this process") <= before {
            number = std::hint::black_box(number.wrapping_mul(31));
        }
        assert_eq!(cpu_time(u32::MAX), None);
    }
}
