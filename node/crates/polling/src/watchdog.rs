//! The last defence of a line's next owner: cuts every open channel when the lease has ended and the runtime stands
//! still.
//!
//! ```text
//!   task of the runtime  --- counts up --->  heartbeat        thread: every WATCHDOG_EVERY
//!                                                |              lease over, and the same count as at the last look?
//!                                                +------------> cut every open channel
//! ```
//!
//! It is a thread of its own because the runtime may be what stands still. With the cut goes what lies unsent in a
//! socket or in a serial port's queue. What has left the kernel (a gateway's or a UART's own buffer) cannot be
//! recalled, and while the whole process is paused this thread is paused too.

use std::collections::BTreeMap;
use std::os::fd::OwnedFd;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use cluster::lease::NodeLease;
use rustix::net::connect_unspec;
use rustix::termios::{Action, QueueSelector, tcflow, tcflush};

use super::channel_permits::ChannelPermits;

/// A second descriptor of an open channel, by which it is cut.
#[derive(Debug)]
pub(super) enum CutHandle {
    Socket(OwnedFd),
    Serial(OwnedFd),
}

impl CutHandle {
    pub(super) const fn descriptor(&self) -> &OwnedFd {
        match self {
            Self::Socket(fd) | Self::Serial(fd) => fd,
        }
    }

    fn cut(&self) {
        // An error means that the channel is closed already, which is what was wanted.
        match self {
            // A shutdown would still deliver what is queued.
            Self::Socket(fd) => drop(connect_unspec(fd)),
            Self::Serial(fd) => {
                let _ = tcflow(fd, Action::OOff);
                let _ = tcflush(fd, QueueSelector::OFlush);
            }
        }
    }
}

#[derive(Debug)]
struct OpenChannel {
    cut_handle: CutHandle,
    cut: Arc<AtomicBool>,
}

/// The channels that are open; clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct OpenChannels {
    next: Arc<AtomicU64>,
    open: Arc<Mutex<BTreeMap<u64, OpenChannel>>>,
    /// Permits to open one more.
    pub(super) permits: ChannelPermits,
}

/// One open channel among the others, until it is dropped.
#[derive(Debug)]
pub(super) struct Registration {
    key: u64,
    cut: Arc<AtomicBool>,
    all: OpenChannels,
}

impl Registration {
    /// Whether the watchdog cut this channel.
    pub(super) fn is_cut(&self) -> bool {
        self.cut.load(Ordering::SeqCst)
    }
}

impl Drop for Registration {
    fn drop(&mut self) {
        self.all.with(|open| open.remove(&self.key));
    }
}

impl OpenChannels {
    /// The lines may have so many file descriptors open.
    pub(super) fn new(descriptors: u64) -> Self {
        Self { permits: ChannelPermits::new(descriptors), ..Self::default() }
    }

    fn with<T>(&self, act: impl FnOnce(&mut BTreeMap<u64, OpenChannel>) -> T) -> T {
        act(&mut self.open.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(super) fn register(&self, cut_handle: CutHandle) -> Registration {
        let key = self.next.fetch_add(1, Ordering::Relaxed);
        let cut = Arc::new(AtomicBool::new(false));
        self.with(|open| open.insert(key, OpenChannel { cut_handle, cut: Arc::clone(&cut) }));
        Registration { key, cut, all: self.clone() }
    }

    /// Cuts every open channel, and returns how many were not cut before. All are marked before the first is cut, so
    /// that nothing is written to any of them meanwhile.
    fn cut_all(&self) -> usize {
        self.with(|open| {
            let uncut = open.values().filter(|channel| !channel.cut.swap(true, Ordering::SeqCst));
            let uncut: Vec<_> = uncut.collect();
            uncut.iter().for_each(|channel| channel.cut_handle.cut());
            uncut.len()
        })
    }
}

/// The running watchdog; stops when dropped.
#[derive(Debug)]
pub(super) struct Watchdog {
    stop: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
    heartbeat: Arc<AtomicU64>,
}

impl Watchdog {
    /// Starts the thread that looks every `every`.
    pub(super) fn start(lease: NodeLease, open_channels: OpenChannels, every: Duration) -> std::io::Result<Self> {
        let stop = Arc::new(AtomicBool::new(false));
        let heartbeat = Arc::new(AtomicU64::new(0));
        let (stopped, beats) = (Arc::clone(&stop), Arc::clone(&heartbeat));
        let body = move || watch(&lease, &open_channels, every, &beats, &stopped);
        let thread = thread::Builder::new().name("line-watchdog".to_owned()).spawn(body)?;
        Ok(Self { stop, thread: Some(thread), heartbeat })
    }

    /// Shows that the runtime lives, four times between two looks of the thread. Never ends.
    pub(super) async fn beat(&self, every: Duration) {
        loop {
            self.heartbeat.fetch_add(1, Ordering::Relaxed);
            tokio::time::sleep(every / 4).await;
        }
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            thread.thread().unpark();
        }
    }
}

fn watch(lease: &NodeLease, open_channels: &OpenChannels, every: Duration, heartbeat: &AtomicU64, stop: &AtomicBool) {
    let mut last = heartbeat.load(Ordering::Relaxed);
    while !stop.load(Ordering::Relaxed) {
        thread::park_timeout(every);
        let now = heartbeat.load(Ordering::Relaxed);
        if now == last && lease.remaining().is_zero() {
            match open_channels.cut_all() {
                0 => {}
                count => tracing::error!(count, "the runtime stands still and the lease is over: lines cut"),
            }
        }
        last = now;
    }
}
