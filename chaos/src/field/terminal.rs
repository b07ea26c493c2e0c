//! Lines on pseudo-terminals: to their masters serial ports, with names that stay. Masters may come and go.
//!
//! Only the processes that hold a terminal can be speaking on it:
//!
//! ```text
//!   inotify: somebody opened or closed a terminal ----+
//!   a look in the background found other holders -----+--> look through /proc/*/fd --> open, close in the ledger
//!   a byte came: refresh, then ask each holder's state --> the running holders are the speakers
//! ```
//!
//! A process that opened a terminal before its first byte is seen with that byte. A stopped process is no speaker. When the
//! last holder is gone, what it left unread is gone too, as on a real port.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::MaybeUninit;
use std::os::fd::OwnedFd;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{fs, io};

use anyhow::{Context, Result};
use rustix::fs::{Mode, OFlags, inotify};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{OptionalActions, QueueSelector, ioctl_tiocnxcl, tcflush, tcgetattr, tcsetattr};
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::task::spawn_blocking;
use tokio::time::{interval, sleep, timeout};

use super::line::{Input, Line, Shared};
use super::responder::{Output, SEND_LIMIT};
use crate::clock::Stamp;
use crate::ledger::{Event, Holder, Speaker};

/// The meters' end of a pseudo-terminal.
#[derive(Debug)]
pub struct Terminal {
    link: Link,
    master: Arc<AsyncFd<OwnedFd>>,
    holders: Arc<Holders>,
    number: usize,
}

/// The name of a terminal, which ends with it. The kernel gives the number of a closed terminal to the next one that anybody opens,
/// and a node that outlives its field would speak there.
#[derive(Debug)]
struct Link(PathBuf);

impl Drop for Link {
    fn drop(&mut self) {
        // Its folder may be gone already.
        let _ = fs::remove_file(&self.0);
    }
}

/// Opens a terminal for a line, reachable under `link`.
pub fn open(line: &str, link: &Path, holders: &Arc<Holders>) -> Result<Terminal> {
    let (master, slave, path) = pair().with_context(|| format!("line {line}: pseudo-terminal"))?;
    replace_link(&path, link).with_context(|| format!("line {line}: link {}", link.display()))?;
    let number = holders.watch(line, &path, slave)?;
    let master = Arc::new(waited_on(master).with_context(|| format!("line {line}: pseudo-terminal"))?);
    Ok(Terminal { link: Link(link.to_owned()), master, holders: Arc::clone(holders), number })
}

/// Serves a line on its terminal until the field stops.
pub async fn serve(line: Arc<Line>, terminal: Terminal) {
    let Terminal { link: _link, master, holders, number } = terminal;
    let output = TerminalOutput { master: Arc::clone(&master), holders: Arc::clone(&holders), number };
    line.serve(TerminalInput { master, holders, number }, output).await;
}

fn pair() -> Result<(OwnedFd, OwnedFd, PathBuf)> {
    let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY | OpenptFlags::CLOEXEC)?;
    grantpt(&master)?;
    unlockpt(&master)?;
    rustix::io::ioctl_fionbio(&master, true)?;
    let path = PathBuf::from(ptsname(&master, Vec::new())?.into_string()?);
    // Kept open for as long as the line lives: without it the master's end would fail between two masters.
    let slave = rustix::fs::open(&path, OFlags::RDWR | OFlags::NOCTTY | OFlags::CLOEXEC, Mode::empty())?;
    let mut settings = tcgetattr(&slave)?;
    settings.make_raw();
    tcsetattr(&slave, OptionalActions::Now, &settings)?;
    Ok((master, slave, path))
}

fn replace_link(target: &Path, link: &Path) -> io::Result<()> {
    match std::fs::remove_file(link) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    std::os::unix::fs::symlink(target, link)
}

struct TerminalInput {
    master: Arc<AsyncFd<OwnedFd>>,
    holders: Arc<Holders>,
    number: usize,
}

impl Input for TerminalInput {
    async fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.master.async_io(Interest::READABLE, |fd| Ok(rustix::io::read(fd, &mut *buffer)?)).await
    }

    fn speaker(&self) -> Speaker {
        self.holders.speaker(self.number)
    }
}

struct TerminalOutput {
    master: Arc<AsyncFd<OwnedFd>>,
    holders: Arc<Holders>,
    number: usize,
}

impl TerminalOutput {
    async fn write_all(&self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            let count = self.master.async_io(Interest::WRITABLE, |fd| Ok(rustix::io::write(fd, bytes)?)).await?;
            bytes = bytes.get(count..).unwrap_or_default();
        }
        Ok(())
    }
}

impl Output for TerminalOutput {
    /// What a node allows for serial adapters.
    const GAP: Option<Duration> = Some(Duration::from_millis(50));

    fn baud(&self) -> Option<u32> {
        tcgetattr(self.master.get_ref()).ok().map(|settings| settings.output_speed())
    }

    async fn send(&mut self, bytes: &[u8]) -> bool {
        self.holders.is_held(self.number) && matches!(timeout(SEND_LIMIT, self.write_all(bytes)).await, Ok(Ok(())))
    }
}

/// Descriptors can be inherited, which inotify does not tell. A look through /proc can take a second, so no line waits for these.
const LOOK_AGAIN: Duration = Duration::from_secs(1);
/// How often the marks of exclusive use that dead masters left are cleared.
const CLEAR_EVERY: Duration = Duration::from_millis(200);
/// Room for inotify events, bytes.
const EVENT_ROOM: usize = 4096;

/// All terminals of a field.
#[derive(Debug)]
pub struct Holders {
    inotify: AsyncFd<OwnedFd>,
    shared: Shared,
    state: Mutex<State>,
}

#[derive(Debug)]
struct State {
    terminals: Vec<Watched>,
    is_outdated: bool,
}

#[derive(Debug)]
struct Watched {
    line: String,
    path: PathBuf,
    slave: OwnedFd,
    watch: i32,
    /// Process id -> number of the period of holding.
    held: BTreeMap<i32, u64>,
    /// Whether `held` may lack a process that has just opened the terminal: the kernel tells of an open before the descriptor is
    /// in /proc.
    may_lack_holder: bool,
}

/// The watches of the terminals that were opened, and of those that were closed.
#[derive(Debug, Default)]
struct Changes {
    is_any: bool,
    opened: BTreeSet<i32>,
    closed: BTreeSet<i32>,
}

impl Holders {
    /// Nobody holds anything yet.
    pub fn new(shared: Shared) -> Result<Self> {
        let flags = inotify::CreateFlags::CLOEXEC | inotify::CreateFlags::NONBLOCK;
        let inotify = waited_on(inotify::init(flags).context("inotify")?).context("inotify")?;
        Ok(Self { inotify, shared, state: Mutex::new(State { terminals: Vec::new(), is_outdated: false }) })
    }

    /// Watches one more terminal from now on; the number names it.
    pub fn watch(&self, line: &str, path: &Path, slave: OwnedFd) -> Result<usize> {
        let flags = inotify::WatchFlags::OPEN | inotify::WatchFlags::CLOSE;
        let watch = inotify::add_watch(&self.inotify, path, flags);
        let watch = watch.with_context(|| format!("inotify on {}", path.display()))?;
        let mut state = self.state();
        state.terminals.push(Watched {
            line: line.to_owned(),
            path: path.to_owned(),
            slave,
            watch,
            held: BTreeMap::new(),
            may_lack_holder: false,
        });
        Ok(state.terminals.len() - 1)
    }

    /// Follows who opens and closes terminals until the field stops.
    pub async fn run(&self) {
        tokio::select! {
            () = self.follow_events() => {}
            () = self.look_in_background() => {}
        }
    }

    async fn look_in_background(&self) {
        loop {
            sleep(LOOK_AGAIN).await;
            let paths = self.state().paths();
            let Ok(found) = spawn_blocking(move || look(&paths)).await else { return };
            let mut state = self.state();
            let differs = state.terminals.iter().zip(found).any(|(terminal, pids)| !terminal.held.keys().eq(&pids));
            state.is_outdated |= differs;
        }
    }

    async fn follow_events(&self) {
        let mut tick = interval(CLEAR_EVERY);
        loop {
            tokio::select! {
                ready = self.inotify.readable() => match ready {
                    Ok(mut guard) => guard.clear_ready(),
                    Err(_) => return,
                },
                _ = tick.tick() => self.clear_exclusive(),
            }
            self.refresh(&mut self.state());
        }
    }

    /// Who could have sent the bytes that have just come on a terminal.
    pub fn speaker(&self, terminal: usize) -> Speaker {
        let mut state = self.state();
        let may_lack_holder = state.terminals.get(terminal).is_some_and(|watched| watched.may_lack_holder);
        state.is_outdated |= may_lack_holder || state.running_holders(terminal).is_empty();
        self.refresh(&mut state);
        // Whoever has sent a byte has its descriptor by now.
        if let Some(watched) = state.terminals.get_mut(terminal) {
            watched.may_lack_holder = false;
        }
        Speaker::Pty { holders: state.running_holders(terminal) }
    }

    /// Whether anybody would take bytes.
    pub fn is_held(&self, terminal: usize) -> bool {
        let mut state = self.state();
        self.refresh(&mut state);
        state.terminals.get(terminal).is_some_and(|terminal| !terminal.held.is_empty())
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn clear_exclusive(&self) {
        for terminal in &self.state().terminals {
            // A killed master leaves the terminal marked as exclusively its own; only root could open it again.
            let _ = ioctl_tiocnxcl(&terminal.slave);
        }
    }

    fn refresh(&self, state: &mut State) {
        let changes = self.changes();
        if !std::mem::take(&mut state.is_outdated) && !changes.is_any {
            return;
        }
        let found = look(&state.paths());
        for (terminal, pids) in state.terminals.iter_mut().zip(found) {
            terminal.update(&pids, changes.closed.contains(&terminal.watch), &self.shared);
            terminal.may_lack_holder |= changes.opened.contains(&terminal.watch);
        }
    }

    fn changes(&self) -> Changes {
        let mut room = [MaybeUninit::uninit(); EVENT_ROOM];
        let mut reader = inotify::Reader::new(self.inotify.get_ref(), &mut room);
        let mut changes = Changes::default();
        while let Ok(event) = reader.next() {
            changes.is_any = true;
            if event.events().contains(inotify::ReadFlags::OPEN) {
                changes.opened.insert(event.wd());
            }
            if event.events().intersects(inotify::ReadFlags::CLOSE_WRITE | inotify::ReadFlags::CLOSE_NOWRITE) {
                changes.closed.insert(event.wd());
            }
        }
        changes
    }
}

impl State {
    fn running_holders(&self, terminal: usize) -> Vec<Holder> {
        let held = self.terminals.get(terminal).into_iter().flat_map(|terminal| terminal.held.clone());
        held.filter(|(pid, _)| is_running(*pid)).map(|(pid, connection)| Holder { pid, connection }).collect()
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.terminals.iter().map(|terminal| terminal.path.clone()).collect()
    }
}

impl Watched {
    /// Takes over who holds it now. A close that took no holder away was a holder's close and open: a new period.
    fn update(&mut self, pids: &BTreeSet<i32>, was_closed: bool, shared: &Shared) {
        let gone: Vec<_> = self.held.keys().copied().filter(|pid| !pids.contains(pid)).collect();
        let ended = if gone.is_empty() && was_closed { self.held.keys().copied().collect() } else { gone };
        for pid in ended {
            if let Some(connection) = self.held.remove(&pid) {
                let (at, line, speaker) = (Stamp::now(), self.line.clone(), one(pid, connection));
                shared.ledger.write(Event::Close { at, line, speaker });
            }
        }
        if self.held.is_empty() {
            // What a gone master did not read is lost, as on a real port.
            let _ = tcflush(&self.slave, QueueSelector::IFlush);
        }
        for pid in pids {
            self.held.entry(*pid).or_insert_with(|| {
                let connection = shared.ledger.number();
                let (at, line, speaker) = (Stamp::now(), self.line.clone(), one(*pid, connection));
                shared.ledger.write(Event::Open { at, line, speaker });
                connection
            });
        }
    }
}

fn one(pid: i32, connection: u64) -> Speaker {
    Speaker::Pty { holders: vec![Holder { pid, connection }] }
}

/// For each path the processes, except this one, that have it open.
fn look(paths: &[PathBuf]) -> Vec<BTreeSet<i32>> {
    let mut found = vec![BTreeSet::new(); paths.len()];
    for pid in processes().filter(|pid| !paths.is_empty() && *pid != own_pid()) {
        for target in open_files(pid).unwrap_or_default() {
            let place = paths.iter().position(|path| *path == target);
            if let Some(pids) = place.and_then(|place| found.get_mut(place)) {
                pids.insert(pid);
            }
        }
    }
    found
}

fn own_pid() -> i32 {
    rustix::process::getpid().as_raw_nonzero().get()
}

fn processes() -> impl Iterator<Item = i32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

/// What a process has open; a process that is gone, or not ours to see, has nothing.
fn open_files(pid: i32) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(format!("/proc/{pid}/fd"))?.flatten();
    Ok(entries.filter_map(|entry| fs::read_link(entry.path()).ok()).collect())
}

/// Whether a process exists and is neither stopped nor a zombie.
fn is_running(pid: i32) -> bool {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    let state = stat.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next());
    state.is_some_and(|state| !matches!(state, 'T' | 't' | 'Z' | 'X'))
}

/// A descriptor to wait on.
#[expect(deprecated, reason = "the successor is unsafe, for types that may change their descriptor; OwnedFd does not")]
pub fn waited_on(descriptor: OwnedFd) -> io::Result<AsyncFd<OwnedFd>> {
    AsyncFd::new(descriptor)
}
